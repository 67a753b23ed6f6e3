package tui

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"cairn/internal/english"
	"cairn/node"
	"cairn/rpc"
)

// headline says what is happening. The page has the same sentences, in web/src/text, but mentions harder blocks in its
// detail. Both must pass the cases in testdata/headlines.json.
type headline struct {
	Text, Detail string
	Tone         style
}

// mostNamed is the number of nodes that a sentence names. It counts more, instead of naming them.
const mostNamed = 4

// narrate returns the headline of a scene that is otherwise complete.
func narrate(s *scene, t *timeline) headline {
	if f := s.Status.Finality; f != nil && f.Rival != nil {
		return headline{capitalise(rpc.Clean(f.Stall)) + ".", "No node gives up a final block. Only people can repair this split.", badStyle}
	}
	if len(s.Sides) > 1 {
		return narrateCut(s, t)
	}
	tips := narrateTips(s, t)
	isCalm := tips.Tone == goodStyle || tips.Tone == strongStyle // neither a fork nor a download among the others
	if isCalm && !s.InLab && slices.ContainsFunc(s.Nodes, func(n sceneNode) bool { return n.Silent && n.Tip != nil }) {
		tips = narrateSilence(s)
	}
	if s.Reorg != nil {
		return narrateReorg(s, tips)
	}
	return tips
}

// narrateCut describes a partition: the length of each side's branch, or a coin that is spent on both sides.
func narrateCut(s *scene, t *timeline) headline {
	if tx := s.spentOnBothSides(); tx != nil {
		from, _ := tx.parties()
		return headline{
			fmt.Sprintf("The network is split, and %s coin is spent on both sides.", possessive(from)),
			"Neither side hears the other, so each believes its own payment.", badStyle,
		}
	}
	root, built := branchLengths(s, t, s.answeringSides())
	switch {
	case len(s.Sides) > 2:
		return headline{fmt.Sprintf("The network is in %d parts.", len(s.Sides)), "None hears the others. " + sharedBlocks(root), badStyle}
	case slices.Max(built) == 0:
		return headline{"The network is cut in two.", "Neither side hears the other. Each goes on alone with its next block.", badStyle}
	}
	return headline{
		fmt.Sprintf("The network is split: %s on one side, %s on the other.", blocks(built[0]), formatHeight(built[1])),
		sharedBlocks(root) + " Payments on one side are unknown on the other.", badStyle,
	}
}

// answeringSides returns the sides without their silent nodes, unless a side has no others.
func (s *scene) answeringSides() [][]int {
	sides := slices.Clone(s.Sides)
	for i, side := range sides {
		if answering := slices.DeleteFunc(slices.Clone(side), func(n int) bool { return s.Nodes[n].Silent }); len(answering) > 0 {
			sides[i] = answering
		}
	}
	return sides
}

// spentOnBothSides returns a payment that one side of a cut has confirmed, and another its rival, or nil.
func (s *scene) spentOnBothSides() *sceneTx {
	for i := range s.Txs {
		if tx := &s.Txs[i]; len(s.Sides) > 1 && tx.isConfirmedSomewhere() && s.confirmedRival(tx) != nil {
			return tx
		}
	}
	return nil
}

// confirmedRival returns the newest rival of a payment that some node has confirmed, or nil.
func (s *scene) confirmedRival(tx *sceneTx) *sceneTx {
	for i := range s.Txs {
		if rival := &s.Txs[i]; slices.Contains(tx.Rivals, rival.ID) && rival.isConfirmedSomewhere() {
			return rival
		}
	}
	return nil
}

// undonePayment returns the payment that the headline calls undone, or nil.
func (s *scene) undonePayment() *sceneTx {
	if s.Reorg == nil || !s.Reorg.hasLostPayment() {
		return nil
	}
	return s.tx(s.Reorg.lostPayments()[0])
}

// isCatchingUp reports whether the queried node has more to do than to fetch the latest blocks.
func (s *scene) isCatchingUp() bool {
	sync := s.Status.Sync
	return !s.InLab && sync != nil && (sync.Phase == string(node.PhaseSwitch) || sync.Target > sync.Height+maxLag)
}

// whyUnknown describes a transaction that the user has specified, but that the queried node does not know.
func (s *scene) whyUnknown() string {
	if s.isCatchingUp() {
		return "the node does not know it yet: it is catching up"
	}
	return "the node does not know it: check the id and the network"
}

// branchLengths returns the last block that the highest tips of some groups of nodes share, and the number of blocks
// that each group has added to it. If that block is unknown, root is nil, and the numbers are 0.
func branchLengths(s *scene, t *timeline, groups [][]int) (root *block, built []uint64) {
	root = s.tip()
	for _, g := range groups {
		if slices.Contains(g, s.Viewpoint) {
			root = s.highestTip(g)
		}
	}
	for _, g := range groups {
		if top := s.highestTip(g); top != nil {
			root = t.forkPoint(root, top)
		}
	}
	built = make([]uint64, len(groups))
	for i, g := range groups {
		if top := s.highestTip(g); top != nil && root != nil {
			built[i] = top.Height - root.Height
		}
	}
	return root, built
}

// narrateSilence describes a network in which some peers have fallen silent. A node cannot tell a cut from stopped
// peers, unless it has switched its own network off.
func narrateSilence(s *scene) headline {
	silent := s.nodesWhere(func(n *sceneNode) bool { return n.Silent && n.Tip != nil })
	own, others := s.Nodes[s.Viewpoint].Name, s.listNodes(silent, mostNamed)
	isAt := " is at block " + formatHeight(s.tip().Height) + "."
	wereAt := verb(silent, " was", " were") + " last heard at block " + formatHeight(s.highestTip(silent).Height) + "."
	if !s.Status.Active {
		return headline{own + " is cut off. It" + isAt, others + wereAt, badStyle}
	}
	return headline{"Nothing is heard of " + others + ". " + verb(silent, "It", "They") + wereAt, own + isAt, badStyle}
}

// narrateTips says whether the tips of the nodes that answer are on one branch.
func narrateTips(s *scene, t *timeline) headline {
	heard, height := s.nodesWhere(func(n *sceneNode) bool { return !n.Silent }), formatHeight(s.tip().Height)
	note := ""
	if silent := s.nodesWhere(func(n *sceneNode) bool { return n.Silent }); len(silent) > 0 && !s.InLab {
		note = fmt.Sprintf("Nothing is heard of %s.", s.listNodes(silent, mostNamed))
	} else if len(silent) > 0 {
		note = s.listNodes(silent, mostNamed) + " " + verb(silent, "does", "do") + " not answer."
	}
	var groups [][]int
	for i := range s.Branches {
		if g := s.nodesWhere(func(n *sceneNode) bool { return !n.Silent && n.Branch == i }); len(g) > 0 {
			groups = append(groups, g)
		}
	}
	rejected := s.nodesWhere(func(n *sceneNode) bool { return !n.Silent && n.Rejected.exists() })
	switch {
	case s.isCatchingUp():
		return headline{fmt.Sprintf("This node is %v.", s.Status.Sync), note, warnStyle}
	case len(s.Nodes) == 1:
		return headline{fmt.Sprintf("This node stands at block %s, alone.", height), "With no peer there is nobody to agree with.", strongStyle}
	case len(heard) == 1:
		return headline{fmt.Sprintf("Only %s is heard of, at block %s.", s.Nodes[heard[0]].Name, height), note, strongStyle}
	case len(rejected) > 0:
		return narrateRejection(s, rejected)
	case len(groups) > 1:
		return narrateFork(s, t, groups, note)
	}
	return narrateAgreement(s, t, heard, note)
}

// narrateRejection describes nodes whose branch the queried node rejects. More work does not settle that.
func narrateRejection(s *scene, rejected []int) headline {
	own := s.Nodes[s.Viewpoint].Name
	return headline{
		fmt.Sprintf("The network is split: %s rejects the branch of %s.", own, s.listNodes(rejected, mostNamed)),
		fmt.Sprintf("No amount of work makes %s follow it.", own), badStyle,
	}
}

// narrateAgreement describes nodes on one branch. Distant nodes count too, unless they are silent.
func narrateAgreement(s *scene, t *timeline, heard []int, note string) headline {
	distant := slices.DeleteFunc(slices.Clone(s.Distant), func(n sceneNode) bool { return n.Silent })
	low, agreeing, all := s.tip().Height, len(heard), len(s.Nodes)+len(distant)
	for _, i := range heard {
		low = min(low, s.Nodes[i].Tip.Height)
	}
	for _, n := range distant {
		if t.contains(s.tip(), n.Tip) || t.contains(n.Tip, s.tip()) {
			low, agreeing = min(low, n.Tip.Height), agreeing+1
		}
	}
	note = strings.TrimSpace(note + " " + distantNote(distant))
	if agreeing < all {
		return headline{fmt.Sprintf("%d nodes of %d agree up to block %s.", agreeing, all, formatHeight(low)), note, strongStyle}
	}
	return headline{fmt.Sprintf("%s agree up to block %s.", capitalise(english.All(all, "nodes")), formatHeight(low)), note, goodStyle}
}

func distantNote(nodes []sceneNode) string {
	var names []string
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	switch {
	case len(names) == 0:
		return ""
	case len(names) == 1:
		return names[0] + " is heard only through peers."
	case len(names) > mostNamed:
		return fmt.Sprintf("%d nodes are heard only through peers.", len(names))
	}
	return english.List(names) + " are heard only through peers."
}

// narrateFork describes groups of nodes on different branches.
func narrateFork(s *scene, t *timeline, groups [][]int, note string) headline {
	slices.SortStableFunc(groups, func(a, b []int) int {
		return cmp.Or(len(b)-len(a), cmp.Compare(s.highestTip(b).Height, s.highestTip(a).Height))
	})
	root, built := branchLengths(s, t, groups)
	var parts []string
	for i, g := range groups[:min(len(groups), 3)] {
		part := verb(g, "follows", "follow") + " a branch of " + blocks(built[i])
		if root == nil {
			part = verb(g, "is", "are") + " at block " + formatHeight(s.highestTip(g).Height)
		}
		parts = append(parts, s.listNodes(g, mostNamed)+" "+part)
	}
	switch {
	case root == nil:
		return headline{english.List(parts) + ".", "It is not known yet whether they follow one branch.", warnStyle}
	case slices.Max(built) <= 1:
		text := fmt.Sprintf("Two blocks stand at height %s. The next block decides.", formatHeight(root.Height+1))
		return headline{text, cmp.Or(note, sharedBlocks(root)), warnStyle}
	case !s.InLab:
		return headline{"The network is split: " + english.List(parts) + ".", strings.TrimSpace(sharedBlocks(root) + " " + note), badStyle}
	}
	highest := slices.Index(built, slices.Max(built))
	few := slices.Concat(slices.Concat(groups[:highest], groups[highest+1:])...)
	if 2*len(few) > len(s.Nodes) {
		few = groups[highest]
	}
	slices.Sort(few)
	text := s.listNodes(few, mostNamed) + " " + verb(few, "follows", "follow") + " another branch than the others."
	return headline{text, sharedBlocks(root), warnStyle}
}

// narrateReorg describes the scene's reorganisation.
func narrateReorg(s *scene, tips headline) (h headline) {
	r := s.Reorg
	winner, score := "The branch with more work", blocks(r.Applied)
	switch {
	case r.Cause == wonByVote:
		winner = "The branch with the final block"
	case r.Cause == unknownCause:
		winner = "The other branch"
	case r.Applied <= r.Undone:
		score = strings.Replace(score, " block", " harder block", 1)
	}
	h.Text = fmt.Sprintf("%s won, %s to %s.", winner, score, formatHeight(r.Undone))
	if undone := s.undonePayment(); undone != nil {
		h.Text += " " + undone.undoneSentence()
	}
	h.Detail = fmt.Sprintf("%s gave up %s. %s", s.listNodes(r.Nodes, 3), blocks(r.Undone), tips.Text)
	h.Tone = strongStyle
	return h
}

func (tx *sceneTx) undoneSentence() string {
	switch from, to := tx.parties(); from {
	case "":
		return fmt.Sprintf("The payment %s is undone.", tx.route())
	case rpc.OwnLabel:
		return fmt.Sprintf("Your payment to %s is undone.", to)
	default:
		return fmt.Sprintf("%s payment to %s is undone.", possessive(from), to)
	}
}

func possessive(name string) string {
	if name == rpc.OwnLabel {
		return "your"
	}
	return cmp.Or(name, "somebody") + "’s"
}

func sharedBlocks(root *block) string {
	if root == nil {
		return ""
	}
	return fmt.Sprintf("They share the blocks up to %s.", formatHeight(root.Height))
}

func blocks(n uint64) string {
	if n == 1 {
		return "1 block"
	}
	return formatHeight(n) + " blocks"
}

// verb returns the form of a word that suits the number of nodes.
func verb(nodes []int, one, many string) string {
	if len(nodes) == 1 {
		return one
	}
	return many
}

func capitalise(s string) string {
	first, size := utf8.DecodeRuneInString(s)
	return string(unicode.ToUpper(first))[:min(size, len(s))] + s[size:]
}
