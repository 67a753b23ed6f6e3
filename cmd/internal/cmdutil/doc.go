// Package cmdutil runs a command, from its command line to its exit code. It has the environment in which the command
// runs (Env), flags and their sources, prompts, signals and errors. Package target selects the node.
//
// A command consists of a constructor, an options struct and a run function. The constructor returns a cobra.Command,
// and binds its flags to the fields of the struct. The run function receives the options and an Env, and does not use
// cobra. RunE connects the two.
package cmdutil
