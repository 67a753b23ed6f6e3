package lesson

// Mine is the chapter in which the student searches for a nonce.
var Mine = &Chapter{
	Name: "mine", Title: "Mine a block",
	Sentence: "A block counts only if its hash starts with 000. Change the nonce until it does.",
	Question: "How many tries will it take?", Choices: []string{"ten", "a hundred", "thousands"}, Answer: 2,
	Learnt: "Hard to find, easy to check: that is proof of work.",
	Staged: "We chose a block that needs 2,000 to 5,000 tries.",
}

// Forge is the chapter in which the student changes an old block.
var Forge = &Chapter{
	Name: "forge", Title: "Forge the past",
	Sentence: "You paid ben 5. Make it 1, and mine again whatever breaks. The 11 others mine on, each as fast as you.",
	Question: "Will you catch up?", Choices: []string{"yes", "no"}, Answer: 1,
	Learnt: "To change the past, you must outmine all the others.",
}
