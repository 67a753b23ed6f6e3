package nodeclient

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

// PayeeAddress is like nodes.Address for a word that the user has typed or pasted.
func PayeeAddress(nodes localnode.Nodes, p *chain.Params, word string) (chain.Address, error) {
	a, err := nodes.Address(p, valuetext.Sanitize(word))
	if missing, ok := errors.AsType[*localnode.NoWalletError](err); ok {
		if n, unknown := nodes.On(p).Find(missing.Name); unknown == nil && n.Is(filepath.Dir(missing.Path)) {
			err = fmt.Errorf("%w: create it with `%s`", err, "cairn wallet create"+cmdutil.NodeFlags(n))
		}
	}
	return a, err
}

// IsPayeeName reports whether a sanitized word is one of the user's names, or stands for a classmate.
func IsPayeeName(env *cmdutil.Env, word string) bool {
	_, isClassmate := classmate.CutPrefix(word)
	return isClassmate || env.Target().Nodes().HasPayee(word)
}

// AddressOfName returns the address that `cairn send` pays for a name on the node's network p. The user's own nodes and
// labels win over classmates. A name that means no single address is a usage error.
func AddressOfName(ctx context.Context, env *cmdutil.Env, node *rpc.Client, p *chain.Params, name string) (chain.Address, error) {
	nodes := env.Target().Nodes()
	if word, ok := classmate.CutPrefix(name); ok && !nodes.On(p).HasPayee(name) {
		return offeredAddress(ctx, node, p, word)
	}
	a, err := PayeeAddress(nodes, p, name)
	if err != nil {
		return a, cmdutil.Usagef("%w", err)
	}
	return a, nil
}

// offeredAddress returns the address of the classmate that a word without classmate.Prefix means. That may be the node
// itself, or one that is not heard now.
func offeredAddress(ctx context.Context, node *rpc.Client, p *chain.Params, word string) (a chain.Address, err error) {
	if classmate.IsAll(word) {
		return a, cmdutil.Usagef("peer:all means several addresses: name one classmate")
	}
	class, err := Call[classmate.Class](ctx, node, "listclassmates")
	if err != nil {
		return a, cmdutil.Unknown(err)
	}
	switch found, typed := class.Find(word), classmate.Prefix+word; {
	case len(found) == 0:
		return a, cmdutil.Usagef("%q fits no node that is heard now: `cairn peers` lists the classmates", typed)
	case len(found) > 1:
		return a, cmdutil.Usagef("%q fits %d nodes: `cairn peers` shows the word that means each", typed, len(found))
	case found[0].Address == "" && !found[0].Heard:
		return a, cmdutil.Usagef("%q is not heard now: type the address instead of the name", typed)
	case found[0].Address == "":
		return a, cmdutil.Usagef("%q offers no address: type the address instead of the name", typed)
	default:
		return p.ParseAddress(found[0].Address)
	}
}
