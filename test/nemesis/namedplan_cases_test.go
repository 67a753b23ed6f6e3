package nemesis_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

func TestHundredNamedSeedsDrawEveryActionAndSource(t *testing.T) {
	drawn := map[string]bool{}
	for seed := range uint64(100) {
		p := drawNamedPlan(seed + 1)
		if !reflect.DeepEqual(p, drawNamedPlan(seed+1)) || p.String() == "" {
			t.Errorf("seed %s draws different plans", p.label())
		}
		drawn[p.Network] = true
		drawn[p.Market.Pause] = true
		drawn[fmt.Sprint(len(p.Market.Validators), " validators")] = true
		drawn[fmt.Sprint(len(p.Market.links()), " links")] = true
		for _, a := range p.Actions {
			drawn[a.Kind] = true
			for _, s := range a.Settings {
				drawn[s.Flag+" by "+s.By] = true
			}
		}
	}
	wanted := []string{
		regtest, club, senate, startOne, startWith, startAll, stopOne, stopAll, stopOthers, kill, killLater, reset, remove, reindex,
		peersOff, banPeer, dismissPeer, invalidate, endCuts, generate, payOnce, payAndCure, payByName, payFinal,
		stopSelected, stopEverything, payClass, copyFolder, dropCopy, newClass, export, cleanUp, lookAround,
		openMarket, splitMarket, mendMarket, payAndFill, "0 validators", "1 validators", "4 validators", "3 links", "6 links",
	}
	for _, flag := range []string{"peer", "discover", "join", "invite", "mine"} {
		wanted = append(wanted, flag+" by "+byFlag, flag+" by "+byVariable, flag+" by "+byFile)
	}
	for _, want := range append(wanted, pauseReasons...) {
		if !drawn[want] {
			t.Errorf("no seed draws %q", want)
		}
	}
}

// These are the seeds of nemesis-short in test/steps.mk. Release 0.26.0 loses a confirmed payment in each case.
func TestNamedSeedsOfCIDrawEachKindOfUnheardNode(t *testing.T) {
	for _, c := range []struct {
		seed       uint64
		kind, want string
	}{
		{60, "a full disk", "shop: pay, fill the disk, and wait after a reorg by ann"},
		{60, "several miners", "a mesh with the validators []"},
		{60, "their bans", "ann: peers ban bob; ann: peers ban eve; shop: peers ban bob; shop: peers ban eve; bob: mine generate 20"},
		{68, "a judge behind relays", "a line with the validators [eve]"},
		{68, "its split", "bob on market: split the market before this node; bob: mine generate 3"},
	} {
		if p := drawNamedPlan(c.seed); !strings.Contains(p.String(), c.want) {
			t.Errorf("seed %s does not draw %s: %v", p.label(), c.kind, &p)
		}
	}
}
