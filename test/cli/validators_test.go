//go:build unix

package cli_test

import (
	"flag"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/node/finality/validatorkey"
	"cairn/rpc"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

var lostDisks = flag.Int("lost-disks", 1, "how often a real validator loses all its files except the key")

// club is a network with validators whose blocks are mined on demand. Its nodes are started as the manual describes.
type club struct {
	*user
	members map[string]*node
}

func newClub(t *testing.T, validators ...string) *club {
	t.Helper()
	return newClubWithEpoch(t, time.Second, validators...)
}

func newClubWithEpoch(t *testing.T, epoch time.Duration, validators ...string) *club {
	t.Helper()
	c := &club{newSlowUser(t, "waits for the votes of real nodes"), map[string]*node{}}
	args := []string{"finality", "network", c.path("club.json"), "--epoch", epoch.String()}
	for _, name := range validators {
		args = append(args, name+"="+c.named(name).run("finality", "key"))
	}
	c.run(args...)
	onDemand := strings.Replace(testfile.Text(t, c.path("club.json")), "{", `{"on_demand": true,`, 1)
	testfile.Write(t, c.path("club.json"), onDemand)
	return c
}

// named returns a node, which need not be running.
func (c *club) named(name string) *node {
	if c.members[name] == nil {
		c.members[name] = c.newNode(c.path(name))
	}
	return c.members[name]
}

// up starts a node with the given peers, and waits until it answers.
func (c *club) up(name string, peers ...string) *testproc.Process {
	c.Helper()
	flags := []string{"--network-file", c.path("club.json"), "--discover", "none"}
	for _, peer := range peers {
		flags = append(flags, "--peer", "127.0.0.1:"+c.named(peer).Port)
	}
	n := c.named(name)
	n.start(flags...)
	return n.process
}

func (c *club) status(name string) rpc.Status { return c.named(name).status() }

// generate mines blocks that differ from those of other nodes.
func (c *club) generate(name, blocks string) {
	c.Helper()
	wallet := c.path(name + "-wallet")
	if _, err := os.Stat(wallet); err != nil {
		c.run("wallet", "create", "--network-file", c.path("club.json"), "--data-dir", wallet, "--no-passphrase")
	}
	address := c.run("wallet", "address", "--network-file", c.path("club.json"), "--data-dir", wallet)
	c.named(name).run("rpc", "generatetoaddress", blocks, strings.TrimSpace(address))
}

func (c *club) waitFinal(name string, height uint64) {
	c.Helper()
	c.until("the block is final on "+name, func() bool { return *c.status(name).FinalHeight >= height })
}

func (c *club) warns(name, text string) bool {
	c.Helper()
	return strings.Contains(strings.Join(c.status(name).Warnings, "\n"), text)
}

// waitVote waits until a node has received a new vote of a validator.
func (c *club) waitVote(name, validator string) {
	c.Helper()
	epoch := c.status(name).Finality.Epoch
	c.until(name+" has a new vote of "+validator, func() bool {
		votes := c.status(name).Finality.Votes
		return votes != nil && votes.Epoch > epoch && slices.Contains(votes.Voters, validator)
	})
}

// waitEpochs waits until a node's clock has advanced.
func (c *club) waitEpochs(name string, epochs uint64) {
	c.Helper()
	end := c.status(name).Finality.Epoch + epochs
	c.until("the epochs have passed", func() bool { return c.status(name).Finality.Epoch >= end })
}

func (c *club) expectNoTraitors(names ...string) {
	c.Helper()
	for _, name := range names {
		if s := c.status(name).Finality; len(s.Convicted) > 0 || s.Rival != nil {
			c.Fatalf("on %s: %+v", name, s)
		}
	}
}

// keepOnlyKey deletes all other files of a node.
func (c *club) keepOnlyKey(name string) {
	c.Helper()
	files, err := os.ReadDir(c.path(name))
	c.must(err)
	for _, file := range files {
		if file.Name() != validatorkey.File {
			c.must(os.RemoveAll(c.path(name, file.Name())))
		}
	}
}

func TestValidatorVotesAgainAfterLosingItsDisk(t *testing.T) {
	names := []string{"ann", "ben", "cat", "dan"}
	c, nodes := newClub(t, names...), map[string]*testproc.Process{}
	others := func(name string) []string {
		return slices.DeleteFunc(slices.Clone(names), func(other string) bool { return other == name })
	}
	for _, name := range names {
		nodes[name] = c.up(name, others(name)...)
	}
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	r := rand.New(rand.NewPCG(seed, 0))
	for range *lostDisks {
		victim := names[r.IntN(len(names))]
		witness := others(victim)[0]
		c.generate(witness, "3")
		c.waitVote(witness, victim)
		time.Sleep(time.Duration(r.IntN(2000)) * time.Millisecond) // chooses the moment of the fault
		nodes[victim].Stop(os.Kill)
		c.keepOnlyKey(victim)
		start := time.Now()
		nodes[victim] = c.up(victim, others(victim)...)
		c.waitVote(witness, victim)
		t.Logf("%s voted again after %.1f s", victim, time.Since(start).Seconds())
		c.waitFinal(victim, c.status(witness).Height-1)
		c.expectNoTraitors(names...)
		expectText(t, nodes[victim].Log.String(), "it may have lost earlier votes")
	}
}

// Version 0.4.0 wrote nothing but the key.
func TestValidatorsWithOnlyTheirKeysStartNewNetwork(t *testing.T) {
	c := newClub(t, "ann", "ben")
	c.keepOnlyKey("ann")
	c.keepOnlyKey("ben")
	c.up("ann")
	c.up("ben", "ann")
	c.generate("ann", "3")
	c.waitFinal("ben", 2)
}

func TestSoleValidatorWithoutItsVotesWaitsForOperator(t *testing.T) {
	c := newClub(t, "ann")
	ann := c.up("ann")
	c.up("max", "ann")
	c.generate("ann", "5")
	c.waitFinal("max", 4)
	ann.Stop(syscall.SIGTERM)
	c.must(os.RemoveAll(c.path("ann", validatorkey.Votes)))
	c.named("max").run("peers", "off")
	c.up("ann")
	c.waitEpochs("ann", 7)
	c.named("max").run("peers", "on")
	c.waitFinal("ann", 4)
	c.expectNoTraitors("ann", "max")
	if !c.warns("ann", "`cairn rpc resumevoting --data-dir ") {
		t.Fatalf("the warnings are %q", c.status("ann").Warnings)
	}
	c.named("ann").run("rpc", "resumevoting")
	c.generate("ann", "2")
	c.waitFinal("max", 6)
	c.expectNoTraitors("ann", "max")
	if r := c.try("rpc", "resumevoting", "--data-dir", c.path("ann")); r.Code == 0 || !strings.Contains(r.Err, "Nothing was changed") {
		t.Errorf("a needless call: %+v", r)
	}
}

func TestCopyOfValidatorDoesNotVote(t *testing.T) {
	c := newClub(t, "ann", "ben")
	ann := c.up("ann")
	c.up("ben", "ann")
	c.waitVote("ben", "ann")
	ann.Stop(syscall.SIGTERM)
	c.must(os.CopyFS(c.path("copy"), os.DirFS(c.path("ann"))))
	c.must(os.Remove(c.path("copy", "node.key")))
	c.up("ann", "ben")
	c.waitVote("ben", "ann")
	c.up("copy", "ben")
	const twin = "another node has voted with its key"
	c.until("one of the two has stopped", func() bool { return c.warns("copy", twin) || c.warns("ann", twin) })
	c.waitVote("ben", "ann")
	c.expectNoTraitors("ann", "ben", "copy")
}

func TestStatusReportsValidatorsThatOnlyRepeat(t *testing.T) {
	c := newClub(t, "ann")
	c.up("ann")
	c.up("max", "ann")
	c.generate("ann", "5")
	c.waitFinal("max", 4)
	c.generate("max", "1")
	c.waitFinal("ann", 5)
	c.named("ann").run("rpc", "invalidateblock", c.status("max").Tip.String())
	c.generate("max", "5")
	c.until("max reports the stall", func() bool { return strings.Contains(c.status("max").FinalityNote, "ann repeats block 5") })
}

func TestStatusReportsValidatorWithWrongClock(t *testing.T) {
	c := newClub(t, "ann")
	dir := c.path("lab")
	c.background("lab", "up", "--validators", "4", "--no-watch", "--hashrate", "10k", "--dir", dir)
	for _, name := range []string{"node1", "node4"} {
		c.members["lab/"+name] = c.newNode(c.path("lab", name)) // the lab chooses its ports
		c.until(name+" answers", func() bool { return c.try("status", "--node", name, "--dir", dir).Code == 0 })
	}
	c.run("lab", "skew", "node4", "by", "+2500ms", "--dir", dir)
	c.until("node4 warns of its clock", func() bool { return c.warns("lab/node4", "votes need clocks within 0.5 s") })
	c.until("node1 names node4", func() bool { return strings.Contains(c.status("lab/node1").FinalityNote, "node4 is not voting") })
}

// genesis ── 1 ── 2 ── 3 ── 4 (final) ── 5
//
//	╰── 20 blocks of max
func TestDBCommandsKeepToFinalBlock(t *testing.T) {
	c := newClub(t, "ann")
	alone := c.up("max")
	c.generate("max", "20")
	alone.Stop(syscall.SIGTERM)
	c.named("max").run("db", "export", c.path("heavy"))
	ann := c.up("ann")
	c.generate("ann", "5")
	c.waitFinal("ann", 4)
	observer := c.up("max", "ann")
	c.until("max has ann's tip", func() bool { return c.status("max").Height == 5 })
	c.waitFinal("max", 4)
	ann.Stop(syscall.SIGTERM)
	observer.Stop(syscall.SIGTERM)
	expect := func(height uint64, name string, args ...string) {
		t.Helper()
		got := ask[struct{ Height uint64 }](c.user, slices.Concat([]string{"db"}, args, []string{"--data-dir", c.path(name)})...)
		if got.Height != height {
			t.Errorf("db %s on %s ends at height %d, want %d", args[0], name, got.Height, height)
		}
	}
	expect(5, "max", "reindex")
	expect(5, "max", "export", c.path("first"))
	expect(5, "ann", "import", c.path("heavy"))

	c.must(os.Rename(c.path("max", validatorkey.Votes), c.path("aside"))) // leads to what version 0.4.0 did
	expect(20, "max", "import", c.path("heavy"))
	c.must(os.Rename(c.path("aside"), c.path("max", validatorkey.Votes)))
	expect(5, "max", "export", c.path("second"))
	expect(5, "max", "verify")
}
