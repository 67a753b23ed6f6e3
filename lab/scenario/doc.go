// Package scenario parses scenarios, which describe the experiments that a lab runs. A scenario is a text file that
// lists the nodes, the events with their times, and the claims that must hold.
//
// Each line is one statement, and `#` starts a comment. Names of nodes are in lower case, names of payments in upper
// case. The parser is strict: for an unknown word, it returns an error with the line, the word and the most similar
// valid word. Times are relative to the moment at which all nodes are connected and can make payments.
//
// # Add a kind of fault
//
// The table in action.go describes each [Action] once, and [Process.After] says how it changes a node's process. The
// lab, the simulator and the judge ask the table, and contain only their own effects and checks.
//
//  1. Add the constant and its row in action.go. If its arguments have a new form, parse them in event.go.
//  2. Apply it to real nodes in lab/inject.go, and to simulated ones in lab/sim/faults.go. A new kind of state also
//     belongs in lab.State, from which the displays read it.
//  3. Prove its effect from the histories in effectTestFor, in lab/judge/faults.go.
//  4. Add its command in cmd/internal/labcmd/lab_events.go and its row in docs/scenarios.md. Then run
//     `make command-docs`.
//  5. Add an example to actionExamples in cmd/internal/labcmd, and run TestEveryActionIsImplementedEverywhere there. It
//     fails for each place that is missing. Other tests name their own tables that need a row.
package scenario
