// Package summary describes in English sentences how Byzantine nodes behave, and how the other nodes react.
//
// Its only input is the nodes' histories. A running lab and a simulation therefore say the same.
package summary
