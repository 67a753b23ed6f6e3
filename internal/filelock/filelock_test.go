package filelock

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestTryLockFailsWhileLockIsHeld(t *testing.T) {
	name := filepath.Join(t.TempDir(), "lock")
	if Held(name) {
		t.Error("a missing file is held")
	}
	if _, err := os.Stat(name); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("Held created the file: %v", err)
	}
	f, err := TryLock(name, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := TryLock(name, 0o600); !errors.Is(err, ErrLocked) || !Held(name) {
		t.Errorf("second lock: %v, held: %v", err, Held(name))
	}
	if err := f.Close(); err != nil || Held(name) {
		t.Errorf("close: %v, held: %v", err, Held(name))
	}
}

func TestLockWaitsForRelease(t *testing.T) {
	name := filepath.Join(t.TempDir(), "lock")
	synctest.Test(t, func(t *testing.T) {
		first, err := TryLock(name, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(2*time.Second, func() { _ = first.Close() })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := Lock(ctx, name, 0o600); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("before the release: %v", err)
		}
		second, err := Lock(t.Context(), name, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		_ = second.Close()
	})
}
