package cmdutil

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func TestReadHiddenTurnsEchoOffBeforeItPrompts(t *testing.T) {
	pty, err := os.Open("/dev/ptmx")
	if err != nil {
		t.Fatal(err)
	}
	var atPrompt *unix.Termios
	env := &Env{ctx: t.Context(), In: pty, Err: writerFunc(func(p []byte) (int, error) {
		if string(p) == "Passphrase: " {
			atPrompt, err = unix.IoctlGetTermios(int(pty.Fd()), unix.TCGETS)
		}
		return len(p), pty.Close() // makes the read fail instead of wait
	})}
	_, _ = env.ReadHidden("Passphrase: ")
	if err != nil || atPrompt == nil || atPrompt.Lflag&unix.ECHO != 0 {
		t.Errorf("the terminal's state at the prompt is %+v: %v", atPrompt, err)
	}
}
