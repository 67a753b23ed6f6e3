package sim

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"testing"

	"cairn/lab/scenario"
	"cairn/test/testenv"
)

// If no messages are lost, omitting the measures against losses changes nothing: each node moves to the same blocks
// at the same times.
func TestSkippingLossRecoveryOnReliableLinksKeepsTips(t *testing.T) {
	testenv.SkipIfShort(t)
	s := parse(t, `nodes 40
blocks every 5s
links uniform 10ms 90ms
topology random 4
until 5m
at 20s node1 pays node2 5 as ONE
at 20s node3 pays node4 5 as OTHER
at 1m node2 pays node9 5
at 90s power node5 30
at 4m node7 pays node1 1
expect ONE is confirmed`)
	for seed := range uint64(3) {
		whole, quick := playTwice(t, s, seed)
		if quick.Events*3 > whole.n.Events {
			t.Errorf("seed %d: %d events instead of %d", seed, quick.Events, whole.n.Events)
		}
	}
}

// playTwice plays a scenario with and without these omissions, and checks that the histories are equal.
func playTwice(t *testing.T, s *scenario.Scenario, seed uint64) (whole *play, quick *Result) {
	t.Helper()
	whole = played(t, s, seed, nil, nil)
	quick, err := Play(t.Context().Err, s, Run{Seed: seed, Cores: 4})
	if err != nil {
		t.Fatal(err)
	}
	if hash := hex.EncodeToString(whole.rec.hash.Sum(nil)); hash != quick.Hash || whole.n.Moves == 0 {
		t.Errorf("seed %d: another history", seed)
	}
	for i, lines := range whole.rec.lines {
		if !reflect.DeepEqual(lines, quick.Record[i]) {
			t.Errorf("seed %d: %s has other records", seed, s.Nodes[i].Name)
		}
	}
	if !reflect.DeepEqual(whole.rec.labLines, quick.Lab) {
		t.Errorf("seed %d: the lab has other records", seed)
	}
	return whole, quick
}

// If messages delay each other, answers come too late or nodes refuse payments, then tip claims and mempool requests
// matter although no messages are lost.
func TestOptimisationsDoNotChangeHistoryUnderCongestion(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	rivals := ""
	for i := range 12 {
		rivals += fmt.Sprintf("at %ds node%d pays node7 2 as ONE%d via node2\n", 10+9*i, 1+i%8, i)
		rivals += fmt.Sprintf("at %ds node%d pays node8 1 fee 0.1 as OTHER%d with the coin of ONE%d via node6\n", 11+9*i+i%4, 1+i%8, i, i)
	}
	for name, text := range map[string]string{
		"rate":   "links 50ms rate 20kbit/s\nuntil 2m",
		"jitter": "links 50ms jitter 40ms\nuntil 2m",
		"delay": "links 20s\nuntil 4m\nevery 300ms from 1s until 39s node2 pays node1 1 via node5\n" +
			"every 800ms from 41s until 3m node8 pays node4 1 via node6",
		"rivals": "links 2s\nuntil 150s\n" + rivals,
	} {
		t.Run(name, func(t *testing.T) {
			s := parse(t, "nodes 9\nblocks every 5s\ntopology random 1\n"+text+"\nexpect all agree")
			for seed := range uint64(8) {
				playTwice(t, s, seed)
			}
		})
	}
}
