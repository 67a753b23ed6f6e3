package terminal

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"syscall"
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
		by := NewPrinter(t.Context())
		log := slog.New(slog.NewTextHandler(by.MessageWriter(out), nil))
		by.report = func(lines int) { log.Warn("dropped", "lines", lines) }
		const all = 3 * maxQueued / 100
		for i := range all {
			log.Info(strings.Repeat("x", 100), "n", i)
		}
		close(out.resumed)
		by.Flush()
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

// disk is a file on a disk that can be full.
type disk struct {
	bytes.Buffer
	isFull bool
}

func (d *disk) Write(text []byte) (int, error) {
	if d.isFull {
		return 0, syscall.ENOSPC
	}
	return d.Buffer.Write(text)
}

func TestPrinterReportsLinesThatFullDiskHasDropped(t *testing.T) {
	out, by := new(disk), NewPrinter(t.Context())
	log := by.MessageWriter(out)
	by.report = func(lines int) { fmt.Fprintln(log, "dropped", lines) }
	for i, isFull := range []bool{false, true, true, false, false} {
		out.isFull = isFull
		fmt.Fprintln(log, i)
		by.Flush()
	}
	if got := out.String(); got != "0\n3\ndropped 2\n4\n" {
		t.Errorf("printed %q", got)
	}
}

func TestPrintableWriterKeepsSymbolsOfDataInLegacyLocale(t *testing.T) {
	t.Setenv("LC_ALL", "de_DE.ISO-8859-1")
	for isData, want := range map[bool]string{true: `ann’s\u001b`, false: `ann's\u001b`} {
		var out strings.Builder
		fmt.Fprint(PrintableWriter{Writer: &out, IsData: isData}, "ann’s\x1b")
		if out.String() != want {
			t.Errorf("printed %s, want %s", out.String(), want)
		}
	}
}

func TestPrinterFlushTimesOutAfterSignal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, signal := context.WithCancel(t.Context())
		out := &paused{resumed: make(chan struct{})}
		by := NewPrinter(ctx)
		fmt.Fprintln(by.MessageWriter(out), "stopping")
		signal()
		if _, err := fmt.Fprintln(by.ResultWriter(out), "a result"); err == nil {
			t.Error("no error for a result that was not written")
		}
		by.Flush()
		close(out.resumed)
		by.Flush()
		if got := out.String(); got != "stopping\na result\n" {
			t.Errorf("printed %q", got)
		}
	})
}
