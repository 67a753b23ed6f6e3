package activitylog

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/node"
	"cairn/p2p"
)

const ann, ben, nameless = node.Peer("A"), node.Peer("B"), node.Peer("C")

var own, side = kind{isOwn: true}, kind{isOnSide: true}

// A story drives a printer in virtual time, as Log.Update does.
type story struct {
	*printer
	t       *testing.T
	out     strings.Builder
	now     time.Time
	height  uint64
	syncing bool
}

func newStory(t *testing.T) *story {
	s := &story{t: t, now: time.Unix(1_900_000_000, 0)}
	omit := func(_ []string, a slog.Attr) slog.Attr {
		if slices.Contains([]string{slog.TimeKey, slog.LevelKey, "id", "txs"}, a.Key) {
			return slog.Attr{}
		}
		return a
	}
	s.printer = newPrinter(slog.New(slog.NewTextHandler(&s.out, &slog.HandlerOptions{ReplaceAttr: omit})))
	return s
}

// pass advances the time, and prints the lines that are due.
func (s *story) pass(d time.Duration) {
	s.now = s.now.Add(d)
	s.addDueSummaries(s.now, func() bool { return s.syncing })
	s.print(map[string]string{p2p.Name(ann): "ann", p2p.Name(ben): "ben"})
}

// blocks adds n blocks like b, one after each pause.
func (s *story) blocks(n int, pause time.Duration, from node.Peer, b tally) {
	for range n {
		s.height++
		b.count, b.height = 1, s.height
		if !b.isOwn {
			b.senders = []node.Peer{from}
		}
		s.addBlock(s.now, b)
		s.pass(pause)
	}
}

func (s *story) pay(n int, pause time.Duration, from node.Peer) {
	for range n {
		s.addPayment(s.now, tally{count: 1, senders: []node.Peer{from}})
		s.pass(pause)
	}
}

// take returns the lines since its last call, without the key and the quotes of their messages.
func (s *story) take() []string {
	text := strings.NewReplacer("msg=", "", `"`, "").Replace(s.out.String())
	s.out.Reset()
	return strings.FieldsFunc(text, func(r rune) bool { return r == '\n' })
}

func (s *story) expect(want ...string) {
	s.t.Helper()
	if got := s.take(); !slices.Equal(got, want) {
		s.t.Errorf("the log has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// skipBurst drops the lines that precede the first summary.
func (s *story) skipBurst() {
	s.t.Helper()
	if got := s.take(); len(got) != burstLines {
		s.t.Errorf("the burst has %d lines: %q", len(got), got)
	}
}

func TestPrinterNamesEachSender(t *testing.T) {
	s := newStory(t)
	s.pay(1, 0, node.Self)
	s.pay(1, 0, nameless)
	s.blocks(1, 0, ann, tally{})
	s.blocks(1, 0, node.Self, tally{kind: own})
	s.blocks(1, 0, ben, tally{kind: side})
	s.blocks(1, 0, ben, tally{downloaded: 1})
	s.expect("new payment via=rpc", "new payment from="+p2p.Name(nameless), "new block height=1 from=ann", "found a block height=2",
		"block on a side branch height=3 from=ben", "new block height=4 from=ben")
}

func TestPrinterKeepsSingleLinesUpToTwoPerSecond(t *testing.T) {
	s := newStory(t)
	s.pay(200, time.Second/2, ann)
	s.expect(slices.Repeat([]string{"new payment from=ann"}, 200)...)
}

func TestPrinterSumsUpLoadEveryTenSecondsButShowsItsBlocks(t *testing.T) {
	s := newStory(t)
	s.pay(burstLines, 0, ann)
	s.skipBurst()
	s.pay(1500, 10*time.Millisecond, ann)
	s.blocks(1, 0, ann, tally{})
	s.pay(600, 10*time.Millisecond, ben)
	s.pass(3 * time.Second)
	s.pay(1, 0, ben)
	s.expect("new payments count=1000 from=ann", "new block height=1 from=ann", "new payments count=1000 senders=2",
		"new payments count=100 from=ben", "new payment from=ben")
}

func TestPrinterSumsUpBurstsOfBlocks(t *testing.T) {
	for _, c := range []struct {
		from  node.Peer
		block tally
		want  string
	}{
		{node.Self, tally{kind: own}, "found blocks count=980 height=1000"},
		{ann, tally{}, "new blocks count=980 height=1000 from=ann"},
		{ann, tally{kind: side}, "blocks on a side branch count=980 height=1000 from=ann"},
		{ann, tally{downloaded: 1}, "synced blocks count=980 height=1000 from=ann"}, // a thousand syncs of one block
	} {
		s := newStory(t)
		s.blocks(1000, 0, c.from, c.block)
		s.skipBurst()
		s.pass(3 * time.Second)
		s.expect(c.want)
	}
}

// A sync uses up none of the single lines, so the first block after it has its own.
func TestPrinterSumsUpSyncFromItsFirstBlock(t *testing.T) {
	s := newStory(t)
	s.syncing = true
	s.blocks(25_000, time.Millisecond, ann, tally{downloaded: 1})
	s.syncing = false
	s.pass(0)
	s.blocks(1, 0, ben, tally{})
	synced := func(count, height int) string {
		return fmt.Sprintf("synced blocks count=%d height=%d from=ann", count, height)
	}
	s.expect(synced(10_000, 10_000), synced(10_000, 20_000), synced(5000, 25_000), "new block height=25001 from=ben")
}

func TestPrinterPutsHeldBlocksBeforeTheirReorg(t *testing.T) {
	s := newStory(t)
	s.blocks(burstLines, 0, node.Self, tally{kind: own})
	s.skipBurst()
	s.syncing = true
	s.blocks(3, 0, ann, tally{kind: side, downloaded: 1})
	s.blocks(1, 0, ann, tally{downloaded: 1})
	s.blocks(1, 0, ann, tally{kind: side, downloaded: 1})
	s.addReorg(s.now, &node.Reorg{From: chain.State{Height: 23}, To: chain.State{Height: 24}, Fork: chain.State{Height: 20}})
	s.pass(0)
	s.expect("blocks on a side branch count=4 height=25 from=ann", "new block height=24 from=ann",
		"switched to another branch undone=3 applied=4 above=20")
}

func TestPrinterSumsUpEachKindOfBlockSeparately(t *testing.T) {
	s := newStory(t)
	round := func(worker string) {
		s.blocks(1, 0, node.Self, tally{kind: own, worker: "rig"})
		s.blocks(1, 0, node.Self, tally{kind: kind{isOwn: true, isOnSide: true}, worker: worker})
		s.blocks(1, 0, ann, tally{kind: side})
		s.blocks(1, 0, ben, tally{})
	}
	for range burstLines {
		round("rig")
	}
	s.take()
	round("rig")
	round("other")
	round("rig")
	s.pass(3 * time.Second)
	s.expect("found blocks count=3 height=89 worker=rig", "found stale blocks count=3 height=90",
		"blocks on a side branch count=3 height=91 from=ann", "new blocks count=3 height=92 from=ben")
}
