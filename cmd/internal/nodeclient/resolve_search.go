package nodeclient

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/valuetext"
	"cairn/rpc"
	"cairn/wallet"
)

// retryEvery is the minimum time between two searches for an id that has not arrived.
const retryEvery = time.Second

// An IDSearch finds the whole ids for the arguments of a command, among those of the node and of the wallet. The node's
// index has only the ends of ids, so for a beginning, the search continues with the best chain.
type IDSearch struct {
	env   *cmdutil.Env
	args  []*idArgument
	note  func(string) // reports what is sought and found; nil unless the command waits
	scan  chainScan
	ended time.Time // when the last successful attempt ended
}

type idArgument struct {
	short   rpc.ShortID  // zero if the user has given the whole id
	matches []chain.Hash // more than one only if the search has failed
	isNamed bool         // whether the user has given the whole id, or has been told it
}

func (a *idArgument) isMissing() bool { return len(a.matches) == 0 }

func (a *idArgument) add(id chain.Hash) {
	if a.short.Matches(id) && !slices.Contains(a.matches, id) {
		a.matches = append(a.matches, id)
	}
}

// needsScan reports whether the beginning of an id that findids misses can change the result.
func (a *idArgument) needsScan() bool {
	switch {
	case a.short.IsEnd():
		return false
	case a.short.IsBare() && a.short.Digits() < ShownDigits: // so few digits can be the end of an unrelated id by chance
		return len(a.matches) < 2
	}
	return a.isMissing()
}

func newIDSearch(env *cmdutil.Env, args []string) (*IDSearch, error) {
	s := &IDSearch{env: env}
	for _, arg := range args {
		word := valuetext.Sanitize(arg)
		id, err := chain.ParseHash(word)
		short, isShort := rpc.ParseShortID(word)
		switch {
		case err == nil:
			s.args = append(s.args, &idArgument{matches: []chain.Hash{id}, isNamed: true})
		case isShort:
			s.args = append(s.args, &idArgument{short: short})
		default:
			return nil, cmdutil.Usagef("%q is not an id: %w", arg, err)
		}
	}
	return s, nil
}

// NewAwaitedIDs parses the arguments of a command that waits for ids, which may not have reached the node yet. The
// search calls note to say that it looks for an id, and which one it has found.
func NewAwaitedIDs(env *cmdutil.Env, args []string, note func(string)) (*IDSearch, error) {
	s, err := newIDSearch(env, args)
	if err != nil {
		return nil, err
	}
	for _, a := range s.missing() {
		if a.short.Digits() < ShownDigits {
			return nil, cmdutil.Usagef("%v could match another payment or block by chance: give at least eight digits of the id", a.short)
		}
	}
	s.note = note
	return s, nil
}

// IDs returns the whole ids of the arguments before the first missing one, and the number of the others.
func (s *IDSearch) IDs() (ids []chain.Hash, rest int) {
	for _, a := range s.args {
		if a.isMissing() {
			break
		}
		ids = append(ids, a.matches[0])
	}
	return ids, len(s.args) - len(ids)
}

// Missing returns the first argument that matches no id yet.
func (s *IDSearch) Missing() (short rpc.ShortID, ok bool) {
	if i := slices.IndexFunc(s.args, (*idArgument).isMissing); i >= 0 {
		return s.args[i].short, true
	}
	return short, false
}

// String formats the arguments for another command, with the whole ids as far as they are known.
func (s *IDSearch) String() string {
	words := make([]string, len(s.args))
	for i, a := range s.args {
		words[i] = a.short.String()
		if !a.isMissing() {
			words[i] = a.matches[0].String()
		}
	}
	return strings.Join(words, " ")
}

// whyMissing returns the error for the first argument that matches no id, or nil if there is none.
func (s *IDSearch) whyMissing() error {
	short, isMissing := s.Missing()
	if !isMissing {
		return nil
	}
	node, err := s.env.Target().Dial()
	if err != nil {
		return cmdutil.Unknown(err)
	}
	return UnknownID(s.env, node, short, DescribeNoMatch(short))
}

func (s *IDSearch) missing() []*idArgument {
	return slices.DeleteFunc(slices.Clone(s.args), func(a *idArgument) bool { return !a.isMissing() })
}

// Start searches for all abbreviated ids. It is no error if some remain missing.
func (s *IDSearch) Start(ctx context.Context) error {
	sought := s.missing()
	if len(sought) == 0 {
		return nil
	}
	node, err := s.env.Target().Dial()
	if err != nil {
		return cmdutil.Unknown(err)
	}
	for _, a := range sought {
		if err := a.askNode(ctx, node); err != nil {
			return cmdutil.Unknown(err)
		}
	}
	for _, r := range journalRecords(s.env) {
		addToAll(sought, r.ID())
	}
	s.noteMissing()
	err = s.finish(ctx, node, s.scanFor(ctx, node, sought))
	switch {
	case IsAmbiguous(err):
		return err
	case s.note != nil: // the node may be restarting, and Retry repeats the scan
		return nil
	}
	return cmdutil.Unknown(err)
}

// Retry searches for the missing ids again, unless the last attempt has only just ended. It asks the node's index only
// up to the first id that is still missing, and reads only the blocks that are new since the last attempt.
func (s *IDSearch) Retry(ctx context.Context, node *rpc.Client) error {
	sought := s.missing()
	if len(sought) == 0 || time.Since(s.ended) < retryEvery {
		return nil
	}
	for _, a := range sought {
		if err := a.askNode(ctx, node); err != nil {
			return s.finish(ctx, node, err)
		}
		if a.isMissing() {
			break
		}
	}
	return s.finish(ctx, node, s.scanFor(ctx, node, sought))
}

// Await retries a started search until no id is missing, or ctx ends. It outlasts a restart of the node.
func (s *IDSearch) Await(ctx context.Context) error {
	if why := s.whyMissing(); why != nil && ctx.Err() == nil {
		s.note("still waiting, because " + why.Error())
	}
	var refusals Refusals
	for len(s.missing()) > 0 {
		if !cmdutil.Sleep(ctx, retryEvery) {
			return ctx.Err()
		}
		node, err := s.env.Target().Dial()
		if err == nil {
			err = s.Retry(ctx, node)
		}
		if refusals.IsSecond(err) || IsAmbiguous(err) {
			return err
		}
	}
	return nil
}

func (a *idArgument) askNode(ctx context.Context, node *rpc.Client) error {
	found, err := Call[[]chain.Hash](ctx, node, "findids", a.short.String())
	if err != nil {
		return fmt.Errorf("search for %v: %w", a.short, err)
	}
	a.matches = found
	return nil
}

func addToAll(args []*idArgument, id chain.Hash) {
	for _, a := range args {
		a.add(id)
	}
}

// scanFor adds the matches in the blocks that no earlier attempt has read, as far as they are needed.
func (s *IDSearch) scanFor(ctx context.Context, node *rpc.Client, sought []*idArgument) error {
	sought = slices.DeleteFunc(sought, func(a *idArgument) bool { return !a.needsScan() })
	if len(sought) == 0 {
		return nil
	}
	return s.scan.readNew(ctx, s.env, node, func(ids []chain.Hash) bool {
		for _, id := range ids {
			addToAll(sought, id)
		}
		return slices.ContainsFunc(sought, (*idArgument).needsScan)
	})
}

// finish ends an attempt, which may have failed with err after it has found some ids.
func (s *IDSearch) finish(ctx context.Context, node *rpc.Client, err error) error {
	if err == nil {
		s.ended = time.Now()
	}
	if ambiguous := s.ambiguity(); ambiguous != nil {
		return ambiguous
	}
	s.noteFound(ctx, node)
	return err
}

type ambiguousError struct{ error }

func (e *ambiguousError) Unwrap() error { return e.error }

// IsAmbiguous reports whether a search has failed because an abbreviated id matches several.
func IsAmbiguous(err error) bool { return errors.As(err, new(*ambiguousError)) }

// ambiguity returns the error for the first argument with several matches, or nil if there is none.
func (s *IDSearch) ambiguity() error {
	for _, a := range s.args {
		if len(a.matches) > 1 {
			some := someOf(strings.Fields(JoinIDs(a.matches)))
			return &ambiguousError{cmdutil.Usagef("%v is ambiguous, it may be %s: give more digits", a.short, some)}
		}
	}
	return nil
}

func (s *IDSearch) noteMissing() {
	switch missing := s.missing(); {
	case s.note == nil, len(missing) == 0:
	case len(missing) == 1:
		s.note(fmt.Sprintf("looking for %v, which may not have reached the node yet", missing[0].short))
	default:
		s.note(fmt.Sprintf("looking for %d ids, which may not have reached the node yet", len(missing)))
	}
}

// noteFound names each payment or block that the search has chosen since the last call.
func (s *IDSearch) noteFound(ctx context.Context, node *rpc.Client) {
	if s.note == nil {
		return
	}
	for _, a := range s.args {
		if !a.isNamed && !a.isMissing() {
			a.isNamed = true
			s.note("found " + kindOf(ctx, node, a.matches[0]) + " " + a.matches[0].String())
		}
	}
}

// kindOf returns "block" or "payment" for an id, or "id" if the node does not answer.
func kindOf(ctx context.Context, node *rpc.Client, id chain.Hash) string {
	switch err := node.Call(ctx, "getblockheader", nil, id); {
	case err == nil:
		return "block"
	case IsNotFound(err):
		return "payment"
	}
	return "id" // the wait reports a node that does not answer
}

// journalRecords returns the payments and rewards that the wallet's history lists even if the node has forgotten them.
// It returns none if there is no readable wallet, because most commands that accept an id need none.
func journalRecords(env *cmdutil.Env) []wallet.Record {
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
