//go:build unix

package compat_test

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/cairn/cairntest"
	"cairn/store"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

const serviceArchive = "service.tar.gz"

// withFreePorts contains the flags of a node that meets only the peers that it is given.
const withFreePorts = " --discover none --nat off --rpc 127.0.0.1:0"

func TestServiceOfOldReleasesKeepsItsCoinAndItsIdlePeer(t *testing.T) {
	testenv.SkipIfShort(t)
	each(t, since(firstWithService), func(t *testing.T, r release) { checkService(t, r, cairntest.Program(t)) })
}

func TestRecordBaselineOfService(t *testing.T) {
	if !*record {
		t.Skip("only with -record")
	}
	each(t, since(firstWithService), func(t *testing.T, r release) {
		if _, err := os.Stat(r.file(serviceArchive)); err == nil {
			t.Skip("already recorded")
		}
		service := user{T: t, program: r.program(t), home: t.TempDir()}
		service.createService()
		r.pack(t, serviceArchive, service.home)
		checkService(t, r, service.program)
	})
}

// createService leaves a stopped node whose data directory is its home. It has mined two blocks of its own coin, and
// has switched its network off while an idle peer was connected.
func (u user) createService() {
	ann, port := user{T: u.T, program: u.program, home: u.TempDir()}, testproc.FreePort(u.T)
	defer ann.ask("node stop --all")
	defer u.ask("node stop --data-dir .")
	u.ask("network new club --difficulty 2")
	u.ask("node start --data-dir . --network club --name hub --invite --listen 127.0.0.1:" + port + withFreePorts)
	u.ask("mine generate 2 --data-dir .")
	ann.ask("node start --join localhost:" + port + " --name ann --listen 127.0.0.1:0" + withFreePorts)
	testproc.Until(u, "ann has stated her hash rate", func() bool {
		return strings.Contains(fmt.Sprint(u.ask("rpc getconvergence --data-dir .").(map[string]any)["peers"]), "hashrate:0")
	})
	u.ask("peers off --data-dir .")
}

// checkService checks that the node finds its network by name, has its chain, and saves again that its peer was idle.
func checkService(t *testing.T, r release, program string) {
	u := user{T: t, program: program, home: r.extract(t, serviceArchive)}
	u.ask("node start --data-dir . --network club --listen 127.0.0.1:0" + withFreePorts)
	height, rules := u.ask("rpc getblockcount --data-dir ."), u.ask("rpc getnetworkparams --data-dir .")
	u.ask("node stop --data-dir .")
	db := must(store.Open(store.Config{Dir: u.home, Params: must(chain.ParseParams(must(json.Marshal(rules))))}))
	defer db.Close()
	records, _, err := db.Get("roster")
	if fmt.Sprint(height) != "2" || !strings.Contains(string(records), `"was_idle":true`) {
		t.Errorf("the height is %v, and the records are %s: %v", height, records, err)
	}
}
