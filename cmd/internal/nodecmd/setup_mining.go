package nodecmd

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/valuetext"
	"cairn/internal/datadir"
	"cairn/wallet"
)

// resolveMining returns how the node finds blocks, and whom they pay.
func (r resolver) resolveMining(s noderun.Setup) (m noderun.Mining, err error) {
	m = s.Mining
	if m.To, err = r.rewardAddress(s); err != nil {
		return m, err
	}
	if _, err := s.Params.ParseAddress(valuetext.Sanitize(r.settings.mineTo)); m.To != nil && err != nil {
		m.ToName = valuetext.Sanitize(r.settings.mineTo)
	}
	if hasPrefundedCoins(s.Params) {
		m.Fallback = new(chain.Prefunded()[0])
	}
	return m, checkAutomaticBlocks(m, s.Params)
}

// checkAutomaticBlocks returns an error if a node would mine blocks on demand on a network that has none.
func checkAutomaticBlocks(m noderun.Mining, p *chain.Params) error {
	if m.IsAutomatic() && !p.OnDemand {
		return cmdutil.Usagef("--automine and --block-time need a network with blocks on demand: add --network regtest, "+
			"or use --mine instead, with which %s has a block about every %d s", p.Name, p.Spacing)
	}
	return nil
}

// rewardAddress returns the address that --mine-to means, or nil for the node's wallet.
func (r resolver) rewardAddress(s noderun.Setup) (*chain.Address, error) {
	word := r.settings.mineTo
	if word == "" || s.NewWallet && s.Before.HasName(word) { // that wallet may not exist yet
		return nil, nil
	}
	self := s.Node()
	self.Last.Labels = absoluteLabels(r.settings.labels) // also those whose wallet is gone, so that the error names it
	to, err := nodeclient.PayeeAddress(append(localnode.Nodes{self}, r.othersOf(s)...), s.Params, word)
	return &to, err
}

// checkRewards returns an error if the node must mine, but has no address to pay.
func checkRewards(s noderun.Setup) error {
	if s.Mining.To != nil {
		return nil
	}
	const cure = "create a wallet with `cairn wallet create`, or name an address with --mine-to"
	err := checkWallet(s.Wallet, s.Params)
	switch {
	case err == nil: // the wallet receives the rewards
	case s.StartsMining() && !errors.Is(err, wallet.ErrMissing):
		return fmt.Errorf("no wallet for the rewards: %w", err)
	case s.NewWallet, s.Mining.Fallback != nil: // a new wallet or a prefunded address does
	case s.Start.Role.Mines:
		return errors.New("--mine needs an address for the rewards: " + cure)
	case s.Mining.IsAutomatic():
		return errors.New("--automine and --block-time need an address for the rewards: " + cure)
	}
	return nil
}

// checkWallet returns an error unless a file is a wallet for the network.
func checkWallet(path string, p *chain.Params) error {
	w, err := wallet.Open(path)
	if err != nil {
		return err
	}
	return w.For(p.Name)
}

// existingWallet returns path, unless that is missing and the data directory has a wallet. The rewards would otherwise
// go to a public key.
func existingWallet(path, dataDir string, log *slog.Logger) string {
	usual := filepath.Join(dataDir, datadir.Wallet)
	_, noUsual := os.Stat(usual)
	if _, err := os.Stat(path); err == nil || noUsual != nil {
		return path
	}
	log.Warn("the selected wallet is missing, so the node uses another until its next start", "missing", path, "wallet", usual)
	return usual
}

// hasPrefundedCoins reports whether a network has coins for testing, whose keys are publicly known. The genesis block
// creates these coins.
func hasPrefundedCoins(p *chain.Params) bool {
	first := chain.Prefunded()[0]
	return slices.ContainsFunc(p.Genesis.Coinbase.Outputs, func(o chain.Output) bool { return o.To == first })
}
