package target_test

import (
	"errors"
	"testing"

	"cairn/cmd/internal/target"
)

func TestHostPortAcceptsThreeForms(t *testing.T) {
	for value, want := range map[string]string{
		"": "", " 80 ": "127.0.0.1:80", "0": "127.0.0.1:0", "localhost:80": "localhost:80", ":80": ":80", "[::1]:80": "[::1]:80",
		"/ip4/127.0.0.2/tcp/80": "127.0.0.2:80", "/ip6/::1/tcp/80": "[::1]:80", "/dns4/shop.test/tcp/80": "shop.test:80",
	} {
		if got, err := target.HostPort("rpc", value); got != want || err != nil {
			t.Errorf("%q is %q, %v; want %q", value, got, err, want)
		}
	}
}

func TestHostPortNamesTheMistake(t *testing.T) {
	h := newHome(t)
	for value, want := range map[string]string{
		"http://shop.test:80/":  "is a URL: give only HOST:PORT, like shop.test:80",
		"shop":                  "expected HOST:PORT",
		"/ip4/127.0.0.1/udp/80": "expected HOST:PORT",
		"65536":                 "a port is a number from 0 to 65535",
		"shop:080":              "a port is a number from 0 to 65535",
		"shop:http":             "a port is a number from 0 to 65535",
	} {
		got, err := target.HostPort("rpc", value)
		h.expect(value, got, err, "error: "+want)
		if !errors.Is(err, target.ErrUsage) {
			t.Errorf("%s: %v is not about the command line", value, err)
		}
	}
}

func TestConnectableAddressReplacesOnlyUnspecifiedHosts(t *testing.T) {
	for address, want := range map[string]string{
		"0.0.0.0:80": "127.0.0.1:80", ":80": "127.0.0.1:80", "127.0.0.2:80": "127.0.0.2:80", "shop.test:80": "shop.test:80", "shop": "shop",
	} {
		if got := target.ConnectableAddress(address); got != want {
			t.Errorf("%s becomes %s, want %s", address, got, want)
		}
	}
	if got := target.ConnectableAddress("[::]:80"); got != "[::1]:80" && got != "127.0.0.1:80" {
		t.Errorf("[::]:80 becomes %s", got)
	}
}
