// Package testfile reads, writes and decodes the files that tests use. Its functions end the test if they fail.
// Only test files may import it: through a package such as cairntest, its flag would collide with the flags of other
// modules' tests.
package testfile

import (
	"bytes"
	"encoding/binary"
	"encoding/csv"
	"encoding/hex"
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf16"

	"cairn/test/testenv"
)

// Update is the flag -update of every test that imports this package.
var Update = flag.Bool("update", false, "rewrite the golden and generated files")

// vectorsVariable is the environment variable that names the folder with other projects' test files.
const vectorsVariable = "TEST_VECTORS"

// Published returns the path of a test file that another project has published, and that the repository therefore does
// not contain. It skips the test unless TEST_VECTORS names the folder with these files. test/README.md lists them.
func Published(t testing.TB, name string) string {
	t.Helper()
	folder := os.Getenv(vectorsVariable) // go test notes this call, and reuses no result that had another value
	switch {
	case folder == "":
		testenv.SkipWithout(t, "published files", "for "+name+", set "+vectorsVariable+", as test/README.md describes")
	case !filepath.IsAbs(folder):
		t.Fatalf("%s is %s: give an absolute path, because each test runs in the folder of its package", vectorsVariable, folder)
	}
	return filepath.Join(folder, name)
}

// Read returns the content of a file. It joins the elements of the path.
func Read(t testing.TB, path ...string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return content
}

// Text is like [Read], but returns a string.
func Text(t testing.TB, path ...string) string {
	t.Helper()
	return string(Read(t, path...))
}

// Lines returns the lines of a file, except for empty ones and those that start with #.
func Lines(t testing.TB, path ...string) []string {
	t.Helper()
	all := strings.FieldsFunc(Text(t, path...), func(r rune) bool { return r == '\r' || r == '\n' })
	return slices.DeleteFunc(all, func(line string) bool { return line[0] == '#' })
}

// Write writes a file. A new file is private to its owner.
func Write[Content string | []byte](t testing.TB, path string, content Content) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Golden checks that a committed file contains the text got, and reports the advice if it differs.
// With -update, it rewrites the file first.
func Golden(t testing.TB, path, got, advice string) {
	t.Helper()
	if *Update {
		Write(t, path, got)
	}
	want := Text(t, path)
	if runtime.GOOS == "windows" { // Git may have converted the line endings
		want = strings.ReplaceAll(want, "\r\n", "\n")
	}
	if got != want {
		t.Errorf("%s differs: %s", path, advice)
	}
}

// Table reads a CSV file with a header and at least one row, and skips lines that start with #.
// Each row maps column names to cells.
func Table(t testing.TB, path ...string) (rows []map[string]string) {
	t.Helper()
	r := csv.NewReader(bytes.NewReader(Read(t, path...)))
	r.Comment, r.LazyQuotes = '#', true
	lines, err := r.ReadAll()
	if err != nil || len(lines) < 2 {
		t.Fatalf("%s: %d lines, %v", filepath.Join(path...), len(lines), err)
	}
	for _, line := range lines[1:] {
		row := map[string]string{}
		for i, cell := range line {
			row[lines[0][i]] = cell
		}
		rows = append(rows, row)
	}
	return rows
}

// Float parses a number, such as a cell of a [Table].
func Float(t testing.TB, text string) float64 {
	t.Helper()
	x, err := strconv.ParseFloat(text, 64)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

// Hex decodes hexadecimal text, such as a test vector.
func Hex(t testing.TB, text string) []byte {
	t.Helper()
	raw, err := hex.DecodeString(text)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// UTF16 encodes a text as some Windows programs save it. It adds no byte order mark.
func UTF16(text string, order binary.AppendByteOrder) string {
	var raw []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		raw = order.AppendUint16(raw, unit)
	}
	return string(raw)
}
