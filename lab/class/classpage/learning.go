package classpage

import (
	"cairn/lab/class/lesson"
	"cairn/lab/class/marks"
)

type score struct{ Right, Given int }

func (s *score) countAnswer(right bool) {
	s.Given++
	if right {
		s.Right++
	}
}

// Percent returns the share of the right answers, rounded.
func (s score) Percent() int { return (200*s.Right + s.Given) / max(1, 2*s.Given) }

// learning compares the first bets with the closing answers.
type learning struct {
	Bets, Closing score // of all chapters
	Chapters      []*chapter
}

// chapter contains the first bets and the closing answers of one chapter.
type chapter struct {
	*lesson.Chapter
	Number        int
	Bets, Answers score
	Options       []option // empty if the right bet depends on the student
}

// option is one choice of a bet.
type option struct {
	Text  string
	Bets  int
	Right bool
}

func learningOf(students []*student) (l learning) {
	for i, c := range lesson.Chapters {
		ch := &chapter{Chapter: c, Number: i + 1}
		for k, text := range c.Choices {
			if c.Answer >= 0 {
				ch.Options = append(ch.Options, option{Text: text, Right: k == c.Answer})
			}
		}
		for _, s := range students {
			if p := s.Progress(); p != nil {
				l.countBetAndAnswer(ch, p, s.Number)
			}
		}
		if ch.Bets.Given+ch.Answers.Given > 0 {
			l.Chapters = append(l.Chapters, ch)
		}
	}
	return l
}

// countBetAndAnswer counts the bet and the answer of the student with the given number. That is nil if the
// teacher has added her row, or emptied that cell.
func (l *learning) countBetAndAnswer(c *chapter, p *marks.Progress, number *uint64) {
	if right, answered := p.Closing[c.Name]; answered {
		c.Answers.countAnswer(right)
		l.Closing.countAnswer(right)
	}
	bet, found := p.Bets[c.Name]
	if !found || number == nil {
		return
	}
	right := bet == c.Answer
	if c.Chapter == lesson.Deep {
		right = bet+1 == lesson.SafeDepth(*number)
	} else {
		c.Options[bet].Bets++
	}
	c.Bets.countAnswer(right)
	l.Bets.countAnswer(right)
}
