package localnode

import (
	"fmt"

	"cairn/chain"
)

// OtherNetworkError is the error for a name that means one of the user's nodes, but not on the command's network. It
// wraps ErrUnknown.
type OtherNetworkError struct {
	Node  Node
	Asked string // name of the command's network
}

func (e *OtherNetworkError) Error() string {
	return fmt.Sprintf("%s is your node on %s, but this command is for %s", e.Node.Name, e.Node.Params.Name, e.Asked)
}

func (e *OtherNetworkError) Unwrap() error { return ErrUnknown }

// CheckNetworkOf returns an *OtherNetworkError if exactly one of the nodes has a name, and is not on the network p.
func (nodes Nodes) CheckNetworkOf(name string, p *chain.Params) error {
	if n, err := nodes.Find(name); err == nil && n.Params != nil && !n.IsOn(p) {
		return &OtherNetworkError{n, p.Name}
	}
	return nil
}
