package subprocess

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/detach"
)

// PollInterval is the time between two looks at a process that starts or stops.
const PollInterval = 50 * time.Millisecond

// Detached is a process of this program that outlives the command and its terminal.
type Detached struct {
	*exec.Cmd
	log   string
	begin int64 // size of the log before the start
}

// NewDetached prepares a process whose output goes to the end of a log.
func NewDetached(log *os.File, args ...string) (*Detached, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	info, err := log.Stat()
	if err != nil {
		return nil, err
	}
	d := &Detached{Cmd: exec.Command(program, args...), log: log.Name(), begin: info.Size()}
	d.Stdout, d.Stderr = log, log
	detach.Command(d.Cmd)
	return d, nil
}

// RunUntil starts the process, and returns once it is ready. If it ends before that, the error is its own.
func (d *Detached) RunUntil(ctx context.Context, ready func() bool) error {
	if err := d.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- d.Wait() }()
	for !ready() {
		select {
		case <-ended:
			return d.failure()
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(PollInterval):
		}
	}
	return nil
}

// logged returns what the process has written to its log.
func (d *Detached) logged() string {
	f, err := os.Open(d.log)
	if err != nil {
		return ""
	}
	defer f.Close()
	text, _ := io.ReadAll(io.NewSectionReader(f, d.begin, cmdutil.MaxTextFile)) // a part is better than nothing
	return string(text)
}

// failure returns the error that the process has printed with cmdutil.PrintError.
func (d *Detached) failure() error {
	_, text, found := strings.Cut("\n"+d.logged(), "\ncairn: ")
	if !found {
		return fmt.Errorf("its process ended with %v: see %s", d.ProcessState, d.log)
	}
	text, _, _ = strings.Cut(text, "\nUsage: ")
	return errors.New(strings.TrimSpace(text))
}
