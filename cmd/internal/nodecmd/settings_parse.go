package nodecmd

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/noderun"
	"cairn/cmd/internal/valuetext"
	"cairn/daemon"
	"cairn/miner"
)

// A setter parses the values of a flag, and stores the result in a field of settings.
type setter func(flag string, values []string) error

// into returns the setter for a flag with one value.
func into[T any](field *T, parse func(flag, text string) (T, error)) setter {
	return func(flag string, values []string) (err error) {
		*field, err = parse(flag, values[len(values)-1])
		return err
	}
}

// intoList returns the setter for a list, each of whose values may stand for several elements.
func intoList[T any](field *[]T, parse func(flag, text string) ([]T, error)) setter {
	return func(flag string, values []string) error {
		for _, text := range values {
			elements, err := parse(flag, text)
			if err != nil {
				return err
			}
			*field = append(*field, elements...)
		}
		return nil
	}
}

// inRole is the setter for a flag that localnode.RoleOf reads.
func inRole(string, []string) error { return nil }

func verbatim(_, text string) (string, error) { return text, nil }

func verbatimItem(_, text string) ([]string, error) { return []string{text}, nil }

// A numberRange has the valid values of a flag, and the advice for any other.
type numberRange struct {
	min, max int
	advice   string
}

// maxCache is the largest valid value of --db-cache, in megabytes. It exceeds the memory of most machines.
const maxCache = 1 << 20

var (
	peerRange   = numberRange{1, math.MaxInt, "must be at least 1"}
	niceRange   = numberRange{0, 19, "give a number from 0 to 19"}
	threadRange = numberRange{0, miner.MaxThreads, fmt.Sprintf("give a number from 1 to %d, or 0 for one per core", miner.MaxThreads)}
	depthRange  = numberRange{0, daemon.MaxAutoMine, fmt.Sprintf("give a number of blocks from 1 to %d, or 0 for none", daemon.MaxAutoMine)}
	cacheRange  = numberRange{0, maxCache, fmt.Sprintf("give a number of megabytes from 0 to %d", maxCache)}
)

func (r numberRange) parse(flag, text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < r.min || n > r.max {
		return 0, cmdutil.Usagef("%w %s: %s", flagname.Wrong(flag), text, r.advice)
	}
	return n, nil
}

func parseBlockTime(flag, text string) (time.Duration, error) {
	d, err := parseInterval(text)
	if err != nil || d != 0 && d < daemon.MinBlockTime {
		return 0, cmdutil.Usagef("%w %s: give a duration of at least %v, like 5s, or 0 for none",
			flagname.Wrong(flag), text, daemon.MinBlockTime)
	}
	return d, nil
}

func parseLogLevel(flag, text string) (level slog.Level, err error) {
	if level.UnmarshalText([]byte(text)) != nil {
		return level, fmt.Errorf("%w %q: choose debug, info, warn or error", flagname.Wrong(flag), text)
	}
	return level, nil
}

func parseLogFormat(flag, text string) (isJSON bool, err error) {
	if text != "text" && text != "json" {
		return false, fmt.Errorf("%w %q: choose text or json", flagname.Wrong(flag), text)
	}
	return text == "json", nil
}

func (d networkDefaults) parseHashrate(_, text string) (float64, error) {
	if text == "" {
		return d.hashRate, nil
	}
	return valuetext.ParseHashrate(text)
}

func (d networkDefaults) parseNAT(flag, text string) (bool, error) {
	switch text {
	case "auto":
		return d.nat, nil
	case "on", "off":
		return text == "on", nil
	}
	return false, fmt.Errorf("%w %q: choose auto, on or off", flagname.Wrong(flag), text)
}

// discovery returns the setter for --discover.
func (s *settings) discovery(d networkDefaults) setter {
	const lan, dht, none = localnode.DiscoverLAN, localnode.DiscoverDHT, localnode.DiscoverNone
	return func(_ string, methods []string) error {
		for _, method := range methods {
			if !slices.Contains([]string{lan, dht, none}, method) {
				return fmt.Errorf("%w %q: choose %s, %s or %s", flagname.Wrong("discover"), method, lan, dht, none)
			}
			if method == none && len(methods) > 1 {
				return errors.New("--discover none cannot be combined with other values")
			}
		}
		// By default, nodes that have joined must still find each other after the inviter has stopped.
		isDefault := len(methods) == 0
		s.Network.LAN = slices.Contains(methods, lan) || (isDefault && d.isPublic)
		s.Network.DHT = slices.Contains(methods, dht) || (isDefault && s.Network.IsOpen)
		return nil
	}
}

// listenMultiaddrs returns the multiaddresses for a value of --listen. A port stands for both TCP and QUIC.
func listenMultiaddrs(flag, value string) ([]string, error) {
	if value == "" || strings.HasPrefix(value, "/") {
		return []string{value}, nil
	}
	addr, err := cmdutil.HostPort(flag, value)
	if err != nil {
		return nil, err
	}
	at, err := net.ResolveTCPAddr("tcp", addr)
	switch {
	case err != nil:
		return nil, cmdutil.Usagef("%w %q: give an address of this machine: %w", flagname.Wrong("listen"), value, err)
	case at.IP == nil:
		return noderun.TCPAndQUIC("/ip4/0.0.0.0", at.Port), nil
	case at.IP.To4() != nil:
		return noderun.TCPAndQUIC("/ip4/"+at.IP.String(), at.Port), nil
	}
	return noderun.TCPAndQUIC("/ip6/"+at.IP.String(), at.Port), nil
}

func checkLogin(login noderun.RPC) error {
	if (login.User == "") != (login.Password == "") {
		return cmdutil.Usagef("--rpc-user and --rpc-password, or CAIRN_RPC_PASSWORD, belong together: set both, " +
			"or neither to accept only the cookie")
	}
	return nil
}
