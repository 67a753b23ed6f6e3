package cmdutil

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/rpc"
)

const (
	IDDigits      = 64    // number of digits in a full id
	fewestDigits  = 4     // minimum number of digits in an abbreviated id
	searchedPage  = 200   // number of blocks that are requested at a time
	searchedDepth = 20000 // maximum number of blocks to search for an abbreviated id
	fewCandidates = 5     // maximum number of ids that the error for an ambiguous id lists
)

// shortID is an abbreviated id. "…12ab" matches ids that end with 12ab. "12ab" matches ids that either begin or end
// with 12ab.
type shortID struct {
	first, last string
	either      bool // whether the digits may also be at the end of the id, because the user has not written "…"
}

// readShort parses an abbreviated id. If s has another form, ok is false.
func readShort(s string) (id shortID, ok bool) {
	s = strings.ReplaceAll(s, "...", "…")
	first, last, marked := strings.Cut(s, "…")
	digits := first + last
	ok = len(digits) >= fewestDigits && len(digits) < IDDigits && strings.Trim(digits, "0123456789abcdef") == ""
	return shortID{first, last, !marked}, ok
}

func (s shortID) matches(id string) bool {
	return strings.HasPrefix(id, s.first) && strings.HasSuffix(id, s.last) || s.either && strings.HasSuffix(id, s.first)
}

// ResolveID parses an argument that is the id of a transaction or block. The id may have been copied from a text. If
// it is abbreviated, ResolveID asks the node for the full id.
func (env *Env) ResolveID(s string) (chain.Hash, error) {
	word := strings.ToLower(Sanitize(s))
	h, err := chain.ParseHash(word)
	if err == nil {
		return h, nil
	}
	short, ok := readShort(strings.TrimPrefix(word, "0x"))
	if !ok {
		return h, Usagef("%q is not an id: %w", s, err)
	}
	node, err := env.Target().Dial()
	if err != nil {
		return h, Unknown(err)
	}
	found, err := findShort(env.Context(), node, short)
	switch {
	case err != nil:
		return h, Unknown(fmt.Errorf("search for %s: %w", s, err))
	case len(found) == 0:
		return h, Unknown(fmt.Errorf("the node has no recent transaction or block with the id %s: give all %d digits", s, IDDigits))
	case len(found) > 1:
		return h, Usagef("%s is ambiguous, it may be %s: give more digits", s, someOf(found))
	}
	return chain.ParseHash(found[0])
}

// IsID reports whether an argument has the form of a full or an abbreviated id.
func IsID(s string) bool {
	word := strings.ToLower(Sanitize(s))
	_, err := chain.ParseHash(word)
	_, isShort := readShort(strings.TrimPrefix(word, "0x"))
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

// someOf lists up to fewCandidates ids, and says how many others there are.
func someOf(found []string) string {
	more := ""
	if n := len(found) - fewCandidates; n > 0 {
		found, more = found[:fewCandidates], fmt.Sprintf(" or %d more", n)
	}
	return strings.Join(found, " or ") + more
}

// findShort returns the full ids that match an abbreviated one. It first searches the transactions and blocks that
// the node received recently. If none match, it searches the best chain, beginning with the newest blocks.
func findShort(ctx context.Context, node *rpc.Client, short shortID) ([]string, error) {
	recent, err := Call[rpc.Timeline](ctx, node, "gettimeline")
	if err != nil {
		return nil, err
	}
	waiting, err := Call[[]chain.Hash](ctx, node, "getrawmempool")
	if err != nil {
		return nil, err
	}
	var found []string
	note := func(id chain.Hash) {
		if text := id.String(); short.matches(text) && !slices.Contains(found, text) {
			found = append(found, text)
		}
	}
	for _, tx := range recent.Txs {
		note(tx.ID)
	}
	for _, b := range recent.Blocks {
		note(b.ID)
	}
	for _, id := range waiting {
		note(id)
	}
	if len(found) > 0 {
		return found, nil
	}
	height, err := Call[int](ctx, node, "getblockcount")
	for lowest := max(0, height-searchedDepth); err == nil && height >= lowest && len(found) == 0; height -= searchedPage {
		err = noteBlocks(ctx, node, max(lowest, height-searchedPage+1), height, note)
	}
	return found, err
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
