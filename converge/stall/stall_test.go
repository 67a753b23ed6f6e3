package stall

import (
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/verdict"
)

const height = 100

// A world builds the facts of a test. It begins as a healthy dev network: this node and ben mine half of 1 MH/s each.
type world struct {
	Facts
	depths map[string]int64 // by peer, where the depth differs from that on this node
	depth  int64
}

func healthy() *world {
	w := &world{depths: map[string]int64{}, depth: 1}
	w.Conditions = Conditions{
		Height: height, Spacing: 2, ClockSkew: 24, Idle: 1, RatesAge: 3600, LastGap: 2, BlockWork: 2e6,
		Miner: Miner{On: true, Rate: 500e3, Limit: 1e6}, Trouble: map[string]Trouble{},
	}
	w.Goal = verdict.Usual
	w.add("ben", 500e3)
	return w
}

func (w *world) add(name string, rate uint64) {
	w.Peers = append(w.Peers, Peer{ID: "12D3KooW-id-of-" + name, Name: name, Connected: true, Fresh: true, Height: height, Rate: &rate})
}

func (w *world) peer(name string) *Peer {
	return &w.Peers[slices.IndexFunc(w.Peers, func(p Peer) bool { return strings.HasSuffix(p.ID, name) })]
}

func (w *world) facts() Facts {
	node := func(p Peer, depth int64) verdict.Node {
		row := converge.Row{Name: p.ID, Fresh: p.Fresh, Depth: converge.Depth{N: depth, Known: true}}
		return verdict.Node{Row: row, Height: p.Height, WorkHeight: p.WorkHeight, Rate: p.Rate}
	}
	f := w.Facts
	f.Depths.Nodes = []verdict.Node{node(Peer{ID: "self", Fresh: true, Height: height, Rate: &w.Miner.Rate}, w.depth)}
	for _, p := range w.Peers {
		depth, differs := w.depths[p.ID]
		if !differs {
			depth = w.depth
		}
		f.Depths.Nodes = append(f.Depths.Nodes, node(p, depth))
	}
	return f
}

// A change is one step from the healthy network to that of a case.
type change func(*world)

func leavesBehind(w *world, name string) *Peer {
	p := w.peer(name)
	p.Height, w.depths[p.ID] = height-uint64(max(w.depth, 1)), 0
	return p
}

func vanishes(name string) change {
	return func(w *world) {
		p := leavesBehind(w, name)
		p.Connected, p.Missing = false, true
	}
}

func has(name string, t Trouble) change {
	return func(w *world) { w.Trouble[leavesBehind(w, name).ID] = t }
}

func joins(name string, rate uint64) change { return func(w *world) { w.add(name, rate) } }
func mines(name string, rate uint64) change { return func(w *world) { w.peer(name).Rate = &rate } }
func hidesRate(name string) change          { return func(w *world) { w.peer(name).Rate = nil } }
func named(name string) change              { return func(w *world) { w.Peers[0].Name = name } }
func tipAge(seconds int64) change           { return func(w *world) { w.TipAge = seconds } }
func idle(seconds int64) change             { return func(w *world) { w.Idle = seconds } }
func miner(m Miner) change                  { return func(w *world) { w.Miner = m } }
func work(hashes float64) change            { return func(w *world) { w.BlockWork = hashes } }
func queued(q Queue) change                 { return func(w *world) { w.Queue = &q } }
func goal(g verdict.Goal) change            { return func(w *world) { w.Goal = g } }
func paidAt(depth int64) change             { return func(w *world) { w.Subject, w.depth = &chain.Hash{}, depth } }

func alone(w *world)    { w.Peers = nil }
func starting(w *world) { w.Settling = true }
func timedOut(w *world) { w.TimedOut = true }
func timed(w *world)    { w.Timed = true }
func regtest(w *world)  { w.OnDemand, w.Miner, w.Peers[0].Rate = true, Miner{}, nil }

var (
	noClass   = &Pause{Code: PauseNoClass, All: true}
	noPayee   = &Pause{Code: PauseNoPayee}
	payeeGone = &Pause{Code: PausePayeeGone, Cause: "unplugged"}
)

func nobodyMines(w *world) { w.Miner, w.Peers[0].Rate = Miner{Limit: 1e6}, new(uint64(0)) }

func causeAfter(changes []change) *Cause {
	w := healthy()
	for _, apply := range changes {
		apply(w)
	}
	return Of(w.facts())
}

func who(t *testing.T, text string) converge.Who {
	w, err := converge.ParseWho(text)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

type causeCase struct {
	name     string
	changes  []change
	code     string
	text     string
	commands string // separated by "; "
}

func checkCauses(t *testing.T, cases []causeCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			got := causeAfter(c.changes)
			if got == nil || got.Code != c.code || !strings.Contains(got.Text, c.text) || strings.Join(got.Commands, "; ") != c.commands {
				t.Fatalf("got %+v, want %s with %q and the commands %q", got, c.code, c.text, c.commands)
			}
			// Only a command that the case quotes, and does not expect in the list, may be missing there.
			quotes := strings.Count(got.Text, "`")
			for i, part := range strings.Split(c.text, "`") {
				if i%2 == 1 && !strings.Contains(c.commands, part) {
					quotes -= 2
				}
			}
			if quotes != 2*len(got.Commands) {
				t.Errorf("%q does not quote exactly its commands", got.Text)
			}
		})
	}
}

var zeroID = chain.Hash{}.String()

func TestOfFindsCauseInThisNode(t *testing.T) {
	off := func(w *world) { w.NetworkOff = true }
	checkCauses(t, []causeCase{
		{"full disk", []change{off, func(w *world) { w.Disk = "no room" }}, DiskFull, "no room", ""},
		{"switched off, so ben is not to blame", []change{off, vanishes("ben")}, NetworkOff, "cut off", "cairn peers on"},
		{"wrong clock", []change{func(w *world) { w.Clock = "set it" }, has("ben", Trouble{Lag: 60})}, Clock, "set it", ""},
		{"long download", []change{func(w *world) { w.Sync, w.SyncTime = "catching up", 5 }}, CatchingUp, "this node is catching up", ""},
	})
}

func TestOfFindsAbsentPeer(t *testing.T) {
	const dismiss = "cairn peers; cairn peers dismiss ben"
	silent := func(w *world) { leavesBehind(w, "ben").Fresh = false }
	class := func(w *world) {
		for _, name := range []string{"cat", "dan", "eve"} {
			w.add(name, 500e3)
			vanishes(name)(w)
		}
	}
	checkCauses(t, []causeCase{
		{"half of the hash rate", []change{vanishes("ben")}, PeerAway, "ben is not connected, and", dismiss},
		{"unknown rate", []change{hidesRate("ben"), vanishes("ben")}, PeerAway, "ben is not connected", dismiss},
		{"high price", []change{joins("cat", 500e3), paidAt(40), vanishes("ben")}, PeerAway, "ben is", dismiss},
		{"small price, at a timeout", []change{mines("ben", 50e3), paidAt(7), vanishes("ben"), timedOut}, PeerAway, "ben is", dismiss},
		{"connected, but silent", []change{silent}, PeerAway, "ben is silent", dismiss},
		{"known reason", []change{vanishes("ben"), has("ben", Trouble{Refusal: "banned"})}, PeerAway, "not connected (banned)", dismiss},
		{"the only miner", []change{miner(Miner{}), idle(60), vanishes("ben")}, PeerAway, "start or reconnect it", dismiss},
		{"an idle node is not named", []change{joins("cat", 0), vanishes("ben"), vanishes("cat")}, PeerAway, "ben is", dismiss},
		{"several", []change{class}, PeerAway, "cat, dan and eve are away", "cairn peers; cairn peers dismiss cat dan eve"},
		{"all are gone", []change{class, vanishes("ben")}, NoPeers, "this node has no connection", "cairn peers; cairn peers dismiss"},
		{"at the start, after a timeout", []change{vanishes("ben"), paidAt(0), starting, timedOut}, PeerAway, "ben is", dismiss},
		{"far clock", []change{vanishes("ben"), has("ben", Trouble{FarClock: true})}, PeerClock, "more than an hour", dismiss},
		{
			"other network",
			[]change{vanishes("ben"), has("ben", Trouble{OtherNetwork: true, Address: "/ip4/127.0.0.1/tcp/1"})},
			OtherNetwork, "belongs to another network", "cairn peers forget /ip4/127.0.0.1/tcp/1",
		},
		{"too few", []change{paidAt(9), goal(verdict.Goal{Depth: 6, Who: who(t, "3")})}, TooFewNodes, "3 nodes must agree, but only 2", ""},
	})
}

func TestOfFindsPeerThatDoesNotFollow(t *testing.T) {
	const dismiss = "cairn peers; cairn peers dismiss ben"
	const reset = "cairn node stop; cairn node reset"
	storedBadly := func(w *world) { w.Stored = &Invalid{Height: 3, Rule: "pays 51"} }
	const ignore = "cairn peers dismiss ben" // a branch that this node rejects can undo nothing
	stuck := has("ben", Trouble{Lag: 15})
	rejected := func(b Invalid) change { return has("ben", Trouble{Invalid: &b}) }
	stopsAhead := func(w *world) {
		vanishes("ben")(w)
		w.peer("ben").Unfetched = true
	}
	checkCauses(t, []causeCase{
		{"stuck", []change{stuck}, PeerStuck, "ben has not followed this node's chain for 15 s", dismiss},
		{"heavier", []change{has("ben", Trouble{Lag: 104, Heavier: true})}, CatchingUp, "has not received its blocks for 104 s", ""},
		{"on the lighter, final branch", []change{stuck, func(w *world) { w.Outvoted = true }}, CatchingUp, "validators have chosen", ""},
		{"stuck without mining", []change{mines("ben", 0), paidAt(50), stuck}, PeerStuck, "ben has", dismiss},
		{"short lag, at a timeout", []change{paidAt(6), has("ben", Trouble{Lag: 5}), timedOut}, PeerStuck, "for 5 s", dismiss},
		{"a cheap absence is not named", []change{joins("cat", 1), vanishes("cat"), stuck}, PeerStuck, "ben has", dismiss},
		{"catching up", []change{has("ben", Trouble{Lag: 15, Gaining: true})}, PeerBehind, "from height 99 to 100", dismiss},
		{"clock behind", []change{has("ben", Trouble{Lag: 15, Offset: -3500})}, PeerClock, "the clock of ben is 58 min behind", dismiss},
		{"clock ahead", []change{has("ben", Trouble{Lag: 15, Offset: 25})}, PeerClock, "the clock of ben is 25 s ahead", dismiss},
		{"tolerated offset", []change{has("ben", Trouble{Lag: 15, Offset: -24})}, PeerStuck, "ben has", dismiss},
		{"broken rule", []change{rejected(Invalid{Height: 1, Rule: "pays 51"})}, OtherRules, "(pays 51): one of the programs", ignore},
		{
			"rule from before a restart",
			[]change{rejected(Invalid{Height: 1})},
			OtherRules, "if this node is right, run `" + ignore + "`", reset,
		},
		{"own chain breaks a rule", []change{stuck, storedBadly}, StoredChain, "block 3 breaks a rule of this node (pays 51)", reset},
		{
			"stopped on an invalidated branch",
			[]change{rejected(Invalid{Height: 7, ByUser: true}), stopsAhead},
			Invalidated, "ben has stopped on a branch whose block 7", "cairn rpc reconsiderblock " + zeroID + "; " + ignore,
		},
		{"stopped on an invalid branch", []change{rejected(Invalid{Rule: "pays 51"}), stopsAhead}, OtherRules, "ben has stopped on", ignore},
		{"stopped on a valid branch", []change{stopsAhead}, PeerAway, "ben has stopped with a better chain", dismiss},
		{"invalidated", []change{rejected(Invalid{Height: 7, ByUser: true})}, Invalidated, "block 7", "cairn rpc reconsiderblock " + zeroID},
	})
}

func TestOfPromisesNoRemedyForConflictingFinalBlocks(t *testing.T) {
	halted := func(w *world) { w.Depths.Halted = true }
	stuck := has("ben", Trouble{Lag: 15})
	for name, changes := range map[string][]change{
		"the validators' other choice": {halted, stuck, func(w *world) { w.Outvoted = true }},
		"a heavier branch":             {halted, has("ben", Trouble{Lag: 15, Heavier: true})},
		"a lighter branch":             {halted, stuck},
		"a payment, at a timeout":      {halted, paidAt(9), stuck, timedOut},
		"an unknown payment":           {halted, unseen, stuck},
		"no miner on this branch":      {halted, stuck, nobodyMines, idle(60)},
	} {
		if got := causeAfter(changes); got != nil {
			t.Errorf("%s: got %+v", name, got)
		}
	}
	checkCauses(t, []causeCase{{
		"a stopped peer is still named",
		[]change{halted, joins("cat", 500e3), stuck, vanishes("cat")},
		PeerAway, "cat is not connected", "cairn peers; cairn peers dismiss cat",
	}, {
		"mining helps if all peers follow this branch",
		[]change{halted, nobodyMines, idle(60)},
		NoMiner, "no node mines", "cairn mine start",
	}})
}

func TestOfKeepsNamesOutOfCommands(t *testing.T) {
	const byID = "cairn peers; cairn peers dismiss 12D3KooW-id-of-ben"
	checkCauses(t, []causeCase{
		{"letters", []change{named("José_2"), vanishes("ben")}, PeerAway, "José_2 is", "cairn peers; cairn peers dismiss José_2"},
		{"no name", []change{named(""), vanishes("ben")}, PeerAway, "…d-of-ben is", byID},
		{"shell", []change{named("a; rm $HOME"), vanishes("ben")}, PeerAway, "a; rm $HOME is", byID},
		{"flag", []change{named("--help"), vanishes("ben")}, PeerAway, "--help is", byID},
		{"quoted command", []change{named("`cairn rpc stop`"), vanishes("ben")}, PeerAway, "…d-of-ben is", byID},
	})
}

func TestOfFindsCauseInMining(t *testing.T) {
	const start = "cairn mine start"
	unpaid, throttled := miner(Miner{On: true, Pause: noPayee, Paused: "why"}), miner(Miner{On: true, Rate: 1e6, Limit: 1e6})
	off, lateBlock := miner(Miner{Limit: 1e6}), func(w *world) { w.LastGap = 10 }
	checkCauses(t, []causeCase{
		{"nobody mines", []change{nobodyMines, idle(10)}, NoMiner, "no block for 10 s, because no node mines", start},
		{"restarted with an old tip", []change{nobodyMines, idle(10), tipAge(120)}, NoMiner, "no block for 2 min, because", start},
		{"nobody mines, at a timeout", []change{nobodyMines, paidAt(0), timedOut}, NoMiner, "no node mines", start},
		{"unknown rate", []change{off, hidesRate("ben"), idle(30)}, NoMiner, "no node is known to mine", start},
		{"unknown rate, at a timeout", []change{off, hidesRate("ben"), paidAt(0), idle(10), timedOut}, NoMiner, "is known to mine", start},
		{"lone node", []change{off, alone, idle(600)}, NoPeers, "10 min, because this node has no peers", start},
		{"only a dismissed peer", []change{off, alone, func(w *world) { w.Ignored = 1 }, idle(10)}, NoMiner, "on this chain", start},
		{"no wallet", []change{nobodyMines, miner(Miner{Pause: noPayee}), idle(10)}, NoMiner, "and then", "cairn wallet create; " + start},
		{"limit too low to resume", []change{nobodyMines, work(160e6), idle(10)}, NoMiner, "no node mines", start + " --hashrate 80M"},
		{
			"the miner is on another chain",
			[]change{off, joins("cat", 0), paidAt(0), goal(verdict.Goal{Depth: 6, Who: who(t, "2")}), has("ben", Trouble{Lag: 60}), idle(10)},
			NoMiner, "no node on this chain mines", start,
		},
		{"too shallow for votes", []change{nobodyMines, idle(10), paidAt(1), goal(verdict.Goal{Depth: 2, Final: true})}, NoMiner, "mines", start},
		{"paused", []change{nobodyMines, miner(Miner{On: true, Paused: "why"}), idle(10)}, MinerPaused, "paused: why", ""},
		{"joined, alone", []change{alone, miner(Miner{On: true, Pause: noClass, Paused: "why"}), idle(10)}, MinerPaused, noClass.String(), ""},
		{
			"joined, with an external miner",
			[]change{alone, miner(Miner{Pause: noClass, External: true, StratumRate: 9}), idle(10)},
			MinerPaused, noClass.String(), "",
		},
		{"joined, alone and off", []change{alone, miner(Miner{Pause: noClass}), idle(10)}, NoPeers, "start or reconnect one", ""},
		{"payee gone", []change{nobodyMines, miner(Miner{Pause: payeeGone}), idle(10)}, MinerPaused, payeeGone.WithCause(), ""},
		{"payee gone, slow worker", []change{alone, miner(Miner{Pause: payeeGone, StratumRate: 9}), idle(10)}, Difficulty, "more miners", ""},
		{"paused peer", []change{off, idle(61)}, NoMiner, "the mining of ben seems to be paused", start},
		{"paused peer, at a timeout", []change{off, paidAt(0), idle(41), timedOut}, NoMiner, "ben seems to be paused", start},
		{"paused peer and miner", []change{miner(Miner{On: true, Pause: payeeGone, Paused: "why"}), idle(61)}, MinerPaused, "unplugged", ""},
		{"paused peer, slow miner", []change{miner(Miner{On: true, Rate: 1e3}), idle(61)}, Difficulty, "33 min", ""},
		{"refused", []change{nobodyMines, miner(Miner{On: true, Rate: 1e6, Refused: "why"}), idle(100)}, MinerPaused, "miner: why", ""},
		{"paused without wallet", []change{nobodyMines, unpaid, idle(10)}, MinerPaused, "", "cairn wallet create"},
		{"regtest", []change{regtest, paidAt(2), idle(10)}, OnDemand, "only on request", "cairn mine generate 4"},
		{"regtest with a timer", []change{regtest, timed, paidAt(2), idle(10)}, OnDemand, "--block-time", "cairn mine generate 4"},
		{"regtest, at a timeout", []change{regtest, paidAt(0), timedOut}, OnDemand, "only on request", "cairn mine generate 6"},
		{"throttled", []change{throttled, work(300e6), idle(10)}, Difficulty, "3 min", start + " --hashrate 150M"},
		{"names the limit", []change{throttled, work(300e6), idle(10)}, Difficulty, "limit of 1M hashes", start + " --hashrate 150M"},
		{"full speed", []change{miner(Miner{On: true, Rate: 500e3}), work(20e6), lateBlock}, Difficulty, "20 s for a block instead of 2 s", ""},
		{"slower than its limit", []change{work(20e6), idle(10)}, Difficulty, "start more miners", ""},
		{"slow peer", []change{off, mines("ben", 10e3), idle(10)}, Difficulty, "3 min", start},
		{"slow, at a timeout", []change{work(6e6), paidAt(0), timedOut}, Difficulty, "6 s", ""},
	})
}

func TestOfFindsCauseInMempool(t *testing.T) {
	bump := "cairn bump " + zeroID
	checkCauses(t, []causeCase{
		{"outbid", []change{paidAt(0), queued(Queue{Ahead: 4.5, Passed: 3})}, LowFee, "fill 4 blocks ahead", bump},
		{"outbid, at a timeout", []change{paidAt(0), queued(Queue{Ahead: 1, Passed: 1}), timedOut}, LowFee, "fee is too low", bump},
		{"left out", []change{paidAt(0), queued(Queue{Passed: 10, Waited: 60})}, LeftOut, "for 60 s", bump},
		{"no miners either", []change{paidAt(0), queued(Queue{Ahead: 4, Passed: 3}), nobodyMines, idle(10)}, NoMiner, "", "cairn mine start"},
	})
}

func TestOfFindsNoCauseInHealthyNetwork(t *testing.T) {
	final := goal(verdict.Goal{Depth: 2, Final: true})
	for name, changes := range map[string][]change{
		"two miners":                       nil,
		"a new payment":                    {paidAt(0), queued(Queue{})},
		"a timeout that was too short":     {paidAt(2), timedOut},
		"an unlucky gap":                   {idle(120)},
		"an unlucky gap, at a timeout":     {paidAt(0), idle(120), timedOut},
		"a gap of a peer's miner":          {miner(Miner{}), idle(60)},
		"that gap, at a timeout":           {miner(Miner{}), paidAt(0), idle(40), timedOut},
		"a peer that has begun to mine":    {miner(Miner{}), idle(600), func(w *world) { w.RatesAge = 5 }},
		"a worker with its own address":    {alone, miner(Miner{Pause: payeeGone, External: true, StratumRate: 1e6}), idle(20)},
		"a gap, with an unknown rate":      {miner(Miner{}), hidesRate("ben"), idle(29)},
		"a short gap, at a timeout":        {miner(Miner{}), hidesRate("ben"), paidAt(0), idle(9), timedOut},
		"a slow miner, at a timeout":       {miner(Miner{On: true, Rate: 1e3}), hidesRate("ben"), paidAt(0), idle(29), timedOut},
		"a gap, with an external miner":    {nobodyMines, miner(Miner{External: true}), idle(29)},
		"a slow miner beside unknown one":  {miner(Miner{On: true, Rate: 1e3}), hidesRate("ben"), idle(29)},
		"a lone miner beside another node": {alone, nearby("ann", running)},
		"a wrong id":                       {unseen, nobodyMines, idle(600), timedOut},
		"a ban that holds nothing up":      {left("cat", 0), bans("cat")},
		"a lone miner":                     {alone},
		"a miner that has just started":    {nobodyMines, miner(Miner{On: true}), idle(600)},
		"a miner that has just stopped":    {nobodyMines, idle(9)},
		"a low rate, but timely blocks":    {work(200e6), idle(9)},
		"somewhat slow blocks":             {work(19e6), idle(60)},
		"a node that has just started":     {starting, nobodyMines, hidesRate("ben"), vanishes("ben"), idle(10)},
		"a block that is on its way":       {func(w *world) { w.Sync, w.SyncTime = "catching up", 4 }},
		"a peer that lags briefly":         {paidAt(6), has("ben", Trouble{Lag: 14, Offset: 3000})},
		"an absent node that was idle":     {mines("ben", 0), vanishes("ben")},
		"an absent miner at small price":   {mines("ben", 50e3), paidAt(7), vanishes("ben")},
		"a quorum without the absent one":  {joins("cat", 1), paidAt(1), goal(verdict.Goal{Depth: 6, Who: converge.Quorum}), vanishes("ben")},
		"finality without the absent one":  {paidAt(1), final, vanishes("ben")},
		"deep enough for votes":            {paidAt(2), final, nobodyMines, idle(60)},
		"a confirmed payment":              {paidAt(6), nobodyMines, idle(600), func(w *world) { w.NetworkOff = true }},
		"regtest at rest":                  {regtest, idle(3600)},
		"regtest between two requests":     {regtest, paidAt(1), idle(9)},
		"regtest with a running miner":     {regtest, miner(Miner{On: true}), paidAt(1), timedOut},
		"a short burst of payments":        {paidAt(0), queued(Queue{Ahead: 2, Passed: 2})},
		"a payment that fits":              {paidAt(0), queued(Queue{Ahead: 0.9, Passed: 9, Waited: 600})},
		"a payment that is being relayed":  {paidAt(0), queued(Queue{Passed: 10, Waited: 59})},
		"a node of an older version":       {func(w *world) { w.Conditions = Conditions{} }, mines("ben", 0), paidAt(0), timedOut},
	} {
		if got := causeAfter(changes); got != nil {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestSameIgnoresOnlyFigures(t *testing.T) {
	early, late := causeAfter([]change{nobodyMines, idle(10)}), causeAfter([]change{nobodyMines, idle(99)})
	ben, cat := causeAfter([]change{vanishes("ben")}), causeAfter([]change{joins("cat", 1e6), vanishes("cat")})
	if !early.Same(late) || early.Same(ben) || ben.Same(cat) || ben.Same(nil) || !(*Cause)(nil).Same(nil) {
		t.Errorf("causes: %+v, %+v, %+v, %+v", early, late, ben, cat)
	}
}
