package hint

import (
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
)

// home contains the user's nodes and networks, which a word can name.
type home struct {
	nodes    localnode.Nodes // including those of the running lab
	inLab    localnode.Nodes
	networks []string
	selected localnode.Node // the node that the typed line means; zero if that is unknown
}

func homeOf(env *cmdutil.Env) home {
	nodes := env.Target().Nodes()
	selected, _ := env.Target().Node()
	return home{
		nodes:    nodes,
		inLab:    nodes.Where(func(n localnode.Node) bool { return n.Kind == localnode.InLab }),
		networks: slices.Concat(chain.Networks(), localnode.NetworkNames()),
		selected: selected,
	}
}

func (h home) isNode(word string) bool { return hasName(h.nodes, word) }

func (h home) running() localnode.Nodes { return h.nodes.Where(localnode.Node.IsRunning) }

func hasName(nodes localnode.Nodes, word string) bool {
	return slices.ContainsFunc(nodes, func(n localnode.Node) bool { return n.HasName(word) })
}

// network returns the network that a word such as "test" or "testnet" names, or "".
func (h home) network(word string) string {
	for _, name := range []string{word, strings.TrimSuffix(word, "net")} {
		if slices.Contains(h.networks, name) {
			return name
		}
	}
	return ""
}
