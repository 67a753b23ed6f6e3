// Nocaps runs a command as on Ubuntu 24.04, where a process can create a user namespace, but has no capabilities in it.
// It imitates this with a seccomp filter, which refuses to mount file systems and to bring network devices up.
// tools/scripts/hostile.sh uses it.
//
// Usage:
//
//	nocaps COMMAND [ARGUMENT...]
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"unsafe"
)

// Package syscall lacks these constants of prctl(2) and seccomp(2).
const (
	setNoNewPrivs = 38
	modeFilter    = 2
	retErrno      = 0x00050000
	retAllow      = 0x7fff0000
)

func main() {
	fmt.Fprintln(os.Stderr, "nocaps:", run(os.Args[1:]))
	os.Exit(1)
}

// run returns only if it fails.
func run(args []string) error {
	if len(args) == 0 {
		return errors.New("name a command")
	}
	path, err := exec.LookPath(args[0])
	if err != nil {
		return err
	}
	runtime.LockOSThread() // a filter applies to one thread, and survives its exec
	if err := installFilter(); err != nil {
		return fmt.Errorf("seccomp: %w", err)
	}
	return syscall.Exec(path, args, os.Environ())
}

func installFilter() error {
	const (
		number, secondArgument = 0, 24 // offsets in struct seccomp_data
		load                   = syscall.BPF_LD | syscall.BPF_W | syscall.BPF_ABS
		compare                = syscall.BPF_JMP | syscall.BPF_JEQ | syscall.BPF_K // skips Jt instructions if equal, and Jf otherwise
		answer                 = syscall.BPF_RET | syscall.BPF_K
	)
	filter := []syscall.SockFilter{
		{Code: load, K: number},
		{Code: compare, K: syscall.SYS_MOUNT, Jt: 3},
		{Code: compare, K: syscall.SYS_IOCTL, Jf: 3},
		{Code: load, K: secondArgument},
		{Code: compare, K: syscall.SIOCSIFFLAGS, Jf: 1},
		{Code: answer, K: retErrno | uint32(syscall.EPERM)},
		{Code: answer, K: retAllow},
	}
	if _, _, errno := syscall.Syscall6(syscall.SYS_PRCTL, setNoNewPrivs, 1, 0, 0, 0, 0); errno != 0 {
		return errno
	}
	program := syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _, errno := syscall.Syscall(syscall.SYS_PRCTL, syscall.PR_SET_SECCOMP, modeFilter, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return errno
	}
	return nil
}
