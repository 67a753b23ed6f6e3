//go:build linux && amd64

package crash_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/cmd/cairn/cairntest"
	"cairn/node"
	"cairn/test/testpeer"
	"cairn/test/testproc"
)

// A corruption is a way in which a bad disk damages a file.
type corruption struct {
	name string
	do   func(path string) error
}

var corruptions = []corruption{
	{"missing", os.Remove},
	{"empty", func(path string) error { return os.Truncate(path, 0) }},
	{"cut in half", cutAt(func(n int64) int64 { return n / 2 })},
	{"end torn off", cutAt(func(n int64) int64 { return max(0, n-7) })},
	{"first page zero", alter(0, page, func(b []byte) { clear(b) })},
	{"page in the middle zero", alter(0.5, page, func(b []byte) { clear(b) })},
	{"last page zero", alter(1, page, func(b []byte) { clear(b) })},
	{"bit flipped at 1 %", alter(0.01, 1, flip)},
	{"bit flipped at 30 %", alter(0.3, 1, flip)},
	{"bit flipped at 60 %", alter(0.6, 1, flip)},
	{"bit flipped at 99 %", alter(0.99, 1, flip)},
}

func flip(b []byte) { b[0] ^= 0x10 }

// used returns how many bytes of a file were written. Badger's logs are longer than that.
func used(path string) (n int64, err error) {
	raw, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer raw.Close()
	buf := make([]byte, page)
	err = extents(raw, func(from, to int64) error {
		for at := from; at < to; at += page {
			k, _ := raw.ReadAt(buf, at)
			if data := bytes.TrimRight(buf[:k], "\x00"); len(data) > 0 {
				n = at + int64(len(data))
			}
		}
		return nil
	})
	return n, err
}

func cutAt(to func(int64) int64) func(string) error {
	return func(path string) error {
		n, err := used(path)
		if err != nil {
			return err
		}
		return os.Truncate(path, to(n))
	}
}

// alter changes n bytes, at the given fraction of the written data.
func alter(part float64, n int, change func([]byte)) func(string) error {
	return func(path string) error {
		size, err := used(path)
		if err != nil {
			return err
		}
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			return err
		}
		b := make([]byte, min(int64(n), size))
		at := int64(part * float64(size-int64(len(b))))
		_, err = f.ReadAt(b, at)
		if len(b) > 0 && err == nil {
			change(b)
			_, err = f.WriteAt(b, at)
		}
		return errors.Join(err, f.Close())
	}
}

// This test damages each file of a killed node's store in each way, and runs cairn db verify. The store must be
// complete, or lack only the end of the chain, or be refused with a message. It must never be silently wrong.
func TestVerifyDetectsCorruptFiles(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	base, tip := killedStore(t)
	outcomes := map[string]int{}
	for i, file := range filesOf(base) {
		for j, r := range corruptions {
			if *faultsFlag > 0 && (i*len(corruptions)+j)%9 != 0 {
				continue
			}
			dir := copyOf(t, base)
			if err := r.do(filepath.Join(dir, file)); err != nil {
				t.Fatal(err)
			}
			outcomes[fmt.Sprintf("%s\t%s\t%s", file, r.name, verify(t, dir, tip))]++
		}
	}
	w := tabwriter.NewWriter(testpeer.Printed(t, "corruption.txt"), 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "file\tdamage\tcairn db verify")
	for _, line := range slices.Sorted(maps.Keys(outcomes)) {
		fmt.Fprintln(w, line)
	}
	_ = w.Flush()
}

// killedStore returns a store as kill -9 leaves it, with tables and with logs that contain block bodies.
func killedStore(t *testing.T) (dir string, tip chain.State) {
	t.Helper()
	p := chain.Regtest()
	run := filepath.Join(t.TempDir(), "live")
	l, coin := chaintest.Open(p), chaintest.Funds(p, 9)
	outs := slices.Repeat([]chain.Output{{Value: 1000, To: chaintest.Address(3)}}, 2000)
	for range 3 {
		s := openStore(t, p, run)
		for range 3 {
			tx := chaintest.Pay(p, coin, chaintest.Key(9), testpeer.Fee, outs...)
			b := chaintest.Check(p, chaintest.Block(p, l.State, chaintest.Plan{Pay: chaintest.Address(3), Txs: []*chain.Tx{tx}}))
			step := node.Step{Entries: []node.Entry{{Header: b.Header(), Status: node.Complete}}, Bodies: []chain.CheckedBlock{b}, Tip: b.ID()}
			step.Diff = l.Connect(b)
			step.Entries[0].State = l.State
			if err := s.Commit(step); err != nil {
				t.Fatal(err)
			}
			coin = chaintest.Outs(tx, l.State.Height)[len(outs)]
		}
		if l.State.Height == 9 {
			dir = copyOf(t, run)
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	for _, lock := range []string{".lock", "chain/LOCK"} {
		_ = os.Remove(filepath.Join(dir, lock))
	}
	return dir, l.State
}

// verify describes the result of cairn db verify on a directory.
func verify(t *testing.T, dir string, tip chain.State) string {
	t.Helper()
	r := testproc.Try(t, exec.CommandContext(t.Context(), cairntest.Program(t),
		"db", "verify", "--json", "--network", "regtest", "--data-dir", dir))
	switch {
	case strings.Contains(r.Err, "goroutine "):
		t.Fatalf("%s: db verify crashed: %s", dir, r.Err)
	case r.Code != 0:
		return "refused: " + lastLogLine(r.Err)
	}
	testproc.Decode[struct{ Height uint64 }](t, r.Out)
	left := audit(t, chain.Regtest(), dir)
	switch {
	case left.State == tip:
		return "all is there"
	case left.State.Height < tip.Height:
		return fmt.Sprintf("a true chain of %d blocks, the last %d are missing", left.State.Height, tip.Height-left.State.Height)
	}
	t.Fatalf("%s: the tip is %+v, was %+v", dir, left.State, tip)
	return ""
}
