package cli_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"cairn/chain"
	"cairn/test/testfile"
)

// tableScripts has the lines that TestTablesFitTerminal types after "cairn". Standard output is a terminal, and so is
// standard error after 2>&1. A line with sameInPipe always prints the same, and one with mayFail has any verdict.
var tableScripts = map[string][]string{
	"nodes": {
		"node start", "node start a-node-with-a-long-name", "node restart a-node-with-a-long-name", "node list",
		"mine generate 9", "mine status", "status", "peers",
		"wallet create --no-passphrase --wallet 'savings for the next holidays.json'", "wallet list",
		"wallet restore --no-passphrase --mnemonic-file words.txt --wallet restored.json",
		"send a-node-with-a-long-name 12.34567891 --yes --memo 'for ten of the flat stones, and three round ones'",
		"send a-node-with-a-long-name 1 --yes --quiet >id", "bump $(cat id) --dry-run", "cancel $(cat id) --dry-run",
		"send a-node-with-a-long-name 2 2>&1" + mayFail,
		"mempool", "mine generate 2", "wallet history", "wallet balance", "wallet balance --all",
		"block", "block 10", "block 10 --bytes" + sameInPipe, "tx $(cat id)", "tx $(cat id) --bytes" + sameInPipe,
		"mine reorg 2 --double-spend $(cat id)", "tips", "wallet history", "explain $(cat id)", "explain fork",
		"peers ban 2001:db8:1234:5678::/64", "peers banned", "node stop --all",
		"node reset --all 2>&1" + mayFail, "node rm a-node-with-a-long-name --yes",
	},
	"regtest": {"regtest"},
	"errors": {
		"lab status 2>&1" + mayFail, "status 2>&1" + mayFail, "wallet balance 2>&1" + mayFail,
		"lab list --a-flag-whose-name-is-so-long-that-the-error-needs-two-lines 2>&1" + mayFail,
	},
	"lab": {
		"lab up 2 --detach --hashrate 30k", "lab send 5", "lab kill node2", "lab status", "lab down",
		"lab run cut.scenario --dir run 2>&1" + mayFail, "lab judge run" + sameInPipe + mayFail,
	},
	"offline": {
		"lab generals", "lab list" + sameInPipe,
		"risk" + sameInPipe, "risk 6 --adversary 0.1" + sameInPipe, "mine bench --seconds 0.01 --threads 1",
		"sim run partition --seeds 1 2>&1", "sim run finality-partition --seeds 1" + sameInPipe,
		"sim run cut.scenario --seeds 1..2" + sameInPipe + mayFail,
		"sim check --seeds 1 --nodes 3 --blocks 10" + sameInPipe, "sim replay 1 --nodes 3 --blocks 10" + sameInPipe,
		"sim race --races 20" + sameInPipe, "sim selfish --blocks 100" + sameInPipe, "sim stale --miners 3 --blocks 100" + sameInPipe,
		"sim sweep race --set adversary=0.1,0.3 --set depth=1,2 --set races=30 --seeds 1..2 --csv race.csv",
		"sim show race.csv" + sameInPipe,
		"network new a-long-name --spacing 5", "network list" + sameInPipe, "network show a-long-name", "network rm a-long-name --yes",
		"lab mark class", "course mark class results --sandbox none", "course test -- false" + mayFail,
	},
}

const (
	sameInPipe = " #same"
	mayFail    = " #may-fail"
)

// withoutTables lists the commands that no script types, by the reason.
var withoutTables = map[string][]string{
	"prints its help, which has its own tests": {"config", "course", "db", "finality", "lab", "mine", "network", "sim", "wallet"},
	"prints data or a log": {
		"course join", "finality key", "node logs", "proof", "rpc", "sim merge", "version", "wallet address", "wallet request",
	},
	"prints only sentences, links and commands": {
		"config init", "course init", "db export", "db import", "db reindex", "db verify", "finality network",
		"finality verify", "lab check", "lab cut", "lab explain", "lab hashrate", "lab heal", "lab lose", "lab page", "lab pause",
		"lab play", "lab power", "lab resume", "lab skew", "lab slow", "lab start", "lab stop", "lab turn", "lab wipe",
		"mine start", "mine stop", "peers add", "peers dismiss", "peers drop", "peers forget", "peers off", "peers on",
		"peers unban", "verify-proof", "wait",
	},
	"prints the message of `node start`, and a log": {"node"},
	"draws a screen, which has its own tests":       {"watch"},
}

var tableFiles = map[string]string{
	"words.txt": strings.Repeat("test ", 11) + "junk",
	"cut.scenario": "# This comment is the first thing that a run prints, and it is too long for one line of a terminal.\n" +
		"nodes ann ben\nblocks every 1s\nuntil 4s\nat 1s cut ann | ben\nat 2s heal\nexpect during the cut: each side grows\n",
	"class/Maximiliane Wolkenstein-Trostburg/notes.txt": "no work yet",
}

func TestTablesFitTerminal(t *testing.T) {
	t.Parallel()
	for name, script := range tableScripts {
		t.Run(name, func(t *testing.T) {
			u := newSlowUser(t, "runs every command that prints a table")
			y := &typist{user: u, env: []string{u.searchPath()}}
			switch name {
			case "nodes":
				y = newTypist(u, chain.Regtest())
			case "lab":
				defer u.try("lab", "down")
			}
			for path, text := range tableFiles {
				u.must(os.MkdirAll(filepath.Dir(u.path(path)), 0o700))
				testfile.Write(t, u.path(path), text)
			}
			for _, line := range script {
				y.checkTables(line)
			}
		})
	}
}

// The command reference is generated from the command tree.
func TestTablesOfEveryCommandAreChecked(t *testing.T) {
	var commands, listed []string
	reference := testfile.Text(t, "../../docs/commands.md")
	for _, heading := range regexp.MustCompile(`(?m)^#+ cairn ([a-z -]+)`).FindAllStringSubmatch(reference, -1) {
		commands = append(commands, heading[1])
	}
	for _, script := range tableScripts {
		for _, line := range script {
			words := strings.Fields(line)
			for len(words) > 1 && !slices.Contains(commands, strings.Join(words, " ")) {
				words = words[:len(words)-1]
			}
			listed = append(listed, strings.Join(words, " "))
		}
	}
	for _, exceptions := range withoutTables {
		for _, command := range exceptions {
			if slices.Contains(listed, command) || !slices.Contains(commands, command) {
				t.Errorf("the exception %q is needless", command)
			}
			listed = append(listed, command)
		}
	}
	for _, command := range commands {
		if !slices.Contains(listed, command) {
			t.Errorf("add %q to tableScripts or withoutTables", command)
		}
	}
}

func (ty *typist) checkTables(line string) {
	shown := ty.enterOnTerminal(line)
	ty.Logf("$ cairn %s\n%s", line, shown)
	for row := range strings.SplitSeq(shown, "\n") {
		if isTorn(row) {
			ty.Errorf("`cairn %s` tears this line:\n%s", line, row)
		}
	}
	if rows := squeezed.FindString(shown); rows != "" {
		ty.Errorf("`cairn %s` squeezes a text against the edge:\n%s", line, rows)
	}
	if !strings.Contains(line, sameInPipe) {
		return
	}
	piped := ty.tryLine("cairn " + line).Out
	for _, parts := range []*regexp.Regexp{anyWord, unbreakable} {
		count := map[string]int{}
		for _, part := range parts.FindAllString(shown, -1) {
			count[part]++
		}
		for _, part := range parts.FindAllString(piped, -1) {
			count[part]--
			if count[part] == -1 {
				ty.Errorf("`cairn %s` drops or splits %q", line, part)
			}
		}
	}
}

var (
	anyWord     = regexp.MustCompile(`\S+`)
	unbreakable = regexp.MustCompile("`[^`\n]*`|[0-9.]+ %")
	// lastToCopy matches the command or the word at the end of a line.
	lastToCopy = regexp.MustCompile("(\\S*`[^`]*`\\S*|\\b(cairn|export) [^`]*|\\S+)$")
	// squeezed matches two lines that use only the last third of the terminal.
	squeezed = regexp.MustCompile(`(?m)(^ {54}.*\n){2}`)
	// overwritten matches a progress bar.
	overwritten = regexp.MustCompile(`.*\r`)
)

// isTorn reports whether the terminal would break a line, unless it ends with something that no line can hold.
func isTorn(line string) bool {
	return utf8.RuneCountInString(line) > terminalColumns && utf8.RuneCountInString(lastToCopy.FindString(line)) <= terminalColumns
}

// endingKeys has the keys that end a command, by the text after which it waits.
var endingKeys = map[string]string{"[y/N] ": "n\n", "stops it\r\n": ctrlC}

// enterOnTerminal types a line of tableScripts, and returns what the terminal shows.
func (ty *typist) enterOnTerminal(line string) string {
	term, p := ty.terminal(ty.shell("2>messages cairn " + line))
	ty.until("the command ends or waits", func() bool {
		for text, keys := range endingKeys {
			if strings.HasSuffix(term.shown.String(), text) {
				term.press(keys)
				return true
			}
		}
		return !p.Running()
	})
	code := p.Wait()
	<-term.closed
	shown := strings.ReplaceAll(term.shown.String(), "\r\n", "\n")
	isVerdict := strings.Contains(line, mayFail) && code <= exitUnknown && shown != ""
	if code != exitOK && !isVerdict {
		ty.Fatalf("cairn %s: exit %d\n%s%s", line, code, shown, testfile.Text(ty, ty.path("messages")))
	}
	return escapes.ReplaceAllString(overwritten.ReplaceAllString(shown, ""), "")
}
