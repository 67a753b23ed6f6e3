package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// withScripts returns a new folder with shell scripts, which stand in for the programs at their paths.
func withScripts(t *testing.T, scripts map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range scripts {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte("#!/bin/sh\n"+text+"\n"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestServiceWaitsForNodeAndKeepsRetrying(t *testing.T) {
	unit := testfile.Text(t, "../docs/cairn.service")
	for _, line := range []string{"Type=notify", "NotifyAccess=all", "TimeoutStartSec=infinity", "Restart=on-failure", "RestartSec=10"} {
		if !strings.Contains(unit, "\n"+line+"\n") {
			t.Errorf("the unit lacks %s", line)
		}
	}
}

func TestPostinstallSucceedsIfNodeFailsOrHangs(t *testing.T) {
	testenv.Program(t, "sh")
	script := testfile.Text(t, "postinstall.sh")
	limit := regexp.MustCompile(`timeout \S+ (\d+) systemctl`).FindStringSubmatch(script)
	if limit == nil {
		t.Fatal("the restart has no time limit")
	}
	if seconds, _ := strconv.Atoi(limit[1]); seconds >= 90 {
		t.Errorf("the restart alone may take %d s", seconds)
	}
	script = strings.NewReplacer("/run/systemd/system", "/", " "+limit[1]+" ", " 0.1 ").Replace(script)
	for _, restart := range []string{"exit 1", "exec sleep 600"} {
		dir := withScripts(t, map[string]string{"getent": "", "systemctl": `[ "$1" = daemon-reload ] || ` + restart})
		c := exec.Command("sh", "-c", script)
		c.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"))
		if r := testproc.Try(t, c); r.Code != 0 || !strings.Contains(r.Err, "journalctl") {
			t.Errorf("after %q, the script gives %+v", restart, r)
		}
	}
}

// nfpm copies the times and the modes of the files that it packs.
func TestDistGivesPackagesFixedTimesAndModes(t *testing.T) {
	testenv.Program(t, "bash")
	c := exec.Command("bash", "-c", "umask 077\n"+testfile.Text(t, "../tools/scripts/dist.sh"), "dist.sh", "linux/amd64")
	c.Env = append(os.Environ(), "SOURCE_DATE_EPOCH=1798099358", "TZ=JST-9")
	c.Dir = withScripts(t, map[string]string{
		"tools/scripts/version.sh": "echo 1.0.0",
		"tools/scripts/install.sh": "d=$1/share/doc/cairn; mkdir -p $1/bin $d; touch $1/bin/cairn; cd $d; touch LICENSE THIRD-PARTY.txt",
		"tools/scripts/build.sh":   "touch $1",
		"bin/tools/nfpm":           "find bin/stage -exec stat -c '%Y %a %n' {} + >bin/dist/staged",
		"bin/tools/packaging":      "",
	})
	testproc.Output(t, c)
	for _, line := range testfile.Lines(t, c.Dir, "bin/dist/staged") {
		if !strings.HasPrefix(line, "1798099358 755 ") && !strings.HasPrefix(line, "1798099358 644 ") {
			t.Errorf("nfpm gets the time, mode and name %s", line)
		}
	}
}
