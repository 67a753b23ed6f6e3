package p2p

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/multiformats/go-varint"

	"cairn/chain"
	"cairn/node"
)

const (
	hashBytes  = 32
	countBytes = 9
)

// maxAnswer returns the maximum length of the answer to q, in bytes.
func maxAnswer(q node.Request, maxBlock int) int {
	switch q.Want {
	case node.WantHello:
		return maxHello
	case node.WantHeaders:
		return countBytes + node.MaxHeaders*chain.HeaderSize
	case node.WantBodies:
		return countBytes + min(len(q.IDs)*maxBlock, node.MaxBodyBytes+maxBlock)
	case node.WantTxs, node.WantAnnouncement:
		return countBytes + maxBlock
	case node.WantPool:
		return countBytes + node.MaxPoolIDs*hashBytes
	case node.WantPoolTxs:
		return countBytes + maxPoolTxs + maxBlock
	case node.WantVotes:
		return maxVotes
	}
	return 0
}

// largestAnswer returns the maximum length of any answer, in bytes.
func largestAnswer(maxBlock int) int {
	return countBytes + max(node.MaxBodyBytes, maxPoolTxs) + maxBlock
}

// errGarbage is wrapped by errors about data that no honest peer sends.
var errGarbage = errors.New("breaks the protocol")

// wire sends and receives one frame over a stream. A frame is the length of its payload, as an unsigned varint
// (multiformats), followed by the payload.
type wire struct {
	stream   network.Stream
	in       *bufio.Reader // reads from stream
	pace     Pace
	end      time.Time   // deadline for the whole exchange of request and answer
	receipts bool        // whether the stream uses version 2 of the protocol
	lost     func() bool // decides whether a message that has arrived is dropped; see Network.Lose
}

// deadlineFor returns the deadline for sending or receiving n more bytes.
func (w wire) deadlineFor(n int) time.Time {
	t := time.Now().Add(w.pace.First + time.Duration(n)*time.Second/time.Duration(w.pace.Rate))
	if t.After(w.end) {
		return w.end
	}
	return t
}

// frame is a payload with free space in front for its length, so that a large payload does not have to be copied. No
// length needs all of that space, so a Progress fits in front of it.
type frame []byte

// newFrame returns an empty frame, to which the caller appends a payload.
func newFrame() []byte { return make([]byte, varint.MaxLenUvarint63) }

func (f frame) payload() []byte { return f[varint.MaxLenUvarint63:] }

// withLengthPrefix returns the encoded length followed by the payload. The caller sends the rest of the payload
// separately. The parameter behind is the size of this rest, which the encoded length includes.
func (f frame) withLengthPrefix(behind int) []byte {
	length := varint.ToUvarint(uint64(len(f.payload()) + behind))
	from := varint.MaxLenUvarint63 - len(length)
	copy(f[from:], length)
	return f[from:]
}

func (w wire) send(f frame) error { return w.writeHeadAndBlocks(f.withLengthPrefix(0), nil) }

// writeHeadAndBlocks sends the beginning of a frame, and then the blocks with which it ends.
func (w wire) writeHeadAndBlocks(head []byte, blocks []chain.RawBlock) error {
	if err := w.stream.SetWriteDeadline(w.deadlineFor(len(head) + bytesOf(blocks))); err != nil {
		return err
	}
	if _, err := w.stream.Write(head); err != nil {
		return timeoutError(err)
	}
	for _, b := range blocks {
		if _, err := w.stream.Write(b); err != nil {
			return timeoutError(err)
		}
	}
	return nil
}

func bytesOf(blocks []chain.RawBlock) (sum int) {
	for _, b := range blocks {
		sum += len(b)
	}
	return sum
}

// receiveFrame reads one frame with a payload of at most limit bytes. Before it allocates memory for the payload, it
// passes the size to the function room, which may block until there is enough memory. room may be nil. receiveFrame
// also reserves the memory with libp2p's resource manager until the stream ends. If the payload is interrupted, it
// returns the part that has arrived along with the error.
func (w wire) receiveFrame(limit int, room func(size int) error) ([]byte, error) {
	if err := w.stream.SetReadDeadline(w.deadlineFor(0)); err != nil {
		return nil, err
	}
	size, err := readSize(w.in)
	if err != nil {
		return nil, err
	}
	if size > uint64(limit) {
		return nil, fmt.Errorf("%w: a frame of %d bytes where %d are allowed", errGarbage, size, limit)
	}
	if room != nil {
		if err := room(int(size)); err != nil {
			return nil, err
		}
	}
	if err := w.stream.Scope().ReserveMemory(int(size), network.ReservationPriorityHigh); err != nil {
		return nil, err
	}
	if err := w.stream.SetReadDeadline(w.deadlineFor(int(size))); err != nil {
		return nil, err
	}
	payload := make([]byte, size)
	arrived, err := io.ReadFull(w.in, payload)
	return payload[:arrived], frameError(err)
}

func readSize(r io.ByteReader) (uint64, error) {
	size, err := varint.ReadUvarint(r)
	if errors.Is(err, varint.ErrOverflow) || errors.Is(err, varint.ErrNotMinimal) {
		return 0, fmt.Errorf("%w: frame length: %w", errGarbage, err)
	}
	return size, frameError(err)
}

// frameError classifies an error that occurred while a frame was read. The result wraps errGarbage if the sender
// ended the frame too early, and ErrSlow if a deadline passed.
func frameError(err error) error {
	if errors.Is(err, network.ErrReset) { // the stream was reset or the connection closed, which does not violate the protocol
		return timeoutError(err)
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("%w: the frame is truncated", errGarbage)
	}
	return timeoutError(err)
}

// ErrSlow is wrapped by the errors returned when a peer misses a deadline.
var ErrSlow = errors.New("the peer is too slow")

func timeoutError(err error) error {
	if late, ok := errors.AsType[net.Error](err); ok && late.Timeout() {
		return fmt.Errorf("%w: %w", ErrSlow, err)
	}
	return err
}
