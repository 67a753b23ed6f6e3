package finality

import (
	"errors"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/chain/schnorr"
)

// Store holds the persistent state of a Gadget. It must outlive the node's chain: a validator that forgets its last
// vote may convict itself. Keys are valid file names.
type Store interface {
	Get(key string) (value []byte, found bool, err error)
	Put(key string, value []byte) error // writes the whole value or nothing; when Put returns, it is safely on disk
}

const (
	stateKey    = "state"
	stateFormat = 1
)

// ErrNoSeat is returned by Open for a key that is not in the committee.
var ErrNoSeat = errors.New("the key belongs to none of the network's validators")

// Open returns a Gadget that continues from the state in the store. The key is nil if the node only observes. Open
// takes an empty store for that of a new validator; use OpenGuarded if the store may have been lost.
func Open(c *Committee, key *schnorr.PrivateKey, s Store) (*Gadget, error) {
	root := c.newTally(Link{Block: c.Genesis})
	g := &Gadget{Committee: c, store: s, root: root, best: root, expired: root}
	if key != nil {
		public := key.Public()
		seat := slices.IndexFunc(c.Members, func(v chain.Validator) bool { return v.Key == public })
		g.signer = &Signer{Committee: c, Seat: seat, key: key}
		if g.signer.Seat < 0 {
			return nil, ErrNoSeat
		}
	}
	raw, found, err := s.Get(stateKey)
	if err == nil && found {
		err = g.load(chain.NewReader(raw))
	}
	if err != nil {
		return nil, fmt.Errorf("read the state of finality: %w", err)
	}
	return g, nil
}

// save stores the last vote together with the notarised links. Without those links, a restarted validator could vote
// for a link that is shorter than its last one.
func (g *Gadget) save() error {
	b := append([]byte{stateFormat}, g.Genesis[:]...)
	b = appendTallies(g.voted.appendEncoding(b), g.held)
	b = append(b, g.best.id[:]...)
	for _, p := range [...]proof{g.final, g.next, g.conflict} {
		var ids []chain.Hash
		for _, t := range p {
			ids = append(ids, t.id)
		}
		b = chain.AppendHashes(b, ids)
	}
	if err := g.store.Put(stateKey, appendTallies(b, g.convictions.tallies(nil))); err != nil {
		return err
	}
	g.unsaved = false
	if g.guard == nil || g.isListeningOnly() || g.voted.Epoch == 0 {
		return nil
	}
	return g.saveGuardRecord(recordComplete) // a crash before this leaves the old record, with which the new state is safe too
}

// saveVote saves the state if it lacks our last vote.
func (g *Gadget) saveVote() error {
	if !g.unsaved {
		return nil
	}
	return g.save()
}

func (g *Gadget) load(r *chain.Reader) error {
	if format := r.Byte(); format != stateFormat {
		return fmt.Errorf("it has format %d, but this version reads only format %d", format, stateFormat)
	}
	if r.Array32() != g.Genesis {
		r.Fail("it belongs to another network")
	}
	g.voted, g.held = readLink(r), g.readTallies(r)
	if best := chain.Hash(r.Array32()); best != g.root.id {
		g.best = find(g.held, best)
	}
	for _, p := range [...]*proof{&g.final, &g.next, &g.conflict} {
		for _, id := range chain.ReadHashes(r) {
			*p = append(*p, find(g.held, id))
		}
		if g.best == nil || slices.Contains(*p, nil) || len(*p) != 0 && len(*p) != 3 {
			r.Fail("links are missing")
		}
	}
	g.convictions = convict(g.readTallies(r))
	if err := r.Close(); err != nil {
		return err
	}
	g.grewAt = g.best.Epoch
	return nil
}

// Limits on a validator's archive of notarised links.
const (
	archiveLengths = 4096 // number of lengths that are kept; a new length overwrites the one that is this much shorter
	archiveWidth   = 4    // number of links that are kept for each length
)

func archiveKey(length uint64) string { return fmt.Sprintf("links-%04d", length%archiveLengths) }

// archiveAndCheckClashes stores a notarised link, and compares it with the stored links of almost the same length. Two
// conflicting proofs alone may convict no validator. But a link of the shorter proof always clashes with the link of
// the same length on the other chain, and an honest validator has stored that link, because it voted for its child.
func (g *Gadget) archiveAndCheckClashes(t *Tally) error {
	var list []*Tally
	for _, length := range [...]uint64{t.Length - 1, t.Length + 1, t.Length} {
		raw, found, err := g.store.Get(archiveKey(length))
		if err != nil {
			return err
		}
		list = nil
		if found {
			r := chain.NewReader(raw)
			list = g.readTallies(r)
			if r.Close() != nil {
				list = nil // the archive only supplies evidence, so a damaged entry need not stop the node
			}
		}
		g.convictions.convictClashingVoters(t, list)
	}
	list = slices.DeleteFunc(list, func(old *Tally) bool { return old.Length < t.Length })
	if len(list) >= archiveWidth || slices.ContainsFunc(list, func(o *Tally) bool { return o.id == t.id || o.Length > t.Length }) {
		return nil
	}
	return g.store.Put(archiveKey(t.Length), Encode(append(list, t)...))
}
