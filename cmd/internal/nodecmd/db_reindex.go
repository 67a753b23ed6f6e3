package nodecmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/daemon"
	"cairn/internal/datadir"
	"cairn/internal/english"
	"cairn/store"
	"cairn/store/notekeeper"
)

func dbReindexCommand() *cobra.Command {
	return &cobra.Command{
		Use: "reindex", Short: "Rebuild the database from its blocks",
		Long: "Reads the blocks directly from the database's files, even if the database no longer\n" +
			"opens, validates them, and rebuilds the coins, undo data and indexes in a new database.\n" +
			"Your own waiting payments are copied too. The old database stays in place until the\n" +
			"new one is complete, and is then renamed, so the disk must have room for both. If the\n" +
			"command is interrupted, run it again to continue.",
		Example: "  cairn db reindex\n  cairn db reindex --data-dir second",
		Args:    cmdutil.ExactArgs(),
		RunE: cmdutil.RunE(func(env *cmdutil.Env, _ []string) error {
			p, c, err := existingChain(env)
			if err != nil {
				return err
			}
			r, err := store.StartRebuild(c)
			if err != nil {
				return err
			}
			x, err := reindex(env, p, c.Dir, r)
			err = errors.Join(err, r.Close())
			if err = explainInterrupt(env.Context(), err, "the old database is unchanged; run `cairn db reindex` again to continue"); err != nil {
				return err
			}
			return env.ShowDone(x, x.print)
		}),
	}
}

// reindexResult is the result of `cairn db reindex`.
type reindexResult struct {
	Blocks  int        `json:"blocks"` // number of blocks in the new database, except for the genesis block
	Added   int        `json:"added"`  // number of blocks added by this run; an interrupted run may have added others
	Height  uint64     `json:"height"`
	Tip     chain.Hash `json:"tip"`
	SameTip bool       `json:"sametip"` // whether the new database has the same tip as the old one
	Broken  []string   `json:"broken"`  // descriptions of unreadable data and invalid blocks
	Lost    int        `json:"lost"`    // number of blocks in the old database that could not be copied to the new one
	Aside   string     `json:"aside"`   // path to which the old database was moved

	target string // folder of the old database if Aside is only a link to it
}

func reindex(env *cmdutil.Env, p *chain.Params, dir string, r *store.Rebuild) (x reindexResult, err error) {
	final, err := finalBlock(p, dir)
	if err != nil {
		return x, err
	}
	b, err := daemon.NewReindexBuilder(chain.Time(time.Now().UnixMilli()), p, r, final)
	if err != nil {
		return x, err
	}
	step, finish := env.Progress(int64(r.Found), "building", "blocks")
	defer finish()
	x.Broken, x.Lost = append([]string{}, r.Broken...), r.Lost
	err = daemon.Replay(env.Context(), p, r.Blocks(), func(raw store.Raw, block chain.CheckedBlock, broken error) error {
		step(1)
		if broken == nil && block.ID() != raw.ID {
			broken = fmt.Errorf("its header hashes to %v", block.ID())
		}
		if broken == nil {
			broken = b.Add(block)
		}
		if isInvalidBlock(broken) {
			x.Lost++
			x.Broken = append(x.Broken, fmt.Sprintf("block %v: %v", raw.ID, broken))
			return nil
		}
		return broken
	})
	if err != nil {
		return x, errors.Join(err, b.Flush()) // write the blocks added so far, because the next run continues after them
	}
	tip, err := b.Settle()
	if err != nil {
		return x, err
	}
	old, known := r.Tip()
	x.Blocks, x.Added, x.Height, x.Tip = r.Found+r.Lost-x.Lost, b.Added(), tip.Height, tip.ID
	x.SameTip = known && old == tip.ID
	pending, damaged := r.PendingReorg() // a damaged record must not prevent the repair
	if pending != nil {
		notePendingReorg(env, pending)
		x.SameTip = tip.ID == pending.From || tip.ID == pending.To
	}
	note := notekeeper.Config{Dir: dir, Owner: localnode.At(dir)}
	finishRebuild := func() (string, error) { return r.Finish(time.Now(), len(x.Broken) > 0 || x.Lost > 0) }
	aside, err := notekeeper.FinishRebuild(note, r.Store(), pending == nil && damaged == nil, finishRebuild)
	if err == nil {
		datadir.RemoveStaleRPCAddr(dir)
	}
	x.Aside = filepath.Join(dir, aside)
	if _, err := os.Readlink(x.Aside); err == nil {
		x.target, _ = filepath.EvalSymlinks(x.Aside)
	}
	return x, err
}

func (r *reindexResult) print(out io.Writer) {
	fmt.Fprintf(out, "rebuilt %s up to height %d, tip %v\n", english.Plural(r.Blocks, "block", "blocks"), r.Height, r.Tip)
	if len(r.Broken) > 0 {
		fmt.Fprintln(out, "These parts could not be recovered:")
		printSome(out, r.Broken, 0)
	}
	if r.Lost > 0 {
		fmt.Fprintf(out, "%s lost: the node downloads them again from its peers, or `cairn db import` reads them from a file\n",
			english.Plural(r.Lost, "block is", "blocks are"))
	}
	if !r.SameTip {
		fmt.Fprintln(out, "The tip differs from that of the old database.")
	}
	if r.target != "" {
		fmt.Fprintf(out, "The chain is a link, so the new database is beside the old one, %s.\n"+
			"Delete that and the link %s once the node works.\n", r.target, r.Aside)
		return
	}
	fmt.Fprintf(out, "The old database is kept in %s; delete it once the node works.\n", r.Aside)
}
