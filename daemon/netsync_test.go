package daemon

import (
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon/internal/eventloop"
	"cairn/daemon/internal/timeline"
	"cairn/node"
	"cairn/p2p/netsync"
)

// A payment's milestones are found among the changes of tip since its arrival. If the arrival were recorded after the
// step of the event loop, it could be later than the change that confirmed the payment.
func TestTimelineRecordsArrivalsWithinStepOfEventLoop(t *testing.T) {
	const testTime chain.Time = 1_900_000_000_000
	loop := eventloop.New(t.Context(), eventloop.Config{Clock: func() time.Time { return time.UnixMilli(int64(testTime)) }})
	go loop.Run()
	p := chain.Regtest()
	tx := chaintest.Pay(p, chaintest.Funds(p, 0), chaintest.Key(0), 1000,
		chain.Output{Value: chaintest.Funds(p, 0).Value - 1000, To: chaintest.Address(1)})
	block := chaintest.Check(p, chaintest.Next(p, p.GenesisState(), chaintest.Address(2), tx))
	gossip := &netsync.Message{Announcement: block.Announce(), Judge: func(node.Outcome) {}}
	for name, c := range map[string]struct {
		action netsync.Action
		want   chain.Time
	}{
		"downloaded":            {netsync.Received{Blocks: []chain.CheckedBlock{block}}, testTime},
		"gossiped":              {netsync.Judged{Message: gossip, Outcome: node.Outcome{Disposition: node.Accept}}, testTime},
		"gossiped and rejected": {netsync.Judged{Message: gossip, Outcome: node.Outcome{Disposition: node.Reject}}, 0},
	} {
		d := &Daemon{timeline: timeline.New(p, nil)}
		if err := loop.Look(func(v eventloop.View) { d.startActions(v, []netsync.Action{c.action}) }); err != nil {
			t.Fatal(err)
		}
		if seen, _ := d.timeline.TipChangesSinceTx(tx.ID()); seen != c.want {
			t.Errorf("%s: the payment arrived at %d, want %d", name, seen, c.want)
		}
	}
}
