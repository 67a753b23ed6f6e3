package lab

import (
	"slices"
	"time"

	"cairn/lab/scenario"
)

// Change records an event that changed the lab's faults, and all faults that were active after it.
type Change struct {
	At     int64           `json:"at"`   // time of the event in Unix milliseconds, different for each change
	Text   string          `json:"text"` // the event, in the syntax of scenario files
	Effect scenario.Effect `json:"effect"`
	Faults State           `json:"faults"`
}

// maxPast is the maximum number of changes to keep in memory. A single change can be large: after a cut of 64 nodes
// into two halves, it lists 2,048 links.
const maxPast = 200

// recordEventWithFaults appends an event to past, together with all faults that are active now. The caller must hold
// mu.
func (r *Running) recordEventWithFaults(e *scenario.Event) {
	at := time.Now().UnixMilli()
	if n := len(r.past); n > 0 {
		at = max(at, r.past[n-1].At+1)
	}
	r.past = append(r.past, Change{At: at, Text: e.Text, Effect: e.Effect(r.Names()), Faults: r.stateLocked()})
	if len(r.past) > maxPast {
		r.past = slices.Delete(r.past, 0, maxPast/4)
	}
}

// Past returns the changes of the lab's faults after the given time, oldest first.
func (r *Running) Past(since int64) []Change {
	r.mu.Lock()
	defer r.mu.Unlock()
	first := len(r.past)
	for first > 0 && r.past[first-1].At > since {
		first--
	}
	return append([]Change{}, r.past[first:]...)
}

// Labels maps addresses to display names.
type Labels map[string]string

// purseLabels maps the address of each node's purse to the node's name. The lab's payments come from these addresses.
func (r *Running) purseLabels() Labels {
	labels := Labels{}
	for i, n := range r.Nodes {
		labels[r.purses.Address(i)] = n.Name
	}
	return labels
}
