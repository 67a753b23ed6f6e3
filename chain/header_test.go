package chain_test

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
	"testing"

	"github.com/btcsuite/btcd/wire/v2"
	"pgregory.net/rapid"

	"cairn/chain"
	"cairn/test/testfile"
)

// mainChain holds the Bitcoin blocks of the published file bitcoin.txt.
type mainChain struct {
	headers    map[int]chain.Header
	raw        map[int]string
	ids        map[int]string
	txs        map[int][]chain.Hash
	work       map[int]string
	difficulty map[int]string
}

func bitcoin(t *testing.T) mainChain {
	t.Helper()
	m := mainChain{
		map[int]chain.Header{},
		map[int]string{},
		map[int]string{},
		map[int][]chain.Hash{},
		map[int]string{},
		map[int]string{},
	}
	for _, line := range testfile.Lines(t, testfile.Published(t, "bitcoin.txt")) {
		c := strings.Fields(line)
		height, err := strconv.Atoi(c[1])
		if err != nil {
			t.Fatal(err)
		}
		switch c[0] {
		case "header":
			h, err := chain.DecodeHeader(testfile.Hex(t, c[2]))
			if err != nil {
				t.Fatal(err)
			}
			m.headers[height], m.raw[height], m.ids[height] = h, c[2], c[3]
		case "tx":
			id := chain.SumHash(testfile.Hex(t, c[3]))
			if id.String() != c[2] {
				t.Errorf("transaction %s hashes to %v", c[2], id)
			}
			m.txs[height] = append(m.txs[height], id)
		case "work":
			m.work[height] = c[2]
		case "difficulty":
			m.difficulty[height] = c[2]
		}
	}
	return m
}

func TestBitcoinHeadersHashToKnownIDsAndMeetTargets(t *testing.T) {
	data := bitcoin(t)
	if len(data.headers) != 14 {
		t.Fatalf("%d headers, want 14", len(data.headers))
	}
	for height, h := range data.headers {
		if got := h.ID().String(); got != data.ids[height] {
			t.Errorf("header %d hashes to %s, want %s", height, got, data.ids[height])
		}
		if got := hex.EncodeToString(h.Append(nil)); got != data.raw[height] {
			t.Errorf("header %d encodes as %s", height, got)
		}
		target, ok := h.Bits.Target()
		if !ok || !target.Met(h.ID()) || target.Bits() != h.Bits {
			t.Errorf("header %d does not meet its target %v", height, target)
		}
		h.Nonce++
		if target.Met(h.ID()) {
			t.Errorf("header %d meets its target with another nonce", height)
		}
	}
	for height := 1; height <= 10; height++ {
		if h := data.headers[height]; h.Prev.String() != data.ids[height-1] {
			t.Errorf("header %d follows %v", height, h.Prev)
		}
	}
}

func TestHeaderEncodingAndIDMatchBtcd(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		raw := rapid.SliceOfN(rapid.Byte(), chain.HeaderSize, chain.HeaderSize).Draw(t, "header")
		var theirs wire.BlockHeader
		if err := theirs.Deserialize(bytes.NewReader(raw)); err != nil {
			t.Fatal(err)
		}
		want := chain.Header{
			Version: uint32(theirs.Version), Prev: chain.Hash(theirs.PrevBlock), Root: chain.Hash(theirs.MerkleRoot),
			Time: uint32(theirs.Timestamp.Unix()), Bits: chain.Bits(theirs.Bits), Nonce: theirs.Nonce,
		}
		if got, err := chain.DecodeHeader(raw); err != nil || got != want {
			t.Errorf("it decodes as %+v, %v; want %+v", got, err, want)
		}
		if got := want.Append(nil); !bytes.Equal(got, raw) {
			t.Errorf("it encodes as %x", got)
		}
		if got := want.ID().String(); got != theirs.BlockHash().String() {
			t.Errorf("it hashes to %s, want %v", got, theirs.BlockHash())
		}
	})
}

func TestWorkMatchesBitcoinsChainwork(t *testing.T) {
	data := bitcoin(t)
	var sum chain.Work
	for height := 0; height <= 10; height++ {
		sum = sum.Plus(data.headers[height].Bits.Work())
		if want, ok := data.work[height]; ok && sum.String() != want {
			t.Errorf("chainwork at %d is %v, want %s", height, sum, want)
		}
	}
	first := new(big.Float).SetInt(data.headers[0].Bits.Work().Big())
	for height, text := range data.difficulty {
		want := testfile.Float(t, text)
		work := new(big.Float).SetInt(data.headers[height].Bits.Work().Big())
		got, _ := new(big.Float).Quo(work, first).Float64()
		// Difficulty is a quotient of targets, work one of target + 1, so the two differ by 2⁻³².
		if math.Abs(got/want-1) > 1e-9 {
			t.Errorf("block %d weighs %v times the first, want %v", height, got, want)
		}
	}
}

// Numbers that are zero, negative or over 256 bits are not valid targets.
func TestCompactTargetEncodingHandlesEdgeCases(t *testing.T) {
	for _, c := range []struct {
		bits   chain.Bits
		target string // "" if the target is invalid
		back   chain.Bits
	}{
		// zero, also after the exponent has shifted all digits out
		{0x1e000000, "", 0},
		{0x007fffff, "", 0},
		{0x0100ffff, "", 0},
		{0x020000ff, "", 0},
		// the sign bit
		{0x1e800000, "", 0},
		{0x1e800001, "", 0},
		{0x03ffffff, "", 0},
		{0x01810000, "", 0},
		// short targets lose the last bytes of the mantissa
		{0x015ca1ab, "5c", 0x015c0000},
		{0x025ca1ab, "5ca1", 0x025ca100},
		{0x035ca1ab, "5ca1ab", 0x035ca1ab},
		{0x065ca1ab, "5ca1ab000000", 0x065ca1ab},
		// a leading zero stays only if the next byte would set the sign bit
		{0x06007fff, "7fff000000", 0x057fff00},
		{0x06008000, "8000000000", 0x06008000},
		{0x030000ca, "ca", 0x0200ca00},
		// the limit of 256 bits
		{0x207fffff, "7fffff" + strings.Repeat("0", 58), 0x207fffff},
		{0x2100ffff, "ffff" + strings.Repeat("0", 60), 0x2100ffff},
		{0x21010000, "", 0},
		{0x220000ff, "ff" + strings.Repeat("0", 62), 0x2100ff00},
		{0x22000100, "", 0},
		{0x23000001, "", 0},
	} {
		target, ok := c.bits.Target()
		if ok != (c.target != "") {
			t.Errorf("%v is a target: %v", c.bits, ok)
			continue
		}
		if want := fmt.Sprintf("%064s", c.target); ok && (target.String() != want || target.Bits() != c.back) {
			t.Errorf("%v is %v and back %v, want %s and %v", c.bits, target, target.Bits(), want, c.back)
		}
		if !ok && c.bits.Work().Cmp(chain.Work{}) != 0 {
			t.Errorf("%v is no target and weighs %v", c.bits, c.bits.Work())
		}
	}
}

// naiveTarget returns mantissa · 256^(exponent − 3), rounded toward zero. The mantissa's highest bit is its sign.
func naiveTarget(bits chain.Bits) *big.Int {
	n := big.NewInt(int64(bits & 0x7fffff))
	n.Lsh(n, 8*uint(bits>>24)).Rsh(n, 24)
	if bits&0x800000 != 0 {
		n.Neg(n)
	}
	return n
}

func TestCompactTargetMatchesDefinitionForEveryExponent(t *testing.T) {
	mantissas := []chain.Bits{0x5ca1ab, 0xdca1ab, 0xffffff}
	for bit := range 24 {
		mantissas = append(mantissas, 1<<bit-1, 1<<bit, 1<<bit+1)
	}
	for exponent := range chain.Bits(256) {
		for _, mantissa := range mantissas {
			bits := exponent<<24 | mantissa
			want := naiveTarget(bits)
			target, ok := bits.Target()
			if valid := want.Sign() > 0 && want.BitLen() <= 256; ok != valid {
				t.Fatalf("%v, which stands for %x, is a target: %v", bits, want, ok)
			}
			if !ok {
				continue
			}
			if target.String() != fmt.Sprintf("%064x", want) || naiveTarget(target.Bits()).Cmp(want) != 0 {
				t.Fatalf("%v is %v and back %v, want %x", bits, target, target.Bits(), want)
			}
		}
	}
}

// The expected values follow the definition, in big integers.
func TestWorkIsTheExpectedNumberOfHashes(t *testing.T) {
	all := new(big.Int).Lsh(big.NewInt(1), 256)
	for size := chain.Bits(1); size <= 0x22; size++ {
		for _, mantissa := range []chain.Bits{1, 0x7f, 0x80, 0xffff, 0x8000, 0x123456, 0x7fffff} {
			bits := size<<24 | mantissa
			target, ok := bits.Target()
			if !ok {
				continue
			}
			raw := target.Bytes()
			n := new(big.Int).SetBytes(raw[:])
			want := new(big.Int).Div(all, n.Add(n, big.NewInt(1)))
			if got := bits.Work().Big(); got.Cmp(want) != 0 {
				t.Errorf("%v weighs %v, want %v", bits, got, want)
			}
		}
	}
}

func TestTargetIsMetByEqualOrSmallerHash(t *testing.T) {
	target, _ := chain.Bits(0x03123456).Target()
	for id, want := range map[chain.Hash]bool{
		{0x56, 0x34, 0x12}:              true,
		{0x55, 0x34, 0x12}:              true,
		{0x57, 0x34, 0x12}:              false,
		{31: 1}:                         false,
		{}:                              true,
		{0x56, 0x34, 0x12, 8: 1}:        false,
		{0xff, 0xff, 0x11}:              true,
		{0, 0, 0, 0, 0, 0, 0, 0x80}:     false,
		{0, 0, 0x13}:                    false,
		{0: 0x56, 1: 0x34, 2: 0x12 - 1}: true,
	} {
		if target.Met(id) != want {
			t.Errorf("%v meets %v: %v", id, target, !want)
		}
	}
}

// LittleEndian has the byte order of block ids, so the target itself is the largest id that meets it.
func TestTargetLittleEndianHasByteOrderOfBlockIDs(t *testing.T) {
	target, _ := chain.Bits(0x1b04864c).Target()
	id := chain.Hash(target.LittleEndian())
	if id.String() != target.String() || !target.Met(id) {
		t.Errorf("%v, want %v", id, target)
	}
	for i := range id { // one more
		if id[i]++; id[i] != 0 {
			break
		}
	}
	if target.Met(id) {
		t.Errorf("%v meets %v", id, target)
	}
}

func TestWorkDoesNotOverflow(t *testing.T) {
	most := chain.WorkFromBytes([32]byte(testfile.Hex(t, strings.Repeat("ff", 32))))
	one, two := chain.NewWork(1), chain.NewWork(2)
	for name, c := range map[string]struct{ got, want chain.Work }{
		"1 + 1":    {one.Plus(one), two},
		"2 - 1":    {two.Minus(one), one},
		"1 - 2":    {one.Minus(two), chain.Work{}},
		"1 - 1":    {one.Minus(one), chain.Work{}},
		"2 × 3":    {two.Times(3), chain.NewWork(6)},
		"max + 1":  {most.Plus(one), most},
		"max × 2":  {most.Times(2), most},
		"max × 1":  {most.Times(1), most},
		"max × 0":  {most.Times(0), chain.Work{}},
		"2⁶⁴−1 +1": {chain.NewWork(1<<64 - 1).Plus(one), chain.WorkFromBytes([32]byte{23: 1})},
	} {
		if c.got.Cmp(c.want) != 0 {
			t.Errorf("%s is %v, want %v", name, c.got, c.want)
		}
	}
}

func TestBitsWorkAndHashRoundTripThroughText(t *testing.T) {
	var bits chain.Bits
	var work chain.Work
	for _, bad := range []string{"", "1e00fff", "1e00ffff0", "0x1e00ff", "1e00fffg"} {
		if bits.UnmarshalText([]byte(bad)) == nil {
			t.Errorf("bits %q are read", bad)
		}
	}
	for _, bad := range []string{"", "1", strings.Repeat("0", 63), strings.Repeat("0", 66), strings.Repeat("g", 64)} {
		if work.UnmarshalText([]byte(bad)) == nil {
			t.Errorf("work %q is read", bad)
		}
		if _, err := chain.ParseHash(bad); err == nil {
			t.Errorf("hash %q is read", bad)
		}
	}
	if err := bits.UnmarshalText([]byte("1d00ffff")); err != nil || bits != 0x1d00ffff {
		t.Errorf("1d00ffff reads as %v, %v", bits, err)
	}
	w := chain.Bits(0x1b04864c).Work()
	text, _ := w.MarshalText()
	if err := work.UnmarshalText(text); err != nil || work != w {
		t.Errorf("%s reads as %v, %v", text, work, err)
	}
	h := chain.SumHash(nil)
	var back chain.Hash
	text, _ = h.MarshalText()
	if err := back.UnmarshalText(text); err != nil || back != h || h.Short() != string(text[56:]) {
		t.Errorf("%s reads as %v, %v, short %s", text, back, err, h.Short())
	}
	for _, s := range []string{h.String(), "0x" + h.String(), "0X" + strings.ToUpper(h.String())} {
		if got, err := chain.ParseHash(s); err != nil || got != h {
			t.Errorf("%s reads as %v, %v", s, got, err)
		}
	}
}
