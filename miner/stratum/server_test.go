package stratum

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/miner/pause"
	"cairn/test/testenv"
)

// A miner logs in with an address, finds a block that contains a payment, and continues
// on top of that block.
func TestLoggedInMinerFindsBlockAndBuildsOnIt(t *testing.T) {
	w := newFakeNode()
	p := w.ledger.Params
	busy(w)
	s := open(t, w)
	me := chaintest.Address(4)
	name := p.FormatAddress(me) + ".rig1"
	c := dial(t, s).login(name)
	if got := c.next(); got.Method != "mining.set_difficulty" {
		t.Fatalf("before the first job comes %s", got.line)
	} else if got.Params[0] != easiest.Difficulty() {
		t.Errorf("difficulty %v", got.Params[0])
	}
	for i := range 3 {
		n := c.want("mining.notify")
		if n.Params[8] != true {
			t.Errorf("job %d of a new tip is not clean", i)
		}
		c.mustShare(name, n.Params, fmt.Sprintf("%08x", i))
	}
	c.want("mining.notify") // for the tip that the third block made
	blocks := w.found()
	if len(blocks) != 3 || len(blocks[0].Txs) != 1 {
		t.Fatalf("%d blocks were found", len(blocks))
	}
	for _, b := range blocks {
		if b.Coinbase.Outputs[0].To != me {
			t.Error("the block pays another")
		}
	}
	got := workersOf(s, func(list []Worker) bool { return list[0].Blocks == 3 })
	if len(got) != 1 || got[0].Accepted != 3 || got[0].Blocks != 3 || got[0].Name != name || got[0].Connections != 1 ||
		got[0].HashRate <= 0 || got[0].Last.IsZero() || got[0].Difficulty != easiest.Difficulty() {
		t.Errorf("status %+v", got)
	}
	_ = c.conn.Close()
	workersOf(s, func(list []Worker) bool { return list[0].Connections == 0 })
}

func TestConnectedMinerFollowsNodesAddressUnlessItNamesOne(t *testing.T) {
	wallet := chaintest.Address(3)
	for name, want := range map[string]chain.Address{"rig": wallet, chaintest.Easy().FormatAddress(node): node} {
		var own atomic.Pointer[chain.Address]
		own.Store(&node)
		w := newFakeNode()
		s := open(t, w, func(s *Server) { s.cfg.Pay = func() (chain.Address, error) { return *own.Load(), nil } })
		c := dial(t, s).login(name)
		c.want("mining.notify")
		own.Store(&wallet)
		w.rival()
		c.mustShare(name, c.want("mining.notify").Params, "00000000")
		worker := workersOf(s, func(list []Worker) bool { return list[0].Blocks == 1 })[0]
		if got := w.found()[0].Coinbase.Outputs[0].To; got != want || worker.Pay != want {
			t.Errorf("%s pays %x, and its status says %x; want %x", name, got, worker.Pay, want)
		}
	}
}

// A miner loses no blocks on a chain whose difficulty has fallen below vardiff's first
// level, although it submits only hashes that meet the share target.
func TestNoBlockIsLostWhenChainDifficultyIsVeryLow(t *testing.T) {
	w := minedSlowly()
	s := open(t, w, func(s *Server) { s.rules = newShareRules(w.ledger.Params) })
	c := dial(t, s).login("rig")
	var difficulty float64
	const blocks = 5
	for i := range blocks {
		n := c.want("mining.notify").Params
		for _, h := range c.aside {
			if h.Method == "mining.set_difficulty" {
				difficulty = h.Params[0].(float64)
			}
		}
		bits, _ := readWord(n[6].(string))
		target, _ := chain.Bits(bits).Target()
		header := assemble(t, n, c.extra1, make([]byte, 4))
		nonce := uint32(0)
		for !target.Met(chain.Hash(sha256d(header))) {
			nonce++
			binary.LittleEndian.PutUint32(header[76:], nonce)
		}
		if !meets(sha256d(header), difficulty) {
			t.Fatalf("block %d: a miner would not submit it at difficulty %v", i, difficulty)
		}
		if ok, why := c.submit("rig", n, "00000000", fmt.Sprintf("%08x", nonce)); ok != "true" {
			t.Fatalf("block %d is refused: %s", i, why)
		}
	}
	workersOf(s, func(list []Worker) bool { return list[0].Blocks == blocks })
}

// Each rejection has the code and text that miners recognise. Time is virtual, because the
// duplicate must arrive within the grace period.
func TestRejectionsUseStandardStratumErrorCodes(t *testing.T) { synctest.Test(t, checkRejections) }

func checkRejections(t *testing.T) {
	w, p := newFakeNode(), newPipes(t)
	s := openOn(t, w, p)
	early := talk(t, p.dial())
	const submit = `{"id":9,"method":"mining.submit","params":["rig","1","00000000","00000000","00000000"]}`
	if _, why := early.ask(submit); why != `[25,"Not subscribed",null]` {
		t.Errorf("before subscribing: %s", why)
	}
	c := talk(t, p.dial()).login("rig")
	n := c.want("mining.notify").Params
	good, bad := c.dig(n, "00000000", true), c.dig(n, "00000000", false)
	share := func(name, job, extra2, time, nonce string, more ...string) string {
		params := append([]string{name, job, extra2, time, nonce}, more...)
		_, why := c.ask(`{"id":4,"method":"mining.submit","params":["%s"]}`, strings.Join(params, `","`))
		return why
	}
	job, now := n[0].(string), n[7].(string)
	for _, x := range []struct{ what, got, want string }{
		{"another's name", share("rog", job, "00000000", now, good), `[24,"Unauthorized worker",null]`},
		{"a job of nobody", share("rig", "ffffffff", "00000000", now, good), `[21,"Job not found",null]`},
		{"above the target", share("rig", job, "00000000", now, bad), `[23,"Low difficulty share",null]`},
		{"a short extra nonce", share("rig", job, "0000", now, good), `[20,"Invalid extranonce2: send 4 bytes in hex",null]`},
		{"no hex", share("rig", job, "0000000x", now, good), `[20,"Invalid extranonce2: send 4 bytes in hex",null]`},
		{"a long nonce", share("rig", job, "00000000", now, good+"00"), `[20,"Invalid ntime or nonce: send 8 hex digits each",null]`},
		{"too early", share("rig", job, "00000000", "00000001", good), `[20,"Ntime out of range",null]`},
		{"too late", share("rig", job, "00000000", "ffffffff", good), `[20,"Ntime out of range",null]`},
		{
			"a rolled version", share("rig", job, "00000000", now, good, "00002000"),
			`[20,"Invalid version bits: the negotiated mask is 00000000",null]`,
		},
	} {
		if x.got != x.want {
			t.Errorf("%s is refused with %s, want %s", x.what, x.got, x.want)
		}
	}
	if why := share("rig", job, "00000000", now, good); why != "null" {
		t.Fatalf("the good share: %s", why)
	}
	c.want("mining.notify")
	if why := share("rig", job, "00000000", now, good); why != `[22,"Duplicate share",null]` {
		t.Errorf("the same right behind the block that it made: %s", why)
	}
	if why := share("rig", job, "00000000", now, bad); why != `[21,"Job not found",null]` {
		t.Errorf("a bad one then: %s", why)
	}
	w.rival()
	c.want("mining.notify")
	if why := share("rig", job, "00000000", now, good); why != `[21,"Job not found",null]` {
		t.Errorf("the same after another's block: %s", why)
	}
	c.send(`{"id":5,"method":"mining.get_transactions","params":[]}`)
	if h := c.want(""); string(h.Error) != `[20,"Unknown method",null]` || string(h.ID) != "5" {
		t.Errorf("an unknown method: %s", h.line)
	}
	got := s.Status().Workers[0]
	if got.Accepted != 1 || got.Stale != 3 || got.Duplicate != 1 || got.Low != 1 || got.Invalid != 6 {
		t.Errorf("counted: %+v", got)
	}
}

// A duplicate share is distinguished from a stale one while its job is still valid.
func TestDuplicateShareIsDistinguishedFromStaleShare(t *testing.T) {
	w := newFakeNode()
	s, c, n := firstJob(t, w)
	j := mainJob(t, s, n[0].(string))
	j.work.target, _ = chain.Bits(0x03000001).Target() // so that no share is a block
	nonce := c.mustShare("rig", n, "00000000")
	if _, why := c.submit("rig", n, "00000000", nonce); why != `[22,"Duplicate share",null]` {
		t.Errorf("a share sent twice: %s", why)
	}
	if got := s.Status().Workers[0]; got.Duplicate != 1 || got.Blocks != 0 {
		t.Errorf("counted: %+v", got)
	}
	w.rival()
	fresh := c.want("mining.notify").Params
	if fresh[1] == n[1] || fresh[8] != true {
		t.Errorf("after another's block the job is %v", fresh)
	}
	if _, why := c.submit("rig", n, "00000000", nonce); why != `[21,"Job not found",null]` {
		t.Errorf("a share of the old tip: %s", why)
	}
}

// mainJob returns the job with the given id of the only session.
func mainJob(t testing.TB, s *Server, id string) *job {
	s.mu.Lock()
	defer s.mu.Unlock()
	for c := range s.open {
		c.mu.Lock()
		defer c.mu.Unlock()
		if j, _ := c.findJob(id, time.Now()); j != nil {
			own := *j.work
			j.work = &own
			return j
		}
	}
	t.Fatal("no such job")
	return nil
}

// Jobs on the same tip stay valid until maxJobs newer ones replace them, and only in
// their own session.
func TestJobsStayValidInOwnSessionUntilDisplaced(t *testing.T) {
	s := open(t, newFakeNode())
	c, other := dial(t, s).login("rig"), dial(t, s).login("rig")
	jobs := []string{c.want("mining.notify").Params[0].(string)}
	theirs := other.want("mining.notify").Params[0].(string)
	for i := range maxJobs {
		w, err := newWork(uint64(1000+i), s.work.Load().block, make(chan struct{}))
		if err != nil {
			t.Fatal(err)
		}
		s.broadcastWork(w)
		n := c.want("mining.notify").Params
		if n[8] != false {
			t.Error("a job of the same tip is clean")
		}
		jobs = append(jobs, n[0].(string))
	}
	for i, id := range jobs {
		_, why := c.submit("rig", []any{id, 0, 0, 0, 0, 0, 0, "00000000"}, "00000000", "00000000")
		if known := strings.Contains(why, "Ntime"); known != (i > 0) {
			t.Errorf("job %d of %d: %s", i, len(jobs), why)
		}
	}
	if _, why := c.submit("rig", []any{theirs, 0, 0, 0, 0, 0, 0, "00000000"}, "00000000", "00000000"); why != `[21,"Job not found",null]` {
		t.Errorf("another session's job: %s", why)
	}
	slices.Sort(jobs)
	if len(slices.Compact(append(jobs, theirs))) != maxJobs+2 {
		t.Error("a job id was given twice")
	}
}

// Version bits within the negotiated mask may be rolled.
func TestVersionRollingIsAllowedWithinNegotiatedMask(t *testing.T) {
	w := newFakeNode()
	s := open(t, w)
	c := dial(t, s)
	got, _ := c.ask(`{"id":1,"method":"mining.configure","params":[["version-rolling","minimum-difficulty",` +
		`"subscribe-extranonce"],{"version-rolling.mask":"ffffffff","version-rolling.min-bit-count":2}]}`)
	if want := `{"minimum-difficulty":false,"subscribe-extranonce":true,"version-rolling":true,` +
		`"version-rolling.mask":"1fffe000"}`; got != want {
		t.Errorf("configure: %s", got)
	}
	if got, _ := c.ask(`{"id":1,"method":"mining.configure","params":[["version-rolling"],` +
		`{"version-rolling.mask":"00006000"}]}`); got != `{"version-rolling":true,"version-rolling.mask":"00006000"}` {
		t.Errorf("a smaller mask: %s", got)
	}
	if _, why := c.ask(`{"id":1,"method":"mining.configure","params":[7]}`); why != `[20,"Invalid parameters",null]` {
		t.Errorf("nonsense: %s", why)
	}
	c.login("rig")
	n := c.want("mining.notify").Params
	n[5] = "00002001"
	nonce := c.dig(n, "00000000", true)
	if ok, why := c.ask(`{"id":4,"method":"mining.submit","params":["rig","%s","00000000","%s","%s","00002000"]}`,
		n[0], n[7], nonce); ok != "true" {
		t.Fatalf("a rolled share: %s", why)
	}
	c.want("mining.notify")
	if b := w.found(); len(b) != 1 || b[0].Header.Version != 0x2001 {
		t.Errorf("found %+v", b)
	}
}

func TestLoginValidatesWorkerNameAndPayoutAddress(t *testing.T) {
	w := newFakeNode()
	p := w.ledger.Params
	s := open(t, w)
	mine := p.FormatAddress(chaintest.Address(1))
	c := dial(t, s)
	login := func(name string) string {
		_, why := c.ask(`{"id":2,"method":"mining.authorize","params":["%s"]}`, name)
		return why
	}
	if why := login(mine + ".a"); why != "null" {
		t.Fatal(why)
	}
	for name, want := range map[string]string{
		mine + ".b": "null",
		mine + ".a": "null",
		"rig": `[24,"Unauthorized worker: one connection pays one address: ` +
			`open another for this one",null]`,
		chain.Main().FormatAddress(node):             `another network`,
		mine[:len(mine)-1] + "q":                     `checksum`,
		"17oSLSkiGoAaSGPEMY8daca3hZnY8i9Q4R":         `address of Bitcoin`,
		"38VTFzF9phUxXS5fUdoE1Evyr65FiFBhZK.rig":     `address of Bitcoin`,
		"bc1qf2vsn223d5p06nrjnfzeygucldqu8xxz66rsv7": `address of Bitcoin`,
		"ECRN1short":                      `checksum`,
		"rig." + mine:                     `write the address first, and put a dot before the machine's name`,
		"rig." + mine[:len(mine)-1] + "q": `checksum`,
		"rig.bc1qf2vsn223d5p06nrjnfzeygucldqu8xxz66rsv7": `address of Bitcoin`,
		mine + "/rig":            `put a dot before the machine's name`,
		mine + ":rig":            `put a dot before the machine's name`,
		mine + "_rig":            `put a dot before the machine's name`,
		mine + "+rig":            `put a dot before the machine's name`,
		" " + mine + " ":         "null",
		mine + " .c ":            "null",
		strings.Repeat("x.", 65): `128 printable`,
		`rig\u001b[2J`:           `128 printable`,
	} {
		if why := login(name); why != want &&
			(want[0] == '[' || want == "null" || !strings.Contains(why, want) || !strings.HasPrefix(why, "[24,")) {
			t.Errorf("login of %s: %s, want %s", name, why, want)
		}
	}
	for i := range maxLogins - 4 {
		if why := login(fmt.Sprint(mine, ".", i)); why != "null" {
			t.Fatal(why)
		}
	}
	if why := login(mine + ".more"); !strings.Contains(why, "too many names") {
		t.Errorf("the name too many: %s", why)
	}
	other := dial(t, s) // a container's id is not an address
	if _, why := other.ask(`{"id":2,"method":"mining.authorize","params":["rig.%s"]}`, strings.Repeat("9f8", 21)); why != "null" {
		t.Errorf("a machine with a long name: %s", why)
	}
	s.cfg.Pay = nil
	if why := login("plain"); !strings.Contains(why, "log in with the address") {
		t.Errorf("a worker of a node without address: %s", why)
	}
}

// Blank lines are skipped. An unparsable line gets an error response after all earlier
// responses, and ends the connection.
func TestMalformedLineGetsErrorAndClosesConnection(t *testing.T) {
	s := open(t, newFakeNode())
	for bad, id := range map[string]string{
		`{"id":7,"method":"login","params":{"login":"rig"}}`: "7",
		"GET / HTTP/1.1": "null",
		`{"id":8,"method":"` + strings.Repeat("x", maxLine) + `"}`: "null",
	} {
		c := dial(t, s)
		c.send("\n\r\n"+`{"id":1,"method":"mining.subscribe","params":[]}`+"\n\n%s", bad)
		if h := c.next(); string(h.ID) != "1" {
			t.Errorf("the first answer is %s", h.line)
		}
		if h := c.next(); string(h.ID) != id || !strings.HasPrefix(string(h.Error), `[20,"Unreadable message`) {
			t.Errorf("%.40s is answered with %s", bad, h.line)
		}
		c.hungUp()
	}
}

// The number of remembered workers is bounded, and connected ones are never evicted.
func TestNumberOfRememberedWorkersIsBounded(t *testing.T) {
	s := newServer(Config{Params: chaintest.Easy(), Chain: newFakeNode()}, nil)
	at := &s.workers
	_ = at.login("stays", node, start)
	for i := range 3 * maxWorkers {
		name := fmt.Sprint(i)
		if !at.login(name, node, start) {
			t.Fatalf("no room for worker %d", i)
		}
		at.countRefused(name, start, lowDifficulty)
		at.updateStats(name, start, func(r *workerRecord) { r.Blocks++ })
		at.logout(name, start)
	}
	list, total := at.list(start)
	if total != (Worker{Low: 3 * maxWorkers, Blocks: 3 * maxWorkers}) {
		t.Errorf("the total lacks the evicted workers: %+v", total)
	}
	if len(list) != maxWorkers || list[len(list)-1].Name != "stays" {
		t.Errorf("%d workers are known", len(list))
	}
	for i := range maxWorkers {
		at.login(fmt.Sprint("new", i), node, start)
	}
	if at.login("one more", node, start) {
		t.Error("there is room beside workers who are all here")
	}
}

// When a miner sends too many shares, its difficulty rises with a new job.
func TestDifficultyRisesWithShareRate(t *testing.T) {
	w := newFakeNode()
	s := open(t, w, func(s *Server) { s.rules = shareRules{every: 5, onDemand: true} })
	c := dial(t, s).login("rig")
	if got := c.want("mining.set_difficulty").Params[0]; got != (first-1).Difficulty() && got != first.Difficulty() {
		t.Errorf("starts at %v", got)
	}
	c.want("mining.notify")
	for sess := range s.open {
		sess.mu.Lock()
		j := sess.jobs[0]
		for range fewShares {
			sess.vardiff.countShare(20)
		}
		sess.mu.Unlock()
		sess.adjustDifficulty(j, sess.opened.Add(1))
	}
	d := c.next()
	n := c.next()
	if d.Method != "mining.set_difficulty" || n.Method != "mining.notify" || n.Params[8] != false {
		t.Errorf("%s, then %s", d.line, n.line)
	}
	if got := d.Params[0].(float64); got <= first.Difficulty() {
		t.Errorf("difficulty %v", got)
	}
	c.send(`{"id":1,"method":"mining.subscribe"}`) // miners reset their difficulty to 1 with this
	if again := c.want("mining.set_difficulty"); again.Params[0] != d.Params[0] {
		t.Errorf("after subscribing again: %s", again.line)
	}
}

// A session that logged in before the first template gets its first job when there is
// one.
func TestEarlyLoginGetsJobOnceFirstTemplateArrives(t *testing.T) {
	w := newFakeNode()
	w.broken = errors.New("the clock is wrong")
	s := open(t, w)
	c := dial(t, s).login("rig")
	w.mu.Lock()
	w.broken = nil
	w.move()
	w.mu.Unlock()
	c.want("mining.notify")
	if got := s.Status(); got.Connections != 1 || len(got.Workers) != 1 {
		t.Errorf("status %+v", got)
	}
}

// A block that the node rejects counts as lost, and its share as accepted.
func TestBlockRejectedByNodeIsCountedAsLost(t *testing.T) {
	w := newFakeNode()
	s, c, n := firstJob(t, w)
	w.mu.Lock()
	w.ledger.Add(chaintest.Plan{Name: "silent"}) // a tip without a notification
	w.mu.Unlock()
	c.mustShare("rig", n, "00000000")
	got := workersOf(s, func(list []Worker) bool { return list[0].Lost == 1 })
	if got[0].Blocks != 0 || got[0].Accepted != 1 {
		t.Errorf("counted: %+v", got)
	}
}

func TestListenAddressIsValidatedAndDefaultsToLoopback(t *testing.T) {
	for listen, want := range map[string]string{
		"127.0.0.1:1": "127.0.0.1:1", ":7": "127.0.0.1:7", "7": "127.0.0.1:7", "0.0.0.0:7": "0.0.0.0:7",
		"[::]:7": "[::]:7", "x": "", "70000": "", "a:b:c": "",
	} {
		got, err := local(listen)
		if got != want || (err == nil) != (want != "") {
			t.Errorf("%q listens on %q, %v", listen, got, err)
		}
	}
	if _, err := Start(Config{}); err == nil {
		t.Error("a server without a chain starts")
	}
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	w := newFakeNode()
	if _, err := Start(Config{Params: w.ledger.Params, Chain: w, Listen: taken.Addr().String()}); err == nil ||
		!strings.Contains(err.Error(), "listen for miners on "+taken.Addr().String()) {
		t.Errorf("on a port in use: %v", err)
	}
	s, err := Start(Config{Params: w.ledger.Params, Chain: w, Listen: ":0"})
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(s.Addr(), "127.0.0.1:") {
		t.Errorf("listens on %s", s.Addr())
	}
	if err := errors.Join(s.Close(), nil); err != nil {
		t.Error(err)
	}
}

// Of two hundred connections, half misbehave in every known way. The others continue to
// find blocks, and the server's state stays bounded.
func TestServerSurvivesMisbehavingClients(t *testing.T) {
	testenv.SkipIfShort(t)
	w := newFakeNode()
	s := open(t, w)
	const each, goal = 100, 40
	hostile := []string{
		"", strings.Repeat("x", maxLine+1), "\x00\xff{]}\n", `{"id":1,"method":"mining.subscribe"}` + "\n{\"id\":",
		"{}\n", "[]\n", "GET / HTTP/1.1\r\n\r\n",
		`{"id":1,"method":"mining.subscribe","params":{"a":1}}` + "\n",
		strings.Repeat(`{"id":1,"method":"mining.submit","params":["rig","1","00000000","00000000","00000000"]}`+"\n", 500),
		strings.Repeat(`{"id":1,"method":"mining.subscribe"}`+"\n"+`{"id":2,"method":"mining.authorize","params":["rig"]}`+"\n", 200),
	}
	for i := range each {
		conn, err := net.Dial("tcp", s.Addr())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close() // it never reads, and stays connected until the server hangs up
		if _, err := conn.Write([]byte(hostile[i%len(hostile)])); err != nil {
			t.Logf("hostile connection %d: %v", i, err) // the server has hung up already
		}
	}
	var crew sync.WaitGroup
	for i := range each {
		c := dial(t, s)
		crew.Go(func() {
			name := fmt.Sprint("good", i)
			c.login(name)
			for k := 0; len(w.found()) < goal; k++ {
				n := c.want("mining.notify").Params
				extra2 := fmt.Sprintf("%08x", k)
				_, _ = c.submit(name, n, extra2, c.dig(n, extra2, true))
			}
			_ = c.conn.Close()
		})
	}
	crew.Wait()
	if n := len(w.found()); n < goal {
		t.Errorf("%d blocks", n)
	}
	if got := s.Status(); got.Connections > 2*each {
		t.Errorf("%d connections are open", got.Connections)
	}
}

// Connections beyond the limit are closed immediately. A closed connection makes room for
// a new one.
func TestConnectionsBeyondLimitAreClosed(t *testing.T) {
	s := open(t, newFakeNode(), func(s *Server) { s.cfg.MaxConns = 1 })
	c := dial(t, s).login("rig")
	full := dial(t, s)
	full.hungUp()
	_ = c.conn.Close()
	workersOf(s, func(list []Worker) bool { return list[0].Connections == 0 })
	dial(t, s).login("rig")
}

func TestWorkerIsDisconnectedOnceTheNodeHasNoAddress(t *testing.T) {
	var isGone atomic.Bool
	w := newFakeNode()
	pay := func() (chain.Address, error) {
		if isGone.Load() {
			return chain.Address{}, errPaused
		}
		return node, nil
	}
	s := open(t, w, func(s *Server) { s.cfg.Pay = pay })
	rig, guest := dial(t, s).login("rig"), dial(t, s).login(w.ledger.Params.FormatAddress(chaintest.Address(1)))
	rig.want("mining.notify")
	guest.want("mining.notify")
	isGone.Store(true)
	w.rival()
	guest.want("mining.notify")
	if rig.lines.Scan() {
		t.Errorf("the worker still mines for the old address: %s", rig.lines.Text())
	}
	rig = dial(t, s)
	if _, why := rig.ask(`{"id": 2, "method": "mining.authorize", "params": ["rig"]}`); !strings.Contains(why, errPaused.Text) {
		t.Errorf("its next login gets %s", why)
	}
	if len(rig.aside) != 1 || rig.aside[0].Method != "client.show_message" || !strings.Contains(rig.aside[0].line, errPaused.Text) {
		t.Errorf("before the refusal, it gets %+v", rig.aside)
	}
}

var errPaused = &pause.Error{Text: "mining is paused until ben has a wallet"}

func TestPauseTakesTheJobsBack(t *testing.T) {
	w := newFakeNode()
	s, rig, _ := firstJob(t, w)
	setError := func(err error) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.broken = err
		s.Renew()
	}
	setError(errPaused)
	if rig.lines.Scan() || rig.lines.Err() != nil {
		t.Fatalf("the miner is not disconnected: %q, %v", rig.lines.Text(), rig.lines.Err())
	}
	rig = dial(t, s).login("rig")
	rig.ask(`{"id": 3, "method": "mining.extranonce.subscribe", "params": []}`)
	if len(rig.aside) > 0 {
		t.Errorf("during the pause, the miner gets %s", rig.aside[0].line)
	}
	setError(nil)
	rig.want("mining.notify")
}
