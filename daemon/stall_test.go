package daemon_test

import (
	"cmp"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/converge/stall"
	"cairn/converge/verdict"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/test/testenv"
)

func (tn *testNode) convergenceOf(id chain.Hash) *rpc.ConvergenceInfo {
	tn.t.Helper()
	a, err := tn.Backend.Node.BlockAgreement(id)
	if err != nil {
		tn.t.Fatal(err)
	}
	info := rpc.ConvergenceInfo{ID: id, Agreement: a}
	if info.Conditions, err = tn.Backend.Node.Conditions(id); err != nil {
		tn.t.Fatal(err)
	}
	return &info
}

func (tn *testNode) warnings() (texts []string) {
	for _, w := range tn.Control.Warnings() {
		texts = append(texts, w.Text)
	}
	return texts
}

// causeAtTimeout returns the cause that a wait for a block would name if it timed out now.
func (tn *testNode) causeAtTimeout(id chain.Hash) stall.Cause {
	tn.t.Helper()
	if cause := tn.convergenceOf(id).StallOfWait(verdict.Usual, true); cause != nil {
		return *cause
	}
	return stall.Cause{}
}

func TestNodeSaysWhyItRejectsItsPeersChain(t *testing.T) {
	const rule = "bad-cb-amount"
	stingy := *chain.Regtest()
	stingy.InitialSubsidy = chain.CRN
	a := start(t, chain.Regtest())
	first := a.generate(3)[0]
	b := start(t, checked(t, &stingy), a)
	blamesRules := func() bool { return b.causeAtTimeout(b.tip().ID).Code == stall.OtherRules }
	until(t, "b blames the rules", blamesRules)
	if why := b.Backend.Node.WhyInvalid(first); !strings.Contains(why, "block 1 breaks a rule of this node ("+rule) {
		t.Errorf("the block is invalid, because %q", why)
	}

	a.generate(5) // b refuses these headers, so it does not know a's tip
	until(t, "b hears of the new tip", func() bool { return b.peers()[0].Height == 8 })
	until(t, "b still blames the rules", blamesRules)
	if w := b.warnings(); len(w) != 1 || !strings.Contains(w[0], rule) {
		t.Errorf("warnings: %q", w)
	}
	if cause, w := b.causeAtTimeout(b.tip().ID), b.Control.Warnings()[0]; !cause.Covers(w) {
		t.Errorf("%+v does not cover %+v", cause, w)
	}
	until(t, "b logs the rule", func() bool { return strings.Contains(b.log.String(), "a block breaks a rule") })
	lines := regexp.MustCompile("a block breaks a rule.*").FindAllString(b.log.String(), -1)
	if len(lines) != 1 || !strings.Contains(lines[0], rule) || !strings.Contains(lines[0], "peer="+p2p.Name(a.self)) {
		t.Errorf("log: %s", b.log)
	}
}

func TestNodeSaysThatItsStoredChainBreaksItsRules(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	first := a.generate(1)[0]
	a.submit(pay(p, 0, 1000, 1))
	a.generate(2)
	if a = a.restart(); a.causeAtTimeout(a.tip().ID).Code == stall.StoredChain {
		t.Error("the node blames a valid chain")
	}
	stingy := *p
	stingy.InitialSubsidy = chain.CRN
	a.cfg.Params = checked(t, &stingy)
	a = a.restart()
	cause := a.causeAtTimeout(first)
	if cause.Code != stall.StoredChain || !strings.Contains(cause.Text, "block 1 breaks a rule of this node (bad-cb-amount") {
		t.Errorf("%+v", cause)
	}
}

func TestCauseNamesInvalidatedBlockUntilItIsReconsidered(t *testing.T) {
	a, b := startPair(t, config(t, chain.Regtest()))
	ids := a.generate(2)
	until(t, "b follows a", sameTip(a, b))
	b.invalidate(ids[1])
	until(t, "b names the block", func() bool {
		cause := b.causeAtTimeout(ids[0])
		return cause.Code == stall.Invalidated && cause.Commands[0] == "cairn rpc reconsiderblock "+ids[1].String()
	})
	b.reconsider(ids[1])
	if cause := b.causeAtTimeout(ids[0]); cause.Code != stall.OnDemand || len(b.warnings()) != 0 {
		t.Errorf("cause %+v, warnings %q", cause, b.warnings())
	}
}

func TestCauseNamesPeerOfOtherNetwork(t *testing.T) {
	testenv.SkipIfShort(t)
	other := start(t, chain.Dev())
	a := start(t, chain.Regtest(), other)
	until(t, "a names the other network", func() bool { return a.causeAtTimeout(a.tip().ID).Code == stall.OtherNetwork })
	a.forgetNode(strings.TrimPrefix(a.causeAtTimeout(a.tip().ID).Commands[0], "cairn peers forget "))
	if cause := a.causeAtTimeout(a.tip().ID); cause.Code != stall.OnDemand {
		t.Errorf("cause: %+v", cause)
	}
}

func TestCauseNamesWrongClockOnBothSides(t *testing.T) {
	if testing.Short() {
		t.Skip("waits until a peer has lagged for some seconds")
	}
	p := quick(t)
	a, b := startPair(t, config(t, p))
	late := startWith(t, newClock(-30*time.Minute).drive(config(t, p, a, b)))
	linked(t, 2, late)
	first := a.generate(1)[0]
	until(t, "the late node blames its clock", func() bool { return late.causeAtTimeout(p.GenesisID()).Code == stall.Clock })
	until(t, "its peer blames that clock", func() bool { return a.causeAtTimeout(first).Code == stall.PeerClock })
	if cause := a.causeAtTimeout(first); !strings.Contains(cause.Text, "30 min behind") {
		t.Errorf("cause: %+v", cause)
	}
}

func TestConditionsGivePlaceInMempool(t *testing.T) {
	p := chain.Regtest()
	a := start(t, p)
	cheap, dear := pay(p, 0, 1000, 5), pay(p, 1, 9000, 5)
	a.submit(cheap)
	a.submit(dear)
	ahead := func(tx *chain.Tx) float64 {
		c, err := a.Backend.Node.Conditions(tx.ID())
		if err != nil || c.Queue == nil {
			t.Fatalf("conditions %+v, error %v", c, err)
		}
		return c.Queue.Ahead
	}
	if want := float64(len(dear.Bytes())) / float64(p.MaxBlock); ahead(cheap) != want || ahead(dear) != 0 {
		t.Errorf("%v blocks are ahead of the cheap payment, want %v; %v of the other", ahead(cheap), want, ahead(dear))
	}
	child := payAll(p, chaintest.Outs(cheap, 0)[0], 5, 90_000, 6)
	a.submit(child)
	if want := float64(cheap.Size()+child.Size()) / float64(p.MaxBlock); ahead(dear) != want || ahead(cheap) >= want {
		t.Errorf("%v blocks are ahead of the overtaken payment, want %v; %v of the lifted one", ahead(dear), want, ahead(cheap))
	}
}

type fixedStratum rpc.StratumStatus

func (fixedStratum) Renew() {}

func (s fixedStratum) Status() rpc.StratumStatus { return rpc.StratumStatus(s) }

func TestCauseCountsOnlyConnectedStratumWorkers(t *testing.T) {
	a := start(t, chain.Regtest())
	if _, err := a.Daemon.Work().Template(t.Context()); err != nil { // the server asks even without a miner
		t.Fatal(err)
	}
	slow := rpc.StratumWorker{Connections: 1, Hashrate: 1000}
	fast := rpc.StratumWorker{Connections: 1, Hashrate: 100_000}
	gone := rpc.StratumWorker{Hashrate: 100_000}
	for name, c := range map[string]struct {
		server fixedStratum
		want   string
	}{
		"an unused port":          {fixedStratum{}, stall.NoPeers},
		"no login":                {fixedStratum{Connections: 1}, stall.NoPeers},
		"the only miner has left": {fixedStratum{Workers: []rpc.StratumWorker{gone}}, stall.NoPeers},
		"the fast miner has left": {fixedStratum{Connections: 1, Workers: []rpc.StratumWorker{gone, slow}}, stall.Difficulty},
		"bad luck":                {fixedStratum{Connections: 2, Workers: []rpc.StratumWorker{fast, slow}}, ""},
	} {
		a.SetStratum(c.server)
		info := a.convergenceOf(a.tip().ID)
		info.Conditions = &rpc.Conditions{Miner: info.Conditions.Miner, Spacing: 1, BlockWork: 100_000, Idle: 25}
		if got := cmp.Or(info.StallOfNode(), &stall.Cause{}); got.Code != c.want {
			t.Errorf("%s: got %+v, want %q", name, got, c.want)
		}
	}
}

func TestCauseNamesAllBansOfAPeerThatDialledInAfterARestart(t *testing.T) {
	cfg := config(t, chain.Regtest())
	cfg.Network.Bans = p2p.FileStorage(filepath.Join(t.TempDir(), "bans.json"))
	hub := startWith(t, cfg)
	cfg = config(t, chain.Regtest(), hub)
	cfg.Network.Listen = nil
	guest := startWith(t, cfg)
	until(t, "the guest counts", func() bool { o := hub.opinionOf(guest); return o != nil && o.Counted })
	var want []string
	for _, target := range []string{"127.0.0.0/8", "127.0.0.1/32"} {
		if err := hub.Daemon.Network().Ban(target, time.Now().Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
		want = append(want, "cairn peers unban "+target)
	}
	hub = hub.restart()
	if cause := hub.causeAtTimeout(hub.generate(1)[0]); !slices.Equal(cause.Commands, want) {
		t.Errorf("the cause is %+v", cause)
	}
	if o := hub.opinionOf(guest); !o.Banned {
		t.Errorf("the guest counts as %+v", o)
	}
}

func TestCauseNamesOwnBan(t *testing.T) {
	a := start(t, chain.Regtest())
	b := start(t, chain.Regtest(), a)
	a.generate(1)
	until(t, "b follows a", sameTip(a, b))
	for _, target := range []string{p2p.Name(a.self), "127.0.0.0/8"} {
		if err := b.Daemon.Network().Ban(target, time.Now().Add(time.Hour)); err != nil {
			t.Fatal(err)
		}
		block := b.generate(1)[0]
		until(t, "b names its ban", func() bool {
			return slices.Equal(b.causeAtTimeout(block).Commands, []string{"cairn peers unban " + target})
		})
		b.Daemon.Network().ClearBans()
	}
}
