package census

import (
	"bytes"
	"reflect"
	"slices"
	"testing"

	"cairn/chain"
	"cairn/node"
	"cairn/node/timeouts"
)

func TestNewcomerLearnsWhoIsMissingAndForgetsAtTheSameTime(t *testing.T) {
	hub, newcomer := newObserver("hub"), newObserver("new")
	hub.meet("ann", 5)
	hub.Merge(hub.now, cardOf("ann", start, 700))
	hub.Left(hub.now, "ann", true)
	hub.run(timeouts.Absence / 2)
	newcomer.now += 7e9 // clocks need not agree
	if first, again := hub.handOver(t, newcomer), hub.handOver(t, newcomer); first != 1 || again != 0 {
		t.Errorf("%d reports were news, and then %d", first, again)
	}
	m, expires := newcomer.member("ann"), hub.member("ann").Expires
	if !m.Distant || !m.Missing() || m.Tip != blockAt(5) || *m.Rate != 700 || m.Agent != "cairn(ann)" || m.Expires != expires {
		t.Errorf("the newcomer knows %+v", m)
	}
	if hub.restarted(t, 2*timeouts.Absence).handOver(t, newObserver("late")) != 1 {
		t.Error("after a restart, the hub conceals a node that it still misses")
	}
}

func TestFarewellIsHandedOverUntilItsAuthorReturns(t *testing.T) {
	const week = 7 * 24 * 3_600_000
	hub, ann := newObserver("hub"), newObserver("ann")
	hub.meet("bob", 1)
	ann.meet("bob", 1)
	hub.seeOff("bob")
	hub, ann = hub.restarted(t, week), ann.restarted(t, week)
	ann.wantCounted(t, "bob")
	hub.handOver(t, ann)
	ann.wantCounted(t)

	ann.meet("bob", 2)
	ann.Left(ann.now, "bob", true)
	ann.run(2 * timeouts.ClaimLife)
	hub.handOver(t, ann)
	ann.wantCounted(t, "bob")
}

func FuzzDecodeReports(f *testing.F) {
	f.Add(new(cardOf("ann", start, 5)).Append(nil, start+9))
	f.Fuzz(func(t *testing.T, raw []byte) {
		list, err := DecodeReports(raw, start)
		if err != nil {
			return
		}
		o, encoded := newObserver("self"), bytes.Clone(raw[:0])
		for _, r := range list {
			o.Merge(start, r)
			encoded = r.Append(encoded, start)
		}
		o.Members(start + timeouts.ClaimLife)
		if again, err := DecodeReports(encoded, start); err != nil || !reflect.DeepEqual(again, list) {
			t.Errorf("%+v became %+v: %v", list, again, err)
		}
	})
}

func TestReportsProveTheStateOfTheirNodes(t *testing.T) {
	signed := func(s State, claim node.TipClaim, made chain.Time) Record {
		return Record{State: s, report: Report{Claim: claim, Made: made}}
	}
	claim, ancient := claimAt("ann", 1, start), start-timeouts.Farewell-1
	for name, c := range map[string]struct {
		Record
		handedOver bool
	}{
		"an active node":                {signed(Active, claim, start), true},
		"however old its claim is":      {signed(Active, claim, ancient), true},
		"a dismissed node":              {signed(Dismissed, claim, start), false},
		"a farewell":                    {signed(Gone, claim.Farewell(), start), true},
		"an outdated farewell":          {signed(Gone, claim.Farewell(), ancient), false},
		"that of a returned node":       {signed(Active, claim.Farewell(), start), false},
		"a node without a signed claim": {signed(Gone, node.TipClaim{}, start), false},
	} {
		if list := knowing(c.Record).Reports(start); (len(list) == 1) != c.handedOver {
			t.Errorf("%s: %+v", name, list)
		}
	}
}

func TestReportsFollowAClockThatWasSetBack(t *testing.T) {
	o := knowing(Record{Heard: longAgo, report: cardOf("ann", start+timeouts.Farewell, 1)}).connected()
	o.hear("ann", 2)
	o.hear("ann", 3)
	if list := o.Reports(o.now); len(list) != 1 || list[0].Claim.Height != 3 {
		t.Errorf("%+v", list)
	}
}

func TestAttestIgnoresOwnClaim(t *testing.T) {
	o := newObserver("self")
	o.Attest(start, claimAt("self", 1, start), nil)
	if len(o.records) != 0 {
		t.Error("the node has a record of itself")
	}
}

func TestDecodeReportsRefusesMalformedInput(t *testing.T) {
	withCard := new(cardOf("ann", start, 5)).Append(nil, start)
	plain := new(Report{Made: start, Claim: claimAt("ann", 1, start), ClaimSig: make([]byte, sigBytes)}).Append(nil, start)
	if list, err := DecodeReports(slices.Concat(plain, withCard), start); err != nil || len(list) != 2 {
		t.Fatalf("%d reports: %v", len(list), err)
	}
	card := len(plain) // offset of the card, which follows its flag
	for name, raw := range map[string][]byte{
		"too many":                 bytes.Repeat(plain, MaxRecords+2),
		"cut short":                withCard[:len(withCard)-1],
		"a flag of 2":              append(slices.Clone(plain[:card-1]), 2),
		"a card without a counter": slices.Concat(withCard[:card], make([]byte, 8), withCard[card+8:]),
	} {
		if _, err := DecodeReports(raw, start); err == nil {
			t.Errorf("%s: no error", name)
		}
	}
}

func TestDecodeReportsKeepsRateUnknown(t *testing.T) {
	r := cardOf("ann", start, 0)
	r.Card.Rate = nil
	if list, err := DecodeReports(r.Append(nil, start), start); err != nil || !reflect.DeepEqual(list, []Report{r}) {
		t.Errorf("%+v: %v", list, err)
	}
}
