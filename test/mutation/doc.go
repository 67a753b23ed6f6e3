// Package mutation checks that the lab's judge and the simulator detect faulty nodes.
//
// Known bugs are compiled into the program, one at a time. Each must be found, either by the judge in a recorded
// history or by `cairn sim check` in a random network. The rules of finality, the census and the verdict are removed
// in the same way, and a unit test must notice. In the last two, so is each term of each condition. The package
// contains only tests.
package mutation
