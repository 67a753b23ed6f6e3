package stratum

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"cairn/chain"
)

// A coinbase's Extra begins with the extra nonce, which has two parts: extranonce1 and extranonce2. These are their
// sizes in bytes.
const (
	sizeOfExtra1 = 4 // size of extranonce1, which the server chooses differently for each session
	sizeOfExtra2 = 4 // size of extranonce2, which the miner chooses
)

// work is a block template prepared for miners. It is immutable.
type work struct {
	number uint64 // number of the template, which increases with each one
	block  *chain.Block
	branch []chain.Hash // merkle branch of the coinbase
	target chain.Target
	level  Level           // hardest level at which every block is also a share
	over   <-chan struct{} // closed when the best chain has changed
}

func newWork(number uint64, b *chain.Block, over <-chan struct{}) (*work, error) {
	if b == nil || b.Coinbase == nil || len(b.Coinbase.Extra) < sizeOfExtra1+sizeOfExtra2 {
		return nil, errors.New("template has no room for an extra nonce")
	}
	target, ok := b.Header.Bits.Target()
	if !ok {
		return nil, fmt.Errorf("template with invalid bits %v", b.Header.Bits)
	}
	return &work{
		number: number, block: b, branch: chain.MerkleBranch(b.Leaves(), 0),
		target: target, level: levelOf(target), over: over,
	}, nil
}

// stale reports whether the best chain has changed since the template was requested, even if no miner has been
// notified yet.
func (w *work) stale() bool {
	select {
	case <-w.over:
		return true
	default:
		return false
	}
}

// notifyFields returns the content of the mining.notify message for a miner with the given payout address.
func (w *work) notifyFields(pay chain.Address) notifyFields {
	cb := *w.block.Coinbase
	cb.Outputs = slices.Clone(cb.Outputs)
	if len(cb.Outputs) > 0 { // without a reward, the coinbase has no outputs
		cb.Outputs[0].To = pay
	}
	raw := cb.Bytes()
	cut := 1 + chain.VarintSize(cb.Height) + chain.VarintSize(uint64(len(cb.Extra)))
	h := w.block.Header
	return notifyFields{
		first: raw[:cut], last: raw[cut+sizeOfExtra1+sizeOfExtra2:], branch: w.branch,
		version: h.Version, prev: h.Prev, bits: h.Bits, time: h.Time,
	}
}

// notifyFields is the content of a mining.notify message: the fields of the header, and the encoded coinbase without
// the extra nonce.
type notifyFields struct {
	first, last []byte // encoded coinbase before and after the extra nonce
	branch      []chain.Hash
	version     uint32
	prev        chain.Hash
	bits        chain.Bits
	time        uint32
}

// share contains the parameters of a mining.submit request.
type share struct {
	extra2  [sizeOfExtra2]byte
	time    uint32
	nonce   uint32
	version uint32 // the whole version, including the bits that the miner changed
}

// coinbase returns the encoded coinbase, including the extra nonce of the share.
func (f *notifyFields) coinbase(extra1 [sizeOfExtra1]byte, s share) []byte {
	return slices.Concat(f.first, extra1[:], s.extra2[:], f.last)
}

// header returns the block header that the miner hashed for a share.
func (f *notifyFields) header(extra1 [sizeOfExtra1]byte, s share) chain.Header {
	leaf := chain.SumHash(f.coinbase(extra1, s))
	return chain.Header{
		Version: s.version, Prev: f.prev, Root: chain.MerkleFromBranch(leaf, 0, f.branch),
		Time: s.time, Bits: f.bits, Nonce: s.nonce,
	}
}

// params returns the parameters of a mining.notify message.
func (f *notifyFields) params(job string, clean bool) []any {
	branch := make([]string, len(f.branch))
	for i := range f.branch {
		branch[i] = hex.EncodeToString(f.branch[i][:])
	}
	return []any{
		job, swapped(f.prev), hex.EncodeToString(f.first), hex.EncodeToString(f.last), branch,
		word(f.version), f.bits.String(), word(f.time), clean,
	}
}

// swapped returns a hash in hex as mining.notify requires it: in internal byte order, but with the bytes of each
// 4-byte word reversed.
func swapped(h chain.Hash) string {
	for i := 0; i < len(h); i += 4 {
		slices.Reverse(h[i : i+4])
	}
	return hex.EncodeToString(h[:])
}

// word returns a number as eight hex digits, big-endian.
func word(n uint32) string { return fmt.Sprintf("%08x", n) }

// readWord parses eight hex digits.
func readWord(s string) (n uint32, ok bool) {
	var b [4]byte
	if len(s) != 8 {
		return 0, false
	}
	_, err := hex.Decode(b[:], []byte(s))
	return binary.BigEndian.Uint32(b[:]), err == nil
}

// job is work that was sent to a session, with the difficulty level of its shares.
type job struct {
	notifyFields
	id    string
	work  *work
	level Level
	limit [32]byte           // highest hash that is accepted as a share; see Level.targetWithSlack
	seen  map[share]struct{} // accepted shares, to reject duplicates
}

func newJob(id string, w *work, pay chain.Address, level Level) *job {
	return &job{notifyFields: w.notifyFields(pay), id: id, work: w, level: level, limit: level.targetWithSlack(), seen: map[share]struct{}{}}
}

// meetsShareTarget reports whether a header's id is low enough for a share.
func (j *job) meetsShareTarget(id chain.Hash) bool {
	slices.Reverse(id[:])
	return bytes.Compare(id[:], j.limit[:]) <= 0
}

// assembleBlock returns the complete block for a share that meets the block target.
func (j *job) assembleBlock(extra1 [sizeOfExtra1]byte, s share) (*chain.Block, error) {
	cb, err := chain.DecodeCoinbase(j.coinbase(extra1, s))
	if err != nil {
		return nil, err
	}
	return &chain.Block{Header: j.header(extra1, s), Coinbase: cb, Txs: j.work.block.Txs}, nil
}
