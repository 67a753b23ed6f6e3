package cmdutil

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"
)

// Terminal returns standard input, and reports whether it is a terminal.
func (env *Env) Terminal() (*os.File, bool) {
	f, ok := env.In.(*os.File)
	return f, ok && term.IsTerminal(int(f.Fd()))
}

// ReadHidden prompts the user and reads a line. The terminal does not show what the user types.
func (env *Env) ReadHidden(prompt string) (string, error) {
	f, _ := env.Terminal()
	before, err := term.GetState(int(f.Fd()))
	if err != nil {
		return "", err
	}
	restore := func() { _ = term.Restore(int(f.Fd()), before) }
	defer env.exitOnInterrupt(restore)()
	ask := func() { fmt.Fprint(env.Err, prompt) }
	hideTyping(int(f.Fd())) // before the prompt, because the answer may follow it at once
	end := hideAfterStop(f, ask)
	ask()
	typed, err := term.ReadPassword(int(f.Fd()))
	end()
	restore()
	fmt.Fprintln(env.Err)
	return string(typed), err
}

// ReadLine prompts the user and reads a line. If the user ends the input with Ctrl-D, the error is io.EOF.
func (env *Env) ReadLine(prompt string) (string, error) {
	defer env.exitOnInterrupt(func() {})()
	fmt.Fprint(env.Err, prompt)
	typed, err := bufio.NewReader(env.In).ReadString('\n')
	if errors.Is(err, io.EOF) {
		fmt.Fprintln(env.Err) // Ctrl-D does not start a new line
	}
	return strings.TrimSpace(typed), err
}

// Confirm asks a question, and reports whether the user has answered yes.
func (env *Env) Confirm(question string) bool {
	typed, err := env.ReadLine(question + " [y/N] ")
	return err == nil && (strings.EqualFold(typed, "y") || strings.EqualFold(typed, "yes"))
}

// exitOnInterrupt makes the program exit if the user presses Ctrl-C at a prompt. This is necessary because reading
// from a terminal cannot be cancelled. Call the returned function after the prompt.
func (env *Env) exitOnInterrupt(restore func()) func() bool {
	return context.AfterFunc(env.Context(), func() {
		restore()
		fmt.Fprintln(env.Err)
		env.FlushOutput()
		os.Exit(ExitFailure)
	})
}
