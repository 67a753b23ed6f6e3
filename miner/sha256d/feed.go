package sha256d

// feed contains a job's data in the layout that the assembly code expects. The program that generates the assembly
// has the same list of fields, in gen/feed.go.
type feed struct {
	// for each round of the header's second block: the round constant, plus the message word unless that depends on the
	// nonce
	kw    [64]uint32
	mid   [8]uint32             // state after the header's first block
	state [8]uint32             // state after the nonce's round, without the nonce's contribution to a and e
	abef  [2][8]uint32          // the fields state and mid, in the order of Intel's SHA extensions
	late  [3]uint32             // for each of the three rounds that follow the nonce's round, the sum of h and kw
	top   uint32                // the target's most significant word
	fixed [allMoved - 16]uint32 // sum of the terms of message word 16+i that do not depend on the nonce
}

func newFeed(j *Job) (f feed) {
	f.kw, f.fixed, f.mid, f.top = k, j.fixed, j.mid, j.top
	for t := range f.kw[:firstMoved] {
		if t < 16 {
			f.kw[t] += j.block[t]
		} else {
			f.kw[t] += j.fixed[t-16]
		}
	}
	s := j.state
	f.state = [8]uint32{j.a3, s[0], s[1], s[2], j.e3, s[4], s[5], s[6]}
	for i := range f.late {
		f.late[i] = f.state[7-i] + f.kw[nonceWord+1+i]
	}
	f.abef = [2][8]uint32{paired(f.state), paired(f.mid)}
	return f
}

// paired returns a state in the order of Intel's SHA extensions: f, e, b, a, and h, g, d, c.
func paired(s [8]uint32) [8]uint32 {
	return [8]uint32{s[5], s[4], s[1], s[0], s[7], s[6], s[3], s[2]}
}
