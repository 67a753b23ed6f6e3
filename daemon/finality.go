package daemon

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/daemon/internal/eventloop"
	"cairn/node"
	"cairn/node/finality"
	"cairn/p2p"
	"cairn/p2p/netsync"
)

// saveFinalHeight notes the final block for areVotesOutdated, if it is new. The folder Votes contains that block
// already, but perhaps not its latest proof, so the proof's epoch would make a complete folder look old.
func (d *Daemon) saveFinalHeight(s *finality.Status, saved *uint64) {
	if s == nil || d.cfg.Validator == nil || s.Final.Height == *saved || d.diskFullError() != nil {
		return
	}
	if d.cfg.Store.Put(keyFinalHeight, chain.AppendVarint(nil, s.Final.Height)) == nil { // otherwise, the next call tries again
		*saved = s.Final.Height
	}
}

// GossipVotes processes a proposal or vote from a peer.
func (d *Daemon) GossipVotes(ctx context.Context, from node.Peer, raw []byte) node.Disposition {
	votes, err := d.committee.Decode(raw)
	if err != nil {
		return d.metrics.CountDisposition("votes", node.Refusal(err))
	}
	_, v := d.validateGossip(ctx, "votes", chain.SumHash(raw), from,
		func(t eventloop.Turn, msg *netsync.Message) ([]netsync.Action, error) {
			return t.Sync().GossipVotes(t.Now(), msg, votes)
		})
	return v
}

// publishByzantineVotes sends the votes of a simulated traitor to the peers that it has chosen. It does not wait for
// them, because their links may be cut.
func (d *Daemon) publishByzantineVotes(m node.Message) error {
	if m.To == nil {
		return d.net.PublishVotes(m.Votes)
	}
	for _, to := range m.To {
		d.spawn(func() {
			if err := d.net.SendVotes(d.life, to, m.Votes); err != nil {
				d.log.Debug("not sent", "peer", p2p.Name(to), "err", err)
			}
		})
	}
	return nil
}

// publishFinalBlock makes the final block known outside the event loop.
func (d *Daemon) publishFinalBlock(v eventloop.View) {
	final := v.Chain().Final()
	d.finalHeight.Store(final.Height)
	if d.cfg.Finalized != nil {
		d.cfg.Finalized(final)
	}
}

// reportFinalityChange passes a change on to the history, the log and the clients.
func (d *Daemon) reportFinalityChange(v eventloop.View, a netsync.FinalityChanged) {
	d.publishFinalBlock(v)
	d.cfg.Record.Write(history.Finality(a.Kind, a.Block, a.Height, a.Validator, a.Why))
	d.events.AddFinality(v, a)
	switch a.Kind { // absenceLog logs a stall
	case netsync.Convicted:
		d.log.Warn("a validator is convicted", "validator", a.Validator, "why", a.Why)
		d.saveEvidence(v.Votes().Evidence())
	case netsync.Conflicted:
		d.log.Error("finality has halted, because a conflicting block is final too", "block", a.Block, "height", a.Height)
		d.saveEvidence(v.Votes().Evidence())
	}
}

// saveEvidence writes the evidence to a file for the user. If that fails, the next start writes it.
func (d *Daemon) saveEvidence(e finality.Evidence) {
	text, err := json.MarshalIndent(e, "", "  ")
	if err == nil {
		err = voteFolder(d.cfg.Votes).Put(evidenceFile, append(text, '\n'))
	}
	if err != nil {
		d.log.Error("the evidence was not written to its file", "err", err)
	}
}

// absenceLog logs when validators stop or resume voting, and when finality stalls or advances again.
type absenceLog struct {
	absent []finality.Absence
	stall  string
	age    chain.Time // time since the node started
}

// logChanges logs how a status differs from the previous one. It must be called once a second.
func (l *absenceLog) logChanges(log *slog.Logger, s *finality.Status) {
	l.age += 1000
	if s == nil || s.Rival != nil {
		return
	}
	if l.age >= settleTime { // every node starts without recent votes, until its peers have sent them
		l.logStall(log, s.Stall)
	}
	for _, a := range s.Absent {
		if !slices.Contains(l.absent, a) {
			log.Warn("a validator is not voting", "validator", a.Validator, "why", cmp.Or(a.Why, "it is down or cut off"))
		}
	}
	for _, old := range l.absent {
		if !slices.ContainsFunc(s.Absent, func(a finality.Absence) bool { return a.Validator == old.Validator }) {
			log.Info("a validator is no longer missing", "validator", old.Validator)
		}
	}
	l.absent = s.Absent
}

func (l *absenceLog) logStall(log *slog.Logger, why string) {
	switch why {
	case l.stall:
	case "":
		log.Info("finality advances again")
	default:
		log.Warn("finality is stalled", "why", why)
	}
	l.stall = why
}

// ResumeVoting implements rpc.Votes.
func (nb nodeBackend) ResumeVoting() (err error) {
	d := nb.d
	stopped := d.loop.Do(func(t eventloop.Turn) { err = d.resumeVoting(t.Gadget(), t.Node().Wall(t.Now())) })
	return cmp.Or(stopped, err)
}

// Finality implements rpc.Votes.
func (nb nodeBackend) Finality() *finality.Status { return query(nb.backend, eventloop.View.Finality) }

// FinalHeight implements rpc.Votes.
func (nb nodeBackend) FinalHeight() uint64 { return nb.d.finalHeight.Load() }

// Evidence implements rpc.Votes.
func (nb nodeBackend) Evidence() (e finality.Evidence, err error) {
	err = nb.d.loop.Look(func(v eventloop.View) { e = v.Votes().Evidence() })
	return e, err
}
