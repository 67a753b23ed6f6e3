package main

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"cairn/chain"
	"cairn/test/testfile"
)

const story = `1. Alice pays Bob. Her payment waits in both mempools, until a block includes it.
      7 CRN to Bob       east: depth  0   west: depth  0
   east mines block 1: id …, nonce …, payments 1, reward 50.01000000 CRN
   west receives block 1 of east, and appends it
      7 CRN to Bob       east: depth  1   west: depth  1

2. The nodes are cut apart. Alice spends her other coin twice, once on each side.
   east mines block 2: id …, nonce …, payments 1, reward 50.01000000 CRN
   west mines block 2: id …, nonce …, payments 1, reward 50.01000000 CRN
   west mines block 3: id …, nonce …, payments 0, reward 50.00000000 CRN
   Each node's branch contains one of the two payments, and so excludes the other.
      7 CRN to Bob       east: depth  2   west: depth  3
      15 CRN to Bob      east: depth  1   west: excluded
      15 CRN to Carol    east: excluded   west: depth  2

3. The cut heals. The branch with more work wins, so east undoes its block, and Bob loses 15 CRN.
   west receives block 2 of east, and keeps its own branch
   east receives block 2 of west, and keeps its own branch
   east receives block 3 of west, and switches: it undoes 1 and applies 2
      7 CRN to Bob       east: depth  3   west: depth  3
      15 CRN to Bob      east: excluded   west: excluded
      15 CRN to Carol    east: depth  2   west: depth  2

4. East restarts, finds its chain on disk, and goes on.
   east mines block 4: id …, nonce …, payments 0, reward 50.00000000 CRN
   west receives block 4 of east, and appends it
      7 CRN to Bob       east: depth  4   west: depth  4
      15 CRN to Bob      east: excluded   west: excluded
      15 CRN to Carol    east: depth  3   west: depth  3
`

func TestPayDescribesItsOwnAmountAndPayee(t *testing.T) {
	alice, dave := newUser("Alice"), newUser("Dave")
	coin := chain.Coin{Value: 200 * chain.CRN}
	for amount, want := range map[chain.Amount]string{100 * chain.CRN: "100 CRN", chain.CRN / 4: "0.25 CRN", 1: "0.00000001 CRN"} {
		paid := alice.pay(chain.Regtest(), coin, dave, amount)
		if paid.amount != want || paid.payee != "Dave" || paid.Outputs[0] != (chain.Output{Value: amount, To: dave.address}) {
			t.Errorf("%s to %s pays %v, want %s to Dave", paid.amount, paid.payee, paid.Outputs[0], want)
		}
	}
}

func TestMainTellsTheStory(t *testing.T) {
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	func() {
		defer func(stdout *os.File) { os.Stdout = stdout }(os.Stdout)
		os.Stdout = out
		main()
	}()
	random := regexp.MustCompile(`000[0-9a-f]{9}…|(nonce )\d+`)
	if got := random.ReplaceAllString(testfile.Text(t, out.Name()), "$1…"); got != story {
		t.Errorf("got:\n%s\nwant:\n%s", got, story)
	}
}
