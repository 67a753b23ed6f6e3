package census

import (
	"encoding/binary"
	"maps"
	"slices"

	"cairn/chain"
	"cairn/internal/timeouts"
	"cairn/node"
)

const (
	sigBytes = 64 // length of an Ed25519 signature

	// Gossip may deliver a burst of reports on one node, and then one per interval.
	reportBurst = 4
	reportEvery = timeouts.Claim / 2
)

// Card is what a node states about itself, besides its tip.
type Card struct {
	Counter uint64  // counter of the author's claim at that time; 0 if there is no card
	Rate    *uint64 // hashes per second; nil if unknown
	Agent   string
}

// holdsAt reports whether a card is current, given the counter of its author's last claim. Counters follow the author's
// clock in milliseconds. Cards stop arriving if only an earlier release relays the claims.
func (c *Card) holdsAt(counter uint64) bool {
	return c.Counter != 0 && max(counter, c.Counter)-min(counter, c.Counter) <= uint64(2*timeouts.Card+timeouts.ClaimLife)
}

// Append appends the encoding of the card, which its author signs, to b.
func (c *Card) Append(b []byte) []byte {
	b = chain.AppendBytes(binary.LittleEndian.AppendUint64(b, c.Counter), []byte(c.Agent))
	if c.Rate == nil {
		return append(b, 0)
	}
	return binary.LittleEndian.AppendUint64(append(b, 1), *c.Rate)
}

// Report contains the last claim and card of a node, with the node's signatures.
type Report struct {
	Made     chain.Time // when the claim was made, by our clock; encoded as an age, which is not signed
	Claim    node.TipClaim
	ClaimSig []byte
	Card     Card
	CardSig  []byte     // empty if there is no card, as for a node of an earlier release
	Absent   chain.Time // as in the sender's Record; not signed
	Pause    chain.Time // time from Made to Resumed in the sender's Record, or 0; not signed
}

// Append appends the encoding of the report to b.
func (r *Report) Append(b []byte, now chain.Time) []byte {
	b = chain.AppendVarint(chain.AppendVarint(b, uint64(max(now-r.Made, 0))), uint64(max(r.Absent, 0)))
	b = chain.AppendVarint(b, uint64(max(r.Pause, 0)))
	b = append(r.Claim.Append(b), r.ClaimSig...)
	if r.Card.Counter == 0 {
		return append(b, 0)
	}
	return append(r.Card.Append(append(b, 1)), r.CardSig...)
}

// DecodeReports decodes a sequence of reports. It does not verify their signatures.
func DecodeReports(raw []byte, now chain.Time) (list []Report, err error) {
	in := chain.NewReader(raw)
	for in.Left() > 0 && in.Err() == nil {
		if len(list) > MaxRecords {
			in.Fail("more than %d reports", MaxRecords+1)
		}
		r := Report{Made: now - chain.Time(min(in.Varint(), uint64(2*timeouts.Farewell)))}
		r.Absent = chain.Time(min(in.Varint(), uint64(timeouts.Absence)))
		r.Pause = chain.Time(min(in.Varint(), uint64(now-r.Made)))
		r.Claim, r.ClaimSig = node.ReadTipClaim(in), slices.Clone(in.Take(sigBytes))
		if readFlag(in) {
			r.Card = readCard(in)
			r.CardSig = slices.Clone(in.Take(sigBytes))
		}
		list = append(list, r)
	}
	return list, in.Close()
}

func readCard(in *chain.Reader) Card {
	c := Card{Counter: in.Uint64(), Agent: string(in.Bytes(node.MaxAgent))}
	if readFlag(in) {
		c.Rate = new(in.Uint64())
	}
	if c.Counter == 0 {
		in.Fail("a card without a counter")
	}
	return c
}

func readFlag(in *chain.Reader) bool {
	flag := in.Byte()
	if flag > 1 {
		in.Fail("flag %d is neither 0 nor 1", flag)
	}
	return flag == 1
}

// isOutdated reports whether a report is a farewell that is no longer handed over.
func (r *Report) isOutdated(now chain.Time) bool {
	return r.Claim.IsFarewell() && now-r.Made > timeouts.Farewell
}

// Attest stores the signature of a claim that gossip has delivered, so that the claim can be handed over.
func (c *Census) Attest(now chain.Time, t node.TipClaim, sig []byte) {
	if t.Peer == c.self {
		return
	}
	r := c.recordOf(t.Peer)
	if r != nil && t.Counter > r.report.Claim.Counter {
		r.report.Claim, r.report.ClaimSig, r.report.Made = t, sig, now-t.Held
	}
}

// Reports returns what this node hands over to a peer: at most MaxRecords reports on nodes that are active or gone.
func (c *Census) Reports(now chain.Time) (list []Report) {
	for _, p := range slices.Sorted(maps.Keys(c.records)) {
		r := c.records[p]
		state := Active
		if r.report.Claim.IsFarewell() {
			state = Gone
		}
		if r.State == state && r.report.Claim.Peer != "" && !r.report.isOutdated(now) && len(list) < MaxRecords {
			report := r.report
			report.Absent, report.Pause = r.Absent, max(r.Resumed-report.Made, 0)
			list = append(list, report)
		}
	}
	return list
}

// IsFlooding reports whether gossip must drop further reports on a node for now. Handovers are exempt, so that old
// reports cannot crowd out the newest one.
func (c *Census) IsFlooding(now chain.Time, p node.Peer) bool {
	return c.records[p] != nil && c.records[p].quiet-now > (reportBurst-1)*reportEvery
}

// IsNews reports whether Merge would learn anything from a report. Other reports need not be verified or relayed.
func (c *Census) IsNews(now chain.Time, news *Report) bool {
	tip, card := c.compare(now, news)
	return tip || card
}

// compare reports which parts of a report are newer than our record. A node that we hear needs no report on its tip.
// The ages are compared too, because an old claim has a higher counter if its author's clock has been set back since.
// But a reported age may be a lie, so it never keeps out a claim, and a more cautious report corrects it.
func (c *Census) compare(now chain.Time, news *Report) (tip, card bool) {
	r := c.records[news.Claim.Peer]
	switch {
	case news.Claim.Peer == c.self || news.isOutdated(now):
		return false, false
	case r == nil:
		return true, news.Card.Counter != 0
	}
	farewell := news.Claim.IsFarewell()
	later := news.Claim.Counter > r.Counter && (news.Made > r.Heard-timeouts.ClaimFresh || r.Hearsay && !farewell)
	cautious := news.Absent+timeouts.Card < r.Absent || r.State == Active && news.Made+timeouts.ClaimLife < r.Heard ||
		r.Told && news.Pause == 0
	corrects := r.Hearsay && r.State != Dismissed && !farewell && news.Claim.Counter == r.Counter && cautious
	tip = corrects || later && (r.State != Active || !r.IsFresh(now) || r.Hearsay || farewell)
	counter, old := r.Counter, &r.report.Card
	if tip {
		counter = news.Claim.Counter
	}
	return tip, news.Card.holdsAt(counter) && (news.Card.Counter > old.Counter || !old.holdsAt(counter))
}

// Merge adds a report with valid signatures, and reports whether it was news.
func (c *Census) Merge(now chain.Time, news Report) bool {
	tip, card := c.compare(now, &news)
	if !tip && !card {
		return false
	}
	r := c.recordOf(news.Claim.Peer)
	if r == nil {
		return false
	}
	r.quiet = min(max(r.quiet, now)+reportEvery, now+reportBurst*reportEvery)
	if tip {
		if news.Claim.Counter == r.Counter {
			news.Made, news.Absent = min(news.Made, r.Heard), min(news.Absent, r.Absent)
		}
		r.mergePause(&news)
		c.accept(r, &news.Claim, news.Claim.Header.ID(), news.Made)
		r.Absent, r.Hearsay = min(news.Absent, timeouts.Absence), true
	}
	if tip || news.Claim.Counter > r.report.Claim.Counter {
		r.report.Claim, r.report.ClaimSig, r.report.Made = news.Claim, news.ClaimSig, news.Made
	}
	if card {
		c.changed = c.changed || !isSimilar(r.report.Card.Rate, news.Card.Rate)
		r.report.Card, r.report.CardSig, r.Agent = news.Card, news.CardSig, news.Card.Agent
	}
	return true
}

// mergePause lets a newcomer to the next lesson assume what the class assumes about an absent node. The pause may be a
// lie, so only the first report on a node can state one, and any report without one revokes it.
func (r *Record) mergePause(news *Report) {
	switch {
	case r.Heard == 0 && news.Pause > 0:
		r.Resumed, r.Told = news.Made+news.Pause, true
	case r.Told && news.Pause == 0:
		r.Resumed, r.Told = 0, false
	}
}

// Reported records that a peer has handed over its reports, or lacks the protocol for that.
func (c *Census) Reported(p node.Peer) {
	if l := c.links[p]; l != nil {
		l.reported = true
	}
}

// ownCard is the card that this node has last published.
type ownCard struct {
	Card
	at       chain.Time
	repeated bool // whether its rate has been published twice, in case a message was lost
	measured bool // whether any card since the start has stated a rate
}

// Card returns the card that this node has last published.
func (c *Census) Card() Card { return c.own.Card }

// Restate reports whether this node must publish a new card, given its present hash rate, which is nil if unknown. If
// so, it calls issue for the card's counter and agent. A rate that would understate a risk is corrected at once.
// The first rate is also published at once, because a node that vanishes without one stops all waits.
func (c *Census) Restate(now chain.Time, rate *uint64, issue func() Card) (due bool) {
	old, same, wait := c.own.Rate, isSimilar(c.own.Rate, rate), timeouts.Card
	switch {
	case c.own.at == 0, !c.own.measured && rate != nil, old != nil && (rate == nil || *rate/2 > *old):
		wait = 0
	case !c.own.repeated, old == nil && rate != nil:
		wait = timeouts.Claim
	case !same:
		wait = timeouts.ClaimLife
	}
	if now-c.own.at < wait {
		return false
	}
	c.own = ownCard{Card: issue(), at: now, repeated: c.own.at != 0 && (same || wait != 0), measured: c.own.measured || rate != nil}
	c.own.Rate = rate
	return true
}

// isSimilar reports whether two rates are both unknown, or differ by at most a fifth.
func isSimilar(a, b *uint64) bool {
	if a == nil || b == nil {
		return a == b
	}
	return max(*a, *b)-min(*a, *b) <= max(*a, *b)/5
}
