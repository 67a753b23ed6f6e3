package stratum

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"cairn/chain"
)

const (
	loginTime = 30 * time.Second // time limit from connecting to the first login
	idleTime  = 10 * time.Minute // time limit between two lines from a miner
	writeTime = 10 * time.Second // time limit for sending one line
	grace     = time.Second      // how long shares of earlier jobs are accepted after the miner itself has found a block
	maxQueue  = 64               // maximum number of lines that wait to be sent
	maxJobs   = 8                // number of jobs on the current tip that stay valid; older ones expire
	maxOwn    = 64               // maximum number of found blocks that a session remembers per tip
	maxSeen   = 4096             // maximum number of accepted shares per job; with vardiff, honest miners send far fewer
	maxLogins = 16               // maximum number of login names per connection
	perSecond = 100              // maximum number of lines per second from a miner
	burst     = 1000             // number of lines that a miner may send at once before the rate limit delays them
)

// session is a connection from a miner.
type session struct {
	s       *Server
	conn    net.Conn
	extra1  [sizeOfExtra1]byte
	out     chan []byte   // lines to send; a nil line closes the connection
	written chan struct{} // receives a signal after each line that was sent
	opened  time.Time
	once    sync.Once
	closed  chan struct{} // closed when the session ends

	mu          sync.Mutex // guards the fields below; also held while work is sent, so that the lines stay in order
	subscribed  bool
	names       map[string]bool // login names that have been accepted
	pay         chain.Address   // payout address for the session's jobs
	mask        uint32          // version bits that the miner may change
	vardiff     vardiff
	lastLevel   *Level       // level in the last set_difficulty message; nil if none was sent since the miner subscribed
	jobs        []*job       // valid jobs on the current tip, newest last
	foundBlocks []chain.Hash // ids of the blocks that the session has found on the current tip
	graceJobs   []*job       // jobs on the previous tip, if the session found the current tip
	graceUntil  time.Time    // when shares of graceJobs become stale
}

func newSession(s *Server, conn net.Conn, extra1 [sizeOfExtra1]byte) *session {
	now := time.Now()
	return &session{
		s: s, conn: conn, extra1: extra1, opened: now, closed: make(chan struct{}),
		out: make(chan []byte, maxQueue), written: make(chan struct{}, 1),
		names: map[string]bool{}, vardiff: newVardiff(s.rules.every, s.rules.initialLevel(), now),
	}
}

// close closes the connection, which ends both goroutines of the session.
func (c *session) close() {
	c.once.Do(func() {
		close(c.closed)
		_ = c.conn.Close()
	})
}

// readLoop handles the miner's messages until the connection is closed.
func (c *session) readLoop() {
	defer c.logout()
	limit := rate.NewLimiter(perSecond, burst)
	lines := bufio.NewReaderSize(c.conn, maxLine)
	for {
		_ = c.conn.SetReadDeadline(c.deadline())
		line, err := lines.ReadSlice('\n') // a line that exceeds maxLine arrives in parts, which decode rejects
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) || limit.Wait(c.s.life) != nil || !c.waitForQueueSpace() {
			return
		}
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		m, err := decode(line)
		if err != nil {
			c.s.log.Debug("a miner sent an unreadable line", "from", c.conn.RemoteAddr(), "err", err)
			c.replyAndClose(reply{ID: m.ID, Error: unreadable})
			return
		}
		c.handle(m)
	}
}

// replyAndClose sends the queued lines and a last reply, and then closes the connection.
func (c *session) replyAndClose(last reply) {
	c.queueMessage(last)
	select {
	case c.out <- nil:
		<-c.closed
	case <-c.closed:
	}
}

// waitForQueueSpace waits while more than half of the queue of outgoing lines is full. This slows down miners that send
// faster than they read. It returns false if the session has been closed.
func (c *session) waitForQueueSpace() bool {
	for len(c.out) > maxQueue/2 {
		select {
		case <-c.written:
		case <-c.closed:
			return false
		}
	}
	return true
}

// logout closes the session and logs its workers out.
func (c *session) logout() {
	c.close()
	c.s.removeSession(c)
	c.mu.Lock()
	defer c.mu.Unlock()
	for name := range c.names {
		c.s.workers.logout(name, time.Now())
	}
}

func (c *session) deadline() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ready() {
		return time.Now().Add(idleTime)
	}
	return c.opened.Add(loginTime)
}

// writeLoop sends the queued lines. It closes the connection after a nil line, or if a line cannot be sent within
// writeTime.
func (c *session) writeLoop() {
	defer c.close()
	for {
		select {
		case <-c.closed:
			return
		case line := <-c.out:
			if line == nil {
				return
			}
			_ = c.conn.SetWriteDeadline(time.Now().Add(writeTime))
			if _, err := c.conn.Write(line); err != nil {
				return
			}
			select {
			case c.written <- struct{}{}:
			default:
			}
		}
	}
}

// queueMessage queues a message. It never blocks: if the queue is full, it closes the connection.
func (c *session) queueMessage(v any) {
	select {
	case c.out <- encode(v):
	default:
		c.s.log.Debug("a miner reads too slowly", "from", c.conn.RemoteAddr())
		c.close()
	}
}

// handle executes one request and sends the response.
func (c *session) handle(m message) {
	switch m.Method {
	case "mining.subscribe":
		c.subscribe(m)
	case "mining.authorize":
		c.authorize(m)
	case "mining.submit":
		c.handleSubmit(m)
	case "mining.configure":
		c.negotiateExtensions(m)
	case "mining.extranonce.subscribe": // accept the request, although extranonce1 never changes
		c.queueMessage(reply{ID: m.ID, Result: true})
	case "": // a response; ignore it, because the server sends no requests
	default:
		c.queueMessage(reply{ID: m.ID, Error: otherError("Unknown method")})
	}
}

// subscribe responds with the session's extranonce1. Miners reset their difficulty to 1 when they subscribe, so the
// next job is sent after another set_difficulty.
func (c *session) subscribe(m message) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.subscribed, c.lastLevel = true, nil
	name := hex.EncodeToString(c.extra1[:])
	c.queueMessage(reply{ID: m.ID, Result: []any{
		[][]string{{"mining.set_difficulty", name}, {"mining.notify", name}}, name, sizeOfExtra2,
	}})
	c.sendFirstJobIfReady()
}

// authorize logs a worker in. It ignores the password.
func (c *session) authorize(m message) {
	name := m.loginName()
	pay, why := c.s.payoutAddress(name)
	c.mu.Lock()
	defer c.mu.Unlock()
	if why == nil {
		why = c.addLoginName(name, pay)
	}
	if why != nil {
		c.queueMessage(reply{ID: m.ID, Error: why})
		return
	}
	c.queueMessage(reply{ID: m.ID, Result: true})
	if len(c.jobs) == 0 {
		c.sendFirstJobIfReady()
	}
}

// addLoginName adds a login name to the session. All names of a session must have the same payout address, because they
// share its jobs. The caller must hold c.mu.
func (c *session) addLoginName(name string, pay chain.Address) *protocolError {
	switch {
	case c.names[name]:
		return nil
	case len(c.names) >= maxLogins:
		return loginRefused("too many names on one connection")
	case len(c.names) > 0 && pay != c.pay:
		return loginRefused("one connection pays one address: open another for this one")
	case !c.s.workers.login(name, pay, time.Now()):
		return loginRefused("too many workers")
	}
	c.names[name], c.pay = true, pay
	return nil
}

// followPayee switches to the node's new address, unless a login name is an address. The caller must hold c.mu.
func (c *session) followPayee() {
	pay := c.pay
	for name := range c.names {
		var refused *protocolError
		if pay, refused = c.s.payoutAddress(name); refused != nil || pay == c.pay {
			return
		}
	}
	c.pay = pay
	c.s.workers.setPay(c.names, pay)
}

// ready reports whether the miner is subscribed and logged in. The caller must hold c.mu.
func (c *session) ready() bool { return c.subscribed && len(c.names) > 0 }

// sendFirstJobIfReady sends the first job, if the session is ready. The caller must hold c.mu.
func (c *session) sendFirstJobIfReady() {
	if w := c.s.work.Load(); w != nil && c.ready() {
		c.jobs = nil
		c.sendJob(w)
	}
}

// negotiateExtensions negotiates protocol extensions, as defined in BIP310.
func (c *session) negotiateExtensions(m message) {
	var names []string
	var options struct {
		Mask string `json:"version-rolling.mask"`
	}
	if len(m.Params) > 0 && json.Unmarshal(m.Params[0], &names) != nil ||
		len(m.Params) > 1 && json.Unmarshal(m.Params[1], &options) != nil {
		c.queueMessage(reply{ID: m.ID, Error: otherError("Invalid parameters")})
		return
	}
	result := map[string]any{}
	for _, name := range names {
		if name != "version-rolling" {
			result[name] = name == "subscribe-extranonce"
			continue
		}
		result[name], result[name+".mask"] = true, word(c.agreeVersionBits(options.Mask))
	}
	c.queueMessage(reply{ID: m.ID, Result: result})
}

// agreeVersionBits returns the version bits that the miner may change: those in its requested mask that the chain
// also allows.
func (c *session) agreeVersionBits(mask string) uint32 {
	wanted, ok := readWord(mask)
	if !ok {
		wanted = chain.RollingBits
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.mask = wanted & chain.RollingBits
	return c.mask
}

// sendWorkIfReady sends new work to the miner, if the session is ready.
func (c *session) sendWorkIfReady(w *work) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if n := len(c.jobs); !c.ready() || n > 0 && c.jobs[n-1].work.number >= w.number {
		return // not ready, or the miner already got this work when it logged in
	}
	c.vardiff.adjust(time.Now(), c.shareLevel(w))
	c.sendJob(w)
}

// shareLevel returns the difficulty level for shares of the given work. The caller must hold c.mu.
func (c *session) shareLevel(w *work) Level { return c.s.rules.jobLevel(c.vardiff.level, w.level) }

// sendJob sends w as a job, after set_difficulty if the level has changed. If w is on a new tip, the earlier jobs
// become invalid. The caller must hold c.mu.
func (c *session) sendJob(w *work) {
	clean := true
	if n := len(c.jobs); n > 0 {
		last := c.jobs[n-1].work
		clean = last.block.Header.Prev != w.block.Header.Prev
	}
	if clean {
		c.clearJobs(w.block.Header.Prev)
	} else if len(c.jobs) >= maxJobs {
		c.jobs = slices.Clone(c.jobs[1:])
	}
	c.followPayee()
	j := newJob(c.s.nextJobID(), w, c.pay, c.shareLevel(w))
	c.jobs = append(c.jobs, j)
	if c.lastLevel == nil || *c.lastLevel != j.level {
		c.lastLevel = &j.level
		c.queueMessage(notification{Method: "mining.set_difficulty", Params: []any{j.level.Difficulty()}})
	}
	c.queueMessage(notification{Method: "mining.notify", Params: j.params(j.id, clean)})
}

// clearJobs removes the jobs on the previous tip. If the session itself found the new tip, their shares remain valid
// for a grace period: the miner may send more of them before it gets its next job, and would look faulty if they were
// rejected. The caller must hold c.mu.
func (c *session) clearJobs(tip chain.Hash) {
	c.graceJobs = nil
	if slices.Contains(c.foundBlocks, tip) {
		c.graceJobs, c.graceUntil = c.jobs, time.Now().Add(grace)
	}
	c.jobs, c.foundBlocks = nil, nil
}

func (c *session) handleSubmit(m message) {
	name, now := m.loginName(), time.Now()
	j, s, why := c.checkShare(m, name, now)
	if why != nil {
		if why != notSubscribed && why != unauthorized { // a share from a miner without a login belongs to no worker
			c.s.workers.countRefused(name, now, why)
		}
		c.queueMessage(reply{ID: m.ID, Error: why})
		return
	}
	c.s.workers.countAccepted(name, now, j.level)
	c.queueMessage(reply{ID: m.ID, Result: true})
	if c.meetsBlockTarget(j, s) {
		c.s.queueBlock(foundBlock{name: name, job: j, extra1: c.extra1, share: s})
	}
	c.adjustDifficulty(j, now)
}

// checkShare finds the job to which a share belongs, and validates the share. A job stays valid until the session
// sends a job on another tip.
func (c *session) checkShare(m message, name string, now time.Time) (*job, share, *protocolError) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case !c.subscribed:
		return nil, share{}, notSubscribed
	case !c.names[name]:
		return nil, share{}, unauthorized
	}
	j, late := c.findJob(m.stringParam(1), now)
	if j == nil {
		return nil, share{}, jobNotFound
	}
	s, why := c.parseShare(m, j)
	if why == nil {
		why = c.acceptShare(j, s, now)
	}
	if late && why != nil && why != duplicateShare {
		why = jobNotFound
	}
	return j, s, why
}

// findJob returns the job with the given id, or nil. late reports whether the job is in its grace period. The caller
// must hold c.mu.
func (c *session) findJob(id string, now time.Time) (j *job, late bool) {
	for _, j := range c.jobs {
		if j.id == id {
			return j, false
		}
	}
	for _, j := range c.graceJobs {
		if j.id == id && now.Before(c.graceUntil) {
			return j, true
		}
	}
	return nil, false
}

// meetsBlockTarget reports whether an accepted share meets the block target. If so, it also adds the block's id to
// c.foundBlocks.
func (c *session) meetsBlockTarget(j *job, s share) bool {
	h := j.header(c.extra1, s)
	id := h.ID()
	if !j.work.target.Met(id) {
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.foundBlocks) < maxOwn {
		c.foundBlocks = append(c.foundBlocks, id)
	}
	return true
}

// parseShare parses the parameters of a mining.submit request. The caller must hold c.mu.
func (c *session) parseShare(m message, j *job) (s share, why *protocolError) {
	extra, err := hex.DecodeString(m.stringParam(2))
	if err != nil || len(extra) != sizeOfExtra2 {
		return s, otherError("Invalid extranonce2: send %d bytes in hex", sizeOfExtra2)
	}
	copy(s.extra2[:], extra)
	var okTime, okNonce bool
	s.time, okTime = readWord(m.stringParam(3))
	s.nonce, okNonce = readWord(m.stringParam(4))
	if !okTime || !okNonce {
		return s, otherError("Invalid ntime or nonce: send 8 hex digits each")
	}
	s.version = j.version
	if len(m.Params) <= 5 {
		return s, nil
	}
	bits, ok := readWord(m.stringParam(5))
	if !ok || bits&^c.mask != 0 {
		return s, otherError("Invalid version bits: the negotiated mask is %s", word(c.mask))
	}
	s.version = j.version&^c.mask | bits
	return s, nil
}

// acceptShare validates a share against its job, and remembers it to reject duplicates. The caller must hold c.mu.
func (c *session) acceptShare(j *job, s share, now time.Time) *protocolError {
	late := max(now.Unix(), int64(j.time)) + c.s.cfg.Params.Ahead
	if s.time < j.time || int64(s.time) > late {
		return otherError("Ntime out of range")
	}
	if _, known := j.seen[s]; known {
		return duplicateShare
	}
	if h := j.header(c.extra1, s); !j.meetsShareTarget(h.ID()) {
		return lowDifficulty
	}
	if len(j.seen) >= maxSeen {
		return jobNotFound
	}
	j.seen[s] = struct{}{}
	c.vardiff.countShare(j.level)
	return nil
}

// adjustDifficulty adjusts the difficulty to the miner's hash rate. If the level changes, adjustDifficulty sends a new
// job, because a new difficulty applies only to later jobs.
func (c *session) adjustDifficulty(j *job, now time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := c.s.work.Load()
	before := c.shareLevel(w)
	full := len(j.seen) >= maxSeen
	if c.vardiff.adjust(now, before) && c.shareLevel(w) != before || full {
		c.sendJob(w)
	}
}
