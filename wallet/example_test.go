package wallet_test

import (
	"fmt"
	"log"
	"os"
	"path/filepath"

	"cairn/chain"
	"cairn/wallet"
)

// A payment is built from coins, which a node reports, and signed with the wallet's keys.
func ExampleBuild() {
	dir, err := os.MkdirTemp("", "example")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	p := chain.Regtest()
	w, err := wallet.Create(filepath.Join(dir, "wallet.json"), p.Name, wallet.PrefundedMnemonic, "", wallet.Options{NoPassphrase: true})
	if err != nil {
		log.Fatal(err)
	}
	change, err := w.NextAddress(wallet.Change)
	if err != nil {
		log.Fatal(err)
	}
	tx, summary, err := wallet.Build(wallet.Request{
		Params: p, Coins: p.GenesisCoins().Created[:1], Height: 200,
		To: []chain.Output{{Value: 12 * chain.CRN, To: chain.Prefunded()[1]}}, Change: change, FeeRate: 1000,
	})
	if err != nil {
		log.Fatal(err)
	}
	keys, err := w.Unlock("")
	if err != nil {
		log.Fatal(err)
	}
	if err := keys.Sign(tx, p.GenesisID()); err != nil {
		log.Fatal(err)
	}
	_, err = chain.CheckTx(p, tx)
	fmt.Printf("%v CRN for a fee of %d grains; valid: %v\n", summary.Sent, summary.Fee, err == nil)
	// Output: 12.00000000 CRN for a fee of 224 grains; valid: true
}
