//go:build unix

package cli_test

import (
	"io"
	"os"
	"strings"
	"syscall"
	"testing"

	"cairn/lab"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

func TestCourseTestLeavesNoProcess(t *testing.T) {
	t.Parallel()
	for end, code := range map[string]int{"failure": 1, "timeout": 2, "interrupt": 2} {
		t.Run(end, func(t *testing.T) {
			u := newUser(t)
			pipe := u.path("pipe")
			if err := syscall.Mkfifo(pipe, 0o600); err != nil {
				t.Fatal(err)
			}
			// With a temporary writer, the reader opens at once, even if the timeout ends the shell before it opens the pipe.
			writer := checked(os.OpenFile(pipe, os.O_RDWR, 0))
			held := checked(os.Open(pipe))
			defer held.Close()
			_ = writer.Close()
			// The shell's child holds the pipe open for as long as it lives.
			script, timeout := `exec 3>pipe; sleep 1000 & `, "0"
			switch end {
			case "failure":
				script = `mkdir once || exit; ` + script + `echo '{"tip":""}'; `
			case "timeout":
				timeout = "1s"
			}
			c := u.command(t.Context(), "course", "test", "--timeout", timeout, "--", "sh", "-c", script+": >started; wait")
			c.Dir = u.home
			p := testproc.Start(t, c)
			if end == "interrupt" {
				p.Until("the child runs", func() bool { _, err := os.Stat(u.path("started")); return err == nil })
				_ = c.Process.Signal(os.Interrupt)
			}
			expectExit(t, p, code)
			closed := make(chan error, 1)
			go func() {
				_, err := io.Copy(io.Discard, held)
				closed <- err
			}()
			u.until("all children have ended", func() bool { return len(closed) > 0 })
		})
	}
}

func TestCourseJoinFollowsCutAndHeal(t *testing.T) {
	u := newSlowUser(t, "waits for the blocks of a real lab")
	testenv.Program(t, "python3")
	dir := u.path("lab")
	// With so little hash power in the lab, the guest finds many of the blocks even on a busy machine.
	u.background("lab", "up", "--nodes", "3", "--hashrate", "10000", "--dir", dir, "--no-watch")
	u.until("the lab is up", func() bool { return u.try("status", "--dir", dir, "--node", "node1").Code == 0 })
	l, err := lab.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	join := []string{
		"course", "join", "--dir", dir, "--name", "ada", "--timeout", "0", "--",
		"python3", "../../lab/class/course/testdata/python/node.py",
	}
	student := u.background(join...)
	guest := func() (g lab.Guest, tip string) {
		if guests, _ := l.Guests(t.Context()); len(guests) == 1 {
			return guests[0], guests[0].Tips[len(guests[0].Tips)-1].ID.String()
		}
		return g, ""
	}
	u.until("node3 confirms a block of ada", func() bool {
		g, _ := guest()
		tip := u.try("rpc", "getblock", u.nodes(dir)[2].Tip, "2", "--dir", dir, "--node", "node3")
		return g.Name == "ada" && strings.Contains(tip.Out, g.Address)
	})
	if r := u.try(join...); r.Code == 0 || !strings.Contains(r.Err, `already has a node "ada"`) {
		t.Errorf("a second guest with the same name: %+v", r)
	}
	onBestChainOf := func(node string) bool {
		_, tip := guest()
		r := u.try("block", tip, "--dir", dir, "--node", node, "--json")
		return r.Code == 0 && !strings.Contains(r.Out, `"confirmations": -1`)
	}
	u.run("lab", "cut", "node1", "--dir", dir)
	u.until("ada follows the branch of node1", func() bool { return !onBestChainOf("node3") && onBestChainOf("node1") })
	u.run("lab", "heal", "--dir", dir)
	u.until("ada and node3 agree again", func() bool { return onBestChainOf("node3") })
	student.Signal(os.Interrupt)
	expectExit(t, student, 0)
	if g, _ := guest(); g.Name != "" {
		t.Errorf("after Ctrl-C, the lab lists %q", g.Name)
	}
}
