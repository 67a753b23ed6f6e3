package tui

import (
	"cmp"
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/converge/verdict"
	"cairn/rpc"
)

// verdictWords has the words with which a command's output may give each verdict.
var verdictWords = map[string]string{
	verdict.Confirmed: "confirmed",
	verdict.Final:     "final",
	verdict.RuledOut:  "ruled out",
	verdict.NotYet:    "(not confirmed yet|not ruled out yet|waiting)",
}

// A situation is a state of the payment "tx" from ann to ben, in a world of ann and the given peers.
type situation struct {
	peers   string
	play    func(w *world, all ...int)
	amend   func(*rpc.ConvergenceInfo) // adds what a world does not have; may be nil
	outcome string
	cell    string // on the screen; "" if it is the outcome
	risk    string // the figure, which only explain omits; "" if none is checked
	doubt   string // that the screen and every command must show
}

func mineOnAll(blocks int) func(*world, ...int) {
	return func(w *world, all ...int) { w.mine(blocks, "tx", all...) }
}

func mineWithoutCat(blocks int) func(*world, ...int) {
	return func(w *world, _ ...int) {
		w.follow("-", 2)
		w.mine(blocks, "tx", 0, 1)
	}
}

// catMinesLittle gives the last node 5 % of the hash rate.
func catMinesLittle(info *rpc.ConvergenceInfo) {
	info.Self.Hashrate, info.Peers[0].Hashrate, info.Peers[1].Hashrate = new(uint64(50)), new(uint64(45)), new(uint64(5))
}

var situations = map[string]situation{
	"waiting":     {peers: "ben", play: mineOnAll(0), outcome: verdict.NotYet},
	"too shallow": {peers: "ben", play: mineOnAll(3), outcome: verdict.NotYet, risk: "1.7 %"},
	"confirmed":   {peers: "ben", play: mineOnAll(6), outcome: verdict.Confirmed, risk: "0.059 %"},
	"split": {peers: "ben cat", outcome: verdict.NotYet, doubt: "cat lacks it in its chain", play: func(w *world, _ ...int) {
		w.pay("rival", "ann", "cat", "coin", 5, 2)
		w.mine(3, "rival", 2)
		w.mine(9, "tx", 0, 1)
	}},
	"shallow rival": {peers: "ben", outcome: verdict.NotYet, doubt: "not ruled out yet: its rival is 2 deep", play: mineRival(2)},
	"ruled out":     {peers: "ben", outcome: verdict.RuledOut, doubt: "its rival is at least 6 deep on both nodes", play: mineRival(6)},
	"final": {
		peers: "ben", play: mineOnAll(6), outcome: verdict.Final, doubt: "no amount of mining can undo it",
		amend: func(info *rpc.ConvergenceInfo) { info.Basis.Final, info.Final = true, new(true) },
	},
	"one node": {
		play: mineOnAll(6), outcome: verdict.Confirmed, cell: "confirmed, 1 node only", doubt: "(1 node only|deep on this node)",
	},
	"unknown missing miner": {peers: "ben cat", play: mineWithoutCat(9), outcome: verdict.NotYet, doubt: "no recent word from cat"},
	"small missing miner": {
		peers: "ben cat", play: mineWithoutCat(6), amend: catMinesLittle, outcome: verdict.NotYet,
		doubt: `1 of 3 miners is away, so \d+ confirmations are needed instead of 6`,
	},
	"outweighed missing miner": {
		peers: "ben cat", play: mineWithoutCat(12), amend: catMinesLittle, outcome: verdict.Confirmed, doubt: "1 of 3 miners is away",
	},
}

func mineRival(blocks int) func(*world, ...int) {
	return func(w *world, all ...int) {
		w.pay("rival", "ann", "cat", "coin", 5, all...)
		w.mine(blocks, "rival", all...)
	}
}

func (c situation) world(t *testing.T) *world {
	w := newWorld(t, false, strings.Fields("ann "+c.peers)...)
	all := []int{0, 1, 2}[:len(w.nodes)]
	w.follow("g", all...)
	w.pay("tx", "ann", "ben", "coin", 5, 0)
	c.play(w, all...)
	ann := w.nodes[0]
	ann.Answer("getstory", rpc.Story{Kind: rpc.KindTx, ID: new(cmdtest.ID("tx"))})
	plain := ann.Answers["getconvergence"]
	ann.Answers["getconvergence"] = func(params []json.RawMessage) any {
		answer := plain(params)
		info, isKnown := answer.(rpc.ConvergenceInfo)
		if !isKnown || c.amend == nil {
			return answer
		}
		c.amend(&info)
		return info
	}
	w.source.(*nodeSource).payments = newPaymentList([]chain.Hash{cmdtest.ID("tx")}, maxShown)
	w.poll()
	return w
}

func TestScreenAndCommandsGiveSameVerdictAndDoubt(t *testing.T) {
	for name, c := range situations {
		t.Run(name, func(t *testing.T) {
			w, id := c.world(t), cmdtest.ID("tx").String()
			check := func(view, text, verdictPattern string) {
				t.Logf("%s:\n%s", view, text)
				if !regexp.MustCompile(verdictPattern).MatchString(text) {
					t.Errorf("%s lacks the verdict %s", view, verdictPattern)
				}
				if view != "explain" && !strings.Contains(text, c.risk) {
					t.Errorf("%s lacks the risk %s", view, c.risk)
				}
				if !regexp.MustCompile("(?i)" + c.doubt).MatchString(strings.Join(strings.Fields(text), " ")) {
					t.Errorf("%s lacks the doubt %q", view, c.doubt)
				}
			}
			ann, words := w.nodes[0], verdictWords[c.outcome]
			check("the screen", w.screen(80, 24).text(), `(?m)^›ann → ben .* `+cmp.Or(c.cell, c.outcome)+`$`)
			check("wait", ann.Run(t, "wait", id, "--timeout", "1ms").Out, `^`+words)
			for _, command := range []string{"tx", "explain"} {
				check(command, ann.Run(t, command, id).Out, `^ann → ben  5 CRN\n(?i)`+words)
			}
		})
	}
}

func TestScreenMarksPaymentThatHasLeftMempool(t *testing.T) {
	held := situation{peers: "ben", play: mineOnAll(0), amend: func(info *rpc.ConvergenceInfo) {
		info.State, info.Reason = "held", "held: its fee is too low; it may still be confirmed"
	}}
	held.world(t).screen(80, 24).expect(t, "not yet, held\n", "ann → ben is held: its fee is too low")
}
