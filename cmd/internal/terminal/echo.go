package terminal

import (
	"os"

	"golang.org/x/term"
)

// ReadSecret turns the terminal's echo off, calls ask to print a prompt, and reads a line. The caller must restore the
// terminal's mode.
func ReadSecret(f *os.File, ask func()) (string, error) {
	hideTyping(int(f.Fd())) // before the prompt, because the answer may follow it at once
	defer hideAfterStop(f, ask)()
	ask()
	typed, err := term.ReadPassword(int(f.Fd()))
	return string(typed), err
}
