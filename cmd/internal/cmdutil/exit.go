package cmdutil

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
)

// Exit codes.
const (
	ExitOK      = 0
	ExitFailure = 1
	ExitUnknown = 2  // the command has timed out, or its outcome is unknown
	ExitUsage   = 64 // an argument or a file is invalid; used by commands for which exit code 1 is a regular result
)

// usageError is returned if a command line is invalid.
type usageError struct{ err error }

func (e *usageError) Error() string { return e.err.Error() }

func (e *usageError) Unwrap() error { return e.err }

// Usagef returns the error for an invalid command line. PrintError prints the command's usage line after it.
func Usagef(format string, args ...any) error { return &usageError{fmt.Errorf(format, args...)} }

type unknownError struct{ err error }

func (e *unknownError) Error() string { return e.err.Error() }

func (e *unknownError) Unwrap() error { return e.err }

// Unknown marks an error after which the outcome of a command is unknown, for example because a payment may have been
// sent. The exit code is then 2.
func Unknown(err error) error { return &unknownError{err} }

func isUnknown(err error) bool { return errors.As(err, new(*unknownError)) }

type negativeResultError struct{ err error }

func (e *negativeResultError) Error() string { return e.err.Error() }

func (e *negativeResultError) Unwrap() error { return e.err }

// NegativeResult marks an error that says why the result of a command is negative. The exit code is then 1, even for
// commands whose other errors have exit code 2 (see answersByCode).
func NegativeResult(err error) error { return &negativeResultError{err} }

type inputError struct{ err error }

func (e *inputError) Error() string { return e.err.Error() }

func (e *inputError) Unwrap() error { return e.err }

// BadInput marks an error about an invalid argument or file. The exit code is then 64.
func BadInput(err error) error { return &inputError{err} }

type exitError struct{ code int }

func (e *exitError) Error() string { return fmt.Sprintf("exit code %d", e.code) }

// Exit returns an error that only sets the exit code. A command returns it after printing its result, so there is no
// error message.
func Exit(code int) error { return &exitError{code} }

// PrintError prints the error with which a command has ended, and returns the exit code that belongs to it.
func PrintError(cmd *cobra.Command, err error) int {
	if err == nil {
		return ExitOK
	}
	w, silent := cmd.ErrOrStderr(), (*exitError)(nil)
	if !errors.As(err, &silent) {
		fmt.Fprintf(w, "cairn: %s\n", Printable(err.Error()))
	}
	usage := errors.As(err, new(*usageError))
	if usage {
		fmt.Fprintf(w, "Usage: %s\nFor details, run `%s --help`.\n", usageLine(cmd), cmd.CommandPath())
	}
	switch {
	case usage && answersByCode(cmd):
		return ExitUsage
	case isUnknown(err):
		return ExitUnknown
	case silent != nil:
		return silent.code
	case errors.As(err, new(*inputError)):
		return ExitUsage
	case answersByCode(cmd) && !errors.As(err, new(*negativeResultError)):
		return ExitUnknown
	}
	return ExitFailure
}

// answersByCode reports whether exit code 1 is a regular result of a command, such as a negative verdict. So that
// scripts can distinguish the cases, such a command exits with 64 if its arguments are invalid, and with 2 if another
// error prevents a result.
func answersByCode(cmd *cobra.Command) bool {
	switch path := cmd.CommandPath(); path {
	case "cairn wait", "cairn verify-proof", "cairn finality verify",
		"cairn db verify", "cairn lab run", "cairn lab judge", "cairn lab check", "cairn course test":
		return true
	default:
		return strings.HasPrefix(path+" ", "cairn sim ")
	}
}

func usageLine(cmd *cobra.Command) string {
	if cmd.HasAvailableSubCommands() {
		return cmd.CommandPath() + " COMMAND"
	}
	return cmd.UseLine()
}
