package nemesis_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"sync/atomic"
	"time"
)

// A client is the user of one computer.
type client struct {
	*node
	ctx  context.Context // its end interrupts the client's commands
	rand *rand.Rand
	paid []string // the client's payments, with their replacements
}

// work runs commands at random times, until the client's context ends.
func (c *client) work() {
	for pause(c.ctx, c.seconds(1, len(c.run.nodes)+1)) {
		if c.awake.Load() {
			pick(c.rand, c.pay, c.pay, c.askWallet, c.askAboutPayment, c.askAboutPayment, c.askAboutBlock, c.askAboutBlock, c.askAboutBlock)()
		}
	}
}

func (c *client) seconds(least, most int) time.Duration {
	return time.Duration(1000*least+c.rand.IntN(1000*(most-least))) * time.Millisecond
}

// pay pays the shop. The client may also hand the payment to another node, and may then try to replace it.
func (c *client) pay() {
	send := []string{"send", c.run.shop, fmt.Sprintf("0.%03d", 100+c.rand.IntN(900))}
	then, other := pick(c.rand, "", "bump", "cancel", "spend twice"), pick(c.rand, c.run.nodes...)
	var rival struct{ Hex string }
	if then == "spend twice" { // the wallet selects the same coin for the same amount
		c.ask(&rival, "send", c.run.rewards, send[2], "--sign-only", "--fee-rate", "50000")
	}
	var first, second struct{ TxID string }
	c.ask(&first, send...)
	if first.TxID == "" {
		return
	}
	var signed string
	if c.rand.IntN(2) == 0 && other.awake.Load() && c.call(&signed, "getrawtransaction", first.TxID) == nil {
		_ = other.call(nil, "sendrawtransaction", signed)
	}
	switch to := pick(c.rand, c.node, other); {
	case then == "bump" || then == "cancel":
		c.ask(&second, then, first.TxID, "--fee-rate", "50000")
	case rival.Hex != "" && to.awake.Load():
		_ = to.call(&second.TxID, "sendrawtransaction", rival.Hex)
	}
	c.paid = append(c.paid, first.TxID)
	if second.TxID != "" {
		c.paid = append(c.paid, second.TxID)
	}
	c.wait(pick(c.rand, c.node, c.node, other), first.TxID, true)
}

func (c *client) askAboutPayment() {
	if len(c.paid) == 0 {
		return
	}
	id := pick(c.rand, c.paid[max(0, len(c.paid)-3):]...)
	if c.rand.IntN(3) == 0 {
		c.wait(c.node, id, true)
		return
	}
	c.ask(nil, "tx", id)
}

// askAboutBlock asks about a block that is just deep enough to be called safe, or waits for the newest one.
func (c *client) askAboutBlock() {
	s := c.status()
	switch {
	case s.Height < 2*safeDepth:
	case c.rand.IntN(2) == 0:
		c.wait(c.node, s.Tip, false)
	default:
		c.ask(nil, "block", fmt.Sprint(s.Height+1-safeDepth-c.rand.IntN(3)))
	}
}

func (c *client) askWallet() {
	c.ask(nil, pick(c.rand,
		[]string{"wallet", "history"},
		[]string{"wallet", "history", "--wallet", shopWallet},
		[]string{"wallet", "balance", "--wallet", shopWallet})...)
}

// wait starts a waiting command on a computer, and leaves it running. Some of these commands are interrupted early.
func (c *client) wait(on *node, id string, payment bool) {
	choices := [][]string{{"wait", id}, {"wait", id}, {"wait", id, "--nodes", pick(c.rand, "1", "2", "quorum")}}
	if payment {
		choices = append(choices, []string{"watch", id, "--until", fmt.Sprint(safeDepth)})
	}
	if c.run.plan.Validators > 0 {
		choices = append(choices, []string{"wait", id, "--final"})
	}
	args, limit := pick(c.rand, choices...), pick(c.rand, c.seconds(1, 4), c.seconds(20, 40), c.seconds(20, 40))
	if args[0] == "wait" {
		args = append(args, "--timeout", "30s")
	}
	c.run.workers.Go(func() {
		ctx, cancel := context.WithTimeout(c.ctx, limit)
		defer cancel()
		on.answer(ctx, args)
	})
}

// ask runs a command on the client's computer. If it succeeds, its output is decoded into result, unless that is nil.
func (c *client) ask(result any, args ...string) {
	ctx, cancel := context.WithTimeout(c.ctx, callTimeout)
	defer cancel()
	a := c.answer(ctx, args)
	if a.Exit == 0 && result != nil {
		_ = json.Unmarshal([]byte(a.Out), result)
	}
}

// answer runs one of the user's commands, and records its answer. The end of ctx acts like Ctrl-C.
func (n *node) answer(ctx context.Context, args []string) answer {
	var out, stderr bytes.Buffer
	var interrupted atomic.Bool
	c := n.command(ctx, append(args, "--json")...)
	c.Stdout, c.Stderr, c.WaitDelay = &out, &stderr, callTimeout
	c.Cancel = func() error {
		interrupted.Store(true)
		return c.Process.Signal(os.Interrupt)
	}
	a := answer{From: n.run.now(), Node: n.number, Args: args}
	_ = n.Run(c)
	a.To, a.Exit, a.Out, a.Err, a.Interrupted = n.run.now(), c.ProcessState.ExitCode(), out.String(), stderr.String(), interrupted.Load()
	n.run.record(func(h *history) { h.Answers = append(h.Answers, a) })
	return a
}
