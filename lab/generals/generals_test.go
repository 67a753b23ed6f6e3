package generals

import "testing"

// play reports for both algorithms whether the conditions hold with a loyal and with a traitorous commander.
func play(t *testing.T, generals, traitors int) (oral, bySignature bool) {
	t.Helper()
	oral, bySignature = true, true
	for _, treachery := range []bool{false, true} {
		b := Battle{generals, traitors, treachery}
		if err := b.Check(); err != nil {
			t.Fatal(err)
		}
		s, err := Signed(b)
		if err != nil {
			t.Fatal(err)
		}
		o := Oral(b)
		if want := generals - 1 - traitors; !treachery && (len(o.Orders) != want || len(s.Orders) != want) {
			t.Errorf("%d generals, %d traitors: %d and %d loyal lieutenants decide, want %d", generals, traitors, len(o.Orders), len(s.Orders), want)
		}
		oral, bySignature = oral && o.Holds, bySignature && s.Holds
	}
	return oral, bySignature
}

// With oral messages, more than two thirds of the generals must be loyal. With signed messages, the algorithm
// tolerates any number of traitors.
func TestTraitorToleranceMatchesOralAndSignedBounds(t *testing.T) {
	for traitors := 1; traitors <= 3; traitors++ {
		for generals := traitors + 2; generals <= 10; generals++ {
			oral, bySignature := play(t, generals, traitors)
			if want := generals > 3*traitors; oral != want {
				t.Errorf("%d generals, %d traitors: oral messages hold %v, want %v", generals, traitors, oral, want)
			}
			if !bySignature {
				t.Errorf("%d generals, %d traitors: signed messages fail", generals, traitors)
			}
		}
	}
}

// With a loyal commander, three generals fail, because the loyal lieutenant cannot decide which of the other two
// is lying.
func TestThreeGeneralsCannotTolerateOneTraitor(t *testing.T) {
	if r := Oral(Battle{3, 1, false}); r.Holds || r.Orders[0] != Retreat {
		t.Errorf("a loyal commander: %+v", r)
	}
	if r := Oral(Battle{3, 1, true}); !r.Holds || len(r.Orders) != 2 {
		t.Errorf("a traitorous commander: %+v", r)
	}
}

// OM(m) needs (n−1)(n−2)…(n−m−1) messages in its last round.
func TestOralMessageCountMatchesFormula(t *testing.T) {
	if r := Oral(Battle{7, 2, false}); r.Messages != 6+6*5+6*5*4 {
		t.Errorf("%d messages", r.Messages)
	}
}

func TestCheckRejectsInvalidSetups(t *testing.T) {
	for _, b := range []Battle{{2, 1, false}, {4, 0, false}, {4, 3, false}, {101, 1, false}, {60, 4, false}} {
		if b.Check() == nil {
			t.Errorf("%+v was accepted", b)
		}
	}
}
