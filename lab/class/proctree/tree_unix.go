//go:build unix

package proctree

import (
	"os/exec"
	"syscall"
)

func startTree(cmd *exec.Cmd) (kill func(), err error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	dieWithParent(cmd.SysProcAttr)
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	group := cmd.Process.Pid
	return func() {
		_ = syscall.Kill(-group, syscall.SIGKILL) // an error means that all have ended
		_ = cmd.Process.Kill()                    // it may have left its group
	}, nil
}
