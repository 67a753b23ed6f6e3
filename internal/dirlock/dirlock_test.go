package dirlock

import (
	"errors"
	"os"
	"sync"
	"testing"
)

func TestAcquireFailsWhileLockIsHeld(t *testing.T) {
	dir := t.TempDir()
	if _, held := Holder(dir); held {
		t.Error("a directory without a lock file has a holder")
	}
	first, err := Acquire(dir)
	if err != nil {
		t.Fatal(err)
	}
	var locked *LockedError
	if _, err := Acquire(dir); !errors.As(err, &locked) || locked.PID != os.Getpid() || locked.Dir != dir {
		t.Errorf("the second one: %v", err)
	}
	if pid, held := Holder(dir); !held || pid != os.Getpid() {
		t.Errorf("holder %d, %v", pid, held)
	}
	if err := errors.Join(first.Release(), first.Release()); err != nil {
		t.Error(err)
	}
	if _, held := Holder(dir); held {
		t.Error("a released lock has a holder")
	}
}

// Commands may call Holder at any time, even while another process is acquiring the lock.
func TestQueryingLockHolderDoesNotBlockAcquire(t *testing.T) {
	dir := t.TempDir()
	var looking sync.WaitGroup
	defer looking.Wait()
	stop := make(chan struct{})
	defer close(stop)
	for range 4 {
		looking.Go(func() {
			for {
				select {
				case <-stop:
					return
				default:
					Holder(dir)
				}
			}
		})
	}
	for range 200 {
		l, err := Acquire(dir)
		if err != nil {
			t.Fatal(err)
		}
		if err := l.Release(); err != nil {
			t.Fatal(err)
		}
	}
}

func TestIsCopyNeedsProof(t *testing.T) {
	for ids, want := range map[[2]string]bool{
		{"2@5.1", "2@5.1"}: false, {"2@5.1", "2@6.1"}: true, {"2@5.1", "3@5.1"}: false,
		{"2", "2@5.1"}: false, {"3", "2@5.1"}: true, {"2", "3"}: true, {"", "2@5.1"}: false, {"2", ""}: false,
	} {
		if got := IsCopy(ids[0], ids[1]); got != want {
			t.Errorf("%q: got %v", ids, got)
		}
	}
}
