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
	testfile.Write(t, path, "time=2026-01-02T03:04:05Z level=INFO\n")
	log, err := cmdutil.CreateLog(path, regtestLog)
	if err != nil {
		t.Fatal(err)
	}
	_ = log.Close()
}
