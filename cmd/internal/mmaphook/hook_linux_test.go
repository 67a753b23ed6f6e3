package mmaphook

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"golang.org/x/sys/unix"
)

// This test fails, or hangs, if an upgrade of golang.org/x/sys changes the variable that Install modifies.
func TestInstalledHookSeesWritableMappings(t *testing.T) {
	f, err := os.Create(filepath.Join(t.TempDir(), "table"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	const size = 4096
	if err := f.Truncate(size); err != nil {
		t.Fatal(err)
	}
	var reported []int
	Install(func(fd int) { reported = append(reported, fd) })
	fd := int(f.Fd())
	for _, prot := range []int{unix.PROT_READ, unix.PROT_READ | unix.PROT_WRITE} {
		m, err := unix.Mmap(fd, 0, size, prot, unix.MAP_SHARED)
		if err != nil {
			t.Fatal(err)
		}
		if len(mapper.active) != 1 {
			t.Errorf("%d active mappings, want 1", len(mapper.active))
		}
		if err := unix.Munmap(m); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.Equal(reported, []int{fd}) {
		t.Errorf("reported descriptors %v, want only %d", reported, fd)
	}
}
