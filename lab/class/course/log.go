package course

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
)

const (
	maxLog      = 1 << 20    // number of bytes that are kept from the end of a log
	turnHeading = "── turn " // precedes the number of a turn, and its log
)

// logOfTurns returns the parts of a log that belong to the given turns. A log without headings is returned whole.
func logOfTurns(log string, turns ...int) string {
	sections := strings.Split(log, turnHeading)
	if len(sections) == 1 {
		return log
	}
	var text strings.Builder
	for _, section := range sections[1:] {
		if slices.ContainsFunc(turns, func(turn int) bool { return strings.HasPrefix(section, fmt.Sprintln(turn)) }) {
			text.WriteString(turnHeading + section)
		}
	}
	return text.String()
}

// errorLine matches the line in which Python, Node.js, Java or Go names an error. Their stack traces are indented.
var errorLine = regexp.MustCompile(`(?im)^(?:\S.*)?(?:error|exception|panic)\b.*`)

// tellingLine returns the line of a log that most likely says why the program has ended.
func tellingLine(log string) string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	return cmp.Or(errorLine.FindString(log), lines[len(lines)-1])
}

// logBuffer keeps the end of a program's log. It is safe for concurrent use.
type logBuffer struct {
	mu      sync.Mutex
	text    []byte
	heading string // precedes the next text
}

func (l *logBuffer) beginTurn(turn int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.heading = fmt.Sprintf("%s%d\n", turnHeading, turn)
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.heading != "" && len(l.text) > 0 && l.text[len(l.text)-1] != '\n' {
		l.text = append(l.text, '\n')
	}
	l.text = append(append(l.text, l.heading...), p...)
	l.text, l.heading = l.text[max(0, len(l.text)-maxLog):], ""
	return len(p), nil
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return strings.ReplaceAll(string(l.text), "\r", "")
}
