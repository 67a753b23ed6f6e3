package notekeeper

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"cairn/chain"
	"cairn/internal/chainnote"
	"cairn/store"
)

func TestFollowRetriesAFailedWriteWithoutANewBlock(t *testing.T) {
	dir := t.TempDir()
	db, err := store.Open(store.Config{Dir: dir, Params: chain.Regtest()})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	obstacle := filepath.Join(dir, "chain", "tip.json")
	if err := os.MkdirAll(filepath.Join(obstacle, "file"), 0o700); err != nil {
		t.Fatal(err)
	}
	k := Open(Config{Dir: dir}, db)

	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var rounds int
	k.Follow(ctx, func() <-chan struct{} {
		if rounds++; rounds == 2 { // the first update has failed too
			_ = os.RemoveAll(obstacle) // otherwise, the note stays unknown
			cancel()
		}
		return nil
	})
	if n, known := chainnote.Read(dir); !known || n.Tip != chain.Regtest().GenesisID() {
		t.Errorf("after %d rounds, the note is %+v, %v", rounds, n, known)
	}
}
