package nodecmd

import (
	"slices"
	"strings"
	"syscall"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
)

func TestChoosePortsKeepsThoseOfDataDirectory(t *testing.T) {
	for _, c := range []struct {
		name             string
		previous         int
		peers            []string
		busy             []int
		want, remembered int
		moved            bool
	}{
		{name: "first node", want: 29421, remembered: 29421},
		{name: "second node", busy: []int{29421}, want: 29431, remembered: 29431},
		{name: "second node restarts first", previous: 29431, want: 29431, remembered: 29431},
		{name: "own port is in use", previous: 29421, busy: []int{29421}, want: 29431, remembered: 29421, moved: true},
		{name: "own port is now the peer's", previous: 29421, peers: []string{"127.0.0.1:29421"}, want: 29431, remembered: 29431},
		{name: "the network had other ports", previous: 80, want: 29421, remembered: 29421},
	} {
		ports := nodeOptions{peers: c.peers}.choosePorts(chain.Dev(), cmdutil.LastStart{PeerPort: c.previous})
		got := 0
		err := ports.peer.listen(func(port int) error {
			if slices.Contains(c.busy, port) {
				return syscall.EADDRINUSE
			}
			got = port
			return nil
		})
		if err != nil || got != c.want || ports.peer.toRemember() != c.remembered {
			t.Errorf("%s: listens on %d, and remembers %d: %v", c.name, got, ports.peer.toRemember(), err)
		}
		note := strings.Join(ports.movedNotes([]string{"127.0.0.1:29431"}), "\n")
		if strings.Contains(note, "port 29421 is in use, so peers must dial port 29431") != c.moved {
			t.Errorf("%s: says %q", c.name, note)
		}
	}
}

func TestRecordStartKeepsPortsThatFlagsReplace(t *testing.T) {
	dir := t.TempDir()
	last := cmdutil.LastStart{PeerPort: 29441, RPCPort: 29442, Flags: map[string][]string{"mine": {"true"}}}
	if err := last.Write(dir); err != nil {
		t.Fatal(err)
	}
	o := nodeOptions{listen: []string{"/ip4/127.0.0.1/tcp/7"}, rpc: "127.0.0.1:8", startFlags: map[string][]string{"listen": {"7"}}}
	o.ports = o.choosePorts(chain.Dev(), last)
	o.recordStart(dir, nil)
	if got := cmdutil.ReadLastStart(dir); got.PeerPort != 29441 || got.RPCPort != 29442 || len(got.Flags) != 1 || got.Flags["listen"] == nil {
		t.Errorf("recorded %+v", got)
	}
}
