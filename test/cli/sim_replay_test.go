//go:build unix

package cli_test

import (
	"strings"
	"testing"

	"cairn/test/testenv"
)

// A simulated node repeats the calls of invalidateblock, reconsiderblock and preciousblock that the real node recorded.
func TestSimReplayRepeatsRecordedInvalidateBlockCalls(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	history := u.path("n.jsonl")
	n := u.node(u.path("one"), "--record", history)
	n.mine(3)
	best := n.tip()
	for _, order := range []string{"invalidateblock", "reconsiderblock", "invalidateblock"} {
		n.run("rpc", order, best)
	}
	n.mine(1)
	n.run("rpc", "preciousblock", best)
	n.mine(1)
	n.run("rpc", "stop")
	n.process.Wait()
	expectText(t, u.run("sim", "replay", history), ": 0 differences")
	r := u.try("lab", "judge", history)
	if r.Code != 0 || strings.Contains(r.Out, "power") {
		t.Errorf("exit code %d: %s%s", r.Code, r.Out, r.Err)
	}
}
