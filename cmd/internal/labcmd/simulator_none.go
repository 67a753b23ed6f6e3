//go:build !simulator

package labcmd

// simulator is empty, because the program was built with `go build`. Only `make` embeds the compiled cmd/cairnwasm.
var simulator []byte
