package nodecmd

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/localnode"
	"cairn/test/testenv"
)

// folderOnOtherDisk returns an empty folder to which no file in the current folder can be renamed.
func folderOnOtherDisk(t *testing.T) string {
	dir, err := os.MkdirTemp("/dev/shm", "cairn-test-")
	testenv.Need(t, "a folder in /dev/shm", err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	var here, there syscall.Stat_t
	if err := errors.Join(syscall.Stat(".", &here), syscall.Stat(dir, &there)); err != nil || here.Dev == there.Dev {
		t.Skip("the temporary folder is in /dev/shm", err)
	}
	return dir
}

func TestNetworkNewWorksWithFoldersOnAnotherDisk(t *testing.T) {
	for _, folder := range []string{"nodes", "networks"} {
		t.Run(folder, func(t *testing.T) {
			cmdtest.InEmptyHome(t)
			if err := errors.Join(os.Mkdir(".cairn", 0o700), os.Symlink(folderOnOtherDisk(t), filepath.Join(".cairn", folder))); err != nil {
				t.Fatal(err)
			}
			p := newNetwork(t, "senate --validators judge")
			if nodes := localnode.List().On(p); len(nodes) != 1 || !localnode.At(filepath.Join(".cairn", "senate")).IsOn(p) {
				t.Errorf("the nodes are %v, or home is missing", nodes)
			}
		})
	}
}
