// Command cairn runs nodes, wallets, labs and simulations of a Cairn network.
//
// Most commands are in the packages below cmd/internal, of which cmd/README.md has a map. This package assembles them,
// and has the commands about the program itself:
//
//	main.go, root.go                  the entry point, and the tree of all commands
//	help.go                           descriptions and examples, for commands that do not set their own
//	help_layout.go                    the order of the parts in a command's help
//	help_overview.go                  the program's own help, which fits one screen
//	help_flags.go, help_json.go       groups of flags, and the fields of --json, in a command's help
//	topics.go, plaintext.go           `cairn help`, which prints pages of the manual as plain text
//	config.go, version.go             `cairn config` and `cairn version`
//	completion.go, man.go             shell completion and man pages
//
// Flags can also be set in the environment and in cairn.toml. Results are printed as text or, with --json, as JSON.
//
// The exit code is 0 for success, 1 for failure, and 2 for a timeout or an unknown outcome. For some commands, 1 is a
// regular result; these commands exit with 64 if their arguments are invalid.
package main
