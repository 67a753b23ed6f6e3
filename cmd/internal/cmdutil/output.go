package cmdutil

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/schollz/progressbar/v3"

	"cairn/cmd/internal/terminal"
)

// Show prints the result of a command. With --json, it prints the result as JSON. Otherwise it calls the given
// function, which writes the result as text. On a terminal, long lines are wrapped, unless they are written to
// terminal.Verbatim.
func (env *Env) Show(result any, say func(io.Writer)) error {
	_, err := env.printResult(result, say)
	return err
}

// ShowDone is like Show, but for results that the user cannot request again, such as the id of a payment or the words
// of a new wallet. If the result cannot be written to standard output, ShowDone returns it as part of the error,
// which is printed to standard error.
func (env *Env) ShowDone(result any, say func(io.Writer)) error {
	if text, err := env.printResult(result, say); err != nil {
		return Unknown(fmt.Errorf("%w: %w; the result is:\n%s", errUnwritten, err, strings.TrimSuffix(text, "\n")))
	}
	return nil
}

// ShowFile is like Show, for a text that the user may save as a file. The text remains in UTF-8 in every locale.
func (env *Env) ShowFile(result any, text string) error {
	if env.JSON {
		return env.Show(result, nil)
	}
	_, err := io.WriteString(env.Out, terminal.EscapeUnprintable(text))
	return err
}

// PrintDone prints a confirmation.
func (env *Env) PrintDone(words string) error {
	return env.ShowDone(map[string]string{"done": words}, func(out io.Writer) { fmt.Fprintln(out, words) })
}

// Notes returns a function that prints progress messages to standard error. With --json, this function does nothing.
func (env *Env) Notes() func(string) {
	if env.JSON {
		return func(string) {}
	}
	return func(s string) { fmt.Fprintln(env.Err, terminal.FitLines(env.Err, terminal.Printable(s))) }
}

// printResult prints the result of a command in the same way as Show, and returns the printed text.
func (env *Env) printResult(result any, say func(io.Writer)) (text string, err error) {
	if env.JSON {
		var b terminal.OutputBuffer
		if err := terminal.WriteJSON(&b, result, "  "); err != nil {
			return "", err
		}
		text = b.String()
	} else {
		text = terminal.Render(env.Out, say)
	}
	_, err = io.WriteString(terminal.Verbatim(env.Out), text)
	return text, err
}

// Unblock ensures that blocked output does not stop a long-running command, such as a node. After the call, results
// are queued like messages, and when the program exits, it waits for blocked output no longer than terminal.LastWrite.
func (env *Env) Unblock() { env.Out = terminal.Unblocked(env.Out) }

// FlushOutput waits until the queued output of a command has been written. Call it before something else uses the
// terminal, such as the live screen.
func (env *Env) FlushOutput() { terminal.Flush(env.Err) }

// Progress shows a progress bar with the speed and the remaining time, if standard error is a terminal. The total
// number of units may be unknown, which is expressed by -1. The returned function step advances the bar by a number
// of units, and finish removes it.
func (env *Env) Progress(all int64, what, units string) (step func(int), finish func()) {
	if !terminal.IsTerminal(env.Err) {
		return func(int) {}, func() {}
	}
	bar := terminal.NewBar(env.Err, all, what, units, progressbar.OptionShowCount(), progressbar.OptionThrottle(100*time.Millisecond))
	// Ignore errors from drawing the bar, because they must not stop the command.
	return func(n int) { _ = bar.Add(n) }, func() {
		_ = bar.Finish()
		_ = bar.Clear() // Finish does not remove the bar from the screen if the total is unknown
	}
}
