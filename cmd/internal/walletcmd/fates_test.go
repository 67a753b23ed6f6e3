package walletcmd

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/confirmation"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/txstate"
	"cairn/node/mempool"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/wallet"
)

// The lowered limits of a search through ancestors.
const (
	searchCoins = 30
	searchBytes = 9000
)

// A forkDraw gives the sizes of one round of TestCommandsAgreeOnFatesAfterRandomReorgs.
type forkDraw struct {
	rewards  int // that one of the payments combines
	payments int // length of their chain
	cause    cause
}

// A cause is what the winning branch does to a chain of payments.
type cause int

const (
	anyCause    cause = iota // a random mix of the others, perhaps after some of the payments
	omitted                  // it has the rewards, but no payment
	doubleSpent              // it has the rewards, and a rival of the first payment
	abandoned                // it lacks the rewards
)

// TestCommandsAgreeOnFatesAfterRandomReorgs undoes rewards and chains of payments, with and without rivals. tx,
// explain, wait and wallet history must then report the fates that a replay of the branches yields.
func TestCommandsAgreeOnFatesAfterRandomReorgs(t *testing.T) {
	testenv.SkipIfShort(t)
	const family = mempool.DefaultMaxAncestors
	draws := []forkDraw{
		{0, 2, anyCause},
		{2, 3, anyCause},
		{3, family + 2, anyCause},
		{8, searchCoins, anyCause},
		{0, family + 1, omitted},
		{0, searchCoins, doubleSpent},
		{0, searchCoins + 1, doubleSpent},
		{70, 2, abandoned},
	}
	usual := txstate.SearchLimits
	txstate.SearchLimits = txstate.Limits{Bytes: searchBytes, Coins: searchCoins}
	t.Cleanup(func() { txstate.SearchLimits = usual })
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*seedCount, 1); seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			f := newForker(t, seed)
			for _, i := range f.rand.Perm(len(draws)) {
				f.playRound(draws[i])
			}
			if f.checked[txstate.Unknown] == 0 && *program == "" {
				t.Errorf("no search has reached its limit: %v", f.checked)
			}
		})
	}
}

// A forker builds branches for a node, and keeps the books.
type forker struct {
	*network
	rand *rand.Rand
	own  chain.Address // the wallet's first address
	keys []schnorr.PrivateKey

	tip     chain.Hash
	txs     map[chain.Hash]*chain.Tx  // all payments
	origin  map[chain.Hash]chain.Hash // for each payment or reward that was mined, its first block
	checked map[string]int            // number of checks, by state
}

func newForker(t *testing.T, seed uint64) *forker {
	n := newNetwork(t)
	keys, err := wallet.Derive(words, n.p.Name)
	n.must(err)
	key, err := keys.Key(wallet.Receive, 0)
	n.must(err)
	return &forker{
		network: n, rand: rand.New(rand.NewPCG(seed, 0)), own: key.Public(), keys: []schnorr.PrivateKey{key, chaintest.Key(stranger)},
		tip: n.p.GenesisID(), txs: map[chain.Hash]*chain.Tx{}, origin: map[chain.Hash]chain.Hash{}, checked: map[string]int{},
	}
}

func (f *forker) isOneIn(n int) bool { return f.rand.IntN(n) == 0 }

func (f *forker) height(block chain.Hash) int { return int(f.states[block].Height) }

// extend adds a block to the branch that ends at f.tip, and returns its reward.
func (f *forker) extend(miner chain.Address, txs ...*chain.Tx) chain.Coin {
	b, _ := f.mineOn(f.tip, miner, txs...)
	f.tip = b.ID()
	for _, id := range b.Leaves() {
		f.origin[id] = cmp.Or(f.origin[id], b.ID())
	}
	return rewardOf(b)
}

// bury adds empty blocks of a stranger.
func (f *forker) bury(blocks int) {
	for range blocks {
		f.extend(chaintest.Address(stranger))
	}
}

// pay returns a payment of 1000 grains, whose second output is the change.
func (f *forker) pay(to chain.Address, coins ...chain.Coin) *chain.Tx {
	const amount, feePerCoin = 1000, 1000
	tx := &chain.Tx{Outputs: []chain.Output{{Value: amount, To: to}, {To: coins[0].Owner}}}
	for _, c := range coins {
		tx.Inputs = append(tx.Inputs, chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner})
		tx.Outputs[1].Value += c.Value - feePerCoin
	}
	tx.Outputs[1].Value -= amount
	f.txs[chaintest.Sign(f.p, tx, f.keys...).ID()] = tx
	return tx
}

func changeOf(tx *chain.Tx) chain.Coin { return tx.Out(tx.ID(), 1, 0) }

// chainFrom returns payments of which the first spends a coin, and each other the change of the previous one. One of
// them also spends the rewards. A stranger's last payment goes to the wallet.
func (f *forker) chainFrom(coin chain.Coin, count int, rewards ...chain.Coin) (txs []*chain.Tx) {
	combining := f.rand.IntN(count)
	for i := range count {
		to, coins := chaintest.Address(1), []chain.Coin{coin}
		if i == count-1 && coin.Owner != f.own {
			to = f.own
		}
		if i == combining {
			coins = append(coins, rewards...)
		}
		txs = append(txs, f.pay(to, coins...))
		coin = changeOf(txs[i])
	}
	return txs
}

// rivalOf returns a payment that spends the first coin of tx, and shares no recipient with it.
func (f *forker) rivalOf(tx *chain.Tx) *chain.Tx {
	in := tx.Inputs[0]
	rival := &chain.Tx{Inputs: []chain.Input{in}, Outputs: []chain.Output{{Value: in.Value - 1000, To: chaintest.Address(2)}}}
	f.txs[chaintest.Sign(f.p, rival, f.keys...).ID()] = rival
	return rival
}

func (f *forker) submit(txs ...*chain.Tx) {
	for _, tx := range txs {
		call[any](f.network, "sendrawtransaction", hex.EncodeToString(tx.Bytes()))
	}
}

// confirm mines payments in blocks of the given size. If the user submits them first, the node keeps them after a
// reorganisation.
func (f *forker) confirm(txs []*chain.Tx, perBlock int, areSubmitted bool) {
	for part := range slices.Chunk(txs, perBlock) {
		if areSubmitted {
			f.submit(part...)
		}
		f.extend(chaintest.Address(stranger), part...)
	}
}

// overtake builds a branch on fork until it is the best chain. Its first block has the shared payments, and its last
// one the rivals.
func (f *forker) overtake(fork chain.Hash, shared []*chain.Tx, rivals ...*chain.Tx) {
	empty := max(0, f.height(f.tip)-f.height(fork)-1)
	f.tip = fork
	f.extend(chaintest.Address(stranger), shared...)
	f.bury(empty)
	f.extend(chaintest.Address(stranger), rivals...)
}

// playRound confirms a chain of payments, and undoes it.
func (f *forker) playRound(d forkDraw) {
	payer := f.own
	if f.isOneIn(4) {
		payer = chaintest.Address(stranger)
	}
	coin := f.extend(payer)
	fork := f.tip
	var rewards []chain.Coin
	for range d.rewards {
		rewards = append(rewards, f.extend(payer))
	}
	keepsRewards := d.cause != abandoned
	if d.cause == anyCause {
		keepsRewards = d.rewards == 0 || f.isOneIn(3)
	}
	if keepsRewards {
		fork = f.tip
	}
	txs := f.chainFrom(coin, d.payments, rewards...)
	mined := len(txs) - f.rand.IntN(2)
	f.confirm(txs[:mined], 1+f.rand.IntN(mempool.DefaultMaxAncestors), !f.isOneIn(3))
	f.submit(txs[mined:]...)
	f.checkFates(txs, 1)

	loser, shared := f.tip, 0
	if d.cause == anyCause && keepsRewards && f.isOneIn(2) {
		shared = f.rand.IntN(mined)
	}
	var rivals []*chain.Tx
	if d.cause == doubleSpent || (d.cause == anyCause && !f.isOneIn(3)) {
		rivals = append(rivals, f.rivalOf(txs[shared]))
	}
	f.overtake(fork, txs[:shared], rivals...)
	f.checkFates(txs, 2)
	winner := f.tip
	f.settle(txs, loser)
	f.checkBranches(txs, fork, loser, winner)
}

// settle takes the newest block to the depth that rules payments out, and perhaps returns to the losing branch.
func (f *forker) settle(txs []*chain.Tx, loser chain.Hash) {
	if f.isOneIn(3) {
		f.restart()
	}
	f.bury(confirmation.SettledDepth - 2)
	if f.isOneIn(2) {
		f.checkFates(txs, 0)
	}
	f.bury(1)
	f.checkFates(txs, 2)
	if f.isOneIn(4) {
		behind := f.height(f.tip) - f.height(loser)
		f.tip = loser
		f.bury(behind + 1)
		f.checkFates(txs, 1)
	}
}

// A replay is the state of a branch up to one of its blocks.
type replay struct {
	end     chain.Hash
	heights map[chain.Hash]int // of its payments and rewards
	spent   map[chain.OutPoint]bool
}

// replayTo replays the branch that ends at tip, except for its newest blocks.
func (f *forker) replayTo(tip chain.Hash, skipped int) replay {
	r := replay{end: tip, heights: map[chain.Hash]int{}, spent: map[chain.OutPoint]bool{}}
	for ; skipped > 0 && f.blocks[r.end] != nil; skipped-- {
		r.end = f.blocks[r.end].Header.Prev
	}
	for b := f.blocks[r.end]; b != nil; b = f.blocks[b.Header.Prev] {
		for _, id := range b.Leaves() {
			r.heights[id] = int(b.Coinbase.Height)
		}
		for _, tx := range b.Txs {
			for _, in := range tx.Inputs {
				r.spent[in.Prev] = true
			}
		}
	}
	return r
}

// missingAncestry returns a transaction and its ancestors, as far as a replay lacks them.
func (f *forker) missingAncestry(r replay, id chain.Hash) (ids []chain.Hash) {
	if r.heights[id] > 0 {
		return nil
	}
	if tx := f.txs[id]; tx != nil {
		for _, in := range tx.Inputs {
			ids = append(ids, f.missingAncestry(r, in.Prev.Tx)...)
		}
	}
	return append(ids, id)
}

// isPossible reports whether some continuation of a replay contains a transaction.
func (f *forker) isPossible(r replay, id chain.Hash) bool {
	return !slices.ContainsFunc(f.missingAncestry(r, id), func(id chain.Hash) bool {
		if tx := f.txs[id]; tx != nil {
			return slices.ContainsFunc(tx.Inputs, func(in chain.Input) bool { return r.spent[in.Prev] })
		}
		block := f.origin[id]
		for f.height(block) > f.height(r.end) {
			block = f.blocks[block].Header.Prev
		}
		return block != r.end
	})
}

// depthIn returns the confirmations of a transaction in a replay, or -1 if the replay excludes it.
func (f *forker) depthIn(r replay, id chain.Hash) int64 {
	switch height := r.heights[id]; {
	case height > 0:
		return int64(f.height(r.end) - height + 1)
	case f.isPossible(r, id):
		return 0
	}
	return -1
}

// exceedsLimit reports whether the ancestry of a payment may be too large for a search.
func (f *forker) exceedsLimit(r replay, id chain.Hash) bool {
	coins, bytes, blocks := 0, 0, map[chain.Hash]bool{}
	for _, id := range f.missingAncestry(r, id) {
		if tx := f.txs[id]; tx != nil {
			coins += len(tx.Inputs)
		}
		if b := f.blocks[f.origin[id]]; b != nil && !blocks[b.ID()] {
			blocks[b.ID()] = true
			bytes += len(b.Bytes())
		}
	}
	return coins > searchCoins || bytes > searchBytes
}

// A fate is what all commands must say about a payment.
type fate struct {
	depth  int64
	isDead bool
}

var unknownFate = fate{depth: -2}

func fateOf(depth *int64, v *rpc.Verdict) fate {
	if depth == nil {
		return fate{unknownFate.depth, v.Dead}
	}
	return fate{*depth, v.Dead}
}

// checkFates compares the history with a replay for all payments, and the other commands for the last and some others.
func (f *forker) checkFates(txs []*chain.Tx, others int) {
	now, settled := f.replayTo(f.tip, 0), f.replayTo(f.tip, confirmation.SettledDepth-1)
	history := map[chain.Hash]historyEntry{}
	for _, e := range result[[]historyEntry](f.network, "wallet", "history", "--limit", "0", "--payments") {
		history[e.ID] = e
	}
	asked := append(f.rand.Perm(len(txs))[:others], len(txs)-1)
	for i, tx := range txs {
		id := tx.ID()
		want := fate{f.depthIn(now, id), !f.isPossible(settled, id)}
		isOwn, isBeyond := tx.Inputs[0].Owner == f.own, f.exceedsLimit(now, id)
		e, isListed := history[id]
		if isListed != (isOwn || i == len(txs)-1) {
			f.Fatalf("payment %d of %d is in the history: %v", i, len(txs), isListed)
		}
		isExcused := isBeyond && !isOwn && e.Fate == txstate.Unknown && !e.Dead
		if isListed && !isExcused && fateInHistory(e) != want {
			f.Fatalf("payment %d of %d: the history has %+v, want %+v", i, len(txs), e, want)
		}
		if !slices.Contains(asked, i) {
			continue
		}
		state := f.checkCommands(id, want, isBeyond)
		if isListed && state != txstate.Unknown && state != e.Fate {
			f.Fatalf("payment %d of %d is %s, but %s in the history", i, len(txs), state, e.Fate)
		}
		f.checked[state]++
	}
}

// checkBranches checks the depths of some payments at the fork, and at the tips of both branches, as if peers followed
// them. One of the branches is now on the best chain.
func (f *forker) checkBranches(txs []*chain.Tx, fork, loser, winner chain.Hash) {
	ids := []chain.Hash{txs[0].ID(), txs[f.rand.IntN(len(txs))].ID(), txs[len(txs)-1].ID()}
	tips := []chain.Hash{fork, loser, winner}
	for _, got := range call[[]rpc.TxDepths](f.network, "getdepths", ids, tips) {
		isBeyond := f.exceedsLimit(f.replayTo(fork, 0), got.ID)
		for i, depth := range got.Depths {
			want := f.depthIn(f.replayTo(tips[i], 0), got.ID)
			isExcused := depth == nil && isBeyond && want < 1
			if !isExcused && (depth == nil || *depth != want) {
				f.Fatalf("%s has depth %s at tip %d, want %d", got.ID.Short(), valuetext.FormatDepth(depth), i, want)
			}
		}
	}
}

func fateInHistory(e historyEntry) fate {
	if e.Note != "" && e.Height == nil { // it says how firmly the best chain excludes the payment
		return fate{-1, e.Dead}
	}
	return fate{e.Confirmations, e.Dead}
}

// checkCommands checks tx, explain and wait, and returns the state that they report. Beyond a limit, they may also
// all say that the fate is unknown, or report a recent exclusion in place of an older one.
func (f *forker) checkCommands(id chain.Hash, want fate, isBeyond bool) (state string) {
	tx := cmdtest.DecodeOK[struct{ Convergence rpc.ConvergenceInfo }](f.T, f.run("tx", id.String(), "--json")).Convergence
	story := cmdtest.DecodeOK[rpc.Story](f.T, f.run("explain", id.String(), "--json"))
	r := f.run("wait", id.String(), "--timeout", "1ms", "--json")
	wait := cmdtest.Decode[confirmation.WaitResult](f.T, r)
	if isBeyond && tx.State == txstate.Unknown {
		want = unknownFate
	}
	if isBeyond && tx.Self.Against < confirmation.SettledDepth { // the limit may hide a deeper rival
		want.isDead = false
	}
	for _, got := range []struct {
		command, state, reason string
		fate                   fate
	}{
		{"tx", tx.State, tx.Reason, fateOf(tx.Self.Depth, tx.Verdict)},
		{"explain", story.State, story.Reason, fateOf(story.Depth, story.Verdict)},
		{"wait", wait.State, wait.Reason, fateOf(wait.Depth, wait.Verdict)},
	} {
		saysLimit, saysOpen := strings.Contains(got.reason, "too many"), strings.Contains(got.reason, "may still be confirmed")
		if got.fate != want || got.state != tx.State || saysLimit != (want == unknownFate) || (saysOpen && want.isDead) {
			f.Fatalf("%s: got %+v, want %+v and the state %s", id.Short(), got, want, tx.State)
		}
	}
	if code := want.exitCodeOfWait(); r.Code != code {
		f.Fatalf("%s: wait exits with %d, want %d", id.Short(), r.Code, code)
	}
	return tx.State
}

func (f fate) exitCodeOfWait() int {
	switch {
	case f.isDead:
		return cmdutil.ExitFailure
	case f.depth >= confirmation.SettledDepth:
		return cmdutil.ExitOK
	}
	return cmdutil.ExitUnknown
}

func TestHistorySaysAtLeastIfItCutsUndoneRewards(t *testing.T) {
	f := newForker(t, 1)
	for range defaultLimit + 1 {
		f.extend(f.own)
	}
	f.overtake(f.p.GenesisID(), nil)
	for _, c := range []struct{ flags, want string }{
		{"", "at least this much: the sum has only the newest 20 "},
		{"--limit 1", "at least this much: the sum has only the newest 1 "},
		{"--limit 21", "mined, 21 blocks"},
		{"--limit 0", "mined, 21 blocks"},
	} {
		f.use(strings.Fields("wallet history "+c.flags)...).Expect(t, cmdutil.ExitOK, c.want)
	}
}

// Runs of undone rewards end at a confirmed reward, at a payment, and at the end of the history.
func TestHistorySaysAtLeastOnlyInsideRun(t *testing.T) {
	f := newForker(t, 1)
	f.minGap = 1 // the history is sorted by time
	coin := f.extend(chaintest.Address(stranger))
	lose := func(rewards int) {
		fork := f.tip
		for range rewards {
			f.extend(f.own)
		}
		f.overtake(fork, nil)
	}
	lose(2)
	f.extend(chaintest.Address(stranger), f.pay(f.own, coin))
	lose(2)
	f.extend(f.own)
	lose(1)
	f.extend(f.own)
	fates := ""
	for _, e := range result[[]historyEntry](f.network, "wallet", "history", "--limit", "0") {
		fates += e.Fate[:1]
	}
	if fates != "cucuucuu" {
		t.Fatalf("the fates begin with %s", fates)
	}
	for limit := 1; limit <= len(fates); limit++ {
		out := f.use("wallet", "history", "--limit", fmt.Sprint(limit)).Out
		if isCut := strings.HasPrefix(fates[limit-1:], "uu"); strings.Contains(out, "at least") != isCut {
			t.Errorf("--limit %d cuts a run: %v, but prints\n%s", limit, isCut, out)
		}
	}
}

// The allocations of the command and the node stand in for their CPU time.
func TestHistoryOfUndoneChainTakesLinearWork(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, cause := range []string{"held", "rival", "reward"} {
		t.Run(cause, func(t *testing.T) {
			small, large := allocationsOfUndoneChain(t, cause, 30), allocationsOfUndoneChain(t, cause, 300)
			if large > 12*small {
				t.Errorf("%d allocations for 30 payments, but %d for 300", small, large)
			}
		})
	}
}

func allocationsOfUndoneChain(t *testing.T, cause string, count int) uint64 {
	f := newForker(t, 1)
	txs := f.chainFrom(f.extend(f.own), count)
	fork := f.tip
	f.confirm(txs, 10, true)
	switch cause {
	case "held":
		f.overtake(fork, nil)
	case "rival":
		f.overtake(fork, nil, f.rivalOf(txs[0]))
	case "reward":
		f.overtake(f.p.GenesisID(), nil)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	list := result[[]historyEntry](f.network, "wallet", "history", "--limit", "0")
	runtime.ReadMemStats(&after)
	if len(list) <= count {
		t.Fatalf("the history has %d entries for %d payments and a reward", len(list), count)
	}
	return after.Mallocs - before.Mallocs
}
