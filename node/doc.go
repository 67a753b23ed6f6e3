// Package node is the consensus state machine of a node: header tree, fork choice (best chain, reorgs), orphan
// blocks, mempool admission, block templates, and answers to peers.
//
// A driver calls the methods of a Node, which return an Outcome, and provides a small Store. A Node starts no
// goroutines, reads no clock and logs nothing.
//
// # Types
//
// A Node consists of four types, and each file is named after its type. Read the blockchain first: its files explain
// how a fork resolves, and need none of the others. Those of the fetcher explain how a node catches up.
//
//	blockchain  the tree of blocks, the fork choice, reorgs and finality; only it moves the tip, and it knows no peers
//	payments    the mempool, and the transactions that wait outside it; the blockchain updates it when the tip moves
//	fetcher     the peers, and which of them to ask for the headers, bodies and transactions that the node lacks
//	Node        accepts messages, passes them to the other three, and answers requests; has all exported methods
//
// # Drivers
//
// Package netsync is a driver for real and simulated networks, which meets most of the requirements of a Node. Other
// drivers must do the following:
//
//   - Call all methods from one goroutine, and pass a time that increases with every call. Only Template gets the
//     time of the wall clock. If that clock was set back, pass the difference to ClockBehind. Time 0 means "never",
//     so start at the genesis time or later.
//   - Check data before passing it to the node: transactions with chain.CheckTx or CheckTxs, headers with
//     chain.CheckHeader, and bodies with chain.ReadBody, CheckNamed and CheckBody. If a body is invalid although its
//     merkle root is right, call Broken.
//   - Whenever a peer connects, request its hello and pass it to Hello. If the peer does not receive this node's
//     gossip until later, repeat this as soon as it does. Call Chose if this node dialled the peer, and Left when
//     the peer has disconnected.
//   - When a compact block arrives, call Foresee with its header. Expand the block from the mempool, fetch the
//     missing transactions, and check the result with chain.CheckAnnouncement. Only then call Announced, because
//     nodes relay a block before they can serve its transactions.
//   - Publish OurTip every ten seconds, and after every change of the tip. Publish the block's announcement first.
//   - If the disposition of a message is Accept, relay the message. Also publish what Outcome.Announce and
//     Outcome.Relay contain. Call Missed if transactions from a peer were dropped unread.
//   - Send the requests in Outcome.Ask, and pass the answers to Headers, Block, Filled or Pool. If the answer
//     contains transactions from a mempool, pass each one to Tx. If no peer answers, or an answer is incomplete,
//     call Failed.
//   - Answer requests from peers with the result of Answer. Add the data named in its fields Way and Load by calling
//     Follow and Fill. Send OurHello along with every request for a hello.
//   - If Outcome.Moved is set, wake the watchers, which call Since, and give the miner a new template.
//   - Call Tick about once a second, or at the time that Due returns.
//   - If a method returns an error, stop the node: the fault is in its disk or its logic, not with a peer. Do
//     the same if Err returns one. Check that before using the result of a call, because most queries cannot return
//     a failed read of the store.
//
// A node resolves forks of any length. It needs bounded memory for that only if its Store is an Isolator. Of the header
// tree, it keeps in memory the tip, the newest 2,016 heights, and the newest header of each side branch.
//
// # Terms
//
//	long branch  a peer's branch whose headers are downloaded in two passes; Node.Rivals returns these
//	long reorg   a reorganisation in several commits
//	stride       one commit of a long reorg
//	route        the way from one tip down to the fork, and up to another
//	skip         a cached jump across many blocks of a side branch
//	condemned    a block that breaks a rule, or builds on such a block
//	invalidated  a block that the operator has excluded
//	fate         why a payment left the mempool, or what became of it in a reorganisation
//	own          a payment that the node saves and resends until it or its rival is deep enough
//	kept         an own payment outside both the mempool and the best chain
//	held         a payment that is not in the mempool, but may enter it later
//	adopted      marked as own by its id, so that it is kept if its block is disconnected
//	rescued      made own by a long reorg, which cannot tell who submitted it
//
// # Parts
//
// Read this package first, and then:
//
//	mempool                unconfirmed payments, ordered by fee rate
//	timeouts               how long real and simulated nodes wait for a peer
//	finality               optional: validators vote on blocks to make them final (Streamlet); evidence against
//	                       traitors
//	finality/validatorkey  reads and writes the file with a validator's key
package node
