package subprocess

import (
	"io"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"strings"
	"syscall"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
)

// ShowPaged is like Env.Show, for a long text. On a terminal, it opens the text in the user's pager, as git does. It
// prints the text if there is no pager, or if that fails.
func ShowPaged(env *cmdutil.Env, result any, say func(io.Writer)) error {
	command := pagerCommand()
	if env.JSON || len(command) == 0 || !terminal.IsTerminal(env.Out) || terminal.InBackground(env.Out) {
		return env.Show(result, say)
	}
	pager := exec.CommandContext(env.Context(), command[0], command[1:]...)
	// less then exits if the text fits the screen, and leaves the last page there. The user's own options come later,
	// and so take precedence.
	pager.Env = append([]string{"LESS=FX"}, os.Environ()...)
	pager.Stdin = strings.NewReader(terminal.Render(env.Out, say))
	pager.Stdout = terminal.Inheritable(env.Out)
	pager.Stderr = terminal.Inheritable(env.Err)
	pager.Cancel = func() error { return pager.Process.Signal(syscall.SIGTERM) } // so that it restores the terminal
	pager.WaitDelay = killDelay
	env.FlushOutput()
	if pager.Start() != nil {
		return env.Show(result, say)
	}
	signal.Ignore(os.Interrupt) // Ctrl-C belongs to the pager, in which it ends a search
	defer signal.Reset(os.Interrupt)
	_ = pager.Wait() // the pager reports its own errors
	// A signal is no failure: Ctrl-C also reaches the shell, and a user who quits early breaks the pipes of a pipeline.
	if code := pager.ProcessState.ExitCode(); code > 0 && code < cmdutil.ExitBySignal && env.Context().Err() == nil {
		return env.Show(result, say)
	}
	return nil
}

// pagerCommand returns the pager's program and arguments. They are empty if the user has set PAGER to nothing.
func pagerCommand() []string {
	command, isSet := os.LookupEnv("PAGER")
	switch {
	case !isSet:
		return []string{"less"}
	case runtime.GOOS == "windows", strings.TrimSpace(command) == "": // Windows has no sh
		return strings.Fields(command)
	}
	return []string{"/bin/sh", "-c", command}
}
