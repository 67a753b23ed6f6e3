package nemesis_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"cairn/converge/stall"
	"cairn/test/lab/labtest"
	"cairn/test/testfile"
	"cairn/test/testproc"
)

// While both mine, eve has 60 % of the hash rate. So her chain wins in the end, at any depth of the shop's.
const (
	eveHashRate  = "60k"
	shopHashRate = "40k"
)

// How long eve mines, pauses, and then mines again before the cut.
const (
	measuringTime = 4 * time.Second
	pauseTime     = 40 * time.Second        // so that nothing delays her next announcement
	resumeTime    = 1500 * time.Millisecond // enough to announce a hash rate, but not to measure it again
)

// A pauser makes eve's node pause for one reason.
type pauser struct {
	flags func(r *namedRun) words // for her node, without which it would not pause; may be nil
	begin func(r *namedRun) (end func())
}

var pausers = map[string]pauser{
	pauseDiskFull:  {begin: (*namedRun).fillEvesDisk},
	pauseNoClass:   {flags: (*namedRun).joinShop, begin: (*namedRun).isolateEve},
	pauseNoPayee:   {begin: (*namedRun).damageEvesWallet},
	pausePayeeGone: {flags: (*namedRun).mineToVault, begin: (*namedRun).unplugVault},
}

func TestEveryReasonForAPauseIsDrawn(t *testing.T) {
	for _, code := range stall.PauseCodes() {
		if !slices.Contains(pauseReasons, string(code)) || pausers[string(code)].begin == nil {
			t.Errorf("no seed pauses a miner with %s: add it to pauseReasons and pausers", code)
		}
	}
}

// payAfterPause lets eve's miner pause and resume, and then cuts her and bob off. The shop pays, mines and waits.
// Nobody generates blocks, so the wait must rely on the hash rate that eve has last announced.
func (r *namedRun) payAfterPause() {
	reason := r.plan.Market.Pause
	r.restartWithHashRates(pausers[reason])
	r.startEvesMiner()

	end := pausers[reason].begin(r)
	isPaused := func(m minerState) bool { return m.Pause.Code == reason }
	r.awaitEve("pauses with "+reason, isPaused)
	r.pause(pauseTime)
	paused := r.awaitEve("is still paused", isPaused)
	end()
	r.awaitEve("mines again", func(m minerState) bool { return m.Hashes > paused.Hashes })
	r.pause(resumeTime)
	r.splitMarket(bob)

	id := r.pay(action{Node: shop})
	r.mustUse(shop, "mine", "start", "--hashrate", shopHashRate)
	r.awaitHistory("the payment is deep enough", func(h *history) bool { return h.stands(&r.state[shop], id) })
	w := r.wait(shop, id)
	r.mustUse(shop, "mine", "stop")
	r.awaitHistory("eve's chain is heavier", func(h *history) bool { return h.beats(&r.state[eve], &r.state[shop]) })
	r.mustUse(eve, "mine", "stop")
	r.look()
	r.observeOutcome([]namedWait{*w}, true)
}

// restartWithHashRates restarts the market's nodes without Stratum, after which they announce their hash rates.
func (r *namedRun) restartWithHashRates(p pauser) {
	for _, node := range traders {
		s := r.shellOf(node)
		restart := append(r.state.nodeCommand(s, "restart", node), "--without", "stratum")
		switch {
		case node == shop:
			restart = append(restart, "--invite")
		case node == eve && p.flags != nil:
			restart = append(restart, p.flags(r)...)
		}
		r.mustType(s, restart...)
	}
	r.linkMarket()
}

func (r *namedRun) fillEvesDisk() (end func()) {
	r.setDiskFull(eve, true)
	return func() { r.setDiskFull(eve, false) }
}

func (r *namedRun) joinShop() words {
	return words{"--join", fmt.Sprint(r.computerOf(shop).Address(), ":", marketPort)}
}

func (r *namedRun) isolateEve() (end func()) {
	return labtest.Separate([]*labtest.Host{r.computerOf(eve).Host})
}

// damageEvesWallet restarts her node with an unreadable wallet. A running node would keep the address that it knows.
func (r *namedRun) damageEvesWallet() (end func()) {
	wallet := filepath.Join(r.dir(eve), "wallet.json")
	intact := testfile.Text(r.t, wallet)
	testfile.Write(r.t, wallet, "damaged")
	r.mustManage("restart", eve)
	r.linkMarket()
	return func() {
		testfile.Write(r.t, wallet, intact)
		r.startEvesMiner()
	}
}

// vault is a second wallet on eve's computer.
const vault = "~/vault.json"

func (r *namedRun) mineToVault() words {
	testfile.Write(r.t, r.computerOf(eve).expand(vault), testfile.Text(r.t, r.dir(eve), "wallet.json"))
	return words{"--label", "vault=" + vault, "--mine-to", "vault"}
}

func (r *namedRun) unplugVault() (end func()) {
	file := r.computerOf(eve).expand(vault)
	r.must(os.Rename(file, file+".away"))
	return func() { r.must(os.Rename(file+".away", file)) }
}

func (r *namedRun) startEvesMiner() {
	r.mustUse(eve, "mine", "start", "--hashrate", eveHashRate)
	r.awaitEve("mines", func(m minerState) bool { return m.Hashes > 0 })
	r.pause(measuringTime)
}

// minerState is the part mining of getstatus.
type minerState struct {
	Hashes uint64
	Pause  struct{ Code string }
}

// awaitEve waits for a state of her miner, and returns it.
func (r *namedRun) awaitEve(what string, holds func(minerState) bool) (m minerState) {
	reached := r.await(func() bool {
		m = testproc.Ask[struct{ Mining minerState }](r.nodes[eve].daemon, "getstatus").Mining
		return holds(m)
	})
	if !reached {
		r.giveUp(ignored, fmt.Sprintf("after %v, it is not true that eve %s: %+v", patience, what, m))
	}
	r.note("eve " + what)
	return m
}

// awaitHistory looks at the nodes until their miners have brought about a condition.
func (r *namedRun) awaitHistory(what string, holds func(h *history) bool) {
	reached := r.await(func() bool {
		r.look()
		return askHistory(r.run, holds)
	})
	if !reached {
		r.giveUp(endless, fmt.Sprintf("after %v, it is not true that %s", patience, what))
	}
}
