package nodecmd

import (
	"bufio"
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/rpc"
	"cairn/test/testproc"
)

// startRegtest runs `cairn regtest` until the test ends.
func startRegtest(t *testing.T, flags string) readyNode {
	t.Helper()
	out, in := io.Pipe()
	ctx, stop := context.WithCancel(t.Context())
	root, ended := cmdtest.NewTree(), make(chan struct{})
	root.SetArgs(strings.Fields("regtest --json " + flags))
	root.SetOut(in)
	go func() {
		defer close(ended)
		_ = in.CloseWithError(root.ExecuteContext(ctx))
	}()
	t.Cleanup(func() {
		stop()
		<-ended
	})
	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	return testproc.Decode[readyNode](t, line)
}

func TestRegtestTakesOnlyTypedAddressAndUser(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	setVariables(t, "RPC_USER=ann RPC_PASSWORD=secret RPC="+taken.Addr().String())
	acceptsAnn := func(n readyNode) bool {
		return rpc.Dial(n.RPC, rpc.Password("ann", "secret")).Call(t.Context(), "getblockcount", new(int)) == nil
	}
	if acceptsAnn(startRegtest(t, "")) {
		t.Error("the node accepts the user of a variable")
	}
	if !acceptsAnn(startRegtest(t, "--rpc-user ann")) {
		t.Error("the node refuses the typed user, with the variable's password")
	}
	if r := run("regtest", "--rpc", taken.Addr().String()); r.Code == 0 || !strings.Contains(r.Err, "choose another port with --rpc") {
		t.Errorf("on a port that is taken: %+v", r)
	}
	if r := run("regtest", "--rpc-password", "secret"); !strings.Contains(r.Err, "belong together") {
		t.Errorf("with a password but no user: %+v", r)
	}
}
