package target

import (
	"errors"
	"fmt"
	"slices"

	"cairn/chain"
)

// DefaultNetwork is the network that commands use if the user selects none. It is the development network, because
// there is no public network yet.
const DefaultNetwork = "dev"

// Source says where the value of a flag comes from.
type Source string

// The sources, from the lowest precedence to the highest.
const (
	FromDefault     Source = ""
	FromFile        Source = "file"
	FromEnvironment Source = "environment"
	FromCommandLine Source = "command line"
	FromNode        Source = "node" // the value belongs to the node that --node names, or to the lab's first one
)

func (s Source) precedence() int {
	return slices.Index([]Source{FromDefault, FromFile, FromEnvironment, FromCommandLine, FromNode}, s)
}

// Setting is the value of a flag. It is empty if the command does not have the flag.
type Setting struct {
	Flag   string
	Value  string
	From   Source
	IsPath bool
	Key    string // the variable, or the file's line and key, that has set the value; "" for other sources
}

// IsSet reports whether the value is not the default.
func (s Setting) IsSet() bool { return s.From != FromDefault }

// IsTyped reports whether the value is from the command line.
func (s Setting) IsTyped() bool { return s.From == FromCommandLine }

func (s Setting) outranks(other Setting) bool { return s.From.precedence() > other.From.precedence() }

// blame adds the setting's key to an error about its value, because the command line does not show that key.
func (s Setting) blame(err error) error {
	if s.Key == "" {
		return err
	}
	return fmt.Errorf("%s = %s: %w", s.Key, s.Value, err)
}

func (s *Setting) override(value string) { s.Value, s.From, s.Key = value, FromNode, "" }

func (s *Setting) overrideUnlessTyped(value string) {
	if !s.IsTyped() {
		s.override(value)
	}
}

// Request is what the user has said about the node of a command.
type Request struct {
	Command  string   // such as "cairn wallet address"
	Payees   []string // the names, addresses or payment request that `cairn send` pays; nil for other commands
	SendsAll bool     // whether `cairn send` has --all
	IsClient bool     // whether the command calls a node; the --rpc of any other configures a server

	Name, Lab                     Setting // a node's name, and the folder of the lab that has it
	Network, NetworkFile, DataDir Setting
	Config                        Setting
	RPC, Cookie, User, Password   Setting
	Wallet                        Setting

	ReadNetwork func(path string) (*chain.Params, error) // reads the file in NetworkFile
}

// Settings returns the request's settings by the names of their flags.
func (r *Request) Settings() map[string]*Setting {
	return map[string]*Setting{
		"node": &r.Name, "dir": &r.Lab,
		"network": &r.Network, "network-file": &r.NetworkFile, "data-dir": &r.DataDir,
		"config": &r.Config,
		"rpc":    &r.RPC, "cookie": &r.Cookie, "rpc-user": &r.User, "rpc-password": &r.Password,
		"wallet": &r.Wallet,
	}
}

// Place returns the settings that lead to a data directory.
func (r Request) Place() []Setting { return []Setting{r.Network, r.NetworkFile, r.DataDir} }

// Access returns the settings that say how a command uses its node. They are no part of the node's identity.
func (r Request) Access() []Setting { return []Setting{r.Config, r.RPC, r.Cookie, r.User, r.Wallet} }

// TypedDir returns the value of --data-dir if that flag is on the command line, and otherwise "".
func (r Request) TypedDir() string {
	if !r.DataDir.IsTyped() {
		return ""
	}
	return r.DataDir.Value
}

// GivenFiles returns the files that --config and --network-file name. Either may be "".
func (r Request) GivenFiles() []string { return []string{r.Config.Value, r.NetworkFile.Value} }

// HasNetwork reports whether the network is not left to the default.
func (r Request) HasNetwork() bool { return r.Network.IsSet() || r.NetworkFile.IsSet() }

// HasTypedNetwork reports whether the command line names a network.
func (r Request) HasTypedNetwork() bool { return r.Network.IsTyped() || r.NetworkFile.IsTyped() }

// IsFromEnvironment reports whether a variable has set a setting, directly or through the config file that it names.
func (r Request) IsFromEnvironment(s Setting) bool {
	return s.From == FromEnvironment || s.From == FromFile && r.Config.From == FromEnvironment
}

// ErrUsage matches the errors about an invalid command line.
var ErrUsage = errors.New("invalid command line")

type usageError struct{ error }

func (e usageError) Unwrap() []error { return []error{e.error, ErrUsage} }

// Usagef returns an error that matches ErrUsage, without its text.
func Usagef(format string, args ...any) error { return usageError{fmt.Errorf(format, args...)} }
