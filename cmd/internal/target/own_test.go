package target_test

import (
	"net"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/localnode"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/lab/labdir"
)

func TestOwnAddresses(t *testing.T) {
	h := newHome(t)
	h.stopped(devHome, chain.Dev())
	h.writeJSON(devHome, datadir.LastStart, localnode.Start{RPCPort: 1001, RPCAddr: "127.0.0.1:1002"})
	h.running(ben, chain.Dev(), "[::1]:1003")
	h.writeJSON(ben, datadir.LastStart, localnode.Start{RPCAddr: "[::]:1003"})
	h.stopped(cat, chain.Dev()) // as version 0.20.0 has left it
	h.writeJSON(cat, datadir.LastStart, localnode.Start{Flags: localnode.Flags{"rpc": {"1004"}}})
	h.lab(usualLab, "127.0.0.1:1005")
	h.lab("course", "127.0.0.1:1006")
	h.write("course/node1", datadir.RPCAddr, "127.0.0.1:1006")
	h.write(usualLab, labdir.PlanFile, `{"nodes":[{"rpc":"127.0.0.1:1007"}]}`)
	h.write("ended", labdir.PlanFile, `{"nodes":[{"rpc":"127.0.0.1:1008"}]}`)

	cases := map[string]struct{ answering, silent string }{
		"":                     {"home", "home"},
		"$rpc-user=eve":        {"home", "home"},
		"$rpc=9000":            {},
		"file:rpc=9000":        {},
		"$rpc=9000 --node=cat": {"cat", "cat"},
		"file:rpc=0":           {"home", "home"},
		"$rpc=1001":            {},
		"file:rpc=1002":        {"", "home"},
		"--rpc=localhost:1002": {"", "home"},
		"--rpc=192.0.2.1:1002": {},
		"$rpc=1003":            {"ben", "ben"},
		"$rpc=192.0.2.1:1003":  {},
		"$rpc=1004":            {"", "cat"},
		"$rpc=1005":            {"", "node1"},
		"$rpc=1007":            {"", "home"},
		"$rpc=192.0.2.1:1007":  {},
		"$rpc=1008":            {},

		"--rpc=1001 --node=home":                   {"home", "home"},
		"file:rpc=9000 --data-dir=" + ben:          {"ben", "ben"},
		"--rpc=1006 --cookie=course/node1/.cookie": {"node1", "node1"},
		"--rpc=1008 --cookie=ended/node1/.cookie":  {"", "home"},
	}
	interfaces, _ := net.InterfaceAddrs() // nothing is called at these addresses
	for _, a := range interfaces {
		if ip, _, err := net.ParseCIDR(a.String()); err == nil {
			cases["$rpc="+net.JoinHostPort(ip.String(), "1003")] = cases["$rpc=1003"]
		}
	}
	for settings, want := range cases {
		if n, isOwn := h.resolve(settings).AnsweringNode(); n.Name != want.answering || isOwn != (want.answering != "") {
			t.Errorf("%s: %q answers (own: %v), want %q", settings, n.Name, isOwn, want.answering)
		}
		if n, isOwn := h.resolve(settings).SilentNode(); n.Name != want.silent || isOwn != (want.silent != "") {
			t.Errorf("%s: %q is silent (own: %v), want %q", settings, n.Name, isOwn, want.silent)
		}
	}
}

func TestEndpointOfConfigFileOutlastsKilledNode(t *testing.T) {
	h := newHome(t)
	h.stopped(devHome, chain.Dev())
	h.writeJSON(devHome, datadir.LastStart, localnode.Start{RPCAddr: "127.0.0.1:1001"})
	h.write(devHome, datadir.RPCAddr, "127.0.0.1:1001")
	h.write(devHome, dirlock.File, "")
	for settings, want := range map[string]string{"file:rpc=9000": "127.0.0.1:9000", "file:rpc=1001": "error: `cairn node start home`"} {
		address, _, err := h.resolve(settings).Endpoint()
		h.expect(settings, address, err, want)
	}
}

func TestUnreachableAdviceStartsOnlyNodeOfAddress(t *testing.T) {
	h := newHome(t)
	h.stopped(ben, chain.Dev())
	h.writeJSON(ben, datadir.LastStart, localnode.Start{RPCPort: 1001})
	expect := func(settings, want string) { h.expect(settings, h.resolve(settings).UnreachableAdvice(), nil, want) }
	expect("$rpc=1001", "start one with `cairn node start ben`, or name another with --rpc")
	expect("$rpc=9000", "check the server, container or tunnel")
	expect("file:rpc=9000", "check the server, container or tunnel; the config file sets this address")
	h.lab(usualLab, "127.0.0.1:1005")
	expect("$rpc=9000", "check the server, container or tunnel; a lab is running: add --node node1 to use that")
	expect("$rpc=1001", "a lab is running: add --node node1, or start a single node with `cairn node start ben`")
	h.write(usualLab+"/node1", datadir.HostKey, "key")
	expect("--rpc=1005", "start one with `cairn lab start node1`, or name another with --rpc")
}

// A lab records its folders as the user has given them, and a node with a relative folder counts as new.
func TestUnreachableAdviceStartsNodeOfLabWithRelativeFolder(t *testing.T) {
	h := newHome(t)
	h.lab("course", "127.0.0.1:1006")
	h.write("course/node1", datadir.HostKey, "key")
	h.writeJSON("course", labdir.StateFile, map[string]any{
		"dir": "course", "nodes": []any{map[string]any{"name": "node1", "rpc": "127.0.0.1:1006", "data_dir": "course/node1"}},
	})
	for _, settings := range []string{"--rpc=1006 --data-dir=course/node1", "$rpc=1006 $data-dir=course/node1"} {
		if got := h.resolve(settings).UnreachableAdvice(); !strings.Contains(got, "`cairn lab start node1 --dir ") {
			t.Errorf("%s: %s", settings, got)
		}
	}
}
