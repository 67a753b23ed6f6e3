package cmdutil

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"cairn/test/testproc"
)

func TestNoteLockWaitSpeaksOnlyLateAndToPeople(t *testing.T) {
	for name, c := range map[string]struct {
		env       Env
		wait      time.Duration
		wantsNote bool
	}{
		"short wait": {wait: 2900 * time.Millisecond},
		"long wait":  {wait: 3100 * time.Millisecond, wantsNote: true},
		"--json":     {env: Env{JSON: true}, wait: time.Hour},
		"--quiet":    {env: Env{Quiet: true}, wait: time.Hour},
	} {
		keys, own, err := testproc.OpenPTY(80)
		if err != nil {
			t.Fatal(err)
		}
		defer keys.Close()
		c.env.Err = own
		waitAtLock(t, &c.env, c.wait)
		_ = own.Close()
		shown, _ := io.ReadAll(keys) // a closed terminal ends with an error
		want := ""
		if c.wantsNote {
			want = "waiting for a rival; if Ctrl-Z or & has suspended it, run `fg` in its terminal\r\n"
		}
		if string(shown) != want {
			t.Errorf("%s: got %q, want %q", name, shown, want)
		}
	}
	var pipe strings.Builder
	waitAtLock(t, &Env{Err: &pipe}, time.Hour)
	if pipe.Len() > 0 {
		t.Errorf("a pipe gets %q", pipe.String())
	}
}

// waitAtLock lets a command get a lock after some virtual time, and then run for another hour.
func waitAtLock(t *testing.T, env *Env, wait time.Duration) {
	synctest.Test(t, func(*testing.T) {
		stop := env.NoteLockWait("a rival")
		time.Sleep(wait)
		stop()
		time.Sleep(time.Hour)
	})
}
