package sha256d

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"
)

// Kernel is one implementation of the search for nonces.
type Kernel struct {
	Name string

	// Available reports whether this processor can run Search.
	Available func() bool

	// Search tries n nonces, starting with first and continuing with 0 after the greatest. A nonce is a hit if the
	// last four bytes of the digest are at most those of the target, as little-endian numbers. Search appends exactly
	// these nonces to hits, in the order of the search. It need not compare further bytes, because only about one
	// nonce in 2³² is a false hit. n is at most 2³². Search must not modify job.
	Search func(job *Job, first uint32, n uint64, hits []uint32) []uint32

	// SearchFamily does the same as Search for every header of a family, in any order, and faster than separate
	// calls. It may be nil.
	SearchFamily func(family *Family, first uint32, n uint64, hits []Hit) []Hit
}

// known lists the kernels of this build in the order of their expected speed, fastest last. Files that are built for
// only one type of processor append their kernels in init.
var known = []Kernel{portable, stdlib}

func everywhere() bool { return true }

// tried returns the ranking of the kernels. Its first call tests and measures them.
var tried = sync.OnceValue(func() (r ranking) {
	right, wrong := qualify(known)
	r.rejected = wrong
	r.alone = rank(right, measure(right, alone))
	r.together = rank(right, measure(right, together))
	return r
})

// ranking contains the kernels that passed the self-test, fastest last. They are ranked twice: by their speed on one
// header, and by their speed on families.
type ranking struct {
	alone, together []Kernel
	rejected        []error
}

// Kernels returns the kernels that this machine can run and that passed their self-test, in the order of their
// measured speed, fastest last.
func Kernels() []Kernel { return slices.Clone(tried().alone) }

// Rejected returns one error for each kernel that this machine can run but that failed its self-test.
func Rejected() []error { return slices.Clone(tried().rejected) }

// Best returns the fastest of Kernels. It panics if there is none, because then this machine cannot compute correct
// hashes.
func Best() Kernel { return tried().fastest(1) }

// fastest returns the fastest kernel for searching the given number of headers together.
func (r ranking) fastest(wide int) Kernel {
	ranked := r.kernelsSlowestFirst(wide)
	return ranked[len(ranked)-1]
}

// kernelsSlowestFirst returns the kernels in the order of their speed on the given number of headers, fastest last.
func (r ranking) kernelsSlowestFirst(wide int) []Kernel {
	if len(r.alone) == 0 {
		panic(fmt.Sprintf("sha256d: no kernel is right: %v", errors.Join(r.rejected...)))
	}
	if wide == 1 {
		return r.alone
	}
	return r.together
}

// usual is the number of headers in a family that Width recommends. Larger families gain little, and fill the
// processor's L1 cache.
const usual = 16

// Width returns how many headers to search together for the highest hash rate on this machine. The result is 1 if no
// kernel has a form for families.
func Width() int {
	if slices.ContainsFunc(tried().together, func(k Kernel) bool { return k.SearchFamily != nil }) {
		return usual
	}
	return 1
}

// qualify runs the self-test of each kernel that this machine can run. It returns the kernels that passed, and the
// errors of the others.
func qualify(kernels []Kernel) (right []Kernel, wrong []error) {
	for _, k := range kernels {
		if !k.Available() {
			continue
		}
		if err := selfTest(k); err != nil {
			wrong = append(wrong, err)
			continue
		}
		right = append(right, k)
	}
	return right, wrong
}

// rank orders kernels by their measured times, fastest last. If a coarse clock measures equal times, the kernels keep
// their order, which is that of their expected speed.
func rank(kernels []Kernel, took []time.Duration) []Kernel {
	order := make([]int, len(kernels))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(x, y int) int { return cmp.Compare(took[y], took[x]) })
	ranked := make([]Kernel, len(kernels))
	for i, from := range order {
		ranked[i] = kernels[from]
	}
	return ranked
}

// measured is the number of hashes per measurement.
const measured = 1 << 11

// alone searches a single header. The function measure runs it to compare the speed of kernels.
func alone(k Kernel) { k.Search(NewJob(new(Header), new(Target)), 0, measured, nil) }

// together searches a family of headers. The function measure runs it to compare the speed of kernels.
func together(k Kernel) {
	f, err := NewFamily(make([]Header, usual), new(Target))
	if err != nil {
		panic(err) // cannot happen, because identical headers always form a family
	}
	f.name(k, 0, measured/usual, nil)
}

// measure returns how long each kernel takes for the same search. The kernels take turns, and only the shortest time
// of each counts. Other load on the machine then delays the measurement, but does not change its result. The
// measurement takes a few milliseconds.
func measure(kernels []Kernel, search func(Kernel)) []time.Duration {
	const turns = 5
	least := slices.Repeat([]time.Duration{math.MaxInt64}, len(kernels))
	for range turns {
		for i, k := range kernels {
			start := time.Now()
			search(k)
			least[i] = min(least[i], time.Since(start))
		}
	}
	return least
}
