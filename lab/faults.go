package lab

import (
	"strings"
	"time"

	"cairn/lab/links"
	"cairn/lab/scenario"
)

// State lists all active faults of a lab. It identifies nodes by name.
type State struct {
	Links  []LinkState `json:"links"`  // links with a fault
	Down   []string    `json:"down"`   // nodes that are not running
	Paused []string    `json:"paused"` // nodes whose process is suspended
	// For each node whose clock is wrong, by name, the clock offset in milliseconds; positive if the clock is ahead.
	Skew       map[string]int64  `json:"skew_ms"`
	Behaviours map[string]string `json:"behaviours"` // for each Byzantine node, by name, its behaviour, such as "censoring node1"
}

// LinkState describes the faults of the link from one node to another.
type LinkState struct {
	From string `json:"from"`
	To   string `json:"to"`
	Cut  bool   `json:"cut"` // whether the link delivers no messages at all
	Slow int64  `json:"slow_ms"`
	Lost int64  `json:"lost_percent"` // percentage of the messages that are lost
}

// State returns the active faults.
func (r *Running) State() State {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stateLocked()
}

// stateLocked is like State, but the caller must hold mu.
func (r *Running) stateLocked() State {
	s := State{Links: r.linkStates(), Down: []string{}, Paused: []string{}, Skew: map[string]int64{}, Behaviours: map[string]string{}}
	for i, p := range r.procs {
		name := r.Nodes[i].Name
		if skew := r.skew[i]; skew != 0 {
			s.Skew[name] = skew.Milliseconds()
		}
		switch r.processState(i) {
		case scenario.Stopped:
			s.Down = append(s.Down, name)
			continue
		case scenario.Paused:
			s.Paused = append(s.Paused, name)
		}
		if p.behaviour != "" {
			s.Behaviours[name] = p.behaviour
		}
	}
	return s
}

// linkStates returns the state of each link that has a fault, separately for each direction. It combines the cuts and
// delays, which the links apply, with the message losses, which the receiving nodes apply. The caller must hold mu.
func (r *Running) linkStates() []LinkState {
	held := map[[2]int]links.State{}
	for _, f := range r.fabric.Faults() {
		held[[2]int{f.From, f.To}] = f
	}
	list := []LinkState{}
	for i, from := range r.Nodes {
		for j, to := range r.Nodes {
			way := [2]int{i, j}
			f, lost := held[way], r.lost[way]
			if f.Cut || f.Extra > 0 || lost > 0 {
				list = append(list, LinkState{
					From: from.Name, To: to.Name, Cut: f.Cut || lost == 100, Slow: f.Extra.Milliseconds(), Lost: lost,
				})
			}
		}
	}
	return list
}

// setMessageLoss sets the percentage of lost messages in the direction from the nodes e.Nodes to the nodes e.Others. A
// node that is not running receives the setting when it starts.
func (r *Running) setMessageLoss(e *scenario.Event, percent int64) error {
	eachDirection(e.Nodes, e.Others, func(from, to int) { r.lost[[2]int{from, to}] = percent })
	return r.sendLossSettings(e.Others...)
}

// sendLossSettings sends nodes the percentage of messages that they must discard from each peer.
func (r *Running) sendLossSettings(nodes ...int) error {
	for _, to := range nodes {
		for from := range r.Nodes {
			if percent, set := r.lost[[2]int{from, to}]; set && r.isRunning(to) {
				if err := r.sendNodeCommand(to, "lose %d%% %s", percent, r.Nodes[from].Peer); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// setClockOffset sets how far a node's clock is ahead of the correct time. The offset survives restarts of the node.
func (r *Running) setClockOffset(i int, ahead time.Duration) error {
	r.skew[i] = ahead
	if !r.isRunning(i) {
		return nil
	}
	return r.sendNodeCommand(i, "skew %v", ahead)
}

// sendClockAndLosses sends a newly started node its clock offset and the message losses on its links.
func (r *Running) sendClockAndLosses(i int) error {
	if r.skew[i] != 0 {
		if err := r.setClockOffset(i, r.skew[i]); err != nil {
			return err
		}
	}
	return r.sendLossSettings(i)
}

// isRunning reports whether a node is running. The caller must hold mu.
func (r *Running) isRunning(i int) bool { return r.procs[i] != nil && !r.procs[i].exited() }

// processState returns the state of a node's process. The caller must hold mu.
func (r *Running) processState(i int) scenario.Process {
	switch {
	case !r.isRunning(i):
		return scenario.Stopped
	case r.procs[i].paused:
		return scenario.Paused
	}
	return scenario.Running
}

// behaviourOf describes the behaviour that an event gives to a node, such as "censoring node1". It returns "" if the
// event makes the node honest.
func (r *Running) behaviourOf(e *scenario.Event) string {
	if e.Behaviour == scenario.Honest {
		return ""
	}
	words := []string{string(e.Behaviour)}
	for _, victim := range e.Others {
		words = append(words, r.Nodes[victim].Name)
	}
	return strings.Join(words, " ")
}
