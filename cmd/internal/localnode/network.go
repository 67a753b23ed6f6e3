package localnode

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"cairn/chain"
	"cairn/internal/datadir"
	"cairn/internal/english"
)

// A named network is a network file in ~/.cairn/networks, which is called NAME.json.
const networksFolder, networkSuffix = "networks", ".json"

var networkName = regexp.MustCompile(`^[a-z][a-z0-9-]{0,31}$`)

// CheckNetworkName returns an error unless a word can be the name of a named network. It is also the name of a folder
// in ~/.cairn, and so differs from those that Cairn keeps there.
func CheckNetworkName(word string) error {
	reserved := []string{namedFolder, networksFolder, "lab", "runs", Home, All}
	switch {
	case !networkName.MatchString(word):
		return fmt.Errorf("%q cannot be a network's name: begin with a letter, and use up to 32 of a-z, 0-9 and -", word)
	case slices.Contains(chain.Networks(), word):
		return fmt.Errorf("%s is a built-in network, so no other can have this name", word)
	case slices.Contains(reserved, word), windowsDevice.MatchString(word):
		return fmt.Errorf("%q cannot be a network's name, because the word is reserved", word)
	}
	return nil
}

// NetworkPath returns the path of a named network's file, which need not exist.
func NetworkPath(name string) (string, error) {
	if err := CheckNetworkName(name); err != nil {
		return "", err
	}
	root, err := Root()
	return filepath.Join(root, networksFolder, name+networkSuffix), err
}

// NetworkNames returns the names of this user's named networks, in alphabetical order.
func NetworkNames() (names []string) {
	root, err := Root()
	if err != nil {
		return nil
	}
	for _, path := range pathsIn(filepath.Join(root, networksFolder)) {
		if name, ok := strings.CutSuffix(filepath.Base(path), networkSuffix); ok && CheckNetworkName(name) == nil {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// ErrNoNetwork is wrapped by the error of Network if no network has the name.
var ErrNoNetwork = errors.New("no network")

// Network returns the built-in or named network with a name.
func Network(name string) (*chain.Params, error) {
	if slices.Contains(chain.Networks(), name) {
		return chain.Network(name)
	}
	p, err := namedNetwork(name)
	if errors.Is(err, fs.ErrNotExist) {
		known := append(chain.Networks(), NetworkNames()...)
		return nil, fmt.Errorf("%w is called %q: choose one of %s", ErrNoNetwork, name, english.CommaList(known))
	}
	return p, err
}

func namedNetwork(name string) (*chain.Params, error) {
	path, err := NetworkPath(name)
	if err != nil {
		return nil, os.ErrNotExist
	}
	text, err := readText(path)
	if err != nil {
		return nil, fmt.Errorf("%s cannot be read: %w", path, err)
	}
	p, err := chain.ParseParams([]byte(text))
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w; correct it, replace it by the %s of one of its nodes, or delete it", path, err, datadir.Network)
	case p.Name != name:
		return nil, fmt.Errorf("%s describes network %s: rename the file, or correct the name in it", path, p.Name)
	}
	return p, nil
}

// IsNamedNetwork reports whether p is one of this user's named networks. It reads that network's file.
func IsNamedNetwork(p *chain.Params) bool {
	named, err := namedNetwork(p.Name)
	return err == nil && named.GenesisID() == p.GenesisID()
}

// IsDevLike reports whether a network is dev, regtest or a named network. Their nodes usually share a computer, and
// their coins have no value. So a new node gets a wallet and free ports, and connects to the user's others.
func IsDevLike(p *chain.Params) bool {
	return p.Name == "dev" || p.Name == "regtest" || IsNamedNetwork(p)
}
