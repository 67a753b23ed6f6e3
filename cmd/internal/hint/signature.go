package hint

import (
	"path/filepath"
	"slices"
	"strings"

	"cairn/cmd/internal/invoice"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/nodename"
	"cairn/internal/spelling"
	"cairn/rpc"
)

// A kind says which words make sense as an argument or a value. It must accept every word that the command accepts.
// Otherwise, a correct line would get a hint when it fails for another reason.
type kind int

const (
	anything kind = iota
	number
	amount
	method  // of the RPC interface
	id      // of a transaction or a block
	blockID // or a height
	payee   // an address, or a name that can be paid
	network // one that exists
	node    // one that exists
	newNode // one that may not exist yet
	labNode
	file // with an extension
)

// A signature describes the arguments of an everyday command.
type signature struct {
	args          []kind // the last one also describes any further arguments
	takesList     bool   // whether further arguments repeat all of args instead
	isRepeatable  bool   // whether it takes one node, so that it must run again for another
	harm          harm   // what a wrong suggestion would cost
	suitsAllNodes bool   // whether users may want it for all their nodes, although it has no --all
	runsProgram   bool   // whether its arguments are another program's command line
	argumentFlags string // flags with which other programs take these arguments
	needlessFlags string // flags of other programs that ask for what the command does anyway
	numberFlag    string // the flag that a stray number probably belongs to
}

// kindAt returns the kind of the argument with an index.
func (sig signature) kindAt(i int) kind {
	if sig.takesList {
		return sig.args[i%len(sig.args)]
	}
	return sig.args[min(i, len(sig.args)-1)]
}

// fitArgs returns the variants of a complete reading, each with the cost of the arguments that do not fit.
func (s search) fitArgs(r reading) []reading {
	sig := signatures[key(r.cmd)]
	if sig.args == nil {
		return []reading{r}
	}
	if sig.isRepeatable && len(r.args) > 1 {
		r.repeated, r.cost = true, r.cost+costRepeated
	}
	variants := s.spellArgs(r, sig)
	if len(r.args) == 2 && len(sig.args) == 2 {
		r.args = []string{r.args[1], r.args[0]}
		variants = append(variants, s.spellArgs(r.plus(costMoved), sig)...)
	}
	return variants
}

// spellArgs returns a reading with each spelling of its arguments.
func (s search) spellArgs(r reading, sig signature) []reading {
	args := r.args
	r.args = nil
	variants := []reading{r}
	for i, arg := range args {
		var longer []reading
		for _, v := range s.spellings(r, sig.kindAt(i), arg) {
			for _, r := range variants {
				longer = append(longer, r.withArg(v.text).spelt(v))
			}
		}
		variants = cheapest(longer)
	}
	return variants
}

// withStop puts `cairn node stop` before a command that deletes, because such a command refuses running nodes.
func (s search) withStop(r reading) reading {
	hasOtherFlags := slices.ContainsFunc(r.flags, func(flag string) bool { return !isAmong(flag, "--yes --all") })
	if harmOf(r.cmd) != deletes || groupOf(r.cmd) != "node" || hasOtherFlags || r.missing != nil {
		return r
	}
	names, running := r.args, s.home.running()
	isRunning := slices.ContainsFunc(names, func(name string) bool { return hasName(running, name) })
	switch {
	case slices.Contains(r.flags, "--all"):
		names, isRunning = []string{"--all"}, len(running) > len(s.home.inLab)
	case len(names) == 0:
		isRunning = hasName(running, localnode.Home)
	}
	if isRunning {
		r.first = append([]string{"node", "stop"}, names...)
	}
	return r
}

// withStart puts `cairn node start` before a command that queries a node, if --node names a stopped one.
func (s search) withStart(r reading) reading {
	i := slices.Index(r.flags, "--node")
	needsNode := acceptsNodeFlag(r.cmd) && r.cmd.Flag("rpc") != nil && !slices.Contains(worksWithoutNode, key(r.cmd))
	if i < 0 || i+1 == len(r.flags) || !needsNode {
		return r
	}
	if name := r.flags[i+1]; s.home.isNode(name) && !hasName(s.home.running(), name) && !hasName(s.home.inLab, name) {
		r.first = []string{"node", "start", name}
	}
	return r
}

// A variant is a word, as it was typed or corrected.
type variant struct {
	text     string
	cost     int
	isMisfit bool
}

// spellings returns the word as it was typed. If the word is not of the kind k, it also returns the most similar word
// that is.
func (s search) spellings(r reading, k kind, word string) []variant {
	h := s.home
	if h.accepts(k, word) {
		return []variant{{text: word}}
	}
	similar := ""
	switch k {
	case node, payee:
		similar = spelling.Nearest(word, s.guessableNames(r, k), 1)
	case number:
		similar = numberOf(word)
	case amount:
		similar = amountOf(word)
	case method:
		similar = spelling.Nearest(strings.ToLower(word), rpc.Methods(), 2)
	case network:
		similar = h.network(word)
		if similar == "" {
			similar = spelling.Nearest(word, h.networks, 1)
		}
	}
	typed := variant{text: word, isMisfit: true}
	switch {
	case similar == "" && k == number && r.cost > 0: // unlike an unknown name, this shows that the command is a wrong guess
		return nil
	case similar == "", harmOf(r.cmd) == deletes:
		return []variant{typed}
	}
	return []variant{typed, {text: similar, cost: costRespelt}}
}

// guessableNames returns the names that a misspelt node or payee may become. A guess must not make the payer its own
// payee, unless it combines its coins with --all. With --wallet, no node is the payer.
func (s search) guessableNames(r reading, k kind) []string {
	names := s.home.nodes.Names()
	switch i := slices.Index(r.flags, "--node"); {
	case key(r.cmd) != "send", r.mentionsFlag("all"), r.mentionsFlag("wallet"):
		return names
	case k == node:
		return slices.DeleteFunc(names, r.mentions)
	case i >= 0 && i+1 < len(r.flags):
		return slices.DeleteFunc(names, func(name string) bool { return nodename.Same(name, r.flags[i+1]) })
	}
	return slices.DeleteFunc(names, s.home.selected.HasName)
}

// mentionsFlag reports whether a flag has been read, or is still to be read.
func (r reading) mentionsFlag(name string) bool {
	return slices.Contains(r.flags, "--"+name) || slices.ContainsFunc(r.rest, func(w word) bool { return w.isFlag && w.name == name })
}

// mentions reports whether a node's name is an argument of the reading, or a word that is still to be read.
func (r reading) mentions(name string) bool {
	isName := func(text string) bool { return nodename.Same(text, name) }
	return slices.ContainsFunc(r.args, isName) || slices.ContainsFunc(r.rest, func(w word) bool { return isName(w.typed) })
}

func (h home) accepts(k kind, word string) bool {
	switch k {
	case number:
		return isNumber(word)
	case amount:
		_, err := invoice.ParseAmount(word)
		return err == nil
	case method:
		return slices.Contains(rpc.Methods(), word)
	case id:
		return nodeclient.IsID(word)
	case blockID:
		return nodeclient.IsID(word) || isNumber(word)
	case payee:
		return h.nodes.HasPayee(valuetext.Sanitize(word)) || isAddress(word)
	case network:
		return slices.Contains(h.networks, word)
	case node:
		return h.isNode(word)
	case newNode:
		return localnode.IsName(word) || h.isNode(word)
	case file:
		return filepath.Ext(word) != ""
	case labNode:
		return hasName(h.inLab, word) || word == localnode.All && len(h.inLab) > 0
	}
	return true
}
