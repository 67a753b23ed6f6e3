//go:build unix

package compat_test

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"testing"

	"cairn/test/testenv"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// A release is a version whose data must still open. It is in a folder of testdata.
type release struct{ version, commit string }

// The newest release comes last.
var releases = []release{
	{"0.1.0", "ae89b7e"},
	{"0.2.0", "196bbda"},
	{"0.3.0", "c85e8a79"},
	{"0.4.0", "a7051373"},
	{"0.5.0", "270e0e46"},
	{"0.6.0", "087be063"},
	{"0.7.0", "38e27753"},
	{"0.8.0", "e68e74cf"},
	{"0.9.0", "e69252b5"},
	{"0.10.0", "7bcffbba"},
	{"0.11.0", "57b174a5"},
	{"0.12.0", "e1128767"},
	{"0.13.0", "f8dc866c"},
	{"0.14.0", "f1cce22b"},
	{"0.15.0", "16340b79"},
	{"0.16.0", "374ee2fe"},
	{"0.17.0", "77023c9e"},
	{"0.18.0", "0cbf2faf"},
	{"0.19.0", "f9ec11f7"},
	{"0.20.0", "bdbddb40"},
	{"0.21.0", "315a965e"},
	{"0.22.0", "4d4943cf"},
	{"0.23.0", "624b412c"},
	{"0.24.0", "1d2e3896"},
	{"0.25.0", "8d99dfdc"},
	{"0.26.0", "1314ae4e"},
	{"0.27.0", "ff6fc78b"},
	{"0.28.0", "de73058f"},
	{"0.29.0", "3e0a4e6a"},
}

const (
	firstWithFiles  = "0.4.0" // first release with validators and the lesson; see files_test.go
	firstWithCourse = "0.5.0"
	firstWithHome   = "0.8.0" // first release with named nodes and deposit cursors; see home_test.go

	firstWithFinalNotes = "0.11.0" // see notes_test.go
	firstWithFriends    = "0.12.0" // first release with joins by address and marked coinbases; see friends_test.go
	firstWithService    = "0.13.0" // first release whose service keeps networks in its data directory; see service_test.go
	firstWithUnits      = "0.14.0" // first release that records a service's unit in start.json; see units_test.go
	firstWithRivals     = "0.15.0" // first release whose wallet cache lists rivals; see rivals_test.go
	firstWithSmallnode  = "0.23.0" // see smallnode_test.go
	firstWithGoPrograms = "0.24.0" // see goprograms_test.go
	firstWithHomework   = "0.26.0" // first release with NAME.inviter and chain/apart; see homework_test.go
	firstWithPlaces     = "0.27.0" // first release with folder_id, first_id, one_wallet and escaped paths; see places_test.go
	firstWithAbsent     = "0.28.0" // first release with last_ips, unfetched and in-use.json; see absent_test.go
	firstWithTables     = "0.29.0" // first release with tables of payments and attack records; see tables_test.go
)

var newest = releases[len(releases)-1]

var allPrograms = flag.Bool("all-programs", false, "build all releases, which takes a minute each, and not only the newest")

// since returns the releases from the given version on.
func since(version string) []release {
	return releases[slices.IndexFunc(releases, func(r release) bool { return r.version == version }):]
}

// each runs a test for each of the releases in parallel, or with -short only for the newest.
func each(t *testing.T, list []release, test func(*testing.T, release)) {
	if testing.Short() {
		list = list[len(list)-1:]
	}
	for _, r := range list {
		t.Run(r.version, func(t *testing.T) {
			t.Parallel()
			test(t, r)
		})
	}
}

// eachBuilt runs a test that needs the program of a release: for the newest, or with -all-programs for each.
func eachBuilt(t *testing.T, list []release, test func(*testing.T, release)) {
	if testing.Short() {
		t.Skip("builds the earlier releases")
	}
	if !*allPrograms {
		list = []release{newest}
	}
	each(t, list, test)
}

// The changelog's table of versions lists the newest first.
func TestEveryReleaseInChangelogIsRecorded(t *testing.T) {
	row := regexp.MustCompile("(?m)^\\| (\\d\\S*) \\| `(\\w+)` \\|$")
	var named []release
	for _, found := range row.FindAllStringSubmatch(testfile.Text(t, "../../CHANGELOG.md"), -1) {
		named = slices.Insert(named, 0, release{found[1], found[2]})
	}
	if !slices.Equal(named, releases) {
		t.Fatalf("CHANGELOG.md names %v, but the recorded releases are %v: see doc.go", named, releases)
	}
	if version := read[surface](t, surfaceFile).Version; version != newest.version {
		t.Errorf("%s is that of %s, not of %s", surfaceFile, version, newest.version)
	}
}

// file returns a path in the release's folder of testdata.
func (r release) file(name string) string { return filepath.Join("testdata", r.version, name) }

// program returns the release's program cairn.
func (r release) program(t *testing.T) string {
	t.Helper()
	return r.build(t, "./cmd/cairn")
}

// building lets only one test at a time build a release, so that two do not write the same program.
var building sync.Mutex

// build builds a main package of the release from the git history, and keeps the program in bin/compat.
func (r release) build(t *testing.T, folder string) string {
	t.Helper()
	building.Lock()
	defer building.Unlock()
	root := must(filepath.Abs("../.."))
	program := filepath.Join(root, "bin", "compat", filepath.Base(folder)+"-"+r.commit)
	if _, err := os.Stat(program); err == nil {
		return program
	}
	if err := exec.Command("git", "-C", root, "cat-file", "-e", r.commit+"^{commit}").Run(); err != nil {
		testenv.SkipWithout(t, "git history", "this clone has no commit "+r.commit+", so only its stored data is tested")
	}
	source := t.TempDir()
	tree := filepath.Join(source, "tree.tar")
	testproc.Output(t, exec.Command("git", "-C", root, "archive", "-o", tree, r.commit))
	testproc.Output(t, exec.Command("tar", "-xf", tree, "-C", source))
	build := exec.Command("go", "build", "-buildvcs=false", "-trimpath", "-ldflags=-s -w", "-o", program+".new", folder)
	build.Dir = source
	testproc.Output(t, build)
	if err := os.Rename(program+".new", program); err != nil {
		t.Fatal(err)
	}
	return program
}

// source returns a file of the release from the git history.
func (r release) source(t *testing.T, name string) string {
	t.Helper()
	return testproc.Output(t, exec.Command("git", "show", r.commit+":"+name))
}

// pack saves the contents of a folder as one of the release's archives, without logs and other files that no program
// reads again.
func (r release) pack(t *testing.T, archive, root string) {
	t.Helper()
	testproc.Output(t, exec.Command("tar", "-czf", must(filepath.Abs(r.file(archive))),
		"--exclude=*.log", "--exclude=log", "--exclude=run/plan.json", "--exclude=*.html", "--exclude=run/*/chain",
		"--exclude=reserve", "-C", root, "."))
}

// extract unpacks one of the release's archives into a temporary folder.
func (r release) extract(t *testing.T, archive string) (root string) {
	t.Helper()
	root = t.TempDir()
	testproc.Output(t, exec.Command("tar", "-xzf", r.file(archive), "--no-same-owner", "-C", root))
	return root
}
