package sim

import (
	"strings"
	"testing"

	"cairn/lab/judge"
	"cairn/test/testenv"
)

func TestTimeWordsMeanWhatTheySay(t *testing.T) {
	testenv.SkipIfShort(t)
	const (
		four   = "nodes ann ben cat dan\n"
		split  = four + "until 5m\nat 30s cut ann ben | cat dan"
		letter = four + "until 120s\nat 5s ann pays ben 5 as LETTER"
		rivals = four + "power 1 1 4 4\nuntil 95s\nat 5s cut ann ben | cat dan\nat 7s ann pays ben 7 as LEFT\n" +
			"at 7s ann pays dan 7 as RIGHT with the coin of LEFT via cat\nat 85s heal"
		nowhere = "ann and cat had no path to each other"
	)
	for _, c := range []struct {
		text, claim string
		want        judge.Verdict
		says        string
	}{
		{split, "always: all agree", judge.Fail, nowhere},
		{split, "after 10s: all agree", judge.Fail, nowhere},
		{split, "by 60s: all agree", judge.Pass, "all nodes share block"},
		{split + "\nat 50s heal", "always: all agree", judge.Fail, nowhere + " at 50s"},
		{split + "\nat 50s heal", "after 50s: all agree", judge.Pass, "kept advancing from 50s to 5m0s"},
		{four + "until 60s\nat 40s cut ann ben | cat dan", "at the end: all agree", judge.Fail, nowhere},
		{four + "until 5m\nat 30s lose 100%\nat 3m heal", "always: all agree", judge.Fail, "no path"},
		{four + "until 5m\nat 30s lose 99%\nat 4m heal", "always: all agree", judge.Fail, "stood still"},
		{four + "until 5m\nevery 10s from 10s until 4m wipe cat", "always: all agree", judge.Pass, "kept advancing"},
		{four + "until 5m\nat 1m kill all\nat 4m start all", "always: all agree", judge.Pass, "kept advancing"},
		{letter + "\nat 60s wipe all", "always: LETTER is confirmed", judge.Fail, "not true at 0s"},
		{letter + "\nat 60s wipe all", "after 40s: LETTER is confirmed", judge.Fail, "no longer true: LETTER was 0 deep on ann at 1m0s"},
		{letter + "\nat 110s wipe all", "LETTER is confirmed", judge.Fail, "no longer true"},
		{letter + "\nat 60s wipe all", "by 100s: LETTER is confirmed", judge.Pass, "true at"},
		{letter, "after 40s: LETTER is confirmed", judge.Pass, "true from 40s to 2m0s"},
		{letter, "after 6s: LETTER is confirmed", judge.Unknown, "By chance"},
		{letter + "\nat 1s cut dan\nat 80s heal", "after 70s: LETTER is confirmed", judge.Fail, "0 deep on dan at 1m10s"},
		{letter + "\nat 100s stop all", "after 40s: LETTER is confirmed", judge.Unknown, "none of these nodes was running"},
		{rivals, "at the end: LEFT is 2 deep on ann ben", judge.Fail, "no longer true: LEFT was ruled out"},
		{rivals, "at the end: RIGHT is ruled out", judge.Fail, "deep on ann at 1m35s"},
		{rivals, "during the cut: LEFT is 90 deep on ann", judge.Unknown, "found in 1m18s"},
		{rivals, "at the end: LEFT is ruled out", judge.Pass, "true at 1m35s"},
	} {
		wantCheck(t, c.text+"\nexpect "+c.claim, "expect "+c.claim, c.want, c.says)
	}
}

func TestNodesWithoutPathAreNotBlamedForDisagreeing(t *testing.T) {
	for _, text := range []string{
		"nodes hub ann ben cat\ntopology star\nat 10s stop hub",
		"nodes hub ann ben cat\ntopology star\nat 10s pause hub\nat 10s lose 10%",
		"nodes hub ann ben cat\ntopology star\nat 10s turn hub eclipsing ann",
		"nodes 6\ntopology ring\nat 10s stop node1 node4",
		"nodes 6\ntopology random 1\nat 10s kill node1 node4",
		"nodes ann ben cat\ntopology edges ann-ben ben-cat\nat 10s stop ben",
	} {
		wantCheck(t, text+"\nuntil 4m", convergeRule, judge.Pass, "had no path to each other")
	}
}

// On slow links, ties last long. The nodes also seldom adopt a recent block of a distant node, so the histories do not
// show how slow the links are.
func TestJudgeBlamesNoNodeOnSlowLinks(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates many runs")
	}
	for links, says := range map[string]string{"1s": "need", "2s": "need", "10s": "too long to expect agreement"} {
		s := parseAgreeing(t, "nodes 5; blocks every 1s; topology ring; until 3m; links "+links)
		for seed := range uint64(5) {
			r := playSeed(t, s, seed)
			for _, c := range r.Report.Checks {
				if c.Verdict == judge.Fail || c.Verdict == judge.Unknown && !strings.Contains(c.Detail, says) {
					t.Errorf("links %s, seed %d: %+v", links, seed, c)
				}
			}
		}
	}
}

func TestDoubleSpenderWithoutBlockIsToldSo(t *testing.T) {
	s := builtin(t, "double-spend")
	s.Nodes[3].Power = 0
	r := playSeed(t, s, 6)
	for _, c := range r.Report.Checks {
		if strings.HasPrefix(c.Name, "fault:") &&
			(c.Verdict != judge.Unknown || !strings.Contains(c.Detail, "found no block for the secret branch")) {
			t.Errorf("%+v", c)
		}
	}
}
