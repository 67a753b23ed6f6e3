package nodecmd

import (
	"context"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"cairn/chain"
	"cairn/cmd/internal/cmdtest"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/nodeclient"
	"cairn/internal/datadir"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testproc"
)

var (
	networkSeeds   = flag.Uint64("networks", 3, "the `NUMBER` of random networks to test")
	networkProgram = flag.String("program", "", "test random networks with this cairn `PROGRAM` instead of the source")
)

// Each seed creates a network, mines on a real node, and then pays, bumps and cancels. The test keeps its own books,
// and compares every balance, refusal and piece of advice with them.
func TestRandomNetworkFollowsItsRules(t *testing.T) {
	testenv.SkipIfShort(t)
	for seed := range *networkSeeds {
		t.Run(fmt.Sprint("seed ", seed+1), func(t *testing.T) {
			c := newCoinOwner(t, seed+1)
			c.createNetwork()
			c.checkDescription()
			c.checkAdviceOfNewWallet(c.newcomer)
			stop := c.startNode()
			c.checkAdviceOfSend()
			c.mineRewards([]int{1 + c.rand.IntN(100), 100 + c.rand.IntN(150), 250}[c.rand.IntN(3)]) // the smallest block holds 69 coins
			c.checkBalance()
			if c.rules.maturity <= 200 {
				c.awaitMaturity()
				for _, i := range c.rand.Perm(3) {
					c.payAndSettle([]string{"", "bump", "cancel"}[i])
				}
				c.sendEverything()
			}
			c.checkAdviceOfSend()
			c.checkMineStatus()
			c.ok("mine start --threads 1 --hashrate 1")
			c.checkAdviceOfSend()
			c.ok("mine stop")
			stop()
			c.checkAdviceOfNewWallet(c.newcomer + "2")
		})
	}
}

// coinOwner is a user with a random network.
type coinOwner struct {
	*testing.T
	rand  *rand.Rand
	rules drawnRules
	p     *chain.Params // only for the format of addresses
	node  *rpc.Client

	dir      string // data directory of home
	newcomer string // path of the wallet for which the node mines, and which stays empty until the end
	own      string // address of the wallet of home
	stranger chain.Address
	height   uint64
	coins    coinBook // of the wallet of home
}

func newCoinOwner(t *testing.T, seed uint64) *coinOwner {
	home := testenv.NewHome(t)
	t.Setenv("CAIRN_NETWORK", "coin")
	return &coinOwner{
		T: t, rand: rand.New(rand.NewPCG(seed, 0)), dir: filepath.Join(home, ".cairn", "coin"),
		newcomer: filepath.Join(home, "newcomer"), stranger: chain.Prefunded()[0], coins: coinBook{},
	}
}

func (c *coinOwner) must(err error) {
	c.Helper()
	if err != nil {
		c.Fatal(err)
	}
}

func (c *coinOwner) execute(ctx context.Context, args []string) cmdtest.Result {
	if *networkProgram == "" {
		return cmdtest.RunContext(c.T, ctx, args...)
	}
	cmd := exec.CommandContext(ctx, *networkProgram, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	var out, errs strings.Builder
	cmd.Stdout, cmd.Stderr = &out, &errs
	_ = cmd.Run() // the exit code tells
	return cmdtest.Result{Code: cmd.ProcessState.ExitCode(), Out: out.String(), Err: errs.String()}
}

// try runs a command line, followed by arguments that may contain spaces.
func (c *coinOwner) try(line string, more ...string) cmdtest.Result {
	r := c.execute(c.Context(), append(strings.Fields(line), more...))
	c.Logf("$ cairn %s: exit %d %s", line, r.Code, r.Err)
	return r
}

func (c *coinOwner) ok(line string, more ...string) cmdtest.Result {
	c.Helper()
	r := c.try(line, more...)
	if r.Code != cmdutil.ExitOK {
		c.Fatalf("cairn %s has failed", line)
	}
	return r
}

// withWallet runs a command with the wallet of home.
func (c *coinOwner) withWallet(line string) cmdtest.Result {
	return c.try(line+" --json --wallet", filepath.Join(c.dir, datadir.Wallet))
}

func (c *coinOwner) spend(format string, args ...any) cmdtest.Result {
	return c.withWallet(fmt.Sprintf(format, args...) + fmt.Sprintf(" --allow-high-fee --fee-rate %d", 1000*grainsPerByte))
}

func (c *coinOwner) expectRefusal(r cmdtest.Result, reason string) {
	c.Helper()
	if r.Code != cmdutil.ExitFailure || !strings.Contains(r.Err, reason) {
		c.Fatalf("want the error %q", reason)
	}
}

func callNode[T any](c *coinOwner, method string, params ...any) T {
	c.Helper()
	result, err := nodeclient.Call[T](c.Context(), c.node, method, params...)
	c.must(err)
	return result
}

// createNetwork draws rules until their supply is a valid amount. The others must be refused.
func (c *coinOwner) createNetwork() {
	for c.rules = drawRules(c.rand); !c.rules.supply().IsInt64(); c.rules = drawRules(c.rand) {
		c.expectRefusal(c.try("network new coin "+c.rules.flags()), "supply would exceed")
	}
	c.ok("network new coin " + c.rules.flags())
	var err error
	c.p, err = localnode.Network("coin")
	c.must(err)
	c.own = strings.TrimSpace(c.ok("wallet address").Out)
	if c.rules.premine > 0 {
		c.earn(c.p.Genesis.Coinbase, c.rules.premine)
	}
}

// earn records the coin that a coinbase must have paid to the wallet.
func (c *coinOwner) earn(cb *chain.Coinbase, value chain.Amount) {
	at := chain.OutPoint{Tx: cb.ID()}
	c.coins[at] = chain.Coin{OutPoint: at, Value: value, Height: cb.Height, Coinbase: true}
}

// startNode runs `cairn node` until stop is called, or the test ends.
func (c *coinOwner) startNode() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan cmdtest.Result, 1)
	go func() {
		ended <- c.execute(ctx, append(strings.Fields("node --listen 127.0.0.1:0 --rpc 127.0.0.1:0 --discover none --wallet"), c.newcomer))
	}()
	stop = sync.OnceFunc(func() {
		cancel()
		if r := <-ended; r.Code != cmdutil.ExitOK {
			c.Errorf("the node has failed: %s", r.Err)
		}
	})
	c.Cleanup(stop)
	testproc.Until(c, "the node answers", func() bool {
		addr, _ := os.ReadFile(filepath.Join(c.dir, datadir.RPCAddr))
		c.node = rpc.Dial(strings.TrimSpace(string(addr)), rpc.Cookie(filepath.Join(c.dir, datadir.Cookie)))
		return len(ended) > 0 || len(addr) > 0 && c.node.Call(ctx, "getblockcount", nil) == nil
	})
	return stop
}

func (c *coinOwner) generate(blocks int, to string) []chain.Hash {
	c.height += uint64(blocks)
	return cmdtest.Decode[struct{ Blocks []chain.Hash }](c.T, c.ok(fmt.Sprintf("mine generate %d --json --to %s", blocks, to))).Blocks
}

func (c *coinOwner) mineRewards(blocks int) {
	for _, id := range c.generate(blocks, c.own) {
		cb := callNode[chain.Block](c, "getblock", id, 0).Coinbase
		if value := c.rules.subsidyAt(cb.Height); value > 0 {
			c.earn(cb, value)
		}
	}
}

func (c *coinOwner) isImmature(coin chain.Coin) bool {
	return coin.Coinbase && coin.Height+c.rules.maturity > c.height+1
}

func (c *coinOwner) checkBalance() {
	c.Helper()
	got := cmdtest.Decode[struct{ Confirmed, Immature, Unconfirmed rpc.Amount }](c.T, c.withWallet("wallet balance"))
	immature := c.coins.sum(c.isImmature)
	if got.Immature != rpc.Amount(immature) || got.Confirmed != rpc.Amount(c.coins.total()-immature) || got.Unconfirmed != 0 {
		c.Fatalf("the balance is %+v, want %v CRN, of which %v are immature", got, c.coins.total(), immature)
	}
}

// drawAmount returns up to a little more than the wallet has.
func (c *coinOwner) drawAmount() chain.Amount {
	return chain.Amount(min(1+1.05*c.rand.Float64()*float64(c.coins.total()), 0.9*math.MaxInt64))
}

// awaitMaturity mines until all coins are mature. Whether that is enough for a payment must be as `send` has foretold.
func (c *coinOwner) awaitMaturity() {
	amount := c.drawAmount()
	before := c.spend("send %s %v --dry-run", c.own, amount).Err
	c.generate(int(c.rules.maturity), c.p.FormatAddress(c.stranger))
	isShort := strings.Contains(c.spend("send %s %v --dry-run", c.own, amount).Err, "not enough coins")
	if isShort && strings.Contains(before, "wait for those") || !isShort && strings.Contains(before, "not enough either") {
		c.Errorf("wrong advice before the coins were mature: %s", before)
	}
}

// sentPayment is the result of `send`, `bump` or `cancel`.
type sentPayment struct {
	TxID                chain.Hash
	Amount, Fee, Change rpc.Amount
	Payments            []sentPayment
}

func (p sentPayment) parts() []sentPayment {
	if len(p.Payments) > 0 {
		return p.Payments
	}
	return []sentPayment{p}
}

var payAtMost = regexp.MustCompile(`pay at most ([\d.]+) CRN`)

// payAndSettle pays the stranger, or combines the coins. It then replaces the payment with the given command, if any.
func (c *coinOwner) payAndSettle(replace string) {
	if c.rand.IntN(4) == 0 {
		c.settle(c.sendAll(c.own), replace)
		return
	}
	amount, to := c.drawAmount(), c.p.FormatAddress(c.stranger)
	r := c.spend("send %s %v", to, amount)
	const overhead = 400 // more than a header and a coinbase
	switch less := payAtMost.FindStringSubmatch(r.Err); {
	case r.Code == cmdutil.ExitOK:
	case amount <= c.coins.mostPayable(min(100_000, int(c.rules.blockSize)-overhead)):
		c.Fatalf("%v CRN can be paid", amount)
	case less != nil:
		r = c.spend("send %s %s", to, less[1])
	default:
		c.expectRefusal(r, "not enough coins")
		return
	}
	c.settle(cmdtest.Decode[sentPayment](c.T, r).parts(), replace)
}

// sendAll returns no payments if the coins are not worth their fee.
func (c *coinOwner) sendAll(to string) []sentPayment {
	r := c.spend("send %s --all", to)
	if r.Code != cmdutil.ExitOK && c.coins.mostPayable(10_000) == 0 {
		c.expectRefusal(r, "not enough coins")
		return nil
	}
	return cmdtest.Decode[sentPayment](c.T, r).parts()
}

func (c *coinOwner) sendEverything() {
	c.settle(c.sendAll(c.p.FormatAddress(c.stranger)), "")
	if left := c.coins.mostPayable(math.MaxInt); left > 0 {
		c.Errorf("%v CRN could still be paid", left)
	}
}

// settle replaces the first payment with the given command, if any, and mines until all are confirmed.
func (c *coinOwner) settle(sent []sentPayment, replace string) {
	if len(sent) > 0 && replace != "" {
		sent[0] = c.replace(sent[0], replace)
	}
	waiting := func() int { return len(callNode[[]chain.Hash](c, "getrawmempool")) }
	for before := waiting(); before > 0; before = waiting() {
		c.generate(1, c.p.FormatAddress(c.stranger))
		if waiting() >= before {
			c.Fatalf("a payment is stuck: no block of %d bytes holds it", c.rules.blockSize)
		}
	}
	for _, p := range sent {
		confirmed := callNode[rpc.Tx](c, "getrawtransaction", p.TxID, 1)
		tx, err := chain.DecodeTx(confirmed.Hex)
		if err != nil || confirmed.Confirmations == nil || *confirmed.Confirmations < 1 {
			c.Fatalf("%v is not confirmed: %v", p.TxID, err)
		}
		c.coins.apply(tx, c.stranger)
	}
	c.checkBalance()
}

// replace returns the replacement of a payment, or the payment itself if the wallet cannot afford one.
func (c *coinOwner) replace(old sentPayment, command string) sentPayment {
	r := c.spend("%s %v", command, old.TxID)
	spare := old.Change
	if command == "cancel" {
		spare += old.Amount
	}
	isShort := strings.Contains(r.Err, "not enough coins") || strings.Contains(r.Err, "more coins than fit")
	if isShort && spare < old.Fee {
		return old
	}
	return cmdtest.Decode[sentPayment](c.T, r)
}

// numberIn returns the number that a pattern's first group matches in a text.
func numberIn(text, pattern string) (n uint64, found bool) {
	m := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if m == nil {
		return 0, false
	}
	n, err := strconv.ParseUint(m[1], 10, 64)
	return n, err == nil
}

var secondsIn = map[string]float64{"s": 1, "min": 60, "h": 3600, "days": 86_400, "years": 365.25 * 86_400}

// checkDescription checks the supply, and the end of the rewards in blocks and in time.
func (c *coinOwner) checkDescription() {
	got := cmdtest.Decode[networkInfo](c.T, c.ok("network show --json"))
	dust, end := c.rules.firstAtMost(inputFee), c.rules.firstAtMost(0)
	if int64(*got.Supply) != c.rules.supply().Int64() {
		c.Errorf("the supply is %v, want %v grains", got.Supply, c.rules.supply())
	}
	if got.DustFrom != dust || got.RewardsEnd != end || got.NextSubsidy != rpc.Amount(c.rules.subsidyAt(1)) {
		c.Errorf("got %+v, want dust from block %d, and the end at block %d", got, dust, end)
	}
	text := c.ok("network show").Out
	m := regexp.MustCompile(fmt.Sprintf(`ends at block %d, after about (\d+) (\w+)`, end)).FindStringSubmatch(text)
	if m == nil {
		c.Errorf("the end at block %d is missing:\n%s", end, text)
		return
	}
	count, _ := strconv.ParseFloat(m[1], 64)
	if want := float64(end) * float64(c.rules.spacing) / secondsIn[m[2]]; math.Abs(count-want) > 0.5 {
		c.Errorf("%s: want %.1f %s", m[0], want, m[2])
	}
}

// checkMineStatus checks that a miner is told if its rewards are worthless.
func (c *coinOwner) checkMineStatus() {
	text := c.ok("mine status").Out
	if subsidy := c.rules.subsidyAt(c.height + 1); strings.Contains(text, "the reward") != (subsidy <= inputFee) {
		c.Errorf("the next subsidy is %v CRN, but:\n%s", subsidy, text)
	}
}

// checkAdviceOfNewWallet checks the advice while no node runs.
func (c *coinOwner) checkAdviceOfNewWallet(path string) {
	noted, _ := localnode.At(c.dir).ReadChain() // the miner may have added blocks
	c.checkAdvice(c.ok("wallet create --no-passphrase --wallet", path).Out, max(c.height, noted.Height))
}

// checkAdviceOfSend checks the advice for the wallet of the running node.
func (c *coinOwner) checkAdviceOfSend() {
	r := c.try("send "+c.own+" 1 --dry-run --wallet", c.newcomer)
	if callNode[uint64](c, "getblockcount") == c.height { // otherwise the miner has paid the wallet
		c.checkAdvice(r.Err, c.height)
	}
}

// checkAdvice checks that an empty wallet is advised to mine exactly if the next reward is worth spending.
func (c *coinOwner) checkAdvice(text string, height uint64) {
	c.Helper()
	text = strings.Join(strings.Fields(text), " ")
	subsidy := c.rules.subsidyAt(height + 1)
	advisesMining := strings.Contains(text, "to mine some") || strings.Contains(text, "the node mines for it")
	if advisesMining != (subsidy > inputFee) || advisesMining == strings.Contains(text, "ask somebody to pay") {
		c.Errorf("the next subsidy is %v CRN, but: %s", subsidy, text)
	}
	if depth, said := numberIn(text, `(\d+) blocks? deep`); said && depth != c.rules.maturity {
		c.Errorf("wrong maturity: %s", text)
	}
	if blocks, said := numberIn(text, `mine generate (\d+)`); said && blocks < c.rules.maturity {
		c.Errorf("too few blocks for a mature reward: %s", text)
	}
	if end, said := numberIn(text, `ended at block (\d+)`); said != (subsidy == 0) || said && end != c.rules.firstAtMost(0) {
		c.Errorf("wrong end of the rewards: %s", text)
	}
}
