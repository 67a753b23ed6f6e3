package cmdutil

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
)

// PayeeAddress is like nodes.Address for a word that the user has typed or pasted.
func PayeeAddress(nodes localnode.Nodes, p *chain.Params, word string) (chain.Address, error) {
	a, err := nodes.Address(p, Sanitize(word))
	if missing, ok := errors.AsType[*localnode.NoWalletError](err); ok {
		if n, unknown := nodes.On(p).Find(missing.Name); unknown == nil && n.Is(filepath.Dir(missing.Path)) {
			err = fmt.Errorf("%w: create it with `%s`", err, "cairn wallet create"+NodeFlags(n))
		}
	}
	return a, err
}

// CompleteNodes completes the name of one of the user's nodes.
func CompleteNodes(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	return NewEnv(cmd).Target().Nodes().Names(), cobra.ShellCompDirectiveNoFileComp
}

// CompleteLabNodes completes a node's name with those of the running lab's nodes.
func CompleteLabNodes(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	l, err := NewEnv(cmd).Target().OpenLab()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return l.Nodes.Names(), cobra.ShellCompDirectiveNoFileComp
}
