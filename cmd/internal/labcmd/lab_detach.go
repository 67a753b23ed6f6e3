package labcmd

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/labview"
	"cairn/lab"
)

// labLogs contains the possible beginnings of a background lab's log. A file that begins differently is not such a
// log, so CreateLog does not replace it. The last two texts are from version 0.2.0.
var labLogs = []string{"cairn", "making a network with a genesis", "the whole lab"}

// detachLab runs `cairn lab up` in the background, and waits until the lab can pay.
func detachLab(env *cmdutil.Env, dir string) error {
	if old, err := lab.Open(dir); err == nil {
		return occupied(&lab.UpError{Dir: dir, PID: old.PID})
	}
	program, err := os.Executable()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(filepath.Clean(dir)), 0o700); err != nil {
		return err
	}
	path := filepath.Clean(dir) + ".log"
	log, err := cmdutil.CreateLog(path, labLogs...)
	if err != nil {
		return err
	}
	defer log.Close()
	args := append([]string{"lab", "up", "--no-watch"}, env.CommandLineFlags("detach", "no-watch", "json")...)
	fmt.Fprintln(log, "cairn", cmdutil.ShellJoin(args))
	keeper := exec.Command(program, args...)
	keeper.Stdout, keeper.Stderr = log, log
	lab.Detach(keeper)
	if err := keeper.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() { ended <- keeper.Wait() }()
	fmt.Fprintf(env.Err, "starting in the background …\n")
	for {
		l, err := lab.Open(dir)
		if err == nil && l.Ready && l.PID == keeper.Process.Pid {
			defer fmt.Fprintf(env.Err, "watch it with `%s`, and shut it down with `%s`\n",
				"cairn watch"+cmdutil.LabFlag(dir), "cairn lab down"+cmdutil.LabFlag(dir))
			return newView(l).showStatus(env)
		}
		select {
		case err := <-ended:
			return errors.Join(fmt.Errorf("the lab stopped: %s", lastLine(path)), err)
		case <-env.Context().Done():
			return env.Context().Err()
		case <-time.After(labview.PollInterval):
		}
	}
}

func lastLine(path string) string {
	text, err := os.ReadFile(path)
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	return strings.TrimPrefix(lines[len(lines)-1], "cairn: ")
}
