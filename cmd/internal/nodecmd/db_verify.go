package nodecmd

import (
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/valuetext"
	"cairn/daemon"
	"cairn/internal/english"
	"cairn/rpc"
	"cairn/store"
)

func dbVerifyCommand() *cobra.Command {
	return &cobra.Command{
		Use: "verify", Short: "Check the whole database against its blocks",
		Long: "Reads every file and every block, and checks encodings, proofs of work, merkle roots,\n" +
			"signatures (on all cores), the coins that each block spends and creates, and every\n" +
			"index. It reports all faults and changes nothing.\n\n" +
			"Exit code 1 means that it found a fault.",
		Example: "  cairn db verify\n  cairn db verify --json --data-dir second",
		Args:    cmdutil.ExactArgs(),
		RunE: cmdutil.RunE(func(env *cmdutil.Env, _ []string) error {
			p, c, err := existingChain(env)
			if err != nil {
				return err
			}
			var v verifyResult
			if err = store.CheckFiles(c); err == nil {
				err = withStore(c, func(s *store.Badger) (err error) {
					v, err = verify(env, p, c.Dir, s)
					return err
				})
			}
			if damage := (*store.DamageError)(nil); errors.As(err, &damage) {
				return cmdutil.NegativeResult(err)
			}
			if err = explainInterrupt(env.Context(), err, "nothing was changed; run `cairn db verify` to start again"); err != nil {
				return err
			}
			if err := env.Show(v, v.print); err != nil || v.Sound {
				return err
			}
			return cmdutil.Exit(cmdutil.ExitFailure)
		}),
	}
}

// verifyResult is the result of `cairn db verify`.
type verifyResult struct {
	Sound   bool        `json:"sound"`
	Blocks  int         `json:"blocks"` // number of checked blocks, including side branches
	Height  uint64      `json:"height"`
	Tip     chain.Hash  `json:"tip"`
	Seconds rpc.Seconds `json:"seconds"`
	Faults  []string    `json:"faults"`
	More    int         `json:"more"` // number of further faults, which are not listed in Faults
	Next    string      `json:"next,omitempty"`
}

func verify(env *cmdutil.Env, p *chain.Params, dir string, s *store.Badger) (v verifyResult, err error) {
	if full := (*store.FullError)(nil); errors.As(s.Settle(), &full) {
		return v, full // not a fault of the store: the disk is too full to write the indexes of the newest blocks
	}
	begin, a := time.Now(), s.Audit()
	if v.Blocks, err = a.Len(); err != nil {
		return v, err
	}
	step, finish := env.Progress(int64(v.Blocks), "checking", "blocks")
	defer finish()
	err = daemon.Replay(env.Context(), p, a.Blocks(), func(raw store.Raw, b chain.CheckedBlock, broken error) error {
		step(1)
		a.Hold(raw, b, broken)
		return nil
	})
	if err != nil {
		return v, err
	}
	if err := a.Finish(); err != nil {
		return v, err
	}
	if tip, _, err := nodeTip(env, p, dir, s); err == nil {
		v.Height, v.Tip = tip.State.Height, tip.State.ID
	}
	list, more := a.Faults()
	v.Faults, v.More, v.Sound = append([]string{}, list...), more, len(list) == 0
	if !v.Sound {
		v.Next = env.ToSameNode("cairn db reindex")
	}
	v.Seconds = rpc.Seconds(time.Since(begin))
	return v, nil
}

func (v *verifyResult) print(out io.Writer) {
	if v.Sound {
		fmt.Fprintf(out, "no faults: %s up to height %d, tip %v, checked in %s\n",
			english.Plural(v.Blocks, "block", "blocks"), v.Height, v.Tip, valuetext.FormatDuration(time.Duration(v.Seconds)))
		return
	}
	fmt.Fprintf(out, "%s:\n", english.Plural(len(v.Faults)+v.More, "fault", "faults"))
	printSome(out, v.Faults, v.More)
	fmt.Fprintf(out, "Next: `%s` builds a new database from the valid blocks, and keeps this one.\n"+
		"The node downloads lost blocks again from its peers, or `cairn db import` reads them from a file.\n", v.Next)
}
