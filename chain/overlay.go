package chain

// Overlay is a view of a set of coins after a series of diffs. It does not modify the set, which is stored elsewhere.
// The zero value has no diffs.
type Overlay struct {
	Expect int // expected number of diffs, or 0 if unknown; used to allocate enough memory at once

	changed map[OutPoint]*Coin // for each coin that the diffs have created or spent: the coin, or nil if it is spent
	put     []Diff             // diffs that are not included in changed yet; the next call of Find adds them
}

// Apply adds a diff to the overlay. d must not be modified afterwards.
func (o *Overlay) Apply(d Diff) { o.put = append(o.put, d) }

func (o *Overlay) applyPendingDiffs() {
	for _, d := range o.put {
		if o.changed == nil {
			o.changed = make(map[OutPoint]*Coin, max(o.Expect, 2)*(len(d.Spent)+len(d.Created)))
		}
		for i := range d.Spent {
			o.changed[d.Spent[i].OutPoint] = nil
		}
		for i := range d.Created {
			o.changed[d.Created[i].OutPoint] = &d.Created[i]
		}
	}
	o.put = nil
}

// Find returns the coins at the given outpoints as they are after all diffs, in the same order, with nil for each
// coin that does not exist. If no diff has changed a coin, Find requests it from the given function, which returns
// the coins as they were before the diffs.
func (o *Overlay) Find(want []OutPoint, below func([]OutPoint) ([]*Coin, error)) ([]*Coin, error) {
	o.applyPendingDiffs()
	if len(o.changed) == 0 {
		return below(want)
	}
	found := make([]*Coin, len(want))
	var places []int // indices of the requested coins that no diff has changed
	for i, at := range want {
		c, touched := o.changed[at]
		found[i] = c
		if !touched {
			places = append(places, i)
		}
	}
	if len(places) == 0 {
		return found, nil
	}
	untouched := make([]OutPoint, len(places))
	for i, at := range places {
		untouched[i] = want[at]
	}
	coins, err := below(untouched)
	if err != nil {
		return nil, err
	}
	for i, at := range places {
		found[at] = coins[i]
	}
	return found, nil
}
