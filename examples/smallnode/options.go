package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/multiformats/go-multiaddr"

	"cairn/chain"
)

// options are the user's flags, after they have been checked.
type options struct {
	rules    *chain.Params
	dir      string
	name     string // "" unless the user has chosen one
	listen   multiaddr.Multiaddr
	peers    []peer.AddrInfo
	payee    chain.Address
	hashRate uint64 // 0 unless the node mines
}

// maxHashRate is so low that a laptop reaches it. A node that fell short would state a false rate to its peers.
const maxHashRate = 1_000_000

func parseOptions(args []string) (*options, error) {
	o := &options{rules: chain.Dev()}
	var mineTo *string // nil without the flag. It is parsed last, because each network has its own addresses
	flags := flag.NewFlagSet("smallnode", flag.ContinueOnError)
	flags.Func("peer", "stay connected to these libp2p `addresses`, separated by commas", o.addPeers)
	flags.TextVar(&o.listen, "listen", multiaddr.StringCast("/ip4/127.0.0.1/tcp/0"), "accept peers at this libp2p `address`")
	flags.Func("network-file", "read the rules from this `file`, instead of using those of dev", o.loadRules)
	flags.StringVar(&o.dir, "dir", "smallnode-data", "keep the blocks below this `folder`")
	flags.StringVar(&o.name, "name", "", "show this `name` to other nodes (default small- and four digits of its key)")
	flags.Func("mine-to", "mine, and pay the rewards to this `address`", func(s string) error { mineTo = &s; return nil })
	hashRate := flags.Uint64("hashrate", 100_000, "with -mine-to, try this `number` of nonces per second")

	flags.SetOutput(io.Discard) // or an error would be printed twice, and be followed by the whole help
	err := flags.Parse(args)
	switch {
	case errors.Is(err, flag.ErrHelp):
		flags.SetOutput(os.Stdout)
		flags.Usage()
		os.Exit(0)
	case err != nil:
		return nil, fmt.Errorf("%w; -h lists the flags", err)
	case flags.NArg() > 0:
		return nil, fmt.Errorf("%q is not a flag; -h lists the flags", flags.Arg(0))
	case len(o.name) > maxNameBytes:
		return nil, fmt.Errorf("-name must have at most %d bytes", maxNameBytes)
	case *hashRate < 1 || *hashRate > maxHashRate:
		return nil, fmt.Errorf("-hashrate must be from 1 to %d", maxHashRate)
	case mineTo != nil:
		return o, o.setMining(*mineTo, *hashRate)
	}
	return o, nil
}

func (o *options) addPeers(list string) error {
	for address := range strings.SplitSeq(list, ",") {
		info, err := peer.AddrInfoFromString(strings.TrimSpace(address))
		if err != nil {
			return errors.New("it needs the form /ip4/IP/tcp/PORT/p2p/ID, as in `cairn status` or smallnode's log")
		}
		o.peers = append(o.peers, *info)
	}
	return nil
}

func (o *options) loadRules(file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	o.rules, err = chain.ParseParams(bytes.TrimPrefix(text, []byte("\ufeff"))) // some editors begin a file with this mark
	if err != nil {
		return fmt.Errorf("%w (`cairn network new` writes such a file, in UTF-8)", err)
	}
	if o.rules.Validators != nil {
		return errors.New("smallnode cannot follow the votes of validators: choose a network without them")
	}
	return nil
}

func (o *options) setMining(payee string, hashRate uint64) (err error) {
	if o.rules.OnDemand {
		return errors.New("this network mines only on demand: omit -mine-to, and use `cairn mine generate`")
	}
	if o.payee, err = o.rules.ParseAddress(payee); err != nil {
		return fmt.Errorf("-mine-to needs an address, as `cairn wallet address` prints it: %w", err)
	}
	o.hashRate = hashRate
	return nil
}
