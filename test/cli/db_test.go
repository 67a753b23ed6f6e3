//go:build unix

package cli_test

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// db runs a db command on a data directory of regtest.
func (u *user) db(dir, command string, more ...string) testproc.Result {
	u.Helper()
	return u.try(append([]string{"db", command, "--network", "regtest", "--data-dir", dir}, more...)...)
}

// The db commands verify, export, import and rebuild a chain. Their errors say what to do.
func TestDBCommandsVerifyExportImportAndReindex(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	u := newUser(t)
	dir, other := t.TempDir(), filepath.Join(t.TempDir(), "other")
	n := u.node(dir)
	n.mine(30)
	tip := n.tip()
	file := filepath.Join(t.TempDir(), "chain.cairn")
	for _, command := range [][]string{{"verify"}, {"reindex"}, {"export", file}} { // not import, whose file does not exist yet
		code := 1
		if command[0] == "verify" { // exit code 1 would mean that the database is damaged
			code = 2
		}
		u.db(dir, command[0], command[1:]...).Expect(t, code, fmt.Sprintf("process %d holds", n.process.Cmd.Process.Pid), "stop it")
	}
	n.process.Stop(os.Kill)

	u.db(dir, "verify").Expect(t, 0, "no faults: 30 blocks", tip)
	u.db(dir, "export", file).Expect(t, 0, "30 blocks", file)
	u.db(dir, "export", file).Expect(t, 1, "already exists", "--force")
	out := u.db(dir, "export", "-")
	out.Expect(t, 0, "30 blocks", "to standard output")
	if out.Out != testfile.Text(t, file) {
		t.Errorf("%d bytes on standard output differ from the file", len(out.Out))
	}
	u.db(dir, "export", filepath.Join(dir, "nowhere", "x")).Expect(t, 1, "nowhere does not exist: create it")
	u.db(dir, "export", file, "--force", "--side-branches").Expect(t, 0, "30 blocks")
	u.db(other, "verify").Expect(t, 2, "there is no chain in "+other, "--data-dir")
	u.db(other, "import", file).Expect(t, 0, "30 blocks", "30 are new", tip)
	u.db(other, "import", file).Expect(t, 0, "0 are new", tip)
	u.db(other, "verify", "--json").Expect(t, 0, `"sound": true`, `"height": 30`, tip)
	u.db(other, "reindex").Expect(t, 0, "30 blocks", tip, "chain.old-")
	u.db(other, "verify").Expect(t, 0, "no faults", tip)
	u.try("db", "import", file, "--network", "dev").Expect(t, 1, `network "regtest"`, "select the file's network")
	refuseBadFiles(t, u, file)
}

// refuseBadFiles imports truncated and corrupted files. The error names the position, and
// nothing is imported.
func refuseBadFiles(t *testing.T, u *user, file string) {
	t.Helper()
	whole := testfile.Read(t, file)
	bent := bytes.Clone(whole)
	bent[len(bent)/2] ^= 1
	for name, raw := range map[string][]byte{"cut": whole[:len(whole)-9], "bent": bent, "foreign": []byte(strings.Repeat("stones ", 99))} {
		bad, dir := filepath.Join(t.TempDir(), name), filepath.Join(t.TempDir(), "never")
		testfile.Write(t, bad, raw)
		u.db(dir, "import", bad).Expect(t, 1, bad, "at byte ", "nothing was imported")
		if _, err := os.Stat(dir); err == nil {
			t.Errorf("%s: a directory was made", name)
		}
	}
}

// A flipped bit in the database is found, and repaired from the other blocks and a file.
func TestDBRepairsDamagedDatabase(t *testing.T) {
	if testing.Short() {
		t.Skip("slow")
	}
	t.Parallel()
	u := newUser(t)
	dir := t.TempDir()
	tip, file := u.damaged(dir)
	u.db(dir, "verify").Expect(t, 1, "cairn db reindex")
	u.db(dir, "reindex").Expect(t, 0, "chain.damaged-")
	u.db(dir, "verify").Expect(t, 0, "no faults")
	u.db(dir, "import", file).Expect(t, 0, tip)
	u.db(dir, "verify").Expect(t, 0, "no faults", tip)
	n := u.node(dir)
	if got := n.tip(); got != tip {
		t.Errorf("the node starts at %s, not %s", got, tip)
	}
	n.process.Stop(os.Kill)
}

// damaged makes a chain, exports it to a file, and flips a bit in a database table.
func (u *user) damaged(dir string) (tip, file string) {
	u.Helper()
	n := u.node(dir)
	n.mine(40)
	tip = n.tip()
	n.process.Stop(os.Kill)
	file = filepath.Join(u.TempDir(), "chain.cairn")
	n.run("db", "export", file) // this also closes the database cleanly
	tables, err := filepath.Glob(filepath.Join(dir, "chain", "*.sst"))
	if err != nil || len(tables) == 0 {
		u.Fatalf("no table: %v", err)
	}
	raw := testfile.Read(u, tables[0])
	raw[len(raw)/3] ^= 1
	testfile.Write(u, tables[0], raw)
	return tip, file
}

// If reindex or import is killed, the old chain is unchanged or the new one incomplete, and
// running the command again completes it.
func TestDBCommandsResumeAfterKill(t *testing.T) {
	u := newSlowUser(t, "kills and repeats many commands")
	dir := t.TempDir()
	n := u.node(dir)
	n.mine(400)
	tip := n.tip()
	n.process.Stop(os.Kill)
	file := filepath.Join(t.TempDir(), "chain.cairn")
	u.db(dir, "export", file).Expect(t, 0, "400 blocks")
	fresh := filepath.Join(t.TempDir(), "fresh")
	for i := range 6 { // killed a little later each time
		after := time.Duration(40+60*i) * time.Millisecond
		u.killed(after, "db", "reindex", "--network", "regtest", "--data-dir", dir)
		u.db(dir, "verify").Expect(t, 0, "no faults: 400 blocks", tip)
		u.killed(after, "db", "import", file, "--network", "regtest", "--data-dir", fresh)
	}
	u.db(dir, "reindex").Expect(t, 0, "400 blocks", tip)
	u.db(dir, "verify").Expect(t, 0, "no faults: 400 blocks", tip)
	u.db(fresh, "import", file).Expect(t, 0, "400 blocks", tip)
	u.db(fresh, "verify").Expect(t, 0, "no faults: 400 blocks", tip)
}

// killed starts a command and kills it after a while, unless it ends before.
func (u *user) killed(after time.Duration, args ...string) {
	u.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), after)
	defer cancel()
	_ = u.command(ctx, args...).Run() // the error does not matter: the command was killed or has ended
}
