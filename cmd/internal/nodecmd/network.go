package nodecmd

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/terminal"
	"cairn/internal/english"
	"cairn/node/finality"
	"cairn/rpc"
)

// NetworkCommand returns the command `cairn network`.
func NetworkCommand() *cobra.Command {
	cmd := cmdutil.Group("network", "Create, list and delete networks with your own coin and rules",
		networkNewCommand(), networkListCommand(), networkShowCommand(), networkRemoveCommand())
	cmd.Long = "A network of your own has its own genesis block, so no other chain can replace its chain.\n" +
		"--network NAME or CAIRN_NETWORK selects it, and its nodes behave as on dev. Other computers\n" +
		"need only the code that --invite prints."
	cmd.Example = newNetworkExample +
		"  export CAIRN_NETWORK=club\n  cairn node start --mine --invite\n  cairn node start kim\n  cairn send kim 5\n" +
		"  cairn node stop --all\n  cairn network rm club\n  unset CAIRN_NETWORK"
	return cmd
}

// CompleteNetworks completes the name of a built-in or named network.
func CompleteNetworks(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
	return append(chain.Networks(), localnode.NetworkNames()...), cobra.ShellCompDirectiveNoFileComp
}

// networkInfo describes a network in the results of `cairn network`.
type networkInfo struct {
	Name        string      `json:"name"`
	Genesis     chain.Hash  `json:"genesis"`
	File        string      `json:"file,omitempty"` // only for a named network
	Prefix      string      `json:"prefix"`
	Spacing     int64       `json:"spacing"`    // in seconds; 0 if blocks are mined on request
	Difficulty  float64     `json:"difficulty"` // hashes that each of the first blocks needs on average
	BlockSize   int         `json:"block_size"`
	Subsidy     rpc.Amount  `json:"subsidy"`
	Halving     uint64      `json:"halving"`
	Maturity    uint64      `json:"maturity"`
	Premine     rpc.Amount  `json:"premine"`
	Supply      *rpc.Amount `json:"supply"`       // nil if it is no valid amount
	DustFrom    uint64      `json:"dust_from"`    // first block whose subsidy is not worth the usual fee of spending it
	RewardsEnd  uint64      `json:"rewards_end"`  // first block without a subsidy
	NextSubsidy rpc.Amount  `json:"next_subsidy"` // subsidy of the block after Height
	Height      uint64      `json:"height"`       // of the heaviest chain that the user's nodes have noted
	Validators  []string    `json:"validators,omitempty"`
	Quorum      int         `json:"quorum,omitempty"`
	Port        int         `json:"port"`
	Nodes       []string    `json:"nodes"`
}

// describeNetwork returns the description of a network, with those of the given nodes that belong to it.
func describeNetwork(p *chain.Params, nodes localnode.Nodes) networkInfo {
	info := networkInfo{
		Name: p.Name, Genesis: p.GenesisID(), Prefix: p.Prefix, BlockSize: p.MaxBlock, Subsidy: rpc.Amount(p.Subsidy(0)),
		Halving: p.HalvingInterval(), Maturity: p.Maturity, Port: p.Ports.P2P, Nodes: append([]string{}, nodes.On(p).Names()...),
	}
	info.Difficulty, _ = chain.NextBits(p, p.GenesisState()).Work().Big().Float64()
	end := localwallet.SubsidyEndOf(p)
	info.DustFrom, info.RewardsEnd, info.Height = end.Dust, end.Zero, nodes.On(p).Height()
	info.NextSubsidy = rpc.Amount(p.Subsidy(info.Height + 1))
	if !p.OnDemand {
		info.Spacing = p.Spacing
	}
	if localnode.IsNamedNetwork(p) {
		info.File, _ = localnode.NetworkPath(p.Name) // the file has just been read
	}
	for _, out := range p.Genesis.Coinbase.Outputs {
		info.Premine += rpc.Amount(out.Value)
	}
	if supply, ok := p.Supply(); ok {
		info.Supply = new(rpc.Amount(supply))
	}
	if p.Validators != nil {
		info.Quorum = finality.New(p).Quorum()
		for _, m := range p.Validators.Members {
			info.Validators = append(info.Validators, m.Name)
		}
	}
	return info
}

// print writes the rules in words.
func (n networkInfo) print(out io.Writer) {
	fmt.Fprintf(out, "network %s, genesis %s\n", n.Name, terminal.AbbreviateFor(out, n.Genesis.String()))
	var table terminal.Table
	table.Row("blocks", fmt.Sprintf("%s, of up to %d bytes", n.pace(), n.BlockSize))
	table.Row("work", fmt.Sprintf("at first %.0f hashes for a block", n.Difficulty))
	table.Row("reward", fmt.Sprintf("%s CRN, halved every %s, spendable after %s", n.Subsidy.Text(), blocks(n.Halving), blocks(n.Maturity)))
	if n.NextSubsidy != n.Subsidy {
		table.Row("", fmt.Sprintf("%s CRN for block %d", n.NextSubsidy.Text(), n.Height+1))
	}
	if n.DustFrom < n.RewardsEnd {
		table.Row("", "not worth a fee from "+n.heightWithTime(n.DustFrom))
	}
	table.Row("", "ends at "+n.heightWithTime(n.RewardsEnd))
	if n.Premine > 0 {
		table.Row("premine", fmt.Sprintf("%s CRN, spendable after %s", n.Premine.Text(), blocks(n.Maturity)))
	}
	if n.Supply != nil {
		table.Row("supply", "at most "+n.Supply.Text()+" CRN")
	}
	switch {
	case len(n.Validators) == 1:
		table.Row("finality", statustext.OnlyValidator(n.Validators[0]))
	case len(n.Validators) > 1:
		table.Row("finality", fmt.Sprintf("%d of the validators %s must agree", n.Quorum, english.List(n.Validators)))
	}
	table.Row("addresses", fmt.Sprintf("begin with %s1", n.Prefix))
	table.Row("port", n.Port)
	if n.File != "" {
		table.Row("file", belowHome(n.File))
	}
	if len(n.Nodes) > 0 {
		table.Row("nodes", english.CommaList(n.Nodes))
	}
	table.Print(out, "  ")
}

func (n networkInfo) pace() string {
	if n.Spacing == 0 {
		return "on request"
	}
	return fmt.Sprintf("every %d s", n.Spacing)
}

// heightWithTime names a height, and the time that the chain needs from its start to reach it.
func (n networkInfo) heightWithTime(height uint64) string {
	if n.Spacing == 0 {
		return fmt.Sprintf("block %d", height)
	}
	return fmt.Sprintf("block %d, after about %s", height, roughTime(float64(height)*float64(n.Spacing)))
}

// roughTime formats a number of seconds in the largest unit of which it has at least two.
func roughTime(seconds float64) string {
	const day = 24 * 3600
	for _, unit := range []struct {
		seconds float64
		name    string
	}{{365.25 * day, "years"}, {day, "days"}, {3600, "h"}, {60, "min"}} {
		if seconds >= 2*unit.seconds {
			return fmt.Sprintf("%.0f %s", seconds/unit.seconds, unit.name)
		}
	}
	return fmt.Sprintf("%.0f s", seconds)
}

func blocks(n uint64) string { return english.Plural(n, "block", "blocks") }

func networkListCommand() *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List the built-in networks and your own", Args: cmdutil.ExactArgs(), RunE: cmdutil.RunE(listNetworks),
		Example: "  cairn network list",
	}
}

func listNetworks(env *cmdutil.Env, _ []string) error {
	if env.Target().IsTyped() {
		return cmdutil.Usagef("this lists all networks: select no network or node, or run `cairn network show NAME` for one")
	}
	var list []networkInfo
	nodes := localnode.List()
	for _, name := range append(chain.Networks(), localnode.NetworkNames()...) {
		p, err := localnode.Network(name)
		if err != nil {
			fmt.Fprintln(env.Err, terminal.Printable("warning: "+err.Error()))
			continue
		}
		list = append(list, describeNetwork(p, nodes))
	}
	return env.Show(list, func(out io.Writer) {
		var table terminal.Table
		table.Row("NAME", "KIND", "BLOCKS", "REWARD", "NODES")
		for _, n := range list {
			kind := "built in"
			if n.File != "" {
				kind = "named"
			}
			table.Row(n.Name, kind, n.pace(), n.NextSubsidy.Text()+" CRN", english.CommaList(n.Nodes))
		}
		table.Print(out, "")
	})
}

func networkShowCommand() *cobra.Command {
	return &cobra.Command{
		Use: "show [NAME]", Short: "Show a network's rules and its total supply", Args: cmdutil.RangeArgs(0, "NAME"),
		Long:    "Shows the rules of a network, and when its rewards end. Without NAME, it is the one that\ncommands use.",
		Example: "  cairn network show club\n  cairn network show --node ben --json",
		RunE:    cmdutil.RunE(showNetwork), ValidArgsFunction: CompleteNetworks,
	}
}

func showNetwork(env *cmdutil.Env, names []string) error {
	find := env.Target().Params
	if len(names) > 0 {
		if err := checkOneNetwork(env, names[0]); err != nil {
			return err
		}
		find = func() (*chain.Params, error) { return localnode.Network(names[0]) }
	}
	p, err := find()
	if err != nil {
		return err
	}
	info := describeNetwork(p, env.Target().Nodes())
	return env.Show(info, info.print)
}

// checkOneNetwork refuses a flag that selects another network or a node, because the argument names a network.
func checkOneNetwork(env *cmdutil.Env, name string) error {
	switch r := env.Request(); {
	case r.Network.IsTyped() && r.Network.Value != name:
		return cmdutil.Usagef("%s and --network %s conflict: use only one of them", name, r.Network.Value)
	case r.NetworkFile.IsTyped():
		return cmdutil.Usagef("%s and --network-file conflict: use only one of them", name)
	}
	return checkOneSelection(env, name)
}
