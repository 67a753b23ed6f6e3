package noderun

import (
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/daemon"
	"cairn/store/chainnote"
)

// joinClass configures a class's node, and leaves other nodes as they are. If the node has mined apart from its class,
// it starts with its network off, unless it may return.
func (p *process) joinClass(cfg *daemon.Config) {
	class := p.Node().Class()
	if !class.Exists() {
		return
	}
	cfg.RejoinAdvice = target.RejoinAdvice(p.Node())
	if p.Params.OnDemand { // a test asks for each block, also while it has stopped the inviter
		return
	}
	// The user's other nodes must know this one before it dials them, or they take it for a classmate, and mine.
	_ = p.Before.Register() // recordStart tries again, and logs the error
	localnode.Announce()
	cfg.Network.Off = chainnote.IsApart(p.Dir) && !p.MayReturn
	cfg.Class = &daemon.Class{
		Inviter: p.Network.Inviter, Remote: class.IsReceived(),
		SetApart: func(apart bool) error { return chainnote.SetApart(p.Dir, apart) },
	}
}

// finishReturn removes the mark of a node that may return to its class. Call it only once all servers run, so that a
// failed start leaves the mark.
func (p *process) finishReturn() error {
	if !p.MayReturn {
		return nil
	}
	return chainnote.SetApart(p.Dir, false)
}
