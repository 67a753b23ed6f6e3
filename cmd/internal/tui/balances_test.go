package tui

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/rpc"
)

// balancesOn returns what a node says about the wallets. Each begins with 10,000 CRN. The nodes own the blocks in
// turn, and only the newest reward is immature.
func (w *world) balancesOn(node int) rpc.WalletBalances {
	tip := w.nodes[node].tip
	totals := map[string]rpc.Amount{}
	for b := tip; b.Height > 0; b = w.tree.parent(b) {
		totals[w.minerOf(b)] += rpc.Amount(50 * chain.CRN)
	}
	for id, tx := range w.txs {
		if w.depth(id, tip).N > 0 {
			totals[tx.Transfer.From] -= tx.Transfer.Amount + *tx.Fee
			totals[tx.Transfer.To[0]] += tx.Transfer.Amount
		}
	}
	result := rpc.WalletBalances{Tip: tip.ID, Height: tip.Height}
	for _, n := range w.nodes {
		b := &rpc.Balance{Total: rpc.Amount(10_000*chain.CRN) + totals[n.name]}
		if tip.Height > 0 && w.minerOf(tip) == n.name {
			b.Immature = rpc.Amount(50 * chain.CRN)
		}
		b.Confirmed = b.Total - b.Immature
		result.Wallets = append(result.Wallets, rpc.WalletBalance{Name: n.name, Balance: b})
	}
	return result
}

func (w *world) minerOf(b *block) string { return w.nodes[int(b.Height)%len(w.nodes)].name }

// serveMoney lets a node answer the calls about balances and losses.
func (w *world) serveMoney(i int) {
	n := w.nodes[i]
	n.Answers["getwalletbalances"] = func([]json.RawMessage) any { return w.balancesOn(i) }
	n.Answers["getlosses"] = func(p []json.RawMessage) any {
		miner := w.minerOf(w.tree.blocks[param[chain.Hash](w.t, p, 0)])
		losses := rpc.Losses{Text: miner + " lost 50 CRN in rewards.", Payments: param[[]chain.Hash](w.t, p, 1)}
		for _, id := range losses.Payments {
			paid := w.txs[id].Transfer
			losses.Text = fmt.Sprintf("%s lost a payment of %s; %s", paid.To[0], formatAmount(paid.Amount), losses.Text)
		}
		return losses
	}
}

func (w *world) callsOf(method string) (calls []int) {
	for _, n := range w.nodes {
		calls = append(calls, n.Calls[method])
	}
	return calls
}

func TestBalancesAreRequestedOncePerSideAndChange(t *testing.T) {
	w := newWorld(t, true, "ann", "ben", "cat")
	expect := func(when string, sides int, calls ...int) {
		t.Helper()
		w.poll()
		if got := len(w.poll().Balances); got != sides || !slices.Equal(w.callsOf("getwalletbalances"), calls) {
			t.Errorf("%s: %d sides after the calls %v, want %d after %v", when, got, w.callsOf("getwalletbalances"), sides, calls)
		}
	}
	w.follow("g", 0, 1, 2)
	expect("at the start", 1, 1, 0, 0)
	w.pay("first", "ann", "ben", "coin", 5, 0, 1, 2)
	expect("after a payment", 1, 2, 0, 0)
	w.cut(2)
	expect("while both sides say the same", 1, 2, 0, 1)
	w.mine(1, "first", 2)
	expect("after a block on one side", 2, 2, 0, 2)
	w.follow("-", 2)
	expect("while that side does not answer", 1, 2, 0, 2)
}

func TestBalancesAreRequestedAgainAfterError(t *testing.T) {
	w := newWorld(t, false, "ann")
	w.follow("g", 0)
	w.nodes[0].Answer("getwalletbalances", rpc.Errorf(rpc.Misc, "the disk is busy"))
	w.poll()
	w.serveMoney(0)
	early := len(w.poll().Balances)
	w.now = w.now.Add(balanceRetry)
	if late := len(w.poll().Balances); early != 0 || late != 1 {
		t.Errorf("%d sides at once, and %d after the pause", early, late)
	}
}

func TestBalancesOfSingleNodeHaveNoColumnForStrangers(t *testing.T) {
	s := story(t, false, 3, split).screen(130, 45)
	if text := s.text(); len(s.now.Balances) != 1 || !strings.Contains(text, "as node1 sees them") || strings.Contains(text, differsGlyph) {
		t.Error(text)
	}
}

func TestBalancesOfUnknownWalletsAreNoNumbers(t *testing.T) {
	w := story(t, true, 2, split)
	said := w.balancesOn(0)
	said.Wallets[1] = rpc.WalletBalance{Name: "node2", Unknown: "no wallet"}
	w.nodes[0].Answer("getwalletbalances", said)
	w.mine(1, "", 0)
	w.poll()
	row := w.screen(80, 24).balanceLines(80, mostBalances)[2]
	if !strings.Contains(row, "no wallet") || strings.Contains(row, differsGlyph) {
		t.Error(row)
	}
}

func TestScreenOfEarlierVersionLacksOnlyMoney(t *testing.T) {
	w := story(t, false, 3, split)
	delete(w.nodes[0].Answers, "getwalletbalances")
	delete(w.nodes[0].Answers, "getlosses")
	w.heal()
	text := w.screen(100, 30).text()
	if strings.Contains(text, "BALANCES") || strings.Contains(text, " lost ") || !strings.Contains(text, "payment to node3 is undone") {
		t.Error(text)
	}
}

func TestLossesAreRequestedOnce(t *testing.T) {
	w := story(t, true, 3, healed)
	w.mine(1, "", 0, 1, 2)
	const want = "node3 lost a payment of 9,000 CRN; node1 lost 50 CRN in rewards."
	if got, calls := w.poll().lossSentence(), w.callsOf("getlosses"); got != want || !slices.Equal(calls, []int{0, 0, 1}) {
		t.Errorf("%q after the calls %v", got, calls)
	}
}

func TestHeadlineOmitsPaymentThatItsRivalRepeats(t *testing.T) {
	w := story(t, true, 3, split)
	w.nodes[2].Answer("getlosses", rpc.Losses{Text: "node3 lost 100 CRN in rewards."})
	w.heal()
	if s := w.poll(); !slices.Contains(s.Told.Excluded, cmdtest.ID("far")) || strings.Contains(s.Headline.Text, "undone") {
		t.Error(s.Headline.Text)
	}
}

func TestLossesOfOneBlockNameTheirCause(t *testing.T) {
	c := headlineCase{Lab: true, Branches: []string{"g 1 a2 a3", "1 b2"}, Nodes: []string{"ann a3", "ben b2 a3"}}
	if got := c.world(t).poll().lossSentence(); got != "Block 2 was abandoned. ann lost 50 CRN in rewards." {
		t.Error(got)
	}
}
