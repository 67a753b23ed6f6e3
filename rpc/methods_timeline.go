package rpc

import (
	"errors"
	"math"
	"slices"

	"cairn/chain"
	"cairn/converge"
	"cairn/node"
)

// Past is what a Node remembers about a transaction or block.
type Past struct {
	Seen *Sighting  // when the node first received the transaction or block, and from which peer; nil if the node does not remember it
	Left *StoryFate // why and when the transaction last left the mempool; nil if it did not leave, or if the node does not remember it

	Invalid bool // whether the block breaks a rule or was invalidated by the operator, or builds on such a block
}

// Timeline is the result of gettimeline. It says which node had which tip at which time. From this, a client can
// compute how many confirmations a transaction had on any node at any time. Times are in milliseconds since 1970,
// according to this node's clock.
type Timeline struct {
	Cursor string `json:"cursor"` // argument for the next call of gettimeline, which then returns only later events
	// whether the result contains everything that the node remembers, and not only the events since the cursor
	Whole  bool            `json:"whole"`
	Now    int64           `json:"now"`    // current time, milliseconds since 1970
	Nodes  []TimelineNode  `json:"nodes"`  // nodes in this result, starting with this node
	First  uint64          `json:"first"`  // number of the first element of blocks; moves refer to blocks by number
	Blocks []TimelineBlock `json:"blocks"` // blocks on any branch
	Moves  []TimelineMove  `json:"moves"`  // changes of tips, each with the time, the index in nodes and the block's number
	Txs    []TimelineTx    `json:"txs"`    // transactions that this node has received
	// Labels maps payment addresses to the names that the web page displays for them. It is only present if Whole is
	// true.
	Labels map[string]string `json:"labels,omitempty"`

	Omitted int `json:"omitted,omitempty"` // number of transactions that the parameter txs has left out
	// the newest double spends, oldest first; only with the parameter txs
	Conflicts []TimelineConflict `json:"conflicts,omitempty"`
	Traffic   *Traffic           `json:"traffic,omitempty"` // only with the parameter txs
	// transactions from before the node's start, in the best chain's latest blocks and then in the mempool; only with the
	// parameter txs, which limits them too, and if whole is true
	Earlier []TimelineTx `json:"earlier,omitempty"`
	// other transactions of blocks that a reorganisation has undone before the node's start, with the time of their first
	// block; the conditions and the limit are those of earlier
	Undone []TimelineTx `json:"undone,omitempty"`
	// how the nodes' latest tips are related to this node's, where the blocks between them may be missing
	Lineages []Lineage `json:"lineages,omitempty"`
}

// Lineage lists some blocks of one branch.
type Lineage struct {
	Blocks []BlockName `json:"blocks"` // each is an ancestor of the one before it
}

// TimelineConflict says that a transaction has lost its place in the mempool or on the best chain to another one.
type TimelineConflict struct {
	ID chain.Hash `json:"txid"` // id of the transaction
	By chain.Hash `json:"by"`   // spends the same coin as the transaction or one of its ancestors
}

// Traffic counts the payments in the mempool and on the best chain. It includes the blocks that the node has received
// since it started, and up to 500 earlier ones. If over 16,384 blocks arrive between two requests, it begins again with
// the latest 16,384.
type Traffic struct {
	Waiting    int `json:"waiting"`    // payments in the mempool
	Confirming int `json:"confirming"` // payments in blocks that are not yet 6 deep on all counted nodes
	Confirmed  int `json:"confirmed"`  // payments in the blocks below these
}

// TimelineNode is this node, a connected or vanished peer, a peer added with --peer or addnode, or another node that
// has changed its tip.
type TimelineNode struct {
	ID        string  `json:"id"`              // libp2p peer id, or the node's address if it was never reached
	Agent     string  `json:"agent,omitempty"` // the node's program and name
	Connected bool    `json:"connected"`       // whether this node is connected to it
	Counted   bool    `json:"counted"`         // whether this is one of the nodes that getconvergence counts
	Ping      Seconds `json:"ping"`            // round-trip time in seconds

	Distant  bool        `json:"distant,omitempty"`  // as in getconvergence
	Tip      *chain.Hash `json:"tip,omitempty"`      // as in getconvergence
	Height   uint64      `json:"height,omitempty"`   // as in getconvergence
	Hashrate *uint64     `json:"hashrate,omitempty"` // as in getconvergence
	Pace     uint64      `json:"pace,omitempty"`     // as in getconvergence
	MinPace  uint64      `json:"min_pace,omitempty"` // as in getconvergence

	WorkHeight *uint64 `json:"work_height,omitempty"` // as in getconvergence

	Heard bool `json:"heard,omitempty"` // whether this is another node whose claims of its tip arrive at present
}

// TimelineBlock is a block on any branch.
type TimelineBlock struct {
	ID     chain.Hash `json:"hash"`   // id of the block
	Prev   chain.Hash `json:"prev"`   // id of the parent
	Height uint64     `json:"height"` // height of the block
	Time   uint32     `json:"time"`   // timestamp in the block's header, seconds since 1970
	Seen   int64      `json:"seen"`   // when this node received the block; 0 if that was before its start
}

// TimelineMove says that a node changed its tip. The elements are the time, the index of the node in Nodes, and the
// number of the block that is the new tip, or −1 if that block is unknown.
type TimelineMove [3]int64

// TimelineTx says when this node received a transaction.
type TimelineTx struct {
	ID   chain.Hash `json:"txid"`          // id of the transaction
	Seen int64      `json:"seen"`          // when this node received it, milliseconds since 1970
	Own  bool       `json:"own,omitempty"` // whether it is from or to the wallet of the node's user; only with the parameter txs
}

// TxDepths is an element of the result of getdepths. It contains a transaction's number of confirmations on the
// branch of each given tip.
type TxDepths struct {
	ID chain.Hash `json:"txid"` // id of the transaction
	// when this node received the transaction, milliseconds since 1970; 0 if the node does not remember it
	Seen   int64        `json:"seen"`
	Blocks []chain.Hash `json:"blocks"` // blocks on any branch that contain the transaction
	// for each tip, the number of confirmations on the branch that ends there; 0 if the transaction can still enter
	// that branch, −1 if it conflicts with the branch, null if unknown
	Depths   []*int64    `json:"depths"`
	Conflict *chain.Hash `json:"conflict,omitempty"` // conflicting transaction on one of these branches
	Verdict  *Verdict    `json:"verdict,omitempty"`  // as in getconvergence; only with the parameter verdicts
}

// ReorgRecord is an element of the result of getreorgs.
type ReorgRecord struct {
	At int64 `json:"at"` // when the reorganisation happened, milliseconds since 1970
	ReorgEvent
	From     BlockName  `json:"from"`     // tip of the best chain before the reorganisation
	To       BlockName  `json:"to"`       // tip of the best chain after the reorganisation
	LostWork chain.Work `json:"lostwork"` // total work of the disconnected blocks
	WonWork  chain.Work `json:"wonwork"`  // total work of the connected blocks
}

const (
	maxDepthTxs  = 64
	maxDepthTips = 512

	// MaxTimelineTxs is the maximum of gettimeline's parameter txs.
	MaxTimelineTxs = 1 << 14
)

func timelineMethods() []method {
	return []method{
		define("gettimeline",
			"Returns when recent blocks and transactions were received, and which node followed which tip, for the last hours.", getTimeline,
			param{name: "cursor", kind: text, optional: true, doc: "cursor of the previous result, to get only later events"},
			param{
				name: "txs", kind: number, optional: true,
				doc: "return only this many of the newest transactions, and as many of the user's own, and sum up the traffic; at most 16384",
			}),
		define("getdepths", "Returns the confirmations of transactions under current or former tips.", getDepths,
			param{name: "txids", kind: idList, doc: "up to 64 ids; unknown ones are omitted from the result"},
			param{name: "tips", kind: idList, doc: "up to 512 ids of blocks"},
			param{name: "verdicts", kind: boolean, optional: true, doc: "adds the present verdict on each transaction; default false"}),
		define("getreorgs", "Returns the reorganisations that this node remembers, also from before a restart, "+
			"newest first, with the fate of each transaction. getbranch lists the blocks beyond the first 10,000.", getReorgs),
		define("getrisk", "Returns the probability that an attacker ever reverses a transaction, "+
			"by number of confirmations and the attacker's share of the hash rate.", getRisk,
			param{name: "depth", kind: number, optional: true, doc: "maximum number of confirmations; default 12, at most 200"}),
	}
}

func getTimeline(c *call) (*Timeline, error) {
	t, err := readTimeline(c)
	t.Nodes, t.Blocks, t.Moves, t.Txs = list(t.Nodes), list(t.Blocks), list(t.Moves), list(t.Txs)
	for i := range t.Nodes {
		t.Nodes[i].Agent = Clean(t.Nodes[i].Agent)
	}
	return &t, err
}

func readTimeline(c *call) (Timeline, error) {
	cursor, txs := argOr(c, 0, ""), argOr(c, 1, int64(0))
	if txs < 0 || txs > MaxTimelineTxs {
		return Timeline{}, Errorf(InvalidParameter, "txs must be between 0 and %d", MaxTimelineTxs)
	}
	if c.args[1] == nil {
		txs = AllTxs
	}
	return c.Node.Timeline(cursor, int(txs))
}

func getDepths(c *call) ([]TxDepths, error) {
	txs, tips := arg[[]chain.Hash](c, 0), arg[[]chain.Hash](c, 1)
	if len(txs) > maxDepthTxs || len(tips) > maxDepthTips {
		const format = "%d txids and %d tips, at most %d and %d are allowed"
		return nil, Errorf(InvalidParameter, format, len(txs), len(tips), maxDepthTxs, maxDepthTips)
	}
	found := []TxDepths{}
	for _, tx := range txs {
		d, err := depthsOf(c.Node, tx, tips, argOr(c, 2, false))
		if errors.Is(err, node.ErrUnknown) {
			continue
		}
		if err != nil {
			return nil, err
		}
		d.Blocks = list(d.Blocks)
		found = append(found, d)
	}
	return found, nil
}

func depthsOf(n Node, tx chain.Hash, tips []chain.Hash, withVerdict bool) (TxDepths, error) {
	d, err := n.Depths(tx, tips)
	if err != nil || !withVerdict {
		return d, err
	}
	a, err := n.TxAgreement(tx)
	d.Verdict = a.Verdict
	return d, err
}

func getReorgs(c *call) ([]ReorgRecord, error) {
	reorgs := list(c.Node.ReorgRecords())
	for i := range reorgs {
		listed := min(len(reorgs[i].Txs), MaxFates)
		reorgs[i].More += len(reorgs[i].Txs) - listed
		reorgs[i].Txs = slices.Clone(reorgs[i].Txs[:listed])
		for j := range reorgs[i].Txs {
			reorgs[i].Txs[j].Why = Clean(reorgs[i].Txs[j].Why)
		}
	}
	return reorgs, nil
}

// RiskCurve is an element of the result of getrisk. It describes the risk from an attacker with a given share of the
// hash rate.
type RiskCurve struct {
	Share float64 `json:"adversary"` // the attacker's share of the network's hash rate
	// for 0, 1, … confirmations, the probability that the attacker ever reverses the transaction, if he starts when it is
	// made
	Odds   []float64 `json:"odds"`
	Enough *int      `json:"enough"` // lowest number of confirmations at which this probability is below 0.1 %
	// lowest number of confirmations at which every attack, including mining in advance, stays below 0.1 %, if the
	// difficulty is constant and blocks arrive without delay
	Safe *int `json:"safe"`
}

// usualShares contains the attackers' shares of the hash rate for which getrisk returns a RiskCurve.
var usualShares = []float64{0.1, 0.25, 0.4}

const (
	usualRisk   = 0.001
	usualDepths = 12
	maxDepths   = 200
)

func getRisk(c *call) ([]RiskCurve, error) {
	most := argOr(c, 0, int64(usualDepths))
	if most < 0 || most > maxDepths {
		return nil, Errorf(InvalidParameter, "depth %d is not between 0 and %d", most, maxDepths)
	}
	return RiskCurves(int(most)), nil
}

// RiskCurves returns the result of getrisk. The parameter most is the highest number of confirmations in each curve.
func RiskCurves(most int) (curves []RiskCurve) {
	for _, q := range usualShares {
		curve := RiskCurve{Share: q}
		for z := range most + 1 {
			curve.Odds = append(curve.Odds, math.Min(1, converge.Reversal(q, z)))
		}
		if z, ok := converge.DepthFor(q, usualRisk); ok {
			curve.Enough = &z
		}
		if z, ok := converge.SafeDepth(q, 0, usualRisk); ok {
			curve.Safe = &z
		}
		curves = append(curves, curve)
	}
	return curves
}
