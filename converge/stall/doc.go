// Package stall answers the question "why is nothing happening?" with the main cause, and the commands that remove it.
//
// Commands, RPC methods and the page only show the result of Of. It follows four rules:
//
//   - There is one cause at a time. Causes in this node come first, then those in its peers, then mining, then the fee,
//     because an earlier one often explains the later ones: if the only miner is away, there are no blocks either.
//   - A peer is a cause only if it holds up the verdict. Package verdict decides that, for a chain that has grown.
//   - The first command must not lead to a false verdict. Giving up on a peer comes last, with its risk.
//   - A healthy network has no cause. So a condition that also arises by chance or at the start must have lasted for
//     some time. Once a wait has timed out, the user needs an answer, and milder conditions count too.
package stall
