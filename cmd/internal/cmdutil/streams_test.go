package cmdutil

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
)

// paused is a paused terminal: writes block until it is resumed.
type paused struct {
	bytes.Buffer
	resumed chan struct{}
}

func (p *paused) Write(text []byte) (int, error) {
	<-p.resumed
	return p.Buffer.Write(text)
}

func TestPrinterDropsMessagesWhenBlocked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		out := &paused{resumed: make(chan struct{})}
		by := newPrinter(t.Context())
		log := slog.New(slog.NewTextHandler(by.messageWriter(out), nil))
		by.report = func(lines int) { log.Warn("dropped", "lines", lines) }
		const all = 3 * maxQueued / 100
		for i := range all {
			log.Info(strings.Repeat("x", 100), "n", i)
		}
		close(out.resumed)
		by.flush()
		lines := strings.Split(strings.TrimSpace(out.String()), "\n")
		kept := len(lines) - 1
		for i, line := range lines[:kept] {
			if !strings.HasSuffix(line, fmt.Sprint(" n=", i)) {
				t.Fatalf("line %d is %q", i, line)
			}
		}
		if kept == all || !strings.HasSuffix(lines[kept], fmt.Sprint("msg=dropped lines=", all-kept)) {
			t.Errorf("%d lines of %d were kept, and the last is %q", kept, all, lines[kept])
		}
	})
}

func TestPrinterFlushTimesOutAfterSignal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, signal := context.WithCancel(t.Context())
		out := &paused{resumed: make(chan struct{})}
		by := newPrinter(ctx)
		fmt.Fprintln(by.messageWriter(out), "stopping")
		signal()
		if _, err := fmt.Fprintln(by.resultWriter(out), "a result"); err == nil {
			t.Error("no error for a result that was not written")
		}
		by.flush()
		close(out.resumed)
		by.flush()
		if got := out.String(); got != "stopping\na result\n" {
			t.Errorf("printed %q", got)
		}
	})
}
