// Package hint finds the command that the user meant by a command line that has failed.
//
// It reads the typed words in every way that makes sense. Each difference between the typed line and a reading has a
// cost, and the cheapest reading that the real command tree accepts is the suggestion:
//
//	cairn stop all          cairn node stop --all             the group is missing, and a word is a flag
//	cairn node status ben   cairn status --node ben           the group is needless, and a node's name has no flag
//	cairn pay 5 to ben      cairn send ben 5                  a synonym, a filler, and swapped arguments
//
// command.go chooses the command, reading.go and flag.go read the other words, and signature.go checks the arguments.
// habits.go and package flagname have the words that users bring from other programs. A suggestion is never run, but
// users paste it, so harm.go limits the guesses that pay, delete or turn off a guard.
//
// cmd/cairn/testdata/guesses.txt lists what people type, and the answer that each line must get.
package hint
