package terminal

import (
	"io"
	"os"

	"golang.org/x/term"
)

// A SavedMode is a terminal and its earlier mode. The zero value stands for no terminal.
type SavedMode struct {
	file *os.File
	mode *term.State
}

// SaveMode saves the mode of the terminal behind a command's streams. It saves nothing if the mode may be another
// program's: in the background, or in a pipe, as to a pager.
func SaveMode(in io.Reader, out, messages io.Writer) SavedMode {
	if f, _ := terminalOf(out); f == nil || isPipe(f) {
		return SavedMode{}
	}
	for _, s := range []any{in, Inheritable(out), Inheritable(messages)} {
		f, isFile := s.(*os.File)
		if !isFile || !InForeground(f) {
			continue
		}
		if mode, err := term.GetState(int(f.Fd())); err == nil {
			return SavedMode{f, mode}
		}
	}
	return SavedMode{}
}

func isPipe(f *os.File) bool {
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeNamedPipe != 0
}

// Restore sets the saved mode again, unless another program now uses the terminal.
func (m SavedMode) Restore() {
	if m.file != nil && reclaimTerminal(m.file) {
		_ = term.Restore(int(m.file.Fd()), m.mode) // the terminal may have been closed
	}
}
