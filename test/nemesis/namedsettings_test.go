package nemesis_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// settings are those of a node's last start that decide its role.
type settings []setting

// A setting is a flag of `cairn node start`, and the way in which the user gives it. No rule looks at the way.
type setting struct{ Flag, Value, By string }

// The ways to give a setting.
const (
	byFlag     = "flag"
	byVariable = "variable"
	byFile     = "file"
)

// theCode stands for the teacher's latest code in a plan.
const theCode = "CODE"

func (s settings) value(flag string) string {
	for _, one := range s {
		if one.Flag == flag {
			return one.Value
		}
	}
	return ""
}

// choosesPeers reports whether the node names its peer, or asks for none.
func (s settings) choosesPeers() bool {
	return s.namesPeer() || s.value("discover") == "none"
}

func (s settings) namesPeer() bool { return s.value("peer") != "" && s.value("peer") != "all" }

// dialsAll reports whether the node connects to the user's running nodes when it starts.
func (s settings) dialsAll() bool { return !s.choosesPeers() && s.value("join") == "" }

// spell returns the settings as flags, variables, and the text of cairn.toml.
func (s settings) spell(code string) (flags words, variables []string, file string) {
	for _, one := range s {
		value := strings.ReplaceAll(one.Value, theCode, code)
		switch {
		case one.By == byVariable:
			variables = append(variables, "CAIRN_"+strings.ToUpper(one.Flag)+"="+value)
		case one.By == byFlag && value == "true":
			flags = append(flags, "--"+one.Flag)
		case one.By == byFlag:
			flags = append(flags, "--"+one.Flag, value)
		case value == "true":
			file += one.Flag + " = true\n"
		case one.Flag == "peer":
			file += fmt.Sprintf("peer = [%q]\n", value)
		default:
			file += one.Flag + " = " + strconv.Quote(value) + "\n"
		}
	}
	return flags, variables, file
}

func (s settings) String() (text string) {
	for _, one := range s {
		text += fmt.Sprintf(", %s=%s by %s", one.Flag, one.Value, one.By)
	}
	return text
}

// namedPeer returns the node that a node's --peer names, which need not exist, or nobody.
func (h household) namedPeer(node int) int {
	self := &h[node]
	return h.first(func(m *member) bool { return m.Network == self.Network && m.Name == self.Settings.value("peer") })
}

// lacksNamedPeer reports whether a node's settings name a peer that does not exist.
func (h household) lacksNamedPeer(node int) bool {
	peer := h.namedPeer(node)
	return peer != nobody && !h[peer].Exists
}

// isSolitary reports whether a node has asked for no peers, and no other node has ever had to do with it.
func (m *member) isSolitary() bool { return m.Settings.value("discover") == "none" && !m.Known }

// mustDial returns the nodes to which a node must connect when it starts.
func (h household) mustDial(node int) []int {
	own := h[node].Settings
	return slices.DeleteFunc(h.others(node), func(other int) bool {
		m := &h[other]
		switch {
		case !m.Running, m.Off, slices.Contains(m.Bans, h[node].ID), slices.Contains(h[node].Bans, m.ID):
			return true
		case own.value("join") != "":
			return other != teacher
		case own.namesPeer():
			return other != h.namedPeer(node)
		}
		return !own.dialsAll() || m.Computer != h[node].Computer || m.Settings.choosesPeers()
	})
}

// missingPeer returns a node that a node which has just started must be connected to but is not, or nobody.
func (h household) missingPeer(node int) int {
	for _, other := range h.mustDial(node) {
		if !slices.Contains(h[node].Connected, other) {
			return other
		}
	}
	return nobody
}

// ignoredSetting describes how the effect of a node's start contradicts the settings, or returns "". Only a node's
// first start may connect it to one that has asked for no peers.
func ignoredSetting(before, after household, node int) string {
	m := &after[node]
	if m.Mines != (m.Settings.value("mine") == "true") {
		return fmt.Sprintf("%v has started, and mining is %v", m, m.Mines)
	}
	if peer := after.missingPeer(node); peer != nobody {
		return fmt.Sprintf("%v has started, and is not connected to %s", m, after[peer].Name)
	}
	for _, peer := range m.Connected {
		mayDial := !before[node].Exists && m.Settings.dialsAll()
		if before[node].isSolitary() || before[peer].isSolitary() && !mayDial {
			return fmt.Sprintf("%v has started, and is connected to %s, although one of them wants no peers", m, after[peer].Name)
		}
	}
	return ""
}
