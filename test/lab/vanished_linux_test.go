package lab_test

import (
	"bytes"
	"fmt"
	"os/exec"
	"testing"
	"time"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/lab/labtest"
)

// The link between two miners is down for two minutes. `cairn wait` succeeds on neither, although each confirms the
// payments. It succeeds once the link is back. The second node uses --peer, because with --join its miner would pause.
func TestWaitBlocksWhileLinkBetweenNamespacesIsDown(t *testing.T) {
	c := newComputers(t, labtest.PrivateSubnet, 2)
	for i := range 2 {
		c.run(i, "wallet", "create", "--no-passphrase")
	}
	c.node(0, "--mine", "--threads", "1", "--hashrate", "500k", "--invite")
	c.node(1, "--mine", "--threads", "1", "--hashrate", "500k", "--invite", "--peer", c.all[0].Address()+":29421")
	for i := range 2 {
		c.run(i, "wait", c.payOneself(i), "--confirmations", "1", "--nodes", "2", "--timeout", "2m")
	}

	waits := []*waitCommand{c.startWait(0, c.payOneself(0), "before"), c.startWait(1, c.payOneself(1), "before")}
	repair, outage := c.all[1].Unplug(), time.After(2*time.Minute)
	apart := []string{c.payOneself(0), c.payOneself(1)} // pay now: later, a payment could spend the reward for a block that will be undone
	for i := range 2 {
		c.until("the connection has timed out", func() bool { return c.ask(i, "getconnectioncount") == "0" })
	}
	waits = append(waits, c.startWait(0, apart[0], "during"), c.startWait(1, apart[1], "during"))
	<-outage
	for _, w := range waits {
		c.run(w.node, "wait", w.tx, "--confirmations", waitDepth, "--nodes", "1", "--timeout", "2m")
	}
	for _, w := range waits {
		select {
		case err := <-w.done:
			t.Fatalf("%s ended while the link was down (%v):\n%s", w.name, err, &w.output)
		default:
		}
	}

	repair()
	healed := time.Now()
	for _, w := range waits {
		err := <-w.done
		t.Logf("%s ended within %v of the link's return:\n%s", w.name, time.Since(healed).Round(time.Second), &w.output)
		if err != nil {
			t.Errorf("%s: %v", w.name, err)
		}
	}
}

const waitDepth = "6"

// waitCommand is a running `cairn wait`.
type waitCommand struct {
	name   string
	node   int
	tx     string
	output bytes.Buffer // may be read once done has received
	done   chan error
}

// startWait starts to wait for a payment on a node.
func (c *computers) startWait(i int, tx, when string) *waitCommand {
	c.t.Helper()
	w := &waitCommand{name: fmt.Sprintf("the wait on node %d from %s the split", i, when), node: i, tx: tx, done: make(chan error, 1)}
	args := []string{"wait", w.tx, "--confirmations", waitDepth, "--timeout", "6m", "--data-dir", c.home(i)}
	cmd := exec.CommandContext(c.t.Context(), cairntest.Program(c.t), args...)
	cmd.Stdout, cmd.Stderr = &w.output, &w.output
	go func() { w.done <- c.all[i].Run(cmd) }()
	return w
}

// payOneself makes a payment as soon as the node's wallet has a mature coin, and returns the payment's id.
func (c *computers) payOneself(i int) (id string) {
	c.t.Helper()
	c.until(fmt.Sprintf("node %d can pay", i), func() bool {
		to, err := c.try(i, "wallet", "address")
		if err == nil {
			id, err = c.try(i, "send", to, "1", "--quiet")
		}
		return err == nil
	})
	return id
}

// try runs a command on a computer, and returns its standard output.
func (c *computers) try(i int, args ...string) (string, error) {
	c.t.Helper()
	return output(c.t.Context(), c.t, c.all[i], c.home(i), append(args, "--data-dir", c.home(i)))
}

// run is like try, but ends the test if the command fails.
func (c *computers) run(i int, args ...string) string {
	c.t.Helper()
	out, err := c.try(i, args...)
	if err != nil {
		c.t.Fatal(err)
	}
	return out
}
