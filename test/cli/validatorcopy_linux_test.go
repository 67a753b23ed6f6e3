package cli_test

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"cairn/internal/datadir"
	"cairn/internal/dirlock"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

const copyHeld = "its folder is a copy of one whose node was not stopped"

// newClubOfAnn returns a club in which the only validator runs, and has made a block final.
func newClubOfAnn(t *testing.T) (c *club, ann *testproc.Process) {
	c = newClub(t, "ann")
	if !dirlock.Here(c.path("ann")).LocalDisk {
		t.Skip("needs a temporary folder on a local disk")
	}
	ann = c.up("ann")
	c.generate("ann", "3")
	c.waitFinal("ann", 2)
	return c, ann
}

// copyAnn copies ann's folder, also over an earlier copy. If she runs, she is suspended meanwhile, so that no file
// vanishes during the copy.
func (c *club) copyAnn(to string) {
	c.Helper()
	if pid, runs := dirlock.Holder(c.path("ann")); runs {
		c.must(syscall.Kill(pid, syscall.SIGSTOP))
		defer func() { c.must(syscall.Kill(pid, syscall.SIGCONT)) }()
		_, err := syscall.Wait4(pid, nil, syscall.WUNTRACED, nil)
		c.must(err)
	}
	testproc.Output(c, exec.Command("cp", "-rpT", c.path("ann"), c.path(to)))
	c.must(os.Remove(c.path(to, datadir.HostKey))) // so that both can connect
}

func (c *club) expectVotes(name string) {
	c.Helper()
	c.generate(name, "2")
	c.waitFinal(name, c.status(name).Height-1)
	c.expectNoTraitors(name)
}

func TestValidatorVotesAtOnceUnlessItsOriginalMayRun(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		stop os.Signal
		then func(*club) (folder string)
	}{
		"killed": {os.Kill, func(*club) string { return "ann" }},
		"killed container": {os.Kill, func(c *club) string {
			record, computer := c.path("ann", datadir.LastStart), regexp.MustCompile(`"computer": ?"[^"]*"`)
			testfile.Write(c, record, computer.ReplaceAllString(testfile.Text(c, record), `"computer":"4f1c"`))
			return "ann"
		}},
		"killed and moved": {os.Kill, func(c *club) string {
			c.must(os.Rename(c.path("ann"), c.path("moved")))
			return "moved"
		}},
		"stopped and copied": {syscall.SIGTERM, func(c *club) string {
			c.copyAnn("copy")
			return "copy"
		}},
	} {
		t.Run(name, func(t *testing.T) {
			club, ann := newClubOfAnn(t)
			ann.Stop(c.stop)
			folder := c.then(club)
			club.startInBackground(folder)
			if why := club.status(folder).Finality.Abstains; why != "" {
				t.Error(why)
			}
			club.expectVotes(folder)
		})
	}
}

// Copying a folder over an earlier copy changes and adds files, but deletes none.
func TestCopyOfRunningValidatorVotesIfItIsRepeatedAfterTheStop(t *testing.T) {
	c, ann := newClubOfAnn(t)
	c.copyAnn("copy")
	ann.Stop(syscall.SIGTERM)
	c.copyAnn("copy")
	c.startInBackground("copy")
	if why := c.status("copy").Finality.Abstains; why != "" {
		t.Fatal(why)
	}
	c.expectVotes("copy")
}

func TestKilledValidatorCanBeRemoved(t *testing.T) {
	c, ann := newClubOfAnn(t)
	ann.Stop(os.Kill)
	c.named("ann").run("node", "rm", "--yes", "--force")
	if _, err := os.Stat(c.path("ann", datadir.Votes)); !os.IsNotExist(err) {
		t.Errorf("the votes remain: %v", err)
	}
}

// startInBackground runs `cairn node start`, which fails where a terminal would get a question.
func (c *club) startInBackground(folder string, flags ...string) string {
	c.Helper()
	c.Cleanup(func() { c.try("node", "stop", "--data-dir", c.path(folder)) })
	return c.named(folder).run(append([]string{"node", "start", "--listen", "0", "--rpc", "0", "--discover", "none"}, flags...)...)
}

func TestCopyOfRunningValidatorRelaysButVotesOnlyAfterResumeVoting(t *testing.T) {
	c, ann := newClubOfAnn(t)
	c.copyAnn("copy")
	c.named("copy").run("db", "verify") // this releases the lock
	for _, signal := range []os.Signal{syscall.SIGTERM, os.Kill} {
		alone := c.up("copy")
		c.generate("copy", "2")
		c.waitEpochs("copy", 3)
		if !c.warns("copy", copyHeld) || *c.status("copy").FinalHeight > 2 {
			t.Fatalf("the copy votes: %+v", c.status("copy").Finality)
		}
		alone.Stop(signal)
		expectText(t, alone.Log.String(), copyHeld, "cairn rpc resumevoting --")
	}

	c.up("copy", "ann")
	c.up("max", "copy")
	c.until("ann has the copy's blocks", func() bool { return c.status("ann").Tip == c.status("copy").Tip })
	c.expectVotes("ann")
	c.waitFinal("max", c.status("ann").Height-1)
	c.expectNoTraitors("ann", "copy", "max")

	ann.Stop(syscall.SIGTERM)
	c.generate("copy", "2")
	wait := c.named("copy").try("wait", c.status("copy").Tip.String(), "--final", "--timeout", "1s")
	for _, text := range []string{wait.Out, c.named("copy").run("status")} {
		expectText(t, strings.Join(strings.Fields(text), " "), "`cairn rpc resumevoting --data-dir "+c.path("copy"))
	}
	c.named("copy").run("rpc", "resumevoting")
	c.expectVotes("copy")
	c.named("copy").process.Stop(os.Kill)
	c.up("copy", "max")
	c.expectVotes("copy")
	c.expectNoTraitors("max")
}

func TestCopyOfRunningValidatorVotesAfterAStartWithForce(t *testing.T) {
	c, ann := newClubOfAnn(t)
	c.copyAnn("copy")
	ann.Stop(syscall.SIGTERM)
	expectText(t, strings.Join(strings.Fields(c.startInBackground("copy")), " "), copyHeld)
	cure := "`cairn node restart --data-dir " + c.path("copy") + " --force`"
	expectError(t, c.named("copy").try("node", "start", "--force"), exitFailure, "casts no vote", cure)
	c.named("copy").run("node", "restart", "--force")
	c.named("copy").run("node", "start", "--force")
	c.expectVotes("copy")
}

func TestCopyOfRunningValidatorWithoutVotesCountsThemAsLost(t *testing.T) {
	c, _ := newClubOfAnn(t)
	c.copyAnn("copy")
	c.must(os.RemoveAll(c.path("copy", datadir.Votes)))
	c.up("copy")
	expectText(t, c.status("copy").Finality.Abstains, "it may have lost earlier votes")
}
