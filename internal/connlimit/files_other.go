//go:build !unix

package connlimit

import "math"

// openFiles returns how many files this process may open. Windows has no such limit.
func openFiles() int { return math.MaxInt }
