package daemon

import (
	"encoding/json"
	"fmt"
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/rpc"
)

// The store contains records of recent reorganisations, so that the node can still report them after a restart, along
// with the fate of their transactions. Each record is encoded as JSON and divided into pieces. There is a fixed
// number of slots for records, and new records replace the oldest.
const (
	keyReorg  = "daemon/reorg/%d/%d" // store key of a piece; the first number is that of the slot, and the second one that of the piece
	maxReorgs = 128
	maxUndone = 20_000  // maximum number of undone transactions in all records together, unless the newest record alone contains more
	maxPiece  = 1 << 19 // maximum size of a piece in bytes
)

// reorgLog contains the node's recent reorganisations, including those before the last restart. It is owned by the
// event loop. publishEvents writes new records to disk before it publishes the events.
type reorgLog struct {
	list []reorgRecord // the recorded reorganisations, oldest first
	next int           // number of the next record
}

// reorgRecord is the stored record of a reorganisation.
type reorgRecord struct {
	Number int             `json:"number"`
	Reorg  rpc.ReorgRecord `json:"reorg"`
}

func (t reorgRecord) pieceKey(piece int) string {
	return fmt.Sprintf(keyReorg, t.Number%maxReorgs, piece)
}

// load reads the records from disk. It deletes records that a crash has left incomplete.
func (s *reorgLog) load(from Store) error {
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
		s.list = append(s.list, t)
		s.next = max(s.next, t.Number+1)
	}
	slices.SortFunc(s.list, func(a, b reorgRecord) int { return a.Number - b.Number })
	return nil
}

// addNew adds records for new reorganisations. If there are too many records, it removes the oldest. It returns the
// records that must be deleted from disk, and those that must be written.
func (s *reorgLog) addNew(lived []node.Reorg) (gone, fresh []reorgRecord) {
	s.list = append(s.list, s.preview(lived)...)
	s.next += len(lived)
	undone := 0
	for _, t := range s.list {
		undone += len(t.Reorg.Txs)
	}
	for len(s.list) > maxReorgs || undone > maxUndone && len(s.list) > 1 {
		undone -= len(s.list[0].Reorg.Txs)
		gone, s.list = append(gone, s.list[0]), slices.Clone(s.list[1:])
	}
	return gone, slices.Clone(s.list[max(0, len(s.list)-len(lived)):])
}

// preview returns the records that addNew will create for the given reorganisations.
func (s *reorgLog) preview(lived []node.Reorg) (list []reorgRecord) {
	for i, r := range lived {
		list = append(list, reorgRecord{s.next + i, recordOf(r)})
	}
	return list
}

// writeReorgs deletes old records from disk, and then writes new ones.
func (d *Daemon) writeReorgs(gone, fresh []reorgRecord) {
	for _, t := range gone {
		if err := t.deletePieces(d.cfg.Store); err != nil {
			d.log.Warn("an old reorganisation was not deleted from disk", "err", err)
		}
	}
	for _, t := range fresh {
		if err := t.write(d.cfg.Store); err != nil {
			d.log.Warn("a reorganisation was not written to disk", "err", err)
		}
	}
}

// read returns the encoded record from disk, and the number of pieces it consists of.
func (t reorgRecord) read(from Store) (raw []byte, pieces int, err error) {
	for {
		part, ok, err := from.Get(t.pieceKey(pieces))
		if err != nil || !ok {
			return raw, pieces, err
		}
		raw = append(raw, part...)
		pieces++
	}
}

func (t reorgRecord) write(to Store) error {
	raw, err := json.Marshal(t)
	if err != nil {
		return err
	}
	pieces := 0
	for part := range slices.Chunk(raw, maxPiece) {
		if err := to.Put(t.pieceKey(pieces), part); err != nil {
			return err
		}
		pieces++
	}
	return nil
}

// deletePieces deletes the pieces of a record from disk, beginning with the last. If a crash interrupts it, the
// remaining pieces are still numbered consecutively, so load can find and delete them.
func (t reorgRecord) deletePieces(in Store) error {
	_, pieces, err := t.read(in)
	for ; err == nil && pieces > 0; pieces-- {
		err = in.Put(t.pieceKey(pieces-1), nil)
	}
	return err
}

// reorgRecords returns the recorded reorganisations, oldest first. It includes those for which no event has been
// published yet.
func (d *Daemon) reorgRecords() (list []rpc.ReorgRecord, err error) {
	err = d.loop.callReadOnly(d.life, func(chain.Time) {
		for _, t := range d.reorgs.list {
			list = append(list, t.Reorg)
		}
		untold, _ := d.loop.node.Reorgs(d.events.reorgs)
		for _, r := range untold {
			list = append(list, recordOf(r))
		}
	})
	return list, err
}

// recordOf returns the record of a reorganisation. Unlike the event, it lists all undone transactions whose
// fate the node knows.
func recordOf(r node.Reorg) rpc.ReorgRecord {
	e := reorgOf(r)
	e.Txs, e.More = fatesOf(r.Fates), r.OmittedFates
	return rpc.ReorgRecord{
		At: int64(r.Time), ReorgEvent: e,
		From: rpc.BlockName{ID: r.From.ID, Height: r.From.Height}, To: rpc.BlockName{ID: r.To.ID, Height: r.To.Height},
		LostWork: r.From.Work.Minus(r.Fork.Work), WonWork: r.To.Work.Minus(r.Fork.Work),
	}
}
