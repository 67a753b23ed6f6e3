package rpc

import (
	"math"
	"time"
)

func regtestMethods() []method {
	return []method{
		onTestNode("setmocktime", "Sets the clock of a node started by `cairn regtest`. The clock continues from there. "+
			"While it is more than two hours behind the tip's time, the node cannot mine.", setMockTime,
			param{
				name: "timestamp", kind: number,
				doc: "seconds since 1970, at most 4294967295; 0 restores the machine's clock", example: "1900000000",
			}),
		onTestNode("savestate", "Saves the whole state of a node started by `cairn regtest`: chain, mempool, clock, "+
			"wallet, and the settings of its miner and network. The node keeps running. Returns the number of the saved state.", saveState),
		onTestNode("revertstate",
			"Restores a saved state of a node started by `cairn regtest`. A state can be restored several times. "+
				"It waits for the calls in progress, and later calls wait for it. "+
				"Peers are disconnected and forgotten, event streams get the event gap, and long polls end.", revertState,
			param{name: "state", kind: number, doc: "the number returned by savestate", example: "1"}),
	}
}

// onTestNode returns a row for the table of methods, for a blocking method that fails unless the node has a
// TestControl.
func onTestNode[T any](name, doc string, run func(*call, TestControl) (T, error), params ...param) method {
	m := blocking(define(name, doc, func(c *call) (result T, err error) {
		if c.TestControl == nil {
			return result, Errorf(Misc, "%s requires a node started by `cairn regtest`", name)
		}
		return run(c, c.TestControl)
	}, params...))
	m.restarts = true
	return m
}

func setMockTime(c *call, t TestControl) (any, error) {
	seconds := arg[int64](c, 0)
	switch {
	case seconds < 0:
		return nil, Errorf(InvalidParameter, "timestamp %d is before 1970", seconds)
	case seconds > math.MaxUint32:
		return nil, Errorf(InvalidParameter,
			"timestamp %d is above %d, the latest time that a block can have: use seconds, not milliseconds",
			seconds, uint32(math.MaxUint32))
	case seconds == 0:
		return nil, t.SetClock(time.Time{})
	}
	return nil, t.SetClock(time.Unix(seconds, 0))
}

func saveState(_ *call, t TestControl) (int64, error) {
	return t.Save()
}

func revertState(c *call, t TestControl) (any, error) {
	return nil, t.Revert(arg[int64](c, 0))
}
