package tui

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdutil"
	"cairn/rpc"
)

// expect fails the test unless the screen contains all the texts.
func (s *screen) expect(t *testing.T, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(s.text(), text) {
			t.Errorf("want %q:\n%s", text, s.text())
		}
	}
}

func TestTableShowsWhatIsKnownOfStrangersPayment(t *testing.T) {
	w := newWorld(t, false, "ann", "ben", "cat")
	w.follow("g", 0, 1, 2)
	w.pay("tx", "dan", "eve", "coin", 1, 0).Transfer = &rpc.Transfer{
		From: "…zccdv", To: []string{"…86xe8", "…a81fq"}, Amount: 999_989_999_552, AtMost: true, AtLeast: 10_009_999,
	}
	w.mine(7, "tx", 0, 1, 2)
	w.poll()
	w.screen(60, 24).expect(t, "…zccdv → someone  ≥ 0.1 CRN", "risk 0.02 %", "undoes it.")
	w.screen(80, 24).expect(t, "■■■■■■ 7   ■■■■■■ 7   ■■■■■■ 7   ✓ risk")
}

func TestTableGivesUpRiskBeforeRecipient(t *testing.T) {
	w := pair(t)
	w.pay("tx", "rosa", "benjamin", "coin", 1, 0).Transfer.Amount = 999_989_999_552
	w.mine(7, "tx", 0, 1)
	w.poll()
	w.screen(60, 24).expect(t, "rosa → benjamin  9,999.89999552 CRN", " confirmed\n")
}

func TestTableMarksVerdictOfOneNode(t *testing.T) {
	w := story(t, false, 1, calm)
	w.screen(60, 15).expect(t, "✓ 1 node only")
	w.screen(80, 24).expect(t, "✓ 1 node only, risk 0.02 %")
	w.watchScript("--until 6").Expect(t, cmdutil.ExitOK, "confirmed on this node only")
}

func TestTableShowsDepthOnDistantNode(t *testing.T) {
	w := newWorld(t, false, "ann", "ben", "cat")
	w.nodes[2].distant = true
	w.follow("g", 0, 1, 2)
	w.pay("tx", rpc.OwnLabel, "…86xe8", "coin", 5, 0).NamedTransfer = &rpc.Transfer{From: rpc.OwnLabel, To: []string{"cat"}, Amount: 5e8}
	w.mine(2, "tx", 0, 1, 2)
	w.mine(1, "", 0, 1)
	w.poll()
	w.screen(80, 24).expect(t, "All 3 nodes agree", "■■···· 2", "┴ cat")
	w.watchScript("--until 3").Expect(t, cmdutil.ExitOK, "ben 3, cat 2", "you → cat, 5 CRN")
}
