//go:build unix

package localnode

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"cairn/internal/datadir"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

func TestRegisterAsRootLeavesTheListToTheOwnerOfHome(t *testing.T) {
	testenv.Root(t)
	const owner = 1001
	home, shop := testenv.NewHome(t), t.TempDir()
	if err := os.Chown(home, owner, owner); err != nil {
		t.Skip(err) // a user namespace may have only one user
	}
	testfile.Write(t, filepath.Join(shop, datadir.HostKey), "")
	if err := At(shop).Register(); err != nil || len(List()) != 1 {
		t.Fatalf("the nodes are %v: %v", List(), err)
	}
	err := filepath.Walk(home, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Sys().(*syscall.Stat_t).Uid != owner {
			t.Errorf("%s belongs to root", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
