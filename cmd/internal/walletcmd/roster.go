package walletcmd

import (
	"cmp"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/advice"
	"cairn/rpc"
	"cairn/wallet/classmate"
)

// A roster lists the nodes that the node hears or misses, and the node itself, and says why some cannot be paid.
type roster struct {
	classmate.Class
	params *chain.Params
	own    localnode.Nodes
	self   localnode.Node // zero if the node has no folder on this computer
}

// fetchRoster requests the class from the node, sorted by name.
func (s *spender) fetchRoster() (roster, error) {
	class, err := nodeclient.Call[classmate.Class](s.env.Context(), s.Node, "listclassmates")
	slices.SortFunc(class, func(a, b rpc.Classmate) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
	self, _ := s.env.Target().AnsweringNode()
	return roster{class, s.Params, s.env.Target().Nodes(), self}, err
}

// restartCommand returns the command, in backticks, that restarts the node with further flags.
func (r roster) restartCommand(flags string) string {
	line := "cairn node restart"
	switch {
	case r.self.Dir == "":
		return advice.OnNodesComputer(line + " NAME" + flags)
	case !r.self.IsNew(), r.self.IsService():
		line = target.RestartCommand(r.self)
	}
	return "`" + line + flags + "`"
}

// inviteCommand returns the restartCommand with which the node invites students. It returns "" for a student's node,
// for a node that cannot invite, and for a supervised one, whose flags no command of Cairn changes.
func (r roster) inviteCommand() string {
	if !localnode.IsDevLike(r.params) || r.self.Class().Exists() || r.self.IsSupervised() {
		return ""
	}
	return r.restartCommand(" --invite")
}

func hasOffer(n rpc.Classmate) bool { return n.Address != "" }

func isPayable(n rpc.Classmate) bool { return !n.Self && n.Heard && hasOffer(n) }

// obstacle says why a node cannot be paid, or returns "" if it can.
func (r roster) obstacle(n rpc.Classmate) string {
	if !n.Self && n.Heard && !hasOffer(n) {
		return briefObstacle(n) + ": " + r.whyNoOffer(n)
	}
	return briefObstacle(n)
}

// briefObstacle is like obstacle, but does not explain a missing offer.
func briefObstacle(n rpc.Classmate) string {
	switch {
	case n.Self:
		return "is this node"
	case !n.Heard:
		return "is not heard now"
	case !hasOffer(n):
		return "offers no address"
	}
	return ""
}

// whyNoOffer gives the causes that can apply to a node without an offer.
func (r roster) whyNoOffer(n rpc.Classmate) string {
	own := r.own.Where(func(own localnode.Node) bool { return own.Last.PeerID == n.ID && own.Name != "" })
	switch {
	case len(own) > 0:
		return "it is your own node, so pay it as " + own[0].Name
	case r.hasValidatorsName(n):
		return "it is a validator, and needs no coins"
	case !localnode.IsDevLike(r.params):
		return "no node on " + r.params.Name + " does, because anybody can take any name"
	}
	return "it needs a wallet, and --join or --invite"
}

// hasValidatorsName reports whether a node calls itself like a validator. Any node can, so this proves nothing.
func (r roster) hasValidatorsName(n rpc.Classmate) bool {
	v := r.params.Validators
	return v != nil && slices.ContainsFunc(v.Members, func(m chain.Validator) bool { return n.IsCalled(m.Name) })
}

// payeesCalled returns the words that pay the nodes which call themselves by a name.
func (r roster) payeesCalled(name string) (words []string) {
	for _, n := range r.Class {
		if n.IsCalled(name) && isPayable(n) {
			words = append(words, n.Payee)
		}
	}
	return words
}

// describeChoices lists the words that can be paid.
func (r roster) describeChoices() string {
	var words []string
	for _, n := range r.Class {
		if isPayable(n) {
			words = append(words, n.Payee)
		}
	}
	if len(words) == 0 {
		return "no node that is heard now offers an address"
	}
	return "you can pay " + strings.Join(words, ", ")
}

// describeRivals lists the nodes among which a word is ambiguous.
func (r roster) describeRivals(found classmate.Class) string {
	var list []string
	for _, n := range found {
		why := briefObstacle(n)
		list = append(list, n.Payee+valuetext.Unless(why == "", " ("+why+")"))
	}
	return strings.Join(list, ", ")
}

// markIfNoClass turns the error for a payee into a noClassError if no node offers an address.
func (r roster) markIfNoClass(err error) error {
	if slices.ContainsFunc(r.Class, hasOffer) {
		return err
	}
	return noClassError{err}
}
