package marks

import (
	"fmt"
	"slices"

	"cairn/lab/class/exercise"
	"cairn/lab/class/lesson"
)

// Shop is a student's work on the question how deep a payment must be.
type Shop struct {
	Attacker int64   `json:"attacker_percent"` // the attacker's share of the hash rate
	Safe     int     `json:"safe"`             // the smallest safe depth
	Bet      int     `json:"first_bet"`        // the first depth that the student chose; 0 if there is none
	Answer   int     `json:"answer"`           // the last one; 0 if there is none
	Trials   []Trial `json:"trials,omitempty"` // links do not record them
}

// Trial is the result of the attacks on payments of one depth.
type Trial struct {
	Depth   int     `json:"depth"`
	Attacks int     `json:"attacks"`
	Won     int     `json:"won"`
	Risk    float64 `json:"risk"` // probability in theory that one attack wins
}

func shopInLink(s *exercise.Solution) *Shop {
	i, err := exercise.Open(s.Ref)
	if err != nil {
		return nil
	}
	share, safe := i.Shop()
	return &Shop{Attacker: share, Safe: safe, Bet: max(0, s.Answer.Bet), Answer: max(0, s.Answer.Depth)}
}

// markShopDepth compares the student's depth with theory, and repeats the attacks at every depth that the student has
// tried.
func (w *work) markShopDepth() exercise.Outcome {
	data := dataOf[lesson.Depths](w, lesson.Deep)
	shop := &Shop{Attacker: lesson.Share(w.Student), Safe: lesson.SafeDepth(w.Student), Answer: max(0, data.Answer)}
	if choice, found := w.betsAndClosingAnswers().Bets[lesson.Deep.Name]; found {
		shop.Bet = choice + 1
	}
	if shop.Bet == 0 && shop.Answer == 0 {
		return exercise.NotSolved
	}
	row := Row{Exercise: Safe, Try: 1, Result: exercise.NotSolved, Shop: shop}
	for depth := 1; depth <= len(lesson.Deep.Choices); depth++ {
		if !slices.Contains(data.Tried, depth) {
			continue
		}
		t, err := lesson.Races(w.Student, depth)
		if err != nil {
			return w.addRow(Row{Exercise: Safe, Try: 1, Result: exercise.Uncheckable, Why: err.Error()})
		}
		shop.Trials = append(shop.Trials, Trial{depth, len(t.Races), t.Wins, t.Risk})
	}
	switch {
	case shop.Answer == 0:
		row.Why = "not met: no depth was answered"
	case shop.Answer != shop.Safe:
		row.Why = fmt.Sprintf("not met: against %d %% of the hash rate, the smallest safe depth is %d, not %d",
			shop.Attacker, shop.Safe, shop.Answer)
	default:
		row.Result = exercise.Solved
	}
	return w.addRow(row)
}
