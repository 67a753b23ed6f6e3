package tui

import (
	"strings"
	"testing"

	"cairn/cmd/internal/cmdutil"
	"cairn/converge"
	"cairn/converge/verdict"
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
	w.screen(60, 24).expect(t, "…zccdv → someone  ≥ 0.1 CRN", "confirmed", "Risk 0.02 %, against an attacker with 10 % of the mining.")
	w.screen(80, 24).expect(t, "✓ confirmed", "Risk 0.02 % that an attacker with 10 % of the mining undoes …zccdv → someone.")
}

func TestTableKeepsRecipientBesideLongAmount(t *testing.T) {
	w := pair(t)
	w.pay("tx", "rosa", "benjamin", "coin", 1, 0).Transfer.Amount = 999_989_999_552
	w.mine(7, "tx", 0, 1)
	w.poll()
	w.screen(60, 24).expect(t, "rosa → benjamin  9,999.89999552 CRN", " confirmed\n")
}

func TestTableMarksVerdictOfOneNode(t *testing.T) {
	w := story(t, false, 1, calm)
	w.screen(60, 15).expect(t, "confirmed, 1 node only")
	w.screen(80, 24).expect(t, "✓ confirmed, 1 node only", "Risk 0.02 %")
	w.watchScript("--until 6").Expect(t, cmdutil.ExitOK, "confirmed on this node only")
}

// home last hears ben at some depth. The screen then asks ben itself, which may have mined on.
func TestTableShowsNoRiskThatItsDepthsContradict(t *testing.T) {
	for _, c := range []struct {
		heard, minedByBen int
		want              string
	}{
		{1, 0, "■■■■■■ 41 ■····· 1 not yet Risk 20 %"},
		{1, 56, "■■■■■■ 41 ■■■■■■ 57 not yet Risk outdated for home → ben"},
		{6, 0, "■■■■■■ 46 ■■■■■■ 6 ✓ confirmed Risk 0.059 %"},
		{6, 56, "■■■■■■ 46 ■■■■■■ 62 ✓ confirmed Risk outdated for home → ben"},
	} {
		w := newWorld(t, false, "home", "ben", "cat")
		w.serve(1)
		w.follow("g", 0, 1, 2)
		w.pay("tx", rpc.OwnLabel, "ben", "coin", 9, 0, 1, 2)
		w.mine(c.heard, "tx", 0, 1, 2)
		w.part(0, 1, 0)
		w.mine(40, "", 0, 2)
		w.mine(c.minedByBen, "", 1)
		w.poll()
		expectTexts(t, strings.ReplaceAll(w.screen(100, 30).text(), "┊", ""), c.want)
	}
}

func TestContradictsRiskOfMinerThatIsAway(t *testing.T) {
	s := &scene{Nodes: []sceneNode{{}, {direct: true}}}
	for other, want := range map[converge.Row]bool{
		{Fresh: true, Depth: converge.Depth{N: 9, Known: true}}: true,
		{Fresh: true, Depth: converge.Depth{N: 0, Known: true}}: false,
		{Depth: converge.Depth{N: 9, Known: true}}:              false,
	} {
		own := converge.Row{Fresh: true, Depth: converge.Depth{N: 7, Known: true}}
		tx := &sceneTx{Cells: []cell{{Row: own}, {Row: other}}, Verdict: verdict.Verdict{AwayShare: 0.2}}
		if s.contradictsRisk(tx) != want {
			t.Errorf("%+v: want %v", other, want)
		}
	}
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

// One long route must not hide a side of a split from all rows.
func TestTableCutsLongRouteBeforeHidingNodes(t *testing.T) {
	w := newWorld(t, false, "ann", "ben", "cat", "dan", "eve")
	w.follow("g", 0, 1, 2, 3, 4)
	w.pay("tx", "peer:rosalind-franklin", "peer:benjamin-banneker", "coin", 1, 0)
	w.mine(3, "tx", 0, 1, 2)
	w.mine(2, "", 3, 4)
	w.poll()
	w.screen(80, 24).expect(t, "dan eve", "VERDICT")
}
