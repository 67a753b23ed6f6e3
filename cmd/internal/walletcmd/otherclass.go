package walletcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
	"cairn/wallet"
	"cairn/wallet/classmate"
)

// A new terminal lacks the variable that selects the class's network, so commands there use the user's node on dev.

// noClassError wraps the error for an unknown payee if the node has no offers at all, and so is probably in no class.
type noClassError struct{ error }

func (e noClassError) Unwrap() error { return e.error }

// adviseOtherClass returns the error for a failed payment if the selected node is in no class, and the payee is a
// classmate of another running node of the user. Otherwise it returns nil.
func adviseOtherClass(env *cmdutil.Env, payee string, failure error) error {
	_, knowsNoClass := errors.AsType[noClassError](failure)
	if !knowsNoClass && !errors.Is(failure, wallet.ErrMissing) && !errors.Is(failure, rpc.ErrNoNode) {
		return nil
	}
	t := env.Target()
	selected, err := t.Node()
	if err != nil || t.RPC.IsSet() || isInClass(selected) {
		return nil
	}
	others := localnode.List().Where(isInClass).Where(localnode.Node.IsRunning)
	word, isPeer := classmate.CutPrefix(valuetext.Sanitize(payee))
	knowing := others.Where(func(n localnode.Node) bool { return hasClassmate(env.Context(), n, word) })
	switch {
	case len(knowing) > 0 && !isPeer && !env.Target().Nodes().HasPayee(word):
		return fmt.Errorf("%q is not an address, nor one of your names; your node %s has a classmate with this name: write %s, and %s",
			word, target.Describe(knowing[0]), cmdutil.ShellQuote(classmate.Prefix+word), t.AdviseNode(knowing[0]))
	case len(others) > 0 && isPeer:
		n := append(knowing, others...)[0]
		return fmt.Errorf("this command is for a node that is in no class, but your node %s is in one: %s", target.Describe(n), t.AdviseNode(n))
	}
	return nil
}

// isInClass reports whether a node has joined a class or invites one. Such a node offers its address if it has a
// wallet.
func isInClass(n localnode.Node) bool {
	return n.Params != nil && localnode.IsDevLike(n.Params) && n.Last.Role.InvitesOrJoins()
}

// hasClassmate reports whether a node answers, and can pay the classmate that a word such as peer:sam names.
func hasClassmate(ctx context.Context, n localnode.Node, word string) bool {
	client, _, err := target.DialNode(n)
	if err != nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, nodeclient.NodeTimeout)
	defer cancel()
	class, _ := nodeclient.Call[classmate.Class](ctx, client, "listclassmates") // after an error, it is empty
	if !classmate.IsAll(word) {
		class = class.Find(word)
	}
	return slices.ContainsFunc(class, isPayable)
}
