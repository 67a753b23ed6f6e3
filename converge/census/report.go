package census

import (
	"maps"
	"slices"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

const sigBytes = 64 // length of an Ed25519 signature

// Report contains the last claim and card of a node, with the node's signatures.
type Report struct {
	Made     chain.Time // when the claim was made, by our clock; encoded as an age, which is not signed
	Claim    node.TipClaim
	ClaimSig []byte
	Card     Card
	CardSig  []byte     // empty if there is no card, which is optional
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
		r.Claim = node.ReadTipClaim(in)
		r.ClaimSig = slices.Clone(in.Take(sigBytes))
		if readFlag(in) {
			r.Card = readCard(in)
			r.CardSig = slices.Clone(in.Take(sigBytes))
		}
		list = append(list, r)
	}
	return list, in.Close()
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
		r.setSignedClaim(t, sig, now-t.Delay)
	}
}

// Reports returns what this node hands over to a peer: at most MaxRecords reports on nodes that are active or gone.
func (c *Census) Reports(now chain.Time) (list []Report) {
	for _, p := range slices.Sorted(maps.Keys(c.records)) {
		r := c.records[p]
		if !r.isHandedOver(now) {
			continue
		}
		report := r.report
		report.Absent = r.Absent
		report.Pause = max(r.Resumed-report.Made, 0)
		list = append(list, report)
	}
	return list[:min(len(list), MaxRecords)]
}

// isHandedOver reports whether the record has a signed claim that proves its state. To dismiss or forget a node is our
// own decision, so peers do not hear of it.
func (r *Record) isHandedOver(now chain.Time) bool {
	switch {
	case !r.hasSignedClaim(), r.report.isOutdated(now):
		return false
	case r.report.Claim.IsFarewell():
		return r.State == Gone
	}
	return r.State == Active
}
