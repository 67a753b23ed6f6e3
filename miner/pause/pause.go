// Package pause has the error with which a node tells its miners that it makes no blocks for now. The built-in miner
// and the Stratum server both recognise it, and log no fault.
package pause

import "errors"

// Error is returned instead of a template, or for a found block, while mining is paused on purpose.
type Error struct {
	Text  string // says until when mining is paused, and why
	Cause error  // the condition that holds it up, such as a full disk
}

func (e *Error) Error() string { return e.Text }

func (e *Error) Unwrap() error { return e.Cause }

// In returns the Error in err's tree, or nil if there is none.
func In(err error) *Error {
	e, _ := errors.AsType[*Error](err)
	return e
}
