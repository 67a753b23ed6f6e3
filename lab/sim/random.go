package sim

import (
	"encoding/binary"
	"hash/fnv"
	"math/bits"
	"math/rand/v2"
)

// stream returns a random number generator for one purpose. Its seed is a hash of the arguments, so that generators
// with similar arguments are independent of each other.
func stream(seed uint64, purpose string, number int) *rand.Rand {
	h := fnv.New128a() // writing to a hash never fails
	h.Write(binary.LittleEndian.AppendUint64(nil, seed))
	h.Write(binary.LittleEndian.AppendUint64(nil, uint64(number)))
	h.Write([]byte(purpose))
	sum := h.Sum(nil)
	return rand.New(rand.NewPCG(binary.LittleEndian.Uint64(sum), binary.LittleEndian.Uint64(sum[8:])))
}

// draws is a counter-based random number generator. Its numbers depend only on the arguments of reseedForMessage,
// and not on how many numbers were drawn for other messages. So the delay and loss of a message do not change if
// the simulator omits other messages.
type draws struct{ state uint64 }

// reseedForMessage restarts the generator for one message. The parameter seed is that of the network, way identifies a
// direction of a link, and number is different for each message of a flow in this direction.
func (d *draws) reseedForMessage(seed, way uint64, f flow, number uint64) {
	d.state = mix(mix(seed+way*weyl)+uint64(f)) + number*weyl
	d.state = mix(d.state)
}

// Uint64 returns the next random number, as the generator SplitMix64 does (Steele, Lea and Flood 2014).
func (d *draws) Uint64() uint64 {
	d.state += weyl
	return mix(d.state)
}

// weyl is the odd number closest to 2⁶⁴ divided by the golden ratio.
const weyl = 0x9e3779b97f4a7c15

func mix(z uint64) uint64 {
	z = (z ^ z>>30) * 0xbf58476d1ce4e5b9
	z = (z ^ z>>27) * 0x94d049bb133111eb
	return z ^ z>>31
}

// below returns a random number from 0 to n−1.
func below(r rand.Source, n int64) int64 {
	high, _ := bits.Mul64(r.Uint64(), uint64(n))
	return int64(high)
}

// one is the number 1 as a fixed-point number with 32 fractional bits, the format of all functions in this file.
const one = 1 << 32

// ln2 is the natural logarithm of 2, as a fixed-point number.
const ln2 = 2977044472

// exponential returns a random number with an exponential distribution and the given mean. It computes −mean · ln(u)
// for a uniform u in (0, 1). The number of leading zeros of one random word determines the exponent of u, and a
// second random word determines the fraction.
func exponential(r rand.Source, mean int64) int64 {
	var halvings uint64
	word := r.Uint64()
	for word == 0 { // happens with a probability of 2⁻⁶⁴
		halvings += 64
		word = r.Uint64()
	}
	zeros := uint64(bits.LeadingZeros64(word))
	halvings += zeros + 1
	fraction := r.Uint64() >> 32 // u = 2^−halvings · (1 + fraction)
	return scale(mean, halvings*ln2-log1p(fraction))
}

// scale multiplies n by a fixed-point number.
func scale(n int64, by uint64) int64 {
	high, low := bits.Mul64(uint64(n), by)
	return int64(high<<32 | low>>32)
}

// log1p returns ln(1 + x) for x in [0, 1), by linear interpolation in a table.
func log1p(x uint64) uint64 { return between(logTable[:], x) }

// exp2 returns 2^x for x in [0, 1).
func exp2(x uint64) uint64 { return between(expTable[:], x) }

func between(table []uint64, x uint64) uint64 {
	const steps = 32 - tableBits
	i, rest := x>>steps, x&(1<<steps-1)
	return table[i] + (table[i+1]-table[i])*rest>>steps
}

// normal returns a random number with a standard normal distribution, as a signed fixed-point number.
func normal(r rand.Source) int64 {
	word := r.Uint64()
	negative := word&1 == 1
	z := int64(between(normalTable[:], word>>32))
	if negative {
		return -z
	}
	return z
}

// lognormal returns a random number with a log-normal distribution: median · e^(spread·z), where z has a standard
// normal distribution. spread is in thousandths.
func lognormal(r rand.Source, median, spread int64) int64 {
	power := normal(r) / 1000 * spread // the exponent spread·z, as a fixed-point number
	shift := power / ln2
	rest := power % ln2
	if rest < 0 {
		rest += ln2
		shift--
	}
	fraction, _ := bits.Div64(uint64(rest)>>32, uint64(rest)<<32, ln2)
	value := scale(median, exp2(min(fraction, one-1)))
	if shift < 0 {
		return value >> -shift
	}
	return value << min(shift, 20)
}
