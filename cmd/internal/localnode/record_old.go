package localnode

import (
	"cmp"
	"fmt"
	"path/filepath"
	"reflect"

	"cairn/internal/datadir"
)

// This file has all that the program knows about the records of earlier versions.

// upgrade derives the fields that an earlier version has not written from those that it has.
func (s *Start) upgrade() {
	if reflect.ValueOf(s.Role).IsZero() { // versions before 0.10.0 have only the flags
		s.Role = RoleOf(s.Flags)
	}
	s.Name = cmp.Or(s.Name, s.Flags.Value("name")) // version 0.7.0 has only the latter
	s.Reserved = s.Reserved || s.Background        // version 0.8.0 has only the latter
	s.Dir = cmp.Or(s.Dir, s.dirOfWalletFlag())
}

// dirOfWalletFlag returns the directory in which version 0.8.0 has written a record, or "" if that is unknown. Only a
// --wallet inside the directory shows it. The usual wallet does not, because it replaces a missing one.
func (s Start) dirOfWalletFlag() string {
	flag := s.Flags.Value("wallet")
	if filepath.IsAbs(flag) && filepath.Base(flag) == s.Wallet && s.Wallet != datadir.Wallet {
		return filepath.Dir(flag)
	}
	return ""
}

// LastRPC returns the address on which the node's RPC server listened, in any form that --rpc accepts, or "". Versions
// before 0.21.0 record only that flag or the port, and so nothing for an address from the config file.
func (s Start) LastRPC() string {
	address := cmp.Or(s.RPCAddr, s.Flags.Value("rpc"))
	if address == "" && s.RPCPort != 0 {
		return fmt.Sprint("127.0.0.1:", s.RPCPort)
	}
	return address
}

// MayLackFlags reports whether the node may have had flags that are not recorded, because it has no record, or one of
// version 0.7.0, which omits --wallet, --rpc and others.
func (s Start) MayLackFlags() bool { return !s.Complete }

// MayLackPayee reports whether the node may have mined for a wallet that is not recorded.
func (s Start) MayLackPayee() bool {
	return s.MayLackFlags() && s.Flags.Value("mine") == "true" && s.Flags.Value("mine-to") == ""
}

// mayHaveRulesFromFile reports whether the node may have had a --network-file. Versions before 0.10.0 record no source.
func (s Start) mayHaveRulesFromFile() bool { return s.Rules != RulesByName }

// mayHaveRunWithoutRecord reports whether a node without a record may have run with an early version, which wrote none.
// These versions had no named nodes and wrote no log, so a name or a log shows that a start has failed instead.
func (n Node) mayHaveRunWithoutRecord() bool {
	return n.Kind != Named && (n.Kind != Usual || !exists(n.LogPath()))
}

// namesNoComputer reports whether a file of Register is from version 0.8.0, which named it only after the directory.
func namesNoComputer(entry string) bool { return filepath.Ext(entry) == "" }
