package noderun

import (
	"cmp"
	"path/filepath"
	"reflect"

	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/internal/hostport"
	"cairn/internal/oserr"
	"cairn/p2p"
)

// recordStart writes the node's ports and flags to its data directory, and adds the node to the user's. A failure, such
// as a full disk, does not stop the node.
func (p *process) recordStart(network *p2p.Network, started Started) {
	if err := p.Before.Register(); err != nil { // services and containers often have no home directory
		p.log.Debug("commands cannot find this node by its name", "err", err)
	}
	now := p.startRecord(p2p.Name(network.ID()), started)
	last, damaged := localnode.ReadStart(p.Before.Dir)
	if damaged != nil {
		path := filepath.Join(p.Before.Dir, datadir.LastStart)
		p.log.Warn("the node has chosen its ports again; to get the old ones, stop it, correct the copy, and move that back",
			"err", damaged, "copy", path+localnode.DamagedSuffix)
		warn(p.log, "keep the damaged file", oserr.Rename(path, path+localnode.DamagedSuffix))
	}
	if reflect.DeepEqual(now, last) {
		return
	}
	if err := now.Write(p.Before.Dir); err != nil {
		p.log.Warn("the node's ports and flags were not recorded, so they may differ at its next start", "err", err)
	}
}

// startRecord returns the record of this start, for a node with the given id.
func (s Setup) startRecord(id string, started Started) localnode.Start {
	record, last := s.Start, s.Before.Last
	record.PeerID, record.PeerAddr = id, nearestAddress(started.PeerAddrs)
	record.RPCAddr = started.RPC
	record.Place = dirlock.Here(s.Before.Dir)
	record.PeerPort = s.Network.Port.toRemember(started.PeerPort, last.PeerPort)
	record.RPCPort = s.RPC.Port.toRemember(started.RPCPort, last.RPCPort)
	return record
}

// nearestAddress returns the TCP address at which other nodes on this computer reach a node, or "" if it has none.
func nearestAddress(addrs []string) (nearest string) {
	for _, addr := range TCPAddresses(addrs) {
		if hostport.IsLoopback(addr) {
			return addr
		}
		nearest = cmp.Or(nearest, addr)
	}
	return nearest
}

// TCPAddresses returns the TCP addresses among multiaddresses, as HOST:PORT.
func TCPAddresses(addrs []string) (list []string) {
	for _, addr := range addrs {
		if m, _ := hostport.Parse(addr); m.IsPlainTCP() {
			list = append(list, m.HostPort())
		}
	}
	return list
}
