package testpeer

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"testing"
)

var outFlag = flag.String("out", "", "the `FOLDER` that reports are written to; default: none are kept")

// Report creates a file in the folder of -out. Without that flag, the report is discarded.
func Report(t *testing.T, name string) io.Writer {
	t.Helper()
	if *outFlag == "" {
		return io.Discard
	}
	err := os.MkdirAll(*outFlag, 0o755)
	if err != nil {
		t.Fatal(err)
	}
	f, err := os.Create(filepath.Join(*outFlag, name))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

// Printed is like Report, but also writes to standard output.
func Printed(t *testing.T, name string) io.Writer { return io.MultiWriter(os.Stdout, Report(t, name)) }
