package course

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/lab/judge"
)

// Failure describes the first mistake of a program. Fields that do not apply are empty.
type Failure struct {
	Node     string `json:"node"`
	Turn     int    `json:"turn"`
	Event    string `json:"event"`
	What     string `json:"what"`
	Case     string `json:"case"`  // what the stage was testing
	Block    string `json:"block"` // id and height of the block that matters
	Rule     string `json:"rule"`
	Hint     string `json:"hint"`
	Chain    string `json:"chain"`    // picture of the branches
	Messages string `json:"messages"` // picture of the last turns, if there is none of the branches

	Log   string       `json:"-"` // what the program printed
	Input []byte       `json:"-"` // all lines that the program received
	Judge *judge.Judge `json:"-"` // has read the histories up to the failure
	// Invalid contains the rule that each invalid block in these histories breaks.
	Invalid map[chain.Hash]error `json:"-"`

	block   *block
	beside  *block // the block that the picture shows beside the program's tip
	arrived int    // the turn in which the program last received block; 0 if it never did
	slow    bool   // the failure is a timeout, which may not happen on a faster machine
	missing bool   // the command was not found, which may be the fault of the machine
	exited  bool   // a build has failed, or the program has ended without an answer
}

func failuref(format string, args ...any) *Failure {
	return &Failure{What: fmt.Sprintf(format, args...)}
}

// RelevantLog returns the log of the turn that failed, and of the turn in which the block that matters arrived. Because
// standard error can lag, it includes a neighbouring turn.
func (f *Failure) RelevantLog() string {
	if f.arrived == 0 {
		return logOfTurns(f.Log, f.Turn-1, f.Turn)
	}
	return logOfTurns(f.Log, f.arrived, f.arrived+1, f.Turn)
}

// Verdict returns judge.Unknown if the program may pass on another machine, and otherwise judge.Fail.
func (f *Failure) Verdict() judge.Verdict {
	if f.slow || f.missing {
		return judge.Unknown
	}
	return judge.Fail
}

// Mark returns the verdict and the reason for a teacher, whose machine is not the student's. A program that ends before
// its first answer may lack only a library or a file there, so its verdict is judge.Unknown.
func (f *Failure) Mark() (verdict judge.Verdict, why string) {
	if !f.exited {
		return f.Verdict(), f.What
	}
	why = strings.TrimSuffix(f.What+": "+tellingLine(f.RelevantLog()), ": ")
	if f.Turn <= 1 {
		return judge.Unknown, why
	}
	return judge.Fail, why
}

// fail completes f and records it, unless there was an earlier failure.
func (g *guest) fail(f *Failure) {
	if g.failure != nil {
		return
	}
	g.failure = f
	f.Node, f.Turn, f.Event, f.Case = g.name, g.event.Turn, g.event.String(), g.about
	if g.event.From != "" {
		f.Event += " from " + g.event.From
	}
	if b := f.block; b != nil {
		f.Block, f.Case, f.arrived = b.id.String(), cmp.Or(b.note, f.Case), g.arrivals[b]
		if g.tree.connected(b) {
			f.Block += fmt.Sprintf(" at height %d", b.state.Height)
			if b.invalid != nil && g.received.valid[b.id] == nil {
				g.recordBlock(b, g.now())
			}
		}
	}
	if f.Invalid == nil {
		f.Invalid = map[chain.Hash]error{}
	}
	for b := range g.stored {
		if b.invalid != nil {
			f.Invalid[b.id] = b.invalid
		}
	}
	switch {
	case f.beside != nil && g.tree.connected(f.beside):
		f.Chain = drawBranches(g.tip, f.beside)
	case len(g.recent) > 1 && g.recent[len(g.recent)-1].event.Turn == f.Turn:
		f.Messages = drawTurns(g.name, g.recent)
	}
}

// drawBranches draws the branches that lead to the program's tip and to another block.
func drawBranches(tip, other *block) string {
	common, toTip, toOther := fork(tip, other)
	label := "the best valid chain"
	if other.invalid != nil {
		label = "the block that you sent"
	}
	head := fmt.Sprintf("%s at height %d", common.id.Short(), common.state.Height)
	switch {
	case len(toTip) == 0:
		return fmt.Sprintf("%s  ◀ your tip\n└─ %s", head, drawBranch(toOther, label))
	case len(toOther) == 0:
		return fmt.Sprintf("%s  ◀ %s\n└─ %s", head, label, drawBranch(toTip, "your tip"))
	}
	return fmt.Sprintf("%s\n├─ %s\n└─ %s", head, drawBranch(toTip, "your tip"), drawBranch(toOther, label))
}

// drawBranch draws a sequence of blocks, and marks the invalid one. It omits the middle of a long sequence.
func drawBranch(path []*block, label string) string {
	var names []string
	var work chain.Work
	for i, b := range path {
		work = work.Plus(b.header.Bits.Work())
		switch {
		case b.invalid != nil && b.parent.invalid == nil:
			names = append(names, b.id.Short()+" ✗")
		case i == 0 || i == len(path)-1 || len(path) <= 3:
			names = append(names, b.id.Short())
		case names[len(names)-1] != "…":
			names = append(names, "…")
		}
	}
	return fmt.Sprintf("%s  ◀ %s (height +%d, work +%v)", strings.Join(names, " ─ "), label, len(path), work.Big())
}

// drawTurns lists what a guest received and sent in each turn.
func drawTurns(name string, turns []turn) string {
	const most = 3 // messages for each turn
	var text strings.Builder
	for _, t := range turns {
		fmt.Fprintf(&text, "turn %-4d %5s → %-4s  %v\n", t.event.Turn, t.event.From, name, t.event.message)
		for _, m := range t.sent[:min(most, len(t.sent))] {
			fmt.Fprintf(&text, "%15s → %-4s  %v\n", name, cmp.Or(m.To, "all"), m)
		}
		if len(t.sent) > most {
			fmt.Fprintf(&text, "%15s and %d more\n", "", len(t.sent)-most)
		}
	}
	return strings.TrimSuffix(text.String(), "\n")
}

// factsHint lists what a program should have read from a valid block.
func factsHint(b *block) string {
	var fees chain.Amount
	for _, tx := range b.body.Txs() {
		fees += tx.Fee()
	}
	const format = "log why you refuse it, and compare its header: time %d, bits %v\n" +
		"from stage 6, also its body: %d bytes, %d payments, %d grains of fees, coinbase id %s"
	return fmt.Sprintf(format,
		b.header.Time, b.header.Bits, len(b.raw), len(b.body.Txs()), fees, b.body.CoinbaseID().Short())
}

// idHint recognises the usual mistakes in computing the id of b, for which the program wrote text.
func idHint(text string, b *block) string {
	header := b.raw[:chain.HeaderSize]
	for _, m := range []struct {
		hash chain.Hash
		hint string
	}{
		{b.id, "reverse the 32 bytes before you write them in hex"},
		{sha256.Sum256(header), "apply SHA-256 twice"},
		{chain.SumHash(b.raw), "hash only the header, which is the first 80 bytes"},
		{sha256.Sum256(b.raw), "hash only the first 80 bytes, and apply SHA-256 twice"},
		{chain.SumHash(hex.AppendEncode(nil, header)), "hash the bytes, not their hex digits"},
	} {
		if text == m.hash.String() || text == hex.EncodeToString(m.hash[:]) {
			return fmt.Sprintf("%s; the id is %v", m.hint, b.id)
		}
	}
	return fmt.Sprintf("the id of the best block is %v", b.id)
}

// digestHint returns a hint if the program has asked about a signature in the event with the wrong key or digest.
func digestHint(q *question, e event, genesis chain.Hash) string {
	var txs []*chain.Tx
	if b, err := chain.DecodeBlock(e.Hex); err == nil {
		txs = b.Txs
	}
	if tx, err := chain.DecodeTx(e.Hex); err == nil {
		txs = append(txs, tx)
	}
	for _, tx := range txs {
		i := slices.IndexFunc(tx.Inputs, func(in chain.Input) bool { return bytes.Equal(in.Sig[:], q.Signature) })
		if i < 0 {
			continue
		}
		digest, key := tx.SigHash(genesis), tx.Inputs[i].Owner
		if !bytes.Equal(digest[:], q.Digest) || !bytes.Equal(key[:], q.Key) {
			return fmt.Sprintf("for input %d of payment %s, you asked to verify the digest %.4x… with the key %.4x…\n"+
				"right are %.4x… and %.4x…: see stage 8", i, tx.ID().Short(), []byte(q.Digest), []byte(q.Key), digest[:], key[:])
		}
	}
	return ""
}
