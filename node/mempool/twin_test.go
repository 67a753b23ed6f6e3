package mempool_test

import (
	"cmp"
	"slices"

	"cairn/chain"
	"cairn/node/mempool"
)

// twin is a naive model of the pool. It stores only a list of
// transactions, and computes everything else from it when needed.
type twin struct {
	cfg   mempool.Config
	now   chain.Time
	list  []modelTx
	fates map[chain.Hash]mempool.Fate
	loose []modelTx // set aside during a reorg, parents first

	floor   uint64 // minimum fee rate of new transactions, in grains per 1000 bytes
	fell    chain.Time
	drained bool
}

// decay lets the minimum fee rate decay.
func (tw *twin) decay(now chain.Time) {
	tw.now = now
	step := tw.cfg.Halving / 10
	if bytes := total(tw.list).Bytes; bytes < tw.cfg.MaxBytes/4 {
		step /= 4
	} else if bytes < tw.cfg.MaxBytes/2 {
		step /= 2
	}
	for step = max(step, 1); tw.drained && tw.floor > 0 && tw.fell+step <= now; tw.fell += step {
		if tw.floor = tw.floor * 93_303 / 100_000; tw.floor < uint64(tw.cfg.MinFeeRate)/2 {
			tw.floor = 0
		}
	}
}

// held reports whether g or one of its descendants is an own transaction.
func (tw *twin) held(g modelTx) bool {
	return slices.ContainsFunc(tw.withDescendants(g), func(d modelTx) bool { return d.own })
}

type modelTx struct {
	tx    chain.CheckedTx
	added chain.Time
	own   bool
}

func (m modelTx) id() chain.Hash { return m.tx.ID() }

func newTwin(cfg mempool.Config) *twin {
	return &twin{cfg: cfg, fates: map[chain.Hash]mempool.Fate{}}
}

func (tw *twin) find(id chain.Hash) (modelTx, bool) { return find(tw.list, id) }

func find(list []modelTx, id chain.Hash) (modelTx, bool) {
	i := slices.IndexFunc(list, func(g modelTx) bool { return g.id() == id })
	if i < 0 {
		return modelTx{}, false
	}
	return list[i], true
}

// where returns the transactions in the pool that match.
func (tw *twin) where(match func(modelTx) bool) []modelTx {
	return slices.DeleteFunc(slices.Clone(tw.list), func(g modelTx) bool { return !match(g) })
}

func drop(list []modelTx, id chain.Hash) []modelTx {
	return slices.DeleteFunc(slices.Clone(list), func(g modelTx) bool { return g.id() == id })
}

// needs reports whether b spends an output of a.
func needs(b, a chain.CheckedTx) bool {
	return slices.ContainsFunc(b.Tx().Inputs, func(in chain.Input) bool { return in.Prev.Tx == a.ID() })
}

func clash(a, b chain.CheckedTx) bool {
	return slices.ContainsFunc(a.Tx().Inputs, func(in chain.Input) bool { return spends(b, in.Prev) })
}

// closure adds entries to the set until next matches no more. The result has the order of the list.
func (tw *twin) closure(set []modelTx, next func(g, member chain.CheckedTx) bool) []modelTx {
	in := map[chain.Hash]bool{}
	for _, g := range set {
		in[g.id()] = true
	}
	for grown := true; grown; {
		grown = false
		for _, g := range tw.list {
			if !in[g.id()] && slices.ContainsFunc(tw.list, func(m modelTx) bool { return in[m.id()] && next(g.tx, m.tx) }) {
				in[g.id()], grown = true, true
			}
		}
	}
	return tw.where(func(g modelTx) bool { return in[g.id()] })
}

func (tw *twin) withDescendants(set ...modelTx) []modelTx { return tw.closure(set, needs) }

func (tw *twin) withAncestors(set ...modelTx) []modelTx {
	return tw.closure(set, func(g, m chain.CheckedTx) bool { return needs(m, g) })
}

func (tw *twin) ancestors(tx chain.CheckedTx) []modelTx {
	return tw.withAncestors(tw.where(func(g modelTx) bool { return needs(tx, g.tx) })...)
}

func total(list []modelTx) (k mempool.Package) {
	for _, g := range list {
		k.Count, k.Bytes, k.Fee = k.Count+1, k.Bytes+g.tx.Size(), k.Fee+g.tx.Fee()
	}
	return k
}

func rate(a, b mempool.Package) int {
	return cmp.Compare(uint64(a.Fee)*uint64(b.Bytes), uint64(b.Fee)*uint64(a.Bytes))
}

// order sorts by the number of ancestors, which puts parents first, then by id.
func (tw *twin) order(list []modelTx) []modelTx {
	count := map[chain.Hash]int{}
	for _, g := range list {
		count[g.id()] = len(tw.ancestors(g.tx))
	}
	list = slices.Clone(list)
	slices.SortFunc(list, func(a, b modelTx) int {
		return cmp.Or(cmp.Compare(count[a.id()], count[b.id()]), a.id().Compare(b.id()))
	})
	return list
}

func (tw *twin) leave(list []modelTx, f mempool.Fate) []chain.CheckedTx {
	var out []chain.CheckedTx
	for _, g := range tw.order(list) {
		tw.setFate(g, f)
		out = append(out, g.tx)
	}
	for _, g := range list {
		tw.list = drop(tw.list, g.id())
	}
	return out
}

func (tw *twin) setFate(g modelTx, f mempool.Fate) {
	f.Tx, f.Own, f.Time = g.tx, g.own, tw.now
	tw.fates[g.id()] = f
}

func (tw *twin) add(now chain.Time, tx chain.CheckedTx, own bool) ([]chain.CheckedTx, chain.Kind) {
	tw.decay(now)
	for i := range tw.list {
		if tw.list[i].id() == tx.ID() {
			tw.list[i].own = tw.list[i].own || own
			return nil, mempool.Known
		}
	}
	if kind := tw.alone(tx); kind != "" {
		return nil, kind
	}
	if uint64(tx.Fee())*1000 < tw.floor*uint64(tx.Size()) {
		return nil, mempool.LowPoolFee
	}
	out, kind := tw.enter(modelTx{tx: tx, added: now, own: own})
	if kind == "" {
		delete(tw.fates, tx.ID())
	}
	return out, kind
}

func (tw *twin) enter(g modelTx) ([]chain.CheckedTx, chain.Kind) {
	me := total([]modelTx{g})
	up := tw.ancestors(g.tx)
	if kind := tw.alone(g.tx); kind != "" {
		return nil, kind
	}
	leaving, kind := tw.replaced(g, up)
	if kind != "" {
		return nil, kind
	}
	rest := &twin{list: tw.where(func(o modelTx) bool { return !slices.Contains(leaving, o) })}
	if len(up)+1 > tw.cfg.MaxAncestors {
		return nil, mempool.LongChain
	}
	if len(up) > 0 && total(up).Bytes+me.Bytes > tw.cfg.MaxFamily {
		return nil, mempool.LongChain
	}
	for _, a := range up {
		down := total(rest.withDescendants(a))
		if down.Count+1 > tw.cfg.MaxDescendants || down.Bytes+me.Bytes > tw.cfg.MaxFamily {
			return nil, mempool.LongChain
		}
	}
	evicted, dearest, ok := tw.evicted(me, rest, up)
	if !ok {
		return nil, mempool.Full
	}
	if dearest += uint64(tw.cfg.MinFeeRate); len(evicted) > 0 && dearest > tw.floor {
		tw.floor, tw.drained, tw.fell = dearest, false, 0
	}
	out := tw.leave(leaving, mempool.Fate{Reason: mempool.Replaced, By: g.id()})
	tw.leave(evicted, mempool.Fate{Reason: mempool.Evicted})
	tw.list = append(tw.list, g)
	return out, ""
}

func (tw *twin) alone(tx chain.CheckedTx) chain.Kind {
	switch {
	case tx.Size() > tw.cfg.MaxTxSize:
		return mempool.TooBig
	case uint64(tx.Fee())*1000 < uint64(tw.cfg.MinFeeRate)*uint64(tx.Size()):
		return mempool.LowFee
	}
	return ""
}

func (tw *twin) replaced(g modelTx, up []modelTx) ([]modelTx, chain.Kind) {
	var rivals []modelTx
	me := total([]modelTx{g})
	for _, in := range g.tx.Tx().Inputs { // in the same order as the pool
		for _, o := range tw.list {
			if !spends(o.tx, in.Prev) || slices.Contains(rivals, o) {
				continue
			}
			rivals = append(rivals, o)
			if rate(me, total([]modelTx{o})) <= 0 {
				if g.tx.Fee() <= o.tx.Fee() {
					return nil, mempool.Conflict
				}
				return nil, mempool.LowReplacement
			}
		}
	}
	leaving := tw.withDescendants(rivals...)
	if slices.ContainsFunc(up, func(a modelTx) bool { return slices.Contains(leaving, a) }) {
		return nil, mempool.SpendsConflict
	}
	more := uint64(g.tx.Fee()-min(g.tx.Fee(), total(leaving).Fee)) * 1000
	if len(rivals) > 0 && (g.tx.Fee() < total(leaving).Fee || more < uint64(tw.cfg.MinFeeRate)*uint64(g.tx.Size())) {
		return nil, mempool.LowReplacement
	}
	return leaving, ""
}

// evicted returns the entries to evict for me, by their rank before any eviction.
func (tw *twin) evicted(me mempool.Package, rest *twin, up []modelTx) (out []modelTx, dearest uint64, ok bool) {
	need := total(rest.list).Bytes + me.Bytes - tw.cfg.MaxBytes
	score := map[chain.Hash]mempool.Package{}
	for _, g := range tw.list {
		own, all := total([]modelTx{g}), total(tw.withDescendants(g))
		score[g.id()] = all
		if rate(own, all) > 0 {
			score[g.id()] = own
		}
	}
	ranked := slices.Clone(rest.list)
	slices.SortFunc(ranked, func(a, b modelTx) int {
		if ours := tw.held(a); ours != tw.held(b) {
			return map[bool]int{true: 1, false: -1}[ours]
		}
		return cmp.Or(rate(score[a.id()], score[b.id()]), b.id().Compare(a.id()))
	})
	for _, g := range ranked {
		if need <= 0 || slices.Contains(up, g) || slices.Contains(out, g) {
			continue
		}
		if rate(me, score[g.id()]) <= 0 {
			break
		}
		dearest = max(dearest, uint64(score[g.id()].Rate()))
		for _, d := range rest.withDescendants(g) {
			if !slices.Contains(out, d) {
				out = append(out, d)
				need -= d.tx.Size()
			}
		}
	}
	return out, dearest, need <= 0
}

func (tw *twin) confirm(b chain.CheckedBlock) {
	if !tw.drained {
		tw.drained, tw.fell = true, tw.now
	}
	for _, tx := range b.Txs() {
		f := mempool.Fate{Reason: mempool.Confirmed, Block: b.ID()}
		old, ended := tw.fates[tx.ID()]
		if g, ok := tw.find(tx.ID()); ok {
			tw.list = drop(tw.list, tx.ID())
			tw.setFate(g, f)
		} else if g, ok := find(tw.loose, tx.ID()); ok {
			tw.loose = drop(tw.loose, tx.ID())
			tw.setFate(g, f)
		} else if ended && old.Reason != mempool.Confirmed {
			tw.setFate(modelTx{tx: tx, own: old.Own}, f)
		}
		f = mempool.Fate{Reason: mempool.Conflicted, By: tx.ID(), Block: b.ID()}
		tw.leave(tw.withDescendants(tw.where(func(g modelTx) bool { return clash(g.tx, tx) })...), f)
		for _, g := range tw.loose {
			if clash(g.tx, tx) {
				tw.loose = drop(tw.loose, g.id())
				tw.setFate(g, f)
			}
		}
	}
}

// undo disconnects blocks, newest first.
func (tw *twin) undo(blocks []chain.CheckedBlock) {
	var heirs []modelTx
	for _, b := range blocks {
		var older []modelTx
		for _, tx := range b.Txs() {
			older = append(older, modelTx{tx: tx, added: tw.now, own: tw.fates[tx.ID()].Own})
			delete(tw.fates, tx.ID())
		}
		tw.loose = append(older, tw.loose...)
		for _, g := range tw.list {
			cb := slices.ContainsFunc(g.tx.Tx().Inputs, func(in chain.Input) bool { return in.Prev.Tx == b.CoinbaseID() })
			if cb || slices.ContainsFunc(b.Txs(), func(tx chain.CheckedTx) bool { return needs(g.tx, tx) }) {
				heirs = append(heirs, g)
			}
		}
	}
	for _, g := range tw.order(tw.withDescendants(heirs...)) {
		tw.list = drop(tw.list, g.id())
		tw.loose = append(tw.loose, g)
	}
}

func (tw *twin) settle(now chain.Time, admit func(chain.CheckedTx) error) (back []chain.CheckedTx) {
	tw.decay(now)
	loose := tw.loose
	tw.loose = nil
	for _, g := range loose {
		err := admit(g.tx)
		kind := chain.KindOf(err)
		if err == nil {
			_, kind = tw.enter(modelTx{tx: g.tx, added: g.added, own: g.own})
		}
		if kind == "" {
			delete(tw.fates, g.id())
			back = append(back, g.tx)
			continue
		}
		f := mempool.Fate{Reason: mempool.Dropped, Why: kind.Err()}
		for _, in := range slices.Backward(g.tx.Tx().Inputs) {
			if p, ok := tw.fates[in.Prev.Tx]; ok && p.By != (chain.Hash{}) {
				f = mempool.Fate{Reason: p.Reason, By: p.By, Block: p.Block}
			}
		}
		tw.setFate(g, f)
	}
	return back
}

// choose fills a block: it repeatedly adds the best package that still fits.
func (tw *twin) choose(room int) (chosen []chain.CheckedTx) {
	left := slices.Clone(tw.list)
	for {
		var best []modelTx
		var top modelTx
		for _, g := range left {
			pack := slices.DeleteFunc(tw.withAncestors(g), func(a modelTx) bool { return !slices.Contains(left, a) })
			c := rate(total(pack), total(best))
			if total(pack).Bytes <= room && (best == nil || c > 0 || c == 0 && g.id().Compare(top.id()) < 0) {
				best, top = pack, g
			}
		}
		if best == nil {
			return chosen
		}
		room -= total(best).Bytes
		for _, g := range tw.order(best) {
			chosen = append(chosen, g.tx)
			left = drop(left, g.id())
		}
	}
}

// chooseSimply fills a block without packages: it repeatedly adds the
// transaction with the highest fee rate whose parents are already added.
func (tw *twin) chooseSimply(room int) (fees chain.Amount) {
	left := slices.Clone(tw.list)
	for {
		best := -1
		for i, g := range left {
			free := !slices.ContainsFunc(left, func(o modelTx) bool { return needs(g.tx, o.tx) })
			if free && g.tx.Size() <= room && (best < 0 || rate(total(left[i:i+1]), total(left[best:best+1])) > 0) {
				best = i
			}
		}
		if best < 0 {
			return fees
		}
		room -= left[best].tx.Size()
		fees += left[best].tx.Fee()
		left = slices.Delete(left, best, best+1)
	}
}
