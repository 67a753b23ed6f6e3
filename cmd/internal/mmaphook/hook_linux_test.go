package mmaphook

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"cairn/test/testfile"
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

func TestInstalledHookTurnsOffReadAheadOnlyForMemtableLogs(t *testing.T) {
	Install(func(int) {})
	for name, want := range map[string]bool{"00001.mem": true, "000001.sst": false, "000001.vlog": false} {
		path := filepath.Join(t.TempDir(), name)
		f, err := os.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		m, err := unix.Mmap(int(f.Fd()), 0, 4096, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
		if err != nil {
			t.Fatal(err)
		}
		_, mapping, _ := strings.Cut(testfile.Text(t, "/proc/self/smaps"), "/"+name+"\n")
		flags := regexp.MustCompile(`VmFlags:.*`).FindString(mapping)
		if random := slices.Contains(strings.Fields(flags), "rr"); random != want {
			t.Errorf("%s is mapped with %q, want the flag rr: %v", name, flags, want)
		}
		if err := unix.Munmap(m); err != nil {
			t.Fatal(err)
		}
	}
}
