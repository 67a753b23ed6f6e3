package verdict

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"cairn/converge"
	"cairn/internal/testfile"
)

// parse reads the depths on the nodes a, b, c and so on. -3 is a rival that is 3 deep, ? an unknown depth, and ! marks
// an outdated claim. A hash rate may follow after @, and then MinPace and Pace, as in !0@1~14-16. The deciding block
// has the height 100.
func parse(depths string, b Basis) Facts {
	f := Facts{Basis: b}
	for i, word := range strings.Fields(depths) {
		word, stale := strings.CutPrefix(word, "!")
		word, paces, _ := strings.Cut(word, "~")
		word, stated, _ := strings.Cut(word, "@")
		depth, err := strconv.ParseInt(word, 10, 64)
		n := Node{Row: converge.Row{Name: string(rune('a' + i)), Fresh: !stale, Depth: converge.Depth{N: depth, Known: err == nil}}}
		n.Height = uint64(99 + max(depth, -depth))
		if rate, err := strconv.ParseUint(stated, 10, 64); err == nil {
			n.Rate = &rate
		}
		_, _ = fmt.Sscanf(paces, "%d-%d", &n.MinPace, &n.Pace) // both stay 0 without a range
		if depth < 0 {
			n.Depth.N, n.Against = converge.Off, -depth
		}
		f.Nodes = append(f.Nodes, n)
	}
	return f
}

func TestOfJudgesKnownSituations(t *testing.T) {
	two, one, final := Goal{Depth: 6, Who: 2}, Goal{Depth: 1, Who: 1}, Goal{Final: true}
	for _, c := range []struct {
		name, depths  string
		basis         Basis
		goal          Goal
		outcome, says string
	}{
		{"healthy", "6 7 6", Basis{}, Usual, Confirmed, "risk 0.0005914"},
		{"shallow", "1 1 1", Basis{}, Usual, NotYet, "risk 0.2"},
		{"alone", "6", Basis{}, Usual, Confirmed, "risk 0.0005914"},
		{"a minority is silent", "10 10 !0", Basis{}, two, Confirmed, "no recent word from c"},
		{"a minority was just cut off", "10 10 0", Basis{}, two, Confirmed, "c did not confirm it"},
		{"a peer has unknown blocks", "10 ?", Basis{}, Usual, NotYet, "has not received the latest blocks of b"},
		{"only peers confirm it", "0 9 9", Basis{}, two, NotYet, ""},
		{"a heavier branch is arriving", "10", Basis{Outweighed: true}, Usual, NotYet, "downloading a branch with more work"},
		{"the votes doom it", "100 100", Basis{Outvoted: true}, Usual, NotYet, "validators have voted for a block"},
		{"a rival on one node", "-1 0 0", Basis{}, Usual, NotYet, "must be 6 deep on all 3 nodes; b and c did not"},
		{"a shallow rival everywhere", "-5 -5", Basis{}, Usual, NotYet, "5 deep on this node"},
		{"a deep rival everywhere", "-6 -7", Basis{}, Usual, RuledOut, "at least 6 deep on all 2 nodes dead"},
		{"a rival that suffices for the user", "-1 5", Basis{}, one, RuledOut, "on 1 of 2 nodes; b did not confirm the rival"},
		{"a rival that the votes doom", "-9 -9", Basis{Outvoted: true}, Usual, NotYet, "validators have voted"},
		{"a silent node had it", "100 !100", Basis{}, Usual, Confirmed, "risk 2"},
		{"a silent node had it, but shallow", "100 !2", Basis{}, Usual, NotYet, "the risk is that of its last depth, 2risk 0.056"},
		{"a silent node had the rival", "-9 !-7", Basis{}, Usual, RuledOut, "on all 2 nodes dead"},
		{"an idle node is away", "6@5 !0@0", Basis{}, Usual, Confirmed, "b is away, but was not mining when last heardrisk 0.0005914"},
		{"a miner is away", "9@8 9@7 !0@1", Basis{}, Usual, NotYet, "1 of 3 miners is away, so 10 confirmations are needed instead of 6"},
		{"its price is paid", "10@15 !0@1", Basis{}, Usual, Confirmed, "instead of 6risk 0.000568"},
		{"two are away", "17@14 !0@1 !3@1", Basis{}, Usual, Confirmed, "2 of 3 miners are away, so 17 confirmations"},
		{"a quarter is away", "6@3 !0@1", Basis{}, Usual, NotYet, "so 63 confirmations are needed instead of 6risk 0.297"},
		{"its branch had a head start", "12@15 !-3@1", Basis{}, Usual, NotYet, "so 13 confirmations"},
		{"its branch is as long", "12@15 !-12@0", Basis{}, Usual, NotYet, "no recent word from b"},
		{"too much is away", "999@3 !0@2", Basis{}, Usual, NotYet, "from b, which leaves out 40 % of the hash rate"},
		{"a rate is unknown", "999@99 !0@1 !0", Basis{}, Usual, NotYet, "no recent word from b and c"},
		{"silent nodes do not dilute the share", "99@1 !99@98 !0@1", Basis{}, Usual, NotYet, "50 % of the hash rate"},
		{"a peer that answers must have it", "99@99 0@0", Basis{}, Usual, NotYet, "b has not confirmed it, but was not mining when last heard"},
		{"a rival pays the price", "-9@15 !0@1", Basis{}, Usual, NotYet, "so 10 confirmations are needed"},
		{"a rival has paid it", "-10@15 !0@1", Basis{}, Usual, RuledOut, "instead of 6 dead"},
		{"a new peer may know more", "9 9", Basis{Uninformed: true}, Usual, NotYet, "a new peer has not yet said"},
		{"final without peers", "2 !0", Basis{Final: true}, final, Final, "risk 0"},
		{"a final rival", "-1 !5", Basis{Final: true}, Usual, RuledOut, "by a final block dead"},
		{"a deep rival that is not final", "-9 -9", Basis{}, final, NotYet, "must be final"},
		{"final after a halt", "2 2", Basis{Final: true, Halted: true}, final, NotYet, "two conflicting blocks"},
		{"final by traitors", "2 2", Basis{Final: true, Betrayed: true}, final, NotYet, "validators are convicted"},
		{"a rival that is final by traitors", "-2 -2", Basis{Final: true, Betrayed: true}, Usual, NotYet, "validators are convicted"},
	} {
		v := Of(parse(c.depths, c.basis), c.goal)
		said := v.Remark()
		if v.Risk != nil {
			said += fmt.Sprint("risk ", *v.Risk)
		}
		if v.Dead {
			said += " dead"
		}
		if v.Outcome != c.outcome || !strings.Contains(said, c.says) || v.Dead != strings.HasSuffix(c.says, "dead") {
			t.Errorf("%s: %s, %q; want %s, %q", c.name, v.Outcome, said, c.outcome, c.says)
		}
	}
}

func TestOfTrustsNoHashRateThatTheChainContradicts(t *testing.T) {
	f := parse("999@10 999@1000000 !0@10", Basis{})
	f.Nodes[2].Pace = 10
	if v := Of(f, Usual); v.Met || v.Risk != nil {
		t.Errorf("a liar hides that half of the miners are away: %+v", v)
	}
}

func TestOfStatesItsAssumptionAboutMinerThatLeftLongAgo(t *testing.T) {
	f := parse("10@15 !0@1", Basis{})
	f.Nodes[1].LongAgo = true
	if v := Of(f, Usual); !strings.HasSuffix(v.Away, "assuming no mining elsewhere during the last shutdown") {
		t.Errorf("%+v", v)
	}
}

func TestBlindnessPricesSilentNodeThatHasTheBlock(t *testing.T) {
	for depths, blind := range map[string]bool{"6@9 !6@1": false, "6@1 !6@9": true, "6@9 !6": true} {
		if why := parse(depths, Basis{}).Blindness("it"); (why != "") != blind {
			t.Errorf("%s: %q", depths, why)
		}
	}
}

func TestBlindnessDoesNotAccuseDistantNodeThatLags(t *testing.T) {
	f := parse("3", Basis{})
	f.Distant = parse("3 0 -1", Basis{}).Nodes
	if got, want := f.Blindness("it"), "there is no word yet that b confirmed it, and c did not confirm it"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOfMatchesTheCasesSharedWithThePage(t *testing.T) {
	var cases []struct {
		Depths, Distant              []json.RawMessage
		Final, Losing, Void, HasRisk bool
		Outcome                      string
		AwayRisk                     float64
	}
	if err := json.Unmarshal(testfile.Read(t, "testdata/usual.json"), &cases); err != nil || len(cases) == 0 {
		t.Fatalf("no cases: %v", err)
	}
	for _, c := range cases {
		words := strings.NewReplacer(`"`, "", "[", "", "]", "").Replace
		depths := words(fmt.Sprintf("%s", c.Depths))
		for _, b := range []Basis{
			{Final: c.Final, Outweighed: c.Losing, Halted: c.Void},
			{Final: c.Final, Outvoted: c.Losing, Betrayed: c.Void},
		} {
			f := parse(depths, b)
			f.Distant = parse(words(fmt.Sprintf("%s", c.Distant)), b).Nodes
			v := Of(f, Usual)
			if v.Outcome != c.Outcome || (v.Risk != nil) != c.HasRisk || c.AwayRisk > 0 && fmt.Sprintf("%.3g", *v.Risk) != fmt.Sprint(c.AwayRisk) {
				t.Errorf("depths %s, %+v: %+v", depths, b, v)
			}
		}
	}
}

// eachCase calls check with random facts and goals. Most of the facts are close to agreement.
func eachCase(t *testing.T, check func(r *rand.Rand, f Facts, g Goal) (ok bool)) {
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 0))
	rarely := func() bool { return r.IntN(8) == 0 }
	for range 5000 {
		var words []string
		common, rates := r.IntN(19)-9, r.IntN(2) == 0
		for range 1 + r.IntN(4) {
			word := fmt.Sprint(common)
			switch r.IntN(12) {
			case 0:
				word = "?"
			case 1:
				word = "!" + word
			case 2, 3:
				word = fmt.Sprint(r.IntN(19) - 9)
			}
			if rates && !rarely() {
				word += fmt.Sprint("@", r.IntN(4)*r.IntN(9))
			}
			words = append(words, word)
		}
		f := parse(strings.Join(words, " "), Basis{rarely(), rarely(), rarely(), rarely(), rarely(), rarely()})
		g := Goal{Depth: r.Int64N(9), Who: converge.Who(r.IntN(5) - 1), Final: rarely()}
		if !check(r, f, g) {
			t.Fatalf("seed %d: depths %v, %+v, goal %+v: %+v", seed, words, f.Basis, g, Of(f, g))
		}
	}
}

// claimsNoMore reports whether b makes every claim that a makes.
func claimsNoMore(a, b Verdict) bool {
	outcome := a.Outcome == NotYet || a.Outcome == b.Outcome || a.Outcome == Confirmed && b.Outcome == Final
	return outcome && (!a.Met || b.Met) && (!a.Dead || b.Dead) && (a.Risk == nil || b.Risk != nil && *b.Risk <= *a.Risk)
}

func TestOfClaimsNoMoreWithLessKnowledge(t *testing.T) {
	eachCase(t, func(r *rand.Rand, f Facts, g Goal) bool {
		less := Facts{Nodes: slices.Clone(f.Nodes), Basis: f.Basis}
		switch n := &less.Nodes[r.IntN(len(f.Nodes))]; r.IntN(5) {
		case 0:
			n.Fresh, n.Rate = false, nil // with a rate, a wait would do without it, at a price
		case 1:
			n.Depth, n.Rate = converge.Depth{}, nil
		case 4:
			n.Rate = nil
		case 2:
			n.Against = 0
		case 3:
			less.Final = false
		}
		return claimsNoMore(Of(less, g), Of(f, g))
	})
}

func TestOfClaimsNoMoreAfterBadNews(t *testing.T) {
	eachCase(t, func(r *rand.Rand, f Facts, g Goal) bool {
		worse := Facts{Nodes: slices.Clone(f.Nodes), Basis: f.Basis}
		news := []*bool{&worse.Outweighed, &worse.Outvoted, &worse.Halted, &worse.Betrayed}
		if i := r.IntN(len(news) + 1); i < len(news) {
			*news[i] = true
		} else {
			worse.Nodes = append(worse.Nodes, Node{Row: converge.Row{Name: "silent"}})
		}
		return claimsNoMore(Of(worse, g), Of(f, g))
	})
}

func TestOfNeedsTheSameEvidenceForNoAsForYes(t *testing.T) {
	eachCase(t, func(_ *rand.Rand, f Facts, g Goal) bool {
		g.Depth = max(g.Depth, 1)
		yes, no := Of(f, g), Of(f.Opposite(), g)
		stands := yes.Outcome == Confirmed || yes.Outcome == Final
		return stands == (no.Outcome == RuledOut) && (!no.Dead || yes.Risk != nil)
	})
}

func TestOfGivesRiskOrDoubt(t *testing.T) {
	eachCase(t, func(_ *rand.Rand, f Facts, g Goal) bool {
		v := Of(f, g)
		if !f.localDepth().Reaches(1) {
			return v.Risk == nil && v.Doubt == "" && v.Outcome != Confirmed && v.Outcome != Final
		}
		certain := f.IsEverywhere() && f.Basis == Basis{} || f.Final && !f.Void()
		stated := slices.ContainsFunc(f.Nodes, func(n Node) bool { return n.Rate != nil })
		return (v.Risk != nil) == (v.Doubt == "") && ((v.Risk != nil) == certain || stated && !certain)
	})
}

func TestOfEndsWaitForAllOnlyAtTheRiskOfItsDepth(t *testing.T) {
	eachCase(t, func(_ *rand.Rand, f Facts, g Goal) bool {
		v := Of(f, Goal{Depth: g.Depth + 1})
		return !v.Met || f.Void() || v.Risk != nil && *v.Risk <= risk(UsualShare, g.Depth+1)
	})
}
