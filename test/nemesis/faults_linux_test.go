package nemesis_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"cairn/test/lab/labtest"
)

// apply causes a fault, and returns the steps that repair it.
func (r *run) apply(f fault) (repairs []func()) {
	n := r.nodes[f.Nodes[0]]
	switch f.Kind {
	case linkDown:
		return []func(){n.Unplug()}
	case split, oneWay, reject, loss:
		return r.filter(f)
	case delay:
		return []func(){n.Delay(time.Duration(f.Amount) * time.Millisecond)}
	case suspend:
		return []func(){n.suspend()}
	case sleep:
		resume := n.suspend()
		return []func(){n.Unplug(), resume}
	case powerCut: // the peers receive no reset
		plug := n.Unplug()
		n.stop(syscall.SIGKILL)
		return []func(){plug, n.start}
	case allKilled, allStopped:
		return r.switchOff(f)
	case quit, quitUnseen, vanish, stuck:
		return r.applyAbsence(f)
	case newcomer, loneRestart:
		return r.applyIgnorance(f)
	case lostDisk:
		return r.loseDisk(n)
	case forget:
		n.Forget()
	case move, moveRestart:
		n.Move(f.Amount)
	}
	if f.Kind == restart || f.Kind == moveRestart {
		n.stop(syscall.SIGKILL)
		n.start()
	}
	return nil
}

// filter applies a fault to the packets between the fault's nodes and all others.
func (r *run) filter(f fault) (repairs []func()) {
	var inside, outside []*labtest.Host
	for _, n := range r.nodes {
		if slices.Contains(f.Nodes, n.number) {
			inside = append(inside, n.Host)
		} else {
			outside = append(outside, n.Host)
		}
	}
	block := func(receivers, senders []*labtest.Host) {
		for _, h := range receivers {
			switch f.Kind {
			case reject:
				repairs = append(repairs, h.Reject(senders))
			case loss:
				repairs = append(repairs, h.Filter(senders, fmt.Sprintf("numgen random mod 100 < %d drop", f.Amount)))
			default:
				repairs = append(repairs, h.Filter(senders, "drop"))
			}
		}
	}
	block(inside, outside)
	if f.Kind != oneWay {
		block(outside, inside)
	}
	return repairs
}

func (r *run) switchOff(f fault) (repairs []func()) {
	for _, i := range f.Nodes {
		n := r.nodes[i]
		if f.Kind == allStopped {
			n.quit()
		} else {
			n.stop(syscall.SIGKILL)
		}
		repairs = append(repairs, n.start)
	}
	return repairs
}

// loseDisk restarts a validator with nothing but its key and its user's wallet. If it names no peer, it cannot know
// that it belongs to a network, so its user waits for the repair.
func (r *run) loseDisk(n *node) (repairs []func()) {
	r.unwanted = append(r.unwanted, n.id)
	n.stop(syscall.SIGKILL)
	r.wipe(n)
	return []func(){func() {
		r.await(func() bool { return n.status().Peers > 0 })
		n.awake.Store(true)
	}}
}

// wipe restarts a stopped node without its data. It gets a new peer id, so the nodes that name the old one are
// restarted with the new one.
func (r *run) wipe(n *node) {
	r.record(func(h *history) { h.Goodbyes = append(h.Goodbyes, goodbye{r.now(), n.number, true}) })
	dir := filepath.Join(n.home, "data")
	files, err := os.ReadDir(dir)
	r.must(err)
	for _, f := range files {
		if f.Name() != "validator.key" && !strings.HasPrefix(f.Name(), "wallet.json") {
			r.must(os.RemoveAll(filepath.Join(dir, f.Name())))
		}
	}
	for _, other := range r.nodes[n.number:] {
		args := r.nodeArgs(other)
		if other == n || !slices.Equal(args, other.args) {
			other.stop(syscall.SIGKILL)
			other.args = args
			other.start()
			other.awake.Store(other.number > 0)
		}
	}
}
