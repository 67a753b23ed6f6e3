package nodecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/test/testfile"
)

// Commands do not overwrite files with other data.
func TestCheckOverwriteProtectsUnrelatedFiles(t *testing.T) {
	path := filepath.Join(t.TempDir(), "notes")
	const notes = "Week 3: what the class found"
	for _, args := range [][]string{
		{"regtest", "--log", path, "--", "true"},
		{"proof", cmdtest.ID("tx").String(), "--rpc", "127.0.0.1:1", "--headers", path},
	} {
		testfile.Write(t, path, notes)
		cmdtest.Run(t, args...).Expect(t, cmdutil.ExitFailure, path+" holds other data")
		if left, err := os.ReadFile(path); err != nil || string(left) != notes {
			t.Errorf("cairn %s left %q, %v", strings.Join(args, " "), left, err)
		}
	}
	genesis := chain.Dev().Genesis.Header.Bytes()
	for _, earlier := range []string{"", string(genesis[:]) + string(genesis[:])} {
		testfile.Write(t, path, earlier)
		if err := cmdutil.CheckOverwrite(path, cmdutil.IsHeaders); err != nil {
			t.Errorf("%d bytes of headers: %v", len(earlier), err)
		}
	}
}

func TestIsRegtestLogRecognisesOnlyOwnLogs(t *testing.T) {
	var log strings.Builder
	beginRegtestLog(&log).Info("found a block")
	for begin, want := range map[string]bool{
		log.String():                              true,
		"time=2026-01-02T03:04:05Z level=INFO\n":  false,
		"2027-01-09 15:48:35 the shop has opened": false,
	} {
		if got := isRegtestLog(begin); got != want {
			t.Errorf("%q: %v", begin, got)
		}
	}
}
