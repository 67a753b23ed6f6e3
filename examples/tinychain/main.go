// Tinychain is a blockchain in one file: two nodes mine, pass a payment, split, spend one coin twice, and agree again.
//
//	go run ./examples/tinychain
//
// The rules, the fork choice and the database are those of the real node. Only the network is left out: here, a node
// sends bytes by calling a method of the other one. docs/reading.md follows the same steps through the real node.
package main

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/converge"
	"cairn/node"
	"cairn/store"
)

// dir contains the databases.
var dir string

func main() {
	dir = must(os.MkdirTemp("", "tinychain"))
	defer os.RemoveAll(dir)

	// A user is a key. The first block, the genesis block, gives Alice two coins.
	alice, bob, carol := newUser("Alice"), newUser("Bob"), newUser("Carol")
	rules := newNetwork(chain.Output{Value: 10 * chain.CRN, To: alice.address}, chain.Output{Value: 20 * chain.CRN, To: alice.address})
	coins := rules.GenesisCoins().Created
	east, west := openPeer("east", rules), openPeer("west", rules)
	defer func() { east.close(); west.close() }()

	first := alice.pay(rules, coins[0], bob, 7*chain.CRN)
	fmt.Printf("1. Alice pays %s. Her payment waits in both mempools, until a block includes it.\n", first.payee)
	east.receivePayment(first.Bytes())
	west.receivePayment(first.Bytes())
	showDepth(first, east, west)
	east.mine()
	east.sendChain(west)
	showDepth(first, east, west)

	fmt.Println("\n2. The nodes are cut apart. Alice spends her other coin twice, once on each side.")
	loser, winner := alice.pay(rules, coins[1], bob, 15*chain.CRN), alice.pay(rules, coins[1], carol, 15*chain.CRN)
	showAll := func() {
		showDepth(first, east, west)
		showDepth(loser, east, west)
		showDepth(winner, east, west)
	}
	east.receivePayment(loser.Bytes())
	west.receivePayment(winner.Bytes())
	east.mine()
	west.mine()
	west.mine()
	fmt.Println("   Each node's branch contains one of the two payments, and so excludes the other.")
	showAll()

	fmt.Printf("\n3. The cut heals. The branch with more work wins, so east undoes its block, and %s loses %s.\n", loser.payee, loser.amount)
	east.sendChain(west)
	west.sendChain(east)
	showAll()

	fmt.Println("\n4. East restarts, finds its chain on disk, and goes on.")
	east.close()
	east = openPeer("east", rules)
	east.mine()
	east.sendChain(west)
	showAll()
}

// A user has a private key. The public key is the address.
type user struct {
	name    string
	key     schnorr.PrivateKey
	address chain.Address
}

func newUser(name string) user {
	var secret [32]byte
	rand.Read(secret[:])
	key := must(schnorr.NewPrivateKey(secret))
	return user{name, key, key.Public()}
}

// A payment is a transaction, and the words that describe it.
type payment struct {
	*chain.Tx
	amount, payee string
}

// pay returns a signed payment. It uses up a whole coin, and creates two new ones: the amount, and the change. The
// rest is the miner's fee.
func (u user) pay(rules *chain.Params, coin chain.Coin, to user, amount chain.Amount) payment {
	const fee = chain.CRN / 100
	if amount >= coin.Value-fee {
		check(fmt.Errorf("a coin of %s does not cover %s, the fee and some change: pay less", inCRN(coin.Value), inCRN(amount)))
	}
	tx := &chain.Tx{
		Inputs:  []chain.Input{{Prev: coin.OutPoint, Value: coin.Value, Owner: u.address}},
		Outputs: []chain.Output{{Value: amount, To: to.address}, {Value: coin.Value - amount - fee, To: u.address}},
	}
	check(tx.Sign(rules.GenesisID(), map[chain.Address]schnorr.PrivateKey{u.address: u.key}))
	return payment{tx, inCRN(amount), to.name}
}

func inCRN(a chain.Amount) string {
	return strings.TrimSuffix(strings.TrimRight(a.String(), "0"), ".") + " CRN"
}

// newNetwork returns the rules of the network dev, with a new genesis block that creates the given coins.
func newNetwork(coins ...chain.Output) *chain.Params {
	const bits = 0x1f00ffff // short for the target 0000ffff00…00, which one hash in 65,537 meets
	genesis := chain.NewGenesis(uint32(now().Seconds()), bits, "tinychain", coins)
	findNonce(&genesis.Header)
	rules := chain.DevLike("tiny", genesis)
	rules.Maturity = 0 // new coins can be spent at once
	return must(chain.NewParams(rules))
}

// findNonce is the proof of work. It changes the nonce until the header's hash, the block's id, is at most the target.
func findNonce(h *chain.Header) {
	target, _ := h.Bits.Target()
	for !target.Met(h.ID()) {
		h.Nonce++
	}
}

// A peer is a node with its database.
type peer struct {
	name  string
	rules *chain.Params
	disk  *store.Badger // the blocks of all branches, and the unspent coins of the best one
	node  *node.Node    // chooses the best branch, and keeps the mempool
	miner user          // receives the rewards
}

func openPeer(name string, rules *chain.Params) *peer {
	disk := must(store.Open(store.Config{Dir: filepath.Join(dir, name), Params: rules}))
	return &peer{name, rules, disk, must(node.New(now(), node.Config{Params: rules, Store: disk})), newUser(name)}
}

func (p *peer) close() { check(p.disk.Close()) }

// receivePayment trusts nothing that it receives. CheckTx verifies the signature and the sums. The node then looks up
// the coin, and adds the payment to its mempool.
func (p *peer) receivePayment(raw []byte) {
	tx := must(chain.CheckTx(p.rules, must(chain.DecodeTx(raw))))
	check(must(p.node.Tx(now(), "a wallet", tx)).Why)
}

// mine extends the best branch by one block, with the payments of the mempool and a reward.
func (p *peer) mine() {
	b := must(p.node.Template(now(), p.miner.address))
	findNonce(&b.Header)
	fmt.Printf("   %s mines block %d: id %.12s…, nonce %d, payments %d, reward %v CRN\n",
		p.name, b.Coinbase.Height, b.ID(), b.Header.Nonce, len(b.Txs), b.Coinbase.Outputs[0].Value)
	p.receiveBlock(node.Self, b.Bytes())
}

// receiveBlock treats the peer's own blocks like any others. CheckBlock verifies the proof of work, and that the header
// commits to these payments. The node stores the block. If its branch now leads by half a block's work, the node
// checks the coins that it spends, and switches to it. When Block returns, all of that is on disk.
func (p *peer) receiveBlock(from node.Peer, raw []byte) {
	b := must(chain.DecodeBlock(raw))
	txs := must(chain.CheckTxs(p.rules, b.Txs))
	checked := must(chain.CheckBlock(p.rules, b.Header, b.Coinbase, txs))
	check(must(p.node.Block(now(), from, checked)).Why)
}

// sendChain sends the blocks of the best branch that the other peer lacks, oldest first.
func (p *peer) sendChain(to *peer) {
	for height := uint64(1); height <= p.node.Best().Height; height++ {
		id := must(p.disk.At(height))
		if _, known := to.node.Entry(id); known {
			continue
		}
		oldTip := to.node.Best().ID
		to.receiveBlock(node.Peer(p.name), must(p.disk.BodyBytes(id)))
		fmt.Printf("   %s receives block %d of %s, and %s\n", to.name, height, p.name, describe(must(to.node.Since(oldTip, 0))))
	}
}

func describe(m node.Move) string {
	switch {
	case len(m.Applied) == 0:
		return "keeps its own branch"
	case len(m.Undone) == 0:
		return "appends it"
	}
	return fmt.Sprintf("switches: it undoes %d and applies %d", len(m.Undone), len(m.Applied))
}

// depth returns how deep a payment is in the best branch: 1 in its last block, 2 in the one before, and 0 in none. It
// is converge.Off if the branch has spent the coin in another payment.
func (p *peer) depth(tx *chain.Tx) converge.Depth {
	where := converge.Where{Blocks: must(p.disk.TxBlocks(tx.ID()))}
	for _, spender := range must(p.disk.Spenders(tx.Inputs[0].Prev)) {
		if spender == tx.ID() {
			continue
		}
		for _, block := range must(p.disk.TxBlocks(spender)) {
			where.Conflicts = append(where.Conflicts, converge.Conflict{Block: block, By: spender})
		}
	}
	return converge.OfTx(p.node, p.node.Best().ID, where)
}

func showDepth(paid payment, peers ...*peer) {
	line := fmt.Sprintf("      %-16s", paid.amount+" to "+paid.payee)
	for _, p := range peers {
		state := "excluded"
		if d := p.depth(paid.Tx); d.N != converge.Off {
			state = fmt.Sprintf("depth %2v", d)
		}
		line += fmt.Sprintf("   %s: %s", p.name, state)
	}
	fmt.Println(line)
}

func now() chain.Time { return chain.Time(time.Now().UnixMilli()) }

// check and must end the program at the first error. A real node drops an invalid message instead, and goes on.
func check(err error) {
	if err != nil {
		os.RemoveAll(dir)
		fmt.Fprintln(os.Stderr, "tinychain:", err)
		os.Exit(1)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
