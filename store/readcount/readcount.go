package readcount

import "sync/atomic"

var (
	// Enabled makes a store count its reads, from its next write on. Only tests set it.
	Enabled atomic.Bool
	// Keys is the number of keys that have been looked up or visited.
	Keys atomic.Int64
)
