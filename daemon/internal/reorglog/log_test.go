package reorglog

import (
	"slices"
	"testing"

	"cairn/rpc"
)

func TestReorgLogDropsOldRecordsBeyondLimitOfPayments(t *testing.T) {
	for _, c := range []struct{ undone, kept []int }{
		{[]int{maxUndone - 1, 1}, []int{maxUndone - 1, 1}},
		{[]int{1, maxUndone - 1, 1}, []int{maxUndone - 1, 1}},
		{[]int{1, maxUndone + 1}, []int{maxUndone + 1}}, // the newest record stays, whatever its size
	} {
		var log records
		for i, n := range c.undone {
			log.list = append(log.list, reorgRecord{i, rpc.ReorgRecord{ReorgEvent: rpc.ReorgEvent{Txs: make([]rpc.TxFate, n)}}})
		}
		gone, _ := log.addNew(nil)
		var kept []int
		for _, r := range log.list {
			kept = append(kept, len(r.Reorg.Txs))
		}
		if !slices.Equal(kept, c.kept) || len(gone)+len(kept) != len(c.undone) {
			t.Errorf("of records with %v payments, those with %v are kept, and %d deleted", c.undone, kept, len(gone))
		}
	}
}
