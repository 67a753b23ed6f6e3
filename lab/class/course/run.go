package course

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"

	"cairn/chain"
	"cairn/lab/judge"
)

// Result is the result of one stage with one seed.
type Result struct {
	Stage   string        `json:"stage"`
	Seed    uint64        `json:"seed"`
	Verdict judge.Verdict `json:"verdict"`
	Turns   int           `json:"turns"`
	Hash    string        `json:"history_hash"` // hash of everything that the program received
	Failure *Failure      `json:"failure"`      // nil if the program passed
}

// run is one network with one or more guests. After a failure, its guests ignore all further events.
type run struct {
	ctx     context.Context // a run lives only as long as the call that plays it
	program Program
	seed    uint64
	rand    *rand.Rand
	tree    *tree
	now     func() chain.Time
	judge   func() *judge.Judge // returns a judge that has read the histories so far
	guests  []*guest
	gossip  bool   // whether guests must relay each new tip
	about   string // the case that is being tested
	failure *Failure
}

// Test runs a stage. It returns an error only if it was interrupted or has a bug.
func (s Stage) Test(ctx context.Context, p Program, seed uint64) (*Result, error) {
	result, hash := &Result{Stage: s.Name, Seed: seed, Verdict: judge.Pass}, sha256.New()
	for i, play := range s.parts {
		random := rand.New(rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, s.Name, i, seed))))
		r := &run{ctx: ctx, program: p, seed: seed, rand: random, gossip: s.Number >= gossipStage}
		err := play(r)
		f := r.stopGuests()
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return nil, err
		}
		for _, g := range r.guests {
			result.Turns += g.event.Turn
			hash.Write(g.process.input.Bytes())
		}
		if f != nil {
			result.Verdict, result.Failure, f.Judge = f.Verdict(), f, r.judge()
			break
		}
	}
	result.Hash = fmt.Sprintf("%.8x", hash.Sum(nil))
	return result, nil
}

// TestSeeds runs a stage with each seed of a range, up to the first failure. It passes each result to each.
func (s Stage) TestSeeds(ctx context.Context, p Program, from, to uint64, each func(*Result)) (last *Result, err error) {
	for seed := from; ; seed++ {
		r, err := s.Test(ctx, p, seed)
		if err != nil {
			return nil, err
		}
		each(r)
		if r.Failure != nil || seed == to {
			return r, nil
		}
	}
}

// stopGuests stops all guests, and returns the failure, if any.
func (r *run) stopGuests() *Failure {
	for _, g := range r.guests {
		g.process.stop()
		if r.failure != nil && r.failure.Node == g.name {
			r.failure.Log, r.failure.Input = g.process.log.String(), g.process.input.Bytes()
		}
	}
	return r.failure
}
