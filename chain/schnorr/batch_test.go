package schnorr

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/btcsuite/btcd/btcec/v2"

	"cairn/test/testenv"
)

func secret(i int) [32]byte { return sha256.Sum256(binary.BigEndian.AppendUint64(nil, uint64(i))) }

func signed(t testing.TB, n int) []Signed {
	t.Helper()
	all := make([]Signed, n)
	for i := range all {
		all[i] = signedWith(t, secret(i), sha256.Sum256([]byte{byte(i), byte(i >> 8)}), [32]byte{})
	}
	return all
}

// signedWith returns a valid signature.
func signedWith(t testing.TB, secret, digest, aux [32]byte) Signed {
	t.Helper()
	key, err := NewPrivateKey(secret)
	if err != nil {
		t.Fatal(err)
	}
	sig, err := key.Sign(digest, aux)
	if err != nil {
		t.Fatal(err)
	}
	return Signed{Key: key.Public(), Digest: digest, Sig: sig}
}

// agree checks that FirstFalse has the same result as verifying one by one.
func agree(t testing.TB, name string, all []Signed) {
	t.Helper()
	if got, want := FirstFalse(all), firstOneByOne(all, 0); got != want {
		t.Errorf("%s: of %d signatures, the first invalid one is %d, want %d", name, len(all), got, want)
	}
}

func TestValidBatchesOfAnySizeVerify(t *testing.T) {
	all := signed(t, 400)
	for _, n := range []int{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 15, 16, 17, 31, 64, 100, 257, 400} {
		if i := FirstFalse(all[:n]); i != -1 {
			t.Errorf("of %d valid signatures, number %d is rejected", n, i)
		}
	}
	for n := 1; n <= fewest; n++ {
		if !batch(all[:n]) {
			t.Errorf("a batch of %d fails", n)
		}
	}
}

func TestBatchVerificationMatchesBIP340Vectors(t *testing.T) {
	const among = 20
	good := signed(t, among)
	var every []Signed
	for _, v := range vectors(t) {
		if len(v.message) != 32 {
			continue
		}
		s := Signed{Key: v.key, Digest: [32]byte(v.message), Sig: v.sig}
		every = append(every, s)
		want := -1
		if !v.valid {
			want = 7
		}
		if got := FirstFalse(slices.Insert(slices.Clone(good), 7, s)); got != want {
			t.Errorf("vector %s at 7: the first false is at %d, want %d (%s)", v.index, got, want, v.comment)
		}
	}
	if len(every) != 15 {
		t.Errorf("tried %d vectors, want 15", len(every))
	}
	agree(t, "all vectors", every)
}

// bends make a signature with key d invalid, each in the way that its name says.
var bends = map[string]func(s *Signed, d *btcec.ModNScalar){
	"s + 1":                   func(s *Signed, _ *btcec.ModNScalar) { shift(s, 1) },
	"s = 0":                   func(s *Signed, _ *btcec.ModNScalar) { clear(s.Sig[32:]) },
	"s negated":               func(s *Signed, _ *btcec.ModNScalar) { negate(&s.Sig) },
	"s = n":                   func(s *Signed, _ *btcec.ModNScalar) { order.FillBytes(s.Sig[32:]) },
	"s = 2^256-1":             func(s *Signed, _ *btcec.ModNScalar) { fill(s.Sig[32:]) },
	"r = 0":                   func(s *Signed, _ *btcec.ModNScalar) { clear(s.Sig[:32]) },
	"r = p":                   func(s *Signed, _ *btcec.ModNScalar) { btcec.S256().P.FillBytes(s.Sig[:32]) },
	"r = 5, no point's":       func(s *Signed, _ *btcec.ModNScalar) { clear(s.Sig[:32]); s.Sig[31] = 5 },
	"r of another point":      func(s *Signed, _ *btcec.ModNScalar) { clear(s.Sig[:32]); s.Sig[31] = 1 },
	"key = 5, no point's":     func(s *Signed, _ *btcec.ModNScalar) { s.Key = [32]byte{31: 5} },
	"key = p":                 func(s *Signed, _ *btcec.ModNScalar) { btcec.S256().P.FillBytes(s.Key[:]) },
	"key = 2^256-1":           func(s *Signed, _ *btcec.ModNScalar) { fill(s.Key[:]) },
	"another key":             func(s *Signed, _ *btcec.ModNScalar) { s.Key = [32]byte{31: 1} },
	"another digest":          func(s *Signed, _ *btcec.ModNScalar) { s.Digest[0]++ },
	"R with an odd y":         func(s *Signed, d *btcec.ModNScalar) { sign(s, d, true) },
	"R at infinity":           atInfinity,
	"everything 0":            func(s *Signed, _ *btcec.ModNScalar) { *s = Signed{} },
	"a signature of the negd": func(s *Signed, d *btcec.ModNScalar) { neg := *d; sign(s, neg.Negate(), false) },
}

// shift adds n to s.
func shift(s *Signed, n int32) { addToS(s, smallScalar(int(n))) }

func addToS(s *Signed, n *btcec.ModNScalar) {
	var k btcec.ModNScalar
	k.SetByteSlice(s.Sig[32:])
	k.Add(n).PutBytesUnchecked(s.Sig[32:])
}

// smallScalar returns n modulo the group order.
func smallScalar(n int) *btcec.ModNScalar {
	k := new(btcec.ModNScalar).SetInt(uint32(max(n, -n)))
	if n < 0 {
		k.Negate()
	}
	return k
}

// sign makes a signature whose R has an odd or even y.
func sign(s *Signed, d *btcec.ModNScalar, odd bool) { signWithNonce(s, d, *smallScalar(123456), odd) }

// signWithNonce makes a signature whose R is k·G or −k·G, whichever has an odd or even y.
func signWithNonce(s *Signed, d *btcec.ModNScalar, k btcec.ModNScalar, odd bool) {
	r := multiple(&k)
	if r.Y.IsOdd() != odd {
		k.Negate()
	}
	copy(s.Sig[:32], r.X.Bytes()[:])
	complete(s, d, &k)
}

// atInfinity makes a signature with s·G = e·P, so that R is the point at infinity.
func atInfinity(s *Signed, d *btcec.ModNScalar) { complete(s, d, new(btcec.ModNScalar)) }

// complete sets s = k + e·d.
func complete(s *Signed, d, k *btcec.ModNScalar) {
	e := challenge(s)
	var n btcec.ModNScalar
	n.SetBytes(&e)
	n.Mul(d).Add(k).PutBytesUnchecked(s.Sig[32:])
}

func multiple(k *btcec.ModNScalar) (p btcec.JacobianPoint) {
	btcec.ScalarBaseMultNonConst(k, &p)
	p.ToAffine()
	return p
}

// private returns the secret key i, negated if its point has an odd y.
func private(i int) *btcec.ModNScalar {
	var d btcec.ModNScalar
	b := secret(i)
	d.SetBytes(&b)
	if p := multiple(&d); p.Y.IsOdd() {
		d.Negate()
	}
	return &d
}

func TestSignerHelperMakesValidSignatures(t *testing.T) {
	s := signed(t, 1)[0]
	sign(&s, private(0), false)
	if !s.verify() {
		t.Error("sign makes an invalid signature, so the other tests may pass for the wrong reason")
	}
}

func TestBatchIdentifiesInvalidSignature(t *testing.T) {
	n := 130
	if testing.Short() {
		n = fewest + 2
	}
	good := signed(t, n)
	for name, bend := range bends {
		for _, at := range []int{0, n/2 - 1, n - 1} {
			all := slices.Clone(good)
			bend(&all[at], private(at))
			if all[at] == good[at] || all[at].verify() {
				t.Fatalf("%s: verifies", name)
			}
			if got := FirstFalse(all); got != at {
				t.Errorf("%s at %d: the first false is %d", name, at, got)
			}
			if batch(all) || batch(all[at:at+1]) {
				t.Errorf("%s at %d: the batch accepts it", name, at)
			}
		}
	}
}

func TestBatchAcceptsSignaturesWithSpecialNonces(t *testing.T) {
	all := signed(t, fewest+2)
	for name, k := range map[string]*btcec.ModNScalar{
		"R = ±G":                              smallScalar(1),
		"R = ±G/2, whose x has only 166 bits": smallScalar(2).InverseNonConst(),
		"R = P":                               private(0),
	} {
		signWithNonce(&all[0], private(0), *k, false)
		if !all[0].verify() || !batch(all) || !batch(all[:1]) {
			t.Errorf("%s: a valid signature is rejected", name)
		}
	}
}

// A batch that reduced these numbers would accept a second encoding of a signature. No such signature can be made at
// will, so this test calls read directly. 1 is the x coordinate of a point, and 5 is not.
func TestReadRejectsValuesOutOfRange(t *testing.T) {
	p, one, five := btcec.S256().P, big.NewInt(1), big.NewInt(5)
	for _, c := range []struct {
		name      string
		key, r, s *big.Int
		want      bool
	}{
		{"s = n - 1", one, one, plus(order, -1), true},
		{"s = n", one, one, order, false},
		{"s = n + 1", one, one, plus(order, 1), false},
		{"r = p + 1", one, plus(p, 1), one, false},
		{"r = 5", one, five, one, false},
		{"key = p + 1", plus(p, 1), one, one, false},
		{"key = 5", five, one, one, false},
	} {
		var s Signed
		c.key.FillBytes(s.Key[:])
		c.r.FillBytes(s.Sig[:32])
		c.s.FillBytes(s.Sig[32:])
		if _, ok := read(&s); ok != c.want {
			t.Errorf("%s is read: %v", c.name, ok)
		}
	}
}

// Verify allocates, so the allocations show how often it runs.
func TestFirstFalseVerifiesFewSignaturesOnlyOnce(t *testing.T) {
	for n := 1; n <= fewest; n++ {
		all, first := signed(t, n), -1
		shift(&all[n-1], 1)
		once := testing.AllocsPerRun(3, func() { firstOneByOne(all, 0) })
		got := testing.AllocsPerRun(3, func() { first = FirstFalse(all) })
		if first != n-1 || got >= 1.5*once {
			t.Errorf("%d signatures: the first false is %d, after %v allocations; one pass needs %v", n, first, got, once)
		}
	}
}

func TestLargeBatchIdentifiesInvalidSignature(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	all := signed(t, 3000)
	if i := FirstFalse(all); i != -1 {
		t.Fatalf("%d is false", i)
	}
	shift(&all[2718], 1)
	if i := FirstFalse(all); i != 2718 {
		t.Errorf("the first false is %d, want 2718", i)
	}
}

// If the coefficients were predictable, errors could be chosen to cancel each other.
func TestBatchRejectsErrorsThatCancelOut(t *testing.T) {
	testenv.SkipIfShort(t)
	good := signed(t, 40)
	for i := range 39 {
		pair := slices.Clone(good)
		shift(&pair[i], 1)
		shift(&pair[i+1], -1)
		if got := FirstFalse(pair); got != i {
			t.Errorf("a pair at %d: the first false is %d", i, got)
		}
	}
	three := slices.Clone(good)
	shift(&three[3], 1)
	shift(&three[9], 1)
	shift(&three[30], -2)
	agree(t, "three errors", three)

	// These errors would cancel with the coefficients of the valid batch.
	foreseen, a := slices.Clone(good), coefficients(good)
	addToS(&foreseen[7], &a[8].scalar)
	addToS(&foreseen[8], a[7].scalar.Negate())
	if got := FirstFalse(foreseen); got != 7 {
		t.Errorf("a pair made for known coefficients: the first false is %d", got)
	}
}

// Equal points end up in the same bucket and are doubled there; opposite points cancel.
func TestBatchVerificationHandlesRepeatedSignatures(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	some := signed(t, 3)
	for _, n := range []int{4, 50, 700} {
		var all []Signed
		for i := range n {
			all = append(all, some[i%len(some)])
		}
		agree(t, "three over and over", all)
		agree(t, "one over and over", slices.Repeat(some[:1], n))
		shift(&all[n/2], 1)
		agree(t, "and one of them bad", all)
	}
	all := signed(t, 60)
	for i := range all { // one key, many messages
		all[i].Key = all[0].Key
		sign(&all[i], private(0), false)
		agree(t, "one key", all[:i+1])
	}
}

func TestBatchCoefficientsDependOnContents(t *testing.T) {
	all := signed(t, 5)
	a, again := coefficients(all), coefficients(slices.Clone(all))
	if !slices.Equal(a, again) {
		t.Error("the same batch has other coefficients")
	}
	for _, bend := range []func(*Signed){
		func(s *Signed) { s.Key[0]++ }, func(s *Signed) { s.Digest[31]++ }, func(s *Signed) { s.Sig[63]++ },
	} {
		other := slices.Clone(all)
		bend(&other[4])
		for i, c := range coefficients(other)[1:] {
			if c == a[i+1] {
				t.Errorf("coefficient %d does not depend on the last signature", i+1)
			}
		}
	}
	for i, c := range a[1:] {
		if c.half.hi == 0 || c.half.negative {
			t.Errorf("coefficient %d has no 128 bits: %+v", i+1, c.half)
		}
	}
}

func FuzzFirstFalse(f *testing.F) {
	f.Add([]byte{3, 1, 4, 1, 5, 9, 2, 6}, uint8(9))
	f.Add([]byte{}, uint8(4))
	f.Add([]byte{200, 17, 1, 200, 17, 1}, uint8(60))
	good := signed(f, 64)
	names := slices.Sorted(maps.Keys(bends))
	f.Fuzz(func(t *testing.T, script []byte, n uint8) {
		all := slices.Clone(good[:n%64])
		for ; len(script) > 2 && len(all) > 0; script = script[3:] {
			at := int(script[0]) % len(all)
			switch how := int(script[1]); {
			case how < len(names):
				bends[names[how]](&all[at], private(at))
			case how < 64:
				all[at] = all[int(script[2])%len(all)]
			case how < 128:
				all[at].Sig[how-64] ^= script[2]
			case how < 160:
				all[at].Key[how-128] ^= script[2]
			default:
				shift(&all[at], int32(int8(script[2])))
			}
		}
		agree(t, fmt.Sprint(n), all)
	})
}

func TestBatchAndSingleVerificationAgreeOnCorruptSignatures(t *testing.T) {
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 0))
	good := signed(t, 64)
	for range 40 {
		all := slices.Clone(good[:1+r.IntN(64)])
		for range r.IntN(3) {
			all[r.IntN(len(all))].Sig[r.IntN(64)] ^= byte(r.Uint32())
		}
		agree(t, fmt.Sprintf("seed %d", seed), all)
	}
}

// BenchmarkFirstFalse measures a batch and the library's Verify
// in turns, so that other load on the machine affects both.
//
// On an Intel Ice Lake at 3.3 GHz, Verify takes 290 µs, and a batch about 80 µs for each signature.
func BenchmarkFirstFalse(b *testing.B) {
	all := signed(b, 2000)
	for _, n := range []int{1, 4, 16, 100, 400, 2000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			var batched, single time.Duration
			for range b.N {
				start := time.Now()
				if FirstFalse(all[:n]) != -1 {
					b.Fatal("a true signature is false")
				}
				middle := time.Now()
				if firstOneByOne(all[:n], 0) != -1 {
					b.Fatal("a true signature is false")
				}
				batched += middle.Sub(start)
				single += time.Since(middle)
			}
			b.ReportMetric(float64(batched.Nanoseconds())/float64(b.N*n), "ns/signature")
			b.ReportMetric(float64(single)/float64(batched), "times-Verify")
		})
	}
}

// A batch with one bad signature costs the verifier an extra search.
func BenchmarkFirstFalseOfABadBatch(b *testing.B) {
	all := signed(b, 2000)
	shift(&all[1999], 1)
	var bad, good time.Duration
	for range b.N {
		start := time.Now()
		if FirstFalse(all) != 1999 {
			b.Fatal("the bad one was not found")
		}
		middle := time.Now()
		VerifyBatch(all[:1999])
		bad += middle.Sub(start)
		good += time.Since(middle)
	}
	b.ReportMetric(float64(bad)/float64(good), "times-a-good-batch")
}
