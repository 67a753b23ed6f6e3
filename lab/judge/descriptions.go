package judge

import "cairn/lab/scenario"

// These maps contain the sentence that explains each check in reports.

var ruleMeanings = map[string]string{
	ruleWhole:    "Every recorded block leads back to the genesis block, so the histories contain everything that the other checks need.",
	ruleValid:    "The judge recomputed every adopted block from the genesis block on: signatures, coins and proof of work.",
	ruleSupply:   "No coin was created from nothing, and none was lost.",
	ruleHeaviest: "Honest nodes follow the branch with the most work. This rule alone makes them agree.",
	ruleAck:      "A payment that a node accepted from its user is still there after a crash.",
	ruleUndone:   "When a node undoes blocks, their payments do not disappear.",
	ruleConverge: "Nodes that can reach each other agree on one chain.",
	ruleFinal: "No honest node undoes a final block or convicts an honest validator. " +
		"Final blocks conflict only if more than a third of the validators are traitors.",
	ruleLive: "Lost messages delay agreement, but do not prevent it: the chain that all honest nodes share keeps growing.",
}

// ruleMeaning returns the sentence that explains a rule in this run.
func (r *Report) ruleMeaning(rule string) string {
	if rule == ruleValid && r.Simulated {
		return "The judge recomputed every adopted block from the genesis block on: signatures and coins. " +
			"Simulated blocks have no proof of work."
	}
	return ruleMeanings[rule]
}

const faultMeaning = "The histories must show that the fault had an effect. Otherwise the expectations would prove nothing."

var claimMeanings = map[scenario.Kind]string{
	scenario.AllAgree:     "The best chains of all honest nodes share a recent block. They may differ only in the blocks after it.",
	scenario.EachSideGrow: "A cut leaves both sides available: each keeps finding blocks.",
	scenario.IsDeep:       "The payment has this many confirmations on all of these nodes.",
	scenario.IsConfirmed:  "The payment has so many confirmations on every honest node that it counts as confirmed.",
	scenario.IsRuledOut:   "Another payment has spent the coin of this one or of an ancestor, so this one can never be confirmed.",
	scenario.OneConfirmed: "These payments spend the same coin, so exactly one can be confirmed, " +
		"and it must be the same one on every node.",
	scenario.SomeUndone: "An honest node undid a block with this many confirmations, so it was not enough to wait for them.",
	scenario.IsBanned:   "An honest node received invalid data from this node and disconnected it.",
	scenario.EarnsMore:  "The node's share of the blocks exceeds its share of the hash rate, and chance does not explain it.",
	scenario.IsFinal: "More than two thirds of the validators have voted for a block that contains the payment, " +
		"or for a later one, and these nodes have the proof.",
	scenario.NoFinalUndone: "A shop that waits for finality never loses its money.",
	scenario.FinalConflict: "With enough traitors, such as two of four validators, finality can break: " +
		"honest nodes hold final blocks on different branches.",
	scenario.IsConvicted:    "Every honest node has two votes of this validator that no honest validator would both sign.",
	scenario.NoneUndone:     "A block with this many confirmations is never undone.",
	scenario.NeverBoth:      "No two honest nodes ever accepted two payments of the same coin as confirmed.",
	scenario.EarnsAtMost:    "Misbehaviour does not pay: the node gets at most this share of the blocks.",
	scenario.NoHonestBanned: "Nodes do not mistake bad links or bad luck for misbehaviour.",
}
