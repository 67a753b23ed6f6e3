package p2p

import (
	"context"
	"fmt"
	"sync"
	"time"

	"cairn/chain"
)

// Progress says how far a peer has got with a request. In version 2 of the protocol, its value is sent as one byte
// before the answer.
type Progress byte

// A node cannot tell a lost request from a peer that is busy. So a peer that cannot answer at once first sends a
// receipt, and the node repeats only those requests to which it has heard nothing.
const (
	Received  Progress = iota // the peer has received the request, and will answer later
	Answering                 // the answer has begun to arrive
)

// receiptAfter is how long we work on an answer before we send a receipt.
const receiptAfter = 25 * time.Millisecond

// awaitAnswer blocks until the answer to our request begins, and reports the peer's progress. A receipt does not
// extend the deadline.
func (w wire) awaitAnswer(ctx context.Context, report func(Progress)) error {
	deadline := w.deadlineFor(0)
	if err := w.stream.SetReadDeadline(deadline); err != nil {
		return err
	}
	p, err := w.readProgress()
	if err == nil && p == Received {
		if !w.lost() {
			report(Received)
		}
		p, err = w.readProgress()
	}
	switch {
	case err != nil:
		return frameError(err)
	case p != Answering:
		return fmt.Errorf("%w: the byte %d where an answer must begin", errGarbage, p)
	case w.lost():
		return silence(ctx, deadline)
	}
	report(Answering)
	return nil
}

func (w wire) readProgress() (Progress, error) {
	if !w.receipts {
		_, err := w.in.Peek(1)
		return Answering, err
	}
	b, err := w.in.ReadByte()
	return Progress(b), err
}

// scheduleReceipt sends a receipt after receiptAfter, unless the returned function is called first. Once that function
// has returned, the stream is free for the answer.
func (w wire) scheduleReceipt() (stop func()) {
	if !w.receipts {
		return func() {}
	}
	sent := make(chan struct{})
	timer := time.AfterFunc(receiptAfter, func() {
		defer close(sent)
		if w.stream.SetWriteDeadline(w.deadlineFor(1)) == nil {
			_, _ = w.stream.Write([]byte{byte(Received)}) // if the stream is broken, sending the answer fails too
		}
	})
	return sync.OnceFunc(func() {
		if !timer.Stop() {
			<-sent
		}
	})
}

// sendAnswer sends an answer. Its payload is that of f, followed by the blocks.
func (w wire) sendAnswer(f frame, blocks ...chain.RawBlock) error {
	head := f.withLengthPrefix(bytesOf(blocks))
	if w.receipts {
		head = f[len(f)-len(head)-1:]
		head[0] = byte(Answering)
	}
	return w.writeHeadAndBlocks(head, blocks)
}

// requestContext returns a context that ends at the deadline of the exchange. In version 2, it also ends when the peer
// closes or resets the stream, which it keeps open for as long as it wants the answer. The request must have been read.
func (w wire) requestContext(parent context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithDeadlineCause(parent, w.end, ErrSlow)
	if !w.receipts || w.stream.SetReadDeadline(w.end) != nil {
		return ctx, cancel
	}
	var reading sync.WaitGroup
	reading.Go(func() {
		_, _ = w.in.Peek(1)
		cancel()
	})
	return ctx, func() {
		_ = w.stream.SetReadDeadline(time.Now()) // interrupts the read
		reading.Wait()
	}
}
