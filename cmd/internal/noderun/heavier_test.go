package noderun

import (
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/converge/census"
	"cairn/converge/neighbour"
	"cairn/rpc"
)

func TestFindHeavierOmitsAChainThatARunningNodeOutweighs(t *testing.T) {
	folder := func(id string, state neighbour.State, work uint64) neighbour.Folder {
		return neighbour.Folder{PeerID: id, State: state, Chain: neighbour.Chain{Work: chain.NewWork(work)}}
	}
	cat, dan := folder("cat", neighbour.Stopped, 5), folder("dan", neighbour.Killed, 7)
	counted := []rpc.Opinion{
		{Peer: "cat", Why: string(census.Heavier), Tip: new(chain.Hash)},
		{Peer: "dan", Why: string(census.Heavier), Tip: new(chain.Hash)},
		{Peer: "home", Why: string(census.Unheard)},
	}
	for _, c := range []struct {
		other neighbour.Folder
		want  string
	}{
		{dan, "dan"},
		{folder("home", neighbour.Running, 4), "cat"},
		{folder("home", neighbour.Running, 5), ""},
		{folder("of a script", neighbour.Running, 50), "cat"},
	} {
		var got string
		if f := findHeavier(localnode.Role{}, neighbour.NewList(cat, c.other), counted); f != nil {
			got = f.PeerID
		}
		if got != c.want {
			t.Errorf("beside %+v, it names %q", c.other, got)
		}
	}
	if f := findHeavier(localnode.Role{Join: "CODE"}, neighbour.NewList(cat), counted); f != nil {
		t.Errorf("it names %s, although the inviter may have that chain", f.PeerID)
	}
}
