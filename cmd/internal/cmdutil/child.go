package cmdutil

import (
	"context"
	"io"
	"os"
	"os/exec"
	"time"

	"golang.org/x/term"
)

// childPatience is the time that a child gets to exit after an interrupt, before it is killed.
const childPatience = 10 * time.Second

// RunChild runs another program with this one's streams, and returns how it has ended. A signal to this program
// interrupts it. It is killed if it then does not exit in time, or once forced ends (see CatchForcedExit).
func (env *Env) RunChild(forced context.Context, args, environ []string) (*os.ProcessState, error) {
	child := exec.CommandContext(env.Context(), args[0], args[1:]...)
	child.Env = environ
	child.Stdin = env.In
	child.Stdout = inheritable(env.Out)
	child.Stderr = inheritable(env.Err)
	tty := env.saveTerminal()
	signals := newInterrupter()
	defer signals.close()
	child.Cancel = func() error { return signals.interrupt(child.Process) }
	child.WaitDelay = childPatience
	env.FlushOutput()
	if err := child.Start(); err != nil {
		return nil, err
	}
	defer context.AfterFunc(forced, func() { _ = child.Process.Kill() })()
	err := child.Wait()
	if child.ProcessState == nil {
		return nil, err
	}
	// After a normal exit, a changed mode is intended, as with stty.
	if env.Context().Err() != nil || !child.ProcessState.Exited() {
		tty.restore()
	}
	return child.ProcessState, nil
}

// inheritable returns the file behind a stream. For any other writer, os/exec creates a pipe, which is no terminal,
// loses the order of the two streams, and stays open while a background process runs.
func inheritable(w io.Writer) io.Writer {
	if s, ok := w.(*stream); ok {
		return s.Writer
	}
	return w
}

// A savedTerminal is a terminal and its earlier mode. The zero value stands for no terminal.
type savedTerminal struct {
	file *os.File
	mode *term.State
}

// saveTerminal saves nothing if the mode may be another program's: in the background, or in a pipe, as to a pager.
func (env *Env) saveTerminal() savedTerminal {
	if out, _ := terminalOf(env.Out); out == nil || isPipe(out) {
		return savedTerminal{}
	}
	for _, s := range []any{env.In, inheritable(env.Out), inheritable(env.Err)} {
		f, isFile := s.(*os.File)
		if !isFile || !ownsTerminal(f) {
			continue
		}
		if mode, err := term.GetState(int(f.Fd())); err == nil {
			return savedTerminal{f, mode}
		}
	}
	return savedTerminal{}
}

func isPipe(f *os.File) bool {
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeNamedPipe != 0
}

func (t savedTerminal) restore() {
	if t.file != nil && reclaimTerminal(t.file) {
		_ = term.Restore(int(t.file.Fd()), t.mode) // the terminal may have been closed
	}
}
