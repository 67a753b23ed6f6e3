package p2p

import (
	"math"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"cairn/node/timeouts"
)

const (
	faultWeight = -1 // change of the gossip score for each fault; small, so that a useful peer stays in the mesh until it is banned

	// tolerance for the decay of fault counts: a peer is banned when its count exceeds maxFaults-forgiven, and a count
	// below forgiven is treated as zero
	forgiven = 0.1

	maxFaults = timeouts.MaxFaults
	faultHalf = time.Duration(timeouts.FaultHalfLife) * time.Millisecond
)

// misbehaviourScores counts the faults of each peer, and stores gossipsub's latest scores. The number of faults
// decays with a half-life of ten minutes.
type misbehaviourScores struct {
	mu           sync.Mutex
	faults       map[peer.ID]fault   // number of faults of each peer; guarded by mu
	gossipScores map[peer.ID]float64 // gossipsub's latest scores; guarded by mu; the map is replaced as a whole and never modified
}

func newMisbehaviourScores() *misbehaviourScores {
	return &misbehaviourScores{faults: map[peer.ID]fault{}}
}

// setGossipScores receives gossipsub's scores, and stores them for eviction and for PeerInfo.
func (s *misbehaviourScores) setGossipScores(scores map[peer.ID]float64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.gossipScores = scores
}

func (s *misbehaviourScores) gossipScore(p peer.ID) float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.gossipScores[p]
}

type fault struct {
	count float64 // number of faults at the time of the latest one; decays from then on
	at    time.Time
}

func (f fault) decayedCount() float64 {
	return f.count * math.Exp2(-float64(time.Since(f.at))/float64(faultHalf))
}

// addFault counts another fault of p, and reports whether p must now be banned. The count then restarts. Otherwise, an
// answer that was already being checked could renew a ban that the user has just lifted.
func (s *misbehaviourScores) addFault(p peer.ID) (tooMany bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.faults) >= maxFaulty {
		s.evictLeastFaulty()
	}
	f := fault{count: s.faults[p].decayedCount() + 1, at: time.Now()}
	if f.count > maxFaults-forgiven {
		delete(s.faults, p)
		return true
	}
	s.faults[p] = f
	return false
}

// evictLeastFaulty forgets the peers whose faults have expired. If there are none, it forgets the peer with the fewest
// faults.
func (s *misbehaviourScores) evictLeastFaulty() {
	var least peer.ID
	count := math.Inf(1)
	for p, f := range s.faults {
		if n := f.decayedCount(); n < forgiven {
			delete(s.faults, p)
		} else if n < count {
			least, count = p, n
		}
	}
	if len(s.faults) >= maxFaulty {
		delete(s.faults, least)
	}
}

// faultScore returns the contribution of p's faults to its gossipsub score.
func (s *misbehaviourScores) faultScore(p peer.ID) float64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return faultWeight * s.faults[p].decayedCount()
}

// forgive deletes p's faults.
func (s *misbehaviourScores) forgive(p peer.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.faults, p)
}
