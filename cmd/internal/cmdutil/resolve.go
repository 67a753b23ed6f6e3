package cmdutil

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/converge/stall"
	"cairn/internal/english"
	"cairn/rpc"
	"cairn/wallet"
)

const (
	IDDigits      = 64    // number of digits in a full id
	ShownDigits   = 8     // number of digits in an id that Abbreviate has shortened
	searchedPage  = 200   // number of blocks that are requested at a time
	searchedDepth = 20000 // maximum number of blocks to search for the beginning of an id
	fewCandidates = 5     // maximum number of ids that the error for an ambiguous id lists
)

// ResolveID parses an argument that is the id of a transaction or block. The id may have been copied from a text. If
// it is abbreviated, exactly one id that the node or the wallet knows must match.
func (env *Env) ResolveID(s string) (chain.Hash, error) {
	word := Sanitize(s)
	h, err := chain.ParseHash(word)
	if err == nil {
		return h, nil
	}
	short, ok := rpc.ParseShortID(word)
	if !ok {
		return h, Usagef("%q is not an id: %w", s, err)
	}
	node, err := env.Target().Dial()
	if err != nil {
		return h, Unknown(err)
	}
	found, err := env.findShort(node, short)
	switch {
	case err != nil:
		return h, Unknown(fmt.Errorf("search for %s: %w", s, err))
	case len(found) == 0:
		return h, env.UnknownID(node, s, describeNoMatch(short))
	case len(found) > 1:
		return h, Usagef("%s is ambiguous, it may be %s: give more digits", s, someOf(strings.Fields(JoinIDs(found))))
	}
	return found[0], nil
}

func describeNoMatch(short rpc.ShortID) string {
	text := fmt.Sprintf("the node knows no transaction or block with the id %v: check the id and the network", short)
	if short.IsEnd() {
		return text
	}
	return text + ". An id that is over " + english.Number(fmt.Sprint(searchedDepth)) + " blocks deep is found only by its last digits"
}

// UnknownID returns the error for an id that a node does not know. If something may have kept it from the node, the
// error names that cause, as `cairn wait` does. Otherwise it has the given text.
func (env *Env) UnknownID(node *rpc.Client, id any, otherwise string) error {
	tip, err := Call[rpc.ConvergenceInfo](env.Context(), node, "getconvergence")
	if err != nil {
		return Unknown(errors.New(otherwise))
	}
	cause := tip.StallOfDelivery(true)
	if cause == nil || cause.Code == stall.NoPeers { // a single node is often alone on purpose
		return Unknown(errors.New(otherwise))
	}
	why := env.MessageOfNode(cause.Text, rpc.Clean(cause.NodeFlags))
	return Unknown(fmt.Errorf("the node does not know %v, which may not have reached it: %s", id, why))
}

// IsID reports whether an argument has the form of a full or an abbreviated id.
func IsID(s string) bool {
	word := Sanitize(s)
	_, err := chain.ParseHash(word)
	_, isShort := rpc.ParseShortID(word)
	return err == nil || isShort
}

// ResolveIDs calls ResolveID for each argument.
func (env *Env) ResolveIDs(args []string) (ids []chain.Hash, err error) {
	for _, arg := range args {
		id, err := env.ResolveID(arg)
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// JoinIDs formats ids as the arguments of a command.
func JoinIDs(ids []chain.Hash) string {
	words := make([]string, len(ids))
	for i, id := range ids {
		words[i] = id.String()
	}
	return strings.Join(words, " ")
}

// someOf lists up to fewCandidates ids, and says if there are others.
func someOf(found []string) string {
	return strings.Join(found[:min(len(found), fewCandidates)], " or ") + Unless(len(found) <= fewCandidates, " or another")
}

// findShort returns the full ids that match an abbreviated one, among those of the node and of the wallet. The node's
// index has only the ends of ids, so for a beginning, findShort continues with the best chain, newest blocks first.
func (env *Env) findShort(node *rpc.Client, short rpc.ShortID) ([]chain.Hash, error) {
	ctx := env.Context()
	found, err := Call[[]chain.Hash](ctx, node, "findids", short.String())
	if err != nil {
		return nil, err
	}
	note := func(id chain.Hash) {
		if short.Matches(id) && !slices.Contains(found, id) {
			found = append(found, id)
		}
	}
	for _, r := range env.journalRecords() {
		note(r.ID())
	}
	if len(found) > 0 || short.IsEnd() {
		return found, nil
	}
	height, err := Call[int](ctx, node, "getblockcount")
	for lowest := max(0, height-searchedDepth); err == nil && height >= lowest && len(found) == 0; height -= searchedPage {
		err = noteBlocks(ctx, node, max(lowest, height-searchedPage+1), height, note)
	}
	return found, err
}

// journalRecords returns the payments and rewards that the wallet's history lists even if the node has forgotten them.
// It returns none if there is no readable wallet, because most commands that accept an id need none.
func (env *Env) journalRecords() []wallet.Record {
	path, err := env.Target().WalletPath()
	if err != nil {
		return nil
	}
	w, err := wallet.Open(path)
	if err != nil {
		return nil
	}
	journal, err := w.Journal()
	if err != nil {
		return nil
	}
	return journal.Newest(0)
}

// noteBlocks requests all blocks between two heights. It calls the given function with the id of each block, and of
// each transaction in these blocks.
func noteBlocks(ctx context.Context, node *rpc.Client, from, to int, note func(chain.Hash)) error {
	ids, blocks := make([]chain.Hash, to-from+1), make([]struct {
		Txs []chain.Hash `json:"tx"`
	}, to-from+1)
	calls := make([]rpc.BatchCall, len(ids))
	for i := range ids {
		calls[i] = rpc.BatchCall{Method: "getblockhash", Params: []any{from + i}, Out: &ids[i]}
	}
	if err := CallAll(ctx, node, calls); err != nil {
		return err
	}
	for i, id := range ids {
		calls[i] = rpc.BatchCall{Method: "getblock", Params: []any{id, 1}, Out: &blocks[i]}
	}
	if err := CallAll(ctx, node, calls); err != nil {
		return err
	}
	for i, id := range ids {
		note(id)
		for _, tx := range blocks[i].Txs {
			note(tx)
		}
	}
	return nil
}

// CallAll sends several calls to the node in one batch. If any call fails, it returns the first error.
func CallAll(ctx context.Context, node *rpc.Client, calls []rpc.BatchCall) error {
	err := node.CallBatch(ctx, calls)
	for _, c := range calls {
		err = cmp.Or(err, c.Err)
	}
	return err
}
