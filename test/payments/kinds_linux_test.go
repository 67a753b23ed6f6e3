package payments

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"testing"

	"github.com/btcsuite/btcd/address/v2"
	"github.com/btcsuite/btcd/btcec/v2"
	bip340 "github.com/btcsuite/btcd/btcec/v2/schnorr"
	"github.com/btcsuite/btcd/chaincfg/v2"
	"github.com/btcsuite/btcd/wire/v2"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/test/testproc"
	"cairn/wallet"
)

// kind contains what differs between Cairn and btcd.
type kind interface {
	args(dir, rpc, p2p string) []string

	// fund mines a coin for each of count payments, and returns the payments. Each has one input, two outputs and its
	// own key.
	fund(n *node, count int) []payment
}

// payment is a signed transaction in hex, and a copy with a forged signature.
type payment struct{ valid, forged string }

// splitSize is the number of coins that one transaction creates for the payments.
const splitSize = 1000

func secret(i int) [32]byte { return sha256.Sum256(fmt.Append(nil, "payment ", i)) }

// cairn runs on regtest.
type cairn struct{}

func (cairn) args(dir, rpc, p2p string) []string {
	return []string{
		"node", "--network", "regtest", "--data-dir", dir + "/data", "--rpc", "127.0.0.1:" + rpc, "--listen", "/ip4/127.0.0.1/tcp/" + p2p,
		"--discover", "none", "--rpc-user", user, "--rpc-password", password,
	}
}

func (cairn) fund(n *node, count int) (all []payment) {
	const part = chain.CRN / 10
	p, rich := chain.Regtest(), wallet.Prefunded()[0]
	keys := map[chain.Address]schnorr.PrivateKey{rich.Public(): rich}
	spend := func(in chain.Input, outs ...chain.Output) *chain.Tx {
		tx := &chain.Tx{Inputs: []chain.Input{in}, Outputs: outs}
		must(n.T, tx.Sign(p.GenesisID(), keys))
		return tx
	}
	first := p.Genesis.Coinbase.Outputs[0]
	coin := chain.Input{Prev: chain.OutPoint{Tx: p.Genesis.Coinbase.ID()}, Value: first.Value, Owner: first.To}
	for len(all) < count {
		var outs []chain.Output
		for i := range splitSize {
			key, err := schnorr.NewPrivateKey(secret(len(all) + i))
			must(n.T, err)
			to := chain.Address(key.Public())
			keys[to], outs = key.Unchecked(), append(outs, chain.Output{Value: part, To: to})
		}
		change := chain.Output{Value: coin.Value - (splitSize+1)*part, To: coin.Owner}
		split := spend(coin, append(outs, change)...)
		id := split.ID()
		coin.Prev, coin.Value = chain.OutPoint{Tx: id, Index: splitSize}, change.Value
		testproc.Ask[string](n, "sendrawtransaction", hex.EncodeToString(split.Bytes()))
		testproc.Ask[[]string](n, "generatetoaddress", 1, p.FormatAddress(coin.Owner))
		for i, o := range outs {
			tx := spend(chain.Input{Prev: chain.OutPoint{Tx: id, Index: uint32(i)}, Value: part, Owner: o.To},
				chain.Output{Value: part / 4, To: outs[(i+1)%splitSize].To}, chain.Output{Value: part - part/4 - 1000, To: o.To})
			valid := hex.EncodeToString(tx.Bytes())
			tx.Inputs[0].Sig[63] ^= 1
			all = append(all, payment{valid, hex.EncodeToString(tx.Bytes())})
		}
	}
	return all
}

// btcd runs on simnet. Its payments are Taproot key spends, whose signatures are of the same kind as Cairn's.
type btcd struct {
	regtest bool // use that network instead, because simnet's difficulty rises after each 2,016 blocks
}

// minerKey is the number of the key that receives btcd's block rewards.
const minerKey = -1

func taproot(i int) (key *btcec.PrivateKey, script []byte) {
	s := secret(i)
	key, pub := btcec.PrivKeyFromBytes(s[:])
	return key, append([]byte{0x51, 32}, bip340.SerializePubKey(pub)...)
}

func (b btcd) args(dir, rpc, p2p string) []string {
	network, params := "--simnet", &chaincfg.SimNetParams
	if b.regtest {
		network, params = "--regtest", &chaincfg.RegressionNetParams
	}
	_, script := taproot(minerKey)
	miner, _ := address.NewAddressTaproot(script[2:], params) // fails only for another length
	return []string{
		network, "--notls", "--nodnsseed", "--datadir", dir + "/data", "--logdir", dir + "/log",
		"--rpclisten", "127.0.0.1:" + rpc, "--listen", "127.0.0.1:" + p2p, "--rpcuser", user, "--rpcpass", password,
		"--miningaddr", miner.String(), "--rpcmaxclients", "100", "--trickleinterval", "100ms",
	}
}

func (btcd) fund(n *node, count int) (all []payment) {
	const part = 4_000_000
	ids := testproc.Ask[[]string](n, "generate", 400) // activates SegWit and Taproot
	rich, _ := taproot(minerKey)
	for ; len(all) < count; ids = ids[1:] {
		raw, err := hex.DecodeString(testproc.Ask[string](n, "getblock", ids[0], 0))
		must(n.T, err)
		var block wire.MsgBlock
		must(n.T, block.Deserialize(bytes.NewReader(raw)))
		reward := block.Transactions[0]
		var keys []*btcec.PrivateKey
		var outs []*wire.TxOut
		for i := range splitSize {
			key, script := taproot(len(all) + i)
			keys, outs = append(keys, key), append(outs, wire.NewTxOut(part, script))
		}
		change := wire.NewTxOut(reward.TxOut[0].Value-splitSize*part-100_000, reward.TxOut[0].PkScript)
		split := keySpend(n.T, wire.OutPoint{Hash: reward.TxHash()}, reward.TxOut[0], rich, append(outs, change)...)
		id := split.TxHash()
		testproc.Ask[string](n, "sendrawtransaction", hexOf(n.T, split))
		testproc.Ask[[]string](n, "generate", 1)
		for i, o := range outs {
			tx := keySpend(n.T, wire.OutPoint{Hash: id, Index: uint32(i)}, o, keys[i],
				wire.NewTxOut(part/4, outs[(i+1)%splitSize].PkScript), wire.NewTxOut(part-part/4-1000, o.PkScript))
			valid := hexOf(n.T, tx)
			tx.TxIn[0].Witness[0][63] ^= 1
			all = append(all, payment{valid, hexOf(n.T, tx)})
		}
	}
	return all
}

// keySpend signs a transaction with one input, as BIP341 specifies for SIGHASH_DEFAULT.
func keySpend(t testing.TB, prev wire.OutPoint, coin *wire.TxOut, key *btcec.PrivateKey, outs ...*wire.TxOut) *wire.MsgTx {
	tx := &wire.MsgTx{Version: 2, TxIn: []*wire.TxIn{wire.NewTxIn(&prev, nil, nil)}, TxOut: outs}
	var outputs bytes.Buffer
	for _, o := range outs {
		must(t, wire.WriteTxOut(&outputs, 0, 2, o))
	}
	le, tag := binary.LittleEndian, sha256.Sum256([]byte("TapSighash"))
	message := append(append(tag[:], tag[:]...), 0, 0, 2, 0, 0, 0, 0, 0, 0, 0) // epoch, hash type, version, lock time
	for _, field := range [][]byte{
		le.AppendUint32(prev.Hash[:], prev.Index), le.AppendUint64(nil, uint64(coin.Value)),
		append([]byte{byte(len(coin.PkScript))}, coin.PkScript...), le.AppendUint32(nil, tx.TxIn[0].Sequence), outputs.Bytes(),
	} {
		sum := sha256.Sum256(field)
		message = append(message, sum[:]...)
	}
	digest := sha256.Sum256(append(message, 0, 0, 0, 0, 0)) // spend type, index of the input
	sig, err := bip340.Sign(key, digest[:], bip340.FastSign())
	must(t, err)
	tx.TxIn[0].Witness = wire.TxWitness{sig.Serialize()}
	return tx
}

func hexOf(t testing.TB, tx *wire.MsgTx) string {
	var raw bytes.Buffer
	must(t, tx.Serialize(&raw))
	return hex.EncodeToString(raw.Bytes())
}
