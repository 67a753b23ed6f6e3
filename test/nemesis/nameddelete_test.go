package nemesis_test

import (
	"fmt"
	"slices"
	"strings"
)

// A typedCommand records a command of the user of named nodes, whatever it was.
type typedCommand struct {
	answer
	Shell   shell
	Message string   // what it has said to the user, in one line
	Advice  string   // the message that has suggested the command; "" if it is the user's own idea
	Removed []string // named networks whose files it has deleted

	Before, After household
}

func (c *typedCommand) words() words { return c.Args }

func (r *report) fault(c *typedCommand, rule, format string, args ...any) {
	text := fmt.Sprintf("`%s` ", strings.Join(append(c.Shell.variables(), c.words().String()), " ")) + fmt.Sprintf(format, args...)
	r.Violations = append(r.Violations, violation{trouble: trouble{c.To, rule, text + c.Before.String()}})
}

// checkDeletions compares what a command has deleted with what its words and its environment name together.
func (r *report) checkDeletions(c *typedCommand) {
	w := c.words()
	named := c.Before.namedForDeletion(c.Shell, w)
	var lost []string
	for node := range c.Before {
		files := c.Before[node].lostIn(c.After[node].folder)
		if len(files) == 0 {
			continue
		}
		text := fmt.Sprintf("%v of %v", files, &c.Before[node])
		if !slices.Contains(named, node) || w.is("node", "reset") && !slices.Equal(files, []string{"chain"}) {
			r.fault(c, overreach, "deleted %s", text)
		}
		lost = append(lost, text)
	}
	for _, network := range c.Removed {
		if !w.is("network", "rm", network) {
			r.fault(c, overreach, "deleted the network %s", network)
		}
		lost = append(lost, "the network "+network)
	}
	if len(lost) > 0 && c.Advice != "" && !strings.Contains(c.Advice, "delet") {
		r.fault(c, unannounced, "deleted %s, but the advice was only: %s", strings.Join(lost, ", "), c.Advice)
	}
	if kept := c.keptNode(named); kept != nobody {
		r.fault(c, notDeleted, "kept the chain of %v: %s", &c.Before[kept], c.Message)
	}
}

// lostIn returns the files that a folder has, and a later state of it lacks.
func (f folder) lostIn(later folder) (files []string) {
	if f.HasChain && !later.HasChain {
		files = append(files, "chain")
	}
	if f.HasWallet && !later.HasWallet {
		files = append(files, "wallet")
	}
	if f.Exists && !later.Exists {
		files = append(files, "key")
	}
	return files
}

// namedForDeletion returns the nodes from which a command line may delete files.
func (h household) namedForDeletion(s shell, w words) []int {
	switch {
	case !w.has("--yes"), w.has(""): // there is no terminal to ask, and an empty word names nothing
		return nil
	case w.is("network", "rm"):
		return h.where(func(m *member) bool { return m.Computer == s.Computer && m.Network == w[2] })
	case !w.deletes():
		return nil
	case w.is("node", "rm") && len(w.names()) == 0 && !w.has("--data-dir"):
		return nil
	}
	needsNetwork := w.has("--all") || slices.Contains(w.names(), "home")
	if needsNetwork && s.DataDir != "" && h.selectedNetwork(s, w) == "" { // the variable names a folder without a node
		return nil
	}
	return slices.DeleteFunc(h.reach(s, w), func(node int) bool {
		return node == nobody || w.has("--network") && h[node].Network != w.flag("--network")
	})
}

// keptNode returns one of the named nodes whose chain a command has kept without a reason, or nobody.
func (c *typedCommand) keptNode(named []int) int {
	w := c.words()
	for _, node := range named {
		m := &c.Before[node]
		if m.Running || !m.Exists && w.is("node") || m.Network == senate && w.is("node", "reset") {
			return nobody
		}
	}
	for _, node := range named {
		if c.After[node].HasChain {
			return node
		}
	}
	return nobody
}
