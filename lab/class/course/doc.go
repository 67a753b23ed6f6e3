// Package course tests a node that a student wrote, in any language. docs/course.md specifies the protocol and the
// stages.
//
// The student's program runs in lock-step with virtual time: it receives one event, and answers with its tip and its
// messages. So a seed repeats a run exactly. A running copy of the program is a guest. After each answer, the guest's
// tip is compared with the blocks that it has received, which package chain has validated. A script plays the guest's
// peers in most stages. In the last ones, simulated or real nodes do, each behind a gateway.
//
//	protocol.go, process.go        the lines that are exchanged with a program
//	guest.go, tree.go              the checks of each answer, and the blocks that they rely on
//	stages.go, cases.go            the stages and their test cases
//	script.go, builder.go          scripted peers, and their blocks and payments
//	network.go, join.go            guests among simulated and real nodes; gateway.go connects them
//	run.go, failure.go, history.go results, explanations, and the histories for the report
package course
