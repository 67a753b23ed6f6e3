package walletcmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/schnorr"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/wallet/classmate"
)

// studentAddress returns an address that the wallet of the fake node does not own.
func studentAddress(i int) chain.Address {
	for a := (chain.Address{byte(i)}); ; a[31]++ {
		if schnorr.IsPublicKey(a) {
			return a
		}
	}
}

// newClass starts a fake node of rosa, who has 100 CRN. Two nodes call themselves sam, and one calls itself all.
func newClass(t *testing.T) (*cmdtest.FakeNode, *chain.Tx) {
	f, _ := cmdtest.NewFakeNodeWithCoins(t, cmdtest.Coin("coin", 100))
	address := func(i int) string { return chain.Dev().FormatAddress(studentAddress(i)) }
	class := classmate.Class{
		{ID: "12D3KooWRRRRRRRR", Name: "rosa", Address: cmdtest.FirstAddress(), Heard: true, Self: true},
		{ID: "12D3KooWKKKKKKKK", Name: "kim", Address: address(1), Heard: true},
		{ID: "12D3KooWSSSSSSS1", Name: "sam", Address: address(2), Heard: true},
		{ID: "12D3KooWSSSSSSS2", Name: "sam", Address: address(3), Heard: true},
		{ID: "12D3KooWAAAAAAAA", Name: "all", Address: address(4), Heard: true},
		{ID: "12D3KooWTTTTTTTT", Name: "twin", Address: address(1), Heard: true},
		{ID: "12D3KooWMMMMMMMM", Name: "mirror", Address: cmdtest.FirstAddress(), Heard: true},
		{ID: "12D3KooWZZZZZZZZ", Name: "zoe", Address: address(5)},
		{ID: "12D3KooWNNNNNNNN", Name: "ned", Heard: true},
	}
	class.SetPayees(func(string) bool { return false })
	f.Answer("listclassmates", class)
	return f, acceptPayment(t, f)
}

// expectPaid fails the test unless a payment has change, and gives each of these students the amount once.
func expectPaid(t *testing.T, tx *chain.Tx, amount string, students ...int) {
	t.Helper()
	value, _ := chain.ParseAmount(amount)
	for _, i := range students {
		if !slices.Contains(tx.Outputs, chain.Output{Value: value, To: studentAddress(i)}) {
			t.Errorf("student %d does not get %s CRN: %v", i, amount, tx.Outputs)
		}
	}
	if len(tx.Outputs) != len(students)+1 {
		t.Errorf("the payment has %d outputs for %d students", len(tx.Outputs), len(students))
	}
}

func expectWords(t *testing.T, output string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(strings.Join(strings.Fields(output), " "), text) {
			t.Errorf("the output lacks %q:\n%s", text, output)
		}
	}
}

func TestSendPaysClassmateByNameOrID(t *testing.T) {
	for word, want := range map[string]struct {
		student int
		summary string
	}{
		"peer:kim":      {1, "CRN to peer:kim (node …KKKKKKKK) address dcrn1"},
		"Peer:KIM":      {1, "peer:kim (node …KKKKKKKK)"},
		"peer:SSSSSSS2": {3, `peer:SSSSSSS2 (called "sam")`},
		"peer:AAAAAAAA": {4, `peer:AAAAAAAA (called "all")`},
	} {
		f, tx := newClass(t)
		expectWords(t, f.Run(t, "send", word, "5").Out, want.summary)
		expectPaid(t, tx, "5", want.student)
	}
}

func TestSendRefusesUnclearClassmate(t *testing.T) {
	testenv.SkipIfShort(t)
	f, _ := newClass(t)
	for line, want := range map[string]string{
		"peer:sam 5":           "choose among peer:SSSSSSS1, peer:SSSSSSS2",
		"peer:tom 5":           "fits no node that is heard now; you can pay peer:AAAAAAAA, peer:kim,",
		"peer:KKKKKKK 5":       "fits no node",
		"peer: 5":              "fits no node",
		"peer:zoe 5":           "is not heard now",
		"peer:rosa 5":          "is this node",
		"peer:ned 5":           "offers no address: it needs a wallet, and --join or --invite; you can",
		"peer:all --all":       "give an AMOUNT",
		"peer:all 30":          "30 CRN for each of 4 classmates",
		"kim 5":                "`cairn send peer:kim 5",
		"kim --all --yes":      "`cairn send peer:kim --all",
		"sam 5":                "`cairn send peer:SSSSSSS2 5",
		"tom 5":                `"tom" is not an address`,
		"peer:all 92233720368": "",
	} {
		r := f.Run(t, append([]string{"send"}, strings.Fields(line)...)...)
		expectWords(t, r.Err, want)
		if r.Code == 0 || r.Out != "" {
			t.Errorf("send %s ends with %d, and prints %q", line, r.Code, r.Out)
		}
	}
	f.Answer("listclassmates", rpc.Errorf(rpc.UnknownMethod, "Method not found"))
	expectWords(t, f.Run(t, "send", "peer:kim", "5").Err, "too old for this command")
	expectSent(t, f, 0)
}

func TestSendToAllPaysEachAddressOnce(t *testing.T) {
	f, tx := newClass(t)
	r := f.Run(t, "send", "peer:all", "20", "--quiet")
	expectPaid(t, tx, "20", 1, 2, 3, 4)
	if r.Out != tx.ID().String()+"\n" {
		t.Errorf("with --quiet, the output is %q", r.Out)
	}
	expectWords(t, r.Err, "20 CRN each to: peer:AAAAAAAA", "left out: peer:mirror (node …MMMMMMMM) offers an address of this wallet",
		"peer:ned (node …NNNNNNNN) offers no address", "offers the same address as peer:kim", "peer:zoe (node …ZZZZZZZZ) is not heard now")

	f, _ = newClass(t)
	got := cmdtest.DecodeOK[payment](t, f.Run(t, "send", "peer:all", "20", "--json"))
	if len(got.Peers) != 4 || len(got.LeftOut) != 4 || got.Amount.String() != "80.00000000" {
		t.Errorf("got %+v", got)
	}
	expectWords(t, got.LeftOut[1].Why, "offers no address: it needs a wallet, and --join or --invite")
}

func TestWhyNoOfferGivesOnlyCausesThatCanApply(t *testing.T) {
	const needs = "it needs a wallet, and --join or --invite"
	kim := rpc.Classmate{ID: "kim", Name: "kim"}
	judged := *chain.Dev()
	judged.Validators = &chain.Validators{Members: []chain.Validator{{Name: "kim"}}}
	own := localnode.Nodes{{Name: "judge", Last: localnode.Start{PeerID: "kim"}}}
	for want, class := range map[string]roster{
		needs:                                   {Class: classmate.Class{kim}, params: chain.Dev()},
		"it is a validator, and needs no coins": {Class: classmate.Class{kim}, params: &judged},
		"it is your own node, so pay it as judge":                 {Class: classmate.Class{kim}, params: chain.Dev(), own: own},
		"no node on main does, because anybody can take any name": {Class: classmate.Class{kim}, params: chain.Main()},
	} {
		if got := class.whyNoOffer(kim); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestInviteCommandNamesNodeAndIsNotForStudents(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, datadir.HostKey), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	class := roster{params: chain.Dev(), self: localnode.At(dir)}
	expectWords(t, class.inviteCommand(), "cairn node restart --data-dir ", " --invite")

	class.self.Last.Role.Join = "11GA9-M002K-Y56B"
	if got := class.inviteCommand(); got != "" {
		t.Errorf("a student is advised to run %q", got)
	}
}

func TestSendToAllAdvisesInvitingOnlyIfNobodyHasJoined(t *testing.T) {
	f, _ := newClass(t)
	f.Answer("listclassmates", classmate.Class{{ID: "rosa", Self: true}, {ID: "guest", Payee: "peer:guest", Heard: true}})
	expectWords(t, f.Run(t, "send", "peer:all", "1").Err, "--invite` prints")

	f.Answer("listclassmates", classmate.Class{{ID: "rosa", Self: true}, {ID: "sam", Payee: "peer:sam", Address: cmdtest.FirstAddress()}})
	f.Answer("getnetworkinfo", rpc.NetworkInfo{})
	expectWords(t, f.Run(t, "send", "peer:all", "1").Err,
		"no classmate can be paid now; peer:sam is not heard now; your node is disconnected: `cairn peers on")
}
