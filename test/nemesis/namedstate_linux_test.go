package nemesis_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"cairn/test/testproc"
)

// lookAtFolders notes which nodes have appeared, started, stopped or lost files since the last command.
func (r *namedRun) lookAtFolders() {
	wereRunning := r.state.where(func(m *member) bool { return m.Running })
	for node := range r.state {
		m, dir := &r.state[node], r.dir(node)
		was := *m
		m.folder = folder{Exists: exists(dir, "node.key"), HasChain: exists(dir, "chain"), HasWallet: exists(dir, "wallet.json")}
		m.Running, m.Connected = isHeld(dir), slices.DeleteFunc(slices.Clone(m.Connected), func(peer int) bool { return !isHeld(r.dir(peer)) })
		switch {
		case was.Exists && !m.Exists:
			r.forget(node)
		case was.HasChain && !m.HasChain:
			m.Tip, m.Height, m.Final, m.Met, m.Invalidated = "", 0, "", nil, nil
		case m.Running && !was.Running:
			m.Killed, m.Noted, m.NotedID, m.Generated, m.StartedAt = false, false, false, false, r.now()
		case was.Running && !m.Running:
			r.noteStop(node, wereRunning)
		}
	}
}

// forget notes that a node has been deleted. Its config file goes too, because the next node would read it.
func (r *namedRun) forget(node int) {
	r.must(os.RemoveAll(filepath.Join(r.dir(node), configFile)))
	_ = os.Remove(r.dir(node)) // only if it is empty
	remains := r.state[node].folder
	r.state[node] = newHousehold(r.plan.Network)[node]
	r.state[node].folder, r.state[node].Deleted = remains, true
	for other := range r.state {
		r.state[other].Met = without(r.state[other].Met, node)
	}
}

// noteStop notes that a node has stopped in order, and reads its chain if one of the nodes that were running may have
// sent it blocks since the last look.
func (r *namedRun) noteStop(node int, wereRunning []int) {
	m := &r.state[node]
	m.Off, m.Mines, m.Connected, m.Noted = false, false, nil, true
	m.NotedID = len(r.state.where(func(other *member) bool { return other.Exists && other.Computer == m.Computer })) > 1
	differs := func(other int) bool { return r.state[other].Network == m.Network && r.state[other].Tip != m.Tip }
	if !slices.ContainsFunc(wereRunning, differs) {
		return
	}
	verified := r.execute(input{shell: shell{Computer: m.Computer}, words: words{"db", "verify", "--json", "--data-dir", m.Dir}})
	if verified.Exit != 0 {
		r.giveUp(refused, fmt.Sprintf("the chain of %v cannot be verified: %s%s", m, verified.Out, verified.Err))
	}
	stored := testproc.Decode[status](r.t, verified.Out)
	m.Tip, m.Height = stored.Tip, stored.Height
}

// look updates the state of the running nodes, once the connected ones agree as far as they can.
func (r *namedRun) look() {
	if !r.await(r.haveConverged) {
		r.giveUp(apart, fmt.Sprintf("connected nodes still differ after %v", patience))
	}
}

// haveConverged reads the chains and connections of the running nodes, and reports whether none of them is behind.
func (r *namedRun) haveConverged() (converged bool) {
	running := r.state.where(func(m *member) bool { return m.Running })
	for _, node := range running {
		if !isHeld(r.dir(node)) {
			r.giveUp(crashed, r.state[node].String()+" has ended without a stop")
		}
		r.lookAtChain(node)
	}
	for _, node := range running {
		r.lookAtPeers(node)
	}
	for _, node := range running {
		for _, other := range r.state.side(node) {
			r.state[node].Heard = with(r.state[node].Heard, other)
		}
		for _, other := range running { // a copy dials its original's peers, and may be cut off before the next look
			if isCopy(other) && slices.Contains(r.state[node].Heard, originals[other]) {
				r.state[node].Heard = with(r.state[node].Heard, other)
			}
		}
	}
	r.record(func(h *history) {
		converged = !slices.ContainsFunc(running, func(node int) bool { return h.isBehind(r.state, node) })
	})
	return converged
}

func (r *namedRun) lookAtChain(node int) {
	m, n := &r.state[node], r.nodes[node]
	now := testproc.Ask[struct {
		status
		Active bool `json:"network_active"`
		Mining struct{ On bool }
	}](n.daemon, "getstatus")
	if now.Tip != m.Tip {
		r.must(n.recordTip(now.Tip))
	}
	final := ""
	if now.FinalHeight > 0 {
		final = askHistory(r.run, func(h *history) string { return h.ancestor(now.Tip, now.FinalHeight) })
	}
	if now.Tip != m.Tip || final != m.Final {
		m.ChangedAt, m.Generated = r.now(), false
	}
	m.ID, m.Tip, m.Height, m.Off, m.Mines, m.Final = now.ID, now.Tip, now.Height, !now.Active, now.Mining.On, final
}

func (r *namedRun) lookAtPeers(node int) {
	m, daemon := &r.state[node], r.nodes[node].daemon
	m.Bans, m.Connected = nil, nil
	for _, ban := range testproc.Ask[[]struct{ Address string }](daemon, "listbanned") {
		m.Bans = append(m.Bans, ban.Address)
	}
	for _, p := range testproc.Ask[[]struct {
		ID  string `json:"peer_id"`
		Tip string
	}](daemon, "getpeerinfo") {
		peer := r.state.first(func(other *member) bool { return other.Running && other.ID == p.ID })
		if peer == nobody {
			continue
		}
		m.Connected, m.Known, r.state[peer].Known = append(m.Connected, peer), true, true
		if p.Tip != "" {
			m.Met = with(m.Met, peer)
		}
		if p.Tip == m.Tip { // a dismissal ends once the peer follows the chain again
			m.Dismissed = slices.DeleteFunc(slices.Clone(m.Dismissed), func(d dismissal) bool { return d.ID == p.ID })
		}
	}
}

// noteDismissal notes that `cairn peers dismiss` has succeeded on a node. Without names, it means all missing nodes.
func (r *namedRun) noteDismissal(node int, names words) {
	for _, other := range r.state.others(node) {
		m := &r.state[other]
		isMissing := !slices.Contains(r.state.side(node), other)
		if names.has(m.Name) || names.has(m.ID) || len(names) == 0 && isMissing {
			d := dismissal{ID: m.ID, At: r.now()}
			for _, folder := range append(r.state.twins(other), other) {
				d.Tips = append(d.Tips, r.state[folder].Tip)
			}
			r.state[node].Dismissed = append(slices.Clone(r.state[node].Dismissed), d)
		}
	}
}
