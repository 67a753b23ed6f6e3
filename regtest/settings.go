package regtest

import (
	"context"
	"errors"
	"time"

	"cairn/daemon"
	"cairn/rpc"
)

// settings contains what a test has set at run time, and what a restart would lose.
type settings struct {
	mining  rpc.MiningStatus
	offline bool
	bans    []rpc.Ban
	peers   []rpc.AddedNode
}

func settingsOf(d *daemon.Daemon) settings {
	b := d.Backend()
	return settings{b.Node.MiningStatus(), !b.Network.Local().Active, b.Network.Bans(), b.Network.AddedNodes()}
}

// applyTo configures a node that has just started.
func (s settings) applyTo(d *daemon.Daemon) (err error) {
	b, ctx := d.Backend(), context.Background()
	if s.offline {
		err = b.Network.SetActive(ctx, false)
	}
	for _, ban := range s.bans {
		if until := time.Unix(ban.Until, 0); time.Now().Before(until) {
			err = errors.Join(err, b.Network.Ban(ban.Address, until))
		}
	}
	for _, peer := range s.peers {
		err = errors.Join(err, b.Network.AddNode(peer.Address))
	}
	d.SetHashRate(float64(s.mining.Limit))
	if s.mining.On {
		err = errors.Join(err, b.Node.StartMining(ctx, s.mining.Threads))
	}
	return err
}
