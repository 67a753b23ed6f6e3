package cmdutil

import "os"

// interruptChild kills a child, because Windows cannot send it an interrupt.
func interruptChild(p *os.Process) error { return p.Kill() }

// reclaimTerminal always returns true, because Windows has no background process groups.
func reclaimTerminal(*os.File) bool { return true }
