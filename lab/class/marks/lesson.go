package marks

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"cairn/lab/class/exercise"
	"cairn/lab/class/handmine"
	"cairn/lab/class/lesson"
	"cairn/lab/class/submission"
)

// Values of Row.Exercise in the rows of a lesson. A chapter that replaces an exercise has that exercise's name, so that
// lessons and links can be compared.
const (
	Lesson  = "lesson" // solved if all chapters are finished
	UndoTwo = "undo-2"
	UndoSix = "undo-6"
	Safe    = "safe"
)

// Progress is what a student did in the whole lesson.
type Progress struct {
	Finished int            `json:"finished"`   // number of finished chapters
	Bets     map[string]int `json:"first_bets"` // indexes in lesson.Chapter.Choices, by the name of the chapter

	// Closing says for each closing question that the student has answered, by the name of its chapter, whether the answer
	// is right.
	Closing map[string]bool `json:"closing_right"`
}

// Right returns the number of right closing answers.
func (p *Progress) Right() (n int) {
	for _, right := range p.Closing {
		if right {
			n++
		}
	}
	return n
}

// exceeds reports whether p has more finished chapters or more answers than other. It is false if either is nil.
func (p *Progress) exceeds(other *Progress) bool {
	return p != nil && other != nil && (p.Finished > other.Finished || len(p.Closing) > len(other.Closing))
}

// work is a lesson that is being marked.
type work struct {
	lesson.Work
	file string
	rows []Row
}

// markLesson returns a row for each exercise that the student has begun, and one for the whole lesson. It repeats every
// run whose result the student can influence. The other chapters have only one way to finish.
func markLesson(e submission.Entry, version string, ended func() error) []Row {
	w := &work{file: e.Path}
	err := json.Unmarshal(e.Lesson, &w.Work)
	switch {
	case w.Format > lesson.Format:
		w.addRow(Row{Exercise: Lesson, Result: exercise.Uncheckable, Why: "the file is from a newer version: mark it with cairn " + w.Version})
		return w.rows
	case err != nil || w.Format < 1:
		return []Row{{
			File: e.Path, Result: exercise.Unreadable, Why: "the lesson in the file is damaged: ask for it again", id: digest(e.Path),
		}}
	}
	checked := map[*lesson.Chapter]exercise.Outcome{
		lesson.Mine: w.checkWinningNonce(),
		lesson.Undo: w.replayFirstClaimedWin(lesson.Undo, UndoTwo),
		lesson.Deep: w.markShopDepth(),
	}
	w.replayFirstClaimedWin(lesson.Six, UndoSix)
	for _, name := range slices.Sorted(maps.Keys(w.Exercises)) {
		w.markExercise(name, version, ended)
	}
	w.addLessonRow(checked)
	extent := append(w.rows[len(w.rows)-1].progressCounts(), len(w.rows))
	for i := range w.rows {
		w.rows[i].fileExtent = extent
	}
	return w.rows
}

// addRow adds a row, and returns its result.
func (w *work) addRow(r Row) exercise.Outcome {
	r.Student, r.File, r.Number = strings.Join(strings.Fields(w.Name), " "), w.file, &w.Student
	r.id = digest(Lesson, strconv.FormatUint(w.Student, 10), r.Exercise)
	w.rows = append(w.rows, r)
	return r.Result
}

// dataOf returns the saved data of a chapter. Data that is missing or has the wrong form counts as no work.
func dataOf[T any](w *work, c *lesson.Chapter) (data T) {
	if json.Unmarshal(w.Chapters[c.Name].Data, &data) != nil {
		return *new(T)
	}
	return data
}

// explainReplayMismatch explains that a result in the file differs from that of the repeated run.
func (w *work) explainReplayMismatch(result string) string {
	return fmt.Sprintf("this version does not repeat %s: the file was edited, or needs cairn %s",
		result, cmp.Or(w.Version, "of another version"))
}

// checkWinningNonce checks that the student's last try is the first whose block the nodes accept.
func (w *work) checkWinningNonce() exercise.Outcome {
	found := dataOf[lesson.Searches](w, lesson.Mine).Found
	if found == nil {
		return exercise.NotSolved
	}
	r := handmine.SearchRequest{Seed: w.Student, Amount: found.Amount, Tries: found.Tries, Known: found.Tries}
	if state, err := new(handmine.Search).State(r); err != nil || !state.Block.Counts || state.Block.Nonce != r.Tries {
		return exercise.Uncheckable
	}
	return exercise.Solved
}

// replayFirstClaimedWin repeats the first attack that the student claims to have won.
func (w *work) replayFirstClaimedWin(c *lesson.Chapter, name string) exercise.Outcome {
	attempts := dataOf[lesson.Attempts](w, c).Attempts
	if len(attempts) == 0 {
		return exercise.NotSolved
	}
	try := 1 + slices.IndexFunc(attempts, func(o lesson.Outcome) bool { return o.Won })
	if try == 0 {
		return w.addRow(Row{Exercise: name, Try: len(attempts), Result: exercise.NotSolved, Why: "not met: no attempt undid the payment"})
	}
	if got, err := lesson.Attack(c, w.Student, try); err != nil || !got.Won {
		return w.addRow(Row{Exercise: name, Try: try, Result: exercise.Uncheckable, Why: w.explainReplayMismatch("the attack that won")})
	}
	return w.addRow(Row{Exercise: name, Try: try, Result: exercise.Solved})
}

func (w *work) markExercise(name, version string, ended func() error) {
	var s exercise.Solution
	err := json.Unmarshal(w.Exercises[name], &s)
	ref, _ := exercise.ParseRef(s.Ref) // an invalid Ref is returned empty
	row := Row{Exercise: name, Try: ref.Try}
	switch {
	case err != nil || ref.Exercise != name:
		row.Result, row.Why = exercise.Unreadable, "the solution in the file is damaged"
	case ref.Student != fmt.Sprintf("#%d", w.Student):
		row.Result, row.Why = exercise.Tampered, "the solution is from another student's file"
	default:
		row.Result, row.Why = exercise.Grade(&s, version, ended)
	}
	w.addRow(row)
}

// addLessonRow adds the row for the whole lesson. checked contains the results of the chapters that were repeated.
func (w *work) addLessonRow(checked map[*lesson.Chapter]exercise.Outcome) {
	row := Row{Exercise: Lesson, Result: exercise.Solved, Progress: w.betsAndClosingAnswers()}
	var open, unchecked []string
	for i, c := range lesson.Chapters {
		result, repeated := checked[c]
		done := result == exercise.Solved || (!repeated && w.Chapters[c.Name].Done)
		_, answered := row.Progress.Closing[c.Name]
		switch {
		case done && (answered || w.Revision < lesson.ClosingRequired):
			row.Progress.Finished++
		case result == exercise.Uncheckable:
			unchecked = append(unchecked, strconv.Itoa(i+1))
		default:
			open = append(open, strconv.Itoa(i+1))
		}
	}
	switch {
	case len(unchecked) > 0:
		row.Result, row.Why = exercise.Uncheckable, w.explainReplayMismatch("the result of chapter "+strings.Join(unchecked, " and "))
	case len(open) > 0:
		row.Result, row.Why = exercise.NotSolved, "chapters left: "+strings.Join(open, ", ")
	}
	w.addRow(row)
}

func (w *work) betsAndClosingAnswers() *Progress {
	p := &Progress{Bets: map[string]int{}, Closing: map[string]bool{}}
	for _, r := range w.Results() {
		if r.FirstBet != lesson.NoChoice {
			p.Bets[r.Chapter.Name] = r.FirstBet
		}
		if r.Closing != lesson.NoChoice {
			p.Closing[r.Chapter.Name] = r.Right()
		}
	}
	return p
}
