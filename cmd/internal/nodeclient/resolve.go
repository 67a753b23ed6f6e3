package nodeclient

import (
	"errors"
	"fmt"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/stall"
	"cairn/internal/english"
	"cairn/rpc"
)

const (
	IDDigits      = 64 // number of digits in a full id
	ShownDigits   = 8  // number of digits in an id that terminal.Abbreviate has shortened
	fewCandidates = 5  // maximum number of ids that the error for an ambiguous id lists
)

// ResolveID parses an argument that is the id of a transaction or block. The id may have been copied from a text. If
// it is abbreviated, exactly one id that the node or the wallet knows must match.
func ResolveID(env *cmdutil.Env, s string) (chain.Hash, error) {
	ids, err := ResolveIDs(env, []string{s})
	if err != nil {
		return chain.Hash{}, err
	}
	return ids[0], nil
}

// ResolveIDs is like ResolveID for several arguments.
func ResolveIDs(env *cmdutil.Env, args []string) ([]chain.Hash, error) {
	s, err := newIDSearch(env, args)
	if err != nil {
		return nil, err
	}
	if err := s.Start(env.Context()); err != nil {
		return nil, err
	}
	if err := s.whyMissing(); err != nil {
		return nil, err
	}
	ids, _ := s.IDs()
	return ids, nil
}

// DescribeNoMatch returns the message for an abbreviated id that matches none.
func DescribeNoMatch(short rpc.ShortID) string {
	text := fmt.Sprintf("the node knows no transaction or block with the id %v: check the id and the network", short)
	if short.IsEnd() {
		return text
	}
	return text + ". An id that is over " + english.Number(fmt.Sprint(searchedDepth)) + " blocks deep is found only by its last digits"
}

// UnknownID returns the error for an id that a node does not know. If something may have kept it from the node, the
// error names that cause, as `cairn wait` does. Otherwise it has the given text.
func UnknownID(env *cmdutil.Env, node *rpc.Client, id any, otherwise string) error {
	tip, err := Call[rpc.ConvergenceInfo](env.Context(), node, "getconvergence")
	if err != nil {
		return cmdutil.Unknown(errors.New(otherwise))
	}
	cause := tip.StallOfDelivery(true)
	if cause == nil || cause.Code == stall.NoPeers { // a single node is often alone on purpose
		return cmdutil.Unknown(errors.New(otherwise))
	}
	why := env.MessageOfNode(cause.Text, rpc.Clean(cause.NodeFlags))
	return cmdutil.Unknown(fmt.Errorf("the node does not know %v, which may not have reached it: %s", id, why))
}

// IsID reports whether an argument has the form of a full or an abbreviated id.
func IsID(s string) bool {
	word := valuetext.Sanitize(s)
	_, err := chain.ParseHash(word)
	_, isShort := rpc.ParseShortID(word)
	return err == nil || isShort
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
	return strings.Join(found[:min(len(found), fewCandidates)], " or ") + valuetext.Unless(len(found) <= fewCandidates, " or another")
}
