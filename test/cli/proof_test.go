//go:build unix

package cli_test

import (
	"os"
	"strings"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// A proof of a payment can be checked with block headers only.
func TestPaymentProofVerifiesWithHeadersOnly(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	n := u.node(u.path("one"))
	n.mine(3)
	block := ask[struct{ Tx []string }](n, "rpc", "getblock", ask[string](n, "rpc", "getblockhash", "2"))
	tx := block.Tx[0]
	headers, proof := u.path("chain.headers"), u.path("paid.proof")
	testfile.Write(t, proof, u.run("proof", tx, "--headers", headers, "--data-dir", n.dir))
	expectText(t, n.run("verify-proof", proof, "--txid", tx), tx, "2 blocks deep")
	expectError(t, n.try("proof", strings.Repeat("0", 64)), 2, "not yet in block")
	n.process.Stop(os.Kill)

	offline := func(more ...string) testproc.Result {
		return u.try(append([]string{"verify-proof", "--network", "regtest", "--headers", headers}, more...)...)
	}
	if r := offline(proof); r.Code != 0 || !strings.Contains(r.Out, "height 2") || !strings.Contains(r.Out, "10 %") {
		t.Errorf("with headers alone: exit %d, %s%s", r.Code, r.Out, r.Err)
	}
	raw := strings.TrimSpace(testfile.Text(t, proof))
	bent := raw[:len(raw)-4] + "00" + raw[len(raw)-2:]
	for what, c := range map[string]struct {
		args []string
		code int
		says string
	}{
		"another transaction": {[]string{proof, "--txid", strings.Repeat("0", 64)}, 1, "does not include"},
		"an empty id":         {[]string{proof, "--txid", ""}, 64, "not an id"},
		"a bent proof":        {[]string{bent}, 1, "proof"},
		"no proof":            {[]string{"paid.prof"}, 64, "neither a file nor a proof"},
		"no file of headers":  {[]string{proof, "--headers", "chain.header"}, 2, "no such file"},
		"another network":     {[]string{proof, "--network", "dev"}, 1, "not the genesis"},
	} {
		t.Log(what)
		expectError(t, offline(c.args...), c.code, c.says)
	}
	chainOf := testfile.Text(t, headers)
	for what, c := range map[string]struct {
		headers string
		code    int
		says    string
	}{
		"too few headers":  {chainOf[:2*80], 2, "not among the 2 headers"},
		"half a header":    {chainOf[:100], 1, "bytes of headers"},
		"a missing header": {chainOf[:80] + chainOf[160:], 1, "header 1"},
		"none":             {"", 1, "bytes of headers"},
	} {
		testfile.Write(t, headers, c.headers)
		t.Log(what)
		expectError(t, offline(proof), c.code, c.says)
	}
}
