package judge

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon/history"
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

func (tr *testRun) write(name string, at int64, r history.Record) {
	r.Time = born + at
	tr.nodes[name] = append(tr.nodes[name], &r)
}

func (tr *testRun) do(at int64, text string) {
	tr.lab = append(tr.lab, &history.Record{Kind: history.Do, Time: born + at, Text: text})
}

func (tr *testRun) tip(name string) chain.Hash { return tr.chain[name][len(tr.chain[name])-1] }

// mine makes a block on a parent and gives it to some nodes, the miner first.
func (tr *testRun) mine(at int64, parent chain.Hash, to []string, txs ...*chain.Tx) chain.Hash {
	tr.count++
	miner := slices.Index(tr.names, to[0])
	b := chaintest.Check(tr.p, chaintest.Block(tr.p, tr.built[parent].state,
		chaintest.Plan{Name: string(rune('a' + tr.count)), Pay: chaintest.Address(miner), Txs: txs}))
	tr.built[b.ID()] = testBlock{chaintest.After(tr.p, tr.built[parent].state, b.Block()), b}
	for _, name := range to {
		tr.store(name, at, b.ID())
		tr.follow(name, at, b.ID())
	}
	return b.ID()
}

func (tr *testRun) store(name string, at int64, id chain.Hash) {
	b := tr.built[id].block
	tr.write(name, at, history.Record{Kind: history.Block, ID: &id, Raw: history.Hex(b.Raw())})
}

// follow moves a node's tip, whatever the rules say.
func (tr *testRun) follow(name string, at int64, id chain.Hash) {
	path := []chain.Hash{id}
	for path[0] != tr.p.GenesisID() {
		path = slices.Insert(path, 0, tr.built[path[0]].block.Header().Prev)
	}
	old, same := tr.chain[name], 0
	for same < min(len(old), len(path)) && old[same] == path[same] {
		same++
	}
	undo := slices.Clone(old[same:])
	slices.Reverse(undo)
	tr.write(name, at, history.Record{Kind: history.Tip, Undo: undo, Apply: path[same:]})
	tr.chain[name] = path
}

// run lets everybody mine one chain for some blocks, one a second.
func (tr *testRun) run(from int64, blocks int) {
	for i := range blocks {
		tr.mine(from+int64(i)*1000, tr.tip("ann"), []string{tr.names[i%3], tr.names[(i+1)%3], tr.names[(i+2)%3]})
	}
}

func (tr *testRun) pay(at int64, name string, i int, amount chain.Amount, via string) *chain.Tx {
	tx := chaintest.Pay(tr.p, chaintest.Funds(tr.p, i), chaintest.Key(i), 1000, chain.Output{Value: amount, To: chaintest.Address(9)})
	tr.lab = append(tr.lab, &history.Record{Kind: history.Pay, Time: born + at, Name: name, Via: via, ID: new(tx.ID()), Took: 3})
	return tx
}

// judge ends the run and returns the report, with its checks by name.
func (tr *testRun) judge(end int64) (*Report, map[string]Check) {
	tr.t.Helper()
	tr.lab = append(tr.lab, &history.Record{Kind: history.End, Time: born + end})
	return tr.report()
}

// load returns a judge that has read the histories.
func (tr *testRun) load() *Judge {
	tr.t.Helper()
	j := &Judge{Params: tr.p}
	if err := j.Lab(text(tr.t, tr.lab)); err != nil {
		tr.t.Fatal(err)
	}
	for name, records := range tr.nodes {
		slices.SortStableFunc(records, func(a, b *history.Record) int { return int(a.Time - b.Time) })
		if err := j.Node(name, text(tr.t, records)); err != nil {
			tr.t.Fatal(err)
		}
	}
	return j
}

func (tr *testRun) report() (*Report, map[string]Check) {
	tr.t.Helper()
	r, err := tr.load().Report()
	if err != nil {
		tr.t.Fatal(err)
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

func (tr *testRun) want(c Check, v Verdict, says string) {
	tr.t.Helper()
	if c.Verdict != v || !strings.Contains(c.Detail, says) {
		tr.t.Errorf("%q: %s, %q; want %s with %q", c.Name, c.Verdict, c.Detail, v, says)
	}
}
