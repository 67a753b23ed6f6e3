package labcmd

import (
	"fmt"
	"path/filepath"

	"cairn/cmd/internal/cmdutil"
	"cairn/internal/owner"
	"cairn/lab"
)

// labLogs contains the possible beginnings of a background lab's log. A file that begins differently is not such a
// log, so CreateLog does not replace it. The last two texts are from version 0.2.0.
var labLogs = []string{"cairn", "making a network with a genesis", "the whole lab"}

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
	log, err := cmdutil.CreateLog(path, labLogs...)
	if err != nil {
		return err
	}
	defer log.Close()
	args := append([]string{"lab", "up", "--no-watch", "--force"}, env.CommandLineFlags("detach", "no-watch", "force", "json")...)
	fmt.Fprintln(log, "cairn", cmdutil.ShellJoin(args))
	keeper, err := cmdutil.NewDetached(log, args...)
	if err != nil {
		return err
	}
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
