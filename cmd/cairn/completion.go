package main

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/nodecmd"
	"cairn/rpc"
)

// completionPatience limits how long shell completion waits for an answer from the node. Tests change it.
var completionPatience = time.Second

// addCompletion adds shell completion for all flags and arguments whose possible values can be listed. For the
// others, the shell completes file names.
func addCompletion(root *cobra.Command) {
	cmdutil.EachCommand(root, func(cmd *cobra.Command) {
		cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
			if words := flagWords(f); words != nil {
				_ = cmd.RegisterFlagCompletionFunc(f.Name, words) // this fails only if the flag already has completions
			}
		})
		if cmd.ValidArgsFunction == nil {
			cmd.ValidArgsFunction = argumentWords(cmd)
		}
	})
	_ = root.RegisterFlagCompletionFunc("network", nodecmd.CompleteNetworks)
	_ = root.RegisterFlagCompletionFunc("node", cmdutil.CompleteNodes)
	_ = root.MarkPersistentFlagDirname("data-dir")
	_ = root.MarkPersistentFlagDirname("dir")
}

// flagWords returns a function that completes the value of a flag, or nil if the possible values cannot be listed.
// The flag's name, or the placeholder in its usage text, determines the possible values.
func flagWords(f *pflag.Flag) cobra.CompletionFunc {
	value, _ := pflag.UnquoteUsage(f)
	switch {
	case f.Name == "log-level":
		return oneOf("debug", "info", "warn", "error")
	case f.Name == "log-format":
		return oneOf("text", "json")
	case value == "NODES":
		return oneOf("all", "quorum")
	case value == "NODE":
		return cmdutil.CompleteLabNodes
	case cmdutil.AcceptsName(f):
		return allOf(cmdutil.CompleteNodes, walletAddress)
	case value == "ADDRESS":
		return walletAddress
	}
	return nil
}

func oneOf(words ...string) cobra.CompletionFunc {
	return cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)
}

// allOf returns a function that suggests the words of all the given functions.
func allOf(sources ...cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, begun string) (all []cobra.Completion, _ cobra.ShellCompDirective) {
		for _, source := range sources {
			words, _ := source(cmd, args, begun)
			all = append(all, words...)
		}
		return all, cobra.ShellCompDirectiveNoFileComp
	}
}

// firstOnly returns a function that completes the first argument with the given words, and suggests nothing for any
// further argument.
func firstOnly(words cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, begun string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return words(cmd, args, begun)
	}
}

// argumentWords returns a function that completes the first argument of a command. The placeholder in the command's
// usage line determines the possible values.
func argumentWords(cmd *cobra.Command) cobra.CompletionFunc {
	switch {
	case strings.HasPrefix(cmd.Use, "rpc "):
		return firstOnly(oneOf(rpc.Methods()...))
	case strings.HasPrefix(cmd.Use, "send ADDRESS"):
		return firstOnly(cmdutil.CompleteNodes)
	case strings.HasPrefix(cmd.Use, "wait "):
		return firstOnly(allOf(cmdutil.CompleteNodes, fromNode(waitingTxs)))
	case strings.Contains(cmd.Use, "TXID"):
		return firstOnly(fromNode(waitingTxs))
	case strings.Contains(cmd.Use, "PEER-ID"):
		return firstOnly(allOf(cmdutil.CompleteNodes, fromNode(peerIDs)))
	case strings.Contains(cmd.Use, "NAME | HOST:PORT"):
		return firstOnly(cmdutil.CompleteNodes)
	case strings.Contains(cmd.Use, "FILE"), strings.Contains(cmd.Use, "DIRECTORY"):
		return nil
	}
	return cobra.NoFileCompletions
}

// fromNode returns a completion function that requests the possible values from the node by calling the given
// function. If that call fails, the completion function suggests nothing.
func fromNode(list func(context.Context, *rpc.Client) ([]string, error)) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		const none = cobra.ShellCompDirectiveNoFileComp
		if cmdutil.Configure(cmd) != nil {
			return nil, none
		}
		node, err := cmdutil.NewEnv(cmd).Target().Dial()
		if err != nil {
			return nil, none
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), completionPatience)
		defer cancel()
		words, err := list(ctx, node)
		if err != nil {
			return nil, none
		}
		return words, none
	}
}

func waitingTxs(ctx context.Context, node *rpc.Client) (list []string, err error) {
	ids, err := nodeclient.Call[[]chain.Hash](ctx, node, "getrawmempool")
	for _, id := range ids {
		list = append(list, id.String())
	}
	return list, err
}

func peerIDs(ctx context.Context, node *rpc.Client) (list []string, err error) {
	peers, err := nodeclient.Call[[]rpc.Peer](ctx, node, "getpeerinfo")
	for _, p := range peers {
		list = append(list, rpc.Clean(p.ID)+"\t"+rpc.Clean(p.Address))
	}
	return list, err
}

// walletAddress completes an address for rewards with the wallet's own one. The others may be customers'.
func walletAddress(cmd *cobra.Command, _ []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
	const none = cobra.ShellCompDirectiveNoFileComp
	if cmdutil.Configure(cmd) != nil {
		return nil, none
	}
	w, err := localwallet.Open(cmdutil.NewEnv(cmd))
	if err != nil {
		return nil, none
	}
	p, err := localwallet.Params(cmdutil.NewEnv(cmd), w)
	if err != nil {
		return nil, none
	}
	own, err := w.RewardAddress()
	if err != nil {
		return nil, none
	}
	return []cobra.Completion{p.FormatAddress(own)}, none
}
