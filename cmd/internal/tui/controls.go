package tui

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"cairn/cmd/internal/labview"
)

// controls contains the functions with which the keys act on a lab.
type controls struct {
	pay   func() error
	apply func(event string) error // applies an event of a scenario, such as "cut node3"
}

// cutEvent returns the event that cuts off a node or, if that node is already cut off, heals all cuts.
func cutEvent(s *scene, node int) string {
	n := &s.Nodes[min(node, len(s.Nodes)-1)] // the selected guest may have left
	if i := slices.IndexFunc(s.Nodes, func(peer sceneNode) bool { return peer.Name == n.Via }); i >= 0 {
		n = &s.Nodes[i] // the lab can cut off a guest only together with its peer
	}
	if strings.HasPrefix(n.Away, labview.CutOff) {
		return "heal"
	}
	return "cut " + n.Name
}

// spendTwice spends one coin on two sides of a cut. If there is no cut, it first cuts off the last node.
func (c *controls) spendTwice(s *scene) error {
	var sides [][]string
	for _, side := range s.Sides {
		running := slices.DeleteFunc(slices.Clone(side), func(i int) bool { return s.Nodes[i].Silent || s.Nodes[i].Via != "" })
		if len(running) > 0 {
			sides = append(sides, s.namesOf(running))
		}
	}
	slices.SortStableFunc(sides, func(a, b []string) int { return len(b) - len(a) })
	if len(sides) == 1 {
		last := len(sides[0]) - 1
		if last == 0 {
			return errors.New("a double spend needs two running nodes: start a lab with `cairn lab up 3`")
		}
		sides = [][]string{sides[0][:last], sides[0][last:]}
		if err := c.apply("cut " + sides[1][0]); err != nil {
			return err
		}
	}
	return c.payBothSides(sides[0], sides[1][0], fmt.Sprintf("P%d", s.At.UnixMilli()/100%1e7))
}

// payBothSides lets a node of the near side pay its neighbour, and then a node on the far side with the same coin. The
// lab has only a few coins for each node, so the nodes are tried in turn.
func (c *controls) payBothSides(near []string, far, name string) (err error) {
	for i, payer := range near {
		neighbour := near[(i+1)%len(near)]
		if neighbour == payer {
			neighbour = far
		}
		if err = c.apply(fmt.Sprintf("%s pays %s 9 as %s", payer, neighbour, name)); err == nil {
			return c.apply(fmt.Sprintf("%s pays %s 9 with the coin of %s via %s", payer, far, name, far))
		}
	}
	return err
}
