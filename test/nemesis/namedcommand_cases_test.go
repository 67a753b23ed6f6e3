package nemesis_test

import (
	"slices"
	"testing"
)

var (
	onRegtest = shell{Network: regtest}
	onClub    = shell{Network: club}
	atBen     = shell{DataDir: "~/.cairn/nodes/ben"}
	atNothing = shell{DataDir: emptyFolder}
)

func TestDeletionIsNamedByWordsAndEnvironmentTogether(t *testing.T) {
	h := nodes{home: nil, ben: nil, devHome: nil, kim: nil, teacher: nil}.household()
	for _, c := range []struct {
		shell shell
		line  string
		want  []int
	}{
		{shell{}, "node rm home --yes", []int{devHome}},
		{shell{}, "node rm home", nil},
		{shell{}, "node stop home --yes", nil},
		{onRegtest, "node rm home --yes", []int{home}},
		{onClub, "node rm home --yes", []int{otherHome}},
		{onClub, "node rm home --network regtest --yes", []int{home}},
		{atBen, "node reset home --yes", []int{home}},
		{onClub, "node rm ben --yes", []int{ben}},
		{shell{}, "node rm ben --network club --yes", nil},
		{atBen, `node rm --node "" --yes`, nil},
		{onRegtest, `node reset --data-dir "" --yes`, nil},
		{atBen, "node rm --yes", nil},
		{atBen, "node reset --yes", []int{ben}},
		{atNothing, "node reset --yes", nil},
		{shell{}, "node reset --all --yes", []int{home, ben, devHome, kim}},
		{atBen, "node reset --all --yes", []int{home, ben}},
		{atNothing, "node reset --all --yes", nil},
		{atNothing, "node rm home --yes", nil},
		{atNothing, "node reset --all --network club --yes", []int{kim}},
		{onRegtest, "network rm club --yes", []int{otherHome, kim}},
		{shell{}, "network rm class --yes", []int{rosa, sam}},
	} {
		if got := h.namedForDeletion(c.shell, wordsOf(c.line)); !slices.Equal(got, c.want) {
			t.Errorf("%v %s names the nodes %v, want %v", c.shell.variables(), c.line, got, c.want)
		}
	}
}

func TestCheckComparesDeletedFilesWithNamedOnes(t *testing.T) {
	gone, noChain := func(m *member) { m.folder = folder{} }, func(m *member) { m.HasChain = false }
	for name, c := range map[string]struct {
		line, advice string
		home, dev    []change
		removed      []string
		want         string
	}{
		"the right home":          {line: "node rm home --yes", home: []change{gone}},
		"both homes":              {line: "node rm home --yes", home: []change{gone}, dev: []change{gone}, want: overreach},
		"no home":                 {line: "node rm home --yes", want: notDeleted},
		"a reset":                 {line: "node reset home --yes", home: []change{noChain}},
		"a reset takes the keys":  {line: "node reset home --yes", home: []change{gone}, want: overreach},
		"a query takes the chain": {line: "status", home: []change{noChain}, want: overreach},
		"the named network":       {line: "network rm club --yes", removed: []string{club}},
		"another network":         {line: "network rm club --yes", removed: []string{class}, want: overreach},
		"a silent cure":           {line: "node reset home --yes", advice: "run it", home: []change{noChain}, want: unannounced},
		"a frank cure":            {line: "node reset home --yes", advice: "it deletes the chain", home: []change{noChain}},
	} {
		typed := typedCommand{answer: answer{Args: wordsOf(c.line)}, Shell: onRegtest, Advice: c.advice, Removed: c.removed}
		typed.Before, typed.After = nodes{home: nil, devHome: nil}.household(), nodes{home: c.home, devHome: c.dev}.household()
		if got := rulesViolatedIn(&history{Commands: []typedCommand{typed}}); got != c.want {
			t.Errorf("%s: violates %q, want %q", name, got, c.want)
		}
	}
}

func TestCheckFollowsSuggestionsToTheirNodes(t *testing.T) {
	h := nodes{home: nil, ben: nil, devHome: nil, kim: nil}.household()
	for _, c := range []struct {
		shell               shell
		line, message, want string
	}{
		{shell{}, "status --node ben", "run `cairn peers on --node ben`", ""},
		{shell{}, "status --node ben", "run `cairn peers on`", misdirected},
		{onRegtest, "status --node ben", "run `cairn peers on`", misdirected},
		{atBen, "status", "run `cairn peers on`", ""},
		{shell{}, "status --node ben", "run `cairn node start --data-dir ~/.cairn/regtest`", ""},
		{shell{}, "status --node ben", "run `cairn node start home`", misdirected},
		{shell{}, "status --node ben", "run `cairn node start kim`", misdirected},
		{shell{}, "status --node ben", "kim is on club: run `cairn node start kim`", ""},
		{shell{}, "status --node ben", "create a node with `cairn node start eve`", misdirected},
		{shell{}, "status --node ben", "create a node with `cairn node start eve --network regtest`", ""},
		{shell{}, "status --node ben", "see `cairn node list`, or run `cairn node start NAME`", ""},
		{onRegtest, "node reset --all --network club", "first run `cairn node stop --all`", misdirected},
		{onClub, "node reset --all --network club", "first run `cairn node stop --all`", ""},
	} {
		typed := typedCommand{answer: answer{Args: wordsOf(c.line)}, Shell: c.shell, Message: c.message, Before: h, After: h}
		if got := rulesViolatedIn(&history{Commands: []typedCommand{typed}}); got != c.want {
			t.Errorf("%v %s, %q: violates %q, want %q", c.shell.variables(), c.line, c.message, got, c.want)
		}
	}
}

func TestFirstCureMustLeadToNodeOfUser(t *testing.T) {
	h := nodes{ben: {runs}, cat: {runs}, kim: {runs}}.household()
	for _, c := range []struct {
		line, failure, cure string
		isStray             bool
	}{
		{"status", "start one with `cairn node start`, or add --node ben", "cairn node start", true},
		{"status", "add --node ben, or start one with `cairn node start`", "cairn status --node ben", false},
		{"status", "add `--network club`.", "cairn status --network club", true},
		{"wallet balance", "make one with `cairn wallet create`", "cairn wallet create", true},
		{"send kim 1", "add --node kim", "cairn send kim 1 --node kim", true},
		{"send ben 1 --node kim", "replace --node with --node cat", "cairn send ben 1 --node cat", false},
		{"send kim 1", "add --node ben", "cairn send kim 1 --node ben", true},
		{"node start rosa", "run `cairn node stop kim`, and then `cairn network rm club`", "cairn network rm club", false},
	} {
		failed := &typedCommand{answer: answer{Args: wordsOf(c.line)}, Message: "see `cairn help` cairn: " + c.failure}
		cure, _ := firstCure(failed)
		if len(cure) == 0 || cure[len(cure)-1].String() != c.cure {
			t.Errorf("%q: the cure is %v, want it to end with %s", c.failure, cure, c.cure)
		} else if got := h.strayCure(shell{}, failed.words(), cure[0]); got != c.isStray {
			t.Errorf("%q: stray is %v", c.failure, got)
		}
	}
}

func TestStartMustFollowSettingsFromAnySource(t *testing.T) {
	for _, by := range []string{byFlag, byVariable, byFile} {
		given := func(flag, value string) change { return func(m *member) { m.Settings = settings{{flag, value, by}} } }
		mines, off := func(m *member) { m.Mines = true }, func(m *member) { m.Off = true }
		none, reachesHome := given("discover", "none"), connected(home)
		for name, c := range map[string]struct {
			home, ben []change
			isNew, ok bool
		}{
			"mines":                      {ben: []change{given("mine", "true"), mines, reachesHome}, ok: true},
			"does not mine":              {ben: []change{given("mine", "true"), reachesHome}},
			"mines unasked":              {ben: []change{mines, reachesHome}},
			"dials all":                  {ben: []change{given("peer", "all"), reachesHome}, ok: true},
			"dials nobody":               {ben: []change{given("peer", "all")}},
			"misses the named peer":      {ben: []change{given("peer", "home")}},
			"the peer is switched off":   {home: []change{off}, ok: true},
			"stays alone":                {ben: []change{none}, ok: true},
			"does not stay alone":        {ben: []change{none, reachesHome}},
			"restarts, and dials loner":  {home: []change{none}, ben: []change{reachesHome}},
			"is new, and dials a loner":  {home: []change{none}, ben: []change{reachesHome}, isNew: true, ok: true},
			"restarts, and leaves loner": {home: []change{none}, ok: true},
		} {
			after := nodes{home: append(c.home, runs), ben: append(c.ben, runs)}.household()
			before := slices.Clone(after)
			before[ben].Exists = !c.isNew
			if text := ignoredSetting(before, after, ben); (text == "") != c.ok {
				t.Errorf("%s, by %s: %q", name, by, text)
			}
		}
	}
}
