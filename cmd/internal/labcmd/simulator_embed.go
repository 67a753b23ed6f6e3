//go:build simulator

package labcmd

import _ "embed" // needed for go:embed

// simulator is cmd/cairnwasm, compressed with gzip. `make` builds it before this program.
//
//go:embed simulator.bin
var simulator []byte
