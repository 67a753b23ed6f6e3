package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"cairn/chain"
)

// Limits of a scenario.
const (
	MaxNodes    = 10_000
	maxTime     = 10_000 * time.Hour
	maxInterval = 24 * time.Hour // maximum block interval
	maxEvents   = 100_000
	maxName     = 20
)

// words contains the words of a line that have not been parsed yet. After an error, the rest of the line is ignored,
// and all parsing methods return zero values.
type words struct {
	left []string
	line int
	err  *Error
}

// fail sets the error, unless there already is one.
func (w *words) fail(format string, args ...any) {
	if w.err == nil {
		w.err = &Error{w.line, fmt.Sprintf(format, args...)}
	}
	w.left = nil
}

func (w *words) hasMore() bool { return len(w.left) > 0 }

// next removes and returns the next word. If there is none, it adds an error in which the parameter what describes
// the missing word.
func (w *words) next(what string) string {
	if len(w.left) == 0 {
		w.fail("%s is missing at the end of the line", what)
		return ""
	}
	word := w.left[0]
	w.left = w.left[1:]
	return word
}

// consume reports whether the next words are those of phrase. If so, it removes them.
func (w *words) consume(phrase string) bool {
	want := strings.Fields(phrase)
	if len(w.left) < len(want) || !slices.Equal(w.left[:len(want)], want) {
		return false
	}
	w.left = w.left[len(want):]
	return true
}

// expect removes the words of phrase, or adds an error if they are not next.
func (w *words) expect(phrase string) {
	switch {
	case w.consume(phrase):
	case w.hasMore():
		w.fail("found %q where %q is expected", w.left[0], phrase)
	default:
		w.fail("%q is missing at the end of the line", phrase)
	}
}

// expectEnd adds an error if any words are left.
func (w *words) expectEnd() {
	if w.hasMore() {
		w.fail("unexpected %q: the statement is complete without it", strings.Join(w.left, " "))
	}
}

// parseOneOf parses a word that must be one of those in right.
func (w *words) parseOneOf(what string, right ...string) string {
	word := w.next(what)
	if w.err == nil && !slices.Contains(right, word) {
		w.fail("%q is not %s: %s", word, what, suggest(word, right))
		return ""
	}
	return word
}

// parseNumber parses a whole number between least and most, and the unit that follows it.
func (w *words) parseNumber(what, unit string, least, most int64) int64 {
	word := w.next(what)
	text, marked := strings.CutSuffix(word, unit)
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || !marked || n < least || n > most {
		w.fail("%q is not %s: write a whole number from %d%s to %d%s", word, what, least, unit, most, unit)
		return 0
	}
	return n
}

func (w *words) parseDepth() int64 { return w.parseNumber("a depth", "", 1, 1000) }

func (w *words) parseAmount(what string) chain.Amount {
	a, err := chain.ParseAmount(w.next(what))
	if err != nil {
		w.fail("%v", err)
	}
	return a
}

// parseDuration parses a duration such as 50ms, 90s or 2m, or a number of block intervals such as 15 blocks.
func (w *words) parseDuration(interval time.Duration) time.Duration {
	word := w.next("a time, such as 90s,")
	if w.consume("blocks") || w.consume("block") {
		return w.blocksAsDuration(word, interval)
	}
	d, err := time.ParseDuration(word)
	switch {
	case err != nil || d < 0 || d%time.Millisecond != 0:
		w.fail("%q is not a valid time: write, for example, 50ms, 90s, 2m or 15 blocks", word)
		return 0
	case d > maxTime:
		w.fail("%q is longer than the limit of %.0f hours", word, maxTime.Hours())
		return 0
	}
	return d
}

// blocksAsDuration converts a number of block intervals to a duration.
func (w *words) blocksAsDuration(number string, interval time.Duration) time.Duration {
	n, err := strconv.ParseInt(number, 10, 64) // n is the largest int64 if the number is even larger
	switch most := int64(maxTime / interval); {
	case n > most:
		w.fail("%s blocks, one every %v, take longer than the limit of %.0f hours: write at most %d blocks",
			number, interval, maxTime.Hours(), most)
		return 0
	case err != nil || n < 0:
		w.fail("%q is not a valid number of blocks", number)
		return 0
	}
	return time.Duration(n) * interval
}

// parseSignedDuration parses a duration that may have a sign, such as +40s, -2m or 0s.
func (w *words) parseSignedDuration(interval time.Duration) time.Duration {
	if !w.hasMore() {
		return w.parseDuration(interval)
	}
	negative := strings.HasPrefix(w.left[0], "-") || strings.HasPrefix(w.left[0], "−")
	w.left = slices.Clone(w.left)
	w.left[0] = strings.TrimLeft(w.left[0], "+-−")
	d := w.parseDuration(interval)
	if negative {
		return -d
	}
	return d
}

// letters is the range of ASCII letters that names may contain. Its method MatchString is used instead of package
// regexp, which would add 100 kB to the simulator that browsers download.
type letters struct{ first, last byte }

var nodeName, paymentName = letters{'a', 'z'}, letters{'A', 'Z'}

// MatchString reports whether s starts with a letter in the range and otherwise contains only such letters and
// digits.
func (l letters) MatchString(s string) bool {
	for i := range len(s) {
		letter, digit := l.first <= s[i] && s[i] <= l.last, '0' <= s[i] && s[i] <= '9'
		if !letter && (i == 0 || !digit) {
			return false
		}
	}
	return s != ""
}

// reserved contains the words that cannot be names of nodes, because they would make a line ambiguous.
var reserved = map[string]bool{
	"all": true, "pays": true, "as": true, "with": true, "via": true, "by": true, "on": true, "to": true,
	"at": true, "every": true, "from": true, "until": true, "expect": true, "cut": true, "heal": true,
	"is": true, "are": true, "one": true, "nothing": true, "something": true, "no": true, "each": true,
}

// parseNewNodeName parses the name of a node in the `nodes` statement, which defines the nodes.
func (w *words) parseNewNodeName() string {
	word := w.next("a node's name")
	switch {
	case w.err != nil:
	case reserved[word]:
		w.fail("%q is a reserved word: choose another name", word)
	case !nodeName.MatchString(word) || len(word) > maxName:
		w.fail("%q is not a valid name for a node: use up to %d lower-case letters and digits, starting with a letter", word, maxName)
	}
	return word
}

// parseNode parses the name of a node, and returns its index in names.
func (w *words) parseNode(names []string) int {
	word := w.next("a node's name")
	i := slices.Index(names, word)
	if w.err == nil && i < 0 {
		w.fail("unknown node %q: %s", word, suggest(word, names))
	}
	return max(0, i)
}

// parseNodes parses names of nodes, and returns their indexes. It stops at the end of the line, or before a word in
// stops. The word `all` stands for all nodes.
func (w *words) parseNodes(names []string, stops ...string) []int {
	var list []int
	for w.hasMore() && !slices.Contains(stops, w.left[0]) {
		if w.consume("all") {
			for i := range names {
				list = append(list, i)
			}
			continue
		}
		list = append(list, w.parseNode(names))
	}
	if w.err == nil && len(list) == 0 {
		w.fail("a node's name is missing: %s", suggest("", names))
	}
	seen := map[int]bool{}
	for _, i := range list {
		if seen[i] && w.err == nil {
			w.fail("%q is listed twice", names[i])
		}
		seen[i] = true
	}
	return list
}
