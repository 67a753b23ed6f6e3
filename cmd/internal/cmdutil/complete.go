package cmdutil

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// CompleteNodes completes the name of one of the user's nodes.
func CompleteNodes(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	return NewEnv(cmd).Target().Nodes().Names(), cobra.ShellCompDirectiveNoFileComp
}

// CompleteLabNodes completes a node's name with those of the running lab's nodes.
func CompleteLabNodes(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	l, err := NewEnv(cmd).Target().OpenLab()
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return l.Nodes.Names(), cobra.ShellCompDirectiveNoFileComp
}

const acceptsName = "cairn_accepts_name" // annotation of a flag

// MarkAcceptsName marks a flag whose value is an address, or the name of one of the user's nodes.
func MarkAcceptsName(flags *pflag.FlagSet, name string) {
	_ = flags.SetAnnotation(name, acceptsName, []string{"true"}) // this fails only if there is no such flag
}

// AcceptsName reports whether MarkAcceptsName has marked a flag.
func AcceptsName(f *pflag.Flag) bool { return f.Annotations[acceptsName] != nil }
