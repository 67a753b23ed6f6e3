package labcmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/atomicfile"
	"cairn/cmd/internal/class/classpage"
	"cairn/cmd/internal/class/marks"
	"cairn/cmd/internal/class/submission"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/sheet"
	"cairn/lab/exercise"
)

type markOptions struct {
	csv string
}

func labMarkCommand() *cobra.Command {
	var o markOptions
	cmd := &cobra.Command{
		Use: "mark FOLDER|FILE", Short: "Mark the lessons that students hand in",
		Long: "Reads what students hand in from the page of `cairn lab page`, repeats their runs,\n" +
			"and lists who solved what. The lesson's files, and links to single exercises, may\n" +
			"also be inside tables, office documents, web pages, saved e-mails and ZIP archives.\n\n" +
			"A link is \"tampered with\" if it was edited. Work \"cannot be checked\" if this\n" +
			"version of cairn does not repeat its result.\n\n" +
			"The command also writes the list to a CSV file. If that file exists, your changes\n" +
			"to it are kept, and new results are added at its end. Beside it, grades.csv has\n" +
			"one row for each student, for a grade book, and class.html compares the first bets\n" +
			"with the closing answers. If a student hands in twice, the furthest work counts.\n\n" +
			fmt.Sprintf("Limits: %d files of up to %d MB each, and %d links. ZIP archives may be larger.",
				submission.MaxFiles, submission.MaxFileSize>>20, submission.MaxLinks),
		Example: "  cairn lab mark submissions\n  cairn lab mark submissions.zip --csv marks-monday.csv",
		Args:    cmdutil.ExactArgs("FOLDER|FILE"), RunE: cmdutil.RunE(o.run),
	}
	cmd.Flags().StringVar(&o.csv, "csv", "", "write the list to `FILE.csv` (default marks.csv in the folder, or beside the file)")
	return cmd
}

func (o *markOptions) run(env *cmdutil.Env, args []string) error {
	folder := args[0]
	if info, err := os.Stat(folder); err == nil && !info.IsDir() {
		folder = filepath.Dir(folder)
	}
	target := cmp.Or(o.csv, filepath.Join(folder, "marks.csv"))
	if filepath.Ext(target) != ".csv" {
		return cmdutil.BadInput(fmt.Errorf("--csv %s: the name must end with .csv", target))
	}
	if _, err := readMarks(target); err != nil {
		return err
	}
	rows, err := markAll(env, args[0])
	if err != nil {
		return err
	}
	list, err := readMarks(target) // again, because the teacher may have saved the file in the meantime
	if err != nil {
		return err
	}
	kept := list.Merge(rows)
	if err := atomicfile.Write(target, list.CSV()); err != nil {
		return err
	}
	fmt.Fprintf(env.Err, "the list is also in %s\n", tilde(target))
	if kept > 0 {
		fmt.Fprintf(env.Err, "that file keeps your changes and earlier marks, so it differs from these results in %s\n",
			cmdutil.Plural(kept, "row", "rows"))
	}
	if err := writeClass(env, rows, list, target); err != nil {
		return err
	}
	return env.Show(rows, func(w io.Writer) { writeMarks(w, rows) })
}

// writeClass writes grades.csv and class.html beside the list of marks. It replaces only files that it has written, and
// the table only if the teacher has not changed it.
func writeClass(env *cmdutil.Env, rows []marks.Row, list *marks.List, listPath string) error {
	files := classpage.Files{List: filepath.Base(listPath), Grades: "grades.csv", GradesContent: list.Grades(marks.Students(rows))}
	if strings.EqualFold(files.List, files.Grades) {
		files.Grades = "grades-by-student.csv"
	}
	gradesPath, pagePath := filepath.Join(filepath.Dir(listPath), files.Grades), filepath.Join(filepath.Dir(listPath), "class.html")
	oldPage, pageErr := readAtMost(pagePath, submission.MaxFileSize)
	oldGrades, err := readAtMost(gradesPath, marks.MaxFileSize)
	if errors.Is(err, fs.ErrNotExist) || bytes.Equal(oldGrades, files.GradesContent) || classpage.Wrote(oldPage, oldGrades) {
		if err := atomicfile.Write(gradesPath, files.GradesContent); err != nil {
			return err
		}
		fmt.Fprintf(env.Err, "%s has one row for each student\n", tilde(gradesPath))
	} else {
		fmt.Fprintf(env.Err, "%s may hold your changes and was not updated: rename it, and mark again to get the current grades\n",
			tilde(gradesPath))
		files.Grades = ""
	}
	if !errors.Is(pageErr, fs.ErrNotExist) && !classpage.IsPage(oldPage) {
		fmt.Fprintf(env.Err, "%s holds other data and was not changed: rename it, and mark again to get the page of the class\n",
			tilde(pagePath))
		return nil
	}
	page, err := classpage.Render(rows, files)
	if err == nil {
		err = atomicfile.Write(pagePath, page)
	}
	if err == nil {
		fmt.Fprintf(env.Err, "open %s to see the whole class\n", tilde(pagePath))
	}
	return err
}

// readMarks reads a list of marks. If the file does not exist, the list is empty.
func readMarks(path string) (*marks.List, error) {
	data, err := readAtMost(path, marks.MaxFileSize)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s was not changed: %w", path, err)
	}
	list, err := marks.Parse(data)
	switch {
	case errors.Is(err, marks.ErrNoList):
		return nil, cmdutil.BadInput(fmt.Errorf("%s holds other data and was not changed (%w): choose another name with --csv", path, err))
	case err != nil:
		return nil, cmdutil.BadInput(fmt.Errorf("%s was not changed: %w", path, err))
	}
	return list, nil
}

// readAtMost reads a file of at most limit bytes.
func readAtMost(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return sheet.ReadAll(f, limit)
}

// markTimeout limits the time for one link, because a link can contain actions that flood the simulated network.
const markTimeout = 2 * time.Minute

// markAll returns the marks of all submissions in a folder or file.
func markAll(env *cmdutil.Env, place string) ([]marks.Row, error) {
	entries, err := submission.Read(env.Context(), place, func(name string, content []byte) bool {
		return marks.IsList(name, content) || marks.IsGrades(name, content) || classpage.IsPage(content)
	})
	switch {
	case errors.Is(err, submission.ErrLimit):
		return nil, cmdutil.BadInput(err)
	case err != nil:
		return nil, err
	case len(entries) == 0:
		return nil, cmdutil.BadInput(fmt.Errorf("%s contains no files to mark", place))
	}
	marked, err := eachSeed(env, 0, 0, uint64(len(entries)-1), func(ctx context.Context, i uint64, _ func(int)) ([]marks.Row, error) {
		limited, cancel := context.WithTimeoutCause(ctx, markTimeout,
			fmt.Errorf("repeating the run takes more than %.0f minutes", markTimeout.Minutes()))
		defer cancel()
		return marks.Mark(entries[i], env.Version, func() error { return context.Cause(limited) }), ctx.Err()
	})
	return marks.Arrange(slices.Concat(marked...)), err
}

func writeMarks(w io.Writer, rows []marks.Row) {
	t := cmdutil.Table{{"STUDENT", "EXERCISE", "TRY", "RESULT", "FILE", "WHY"}}
	count, copies := map[exercise.Outcome]int{}, 0
	for _, r := range rows {
		r, try := r.Plain(), ""
		if r.Try > 0 {
			try = strconv.Itoa(r.Try)
		}
		t.Row(cmp.Or(r.Student, "?"), cmp.Or(r.Exercise, "?"), try, string(r.Result), r.File, r.Why)
		count[r.Result]++
		if r.SameAs != "" {
			copies++
		}
	}
	t.Print(w, "")
	fmt.Fprintf(w, "%d solved, %d not solved, %d tampered with, %d unreadable",
		count[exercise.Solved], count[exercise.NotSolved], count[exercise.Tampered], count[exercise.Unreadable])
	if n := count[exercise.Uncheckable]; n > 0 {
		fmt.Fprintf(w, ", %d cannot be checked", n)
	}
	if copies > 0 {
		fmt.Fprintf(w, "; %d rows share their solution with another file", copies)
	}
	if _, replaced := marks.CountFiles(rows); replaced > 0 {
		fmt.Fprintf(w, "; %s replaced by further work of the same student", cmdutil.Plural(replaced, "file is", "files are"))
	}
	fmt.Fprintln(w)
}
