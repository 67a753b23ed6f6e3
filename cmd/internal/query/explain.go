package query

import (
	"errors"
	"fmt"
	"io"
	"math/big"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/verdict"
	"cairn/rpc"
)

// ExplainCommand returns the command `cairn explain`.
func ExplainCommand() *cobra.Command {
	cmd := cmdutil.ClientCommand("explain {TXID | BLOCK | fork}", "Explain what happened to a transaction, a block or a fork",
		cmdutil.ExactArgs("TXID, BLOCK or fork"), runExplain)
	cmd.Long = "Explains what happened to a transaction or a block from the node's point of view: when\n" +
		"and from which peer the node received it, which blocks on which branches contain it,\n" +
		"which reorganisation undid it, which transaction conflicts with it, and why one branch\n" +
		"won. `cairn explain fork` explains the last reorganisation and the current side\n" +
		"branches. Nodes may have seen different things, so it can help to ask several."
	cmd.Example = "  cairn explain TXID\n  cairn explain 1204\n  cairn explain fork --json"
	return cmd
}

func runExplain(env *cmdutil.Env, node *rpc.Client, args []string) error {
	params := []any{}
	if args[0] != "fork" {
		id, err := blockID(env, node, args[0])
		if err != nil {
			return err
		}
		params = append(params, id)
	}
	raw, s, err := cmdutil.CallRaw[rpc.Story](env.Context(), node, "getstory", params...)
	if cmdutil.IsNotFound(err) {
		return cmdutil.Unknown(errors.New(notKnown(args[0], historyCommandLine(env))))
	}
	if err != nil {
		return err
	}
	if s.Seen != nil && s.Seen.From != "" {
		s.Seen.From = cmdutil.FetchNames(env.Context(), node).Label(s.Seen.From)
	}
	if s.Nodes != nil && !env.JSON { // the story's verdict names peers by their ids, and older nodes omit it
		if k, err := cmdutil.FetchKnowledge(env.Context(), node, *s.ID); err == nil {
			s.Verdict = new(k.Judge(verdict.Usual))
		}
	}
	return env.Show(raw, func(out io.Writer) {
		for _, sentence := range narrate(&s) {
			cmdutil.Wrap(out, "", sentence)
		}
	})
}

// narrate returns sentences that tell the history of a block or transaction.
func narrate(s *rpc.Story) (said []string) {
	say := func(format string, args ...any) { said = append(said, fmt.Sprintf(format, args...)) }
	switch s.Kind {
	case rpc.KindFork:
		return tellFork(s)
	case rpc.KindTx:
		say("Transaction %v.", s.ID)
	default:
		say("Block %v at height %d.", s.ID, s.Blocks[0].Height)
	}
	said = append(said, tellSeen(s.Seen, s.Kind))
	if s.Kind == rpc.KindTx {
		said = append(said, tellPlaces(s)...)
	} else {
		said = append(said, tellPlace(&s.Blocks[0], "It"))
	}
	for i := range s.Reorgs {
		said = append(said, tellMove(&s.Reorgs[i], s)...)
	}
	return append(said, tellNow(s)...)
}

func tellSeen(seen *rpc.Sighting, kind string) string {
	switch {
	case seen == nil:
		return "This node no longer knows when it first received it: that was before its last start, or long ago."
	case seen.Own && kind == rpc.KindTx:
		return fmt.Sprintf("This node's own user submitted it at %s.", instant(seen.At))
	case seen.Own:
		return fmt.Sprintf("This node, or a miner connected to it, found it at %s.", instant(seen.At))
	case seen.From == "":
		return fmt.Sprintf("This node first received it in a block, at %s.", instant(seen.At))
	}
	return fmt.Sprintf("This node first received it at %s, from its peer %s.", instant(seen.At), seen.From)
}

// instant formats a time, which is given in milliseconds since 1970.
func instant(millis int64) string {
	return cmdutil.LocalTime("15:04:05.000 on 2006-01-02", time.UnixMilli(millis))
}

func tellPlaces(s *rpc.Story) (said []string) {
	if len(s.Blocks) == 0 {
		said = append(said, "No block that this node knows contains it.")
	}
	for i := range s.Blocks {
		said = append(said, tellPlace(&s.Blocks[i],
			fmt.Sprintf("Block %s at height %d contains it; that block", cmdutil.Short(s.Blocks[i].ID), s.Blocks[i].Height)))
	}
	return said
}

// tellPlace says whether a block is in the best chain or on a side branch. For a side branch, it also says why the
// node prefers the best chain.
func tellPlace(b *rpc.StoryBlock, who string) string {
	if b.Duel == nil {
		return fmt.Sprintf("%s is on the best chain, %s deep.", who, cmdutil.Plural(int(b.Depth), "block", "blocks"))
	}
	if b.Invalid != "" {
		return fmt.Sprintf("%s is invalid, whatever its work: %s.", who, rpc.Clean(b.Invalid))
	}
	before := "which was never this node's best chain"
	switch b.Status {
	case "valid-fork":
		before = "which was this node's best chain before"
	case "invalid":
		return fmt.Sprintf("%s is invalid, whatever its work: it or one of its ancestors breaks a rule, "+
			"or was marked invalid by the node's operator.", who)
	case "headers-only":
		before = "of which this node has only headers"
	}
	return fmt.Sprintf("%s is on a side branch, %s: %s", who, before, tellDuel(b.Duel))
}

// tellDuel explains why a node prefers the best chain to a side branch.
func tellDuel(d *rpc.Duel) string {
	ours, theirs := d.Ours.Height-d.Fork.Height, d.Other.Height-d.Fork.Height
	parts := fmt.Sprintf("after block %s at height %d, where the two diverge, the best chain has %s with %s of work, "+
		"and the side branch %s with %s.",
		cmdutil.Short(d.Fork.ID), d.Fork.Height, cmdutil.Plural(int(ours), "block", "blocks"), workWords(d.OurWork),
		cmdutil.Plural(int(theirs), "block", "blocks"), workWords(d.OtherWork))
	if d.Final {
		return parts + " The side branch lacks a final block, so it cannot win with any amount of work."
	}
	switch d.OurWork.Cmp(d.OtherWork) {
	case 1:
		return parts + " The branch with more work wins."
	case 0:
		return parts + " The work is equal, so the branch that the node received first stays the best chain."
	}
	if theirs > 0 && d.OtherWork.Minus(d.OurWork).Times(2*theirs).Cmp(d.OtherWork) < 0 {
		return parts + " The side branch has more work, but by less than half a block, which is not enough for a node to switch."
	}
	return parts + " The side branch has more work, and wins once the node has received and validated all its blocks."
}

// workWords formats an amount of work as a number of hashes.
func workWords(w chain.Work) string {
	n := w.Big()
	if n.Cmp(big.NewInt(10_000)) < 0 {
		return cmdutil.Plural(int(n.Int64()), "hash", "hashes")
	}
	f, _ := new(big.Float).SetInt(n).Float64()
	for _, unit := range []string{"thousand", "million", "billion", "trillion"} {
		if f /= 1000; f < 1000 {
			return fmt.Sprintf("%.4g %s hashes", f, unit)
		}
	}
	return fmt.Sprintf("%.4g trillion hashes", f)
}

// tellMove describes a reorganisation, and what it did to the block or transaction in question.
func tellMove(r *rpc.StoryReorg, s *rpc.Story) []string {
	said := []string{tellReorg(r)}
	switch {
	case r.Lost && s.Kind == rpc.KindBlock:
		said = append(said, "This block was among the undone ones.")
	case r.Won && s.Kind == rpc.KindBlock:
		said = append(said, "This block was among those that replaced them.")
	case r.Lost && isPresentConflict(r.Fate, s):
		said = append(said, "That removed its block from the best chain.")
	case r.Lost:
		said = append(said, "That removed its block from the best chain. "+tellFate(r.Fate))
	case r.Won:
		said = append(said, "That put its block on the best chain.")
	}
	return said
}

// isPresentConflict reports whether a fate names the rival that tellNow describes.
func isPresentConflict(f *rpc.TxFate, s *rpc.Story) bool {
	return f != nil && f.By != nil && s.Conflict != nil && *f.By == s.Conflict.Tx
}

func tellReorg(r *rpc.StoryReorg) string {
	if r.Applied == 0 {
		return fmt.Sprintf("At %s this node went back %s to %s at height %d, because its operator marked the branch invalid.",
			instant(r.At), cmdutil.Plural(r.Undone, "block", "blocks"), cmdutil.Short(r.To.ID), r.To.Height)
	}
	why := "because the branch with more work wins"
	if r.WonWork.Cmp(r.LostWork) <= 0 {
		why = "because the node's operator marked the branch with more work invalid"
		if r.Final {
			why = "because a final block or the node's operator ruled out the old branch"
		}
	}
	return fmt.Sprintf("At %s a reorganisation undid %s after block %s at height %d: %s with %s of work replaced %s with %s, %s.",
		instant(r.At), cmdutil.Plural(r.Undone, "block", "blocks"), cmdutil.Short(r.Ancestor.ID), r.Ancestor.Height,
		cmdutil.Plural(r.Applied, "block", "blocks"), workWords(r.WonWork), cmdutil.Plural(r.Undone, "block", "blocks"),
		workWords(r.LostWork), why)
}

// tellFate says what happened to a transaction after a reorganisation, or why it left the mempool.
func tellFate(f *rpc.TxFate) string {
	switch {
	case f == nil:
		return ""
	case f.Fate == "returned":
		return "The transaction returned to the mempool."
	case f.Fate == "confirmed" && f.Block != nil:
		return fmt.Sprintf("Block %s of the new branch confirmed it again.", cmdutil.Short(*f.Block))
	case f.Fate == "confirmed":
		return "The new branch confirmed it again."
	case f.Fate == "conflicted" && f.By != nil && f.Block != nil:
		return fmt.Sprintf("Block %s then confirmed %s, which conflicts with it or with a transaction that it depends on.",
			cmdutil.Short(*f.Block), cmdutil.Short(*f.By))
	case f.Fate == "replaced" && f.By != nil:
		return fmt.Sprintf("It was replaced by %s, which spends the same coin with a higher fee.", cmdutil.Short(*f.By))
	case f.Fate == "evicted":
		return "It was evicted from the full mempool by transactions with higher fees."
	case f.Fate == "expired":
		return "It expired, because it was unconfirmed for too long."
	}
	return strings.TrimSuffix(fmt.Sprintf("The mempool then rejected it: %s", rpc.Clean(f.Why)), ": ") + "."
}

// tellNow describes the current state of the block or transaction in question.
func tellNow(s *rpc.Story) (said []string) {
	switch {
	case s.Kind == rpc.KindTx && s.Conflict != nil && s.Conflict.Block != nil:
		said = append(said, fmt.Sprintf("Block %s at height %d confirms its rival %s.",
			cmdutil.Short(s.Conflict.Block.ID), s.Conflict.Block.Height, cmdutil.Short(s.Conflict.Tx)))
	case s.Waits:
		said = append(said, "It is now in the mempool, unconfirmed.")
	case s.Kind == rpc.KindTx && s.Depth != nil && *s.Depth == 0 && s.Left != nil && len(s.Reorgs) == 0:
		said = append(said, fmt.Sprintf("It left the mempool at %s. %s", instant(s.Left.At), tellFate(&s.Left.TxFate)))
	}
	if s.Reason != "" {
		said = append(said, fmt.Sprintf("It is now %s.", cmdutil.ShortIDs(rpc.Clean(s.Reason))))
	}
	if n := s.Nodes; n != nil {
		said = append(said, fmt.Sprintf("Of %s counted, %d have it on their best chain, and %d have a chain that excludes it.",
			cmdutil.Plural(n.Counted, "node", "nodes"), n.Have, n.Against))
	}
	return append(said, tellVerdict(s.Verdict)...)
}

// tellVerdict returns a sentence if the verdict says more than the depth does.
func tellVerdict(v *verdict.Verdict) []string {
	switch {
	case v == nil:
	case v.Outcome == verdict.Final:
		return []string{"It is " + FinalNote + "."}
	case v.Doubt != "":
		return []string{strings.ToUpper(v.Doubt[:1]) + v.Doubt[1:] + "."}
	case v.Away != "":
		return []string{"Note that " + v.Away + "."}
	case v.Note != "":
		return []string{"It is " + v.Note + "."}
	}
	return nil
}

func tellFork(s *rpc.Story) (said []string) {
	if len(s.Reorgs) == 0 {
		said = append(said, "This node has no record of a reorganisation.")
	}
	for i := range s.Reorgs {
		r := &s.Reorgs[i]
		said = append(said, tellReorg(r),
			fmt.Sprintf("It undid %s; `cairn explain TXID` explains what happened to each.", cmdutil.Plural(r.Txs, "transaction", "transactions")))
	}
	if len(s.Blocks) == 0 {
		said = append(said,
			fmt.Sprintf("There are no side branches. The best chain ends with block %s at height %d.", cmdutil.Short(s.Tip.ID), s.Tip.Height))
	}
	for i := range s.Blocks {
		b := &s.Blocks[i]
		said = append(said, tellPlace(b, fmt.Sprintf("Block %s at height %d", cmdutil.Short(b.ID), b.Height)))
	}
	return said
}
