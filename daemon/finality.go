package daemon

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cairn/atomicfile"
	"cairn/chain"
	"cairn/finality"
	"cairn/lab/history"
	"cairn/netsync"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
)

// evidenceFile is the file in Config.Votes to which the node writes its evidence against traitors.
const evidenceFile = "evidence.json"

// voteFolder implements finality.Store with one file for each key. It is not part of the chain's database, because it
// must outlive the chain: a validator that forgets its last vote may convict itself.
type voteFolder string

// Get implements finality.Store.
func (f voteFolder) Get(key string) ([]byte, bool, error) {
	value, err := os.ReadFile(filepath.Join(string(f), key))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, false, nil
	}
	return value, err == nil, err
}

// Put implements finality.Store. A crash leaves the old value or the new one.
func (f voteFolder) Put(key string, value []byte) error {
	return atomicfile.Write(filepath.Join(string(f), key), value)
}

// removeTempFiles deletes the temporary files that crashes during Put have left. One that remains does no harm.
func (f voteFolder) removeTempFiles() {
	files, _ := os.ReadDir(string(f))
	for _, file := range files {
		if name := file.Name(); atomicfile.IsLeftover(name, strings.TrimSuffix(name, filepath.Ext(name))) {
			_ = os.Remove(filepath.Join(string(f), name))
		}
	}
}

// newKeyStore is a finality.Store in which a missing record means that the key is unused. That is an assumption, so it
// is never written.
type newKeyStore struct {
	finality.Store
	validator chain.PublicKey
}

// Get implements finality.Store.
func (s newKeyStore) Get(key string) ([]byte, bool, error) {
	value, found, err := s.Store.Get(key)
	if key == finality.RecordKey && !found && err == nil {
		return finality.UnusedRecord(s.validator), true, nil
	}
	return value, found, err
}

// openFinality loads the votes from disk, and returns the block that was final when the node last ran. On a network
// without validators, it does nothing.
func (d *Daemon) openFinality() (final chain.Hash, err error) {
	committee := finality.New(d.p)
	if committee == nil {
		return final, nil
	}
	if d.cfg.Votes == "" {
		return final, errors.New("daemon: a network with validators requires Votes")
	}
	if err := os.MkdirAll(d.cfg.Votes, 0o700); err != nil {
		return final, err
	}
	atomicfile.SyncDir(filepath.Dir(d.cfg.Votes))
	voteFolder(d.cfg.Votes).removeTempFiles()
	var votes finality.Store = voteFolder(d.cfg.Votes)
	if d.cfg.Validator != nil && !d.cfg.GuardLostVotes {
		votes = newKeyStore{votes, d.cfg.Validator.Public()}
	}
	if d.cfg.Validator != nil && d.areVotesOutdated() {
		if err := votes.Put(finality.RecordKey, nil); err != nil { // without a valid record, the validator listens
			return final, d.addVoteErrorAdvice(err)
		}
	}
	if d.gadget, err = finality.OpenGuarded(committee, d.cfg.Validator, votes); err != nil {
		return final, d.addVoteErrorAdvice(err)
	}
	return d.gadget.Final().Block, nil
}

// keyFinalEpoch is the key in the chain's database for the epoch of a validator's final link.
const keyFinalEpoch = "final-epoch"

// areVotesOutdated reports whether the folder Votes is an older copy: the database has seen a later link become final.
func (d *Daemon) areVotesOutdated() bool {
	raw, found, err := d.cfg.Store.Get(keyFinalEpoch)
	g, damaged := finality.Open(finality.New(d.p), nil, voteFolder(d.cfg.Votes))
	files, _ := os.ReadDir(d.cfg.Votes) // an empty folder is a case for Config.GuardLostVotes
	return found && err == nil && damaged == nil && len(files) > 0 && chain.NewReader(raw).Varint() > g.Final().Epoch
}

// saveFinalEpoch notes the final link for areVotesOutdated, if it is new. The folder Votes contains it already.
func (d *Daemon) saveFinalEpoch(s *finality.Status, saved *uint64) {
	if s == nil || d.cfg.Validator == nil || s.Final.Height == *saved || d.diskFullError() != nil {
		return
	}
	if d.cfg.Store.Put(keyFinalEpoch, chain.AppendVarint(nil, s.Final.Epoch)) == nil { // otherwise, the next call tries again
		*saved = s.Final.Height
	}
}

// FinalBlock returns the block that was final when a node last ran, given its Config.Votes. It returns the zero hash on
// a network without validators, and changes no files.
func FinalBlock(p *chain.Params, votes string) (chain.Hash, error) {
	committee := finality.New(p)
	if committee == nil {
		return chain.Hash{}, nil
	}
	g, err := finality.Open(committee, nil, voteFolder(votes))
	if err != nil {
		return chain.Hash{}, fmt.Errorf("votes in %s: %w. If they are damaged, move this folder away", votes, err)
	}
	return g.Final().Block, nil
}

// addVoteErrorAdvice adds the next step to an error from finality.Open.
func (d *Daemon) addVoteErrorAdvice(err error) error {
	switch {
	case errors.Is(err, finality.ErrNoSeat):
		return fmt.Errorf("%w: use another data directory, or move the key out of this one", err)
	case errors.As(err, new(*fs.PathError)):
		return fmt.Errorf("votes in %s: %w", d.cfg.Votes, err)
	case d.cfg.Validator != nil && !d.cfg.GuardLostVotes:
		return fmt.Errorf("votes in %s: %w. Move this folder away, keep the validator's key, and set GuardLostVotes", d.cfg.Votes, err)
	case d.cfg.Validator != nil:
		return fmt.Errorf("votes in %s: %w. Move this folder away, but keep the validator's key: "+
			"the node then listens until it can vote safely", d.cfg.Votes, err)
	}
	return fmt.Errorf("votes in %s: %w. Delete this folder: the node then learns from its peers what is final", d.cfg.Votes, err)
}

// GossipVotes processes a proposal or vote from a peer.
func (d *Daemon) GossipVotes(ctx context.Context, from node.Peer, raw []byte) node.Verdict {
	votes, err := d.gadget.Decode(raw)
	if err != nil {
		return d.counters.countVerdict("votes", netsync.Refusal(err))
	}
	_, v := d.validateGossip(ctx, "votes", chain.SumHash(raw), from,
		func(m *netsync.Machine, now chain.Time, msg *netsync.Message) ([]netsync.Action, error) {
			return m.GossipVotes(now, msg, votes)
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

// reportFinalityChange passes a change on to the history, the log and the clients. It runs in the event loop.
func (d *Daemon) reportFinalityChange(a netsync.FinalityChanged) {
	d.finalHeight.Store(d.loop.node.Final().Height)
	d.cfg.Record.Write(history.Finality(a.Kind, a.Block, a.Height, a.Validator, a.Why))
	d.events.finality = append(d.events.finality, rpc.Event{Name: rpc.EventFinality, Value: rpc.FinalityEvent{
		Kind: a.Kind, ID: hashOrNil(a.Block), Height: a.Height, Validator: a.Validator, Why: a.Why,
	}})
	switch {
	case a.Kind == netsync.Stalled && a.Why == "":
		d.log.Info("finality advances again")
	case a.Kind == netsync.Stalled:
		d.log.Warn("finality is stalled", "why", a.Why)
	case a.Kind == netsync.Convicted:
		d.log.Warn("a validator is convicted", "validator", a.Validator, "why", a.Why)
		d.saveEvidence()
	case a.Kind == netsync.Conflicted:
		d.log.Error("finality has halted, because a conflicting block is final too", "block", a.Block, "height", a.Height)
		d.saveEvidence()
	}
}

// saveEvidence writes the evidence to a file for the user. If that fails, the next start writes it.
func (d *Daemon) saveEvidence() {
	text, err := json.MarshalIndent(d.gadget.Evidence(), "", "  ")
	if err == nil {
		err = voteFolder(d.cfg.Votes).Put(evidenceFile, append(text, '\n'))
	}
	if err != nil {
		d.log.Error("the evidence was not written to its file", "err", err)
	}
}

// finalityStatus returns the state of the votes, or nil if the network has no validators.
func (d *Daemon) finalityStatus() (s *finality.Status) {
	if d.gadget != nil {
		_ = d.loop.callReadOnly(d.life, func(now chain.Time) { s = new(d.gadget.Status(d.loop.node.Wall(now), d.loop.node)) })
	}
	return s
}

// validatorWarnings returns warnings if the node has evidence against validators, or if its own validator abstains to
// avoid that.
func (d *Daemon) validatorWarnings() (list []string) {
	s := d.finalityStatus()
	if s == nil {
		return nil
	}
	if s.Rival != nil || len(s.Convicted) > 0 {
		file := filepath.Join(d.cfg.Votes, evidenceFile)
		list = append(list, "validators have broken the rules: `cairn finality verify` checks the evidence in "+file)
	}
	if s.Abstains != "" {
		list = append(list, s.Abstains)
	}
	return list
}

// absenceLog logs when validators stop or resume voting.
type absenceLog struct {
	absent []finality.Absence
}

// logChanges logs how a status differs from the previous one.
func (l *absenceLog) logChanges(log *slog.Logger, s *finality.Status) {
	if s == nil || s.Rival != nil {
		return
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

// ResumeVoting implements rpc.VoteResumer.
func (b nodeBackend) ResumeVoting() (err error) {
	d := b.d
	stopped := d.loop.callAndWait(d.life, func(now chain.Time) { err = d.gadget.Resume(d.loop.node.Wall(now)) })
	return cmp.Or(stopped, err)
}

// Finality implements rpc.Finalizer.
func (b nodeBackend) Finality() *finality.Status { return b.d.finalityStatus() }

// FinalHeight implements rpc.Finalizer.
func (b nodeBackend) FinalHeight() uint64 { return b.d.finalHeight.Load() }

// Evidence implements rpc.Finalizer.
func (b nodeBackend) Evidence() (e finality.Evidence, err error) {
	err = b.d.loop.callReadOnly(b.d.life, func(chain.Time) { e = b.d.gadget.Evidence() })
	return e, err
}

func (g gauges) emitFinality(tell teller) {
	s := g.d.finalityStatus()
	if s == nil {
		return
	}
	votes, flag := 0, map[bool]float64{true: 1}
	if s.Votes != nil {
		votes = len(s.Votes.Voters)
	}
	tell.gauge("finality_height", "Height up to which the best chain is final.", float64(g.d.finalHeight.Load()))
	tell.gauge("finality_votes", "Votes for the latest proposal.", float64(votes))
	tell.gauge("finality_quorum", "Votes that a proposal needs.", float64(s.Quorum))
	tell.gauge("finality_stalled", "1 while no more blocks become final, otherwise 0.", flag[s.Stall != ""])
	tell.gauge("finality_halted", "1 once two conflicting blocks are final, otherwise 0.", flag[s.Rival != nil])
	tell.gauge("finality_convicted", "Validators against which the node has evidence.", float64(len(s.Convicted)))
	tell.gauge("finality_epoch_seconds", "Time for one round of votes.", float64(g.d.p.Validators.Epoch)/1000)
	for _, name := range s.Validators {
		absent := slices.ContainsFunc(s.Absent, func(a finality.Absence) bool { return a.Validator == name })
		tell.gauge("finality_absent", "1 while the validator's votes do not reach this node, otherwise 0.", flag[absent], "validator", name)
	}
}
