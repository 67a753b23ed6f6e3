package chain_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/test/testenv"
)

func expandsTo(t *testing.T, when string, got, want *chain.Announcement) {
	t.Helper()
	if got == nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
		t.Errorf("%s: got %+v, want %+v", when, got, want)
	}
}

func TestCompactBlockExpandsToOriginalTransactionIDs(t *testing.T) {
	_, b := samples()
	a := b.Announce()
	others := []chain.Hash{{1}, {2}, {3}}
	expandsTo(t, "with all transactions", a.Brief(5).Expand(slices.Concat(others, a.IDs)).Announcement(), a)
	for i, id := range a.IDs {
		x := a.Brief(5).Expand(slices.Delete(slices.Clone(a.IDs), i, i+1))
		if got, missing := x.Announcement(), x.Missing(); got != nil || !slices.Equal(missing, []uint32{uint32(i)}) {
			t.Errorf("without transaction %d: missing %v, %v", i, missing, got)
		}
		x.Search(slices.Concat(others, a.IDs))
		expandsTo(t, fmt.Sprintf("with transaction %d found later", i), x.Announcement(), a)
		x = a.Brief(5).Expand(slices.Delete(slices.Clone(a.IDs), i, i+1))
		x.Fill(uint32(i), id)
		expandsTo(t, fmt.Sprintf("with transaction %d filled in", i), x.Announcement(), a)
	}
	none := &chain.Announcement{Header: a.Header, Coinbase: a.Coinbase}
	if got := none.Brief(0).Expand(nil).Announcement(); got == nil || len(got.IDs) > 0 {
		t.Errorf("a block without payments: %+v", got)
	}
}

// Short ids that collide in one block do not collide in another.
func TestShortIDsAreSalted(t *testing.T) {
	_, b := samples()
	a := b.Announce()
	before := a.Brief(2).Short
	a.Header.Nonce++
	if after := a.Brief(2).Short; before[0] == after[0] || before[1] == after[1] {
		t.Errorf("%x and %x", before, after)
	}
}

// Short ids get longer as the number of transactions grows. Of works for every width.
func TestShortIDsGetLongerWithTransactionCount(t *testing.T) {
	a := crowded(2000)
	for held, width := range map[int]int{0: 3, 2000: 3, 4000: 3, 4500: 4, 1_000_000: 4, 2_000_000: 5, 1 << 40: 6} {
		b := a.Brief(held)
		if b.Width != width {
			t.Errorf("%d bytes each among %d transactions, want %d", b.Width, held, width)
		}
		if !b.Of(a) || b.Of(crowded(2001)) {
			t.Errorf("%d bytes each: Of does not recognise the block", b.Width)
		}
	}
}

// If several transactions match a short id, the merkle root decides. If
// there are too many combinations, the transactions count as missing.
func TestAmbiguousShortIDsAreResolvedByMerkleRoot(t *testing.T) {
	testenv.SkipIfShort(t)
	a := crowded(200)
	b := a.Brief(200)
	twins := collide(b, 5)
	for n := range 5 {
		x := b.Expand(slices.Concat(twins[:n], a.IDs))
		expandsTo(t, fmt.Sprintf("%d ambiguous short ids", n), x.Announcement(), a)
	}
	x := b.Expand(slices.Concat(a.IDs, twins))
	if got, missing := x.Announcement(), x.Missing(); got != nil || len(missing) != 1 {
		t.Errorf("5 ambiguous short ids: missing %v, %v", missing, got)
	}
	for _, at := range x.Missing() {
		x.Fill(at, a.IDs[at])
	}
	expandsTo(t, "with the last one filled in", x.Announcement(), a)
	rest := slices.DeleteFunc(slices.Clone(a.IDs), func(id chain.Hash) bool { return name(b, id) == name(b, twins[0]) })
	if got := b.Expand(append(rest, twins[0])).Announcement(); got == nil || slices.Equal(got.IDs, a.IDs) {
		t.Error("a single match was checked against the merkle root, or not accepted")
	}
}

// No two short ids of a compact block are equal, so the merkle root need not
// decide between transactions of the same block. If two would be equal, all short
// ids are made longer. CheckCompactBlock rejects a compact block with equal ones.
func TestShortIDsAreUniqueWithinCompactBlock(t *testing.T) {
	a := crowded(2000)
	for {
		short := map[uint64]bool{}
		for _, id := range a.IDs {
			short[name(&chain.CompactBlock{Header: a.Header}, id)] = true
		}
		if len(short) < len(a.IDs) {
			break
		}
		a.Header.Nonce++
	}
	b := a.Brief(2000)
	if names := slices.Compact(slices.Sorted(slices.Values(b.Short))); len(names) != len(a.IDs) || b.Width != 4 {
		t.Errorf("%d short ids of %d bytes for %d transactions", len(names), b.Width, len(a.IDs))
	}
	_, block := samples()
	forged := block.Announce().Brief(2)
	forged.Short[1] = forged.Short[0]
	if err := chain.CheckCompactBlock(chaintest.Easy(), forged); chain.KindOf(err) != chain.Malformed {
		t.Errorf("a repeated short id: %v", err)
	}
}

// The size limit for gossip admits the compact block of any valid block, and little more.
func TestLargestCompactBlockFitsGossipLimit(t *testing.T) {
	p := chain.Main()
	tx, _ := samples()
	tx.Inputs, tx.Outputs, tx.Memo = tx.Inputs[:1], tx.Outputs[:1], nil
	b := &chain.CompactBlock{
		Coinbase: &chain.Coinbase{Extra: make([]byte, 9_800)}, Width: 6,
		Short: make([]uint64, p.MaxBlock/len(tx.Bytes())),
	}
	if n, most := len(b.Bytes()), chain.LargestCompactBlock(p.MaxBlock); n > most || n < most-500 {
		t.Errorf("a brief has %d bytes, allowed are %d", n, most)
	}
}

// A compact block with more transactions than a block can hold is rejected, so that it cannot keep nodes busy.
func TestCompactBlockWithTooManyTransactionsIsRejected(t *testing.T) {
	p := chaintest.Easy()
	_, b := samples()
	brief := b.Announce().Brief(2)
	if err := chain.CheckCompactBlock(p, brief); err != nil {
		t.Errorf("a block's own: %v", err)
	}
	brief.Short = make([]uint64, p.MaxBlock/100)
	if err := chain.CheckCompactBlock(p, brief); !chain.KindOf(err).Everywhere() {
		t.Errorf("%d transactions in %d bytes: %v", len(brief.Short), p.MaxBlock, err)
	}
	brief.Header.Bits = 0
	if err := chain.CheckCompactBlock(p, brief); chain.KindOf(err) != chain.BadBits {
		t.Errorf("without work: %v", err)
	}
}

// crowded returns an announcement of a block with n made-up transactions.
func crowded(n int) *chain.Announcement {
	a := &chain.Announcement{Coinbase: &chain.Coinbase{Extra: make([]byte, 60)}}
	leaves := []chain.Hash{a.Coinbase.ID()}
	for i := range n {
		leaves = append(leaves, chain.SumHash(binary.LittleEndian.AppendUint64(nil, uint64(i))))
	}
	a.IDs = leaves[1:]
	a.Header.Root, _ = chain.MerkleRoot(leaves)
	return a
}

// collide finds n made-up transactions whose short ids are each equal to a different one of the block.
func collide(b *chain.CompactBlock, n int) (twins []chain.Hash) {
	free := map[uint64]bool{}
	for _, short := range b.Short {
		free[short] = true
	}
	for i := uint64(1 << 32); len(twins) < n; i++ {
		id := chain.SumHash(binary.LittleEndian.AppendUint64(nil, i))
		if short := name(b, id); free[short] {
			free[short] = false
			twins = append(twins, id)
		}
	}
	return twins
}

// name returns the first three bytes of the hash of the block's id and a transaction's id.
func name(b *chain.CompactBlock, id chain.Hash) uint64 {
	block := b.Header.ID()
	sum := sha256.Sum256(slices.Concat(block[:], id[:]))
	return uint64(sum[0]) | uint64(sum[1])<<8 | uint64(sum[2])<<16
}
