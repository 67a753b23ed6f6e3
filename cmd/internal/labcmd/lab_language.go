package labcmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/lab/class/catalogue"
	"cairn/rpc/web"
)

func languageFlag(cmd *cobra.Command, language *string) {
	cmd.Flags().StringVar(language, "language", "en",
		"the lesson's `LANGUAGE`: en, es (translated by a model), a PO file, or pseudo to test layouts")
	cmdutil.MarkPath(cmd.Flags(), "language", "en", "es", "pseudo")
}

// openTranslation returns the translation that --language names, which is nil for English. For a PO file, it also
// returns and prints how much of the lesson the file translates.
func openTranslation(env *cmdutil.Env, language string) (t *web.Translation, report *catalogue.Report, err error) {
	data := catalogue.Spanish
	switch language {
	case "en":
		return nil, nil, nil
	case "pseudo":
		return catalogue.Pseudo(), nil, nil
	case "es":
		language = "Spanish, by a language model"
	default:
		data, err = readAtMost(language, catalogue.MaxFileSize)
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = errors.New("no such file; use en, es, or a translated copy of the lesson.pot that `cairn lab page` writes")
	}
	if err == nil {
		report = new(catalogue.Report)
		t, *report, err = catalogue.Read(data)
	}
	if err != nil {
		return nil, nil, cmdutil.BadInput(fmt.Errorf("%w %s: %w", flagname.Wrong("language"), language, err))
	}
	writeTranslationReport(env.Err, language, report)
	return t, report, nil
}

func writeTranslationReport(w io.Writer, name string, r *catalogue.Report) {
	fmt.Fprintf(w, "%s: %d of %d texts are translated", name, r.Translated, r.Texts)
	if r.Translated < r.Texts {
		fmt.Fprint(w, "; the others are shown in English")
	}
	fmt.Fprintln(w)
	if r.Missing > 0 {
		fmt.Fprintf(w, "  %d missing\n", r.Missing)
	}
	entries := func(lines []int, what string) {
		if len(lines) > 0 {
			fmt.Fprintf(w, "  %d %s: %s\n", len(lines), what, formatLines(lines))
		}
	}
	entries(r.Fuzzy, "marked as fuzzy")
	entries(r.Invalid, "with wrong {placeholders} or plural forms")
	entries(r.Outdated, "outdated, because the English text has changed")
}

// formatLines lists the first few line numbers.
func formatLines(lines []int) string {
	const most = 8
	var numbers []string
	for _, n := range lines[:min(most, len(lines))] {
		numbers = append(numbers, strconv.Itoa(n))
	}
	switch {
	case len(lines) == 1:
		return "line " + numbers[0]
	case len(lines) > most:
		numbers = append(numbers, "…")
	}
	return "lines " + strings.Join(numbers, ", ")
}

// writeCatalogues writes the template for translators, and for Spanish its PO file, which teachers may want to correct.
// It never replaces a file in which a teacher may have translated anything.
func writeCatalogues(env *cmdutil.Env, dir, language string) error {
	template := filepath.Join(dir, "lesson.pot")
	old, err := readAtMost(template, catalogue.MaxFileSize)
	if !errors.Is(err, fs.ErrNotExist) && !catalogue.IsTemplate(old) {
		fmt.Fprintf(env.Err, "%s has been edited and was not replaced: rename it to get the current template\n", tilde(template))
	} else if err := writeFile(template, catalogue.Template); err != nil {
		return err
	}
	if language != "es" {
		return nil
	}
	spanish := filepath.Join(dir, "es.po")
	if _, err := readAtMost(spanish, catalogue.MaxFileSize); !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return writeFile(spanish, catalogue.Spanish)
}
