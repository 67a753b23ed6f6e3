package target

import (
	"cmp"
	"errors"
	"fmt"

	"cairn/cmd/internal/localnode"
)

// Node returns the node of the data directory.
func (t Target) Node() (localnode.Node, error) {
	dir, err := t.Dir()
	if err != nil {
		return localnode.Node{}, err
	}
	inLab, _ := t.labNodes() // usually, no lab is running
	for _, n := range inLab {
		if n.Is(dir) {
			return n, nil
		}
	}
	return localnode.At(dir), nil
}

// Nodes returns this user's nodes, followed by those of the running lab.
func (t Target) Nodes() localnode.Nodes {
	inLab, _ := t.labNodes()
	return append(localnode.List(), inLab...)
}

// Find returns the node that a name selects as the subject of a command, on any network. If several have the name,
// that of the running lab comes first, and then that of the selected network.
func (t Target) Find(name string) (localnode.Node, error) {
	inLab, noLab := t.labNodes()
	for _, n := range inLab {
		if n.Name == name {
			return n, nil
		}
	}
	nodes := append(localnode.List(), inLab...)
	if t.Lab.IsTyped() {
		nodes = inLab
	}
	if p, err := t.NamedNetwork(); err == nil {
		if n, err := nodes.On(p).Find(name); err == nil {
			return n, nil
		}
	}
	n, err := nodes.Find(name)
	if len(nodes) == 0 {
		err = fmt.Errorf("%w %q, and %w", localnode.ErrUnknown, name, noLab)
	}
	return n, err
}

// FindOnNetwork returns the node that a name means as a peer: one of the user's own, on the target's network. If no
// such node has the name, the error wraps localnode.ErrUnknown.
func (t Target) FindOnNetwork(name string) (localnode.Node, error) {
	p, err := t.Params()
	if err != nil {
		return localnode.Node{}, err
	}
	nodes := t.Nodes()
	n, err := nodes.On(p).Find(name)
	if errors.Is(err, localnode.ErrUnknown) {
		err = cmp.Or(nodes.CheckNetworkOf(name, p), fmt.Errorf("network %s has %w", p.Name, err))
	}
	return n, err
}
