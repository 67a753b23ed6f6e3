package atomicfile

import "testing"

// SyncDir hides its errors, so it could fail on a whole system without notice.
func TestSyncDirSucceeds(t *testing.T) {
	if err := syncDir(t.TempDir()); err != nil {
		t.Error(err)
	}
}
