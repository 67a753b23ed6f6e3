// Package nemesis tests real nodes under real faults, in the manner of Jepsen: `make nemesis`.
//
// A seed draws a plan: a network of three to five nodes, each in its own network namespace, and rounds of faults that
// come from the kernel and from signals. Meanwhile, clients pay, spend twice, bump and cancel, and ask the user's
// commands about payments, blocks and balances. After each round, the faults are repaired, and a block of every node
// must reach all others. The test uses only the program's command line and RPC, so it also runs earlier releases.
//
// All that happens is recorded in a history, which a pure function checks:
//
//   - What a command called safe is on the final chain, and what it ruled out is not. See claimsOf for the answers
//     that count as claims.
//   - A command that waited for all nodes succeeded only if each peer of its node had reached the depth.
//   - A balance without a warning contains all confirmed payments.
//   - The nodes agreed after each repair, none crashed, finality resumed, and no validator was convicted.
//
// A wait counts only the node's own peers. In a chain or star, a miner beyond them can therefore undo what all of them
// had confirmed. Such exit codes are counted, but do not fail the test. A low risk does, if that miner's tips had
// reached the node.
//
// A seed determines the plan and the clients' choices, but not the timing of real processes. So a failure may need
// several runs of its seed to appear again.
package nemesis
