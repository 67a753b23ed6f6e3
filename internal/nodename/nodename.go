// Package nodename reads a node's name from its user agent, and shortens it for screens. Names come from peers, so the
// caller must escape unprintable characters.
package nodename

import "strings"

// MaxShown is the maximum length of a name on a screen, in characters.
const MaxShown = 24

// Full returns the name in a user agent, or "" if it has none. As in BIP14, the name is in parentheses:
// cairn/1.0(node1). The closing one is missing if the agent was cut to its maximum length.
func Full(agent string) string {
	_, name, _ := strings.Cut(agent, "(")
	if end := strings.LastIndex(name, ")"); end >= 0 {
		return name[:end]
	}
	return name
}

// Shown is like Full, but shortens a name to MaxShown characters. It omits the middle, because the names of a group
// often differ only at their end.
func Shown(agent string) string {
	const head, tail = MaxShown / 2, MaxShown/2 - 1
	name := []rune(Full(agent))
	if len(name) <= MaxShown {
		return string(name)
	}
	return string(name[:head]) + "…" + string(name[len(name)-tail:])
}
