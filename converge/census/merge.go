package census

import (
	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

// Gossip may deliver a burst of reports on one node, and then one per interval.
const (
	reportBurst = 4
	reportEvery = timeouts.Claim / 2
)

// IsFlooding reports whether gossip must drop further reports on a node for now. Handovers are exempt, so that old
// reports cannot crowd out the newest one.
func (c *Census) IsFlooding(now chain.Time, p node.Peer) bool {
	return c.lookUp(p).quiet-now > (reportBurst-1)*reportEvery
}

// isUrgent reports whether gossip must deliver a report despite IsFlooding: without its card, we would understate a
// risk. That applies once per interval.
func (c *Census) isUrgent(now chain.Time, news *Report) bool {
	r := c.lookUp(news.Claim.Peer)
	if _, card := c.compare(now, news); !card {
		return false
	}
	return now-r.raised >= reportEvery && r.isRaisedBy(&news.Card)
}

func (r *Record) isRaisedBy(card *Card) bool { return understates(r.report.Card.Rate, card.Rate) }

// IsNews reports whether Merge would learn anything from a report. Other reports need not be verified or relayed.
func (c *Census) IsNews(now chain.Time, news *Report) bool {
	tip, card := c.compare(now, news)
	return tip || card
}

// compare reports which parts of a report are newer than our record.
func (c *Census) compare(now chain.Time, news *Report) (tip, card bool) {
	switch r := c.records[news.Claim.Peer]; {
	case news.Claim.Peer == c.self:
		return false, false
	case news.isOutdated(now):
		return false, false
	case r == nil:
		return true, news.Card.Counter != 0
	case r.isSupersededBy(now, news):
		return true, r.wantsCard(&news.Card, news.Claim.Counter)
	default:
		return false, r.wantsCard(&news.Card, r.Counter)
	}
}

// isSupersededBy reports whether the claim of a report, with its times, must replace that of the record.
func (r *Record) isSupersededBy(now chain.Time, news *Report) bool {
	farewell := news.Claim.IsFarewell()
	switch {
	case news.Claim.Counter < r.Counter:
		return false
	case news.Claim.Counter == r.Counter:
		return r.isCorrectedBy(news)
	case r.Hearsay && !farewell: // our age of the claim is not signed, so it must not keep out a sign of life
		return true
	case news.Made <= r.Heard-timeouts.ClaimFresh: // it is older, but the author's clock has been set back since
		return false
	case farewell:
		return true
	case r.State != Active: // the node has returned
		return true
	}
	return !r.IsFresh(now) // a node that we hear needs no report on its tip
}

// isCorrectedBy reports whether a report on the same claim has more cautious times than the record.
func (r *Record) isCorrectedBy(news *Report) bool {
	switch {
	case !r.Hearsay: // we have measured the times ourselves
		return false
	case r.State == Dismissed: // the same claim again is no sign of life
		return false
	case news.Claim.IsFarewell(): // a shorter absence or a greater age would make no verdict more cautious
		return false
	case news.Absent+timeouts.Card < r.Absent: // the sender will miss the node for much longer
		return true
	case r.State == Active && news.Made+timeouts.ClaimLife < r.Heard: // it has been silent for much longer
		return true
	}
	return r.isPauseRevokedBy(news)
}

func (r *Record) isPauseRevokedBy(news *Report) bool { return r.Told && news.Pause == 0 }

// wantsCard reports whether a card must replace that of the record, given the counter of its author's last claim.
func (r *Record) wantsCard(card *Card, counter uint64) bool {
	switch old := &r.report.Card; {
	case !card.holdsAt(counter):
		return false
	case !old.holdsAt(counter): // its counter may be the higher one, if the author's clock was set back
		return true
	default:
		return card.Counter > old.Counter
	}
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
	switch {
	case tip:
		c.mergeTip(r, news)
	case news.Claim.Counter > r.report.Claim.Counter: // a card is handed over only together with a signed claim
		r.setSignedClaim(news.Claim, news.ClaimSig, news.Made)
	}
	if card {
		c.mergeCard(now, r, &news)
	}
	return true
}

func (c *Census) mergeTip(r *Record, news Report) {
	if news.Claim.Counter == r.Counter { // a correction keeps the more cautious of each two times
		news.Made = min(news.Made, r.Heard)
		news.Absent = min(news.Absent, r.Absent)
	}
	r.mergePause(&news)
	c.accept(r, &news.Claim, news.Claim.Header.ID(), news.Made)
	r.Absent = min(news.Absent, timeouts.Absence)
	r.Hearsay = true
	r.setSignedClaim(news.Claim, news.ClaimSig, news.Made)
}

func (c *Census) mergeCard(now chain.Time, r *Record, news *Report) {
	if r.isRaisedBy(&news.Card) {
		r.raised = now
	}
	if !isSimilar(r.report.Card.Rate, news.Card.Rate) {
		c.changed = true
		c.ratesChanged = now
	}
	r.setCard(news.Card, news.CardSig)
	r.Agent = news.Card.Agent
}

// mergePause lets a newcomer to the next lesson assume what the class assumes about an absent node. The pause may be a
// lie, so only the first report on a node can state one, and any report without one revokes it.
func (r *Record) mergePause(news *Report) {
	switch {
	case r.Heard == 0: // setClaim drops a pause that is short, or absent
		r.setResumed(news.Made+news.Pause, true)
	case r.isPauseRevokedBy(news):
		r.setResumed(0, false)
	}
}
