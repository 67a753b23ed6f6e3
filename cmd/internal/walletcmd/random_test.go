package walletcmd

import (
	"cmp"
	"encoding/hex"
	"flag"
	"fmt"
	"math/rand/v2"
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
	"cairn/cmd/internal/walletview"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/wallet"
)

var (
	firstSeed = flag.Uint64("seed", 6, "first seed of the random tests")
	seedCount = flag.Uint64("seeds", 0, "number of their seeds; default 1, or 12 of random operations")
	stepCount = flag.Int("steps", 50, "number of steps for each seed of TestWalletMatchesModelUnderRandomOperations")
)

// TestWalletMatchesModelUnderRandomOperations makes payments, bumps, refusals, reorganisations, restarts and restores
// in a random order. After each step, balance, history and wait must agree with the model. With -program, it tests
// another release. In 0.3.0, seed 6 finds a held payment that is called lost, one that is not sent again, and coins
// that a restore misses.
func TestWalletMatchesModelUnderRandomOperations(t *testing.T) {
	testenv.SkipIfShort(t)
	count := cmp.Or(*seedCount, 12)
	keys := walletKeys(t)
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { newUser(newNetwork(t), seed, keys).play() })
	}
}

// walletKeys returns the keys of more addresses than a test uses.
func walletKeys(t *testing.T) map[chain.Address]schnorr.PrivateKey {
	all, err := wallet.Derive(words, chain.Regtest().Name)
	keys := map[chain.Address]schnorr.PrivateKey{}
	for b, count := range map[wallet.Branch]int{wallet.Receive: *stepCount, wallet.Change: 6 * *stepCount} {
		for i := 0; i < count && err == nil; i++ {
			var key schnorr.PrivateKey
			key, err = all.Key(b, uint32(i))
			keys[key.Public()] = key
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

// user takes random steps, and checks what the commands show.
type user struct {
	*network
	model
	rand     *rand.Rand
	keys     map[chain.Address]schnorr.PrivateKey
	tracker  *walletview.Tracker
	recorded map[chain.Hash]bool // transactions that the current wallet file has made or listed
	invalid  []chain.Hash
	doomed   *chain.Block    // block whose reward the last double spend needs; nil once it has been invalidated
	history  []string        // names of the steps so far
	reported map[string]bool // kinds of faults that have been reported
}

func newUser(n *network, seed uint64, keys map[chain.Address]schnorr.PrivateKey) *user {
	u := &user{
		network: n, rand: rand.New(rand.NewPCG(seed, 0)), keys: keys, recorded: map[chain.Hash]bool{}, reported: map[string]bool{},
		tracker: n.newTracker(),
		model: model{
			own: map[chain.Address]bool{}, txs: map[chain.Hash]*chain.Tx{}, mined: map[chain.Hash]bool{},
			accepted: map[chain.Hash]bool{},
		},
	}
	for a := range keys {
		u.own[a] = true
	}
	return u
}

func (u *user) play() {
	steps := []struct {
		name   string
		weight int
		do     func()
	}{
		{"earn", 4, func() { u.block(u.address("--new"), u.mempool()...) }},
		{"block", 3, func() { u.block(chaintest.Address(stranger), u.mempool()...) }},
		{"pay", 7, func() { u.pay(deliver) }},
		{"lose", 1, func() { u.pay(swallow) }},
		{"receive", 1, u.receive},
		{"bump", 3, func() { u.replace("bump") }},
		{"cancel", 1, func() { u.replace("cancel") }},
		{"refusals", 1, u.refusals},
		{"double-spend", 2, u.doubleSpend},
		{"invalidate", 4, u.invalidate},
		{"reconsider", 2, u.reconsider},
		{"restart", 1, u.restart},
		{"restore", 2, func() { u.restore("--gap", "20"); clear(u.recorded) }},
	}
	var draw []int
	for i, s := range steps {
		draw = append(draw, slices.Repeat([]int{i}, s.weight)...)
	}
	u.update(u.network)
	for i := 0; len(u.history) < *stepCount; i = pick(u, draw) {
		u.history = append(u.history, steps[i].name)
		steps[i].do()
		u.update(u.network)
		u.checkMempool()
		u.checkBalance()
		u.checkWait(u.checkHistory())
	}
	if u.Failed() {
		u.Log("steps:", strings.Join(u.history, " "))
	}
}

func pick[T any](u *user, list []T) T { return list[u.rand.IntN(len(list))] }

// fault reports a fault, unless one of the same kind has been reported.
func (u *user) fault(kind, format string, args ...any) {
	u.Helper()
	if !u.reported[kind] {
		u.Errorf("step %d (%s): %s: %s", len(u.history), u.history[len(u.history)-1], kind, fmt.Sprintf(format, args...))
	}
	u.reported[kind] = true
}

// selected returns the ids of the transactions that satisfy a condition, parents first.
func (u *user) selected(keep func(chain.Hash) bool) []chain.Hash {
	return slices.DeleteFunc(slices.Clone(u.order), func(id chain.Hash) bool { return !keep(id) })
}

func (u *user) mempool() (txs []*chain.Tx) {
	for _, id := range u.selected(func(id chain.Hash) bool { return u.pooled[id] }) {
		txs = append(txs, u.txs[id])
	}
	return txs
}

func (u *user) block(miner chain.Address, txs ...*chain.Tx) *chain.Block {
	b := u.mine(miner, txs...)
	u.addBlock(b)
	return b
}

func (u *user) addBlock(b *chain.Block) {
	u.add(b.Coinbase.ID(), &chain.Tx{Outputs: b.Coinbase.Outputs})
	for _, tx := range b.Txs {
		u.add(tx.ID(), tx)
	}
	for _, id := range b.Leaves() {
		u.mined[id] = true
	}
}

// shop returns an address that no transaction in the model pays.
func (u *user) shop() chain.Address {
	key, err := schnorr.NewPrivateKey(chain.SumHash(fmt.Append(nil, "shop", len(u.order))))
	u.must(err)
	return key.Public()
}

// made adds the payment that a command has sent to the model. It reports whether the command succeeded.
func (u *user) made(f fault, args ...string) (ok bool, message string) {
	r, tx := u.spend(f, args...)
	if tx != nil && (r.Code == cmdutil.ExitOK || f == swallow) {
		u.add(tx.ID(), tx)
		u.recorded[tx.ID()], u.accepted[tx.ID()] = true, u.accepted[tx.ID()] || f == deliver
	}
	return r.Code == cmdutil.ExitOK, strings.TrimSpace(r.Err)
}

func (u *user) pay(f fault) {
	u.made(f, "send", u.p.FormatAddress(u.shop()), pick(u, []string{"1", "2", "10", "30", "60", "--all"}))
}

// refusals acts like a script that retries: before one payment succeeds, more than wallet.Gap do not reach the node.
func (u *user) refusals() {
	flag := pick(u, []string{"--yes", "--sign-only"})
	for range wallet.Gap + 1 {
		u.made(reject, "send", u.p.FormatAddress(u.shop()), "1", flag)
	}
	u.made(deliver, "send", u.p.FormatAddress(u.shop()), "1")
}

// receive pays the wallet from one of the stranger's rewards.
func (u *user) receive() {
	coins := slices.DeleteFunc(u.coins(), func(c chain.Coin) bool {
		return c.Owner != chaintest.Address(stranger) || len(u.txs[c.Tx].Inputs) > 0
	})
	if len(coins) == 0 {
		return
	}
	tx := u.transfer(u.address("--new"), coins[len(coins)-1])
	u.add(tx.ID(), tx)
	u.accepted[call[chain.Hash](u.network, "sendrawtransaction", hex.EncodeToString(tx.Bytes()))] = true
}

// transfer returns a payment of coins that belong to the wallet or the stranger.
func (u *user) transfer(to chain.Address, coins ...chain.Coin) *chain.Tx {
	const fee = 1000
	tx, keys := &chain.Tx{Outputs: []chain.Output{{To: to}}}, []schnorr.PrivateKey{chaintest.Key(stranger)}
	for _, c := range coins {
		tx.Inputs = append(tx.Inputs, chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner})
		tx.Outputs[0].Value += c.Value
		if u.own[c.Owner] {
			keys = append(keys, u.keys[c.Owner])
		}
	}
	tx.Outputs[0].Value -= fee
	return chaintest.Sign(u.p, tx, keys...)
}

// doubleSpend mines a rival of a payment in the mempool. The rival may also spend the reward of the block before it.
func (u *user) doubleSpend() {
	if len(u.pooled) == 0 {
		u.pay(deliver)
		u.update(u.network)
	}
	for _, tx := range u.mempool() {
		if in := tx.Inputs[0]; u.depth[in.Prev.Tx] > 0 {
			coins := []chain.Coin{{OutPoint: in.Prev, Value: in.Value, Owner: in.Owner}}
			if u.rand.IntN(3) > 0 {
				u.doomed = u.block(chaintest.Address(stranger))
				coins = append(coins, rewardOf(u.doomed))
			}
			u.block(chaintest.Address(stranger), u.transfer(u.shop(), coins...))
			return
		}
	}
}

// replace bumps or cancels one of the last payments. That must work exactly if its coins are available.
func (u *user) replace(command string) {
	list := u.selected(func(id chain.Hash) bool { return u.recorded[id] && u.sentByWallet(id) })
	if len(list) == 0 {
		return
	}
	id := pick(u, list[max(0, len(list)-3):])
	_, states := u.state(id)
	ok, message := u.made(deliver, command, id.String())
	possible := u.pooled[id] || states[0] == "lost"
	if ok != possible && (states[0] == "lost" || !strings.Contains(message, wallet.ErrNotEnough.Error())) {
		u.fault(command, "success is %v for a payment that is %s: %s", ok, states[0], message)
	}
}

func (u *user) sentByWallet(id chain.Hash) bool {
	inputs := u.txs[id].Inputs
	return len(inputs) > 0 && !slices.ContainsFunc(inputs, func(in chain.Input) bool { return !u.own[in.Owner] })
}

// invalidate abandons the doomed block if there is one, and otherwise one to three blocks.
func (u *user) invalidate() {
	b := u.blocks[call[chain.Hash](u.network, "getbestblockhash")]
	for n := u.rand.IntN(3); b != nil && n > 0; n-- {
		b = u.blocks[b.Header.Prev]
	}
	if b, u.doomed = cmp.Or(u.doomed, b), nil; b != nil {
		u.invalid = append(u.invalid, b.ID())
		call[any](u.network, "invalidateblock", b.ID())
	}
}

func (u *user) reconsider() {
	if last := len(u.invalid) - 1; last >= 0 {
		call[any](u.network, "reconsiderblock", u.invalid[last])
		u.invalid = u.invalid[:last]
	}
}

// checkMempool checks that the node sends every payment that it has accepted, whenever its coins are available.
func (u *user) checkMempool() {
	for id, accepted := range u.accepted {
		if _, states := u.state(id); accepted && states[0] == "lost" {
			u.fault("not sent again", "the node accepted %s, and nothing conflicts with it, but it is not in the mempool", id.Short())
		}
	}
}

func (u *user) checkBalance() {
	confirmed, unconfirmed := u.balance()
	if got, _ := u.track(u.tracker); got != (rpc.Balance{Confirmed: confirmed, Unconfirmed: unconfirmed, Total: confirmed + unconfirmed}) {
		u.fault("balance on screens", "%+v, want %v confirmed and %v unconfirmed", got, confirmed, unconfirmed)
	}
	if sum := u.sumSince(u.tracker, 0); sum == nil || sum.Start != 0 || sum.Total != confirmed+unconfirmed {
		u.fault("sum on screens", "%+v, want a sum from 0 to %v", sum, confirmed+unconfirmed)
	}
	got := result[balance](u.network, "wallet", "balance")
	if got.Confirmed != confirmed || got.Unconfirmed != unconfirmed || got.Total != confirmed+unconfirmed {
		u.fault("balance", "%v confirmed and %v unconfirmed, want %v and %v", got.Confirmed, got.Unconfirmed, confirmed, unconfirmed)
	}
}

// findable reports whether the wallet must know all its addresses in a transaction. A restored wallet need not if the
// transaction is an undone payment: its addresses have no coins, and may be beyond the gap.
func (u *user) findable(id chain.Hash) bool {
	return u.live(id) || len(u.txs[id].Inputs) == 0 || !slices.Contains(u.history, "restore")
}

// checkHistory compares the complete history with the model, and a short one with the complete one.
func (u *user) checkHistory() []historyEntry {
	list := result[[]historyEntry](u.network, "wallet", "history", "--limit", "0")
	listed := map[chain.Hash]bool{}
	for _, e := range list {
		listed[e.ID], u.recorded[e.ID] = true, true
		if u.txs[e.ID] == nil {
			u.fault("history", "it lists a payment that the node rejected: %+v", e)
			continue
		}
		received, spent := u.amounts(e.ID)
		confirmations, states := u.state(e.ID)
		if states[0] == "held" && u.rewardLostBy(e.ID) >= confirmation.SettledDepth {
			states = []string{"undone"}
		}
		if !slices.Contains(states, e.Fate) || e.Confirmations != confirmations {
			u.fault("state "+states[0], "the history says that %s is %s at depth %d, want depth %d", e.ID.Short(),
				e.Fate, e.Confirmations, confirmations)
		}
		if u.findable(e.ID) && (e.Received != received || e.Spent != spent || (e.Kind == kindMined) != (len(u.txs[e.ID].Inputs) == 0)) {
			u.fault("amounts", "%s %s: +%v -%v, want +%v -%v", e.Kind, e.ID.Short(), e.Received, e.Spent, received, spent)
		}
	}
	for _, id := range u.order {
		if received, spent := u.amounts(id); received+spent > 0 && !listed[id] &&
			(u.live(id) || u.mined[id] && u.findable(id) || u.recorded[id]) {
			_, states := u.state(id)
			u.fault("missing "+states[0], "the history lacks %s (+%v -%v)", id.Short(), received, spent)
		}
	}
	u.checkDefaultHistory(list)
	u.checkLimitedHistory(list)
	return list
}

// checkLimitedHistory checks that --limit lists exactly the newest entries, and counts the open payments that it omits.
func (u *user) checkLimitedHistory(all []historyEntry) {
	const limit = 4
	short := result[[]historyEntry](u.network, "wallet", "history", "--limit", fmt.Sprint(limit))
	newest, older := all[:min(limit, len(all))], all[min(limit, len(all)):]
	same := func(a, b historyEntry) bool { return a.ID == b.ID && a.Received == b.Received && a.Spent == b.Spent }
	if !slices.EqualFunc(short, newest, same) {
		u.fault("limit", "%+v, want %+v", short, newest)
		return
	}
	open, omitted := 0, ""
	for _, e := range older {
		if e.Kind == kindMined {
			omitted = cmp.Or(omitted, "rewards")
			continue
		}
		omitted = "payments"
		if e.Height == nil && !e.Dead {
			open++
		}
	}
	if last := len(short) - 1; last >= 0 && (short[last].Omitted != omitted || short[last].OmittedOpen != open) {
		u.fault("omitted", "%q and %d open, want %q and %d", short[last].Omitted, short[last].OmittedOpen, omitted, open)
	}
}

// checkDefaultHistory checks that the default list has the newest payments and all open ones, and says if it lacks any.
func (u *user) checkDefaultHistory(all []historyEntry) {
	const limit = defaultLimit
	short := result[[]historyEntry](u.network, "wallet", "history")
	payments, omitted := 0, ""
	for i, e := range all {
		if e.Kind != kindMined {
			payments++
		}
		at := slices.IndexFunc(short, func(s historyEntry) bool { return s.ID == e.ID })
		want := i < limit || e.Kind != kindMined && (payments <= limit || e.Height == nil && !e.Dead)
		switch {
		case want != (at >= 0) || want && (short[at].Received != e.Received || short[at].Spent != e.Spent):
			u.fault("limit", "entry %d is at %d of the short list: %+v", i, at, e)
		case !want && e.Kind == kindMined:
			omitted = cmp.Or(omitted, "rewards")
		case !want:
			omitted = "payments"
		}
	}
	if len(short) > 0 && short[len(short)-1].Omitted != omitted {
		u.fault("omitted", "%q, want %q", short[len(short)-1].Omitted, omitted)
	}
}

// rewardLostBy returns how many blocks the best chain has added since it left the branch of a reward that a transaction
// needs, or 0 if it needs none.
func (u *user) rewardLostBy(id chain.Hash) (most int64) {
	ancestry, height := u.ancestry(id), call[int64](u.network, "getblockcount")
	for _, b := range u.blocks {
		if !ancestry[b.Coinbase.ID()] || u.live(b.Coinbase.ID()) {
			continue
		}
		for u.blocks[b.Header.Prev] != nil && !u.live(u.blocks[b.Header.Prev].Coinbase.ID()) {
			b = u.blocks[b.Header.Prev]
		}
		most = max(most, height-int64(b.Coinbase.Height)+1)
	}
	return most
}

// checkWait checks that wait agrees with the history on one of the entries that the node knows.
func (u *user) checkWait(list []historyEntry) {
	list = slices.DeleteFunc(list, func(e historyEntry) bool { return !u.accepted[e.ID] && !u.mined[e.ID] || e.Confirmations > 1 })
	if len(list) == 0 {
		return
	}
	e := pick(u, list)
	depth, _ := u.state(e.ID)
	if u.rewardLostBy(e.ID) > 0 {
		depth = -1
	}
	r := u.run("wait", e.ID.String(), "--confirmations", fmt.Sprint(max(depth, 0)), "--timeout", "5s", "--json")
	got := cmdtest.Decode[confirmation.WaitResult](u.T, r)
	if got.Depth == nil || *got.Depth != depth || (r.Code == cmdutil.ExitOK) != (depth >= 0) {
		u.fault("wait", "exit code %d and depth %s for %s, want depth %d", r.Code, valuetext.FormatDepth(got.Depth), e.ID.Short(), depth)
	}
	if got.State != e.Fate && e.Fate != "canceled" && *program == "" { // only the wallet can recognise a cancellation
		u.fault("wait's state", "%s is %s, but %s in the history", e.ID.Short(), got.State, e.Fate)
	}
}
