package nodecmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/atomicfile"
	"cairn/internal/english"
	"cairn/node/finality"
	"cairn/node/finality/validatorkey"
	"cairn/store"
)

// FinalityCommand returns the command `cairn finality`.
func FinalityCommand() *cobra.Command {
	return cmdutil.Group("finality", "Set up validators, whose votes make blocks final, and check evidence against them",
		finalityKeyCommand(), finalityNetworkCommand(), finalityVerifyCommand())
}

func finalityKeyCommand() *cobra.Command {
	return &cobra.Command{
		Use: "key", Short: "Create a validator's key in a data directory, and print its public key", Args: cmdutil.ExactArgs(),
		Long: "Creates the file " + validatorkey.File + " in the data directory, unless it exists, and prints the public\n" +
			"key for `cairn finality network`. A node votes if its data directory contains this file.\n" +
			"Never use one key in two data directories of a network: their votes may convict it.\n" +
			"To replace a lost disk or restore a backup, copy only this file, without the folder " + validatorkey.Votes + ".\n" +
			"The node then listens to the other validators, and votes again as soon as that is safe.",
		Example: "  cairn finality key --data-dir ann",
		RunE:    cmdutil.RunE(runFinalityKey),
	}
}

func runFinalityKey(env *cmdutil.Env, _ []string) error {
	if !env.Target().DataDir.IsSet() {
		return cmdutil.Usagef("--data-dir is missing: name a new directory for the validator's node")
	}
	dir, err := makeDataDir(env)
	if err != nil {
		return err
	}
	key, err := validatorkey.Load(dir)
	if errors.Is(err, fs.ErrNotExist) {
		if store.Exists(dir) {
			return fmt.Errorf("%s already contains a chain, whose validators cannot change: name a new directory", dir)
		}
		key, err = validatorkey.Create(dir)
	}
	if err != nil {
		return err
	}
	_ = localnode.At(dir).Register() // only so that parseValidatorKey recognises the private key
	public := chain.PublicKey(key.Public())
	return env.Show(map[string]chain.PublicKey{"key": public}, func(out io.Writer) { fmt.Fprintln(out, public) })
}

type networkOptions struct{ voteOptions }

func finalityNetworkCommand() *cobra.Command {
	var o networkOptions
	cmd := &cobra.Command{
		Use: "network FILE NAME=KEY…", Short: "Create the file of a new network with validators",
		Long: "Writes a network file with a new genesis block, the rules of dev, and the given validators.\n" +
			"Each KEY is a public key from `cairn finality key`. The network is named after the file. Its\n" +
			"validators, depth and epoch can never change. `cairn network new --validators` also\n" +
			"sets other rules, and needs no file.",
		Example: "  cairn finality network club.json ann=KEY ben=KEY cat=KEY dan=KEY",
		Args:    cmdutil.MinArgs("FILE", "NAME=KEY"),
		RunE:    cmdutil.RunE(o.run),
	}
	o.addFlags(cmd.Flags())
	return cmd
}

func (o *networkOptions) run(env *cmdutil.Env, args []string) error {
	v, err := o.validators()
	if err != nil {
		return err
	}
	for _, arg := range args[1:] {
		name, key, hasKey := strings.Cut(valuetext.Sanitize(arg), "=")
		if !hasKey {
			return cmdutil.Usagef("%q is not NAME=KEY: `cairn finality key` prints a validator's KEY", arg)
		}
		member := chain.Validator{Name: name}
		if member.Key, err = parseValidatorKey(key); err != nil {
			return cmdutil.Usagef("validator %s: %w", name, err)
		}
		v.Members = append(v.Members, member)
	}
	if err := v.Check(); err != nil {
		return cmdutil.Usagef("%w", err)
	}
	p, err := writeNetwork(env, args[0], v)
	if err != nil {
		return err
	}
	return env.Show(p, func(out io.Writer) {
		fmt.Fprintf(out, "network %s, genesis %v\n", p.Name, p.GenesisID())
		fmt.Fprintf(out, "a block becomes final with the votes of %d of %s\n", finality.New(p).Quorum(),
			english.Plural(len(v.Members), "validator", "validators"))
		fmt.Fprintf(out, "give %s to everyone who runs a node\n", args[0])
	})
}

// writeNetwork creates a network with validators, and writes it to a new file.
func writeNetwork(env *cmdutil.Env, path string, v *chain.Validators) (*chain.Params, error) {
	rules := devRules(strings.TrimSuffix(filepath.Base(path), ".json"))
	rules.params.Validators = v
	if _, err := chain.Network(rules.params.Name); err == nil {
		return nil, cmdutil.Usagef("%s is a built-in network: choose another name for the file", rules.params.Name)
	}
	p, err := rules.mine(env.Context(), chain.Address{})
	if err != nil {
		return nil, cmp.Or(env.Context().Err(), cmdutil.Usagef("%w: choose another name for the file", err))
	}
	text, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		return nil, err
	}
	if _, err := os.Lstat(path); err == nil {
		return nil, fmt.Errorf("%s exists and was not changed: choose another name", path)
	}
	return p, atomicfile.WriteShared(path, append(text, '\n'))
}

// loadValidator returns the validator's key in a data directory, or nil if there is none.
func loadValidator(p *chain.Params, dir string) (*schnorr.PrivateKey, error) {
	key, err := validatorkey.Load(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err == nil && seatOf(p, key) < 0 {
		err = fmt.Errorf("the key in %s is not that of a validator of network %s: give the right --network-file, "+
			"or move the key away to run the node without voting",
			filepath.Join(dir, validatorkey.File), p.Name)
	}
	return key, err
}

// seatOf returns the seat of a validator's key, or −1 if it has none.
func seatOf(p *chain.Params, key *schnorr.PrivateKey) int {
	if key == nil || p.Validators == nil {
		return -1
	}
	return slices.IndexFunc(p.Validators.Members, func(m chain.Validator) bool { return m.Key == key.Public() })
}

// printVoting prints whether the node votes, if the network has validators.
func printVoting(w io.Writer, p *chain.Params, key *schnorr.PrivateKey) {
	v := p.Validators
	if v == nil {
		return
	}
	role, seat := "observes", seatOf(p, key)
	if seat >= 0 {
		role = "is validator " + v.Members[seat].Name
	}
	rule := fmt.Sprintf("%d of %d validators must agree", finality.New(p).Quorum(), len(v.Members))
	switch {
	case len(v.Members) > 1:
	case seat >= 0:
		rule = "there is no other"
	default:
		rule = statustext.OnlyValidator(v.Members[0].Name)
	}
	fmt.Fprintf(w, "  finality %s; %s\n", role, rule)
}
