package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/daemon/history"
	"cairn/internal/english"
	"cairn/lab/scenario"
)

// Sentence describes the state of a node from the time At until the next Sentence about the same node.
type Sentence struct {
	At    int64    `json:"at"` // time from which the sentence is valid, in Unix milliseconds
	Text  string   `json:"text"`
	Nodes []string `json:"nodes"` // names of the nodes in the sentence; the first one is its subject

	Kind  string `json:"kind,omitempty"`  // banned, waiting, deviating or honest
	Brief string `json:"brief,omitempty"` // if it is waiting, the text without what the node needs
	Needs string `json:"needs,omitempty"` // if it is waiting, what the node needs before it can deviate
}

// The kinds of sentences.
const (
	banned    = "banned"
	waiting   = "waiting" // the node is Byzantine, but has not deviated yet
	deviating = "deviating"
	honest    = "honest"
)

const (
	banShown = 60_000 // minimum time in milliseconds for which sentences mention a ban, even if the ban was shorter
	sameBan  = 5_000  // one sentence mentions all bans of a node within this time after the first one, in milliseconds
	maxKept  = 500    // maximum number of sentences to keep, and of blocks to keep for each node
)

// Summary turns the records of a network's nodes into sentences that say what happened to the nodes.
type Summary struct {
	nodes     []node
	index     map[string]int     // index of each node in nodes, by name and by peer id
	holders   map[chain.Hash]int // for each block, the index of the only node that has it, or the constant shared if several nodes have it
	sentences []Sentence
}

const shared = -1

type node struct {
	name      string
	behaviour scenario.Behaviour
	deviated  bool
	claimed   uint64       // height that the node falsely claims to have; 0 if it claims none
	best      []chain.Hash // newest blocks of the node's best chain, in ascending order
	ban       ban
	sentence  string // current sentence about the node; "" if there is none
}

type ban struct {
	at, lasts int64
	why       string
	by        []string
}

// New returns a Summary for the given nodes. Their peer ids may be empty if the histories contain the names of peers
// instead of their ids.
func New(nodes []history.Participant) *Summary {
	s := &Summary{index: map[string]int{}, holders: map[chain.Hash]int{}}
	for i, n := range nodes {
		s.nodes = append(s.nodes, node{name: n.Name, behaviour: scenario.Honest})
		s.index[n.Name], s.index[n.Peer] = i, i
	}
	return s
}

// Add adds the next record in the history of the node with index i. The records of all nodes must be added in the
// order of their times.
func (s *Summary) Add(i int, r *history.Record) {
	n := &s.nodes[i]
	switch r.Kind {
	case history.Start:
		n.behaviour = scenario.Honest
	case history.Turn:
		n.behaviour, n.deviated, n.claimed = scenario.Behaviour(r.Why), false, 0
	case history.Deviated:
		n.deviated, n.claimed = true, cmp.Or(r.Height, n.claimed)
	case history.Block, history.Heard:
		s.recordBlockHolder(i, *r.ID)
	case history.Tip:
		n.best = append(n.best[:max(0, len(n.best)-len(r.Undo))], r.Apply...)
		if len(n.best) > 2*maxKept {
			for _, id := range n.best[:maxKept] {
				delete(s.holders, id)
			}
			n.best = slices.Delete(n.best, 0, maxKept)
		}
	case history.Peer:
		if j, known := s.index[r.Who]; known && r.Is == history.Banned {
			s.nodes[j].ban.recordBanByNode(n.name, r)
		}
	}
}

func (s *Summary) recordBlockHolder(i int, id chain.Hash) {
	if only, known := s.holders[id]; !known {
		s.holders[id] = i
	} else if only != i {
		s.holders[id] = shared
	}
}

func (b *ban) recordBanByNode(by string, r *history.Record) {
	if r.Time-b.at > sameBan {
		*b = ban{at: r.Time}
	}
	b.why, b.lasts = r.Why, cmp.Or(r.Lasts, b.lasts)
	if !slices.Contains(b.by, by) {
		b.by = append(b.by, by)
		slices.Sort(b.by)
	}
}

// countWithheldBlocks returns the number of blocks at the end of a node's best chain that no other node has.
func (s *Summary) countWithheldBlocks(i int) (count int) {
	best := s.nodes[i].best
	for count < len(best) {
		if only, known := s.holders[best[len(best)-1-count]]; !known || only != i {
			break
		}
		count++
	}
	return count
}

// Sentences updates the sentences about all nodes to the given time, in Unix milliseconds, and returns them, oldest
// first. If a node has become honest again, there is a sentence about that too.
func (s *Summary) Sentences(now int64) []Sentence {
	for i := range s.nodes {
		n := &s.nodes[i]
		said := s.describeNode(i, now)
		if said.Text == n.sentence {
			continue
		}
		n.sentence = said.Text
		if said.Text == "" {
			said = Sentence{Kind: honest, Text: n.name + " is honest again."}
		}
		said.At, said.Nodes = now, append([]string{n.name}, said.Nodes...)
		s.sentences = append(s.sentences, said)
	}
	if len(s.sentences) > maxKept {
		s.sentences = slices.Delete(s.sentences, 0, maxKept/2)
	}
	return slices.Clone(s.sentences)
}

// Current returns one sentence about each node that is currently Byzantine or banned.
func (s *Summary) Current(now int64) (list []string) {
	s.Sentences(now)
	for i := range s.nodes {
		if s.nodes[i].sentence != "" {
			list = append(list, s.nodes[i].sentence)
		}
	}
	return list
}

// describeNode returns the current sentence about a node, without its time and its subject. The text is "" if the node
// is honest and not banned.
func (s *Summary) describeNode(i int, now int64) Sentence {
	n := &s.nodes[i]
	if n.ban.at > 0 && now-n.ban.at < max(n.ban.lasts, banShown) {
		lasts := ""
		if n.ban.lasts > 0 {
			lasts = fmt.Sprintf(" for %d s", n.ban.lasts/1000)
		}
		why := n.ban.why
		if message, invalid := strings.CutPrefix(why, "invalid gossip: "); invalid {
			why = "it sent " + message
		}
		who := english.List(n.ban.by)
		if len(n.ban.by) > 4 { // keeps the headline short
			who = fmt.Sprintf("%d nodes", len(n.ban.by))
		}
		return Sentence{Kind: banned, Text: fmt.Sprintf("%s banned %s%s: %s.", who, n.name, lasts, why), Nodes: n.ban.by}
	}
	m, byzantine := n.behaviour.Describe()
	if !byzantine {
		return Sentence{}
	}
	is := string(m.Name)
	if m.Strategy {
		is += " a mining strategy"
	}
	if !n.deviated {
		brief := fmt.Sprintf("%s is %s, but acts like an honest node so far", n.name, is)
		return Sentence{Kind: waiting, Text: fmt.Sprintf("%s: it needs %s.", brief, m.Needs), Brief: brief + ".", Needs: m.Needs}
	}
	does := m.Does
	if withheld := s.countWithheldBlocks(i); withheld > 0 && m.Withholds {
		does = "is withholding " + english.Plural(withheld, "block", "blocks")
	} else if n.claimed > 0 {
		does = fmt.Sprintf("claims height %d, but has not shown the work", n.claimed)
	}
	return Sentence{Kind: deviating, Text: fmt.Sprintf("%s is %s: it %s.", n.name, is, does)}
}
