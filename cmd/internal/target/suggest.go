package target

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"cairn/cmd/internal/localnode"
	"cairn/internal/advice"
	"cairn/internal/datadir"
	"cairn/lab/labdir"
)

// Every suggested command gets its node here, so that it works as pasted, in any folder.

var (
	// completeLine matches the commands that name their node, or need none.
	completeLine = regexp.MustCompile(
		`^cairn (help|network|node (start|restart|logs|rm|list))\b|^cairn node (stop|reset) | --(network|data-dir|node|dir|help)\b`,
	)
	walletLine = regexp.MustCompile(`^cairn (wallet|bump) `)
)

// A Selector writes the words that select a node from any folder and in any environment, quoted for a shell. It lists
// the user's nodes at most once, so one Selector is cheap for many nodes.
type Selector struct{ known func() localnode.Nodes }

// NewSelector returns a Selector for the user's nodes, and those of the usual lab.
func NewSelector() Selector { return Selector{sync.OnceValue(Target{}.Nodes)} }

// words returns a node's name, unless that is of no use, and flags with a leading space.
func (s Selector) words(n localnode.Node) (name, flags string) {
	switch {
	case n.Kind == localnode.InLab:
		return advice.Quote(n.Name), LabFlag(filepath.Dir(n.Dir))
	case n.Kind == localnode.Elsewhere, s.sharesName(n): // another account may use the former, and does not know its name
		return "", " --data-dir " + advice.Quote(n.Dir)
	}
	return advice.Quote(n.Name), ""
}

func (s Selector) sharesName(n localnode.Node) bool {
	return slices.ContainsFunc(s.known(), func(other localnode.Node) bool { return other.HasName(n.Name) && !other.Is(n.Dir) })
}

// Flags returns the flags, with a leading space, that make a command reach a node.
func (s Selector) Flags(n localnode.Node) string {
	name, flags := s.words(n)
	if name == "" {
		return flags
	}
	return " --node " + name + flags
}

// Command returns the command that starts or stops a node, or for a node outside a lab, any other subcommand of
// `cairn node`.
func (s Selector) Command(verb string, n localnode.Node) string {
	group := "cairn node "
	if n.Kind == localnode.InLab {
		group = "cairn lab "
	}
	name, flags := s.words(n)
	if name == localnode.Home && (verb == "reset" || verb == "rm") { // the environment may limit that name to another network
		name, flags = "", " --data-dir "+advice.Quote(n.Dir)
	}
	return group + strings.TrimSpace(verb+" "+name) + flags
}

// NodeFlags is short for Selector.Flags.
func NodeFlags(n localnode.Node) string { return NewSelector().Flags(n) }

// NodeCommand is short for Selector.Command.
func NodeCommand(verb string, n localnode.Node) string { return NewSelector().Command(verb, n) }

// LabFlag returns the flag that selects the lab in a folder, with a leading space, or "" for the default folder.
func LabFlag(dir string) string {
	if usual, err := labdir.Default(); err == nil && usual == filepath.Clean(dir) {
		return ""
	}
	return " --dir " + advice.Quote(AbsolutePath(dir))
}

// CompleteFor completes a command line that a running node suggests. nodeFlags is the result of NodeFlags, which comes
// last, so that a client on another computer can replace it.
func CompleteFor(n localnode.Node, nodeFlags, line string) string {
	if completeLine.MatchString(line) {
		return line
	}
	lacksWallet := walletLine.MatchString(line) && !strings.Contains(line, " --wallet ")
	if lacksWallet && n.Wallet != filepath.Join(n.Dir, datadir.Wallet) {
		line += " --wallet " + advice.Quote(n.Wallet)
	}
	return line + nodeFlags
}

// Shell says where the user will enter a suggested command.
type Shell int

// The shells.
const (
	SameShell  Shell = iota // has the current command's environment variables
	OtherShell              // may lack them
)

// Suggestion is a command line that a command suggests.
type Suggestion struct {
	Line    string
	Command string                 // such as "cairn wallet address"
	HasFlag func(name string) bool // reports whether Command accepts a flag
	Shell   Shell
	Author  Author
}

// Complete adds flags to a suggestion, so that it uses the target's node and wallet. It adds nothing if the line
// already selects a node, or if the shell's environment does.
func (t Target) Complete(s Suggestion) string {
	if completeLine.MatchString(s.Line) {
		return s.Line
	}
	if line := t.completeForFolder(s); line != "" {
		return line
	}
	accepted := func(settings ...Setting) string {
		return t.repeat(s.Shell, slices.DeleteFunc(settings, func(own Setting) bool {
			return slices.Contains(strings.Fields(s.Line), "--"+own.Flag) || !s.HasFlag(own.Flag)
		})...)
	}
	switch fromLab := OfLabOrSim(t.Command); {
	case fromLab && OfLabOrSim(s.Line):
		return s.Line + t.repeat(s.Shell, t.Place()...) + accepted(t.Lab, t.Config)
	case fromLab:
		return s.Line
	case OfLabOrSim(s.Line): // a lab must not be started in a node's directory
		return s.Line + accepted(t.Lab)
	case s.Command == Foreground: // it does not accept --node
		return s.Line + t.repeat(s.Shell, t.Place()...) + accepted(t.Config, t.Wallet)
	case t.Command == Foreground: // its --rpc and --rpc-user configure the server
		return s.Line + t.nodeFlags(s.Shell) + accepted(t.Config, t.Wallet)
	}
	return s.Line + t.nodeFlags(s.Shell) + accepted(t.Access()...)
}

// Foreground is the command that is a node, instead of using one.
const Foreground = "cairn node"

// OfLabOrSim reports whether a command line concerns a whole lab or simulation.
func OfLabOrSim(line string) bool {
	return strings.HasPrefix(line+" ", "cairn lab ") || strings.HasPrefix(line+" ", "cairn sim ")
}

// StartCommand returns the command that starts the stopped node at the address, or else that of the data directory.
func (t Target) StartCommand() string {
	n, err := t.Node()
	if atAddress, isOwn := t.SilentNode(); isOwn && !atAddress.IsRunning() {
		n = atAddress
	}
	switch {
	case err != nil:
		return "cairn node start"
	case !n.IsNew(), n.IsService(), n.Kind == localnode.InLab: // its directory, unit or lab knows its network
		return StartCommand(n)
	}
	return "cairn node start" + t.repeat(SameShell, append(t.Place(), t.Config)...)
}

// NetworkFlags returns the flags of the command line that select a network, with a leading space.
func (t Target) NetworkFlags() string {
	if !t.HasTypedNetwork() {
		return ""
	}
	return t.repeat(SameShell, t.Network, t.NetworkFile)
}

// StartMinerCommand is like StartCommand for a new node that mines into the target's wallet.
func (t Target) StartMinerCommand() string {
	return t.StartCommand() + " --mine" + t.repeat(SameShell, t.Wallet)
}

// nodeFlags returns the flags that select the target's node in a shell.
func (t Target) nodeFlags(shell Shell) string {
	if !t.isNeeded(shell, t.DataDir) { // the usual node of a network
		return t.repeat(shell, t.Place()...)
	}
	n, err := t.Node()
	switch {
	case err != nil, n.Params == nil: // it has no identity before its first start
		return t.repeat(shell, t.Place()...)
	case t.isNeeded(shell, t.RPC), t.isNeeded(shell, t.Cookie): // these may conflict with --node
		return t.repeat(shell, t.DataDir)
	}
	return NodeFlags(n)
}

// isNeeded reports whether a command that lacks a setting's flag could get another value for it.
func (t Target) isNeeded(shell Shell, s Setting) bool {
	if s.Value == "" || s == t.Network && t.NetworkFile.outranks(s) { // as flags, the two would conflict
		return false
	}
	switch s.From {
	case FromCommandLine:
		return true
	case FromEnvironment:
		return shell == OtherShell || s.isRelativePath()
	case FromNode: // the other settings follow from the directory
		return s == t.DataDir
	default:
		return false
	}
}

func (s Setting) isRelativePath() bool { return s.IsPath && s.Value != "-" && !filepath.IsAbs(s.Value) }

// repeat returns the flags of those settings that are needed, with absolute paths.
func (t Target) repeat(shell Shell, settings ...Setting) (text string) {
	for _, s := range settings {
		if !t.isNeeded(shell, s) {
			continue
		}
		value := s.Value
		if s == t.Wallet {
			value, _ = t.WalletPath() // fails only for an empty value
		}
		if s.isRelativePath() {
			value = AbsolutePath(value)
		}
		text += " --" + s.Flag + " " + advice.Quote(value)
	}
	return text
}

// ToNode returns the function with which a running node completes its suggestions, for rpc.Config.Suggest.
func ToNode(n localnode.Node) func(line string) string {
	flags := &cachedFlags{node: n}
	return func(line string) string { return CompleteFor(n, flags.get(), line) }
}

// cachedFlags caches the result of NodeFlags for a second. NodeFlags reads files, and its result changes if another
// node takes this node's name.
type cachedFlags struct {
	node localnode.Node

	mu   sync.Mutex // guards the fields below
	text string
	at   time.Time
}

func (c *cachedFlags) get() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.at) > time.Second {
		c.text, c.at = NodeFlags(c.node), time.Now()
	}
	return c.text
}
