package noderun

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/neighbourhood"
	"cairn/cmd/internal/target"
	"cairn/daemon"
	"cairn/internal/datadir"
	"cairn/p2p"
	"cairn/store/chainnote"
)

// joinClass configures a class's node, and leaves other nodes as they are. If the node has mined apart from its class,
// it starts with its network off, unless it may return.
func (p *process) joinClass(cfg *daemon.Config) error {
	class := p.Node().Class()
	if !class.Exists() {
		return nil
	}
	cfg.RejoinAdvice = target.RejoinAdvice(p.Node())
	if p.Params.OnDemand { // a test asks for each block, also while it has stopped the inviter
		return nil
	}
	if err := p.registerInClass(); err != nil {
		return err
	}
	cfg.Network.Off = chainnote.HasMinedApart(p.Dir) && !p.MayReturn
	cfg.Class = &daemon.Class{
		Inviter: p.Network.Inviter, Remote: class.IsReceived(),
		SetMinedApart: func(apart bool) error { return chainnote.SetMinedApart(p.Dir, apart) },
	}
	return nil
}

// forgetLeftClass deletes the address book of a node that has left its class since its last start. Such a node mines
// alone, and nothing compares its chain, so it must not dial the class again. A node that invites has taken over the
// class instead, and one on a public network needs its peers.
func (s Setup) forgetLeftClass() error {
	hasLeft := s.Before.Class().Exists() && !s.Node().Class().Exists()
	if !hasLeft || s.Start.Role.Invites || !localnode.IsDevLike(s.Params) {
		return nil
	}
	return os.RemoveAll(filepath.Join(s.Dir, datadir.Peers))
}

// registerInClass makes the node known to the user's others before it dials them. They would otherwise take it for a
// classmate, and mine. A node without such others also starts if it cannot register, as in a container without a home.
func (p *process) registerInClass() error {
	err := p.Before.Register()
	localnode.Announce()
	if err == nil {
		return nil
	}
	all := localnode.List()
	isListed := slices.ContainsFunc(all, func(n localnode.Node) bool { return n.Is(p.Before.Dir) })
	inClass := all.On(p.Params).Where(func(n localnode.Node) bool { return n.Class().Exists() })
	if isListed || len(inClass) == 0 {
		return nil
	}
	return fmt.Errorf("this node cannot be added to your nodes, so %v would take it for a classmate: %w; make that folder writable",
		inClass, err)
}

// dialClassNodes lets a node with --peer all dial each later start of the user's nodes in a class, as it would have
// done at its own start, until stop is called. A peer that the user removes stays removed until it restarts.
func (p *process) dialClassNodes(ctx context.Context, network *p2p.Network) (stop func()) {
	if p.InLab || !p.Start.Role.DialsAll() {
		return func() {}
	}
	var dialled []neighbourhood.Run
	return repeat(ctx, time.Second, func() {
		runs := p.neighbours.RunsInClass()
		for _, run := range runs {
			if !slices.Contains(dialled, run) {
				_ = network.AddAutomatic(run.Address) // it may be a persistent peer already
			}
		}
		dialled = runs
	})
}

// finishReturn removes the mark of a node that may return to its class. Call it only once all servers run, so that a
// failed start leaves the mark.
func (p *process) finishReturn() error {
	if !p.MayReturn {
		return nil
	}
	return chainnote.SetMinedApart(p.Dir, false)
}
