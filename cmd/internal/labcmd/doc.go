// Package labcmd contains the commands that run whole networks: lab, with real nodes, and sim, with simulated ones.
// Both read the same scenarios and print the same verdicts.
package labcmd
