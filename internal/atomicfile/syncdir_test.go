package atomicfile

import (
	"os"
	"testing"
)

// SyncDir hides its errors, so it could fail on a whole system without notice.
func TestSyncDirSucceeds(t *testing.T) {
	if err := syncDir(os.TempDir()); err != nil { // Wine 8 cannot remove a folder of t.TempDir
		t.Error(err)
	}
}
