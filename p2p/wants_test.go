package p2p_test

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/node"
	"cairn/node/finality"
	"cairn/p2p"
	"cairn/p2p/netsync"
	"cairn/store"
)

// wantSwitches lists the functions that switch on a node.Want, each with the kinds that it omits on purpose.
var wantSwitches = map[string]string{
	"node.DecodeRequest": "",
	"node.Begin":         "",
	"node.DecodeAnswer":  "",
	"p2p.maxAnswer":      "",

	// These requests begin with a list of ids.
	"node.Append": "WantBodies WantTxs WantAnnouncement WantPool WantPoolTxs WantVotes",
	// netsync answers this one.
	"node.Answer": "WantVotes",
	// These answers contain whole blocks, or no part of one.
	"node.Fill": "WantHello WantHeaders WantBodies WantPool WantPoolTxs WantVotes",
	// These answers are small, or useless unless they are whole.
	"node.DecodeInterruptedAnswer": "WantHello WantHeaders WantTxs WantAnnouncement WantPool WantVotes",
	// These have the default cost.
	"p2p.requestCost": "WantAnnouncement WantVotes",
	// netsync sends these itself, each with its own function that reads the answer and handles a failure.
	"netsync.checkAnswer": "WantHello WantAnnouncement WantVotes",
	// netsync handles the failures of those three, and the mempools are compared again periodically.
	"node.handleFailure": "WantHello WantAnnouncement WantPool WantPoolTxs WantVotes",
}

// A forgotten case would give a new kind of request a size limit of 0, the default cost, an empty answer or no retry.
func TestEveryWantIsInEverySwitch(t *testing.T) {
	wants, found := declaredWants(), map[string]bool{}
	for _, pkg := range []string{"node", "p2p/netsync", "p2p"} {
		for function, cases := range casesByFunction(pkg, wants) {
			found[function] = true
			for _, w := range wants {
				handled, omitted := slices.Contains(cases, w), slices.Contains(strings.Fields(wantSwitches[function]), w)
				switch {
				case !handled && !omitted:
					t.Errorf("%s has no case for %s: add one, or say in wantSwitches why it needs none", function, w)
				case handled && omitted:
					t.Errorf("%s has a case for %s: remove that kind from wantSwitches", function, w)
				}
			}
		}
	}
	for function := range wantSwitches {
		if !found[function] {
			t.Errorf("%s no longer switches on a Want: update wantSwitches", function)
		}
	}
}

// declaredWants returns the names of package node's constants that begin with Want.
func declaredWants() (names []string) {
	for _, decl := range declarations("node") {
		group, ok := decl.(*ast.GenDecl)
		if !ok || group.Tok != token.CONST {
			continue
		}
		for _, spec := range group.Specs {
			if name := spec.(*ast.ValueSpec).Names[0].Name; strings.HasPrefix(name, "Want") {
				names = append(names, name)
			}
		}
	}
	return names
}

// casesByFunction returns the wants that the case clauses of each function name.
func casesByFunction(pkg string, wants []string) map[string][]string {
	cases := map[string][]string{}
	for _, decl := range declarations(pkg) {
		f, ok := decl.(*ast.FuncDecl)
		if !ok {
			continue
		}
		function := filepath.Base(pkg) + "." + f.Name.Name
		for n := range ast.Preorder(f) {
			clause, ok := n.(*ast.CaseClause)
			if !ok {
				continue
			}
			for _, value := range clause.List {
				if name := strings.TrimPrefix(types.ExprString(value), "node."); slices.Contains(wants, name) {
					cases[function] = append(cases[function], name)
				}
			}
		}
	}
	return cases
}

// declarations parses a package without its tests.
func declarations(pkg string) (all []ast.Decl) {
	for _, path := range must(filepath.Glob(filepath.Join("..", pkg, "*.go"))) {
		if !strings.HasSuffix(path, "_test.go") {
			all = append(all, must(parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)).Decls...)
		}
	}
	return all
}

// A request of each kind takes its whole path: encoding, cost, answer, size limit and decoding.
func TestEveryWantIsAnswered(t *testing.T) {
	s := newServer(t)
	block := []chain.Hash{s.node.Best().ID}
	requests := map[string]node.Request{
		"WantHello":        {Want: node.WantHello, Hello: s.node.OurHello(s.now)},
		"WantHeaders":      {Want: node.WantHeaders, Locator: []chain.Hash{s.params.GenesisID()}, Toward: block[0]},
		"WantBodies":       {Want: node.WantBodies, IDs: block},
		"WantTxs":          {Want: node.WantTxs, IDs: block, Index: []uint32{0}},
		"WantAnnouncement": {Want: node.WantAnnouncement, IDs: block},
		"WantPool":         {Want: node.WantPool},
		"WantPoolTxs":      {Want: node.WantPoolTxs, IDs: []chain.Hash{s.pay(1).ID()}},
		"WantVotes":        {Want: node.WantVotes, IDs: []chain.Hash{{1}}, Index: []uint32{0}},
	}
	for _, name := range declaredWants() {
		t.Run(name, func(t *testing.T) {
			q, ok := requests[name]
			if !ok {
				t.Fatal("add a request of this kind to the test")
			}
			s.exchange(t, q)
		})
	}
}

func (s *server) exchange(t *testing.T, q node.Request) {
	received, err := node.DecodeRequest(q.Append(nil))
	if err != nil || fmt.Sprint(received) != fmt.Sprint(q) { // as text, an empty list equals nil
		t.Fatalf("sent %+v, received %+v: %v", q, received, err)
	}
	if p2p.RequestCost(received) <= 0 {
		t.Error("the request costs nothing")
	}
	a := must(s.machine.Answer(s.now, "peer", received))
	body := func(id chain.Hash) (chain.RawBlock, error) { return s.store.BodyBytes(id) }
	if err := netsync.LoadAnswer(&a, q.Want, s.store.Entry, body); err != nil {
		t.Fatal(err)
	}
	raw := a.Append(nil, q.Want)
	if bytes.Equal(raw, new(node.Answer).Append(nil, q.Want)) {
		t.Error("the answer is empty")
	}
	limit, largest := p2p.MaxAnswer(q, s.params.MaxBlock), p2p.LargestAnswer(s.params.MaxBlock)
	if limit < len(raw) || limit > largest {
		t.Errorf("the size limit is %d, want %d to %d", limit, len(raw), largest)
	}
	got, err := node.DecodeAnswer(raw, q)
	if err != nil || !bytes.Equal(got.Append(nil, q.Want), raw) {
		t.Errorf("answered %+v, received %+v: %v", a, got, err)
	}
}

// A server observes the votes of a validator. It has one payment in its newest block, and one in its mempool.
type server struct {
	params  *chain.Params
	now     chain.Time
	store   *store.Memory
	node    *node.Node
	machine *netsync.Machine
}

func newServer(t *testing.T) *server {
	p, key := chaintest.Easy(), chaintest.Key(0)
	s := &server{params: p, now: 4_000_000_000_000, store: store.NewMemory(p)}
	s.node = must(node.New(s.now, node.Config{Params: p, Store: s.store, Peer: "server"}))
	club := *p
	club.Validators = &chain.Validators{Depth: 1, Epoch: 1000, Members: []chain.Validator{{Name: "ann", Key: key.Public()}}}
	gadget := must(finality.Open(finality.New(&club), nil, noFiles{}))
	s.machine = netsync.New(netsync.Config{Node: s.node, Finality: gadget})

	accepted := func(out node.Outcome, _ []netsync.Action, err error) {
		if err != nil || out.Disposition != node.Accept {
			t.Fatal(out.Why, err)
		}
	}
	ledger := chaintest.Open(p)
	for range p.Maturity {
		accepted(s.machine.SubmitBlock(s.now, ledger.Add(chaintest.Plan{})))
	}
	accepted(s.machine.SubmitBlock(s.now, ledger.Add(chaintest.Plan{Txs: []*chain.Tx{s.pay(0)}})))
	accepted(s.machine.SubmitTx(s.now, chaintest.CheckTx(p, s.pay(1))))
	return s
}

func (s *server) pay(from int) *chain.Tx {
	return chaintest.Pay(s.params, chaintest.Funds(s.params, from), chaintest.Key(from), 1000)
}

// noFiles discards what the gadget saves.
type noFiles struct{}

func (noFiles) Get(string) ([]byte, bool, error) { return nil, false, nil }
func (noFiles) Put(string, []byte) error         { return nil }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
