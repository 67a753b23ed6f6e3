package rpc

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"cairn/chain"
	"cairn/converge"
	"cairn/converge/verdict"
	"cairn/internal/nodename"
	"cairn/rpc/deposit"
)

// Limits of getdeposits.
const (
	maxDepositAddresses = 10_000
	maxDeposits         = 1000
)

func depositMethods() []method {
	watched := addresses
	watched.read = reader(readWatched)
	return []method{
		onChain("getdeposits", "Returns the changes to the confirmed payments to some addresses since an earlier call. "+
			"To credit each output exactly once, apply removed, then added, and store the cursor in the same transaction. "+
			"A cursor survives reorganisations and restarts, and is valid on every node that has its block.", getDeposits,
			param{
				name: "addresses", kind: watched,
				doc: "at most 10000; add an address before it is first paid, and keep it while its deposits may be taken back",
			},
			param{name: "cursor", kind: text, optional: true, doc: "cursor of the previous result; default empty, the beginning of the chain"},
			param{name: "confirmations", kind: number, optional: true, doc: "confirmations that a deposit needs on all nodes; default 6"},
			param{name: "limit", kind: number, optional: true, doc: "maximum number of deposits in the result; default and maximum 1000"}),
	}
}

// Deposits is the result of getdeposits.
type Deposits struct {
	Removed []Deposit `json:"removed"` // deposits of earlier results whose block has left the best chain, newest first
	Added   []Deposit `json:"added"`   // newly confirmed deposits, oldest first; may include removed ones, in another block
	Cursor  string    `json:"cursor"`  // argument for the next call, 82 characters; it can change although both lists are empty
	More    bool      `json:"more"`    // whether there is another page, so that the next call should follow at once
	// why the node holds back further blocks, and any deposits in them, although they have the confirmations on this node
	Held  string `json:"held,omitempty"`
	Stall *Stall `json:"stall,omitempty"` // with held, the cause and the commands that remove it
	// whether the confirmations of this node alone have decided the additions, because it counts no other node
	Alone bool `json:"alone,omitempty"`
}

// Deposit is an output that pays one of the addresses of getdeposits.
type Deposit struct {
	Tx       chain.Hash `json:"txid"`      // id of the transaction; together with vout, it identifies the deposit
	Index    uint32     `json:"vout"`      // index of the output in the transaction
	Address  string     `json:"address"`   // address that it pays
	Amount   Amount     `json:"amount"`    // value in CRN
	Coinbase bool       `json:"coinbase"`  // whether it is a mining reward, which can be spent only once it is mature
	Block    chain.Hash `json:"blockhash"` // id of the block that contains it
	Height   uint64     `json:"height"`    // height of that block
}

// readWatched parses a list of addresses or, for command lines, a single one.
func readWatched(p *chain.Params, name string, raw json.RawMessage) ([]chain.Address, error) {
	if typeOf(raw) == "string" {
		a, err := readAddress(p, name, raw)
		return []chain.Address{a}, err
	}
	if n := bytes.Count(raw, []byte(",")) + 1; n > maxDepositAddresses {
		return nil, Errorf(InvalidParameter,
			"%d addresses are too many: divide them into groups of at most %d, each with its own cursor", n, maxDepositAddresses)
	}
	return listOf(readAddress)(p, name, raw)
}

func getDeposits(c *call, v *view) (*Deposits, error) {
	depth, limit := argOr(c, 2, int64(verdict.UsualDepth)), argOr(c, 3, int64(maxDeposits))
	if depth < 1 {
		return nil, Errorf(InvalidParameter, "confirmations must be at least 1: getaddresshistory lists waiting payments")
	}
	if limit < 1 || limit > maxDeposits {
		return nil, Errorf(InvalidParameter, "limit must be between 1 and %d", maxDeposits)
	}
	from, err := deposit.ParseCursor(argOr(c, 1, ""), c.Params.GenesisID())
	if err != nil {
		return nil, Errorf(UnknownCursor, `%v: pass the cursor of the previous result unchanged, or "" for the beginning`, err)
	}
	judge := &blockJudge{node: c.Node, goal: verdict.Goal{Depth: depth, Who: converge.All}}
	page, err := deposit.Since(v.Snapshot, from, deposit.Query{
		Addresses: arg[[]chain.Address](c, 0), Depth: uint64(depth), Limit: int(limit), Confirmed: judge.isConfirmed,
	})
	if errors.Is(err, deposit.ErrUnknownBlock) {
		return nil, Errorf(UnknownCursor, "%v, %v: try again once it has caught up, or ask the node that returned the cursor. "+
			"If that block is gone, list all deposits from an empty cursor, and replace your ledger with them", err, from.Block)
	}
	if err != nil {
		return nil, err
	}
	result := &Deposits{
		Removed: depositsOf(c.Params, page.Removed), Added: depositsOf(c.Params, page.Added), Cursor: page.Cursor.String(), More: page.More,
	}
	result.Alone = judge.alone && len(result.Added) > 0
	if held := judge.held; held != nil {
		held.Conditions, err = c.Node.Conditions(held.ID)
		result.Held, result.Stall = judge.why, c.selectThisNode(held.StallOfWait(judge.goal, false))
	}
	return result, err
}

func depositsOf(p *chain.Params, found []deposit.Deposit) []Deposit {
	all := make([]Deposit, len(found))
	for i, d := range found {
		all[i] = Deposit{d.Tx, d.Index, p.FormatAddress(d.Owner), Amount(d.Value), d.Coinbase, d.Block, d.Height}
	}
	return all
}

// blockJudge gives the verdicts for one call of getdeposits.
type blockJudge struct {
	node Node
	goal verdict.Goal
	held *ConvergenceInfo // the last block that was not confirmed; nil if there was none
	why  string           // the reason for that verdict

	alone bool // whether a block was confirmed on a single node
}

func (j *blockJudge) isConfirmed(block chain.Hash) (bool, error) {
	info, err := agreement(block, KindBlock, j.node.BlockAgreement)
	if err != nil {
		return false, err
	}
	names := info.names()
	v := verdict.Of(info.Facts(func(peer string) string { return cmp.Or(names[peer], nodename.ShortID(peer)) }), j.goal)
	j.alone = j.alone || v.Alone
	if !v.Met {
		count := fmt.Sprintf("the next block has depth %d on only %d of %d nodes", j.goal.Depth, v.Count.Have, v.Count.Need)
		j.held, j.why = info, Clean(cmp.Or(v.Remark(), count))
	}
	return v.Met, nil
}

// names returns the names of the nodes that have a unique one, by id.
func (a *Agreement) names() map[string]string {
	agents := map[string]string{a.Self.Peer: a.Self.Agent}
	for _, o := range a.Peers {
		agents[o.Peer] = o.Agent
	}
	return nodename.Unique(agents)
}
