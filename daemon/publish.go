package daemon

import (
	"errors"

	"cairn/node"
	"cairn/p2p/netsync"
)

// The event loop must not publish messages, because that can block: PublishTx waits for its rate limit, and libp2p for
// room in its queue. Two other goroutines therefore publish the messages: one for blocks and one for transactions, so
// that slow transactions do not delay blocks.

// maxOutbox is the capacity of each channel in the outbox. An element is a list of messages.
const maxOutbox = 256

// outbox contains the messages that are waiting to be published.
type outbox struct {
	blocks chan []netsync.Action // blocks, tip claims, votes, and messages that simulate Byzantine behaviour
	txs    chan []netsync.Action
}

func newOutbox() outbox {
	return outbox{make(chan []netsync.Action, maxOutbox), make(chan []netsync.Action, maxOutbox)}
}

// queuePublishActions queues the actions that publish a message, and returns the others. If a queue is full, its
// messages are dropped, and counted in the result.
func (o outbox) queuePublishActions(actions []netsync.Action) (others []netsync.Action, dropped int) {
	blocks, txs, others := sorted(actions)
	return others, post(o.blocks, blocks) + post(o.txs, txs)
}

// post queues a list of messages. If the queue is full, post drops the list, and returns the number of dropped
// messages.
func post(to chan<- []netsync.Action, list []netsync.Action) (dropped int) {
	if len(list) == 0 {
		return 0
	}
	select {
	case to <- list:
		return 0
	default:
		return len(list)
	}
}

func (d *Daemon) publishBlocks() { d.runPublishLoop(d.outbox.blocks) }

func (d *Daemon) publishTxs() { d.runPublishLoop(d.outbox.txs) }

// runPublishLoop publishes queued messages until the node stops.
func (d *Daemon) runPublishLoop(from <-chan []netsync.Action) {
	for {
		select {
		case <-d.life.Done():
			return
		case list := <-from:
			for _, a := range list {
				if err := d.publish(a); err != nil && d.life.Err() == nil {
					d.log.Debug("not published", "err", err)
				}
			}
		}
	}
}

// publish publishes the message that an action contains, if any.
func (d *Daemon) publish(a netsync.Action) error {
	switch a := a.(type) {
	case netsync.PublishBlock:
		return d.net.PublishBlock(a.CompactBlock())
	case netsync.PublishTip:
		if a.Reach == netsync.AllNow {
			return d.net.PublishTip(a.Claim)
		}
		return d.net.SendTip(a.Claim, a.Reach == netsync.AllSoon)
	case netsync.PublishTx:
		return d.net.PublishTx(a.Tx)
	case netsync.PublishVotes:
		return d.net.PublishVotes(a.Raw)
	case netsync.PublishRaw:
		return d.publishByzantine(a.Message)
	}
	return nil
}

func (d *Daemon) publishByzantine(m node.Message) error {
	switch {
	case m.Votes != nil:
		return d.publishByzantineVotes(m)
	case m.To != nil:
		return errors.New("gossip reaches all peers: a message to some of them is not sent")
	case m.Block != nil:
		return d.net.PublishBlock(m.Block)
	case m.Tx != nil:
		return d.net.PublishTx(m.Tx)
	case m.Tip != nil:
		return d.net.PublishTip(*m.Tip)
	}
	return nil
}

// publishNow publishes the messages that the given actions contain, without queuing them. It returns the other
// actions. If a message cannot be published, publishNow logs the given warning.
func (d *Daemon) publishNow(actions []netsync.Action, warning string) (others []netsync.Action) {
	blocks, txs, others := sorted(actions)
	for _, a := range append(blocks, txs...) {
		if err := d.publish(a); err != nil {
			d.log.Warn(warning, "err", err)
		}
	}
	return others
}

// sorted divides actions into three lists. The first one contains actions that publish blocks, tip claims, votes, or
// messages that simulate Byzantine behaviour. The second one contains actions that publish transactions, and the
// third one all others.
func sorted(actions []netsync.Action) (blocks, txs, others []netsync.Action) {
	for _, a := range actions {
		switch a.(type) {
		case netsync.PublishBlock, netsync.PublishTip, netsync.PublishVotes, netsync.PublishRaw:
			blocks = append(blocks, a)
		case netsync.PublishTx:
			txs = append(txs, a)
		default:
			others = append(others, a)
		}
	}
	return blocks, txs, others
}
