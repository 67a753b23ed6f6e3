package course

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/chain/schnorr"
)

const (
	recentTurns = 4        // number of turns that a picture shows
	maxTraffic  = 64 << 20 // bytes that a guest may send in a run, which bounds the memory of a test
	envelope    = 200      // bytes that each message counts in addition to its content
)

// guest is one copy of the student's program, with the checks that apply to each of its answers.
type guest struct {
	*run
	recorder
	setup    setup
	process  *process
	event    event               // the current event
	recent   []turn              // the last turns that the program has answered, oldest first
	received *view               // all blocks that the program has received: it may follow these
	required *view               // without those that came from the future: it must follow the best of these
	arrivals map[*block]int      // the turn in which each block last arrived
	senders  map[*block][]string // the peers from which each block arrived
	traffic  int                 // see maxTraffic
	hint     string              // explains a wrong question about a signature in this turn
}

// turn is an event, and the messages with which the program answered it.
type turn struct {
	event event
	sent  []message
}

// startGuest starts a copy of the program, and plays its first turn.
func (r *run) startGuest(name string, address chain.Address, peers []string) *guest {
	p := r.tree.params
	g := &guest{
		run: r, recorder: newRecorder(name, r.tree.genesis, r.now()),
		received: newView(r.tree), required: newView(r.tree), arrivals: map[*block]int{}, senders: map[*block][]string{},
	}
	g.setup = setup{
		Protocol: Protocol, Name: name, Peers: peers, Address: address[:], Spacing: p.Spacing, HalfLife: p.HalfLife,
		Easiest: p.Easiest, Ahead: p.Ahead, Subsidy: uint64(p.Subsidy(1)), Maturity: p.Maturity, MaxBlock: p.MaxBlock, Genesis: p.Genesis,
	}
	var err error
	if g.process, err = r.program.start(r.ctx); err != nil {
		g.fail(notStarted(err))
		return g
	}
	r.guests = append(r.guests, g)
	g.playTurn(event{message: message{Type: typeStart}, setup: &g.setup})
	return g
}

// playTurn plays one turn, and returns the program's messages, each with one receiver. After a failure, it does
// nothing.
func (g *guest) playTurn(e event) []message {
	if g.failure != nil {
		return nil
	}
	e.Turn, e.Now, e.To = g.event.Turn+1, g.now().Seconds(), ""
	g.event, g.hint = e, ""
	if e.Type == typeBlock {
		b := g.tree.add(e.Hex)
		g.senders[b] = append(g.senders[b], e.From)
		g.recordReceivedBlock(b)
	}
	a, f := g.process.exchangeEvent(g.ctx, e, g.answerSignatureQuery)
	if f != nil {
		g.fail(f)
		return nil
	}
	messages := g.parseOutgoingMessages(a.Send)
	g.recent = append(g.recent[max(0, len(g.recent)+1-recentTurns):], turn{e, messages})
	var sent []message
	for _, m := range messages {
		g.checkSentMessage(m, a.Tip)
		sent = append(sent, m.copyPerRecipient(g.name, g.setup.Peers)...)
	}
	before := g.tip
	g.checkTip(a.Tip)
	if g.gossip && g.tip != before && e.Type != typeMine {
		g.checkTipRelayed(sent)
	}
	if e.Type == typeGet {
		g.checkBlockServed(g.received.valid[*e.ID], sent)
	}
	if g.failure != nil {
		return nil
	}
	return sent
}

// mine lets the program try the given number of nonces.
func (g *guest) mine(tries int) []message {
	extra := sha256.Sum256(fmt.Append(nil, g.name, g.event.Turn, g.now()))
	return g.playTurn(event{message: message{Type: typeMine}, Extra: extra[:], Tries: tries})
}

// mineUntilFound lets the program try so many nonces that it must find a block.
func (g *guest) mineUntilFound() []message {
	parent := g.tip
	sent := g.mine(enoughTries)
	if g.tip.parent != parent || !carries(sent, g.setup.Peers[0], g.tip.raw) {
		g.fail(&Failure{
			What: "your node did not mine a block on its tip, follow it and send it",
			Hint: "if it checks its own block, log why it refuses it",
		})
	}
	return sent
}

func (g *guest) isFutureBlock(b *block) bool { return int64(b.header.Time) > g.event.Now+g.setup.Ahead }

func (g *guest) recordReceivedBlock(b *block) {
	g.arrivals[b] = g.event.Turn
	for _, added := range g.received.add(b) {
		g.recordBlock(added, g.now())
	}
	if !g.isFutureBlock(b) {
		g.required.add(b)
	}
}

// checkTip accepts any valid tip that no other beats, so that the program may break ties as it likes.
func (g *guest) checkTip(text string) {
	id, _ := chain.ParseHash(text) // no block has the id that an error leaves
	tip, best := g.received.all[id], g.required.best
	if tip == nil {
		what := fmt.Sprintf("your tip %.70q is not the id of any block that your node has received or sent", text)
		if g.event.Type == typeMine {
			g.fail(&Failure{What: what, Hint: "send the block that you have mined in the same turn"})
		}
		g.fail(&Failure{What: what, Hint: idHint(text, best)})
		return
	}
	if g.tree.connected(tip) {
		g.recordNewTip(tip, g.now())
	}
	switch root := g.received.oldestInvalidOrOrphan(tip); {
	case g.received.valid[id] == nil && root.invalid != nil:
		f := &Failure{What: "your node follows a chain with an invalid block", block: root, Rule: root.invalid.Error(), beside: best}
		if root != tip {
			f.Hint = "your tip descends from this block, and is therefore invalid too"
		}
		g.fail(f)
	case g.received.valid[id] == nil:
		g.fail(&Failure{What: "your node follows a block although it never received the parent", block: root})
	case g.isFutureBlock(tip):
		rule := fmt.Errorf("time-too-new: %d, allowed %d", tip.header.Time, g.event.Now+g.setup.Ahead)
		g.fail(&Failure{
			What: "your node follows a block from the future", block: tip, beside: best,
			Rule: rule.Error(), Invalid: map[chain.Hash]error{id: rule},
		})
	case best.state.Beats(tip.state):
		_, _, missed := fork(tip, best)
		b := missed[max(0, slices.IndexFunc(missed, func(b *block) bool { return b.note != "" }))]
		g.fail(&Failure{
			What:  "your node does not follow a valid block",
			Rule:  "follow the best valid chain: the longest or, from stage 4, the one with the most work",
			block: b, beside: best, Hint: cmp.Or(g.hint, factsHint(b)),
		})
	}
}

// checkTipRelayed requires that a new tip is sent to all peers, except those that the program knows to have it.
func (g *guest) checkTipRelayed(sent []message) {
	for _, peer := range g.setup.Peers {
		if peer != g.event.From && !slices.Contains(g.senders[g.tip], peer) && !carries(sent, peer, g.tip.raw) {
			g.fail(&Failure{What: "your node did not relay its new tip to " + peer, block: g.tip})
		}
	}
}

// checkBlockServed requires an answer to a request for a block of the program's own chain. b may be nil.
func (g *guest) checkBlockServed(b *block, sent []message) {
	if b == nil || carries(sent, g.event.From, b.raw) {
		return
	}
	if common, _, _ := fork(g.tip, b); common == b {
		g.fail(&Failure{What: fmt.Sprintf("your node did not send %s the block that it asked for", g.event.From), block: b})
	}
}

// parseOutgoingMessages returns the messages that the program wants to send, or nil if one of them has the wrong form.
func (g *guest) parseOutgoingMessages(requests []request) (list []message) {
	for _, r := range requests {
		id, err := chain.ParseHash(r.ID)
		g.traffic += len(r.Hex) + envelope
		switch {
		case g.traffic > maxTraffic:
			g.fail(failuref("your node sent more than %d MB in one run: it repeats its messages without end", maxTraffic>>20))
		case r.To != "" && !slices.Contains(g.setup.Peers, r.To):
			g.fail(failuref("your node sent a message to %.40q, but its peers are %q", r.To, g.setup.Peers))
		case r.Type == typeGet && err == nil:
			list = append(list, message{Type: r.Type, To: r.To, ID: &id})
		case (r.Type == typeBlock || r.Type == typePayment) && len(r.Hex) > 0:
			list = append(list, message{Type: r.Type, To: r.To, Hex: r.Hex})
		default:
			g.fail(failuref(`your node sent a wrong message of type %.40q: "block" and "payment" need "hex", and "get" an "id" of 64 digits`,
				r.Type))
		}
		if g.failure != nil {
			return nil
		}
	}
	return list
}

func (g *guest) checkSentMessage(m message, tip string) {
	switch {
	case g.failure != nil:
	case m.Type == typeBlock:
		g.checkSentBlock(g.tree.add(m.Hex), tip)
	case m.Type == typePayment:
		tx, err := chain.DecodeTx(m.Hex)
		if err == nil {
			_, err = chain.CheckTx(g.tree.params, tx)
		}
		if err != nil {
			g.fail(&Failure{What: "your node sent an invalid payment", Rule: err.Error()})
		}
	}
}

// checkSentBlock checks a block that the program sends. An answer to a request may be invalid, because a node need not
// validate a side branch until it switches to it. If the program follows a block that it relays, checkTip reports that.
func (g *guest) checkSentBlock(b *block, tip string) {
	switch known := g.received.all[b.id] != nil; {
	case !known && g.event.Type == typeMine:
		g.checkMined(b, tip)
	case !known:
		g.fail(&Failure{What: "your node sent a block that it never received, and it was not asked to mine", block: b})
	case b.invalid != nil && g.event.Type != typeGet && b.id.String() != tip:
		g.fail(&Failure{What: "your node relayed an invalid block", block: b, Rule: b.invalid.Error(), beside: b})
	}
}

func (g *guest) checkMined(b *block, tip string) {
	g.recordReceivedBlock(b)
	switch {
	case b.invalid != nil:
		g.fail(&Failure{What: "your node mined an invalid block", block: b, Rule: b.invalid.Error(), beside: b})
		if g.tree.connected(b) && b.id.String() == tip {
			g.recordNewTip(b, g.now())
		}
	case b.parent == nil:
		what := fmt.Sprintf("your node mined on the unknown parent %v", b.header.Prev)
		g.fail(&Failure{What: what, block: b, Hint: "inside a block, the parent's id is not reversed"})
	}
}

func (g *guest) answerSignatureQuery(q *question) (bool, *Failure) {
	if len(q.Key) != 32 || len(q.Digest) != 32 || len(q.Signature) != 64 {
		return false, failuref("verify needs a key, a digest and a signature of 32, 32 and 64 bytes, not %d, %d and %d",
			len(q.Key), len(q.Digest), len(q.Signature))
	}
	if schnorr.Verify([32]byte(q.Key), [32]byte(q.Digest), [64]byte(q.Signature)) {
		return true, nil
	}
	g.hint = cmp.Or(g.hint, digestHint(q, g.event, g.tree.genesis.id))
	return false, nil
}
