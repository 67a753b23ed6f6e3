package daemon

import (
	"encoding/json"
	"fmt"
	"testing"

	"cairn/chain"
	"cairn/node"
)

// However many peers vanish, the roster stays small, and counts some peer until the last one has expired.
func TestListOfUnreachablePeersIsBounded(t *testing.T) {
	r := &roster{peers: map[node.Peer]rosterEntry{}}
	const last = chain.Time(4 * maxVanished)
	for now := chain.Time(1); now <= last; now++ {
		name := fmt.Sprint("peer", now)
		r.peers[node.Peer(name)] = rosterEntry{Name: name}
		r.update(now, nil, nil)
		r.markVanished(now, node.Peer(name))
	}
	raw, err := json.Marshal(r.toSave(last))
	if err != nil {
		t.Fatal(err)
	}
	restored := &roster{peers: map[node.Peer]rosterEntry{}}
	if err := restored.restore(last, raw); err != nil {
		t.Fatal(err)
	}
	for _, r := range []*roster{r, restored} {
		if len(r.peers) > maxVanished+1 {
			t.Errorf("%d entries", len(r.peers))
		}
		for now := last; now < last+vanishedLife; now += 1000 {
			r.update(now, nil, nil)
		}
		r.update(last+vanishedLife-1, nil, nil)
		if r.peers[otherPeers].Lost != last {
			t.Errorf("just before the last peer expires: %v", r.peers)
		}
		r.update(last+vanishedLife, nil, nil)
		if len(r.peers) != 0 {
			t.Errorf("after the last peer has expired: %v", r.peers)
		}
	}
}

// Version 0.4.0 saved no absence. Neither the time before a restart nor a suspension counts.
func TestVanishedPeerExpiresOnlyWhileNodeRuns(t *testing.T) {
	const night = 8 * 3_600_000
	r := &roster{peers: map[node.Peer]rosterEntry{}}
	if err := r.restore(night, []byte(`[{"peer":"ann","heard":500,"lost":1000}]`)); err != nil {
		t.Fatal(err)
	}
	for _, now := range []chain.Time{night, night + 1000, 2 * night, 2*night + 1000} {
		r.update(now, nil, nil)
	}
	if e := r.peers["ann"]; e.Absent != 2000 {
		t.Errorf("after running for 2 s: %+v", e)
	}
}
