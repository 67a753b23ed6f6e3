package sim

import (
	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/lab/scenario"
	"cairn/node/finality"
)

// newValidators returns the validators of a scenario, or nil if it has none, and the key with which each node votes.
func newValidators(s *scenario.Scenario, seed uint64) (*chain.Validators, map[int]*schnorr.PrivateKey, error) {
	if len(s.Validators) == 0 {
		return nil, nil, nil
	}
	v := &chain.Validators{Epoch: chain.Time(s.Checkpoints.Epoch.Milliseconds()), Depth: uint64(s.Checkpoints.Depth)}
	keys := map[int]*schnorr.PrivateKey{}
	for _, i := range s.Validators {
		key, err := keyOf(seed, scenario.MaxNodes+i)
		if err != nil {
			return nil, nil, err
		}
		keys[i] = &key
		v.Members = append(v.Members, chain.Validator{Name: s.Nodes[i].Name, Key: key.Public()})
	}
	return v, keys, nil
}

// voteFiles is the finality.Store of a host. Unlike its disk, it survives a wipe.
type voteFiles map[string][]byte

// Get implements finality.Store.
func (f voteFiles) Get(key string) ([]byte, bool, error) {
	value, found := f[key]
	return value, found, nil
}

// Put implements finality.Store.
func (f voteFiles) Put(key string, value []byte) error {
	f[key] = value
	return nil
}

// restoreFinality restores the state of finality, and returns the block that was final when the host's process ended.
func (h *host) restoreFinality() (final chain.Hash, err error) {
	if h.n.committee == nil {
		return final, nil
	}
	if h.votes == nil {
		h.votes = voteFiles{}
		if h.VoteKey != nil {
			h.votes[finality.RecordKey] = finality.UnusedRecord(h.VoteKey.Public())
		}
	}
	if h.gadget, err = finality.OpenGuarded(h.n.committee, h.VoteKey, h.votes); err != nil {
		return final, err
	}
	return h.gadget.Final().Block, nil
}

// votesMessage returns the gossip message for votes that the host has signed or verified.
func (h *host) votesMessage(raw []byte) *message {
	votes, err := h.n.committee.Decode(raw)
	if err == nil {
		_, err = votes.Check(h.n.signatures.addUnverified)
	}
	if err != nil {
		h.n.recordFirstError(h, err)
	}
	return &message{votes: &votes, size: len(raw)}
}

// signatureCache contains recent valid signatures of validators, so that hosts need not verify them one by one.
type signatureCache struct{ valid map[schnorr.Signed]bool }

// maxCachedSignatures is the size at which a signatureCache is emptied.
const maxCachedSignatures = 1 << 14

// verify is like schnorr.FirstFalse.
func (c *signatureCache) verify(all []schnorr.Signed) int {
	for i, s := range all {
		if c.valid[s] {
			continue
		}
		if !schnorr.Verify(s.Key, s.Digest, s.Sig) {
			return i
		}
		c.addUnverified(all[i : i+1])
	}
	return -1
}

// addUnverified is like verify, but adds the signatures to the cache without verifying them.
func (c *signatureCache) addUnverified(all []schnorr.Signed) int {
	if c.valid == nil || len(c.valid) >= maxCachedSignatures {
		c.valid = map[schnorr.Signed]bool{}
	}
	for _, s := range all {
		c.valid[s] = true
	}
	return -1
}

// finalityStatus returns the state of finality on a running host, or nil if the network has no validators.
func (h *host) finalityStatus() *finality.Status {
	if h.gadget == nil {
		return nil
	}
	return new(h.gadget.Status(h.n.now+h.clock.offset, h.node))
}

// Finality returns the state of finality on a node. It returns nil if the network has no validators, or if the node has
// never run.
func (l *Live) Finality(node int) *finality.Status { return l.p.n.hosts[node].finalityStatus() }

// Evidence returns the evidence file of a node. It returns nil if the network has no validators, or if the node has
// never run.
func (l *Live) Evidence(node int) *finality.Evidence {
	if node < 0 || node >= len(l.p.n.hosts) || l.p.n.hosts[node].gadget == nil {
		return nil
	}
	return new(l.p.n.hosts[node].gadget.Evidence())
}
