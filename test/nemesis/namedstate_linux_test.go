package nemesis_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"cairn/internal/testproc"
)

// lookAtFolders notes which nodes have appeared, started, stopped or lost files since the last command.
func (u *namedRun) lookAtFolders() {
	wereRunning := u.state.where(func(m *member) bool { return m.Running })
	for node := range u.state {
		m, dir := &u.state[node], u.dir(node)
		was := *m
		m.folder = folder{Exists: exists(dir, "node.key"), HasChain: exists(dir, "chain"), HasWallet: exists(dir, "wallet.json")}
		m.Running, m.Connected = isHeld(dir), slices.DeleteFunc(slices.Clone(m.Connected), func(peer int) bool { return !isHeld(u.dir(peer)) })
		switch {
		case was.Exists && !m.Exists:
			u.forget(node)
		case was.HasChain && !m.HasChain:
			m.Tip, m.Height, m.Final, m.Met, m.Invalidated = "", 0, "", nil, nil
		case m.Running && !was.Running:
			m.Killed, m.Old, m.Noted, m.NotedID, m.Generated, m.StartedAt = false, false, false, false, false, u.now()
		case was.Running && !m.Running:
			u.noteStop(node, wereRunning)
		}
	}
}

// forget notes that a node has been deleted. Its config file goes too, because the next node would read it.
func (u *namedRun) forget(node int) {
	u.must(os.RemoveAll(filepath.Join(u.dir(node), configFile)))
	_ = os.Remove(u.dir(node)) // only if it is empty
	remains := u.state[node].folder
	u.state[node] = newHousehold(u.plan.Network)[node]
	u.state[node].folder, u.state[node].Deleted = remains, true
	for other := range u.state {
		u.state[other].Met = without(u.state[other].Met, node)
	}
}

// noteStop notes that a node has stopped in order, and reads its chain if one of the nodes that were running may have
// sent it blocks since the last look.
func (u *namedRun) noteStop(node int, wereRunning []int) {
	m := &u.state[node]
	m.Off, m.Mines, m.Connected, m.Noted = false, false, nil, !m.Old
	m.NotedID = m.Noted && len(u.state.where(func(other *member) bool { return other.Exists && other.Computer == m.Computer })) > 1
	differs := func(other int) bool { return u.state[other].Network == m.Network && u.state[other].Tip != m.Tip }
	if !slices.ContainsFunc(wereRunning, differs) {
		return
	}
	verified := u.execute(input{shell: shell{Computer: m.Computer}, words: words{"db", "verify", "--json", "--data-dir", m.Dir}})
	if verified.Exit != 0 {
		u.giveUp(refused, fmt.Sprintf("the chain of %v cannot be verified: %s%s", m, verified.Out, verified.Err))
	}
	stored := testproc.Decode[status](u.t, verified.Out)
	m.Tip, m.Height = stored.Tip, stored.Height
}

// look updates the state of the running nodes, once the connected ones agree as far as they can.
func (u *namedRun) look() {
	if !u.await(u.haveConverged) {
		u.giveUp(apart, fmt.Sprintf("connected nodes still differ after %v", patience))
	}
}

// haveConverged reads the chains and connections of the running nodes, and reports whether none of them is behind.
func (u *namedRun) haveConverged() (converged bool) {
	running := u.state.where(func(m *member) bool { return m.Running })
	for _, node := range running {
		if !isHeld(u.dir(node)) {
			u.giveUp(crashed, u.state[node].String()+" has ended without a stop")
		}
		u.lookAtChain(node)
	}
	for _, node := range running {
		u.lookAtPeers(node)
	}
	for _, node := range running {
		for _, other := range u.state.side(node) {
			u.state[node].Heard = with(u.state[node].Heard, other)
		}
	}
	u.record(func(h *history) {
		converged = !slices.ContainsFunc(running, func(node int) bool { return h.isBehind(u.state, node) })
	})
	return converged
}

func (u *namedRun) lookAtChain(node int) {
	m, n := &u.state[node], u.nodes[node]
	now := testproc.Ask[struct {
		status
		Active bool `json:"network_active"`
		Mining struct{ On bool }
	}](n.daemon, "getstatus")
	if now.Tip != m.Tip {
		u.must(n.recordTip(now.Tip))
	}
	final := ""
	if now.FinalHeight > 0 {
		final = askHistory(u.run, func(h *history) string { return h.ancestor(now.Tip, now.FinalHeight) })
	}
	if now.Tip != m.Tip || final != m.Final {
		m.ChangedAt, m.Generated = u.now(), false
	}
	m.ID, m.Tip, m.Height, m.Off, m.Mines, m.Final = now.ID, now.Tip, now.Height, !now.Active, now.Mining.On, final
}

func (u *namedRun) lookAtPeers(node int) {
	m, daemon := &u.state[node], u.nodes[node].daemon
	m.Bans, m.Connected = nil, nil
	for _, ban := range testproc.Ask[[]struct{ Address string }](daemon, "listbanned") {
		m.Bans = append(m.Bans, ban.Address)
	}
	for _, p := range testproc.Ask[[]struct {
		ID  string `json:"peer_id"`
		Tip string
	}](daemon, "getpeerinfo") {
		peer := u.state.first(func(other *member) bool { return other.Running && other.ID == p.ID })
		if peer == nobody {
			continue
		}
		m.Connected, m.Known, u.state[peer].Known = append(m.Connected, peer), true, true
		if p.Tip != "" {
			m.Met = with(m.Met, peer)
		}
		if p.Tip == m.Tip { // a dismissal ends once the peer follows the chain again
			m.Dismissed = slices.DeleteFunc(slices.Clone(m.Dismissed), func(d dismissal) bool { return d.ID == p.ID })
		}
	}
}

// noteDismissal notes that `cairn peers dismiss` has succeeded on a node. Without names, it means all missing nodes.
func (u *namedRun) noteDismissal(node int, names words) {
	for _, other := range u.state.others(node) {
		m := &u.state[other]
		isMissing := !slices.Contains(u.state.side(node), other)
		if names.has(m.Name) || names.has(m.ID) || len(names) == 0 && isMissing {
			d := dismissal{ID: m.ID, At: u.now()}
			for _, folder := range append(u.state.twins(other), other) {
				d.Tips = append(d.Tips, u.state[folder].Tip)
			}
			u.state[node].Dismissed = append(slices.Clone(u.state[node].Dismissed), d)
		}
	}
}
