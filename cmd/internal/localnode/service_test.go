package localnode

import (
	"os"
	"path/filepath"
	"testing"

	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/test/testfile"
)

func TestServiceOfComparesValuesOfVariables(t *testing.T) {
	n, other := At(t.TempDir()), t.TempDir()
	for entry, want := range map[string]bool{
		"SYSTEMD_EXEC_PID=0":       true,
		"SYSTEMD_EXEC_PID=7":       false,
		"INVOCATION_ID=1":          false,
		"STATE_DIRECTORY=":         false,
		"STATE_DIRECTORY=" + other: false,
		"STATE_DIRECTORY=" + n.Dir: true,
		"STATE_DIRECTORY=" + other + string(os.PathListSeparator) + n.Dir: true,
	} {
		if got := n.ServiceOf(0, []string{entry}); (got == packaged) != want {
			t.Errorf("%s gives %+v", entry, got)
		}
	}
}

func TestServiceInNamesUnitOfControlGroup(t *testing.T) {
	for cgroups, want := range map[string]Service{
		"":                                      packaged,
		"0::/system.slice/cairn-test.service\n": {Unit: "cairn-test"},
		"2:cpu:/\n1:name=systemd:/system.slice/system-n.slice/n@a.service\n0::/\n": {Unit: "n@a"},
		"0::/user.slice/user-7.slice/user@7.service/app.slice/coin.service\n":      {Unit: "coin", User: true},
		"0::/user.slice/user-7.slice/user@7.service/app.slice/terminal.scope\n":    packaged,
	} {
		if got := serviceIn(cgroups); got != want {
			t.Errorf("%q gives %+v, want %+v", cgroups, got, want)
		}
	}
}

func TestServiceOwnsPackagedFolderUnlessAnotherProcessRunsThere(t *testing.T) {
	defer func(data, systemd string) { packagedDir, systemdDir = data, systemd }(packagedDir, systemdDir)
	packagedDir, systemdDir = filepath.Join(t.TempDir(), "cairn"), filepath.Join(t.TempDir(), "system")
	if At(packagedDir).IsService() {
		t.Error("there is a service without systemd")
	}
	testfile.Write(t, systemdDir, "")
	if !At(packagedDir).IsService() || At(t.TempDir()).IsService() {
		t.Error("the packaged folder is not the only one with a service")
	}
	lock, err := dirlock.Acquire(packagedDir)
	if err != nil {
		t.Fatal(err)
	}
	defer lock.Release()
	if At(packagedDir).IsService() {
		t.Error("a process in a terminal counts as the service")
	}
}

func TestMarkAsServiceFollowsNoCopyAndReplacesNoRecord(t *testing.T) {
	dir, copied := t.TempDir(), t.TempDir()
	At(dir).MarkAsService(packaged)
	At(dir).MarkAsService(Service{Unit: "other"})
	if n := At(dir); n.Service() != packaged || !n.IsNew() {
		t.Errorf("the marked node is %+v", n)
	}
	testfile.Write(t, filepath.Join(copied, datadir.LastStart), testfile.Read(t, dir, datadir.LastStart))
	if At(copied).IsService() {
		t.Error("the copy is a service")
	}
}
