package purse

import (
	"fmt"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/lab/scenario"
)

func parse(t *testing.T, text string) *scenario.Scenario {
	t.Helper()
	s, err := scenario.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// payers returns a scenario in which each of n nodes pays once.
func payers(n int) string {
	var text strings.Builder
	fmt.Fprintf(&text, "nodes %d\nuntil 5m\n", n)
	for i := range n {
		fmt.Fprintf(&text, "at %ds node%d pays node1 1\n", i+1, i+1)
	}
	return text.String()
}

func TestWarningsNameOnlyLoadsThatExceedLimits(t *testing.T) {
	const two = "nodes ann ben\nuntil 5m\n"
	for text, want := range map[string]string{
		two + "every 50ms from 1s until 299s ann pays ben 1":                                                        "",
		two + "every 1s from 1s until 200s ann pays ben 0.001\nat 250s ben pays ann 5":                              "",
		two + "at 1s ann pays ben 99 as A\nat 1s ann pays ann 99 with the coin of A via ben\nat 9s ann pays ben 99": "",
		payers(scenario.MaxCoins):     "",
		payers(scenario.MaxCoins + 1): "line 131: the payment at 2m9s cannot be funded",
		two +
			"purses 2\nevery 1s from 1s until 20s ann pays ben 100": "line 4: 11 payments, the first at 10s, cannot be funded",
		two + "at 1s ann pays ben 90000000000 fee 90000000000":                             "cannot be funded",
		two + "at 9s ann pays ben 1 as A\nat 1s ann pays ann 1 with the coin of A via ben": "A has not been made yet",
		two + "blocks every 60s\nevery 10ms from 1s until 40s ann pays ben 1": "line 4: nodes accept " +
			"only 3325 waiting payments of ann",
		two + "block-size 11kB\nevery 20ms from 1s until 200s ann pays ben 1": "line 4: nodes accept " +
			"only 3325 waiting payments of ann",
		two + "block-size 11kB\nevery 40ms from 1s until 299s ann pays ben 1": "line 4: the blocks until the end have no room",
		two + "block-size 11kB\nevery 40ms from 1s until 200s ann pays ben 1": "",
	} {
		got := Warnings(parse(t, text))
		if want == "" && len(got) > 0 || want != "" && (len(got) != 1 || !strings.Contains(got[0].String(), want)) {
			t.Errorf("%s\nwarns %q, want %q", text, got, want)
		}
	}
}

// The history of a scenario depends on its genesis block.
func TestGenesisCoinsStaySmallIfTheyFundTheLoad(t *testing.T) {
	s := parse(t, "nodes ann ben\nuntil 5m\nevery 50ms from 1s until 299s ann pays ben 0.001")
	for i, g := range grants(s, 0) {
		if want := (grant{0, least + chain.CRN/1000}); g != want {
			t.Fatalf("coin %d is %v, want %v", i, g, want)
		}
	}
}

// Probes put their small coins in front of those for later payments.
func TestPaymentSkipsCoinsThatAreTooSmall(t *testing.T) {
	_, s, purses := open(t, "nodes ann ben\nuntil 60s\nat 30s ann pays ben 100", Probes)
	for range 3 {
		probe(t, purses, 0)
	}
	pay(t, purses, s.Events[0].Payment)
}
