package nemesis_test

import (
	"regexp"
	"slices"
	"strings"
)

var (
	quotedCommand = regexp.MustCompile("`cairn ([^`]+)`")
	// firstAdvice matches a command and those that must follow it, or else a flag that selects a node.
	firstAdvice = regexp.MustCompile("`cairn [^`]+`(?:,? (?:and )?then (?:run )?`cairn [^`]+`)*|" +
		"(add|replace [a-z -]+ with) `?(--(?:network|node|data-dir) [a-z~][a-z0-9~/.-]*[a-z0-9])")
	placeholder = regexp.MustCompile(`^[A-Z]+$|…`)
)

// suggestions returns the commands in a message.
func suggestions(message string) (list []words) {
	for _, found := range quotedCommand.FindAllStringSubmatch(message, -1) {
		list = append(list, strings.Fields(found[1]))
	}
	return list
}

// firstCure returns the commands that the error of a failed command suggests first, and whether they are that command
// itself with other flags.
func firstCure(c *typedCommand) (cure []words, isRetry bool) {
	_, failure, _ := strings.Cut(c.Message, "cairn: ")
	switch found := firstAdvice.FindStringSubmatch(failure); {
	case found == nil:
		return nil, false
	case found[1] != "":
		retry := slices.Clone(c.words())
		for _, flag := range strings.Fields(found[1]) {
			if i := slices.Index(retry, flag); i >= 0 && isFlag(flag) {
				retry = slices.Delete(retry, i, i+2)
			}
		}
		return []words{append(retry, strings.Fields(found[2])...)}, true
	default:
		return suggestions(found[0]), false
	}
}

// checkSuggestions checks that each command in a message reaches what the message is about.
func (r *report) checkSuggestions(c *typedCommand) {
	about := c.After.reach(c.Shell, c.words())
	if !c.words().needsNode() || len(about) == 0 || about[0] == nobody || !c.After[about[0]].Exists {
		return // such a message is about no node; see strayCure
	}
	for _, w := range suggestions(c.Message) {
		if !w.needsNode() || slices.ContainsFunc(w.names(), placeholder.MatchString) {
			continue
		}
		r.Claims[reaches]++
		if !c.isAbout(about, w) {
			r.fault(c, misdirected, "suggested `%v`: %s", w, c.Message)
		}
	}
}

// isAbout reports whether a suggested command reaches one of the nodes that the typed command has meant. It may name
// another node of their network, or one that the message speaks of.
func (c *typedCommand) isAbout(about []int, w words) bool {
	h, prose := c.After, strings.FieldsFunc(quotedCommand.ReplaceAllString(c.Message, ""), isPunctuation)
	selectsNode := len(w.names()) > 0 || w.has("--data-dir") || w.has("--network")
	return slices.ContainsFunc(h.reach(c.Shell, w), func(node int) bool {
		switch {
		case slices.Contains(about, node):
			return true
		case !selectsNode:
			return false
		case node == nobody || !h[node].Exists: // it would be a new node
			network := h.selectedNetwork(c.Shell, w)
			return network == h[about[0]].Network || slices.Contains(prose, network) || w.has("--join")
		}
		return h[node].Network == h[about[0]].Network || slices.Contains(prose, h[node].Network)
	})
}

func isPunctuation(r rune) bool { return strings.ContainsRune(" ,.:;()\"", r) }

// createsNode reports whether a command line would create a node or its wallet.
func (h household) createsNode(s shell, w words) bool {
	if !w.is("node", "start") && !w.is("node", "restart") && !w.is("wallet", "create") {
		return false
	}
	return slices.ContainsFunc(h.reach(s, w), func(node int) bool { return node == nobody || !h[node].Exists })
}

// strayCure reports whether a first cure leads away from the user's nodes. The failed command has found no node, wallet
// or name. If the user has nodes, the cure must reach one, and that must be on the network of the name in the command.
// It must not make the payee pay itself.
func (h household) strayCure(s shell, failed, cure words) bool {
	own := h.where(func(m *member) bool { return m.Exists && m.Computer == s.Computer })
	switch {
	case len(own) == 0, !cure.needsNode():
		return false
	case h.createsNode(s, cure):
		return true
	case failed.is("node"):
		return false
	case cure.is("send") && slices.Contains(h.reach(s, cure), h.payee(s, cure)):
		return true
	}
	return !slices.ContainsFunc(h.reach(s, cure), func(node int) bool {
		return slices.Contains(own, node) && (!failed.is("send") || h.mayKnowPayee(s, failed, node))
	})
}

// classmatePrefix begins the names of payees in a class.
const classmatePrefix = "peer:"

// mayKnowPayee reports whether a node is the right one for `cairn send`: it is on the payee's network or, for a
// classmate, in some class.
func (h household) mayKnowPayee(s shell, send words, node int) bool {
	if strings.HasPrefix(send[1], classmatePrefix) {
		return h[node].Network == class || h[node].Settings.value("invite") != ""
	}
	return h[h.called(s, send, send[1])].Network == h[node].Network
}

// payee returns the user's node that a payment names, or nobody for a classmate.
func (h household) payee(s shell, send words) int {
	if strings.HasPrefix(send[1], classmatePrefix) {
		return nobody
	}
	return h.called(s, send, send[1])
}

// hasPayer reports whether the user has a node that could make a payment, other than the payee and its copies.
func (h household) hasPayer(s shell, send words) bool {
	own, payee := h.where(func(m *member) bool { return m.Exists && m.Computer == s.Computer }), h.payee(s, send)
	return slices.ContainsFunc(without(own, payee), func(node int) bool {
		return h.mayKnowPayee(s, send, node) && (!isCopy(node) || originals[node] != payee)
	})
}

// isLost reports whether a command that needs a node, a wallet or a payee looks where there is none.
func (h household) isLost(s shell, w words) bool {
	node := h.reach(s, w)[0]
	switch {
	case node == nobody || !h[node].Running:
		return true
	case w.is("send"):
		return !h.mayKnowPayee(s, w, node)
	}
	return false
}

// hasCure reports whether the cause of a command's failure is one for which the user needs advice. A wallet without
// coins, for example, is not.
func (h household) hasCure(s shell, w words) bool {
	switch {
	case w.deletes():
		return slices.ContainsFunc(h.namedForDeletion(s, w), func(node int) bool { return h[node].Running })
	case w.is("node", "start"):
		return true
	case w.is("send") && !h.hasPayer(s, w):
		return false
	}
	return h.isLost(s, w)
}
