package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/daemon"
	"cairn/internal/datadir"
	"cairn/internal/english"
	"cairn/node"
	"cairn/store"
	"cairn/store/notekeeper"
)

func dbImportCommand() *cobra.Command {
	return &cobra.Command{
		Use: "import FILE", Short: "Import a chain from a file that `cairn db export` wrote",
		Long: "Verifies the checksums of the whole file, and then validates every block like one from\n" +
			"an untrusted peer. Blocks that the node already has are skipped, so an interrupted import\n" +
			"continues where it stopped. The chain with the most work wins, whether it comes from the\n" +
			"file or was in the database before, unless it lacks the node's final block or contains\n" +
			"an invalidated one. The payments of a replaced branch return to the mempool.",
		Example: "  cairn db import chain.cairn\n  cairn db import chain.cairn --network test --data-dir third",
		Args:    cmdutil.ExactArgs("FILE"),
		RunE:    cmdutil.RunE(dbImport),
	}
}

// importResult is the result of `cairn db import`.
type importResult struct {
	File   string     `json:"file"`
	Blocks uint64     `json:"blocks"` // number of blocks in the file
	Added  int        `json:"added"`
	Height uint64     `json:"height"`
	Tip    chain.Hash `json:"tip"`
}

func dbImport(env *cmdutil.Env, args []string) error {
	p, err := env.Target().Params()
	if err != nil {
		return err
	}
	f, err := os.Open(args[0])
	if err != nil {
		return err
	}
	defer f.Close()
	x := importResult{File: args[0]}
	if x.Blocks, err = checkArchive(env, p, f); err != nil {
		return fmt.Errorf("%s: %w", x.File, err)
	}
	dir, err := makeDataDir(env)
	if err != nil {
		return err
	}
	err = withStore(storeConfig(env, p, dir, x.File), func(s *store.Badger) error {
		if err := localnode.RecordNetwork(dir, p); err != nil {
			return err
		}
		defer notekeeper.Open(notekeeper.Config{Dir: dir, Owner: localnode.At(dir)}, s).Close()
		datadir.RemoveStaleRPCAddr(dir)
		return x.importBlocks(env, p, dir, s, f)
	})
	if err = explainInterrupt(env.Context(), err, "the imported blocks are kept; run the same command again to continue"); err != nil {
		return err
	}
	return env.ShowDone(x, func(out io.Writer) {
		fmt.Fprintf(out, "read %s, of which %d are new; the chain now has height %d, tip %v\n",
			english.Plural(int(x.Blocks), "block", "blocks"), x.Added, x.Height, x.Tip)
	})
}

// checkArchive checks that a file belongs to the right network, and that its checksums are correct. It returns the
// number of blocks in the file. No block is imported before this check.
func checkArchive(env *cmdutil.Env, p *chain.Params, f *os.File) (blocks uint64, err error) {
	a, err := store.OpenArchive(f)
	if err != nil {
		return 0, err
	}
	if a.Genesis != p.GenesisID() {
		return 0, fmt.Errorf("the file holds a chain of network %q with genesis %v, but the genesis of %q is %v: "+
			"select the file's network with --network or --network-file",
			a.Network, a.Genesis, p.Name, p.GenesisID())
	}
	info, err := f.Stat()
	if err != nil {
		return 0, err
	}
	step, finish := env.Progress(info.Size(), "checking the file", "bytes")
	defer finish()
	for chunk, err := range a.Chunks() {
		if err != nil {
			return 0, err
		}
		if err := env.Context().Err(); err != nil {
			return 0, errors.New("interrupted: nothing was changed")
		}
		step(len(chunk))
	}
	return a.Blocks, nil
}

// importBlocks imports those blocks of a checked file that are not in the store yet.
func (r *importResult) importBlocks(env *cmdutil.Env, p *chain.Params, dir string, s *store.Badger, f *os.File) error {
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return err
	}
	a, err := store.OpenArchive(f)
	if err != nil {
		return err
	}
	b, err := newBuilder(p, dir, s)
	if err != nil {
		return err
	}
	step, finish := env.Progress(int64(r.Blocks), "reading", "blocks")
	defer finish()
	err = daemon.Replay(env.Context(), p, unknownBlocks(env.Context(), s, a, step),
		func(raw store.Raw, block chain.CheckedBlock, broken error) error {
			step(1)
			if broken == nil {
				broken = b.Add(block)
			}
			if isInvalidBlock(broken) {
				return fmt.Errorf("%s: block %v is invalid: %w; the blocks before it were imported: get a valid file for the rest",
					r.File, raw.ID, broken)
			}
			return broken
		})
	if err != nil {
		return errors.Join(err, b.Flush())
	}
	tip, err := b.Settle()
	r.Added, r.Height, r.Tip = b.Added(), tip.Height, tip.ID
	return err
}

// unknownBlocks yields those blocks of a file that are not in the store. It skips the others, and advances the
// progress bar by one step for each of them.
func unknownBlocks(ctx context.Context, s *store.Badger, a *store.Archive, step func(int)) iter.Seq2[store.Raw, error] {
	return func(yield func(store.Raw, error) bool) {
		for chunk, err := range a.Chunks() {
			var blocks []store.Raw
			if err == nil {
				blocks, err = store.CutBlocks(chunk)
			}
			if err == nil {
				err = ctx.Err()
			}
			if err != nil {
				yield(store.Raw{}, err)
				return
			}
			for _, b := range blocks {
				_, err := s.Entry(b.ID)
				if err == nil {
					step(1)
					continue
				}
				if errors.Is(err, node.ErrUnknown) {
					err = nil
				}
				if !yield(b, err) || err != nil {
					return
				}
			}
		}
	}
}
