package judge

import (
	"strings"
	"testing"
)

// Cat never has the tip of ann and ben. That breaks the rule only if it has a path to one of them.
func TestConvergenceRuleAppliesToNodesWithPath(t *testing.T) {
	for name, c := range map[string]struct {
		topology, stop string
		links          [][2]int
		want           Verdict
		says           string
	}{
		"links of the scenario":     {"topology star", "ann", nil, Pass, "ben and cat had no path"},
		"recorded links":            {"topology random 1", "ben", [][2]int{{1, 0}, {2, 1}}, Pass, "ann and cat had no path"},
		"a path remains":            {"topology ring", "ann", nil, Fail, "never had the same tip"},
		"a group that is connected": {"", "", [][2]int{{1, 2}}, Fail, "among ben and the nodes that it could reach"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestRun(t, "until 90s\n"+c.topology)
			w.lab[0].Links = c.links
			if c.stop != "" {
				w.do(500, "stop "+c.stop)
			}
			for i := range int64(5) {
				w.mine(3000+i*2000, w.tip("ann"), []string{"ann", "ben"})
				w.mine(3000+i*2000, w.tip("cat"), []string{"cat"})
			}
			_, checks := w.judge(90_000)
			w.want(checks["rule: "+ruleConverge], c.want, c.says)
		})
	}
}

func TestReportReturnsErrorForLinkToUnknownNode(t *testing.T) {
	w := newTestRun(t, "until 90s")
	w.lab[0].Links = [][2]int{{0, 3}}
	if _, err := w.load().Report(); err == nil || !strings.Contains(err.Error(), "a link between the nodes 0 and 3") {
		t.Errorf("%v", err)
	}
}
