package reorglog

import (
	"encoding/json"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/daemon/internal/rpcvalue"
	"cairn/node"
	"cairn/node/mempool"
	"cairn/rpc"
)

const (
	keyReorg  = "daemon/reorg/%d/%d" // store key of a piece; the first number is that of the slot, and the second one that of the piece
	maxReorgs = 128
	maxUndone = 20_000  // maximum number of undone transactions in all records together, unless the newest record alone contains more
	maxPiece  = 1 << 19 // maximum size of a piece in bytes
)

// records contains the node's recent reorganisations, including those before the last restart.
type records struct {
	list []reorgRecord // the recorded reorganisations, oldest first
	next int           // number of the next record
	seq  uint64        // argument for node.Node.Reorgs that returns those without a record
}

// reorgRecord is the stored record of a reorganisation.
type reorgRecord struct {
	Number int             `json:"number"`
	Reorg  rpc.ReorgRecord `json:"reorg"`
}

func (r reorgRecord) pieceKey(piece int) string {
	return fmt.Sprintf(keyReorg, r.Number%maxReorgs, piece)
}

// load reads the records from disk. It deletes records that a crash has left incomplete.
func (recs *records) load(from Store) error {
	for slot := range maxReorgs {
		t := reorgRecord{Number: slot}
		raw, _, err := t.read(from)
		if err != nil {
			return fmt.Errorf("read the earlier reorganisations: %w", err)
		}
		if json.Unmarshal(raw, &t) != nil || t.Number%maxReorgs != slot {
			// ignore the error, so that the node can start on a full disk; the next start tries again
			_ = reorgRecord{Number: slot}.deletePieces(from)
			continue
		}
		recs.list = append(recs.list, t)
		recs.next = max(recs.next, t.Number+1)
	}
	slices.SortFunc(recs.list, func(a, b reorgRecord) int { return a.Number - b.Number })
	return nil
}

// addNew adds records for new reorganisations. If there are too many records, it removes the oldest. It returns the
// records that must be deleted from disk, and those that must be written.
func (recs *records) addNew(lived []node.Reorg) (gone, fresh []reorgRecord) {
	recs.list = append(recs.list, recs.preview(lived)...)
	recs.next += len(lived)
	undone := 0
	for _, t := range recs.list {
		undone += len(t.Reorg.Txs)
	}
	for len(recs.list) > maxReorgs || undone > maxUndone && len(recs.list) > 1 {
		undone -= len(recs.list[0].Reorg.Txs)
		gone, recs.list = append(gone, recs.list[0]), slices.Clone(recs.list[1:])
	}
	return gone, slices.Clone(recs.list[max(0, len(recs.list)-len(lived)):])
}

// preview returns the records that addNew will create for the given reorganisations.
func (recs *records) preview(lived []node.Reorg) (list []reorgRecord) {
	for i, r := range lived {
		list = append(list, reorgRecord{recs.next + i, recordOf(r)})
	}
	return list
}

// read returns the encoded record from disk, and the number of pieces it consists of.
func (r reorgRecord) read(from Store) (raw []byte, pieces int, err error) {
	for {
		part, ok, err := from.Get(r.pieceKey(pieces))
		if err != nil || !ok {
			return raw, pieces, err
		}
		raw = append(raw, part...)
		pieces++
	}
}

func (r reorgRecord) write(to Store) error {
	raw, err := json.Marshal(r)
	if err != nil {
		return err
	}
	pieces := 0
	for part := range slices.Chunk(raw, maxPiece) {
		if err := to.Put(r.pieceKey(pieces), part); err != nil {
			return err
		}
		pieces++
	}
	return nil
}

// deletePieces deletes the pieces of a record from disk, beginning with the last. If a crash interrupts it, the
// remaining pieces are still numbered consecutively, so load can find and delete them.
func (r reorgRecord) deletePieces(in Store) error {
	_, pieces, err := r.read(in)
	for ; err == nil && pieces > 0; pieces-- {
		err = in.Put(r.pieceKey(pieces-1), nil)
	}
	return err
}

// recordOf returns the record of a reorganisation. Unlike the event, it lists all undone transactions whose
// fate the node knows.
func recordOf(r node.Reorg) rpc.ReorgRecord {
	e := Event(r)
	e.Txs, e.More = Fates(r.Fates), r.OmittedFates
	return rpc.ReorgRecord{
		At: int64(r.Time), ReorgEvent: e,
		From: rpc.BlockName{ID: r.From.ID, Height: r.From.Height}, To: rpc.BlockName{ID: r.To.ID, Height: r.To.Height},
		LostWork: r.From.Work.Minus(r.Fork.Work), WonWork: r.To.Work.Minus(r.Fork.Work),
	}
}

// Event returns the event for a reorganisation.
func Event(r node.Reorg) rpc.ReorgEvent {
	e := rpc.ReorgEvent{
		Depth: r.Depth(), Ancestor: rpc.BlockName{ID: r.Fork.ID, Height: r.Fork.Height},
		Undone: r.Undone, Applied: r.Applied,
	}
	if e.Applied == nil {
		// not nil, so that it becomes [] in JSON; it is empty if the operator invalidated a branch and no blocks replaced it
		e.Applied = []chain.Hash{}
	}
	e.Txs = Fates(r.Fates[:min(len(r.Fates), rpc.MaxFates)])
	e.More = r.OmittedFates + len(r.Fates) - len(e.Txs)
	return e
}

// Fates converts the fates of payments for RPC results.
func Fates(fates []mempool.Fate) []rpc.TxFate {
	list := []rpc.TxFate{}
	for _, f := range fates {
		fate := rpc.TxFate{ID: f.Tx.ID(), Fate: string(f.Reason), By: rpcvalue.HashOrNil(f.By), Block: rpcvalue.HashOrNil(f.Block)}
		if f.Why != nil {
			fate.Why = f.Why.Error()
		}
		list = append(list, fate)
	}
	return list
}
