package exercise

import (
	_ "embed"
	"fmt"

	"cairn/internal/phrase"
)

// Worksheet is a printable web page with questions about the lesson.
//
//go:embed worksheet.html
var Worksheet []byte

// superseded lists the earlier revisions of the exercises in All, because their links must keep their marks.
//
// Only the texts of a revision may change. To change its scenarios, shares, start or rules, copy it here, and give the
// changed exercise in All the next number. A rule that has rejected a right answer is corrected in all revisions.
var superseded = []Exercise{firstTraitor}

// All lists the latest revisions of the exercises. The lesson offers heal and traitor, so only these are translated.
// The others open from links.
var All = []Exercise{
	{
		Name: "heal", Revision: 1, Title: phrase.Mark("Heal the network"),
		Task: healTask.String(), Wording: &healTask,
		Hint: phrase.Mark("Something is still broken, or you did more than necessary. " +
			"Words next to the nodes say what is wrong with them, and a click on a node opens its menu."),
		Lesson: phrase.Mark("Cut links, crashes and wrong clocks are faults, but no node lied. " +
			"Once they are repaired, all nodes agree again without a leader: that is eventual consistency."),
		Solution: "Three actions are enough: heal all links, start the crashed node, and correct the wrong clock (the last two " +
			"in the nodes’ menus). The nodes fetch what they have missed on their own.",
		Start: 30_000,
		scenarios: []string{`title    "Heal the network"
until    8m
at 10s   cut $1 $2 | $3 $4 $5 $6
at 15s   kill $3
at 20s   skew $4 by +10m
at 330s  $3 pays $1 5 as NEWS
expect   ` + phrase.Mark("all agree") + `
expect   ` + phrase.Mark("NEWS is 2 deep on all") + "\n"},
		rules:  func(a *attempt) []Check { return []Check{a.checkNodesRepaired(), a.checkEventLimit(3)} },
		advice: (*attempt).lateRepairAdvice,
	},
	undo("undo-2", "Undo a payment", "two", 2, 5),
	undo("undo-6", "Undo it six deep", "six", 6, 12),
	{
		Name: "safe", Revision: 1, Title: "How deep is safe?",
		Task: "An attacker has $% of the hash power, and starts when the payment is made. " +
			"You run a shop, and at most one payment in a hundred may be undone. How many blocks deep must a payment be before " +
			"you hand over the goods? Place your bet first. Then a hundred attacks are simulated. " +
			"Find the smallest depth that is safe enough.",
		Hint: "Chance decides how many of a hundred payments are undone, so look at the theory too. " +
			"Which is the first depth with a risk of at most 1 %?",
		Lesson: "No depth is perfectly safe, but each further block makes an attack less likely to succeed. " +
			"That is probabilistic finality: you choose the risk, and pay with time.",
		Solution: "The smallest depth with a risk of at most 1 %. A hundred attacks only give a rough idea, " +
			"so compare the theory beside them: `cairn risk --adversary 10% --depth 4`. " +
			"At 10 % of the hash power it is 4, at 12 % 5, at 15 % 6, at 18 % 7 and at 20 % 8.",
		Asks: []Field{Depth},
		scenarios: []string{`title    "How deep is safe?"
until    60m
`},
		shares: []int64{10, 12, 15, 18, 20},
		rules:  func(a *attempt) []Check { return a.checkSafeDepthAnswer() },
	},
	{
		Name: "traitor", Revision: 2, Title: phrase.Mark("Find the Byzantine node"),
		Task: phrase.Mark("One node is Byzantine: it keeps its blocks secret for a while. Which one, " +
			"and which block proves it? Drag the time line into the past: was one node’s block number ahead of all others for long?"),
		Hint: phrase.Mark("Drag the time line into the past, and compare the block numbers. " +
			"A node that is behind may only have crashed: look for one that is ahead."),
		Lesson: phrase.Mark("A crashed node falls silent. A Byzantine node may break any rule, and still look as if it worked. " +
			"Only its behaviour over time gives it away."),
		Solution: "Look for a block that its finder kept secret. " +
			"Drag the time line back: that node is ahead of all others for many seconds.",
		Asks: []Field{Node, Proof}, Start: 300_000, Secret: true,
		scenarios: []string{selfishTraitor},
		rules:     traitorRules,
	},
}

var healTask = phrase.New("The network is cut in two, {crashed} has crashed, and {skewed}’s clock is wrong. In five minutes, "+
	"{crashed} will send {payee} the payment NEWS. Repair everything before that, with as few actions as possible. "+
	"“Check” simulates what follows.", "crashed", "$3", "skewed", "$4", "payee", "$1")

// firstTraitor is revision 1 of the exercise traitor. In its variant with a double spend, the page shows the answer.
var firstTraitor = Exercise{
	Name: "traitor", Revision: 1, Title: "Find the Byzantine node",
	Task: "One node is Byzantine: it withholds its blocks, or spends one coin twice. " +
		"Which one, and which block or payment proves it? Look at the payments below, and drag the time line into the past: " +
		"was one node’s block number ahead of the others for long?",
	Hint: "Do two payments come from one coin? Then only their payer can have signed both. " +
		"If not, drag the time line into the past, and compare the block numbers. A crash is only a fault.",
	Lesson: "A Byzantine node may say different things to different nodes. " +
		"Signatures and proof of work do not prevent that, but they leave evidence that anyone can check.",
	Solution: "If two payments spend the same coin, their payer is the Byzantine node, because only the payer can sign them: " +
		"each of the two is a proof. Otherwise, look for a block that its finder kept secret. " +
		"In the past, the finder then has a higher block number than all others for many seconds.",
	Asks: []Field{Node, Proof}, Start: 300_000, Secret: true,
	scenarios: []string{traitorHead + `at 0s    turn $1 equivocating
at 150s  $1 pays $4 5 as ORDER3
at 150s  $1 pays $6 5 as ORDER4 with the coin of ORDER3
`, selfishTraitor},
	rules: traitorRules,
}

func traitorRules(a *attempt) []Check {
	return []Check{a.checkNoEventsApplied(), a.checkAccusedIsByzantine(), a.checkEvidence()}
}

const selfishTraitor = traitorHead + `at 0s    power $1 420
at 0s    turn $1 selfish
at 150s  $1 pays $4 5 as ORDER3
at 170s  $6 pays $3 5 as ORDER4
`

const traitorHead = `title    "Find the Byzantine node"
until    20m
at 60s   $2 pays $3 5 as ORDER1
at 90s   $5 pays $1 5 as ORDER2
at 120s  kill $2
at 180s  start $2
at 210s  $3 pays $5 5 as ORDER5
`

// undo returns an exercise in which the student undoes a payment. The parameters depth and word are the payment's
// number of confirmations, in digits and as a word. odds is the average number of attempts until one succeeds.
func undo(name, title, word string, depth, odds int) Exercise {
	return Exercise{
		Name: name, Revision: 1, Title: title,
		Task: "Play the attacker: you are $1, with 30 % of the hash power. $2 hands you a coffee as soon as your payment is " + word +
			" blocks deep. Get your coin back after that: mine a secret branch in which you keep it, " +
			"and publish it once it is longer than the others’.",
		Hint: fmt.Sprintf("The others’ branch won. Publish only when your branch is longer. "+
			"Luck decides: about one attempt in %d succeeds, so try again.", odds),
		Lesson: fmt.Sprintf("A payment is undone if a branch without it gets more proof of work. "+
			"With 30 %% of the hash power, about one attack in %d succeeds when the payment is %s deep: "+
			"each further block makes it harder.", odds, word),
		Solution: fmt.Sprintf("Press “Mine in secret” at once. Let time run until the coffee is %s deep on the others and the "+
			"secret branch is longer than theirs, then press “Publish”. If the secret branch falls behind by five blocks or "+
			"more, try again. About one attempt in %d succeeds.", word, odds),
		Tools: []Tool{
			{"Mine in secret", []string{"cut $1 | $2 $3 $4 $5 $6", "$1 pays $1 5 fee 0.01 as BACK with the coin of COFFEE"}},
			{"Publish", []string{"heal"}},
		},
		scenarios: []string{fmt.Sprintf(`title    "%s"
until    30m
at 0s    power $1 300
at 0s    $1 pays $2 5 as COFFEE via $2
expect   by 30m: COFFEE is %d deep on $2
expect   by 30m: COFFEE is ruled out
`, title, depth)},
		rules:  func(a *attempt) []Check { return []Check{a.checkAttackerActedAlone()} },
		advice: (*attempt).failedAttackAdvice,
	}
}
