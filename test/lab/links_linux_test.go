package lab_test

import (
	"errors"
	"os/exec"
	"strings"
	"testing"
	"time"

	"cairn/test/lab/labtest"
)

func TestNodeInNamespacesJoinsOverRoundTripOfFourSeconds(t *testing.T) {
	c := newPair(t)
	c.generate(0, "100")
	c.all[1].Delay(2 * time.Second)
	c.node(1, "--network", "regtest", "--join", c.code())
	c.agree(100)
}

// Small packets pass, so the nodes connect, but the joiner never learns which protocols its peer supports.
func TestLinkBetweenNamespacesThatLosesLargePacketsIsNoOtherNetwork(t *testing.T) {
	c := newPair(t)
	c.generate(0, "1")
	repair := c.all[1].Filter(c.all[:1], "meta length gt 400 drop")
	c.node(1, "--network", "regtest", "--join", c.code())
	c.until("the joiner answers", func() bool { return c.ask(1, "getblockcount") != "" })
	for end := time.Now().Add(40 * time.Second); time.Now().Before(end); time.Sleep(time.Second) {
		peers := c.run(1, "peers")
		if strings.Contains(peers, "another network") {
			t.Fatalf("cairn peers:\n%s", peers)
		}
	}
	if c.ask(1, "getblockcount") != "0" {
		t.Fatal("the filter did not keep the joiner from syncing")
	}
	repair()
	c.agree(1)
}

// A firewall ends the connection with a reset, like a peer that shuts down. The peer still runs, and so it must count.
func TestWaitCountsPeerAfterResetBetweenNamespaces(t *testing.T) {
	c := newPair(t)
	c.node(1, "--network", "regtest", "--join", c.code())
	c.run(0, "wait", c.generate(0, "1"), "--confirmations", "1", "--nodes", "2", "--timeout", "2m")

	repairs := []func(){c.all[0].Reject(c.all[1:]), c.all[1].Reject(c.all[:1])}
	block := c.generate(0, "1")
	c.generate(0, "9")
	c.until("the connection has ended", func() bool { return c.ask(0, "getconnectioncount") == "0" })
	_, err := c.try(0, "wait", block, "--timeout", "5s")
	exit, ok := errors.AsType[*exec.ExitError](err)
	if !ok || exit.ExitCode() != 2 {
		t.Fatalf("wait did not time out while its peer was cut off: %v", err)
	}
	for _, repair := range repairs {
		repair()
	}
	c.run(0, "wait", block, "--nodes", "2", "--timeout", "2m")
}

// newPair returns two computers. The first one runs a node on regtest that invites others over TCP.
func newPair(t *testing.T) *computers {
	t.Helper()
	c := newComputers(t, labtest.PrivateSubnet, 2)
	t.Parallel()
	c.node(0, "--network", "regtest", "--invite", "--listen", "/ip4/0.0.0.0/tcp/32421")
	c.until("the first node answers", func() bool { return c.ask(0, "getblockcount") != "" })
	return c
}

// generate mines a number of blocks, and returns their ids.
func (c *computers) generate(i int, blocks string) string {
	c.t.Helper()
	return c.run(i, "mine", "generate", blocks)
}
