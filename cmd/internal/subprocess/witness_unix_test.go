//go:build unix

package subprocess

import (
	"os/exec"
	"strconv"
	"syscall"
	"testing"
	"testing/synctest"
)

func TestWitnessCountsOnlyRequestsToExit(t *testing.T) {
	for signal, want := range map[syscall.Signal]bool{syscall.SIGTERM: true, syscall.SIGHUP: false, syscall.SIGCONT: false} {
		w := startWitness()
		if err := w.cmd.Process.Signal(signal); err != nil {
			t.Fatal(err)
		}
		if got := w.awaitExitRequest(); got != want {
			t.Errorf("%v counts: %v, want %v", signal, got, want)
		}
		w.close()
	}
}

// The bubble's clock stands still during the wait for a process, so the signal is in time on any computer.
func TestWitnessAwaitsLateSignal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := startWitness()
		defer w.close()
		sender := exec.Command("/bin/sh", "-c", "sleep 0.1; kill "+strconv.Itoa(w.cmd.Process.Pid))
		if err := sender.Start(); err != nil {
			t.Fatal(err)
		}
		if !w.awaitExitRequest() {
			t.Error("the witness has missed the signal")
		}
		if err := sender.Wait(); err != nil {
			t.Error(err)
		}
	})
}

func TestWitnessWithoutProcessNoticesNothing(t *testing.T) {
	var w witness
	defer w.close()
	if w.awaitExitRequest() {
		t.Error("it reports a signal")
	}
}
