package labcmd

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/noderun"
	"cairn/daemon"
	"cairn/daemon/history"
	"cairn/daemon/recorder"
	"cairn/lab"
	"cairn/lab/byzantine"
	"cairn/node"
	"cairn/p2p"
)

// labNodeCommand returns the command `cairn lab node`, with which a lab starts its nodes. It works like `cairn node`,
// but also reads orders from standard input, with which the lab injects faults.
func labNodeCommand(newNode func(noderun.FaultInjector) *cobra.Command) *cobra.Command {
	c := newNode(new(faults))
	c.Hidden = true
	return c
}

// faults executes the lab's orders to inject faults into this node.
type faults struct {
	offset atomic.Int64 // how far the node's clock is ahead of the machine's clock, in nanoseconds
	node   *daemon.Daemon
	params *chain.Params
	player *byzantine.Player
	record *recorder.Recorder
	log    *slog.Logger
}

// Wrap wraps the node, so that the lab can later order it to behave like a Byzantine node.
func (f *faults) Wrap(n *node.Node) node.Behaviour {
	// Start sets f.record later, but before there is anything to record.
	f.player = byzantine.New(n, func(line *history.Record) { f.record.Write(line) })
	return f.player
}

// Clock returns the time of the node's clock, which the lab can set ahead or back.
func (f *faults) Clock() time.Time { return time.Now().Add(time.Duration(f.offset.Load())) }

// Start starts to read the lab's orders. If the lab closes the pipe, or exits, the node shuts down.
func (f *faults) Start(d *daemon.Daemon, cfg daemon.Config, stop func()) {
	f.node, f.params, f.record, f.log = d, cfg.Params, cfg.Record, cfg.Logger
	go func() {
		f.executeOrders(os.Stdin)
		stop()
	}()
	go f.recordLossStats(d.Done())
}

// recordLossStats writes statistics about lossy links to the node's history every second: how many messages from these
// links the node has processed, and how many it has dropped.
func (f *faults) recordLossStats(done <-chan struct{}) {
	second := time.NewTicker(time.Second)
	defer second.Stop()
	for {
		select {
		case <-done:
			return
		case <-second.C:
			if got, dropped := f.node.Network().Lost(); got+dropped > 0 {
				f.record.Write(&history.Record{Kind: history.Link, Got: got, Dropped: dropped})
			}
		}
	}
}

// executeOrders executes the lab's orders. Each line of the input is one order.
func (f *faults) executeOrders(orders io.Reader) {
	lines := bufio.NewScanner(orders)
	lines.Buffer(nil, 2*lab.MaxEvent) // an order can contain a whole mining strategy
	for lines.Scan() {
		verb, rest, _ := strings.Cut(lines.Text(), " ")
		if err := f.executeOrder(verb, strings.Fields(rest)); err != nil {
			f.log.Warn("order of the lab failed", "order", lines.Text(), "err", err)
		}
	}
}

func (f *faults) executeOrder(verb string, words []string) error {
	switch {
	case verb == "skew" && len(words) == 1:
		return f.setClockOffset(words[0])
	case verb == "hashrate" && len(words) == 1:
		rate, err := strconv.ParseFloat(words[0], 64)
		if err != nil {
			return err
		}
		f.node.SetHashRate(rate)
		f.record.Write(&history.Record{Kind: history.Rate, Hashes: int64(rate)})
		return nil
	case verb == "mine" && len(words) == 1:
		return f.setMining(words[0] == "true")
	case verb == "lose" && len(words) > 1:
		percent, err := strconv.Atoi(strings.TrimSuffix(words[0], "%"))
		if err != nil {
			return err
		}
		return f.setMessageLoss(percent, words[1:])
	case verb == "turn":
		return f.setBehaviour(strings.Join(words, " "))
	case verb == "hear":
		f.node.Network().LoseNothing()
		return nil
	}
	return fmt.Errorf("unknown order %q", verb)
}

func (f *faults) setMining(on bool) error {
	miner := f.node.Backend().Node
	if on {
		const sameThreads = 0
		return miner.StartMining(context.Background(), sameThreads)
	}
	return miner.StopMining(context.Background())
}

func (f *faults) setClockOffset(by string) error {
	offset, err := time.ParseDuration(by)
	if err != nil {
		return err
	}
	f.offset.Store(int64(offset))
	f.record.Write(&history.Record{Kind: history.Clock, Offset: offset.Milliseconds()})
	return nil
}

// setMessageLoss makes the node drop a percentage of the messages from the given peers.
func (f *faults) setMessageLoss(percent int, peers []string) error {
	for _, text := range peers {
		from, err := p2p.ParsePeer(text)
		if err != nil {
			return err
		}
		f.node.Network().Lose(from, percent)
	}
	return nil
}

// setBehaviour makes the node Byzantine, or honest again. The argument is an order from the lab, in JSON.
func (f *faults) setBehaviour(text string) error {
	var order byzantine.Order
	if err := json.Unmarshal([]byte(text), &order); err != nil {
		return err
	}
	part, err := order.Part(f.params, p2p.ParsePeer)
	if err != nil {
		return err
	}
	return f.node.Act(func(now chain.Time) (node.Outcome, error) { return f.player.Turn(now, part) })
}
