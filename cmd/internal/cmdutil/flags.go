package cmdutil

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// flagFormats contains, for each type of flag, a description of the valid values.
var flagFormats = map[string]string{
	"bool":     "true or false",
	"int":      "a whole number",
	"int64":    "a whole number",
	"uint":     "a whole number, 0 or more",
	"uint64":   "a whole number, 0 or more",
	"float64":  "a number like 0.5",
	"duration": "a duration like 90s or 5m",
	GoalType:   "a whole number, or the word final",
}

// GoalType is the type of a flag that says how long to wait for a payment.
const GoalType = "goal"

// FlagError returns a usage error that explains an error from the library pflag.
func FlagError(cmd *cobra.Command, err error) error {
	var value *pflag.InvalidValueError
	var missing *pflag.ValueRequiredError
	var strange *pflag.NotExistError
	var broken *pflag.InvalidSyntaxError
	switch {
	case errors.As(err, &value):
		err = badValue("--"+value.GetFlag().Name, value.GetFlag(), value.GetValue())
	case errors.As(err, &missing):
		err = fmt.Errorf("--%s needs a value: %s", missing.GetFlag().Name, flagFormat(missing.GetFlag()))
	// Report the unknown subcommand instead, because the flag may belong to it.
	case errors.As(err, &strange) && cmd.HasSubCommands() && cmd.Flags().NArg() > 0:
		err = NoArgs(cmd, cmd.Flags().Args())
	case errors.As(err, &strange):
		err = noFlag(cmd, strange)
	case errors.As(err, &broken):
		err = fmt.Errorf("%q is not a valid flag: write --NAME VALUE or --NAME=VALUE", withoutValue(broken.GetSpecifiedFlag()))
	}
	return marked(err, errUsage)
}

// withoutValue returns an unknown flag up to its value, which may be a password.
func withoutValue(flag string) string {
	name, _, _ := strings.Cut(flag, "=")
	return name
}

// badValue returns the error for an invalid value of the flag or argument with the given name.
func badValue(name string, f *pflag.Flag, value string) error {
	return fmt.Errorf("%s %q: expected %s", name, value, flagFormat(f))
}

func flagFormat(f *pflag.Flag) string {
	if words := flagFormats[f.Value.Type()]; words != "" {
		return words
	}
	_, usage := pflag.UnquoteUsage(f)
	return usage
}

// noFlag returns the error for an unknown flag. A negative number such as -5 also looks like an unknown flag to pflag.
// As no flag's name consists of digits, noFlag recognises negative numbers, and returns a different error for them.
func noFlag(cmd *cobra.Command, err *pflag.NotExistError) error {
	letters := withoutValue(err.GetSpecifiedShortnames())
	if letters == "" {
		return fmt.Errorf("%s has no flag --%s", cmd.CommandPath(), err.GetSpecifiedName())
	}
	if strings.Trim(letters, ".0123456789") != "" {
		return fmt.Errorf("%s has no flag -%s", cmd.CommandPath(), letters)
	}
	if words := cmd.Annotations[belowZero]; words != "" {
		return fmt.Errorf(words, "-"+letters)
	}
	return fmt.Errorf("%q looks like a flag; to pass it as an argument, put -- before it", "-"+letters)
}

// ArgumentFor is for commands that accept a value either as a flag or as their first argument. It sets the flag to
// the argument, if there is one. If the user has set both, ArgumentFor returns an error.
func (env *Env) ArgumentFor(flag string, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if env.IsTyped(flag) {
		return Usagef("%q and --%s set the same value: give only one of them", args[0], flag)
	}
	f := env.flags.Lookup(flag)
	f.Changed = false // forget any setting, so that the value counts as typed, also for CommandLineFlags
	delete(f.Annotations, comesFrom)
	if err := env.flags.Set(flag, args[0]); err != nil {
		return Usagef("%w", badValue(strings.ToUpper(flag), f, args[0]))
	}
	return nil
}

// belowZero is the key of the command annotation that contains the error for negative arguments (see RefuseNegative).
const belowZero = "below zero"

// RefuseNegative sets the format string of the error that a command returns if its argument is a negative number.
func RefuseNegative(cmd *cobra.Command, words string) *cobra.Command {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[belowZero] = words
	return cmd
}

// NegativeAmount is the format string of the error for payments with a negative amount.
const NegativeAmount = "amount %q is negative: give a number of CRN above 0"

// CommandLineFlags returns the flags on the command line, other than the given ones, as arguments for a process in
// any folder.
func (env *Env) CommandLineFlags(except ...string) (args []string) {
	env.flags.Visit(func(f *pflag.Flag) {
		value := f.Value.String()
		if IsPath(f) {
			value = pathForAnyFolder(f, value)
		}
		if !slices.Contains(except, f.Name) {
			args = append(args, "--"+f.Name+"="+value)
		}
	})
	return args
}
