package wallet_test

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/sync/errgroup"

	"cairn/chain"
	"cairn/wallet"
)

func open(t testing.TB, path string) *wallet.Wallet {
	t.Helper()
	w, err := wallet.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// Programs that ask for an address at the same time get different ones. Time is virtual, so that no
// program gives up waiting for the lock on a slow disk.
func TestConcurrentNextAddressCallsGetDistinctAddresses(t *testing.T) {
	synctest.Test(t, askConcurrently)
}

func askConcurrently(t *testing.T) {
	const programs, each = 8, 5
	path := create(t, "dev", about).Path()
	var g errgroup.Group
	got := make([][]chain.Address, programs)
	for i := range programs {
		w := open(t, path)
		g.Go(func() error {
			for range each {
				a, err := w.NextAddress(wallet.Receive)
				if err != nil {
					return err
				}
				got[i] = append(got[i], a)
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		t.Fatal(err)
	}
	seen := map[chain.Address]bool{}
	for _, row := range got {
		for _, a := range row {
			seen[a] = true
		}
	}
	if n := open(t, path).Next(wallet.Receive); len(seen) != programs*each || n != programs*each {
		t.Errorf("%d addresses, the counter says %d", len(seen), n)
	}
}

// While a Wallet holds the lock, others cannot use the file. Lock reads the changes that others made before.
func TestLockExcludesOthersAndReloadsWalletFile(t *testing.T) {
	mine := create(t, "dev", about)
	other := open(t, mine.Path())
	next(t, other, wallet.Change)
	release, err := mine.Lock(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if mine.Next(wallet.Change) != 1 {
		t.Error("the counter that the other program advanced was not read")
	}
	next(t, mine, wallet.Change) // the holder of the lock can lock again
	hurry := wallet.HurryLock()
	_, err = other.NextAddress(wallet.Change)
	if !errors.Is(err, wallet.ErrInUse) {
		t.Fatalf("advanced a counter while another program held the lock: %v", err)
	}
	if hasJobControl := runtime.GOOS != "windows"; strings.Contains(err.Error(), "`fg`") != hasJobControl {
		t.Errorf("the advice is wrong for %s: %v", runtime.GOOS, err)
	}
	hurry()
	gone, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := other.Lock(gone); !errors.Is(err, context.Canceled) {
		t.Errorf("waits although the context is cancelled: %v", err)
	}
	if err := release(); err != nil {
		t.Fatal(err)
	}
	next(t, other, wallet.Change)
	if n := open(t, mine.Path()).Next(wallet.Change); n != 3 {
		t.Errorf("the counter says %d", n)
	}
}

func TestLockOutlastsSeveralRemotePayments(t *testing.T) {
	mine := create(t, "dev", about)
	other := open(t, mine.Path())
	synctest.Test(t, func(t *testing.T) {
		release, err := other.Lock(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		time.AfterFunc(19*time.Second, func() { _ = release() })
		next(t, mine, wallet.Change)
	})
}

// Five programs queue for the lock, and each keeps it for 15 s. If one keeps it for a minute, the rest give up.
func TestLockWaitsWhileItChangesHands(t *testing.T) {
	path := create(t, "dev", about).Path()
	for turn, want := range map[time.Duration]int32{15 * time.Second: 0, time.Minute: 4} {
		synctest.Test(t, func(t *testing.T) {
			var g errgroup.Group
			var refused atomic.Int32
			for range 5 {
				w := open(t, path)
				g.Go(func() error {
					release, err := w.Lock(t.Context())
					if errors.Is(err, wallet.ErrInUse) {
						refused.Add(1)
						return nil
					}
					if err != nil {
						return err
					}
					time.Sleep(turn)
					return release()
				})
			}
			if err := g.Wait(); err != nil || refused.Load() != want {
				t.Errorf("turns of %v: %d programs gave up, want %d: %v", turn, refused.Load(), want, err)
			}
		})
	}
}
