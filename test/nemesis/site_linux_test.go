package nemesis_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"cairn/internal/dirlock"
	"cairn/test/lab/labtest"
	"cairn/test/testproc"
)

// A site is a local network of computers whose users start their nodes in the background.
type site struct {
	*run
	computers []computer
}

type computer struct {
	*labtest.Host
	home string
}

func (r *run) newSite(program string, computers int) *site {
	r.program = program
	s := &site{run: r}
	for _, host := range labtest.NewLAN(r.t, labtest.PrivateSubnet, computers) {
		s.computers = append(s.computers, computer{host, r.t.TempDir()})
	}
	r.t.Cleanup(s.tearDown)
	return s
}

// An input is a command line that the user enters.
type input struct {
	shell     shell
	words     words
	variables []string // for this command only
	advice    string   // as in typedCommand
}

// expand replaces the ~ at the start of a path, also after the name of a variable.
func (c computer) expand(word string) string { return strings.Replace(word, "~/", c.home+"/", 1) }

func (c computer) abbreviate(text string) string { return strings.ReplaceAll(text, c.home+"/", "~/") }

// folders returns all paths that may be a node's directory. A faulty command may start a node anywhere.
func (c computer) folders() (dirs []string) {
	for _, pattern := range []string{"~/*", "~/*/*", "~/.cairn/nodes/*"} {
		found, _ := filepath.Glob(c.expand(pattern)) // the patterns are valid
		dirs = append(dirs, found...)
	}
	return dirs
}

// command prepares the process for an input.
func (s *site) command(ctx context.Context, in input) *exec.Cmd {
	c := s.computers[in.shell.Computer]
	process := exec.CommandContext(ctx, s.program)
	process.Dir = c.home
	for _, word := range in.words {
		process.Args = append(process.Args, c.expand(word))
	}
	for _, variable := range slices.Concat([]string{"HOME=" + c.home}, in.shell.variables(), in.variables) {
		process.Env = append(process.Env, c.expand(variable))
	}
	return process
}

// execute runs a command without a terminal. It outlasts Ctrl-C, so that tearDown finds a new node.
func (s *site) execute(in input) answer {
	s.pause(0)
	c := s.computers[in.shell.Computer]
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	process := s.command(ctx, in)
	var out, stderr strings.Builder
	process.Stdout, process.Stderr = &out, &stderr
	a := answer{From: s.now(), Args: in.words}
	s.commands.Add(1)
	_ = c.Run(process)
	a.To, a.Exit, a.Out, a.Err = s.now(), process.ProcessState.ExitCode(), c.abbreviate(out.String()), c.abbreviate(stderr.String())
	return a
}

// tearDown kills the nodes, which would outlive their namespace, and keeps their logs.
func (s *site) tearDown() {
	for number, c := range s.computers {
		for _, dir := range c.folders() {
			dir = c.Path(dir)
			s.killIn(dir)
			if log, err := os.ReadFile(filepath.Join(dir, "log")); err == nil {
				s.must(os.WriteFile(filepath.Join(s.logs, fmt.Sprintf("computer%d-%s.log", number, filepath.Base(dir))), log, 0o644))
			}
		}
	}
}

// killIn ends the node in a directory with SIGKILL, and waits until the directory is free.
func (s *site) killIn(dir string) {
	if pid, _ := dirlock.Holder(dir); pid > 0 {
		s.must(syscall.Kill(pid, syscall.SIGKILL))
	}
	testproc.Until(s.t, dir+" is free", func() bool { return !isHeld(dir) })
}

func isHeld(dir string) bool {
	_, held := dirlock.Holder(dir)
	return held
}
