package daemon_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/converge/neighbour"
	"cairn/converge/stall"
	"cairn/daemon"
	"cairn/node"
	"cairn/rpc"
)

// payee simulates the wallet of --mine-to. Its value is the result of Config.Payee; nil stands for an address.
type payee struct{ missing atomic.Pointer[error] }

var errUnplugged = errors.New("the disk of ben's wallet is unplugged")

func (p *payee) current() (daemon.Payee, error) {
	if err := p.missing.Load(); err != nil {
		return daemon.Payee{}, *err
	}
	return daemon.Payee{Address: chaintest.Address(3)}, nil
}

// pausableMiner is a class's node whose miner a test can pause for each reason.
type pausableMiner struct {
	*testNode
	v       *virtual
	teacher *testNode
	disk    disk
	payee   payee
}

const pausableRate = 1000

func newPausableMiner(t *testing.T) *pausableMiner {
	m := &pausableMiner{v: newVirtual(t, hard(t))}
	m.teacher = m.v.join(nil)
	m.testNode = m.v.join(func(cfg daemon.Config) daemon.Config {
		cfg.Class = &daemon.Class{Inviter: m.teacher.addr()}
		cfg.CheckDiskSpace = m.disk.room
		cfg.Pay, cfg.Payee = nil, m.payee.current
		cfg.Mine, cfg.HashRate = true, pausableRate
		return cfg
	})
	linked(t, 1, m.teacher, m.testNode)
	time.Sleep(20 * time.Second)
	return m
}

// pause begins a pause, and returns the function that ends it.
func (m *pausableMiner) pause(code stall.PauseCode) (resume func()) {
	switch code {
	case stall.PauseNoClass:
		m.v.down.Store(true)
	case stall.PauseDiskFull:
		m.disk.full.Store(true)
	case stall.PauseNoPayee:
		m.payee.missing.Store(&daemon.ErrNoPayee)
	case stall.PausePayeeGone:
		m.payee.missing.Store(&errUnplugged)
	}
	until(m.t, "the pause begins", func() bool { return m.Node.MiningStatus().Pause.Is(code) })
	return func() {
		m.v.down.Store(false)
		m.disk.full.Store(false)
		m.payee.missing.Store(nil)
	}
}

// Other nodes compute the risk of a payment from the stated rate, and the miner may resume behind a cut.
func TestMinerStatesItsRateDuringAndAfterEveryPause(t *testing.T) {
	for _, code := range stall.PauseCodes() {
		t.Run(string(code), func(t *testing.T) {
			inBubble(t, func(t *testing.T) {
				m := newPausableMiner(t)
				watch := func(when string) {
					for range 120 {
						time.Sleep(500 * time.Millisecond)
						if rate := m.convergenceOf(m.tip().ID).Self.Hashrate; rate == nil || *rate < pausableRate/2 {
							stated, _ := json.Marshal(rate)
							t.Fatalf("%s the pause, it states the rate %s", when, stated)
						}
					}
				}
				earlier := m.log.String()
				resume := m.pause(code)
				watch("during")
				resume()
				watch("after")
				if s := m.Node.MiningStatus(); s.Pause != nil || s.Hashrate == 0 {
					t.Errorf("it has not resumed: %+v", s)
				}
				log := strings.TrimPrefix(m.log.String(), earlier)
				isLogged := strings.Count(log, "mining is paused") == 1
				if code == stall.PauseNoClass { // its reminder is limited, and the node has started without its class
					isLogged = strings.Contains(m.log.String(), "mining is paused")
				}
				hasEnded := strings.Count(m.log.String(), "mining has resumed") == strings.Count(m.log.String(), "mining is paused")
				if !isLogged || !hasEnded || strings.Contains(log, "no template") {
					t.Errorf("it has logged:\n%s", log)
				}
			})
		})
	}
}

func TestCauseNamesPeerWhoseMinerIsPaused(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		m := newPausableMiner(t)
		m.pause(stall.PauseDiskFull)
		time.Sleep(time.Minute)
		info := m.teacher.convergenceOf(m.tip().ID)
		info.Conditions.BlockWork = 2 * pausableRate // on this network, the miner would find no block anyway
		if c := info.StallOfNode(); c == nil || c.Code != stall.NoMiner || !strings.Contains(c.Text, "seems to be paused") {
			t.Errorf("the cause is %+v", c)
		}
	})
}

// templateHook is a Behaviour that calls a function for each template, after the gate has allowed it.
type templateHook struct {
	node.Behaviour
	call func()
}

func (h templateHook) Template(now chain.Time, pay chain.Address) (*chain.Block, error) {
	h.call()
	return h.Behaviour.Template(now, pay)
}

// On regtest, the search ends before the node has noticed the pause. On the other network, it would never end.
func TestGenerateAddsNoBlockOnceClassIsLostDuringSearch(t *testing.T) {
	for _, p := range []*chain.Params{chain.Regtest(), hard(t)} {
		t.Run(p.Name, func(t *testing.T) {
			classmate := start(t, p)
			var isLost atomic.Bool
			cfg := config(t, p, classmate)
			cfg.Class = &daemon.Class{Remote: true}
			cfg.Behaviour = func(n *node.Node) node.Behaviour { return templateHook{n, func() { isLost.Store(true) }} }
			cfg.Folders = func() *neighbour.List {
				if isLost.Load() { // the user's own node is no classmate
					return foldersOf([]*testNode{classmate})()
				}
				return neighbour.NewList()
			}
			sam := startWith(t, cfg)
			linked(t, 1, classmate, sam)
			finish(t, "Generate ends", func() {
				ids, err := sam.Node.Generate(t.Context(), 1, chaintest.Address(1), 0)
				if err == nil || !strings.Contains(err.Error(), "paused until a node of its network is connected") {
					t.Errorf("it has returned %v, %v", ids, err)
				}
			})
			if height := sam.tip().Height; height != 0 {
				t.Errorf("the node is at height %d", height)
			}
		})
	}
}

// errorOfCall posts a request to a path of an RPC server, and returns the error, which is zero after a success.
func errorOfCall(t *testing.T, s *rpc.Server, path, method, params string) rpc.Error {
	body := strings.NewReader(`{"id": 1, "method": "` + method + `", "params": [` + params + `]}`)
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+s.Addr()+path, body)
	request.SetBasicAuth(rpcUser, rpcPassword)
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Error(err)
		return rpc.Error{}
	}
	defer response.Body.Close()
	var answer struct{ Error rpc.Error }
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		t.Error(err)
	}
	return answer.Error
}

// A template without a payee would pay an address of zeros, and its reward would be lost.
func TestLongPollGetsErrorOfNewCallOncePayeeIsGone(t *testing.T) {
	for method, path := range map[string]string{"getblocktemplate": "/", "getwork": "/longpoll"} {
		for _, then := range []string{"a block arrives", "nothing happens"} {
			t.Run(method+", "+then, func(t *testing.T) {
				var ben payee
				cfg := config(t, chain.Regtest())
				cfg.Pay, cfg.Payee = nil, ben.current
				templates, cfg := watched(cfg)
				a := startWith(t, cfg)
				server := a.serve()
				var params string
				if method == "getblocktemplate" {
					params = `{"longpollid": "` + a.tip().ID.String() + `"}`
				}
				polled := make(chan rpc.Error, 1)
				go func() { polled <- errorOfCall(t, server, path, method, params) }()
				until(t, "the poll waits", func() bool { return templates.templates() > 0 })
				ben.missing.Store(&errUnplugged)
				if then == "a block arrives" {
					a.generate(1)
				}
				want := errorOfCall(t, server, "/", method, "")
				if got := <-polled; got != want || !strings.Contains(got.Message, errUnplugged.Error()) {
					t.Errorf("the poll gets %+v, and a new call %+v", got, want)
				}
			})
		}
	}
}

func TestSubmitblockIsRejectedDuringPauseOfAllMining(t *testing.T) {
	var d disk
	cfg := config(t, chain.Regtest())
	cfg.CheckDiskSpace = d.room
	a := startWith(t, cfg)
	b, err := a.Node.Template(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	chaintest.Mine(a.Params, b)
	d.full.Store(true)
	var why string
	asking(t, a)(&why, "submitblock", rpc.Hex(b.Bytes()))
	if why != "rejected" || a.tip().Height != 0 {
		t.Errorf("the answer is %q, and the height %d", why, a.tip().Height)
	}
}

// Miners over RPC need the payee, so they are no reason to hope for a block.
func TestCauseNamesPauseOfExternalMinersOncePayeeIsGone(t *testing.T) {
	var ben payee
	cfg := config(t, hard(t))
	cfg.Pay, cfg.Payee = nil, ben.current
	a := startWith(t, cfg)
	if _, err := a.Node.Template(t.Context()); err != nil {
		t.Fatal(err)
	}
	ben.missing.Store(&errUnplugged)
	c := a.causeAtTimeout(a.tip().ID)
	if c.Code != stall.MinerPaused || !strings.Contains(c.Text, errUnplugged.Error()) || len(c.Commands) > 0 {
		t.Errorf("the cause is %+v", c)
	}
}

func TestPayoutAddressTellsStratumMinersThePauseWithoutItsCause(t *testing.T) {
	var ben payee
	cfg := config(t, hard(t))
	cfg.Pay, cfg.Payee = nil, ben.current
	a := startWith(t, cfg)
	ben.missing.Store(&errUnplugged)
	_, err := a.PayoutAddress()
	if !errors.Is(err, errUnplugged) || err.Error() != "mining is paused until the name in --mine-to has a wallet" {
		t.Errorf("a miner is told: %v", err)
	}
}
