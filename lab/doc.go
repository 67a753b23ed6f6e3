// Package lab runs many real nodes on one machine, as processes, and injects faults into them and into the links
// between them.
//
// A lab is a folder, which is locked while the lab is running. It contains:
//   - the network file, with the lab's own genesis block
//   - a folder for each node, with its data, wallet, log and history
//   - lab.json, with the process and ports of each node
//   - lab.jsonl, with the events that the lab applied
//
// # Parts
//
// A scenario runs on real nodes, in this package, or on simulated ones. Both write a history in the format of
// daemon/history, so the judge cannot tell whether the nodes were real. In the order of a run:
//
//	scenario           scenario files: nodes, faults, payments and expectations
//	purse              creates and signs the payments of a scenario
//	byzantine          the behaviour of Byzantine nodes
//	links              links between real nodes that can be cut or slowed
//	sim                simulated nodes in virtual time; one seed gives one run
//	judge              verdicts on a history: rules, expectations, and the effects of the faults
//	report             the report on a run: the web page in a single file
//
// These build on runs, or teach:
//
//	sweep              a scenario with different settings, its statistics and figures; experiments with a known
//	                   result
//	class              the lesson, exercises and the course, with their marking
//	generals           the Byzantine generals' algorithms with oral and signed messages
//	terms              definitions of terms, for the program, the manual and the page
//
// These are helpers:
//
//	labdir             finds a running lab, and sends requests to it
//	summary            sentences that describe what Byzantine nodes are doing
//	ahead              runs parts of a simulation ahead of time on other cores
//	internal/skiplist  the skip pointers in the block trees of the simulator and the judge
package lab
