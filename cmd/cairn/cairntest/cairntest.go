// Package cairntest holds the helpers of tests that run the program.
package cairntest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"syscall"
	"testing"

	"cairn/cmd/internal/mmaphook"
	"cairn/internal/oserr"
	"cairn/internal/testproc"
)

// workshop is the directory with the built program, or "" before the build.
var workshop string

var built = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "cairn-test-")
	if err != nil {
		return "", err
	}
	workshop = dir
	path := filepath.Join(dir, "cairn")
	if runtime.GOOS == "windows" {
		path += ".exe"
	}
	out, err := exec.Command("go", "build", "-trimpath", "-ldflags=-w", "-o", path, "cairn/cmd/cairn").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build: %w: %s", err, out)
	}
	return path, nil
})

// Program builds the program once for all tests of a package, unless Cairn's own tests name one with -program,
// and returns its absolute path. The package's TestMain calls Clean after the tests.
func Program(t testing.TB) string {
	t.Helper()
	path, err := filepath.Abs(testproc.Program)
	if testproc.Program == "" {
		path, err = built()
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// Clean removes the program that Program built.
func Clean() {
	if workshop != "" {
		_ = os.RemoveAll(workshop)
	}
}

// FreePort draws from a range below the ports of labs, and below those that operating systems assign. To reserve a
// port, it listens on the port that is portCount lower. Tests in other processes then cannot reserve the same port.
const firstPort, portCount = 6000, 4000

// reservations keeps those listeners from being closed by the garbage collector.
var reservations sync.Map

// FreePort returns a loopback port that is currently free, and a different one in each call. No lab and no other caller
// gets that port while this process runs. Prefer port 0 unless a peer must know the port beforehand.
func FreePort(t testing.TB) string {
	t.Helper()
	for _, i := range rand.Perm(portCount) {
		port := firstPort + i
		reservation, err := net.Listen("tcp", loopback(port-portCount))
		if err != nil {
			continue
		}
		reservations.Store(port, reservation)
		if isFree(loopback(port)) {
			return strconv.Itoa(port)
		}
	}
	t.Fatalf("no port from %d to %d is free", firstPort, firstPort+portCount-1)
	return ""
}

func loopback(port int) string { return "127.0.0.1:" + strconv.Itoa(port) }

// isFree reports whether a node can listen on an address with TCP and, where the system has it, with UDP.
func isFree(address string) bool {
	// A process that another test forks now would keep these sockets open until its exec. On macOS, package net takes
	// this lock itself, so holding it could deadlock.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
	tcp, err := net.Listen("tcp", address)
	if err != nil {
		return false
	}
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", address)
	if err != nil {
		return !oserr.Is(err, syscall.EADDRINUSE) && !oserr.Is(err, syscall.EACCES)
	}
	return udp.Close() == nil
}

// InstallMmapHook calls mmaphook.Install, which packages outside cmd cannot import.
func InstallMmapHook(before func(fd int)) { mmaphook.Install(before) }
