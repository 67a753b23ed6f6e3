package labcmd

import (
	"fmt"
	"path/filepath"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/subprocess"
	"cairn/internal/owner"
	"cairn/lab"
)

// labLog is the first word of a background lab's log. CreateLog replaces no file that begins differently.
const labLog = "cairn"

// detachLab runs `cairn lab up` in the background, and waits until the lab can pay. The caller must have
// called confirmTakeover, because that process cannot ask.
func detachLab(env *cmdutil.Env, dir string) error {
	if old, err := lab.Open(dir); err == nil {
		return occupied(&lab.UpError{Dir: dir, PID: old.PID})
	}
	if err := owner.MkdirAll(filepath.Dir(filepath.Clean(dir)), 0o700); err != nil {
		return err
	}
	path := filepath.Clean(dir) + ".log"
	log, err := cmdutil.CreateLog(path, func(begin string) bool { return strings.HasPrefix(begin, labLog) })
	if err != nil {
		return err
	}
	defer log.Close()
	args := append([]string{"lab", "up", "--no-watch", "--force"}, env.CommandLineFlags("detach", "no-watch", "force", "json")...)
	fmt.Fprintln(log, labLog, cmdutil.ShellJoin(args))
	keeper, err := subprocess.NewDetached(log, args...)
	if err != nil {
		return err
	}
	keeper.Dir, keeper.Env = filepath.Dir(path), env.AbsoluteEnviron() // the user may want to unmount the current folder
	fmt.Fprintf(env.Err, "starting in the background …\n")
	var l *lab.Lab
	err = keeper.RunUntil(env.Context(), func() bool {
		l, _ = lab.Open(dir) // it fails until the lab has written its state
		return l != nil && l.Ready && l.PID == keeper.Process.Pid
	})
	if err != nil {
		return fmt.Errorf("the lab stopped: %w", err)
	}
	defer fmt.Fprintf(env.Err, "watch it with `%s`, and shut it down with `%s`\n",
		"cairn watch"+cmdutil.LabFlag(dir), "cairn lab down"+cmdutil.LabFlag(dir))
	return newView(l).showStatus(env)
}
