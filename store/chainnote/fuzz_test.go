package chainnote

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"cairn/test/testfile"
)

// A note is unknown or survives a round trip, and Blocks returns only ids from the note or from their place in the file
// of ids.
func FuzzRead(f *testing.F) {
	dir, other := f.TempDir(), branch("other", 5)
	if err := os.Mkdir(filepath.Join(dir, chainFolder), 0o700); err != nil {
		f.Fatal(err)
	}
	for _, height := range []uint64{0, 1, 30} {
		at := branch("noted", 9)
		note, _ := noteOf(at, height).encode()
		if err := WriteIDs(dir, height, at); err != nil {
			f.Fatal(err)
		}
		f.Add(bytes.TrimSpace(note), testfile.Read(f, dir, idsFile), uint16(20))
	}
	f.Fuzz(func(t *testing.T, raw, ids []byte, height uint16) {
		replaceFile(t, filepath.Join(dir, tipFile), raw)
		n, known := Read(dir)
		if !known {
			if n != (Note{}) {
				t.Errorf("%q is unknown, but is read as %+v", raw, n)
			}
			return
		}
		replaceFile(t, filepath.Join(dir, idsFile), ids)
		listed := n.listed()
		blocks := n.Blocks(dir, uint64(height), other)
		if len(blocks) < len(listed) || len(blocks) > len(listed)+forkSpan+1 {
			t.Errorf("%q lists %d blocks, and Blocks returns %d", raw, len(listed), len(blocks))
		}
		for h, id := range blocks {
			want, isListed := listed[h]
			isInFile := h < uint64(len(ids)/idBytes) && ShortID(ids[h*idBytes:]) == id
			if !isInFile && (!isListed || id != want) {
				t.Errorf("%x at height %d is neither in %q nor in %x", id, h, raw, ids)
			}
		}
		must(t, os.Remove(filepath.Join(dir, tipFile)))
		must(t, n.Update(dir))
		again, known := Read(dir)
		again.NotedAt = n.NotedAt
		if !known || again != n {
			t.Errorf("%+v is read back as %+v", n, again)
		}
	})
}

// replaceFile removes the old file first, because ext4 flushes a file that is truncated and rewritten.
func replaceFile(t *testing.T, path string, content []byte) {
	t.Helper()
	must(t, os.RemoveAll(path))
	must(t, os.WriteFile(path, content, 0o600))
}
