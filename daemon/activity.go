package daemon

import (
	"cairn/daemon/internal/eventloop"
	"cairn/internal/nodename"
	"cairn/node"
	"cairn/p2p"
)

// noteCommit passes the steps of a commit to the parts that follow every block.
func (d *Daemon) noteCommit(steps []node.Step) {
	d.account.Committed(steps)
	d.activity.Committed(steps)
}

// nodeNames returns the names of nodes by their ids, for the activity log. Like `cairn peers`, it omits a name that
// several nodes of the census use.
func (d *Daemon) nodeNames(v eventloop.View) map[string]string {
	if !d.networkReady() {
		return nil
	}
	agents := map[string]string{p2p.Name(d.net.ID()): d.cfg.Network.Agent}
	for _, m := range d.census.In(v).Members(v.Now()) {
		agents[p2p.Name(m.Peer)] = m.Agent
	}
	for p, agent := range d.net.Agents() { // the census learns of a new peer's name only at its next update
		agents[p2p.Name(p)] = agent
	}
	return nodename.Unique(agents)
}
