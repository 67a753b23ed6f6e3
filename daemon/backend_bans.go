package daemon

import (
	"errors"
	"time"

	"cairn/p2p"
	"cairn/rpc"
)

// Bans lists the banned peers and addresses. It also lists persistent peers that recently violated the protocol. The
// node does not ban these peers, but refuses them for the duration Pace.Cooldown.
func (b networkBackend) Bans() []rpc.Ban {
	var list []rpc.Ban
	for _, ban := range b.d.net.KeptOut() {
		list = append(list, rpc.Ban{
			Address: ban.Who, Created: wholeSeconds(ban.Since), Until: wholeSeconds(ban.Until), Reason: ban.Why, Agent: ban.Agent,
		})
	}
	return list
}

// wholeSeconds converts t to Unix time, after rounding it to a tenth of a second. The end of a ban is measured with
// the monotonic clock, which deviates from the wall clock by microseconds. Without rounding, a ban could be reported
// to end one second too early.
func wholeSeconds(t time.Time) int64 { return t.Round(100 * time.Millisecond).Unix() }

func (b networkBackend) Ban(whom string, until time.Time) error {
	return banError(b.d.net.Ban(whom, until))
}

func (b networkBackend) Unban(whom string) error { return banError(b.d.net.Unban(whom)) }

func (b networkBackend) ClearBans() { b.d.net.ClearBans() }

// banError converts an error to an RPC error with the code and text that Bitcoin Core uses.
func banError(err error) error {
	switch {
	case errors.Is(err, p2p.ErrNoTarget):
		return rpc.Errorf(rpc.InvalidSubnet, "Error: Invalid IP/Subnet: %v", err)
	case errors.Is(err, p2p.ErrBannedYet):
		return rpc.Errorf(rpc.AlreadyAdded, "Error: IP/Subnet already banned")
	case errors.Is(err, p2p.ErrNotBanned):
		return rpc.Errorf(rpc.InvalidSubnet, "Error: Unban failed. Requested address/subnet was not previously banned.")
	}
	return err
}
