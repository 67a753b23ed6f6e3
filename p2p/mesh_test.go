package p2p

import "testing"

func TestMeshCanSpareOnlyPeersWithOtherSources(t *testing.T) {
	const us, stranger = 100, 101
	for name, c := range map[string]struct {
		members  byte // they are numbered from 0
		peer     byte
		itsPeers []byte
		want     bool
	}{
		"six others, one of them a member": {crowdedMesh, 0, []byte{us, 1, 20, 21, 22, 23, 24}, true},
		"the mesh has room":                {crowdedMesh - 1, 0, []byte{us, 1, 2, 3, 4, 5, 6}, false},
		"a leaf":                           {50, 0, []byte{us}, false},
		"five others":                      {50, 0, []byte{us, 1, 2, 3, 4, 5}, false},
		"the last member of its group":     {crowdedMesh, 0, []byte{us, 20, 21, 22, 23, 24, 25}, false},
		"no member":                        {50, stranger, []byte{us, 1, 2, 3, 4, 5, 6}, false},
	} {
		m := mesh{}
		for i := range c.members {
			m[shortPeer{i}] = true
		}
		var itsPeers []shortPeer
		for _, i := range c.itsPeers {
			itsPeers = append(itsPeers, shortPeer{i})
		}
		if got := m.canSpare(shortPeer{c.peer}, itsPeers); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
