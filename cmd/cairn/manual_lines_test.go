package main

import (
	"errors"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/labcmd"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

var (
	codeBlock = regexp.MustCompile("(?ms)^ *```\\w*\n(.*?)^ *```")
	// typedCommand matches a command at the start of a line or a subshell, or after a prompt, an operator or a keyword.
	// Other programs and variables may precede it, as in `sudo -u cairn cairn status`.
	typedCommand = regexp.MustCompile(`(?m)(?:^ *|\$ |\$\(|&& |\|\|? |; |\b(?:until|while|if|do|then|exec(?: cairn)?|sudo|srun) |-- )` +
		`(?:-u \w+ |[A-Z_]+=\S* )*(?:bin/)?cairn ((?:[a-z]+\b|--)(?:"[^"\n]*"|'[^'\n]*'|\$\([^)\n]*\)|[^|&;<>)\n])*)`)
	shellWord = regexp.MustCompile(`(?:"[^"]*"|'[^']*'|\$\([^)]*\)|\S)+`)
)

// typedWords splits a command line as a shell does, but expands nothing.
func typedWords(line string) (words []string) {
	for _, word := range shellWord.FindAllString(line, -1) {
		words = append(words, strings.Trim(word, `"'`))
	}
	return labcmd.JoinNegativeTime(words)
}

func TestCommandLinesOfManualAreAccepted(t *testing.T) {
	testenv.SkipIfShort(t)
	pages, err := filepath.Glob(filepath.Join("..", "..", "docs", "*.md"))
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	parse := func(line string) error {
		if seen[line] {
			return nil
		}
		seen[line] = true
		_, err := cmdutil.ParseLine(rootCommand(), typedWords(line))
		return err
	}
	for _, page := range append(pages, filepath.Join("..", "..", "README.md")) {
		text := strings.NewReplacer("\r", "", "\\\n", " ").Replace(testfile.Text(t, page))
		for _, line := range linesInBlocks(text) {
			if err := parse(line); err != nil {
				t.Errorf("%s: cairn %s: %v", page, line, err)
			}
		}
		for _, quoted := range quotedCommand.FindAllStringSubmatch(text, -1) { // these may be parts of a command line
			if refusal, ok := errors.AsType[*cmdutil.NoValueError](parse(quoted[1])); ok {
				t.Errorf("%s: %s: %v", page, quoted[0], refusal)
			}
		}
	}
	if len(seen) < 500 {
		t.Errorf("only %d lines were found", len(seen))
	}
}

// notArguments matches the usage lines of the reference, the 2 of a redirection, and a remark beside a command.
var notArguments = regexp.MustCompile(`(?m)^cairn .*\[flags\].*$|\b2>.*$|\b {3,}[a-z].*$`)

// linesInBlocks returns the arguments of the commands in the code blocks of a page.
func linesInBlocks(page string) (lines []string) {
	for _, block := range codeBlock.FindAllStringSubmatch(page, -1) {
		for _, found := range typedCommand.FindAllStringSubmatch(notArguments.ReplaceAllString(block[1], ""), -1) {
			lines = append(lines, found[1])
		}
	}
	return lines
}
