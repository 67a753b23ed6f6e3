package nodecmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/internal/datadir"
	"cairn/node/finality/validatorkey"
	"cairn/p2p"
	"cairn/wallet"
)

// newNetworkExample creates a coin whose reward is halved about every two months.
const newNetworkExample = "  cairn network new club --prefix club --spacing 5 --subsidy 10 --halving 1000000 --premine 1000\n"

type newNetworkOptions struct {
	rules      ruleOptions
	votes      voteOptions
	validators []string
}

func networkNewCommand() *cobra.Command {
	o := newNetworkOptions{rules: ruleOptions{}}
	cmd := &cobra.Command{
		Use: "new NAME", Short: "Create a network with its own genesis block", Args: cmdutil.ExactArgs("NAME"), RunE: cmdutil.RunE(o.run),
		Long: "Creates a network with the rules of dev, except those that you set, and a wallet without a\n" +
			"passphrase for its home. The rules can never change. Each validator becomes one of your\n" +
			"nodes, unless you write NAME=KEY, with the public key from `cairn finality key`.",
		Example: newNetworkExample + "  cairn network new senate --validators a,b,c,d",
	}
	o.rules.addFlags(cmd.Flags())
	o.votes.addFlags(cmd.Flags())
	cmd.Flags().StringSliceVar(&o.validators, "validators", nil, "the `NAMES` of the nodes whose votes make blocks final, like a,b,c,d")
	cmd.Flags().VisitAll(func(f *pflag.Flag) { configfile.CommandLineOnly(cmd, f.Name) }) // a leftover setting must not become a rule
	return cmd
}

func (o *newNetworkOptions) run(env *cmdutil.Env, args []string) error {
	name := args[0]
	if err := localnode.CheckNetworkName(name); err != nil {
		return cmdutil.Usagef("%w", err)
	}
	if err := checkOneNetwork(env, name); err != nil {
		return err
	}
	rules, err := o.rules.rules(env, name)
	if err != nil {
		return err
	}
	if rules.params.Validators, err = o.committee(env); err != nil {
		return err
	}
	p, err := createNetwork(env, rules)
	if err != nil {
		return err
	}
	info := describeNetwork(p, localnode.List())
	return env.ShowDone(info, func(out io.Writer) {
		info.print(out)
		fmt.Fprintf(out, "Next:\n  %s\n  cairn node start --mine\n", cmdutil.ShellExport(cmdutil.EnvName("network"), name))
		switch {
		case len(info.Nodes) == 1:
			fmt.Fprintf(out, "  cairn node start %s\n", info.Nodes[0])
		case len(info.Nodes) > 1:
			fmt.Fprintf(out, "  cairn node start --all --network %s\n", name)
		}
		fmt.Fprintln(out, "To let other computers join, add --invite to --mine.")
	})
}

// committee returns the validators, or nil if the network has none.
func (o *newNetworkOptions) committee(env *cmdutil.Env) (*chain.Validators, error) {
	if !env.IsSet("validators") {
		if env.IsSet("depth") || env.IsSet("epoch") {
			return nil, cmdutil.Usagef("--depth and --epoch say how validators vote: add --validators")
		}
		return nil, nil
	}
	v, err := o.votes.validators()
	if err != nil {
		return nil, err
	}
	for i, word := range o.validators {
		m, err := parseValidator(word, i)
		if err != nil {
			return nil, cmdutil.Usagef("%w: %w", flagname.Wrong("validators"), err)
		}
		v.Members = append(v.Members, m)
	}
	if err := v.Check(); err != nil {
		return nil, cmdutil.Usagef("%w: %w", flagname.Wrong("validators"), err)
	}
	return v, nil
}

// parseValidator parses NAME or NAME=KEY. A validator without a key gets the placeholder for its seat.
func parseValidator(word string, seat int) (chain.Validator, error) {
	name, key, hasKey := strings.Cut(strings.TrimSpace(word), "=")
	m := chain.Validator{Name: name, Key: missingKey(seat)}
	if err := localnode.CheckName(name); err != nil || !hasKey {
		return m, err
	}
	public, err := parseValidatorKey(key)
	if err != nil {
		return m, fmt.Errorf("%s: %w", name, err)
	}
	return chain.Validator{Name: name, Key: public}, nil
}

// missingKey stands for a key that has not been created yet. It differs between seats, as the keys of a committee must.
func missingKey(seat int) chain.PublicKey { return chain.PublicKey{byte(seat)} }

// localValidators returns the validators that become the user's nodes.
func localValidators(p *chain.Params) (list []*chain.Validator) {
	if p.Validators == nil {
		return nil
	}
	for seat, m := range p.Validators.Members {
		if m.Key == missingKey(seat) {
			list = append(list, &p.Validators.Members[seat])
		}
	}
	return list
}

// createNetwork adds a named network with its first nodes. If it fails, it leaves nothing behind.
func createNetwork(env *cmdutil.Env, rules networkRules) (p *chain.Params, err error) {
	lock, err := lockStarts(env)
	if err != nil {
		return nil, err
	}
	defer lock.Close()
	draft, err := localnode.NewDraft()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, draft.Discard()) }()
	if err := checkNamesAreFree(env, rules.params); err != nil {
		return nil, err
	}
	owner, err := draftNodes(draft, rules.params)
	if err != nil {
		return nil, err
	}
	rules.params.Ports = portsForNetwork()
	if p, err = rules.mineWithProgress(env, owner); err != nil {
		return nil, explainInterrupt(env.Context(), err, "nothing was created")
	}
	return p, draft.Commit(p)
}

func checkNamesAreFree(env *cmdutil.Env, p *chain.Params) error {
	if err := localnode.CheckNetworkIsFree(p.Name, chain.Hash{}); err != nil {
		return cmdutil.Usagef("choose another name: %w", err)
	}
	nodes := env.Target().Nodes()
	for _, m := range localValidators(p) {
		if !isFreeName(nodes, m.Name) {
			return cmdutil.Usagef("--validators: you already have a node called %s: choose another name, such as %s",
				m.Name, freeName(nodes, m.Name))
		}
	}
	return nil
}

// isFreeName reports whether `cairn node start NAME` would create a node.
func isFreeName(nodes localnode.Nodes, name string) bool {
	dir, err := localnode.NamedDir(name)
	if err != nil || strings.EqualFold(name, localnode.Home) {
		return false
	}
	_, missing := os.Lstat(dir)
	return missing != nil && !slices.ContainsFunc(nodes, func(n localnode.Node) bool { return n.HasName(name) })
}

// freeName returns a name for a new node: the wished one, or that with a number. If the wish is no short name, the
// result begins with "node".
func freeName(nodes localnode.Nodes, wish string) string {
	if !localnode.IsName(wish + "9999") {
		wish = "node"
	}
	name := wish
	for i := 2; !isFreeName(nodes, name) && i <= len(nodes)+100; i++ { // without a home directory, no name is free
		name = fmt.Sprint(wish, i)
	}
	return name
}

// draftNodes prepares home and the validators, whose keys it adds to p. It returns the first address of home.
func draftNodes(draft localnode.Draft, p *chain.Params) (chain.Address, error) {
	for _, m := range localValidators(p) {
		if err := draftValidator(draft, p.Name, m); err != nil {
			return chain.Address{}, err
		}
	}
	_, w, err := draftWallet(draft, p.Name, localnode.Home)
	if err != nil {
		return chain.Address{}, err
	}
	return w.Address(wallet.Receive, 0)
}

func draftWallet(draft localnode.Draft, network, name string) (dir string, w *wallet.Wallet, err error) {
	if dir, err = draft.NodeDir(name); err != nil {
		return "", nil, err
	}
	path := filepath.Join(dir, datadir.Wallet)
	if err := noderun.CreateWallet(path, network); err != nil {
		return "", nil, err
	}
	w, err = wallet.Open(path)
	return dir, w, err
}

// draftValidator prepares a node as if `cairn node start NAME` had run, so that `cairn node start --all` starts it.
func draftValidator(draft localnode.Draft, network string, m *chain.Validator) error {
	dir, _, err := draftWallet(draft, network, m.Name)
	if err != nil {
		return err
	}
	key, err := validatorkey.Create(dir)
	if err != nil {
		return err
	}
	m.Key = key.Public()
	if _, err := p2p.LoadKey(filepath.Join(dir, datadir.HostKey)); err != nil {
		return err
	}
	flags := localnode.Flags{"name": {m.Name}, "peer": {localnode.All}}
	return localnode.Start{Flags: flags, Complete: true, Rules: localnode.RulesByName, Name: m.Name, Background: true}.Write(dir)
}

// portsForNetwork returns default ports for a named network: below those of dev, and shared with as few of the user's
// other networks as possible, so that each home keeps its ports whichever starts first.
func portsForNetwork() chain.Ports {
	const first, step, ranges = 20421, 1000, 9
	users := map[int]int{}
	for _, name := range localnode.NetworkNames() {
		if p, err := localnode.Network(name); err == nil {
			users[p.Ports.P2P]++
		}
	}
	best := first
	for port := first; port < first+ranges*step; port += step {
		if users[port] < users[best] {
			best = port
		}
	}
	return chain.Ports{P2P: best, RPC: best + 1, Stratum: best + 2}
}
