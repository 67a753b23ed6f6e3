package walletcmd

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/daemon"
	"cairn/internal/datadir"
	"cairn/node/mempool"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/store"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// forgetDepth is the number of blocks after which a node no longer knows that its user submitted a payment.
const forgetDepth = 100

// forkUser is a user whose node can be killed, and whose payments form one chain.
type forkUser struct {
	*user
	disk   *store.Memory
	room   func() error // see daemon.Config.CheckDiskSpace
	daemon *daemon.Daemon
	server *rpc.Server
	coin   chain.Coin // the wallet's coin after all payable payments
}

func newForkUser(t *testing.T, seed uint64) *forkUser {
	u := &forkUser{disk: store.NewMemory(chain.Regtest())}
	u.user = newUser(newNetworkWith(t, u.serve), seed, walletKeys(t))
	u.history = []string{"long reorganisations"}
	u.coin = rewardOf(u.block(u.address()))
	return u
}

func (u *forkUser) serve(n *network) (addr string) {
	n.dir = n.TempDir()
	params, err := json.Marshal(n.p)
	n.must(err)
	testfile.Write(n.T, filepath.Join(n.dir, datadir.Network), string(params))
	u.startDaemon(n)
	u.server, err = rpc.Start(rpc.Config{Listen: "127.0.0.1:0", Cookie: filepath.Join(n.dir, datadir.Cookie)}, u.daemon.Backend())
	n.must(err)
	n.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = u.server.Close(ctx)
		u.daemon.Close()
	})
	return u.server.Addr()
}

func (u *forkUser) startDaemon(n *network) {
	key, err := p2p.NewKey()
	n.must(err)
	u.daemon, err = daemon.New(daemon.Config{
		Params: n.p, Store: u.disk, Network: p2p.Config{Key: key, Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
		CheckDiskSpace: u.room,
	})
	n.must(err)
}

// kill restarts the node from a copy of its store, which lacks everything that a shutdown writes.
func (u *forkUser) kill() {
	u.disk = u.disk.Clone()
	u.daemon.Close()
	u.startDaemon(u.network)
	u.must(u.server.Replace(u.daemon.Backend()))
}

func (u *forkUser) tip() chain.Hash { return call[chain.Hash](u.network, "getbestblockhash") }

func (u *forkUser) payFrom(c chain.Coin) *chain.Tx {
	tx := chaintest.Pay(u.p, c, u.keys[c.Owner], 1000, chain.Output{Value: 50_000, To: u.shop()})
	u.add(tx.ID(), tx)
	return tx
}

func (u *forkUser) changeOf(tx *chain.Tx) chain.Coin {
	return tx.Out(tx.ID(), slices.IndexFunc(tx.Outputs, func(o chain.Output) bool { return u.own[o.To] }), 0)
}

// payChain submits and confirms payments of which each spends the change of the previous one.
func (u *forkUser) payChain(count int) (txs []*chain.Tx) {
	for len(txs) < count {
		for range min(count-len(txs), 10+u.rand.IntN(16)) {
			tx := u.payFrom(u.coin)
			call[chain.Hash](u.network, "sendrawtransaction", hex.EncodeToString(tx.Bytes()))
			txs, u.coin = append(txs, tx), u.changeOf(tx)
		}
		u.confirmMempool()
	}
	return txs
}

func (u *forkUser) confirmMempool() (count int) {
	u.update(u.network)
	return len(u.block(chaintest.Address(stranger), u.mempool()...).Txs)
}

// bury adds blocks until the node has deleted all payments from its disk.
func (u *forkUser) bury() {
	for range forgetDepth {
		u.block(chaintest.Address(stranger))
	}
	call[any](u.network, "savemempool")
	u.kill()
	testproc.Until(u.T, "the node has forgotten the payments", func() bool {
		_, found, err := u.disk.Get("daemon/own/0")
		return !found && err == nil
	})
}

// overtake builds a branch on fork that is one block longer than the best chain. txs contains the payments of its
// blocks, by the number of blocks above them.
func (u *forkUser) overtake(fork chain.Hash, txs map[int][]*chain.Tx) {
	for above := u.blocksAbove(fork); above >= 0; above-- {
		b, _ := u.mineOn(fork, chaintest.Address(stranger), txs[above]...)
		u.addBlock(b)
		fork = b.ID()
	}
	if u.tip() != fork {
		u.Fatal("the node has not switched")
	}
}

func (u *forkUser) blocksAbove(id chain.Hash) int {
	return int(u.states[u.tip()].Height - u.states[id].Height)
}

func (u *forkUser) replaceNewest(blocks int) {
	u.overtake(call[chain.Hash](u.network, "getblockhash", int(u.states[u.tip()].Height)-blocks), nil)
}

// wantAllPaid checks that the balance counts all payable payments, and that blocks then confirm them.
func (u *forkUser) wantAllPaid() {
	u.Helper()
	if got := result[balance](u.network, "wallet", "balance"); got.Total != rpc.Amount(u.coin.Value) {
		u.Errorf("before the payments are confirmed again, the balance is %v, want %v", got.Total, u.coin.Value)
	}
	for u.confirmMempool() > 0 {
	}
	u.update(u.network)
	if u.depth[u.coin.Tx] == 0 {
		u.Fatal("the last payment is lost")
	}
	u.checkBalance()
	u.checkHistory()
}

// The new branch lacks the payments, or has the first ones: near its tip, deep, or followed by a double spend.
func TestRandomLongReorgsKeepEveryPayablePayment(t *testing.T) {
	testenv.SkipIfShort(t)
	count := cmp.Or(*seedCount, 1)
	for seed := *firstSeed; seed < *firstSeed+count; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			u := newForkUser(t, seed)
			for _, kind := range u.rand.Perm(4) {
				u.randomLongReorg(kind)
				if u.rand.IntN(2) == 0 {
					u.kill()
				}
				mined := u.rand.IntN(3)
				for range mined {
					u.confirmMempool()
				}
				u.replaceNewest(1 + u.rand.IntN(mined+2))
				u.kill()
				u.wantAllPaid()
			}
		})
	}
}

func (u *forkUser) randomLongReorg(kind int) {
	fork := u.tip()
	txs := u.payChain(mempool.DefaultMaxAncestors + u.rand.IntN(35))
	u.bury()
	shared, branch := slices.Clone(txs[:1+u.rand.IntN(len(txs)-1)]), map[int][]*chain.Tx{}
	switch kind {
	case 1:
		branch[0] = shared
	case 2:
		branch[u.rand.IntN(u.blocksAbove(fork)+1)] = shared
	case 3:
		conflict := u.payFrom(u.changeOf(shared[len(shared)-1]))
		branch[u.blocksAbove(fork)], u.coin = append(shared, conflict), u.changeOf(conflict)
	}
	u.overtake(fork, branch)
}

func TestShortReorgKeepsPaymentsThatALongOneHasReturned(t *testing.T) {
	testenv.SkipIfShort(t)
	u := newForkUser(t, 1)
	fork := u.tip()
	u.payChain(52)
	u.bury()
	u.overtake(fork, nil)
	u.confirmMempool()
	u.confirmMempool()
	u.replaceNewest(2)
	u.wantAllPaid()
}

func TestBalanceAndSendCountHeldPayments(t *testing.T) {
	u := newForkUser(t, 1)
	fork := u.tip()
	u.payChain(mempool.DefaultMaxAncestors + 1)
	u.overtake(fork, nil)
	r := u.use("send", u.p.FormatAddress(u.shop()), "1")
	if want := fmt.Sprintf("another %v CRN can be spent", u.coin.Value.Text()); !strings.Contains(r.Err, want) {
		t.Errorf("send says %q, want %q", r.Err, want)
	}
	u.wantAllPaid()
}

// cutRecords is a node whose records of reorganisations are cut like those of very long ones.
type cutRecords struct{ rpc.Node }

func (c cutRecords) ReportingTo(failed func(error)) rpc.Node {
	return cutRecords{c.Node.ReportingTo(failed)}
}

func (c cutRecords) ReorgRecords() []rpc.ReorgRecord {
	list := c.Node.ReorgRecords()
	for i := range list {
		r := &list[i]
		r.Undone, r.Applied, r.Txs, r.More = r.Undone[:1], r.Applied[:1], nil, len(r.Txs)
	}
	return list
}

func TestHistoryAndExplainFindBlocksThatARecordOmits(t *testing.T) {
	testenv.SkipIfShort(t)
	u := newForkUser(t, 1)
	b := u.daemon.Backend()
	b.Node = cutRecords{b.Node}
	u.must(u.server.Replace(b))
	coin := rewardOf(u.block(chaintest.Address(stranger)))
	fork, receipt, conflict := u.tip(), u.transfer(u.address(), coin), u.transfer(u.shop(), coin)
	u.block(chaintest.Address(stranger), receipt)
	for range 3 {
		u.confirmMempool()
	}
	u.overtake(fork, map[int][]*chain.Tx{1: {conflict}})
	u.restore("--gap", "20")
	u.update(u.network)
	u.checkHistory()
	lost, won := call[rpc.Story](u.network, "getstory", receipt.ID()), call[rpc.Story](u.network, "getstory", conflict.ID())
	if lost.Blocks[0].Status != "valid-fork" || len(lost.Reorgs) != 1 || !lost.Reorgs[0].Lost || lost.Reorgs[0].Won {
		t.Errorf("story of the receipt: %+v", lost)
	}
	if len(won.Reorgs) != 1 || won.Reorgs[0].Lost || !won.Reorgs[0].Won || won.Reorgs[0].Txs != 1 {
		t.Errorf("story of the double spend: %+v", won)
	}
	if r := call[[]rpc.ReorgRecord](u.network, "getreorgs"); r[0].More != 1 {
		t.Errorf("getreorgs omits %d transactions, want 1", r[0].More)
	}
}

func TestExplainDoesNotDateAPaymentByItsReturn(t *testing.T) {
	u := newForkUser(t, 1)
	fork := u.tip()
	txs := u.payChain(mempool.DefaultMaxAncestors + 1)
	u.kill()
	u.overtake(fork, nil)
	u.confirmMempool()
	testproc.Until(t, "the timeline has them", func() bool { return len(call[rpc.Timeline](u.network, "gettimeline").Txs) == len(txs) })
	for i, tx := range txs {
		if seen := call[rpc.Story](u.network, "getstory", tx.ID()).Seen; seen != nil {
			t.Fatalf("payment %d, from before the start, has arrived at %+v", i, seen)
		}
	}
}

func TestHistoryListsTheNewestPaymentsWithoutRewards(t *testing.T) {
	u := newForkUser(t, 1)
	txs := u.payChain(3)
	for range 5 {
		u.block(u.coin.Owner)
	}
	for limit, want := range map[string]int{"2": 2, "3": 3, "0": 3} {
		list := result[[]historyEntry](u.network, "wallet", "history", "--payments", "--limit", limit)
		if len(list) != want || list[0].ID != txs[2].ID() || (list[want-1].Omitted != "") != (want < 3) {
			t.Errorf("--limit %s: %+v", limit, list)
		}
	}
}

func TestNewAddressOfABackupSkipsPaidAddresses(t *testing.T) {
	u := newForkUser(t, 1)
	for _, args := range [][]string{{"wallet", "address", "--new"}, {"wallet", "request"}} {
		backup := filepath.Join(t.TempDir(), "backup.json")
		testfile.Write(t, backup, testfile.Read(t, u.wallet))
		paid := u.address("--new")
		u.block(paid)
		u.wallet = backup
		if got := cmdtest.DecodeOK[struct{ Address string }](t, u.use(append(args, "--json")...)); got.Address == u.p.FormatAddress(paid) {
			t.Errorf("%v shows an address that has been paid", args)
		}
	}
}
