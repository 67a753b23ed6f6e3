package lab_test

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/rpc"
	"cairn/test/lab/labtest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// friends are three miners of their own coin:
//
//	ann ── NAT ── hub.example ── NAT ── bob
type friends struct {
	t             *testing.T
	hub, ann, bob *laptop
	all           []*laptop
}

func TestFriendsInNetworkNamespacesJoinByAddressAndKnowEachOther(t *testing.T) {
	f := newFriends(t)
	f.stopMinersOnceAllHaveRewards()
	f.payInCircle()
	f.splitAndHeal(f.ann, f.hub)
	f.splitAndHeal(f.bob, f.ann)
	f.payInCircle()
}

func newFriends(t *testing.T) *friends {
	needNamespaces(t)
	internet, program := labtest.NewLAN(t, "100.64.0", 3), cairntest.Program(t)
	f := &friends{t: t, hub: newLaptop(t, internet[0], "hub", program), ann: newLaptop(t, internet[1].BehindNAT(), "ann", program)}
	f.bob = newLaptop(t, internet[2].BehindNAT(), "bob", program)
	f.all = []*laptop{f.hub, f.ann, f.bob}
	names := filepath.Join(t.TempDir(), "hosts")
	testfile.Write(t, names, f.hub.Address()+" hub.example\n")

	f.hub.run("network", "new", "club", "--prefix", "club", "--spacing", "2", "--difficulty", "60k")
	message := f.hub.run("node", "start", "--network", "club", "--name", "hub", "--mine", "--hashrate", "10k", "--invite")
	found := regexp.MustCompile(`(?s)--join \S+.* HOST(:\d+)`).FindStringSubmatch(message)
	if found == nil {
		t.Fatalf("no invitation in:\n%s", message)
	}
	for _, guest := range []*laptop{f.ann, f.bob} {
		guest.Replace("/etc/hosts", names)
		started := guest.run("node", "start", "--join", "hub.example"+found[1], "--name", guest.name, "--mine", "--hashrate", "10k")
		f.expect(started, "on club", "connected to hub")
	}
	for _, l := range f.all {
		l.network = "club"
		l.id = l.status().ID
	}
	return f
}

func (f *friends) expect(output string, texts ...string) {
	f.t.Helper()
	for _, text := range texts {
		if !strings.Contains(output, text) {
			f.t.Errorf("no %q in:\n%s", text, output)
		}
	}
}

// stopMinersOnceAllHaveRewards leaves each friend with mature rewards, and no other coins.
func (f *friends) stopMinersOnceAllHaveRewards() {
	for _, l := range f.all {
		testproc.Until(f.t, l.name+" has a mature reward", func() bool {
			return testproc.Decode[struct{ Confirmed rpc.Amount }](f.t, l.run("wallet", "balance", "--json")).Confirmed > 0
		})
	}
	for _, l := range f.all {
		l.run("mine", "stop")
	}
	f.hub.run("mine", "generate", "2") // decides a tie
	f.agree()
}

// agree waits until all have the same tip, and can pay each other.
func (f *friends) agree() {
	for _, l := range f.all {
		testproc.Until(f.t, l.name+" has the hub's tip", func() bool { return l.status().Tip == f.hub.status().Tip })
		l.awaitClass(f.all)
	}
}

// nameFor returns what a viewer's screens call this person.
func (l *laptop) nameFor(viewer *laptop) string {
	if l == viewer {
		return "you"
	}
	return "peer:" + l.name
}

// payInCircle lets each friend pay the next one. The amounts rise, so that the coin just received is not enough.
func (f *friends) payInCircle() {
	for i, payer := range f.all {
		payee := f.all[(i+1)%len(f.all)]
		id := testproc.Decode[struct{ TxID chain.Hash }](f.t, payer.run("send", "peer:"+payee.name, fmt.Sprint(i+1), "--json")).TxID
		payer.run("mine", "generate", "1")
		f.agree()
		for _, viewer := range f.all {
			want := payer.nameFor(viewer) + " → " + payee.nameFor(viewer)
			f.expect(viewer.run("watch", id.String(), "--until", "1"), want)
		}
	}
}

// splitAndHeal cuts a guest off, whose two blocks then lose against four.
func (f *friends) splitAndHeal(loser, winner *laptop) {
	loser.run("mine", "generate", "1") // all nodes get this block, so all can say who loses it
	f.agree()
	shared := loser.status().Tip
	repair := loser.Unplug()
	loser.run("mine", "generate", "1")
	winner.run("mine", "reorg", "1")
	winner.run("mine", "generate", "2")
	testproc.Until(f.t, loser.name+" is cut off", func() bool { return loser.status().Peers == 0 })
	repair()
	f.agree()
	for _, viewer := range f.all {
		want := loser.nameFor(viewer)
		losses := testproc.Decode[rpc.Losses](f.t, viewer.run("rpc", "getlosses", shared.String()))
		if len(losses.Losers) != 1 || !strings.HasPrefix(losses.Losers[0].Name, want) {
			f.t.Errorf("%s reads %q, want the loser %s", viewer.name, losses.Text, want)
		}
	}
}
