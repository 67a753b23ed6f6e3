package netsync

import (
	"errors"

	"cairn/chain"
	"cairn/node"
)

// An Action is an instruction or a report for the driver of a Machine. Its concrete types are below.
type Action interface{ action() }

// A Step continues the Machine's work after an Ask, a Work or a Wait has ended. Pass it to Machine.Run. The zero Step
// does nothing.
type Step struct{ do func(now chain.Time) }

// Ask asks the driver to send a request to a peer, and to pass the result to Answered.
type Ask struct {
	To      node.Peer
	Request node.Request
	Limit   chain.Time // time in milliseconds to wait for the answer; 0 means the driver's default

	// Original is the first copy of the request if this Ask repeats it, and otherwise nil. See Config.Repeat.
	Original *Ask

	read     func(c Checker, got node.Answer, err error) Step
	replied  func(now chain.Time, answer bool) // nil unless requests are repeated
	exchange *exchange                         // nil unless requests are repeated
}

// Acknowledged reports a receipt: the peer has received the request, but needs time to answer. It can run on any
// goroutine. Pass the returned Step to Machine.Run.
func (a *Ask) Acknowledged() Step { return a.replyStep(false) }

// Began reports that the first byte of the answer has arrived. If the whole answer arrives at once, the driver need
// only call Answered. It can run on any goroutine. Pass the returned Step to Machine.Run.
func (a *Ask) Began() Step { return a.replyStep(true) }

func (a *Ask) replyStep(answer bool) Step {
	if a.replied == nil {
		return Step{}
	}
	return Step{func(now chain.Time) { a.replied(now, answer) }}
}

// Answered reads and checks an answer, or handles the error if the request failed. It does not access the Machine, so
// it can run on any goroutine. Pass the returned Step to Machine.Run.
func (a *Ask) Answered(c Checker, got node.Answer, err error) Step { return a.read(c, got, err) }

// Cancel means that the answer to a request is no longer needed. The driver may abort the request, but it must still
// call Answered.
type Cancel struct{ Ask *Ask }

// Work consists of checks that take too long to run on the Machine's goroutine.
type Work struct{ do func(c Checker) Step }

// Run runs the checks. It may be called from any goroutine. Pass the returned Step to Machine.Run.
func (w Work) Run(c Checker) Step { return w.do(c) }

// Wait asks the driver to run a Step later.
type Wait struct {
	For  chain.Time // delay in milliseconds
	Then Step
}

// Judged passes the disposition of a gossip message to the driver.
type Judged struct {
	Message *Message
	Outcome node.Outcome
}

// Reply asks the driver to answer a request that was passed to Machine.Share, with transactions of a block.
type Reply struct {
	Send func([]*chain.Tx)
	Txs  []*chain.Tx
}

// PublishBlock asks the driver to publish a block as a compact block.
type PublishBlock struct {
	Announcement chain.CheckedAnnouncement
	PoolSize     int // number of transactions in our mempool plus those in the block; the length of the short ids depends on it
}

// CompactBlock builds the compact block. It hashes all transaction ids, so call it outside the Machine's goroutine.
func (p PublishBlock) CompactBlock() *chain.CompactBlock {
	return p.Announcement.Announcement().Brief(p.PoolSize)
}

// PublishTx asks the driver to publish a transaction.
type PublishTx struct{ Tx *chain.Tx }

// PublishTip asks the driver to publish a claim about our tip.
type PublishTip struct {
	Claim node.TipClaim
	Reach Reach // always AllNow, unless Config.LimitReach is set
}

// Reach says which nodes need a tip claim, and when.
type Reach uint8

const (
	AllNow    Reach = iota // all nodes need it at once
	AllSoon                // peers need it at once, and other nodes within a few seconds
	PeersOnly              // peers need it at once, and must not relay it
)

// PublishRaw asks the driver to publish a message from a Byzantine player, without any checks.
type PublishRaw struct{ Message node.Message }

// Penalise asks the driver to record that a peer violated the protocol, which no honest node does.
type Penalise struct {
	Peer node.Peer
	Why  error
}

// Disconnect asks the driver to disconnect a peer that belongs to another network.
type Disconnect struct {
	Peer node.Peer
	Why  error
}

// Reconnect asks the driver to close its connections to a peer and to open a new one, because no gossip arrives from
// it.
type Reconnect struct{ Peer node.Peer }

// Moved is returned when the best chain has changed. The driver must notify watchers, and give the miner a new block
// template.
type Moved struct{}

// Fees is returned when the mempool has changed enough to make a new block template worthwhile.
type Fees struct{}

// Received lists blocks that a peer sent in an answer and that the player did not reject.
type Received struct {
	From   node.Peer
	Blocks []chain.CheckedBlock
}

// Note describes a failure that the driver should log, but that is not a peer's fault.
type Note struct {
	What string
	Peer node.Peer
	Why  error
}

func (*Ask) action()         {}
func (Cancel) action()       {}
func (Work) action()         {}
func (Wait) action()         {}
func (Judged) action()       {}
func (Reply) action()        {}
func (PublishBlock) action() {}
func (PublishTx) action()    {}
func (PublishTip) action()   {}
func (PublishRaw) action()   {}
func (Penalise) action()     {}
func (Disconnect) action()   {}
func (Reconnect) action()    {}
func (Moved) action()        {}
func (Fees) action()         {}
func (Received) action()     {}
func (Note) action()         {}

// ErrGone means that a peer disconnected or did not answer in time. The driver must wrap it in the error that it
// passes to Ask.Answered. If the request was for a part of a block, the Machine then requests no further parts from
// that peer.
var ErrGone = errors.New("the peer is gone or too slow")

// ProtocolError is the error that the driver passes to Ask.Answered if an answer is not encoded as the protocol
// requires.
type ProtocolError struct{ Err error }

func (e *ProtocolError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e *ProtocolError) Unwrap() error { return e.Err }

var (
	errShort   = errors.New("the answer is incomplete")
	errUnasked = errors.New("the answer contains unrequested data")
)
