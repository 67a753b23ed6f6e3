package nodecmd

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/terminal"
	"cairn/node/finality"
)

// finalityVerifyCommand returns the command `cairn finality verify`.
func finalityVerifyCommand() *cobra.Command {
	return &cobra.Command{
		Use: "verify {FILE | -}", Short: "Check evidence against validators, without a node or a chain",
		Long: "Verifies every signature in a file of evidence, and prints the blocks that it proves final\n" +
			"and the validators that it convicts. A node writes such a file, votes/evidence.json in its\n" +
			"data directory, when it convicts a validator. Anyone can invent validators, so add\n" +
			"--network-file, or the --data-dir of a node, to check that they are those of your network.\n\n" +
			"Exit codes: 0 valid, 1 invalid, 2 the file cannot be read, 64 usage error.",
		Example: "  cairn finality verify evidence.json --network-file club.json\n  cairn rpc getevidence | cairn finality verify -",
		Args:    cmdutil.ExactArgs("FILE"),
		RunE:    cmdutil.RunE(verifyEvidence),
	}
}

// evidenceVerdict is the result of `cairn finality verify`.
type evidenceVerdict struct {
	finality.Findings
	Genesis chain.Hash `json:"genesis"`
	Network string     `json:"network,omitempty"` // network whose validators signed; "" if the user selected none to compare with

	members []chain.Validator
}

func verifyEvidence(env *cmdutil.Env, args []string) error {
	text, err := cmdutil.ReadText(args[0], env.In)
	if err != nil {
		return err
	}
	var e finality.Evidence
	var v evidenceVerdict
	err = json.Unmarshal([]byte(text), &e) // sets Format even if another field has an unknown type
	if isNewerEvidence(e.Format) {
		return cmdutil.Unknown(fmt.Errorf("%s has the format %q, which this version cannot check: use a newer version", args[0], e.Format))
	}
	if err == nil {
		v.Findings, err = e.Verify()
	}
	if err != nil {
		return cmdutil.NegativeResult(fmt.Errorf("%s is not valid evidence: %w", args[0], err))
	}
	v.Genesis, v.members = e.Genesis, e.Committee.Members
	if t := env.Target(); t.HasNetwork() || t.DataDir.IsSet() {
		if v.Network, err = networkOfEvidence(env, &e); err != nil {
			return err
		}
	}
	return env.Show(v, v.print)
}

// isNewerEvidence reports whether a format is a later version of the one that package finality reads.
func isNewerEvidence(format string) bool {
	var version int
	_, err := fmt.Sscanf(format, "cairn-evidence/%d", &version)
	return err == nil && version > 1
}

// networkOfEvidence returns the name of the network that the user has selected, or an error if the evidence is about
// another.
func networkOfEvidence(env *cmdutil.Env, e *finality.Evidence) (string, error) {
	selected := env.Target().NamedNetwork // not Params: the default data directory may belong to another network of the same name
	if env.Target().DataDir.IsSet() {
		selected = env.Target().Params
	}
	p, err := selected()
	if err != nil {
		return "", err
	}
	if p.Validators == nil || p.GenesisID() != e.Genesis || p.Validators.Memo() != e.Committee.Memo() {
		return "", cmdutil.NegativeResult(fmt.Errorf("the signatures are valid, but they were not made on network %s with genesis %v",
			p.Name, p.GenesisID()))
	}
	return p.Name, nil
}

func (v *evidenceVerdict) print(out io.Writer) {
	fmt.Fprintln(out, "all signatures are valid")
	for _, b := range v.Final {
		block := terminal.AbbreviateFor(out, b.Block.String())
		fmt.Fprintf(out, "block %s at height %d is final, by the votes of %s\n", block, b.Height, strings.Join(b.Voters, ", "))
	}
	switch {
	case len(v.Final) < 2 || v.Final[0].Block == v.Final[1].Block:
	case v.Final[0].Height == v.Final[1].Height:
		fmt.Fprintln(out, "these blocks conflict, because they have the same height")
	default:
		terminal.Wrap(out, "",
			"the file contains no chain, so it does not prove that these blocks are on different branches; a conviction needs no chain")
	}
	for _, c := range v.Convicted {
		seat := slices.IndexFunc(v.members, func(m chain.Validator) bool { return m.Name == c.Validator })
		fmt.Fprintf(out, "%s is convicted: it %s\n  key %v\n", c.Validator, c.Why, v.members[seat].Key)
		for _, b := range c.Votes {
			block := terminal.AbbreviateFor(out, b.Block.String())
			fmt.Fprintf(out, "  in epoch %d for link %d, with block %s at height %d\n", b.Epoch, b.Length, block, b.Height)
		}
	}
	if len(v.Convicted) == 0 {
		fmt.Fprintln(out, "no validator is convicted")
	}
	if v.Network == "" {
		terminal.Wrap(out, "",
			"only the file says whose keys these are: add --network-file to check that they are the validators of your network")
		return
	}
	fmt.Fprintf(out, "the keys are those of the validators of network %s\n", v.Network)
}
