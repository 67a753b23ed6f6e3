package stratum

import (
	"time"

	"cairn/miner/pause"
)

// maxFoundBlocks is the capacity of the queue of found blocks. If the queue is full, a session that finds a block
// waits.
const maxFoundBlocks = 64

// foundBlock is a share that meets the block target.
type foundBlock struct {
	name   string
	job    *job
	extra1 [sizeOfExtra1]byte
	share  share
}

// queueBlock passes a found block to submitBlocks, so that the session can continue to read. The miner may send more
// shares before it gets its first job on the new tip, and these must not count as stale.
func (s *Server) queueBlock(f foundBlock) {
	select {
	case s.foundBlocks <- f:
	case <-s.life.Done():
	}
}

// submitBlocks submits found blocks to the node, one at a time.
func (s *Server) submitBlocks() {
	for {
		select {
		case f := <-s.foundBlocks:
			s.submitBlock(f)
		case <-s.life.Done():
			return
		}
	}
}

// submitBlock submits a found block to the node. If its parent is no longer the tip, it counts the block as lost
// instead, because the block could only begin a side branch.
func (s *Server) submitBlock(f foundBlock) {
	w := f.job.work
	if !s.buildsOnTip(w) {
		s.workers.updateStats(f.name, time.Now(), func(r *workerRecord) { r.Lost++ })
		return
	}
	b, err := f.job.assembleBlock(f.extra1, f.share)
	if err == nil {
		err = s.cfg.Chain.Submit(s.life, b, f.name)
	}
	if err != nil {
		s.workers.updateStats(f.name, time.Now(), func(r *workerRecord) { r.Lost++ })
		if pause.In(err) == nil {
			s.log.Warn("a miner's block was rejected", "worker", f.name, "height", w.block.Coinbase.Height, "why", err)
		}
		return
	}
	s.workers.updateStats(f.name, time.Now(), func(r *workerRecord) { r.Blocks++ })
}

// buildsOnTip reports whether the parent of w is the tip. Stale work can still have that parent: the tip may have moved
// just before the template was created, or it may have left and returned.
func (s *Server) buildsOnTip(w *work) bool {
	parent := w.block.Header.Prev
	if latest := s.work.Load(); latest != nil && !latest.stale() {
		return latest.block.Header.Prev == parent
	}
	b, err := s.cfg.Chain.Template(s.life)
	return err == nil && b.Header.Prev == parent
}
