package daemon

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"cairn/node/finality"
)

// A start prints the warnings that the node logs meanwhile.
func TestAbsenceLogReportsStallOnceAndNotAtTheStart(t *testing.T) {
	var out bytes.Buffer
	var l absenceLog
	log := slog.New(slog.NewTextHandler(&out, nil))
	pass := func(seconds int, stall string) (lines int) {
		out.Reset()
		for range seconds {
			l.logChanges(log, &finality.Status{Stall: stall})
		}
		return strings.Count(out.String(), "\n")
	}
	if pass(3, "no votes")+pass(20, "") != 0 {
		t.Error("it logs that a starting node has no votes yet")
	}
	if pass(20, "no votes") != 1 || pass(20, "") != 1 {
		t.Error("a stall and its end must get one line each")
	}
}
