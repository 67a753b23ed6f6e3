package byzantine

import (
	"slices"

	"cairn/chain"
	"cairn/node"
)

// hiding is the common part of all behaviours that withhold blocks. The node itself uses the withheld blocks, but
// behaves towards its peers as if it did not have them.
type hiding struct {
	honest
	private []chain.CheckedBlock // withheld blocks, oldest first
	deed    string               // text that is added to the history once the node hides a block from its peers
}

func (h *hiding) hides(id chain.Hash) bool {
	return slices.ContainsFunc(h.private, func(b chain.CheckedBlock) bool { return b.ID() == id })
}

// OurTip claims that the node's tip is the parent of the oldest withheld block, unless the tip is on the public chain.
func (h *hiding) OurTip(now chain.Time) node.TipClaim {
	t := h.Node.OurTip(now)
	if len(h.private) == 0 {
		return t
	}
	h.recordDeviation(h.deed)
	if e, known := h.Entry(h.private[0].Header().Prev); known && h.hides(h.Best().ID) {
		t.Header, t.Height, t.Work = e.Header, e.State.Height, e.State.Work
	}
	return t
}

// OurHello returns a hello that does not mention the withheld blocks.
func (h *hiding) OurHello(now chain.Time) node.Hello {
	hello := h.Node.OurHello(now)
	hello.Tip = h.OurTip(now)
	hello.Ends = slices.DeleteFunc(hello.Ends, h.hides)
	return hello
}

// Answer answers requests as if the node did not have the withheld blocks. It also omits all headers that follow
// them.
func (h *hiding) Answer(now chain.Time, from node.Peer, q node.Request) (node.Answer, error) {
	if q.Want == node.WantHello {
		return node.Answer{Hello: h.OurHello(now)}, nil
	}
	a, err := h.Node.Answer(now, from, q)
	if at := slices.IndexFunc(a.Headers, func(header chain.Header) bool { return h.hides(header.ID()) }); at >= 0 {
		a.Headers = a.Headers[:at]
	}
	a.Load = slices.DeleteFunc(a.Load, h.hides)
	return a, err
}
