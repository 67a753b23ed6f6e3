package judge

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/lab/history"
)

const born = 1_800_000_000_000 // ms; time 0 of every run

// testRun writes the histories of three nodes, as a test wants them.
type testRun struct {
	t     *testing.T
	p     *chain.Params
	names []string
	nodes map[string][]*history.Record
	lab   []*history.Record
	chain map[string][]chain.Hash // of each node, from the genesis
	built map[chain.Hash]testBlock
	count int64 // that makes each block's name its own
}

type testBlock struct {
	state chain.State
	block chain.CheckedBlock
}

func newTestRun(t *testing.T, plan string) *testRun {
	p := chaintest.Retargeting()
	w := &testRun{
		t: t, p: p, names: []string{"ann", "ben", "cat"}, nodes: map[string][]*history.Record{},
		chain: map[string][]chain.Hash{}, built: map[chain.Hash]testBlock{p.GenesisID(): {state: p.GenesisState()}},
	}
	lab := &history.Record{Kind: history.Lab, Time: born, Version: 1, Seed: 7, Scenario: "nodes ann ben cat\n" + plan}
	for i, name := range w.names {
		lab.Nodes = append(lab.Nodes, history.Participant{Name: name, Address: p.FormatAddress(chaintest.Address(i)), Power: 1})
		w.chain[name] = []chain.Hash{p.GenesisID()}
		w.write(name, 0, history.Record{Kind: history.Start, Version: 1, Peer: "peer of " + name, Tip: new(p.GenesisID())})
	}
	w.lab = append(w.lab, lab, &history.Record{Kind: history.Zero, Time: born})
	return w
}

func (w *testRun) write(name string, at int64, r history.Record) {
	r.Time = born + at
	w.nodes[name] = append(w.nodes[name], &r)
}

func (w *testRun) do(at int64, text string) {
	w.lab = append(w.lab, &history.Record{Kind: history.Do, Time: born + at, Text: text})
}

func (w *testRun) tip(name string) chain.Hash { return w.chain[name][len(w.chain[name])-1] }

// mine makes a block on a parent and gives it to some nodes, the miner first.
func (w *testRun) mine(at int64, parent chain.Hash, to []string, txs ...*chain.Tx) chain.Hash {
	w.count++
	miner := slices.Index(w.names, to[0])
	b := chaintest.Check(w.p, chaintest.Block(w.p, w.built[parent].state,
		chaintest.Plan{Name: string(rune('a' + w.count)), Pay: chaintest.Address(miner), Txs: txs}))
	w.built[b.ID()] = testBlock{chaintest.After(w.p, w.built[parent].state, b.Block()), b}
	for _, name := range to {
		w.store(name, at, b.ID())
		w.follow(name, at, b.ID())
	}
	return b.ID()
}

func (w *testRun) store(name string, at int64, id chain.Hash) {
	b := w.built[id].block
	w.write(name, at, history.Record{Kind: history.Block, ID: &id, Raw: history.Hex(b.Raw())})
}

// follow moves a node's tip, whatever the rules say.
func (w *testRun) follow(name string, at int64, id chain.Hash) {
	path := []chain.Hash{id}
	for path[0] != w.p.GenesisID() {
		path = slices.Insert(path, 0, w.built[path[0]].block.Header().Prev)
	}
	old, same := w.chain[name], 0
	for same < min(len(old), len(path)) && old[same] == path[same] {
		same++
	}
	undo := slices.Clone(old[same:])
	slices.Reverse(undo)
	w.write(name, at, history.Record{Kind: history.Tip, Undo: undo, Apply: path[same:]})
	w.chain[name] = path
}

// run lets everybody mine one chain for some blocks, one a second.
func (w *testRun) run(from int64, blocks int) {
	for i := range blocks {
		w.mine(from+int64(i)*1000, w.tip("ann"), []string{w.names[i%3], w.names[(i+1)%3], w.names[(i+2)%3]})
	}
}

func (w *testRun) pay(at int64, name string, i int, amount chain.Amount, via string) *chain.Tx {
	tx := chaintest.Pay(w.p, chaintest.Funds(w.p, i), chaintest.Key(i), 1000, chain.Output{Value: amount, To: chaintest.Address(9)})
	w.lab = append(w.lab, &history.Record{Kind: history.Pay, Time: born + at, Name: name, Via: via, ID: new(tx.ID()), Took: 3})
	return tx
}

// judge ends the run and returns the report, with its checks by name.
func (w *testRun) judge(end int64) (*Report, map[string]Check) {
	w.t.Helper()
	w.lab = append(w.lab, &history.Record{Kind: history.End, Time: born + end})
	return w.report()
}

// load returns a judge that has read the histories.
func (w *testRun) load() *Judge {
	w.t.Helper()
	j := &Judge{Params: w.p}
	if err := j.Lab(text(w.t, w.lab)); err != nil {
		w.t.Fatal(err)
	}
	for name, records := range w.nodes {
		slices.SortStableFunc(records, func(a, b *history.Record) int { return int(a.Time - b.Time) })
		if err := j.Node(name, text(w.t, records)); err != nil {
			w.t.Fatal(err)
		}
	}
	return j
}

func (w *testRun) report() (*Report, map[string]Check) {
	w.t.Helper()
	r, err := w.load().Report()
	if err != nil {
		w.t.Fatal(err)
	}
	checks := map[string]Check{}
	for _, c := range r.Checks {
		checks[c.Name] = c
	}
	return r, checks
}

func text(t *testing.T, records []*history.Record) *bytes.Buffer {
	t.Helper()
	b := new(bytes.Buffer)
	for _, r := range records {
		if err := history.Write(b, r); err != nil {
			t.Fatal(err)
		}
	}
	return b
}

func (w *testRun) want(c Check, v Verdict, says string) {
	w.t.Helper()
	if c.Verdict != v || !strings.Contains(c.Detail, says) {
		w.t.Errorf("%q: %s, %q; want %s with %q", c.Name, c.Verdict, c.Detail, v, says)
	}
}
