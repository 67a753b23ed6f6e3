//go:build unix

package cli_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/node/finality"
	"cairn/rpc"
	"cairn/test/testfile"
)

// The only validator votes once, because the epoch outlasts the test. If its files falsely say that it has never
// voted, it votes again at its start, for the tip of its chain.
func TestValidatorRemembersItsVoteAfterKillAndWipe(t *testing.T) {
	u := newSlowUser(t, "waits for the blocks of a real lab")
	plan, dir := u.path("vote.scenario"), u.path("lab")
	testfile.Write(t, plan, "nodes ann\nvalidators ann\ncheckpoints 1 deep every 1h\nblocks every 1s\nuntil 1h\nexpect all agree\n")
	u.background("lab", "run", plan, "--dir", dir)
	status := func() rpc.Status { return ask[rpc.Status](u, "status", "--node", "ann", "--dir", dir) }
	vote := func() (cast finality.Ballot) {
		u.until("ann has voted, and has mined a further block", func() bool {
			if u.try("status", "--node", "ann", "--dir", dir).Code != 0 {
				return false
			}
			s := status()
			if s.Finality.Votes != nil {
				cast = *s.Finality.Votes
			}
			return cast.Epoch > 0 && s.Height > max(cast.Height, 1)
		})
		return cast
	}
	first := vote()

	u.run("lab", "kill", "ann", "--dir", dir)
	votes := filepath.Join(dir, "ann", datadir.Votes)
	record := filepath.Join(votes, finality.RecordKey)
	unused := strings.Replace(testfile.Text(t, record), "complete", "unused", 1)
	err := errors.Join(os.RemoveAll(votes), os.Mkdir(votes, 0o700), os.WriteFile(record, []byte(unused), 0o600))
	if err != nil {
		t.Fatal(err)
	}
	u.run("lab", "start", "ann", "--dir", dir)
	second := vote()
	if second.Height <= first.Height {
		t.Fatalf("the test cannot notice a forgotten vote: without its state, ann voted for %+v after %+v", second, first)
	}

	for _, fault := range [][]string{{"kill", "start"}, {"wipe"}} {
		for _, verb := range fault {
			u.run("lab", verb, "ann", "--dir", dir)
		}
		if now := vote(); !reflect.DeepEqual(now, second) {
			t.Errorf("after %s, ann voted for %+v, although she had voted for %+v", fault[0], now, second)
		}
	}
}

func TestFinalityCommandsExplainBadInput(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	t.Parallel()
	u := newUser(t)
	key := func(name string) string {
		return strings.TrimSpace(u.run("finality", "key", "--data-dir", u.path(name)))
	}
	ann := "ann=" + key("ann")
	if again := "ann=" + key("ann"); again != ann {
		t.Errorf("the key changed from %s to %s", ann, again)
	}
	key("eve")
	p := ask[chain.Params](u, "finality", "network", u.path("club.json"), ann)
	u.run("finality", "network", u.path("twin.json"), ann, "--depth", "3")
	evidence, _ := json.Marshal(finality.Evidence{Format: "cairn-evidence/1", Genesis: p.Genesis.ID(), Committee: p.Validators, Votes: "00"})
	testfile.Write(t, u.path("evidence.json"), string(evidence))
	u.run("finality", "verify", u.path("evidence.json"), "--network-file", u.path("club.json"))
	written := testfile.Text(t, u.path("club.json"))
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"finality", "key"}, 1, "--data-dir is missing"},
		{[]string{"finality", "network", u.path("club.json"), ann}, 1, "exists and was not changed"},
		{[]string{"finality", "network", u.path("dev.json"), ann}, 1, "built-in network"},
		{[]string{"finality", "network", u.path("other.json")}, 1, "NAME=KEY is missing"},
		{[]string{"finality", "network", u.path("other.json"), "ann"}, 1, "is not NAME=KEY"},
		{[]string{"finality", "network", u.path("other.json"), ann, ann}, 1, "same name or key"},
		{[]string{"finality", "verify", u.path("club.json")}, 1, "is not valid evidence"},
		{[]string{"finality", "verify", u.path("evidence.json"), "--network-file", u.path("twin.json")}, 1, "not made on network twin"},
		{[]string{"finality", "verify", u.path("none.json")}, 2, "none.json"},
		{[]string{"node", "--data-dir", u.path("eve"), "--network-file", u.path("club.json")}, 1, "not that of a validator of network club"},
		{[]string{"node", "--data-dir", u.path("ann")}, 1, "give the right --network-file"},
		{[]string{"lab", "up", "3", "--validators", "4"}, 1, "up to 3 validators"},
		{[]string{"wait", fmt.Sprintf("%064d", 1), "--final", "--confirmations", "2"}, 64, "omit --confirmations"},
		{[]string{"send", "x", "1", "--wait", "soon"}, 1, "or the word final"},
	} {
		expectError(t, u.try(c.args...), c.code, c.want)
	}
	if testfile.Text(t, u.path("club.json")) != written {
		t.Error("the network file was overwritten")
	}
}
