//go:build unix

package compat_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

const unitsArchive = "units.tar.gz"

func TestStoppedServicesOfOldReleasesKeepTheirUnit(t *testing.T) {
	testenv.SkipIfShort(t)
	each(t, since(firstWithUnits), func(t *testing.T, r release) { checkUnits(t, r, cairntest.Program(t)) })
}

func TestRecordBaselineOfUnits(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithUnits), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(unitsArchive)); err == nil {
			t.Skip("already recorded")
		}
		root := t.TempDir()
		createUnits(t, r.program(t), root)
		r.pack(t, unitsArchive, root)
		checkUnits(t, r, r.program(t))
	})
}

func servicesIn(t *testing.T, program, root string) (stopped, failed *node) {
	return newNode(t, program, filepath.Join(root, "stopped")), newNode(t, program, filepath.Join(root, "failed"))
}

// createUnits starts two nodes as systemd would. One is then stopped, and the other cannot reach its inviter.
func createUnits(t *testing.T, program, root string) {
	stopped, failed := servicesIn(t, program, root)
	for _, n := range []*node{stopped, failed} {
		if err := os.Mkdir(n.Dir, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	asService := func(c *exec.Cmd) *exec.Cmd {
		c.Env = append(c.Env, "STATE_DIRECTORY="+stopped.Dir+":"+failed.Dir)
		return c
	}
	stopped.Launch(asService(stopped.NodeCommand()))
	stopped.AwaitAnswer()
	stopped.stop()
	testproc.Try(t, asService(command(t, root, program, "node", "--data-dir", failed.Dir, "--join", "127.0.0.1:"+testproc.FreePort(t))))
}

// checkUnits checks that the advice for both nodes names their unit.
func checkUnits(t *testing.T, r release, program string) {
	stopped, failed := servicesIn(t, program, r.extract(t, unitsArchive))
	for _, n := range []*node{stopped, failed} {
		// A copy of a folder is no service, so the record must name the present one.
		file := filepath.Join(n.Dir, "start.json")
		start := read[map[string]any](t, file)
		start["data_dir"] = n.Dir
		write(t, file, start)
		if got := n.try("status").Err; !strings.Contains(got, "`sudo systemctl start cairn`") {
			t.Errorf("the advice for the %s service is: %s", n.String(), got)
		}
	}
}
