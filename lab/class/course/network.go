package course

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/lab/judge"
	"cairn/lab/scenario"
	"cairn/lab/sim"
)

// In these scenarios, the nodes whose names begin with "you" are guests. Byzantine simulated nodes are not linked to
// them, because a gateway would reveal their secret blocks. The last heal comes after the last block.
const (
	partitionScenario = `nodes ann you1 you2 you3 ben
topology edges ann-you1 you1-you2 you2-you3 you3-ben
blocks every 4s
links 150ms jitter 100ms
until 270s
at 10s  ann pays ben 5 as EARLY
at 30s  cut ann you1 | you2 you3 ben
at 32s  ann pays ben 7 as LEFT
at 32s  ann pays ann 7 as RIGHT with the coin of LEFT via ben
at 90s  heal
at 100s lose 30%
at 110s ben pays ann 3 as LOSSY
at 150s cut ann you1 you2 you3 | ben
at 180s heal
at 190s cut ann you1 you2 | you3 ben
at 235s heal
`
	traitorsScenario = `nodes ann you1 you2 ben sam eve mal
topology edges ann-you1 you1-you2 you2-ben ann-sam ben-eve mal-you1 mal-you2
power 10 15 15 10 20 30 0
purses 8
blocks every 4s
links 150ms jitter 100ms
until 240s
at 0s   turn sam selfish
at 20s  turn eve double-spending 2 deep
at 25s  eve pays ann 100 as GOODS via ben
at 25s  eve pays eve 100 as BACK with the coin of GOODS
at 180s turn sam honest
at 180s turn eve honest
`
	forgerName = "mal"

	networkBits = 0x1f7fffff       // about 500 hashes for a block
	calm        = 40 * time.Second // final part of a scenario, in which no node mines
	pollEvery   = 100 * time.Millisecond
	stormTurns  = 5000 // maximum number of turns of a guest between two ticks
)

var errFailed = errors.New("the program failed")

// network connects guests and gateways through the links of a simulated run.
type network struct {
	*run
	sim      *sim.Hosted
	names    []string
	handlers map[string]func(message) // for each node that exchanges messages with guests
	gateways map[string]*gateway
}

// simulated returns a part of a stage that runs a scenario.
func simulated(text string) func(*run) error {
	return func(r *run) error {
		s, err := scenario.Parse(text)
		if err != nil {
			return err
		}
		n := &network{run: r, names: s.Names(), handlers: map[string]func(message){}, gateways: map[string]*gateway{}}
		if n.sim, err = sim.NewHosted(s, r.seed, networkBits, isOutside); err != nil {
			return err
		}
		r.tree, r.now, r.judge, r.about = newTree(n.sim.Params()), n.sim.Now, n.newJudge, "a network of simulated nodes and copies of your node"
		for i := range n.names {
			if err := n.startParticipant(i); err != nil {
				return err
			}
		}
		if err := n.sim.Run(n.stopReason, calm); err != nil && !errors.Is(err, errFailed) {
			return err
		}
		n.checkAgreement()
		return nil
	}
}

// isOutside reports whether a node of a scenario runs outside the simulator.
func isOutside(name string) bool { return strings.HasPrefix(name, "you") || name == forgerName }

func (n *network) stopReason() error {
	if n.failure != nil {
		return errFailed
	}
	return n.ctx.Err()
}

// startParticipant starts the guest, forger or gateway that the node with the given index needs.
func (n *network) startParticipant(i int) error {
	key, err := n.sim.Key(i)
	if err != nil {
		return err
	}
	name := n.names[i]
	peers := slices.DeleteFunc(n.sim.Neighbours(i), func(peer string) bool { return !isOutside(name) && !isOutside(peer) })
	switch {
	case name == forgerName:
		n.handlers[name] = func(message) {}
		forger := newBuilder(n.tree, n.rand, key)
		n.sim.Every(3*time.Second, func() { n.sendInvalidBlock(forger, n.guestByName(pick(n.rand, peers))) })
	case isOutside(name):
		n.attachGuest(i, n.startGuest(name, key.Public(), peers))
	case len(peers) > 0:
		w := newGateway(n.sim.Node(i), func(m message) { n.send(m.copyPerRecipient(name, peers)...) })
		n.handlers[name], n.gateways[name] = w.handle, w
		n.sim.Every(pollEvery, w.sendTipIfChanged)
		n.sim.Every(time.Second, w.sendTipAndNewPayments)
	}
	return nil
}

func (n *network) attachGuest(i int, g *guest) {
	n.sim.Mine(i, func() chain.State { return g.required.best.state }, func() { n.send(g.mineUntilFound()...) })
	lastTick := 0
	handle := func(m message) {
		if g.event.Turn-lastTick > stormTurns {
			g.fail(failuref("your node received %d messages in one second: its copies answer each other without end", stormTurns))
		}
		n.send(g.playTurn(event{message: m})...)
	}
	n.handlers[g.name] = handle
	n.sim.Every(time.Second, func() {
		lastTick = g.event.Turn
		handle(message{Type: typeTick})
	})
}

// guestByName returns the guest with the given name, or nil.
func (n *network) guestByName(name string) *guest {
	if i := slices.IndexFunc(n.guests, func(g *guest) bool { return g.name == name }); i >= 0 {
		return n.guests[i]
	}
	return nil
}

func (n *network) send(messages ...message) {
	for _, m := range messages {
		n.sim.Send(slices.Index(n.names, m.From), slices.Index(n.names, m.To), func() { n.handlers[m.To](m) })
	}
}

// sendInvalidBlock sends a guest an invalid child of its tip.
func (n *network) sendInvalidBlock(forger *builder, victim *guest) {
	const coinsOfCase = 2 // no invalid case needs more
	c := pick(n.rand, slices.Concat(bodyCases, signatureCases))
	if n.failure != nil || c.breaks == valid || c.breaks == chain.BadLength || len(forger.spendableCoins(victim.tip)) < coinsOfCase {
		return
	}
	d := forger.newDraft(victim.tip)
	c.change(d)
	b := d.mineAndAddToTree()
	b.note = c.note
	n.send(message{Type: typeBlock, From: forgerName, To: victim.name, Hex: b.raw})
}

// checkAgreement fails if the tip of one honest node beats that of its neighbour. A tie can last, because no node
// mines.
func (n *network) checkAgreement() {
	for _, g := range n.guests {
		for _, peer := range g.setup.Peers {
			var tip chain.State
			switch other := n.guestByName(peer); {
			case other != nil:
				tip = other.tip.state
			case n.gateways[peer] != nil:
				tip = n.sim.Node(slices.Index(n.names, peer)).State()
			default:
				continue
			}
			if tip.Beats(g.tip.state) {
				what := fmt.Sprintf("%v after the last block, your node still lacks the branch of %s, which has more work", calm, peer)
				g.fail(&Failure{What: what, block: g.received.all[tip.ID]})
			}
			if g.tip.state.Beats(tip) && n.gateways[peer] != nil {
				what := fmt.Sprintf("%v after the last block, %s still lacks your branch: send your tip, and answer requests", calm, peer)
				g.fail(&Failure{What: what, block: g.tip})
			}
		}
	}
}

func (n *network) newJudge() *judge.Judge {
	entries := map[string][]history.Entry{}
	for _, g := range n.guests {
		entries[g.name] = g.entries
	}
	return n.sim.Judge(entries)
}
