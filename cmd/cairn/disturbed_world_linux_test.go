package main

import (
	"encoding/hex"
	"os"
	"path/filepath"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/walletview"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/regtest"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

// A world is a real node with a wallet, which commands reach through a proxy. Each trial begins with this chain:
//
//	1 ── 2 ── 3 ─┬─ 4 ── 5     the wallet has mined 1 to 5; 2 has early, 4 paid, and 5 received
//	             └─ side       has refund, the rival of paid
//
// The mempool has waiting, which replaces one of the wallet's payments; incoming; and withdrawal, with which a stranger
// has taken a payment back.
type world struct {
	*testing.T
	p       *chain.Params
	node    *regtest.Node
	client  *rpc.Client // bypasses the proxy
	proxy   *proxy
	keys    *wallet.Keys
	tracker *walletview.Tracker // answers getwalletbalances until the next reset
	dir     string              // the data directory in which commands find the wallet and the proxy

	blocks []*chain.Block // the best chain at the start, by height
	side   *chain.Block
	states map[chain.Hash]chain.State

	early, paid, refund, received, waiting, incoming, withdrawal *chain.Tx

	saved           int64 // the node's state at the start
	wallet, journal []byte
	caches          map[cacheAge][]byte
}

// cacheAge says when the wallet's cache was written.
type cacheAge string

const (
	currentCache cacheAge = "current cache"
	oldCache     cacheAge = "old cache"
	noCache      cacheAge = "no cache"
)

const (
	walletWords = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"
	usualFee    = 1000
)

// The addresses outside the wallet, as numbers of chaintest's keys.
const (
	purseKey = 2 // pays incoming
	shopKey  = 9
)

func newWorld(t *testing.T) *world {
	t.Chdir(testenv.NewHome(t))
	t.Setenv("CAIRN_NETWORK", "regtest")
	w := &world{T: t, p: chain.Regtest(), caches: map[cacheAge][]byte{}}
	var err error
	w.node, err = regtest.Start(regtest.Config{})
	w.must(err)
	t.Cleanup(func() { w.must(w.node.Close()) })
	w.client = w.node.Client()
	w.proxy = newProxy(t, w.node.Addr())
	w.createDataDir()
	w.buildChain()
	w.fillMempool()
	w.saved, err = w.node.Save()
	w.must(err)
	return w
}

func (w *world) must(err error) {
	w.Helper()
	if err != nil {
		w.Fatal(err)
	}
}

// createDataDir makes the proxy look like the user's running node.
func (w *world) createDataDir() {
	var err error
	w.dir, err = localnode.UsualDir(w.p.Name)
	w.must(err)
	w.must(os.MkdirAll(w.dir, 0o700))
	lock, err := dirlock.Acquire(w.dir)
	w.must(err)
	w.Cleanup(func() { w.must(lock.Release()) })
	w.must(localnode.RecordNetwork(w.dir, w.p))
	testfile.Write(w, filepath.Join(w.dir, datadir.HostKey), "")
	testfile.Write(w, filepath.Join(w.dir, datadir.RPCAddr), w.proxy.server.Listener.Addr().String())
	testfile.Write(w, filepath.Join(w.dir, datadir.Cookie), testfile.Read(w, w.node.Dir(), datadir.Cookie))
	testfile.Write(w, "words", walletWords)
	_, err = wallet.Create(filepath.Join(w.dir, datadir.Wallet), w.p.Name, walletWords, "", wallet.Options{NoPassphrase: true})
	w.must(err)
	w.keys, err = wallet.Derive(walletWords, w.p.Name)
	w.must(err)
}

func (w *world) buildChain() {
	w.blocks = []*chain.Block{w.p.Genesis}
	w.states = map[chain.Hash]chain.State{w.p.GenesisID(): w.p.GenesisState()}
	extend := func(txs ...*chain.Tx) { w.blocks = append(w.blocks, w.mine(txs...)) }
	extend()
	w.early = w.strangerPays(0, usualFee, w.address(wallet.Receive, 1))
	extend(w.early)
	extend()
	w.remember(oldCache)
	w.paid = w.walletPays(5, usualFee, 0, w.reward(1))
	w.refund = w.walletPays(0, usualFee, 1, w.reward(1))
	extend(w.paid)
	w.received = w.strangerPays(1, usualFee, w.address(wallet.Receive, 2))
	extend(w.received)
	w.side = w.mineOn(w.blocks[3].ID(), w.refund)
}

func (w *world) fillMempool() {
	w.submit(w.walletPays(3, usualFee, 2, w.reward(2)))
	w.submit(w.strangerPays(3, usualFee, w.address(wallet.Receive, 3)))
	w.remember(currentCache)
	w.waiting = w.submit(w.walletPays(3, 2*usualFee, 2, w.reward(2)))
	w.withdrawal = w.submit(w.strangerPays(3, 2*usualFee, chaintest.Address(shopKey)))
	w.incoming = w.submit(w.strangerPays(purseKey, usualFee, w.address(wallet.Receive, 4)))
	w.remember(currentCache)
}

// remember lets the wallet record its payments, and keeps its files for reset.
func (w *world) remember(age cacheAge) {
	cmdtest.Run(w.T, "wallet", "history").Expect(w, cmdutil.ExitOK)
	own := w.openWallet()
	w.wallet = testfile.Read(w, own.Path())
	w.journal = testfile.Read(w, own.JournalPath())
	w.caches[age] = testfile.Read(w, own.CachePath())
}

// reset returns the node and the wallet to the start.
func (w *world) reset(age cacheAge) {
	w.proxy.server.CloseClientConnections() // those of commands that have ended
	w.must(w.node.Revert(w.saved))
	client, _, err := target.DialNode(localnode.At(w.dir))
	w.must(err)
	w.tracker = &walletview.Tracker{Node: client, Params: w.p, NoCopies: true}
	own := w.openWallet()
	testfile.Write(w, own.Path(), w.wallet)
	testfile.Write(w, own.JournalPath(), w.journal)
	testfile.Write(w, own.CachePath(), w.caches[age])
}

func (w *world) openWallet() *wallet.Wallet {
	own, err := wallet.Open(filepath.Join(w.dir, datadir.Wallet))
	w.must(err)
	return own
}

func (w *world) address(b wallet.Branch, index uint32) chain.Address {
	key, err := w.keys.Key(b, index)
	w.must(err)
	return key.Public()
}

func (w *world) reward(height int) chain.Coin {
	coinbase := w.blocks[height].Coinbase
	return coinbase.Out(coinbase.ID(), 0)
}

// strangerPays returns a payment of 7 CRN from a prefunded coin.
func (w *world) strangerPays(key int, fee chain.Amount, to chain.Address) *chain.Tx {
	return chaintest.Pay(w.p, chaintest.Funds(w.p, key), chaintest.Key(key), fee, chain.Output{Value: 7 * chain.CRN, To: to})
}

// walletPays returns a payment of so many CRN to the shop, as a copy of the wallet would make it.
func (w *world) walletPays(crn, fee chain.Amount, changeIndex uint32, coins ...chain.Coin) *chain.Tx {
	tx := &chain.Tx{}
	var total chain.Amount
	for _, c := range coins {
		tx.Inputs = append(tx.Inputs, chain.Input{Prev: c.OutPoint, Value: c.Value, Owner: c.Owner})
		total += c.Value
	}
	tx.Outputs = []chain.Output{{Value: total - crn*chain.CRN - fee, To: w.address(wallet.Change, changeIndex)}}
	if crn > 0 {
		tx.Outputs = append(tx.Outputs, chain.Output{Value: crn * chain.CRN, To: chaintest.Address(shopKey)})
	}
	w.must(w.keys.Sign(tx, w.p.GenesisID()))
	return tx
}

func ask[T any](w *world, method string, params ...any) T {
	w.Helper()
	result, err := nodeclient.Call[T](w.Context(), w.client, method, params...)
	w.must(err)
	return result
}

// unspentTotal adds up the wallet's coins, without any of the wallet's own logic.
func (w *world) unspentTotal() (total rpc.Amount) {
	const usedAddresses = 6
	for _, b := range []wallet.Branch{wallet.Receive, wallet.Change} {
		for i := range uint32(usedAddresses) {
			for _, c := range ask[[]rpc.Coin](w, "getaddresscoins", w.p.FormatAddress(w.address(b, i)), 0) {
				if c.SpentBy == nil {
					total += c.Amount
				}
			}
		}
	}
	return total
}

func (w *world) submit(tx *chain.Tx) *chain.Tx {
	ask[any](w, "sendrawtransaction", hex.EncodeToString(tx.Bytes()))
	return tx
}

// mine extends the best chain with a block whose reward goes to the wallet.
func (w *world) mine(txs ...*chain.Tx) *chain.Block {
	return w.mineOn(ask[chain.Hash](w, "getbestblockhash"), txs...)
}

func (w *world) mineOn(parent chain.Hash, txs ...*chain.Tx) *chain.Block {
	plan := chaintest.Plan{Name: parent.String(), Gap: 1, Pay: w.address(wallet.Receive, 0), Txs: txs}
	if len(txs) > 0 { // siblings need different rewards
		plan.Name = txs[0].ID().String()
	}
	b := chaintest.Block(w.p, w.states[parent], plan)
	w.states[b.ID()] = chaintest.After(w.p, w.states[parent], b)
	if why := ask[*string](w, "submitblock", hex.EncodeToString(b.Bytes())); why != nil && *why != "inconclusive" {
		w.Fatalf("the node rejects a block: %s", *why)
	}
	return b
}

// An event is something that happens on the node during a command.
type event struct {
	name   string
	happen func()

	stops     []string // commands whose payment it may prevent, by taking their coins or depending on their original
	isByCopy  bool     // whether a copy of the wallet adds a payment to the mempool
	isVariant bool     // as in checkedCommand
}

func (w *world) events() []event {
	firstOutput := func(tx *chain.Tx) chain.Coin { return chaintest.Outs(tx, 0)[0] }
	sweep := w.walletPays(11, 2*usualFee, 3,
		w.reward(3), w.reward(4), w.reward(5), firstOutput(w.early), firstOutput(w.paid), firstOutput(w.received))
	cancellation := w.walletPays(0, 3*usualFee, 3, w.reward(2))
	child := w.walletPays(2, usualFee, 3, firstOutput(w.waiting))
	send := []string{"send"}
	return []event{
		{name: "a block confirms the mempool", happen: func() { w.mine(w.waiting, w.incoming, w.withdrawal) }},
		{name: "a block confirms a stranger's rival", happen: func() { w.mine(w.withdrawal) }},
		{name: "a payment arrives", happen: func() { w.submit(w.strangerPays(4, usualFee, w.address(wallet.Receive, 5))) }},
		{name: "a copy pays", isByCopy: true, stops: send, happen: func() { w.submit(sweep) }},
		{name: "a copy cancels", isByCopy: true, happen: func() { w.submit(cancellation) }},
		{name: "a copy spends the change", isByCopy: true, stops: []string{"bump", "cancel"}, happen: func() { w.submit(child) }},
		{name: "a longer branch wins", stops: send, happen: func() { w.mineOn(w.mineOn(w.side.ID(), w.waiting).ID(), w.received) }},
		{name: "a shorter branch wins", stops: send, happen: func() { ask[any](w, "invalidateblock", w.blocks[4].ID()) }},
		{name: "a block has a copy's payment", isVariant: true, stops: send, happen: func() { w.mine(sweep) }},
		{name: "a reward arrives", isVariant: true, happen: func() { w.mine() }},
	}
}
