package byzantine

import (
	"cairn/chain"
	"cairn/daemon/history"
	"cairn/node"
)

// lying is the behaviour of a node that makes false claims: more work and height than it has, a time that is minutes
// off, and branches that do not exist. It mines and relays like an honest node.
type lying struct{ honest }

const (
	boast    = 1000       // number of blocks by which the claimed height exceeds the real one
	offClock = 5 * 60_000 // difference between the claimed time and the node's clock, in milliseconds
)

// OurTip claims that the node's tip is a block that does not exist.
func (l *lying) OurTip(now chain.Time) node.TipClaim {
	t := l.Node.OurTip(now)
	t.Header.Nonce++
	t.Height += boast
	l.recordDeviationOnce(&history.Record{Why: "claimed more work than it has", Height: t.Height})
	t.Work = t.Work.Plus(t.Header.Bits.Work().Times(boast))
	return t
}

// OurHello returns a hello with the false tip from OurTip and a wrong time.
func (l *lying) OurHello(now chain.Time) node.Hello {
	h := l.Node.OurHello(now)
	h.Tip = l.OurTip(now)
	h.Time += offClock
	h.Ends = append(h.Ends, h.Tip.Header.ID())
	return h
}

// Answer answers requests for a hello with the false one from OurHello, and all other requests honestly.
func (l *lying) Answer(now chain.Time, from node.Peer, q node.Request) (node.Answer, error) {
	if q.Want == node.WantHello {
		return node.Answer{Hello: l.OurHello(now)}, nil
	}
	return l.Node.Answer(now, from, q)
}
