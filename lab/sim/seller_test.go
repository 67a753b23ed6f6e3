package sim

import "slices"

// A seller is the trial of the friends, as one of its hosts sees it.
type seller struct {
	*friends
	own       *host
	restarted bool
	absences  map[*host]*absence // of the hosts that it cannot reach
}

// reachable returns the seller, and then the hosts that it can hear.
func (s *seller) reachable() []*host {
	return s.component(s.own, func(w *way) bool { return !w.cut && s.hosts[w.to].up })
}

func (s *seller) isReachable(h *host) bool { return slices.Contains(s.reachable(), h) }

func (s *seller) isPeer(h *host) bool { return s.linkBetween(s.own.id, h.id) != nil }

// hasHeardGoodbye reports whether a host has stopped in order, and the seller or a reachable host has witnessed that.
func (s *seller) hasHeardGoodbye(h *host) bool {
	return slices.ContainsFunc(s.witnesses[h], s.isReachable)
}

// miners returns the number of reachable miners, of which the seller may be one.
func (s *seller) miners() int {
	return len(slices.DeleteFunc(s.reachable(), func(h *host) bool { return h.Power == 0 }))
}

// The limits that docs/who-counts.md states.
const (
	ranAlone     = "a stopped miner later ran alone"
	cutLink      = "a cut link looked like a killed miner"
	distantRelay = "a distant relay without a goodbye looked like a killed miner"
	twoMiners    = "two miners heard each other"
)

// An absence is a time in which the seller cannot reach a host.
type absence struct {
	saidGoodbye bool   // whether it began with the host's own goodbye
	disguise    string // the first limit by which the host has looked dead, if any
	seconds     int    // for how long the manual has let its 30 minutes pass
}

func (s *seller) addAbsences(seconds int) {
	for _, h := range s.hosts {
		if s.isReachable(h) {
			delete(s.absences, h)
			continue
		}
		if s.absences[h] == nil {
			s.absences[h] = &absence{saidGoodbye: s.hasHeardGoodbye(h)}
		}
		a := s.absences[h]
		if a.disguise == "" {
			a.disguise = s.disguiseOf(h)
		}
		if a.disguise != "" || s.miners() >= 2 {
			a.seconds += seconds
		}
	}
}

// disguiseOf returns the limit by which an unreachable host looks dead, or "". It examines each link at which a path
// from the seller to that host is broken.
func (s *seller) disguiseOf(missing *host) string {
	for _, h := range s.component(missing, func(w *way) bool { return !s.isReachable(s.hosts[w.to]) }) {
		for _, l := range h.links {
			switch w := l.directionFrom(h.id); {
			case !s.isReachable(s.hosts[w.to]):
			case h != missing && s.isPeer(h): // the seller sees that it has lost a relay
			case w.cut:
				return cutLink
			case h == missing: // it is dead, and matters only if it is started again
				return ranAlone
			case !s.hasHeardGoodbye(h):
				return distantRelay
			}
		}
	}
	return ""
}

// excuses returns the limit that allows a verdict to ignore a host, for each host that has one.
func (s *seller) excuses() map[*host]string {
	limits := map[*host]string{}
	for h, a := range s.absences {
		switch {
		case a.saidGoodbye:
			limits[h] = ranAlone
		case a.seconds < 30*60:
		case a.disguise != "":
			limits[h] = a.disguise
		default:
			limits[h] = twoMiners
		}
	}
	return limits
}
