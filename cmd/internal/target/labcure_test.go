package target

import (
	"strings"
	"testing"

	"cairn/test/testproc"
)

func TestLabCureNamesEachFaultThatSeparatesPeers(t *testing.T) {
	const (
		nodes = `[{"name":"ann","peer":"A"},{"name":"ben","peer":"B"},{"name":"cat","peer":"C"}]`
		mesh  = "[[0,1],[0,2],[1,2]]"
		line  = "[[0,1],[2,1]]"
	)
	cut := func(from, to string) string { return `"links":[{"from":"` + from + `","to":"` + to + `","cut":true}]` }
	for name, c := range map[string]struct{ links, faults, peers, want string }{
		"outbound cut":       {mesh, cut("ann", "cat"), "C", "heal"},
		"inbound cut":        {mesh, cut("cat", "ann"), "C", "heal"},
		"cut between others": {mesh, cut("ben", "cat"), "C", ""},
		"delay and loss":     {mesh, `"links":[{"from":"ann","to":"cat","slow_ms":9000,"lost_percent":90}]`, "C", ""},
		"all at once":        {mesh, cut("ann", "ben") + `,"down":["ben"],"paused":["cat"]`, "B C", "heal; start ben; resume cat"},
		"stopped bystander":  {mesh, `"down":["ben"]`, "C", ""},
		"no peer is blamed":  {mesh, `"down":["ben","cat"]`, "", "start ben cat"},
		"a guest is blamed":  {mesh, `"down":["ben"]`, "G", ""},
		"stopped relay":      {line, `"down":["ben"]`, "C", "start ben"},
		"cut behind a relay": {line, cut("ben", "cat"), "C", "heal"},
	} {
		n := testproc.Decode[labNetwork](t, `{"nodes":`+nodes+`,"links":`+c.links+`,"faults":{`+c.faults+`}}`)
		cure := n.faultsBetween(0, strings.Fields(c.peers))
		cure.addCommands("")
		if got := strings.ReplaceAll(strings.Join(cure.Commands, "; "), "cairn lab ", ""); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestLabNetworkHasRecentCureOnlyAfterSuchEvent(t *testing.T) {
	for past, want := range map[string]bool{
		`{"effect":{"action":"cut"}}`: false, `{"effect":{"action":"heal"}}`: true, `{"effect":{"action":"resume"}}`: true,
		`{"effect":{"action":"start"}},{"effect":{"action":"cut"}}`: true,
	} {
		if n := testproc.Decode[labNetwork](t, `{"past":[`+past+`]}`); n.hasRecentCure() != want {
			t.Errorf("after %s: want %v", past, want)
		}
	}
}
