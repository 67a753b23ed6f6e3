package labcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/atomicfile"
	"cairn/internal/english"
	"cairn/internal/sheet"
	"cairn/lab/class/classpage"
	"cairn/lab/class/exercise"
	"cairn/lab/class/lesson"
	"cairn/lab/class/marks"
	"cairn/lab/class/submission"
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
			"The command merges its results into a list in a CSV file, which keeps your changes\n" +
			"and earlier marks. Its output, grades.csv and class.html all show that list, with one\n" +
			"row for each student. class.html also compares the first bets with the closing answers.\n" +
			"If a student hands in twice, the furthest work counts.\n\n" +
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
		return cmdutil.BadInput(fmt.Errorf("%w %s: the name must end with .csv", flagname.Wrong("csv"), target))
	}
	if _, err := openList(target); err != nil {
		return err
	}
	rows, err := markAll(env, args[0])
	if err != nil {
		return err
	}
	place, err := marks.NewPlace(args[0], target)
	if err != nil {
		return err
	}
	list, err := openList(target) // again, because the teacher may have saved the file in the meantime
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return err
	}
	students, report := list.MergeRows(rows, place)
	if err := list.Save(env.Err, report); err != nil {
		return err
	}
	files := classpage.Files{List: filepath.Base(target)}
	if files.Grades, err = writeGrades(env, list, students, target); err != nil {
		return err
	}
	if err := writeClassPage(env, students, files, filepath.Join(filepath.Dir(target), "class.html")); err != nil {
		return err
	}
	return env.Show(rows, func(w io.Writer) { writeMarks(w, students, files.List) })
}

func openList(path string) (*marks.Table, error) {
	list, err := marks.List.Open(path)
	if errors.Is(err, marks.ErrOtherData) {
		err = fmt.Errorf("%w: choose another name with --csv", err)
	}
	if err != nil {
		return nil, cmdutil.BadInput(err)
	}
	return list, nil
}

// writeGrades updates the table of grades beside the list, and returns its name, or "" if it cannot be read.
func writeGrades(env *cmdutil.Env, list *marks.Table, students []*marks.Student, listPath string) (name string, err error) {
	name = "grades.csv"
	if strings.EqualFold(filepath.Base(listPath), name) {
		name = "grades-by-student.csv"
	}
	grades, err := marks.Grades.Open(filepath.Join(filepath.Dir(listPath), name))
	if err != nil {
		fmt.Fprintf(env.Err, "%v; correct or rename it, and mark again to get the grades\n", err)
		return "", nil
	}
	return name, grades.Save(env.Err, grades.MergeGrades(list, students))
}

// writeClassPage writes the page of the class. It replaces only a file that it has written.
func writeClassPage(env *cmdutil.Env, students []*marks.Student, files classpage.Files, path string) error {
	if old, err := readAtMost(path, submission.MaxFileSize); !errors.Is(err, fs.ErrNotExist) && !classpage.IsPage(old) {
		fmt.Fprintf(env.Err, "%s holds other data and was not changed: rename it, and mark again to get the page of the class\n", tilde(path))
		return nil
	}
	page, err := classpage.Render(students, files)
	if err == nil {
		err = atomicfile.Write(path, page)
	}
	if err == nil {
		fmt.Fprintf(env.Err, "open %s to see these students side by side\n", tilde(path))
	}
	return err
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
		return marks.IsTable(name, content) || classpage.IsPage(content)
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

// studentLine returns the terminal's cells for a student. list is the name of the list's file.
func studentLine(s *marks.Student, list string) []any {
	right, chapters := "", ""
	if p := s.Progress(); p != nil {
		right, chapters = fmt.Sprintf("%d of %d", p.Right(), len(lesson.Chapters)), fmt.Sprintf("%d of %d", p.Finished, len(lesson.Chapters))
	}
	var solved, notes []string
	for i := range s.Rows {
		switch r := &s.Rows[i]; {
		case r.Result == exercise.Solved && r.Exercise != marks.Lesson:
			solved = append(solved, r.Exercise)
		case r.Result == exercise.NotSolved && s.Counts(r):
			notes = append(notes, r.Exercise+": "+r.Reason())
		}
	}
	slices.Sort(solved)
	notes = slices.Concat(notes, s.Notes(), onlySavedNote(s, list))
	name := s.Name + valuetext.Unless(s.Account == "", " ("+s.Account+")")
	return []any{name, right, chapters, strings.Join(slices.Compact(solved), " "), strings.Join(notes, "; ")}
}

// onlySavedNote returns the note about a student's work that is in none of the files just marked, if there is any.
func onlySavedNote(s *marks.Student, list string) []string {
	var saved []string
	for _, r := range s.Rows {
		if r.IsOnlySaved() {
			saved = append(saved, r.Exercise)
		}
	}
	switch len(saved) {
	case 0:
		return nil
	case len(s.Rows):
		return []string{"only in " + list}
	}
	slices.Sort(saved)
	return []string{"only in " + list + ": " + strings.Join(slices.Compact(saved), " ")}
}

// countResults returns the number of rows with each result, among those that count.
func countResults(students []*marks.Student) map[exercise.Outcome]int {
	count := map[exercise.Outcome]int{}
	for _, s := range students {
		for i := range s.Rows {
			if r := &s.Rows[i]; s.Counts(r) {
				count[r.Result]++
			}
		}
	}
	return count
}

func writeMarks(w io.Writer, students []*marks.Student, list string) {
	t := terminal.Table{{"STUDENT", "RIGHT ANSWERS", "CHAPTERS", "SOLVED", "NOTES"}}
	for _, s := range marks.ByName(students) {
		t.Row(studentLine(s, list)...)
	}
	t.Print(w, "")
	rows := marks.RowsOf(students)
	count, copies := countResults(students), 0
	for _, r := range rows {
		if r.SameAs != "" {
			copies++
		}
	}
	fmt.Fprintf(w, "%d solved, %d not solved, %d tampered with, %d unreadable",
		count[exercise.Solved], count[exercise.NotSolved], count[exercise.Tampered], count[exercise.Unreadable])
	if n := count[exercise.Uncheckable]; n > 0 {
		fmt.Fprintf(w, ", %d cannot be checked", n)
	}
	if copies > 0 {
		fmt.Fprintf(w, "; %d rows share their solution with another file", copies)
	}
	if _, replaced := marks.CountFiles(rows); replaced > 0 {
		fmt.Fprintf(w, "; %s replaced by further work of the same student", english.Plural(replaced, "file is", "files are"))
	}
	fmt.Fprintln(w)
}
