package tui

import (
	"context"
	"slices"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/converge"
	"cairn/internal/verdict"
	"cairn/rpc"
)

const maxShown = 24 // maximum number of transactions on the screen if the user specifies none

// scene contains the data that the live screen shows, which is the result of one poll. Text from peers has already
// been escaped.
type scene struct {
	At               time.Time
	Network          string
	Tip              chain.Hash
	Height           uint64
	Headers          uint64  // height of the heaviest known branch
	Waiting          int     // number of transactions in the mempool
	Hashrate         uint64  // total hash rate of the queried nodes, in hashes per second
	Found            uint64  // number of blocks that the miners of the queried nodes have found
	Expected         float64 // average time in seconds until one of the queried nodes finds a block; 0 if none is mining
	NetRate          float64
	Difficulty       float64
	Spacing          time.Duration // target block interval
	Reorgs           rpc.Reorgs
	Nodes            []sceneNode // the nodes on the screen, beginning with the queried node
	Txs              []sceneTx
	Tree             forkTree
	Missing          string   // names the peers that count although they are not connected; may be empty
	Told             []string // sentences that describe the behaviour of Byzantine nodes
	rpc.FinalityInfo          // finality on the queried node; in a lab, the note covers all nodes
}

// txVerdictFacts returns the input of the verdict on each transaction, or nil if the scene is nil.
func (s *scene) txVerdictFacts() (list []verdict.Facts) {
	if s == nil {
		return nil
	}
	for _, tx := range s.Txs {
		list = append(list, tx.Facts)
	}
	return list
}

// sceneNode contains the data that the screen shows about a node.
type sceneNode struct {
	Key    string // identifies the node in sceneTx.Depths
	Name   string // display name
	Height uint64
	Tip    *chain.Hash
	Age    time.Duration // time since the node's last message; 0 if the node was queried directly
	Away   string        // why some other nodes do not receive this node's messages; "" if they all do
	Note   string
	Via    string // for a guest of a lab, the name of its only peer
}

// nodeKeyForDepths returns the key under which sceneTx.Depths has the depths of a node. A guest answers no queries, but
// has its peer's depths while both follow the same tip.
func (s *scene) nodeKeyForDepths(n *sceneNode) string {
	sameTip := func(peer sceneNode) bool { return peer.Name == n.Via && peer.Tip != nil && *peer.Tip == *n.Tip }
	if n.Via != "" && slices.ContainsFunc(s.Nodes, sameTip) {
		return n.Via
	}
	return n.Key
}

// sceneTx contains the data that the screen shows about a transaction. Depths has an element for each node that
// counts towards agreement.
type sceneTx struct {
	ID       chain.Hash
	Depths   []converge.Row
	Reason   string
	Conflict *chain.Hash
	FinalOn  []string // keys of the nodes on which the transaction is known to be final
	Facts    verdict.Facts
	Unknown  bool // whether the user has specified it, but the queried node does not know it
}

// verdict returns the verdict that the screen shows.
func (tx *sceneTx) verdict() verdict.Verdict { return verdict.Of(tx.Facts, verdict.Usual) }

// depthOnNode returns the transaction's depth on the node with the given key, and whether this depth is up to date.
func (tx *sceneTx) depthOnNode(key string) (d converge.Depth, fresh bool) {
	for _, r := range tx.Depths {
		if r.Name == key {
			return r.Depth, r.Fresh
		}
	}
	return d, true
}

func (tx *sceneTx) depthOnQueriedNode() converge.Depth {
	if len(tx.Depths) == 0 {
		return converge.Depth{}
	}
	return tx.Depths[0].Depth
}

// settled reports whether the transaction's state will probably not change any more.
func (tx *sceneTx) settled() bool {
	return tx.verdict().Outcome != verdict.NotYet || tx.depthOnQueriedNode().N == converge.Off
}

// sceneSource provides the data for the live screen. Each call of the method next polls the nodes once. next selects
// the transactions to show, and adds those that the caller requests. It is never called concurrently.
type sceneSource interface {
	next(ctx context.Context, also []chain.Hash) (*scene, error)
}

// nodeSource provides the live screen with the state of the whole network, as far as one node knows it.
type nodeSource struct {
	dial func() (*rpc.Client, error)
	// nil before the first poll and after a failed one; the next poll then connects again, because the node may use
	// another port after a restart
	node  *rpc.Client
	rules *chain.Params
	tree  treeReader
	pool  txSelection

	dismiss string // command line that dismisses missing peers
}

func (l *nodeSource) next(ctx context.Context, also []chain.Hash) (*scene, error) {
	s, err := l.dialAndFetchScene(ctx, also)
	if err != nil {
		l.node = nil
	}
	return s, err
}

func (l *nodeSource) dialAndFetchScene(ctx context.Context, also []chain.Hash) (s *scene, err error) {
	if l.node == nil {
		if l.node, err = l.dial(); err != nil {
			return nil, err
		}
		if l.rules, err = l.node.Network(ctx); err != nil {
			return nil, err
		}
		if !l.pool.named && len(l.pool.ids) == 0 {
			also = slices.Concat(recentTxs(ctx, l.node), also)
		}
	}
	tips, err := cmdutil.Call[rpc.ConvergenceInfo](ctx, l.node, "getconvergence")
	if err != nil {
		return nil, err
	}
	s = &scene{Tip: tips.ID, Height: tips.Self.Height, Nodes: sceneNodes(&tips.Agreement)}
	s.Missing = query.MissingNote(&tips.Agreement, l.dismiss)
	if err := s.fetchChainStats(ctx, l.node, l.rules); err != nil {
		return nil, err
	}
	var claimed []claim
	for _, n := range s.Nodes {
		if n.Tip != nil {
			claimed = append(claimed, claim{*n.Tip, l.node})
		}
	}
	if s.Tree, err = l.tree.fetchForkTree(ctx, l.node, claimed); err != nil {
		return nil, err
	}
	s.adoptTreeTip(0)
	s.Txs, err = l.fetchTxDepths(ctx, s, also)
	s.At = time.Now()
	return s, err
}

// maxRecent is the number of recent transactions on the screen when it opens.
const maxRecent = 5

// recentTxs returns the transactions that a node has received most recently, newest last. Nodes before version 0.2.0
// do not support this, so for them, recentTxs returns none.
func recentTxs(ctx context.Context, node *rpc.Client) (list []chain.Hash) {
	t, err := cmdutil.Call[rpc.Timeline](ctx, node, "gettimeline", "")
	if err != nil {
		return nil
	}
	for _, tx := range t.Txs[max(0, len(t.Txs)-maxRecent):] {
		list = append(list, tx.ID)
	}
	return list
}

// adoptTreeTip replaces the scene's tip with the tip of the fork tree. The two differ if a block has arrived between
// the queries. adoptTreeTip also updates the tip of the queried node, whose index is given.
func (s *scene) adoptTreeTip(node int) {
	best, ok := s.Tree.Blocks[s.Tree.Best]
	if !ok {
		return
	}
	s.Tip, s.Height = s.Tree.Best, best.Height
	s.Nodes[node].Tip, s.Nodes[node].Height = &s.Tree.Best, best.Height
}

// fetchChainStats requests the statistics that the screen shows, such as the hash rate and the difficulty.
func (s *scene) fetchChainStats(ctx context.Context, node *rpc.Client, rules *chain.Params) error {
	mining, err := cmdutil.Call[rpc.MiningInfo](ctx, node, "getmininginfo")
	if err != nil {
		return err
	}
	status, err := cmdutil.Call[rpc.Status](ctx, node, "getstatus")
	if err != nil {
		return err
	}
	s.Network, s.Spacing = rpc.Clean(rules.Name), time.Duration(rules.Spacing)*time.Second
	s.Hashrate, s.NetRate, s.Difficulty = mining.Rate, mining.NetworkRate, mining.Difficulty
	s.Found, s.Expected = mining.Mining.Found, mining.Mining.Expected
	s.Headers, s.Waiting, s.Reorgs = status.Headers, status.Pool.Count, status.Reorgs
	s.FinalityInfo = status.FinalityInfo
	return nil
}

// sceneNodes returns the nodes that count towards agreement, beginning with the queried one.
func sceneNodes(a *rpc.Agreement) (list []sceneNode) {
	names := cmdutil.NamesOf(a)
	for _, o := range cmdutil.CountedNodes(a) {
		n := sceneNode{
			Key: rpc.Clean(o.Peer), Name: names.Label(o.Peer), Height: o.Height, Tip: o.Tip,
			Age: time.Duration(o.Age), Note: rpc.Clean(o.Agent),
		}
		if !o.Connected {
			n.Away, n.Note = cmdutil.Offline, cmdutil.Offline
		}
		list = append(list, n)
	}
	list[0].Name, list[0].Age, list[0].Away = "this node", 0, ""
	return list
}

// fetchTxDepths selects the transactions to show, and requests their depths.
func (l *nodeSource) fetchTxDepths(ctx context.Context, s *scene, also []chain.Hash) (list []sceneTx, err error) {
	waiting, err := cmdutil.Call[[]chain.Hash](ctx, l.node, "getrawmempool")
	if err != nil {
		return nil, err
	}
	for _, id := range l.pool.addTxs(waiting, also) {
		tx, err := txThrough(ctx, l.node, id)
		switch {
		case err != nil && !cmdutil.IsNotFound(err):
			return nil, err
		case err != nil && l.pool.named:
			list = append(list, sceneTx{ID: id, Depths: unknownRows(s.Nodes), Unknown: true})
		case err == nil:
			list = append(list, *tx)
		}
	}
	return l.pool.replaceAndOrder(list), nil
}

// unknownRows returns the depths of a transaction that the queried node does not know. They are unknown on all nodes.
func unknownRows(nodes []sceneNode) []converge.Row {
	rows := make([]converge.Row, len(nodes))
	for i, n := range nodes {
		rows[i] = converge.Row{Name: n.Key, Fresh: true}
	}
	return rows
}

func txThrough(ctx context.Context, node *rpc.Client, id chain.Hash) (*sceneTx, error) {
	info, err := cmdutil.FetchKnowledge(ctx, node, id)
	if err != nil {
		return nil, err
	}
	tx := &sceneTx{ID: id, Depths: query.CountedRows(info.Agreement), Reason: exclusion(info), Conflict: info.Conflict, Facts: info.Facts}
	if query.IsFinal(info.Final) {
		tx.FinalOn = []string{tx.Depths[0].Name}
	}
	return tx, nil
}

// txSelection selects the transactions that the live screen shows.
type txSelection struct {
	named   bool // whether the user has specified the transactions, so that no others are added
	ids     []chain.Hash
	settled map[chain.Hash]bool
}

// addTxs adds transactions to the selection, and returns the whole selection. It first adds those that the caller
// requests, and then the unconfirmed ones. If there are too many, the oldest settled transaction is removed.
func (f *txSelection) addTxs(waiting, also []chain.Hash) []chain.Hash {
	if f.named {
		waiting = nil
	}
	for _, id := range slices.Concat(also, waiting) {
		if slices.Contains(f.ids, id) {
			continue
		}
		if len(f.ids) >= maxShown && !f.dropOldestSettled() {
			break
		}
		f.ids = append(f.ids, id)
	}
	return f.ids
}

func (f *txSelection) dropOldestSettled() bool {
	i := slices.IndexFunc(f.ids, func(id chain.Hash) bool { return f.settled[id] })
	if i < 0 {
		return false
	}
	f.ids = slices.Delete(f.ids, i, i+1)
	return true
}

// replaceAndOrder replaces the selection with txs, so that transactions that no node knows any more are removed. It
// returns txs in the order in which the screen shows them: newest first, unless the user has specified the
// transactions.
func (f *txSelection) replaceAndOrder(txs []sceneTx) []sceneTx {
	f.settled = map[chain.Hash]bool{}
	f.ids = nil
	for i := range txs {
		f.ids = append(f.ids, txs[i].ID)
		f.settled[txs[i].ID] = txs[i].settled()
	}
	if !f.named {
		slices.Reverse(txs)
	}
	return txs
}
