package localnode

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"cairn/test/testfile"
)

func noPreface(int) []byte { return nil }

func countingPreface(dropped int) []byte { return fmt.Appendf(nil, "dropped %d\n", dropped) }

func openLog(t *testing.T, limit int64, preface func(int) []byte) (Node, *BoundedLog) {
	t.Helper()
	n := Node{Dir: t.TempDir()}
	f, err := n.OpenLog()
	must(t, err)
	t.Cleanup(func() { _ = f.Close() })
	return n, n.BoundLog(f, limit, preface)
}

// A file has five lines, so a slow follower finds the new one shorter than the old one, or as long.
func TestLogIsBoundedAndFollowedWithoutLoss(t *testing.T) {
	const limit, lineSize = 40, 8
	n, log := openLog(t, limit, noPreface)
	followers, followed := make([]LogReader, 5), make([]string, 5)
	written := ""
	for i := range 61 {
		line := fmt.Sprintf("line %02d\n", i)
		_, err := log.Write([]byte(line))
		must(t, err)
		written += line
		for k := range followers {
			if i%(k+1) == 0 {
				followers[k].Node = n
				text, err := followers[k].Next()
				must(t, err)
				followed[k] += string(text)
			}
		}
	}
	for k, text := range followed {
		if text != written {
			t.Errorf("with a look after every %d lines:\n%s", k+1, text)
		}
	}
	kept, err := (&LogReader{Node: n}).Next()
	if err != nil || len(kept) < limit || len(kept) > 2*(limit+lineSize) || !strings.HasSuffix(written, string(kept)) {
		t.Errorf("kept: %v\n%s", err, kept)
	}
}

func TestLogReaderReturnsEachKeptLineOnce(t *testing.T) {
	n := Node{Dir: t.TempDir()}
	follower := LogReader{Node: n}
	for _, step := range []struct{ name, older, log, want string }{
		{"between the copy and the truncation", "a\nb\n", "a\nb\n", "a\nb\n"},
		{"half a line", "a\nb\n", "c\nd", "c\n"},
		{"the new log has outgrown the old position", "c\nd\ne\n", "f\ng\n", "d\ne\nf\ng\n"},
		{"two rotations", "h\n", "i\n", "h\ni\n"},
	} {
		if older, _ := os.ReadFile(n.olderLogPath()); string(older) != step.older {
			testfile.Write(t, n.olderLogPath(), step.older)
		}
		testfile.Write(t, n.LogPath(), step.log)
		if got, err := follower.Next(); err != nil || string(got) != step.want {
			t.Errorf("%s: followed %q, want %q: %v", step.name, got, step.want, err)
		}
	}
}

func TestBoundedLogBeginsEachFurtherFileWithPreface(t *testing.T) {
	n, log := openLog(t, 4, countingPreface)
	fmt.Fprintln(log, "one")
	fmt.Fprintln(log, "two")
	if older, newer := testfile.Text(t, n.olderLogPath()), testfile.Text(t, n.LogPath()); older != "one\n" || newer != "dropped 0\ntwo\n" {
		t.Errorf("the logs are %q and %q", older, newer)
	}
}

func TestBoundedLogCountsLinesThatItCannotWrite(t *testing.T) {
	n, log := openLog(t, 32, countingPreface)
	fmt.Fprintln(log, "one")
	readOnly, err := os.Open(n.LogPath())
	must(t, err)
	defer readOnly.Close()
	writable := log.file
	log.file = readOnly
	fmt.Fprintln(log, "two")
	fmt.Fprintln(log, "three")
	log.file = writable
	fmt.Fprintln(log, "four")
	fmt.Fprintln(log, "the last that fits")
	if got := testfile.Text(t, n.LogPath()); got != "one\ndropped 2\nfour\nthe last that fits\n" {
		t.Errorf("the log is %q", got)
	}

	must(t, os.Mkdir(n.olderLogPath(), 0o700)) // so that the rotation cannot save the lines
	fmt.Fprintln(log, "five")
	if got := testfile.Text(t, n.LogPath()); got != "dropped 4\nfive\n" {
		t.Errorf("the rotated log is %q", got)
	}
}
