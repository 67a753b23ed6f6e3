package nodecmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/terminal"
)

// followInterval is the time between two looks at a log.
const followInterval = 200 * time.Millisecond

type logsOptions struct {
	follow bool
	tail   uint
}

func nodeLogsCommand() *cobra.Command {
	var o logsOptions
	cmd := &cobra.Command{
		Use: "logs [NAME]", Short: "Show the log of a node in the background", Args: cmdutil.RangeArgs(0, "NAME"),
		Long:    "Prints a node's log, also after it has stopped. A node keeps the last 4 to 8 MB.",
		Example: "  cairn node logs\n  cairn node logs ben --tail 20 --follow",
		RunE:    cmdutil.RunE(o.run), ValidArgsFunction: cmdutil.CompleteNodes,
	}
	cmd.Flags().BoolVarP(&o.follow, "follow", "f", false, "keep printing new lines, until Ctrl-C")
	cmd.Flags().UintVar(&o.tail, "tail", 0, "begin with this `NUMBER` of last lines (default all)")
	return cmd
}

func (o *logsOptions) run(env *cmdutil.Env, names []string) error {
	nodes, err := new(nodeSelection).nodes(env, names)
	if err != nil {
		return err
	}
	n := nodes[0]
	log := localnode.LogReader{Node: n}
	text, err := log.Next()
	switch {
	case err != nil:
		return err
	case !n.Last.Background && len(text) == 0:
		return fmt.Errorf("%v last ran in the foreground, so its log is in that terminal or service", n)
	case len(text) == 0:
		fmt.Fprintf(env.Err, "the log of %v is empty, or has been deleted: the node writes its next line to %s\n", n, n.LogPath())
	case !n.Last.Background && n.Last.Complete:
		fmt.Fprintf(env.Err, "warning: the log of %v lacks its last run, which was in the foreground\n", n)
	}
	if env.IsSet("tail") {
		text = lastLines(text, o.tail)
	}
	for ; err == nil; text, err = log.Next() {
		if err := printLog(env, string(text)); err != nil || !o.follow {
			return err
		}
		select {
		case <-env.Context().Done():
			return nil
		case <-time.After(followInterval):
		}
	}
	return err
}

func lastLines(text []byte, n uint) []byte {
	lines := slices.Collect(bytes.Lines(text))
	count := uint(len(lines))
	return bytes.Join(lines[count-min(n, count):], nil)
}

func printLog(env *cmdutil.Env, text string) (err error) {
	for line := range strings.Lines(text) {
		if env.JSON {
			err = terminal.WriteJSON(env.Out, map[string]string{"line": strings.TrimSuffix(line, "\n")}, "")
		} else {
			_, err = fmt.Fprint(terminal.PrintableWriter{Writer: env.Out, IsData: json.Valid([]byte(line))}, line)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
