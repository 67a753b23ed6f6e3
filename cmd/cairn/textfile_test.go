package main

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/lab"
	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/wallet"
)

// saved returns a text in the encodings that different editors use.
func saved(text string) map[string]string {
	crlf := strings.ReplaceAll(text, "\n", "\r\n")
	return map[string]string{
		"plain": text, "crlf": crlf, "cr": strings.ReplaceAll(text, "\n", "\r"), "bom": "\ufeff" + text,
		"utf-16le": testfile.UTF16("\ufeff"+crlf, binary.LittleEndian), "utf-16be": testfile.UTF16("\ufeff"+crlf, binary.BigEndian),
	}
}

func TestTextFilesAreReadInCommonEncodings(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	for how, text := range saved("# Rößler\njson = true\n") {
		testfile.Write(t, "cairn.toml", text)
		if got := cmdtest.Decode[map[string]string](t, run("version", "--config", "cairn.toml")); got["version"] != version {
			t.Errorf("config file, %s: %v", how, got)
		}
	}
	p := chain.DevLike("classroom", chain.Dev().Genesis)
	for how, text := range saved(cmdtest.QuotedJSON(t, p)) {
		testfile.Write(t, "network.json", text)
		s := run("wallet", "create", "--network-file", "network.json", "--no-passphrase", "--wallet", how+".json")
		s.Expect(t, cmdutil.ExitOK, "A wallet for classroom")
	}
	for how, text := range saved(wallet.PrefundedMnemonic + "\n") {
		testfile.Write(t, "words", text)
		run("wallet", "restore", "--mnemonic-file", "words", "--no-passphrase", "--wallet", "again-"+how).Expect(t,
			cmdutil.ExitOK, chain.Dev().FormatAddress(chain.Prefunded()[0]))
	}
	testfile.Write(t, "words", "p\xe4ssword")
	run("wallet", "create", "--passphrase-file", "words").Expect(t, cmdutil.ExitFailure,
		"words: line 1 is not in UTF-8: save the file as UTF-8")
}

// Histories are streamed, so they may be larger than other text files.
func TestHistoryFilesAreReadInCommonEncodings(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	text := shortHistory(t)
	want := run("lab", "judge", writeHistory(t, text))
	if want.Code == cmdutil.ExitUsage {
		t.Fatal(want.Err)
	}
	for how, text := range saved(text) {
		if got := run("lab", "judge", writeHistory(t, text)); how != "cr" && got != want {
			t.Errorf("%s: %+v, want %+v", how, got, want)
		}
	}
}

// As a pattern, run[1] matches its neighbour run1.
func TestLabJudgeReadsFolderWithBrackets(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	for folder, text := range map[string]string{"run[1]/ann": shortHistory(t), "run1/ben": "damaged", "plain/ann": shortHistory(t)} {
		if err := os.MkdirAll(folder, 0o755); err != nil {
			t.Fatal(err)
		}
		testfile.Write(t, filepath.Join(folder, lab.NodeHistory), text)
	}
	want := run("lab", "judge", "plain")
	if got := run("lab", "judge", "run[1]"); got != want || want.Code == cmdutil.ExitUsage {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// shortHistory returns the history of a node that has started and stopped.
func shortHistory(t *testing.T) string {
	network := cmdtest.QuotedJSON(t, chain.Regtest())
	return fmt.Sprintf(`{"k":"start","t":1,"v":1,"tip":%q,"network":%s}`+"\n"+`{"k":"stop","t":2}`+"\n", chain.Regtest().GenesisID(), network)
}

func writeHistory(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "history.jsonl")
	testfile.Write(t, path, text)
	return path
}

// Word processors and web pages replace plain quotes, dashes and spaces with typographic ones.
func TestTextFilesMayContainTypographicPunctuation(t *testing.T) {
	run := cmdtest.InEmptyHome(t)
	testfile.Write(t, "cairn.toml", "json\u00a0= true\nnodes = “quorum”\n")
	if got := cmdtest.Decode[map[string]string](t, run("version", "--config", "cairn.toml")); got["version"] != version {
		t.Errorf("config file: %v", got)
	}
	testfile.Write(t, "curly.scenario", "title\u00a0“Rosa’s cut”\nnodes ann ben\nuntil 10s\nat 1s cut ann – ben\n")
	testfile.Write(t, "plain.scenario", "title \"Rosa's cut\"\nnodes ann ben\nuntil 10s\nat 1s cut ann - ben\n")
	curly, plain := run("lab", "check", "curly.scenario"), run("lab", "check", "plain.scenario")
	if curly.Code != plain.Code || curly.Out != plain.Out {
		t.Errorf("scenario: %+v, want %+v", curly, plain)
	}
	testfile.Write(t, "unknown.scenario", "title “Cut”\nnodes ann ben\nuntil 10s\nat 1s cut cat\n")
	if got := run("lab", "check", "unknown.scenario"); !strings.Contains(got.Err, `unknown node "cat"`) ||
		strings.Contains(got.Err, "typographic") {
		t.Errorf("an error with another cause: %s", got.Err)
	}
	testfile.Write(t, "network.json", "{\n\"name\": \"x\",\n\"spacing\": \"two\"\n}")
	run("wallet", "create", "--network-file", "network.json").Expect(t, cmdutil.ExitFailure,
		"network.json: network file: line 3: spacing cannot be a JSON string")
}

// Shells expand ~ only in some places.
func TestPathFlagsExpandTilde(t *testing.T) {
	home := testenv.NewHome(t)
	testfile.Write(t, filepath.Join(home, "cairn.toml"), "wallet = \"~/file.json\"\n")
	t.Setenv("CAIRN_COOKIE", "~/cookie")
	cmd, err := cmdtest.Configure(t, "send", "--config=~/cairn.toml", "--data-dir=~", "--passphrase-file=~other/secret")
	if err != nil {
		t.Fatal(err)
	}
	for flag, want := range map[string]string{
		"config": filepath.Join(home, "cairn.toml"), "data-dir": home, "cookie": filepath.Join(home, "cookie"),
		"wallet": filepath.Join(home, "file.json"), "passphrase-file": "~other/secret",
	} {
		if got := cmd.Flag(flag).Value.String(); got != want {
			t.Errorf("--%s is %s, want %s", flag, got, want)
		}
	}
}
