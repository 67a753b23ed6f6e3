package target_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/target"
	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/lab/labdir"
)

// newHomeWithNodes has ben, who runs on dev, and cat and the folder shop, which have stopped on regtest.
func newHomeWithNodes(t *testing.T) home {
	h := newHome(t)
	h.running(ben, chain.Dev(), "127.0.0.1:1002")
	h.stopped(cat, chain.Regtest())
	h.stopped("shop", chain.Regtest())
	return h
}

// place returns the folder and the network that settings select.
func (h home) place(settings string) (string, error) {
	t, err := target.Resolve(h.request(settings))
	if err != nil {
		return "", err
	}
	p, err := t.Params()
	if err != nil {
		return "", err
	}
	dir, err := t.Dir()
	return dir + " on " + p.Name, err
}

func TestResolveFindsFolderAndNetwork(t *testing.T) {
	h := newHomeWithNodes(t)
	for settings, want := range map[string]string{
		"":                                 "~/.cairn/dev on dev",
		"--network=regtest":                "~/.cairn/regtest on regtest",
		"--network-file=shop/network.json": "~/.cairn/regtest on regtest",
		"--data-dir=new":                   "new on dev",
		"--data-dir=shop":                  "shop on regtest",
		"--data-dir=shop $network=dev":     "shop on regtest",
		"--data-dir=shop --network=dev":    "error: holds the chain of network regtest",
		"$data-dir=shop --network=dev":     "error: holds the chain of network regtest",
		"--network=nowhere":                "error: cairn network new",

		"--network=dev --network-file=shop/network.json": "error: describes network regtest, not dev",
		"--network=dev $network-file=shop/network.json":  "~/.cairn/dev on dev",
	} {
		got, err := h.place(settings)
		h.expect(settings, got, err, want)
	}
}

func TestResolveLetsNameOutrankAllButTheCommandLine(t *testing.T) {
	h := newHomeWithNodes(t)
	for settings, want := range map[string]string{
		"--node=cat": "~/.cairn/nodes/cat on regtest",
		"--node=cat $network=dev $data-dir=shop file:rpc=7": "~/.cairn/nodes/cat on regtest",
		"--node=cat --network=regtest":                      "~/.cairn/nodes/cat on regtest",
		"--node=ben --rpc=localhost:1002":                   "~/.cairn/nodes/ben on dev",
		"--node=ben --cookie=.cairn/nodes/ben/.cookie":      "~/.cairn/nodes/ben on dev",
		"--node=shop --data-dir=shop":                       "~/shop on regtest",
		"--node=cat --network=dev":                          "error: --node cat and --network conflict",
		"--node=cat --data-dir=shop":                        "error: --node cat and --data-dir conflict",
		"--node=ben --rpc=1003":                             "error: --node ben and --rpc conflict",
		"--node=ben --cookie=shop/.cookie":                  "error: --node ben and --cookie conflict",
		"--node=dan":                                        "error: no node dan",
	} {
		got, err := h.place(settings)
		h.expect(settings, got, err, want)
	}
}

func TestEndpointPrefersAnnouncedAddressToConfigFile(t *testing.T) {
	h := newHomeWithNodes(t)
	h.write("crashed", datadir.RPCAddr, "127.0.0.1:1009")
	h.write("crashed", dirlock.File, "")
	for settings, want := range map[string]string{
		"":                                    fmt.Sprint("127.0.0.1:", chain.Dev().Ports.RPC),
		"file:rpc=7":                          "127.0.0.1:7",
		"--rpc=0.0.0.0:7":                     "127.0.0.1:7",
		"--node=ben $rpc=7":                   "127.0.0.1:1002",
		"--data-dir=" + ben + " file:rpc=7":   "127.0.0.1:1002",
		"--data-dir=" + ben + " $rpc=7":       "127.0.0.1:7",
		"--node=cat":                          "error: start it with `cairn node start cat`",
		"--data-dir=crashed":                  "error: in crashed",
		"--data-dir=crashed file:rpc=1009":    "error: in crashed",
		"--data-dir=crashed --rpc=shop.test:": "error: a port is a number",

		"--rpc=7 --rpc-password=secret":               "error: needs --rpc-user",
		"--rpc=7 --rpc-password=secret $rpc-user=eve": "127.0.0.1:7",
		"--rpc=7 $rpc-password=secret":                "127.0.0.1:7",
	} {
		got, _, err := h.resolve(settings).Endpoint()
		h.expect(settings, got, err, want)
	}
}

func TestWalletPathLooksInCurrentFolderFirst(t *testing.T) {
	h := newHomeWithNodes(t)
	h.write(".", "both.json", "")
	h.write(devHome, "both.json", "")
	h.write(devHome, "kept.json", "")
	for settings, want := range map[string]string{
		"":                              "~/.cairn/dev/wallet.json",
		"--wallet=both.json":            "both.json",
		"--wallet=kept.json":            "~/.cairn/dev/kept.json",
		"--wallet=./kept.json":          "./kept.json",
		"--wallet=new.json":             "new.json",
		"--node=ben $wallet=both.json":  "~/.cairn/nodes/ben/wallet.json",
		"--node=ben --wallet=both.json": "both.json",
	} {
		got, err := h.resolve(settings).WalletPath()
		h.expect(settings, got, err, want)
	}
}

func TestOrLabYieldsOnlyToTheCommandLine(t *testing.T) {
	h := newHomeWithNodes(t)
	h.lab(usualLab, "127.0.0.1:1007")
	for settings, want := range map[string]string{
		"":                 "127.0.0.1:1007",
		"--node=node1":     "127.0.0.1:1007",
		"$network=regtest": "127.0.0.1:1007 with a warning",
		"--node=ben":       "127.0.0.1:1002",
		"--rpc=7":          "127.0.0.1:7",
	} {
		selected := h.resolve(settings).OrLab()
		got, _, err := selected.Endpoint()
		h.expect(settings, got+strings.Repeat(" with a warning", len(selected.Warnings)), err, want)
	}
}

func TestOrLabSkipsStoppedAndPausedNodes(t *testing.T) {
	for faults, want := range map[string]string{
		`{}`:                           "127.0.0.1:1007",
		`{"down": ["node1"]}`:          "127.0.0.1:1008",
		`{"paused": ["node1"]}`:        "127.0.0.1:1008",
		`{"down": ["node1", "node2"]}`: "127.0.0.1:1007",
	} {
		control := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, faults) }))
		t.Cleanup(control.Close)
		h := newHomeWithNodes(t)
		h.lab(usualLab, "127.0.0.1:1007")
		h.writeJSON(usualLab, labdir.StateFile, map[string]any{
			"dir": h.path(usualLab), "network_file": h.path(usualLab, "network.json"),
			"control": map[string]string{"addr": control.Listener.Addr().String()},
			"nodes": []map[string]string{
				{"name": "node1", "rpc": "127.0.0.1:1007", "data_dir": h.path(usualLab, "node1")},
				{"name": "node2", "rpc": "127.0.0.1:1008", "data_dir": h.path(usualLab, "node2")},
			},
		})
		got, _, err := h.resolve("").OrLab().Endpoint()
		h.expect(faults, got, err, want)
	}
}
