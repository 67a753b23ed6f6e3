//go:build unix

package cli_test

import (
	"strings"
	"testing"

	"cairn/lab"
	"cairn/test/testfile"
)

func TestLabTurnsNodeWhoseGenesisCoinsAreSpent(t *testing.T) {
	a := newLabAuditor(newSlowUser(t, "runs a lab"))
	l, err := lab.Open(a.labDir)
	a.must(err)
	turn := func(behaviour string) {
		a.run("lab", "turn", "node3", behaviour, "--dir", a.labDir)
		a.until("node3 is "+behaviour, func() bool {
			return strings.Contains(string(testfile.Read(t, a.dirs["node3"], lab.NodeHistory)), `"`+behaviour+`"`)
		})
	}
	a.on("node3", "send", "node1", "--all", "--yes")
	if r := a.try("lab", "turn", "node3", "spamming", "--dir", a.labDir); r.Code == exitOK || !strings.Contains(r.Err, "no spendable coin") {
		t.Errorf("with an empty wallet, the command exits with %d: %s", r.Code, r.Err)
	}
	a.on("node1", "send", "node3", "5000", "--yes")
	a.until("both payments wait", func() bool { return len(a.waitingOn("node1")) == 2 })
	a.generate("node1", 1)
	a.awaitRest(a.names...)

	turn("spamming")
	a.until("the spam reaches node1", func() bool { return len(a.waitingOn("node1")) > 1 })
	turn("honest")
	a.until("no spam waits", func() bool {
		a.generate("node3", 1)
		return len(a.waitingOn("node3")) == 0
	})
	a.awaitRest(a.names...)

	turn("withholding")
	a.generate("node3", 1)
	if txs := a.readBlock("node3", a.tipOf("node3")).txs; len(txs) != 2 {
		t.Errorf("the withheld block has %d transactions, want its coinbase and a secret payment", len(txs))
	}

	turn("double-spending")
	a.must(l.Ask(t.Context(), "node3 pays node1 1000 as REFUND"))
	if waiting := a.waitingOn("node3"); len(waiting) > 0 {
		t.Errorf("the refund is not secret: the mempool has %v", waiting)
	}
}

func TestSendSaysThatDoubleSpendingNodeKeepsPaymentSecret(t *testing.T) {
	a := newLabAuditor(newSlowUser(t, "runs a lab"))
	a.run("lab", "turn", "node3", "double-spending", "--dir", a.labDir)
	a.until("node3 is double-spending", func() bool {
		return strings.Contains(a.run("lab", "status", "--dir", a.labDir), "acts like an honest node")
	})
	for node, isSecret := range map[string]bool{"node1": false, "node3": true} {
		r := a.try("lab", "send", "5", "--from", node, "--dir", a.labDir)
		if r.Code != exitOK || strings.Contains(r.Err, "node3 is double-spending") != isSecret {
			t.Errorf("a payment from %s exits with %d: %s", node, r.Code, r.Err)
		}
	}
	a.run("lab", "turn", "node3", "honest", "--dir", a.labDir)
	a.until("both payments wait", func() bool { return len(a.waitingOn("node2")) == 2 })
}

func TestLabNamesABanThatOutlastsItsCause(t *testing.T) {
	a := newLabAuditor(newSlowUser(t, "runs a lab"))
	a.run("lab", "turn", "node3", "spamming", "--dir", a.labDir)
	a.until("node3 is banned", func() bool { return strings.Contains(a.run("lab", "status", "--dir", a.labDir), "banned node3") })
	expectText(t, a.run("lab", "turn", "node3", "honest", "--dir", a.labDir), "node3: banned by node")
}
