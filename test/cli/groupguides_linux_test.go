package cli_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"cairn/cmd/cairn/cairntest"
	"cairn/test/lab/labtest"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// A group types a transcript in which each person has their own home. It maps their names to their readers.
type group map[string]*reader

func (g group) follow(t *testing.T, steps []step, p pauses) {
	var copied []string // people tell each other codes and ids
	for i, s := range steps {
		if g[s.person] == nil {
			g[s.person] = newReader(newUser(t), p)
			leaveDev(g[s.person])
		}
		r := g[s.person]
		r.copied = copied
		r.followStep(s, steps[i+1:])
		copied = r.copied
	}
}

// awaitText repeats a line until it prints a text.
func (r *reader) awaitText(line, text string) {
	r.until("`"+line+"` prints "+text, func() bool { return strings.Contains(r.tryLine(line).Out, text) })
}

func TestGuidesForClassroom(t *testing.T) {
	if !inOwnLAN(t) {
		return
	}
	g := group{}
	g.follow(t, transcript(t, page(t, "classroom.md")), pauses{
		"cairn send peer:all":   matureReward,
		"cairn send peer:sam 5": func(r *reader) { r.awaitText("cairn peers", "peer:sam") },
		"cairn peers off":       func(r *reader) { g["teacher"].awaitText("cairn rpc getrawmempool", r.enter("cairn rpc getrawmempool")) },
	})
}

func TestGuidesForFriends(t *testing.T) {
	if !inOwnLAN(t) {
		return
	}
	group{}.follow(t, transcript(t, page(t, "friends.md")), pauses{"cairn send": func(r *reader) {
		matureReward(r)
		r.awaitText("cairn peers", "peer:ann")
	}})
}

// inOwnLAN runs the calling test again in a network namespace, and returns true only in that process. A node that
// invites listens on all addresses, and prints a code only for one that is not loopback.
func inOwnLAN(t *testing.T) bool {
	const inside, address = "TEST_IN_OWN_LAN", "192.168.1.20"
	if os.Getenv(inside) != "" {
		return true
	}
	testenv.SkipIfShort(t)
	labtest.NeedNamespaces(t)
	t.Parallel()
	lan := labtest.NewNamespace(t)
	lan.IP("link add name lan type veth peer name far", "address add "+address+"/24 dev lan", "link set lan up", "link set far up")
	hosts := filepath.Join(t.TempDir(), "hosts")
	testfile.Write(t, hosts, address+" hub.example.org\n")
	lan.Replace("/etc/hosts", hosts)
	again := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$",
		"-settle="+settleTime.String(), "-delay="+stepDelay.String())
	again.Env = append(os.Environ(), inside+"=yes", "CAIRN_TEST_PROGRAM="+cairntest.Program(t))
	t.Log(lan.MustOutput(again))
	return false
}
