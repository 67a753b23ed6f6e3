package nodecmd

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/statustext"
	"cairn/cmd/internal/target"
	"cairn/cmd/internal/terminal"
	"cairn/cmd/internal/valuetext"
	"cairn/converge/neighbour"
	"cairn/internal/datadir"
	"cairn/internal/english"
	"cairn/rpc"
	"cairn/wallet"
)

// startMessage is what a node prints once it answers: where it can be reached, and the commands to type next.
type startMessage struct {
	noderun.Setup
	started noderun.Started
	env     *cmdutil.Env
	log     *slog.Logger
}

// startReport is what a node in the background sends to `cairn node start`, through its standard output.
type startReport struct {
	Message, Error string
	Invitation     string   // the lines of Message with the join codes
	Warnings       []string // what the node has logged before its message

	WrongFlag flagname.Wrong // the flag whose value Error is about; "" if there is none
}

func newFailureReport(env *cmdutil.Env, err error) startReport {
	flag, _ := errors.AsType[flagname.Wrong](err)
	return startReport{Error: env.WithSameNode(env.WithSourceOfFlag(err)), WrongFlag: flag}
}

// send writes the message at once, so that no log line interrupts it. In the background, `cairn node start` reads it.
func (m startMessage) send(warnings []string) error {
	var text strings.Builder
	m.print(&text)
	if m.Start.Background {
		m.log.Info("started", "version", m.Version, "peer", strings.Join(m.peerAddresses(), ","), "rpc", m.started.RPC)
		return json.NewEncoder(m.env.Out).Encode(startReport{Message: text.String(), Invitation: m.invitation(), Warnings: warnings})
	}
	if lost := flagsOnlyIn(m.Before.Last.Flags, m.Start.Flags); len(lost) > 0 && !m.InLab {
		m.log.Warn("this run replaces the remembered flags " + flagWords(lost))
	}
	if m.env.JSON {
		return terminal.WriteJSON(m.env.Out, map[string]string{"message": text.String()}, "")
	}
	_, err := io.WriteString(m.env.Out, terminal.FitLines(m.env.Out, text.String()))
	return err
}

// cureOfOverride returns a clause for a flag that overrides the config file although the user may never have typed it,
// or "".
func (m startMessage) cureOfOverride(flag string) string {
	switch {
	case flag != "name" || !m.Start.Background:
		return ""
	case m.Before.Kind == localnode.Named:
		return "; this node is named after its folder, so remove that key"
	}
	return fmt.Sprintf("; `%s --without name` drops that remembered flag", cmdutil.NodeCommand("restart", m.Node()))
}

func (m startMessage) print(w io.Writer) {
	p := m.Params
	fmt.Fprintf(w, "cairn %s on %s%s\n", m.Version, p.Name, valuetext.Unless(m.Start.Name == "", ", as "+terminal.Printable(m.Start.Name)))
	fmt.Fprintf(w, "  data     %s\n", m.Before.Dir)
	for _, note := range m.env.ConfigNotes(m.cureOfOverride) {
		fmt.Fprintf(w, "  config   %s\n", note)
	}
	fmt.Fprintf(w, "  peer     %s\n  rpc      %s\n", strings.Join(m.peerAddresses(), ", "), m.started.RPC)
	m.printServers(w)
	for _, note := range m.movedNotes() {
		fmt.Fprintf(w, "  moved    %s\n", note)
	}
	if note := m.portNote(m.env.Target().Nodes().On(p).Except(m.Dir)); note != "" {
		fmt.Fprintf(w, "  ports    %s\n", note)
	}
	printVoting(w, p, m.Validator)
	if own := m.started.Wallet; own != nil && !m.InLab {
		if a, err := own.Address(wallet.Receive, 0); err == nil {
			fmt.Fprintf(w, "  wallet   %s\n", p.FormatAddress(a))
		}
	}
	if m.Start.Role.Mines {
		m.printMining(w)
	}
	if m.Mining.IsAutomatic() {
		fmt.Fprintf(w, "  blocks   %s\n", statustext.DescribeAutomaticBlocks(m.Mining.AutoMine, m.Mining.BlockTime))
	}
	if !m.InLab {
		m.printNeighbours(w)
	}
	if m.Start.Role.Join != "" && localnode.IsDevLike(p) && isDefaultName(m.Start.Name) {
		fmt.Fprintf(w, "  name     classmates pay you by name, but you have not chosen one: %s\n", statustext.RenameAdvice(m.Node()))
	}
	if !m.InLab && !m.Start.Background {
		if m.Start.Role.Join != "" && localnode.IsNamedNetwork(p) {
			fmt.Fprintf(w, "  use      %s\n", selectionAdvice(m.Node(), p.Name))
		}
		fmt.Fprintln(w, "Next, in another terminal:")
		for _, line := range m.nextCommands() {
			fmt.Fprintf(w, "  %s\n", line)
		}
	}
}

// invitation returns the lines with the join codes, or "" if the node does not invite.
func (m startMessage) invitation() string {
	if !m.Start.Role.Invites {
		return ""
	}
	var text strings.Builder
	sayInvitation(&text, m.Node(), cmp.Or(m.env.Target().NetworkFile.Value, datadir.Network), m.started.PeerAddrs)
	return text.String()
}

// printServers prints the join codes, and the addresses of the page and the optional servers.
func (m startMessage) printServers(w io.Writer) {
	fmt.Fprint(w, m.invitation())
	link, err := rpc.PageLink(cmdutil.ConnectableAddress(m.started.RPC), rpc.Cookie(filepath.Join(m.Dir, datadir.Cookie)))
	if err == nil {
		fmt.Fprintf(w, "  page     %s\n", link)
	}
	if m.started.Stratum != "" {
		fmt.Fprintf(w, "  miners   stratum+tcp://%s\n", cmdutil.ConnectableAddress(m.started.Stratum))
	}
	if m.started.Metrics != "" {
		fmt.Fprintf(w, "  metrics  http://%s/metrics\n", m.started.Metrics)
	}
}

// printNeighbours names the user's nodes that this one stays apart from, and a stopped one that holds up its verdicts.
func (m startMessage) printNeighbours(w io.Writer) {
	var apart []string
	for f := range m.started.Neighbours.All() {
		if f.Relation == neighbour.KeptApart {
			apart = append(apart, terminal.Printable(localnode.At(f.Dir).String()))
		}
	}
	if len(apart) > 0 {
		fmt.Fprintf(w, "  apart    from %s, so that no other chain replaces that of a class\n", english.List(apart))
	}
	if f := m.started.Heavier; f != nil {
		n := localnode.At(f.Dir)
		fmt.Fprintf(w, "  behind   %v has stopped with a heavier chain, which may undo payments: run `%s`\n",
			n, target.StartCommand(n))
	}
}

func (m startMessage) printMining(w io.Writer) {
	limit := uint64(m.Mining.HashRate)
	fmt.Fprintf(w, "  mining   %s%s\n", m.rewardWords(), valuetext.Unless(limit == 0, ", at up to "+valuetext.FormatHashRate(limit)))
}

// peerAddresses returns the node's TCP addresses as HOST:PORT, or its multiaddresses if it has none.
func (m startMessage) peerAddresses() []string {
	if list := noderun.TCPAddresses(m.started.PeerAddrs); len(list) > 0 {
		return list
	}
	return m.started.PeerAddrs
}

func (m startMessage) rewardWords() string {
	switch {
	case m.Mining.To != nil:
		return "for " + m.Params.FormatAddress(*m.Mining.To)
	case m.started.Wallet != nil:
		return "for this wallet"
	}
	return "for the public test wallet until you have your own"
}

// nextCommands returns the steps that are still missing for a payment between two nodes: a wallet, a peer, a miner.
func (m startMessage) nextCommands() (lines []string) {
	p := m.Params
	if m.Mining.To == nil && m.started.Wallet == nil {
		lines = append(lines, m.env.InOtherTerminal("cairn wallet create"+valuetext.Unless(!localnode.IsDevLike(p), " --no-passphrase")))
	}
	if !localnode.IsDevLike(p) || len(m.Network.Peers)+len(m.started.Dialled) > 0 || m.Start.Role.Invites {
		return append(lines, m.env.InOtherTerminal("cairn watch"))
	}
	usual, at := fmt.Sprint("127.0.0.1:", p.Ports.P2P), m.peerAddresses()
	neighbours := slices.Collect(m.started.Neighbours.All())
	canAdd := func(f neighbour.Folder) bool {
		return f.State == neighbour.Running && f.Relation != neighbour.KeptApart && f.Name != ""
	}
	if i := slices.IndexFunc(neighbours, canAdd); i >= 0 {
		lines = append(lines, m.env.InOtherTerminal("cairn peers add "+neighbours[i].Name))
	} else if len(m.Network.Listen) == 0 && !slices.Contains(at, usual) { // probably, another node has the usual port
		lines = append(lines, m.env.InOtherTerminal("cairn peers add "+usual))
	} else if len(at) > 0 {
		lines = append(lines, m.secondNode())
	}
	return lines
}

// secondNode returns the command that starts another node, which connects to this one.
func (m startMessage) secondNode() string {
	name := freeName(m.env.Target().Nodes(), "ben") // as in the program's help
	network := valuetext.Unless(m.Params.Name == target.DefaultNetwork, " --network "+m.Params.Name)
	if m.env.Target().NetworkFile.Value != "" {
		network = " --network-file " + cmdutil.ShellQuote(filepath.Join(m.Before.Dir, datadir.Network))
	}
	return "cairn node start " + name + network + valuetext.Unless(m.Start.Role.Mines || m.Params.OnDemand, " --mine")
}
