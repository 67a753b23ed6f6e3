package walletcmd

import (
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
)

// sendList runs `cairn send` with the words that a shell makes of a text. <A> and <B> stand for two addresses.
func sendList(t *testing.T, f *cmdtest.FakeNode, text string) cmdtest.Result {
	t.Helper()
	isSeparator := func(r rune) bool { return strings.ContainsRune(" \t\n", r) }
	return f.Run(t, append([]string{"send"}, strings.FieldsFunc(withAddresses(text), isSeparator)...)...)
}

func withAddresses(text string) string {
	p := chain.Dev()
	return strings.NewReplacer("<A>", p.FormatAddress(studentAddress(8)), "<B>", p.FormatAddress(studentAddress(9))).Replace(text)
}

func TestSendPaysListInOnePayment(t *testing.T) {
	f, tx := newClass(t)
	r := sendList(t, f, "peer:kim 5 <A> 12.5 --memo wages")
	kim := chain.Dev().FormatAddress(studentAddress(1))
	expectWords(t, r.Out, withAddresses("5 CRN peer:kim (node …KKKKKKKK) 12.5 CRN <A> amount 17.5 CRN to 2 payees"))
	for _, want := range []chain.Output{{Value: 5e8, To: studentAddress(1)}, {Value: 12.5e8, To: studentAddress(8)}} {
		if !slices.Contains(tx.Outputs, want) || len(tx.Outputs) != 3 {
			t.Errorf("the outputs %v lack %v", tx.Outputs, want)
		}
	}
	expectSent(t, f, 1)

	got := cmdtest.DecodeOK[payment](t, sendList(t, f, "--json peer:kim 5 <A> 12.5"))
	want := payeeList{{To: kim, Name: "peer:kim", Amount: 5e8}, {To: withAddresses("<A>"), Amount: 12.5e8}}
	if !slices.Equal(got.Payees, want) || got.Amount != 17.5e8 {
		t.Errorf("got %+v", got)
	}
	if quiet := sendList(t, f, "<A> 1 <B> 2 --quiet"); quiet.Out != tx.ID().String()+"\n" {
		t.Errorf("with --quiet, the output is %q", quiet.Out)
	}
	sendList(t, f, "<A> 1 --json").ExpectAbsent(t, "payees")
	sendList(t, f, "peer:all 1 --json").ExpectAbsent(t, "payees")
}

func TestSendReadsListsOfWindowsAndSpreadsheets(t *testing.T) {
	f, tx := newClass(t)
	for _, text := range []string{
		"\ufeff<A>\t5\r\n<B>\t5\r\n",
		"\ufeff\r\n<A> 5 \r\n\r\n<B> 5.00\r\n\t\r\n",
		"\"<A>\"\t\"5\"\r\n\"<B>\"\t\"5\"\r\n",
		"\"<A>\", 5\n<B>; 5\n,\n",
	} {
		sendList(t, f, text).Expect(t, cmdutil.ExitOK)
		expectPaid(t, tx, "5", 8, 9)
	}
	sendList(t, f, "\ufeff\r\n<A> 5\r\n\r\n").Expect(t, cmdutil.ExitOK)
	expectPaid(t, tx, "5", 8)
}

func TestSendNamesEachWrongPairAndPaysNobody(t *testing.T) {
	f, _ := newClass(t)
	offCurve := chain.Dev().FormatAddress(chain.Address{31: 5})
	for text, want := range map[string][]string{
		"<A>q 1 <B> 2 peer:kim 1,5":  {"2 wrong pairs", "pair 1: address", "mistyped", `pair 3: for peer:kim, amount "1,5" has a comma`},
		"name amount <A> 1":          {"1 wrong pair", `pair 1: "name" is not an address`, `amount "amount" is not a number`},
		"<A> <B> 2 peer:kim 3":       {"1 wrong pair", `pair 1: "<A>" has no amount`},
		"<A> 1 2 <B> 3 peer:kim":     {"2 wrong pairs", `pair 2: the amount "2" has no payee`, `pair 4: "peer:kim" has no amount`},
		"<A> 1 cairn:<B> 2":          {"pair 2:", "is a payment request"},
		"<A> 1 peer:all 2":           {"pair 2: peer:all cannot be in a list"},
		"<A> 1 kim 2":                {"pair 2:", "write peer:kim"},
		"peer:sam 1 peer:zoe 2":      {"pair 1:", "fits 2 nodes", "pair 2:", "is not heard now"},
		"peer:kim 1 peer:twin 2":     {`pair 2: "peer:twin" means the same address as pair 1`},
		"<A> 1 " + offCurve + " 2":   {"pair 2:", "not a valid key"},
		"<A> 1 <B> 2 --all":          {"--all pays a single payee"},
		"<A> 5 --memo for <B> 3":     {"in quotes"},
		"<A> 1 <B>":                  {`unexpected argument "<B>"`},
		"5 CRN to ben":               {`unexpected argument "to"`},
		"<A> 50 <B> 50":              {"100 CRN for 2 payees: not enough coins"},
		"<A>,1\r\n<B>,2\r\n":         {"a payee and an amount in one argument"},
		"\"<A>\";\"1,5\"\r\n":        {"a payee and an amount in one argument"},
		"\xff\xfe<A>\t1\r\n<B>\t2\r": {"save that as UTF-8"},
	} {
		r := sendList(t, f, text)
		r.Expect(t, cmdutil.ExitFailure)
		r.ExpectAbsent(t, "`cairn send peer", "--all instead")
		for _, words := range want {
			expectWords(t, r.Err, withAddresses(words))
		}
	}
	f.Run(t, "send", withAddresses("<A>"), "1", "", "").Expect(t, cmdutil.ExitFailure, "pair 2:")
	t.Setenv("CAIRN_SEND_ALL", "true")
	sendList(t, f, "<A> 1 <B> 2").Expect(t, cmdutil.ExitFailure, "the environment sets --all")
	expectSent(t, f, 0)
}

func TestSendPaysAsManyPayeesAsFitIntoOnePayment(t *testing.T) {
	const most = 2495
	f, tx := newClass(t)
	args, p := []string{"send"}, chain.Dev()
	for a := cmdtest.ID("payee"); len(args) < 2*(most+1); a = chain.SumHash(a[:]) {
		if schnorr.IsPublicKey(chain.Address(a)) {
			args = append(args, p.FormatAddress(chain.Address(a)), "0.01")
		}
	}
	f.Run(t, args...).Expect(t, cmdutil.ExitFailure, "at most 2495")
	f.Run(t, args[:1+2*most]...).Expect(t, cmdutil.ExitOK, "24.95 CRN to 2495 payees")
	expectSent(t, f, 1)
	if len(tx.Outputs) != most+1 {
		t.Errorf("the payment has %d outputs", len(tx.Outputs))
	}
}
