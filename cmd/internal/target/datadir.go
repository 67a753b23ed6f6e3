package target

import (
	"cmp"
	"errors"
	"fmt"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/internal/advice"
	"cairn/internal/datadir"
	"cairn/internal/owner"
)

// Dir returns the path of the data directory, which contains a chain and possibly a wallet.
func (t Target) Dir() (string, error) {
	if t.DataDir.Value != "" || t.NetworkFile.Value == "" {
		return t.dirOn(t.Network.Value)
	}
	p, err := t.NamedNetwork()
	if err != nil {
		return "", err
	}
	return t.dirOn(p.Name)
}

// dirOn returns the data directory that the user has named, or else the usual one of a network.
func (t Target) dirOn(network string) (string, error) {
	if t.DataDir.Value != "" {
		return t.DataDir.Value, nil
	}
	root, err := localnode.Root()
	if err != nil {
		return "", fmt.Errorf("%w: name a directory with --data-dir", err)
	}
	if network == "" || network != filepath.Base(network) || strings.Trim(network, ".") == "" {
		return "", fmt.Errorf("network %q cannot be a directory name: name a directory with --data-dir", network)
	}
	return filepath.Join(root, network), nil
}

// AdviseOnDenial returns a clause for a path to which access was denied, if that is in another user's data directory.
// Otherwise, it returns "". Plain sudo would work too, but root would follow the links in that user's folder.
func (t Target) AdviseOnDenial(path string) string {
	dir, err := t.Dir()
	if err != nil {
		return ""
	}
	dir = AbsolutePath(dir)
	inside, err := filepath.Rel(dir, AbsolutePath(path))
	uid, isOther := owner.Other(dir)
	if err != nil || !filepath.IsLocal(inside) || !isOther {
		return ""
	}
	name := fmt.Sprint("#", uid) // how sudo names a user without an account
	if account, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		name = account.Username
	}
	return fmt.Sprintf("; the data directory belongs to another user: put `sudo -u %s` before the command", advice.Quote(name))
}

// Params returns the node's network. A node records it in its data directory, and it is an error to select another.
// There is one exception: if the directory outranks the selected network, the recorded one applies.
func (t Target) Params() (*chain.Params, error) {
	asked, err := t.NamedNetwork()
	if err != nil {
		return nil, err
	}
	dir, err := t.dirOn(asked.Name)
	if err != nil {
		return asked, nil // commands that need the data directory report the error
	}
	n := localnode.At(dir)
	if n.Params == nil {
		if _, damaged := localnode.RecordedNetwork(dir); damaged != nil {
			return nil, damaged
		}
		return asked, nil
	}
	dirDecides := !t.HasNetwork() || t.DataDir.outranks(t.Network) && t.DataDir.outranks(t.NetworkFile)
	if n.Params.Name != asked.Name && dirDecides {
		return n.NextRules(), nil
	}
	return t.rulesOf(dir, n, asked)
}

// SelectedFile returns the path of the file that NamedNetwork reads, or "" if a name selects the network.
func (t Target) SelectedFile() string {
	if t.Network.outranks(t.NetworkFile) {
		return ""
	}
	return t.NetworkFile.Value
}

// NamedNetwork returns the network that --network or --network-file selects, or else the default one.
func (t Target) NamedNetwork() (*chain.Params, error) {
	path, name := t.SelectedFile(), t.Network.Value
	if path == "" {
		p, err := localnode.Network(name)
		if errors.Is(err, localnode.ErrNoNetwork) {
			err = Usagef("%w; for a network from another computer, give its --network-file, or only the --data-dir of one of its nodes; "+
				"`cairn network new NAME` creates one with a new genesis", t.Network.blame(err))
		}
		return p, err
	}
	p, err := t.ReadNetwork(path)
	if err != nil {
		return nil, err
	}
	if t.Network.From == t.NetworkFile.From && p.Name != name {
		return nil, fmt.Errorf("%s describes network %q, not %q: omit --network", path, p.Name, name)
	}
	return p, nil
}

// WalletPath returns the path of the wallet, which need not exist. If --wallet is only a file name, WalletPath first
// looks for this file in the working directory, and then in the data directory.
func (t Target) WalletPath() (string, error) {
	value := t.Wallet.Value
	if value != "" && (filepath.Base(value) != value || Exists(value)) {
		return value, nil
	}
	dir, err := t.Dir()
	kept := filepath.Join(dir, cmp.Or(value, datadir.Wallet))
	if value == "" || err == nil && Exists(kept) {
		return kept, err
	}
	return value, nil
}
