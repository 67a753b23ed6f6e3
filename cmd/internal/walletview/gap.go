package walletview

import (
	"cairn/chain"
	"cairn/wallet"
)

// A restored wallet stops searching after a gap of unused addresses. Any payment may be rejected, cancelled or undone,
// so an address is safe only if it is close to an anchor: an address that is certain to be used if this one is.

// defaultGapLimit returns the number of unused addresses that a search covers on a branch. It is as many as any copy of
// the wallet may hand out, because a wallet cannot tell whether it is an old copy.
func (v *View) defaultGapLimit(b wallet.Branch) uint32 {
	if b == wallet.Receive {
		return wallet.RestoreGap
	}
	return v.Wallet.Gap()
}

// indexAfterLastUsed returns the index after the last used address on a branch.
func (v *View) indexAfterLastUsed(b wallet.Branch) uint32 {
	end := len(v.addresses[b])
	for end > 0 && !v.addresses[b][end-1].used() {
		end--
	}
	return uint32(end)
}

// NextIndex returns the index of the next address to hand out on a branch, even if the counters were not written.
func (v *View) NextIndex(b wallet.Branch) uint32 {
	return max(v.Wallet.Next(b), v.indexAfterLastUsed(b))
}

// simulateRestore simulates the search of a restored wallet. It returns the index after the last used address that it
// finds, and the index after the last of these whose transactions are buried.
func (v *View) simulateRestore(b wallet.Branch, gap uint32) (found, buried uint32) {
	for i := uint32(0); i < found+gap && int(i) < len(v.addresses[b]); i++ {
		a := &v.addresses[b][i]
		if a.used() {
			found = i + 1
		}
		if a.confirmed && a.newest.Height+wallet.BuriedDepth <= v.Height+1 {
			buried = i + 1
		}
	}
	return found, buried
}

// requiredCounters returns the values to which the wallet's counters must be raised. It includes Buried only if the
// wallet needs it or is written anyway, so that commands that only read rarely need the wallet's lock.
func (v *View) requiredCounters() wallet.Usage {
	u := wallet.Usage{Receive: v.indexAfterLastUsed(wallet.Receive), Change: v.indexAfterLastUsed(wallet.Change)}
	if v.Wallet.LowOnAddresses() || u.Receive > v.Wallet.Next(wallet.Receive) {
		_, u.Buried = v.simulateRestore(wallet.Receive, wallet.RestoreGap)
	}
	return u
}

// ChangeAddress returns the address for the change of a payment with the given inputs. Its anchor is a buried address
// or the owner of an input. If all addresses within wallet.Gap of the anchor were handed out, it reuses one of them,
// preferably one that nothing has paid.
func (v *View) ChangeAddress(inputs []chain.Input) (chain.Address, error) {
	found, anchor := v.simulateRestore(wallet.Change, wallet.Gap)
	for _, in := range inputs {
		if at, ok := v.positions[in.Owner]; ok && at.Branch == wallet.Change && at.Index < found {
			anchor = max(anchor, at.Index+1)
		}
	}
	index, last := v.NextIndex(wallet.Change), anchor+wallet.Gap-1
	if index > last {
		for index = anchor; index < last && v.addresses[wallet.Change][index].used(); {
			index++
		}
	}
	return v.Wallet.Address(wallet.Change, index) // not from the cache, which anyone who can write files could forge
}

// NeededGap returns the smallest gap with which a restored wallet finds all current coins.
func (v *View) NeededGap() uint32 {
	var ends [2]uint32 // for each branch, the index after the last address with a coin
	for _, c := range v.Coins {
		at := v.positions[c.Owner]
		ends[at.Branch] = max(ends[at.Branch], at.Index+1)
	}
	needed := uint32(1)
	for _, b := range branches {
		for i := range v.addresses[b] {
			if v.addresses[b][i].rewards.Count > 0 {
				ends[b] = max(ends[b], uint32(i)+1)
			}
		}
		found := uint32(0)
		for i := range ends[b] {
			if v.addresses[b][i].used() {
				needed, found = max(needed, i+1-found), i+1
			}
		}
	}
	return needed
}
