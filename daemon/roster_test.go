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
		r.vanish(now, node.Peer(name))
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
		if r.update(last+vanishedLife-1, nil, nil); r.peers[otherPeers].Lost != last {
			t.Errorf("just before the last peer expires: %v", r.peers)
		}
		if r.update(last+vanishedLife, nil, nil); len(r.peers) != 0 {
			t.Errorf("after the last peer has expired: %v", r.peers)
		}
	}
}
