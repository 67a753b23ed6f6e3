package lab_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/daemon/history"
	"cairn/lab"
	"cairn/lab/judge"
	"cairn/lab/purse"
	"cairn/test/lab/labtest"
	"cairn/test/testfile"
)

// otherRules sets every rule. The links are so slow that many blocks compete with another. Each burst of payments
// is a chance for a full block.
const otherRules = `nodes ann ben cat
blocks every 1s
links 500ms
topology path.edgelist
half-life 20s
block-size 11kB
subsidy 3
ties random
until 10m
every 1ms from 0s until 120ms ann pays ben 1
every 1ms from 20s until 20120ms ben pays cat 1
every 1ms from 40s until 40120ms ann pays ben 1
every 1ms from 60s until 60120ms ben pays cat 1
at 10s hashrate 50%
`

// halfRate is the hash rate of each node after the event.
const halfRate = (1 << 21) / 3 / 2

func TestRulesApplyToRealNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("runs in real time")
	}
	t.Parallel()
	dir := t.TempDir()
	graph, file, folder := filepath.Join(dir, "path.edgelist"), filepath.Join(dir, "rules.scenario"), filepath.Join(dir, "lab")
	testfile.Write(t, graph, "0 1 {}\n1 2 {}\n")
	testfile.Write(t, file, otherRules)
	var all observed
	var wg sync.WaitGroup
	ended, end := context.WithCancel(t.Context())
	wg.Go(func() {
		defer end()
		labtest.Run(t, cairntest.Program(t), "lab", "run", file, "--dir", folder)
	})
	// Ties and full blocks take luck, so the lab runs until it has had both, and each node has recorded its new hash rate.
	for tick := time.Tick(time.Second); ended.Err() == nil && (all.readNodes(folder) != nil || all.ties == 0 || all.largest < 10_000); {
		<-tick
	}
	labtest.Run(t, cairntest.Program(t), "lab", "down", "--dir", folder)
	wg.Wait()
	if err := os.Remove(graph); err != nil {
		t.Fatal(err)
	}
	if r := labtest.Report(t, cairntest.Program(t), "lab", "judge", folder); r.Verdict == judge.Fail {
		t.Errorf("%+v", r.Checks)
	}
	if err := all.readNodes(folder); err != nil {
		t.Fatal(err)
	}
	if all.largest > 11_000 || all.largest < 10_000 {
		t.Errorf("the largest block has %d bytes, want almost 11,000", all.largest)
	}
	if all.ties == 0 {
		t.Error("no node left its tip for a branch that tied with it")
	}
}

// observed describes what the histories of nodes contain.
type observed struct {
	rules   *chain.Params
	states  map[chain.Hash]chain.State
	peers   map[string]bool
	rate    int64 // the last hash rate
	largest int   // size of the largest block
	ties    int   // reorganisations to a branch that does not beat the old one
}

// readNodes reads the history of each node, and checks its peers and its last hash rate.
func (o *observed) readNodes(folder string) error {
	for name, neighbours := range map[string]int{"ann": 1, "ben": 2, "cat": 1} {
		text, err := os.ReadFile(filepath.Join(folder, name, lab.NodeHistory))
		if err != nil {
			return err
		}
		o.peers, o.rate = map[string]bool{}, 0
		if err := history.Read(bytes.NewReader(text), o.take); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		if len(o.peers) != neighbours || o.rate != halfRate {
			return fmt.Errorf("%s had %d peers and in the end %d hashes per second, want %d and %d",
				name, len(o.peers), o.rate, neighbours, halfRate)
		}
	}
	return nil
}

func (o *observed) take(r *history.Record) (err error) {
	switch r.Kind {
	case history.Start:
		if o.rules, err = chain.ParseParams(r.Network); err == nil {
			o.rules.HalfLife = 20 // whatever the network file says
			o.states = map[chain.Hash]chain.State{o.rules.GenesisID(): o.rules.GenesisState()}
		}
	case history.Peer:
		o.peers[r.Who] = true
	case history.Rate:
		o.rate = r.Hashes
	case history.Block:
		err = o.block(r.Raw)
	case history.Tip:
		if len(r.Undo) > 0 && !o.states[r.Apply[len(r.Apply)-1]].Beats(o.states[r.Undo[0]]) {
			o.ties++
		}
	}
	return err
}

// block checks a block's target and reward.
func (o *observed) block(raw []byte) error {
	b, err := chain.DecodeBlock(raw)
	if err != nil {
		return err
	}
	o.largest = max(o.largest, len(raw))
	if got, want := b.Coinbase.Outputs[0].Value, 3*chain.CRN+chain.Amount(len(b.Txs))*purse.Fee; got != want {
		return fmt.Errorf("a block pays %v CRN, want %v", got, want)
	}
	o.states[b.ID()], err = chain.ConnectHeader(o.rules, o.states[b.Header.Prev], b.Header)
	return err
}
