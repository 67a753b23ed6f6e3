package nemesis_test

import (
	"reflect"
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
	}
	for _, flag := range []string{"peer", "discover", "join", "invite", "mine"} {
		wanted = append(wanted, flag+" by "+byFlag, flag+" by "+byVariable, flag+" by "+byFile)
	}
	for _, want := range wanted {
		if !drawn[want] {
			t.Errorf("no seed draws %q", want)
		}
	}
}
