package store

import (
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/node"
)

// namePendingReorg is the name of the value that contains the ids of the old and the new tip during a long
// reorganisation.
const namePendingReorg = "daemon/long-reorg"

// Values is the part of a store that contains named values.
type Values interface {
	Get(name string) (value []byte, ok bool, err error)
	Put(name string, value []byte) error
}

// ReadPendingReorg returns the long reorganisation that a node has begun and not ended, or nil. If there is one, the
// store's tip may be any block between the two tips, and the node's best chain still ends at From.
func ReadPendingReorg(s Values) (*node.PendingReorg, error) {
	raw, found, err := s.Get(namePendingReorg)
	if err != nil || !found {
		return nil, err
	}
	return decodePendingReorg(raw)
}

func decodePendingReorg(raw []byte) (*node.PendingReorg, error) {
	const idSize = len(chain.Hash{})
	if len(raw) != 2*idSize {
		return nil, fmt.Errorf("the record of a long reorganisation has %d bytes instead of %d: run `cairn db verify`", len(raw), 2*idSize)
	}
	return &node.PendingReorg{From: chain.Hash(raw[:idSize]), To: chain.Hash(raw[idSize:])}, nil
}

// WritePendingReorg records that a long reorganisation has begun or, if p is nil, ended.
func WritePendingReorg(s Values, p *node.PendingReorg) error {
	if p == nil {
		return s.Put(namePendingReorg, nil)
	}
	return s.Put(namePendingReorg, slices.Concat(p.From[:], p.To[:]))
}

// PendingReorg is like ReadPendingReorg, for the old database. The new one inherits the record.
func (r *Rebuild) PendingReorg() (*node.PendingReorg, error) {
	raw, found, err := r.Get(namePendingReorg)
	if err != nil || !found {
		return nil, err
	}
	return decodePendingReorg(raw)
}
