//go:build linux && amd64

package crash_test

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"
)

// An image is the part of a data directory that is certain to be on disk: each file as it was when it was last synced.
// Killing a process leaves its writes in the page cache, but after a power failure, each page that was written since
// the last sync is randomly the old one or the new one.
type image struct {
	dir, kept string          // the data directory, and the image's directory
	gone      map[string]bool // unlinked since the folder's last sync, so these files may reappear
	through   map[string]bool // opened with O_DSYNC, so each write is on disk when it returns
}

const page = 4096 // bytes; a page has eight sectors

func newImage(dir, kept string) *image {
	return &image{dir: dir, kept: kept, gone: map[string]bool{}, through: map[string]bool{}}
}

// observe updates the image for a call that is about to happen.
func (img *image) observe(o op) error {
	switch {
	case o.syncs():
		return img.sync(o.path)
	case o.name == "rename":
		if img.through[o.path] {
			delete(img.through, o.path)
			if err := img.sync(o.path); err != nil {
				return err
			}
		}
		delete(img.gone, o.to)
		err := os.Rename(filepath.Join(img.kept, o.path), filepath.Join(img.kept, o.to))
		if errors.Is(err, fs.ErrNotExist) { // never synced, so the new name may have no data
			return img.forget(o.to)
		}
		return err
	case o.name == "unlink":
		img.gone[o.path] = true
	case o.name == "create":
		img.through[o.path] = o.through
		if img.gone[o.path] {
			delete(img.gone, o.path)
			return img.forget(o.path)
		}
	}
	return nil
}

func (img *image) forget(path string) error {
	if err := os.Remove(filepath.Join(img.kept, path)); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// sync copies a file to the image or, for a folder, removes the files that were unlinked.
func (img *image) sync(path string) error {
	info, err := os.Stat(filepath.Join(img.dir, path))
	if err != nil { // deleted while it was open
		return nil
	}
	if !info.IsDir() {
		return copySparse(filepath.Join(img.kept, path), filepath.Join(img.dir, path))
	}
	for name := range img.gone {
		if filepath.Dir(name) == path {
			delete(img.gone, name)
			if err := img.forget(name); err != nil {
				return err
			}
		}
	}
	return nil
}

// adopt treats the whole directory as synced.
func (img *image) adopt() error {
	clear(img.gone)
	clear(img.through)
	if err := os.RemoveAll(img.kept); err != nil {
		return err
	}
	return copyFolder(img.kept, img.dir)
}

// losePower changes the data directory as a power failure might: each unsynced change is lost, kept or partly kept.
func (img *image) losePower(rnd *rand.Rand) error {
	for _, name := range sortedUnion(filesOf(img.dir), filesOf(img.kept)) {
		if err := img.lose(name, rnd); err != nil {
			return err
		}
	}
	return img.adopt()
}

func (img *image) lose(name string, rnd *rand.Rand) error {
	now, old := filepath.Join(img.dir, name), filepath.Join(img.kept, name)
	_, missing := os.Stat(now)
	_, fresh := os.Stat(old)
	switch mode := rnd.IntN(3); {
	case mode == 0, img.through[name]: // all writes are kept
		return nil
	case missing != nil: // the unlink is lost
		return copySparse(now, old)
	case fresh != nil && mode == 1: // the file's creation is lost
		return os.Remove(now)
	case fresh != nil: // only its contents are lost
		return os.Truncate(now, 0)
	case mode == 1: // all writes are lost
		return copySparse(now, old)
	}
	return mix(now, old, rnd)
}

// mix replaces random pages with their old contents. A page may be torn between two sectors.
func mix(now, old string, rnd *rand.Rand) error {
	a, err := os.OpenFile(now, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer a.Close()
	b, err := os.Open(old)
	if err != nil {
		return err
	}
	defer b.Close()
	info, err := b.Stat()
	if err != nil {
		return err
	}
	var fresh, was [page]byte
	return extents(a, func(from, to int64) error {
		for at := from - from%page; at < to; at += page {
			n, _ := a.ReadAt(fresh[:], at)
			clear(was[:])
			_, _ = b.ReadAt(was[:], at)
			if bytes.Equal(fresh[:n], was[:n]) || rnd.IntN(2) == 0 || at >= info.Size() && rnd.IntN(2) == 0 {
				continue
			}
			cut := 0
			if rnd.IntN(4) == 0 {
				cut = min(n, page/8*rnd.IntN(8)) // the sectors before the cut are new
			}
			if _, err := a.WriteAt(was[cut:n], at+int64(cut)); err != nil {
				return err
			}
		}
		return nil
	})
}

// extents calls do for each range of a file that is not a hole.
func extents(f *os.File, do func(from, to int64) error) error {
	for at := int64(0); ; {
		from, err := f.Seek(at, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) {
			return nil
		}
		if err != nil {
			return err
		}
		to, err := f.Seek(from, unix.SEEK_HOLE)
		if err != nil {
			return err
		}
		if err := do(from, to); err != nil {
			return err
		}
		at = to
	}
}

// copySparse copies a file and keeps its holes.
func copySparse(to, from string) error {
	src, err := os.Open(from)
	if err != nil {
		return err
	}
	defer src.Close()
	info, err := src.Stat()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	dst, err := os.OpenFile(to, os.O_RDWR|os.O_CREATE|os.O_TRUNC, info.Mode().Perm())
	if err != nil {
		return err
	}
	err = dst.Truncate(info.Size())
	if err == nil {
		err = extents(src, func(from, to int64) error {
			_, err := io.Copy(io.NewOffsetWriter(dst, from), io.NewSectionReader(src, from, to-from))
			return err
		})
	}
	return errors.Join(err, dst.Close())
}

func copyFolder(to, from string) error {
	if err := os.MkdirAll(to, 0o700); err != nil {
		return err
	}
	for _, name := range filesOf(from) {
		if err := copySparse(filepath.Join(to, name), filepath.Join(from, name)); err != nil {
			return err
		}
	}
	return nil
}

// filesOf lists the files below a folder.
func filesOf(dir string) (names []string) {
	_ = filepath.WalkDir(dir, func(name string, e fs.DirEntry, err error) error {
		if err == nil && e.Type().IsRegular() {
			inside, _ := filepath.Rel(dir, name)
			names = append(names, inside)
		}
		return nil
	})
	return names
}

func sortedUnion(a, b []string) []string {
	all := append(slices.Clone(a), b...)
	slices.Sort(all)
	return slices.Compact(all)
}
