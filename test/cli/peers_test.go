//go:build unix

package cli_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"cairn/rpc"
	"cairn/test/testproc"
)

func (n *node) awaitPeers(count int) {
	n.Helper()
	n.until(fmt.Sprint("it has ", count, " peers"), func() bool { return n.status().Peers == count })
}

func TestPeersCommandsTakeNames(t *testing.T) {
	u := newSlowUser(t, "starts two nodes")
	ann, ben := u.node(u.path("ann")), u.node(u.path("ben"))
	expectError(t, ann.try("peers", "add", "bem"), 1, `no peer is called "bem"`, "ann", "ben")
	ann.run("peers", "add", "ben")
	ben.awaitPeers(1)
	ann.run("peers", "ban", "ben")
	ann.awaitPeers(0)
	ann.run("peers", "unban", "ben")
	ann.awaitPeers(1)
	ben.awaitPeers(1)
	expectError(t, ben.try("peers", "forget", "ann"), 1, "has not added ann")
	ann.run("peers", "forget", "ben")
	ann.run("peers", "drop", "ben")
	ben.awaitPeers(0)

	ben.run("rpc", "addnode", "127.0.0.1:"+ann.Port, "onetry")
	ben.awaitPeers(1)
	ann.awaitPeers(1)
	ben.run("rpc", "disconnectnode", "127.0.0.1:"+ann.Port)
	ann.awaitPeers(0)
}

func TestPeersUnbanTakesNameOfOtherUsersNode(t *testing.T) {
	u, other := newSlowUser(t, "starts two nodes"), newUser(t)
	ann := u.node(u.path("ann"))
	other.node(other.path("d"), "--name", "ben", "--peer", ann.address())
	u.until("ben is banned", func() bool { return ann.try("peers", "ban", "ben").Code == 0 })
	ann.run("rpc", "stop")
	ann.process.Wait()
	ann.start()
	expectText(t, ann.run("peers", "banned"), "ben, 12D3KooW")
	ann.run("peers", "unban", "ben")
	ann.awaitPeers(1)
}

func TestSuggestedCommandOfPageSwitchesItsOwnNodeOn(t *testing.T) {
	u := newSlowUser(t, "starts three nodes and a lab")
	labDir, _ := u.lab()
	dirs := []string{u.path(".cairn", "regtest"), u.path(".cairn", "nodes", "ben"), u.path("old cellar")}
	for _, dir := range dirs {
		u.node(dir)
	}
	for _, dir := range append(dirs, filepath.Join(labDir, "node2")) {
		u.run("peers", "off", "--data-dir", dir)
		line := ask[rpc.Status](u, "rpc", "getstatus", "--data-dir", dir).Stall.Commands[0]
		shell := testproc.Command(t.Context(), u.home, "sh", "-c", `"$0"`+strings.TrimPrefix(line, "cairn"), u.program)
		shell.Dir = t.TempDir()
		shell.Env = append(shell.Env, "CAIRN_DATA_DIR="+shell.Dir) // a command without flags must not dial the usual port
		r := testproc.Try(t, shell)
		if !ask[rpc.Status](u, "status", "--data-dir", dir).Active {
			t.Errorf("%s has not reached %s: %s%s", line, dir, r.Out, r.Err)
		}
	}
}
