// Package netsync implements the protocol between two nodes: the handshake, compact blocks (BIP152), block downloads
// from several peers, retries, tip claims, and the votes of validators.
//
// A Machine runs the protocol for one node. It is a synchronous state machine on top of a node.Behaviour: every call
// takes the current time as an argument and returns a list of Actions for the driver. A Machine starts no goroutines,
// reads no clock and does no I/O, so package daemon can run it in real time, and a simulator can run thousands of
// them in virtual time.
//
// The driver's contract:
//
//   - Call a Machine from one goroutine at a time. The time must never go back, and must keep advancing. Only
//     Share, Keep, Session and SilentPeers may be called while another call waits for the store.
//   - Carry out the actions of a call in order.
//   - Ask, Work and Wait result in a Step: pass it to Run. Ask.Answered and Work.Run do the expensive checks
//     (signatures, merkle roots) and may run on any goroutine.
//   - Check gossip before the call: transactions with chain.CheckTx, compact blocks with
//     chain.CheckCompactBlock. Decode votes with finality.Committee.Decode. Relay a message if its disposition is
//     node.Accept.
//   - With Config.Repeat, report a peer's receipt with Ask.Acknowledged, and the first byte of its answer with
//     Ask.Began. A lost request needs no report: the Machine notices the silence.
//   - Call Start once, and Tick about once a second.
//   - If a call returns an error, stop the node: the cause is its disk or a bug, not a peer.
//
// # Repeated requests
//
// The timer measures the first byte of a reply. It waits while other answers from the peer are arriving, and allows
// for the size of unanswered requests. A timer cannot know how large an answer is, and needless copies would congest a
// slow link.
//
// If a repeated request gets a reply and the original does not, a message was lost. For the next two minutes, the node
// then repeats a request up to three times per timeout, and gives up only after four reply timeouts.
//
// Without such proof of a loss, the node repeats only one request per peer, at growing intervals, and gives up after
// one reply timeout (node/timeouts). The silence may also come from a cut or slow link, where repeats do not help.
//
// The node has a budget of 24 repeats for each peer, or 256 while losses are proven. The budget gains one repeat every
// 2 s, and is full again as soon as a repeat helps. This budget bounds the cost of a peer that is dead, sends no
// receipts, or feigns losses.
package netsync
