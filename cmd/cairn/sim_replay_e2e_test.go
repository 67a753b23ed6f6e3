//go:build unix

package main_test

import (
	"strings"
	"testing"
)

// A simulated node repeats the calls of invalidateblock, reconsiderblock and preciousblock that the real node recorded.
func TestSimReplayRepeatsRecordedInvalidateBlockCalls(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	history := u.path("n.jsonl")
	node := u.background("node", "--network", "regtest", "--record", history, "--listen", "/ip4/127.0.0.1/tcp/0", "--rpc", "127.0.0.1:0")
	dir := u.path(".cairn", "regtest") // with --data-dir, status does not try the default port
	u.until("the node answers", func() bool { return u.try("status", "--data-dir", dir).Code == 0 })
	u.run("mine", "generate", "3", "--network", "regtest")
	best := strings.Trim(u.run("rpc", "getbestblockhash", "--network", "regtest"), "\"\n")
	for _, order := range []string{"invalidateblock", "reconsiderblock", "invalidateblock"} {
		u.run("rpc", order, best, "--network", "regtest")
	}
	u.run("mine", "generate", "1", "--network", "regtest")
	u.run("rpc", "preciousblock", best, "--network", "regtest")
	u.run("mine", "generate", "1", "--network", "regtest")
	u.run("rpc", "stop", "--network", "regtest")
	node.Wait()
	expectText(t, u.run("sim", "replay", history), ": 0 differences")
	r := u.try("lab", "judge", history)
	if r.Code != 0 || strings.Contains(r.Out, "power") {
		t.Errorf("exit code %d: %s%s", r.Code, r.Out, r.Err)
	}
}
