package eventloop

import (
	"cairn/node"
	"cairn/p2p/netsync"
	"cairn/store"
)

// Machines describes the state machines that a Loop owns.
type Machines struct {
	Node      node.Config                     // without Store and Interrupted
	Sync      netsync.Config                  // without Node and Behaviour
	Behaviour func(*node.Node) node.Behaviour // wraps the node to simulate Byzantine behaviour; nil for an honest node

	// Restore loads the rest of the last run's state. It is called before the player and the sync protocol exist.
	Restore func(Turn) error

	// Checkpoint saves that state before and after a long reorganisation. It is never called before Restore.
	Checkpoint func(Turn)
}

// Open creates the state machines. That can take long if the last run ended during a long reorganisation.
func (l *Loop) Open(m Machines) (err error) {
	if m.Node.Interrupted, err = store.ReadPendingReorg(l.disk); err != nil {
		return err
	}
	if m.Node.Interrupted != nil {
		l.cfg.Log.Info("undoing an unfinished long reorganisation, to repeat it")
	}
	m.Node.Store = &loopStore{chainReader: l.disk, loop: l}
	if l.node, err = node.New(l.clock.WallTime(), m.Node); err != nil {
		return err
	}
	l.chain.Node = l.node
	l.gadget = m.Sync.Finality
	if err := m.Restore(Turn{l.view()}); err != nil {
		return err
	}
	l.player, l.checkpoint = l.node, m.Checkpoint
	if m.Behaviour != nil {
		l.player = m.Behaviour(l.node)
	}
	m.Sync.Node, m.Sync.Behaviour = l.node, l.player
	l.sync = netsync.New(m.Sync)
	return nil
}
