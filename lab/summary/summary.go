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

	Attack *Attack `json:"attack,omitempty"` // if the sentence describes the attack of a double-spending node
}

// Attack is the state of a node's attempt to undo its purchase.
type Attack struct {
	Stage    string      `json:"stage"`              // secret, published or abandoned
	Refund   chain.Hash  `json:"refund"`             // payment that the node's own branch contains
	Purchase *chain.Hash `json:"purchase,omitempty"` // nil unless the node has heard of another payment with the same coin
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
	maxKept  = 500    // maximum number of sentences to keep, and minimum number of blocks
)

// Summary turns the records of a network's nodes into sentences that say what happened to the nodes.
type Summary struct {
	nodes     []node
	index     map[string]int     // index of each node in nodes, by name and by peer id
	holders   map[chain.Hash]int // for each block, the index of the only node that has it, or the constant shared if several nodes have it
	blocks    []chain.Hash       // keys of holders, oldest first
	subjects  []int              // indexes of the nodes that have ever been Byzantine or banned, in ascending order
	sentences []Sentence
}

const shared = -1

type node struct {
	name string
	role
	ban  ban
	said Sentence // current sentence about the node, without its time and its subject; the text is "" if there is none
}

// role is what a node has done since it got its behaviour.
type role struct {
	behaviour scenario.Behaviour
	deviated  bool
	claimed   uint64       // height that the node falsely claims to have; 0 if it claims none
	attack    *Attack      // nil unless the node is double-spending, and has a refund
	best      []chain.Hash // newest blocks of the best chain, in ascending order; empty if the node is honest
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
		s.nodes = append(s.nodes, node{name: n.Name, role: role{behaviour: scenario.Honest}})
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
		n.role = role{behaviour: scenario.Honest}
	case history.Turn:
		n.role = role{behaviour: scenario.Behaviour(r.Why)}
		s.addSubject(i)
	case history.Deviated:
		n.deviated, n.claimed = true, cmp.Or(r.Height, n.claimed)
	case history.Attack:
		n.attack = &Attack{Stage: r.Why, Refund: *r.ID, Purchase: r.By}
	case history.Block, history.Heard:
		s.recordBlockHolder(i, *r.ID)
	case history.Tip:
		n.followTip(r)
	case history.Peer:
		if j, known := s.index[r.Who]; known && r.Is == history.Banned {
			s.nodes[j].ban.recordBanByNode(n.name, r)
			s.addSubject(j)
		}
	}
}

func (s *Summary) addSubject(i int) {
	if at, found := slices.BinarySearch(s.subjects, i); !found {
		s.subjects = slices.Insert(s.subjects, at, i)
	}
}

func (r *role) followTip(move *history.Record) {
	if r.behaviour == scenario.Honest {
		return
	}
	r.best = append(r.best[:max(0, len(r.best)-len(move.Undo))], move.Apply...)
	if len(r.best) > 2*maxKept {
		r.best = slices.Delete(r.best, 0, maxKept)
	}
}

func (s *Summary) recordBlockHolder(i int, id chain.Hash) {
	if only, known := s.holders[id]; !known {
		s.holders[id] = i
		s.blocks = append(s.blocks, id)
	} else if only != i {
		s.holders[id] = shared
	}
	if len(s.blocks) > 2*maxKept {
		for _, old := range s.blocks[:maxKept] {
			delete(s.holders, old)
		}
		s.blocks = slices.Delete(s.blocks, 0, maxKept)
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

// Update updates the sentences about all nodes to the given time, in Unix milliseconds, and returns the new ones. If a
// node has become honest again, there is a sentence about that too.
func (s *Summary) Update(now int64) (news []Sentence) {
	for _, i := range s.subjects {
		n := &s.nodes[i]
		said := s.describeNode(i, now)
		if said.Text == n.said.Text && said.Attack == n.said.Attack { // a second attack can have the text of the first
			continue
		}
		n.said = said
		if said.Text == "" {
			said = Sentence{Kind: honest, Text: n.name + " is honest again."}
		}
		said.At, said.Nodes = now, append([]string{n.name}, said.Nodes...)
		news = append(news, said)
	}
	s.sentences = append(s.sentences, news...)
	if len(s.sentences) > maxKept {
		s.sentences = slices.Delete(s.sentences, 0, maxKept/2)
	}
	return news
}

// Sentences calls Update, and returns the latest sentences, oldest first.
func (s *Summary) Sentences(now int64) []Sentence {
	s.Update(now)
	return slices.Clone(s.sentences)
}

// Current returns one sentence about each node that is currently Byzantine or banned. It omits the nodes that are named
// in down, because the history of a killed node does not record its end.
func (s *Summary) Current(now int64, down []string) (list []string) {
	s.Update(now)
	for i := range s.nodes {
		if n := &s.nodes[i]; n.said.Text != "" && !slices.Contains(down, n.name) {
			list = append(list, n.said.Text)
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
	if !n.deviated && n.attack == nil {
		brief := fmt.Sprintf("%s is %s, but acts like an honest node so far", n.name, is)
		return Sentence{Kind: waiting, Text: fmt.Sprintf("%s: it needs %s.", brief, m.Needs), Brief: brief + ".", Needs: m.Needs}
	}
	return Sentence{Kind: deviating, Text: fmt.Sprintf("%s is %s: it %s.", n.name, is, s.describeDeviation(i, m)), Attack: n.attack}
}

// describeDeviation completes the sentence "it …" about a node that has deviated.
func (s *Summary) describeDeviation(i int, m scenario.Misbehaviour) string {
	n := &s.nodes[i]
	withheld := s.countWithheldBlocks(i)
	switch a := n.attack; {
	case a != nil && a.Stage == history.Published:
		return "has published its secret branch"
	case a != nil && a.Stage == history.Abandoned:
		return "has given up its secret branch"
	case a != nil && a.Purchase == nil:
		return "keeps its payment secret"
	case withheld > 0 && m.Withholds:
		return "is withholding " + english.Plural(withheld, "block", "blocks")
	case a != nil:
		return "mines a secret branch without its purchase"
	case n.claimed > 0:
		return fmt.Sprintf("claims height %d, but has not shown the work", n.claimed)
	}
	return m.Does
}
