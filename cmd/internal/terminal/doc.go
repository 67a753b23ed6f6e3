// Package terminal writes text that fits the user's terminal: wrapped sentences, tables, lists with abbreviated ids and
// progress bars. The same functions write whole lines to a pipe. The package also escapes untrusted text, queues
// output that may be blocked (Printer), and controls the terminal's echo and mode.
package terminal
