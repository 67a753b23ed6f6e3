package lab

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"cairn/daemon/history"
	"cairn/internal/datadir"
	"cairn/lab/purse"
	"cairn/lab/scenario"
	"cairn/rpc"
)

// Playing receives notifications while a scenario runs, to show them to the user.
type Playing interface {
	Now(at time.Duration, event string)                // called before an event is applied
	Trouble(at time.Duration, event string, err error) // called if an event failed or a node exited unexpectedly; the scenario continues
}

const (
	startup      = 60 * time.Second // maximum time until all nodes are connected and the genesis coins are mature
	pollInterval = 200 * time.Millisecond
	payFrom      = 2 // minimum height of the chain at which the next block may spend the genesis coins
)

// awaitReady waits until all running nodes are connected and can spend their genesis coins.
func (r *Running) awaitReady(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, startup,
		fmt.Errorf("the nodes were not ready within %v: see their logs in %s", startup, r.Dir))
	defer cancel()
	for !r.areNodesReady(ctx) {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case err := <-r.ended:
			return err
		case <-time.After(pollInterval):
		}
	}
	return nil
}

func (r *Running) areNodesReady(ctx context.Context) bool {
	var up []int
	for i, p := range r.processes() {
		if p != nil {
			up = append(up, i)
		}
	}
	var asked sync.WaitGroup
	var ready atomic.Int32
	for _, i := range up {
		asked.Go(func() {
			if s, err := r.fetchNodeStatus(ctx, i); err == nil && s.Height >= payFrom && (s.Peers > 0 || len(up) == 1) {
				ready.Add(1)
			}
		})
	}
	asked.Wait()
	return int(ready.Load()) == len(up)
}

func (r *Running) fetchNodeStatus(ctx context.Context, i int) (s rpc.Status, err error) {
	ctx, cancel := context.WithTimeout(ctx, nodePatience)
	defer cancel()
	err = r.client(i).Call(ctx, "getstatus", &s)
	return s, err
}

func (r *Running) client(i int) *rpc.Client {
	n := &r.Nodes[i]
	return rpc.Dial(n.RPC, rpc.Cookie(filepath.Join(n.Dir, datadir.Cookie)))
}

// Play waits until the nodes are ready, and then runs a scenario to its end. It notifies show of each event.
func (r *Running) Play(ctx context.Context, s *scenario.Scenario, show Playing) error {
	if err := r.awaitReady(ctx); err != nil {
		return err
	}
	if err := r.appendHistory(&history.Record{Kind: history.Zero}); err != nil {
		return err
	}
	p := &play{r: r, s: s, zero: time.Now(), show: show}
	// Payments are submitted in the background, so that a node that does not answer cannot delay the next events.
	defer p.payments.Wait()
	r.mu.Lock()
	r.playing = newLiveScenario(r.Lab, s, p.zero)
	r.mu.Unlock()
	for i := range s.Events {
		e := &s.Events[i]
		if e.At >= s.Until {
			break
		}
		if err := p.waitAndProbeUntil(ctx, e.At); err != nil {
			return err
		}
		show.Now(e.At, e.Text)
		if err := p.applyEvent(ctx, e); err != nil {
			show.Trouble(e.At, e.Text, err)
		}
	}
	if err := p.waitAndProbeUntil(ctx, s.Until); err != nil {
		return err
	}
	p.payments.Wait()
	if err := r.recordLinkLatencies(); err != nil {
		return err
	}
	return r.appendHistory(&history.Record{Kind: history.End})
}

// play is the state of a running scenario.
type play struct {
	r        *Running
	s        *scenario.Scenario
	zero     time.Time
	show     Playing
	payments sync.WaitGroup
	probes   purse.ProbeSchedule
}

func (p *play) applyEvent(ctx context.Context, e *scenario.Event) error {
	if e.Action != scenario.Pay {
		return p.r.Do(ctx, e)
	}
	tx, line, err := p.r.buildPaymentTx(e, p.r.purses.Pay)
	if err != nil {
		line.Why = err.Error()
		return errors.Join(err, p.r.appendHistory(line))
	}
	p.payments.Go(func() {
		if err := p.r.submitOrUndoPayment(ctx, e.Payment, tx, line); err != nil {
			p.show.Trouble(e.At, e.Text, err)
		}
	})
	return nil
}

// waitAndProbeUntil waits until the scenario reaches the given time. During a partition, it submits probes on each
// side, to measure availability in the sense of the CAP theorem.
func (p *play) waitAndProbeUntil(ctx context.Context, at time.Duration) error {
	end := time.NewTimer(time.Until(p.zero.Add(at)))
	defer end.Stop()
	second := time.NewTicker(time.Second)
	defer second.Stop()
	for {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-end.C:
			return nil
		case <-second.C:
			p.submitProbePayments(ctx)
		case err := <-p.r.ended:
			p.show.Trouble(time.Since(p.zero), "a node exited unexpectedly", err)
		}
	}
}

func (p *play) submitProbePayments(ctx context.Context) {
	sides, turn := p.probes.Tick(p.s, p.r.currentCut())
	for _, group := range sides {
		i := group[turn%len(group)]
		p.payments.Go(func() {
			if err := p.r.submitProbePayment(ctx, i); err != nil {
				p.show.Trouble(time.Since(p.zero), "a payment by the lab", err)
			}
		})
	}
}
