package tui

import (
	"fmt"
	"slices"
	"strings"

	"cairn/cmd/internal/valuetext"
	"cairn/converge/verdict"
)

// lastPicture returns the text that remains on the terminal after --until, without colours: the sentence, the awaited
// payments and the result. The balances and the chart are added if these lines then stay in view.
func (s *screen) lastPicture() string {
	const chartHeight, leastHeight, promptLines = 12, 15, 2
	last, width := s.withAwaitedOnly(), max(s.width, 60)
	top, result := slices.Concat(s.wrap(" ", s.now.Headline.Text), s.wrap(" ", s.now.lossSentence())), s.resultLines()
	risk := last.riskLine(width)
	room := func() int { return max(s.height, leastHeight) - promptLines - len(top) - len(result) - 1 }
	add := func(part []string) { top = slices.Concat(top, []string{""}, part) }

	payments := last.paymentLines(width)
	if most := max(room()-len(risk), 3); len(payments) > most {
		payments = append(payments[:most-1], fmt.Sprintf(" and %d more", len(payments)-most+1))
	}
	add(append(payments, risk...))
	if balances := last.balanceLines(width, mostBalances); len(balances) > 0 && len(balances) <= room() {
		add(balances)
	}
	if last.now.tx(s.now.Chart.ID) != nil && room() >= leastChart {
		add(last.chartLines(width, min(room(), chartHeight)))
	}
	lines := slices.Concat(top, result)
	for i, line := range lines {
		lines[i] = strings.TrimRight(sgr.ReplaceAllString(cut(line, width), ""), " ")
	}
	return strings.Join(lines, "\n")
}

// withAwaitedOnly returns a copy of the screen with the payments that have decided --until. Those that are ruled out
// come first, because they decide the exit code.
func (s *screen) withAwaitedOnly() *screen {
	var ruledOut, others []sceneTx
	for _, tx := range s.until.awaited(s.now) {
		if verdict.Of(tx.Facts, s.until.goal()).Outcome == verdict.RuledOut {
			ruledOut = append(ruledOut, tx)
		} else {
			others = append(others, tx)
		}
	}
	last, now := *s, *s.now
	now.Txs, last.now = slices.Concat(ruledOut, others), &now
	last.cursor = max(0, slices.IndexFunc(now.Txs, func(tx sceneTx) bool { return tx.ID == now.Chart.ID }))
	return &last
}

// resultLines returns the end of the last picture.
func (s *screen) resultLines() (lines []string) {
	if note := s.until.earlyNote(); note != "" {
		lines = append([]string{""}, s.wrap(" ", capitalise(note)+".")...)
	}
	c := s.until.worst
	if c.isRuledOut() { // the command's error follows
		return lines
	}
	reached := c.Reached() + valuetext.Unless(!c.Alone, " only")
	result := "Confirmed: " + reached + "."
	if !c.IsProven() {
		result = capitalise(reached) + ", as asked."
	}
	return slices.Concat(lines, []string{""}, s.wrap(" ", result), s.wrap(" ", withFullStop(c.Away)))
}
