//go:build linux && amd64

package crash_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"cairn/test/testenv"
)

// A traced process stops at each system call that could change the data on disk, and its tracer decides what happens. A
// seccomp filter selects these calls, so that all others run at full speed.
//
// Only the calling thread stops. The data that a sync is about to make durable is already in the page cache.

// An op is a system call that changes or syncs a file.
type op struct {
	name string // of the system call
	path string // relative to the data directory
	to   string // the new name, for a rename

	through bool // the file is created with O_DSYNC
}

// An action is the tracer's decision about a call.
type action struct {
	kill bool          // kill the process before the call
	fail syscall.Errno // make the call fail with this error, unless it is 0
	done bool          // let the failing call take effect
}

// traced maps the numbers of the traced calls to their names.
var traced = map[uint32]string{
	unix.SYS_FSYNC: "fsync", unix.SYS_FDATASYNC: "fdatasync", unix.SYS_MSYNC: "msync",
	unix.SYS_WRITE: "write", unix.SYS_PWRITE64: "pwrite", unix.SYS_FTRUNCATE: "ftruncate",
	unix.SYS_OPENAT: "create", unix.SYS_RENAME: "rename", unix.SYS_RENAMEAT: "rename", unix.SYS_RENAMEAT2: "rename",
	unix.SYS_UNLINKAT: "unlink", unix.SYS_UNLINK: "unlink",
}

const launchName = "CAIRN_CRASH_LAUNCH"

// launched replaces the test binary with the program to be traced, if it was started for that purpose. It first
// installs the filter, which survives the exec.
func launched() bool {
	path := os.Getenv(launchName)
	if path == "" {
		return false
	}
	runtime.LockOSThread()
	_ = os.Unsetenv(launchName)
	err := filterCalls()
	if err == nil {
		err = syscall.Exec(path, os.Args, os.Environ())
	}
	fmt.Fprintln(os.Stderr, "launch:", err)
	os.Exit(3)
	return true
}

// filterCalls makes the thread stop at the traced calls. For openat, this applies only if the call may create a file.
func filterCalls() error {
	const nr, flags = 0, 16 + 2*8 // offsets in struct seccomp_data
	load := func(at uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: at}
	}
	verdict := func(v uint32) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: v}
	}
	var prog []unix.SockFilter
	for n := range traced {
		prog = append(prog, load(nr))
		if n == unix.SYS_OPENAT {
			prog = append(prog, unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: n, Jf: 3}, load(flags),
				unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JSET | unix.BPF_K, K: unix.O_CREAT | unix.O_TRUNC, Jf: 1})
		} else {
			prog = append(prog, unix.SockFilter{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: n, Jf: 1})
		}
		prog = append(prog, verdict(unix.SECCOMP_RET_TRACE))
	}
	prog = append(prog, verdict(unix.SECCOMP_RET_ALLOW))
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return err
	}
	f := unix.SockFprog{Len: uint16(len(prog)), Filter: &prog[0]}
	return unix.Prctl(unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&f)), 0, 0)
}

// A tracee is a traced process.
type tracee struct {
	pid   int
	dir   string
	watch func(op) action // called by the tracer's thread, one call at a time
	after map[int]syscall.Errno
	ended chan struct{} // closed when the process has ended
	state syscall.WaitStatus
	err   error // why the tracer gave up
}

// canTrace skips the test if processes cannot be traced.
func canTrace(t *testing.T) {
	t.Helper()
	testenv.Need(t, "ptrace", probeTracing())
}

// probeTracing starts the test binary as a tracee, which stops before its first instruction, and kills it.
func probeTracing() error {
	runtime.LockOSThread() // the tracee would run if the thread that traces it ended
	defer runtime.UnlockOSThread()
	pid, err := syscall.ForkExec("/proc/self/exe", []string{"probe"}, &syscall.ProcAttr{Sys: &syscall.SysProcAttr{Ptrace: true}})
	if err != nil {
		return err
	}
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		return err
	}
	for {
		var state syscall.WaitStatus
		if _, err := syscall.Wait4(pid, &state, unix.WALL, nil); err != nil || !state.Stopped() {
			return err
		}
	}
}

// traceProcess starts the program, and calls watch for every traced call on a file below dir.
func traceProcess(dir, program string, args []string, log *os.File, watch func(op) action) (*tracee, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	tr := &tracee{dir: dir, watch: watch, after: map[int]syscall.Errno{}, ended: make(chan struct{})}
	begun := make(chan error)
	go func() {
		runtime.LockOSThread() // all ptrace requests must come from one thread, which ends with the tracee
		defer close(tr.ended)
		env := append(os.Environ(), launchName+"="+program, "HOME="+filepath.Dir(dir))
		pid, err := syscall.ForkExec(self, append([]string{program}, args...), &syscall.ProcAttr{
			Env: env, Files: []uintptr{0, log.Fd(), log.Fd()}, Sys: &syscall.SysProcAttr{Ptrace: true},
		})
		tr.pid = pid
		if err == nil {
			err = tr.attach()
		}
		begun <- err
		if err == nil {
			tr.err = tr.run()
		}
	}()
	return tr, <-begun
}

func (tr *tracee) attach() error {
	var st syscall.WaitStatus
	if _, err := syscall.Wait4(tr.pid, &st, unix.WALL, nil); err != nil {
		return err
	}
	const options = unix.PTRACE_O_TRACECLONE | unix.PTRACE_O_TRACEEXEC | unix.PTRACE_O_TRACESECCOMP |
		unix.PTRACE_O_TRACESYSGOOD | unix.PTRACE_O_EXITKILL
	if err := syscall.PtraceSetOptions(tr.pid, options); err != nil {
		return err
	}
	return syscall.PtraceCont(tr.pid, 0)
}

// run handles the tracee's stops until it exits.
func (tr *tracee) run() error {
	for {
		var st syscall.WaitStatus
		tid, err := syscall.Wait4(-1, &st, unix.WALL|unix.WNOTHREAD, nil)
		switch {
		case errors.Is(err, syscall.EINTR):
			continue
		case err != nil:
			return fmt.Errorf("wait: %w", err)
		case st.Exited() || st.Signaled():
			if tid == tr.pid {
				tr.state = st
				return nil
			}
			continue
		}
		if err := tr.serve(tid, st); err != nil && !errors.Is(err, syscall.ESRCH) { // it was killed meanwhile
			_ = syscall.Kill(tr.pid, syscall.SIGKILL)
			return err
		}
	}
}

// serve handles one stop, and resumes the thread.
func (tr *tracee) serve(tid int, st syscall.WaitStatus) error {
	switch signal := st.StopSignal(); {
	case signal == syscall.SIGTRAP|0x80:
		return tr.leave(tid)
	case signal == syscall.SIGTRAP && st.TrapCause() == unix.PTRACE_EVENT_SECCOMP:
		return tr.enter(tid)
	case signal == syscall.SIGTRAP, signal == syscall.SIGSTOP: // a new thread, or an exec
		return syscall.PtraceCont(tid, 0)
	default:
		return syscall.PtraceCont(tid, int(signal))
	}
}

// enter applies the tracer's decision at the start of a call.
func (tr *tracee) enter(tid int) error {
	var regs syscall.PtraceRegs
	if err := syscall.PtraceGetRegs(tid, &regs); err != nil {
		return err
	}
	o, ours := tr.read(&regs)
	if !ours {
		return syscall.PtraceCont(tid, 0)
	}
	f := tr.watch(o)
	switch {
	case f.kill:
		return syscall.Kill(tr.pid, syscall.SIGKILL)
	case f.fail != 0 && f.done:
		tr.after[tid] = f.fail
		return syscall.PtraceSyscall(tid, 0)
	case f.fail != 0:
		regs.Orig_rax, regs.Rax = ^uint64(0), failure(f.fail)
		if err := syscall.PtraceSetRegs(tid, &regs); err != nil {
			return err
		}
	}
	return syscall.PtraceCont(tid, 0)
}

// leave makes a completed call return an error.
func (tr *tracee) leave(tid int) error {
	var regs syscall.PtraceRegs
	if err := syscall.PtraceGetRegs(tid, &regs); err != nil {
		return err
	}
	regs.Rax = failure(tr.after[tid])
	delete(tr.after, tid)
	if err := syscall.PtraceSetRegs(tid, &regs); err != nil {
		return err
	}
	return syscall.PtraceCont(tid, 0)
}

func failure(e syscall.Errno) uint64 { return uint64(-int64(e)) }

// read decodes a call, and reports whether it concerns the data directory.
func (tr *tracee) read(r *syscall.PtraceRegs) (o op, ours bool) {
	o.name = traced[uint32(r.Orig_rax)]
	switch r.Orig_rax {
	case unix.SYS_MSYNC:
		o.path = tr.mapped(r.Rdi)
	case unix.SYS_OPENAT:
		o.path, o.through = tr.text(r.Rsi), r.Rdx&unix.O_DSYNC != 0
	case unix.SYS_UNLINKAT:
		o.path = tr.text(r.Rsi)
	case unix.SYS_UNLINK:
		o.path = tr.text(r.Rdi)
	case unix.SYS_RENAME:
		o.path, o.to = tr.text(r.Rdi), tr.text(r.Rsi)
	case unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2:
		o.path, o.to = tr.text(r.Rsi), tr.text(r.R10)
	default:
		o.path, _ = os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", tr.pid, int32(r.Rdi)))
	}
	o.path, ours = tr.below(o.path)
	if o.to != "" {
		o.to, ours = tr.below(o.to)
	}
	return o, ours
}

func (tr *tracee) below(path string) (string, bool) {
	inside, err := filepath.Rel(tr.dir, path)
	return inside, err == nil && !strings.HasPrefix(inside, "..") && filepath.IsAbs(path)
}

// text reads a string from the tracee's memory.
func (tr *tracee) text(at uint64) string {
	f, err := os.Open(fmt.Sprintf("/proc/%d/mem", tr.pid))
	if err != nil {
		return ""
	}
	defer f.Close()
	b := make([]byte, 4096)
	n, _ := f.ReadAt(b, int64(at))
	if n == 0 { // the next page may be unmapped
		n, _ = f.ReadAt(b[:256], int64(at))
	}
	name, _, _ := bytes.Cut(b[:n], []byte{0})
	return string(name)
}

// mapped returns the file that is mapped at an address.
func (tr *tracee) mapped(at uint64) string {
	raw, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", tr.pid))
	if err != nil {
		return ""
	}
	for line := range strings.Lines(string(raw)) {
		fields := strings.Fields(line)
		low, high, _ := strings.Cut(fields[0], "-")
		from, _ := strconv.ParseUint(low, 16, 64)
		to, _ := strconv.ParseUint(high, 16, 64)
		if from <= at && at < to && len(fields) >= 6 {
			return fields[5]
		}
	}
	return ""
}

// syncs reports whether the call makes a file durable.
func (o op) syncs() bool { return slices.Contains([]string{"fsync", "fdatasync", "msync"}, o.name) }
