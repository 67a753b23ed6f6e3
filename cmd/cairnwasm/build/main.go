// Command build compiles the simulator to WebAssembly, and writes it to a file, compressed with gzip:
//
//	go run ./cmd/cairnwasm/build FILE
//
// The build is reproducible: the same sources give the same bytes on every machine.
package main

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: go run ./cmd/cairnwasm/build FILE")
		os.Exit(2)
	}
	if err := build(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func build(file string) error {
	work, err := os.MkdirTemp("", "cairnwasm-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	raw := filepath.Join(work, "raw.wasm")
	compile := exec.Command("go", "build", "-trimpath", "-buildvcs=false", "-buildmode=c-shared",
		"-ldflags=-s -w -buildid=", "-o", raw, "./cmd/cairnwasm")
	compile.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "GOFLAGS=", "CGO_ENABLED=0")
	compile.Stderr = os.Stderr
	if err := compile.Run(); err != nil {
		return fmt.Errorf("compile ./cmd/cairnwasm for WebAssembly: %w", err)
	}
	program, err := os.ReadFile(raw)
	if err != nil {
		return err
	}
	if program, err = exportGlobals(program); err != nil {
		return fmt.Errorf("%s: %w", raw, err)
	}
	var packed bytes.Buffer
	w, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		return err
	}
	if _, err := w.Write(program); err != nil {
		return err
	}
	if err := w.Close(); err != nil {
		return err
	}
	return os.WriteFile(file, packed.Bytes(), 0o644)
}

// IDs of the sections of a WebAssembly module.
const (
	sectionGlobals = 6
	sectionExports = 7
)

var errNoModule = errors.New("this is no WebAssembly module")

// exportGlobals returns a copy of a module that also exports its global variables.
func exportGlobals(module []byte) ([]byte, error) {
	const header = 8 // length of the magic number and the version
	if len(module) < header || string(module[:4]) != "\x00asm" {
		return nil, errNoModule
	}
	out, rest := bytes.Clone(module[:header]), module[header:]
	globals := uint64(0)
	for len(rest) > 0 {
		size, n := binary.Uvarint(rest[1:])
		end := 1 + n + int(size)
		if n <= 0 || end > len(rest) {
			return nil, errNoModule
		}
		body := rest[1+n : end]
		switch rest[0] {
		case sectionGlobals:
			globals, _ = binary.Uvarint(body)
		case sectionExports:
			body = withGlobals(body, globals)
		}
		out = append(binary.AppendUvarint(append(out, rest[0]), uint64(len(body))), body...)
		rest = rest[end:]
	}
	return out, nil
}

// withGlobals exports the global variables under the names g0, g1 and so on. The Go compiler uses these variables as
// registers. Between two calls, they and the memory are the whole state of the program. So a host that can access both
// can save and restore the program.
//
// The body of an export section consists of the number of exports, and the name, kind and index of each.
func withGlobals(exports []byte, globals uint64) []byte {
	const kindGlobal = 3
	count, n := binary.Uvarint(exports)
	body := append(binary.AppendUvarint(nil, count+globals), exports[n:]...)
	for i := range globals {
		name := fmt.Sprintf("g%d", i)
		body = append(binary.AppendUvarint(body, uint64(len(name))), name...)
		body = binary.AppendUvarint(append(body, kindGlobal), i)
	}
	return body
}
