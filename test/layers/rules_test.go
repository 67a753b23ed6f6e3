package layers_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"cairn/test/testfile"
)

// A sample is a source file with part of the violation that it must cause, or with "" if it must cause none.
type sample struct {
	file string
	text string
	want string
}

func (s sample) check(t *testing.T) {
	t.Helper()
	violations := inspect(s.file, s.text)
	got := strings.Join(violations, "\n")
	switch {
	case s.want == "" && len(violations) != 0:
		t.Errorf("%s is valid, but:\n%s\n%s", s.file, got, s.text)
	case s.want != "" && !strings.Contains(got, s.want):
		t.Errorf("%s: want a violation with %q, got %q\n%s", s.file, s.want, got, s.text)
	}
}

// importing returns a file with one import. A name that ends in _x_test.go makes it an external test.
func importing(file, imported, want string) sample {
	name := filepath.Base(filepath.Dir(file))
	if strings.HasSuffix(file, "_x_test.go") {
		name += "_test"
	}
	return sample{file, fmt.Sprintf("package %s\n\nimport _ %q\n", name, imported), want}
}

func TestInspectRejectsForbiddenImports(t *testing.T) {
	for _, c := range []sample{
		importing("drawer/util.go", "fmt", "is in no layer"),
		importing("cmd/other/main.go", "fmt", "is in no layer"),
		{"cairn.go", "package cairn\n", "the root holds no Go files"},
		importing("daemon/node.go", "cairn", "the root holds no Go files"),
		importing("daemon/node.go", "cairn/drawer", "is in no layer"),
		importing("node/mempool/pool.go", "cairn/node", "imports go down"),
		importing("chain/block.go", "cairn/chain/schnorr", ""),
		importing("chain/schnorr/verify.go", "cairn/chain", "never imports its parent"),
		importing("miner/stratum/job.go", "cairn/miner/sha256d", "or a sibling"),
		importing("miner/stratum/job.go", "cairn/chain", ""),
		importing("node/tree.go", "cairn/chain", ""),
		importing("lab/judge/verdict.go", "cairn/lab/byzantine", "both are in layer 3"),
		importing("lab/sim/world.go", "cairn/lab", "imports go down"),
		importing("lab/plan.go", "cairn/lab/scenario", ""),
		importing("rpc/server.go", "cairn/wallet", "below, but not allowed"),
		importing("chain/block.go", "github.com/libp2p/go-libp2p", "not allowed"),
		importing("chain/address.go", "github.com/btcsuite/btcd/address/v2/bech32", ""),
		importing("chain/address.go", "github.com/btcsuite/btcd/address/v2", "not allowed"),
		importing("node/tree.go", "github.com/holiman/uint256", "not allowed"),
		importing("store/disk.go", "github.com/dgraph-io/badger/v4/options", ""),
		importing("store/disk.go", "github.com/dgraph-io/badger/v3", "not allowed"),
		importing("store/disk.go", "pgregory.net/rapid", "not allowed"),
		importing("daemon/fast.go", "C", "without a C compiler"),

		// Tests may import any lower layer. Only external tests may import a higher one.
		importing("store/disk_test.go", "pgregory.net/rapid", ""),
		importing("store/disk_test.go", "example.com/unheard-of", "not allowed"),
		importing("rpc/server_test.go", "cairn/wallet", ""),
		importing("node/tree_test.go", "cairn/store", "imports go down"),
		importing("node/tree_x_test.go", "cairn/store", ""),

		// A package of test helpers may import its parent, and only tests may import it.
		importing("store/storetest/suite.go", "cairn/store", ""),
		importing("store/storetest/suite.go", "testing", ""),
		importing("store/storetest/suite.go", "pgregory.net/rapid", ""),
		importing("store/storetest/suite.go", "cairn/chain/chaintest", ""),
		importing("store/storetest/suite.go", "cairn/daemon", "imports go down"),
		importing("store/disk_x_test.go", "cairn/store/storetest", ""),
		importing("store/disk.go", "cairn/store/storetest", "which is for tests"),
		importing("daemon/node.go", "cairn/chain/chaintest", "which is for tests"),
		importing("daemon/node.go", "cairn/test/testfile", "which is for tests"),
	} {
		c.check(t)
	}
}

func TestInspectRejectsImportsOfCommands(t *testing.T) {
	const query, onlyRoot = "cairn/cmd/internal/query", "only cmd/cairn imports a package of commands"
	for _, c := range []sample{
		importing("cmd/cairn/root.go", query, ""),
		importing("cmd/internal/walletcmd/send.go", query, onlyRoot),
		importing("cmd/internal/confirmation/wait.go", query, onlyRoot),
		importing("test/load/node.go", query, onlyRoot),
		importing("cmd/internal/walletcmd/send.go", "cairn/cmd/internal/confirmation", ""),
		importing("cmd/internal/walletcmd/main_test.go", query, ""),
		importing("cmd/internal/confirmation/wait_test.go", query, "imports go down"),
		importing("cmd/internal/confirmation/main_x_test.go", query, ""),
	} {
		c.check(t)
	}
}

// A new package of commands must not escape that rule in a lower layer.
func TestCommandLayerHasEachPackageThatRootAddsCommandsFrom(t *testing.T) {
	constructors := regexp.MustCompile(`(\w+)\.\w*Command\(`).FindAllStringSubmatch(testfile.Text(t, "../../cmd/cairn/root.go"), -1)
	if len(constructors) == 0 {
		t.Fatal("cmd/cairn/root.go calls no constructor of a command")
	}
	for _, c := range constructors {
		if r, _ := rowOf("cmd/internal/" + c[1]); r.layer != commandLayer {
			t.Errorf("put cmd/internal/%s in commandLayer, in %s", c[1], tableFile)
		}
	}
}

func TestInspectRejectsImpureImports(t *testing.T) {
	for _, path := range []string{
		"sync", "sync/atomic", "net", "net/http", "os", "os/exec", "log", "log/slog", "context",
		"crypto/rand", "syscall", "runtime", "unsafe",
	} {
		importing("chain/schnorr/verify.go", path, "pure chain/schnorr imports "+path).check(t)
		importing("lab/sim/world.go", path, "pure lab/sim imports "+path).check(t)
		importing("daemon/node.go", path, "").check(t)
		importing("node/tree_test.go", path, "").check(t)
	}
	importing("internal/hostport/hostport.go", "net/netip", "").check(t)
	sample{"node/tree.go", "package node\n\nimport . \"time\"\n", "dot import"}.check(t)
	sample{"chain/gen.go", "//go:build ignore\n\npackage main\n\nimport _ \"os\"\n", ""}.check(t)
}

// inside wraps statements in a function of a pure package.
func inside(imports, statements, want string) sample {
	return sample{"node/tree.go", fmt.Sprintf("package node\n\n%s\n\nfunc f() {\n%s\n}\n", imports, statements), want}
}

func TestInspectRejectsImpureCode(t *testing.T) {
	for _, c := range []sample{
		inside("", "go f()", "starts a goroutine"),
		inside("", "func() { go f() }()", "starts a goroutine"),
		inside("", "select {}", "selects"),
		inside("", "var c chan int; _ = c", "has a channel"),
		inside("", "_ = make(<-chan int)", "has a channel"),
		inside("", "c <- 1", "sends on a channel"),
		inside("", "<-c", "receives from a channel"),
		inside("", "for range 3 { x := <-c; _ = x }", "receives from a channel"),
		inside("", "println(1)", "prints"),
		inside(`import "fmt"`, `fmt.Println("hello")`, "uses fmt.Println"),
		inside(`import "fmt"`, `_ = fmt.Sprint("hello")`, ""),
		inside(`import "time"`, "_ = time.Now()", "uses time.Now"),
		inside(`import "time"`, "now := time.Now", "uses time.Now"),
		inside(`import clock "time"`, "clock.Sleep(1)", "uses time.Sleep"),
		inside(`import "time"`, "_ = time.Since(x)", "uses time.Since"),
		inside(`import "time"`, "_ = time.Until(x)", "uses time.Until"),
		inside(`import "time"`, "time.After(1)", "uses time.After"),
		inside(`import "time"`, "time.AfterFunc(1, f)", "uses time.AfterFunc"),
		inside(`import "time"`, "time.Tick(1)", "uses time.Tick"),
		inside(`import "time"`, "time.NewTimer(1)", "uses time.NewTimer"),
		inside(`import "time"`, "time.NewTicker(1)", "uses time.NewTicker"),
		inside(`import "time"`, "_ = 5 * time.Second", ""),
		inside(`import "math/rand"`, "_ = rand.Intn(3)", "uses math/rand.Intn"),
		inside(`import "math/rand/v2"`, "_ = rand.IntN(3)", "uses math/rand/v2.IntN"),
		inside(`import "math/rand/v2"`, "_ = rand.N(3)", "uses math/rand/v2.N"),
		inside(`import dice "math/rand/v2"`, "dice.Shuffle(3, swap)", "uses math/rand/v2.Shuffle"),
		inside(`import "math/rand/v2"`, "_ = rand.New(rand.NewPCG(1, 2)).IntN(3)", ""),
		{"daemon/node.go", "package daemon\n\nimport \"time\"\n\nfunc f() { go f(); _ = time.Now() }\n", ""},
	} {
		c.check(t)
	}
}

func TestInspectRejectsFloats(t *testing.T) {
	for _, c := range []sample{
		inside("", "var x float64; _ = x", "uses float64"),
		inside("", "_ = float32(1)", "uses float32"),
		inside("", "_ = 0.5", "uses 0.5"),
		inside("", "_ = 1e3", "uses 1e3"),
		inside("", "_ = 2i", "uses 2i"),
		inside(`import "math"`, "_ = math.Sqrt(2)", "uses Sqrt"),
		inside(`import "math"`, "_ = math.MaxFloat64", "uses MaxFloat64"),
		inside(`import "math"`, "_ = math.MaxInt64 + math.MinInt32 + math.MaxUint16", ""),
		inside(`import "math/big"`, "_ = big.NewFloat", "uses NewFloat"),
		inside(`import "math/cmplx"`, "", "imports math/cmplx"),
		inside("", "_ = dice.ExpFloat64()", "uses ExpFloat64"),
		{"converge/risk.go", "package converge\n\nimport \"math\"\n\nvar half = math.Exp(0.5)\n", ""},
		{"rpc/server.go", "package rpc\n\nvar half float64 = 0.5\n", ""},
	} {
		c.check(t)
	}
}

func TestInspectRejectsTrustedDecodingOutsideStores(t *testing.T) {
	calling := func(imports, call string) string {
		return "package x\n\nimport " + imports + "\n\nvar b = " + call + "\n"
	}
	for _, c := range []sample{
		{"node/tree.go", calling(`"cairn/chain"`, "chain.DecodeTrusted(id, raw)"), "for stores only"},
		{"node/tree.go", calling(`"cairn/chain"`, "chain.DecodeTrustedTx"), "for stores only"},
		{"daemon/node.go", calling(`c "cairn/chain"`, "c.DecodeTrustedBlock(raw)"), "for stores only"},
		{"daemon/node.go", calling(`. "cairn/chain"`, "DecodeTrustedBlock(raw)"), "a dot import hides"},
		{"chain/block.go", "package chain\n\nvar b = DecodeTrustedBlock(raw)\n", "for stores only"},
		{"chain/block.go", "package chain\n\nfunc DecodeTrustedBlock(raw []byte) {}\n", ""},
		{"chain/block.go", "package chain\n\nfunc DecodeTrustedTx() { DecodeTrusted() }\n", ""},
		{"chain/block.go", "package chain\n\nfunc Decode() { DecodeTrusted() }\n", "for stores only"},
		{"store/disk.go", calling(`"cairn/chain"`, "chain.DecodeTrusted(id, raw)"), ""},
		{"lab/sim/pack.go", calling(`"cairn/chain"`, "chain.DecodeTrusted(id, raw)"), ""},
		{"node/tree_test.go", calling(`"cairn/chain"`, "chain.DecodeTrusted(id, raw)"), ""},
	} {
		c.check(t)
	}
}

func TestInspectRejectsPathsInPatterns(t *testing.T) {
	for _, c := range []sample{
		{"store/disk.go", "package x\n\nimport \"path/filepath\"\n\nvar logs, _ = filepath.Glob(dir)\n", "use fs.Glob"},
		{"store/disk.go", "package x\n\nimport \"io/fs\"\n\nvar logs, _ = fs.Glob(folder, pattern)\n", ""},
	} {
		c.check(t)
	}
}

func TestInspectRejectsLongFunctions(t *testing.T) {
	body := func(lines int) string { return "{\n" + strings.Repeat("\t_ = 1\n", lines-2) + "}\n" }
	for _, c := range []sample{
		{"rpc/server.go", "package rpc\n\nfunc f() " + body(maxLines), ""},
		{"rpc/server.go", "package rpc\n\nfunc f() " + body(maxLines+1), "more than the limit"},
		{"rpc/server.go", "package rpc\n\nvar f = func() " + body(maxLines+1), "more than the limit"},
		{"rpc/server.go", "// Code generated by avo. DO NOT EDIT.\n\npackage rpc\n\nfunc f() " + body(maxLines+1), ""},
		{"rpc/server_test.go", "package rpc\n\nfunc f() " + body(maxLines+1), ""},
		{"rpc/rpctest/client.go", "package rpctest\n\nfunc f() " + body(maxLines+1), "more than the limit"},
		{"rpc/broken.go", "package rpc\n\nfunc f( {\n", "expected"},
	} {
		c.check(t)
	}
}

func TestInspectRejectsFoldedCode(t *testing.T) {
	long := strings.Repeat("é", maxColumns)
	for body, want := range map[string]string{
		"if n := f(); n > 0 {}":         "",
		"if s.n++; s.n > 0 {}":          "",
		"if f(); n > 0 {}":              "its own line",
		"if s.m = 7; s.n > 0 {}":        "its own line",
		"//" + long[2*len("é"):]:        "",
		"\t// " + long[:116*len("é")]:   "",
		"\t// " + long[:117*len("é")]:   "121 columns, more than the limit of 120",
		"f() // " + long[:120*len("é")]: "",
		"//" + long:                     "142 columns",
		"_ = `\n" + long + "é\n`":       "",
	} {
		sample{"rpc/server_test.go", "package rpc\n\nfunc f() {\n" + body + "\n}\n", want}.check(t)
	}
}

func TestWalkSkipsTestDataAndNestedModules(t *testing.T) {
	root := t.TempDir()
	for name, text := range map[string]string{
		"chain/schnorr/verify.go": "package schnorr\n\nimport _ \"os\"\n",
		"node/testdata/input.go":  "no Go",
		"tools/go.mod":            "module cairn/tools\n",
		"tools/main.go":           "no Go",
		".git/hook.go":            "no Go",
		"chain/README.md":         "no Go",
	} {
		file := filepath.Join(root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	violations := walk(t, root)
	if len(violations) != 1 || !strings.Contains(violations[0], "chain/schnorr/verify.go:3") {
		t.Errorf("found %q, want the one import in chain/schnorr", violations)
	}
}
