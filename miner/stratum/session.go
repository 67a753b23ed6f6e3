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
func (sess *session) close() {
	sess.once.Do(func() {
		close(sess.closed)
		_ = sess.conn.Close()
	})
}

// closeIfWorking closes the connection if the miner has a job.
func (sess *session) closeIfWorking() {
	sess.mu.Lock()
	defer sess.mu.Unlock()
	if len(sess.jobs) > 0 {
		sess.close()
	}
}

// readLoop handles the miner's messages until the connection is closed.
func (sess *session) readLoop() {
	defer sess.logout()
	limit := rate.NewLimiter(perSecond, burst)
	lines := bufio.NewReaderSize(sess.conn, maxLine)
	for {
		_ = sess.conn.SetReadDeadline(sess.deadline())
		line, err := lines.ReadSlice('\n') // a line that exceeds maxLine arrives in parts, which decode rejects
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) || limit.Wait(sess.s.life) != nil || !sess.waitForQueueSpace() {
			return
		}
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		m, err := decode(line)
		if err != nil {
			sess.s.log.Debug("a miner sent an unreadable line", "from", sess.conn.RemoteAddr(), "err", err)
			sess.replyAndClose(reply{ID: m.ID, Error: unreadable})
			return
		}
		sess.handle(m)
	}
}

// replyAndClose sends the queued lines and a last reply, and then closes the connection.
func (sess *session) replyAndClose(last reply) {
	sess.queueMessage(last)
	select {
	case sess.out <- nil:
		<-sess.closed
	case <-sess.closed:
	}
}

// waitForQueueSpace waits while more than half of the queue of outgoing lines is full. This slows down miners that send
// faster than they read. It returns false if the session has been closed.
func (sess *session) waitForQueueSpace() bool {
	for len(sess.out) > maxQueue/2 {
		select {
		case <-sess.written:
		case <-sess.closed:
			return false
		}
	}
	return true
}

// logout closes the session and logs its workers out.
func (sess *session) logout() {
	sess.close()
	sess.s.removeSession(sess)
	sess.mu.Lock()
	defer sess.mu.Unlock()
	for name := range sess.names {
		sess.s.workers.logout(name, time.Now())
	}
}

func (sess *session) deadline() time.Time {
	sess.mu.Lock()
	defer sess.mu.Unlock()
	if sess.ready() {
		return time.Now().Add(idleTime)
	}
	return sess.opened.Add(loginTime)
}

// writeLoop sends the queued lines. It closes the connection after a nil line, or if a line cannot be sent within
// writeTime.
func (sess *session) writeLoop() {
	defer sess.close()
	for {
		select {
		case <-sess.closed:
			return
		case line := <-sess.out:
			if line == nil {
				return
			}
			_ = sess.conn.SetWriteDeadline(time.Now().Add(writeTime))
			if _, err := sess.conn.Write(line); err != nil {
				return
			}
			select {
			case sess.written <- struct{}{}:
			default:
			}
		}
	}
}

// queueMessage queues a message. It never blocks: if the queue is full, it closes the connection.
func (sess *session) queueMessage(v any) {
	select {
	case sess.out <- encode(v):
	default:
		sess.s.log.Debug("a miner reads too slowly", "from", sess.conn.RemoteAddr())
		sess.close()
	}
}

// handle executes one request and sends the response.
func (sess *session) handle(m message) {
	switch m.Method {
	case "mining.subscribe":
		sess.subscribe(m)
	case "mining.authorize":
		sess.authorize(m)
	case "mining.submit":
		sess.handleSubmit(m)
	case "mining.configure":
		sess.negotiateExtensions(m)
	case "mining.extranonce.subscribe": // accept the request, although extranonce1 never changes
		sess.queueMessage(reply{ID: m.ID, Result: true})
	case "": // a response; ignore it, because the server sends no requests
	default:
		sess.queueMessage(reply{ID: m.ID, Error: otherError("Unknown method")})
	}
}

// subscribe responds with the session's extranonce1. Miners reset their difficulty to 1 when they subscribe, so the
// next job is sent after another set_difficulty.
func (sess *session) subscribe(m message) {
	sess.mu.Lock()
	defer sess.mu.Unlock()
	sess.subscribed, sess.lastLevel = true, nil
	name := hex.EncodeToString(sess.extra1[:])
	sess.queueMessage(reply{ID: m.ID, Result: []any{
		[][]string{{"mining.set_difficulty", name}, {"mining.notify", name}}, name, sizeOfExtra2,
	}})
	sess.sendFirstJobIfReady()
}

// authorize logs a worker in. It ignores the password.
func (sess *session) authorize(m message) {
	name := m.loginName()
	pay, why := sess.s.payoutAddress(name)
	sess.mu.Lock()
	defer sess.mu.Unlock()
	if why == nil {
		why = sess.addLoginName(name, pay)
	}
	if why != nil {
		// cpuminer prints only "authentication failed" for the reply, and disconnects, so the message must come first.
		sess.queueMessage(notification{Method: "client.show_message", Params: []any{why.reason}})
		sess.queueMessage(reply{ID: m.ID, Error: why})
		return
	}
	sess.queueMessage(reply{ID: m.ID, Result: true})
	if len(sess.jobs) == 0 {
		sess.sendFirstJobIfReady()
	}
}

// addLoginName adds a login name to the session. All names of a session must have the same payout address, because they
// share its jobs. The caller must hold sess.mu.
func (sess *session) addLoginName(name string, pay chain.Address) *protocolError {
	switch {
	case sess.names[name]:
		return nil
	case len(sess.names) >= maxLogins:
		return loginRefused("too many names on one connection")
	case len(sess.names) > 0 && pay != sess.pay:
		return loginRefused("one connection pays one address: open another for this one")
	case !sess.s.workers.login(name, pay, time.Now()):
		return loginRefused("too many workers")
	}
	sess.names[name], sess.pay = true, pay
	return nil
}

// followPayee switches to the node's new address, unless a login name is an address. It returns false if the session
// has paid the node's address, and the node has none now. The caller must hold sess.mu.
func (sess *session) followPayee() bool {
	pay := sess.pay
	for name := range sess.names {
		var refused *protocolError
		if pay, refused = sess.s.payoutAddress(name); refused != nil || pay == sess.pay {
			return refused == nil
		}
	}
	sess.pay = pay
	sess.s.workers.setPay(sess.names, pay)
	return true
}

// ready reports whether the miner is subscribed and logged in. The caller must hold sess.mu.
func (sess *session) ready() bool { return sess.subscribed && len(sess.names) > 0 }

// sendFirstJobIfReady sends the first job, if the session is ready. The caller must hold sess.mu.
func (sess *session) sendFirstJobIfReady() {
	if w := sess.s.work.Load(); w != nil && sess.ready() {
		sess.jobs = nil
		sess.sendJob(w)
	}
}

// negotiateExtensions negotiates protocol extensions, as defined in BIP310.
func (sess *session) negotiateExtensions(m message) {
	var names []string
	var options struct {
		Mask string `json:"version-rolling.mask"`
	}
	if len(m.Params) > 0 && json.Unmarshal(m.Params[0], &names) != nil ||
		len(m.Params) > 1 && json.Unmarshal(m.Params[1], &options) != nil {
		sess.queueMessage(reply{ID: m.ID, Error: otherError("Invalid parameters")})
		return
	}
	result := map[string]any{}
	for _, name := range names {
		if name != "version-rolling" {
			result[name] = name == "subscribe-extranonce"
			continue
		}
		result[name], result[name+".mask"] = true, word(sess.agreeVersionBits(options.Mask))
	}
	sess.queueMessage(reply{ID: m.ID, Result: result})
}

// agreeVersionBits returns the version bits that the miner may change: those in its requested mask that the chain
// also allows.
func (sess *session) agreeVersionBits(mask string) uint32 {
	wanted, ok := readWord(mask)
	if !ok {
		wanted = chain.RollingBits
	}
	sess.mu.Lock()
	defer sess.mu.Unlock()
	sess.mask = wanted & chain.RollingBits
	return sess.mask
}

// sendWorkIfReady sends new work to the miner, if the session is ready.
func (sess *session) sendWorkIfReady(w *work) {
	sess.mu.Lock()
	defer sess.mu.Unlock()
	if n := len(sess.jobs); !sess.ready() || n > 0 && sess.jobs[n-1].work.number >= w.number {
		return // not ready, or the miner already got this work when it logged in
	}
	sess.vardiff.adjust(time.Now(), sess.shareLevel(w))
	sess.sendJob(w)
}

// shareLevel returns the difficulty level for shares of the given work. The caller must hold sess.mu.
func (sess *session) shareLevel(w *work) Level {
	return sess.s.rules.jobLevel(sess.vardiff.level, w.level)
}

// sendJob sends w as a job, after set_difficulty if the level has changed. If w is on a new tip, the earlier jobs
// become invalid. The caller must hold sess.mu.
func (sess *session) sendJob(w *work) {
	if !sess.followPayee() {
		sess.close() // the miner's next login is refused with the reason
		return
	}
	clean := true
	if n := len(sess.jobs); n > 0 {
		last := sess.jobs[n-1].work
		clean = last.block.Header.Prev != w.block.Header.Prev
	}
	if clean {
		sess.clearJobs(w.block.Header.Prev)
	} else if len(sess.jobs) >= maxJobs {
		sess.jobs = slices.Clone(sess.jobs[1:])
	}
	j := newJob(sess.s.nextJobID(), w, sess.pay, sess.shareLevel(w))
	sess.jobs = append(sess.jobs, j)
	if sess.lastLevel == nil || *sess.lastLevel != j.level {
		sess.lastLevel = &j.level
		sess.queueMessage(notification{Method: "mining.set_difficulty", Params: []any{j.level.Difficulty()}})
	}
	sess.queueMessage(notification{Method: "mining.notify", Params: j.params(j.id, clean)})
}

// clearJobs removes the jobs on the previous tip. If the session itself found the new tip, their shares remain valid
// for a grace period: the miner may send more of them before it gets its next job, and would look faulty if they were
// rejected. The caller must hold sess.mu.
func (sess *session) clearJobs(tip chain.Hash) {
	sess.graceJobs = nil
	if slices.Contains(sess.foundBlocks, tip) {
		sess.graceJobs, sess.graceUntil = sess.jobs, time.Now().Add(grace)
	}
	sess.jobs, sess.foundBlocks = nil, nil
}

func (sess *session) handleSubmit(m message) {
	name, now := m.loginName(), time.Now()
	j, s, why := sess.checkShare(m, name, now)
	if why != nil {
		if why != notSubscribed && why != unauthorized { // a share from a miner without a login belongs to no worker
			sess.s.workers.countRefused(name, now, why)
		}
		sess.queueMessage(reply{ID: m.ID, Error: why})
		return
	}
	sess.s.workers.countAccepted(name, now, j.level)
	sess.queueMessage(reply{ID: m.ID, Result: true})
	if sess.meetsBlockTarget(j, s) {
		sess.s.queueBlock(foundBlock{name: name, job: j, extra1: sess.extra1, share: s})
	}
	sess.adjustDifficulty(j, now)
}

// checkShare finds the job to which a share belongs, and validates the share. A job stays valid until the session
// sends a job on another tip.
func (sess *session) checkShare(m message, name string, now time.Time) (*job, share, *protocolError) {
	sess.mu.Lock()
	defer sess.mu.Unlock()
	switch {
	case !sess.subscribed:
		return nil, share{}, notSubscribed
	case !sess.names[name]:
		return nil, share{}, unauthorized
	}
	j, late := sess.findJob(m.stringParam(1), now)
	if j == nil {
		return nil, share{}, jobNotFound
	}
	s, why := sess.parseShare(m, j)
	if why == nil {
		why = sess.acceptShare(j, s, now)
	}
	if late && why != nil && why != duplicateShare {
		why = jobNotFound
	}
	return j, s, why
}

// findJob returns the job with the given id, or nil. late reports whether the job is in its grace period. The caller
// must hold sess.mu.
func (sess *session) findJob(id string, now time.Time) (j *job, late bool) {
	for _, j := range sess.jobs {
		if j.id == id {
			return j, false
		}
	}
	for _, j := range sess.graceJobs {
		if j.id == id && now.Before(sess.graceUntil) {
			return j, true
		}
	}
	return nil, false
}

// meetsBlockTarget reports whether an accepted share meets the block target. If so, it also adds the block's id to
// sess.foundBlocks.
func (sess *session) meetsBlockTarget(j *job, s share) bool {
	h := j.header(sess.extra1, s)
	id := h.ID()
	if !j.work.target.Met(id) {
		return false
	}
	sess.mu.Lock()
	defer sess.mu.Unlock()
	if len(sess.foundBlocks) < maxOwn {
		sess.foundBlocks = append(sess.foundBlocks, id)
	}
	return true
}

// parseShare parses the parameters of a mining.submit request. The caller must hold sess.mu.
func (sess *session) parseShare(m message, j *job) (s share, why *protocolError) {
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
	if !ok || bits&^sess.mask != 0 {
		return s, otherError("Invalid version bits: the negotiated mask is %s", word(sess.mask))
	}
	s.version = j.version&^sess.mask | bits
	return s, nil
}

// acceptShare validates a share against its job, and remembers it to reject duplicates. The caller must hold sess.mu.
func (sess *session) acceptShare(j *job, s share, now time.Time) *protocolError {
	late := max(now.Unix(), int64(j.time)) + sess.s.cfg.Params.Ahead
	if s.time < j.time || int64(s.time) > late {
		return otherError("Ntime out of range")
	}
	if _, known := j.seen[s]; known {
		return duplicateShare
	}
	if h := j.header(sess.extra1, s); !j.meetsShareTarget(h.ID()) {
		return lowDifficulty
	}
	if len(j.seen) >= maxSeen {
		return jobNotFound
	}
	j.seen[s] = struct{}{}
	sess.vardiff.countShare(j.level)
	return nil
}

// adjustDifficulty adjusts the difficulty to the miner's hash rate. If the level changes, adjustDifficulty sends a new
// job, because a new difficulty applies only to later jobs.
func (sess *session) adjustDifficulty(j *job, now time.Time) {
	sess.mu.Lock()
	defer sess.mu.Unlock()
	w := sess.s.work.Load()
	if w == nil {
		return
	}
	before := sess.shareLevel(w)
	full := len(j.seen) >= maxSeen
	if sess.vardiff.adjust(now, before) && sess.shareLevel(w) != before || full {
		sess.sendJob(w)
	}
}
