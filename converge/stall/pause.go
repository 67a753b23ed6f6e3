package stall

import (
	"maps"
	"slices"
)

// A PauseCode names a reason why a node makes no blocks.
type PauseCode string

// Values of Pause.Code. Each needs a row in pauseTexts, and a rule in daemon/gate.go.
const (
	PauseNoClass   PauseCode = "no_class"
	PauseDiskFull  PauseCode = "disk_full"
	PauseNoPayee   PauseCode = "no_payee"
	PausePayeeGone PauseCode = "payee_gone"
)

// pauseTexts says when each pause ends. The advice continues that sentence.
var pauseTexts = map[PauseCode]struct{ until, advice string }{
	PauseNoClass: {
		until: "a node of its network is connected",
		advice: ", because blocks mined away from your class could undo its payments. " +
			"To practise, create a network of your own: `cairn network new practice`",
	},
	PauseDiskFull:  {until: "the disk has room"},
	PauseNoPayee:   {until: "the node has a payee"},
	PausePayeeGone: {until: "the name in --mine-to has a wallet"},
}

// PauseCodes returns all codes, sorted.
func PauseCodes() []PauseCode { return slices.Sorted(maps.Keys(pauseTexts)) }

// Pause is the reason why a node makes no blocks, whether or not its miner is on.
type Pause struct {
	Code PauseCode `json:"code"` // no_class, disk_full, no_payee or payee_gone
	// whether it stops blocks for any address; otherwise, generatetoaddress and Stratum miners with an address still work
	All   bool   `json:"all"`
	Cause string `json:"cause,omitempty"` // the error that causes it, if there is one
}

// Is reports whether there is a pause with the given code. p may be nil.
func (p *Pause) Is(code PauseCode) bool { return p != nil && p.Code == code }

// StopsAll reports whether there is a pause that stops blocks for any address. p may be nil.
func (p *Pause) StopsAll() bool { return p != nil && p.All }

// String returns the state of the mining, such as "paused until the disk has room".
func (p *Pause) String() string {
	if text, isKnown := pauseTexts[p.Code]; isKnown {
		return "paused until " + text.until
	}
	return "paused" // a newer node may have more codes
}

// WithCause is like String, but adds the cause if there is one.
func (p *Pause) WithCause() string {
	if p.Cause == "" {
		return p.String()
	}
	return p.String() + ": " + p.Cause
}

// Advice returns the answer to a user who wants blocks.
func (p *Pause) Advice() string { return "mining is " + p.WithCause() + pauseTexts[p.Code].advice }
