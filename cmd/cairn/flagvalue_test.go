package main

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/configfile"
	"cairn/test/testfile"
)

// mayBeEmpty has the text flags that accept an empty value, by the reason. A name with a dot is for one command.
var mayBeEmpty = map[string]string{
	"it means off": `stratum metrics record log passphrase-file mnemonic-file rpc-user rpc-password proof.headers sim-sweep.csv
		lab-run.report sim-run.report sim-sweep.report sim-merge.report sim-show.report`,
	"it is a text":                  "memo message label name",
	"it is the address of a server": "node.rpc lab-node.rpc regtest.rpc listen",
	"it is no file, payee or network": `hashrate log-format log-level nat nodes seeds show part stage sandbox kernel block txid
		adversary depth risk convention difficulty alpha gamma ties block-size halving maturity prefix premine spacing subsidy`,
}

func TestTypedEmptyValueSelectsNothing(t *testing.T) {
	var allowed []string
	for _, flags := range mayBeEmpty {
		allowed = append(allowed, strings.Fields(flags)...)
	}
	for _, cmd := range cmdutil.AllCommands(rootCommand()) {
		if cmdutil.IsBuiltIn(cmd) || !cmd.Runnable() {
			continue
		}
		for _, flag := range textFlags(cmd) {
			key := configfile.Section(cmd) + "." + flag
			want := !slices.Contains(allowed, flag) && !slices.Contains(allowed, key)
			if got := refusesEmpty(t, cmd, flag); got != want {
				t.Errorf("%s: an empty value is refused: %t, want %t", key, got, want)
			}
		}
	}
}

func textFlags(cmd *cobra.Command) (names []string) {
	for _, flags := range []*pflag.FlagSet{cmd.LocalFlags(), cmd.InheritedFlags()} {
		flags.VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "string" {
				names = append(names, f.Name)
			}
		})
	}
	return names
}

// refusesEmpty checks a command line with an empty flag, but does not run it. It leaves the flag with another value.
func refusesEmpty(t *testing.T, cmd *cobra.Command, flag string) bool {
	t.Helper()
	parse := func(value string) error {
		if err := cmd.ParseFlags([]string{"--" + flag, value}); err != nil {
			t.Fatal(err)
		}
		return cmd.ValidateArgs(nil)
	}
	refusal, isEmpty := errors.AsType[*cmdutil.NoValueError](parse(""))
	_ = parse("other")
	return isEmpty && refusal.Flag == flag
}

func TestEmptySettingMeansUnset(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	run("node", "start", "--join", "").Expect(t, cmdutil.ExitFailure, "--join is empty: give it a value, or omit it")
	t.Setenv("CAIRN_JOIN", "")
	testfile.Write(t, "node.toml", "join = ''\nmine-to = ''\n")
	run("node", "--check", "--config", "node.toml").Expect(t, cmdutil.ExitOK)
}

func TestNoFlagTakesTheNextFlagAsItsValue(t *testing.T) {
	root := rootCommand()
	for _, cmd := range cmdutil.AllCommands(root) {
		if cmdutil.IsBuiltIn(cmd) || !cmd.Runnable() {
			continue
		}
		cmd.InheritedFlags() // adds them to Flags
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if !strings.HasPrefix(f.Value.Type(), "string") || f.Name == "without" {
				return
			}
			line := append(strings.Fields(cmd.CommandPath())[1:], "--"+f.Name, "--json")
			_, err := cmdutil.ParseLine(root, line)
			if refusal, ok := errors.AsType[*cmdutil.NoValueError](err); !ok || refusal.Flag != f.Name || refusal.Next != "--json" {
				t.Errorf("%q: %v", line, err)
			}
		})
	}
}

func TestValueMayLookLikeAFlag(t *testing.T) {
	for _, line := range []string{
		"node restart --without --mine", "node restart --without --peer=ben", "send ben 1 --memo=--dry-run", "send ben 1 --memo '-5 degrees'",
		"send ben 1 --memo '--dry-run is safe'", "send ben 1 --memo --mine", "send ben 1 --memo -", "send ben 1 --memo= --dry-run",
		"send ben 1 --yes --dry-run", "send ben 1 --memo dry-run", "send ben 1 --memo -- --dry-run",
		"regtest -- tool --data-dir --json", "regtest tool --data-dir --json", "course test -- node --stage --json",
	} {
		if _, err := cmdutil.ParseLine(rootCommand(), typedWords(line)); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
}

func TestSendRefusesFlagAsMemo(t *testing.T) {
	cmdtest.ExpectFailures(t, cmdtest.InEmptyHome(t), []cmdtest.Failure{
		{"send ben 1 --memo --dry-run", cmdutil.ExitFailure, []string{"--memo has no value before --dry-run:", "--memo=VALUE"}},
		{"send ben 1 --memo -y", cmdutil.ExitFailure, []string{"no value before -y:"}},
		{"send --memo --node=ben cat 1", cmdutil.ExitFailure, []string{"no value before --node:"}},
		{"send --memo --dry-run -- ben 1", cmdutil.ExitFailure, []string{"no value before --dry-run:"}},
		{"--data-dir --json status", cmdutil.ExitFailure, []string{"--data-dir has no value"}},
	})
}
