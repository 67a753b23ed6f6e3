package cmdutil

import "github.com/spf13/pflag"

// The functions in this file read flags by name, for commands that have no options struct yet.

// Flags returns the command's flags.
func (env *Env) Flags() *pflag.FlagSet { return env.flags }

// StringFlag returns the value of a flag as text, or "" if the command has no such flag.
func StringFlag(env *Env, name string) string { return env.flag(name) }

// BoolFlag returns the value of a boolean flag, or false if the command has no such flag.
func BoolFlag(env *Env, name string) bool { return env.flag(name) == "true" }

// Must unwraps the results of a method such as GetInt, which returns the value of a flag. Such a method fails only if
// the command does not define the flag. That would be a bug, so must panics.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
