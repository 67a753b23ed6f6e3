package cli_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"cairn/chain"
	"cairn/internal/dirlock"
	"cairn/rpc"
	"cairn/store/chainnote"
	"cairn/test/lab/labtest"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

const (
	pausedAlone = "paused until a node of its network is connected"
	staysOff    = "has mined apart from its class, so its network stays off"
)

// A desk is one person's computer on the Wi-Fi of a class.
type desk struct {
	*labtest.Host
	u       *user
	network string // the value of CAIRN_NETWORK
}

// newDesks returns some computers, for a parallel test that needs network namespaces.
func newDesks(t *testing.T, n int) (desks []*desk) {
	testenv.SkipIfShort(t)
	labtest.NeedNamespaces(t)
	t.Parallel()
	for _, host := range labtest.NewLAN(t, labtest.PrivateSubnet, n) {
		d := &desk{Host: host, u: newUser(t)}
		t.Cleanup(func() {
			d.network = ""
			d.do("node stop --all")
		})
		desks = append(desks, d)
	}
	return desks
}

// try types a line without a terminal.
func (d *desk) try(line string) testproc.Result {
	d.u.Helper()
	return testproc.UntilAnswered(strings.Fields(strings.TrimPrefix(line, "cairn ")), d.tryOnce)
}

func (d *desk) tryOnce(args []string) testproc.Result {
	d.u.Helper()
	line := strings.Join(args, " ")
	ctx, cancel := context.WithTimeout(context.Background(), testproc.Patience)
	defer cancel()
	var out, errs strings.Builder
	c := d.u.command(ctx, args...)
	c.Stdout, c.Stderr = &out, &errs
	if d.network != "" {
		c.Env = append(c.Env, "CAIRN_NETWORK="+d.network)
	}
	err := d.Run(c)
	if c.ProcessState == nil {
		d.u.Fatalf("%s: %v", line, err)
	}
	if !strings.HasPrefix(line, "rpc get") || errs.Len() > 0 { // the tests poll these
		d.u.Logf("%s$ %s\n%s%s", d.Address(), line, &out, &errs)
	}
	return testproc.Result{Code: c.ProcessState.ExitCode(), Out: out.String(), Err: errs.String()}
}

// do is try for a line that must succeed. It returns the output as one line.
func (d *desk) do(line string) string {
	d.u.Helper()
	r := d.try(line)
	if r.Code != 0 {
		d.u.Fatalf("`%s` exits with %d", line, r.Code)
	}
	return oneLine(r.Out)
}

// refuses types a line that must fail with all these texts, and returns its error as one line.
func (d *desk) refuses(line string, texts ...string) string {
	d.u.Helper()
	r := d.try(line)
	if r.Code == 0 {
		d.u.Fatalf("`%s` has succeeded", line)
	}
	expectText(d.u, oneLine(r.Err), texts...)
	return oneLine(r.Err)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func (d *desk) status() rpc.Status {
	d.u.Helper()
	return testproc.Decode[rpc.Status](d.u, d.do("rpc getstatus"))
}

func (d *desk) awaitChainOf(other *desk) {
	d.u.Helper()
	d.u.until("both have the same tip", func() bool { return d.do("rpc getbestblockhash") == other.do("rpc getbestblockhash") })
}

func (d *desk) awaitBlocks(n uint64) {
	d.u.Helper()
	d.do("rpc waitforblockheight " + strconv.FormatUint(d.status().Height+n, 10))
}

// crash kills the node in the usual folder of the network class.
func (d *desk) crash() {
	d.u.Helper()
	pid := testproc.Decode[[]struct{ PID int }](d.u, d.do("node list --json"))[0].PID
	d.u.must(syscall.Kill(pid, syscall.SIGKILL))
	d.u.until("the node has ended", func() bool {
		lock, err := dirlock.Acquire(d.u.path(".cairn", "class"))
		if err == nil {
			lock.Release()
		}
		return err == nil
	})
}

var (
	joinCode     = regexp.MustCompile(`--join (\S+) --name`)
	quotedAdvice = regexp.MustCompile("`(cairn [^`]*)`")
)

// invite types a start that prints an invitation, and returns its code.
func (d *desk) invite(line string) string {
	d.u.Helper()
	return joinCode.FindStringSubmatch(d.do(line))[1]
}

// openClass creates the network class, and starts the teacher's node without a miner. It returns the code.
func (d *desk) openClass(rules string) string {
	d.do("network new class --premine 1000 --difficulty 200 " + rules)
	d.network = "class"
	return d.invite("node start --name teacher --invite")
}

func (d *desk) join(code, flags string) (message string) {
	message = d.do("node start --join " + code + " " + flags)
	d.network = "class"
	return message
}

// payOneself confirms a payment eight blocks deep, and returns the command that succeeds for as long as it stands.
func (d *desk) payOneself() (check string) {
	id := d.do("send " + d.do("wallet address") + " 1 --quiet")
	d.do("mine generate 8")
	return "wait " + id + " --confirmations 8 --nodes 1 --timeout 1m"
}

// firstLesson returns a teacher and a student who share five blocks. Only the student's node still runs.
func firstLesson(t *testing.T, rules string) (teacher, sam *desk, code string) {
	desks := newDesks(t, 2)
	teacher, sam = desks[0], desks[1]
	code = teacher.openClass(rules)
	sam.join(code, "--name sam")
	teacher.do("mine generate 5")
	sam.awaitChainOf(teacher)
	teacher.do("node stop")
	sam.u.until("the teacher has left", func() bool { return sam.status().Peers == 0 })
	return teacher, sam, code
}

func TestClassNodeMakesNoBlocksAtHome(t *testing.T) {
	teacher, sam, code := firstLesson(t, "")
	expectPause := func(node string) {
		t.Helper()
		for _, line := range []string{"mine generate 1", "mine reorg 1", "rpc getblocktemplate"} {
			sam.refuses(line+" --node "+node, pausedAlone, "`cairn network new practice`")
		}
		expectText(t, sam.do("status --node "+node), pausedAlone)
	}
	expectPause("sam")
	expectText(t, sam.do("mine start"), pausedAlone, "`cairn network new practice`")
	sam.do("node stop")
	message := sam.do("node start --mine --name sam")
	if !strings.Contains(message, pausedAlone) || strings.Contains(message, "left its class") {
		t.Errorf("without --join, the start says: %s", message)
	}
	expectPause("sam")
	own := sam.invite("node restart --invite")
	expectPause("sam")
	for node, flags := range map[string]string{"second": "", "named": "--peer sam", "guest": "--join " + own} {
		expectText(t, sam.do("node start "+node+" --mine "+flags), pausedAlone)
		expectPause(node)
	}
	sam.do("node stop named guest")
	if height := sam.status().Height; height != 5 {
		t.Errorf("the chain has grown to the height %d", height)
	}

	sam.do("network new practice --difficulty 200")
	sam.do("node start --network practice")
	sam.do("mine generate 3 --network practice")

	teacher.do("node start")
	sam.do("node restart --join " + code + " --without mine")
	teacher.awaitBlocks(2) // those of the second node, which reaches the class only through the first
}

// inClass returns a teacher and a student whose nodes run, and share five blocks.
func inClass(t *testing.T) (teacher, sam *desk) {
	desks := newDesks(t, 2)
	teacher, sam = desks[0], desks[1]
	sam.join(teacher.openClass(""), "--name sam")
	teacher.do("mine generate 5")
	sam.awaitChainOf(teacher)
	return teacher, sam
}

func TestSecondNodeInClassIsNotPausedAfterItsStart(t *testing.T) {
	_, sam := inClass(t)
	for _, start := range []string{"node start ben --mine --hashrate 1", "node restart ben", "node restart ben --without mine"} {
		if message := sam.do(start); strings.Contains(message, pausedAlone) {
			t.Errorf("`%s` says: %s", start, message)
		}
		sam.do("mine generate 1 --node ben")
	}
}

// After a race for a block, a student's chain may beat the teacher's until the next block reaches her. Here, she has
// excluded the student's branch, so that this state lasts.
func TestRestartOfConnectedNodeIsNotRefusedDuringAFork(t *testing.T) {
	teacher, sam := inClass(t)
	sam.do("node start ben") // it reaches the class only through the first node
	sam.do("rpc waitforblockheight 5 --node ben")
	teacher.do("rpc invalidateblock " + teacher.do("rpc getblockhash 4"))
	teacher.do("mine generate 1")

	sam.do("node restart ben")
	sam.do("node restart")
	sam.do("node stop")
	sam.refuses("node restart", "undoes its block 4")
	sam.refuses("node restart ben", "undoes its block 4")
}

func TestSecondNodeConnectsToTheFirstWheneverThatStarts(t *testing.T) {
	teacher, sam := inClass(t)
	expectBenFollows := func(after string) {
		t.Helper()
		teacher.do("mine generate 1")
		sam.u.until("ben follows the class after "+after, func() bool {
			return sam.do("rpc getbestblockhash --node ben") == teacher.do("rpc getbestblockhash")
		})
	}
	sam.do("node stop")
	sam.do("node start ben")
	sam.do("node start")
	expectBenFollows("the later start of the first node")

	sam.do("node restart ben")
	teacher.do("peers off") // so that the first node stays without block 1 for a while
	sam.do("node stop")
	sam.do("node reset --yes")
	sam.do("node start")
	sam.u.until("ben has dropped the node without block 1", func() bool { return sam.do("rpc getaddednodeinfo --node ben") == "[]" })
	teacher.do("peers on")
	expectBenFollows("a reset")
}

func TestClassNodeThatCannotRegisterIsRefused(t *testing.T) {
	_, sam, _ := firstLesson(t, "")
	register := sam.u.path(".cairn", "nodes", ".elsewhere")
	sam.u.must(os.MkdirAll(filepath.Dir(register), 0o700))
	sam.u.must(os.WriteFile(register, nil, 0o600)) // unlike a read-only folder, it also stops root
	second := " --data-dir " + sam.u.path("second")
	t.Cleanup(func() { sam.try("node stop" + second) })
	sam.refuses("node start"+second, "take it for a classmate")
	sam.refuses("mine generate 1", pausedAlone)
}

func TestWaitNamesThePauseOfAnExternalMiner(t *testing.T) {
	teacher, sam, _ := firstLesson(t, "")
	teacher.do("node start")
	sam.u.until("the teacher is back", func() bool { return !sam.status().Mining.NoClass })
	sam.do("mine generate 5")
	teacher.do("node stop")
	sam.u.until("the teacher has left", func() bool { return sam.status().Mining.NoClass })
	if message := sam.do("node restart --stratum 3333"); strings.Contains(message, "no block template") {
		t.Errorf("the start shows a log line: %s", message)
	}
	sam.refuses("rpc getblocktemplate", pausedAlone)
	r := sam.try("wait " + sam.do("send "+sam.do("wallet address")+" 1 --quiet") + " --timeout 1ms")
	expectText(t, oneLine(r.Out+r.Err), pausedAlone)
}

func TestExternalMinerLosesItsJobWhenThePauseBegins(t *testing.T) {
	y := newTypist(newSlowUser(t, "starts two nodes"), chain.Dev())
	teacher := &typist{user: newUser(t), env: y.env, port: y.port}
	t.Cleanup(func() { teacher.run("node", "stop", "--all") })
	teacher.enter("cairn node start")
	port := testproc.FreePort(t)
	y.enter("cairn node start sam --join 127.0.0.1:" + y.port + " --stratum " + port)

	rig, err := net.Dial("tcp", "127.0.0.1:"+port)
	y.must(err)
	defer rig.Close()
	y.must(rig.SetDeadline(time.Now().Add(testproc.Patience)))
	fmt.Fprintln(rig, `{"id": 1, "method": "mining.subscribe", "params": []}`)
	fmt.Fprintln(rig, `{"id": 2, "method": "mining.authorize", "params": ["rig", "x"]}`)
	lines := bufio.NewScanner(rig)
	for !strings.Contains(lines.Text(), `"method":"mining.notify"`) {
		if !lines.Scan() {
			t.Fatalf("the miner has got no job: %v", lines.Err())
		}
	}
	teacher.enter("cairn node stop")
	if _, err := io.Copy(io.Discard, rig); err != nil {
		t.Errorf("the miner has kept its job: %v", err)
	}
}

func TestHomeworkStaysApartUntilTheStudentAgrees(t *testing.T) {
	teacher, sam, _ := firstLesson(t, "")
	sam.do("peers off")
	sam.do("mine generate 20")
	sam.refuses("peers on", "the inviter does not answer", "--join CODE")
	sam.crash()
	sam.do("db reindex")
	expectText(t, sam.do("node start"), staysOff, "`cairn peers on")
	expectText(t, sam.do("node restart --without join"), staysOff)

	teacher.Move(100)
	code := teacher.invite("node start")
	stands := teacher.payOneself()
	sam.do("peers add " + teacher.status().Listen[0])
	sam.do("node stop")
	service := sam.u.command(context.Background(), "node", "--join", code, "--network", "class")
	stopService := sam.Launch(service)
	sam.u.until("the service answers", func() bool { return sam.try("rpc getstatus").Code == 0 })
	if sam.status().Active {
		t.Error("the service has switched its network on")
	}
	const loss = "undoes its blocks 6 to 13"
	sam.refuses("peers on", loss)
	sam.do("node stop")
	stopService()

	sam.refuses("node start --all", loss)
	for _, step := range quotedAdvice.FindAllStringSubmatch(sam.refuses("node restart --join "+code, loss, "node reset"), -1) {
		if strings.Contains(step[1], "reset") {
			step[1] += " --yes"
		}
		sam.do(step[1])
	}
	sam.awaitChainOf(teacher)
	teacher.do(stands)
}

// Rosa's node has the teacher's former address, and has not seen this lesson's blocks.
func TestHomeworkIsNotComparedWithAClassmateAtTheInvitersAddress(t *testing.T) {
	desks := newDesks(t, 3)
	teacher, rosa, sam := desks[0], desks[1], desks[2]
	code := teacher.openClass("")
	teacher.do("mine generate 5")
	for name, d := range map[string]*desk{"rosa": rosa, "sam": sam} {
		d.join(code, "--name "+name)
		d.awaitChainOf(teacher)
	}
	sam.do("peers off")
	sam.do("mine generate 20")
	teacher.do("node stop")
	teacher.Move(100)
	rosa.Move(1)
	sam.IP("neighbour flush all")
	sam.refuses("peers on", "the inviter does not answer")
	expectText(t, sam.do("node restart"), staysOff)

	sam.do("node restart --join " + teacher.invite("node start"))
	teacher.awaitChainOf(sam)
	sam.do("node restart --without join")
	sam.do("peers off")
	sam.do("mine generate 1")
	sam.do("peers on") // it has noted the new address
}

func TestHomeworkReturnsToANewInviter(t *testing.T) {
	desks := newDesks(t, 3)
	teacher, server, sam := desks[0], desks[1], desks[2]
	code := teacher.openClass("")
	teacher.do("mine generate 5")
	sam.join(code, "--name sam")
	server.join(code, "--name server")
	server.awaitChainOf(teacher)
	sam.awaitChainOf(teacher)
	code = server.invite("node restart --without join --invite")
	teacher.do("node stop")

	sam.do("node restart --join " + code)
	sam.do("peers off")
	sam.do("mine generate 2")
	sam.do("peers on")
	server.do("rpc waitforblockheight 7")
}

func TestHomeworkReturnsAlthoughASecondNodeHasJoinedAClassmate(t *testing.T) {
	desks := newDesks(t, 3)
	teacher, rosa, sam := desks[0], desks[1], desks[2]
	code := teacher.openClass("")
	teacher.do("mine generate 5")
	sam.join(code, "--name sam")
	rosa.join(code, "--name rosa")
	sam.awaitChainOf(teacher)
	sam.do("node start ben --join " + rosa.invite("node restart --invite"))
	sam.do("node stop ben")

	sam.do("peers off")
	sam.do("mine generate 2")
	sam.do("peers on")
	teacher.do("rpc waitforblockheight 7")
}

func TestHomeworkThatTiesWithTheClassIsAskedAbout(t *testing.T) {
	teacher, sam, _ := firstLesson(t, "")
	sam.do("peers off")
	sam.do("mine generate 1")
	teacher.do("node start")
	teacher.do("mine generate 1")
	sam.refuses("peers on", "as much work", "undoes its block 6")
}

func TestHomeworkReturnsInSilenceIfTheClassLosesNothing(t *testing.T) {
	teacher, sam, _ := firstLesson(t, "")
	sam.do("peers off")
	sam.do("mine generate 2")
	teacher.do("node start")
	stands := teacher.payOneself()
	sam.do("peers on")
	sam.awaitChainOf(teacher)
	teacher.do(stands)

	teacher.do("node stop")
	if message := sam.do("node restart"); strings.Contains(message, staysOff) || !sam.status().Active {
		t.Errorf("the mark has outlasted the return: %s", message)
	}
}

func TestHomeworkStaysApartAfterAStartThatFails(t *testing.T) {
	teacher, sam, code := firstLesson(t, "")
	sam.do("node restart --rpc 4444")
	sam.do("peers off")
	sam.do("mine generate 20")
	teacher.do("node start") // the homework extends her chain, so each start may let it return
	expectApart := func(after string) {
		t.Helper()
		if !chainnote.HasMinedApart(sam.u.path(".cairn", "class")) || sam.status().Active {
			t.Fatalf("after %s, the node has lost its mark, or is online", after)
		}
	}
	sam.refuses("node restart --max-peers 0", "keeps running")
	expectApart("a refused flag")
	sam.refuses("node --join " + code)
	expectApart("a second process")
	sam.do("node stop")
	sam.refuses("node restart --stratum 4444", "did not start")
	if !chainnote.HasMinedApart(sam.u.path(".cairn", "class")) {
		t.Fatal("the node has lost its mark, although a port was in use")
	}

	teacher.payOneself()
	sam.refuses("node start", "undoes its blocks 6 to 13")
}

func TestHomeworkReturnsByForceAlthoughItsMinerRuns(t *testing.T) {
	teacher, sam, _ := firstLesson(t, "")
	sam.do("peers off")
	sam.do("mine generate 5")
	teacher.do("node start")
	teacher.do("mine generate 1")
	sam.do("mine start")
	message := sam.do("node restart --force")
	if strings.Contains(message, staysOff) || !sam.status().Active || chainnote.HasMinedApart(sam.u.path(".cairn", "class")) {
		t.Errorf("the node has not returned: %s", message)
	}
}

// A node without --join may connect to nobody, so its homework would be harmless only until the teacher's next block.
func TestHomeworkOfASecondNodeReturnsOnlyTogetherWithAConnection(t *testing.T) {
	teacher, sam, _ := firstLesson(t, "")
	sam.do("node start second")
	sam.do("rpc waitforblockheight 5 --node second")
	sam.do("peers off --node second")
	sam.do("mine generate 20 --node second")
	sam.do("node stop --all")

	teacher.do("node start")
	expectText(t, sam.do("node start second"), staysOff, "`cairn peers on --node second`")
	sam.do("peers on --node second")
	teacher.do("rpc waitforblockheight 25")
}

func TestHomeworkYieldsToAFinalBlockWithoutAQuestion(t *testing.T) {
	teacher, sam, _ := firstLesson(t, "--validators judge")
	sam.do("peers off")
	sam.do("mine generate 30")
	sam.do("node stop")
	teacher.do("node start")
	stands := teacher.payOneself()
	sam.refuses("node start", "try again once the inviter has a newer final block")

	teacher.do("node start judge")
	teacher.u.until("a block after the fork is final", func() bool {
		final := testproc.Decode[rpc.ConvergenceInfo](t, teacher.do("rpc getconvergence")).FinalHeight
		return final != nil && *final > 5
	})
	sam.do("node start")
	sam.awaitChainOf(teacher)
	teacher.do(stands)
}

func TestTeacherIsNotPausedAfterARehearsal(t *testing.T) {
	teacher := newDesks(t, 1)[0]
	code := teacher.openClass("")
	teacher.do("node start rosa --join " + code)
	teacher.do("mine generate 2 --node rosa")
	teacher.do("node stop --all")

	teacher.do("node start")
	teacher.do("mine generate 1")
	teacher.do("node start second --discover none")
	teacher.do("mine generate 1 --node second")
}

func TestReadmeIsNotPausedAfterAClassOnDev(t *testing.T) {
	desks := newDesks(t, 2)
	teacher, sam := desks[0], desks[1]
	sam.do("node start --name sam --join " + teacher.invite("node start --name teacher --invite"))
	sam.do("mine generate 1")
	teacher.do("node stop")
	sam.do("peers off")
	sam.do("mine generate 1")
	sam.do("node stop --all")

	for _, line := range []string{"node start --mine", "node start ben", "send ben 5 --yes", "watch --until 6", "node stop --all"} {
		if output := sam.do(line); strings.Contains(output, pausedAlone) || strings.Contains(output, staysOff) {
			t.Fatalf("`%s` says: %s", line, output)
		}
	}
}

func TestIdleHomeFetchesNoChainOfAClassOnDev(t *testing.T) {
	desks := newDesks(t, 2)
	teacher, sam := desks[0], desks[1]
	code := teacher.invite("node start --name teacher --invite")
	teacher.do("mine generate 2")
	sam.do("node start")
	sam.do("node start sam --join " + code)
	sam.do("rpc waitforblockheight 2 --node sam")
	ivy := "--data-dir " + sam.u.path("ivy")
	sam.do("node start --join " + code + " " + ivy)
	sam.do("rpc waitforblockheight 2 " + ivy)
	if home := sam.status(); home.Height != 0 || home.Peers != 0 {
		t.Fatalf("home has %d peers and %d blocks of the class, which it could extend alone", home.Peers, home.Height)
	}

	// Home looks for later nodes at intervals, and does dial an inviter in a --data-dir. By then, it has seen sam too.
	sam.do("node restart --without join --invite " + ivy)
	sam.u.until("home dials the inviter", func() bool { return sam.dials("--node home", ivy) })
	if sam.dials("--node home", "--node sam") || sam.dials("--node sam", "--node home") {
		t.Error("home and sam are persistent peers")
	}
}

// dials reports whether a node has another among its persistent peers, connected or not. Flags select both nodes.
func (d *desk) dials(from, to string) bool {
	d.u.Helper()
	id := testproc.Decode[rpc.NetworkInfo](d.u, d.do("rpc getnetworkinfo "+to)).ID
	return strings.Contains(d.do("rpc getaddednodeinfo "+from), id)
}

func TestNodeThatHasLeftItsClassDoesNotFindItAgain(t *testing.T) {
	desks := newDesks(t, 2)
	teacher, sam := desks[0], desks[1]
	code := teacher.invite("node start --name teacher --invite")
	sam.do("node start --join " + code)
	teacher.do("mine generate 1")
	sam.awaitChainOf(teacher)
	sam.do("node restart --without join --invite")
	expectText(t, sam.do("rpc getnodeaddresses 0"), teacher.Address()) // as an inviter, it keeps the class together
	sam.do("node restart --without invite --join " + code)
	teacher.do("node stop")
	sam.do("node stop")

	expectText(t, sam.do("node start --threads 1"), "has left its class")
	sam.do("mine generate 3")
	sam.do("node stop")
	teacher.do("node start")
	teacher.do("mine generate 1")
	sam.do("node start")
	known := sam.do("rpc getnodeaddresses 0") + sam.do("rpc getaddednodeinfo")
	if strings.Contains(known, teacher.Address()) {
		t.Fatalf("sam can dial the teacher: %s", known)
	}
	if listen := sam.status().Listen; strings.Contains(strings.Join(listen, " "), sam.Address()) {
		t.Fatalf("the teacher can dial sam at %s", listen)
	}
	if height := teacher.status().Height; height != 2 {
		t.Fatalf("the teacher has followed the homework to the height %d", height)
	}
	sam.refuses("node restart --join "+code, "undoes its block 2")
}

func TestNewNetworkWithTheNameOfADeletedClassIsNotPaused(t *testing.T) {
	_, sam, _ := firstLesson(t, "")
	note := sam.u.path(".cairn", "networks", "class.inviter")
	noted, err := os.ReadFile(note)
	sam.u.must(err)
	sam.do("node stop --all")
	sam.do("network rm class --yes")
	if _, err := os.Stat(note); err == nil {
		t.Error("the note has outlasted its network")
	}

	sam.u.must(os.WriteFile(note, noted, 0o600)) // as if she had deleted the other files by hand
	sam.openClass("")
	sam.do("mine generate 1")
}

func TestStudentsMineOnWhileTheTeacherIsAway(t *testing.T) {
	t.Parallel()
	const mining = " --mine --threads 1 --hashrate 100"
	const blocksInAMinute = 25
	for name, leave := range map[string]func(teacher *desk) (comeBack func()){
		"crash": func(teacher *desk) func() {
			repair := teacher.Unplug() // so that her system closes no connection
			teacher.crash()
			return func() {
				repair()
				teacher.do("node start")
			}
		},
		"lost Wi-Fi": func(teacher *desk) func() { return teacher.Unplug() },
	} {
		t.Run(name, func(t *testing.T) {
			desks := newDesks(t, 3)
			teacher, students := desks[0], desks[1:]
			code := teacher.openClass("")
			teacher.do("node restart" + mining)
			for i, d := range students {
				if message := d.join(code, "--name student"+strconv.Itoa(i)+mining); strings.Contains(message, "warning") {
					t.Errorf("a normal start has warned: %s", message)
				}
			}
			awaitPeers := func(n int) {
				for _, d := range students {
					d.u.until("a student has "+strconv.Itoa(n)+" peers", func() bool { return d.status().Peers == n })
				}
			}
			awaitPeers(2)
			comeBack := leave(teacher)
			awaitPeers(1)
			students[0].awaitBlocks(blocksInAMinute)
			comeBack()
			teacher.do("wait " + teacher.do("send "+students[0].do("wallet address")+" 1 --quiet") + " --confirmations 2 --nodes 3")
		})
	}
}
