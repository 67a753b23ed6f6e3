package labcmd

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/atomicfile"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab/exercise"
)

// Limits of `cairn lab mark`.
const (
	maxMarkedFiles = 10_000
	maxMarkedFile  = 50 << 20 // maximum size of a file in bytes
	maxMarked      = 5_000    // maximum number of solutions
)

func labMarkCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use: "mark FOLDER", Short: "Mark the exercises that students hand in",
		Long: "Searches the folder for links from the exercises of `cairn lab page`, repeats each\n" +
			"run, and lists who solved what. A result is \"tampered with\" if the link claims\n" +
			"another one than its actions lead to. The links may be in text files, tables, office\n" +
			"documents, web pages, saved e-mails, scenario files, reports and ZIP archives. The\n" +
			"command also writes the list to a CSV file.\n\n" +
			fmt.Sprintf("Limits: %d files of up to %d MB each, and %d solutions.", maxMarkedFiles, maxMarkedFile>>20, maxMarked),
		Example: "  cairn lab mark submissions\n  cairn lab mark submissions --csv marks-monday.csv",
		Args:    cmdutil.ExactArgs("FOLDER"), RunE: cmdutil.RunE(markFolder),
	}
	cmd.Flags().String("csv", "", "write the list to `FILE.csv` (default marks.csv in the folder)")
	return cmd
}

// Possible results of marking a solution.
const (
	solved    = "solved"
	notSolved = "not solved"
	tampered  = "tampered with"
	unusable  = "unreadable"
)

// marked is a row in the list of results. It describes a solution, or a file in which no solution could be read.
type marked struct {
	Student  string `json:"student"`
	Exercise string `json:"exercise"`
	Try      int    `json:"try"`
	Result   string `json:"result"`
	Why      string `json:"why"`
	File     string `json:"file"`
}

func markFolder(env *cmdutil.Env, args []string) error {
	if info, err := os.Stat(args[0]); err == nil && !info.IsDir() {
		return cmdutil.BadInput(fmt.Errorf("%s is a file: specify the folder that contains it", args[0]))
	}
	target := cmp.Or(cmdutil.StringFlag(env, "csv"), filepath.Join(args[0], "marks.csv"))
	if filepath.Ext(target) != ".csv" {
		return cmdutil.BadInput(fmt.Errorf("--csv %s: the name must end with .csv", target))
	}
	if err := cmdutil.CheckOverwrite(target, isMarks); err != nil {
		return cmdutil.BadInput(err)
	}
	found, rows, err := submissions(env.Context(), args[0], target)
	if err != nil {
		return err
	}
	if len(found) > 0 {
		done, err := eachSeed(env, 0, 0, uint64(len(found)-1), func(_ context.Context, i uint64, _ func(int)) (marked, error) {
			return found[i].mark(env.Version), nil
		})
		if err != nil {
			return err
		}
		rows = append(done, rows...)
	}
	slices.SortStableFunc(rows, func(a, b marked) int {
		return cmp.Or(strings.Compare(strings.ToLower(a.Student), strings.ToLower(b.Student)), strings.Compare(a.Exercise, b.Exercise), cmp.Compare(a.Try, b.Try))
	})
	if err := atomicfile.Write(target, marksCSV(rows)); err != nil {
		return err
	}
	fmt.Fprintf(env.Err, "the list is also in %s\n", tilde(target))
	return env.Show(rows, func(w io.Writer) { writeMarks(w, rows) })
}

// submissions searches a folder for solutions. It also returns a row for each file that contains no link, and for
// each link that cannot be read. It skips the file to which the results are written.
func submissions(ctx context.Context, folder, target string) (found []submission, rows []marked, err error) {
	seen, files := map[string]bool{}, 0
	err = filepath.WalkDir(folder, func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case !d.Type().IsRegular() || strings.HasPrefix(d.Name(), ".") || filepath.Clean(path) == filepath.Clean(target):
			return nil
		}
		if files++; files > maxMarkedFiles {
			return cmdutil.BadInput(fmt.Errorf("%s has more than %d files: mark its subfolders one by one", folder, maxMarkedFiles))
		}
		name, err := filepath.Rel(folder, path)
		if err != nil {
			return err
		}
		list, err := linksIn(path)
		if err == nil && len(list) == 0 {
			err = errors.New("no link from an exercise: ask for the link that the page copies")
		}
		if err != nil {
			rows = append(rows, marked{Result: unusable, Why: err.Error(), File: name})
		}
		for _, packed := range list {
			s, err := unpackSolution(packed)
			if err != nil {
				rows = append(rows, marked{Result: unusable, Why: err.Error(), File: name})
				continue
			}
			if key := fmt.Sprint(*s); !seen[key] { // skip duplicates, because an e-mail can contain the same link several times
				seen[key] = true
				found = append(found, submission{s, name})
			}
		}
		if len(found) > maxMarked {
			return cmdutil.BadInput(fmt.Errorf("%s has more than %d solutions: mark its subfolders one by one", folder, maxMarked))
		}
		return nil
	})
	if err == nil && files == 0 {
		err = cmdutil.BadInput(fmt.Errorf("%s contains no files", folder))
	}
	return found, rows, err
}

// submission is a solution that a student has handed in, with the file that contains it.
type submission struct {
	*exercise.Solution
	file string
}

// mark repeats the student's run, and returns the result.
func (s submission) mark(version string) marked {
	row := marked{Result: unusable, File: s.file}
	ref, err := exercise.ParseRef(s.Ref)
	if err != nil {
		row.Why = "the link shows a run, but no exercise"
		return row
	}
	row.Student, row.Exercise, row.Try = ref.Student, ref.Exercise, ref.Try
	r, err := exercise.Mark(s.Solution)
	if err != nil {
		row.Why = err.Error()
		return row
	}
	row.Result, row.Why = solved, r.Why()
	if !r.Solved {
		row.Result = notSolved
	}
	switch {
	case !s.Altered(r):
	case s.Version != version:
		row.Why = strings.TrimPrefix(row.Why+fmt.Sprintf("; the page is from cairn %s, whose result may differ", s.Version), "; ")
	default:
		row.Result, row.Why = tampered, "the link claims another result than its actions lead to"
	}
	return row
}

func writeMarks(w io.Writer, rows []marked) {
	t := cmdutil.Table{{"STUDENT", "EXERCISE", "TRY", "RESULT", "FILE", "WHY"}}
	count := map[string]int{}
	for _, r := range rows {
		try := ""
		if r.Try > 0 {
			try = fmt.Sprint(r.Try)
		}
		t.Row(cmp.Or(r.Student, "?"), cmp.Or(r.Exercise, "?"), try, r.Result, r.File, r.Why)
		count[r.Result]++
	}
	t.Print(w, "")
	fmt.Fprintf(w, "%d solved, %d not solved, %d tampered with, %d unreadable\n", count[solved], count[notSolved], count[tampered], count[unusable])
}

// marksHeader is the first line of the CSV file.
var marksHeader = []string{"student", "exercise", "try", "result", "why", "file"}

// byteOrderMark is written at the beginning of the CSV file, so that spreadsheet programs read the file as UTF-8.
const byteOrderMark = "\ufeff"

// isMarks reports whether a file begins like one that `cairn lab mark` has written. If a teacher has added columns, the
// first line is longer.
func isMarks(begin string) bool {
	return strings.HasPrefix(begin, byteOrderMark+strings.Join(marksHeader, ",")+"\n")
}

func marksCSV(rows []marked) []byte {
	var b strings.Builder
	b.WriteString(byteOrderMark)
	w := csv.NewWriter(&b)
	lines := [][]string{marksHeader}
	for _, r := range rows {
		lines = append(lines, []string{noFormula(r.Student), r.Exercise, fmt.Sprint(r.Try), r.Result, noFormula(r.Why), noFormula(r.File)})
	}
	_ = w.WriteAll(lines) // writing to a strings.Builder cannot fail
	return []byte(b.String())
}

// noFormula prevents spreadsheet programs from executing a cell of the CSV file as a formula. If the text begins like
// a formula, noFormula puts an apostrophe in front of it, so that the program shows the text instead.
func noFormula(text string) string {
	if text != "" && strings.ContainsAny(text[:1], "=+-@\t\r\n") || strings.HasPrefix(text, "＝") || strings.HasPrefix(text, "＋") || strings.HasPrefix(text, "－") || strings.HasPrefix(text, "＠") {
		return "'" + text
	}
	return text
}
