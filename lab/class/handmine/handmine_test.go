package handmine

import (
	"crypto/sha256"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/test/testenv"
)

// stateOf returns the state of a Search or a Forgery after a request.
func stateOf[Request, State any](t *testing.T, chapter interface{ State(Request) (State, error) }, r Request) State {
	t.Helper()
	state, err := chapter.State(r)
	if err != nil {
		t.Fatal(err)
	}
	return state
}

// checkProof fails the test unless the 80 bytes of a header have a double SHA-256 that begins with 000.
func checkProof(t *testing.T, p *chain.Params, h chain.Header) {
	t.Helper()
	raw := h.Bytes()
	once := sha256.Sum256(raw[:])
	if id := chain.Hash(sha256.Sum256(once[:])); !strings.HasPrefix(id.String(), "000") {
		t.Errorf("the header hashes to %v", id)
	}
	if err := chain.CheckHeader(p, h); err != nil || p.Proof != nil {
		t.Errorf("CheckHeader: %v; the proof of work is replaced: %t", err, p.Proof != nil)
	}
}

func TestSearchFindsBlockThatAllNodesAccept(t *testing.T) {
	var s Search
	for _, amount := range []int{5, 99} {
		r := SearchRequest{Seed: 1, Amount: amount, Tries: mostTries}
		found := stateOf(t, &s, r)
		tries := int(found.Block.Nonce)
		if !found.Block.Counts || tries < fewestTries || !slices.Equal(found.Have, []string{"you"}) {
			t.Fatalf("%+v is on %v", found.Block, found.Have)
		}
		if first := slices.IndexFunc(found.Hashes, func(h chain.Hash) bool { return strings.HasPrefix(h.String(), "000") }); first != tries-1 {
			t.Errorf("try %d is the first with three zeros, but the block has the nonce %d", first+1, tries)
		}
		checkProof(t, s.n.Params(), s.n.Params().Genesis.Header)
		checkProof(t, s.n.Params(), s.block.Header)

		r.Since = 135
		if have := stateOf(t, &s, r).Have; len(have) < 2 || len(have) > 6 {
			t.Errorf("after one hop, the block is on %v", have)
		}
		r.Since = 1000
		if end := stateOf(t, &s, r); len(end.Have) != 12 || len(end.Trips) < 11 {
			t.Errorf("in the end, the block is on %v after %d trips", end.Have, len(end.Trips))
		}
	}
}

func TestSearchNodesRejectWrongNonce(t *testing.T) {
	var s Search
	state := stateOf(t, &s, SearchRequest{Seed: 1, Amount: 5, Tries: 3})
	if state.Block.Counts || len(state.Have) > 0 || len(state.Hashes) != 3 {
		t.Errorf("after three tries: %+v", state)
	}
	wrong := *s.block
	wrong.Header.Nonce--
	if err := s.n.Submit(s.n.you, &wrong); err == nil || !strings.Contains(err.Error(), "above the target") {
		t.Errorf("the nonce before the winning one: %v", err)
	}
	for _, amount := range []int{0, 100} {
		if _, err := s.State(SearchRequest{Amount: amount}); err == nil {
			t.Errorf("the amount %d is accepted", amount)
		}
	}
}

func TestForgeryBreaksLaterBlocksAndFallsBehind(t *testing.T) {
	var f Forgery
	r := ForgeryRequest{Seed: 1, Amount: 5}
	if same := stateOf(t, &f, r); !slices.Equal(same.Copy, same.Original) || same.Height != 11 {
		t.Fatalf("before any change: %+v", same)
	}
	r.Amount = 1
	var state *ForgeryState
	for r.Blocks = 0; r.Blocks <= 4; r.Blocks++ {
		state = stateOf(t, &f, r)
		for i, b := range state.Copy {
			if b.Counts != (i < r.Blocks) || i > 0 && b.Prev != state.Copy[i-1].Hash {
				t.Errorf("after mining %d blocks again: %+v", r.Blocks, b)
			}
		}
	}
	expected := state.Tries * state.Others / 4096
	if found := int(state.Height) - 11; found < expected/2 || found > 2*expected {
		t.Errorf("the others found %d blocks in %d tries each", found, state.Tries)
	}

	// The forged blocks lack only the lead: nodes that have not seen the original blocks follow them.
	n, err := newNetwork(r.Seed, nil)
	if err == nil {
		err = n.Wait(4 * interval)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range f.copied {
		checkProof(t, n.Params(), b.Header)
		if err := errors.Join(n.Submit(n.you, b), n.Wait(interval)); err != nil || n.Tip(n.nodeIndex("kim")).ID != b.ID() {
			t.Fatalf("kim does not follow the forged block %d: %v", b.Coinbase.Height, err)
		}
	}
}

func TestStatesDependOnlyOnTheirRequest(t *testing.T) {
	testenv.SkipIfShort(t)
	var s Search
	for _, r := range []SearchRequest{
		{1, 5, mostTries, 0, 250},
		{1, 5, mostTries, 10, 135},
		{1, 5, 7, 3, 0},
		{1, 6, 7, 0, 0},
		{2, 6, mostTries, 0, 9000},
	} {
		if got, want := stateOf(t, &s, r), stateOf(t, new(Search), r); !reflect.DeepEqual(got, want) {
			t.Errorf("%+v: %+v, want %+v", r, got.Block, want.Block)
		}
	}
	var f Forgery
	for _, r := range []ForgeryRequest{
		{1, 2, 0, 0},
		{1, 1, 1, 100},
		{1, 1, 1, 0},
		{1, 1, 2, 0},
		{1, 1, 1, 0},
		{1, 1, 1, 50},
		{1, 1, 0, 0},
		{2, 1, 1, 0},
	} {
		if got, want := stateOf(t, &f, r), stateOf(t, new(Forgery), r); !reflect.DeepEqual(got, want) {
			t.Errorf("%+v: %+v, want %+v", r, got, want)
		}
	}
}
