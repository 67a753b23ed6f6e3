package confirmation

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/target"
	"cairn/internal/advice"
	"cairn/internal/datadir"
	"cairn/internal/english"
)

// withAdvice adds to a node's note about finality how to start the user's stopped validators.
func (w *Waiter) withAdvice(note string) string {
	switch cure := adviseOnValidators(w.env.Target().Nodes(), w.network); {
	case cure == "":
		return note
	case w.validators == 1: // the note could only guess why it does not vote
		return "finality is stalled: " + cure
	default:
		return note + "; " + cure
	}
}

// adviseOnValidators returns a clause on how to start the user's stopped validators of a network, or "" if there are
// none. The queried node cannot know them if they have never run.
func adviseOnValidators(nodes localnode.Nodes, network string) string {
	stopped := nodes.Where(func(n localnode.Node) bool { return n.Params != nil && n.Params.Name == network && !n.IsRunning() })
	validators := stopped.Where(hasValidatorKey)
	var commands []string
	selector := target.NewSelector()
	for _, n := range validators {
		commands = append(commands, "`"+selector.StartCommand(n)+"`")
	}
	switch {
	case len(validators) == 0:
		return ""
	case len(validators) == 1:
		return fmt.Sprintf("your validator %v is not running: run %s", validators, commands[0])
	case slices.ContainsFunc(validators, localnode.Node.IsService): // --all would start it in the background
	case len(validators) == len(stopped) && validators[0].Kind == localnode.Named: // another node's chain could undo the payment
		commands = []string{"`cairn node start --all --network " + advice.Quote(network) + "`"}
	}
	return fmt.Sprintf("your validators %v are not running: run %s", validators, english.List(commands))
}

func hasValidatorKey(n localnode.Node) bool {
	_, err := os.Stat(filepath.Join(n.Dir, datadir.ValidatorKey))
	return err == nil
}
