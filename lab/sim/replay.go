package sim

import (
	"errors"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/node"
)

// Followed is the result of comparing a simulated node with a real node's history.
type Followed struct {
	Blocks  int      `json:"blocks"`
	Moves   int      `json:"moves"`   // number of changes of the real node's best chain
	Differs []string `json:"differs"` // description of each change after which the two nodes had different tips
}

// ReplayHistory passes the blocks of a recorded history to a simulated node, in the order in which the real node stored
// them. After each change of the real node's best chain, it compares the tips of both nodes.
func ReplayHistory(lines []*history.Record) (*Followed, error) {
	if len(lines) == 0 || len(lines[0].Network) == 0 {
		return nil, errors.New("the history does not begin with a start")
	}
	p, err := lines[0].Params()
	if err != nil {
		return nil, err
	}
	world, err := NewWorld(p)
	if err != nil {
		return nil, err
	}
	disk := &disk{world: world, tip: world.genesis}
	n, err := node.New(chain.Time(lines[0].Time)+fast, node.Config{Params: p, Store: disk})
	if err != nil {
		return nil, err
	}
	f := &Followed{Differs: []string{}}
	for i, l := range lines {
		switch l.Kind {
		case history.Block:
			err = f.replayBlock(n, world, l)
		case history.Order:
			err = obey(n, l)
		case history.Final:
			err = finalize(n, lines[i:])
		case history.Tip:
			err = finalize(n, lines[i+1:]) // a node records a final block after the change that it causes
			f.compareTipMove(disk, l)
		}
		if err != nil {
			return nil, err
		}
	}
	return f, nil
}

// finalize makes the simulated node adopt the first final block in the given records, unless a block or a change of the
// best chain comes before it.
func finalize(n *node.Node, lines []*history.Record) error {
	i := slices.IndexFunc(lines, func(l *history.Record) bool {
		return l.Kind == history.Final || l.Kind == history.Block || l.Kind == history.Tip
	})
	if i < 0 || lines[i].Kind != history.Final {
		return nil
	}
	_, err := n.Finalize(chain.Time(lines[i].Time)+fast, node.Self, *lines[i].ID)
	return err
}

// obey makes the simulated node repeat a user's choice between branches on the real node. If the choice is
// impossible, both nodes reject it, and obey returns no error.
func obey(n *node.Node, l *history.Record) error {
	choose := map[string]func(chain.Time, chain.Hash) (node.Outcome, error){
		history.Invalidate: n.Invalidate, history.Reconsider: n.Reconsider, history.Prefer: n.Prefer,
	}[l.Why]
	if choose == nil {
		return fmt.Errorf("this program does not know the order %q", l.Why)
	}
	_, err := choose(chain.Time(l.Time)+fast, *l.ID)
	return err
}

// fast is how far the simulated node's clock is ahead of the real node's, in milliseconds. Without this offset, the
// simulated node could reject a block whose timestamp is in the future, if the real node's clock was wrong.
const fast = 3_600_000

func (f *Followed) replayBlock(n *node.Node, w *World, l *history.Record) error {
	body, err := chain.ReadBody(chain.RawBlock(l.Raw))
	if err != nil {
		return fmt.Errorf("block %s: %w", l.ID.Short(), err)
	}
	checked, err := w.Bodies([]chain.Body{body})
	if err == nil {
		err = checked[0].Err
	}
	if err != nil {
		return fmt.Errorf("block %s: %w", l.ID.Short(), err)
	}
	f.Blocks++
	_, err = n.Block(chain.Time(l.Time)+fast, node.Self, checked[0].Block)
	return err
}

func (f *Followed) compareTipMove(d *disk, l *history.Record) {
	if len(l.Apply) == 0 {
		return // the record describes only the first part of a reorganisation
	}
	f.Moves++
	if want := l.Apply[len(l.Apply)-1]; d.tip.id != want {
		f.Differs = append(f.Differs,
			fmt.Sprintf("the real node stands on %s, the simulated one on %s at height %d", want.Short(), d.tip.id.Short(), d.tip.height()))
	}
}
