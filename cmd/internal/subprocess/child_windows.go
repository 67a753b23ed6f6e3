package subprocess

import "os"

// An interrupter kills a child, because Windows cannot send it an interrupt.
type interrupter struct{}

func newInterrupter() interrupter { return interrupter{} }

func (interrupter) close() {}

func (interrupter) interrupt(child *os.Process) (sent bool, err error) { return false, child.Kill() }
