package marks

import (
	"fmt"
	"slices"
	"testing"

	"cairn/lab/class/exercise"
	"cairn/lab/class/submission"
)

// Lessons that students have handed in keep their marks in every later version. If this test fails, change the code,
// not the file.
func TestRecordedLessonKeepsItsMarks(t *testing.T) {
	entries, err := submission.Read(t.Context(), "testdata/lesson-format-1.txt", IsTable)
	if err != nil || len(entries) != 1 {
		t.Fatalf("%d entries, error %v", len(entries), err)
	}
	var got []string
	for _, r := range Mark(entries[0], "0.4.0", t.Context().Err) {
		got = append(got, fmt.Sprintf("%s, %s: %s%s", r.Student, r.Exercise, r.Result, r.Why))
	}
	want := []string{"Ada Lovelace, undo-2: solved", "Ada Lovelace, safe: solved", "Ada Lovelace, lesson: solved"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// "not solved" would replace the mark that an earlier version has put into the teacher's list.
func TestLessonCannotBeCheckedIfItsAttackIsNotRepeated(t *testing.T) {
	work := `{"format": 1, "student": 1, "chapters": {"undo": {"done": true, "data": {"attempts": [{"won": true}]}}}}`
	rows := Mark(submission.Entry{Lesson: []byte(work)}, "0.4.0", t.Context().Err)
	if len(rows) != 2 || rows[0].Result != exercise.Uncheckable || rows[1].Result != exercise.Uncheckable {
		t.Errorf("got %+v, want two rows that cannot be checked", rows)
	}
}

// Work that was begun before revision 1 keeps its marks.
func TestLessonChapterIsFinishedWithItsClosingAnswer(t *testing.T) {
	for revision, want := range []int{2, 1} {
		const chapters = `{"split": {"done": true}, "final": {"done": true, "closing": 0}}`
		work := fmt.Appendf(nil, `{"format": 1, "revision": %d, "student": 1, "chapters": %s}`, revision, chapters)
		if got := Mark(submission.Entry{Lesson: work}, "0.25.0", t.Context().Err)[0].Progress.Finished; got != want {
			t.Errorf("revision %d: %d chapters are finished, want %d", revision, got, want)
		}
	}
}
