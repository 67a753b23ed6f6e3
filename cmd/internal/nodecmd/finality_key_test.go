package nodecmd

import (
	"os"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/node/finality/validatorkey"
	"cairn/test/testfile"
)

func TestNewNetworksRefuseKeysThatCannotVote(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	refusals := map[string]string{strings.Repeat("0", 63) + "5": "not a public key"} // no point has x = 5
	for _, dir := range []string{"ann", ".cairn/nodes/ben"} {
		run("finality", "key", "--data-dir", dir).Expect(t, cmdutil.ExitOK)
		refusals[strings.TrimSpace(testfile.Text(t, dir, validatorkey.File))] = "is the private key"
	}
	for key, want := range refusals {
		for _, command := range []string{"finality network club.json judge=", "network new club --validators judge="} {
			r := run(strings.Fields(command + key)...)
			r.Expect(t, cmdutil.ExitFailure, "judge", want)
			r.ExpectAbsent(t, key)
		}
	}
	if _, err := os.Stat("club.json"); err == nil || len(localnode.NetworkNames()) > 0 {
		t.Error("a network was created")
	}
}
