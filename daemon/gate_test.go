package daemon

import (
	"slices"
	"strings"
	"testing"

	"cairn/converge/stall"
	"cairn/test/testfile"
)

func TestPauseRulesMatchThePauseCodes(t *testing.T) {
	var codes []stall.PauseCode
	stopsAll := true
	for _, rule := range pauseRules() {
		codes = append(codes, rule.code)
		if rule.stopsAll && !stopsAll {
			t.Errorf("an earlier rule that stops fewer blocks would hide %s", rule.code)
		}
		stopsAll = rule.stopsAll
	}
	slices.Sort(codes)
	if want := stall.PauseCodes(); !slices.Equal(codes, want) {
		t.Errorf("there are rules for %v, and texts for %v", codes, want)
	}
}

func TestManualListsEveryPauseCode(t *testing.T) {
	_, object, _ := strings.Cut(testfile.Text(t, "../docs/rpc.md"), "### Pause object")
	object, _, _ = strings.Cut(object, "###")
	for _, code := range stall.PauseCodes() {
		if !strings.Contains(object, string(code)) {
			t.Errorf("add %s to the comment on stall.Pause.Code, and run make rpc-docs", code)
		}
	}
}

func TestClassLinksReachClass(t *testing.T) {
	for name, c := range map[string]struct {
		links classLinks
		want  bool
	}{
		"no peers":                            {classLinks{}, false},
		"the inviter":                         {classLinks{isRemote: true, inviter: inviterOther}, true},
		"a classmate without the inviter":     {classLinks{inviter: inviterAbsent, hasClassmate: true}, true},
		"the teacher's second node":           {classLinks{inviter: inviterOwn}, true},
		"a student's first node as inviter":   {classLinks{isRemote: true, inviter: inviterOwn}, false},
		"that node relays the class":          {classLinks{isRemote: true, inviter: inviterOwn, hearsClassmate: true}, true},
		"a second node without --join":        {classLinks{isRemote: true, hearsClassmate: true}, true},
		"a claim from before the link's loss": {classLinks{inviter: inviterAbsent, hearsClassmate: true}, false},
	} {
		if got := c.links.reachClass(); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
