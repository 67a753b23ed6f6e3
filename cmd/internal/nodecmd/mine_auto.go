package nodecmd

import (
	"time"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/query"
	"cairn/daemon"
)

// autoOptions contains the flags with which a node mines without a request, on a network whose blocks are on demand.
type autoOptions struct {
	depth    int
	interval time.Duration
}

func (o *autoOptions) addFlags(c *cobra.Command) {
	c.Flags().IntVar(&o.depth, "automine", 0, "on regtest, give each payment `N` confirmations at once")
	c.Flags().Var((*interval)(&o.interval), "block-time", "on regtest, mine a block after each `INTERVAL`, like 5s")
}

func (o autoOptions) isOn() bool { return o != autoOptions{} }

func (o autoOptions) check(p *chain.Params) error {
	switch {
	case o.depth < 0, o.depth > daemon.MaxAutoMine:
		return cmdutil.Usagef("--automine %d: give a number of blocks from 1 to %d, or 0 for none", o.depth, daemon.MaxAutoMine)
	case o.interval != 0 && o.interval < daemon.MinBlockTime:
		return cmdutil.Usagef("--block-time %v: give a duration of at least %v, like 5s, or 0 for none", o.interval, daemon.MinBlockTime)
	case o.isOn() && !p.OnDemand:
		return cmdutil.Usagef("--automine and --block-time need a network with blocks on demand: add --network regtest, "+
			"or use --mine instead, with which %s has a block about every %d s", p.Name, p.Spacing)
	}
	return nil
}

func (o autoOptions) String() string { return query.DescribeAutomaticBlocks(o.depth, o.interval) }
