package lesson_test

import (
	"strings"
	"testing"

	"cairn/lab/class/exercise"
	"cairn/lab/class/lesson"
	"cairn/test/testfile"
)

// The manual and the worksheet must contain the lesson's bets, and the manual the solutions of the extra exercises.
func TestManualAndWorksheetMatchTheLesson(t *testing.T) {
	manual := testfile.Text(t, "../../../docs/teaching.md")
	var texts []string
	for _, c := range lesson.Chapters {
		if !strings.Contains(string(exercise.Worksheet), c.Title) {
			t.Errorf("the worksheet lacks the chapter %q", c.Title)
		}
		texts = append(texts, c.Title, c.Question)
		if c.Answer >= 0 {
			texts = append(texts, c.Question+" *"+c.Choices[c.Answer]+"*")
		}
	}
	for _, name := range []string{"heal", "traitor"} {
		e, err := exercise.Find(name)
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, e.Solution)
	}
	for _, text := range texts {
		if !strings.Contains(manual, text) {
			t.Errorf("docs/teaching.md lacks %q", text)
		}
	}
}
