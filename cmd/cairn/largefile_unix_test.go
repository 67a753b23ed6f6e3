//go:build unix

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/internal/smallfile"
	"cairn/test/testfile"
)

func TestLargeFilesAreRefused(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	defer node.Close()
	for name, line := range map[string]string{
		"cookie":        "status --cookie d/cookie --rpc " + node.Listener.Addr().String(),
		"network.json":  "wallet create --no-passphrase --data-dir d",
		"store.json":    "node --data-dir d --listen 127.0.0.1:0 --rpc 127.0.0.1:0",
		"node.key":      "node --data-dir d --listen 127.0.0.1:0 --rpc 127.0.0.1:0",
		"validator.key": "finality key --data-dir d",
		"lab.json":      "lab status --dir d",
	} {
		t.Run(name, func(t *testing.T) {
			run, path := cmdtest.InEmptyHome(t), filepath.Join("d", name)
			if err := os.Mkdir("d", 0o700); err != nil {
				t.Fatal(err)
			}
			testfile.Write(t, path, "")
			if err := os.Truncate(path, smallfile.MaxSize+1); err != nil {
				t.Fatal(err)
			}
			run(strings.Fields(line)...).Expect(t, 1, name, "larger than 64 MB")
		})
	}
}

func TestLargeConfigIsRefusedForItsKeys(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	many := func(format string) string {
		var b strings.Builder
		for i := range 5001 {
			fmt.Fprintf(&b, format, i)
		}
		return b.String()
	}
	for _, text := range []string{many("k%d = 1\n"), many("[s%d]\n"), many("k%d.") + "z = 1", "a = [{" + many("k%d = 1, ") + "z = 1}]"} {
		testfile.Write(t, "cairn.toml", text)
		run("version", "--config", "cairn.toml").Expect(t, 1, "cairn.toml: it has more than 5000 keys")
	}
	testfile.Write(t, "cairn.toml", many("# k%d = 1\n")+"label = ["+many(`"n%d=address", `)+"]")
	run("version", "--config", "cairn.toml").Expect(t, cmdutil.ExitOK)
}

func TestHugeKeyOrValueGetsShortError(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	for format, want := range map[string]string{
		"a = { %s = { b = 1 } }": "line 1 has a key of more than",
		"json = '%s'":            "expected true or false",
		"network = '%s'":         "x…x",
	} {
		testfile.Write(t, "cairn.toml", fmt.Sprintf(format, strings.Repeat("x", 100_000)))
		if r := run("status", "--config", "cairn.toml"); r.Code != 1 || len(r.Err) > 1000 || !strings.Contains(r.Err, want) {
			t.Errorf("%s: exit code %d, and %d bytes: %.300s", format, r.Code, len(r.Err), r.Err)
		}
	}
}
