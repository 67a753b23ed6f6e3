package rpc

import (
	"math"
	"time"
)

func regtestMethods() []method {
	return []method{
		blocking(define("setmocktime", "Sets the clock of a node started by `cairn regtest`. The clock continues from there.", setMockTime,
			param{
				name: "timestamp", kind: number,
				doc: "seconds since 1970, at most 4294967295; 0 restores the machine's clock", example: "1900000000",
			})),
		blocking(define("savestate", "Saves the whole state of a node started by `cairn regtest`: chain, mempool, clock, "+
			"and wallets in its data directory. Returns the number of the saved state.", saveState)),
		blocking(define("revertstate",
			"Restores a saved state of a node started by `cairn regtest`. A state can be restored several times.", revertState,
			param{name: "state", kind: number, doc: "the number returned by savestate", example: "1"})),
	}
}

// regtestControls returns the controls of a test node. On other nodes, it returns an error.
func (c *call) regtestControls() (TestControl, error) {
	if c.Trial == nil {
		return nil, Errorf(Misc, "%s requires a node started by `cairn regtest`", c.method.name)
	}
	return c.Trial, nil
}

func setMockTime(c *call) (any, error) {
	t, err := c.regtestControls()
	if err != nil {
		return nil, err
	}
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

func saveState(c *call) (int64, error) {
	t, err := c.regtestControls()
	if err != nil {
		return 0, err
	}
	return t.Save()
}

func revertState(c *call) (any, error) {
	t, err := c.regtestControls()
	if err != nil {
		return nil, err
	}
	return nil, t.Revert(arg[int64](c, 0))
}
