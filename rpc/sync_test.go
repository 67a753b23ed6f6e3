package rpc

import (
	"strings"
	"testing"
)

func TestSyncDoesNotCallTheValidatorsBranchHeavier(t *testing.T) {
	for _, chosen := range []bool{false, true} {
		s := &Sync{Phase: "headers", Chosen: chosen}
		if strings.Contains(s.String(), "heavier") == chosen {
			t.Errorf("chosen %v: %v", chosen, s)
		}
	}
}
