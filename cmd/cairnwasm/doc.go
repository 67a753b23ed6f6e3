// Command cairnwasm is the simulator, compiled to a WebAssembly library for browsers and other hosts. The program in
// directory build compiles it, much like this command:
//
//	GOOS=wasip1 GOARCH=wasm go build -buildmode=c-shared ./cmd/cairnwasm
//
// On the web page, web/src/sim/engine.ts calls the functions in exports.go. The simulation advances only during these
// calls. So the host can copy the library's memory between two calls, and restore the copy later to return to that
// moment.
package main

func main() {}
