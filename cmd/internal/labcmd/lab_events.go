package labcmd

import (
	"context"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/labview"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/lab"
	"cairn/lab/scenario"
)

// eventCommands returns the commands that apply an event to the running lab. Their syntax is that of events in
// scenario files.
func eventCommands() []*cobra.Command {
	return []*cobra.Command{
		eventCommand("cut", "GROUP '|' GROUP",
			"Split the network, cut off a node, or cut one direction: 'node1 > node2' drops messages from node1 to node2",
			"  cairn lab cut node3\n  cairn lab cut node1 node2 '|' node3 node4\n  cairn lab cut 'node1 > node2'"),
		healCommand(),
		eventCommand("lose", "PERCENT% [NODE > NODE]", "Drop a percentage of the messages",
			"  cairn lab lose 30%\n  cairn lab lose 50% 'node1 > node2'"),
		eventCommand("slow", "NODE > NODE by TIME", "Delay the messages from some nodes to others",
			"  cairn lab slow 'node1 > node2 by 3s'"),
		eventCommand("stop", "NODE ...", "Shut down nodes cleanly; `cairn lab down` shuts down the whole lab",
			"  cairn lab stop node2"),
		eventCommand("kill", "NODE ...", "Kill nodes without a clean shutdown (kill -9)", "  cairn lab kill node2"),
		eventCommand("start", "NODE ...", "Start stopped or killed nodes, and wait until they answer", "  cairn lab start node2"),
		eventCommand("pause", "NODE ...", "Suspend nodes", "  cairn lab pause node2"),
		eventCommand("resume", "NODE ...", "Resume paused nodes", "  cairn lab resume node2"),
		eventCommand("wipe", "NODE ...", "Delete the chains of nodes, restart them and wait until they answer; they keep their wallets",
			"  cairn lab wipe node2"),
		eventCommand("skew", "NODE by TIME", "Set a node's clock ahead (+40s) or back (-40s); 0s corrects it",
			"  cairn lab skew node2 by +40s\n  cairn lab skew node2 by -40s"),
		eventCommand("turn", "NODE BEHAVIOUR [VICTIM | FILE | DEPTH deep]", "Make a node Byzantine: "+behaviourWords()+"; `honest` ends it",
			"  cairn lab turn node3 selfish\n  cairn lab turn node3 censoring node1\n"+
				"  cairn lab turn node3 following my.strategy\n  cairn lab turn node3 double-spending 3 deep"),
		powerCommand(),
		eventCommand("hashrate", "PERCENT%", "Set the total hash rate to a percentage of what it was at the start",
			"  cairn lab hashrate 50%"),
	}
}

func behaviourWords() string {
	var words []string
	for _, m := range scenario.Misbehaviours {
		word := string(m.Name)
		switch {
		case m.Victim:
			word += " VICTIM"
		case m.Strategy:
			word += " FILE"
		case m.Name == scenario.DoubleSpending:
			word += " [DEPTH deep]"
		}
		words = append(words, word)
	}
	return strings.Join(words, ", ")
}

func eventCommand(verb, args, short, example string) *cobra.Command {
	return inLab(&cobra.Command{
		Use: strings.TrimSpace(verb + " " + args), Short: short, Example: example,
		Args: cmdutil.MinArgs(args),
		RunE: withLab((&eventOptions{verb: verb}).run),
		ValidArgsFunction: func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
			names, directive := cmdutil.CompleteLabNodes(cmd, args, begun)
			return append(names, "all"), directive
		},
	})
}

// JoinNegativeTime joins the last words of `cairn lab skew node2 by -40s` to a single argument, "by -40s", because
// pflag would take -40s for a flag. The commands for events accept their words in any number of arguments.
func JoinNegativeTime(args []string) []string {
	for i, word := range args {
		if word == "--" { // the other arguments may belong to another program
			break
		}
		if i > 0 && args[i-1] == "by" && negativeTime.MatchString(word) {
			return slices.Concat(args[:i-1], []string{"by " + word}, args[i+1:])
		}
	}
	return args
}

var negativeTime = regexp.MustCompile(`^-[.0-9]`)

func healCommand() *cobra.Command {
	cmd := eventCommand("heal", "", "Remove all cuts, losses and delays", "  cairn lab heal\n  cairn lab heal --wait")
	o := eventOptions{verb: "heal"}
	cmd.Args, cmd.RunE = cobra.ArbitraryArgs, withLab(o.run)
	cmd.Flags().BoolVar(&o.wait, "wait", false, "wait until all running nodes have the same best chain, and know that of each other")
	return cmd
}

func powerCommand() *cobra.Command {
	cmd := eventCommand("power", "NODE WEIGHT", "Set a node's weight: its hash rate, relative to the others", "  cairn lab power node2 3")
	cmd.Long = "The nodes divide the total hash rate in proportion to their weights, which are 1 by\n" +
		"default. With the weight 3, one of three nodes has 3/5 of it. With 0, it does not mine."
	return cmd
}

// eventOptions contains the options of a command that applies an event to the running lab.
type eventOptions struct {
	verb string // first word of the event, as in a scenario
	wait bool   // whether to wait until the nodes agree; only `cairn lab heal` has this flag
}

func (o *eventOptions) run(env *cmdutil.Env, l *lab.Lab, args []string) error {
	event, err := withFiles(strings.Join(append([]string{o.verb}, args...), " "), ".")
	if err != nil {
		return cmdutil.BadInput(err)
	}
	warnOfWipe(env, l, event)
	if err := l.Ask(env.Context(), event); err != nil {
		return err
	}
	if !env.JSON && (o.verb == "power" || o.verb == "hashrate") {
		return sayHashRates(env, l)
	}
	if err := sayFaults(env, l); err != nil || !o.wait {
		return err
	}
	return waitForOneChain(env, newView(l))
}

// warnOfWipe warns if an event may stall finality for good. It leaves errors in the event to the lab.
func warnOfWipe(env *cmdutil.Env, l *lab.Lab, event string) {
	s, err := scenario.Parse(l.Scenario)
	if err != nil {
		return
	}
	e, err := s.Event(event, nil)
	if warning := s.WipeWarning(e); err == nil && warning != "" {
		terminal.Wrap(env.Err, "", "warning: "+warning)
	}
}

func waitForOneChain(env *cmdutil.Env, v *labView) error {
	ctx, cancel := context.WithTimeoutCause(env.Context(), labPatience,
		fmt.Errorf("after %v, the nodes still have different best chains, or have not heard each other's tips", labPatience))
	defer cancel()
	height, err := v.WaitForOneChain(ctx)
	if err != nil {
		return cmdutil.Unknown(err)
	}
	env.Notes()(fmt.Sprintf("all running nodes have the same best chain up to height %d, and know that of each other", height))
	return nil
}

// sayHashRates prints the hash rate at which each node now mines, and its share of the total.
func sayHashRates(env *cmdutil.Env, l *lab.Lab) error {
	network, err := l.Describe(env.Context(), time.Now().UnixMilli())
	if err != nil {
		return err
	}
	var all int64
	for _, n := range network.Nodes {
		all += n.Power
	}
	for _, n := range network.Nodes {
		if n.Power == 0 {
			fmt.Fprintf(env.Out, "%s does not mine\n", n.Name)
			continue
		}
		fmt.Fprintf(env.Out, "%s mines at %s, %.0f %% of the total\n", n.Name, valuetext.FormatHashRate(uint64(n.HashRate)),
			100*float64(n.Power)/float64(max(all, 1)))
	}
	return nil
}

// sayFaults prints all active faults. The command calls it after each event, because an event can have effects that
// the user did not expect.
func sayFaults(env *cmdutil.Env, l *lab.Lab) error {
	s, err := l.Faults(env.Context())
	if err != nil {
		return err
	}
	return env.Show(s, func(w io.Writer) {
		away, whole := labview.Unreachable(&s, l.Names()), true
		bans := labview.NewPoller(l).Bans(env.Context(), &s)
		for _, name := range l.Names() {
			n := labview.Node{Faults: labview.ActiveFaults(&s, name, len(l.Nodes))}
			if ban := bans[name]; ban != "" && s.Behaviours[name] == "" { // a ban can outlast the behaviour that has caused it
				n.Faults = append(n.Faults, ban)
			}
			if words := n.Notes(away[name]); words != "" {
				whole = false
				fmt.Fprintf(w, "%s: %s\n", name, words)
			}
		}
		if whole {
			fmt.Fprintln(w, "all nodes are running, and no fault is active")
		}
	})
}

func labDownCommand() *cobra.Command {
	return inLab(&cobra.Command{
		Use: "down", Short: "Shut down the running lab", Args: cmdutil.ExactArgs(),
		RunE: withLab(func(env *cmdutil.Env, l *lab.Lab, _ []string) error {
			if err := l.End(env.Context()); err != nil {
				return err
			}
			if err := l.Gone(env.Context()); err != nil {
				return err
			}
			next := env.ToSameNode("cairn lab up --continue")
			if env.JSON {
				return env.Show(map[string]string{"dir": l.Dir, "next": next}, nil)
			}
			env.Notes()(fmt.Sprintf("the lab in %s was shut down; continue it with `%s`", l.Dir, next))
			return nil
		}),
	})
}
