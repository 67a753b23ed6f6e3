package labcmd

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"cairn/lab"
)

// A node continues to read orders after a very long one, such as a large mining strategy.
func TestLabNodeKeepsReadingAfterLongFaultCommand(t *testing.T) {
	var log bytes.Buffer
	f := &faults{log: slog.New(slog.NewTextHandler(&log, nil))}
	f.executeOrders(strings.NewReader("long " + strings.Repeat("x", lab.MaxEvent) + "\nnext\n"))
	if !strings.Contains(log.String(), "order=next") {
		t.Error("the order after the long one was not read")
	}
}
