package nodecmd

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/pflag"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/flagname"
	"cairn/cmd/internal/valuetext"
)

// networkRules is a network that has no genesis block yet.
type networkRules struct {
	params     *chain.Params
	premine    chain.Amount
	difficulty int64          // hashes that each of the first blocks needs on average
	hashes     *atomic.Uint64 // number of hashes that the search for the genesis block has tried
}

const (
	maxSpacing = 24 * time.Hour
	maxBlocks  = 1 << 31 // limit for the halving and the maturity
	// gentleHashes is about what a node hashes in a second at gentleRate.
	gentleHashes = 1 << 20
	// maxDifficulty limits the first difficulty, at which the genesis block must be mined too.
	maxDifficulty = 1_000_000_000
)

// devRules returns the rules of dev, without its prefunded coins.
func devRules(name string) networkRules {
	p := chain.DevLike(name, nil)
	return networkRules{params: p, difficulty: p.Spacing * gentleHashes, hashes: new(atomic.Uint64)}
}

func (r networkRules) funds(owner chain.Address) []chain.Output {
	if r.premine == 0 {
		return nil
	}
	return []chain.Output{{Value: r.premine, To: owner}}
}

// ruleFlags lists the flags that set a rule, in the order in which they are applied. An empty value keeps dev's rule,
// and its key out of the network file.
var ruleFlags = []struct {
	name, usage string
	set         func(r *networkRules, value string) error
}{
	{"prefix", "the `LETTERS` that begin each address; networks with another prefix refuse it (default dcrn)", (*networkRules).setPrefix},
	{"spacing", "the average `TIME` between blocks, in seconds or like 2m (default 2)", (*networkRules).setSpacing},
	{"subsidy", "the `CRN` that each block creates before the first halving (default 50)", (*networkRules).setSubsidy},
	{"halving", "the `BLOCKS` from one halving of the subsidy to the next (default 2102400)", (*networkRules).setHalving},
	{"premine", "the `CRN` that the genesis block pays to the wallet of home (default 0)", (*networkRules).setPremine},
	{"maturity", "the `BLOCKS` after which a reward or the premine can be spent (default 3)", (*networkRules).setMaturity},
	{"block-size", "the maximum `SIZE` of a block, in bytes or like 1MB (default 250kB)", (*networkRules).setBlockSize},
	{
		"difficulty", "the `HASHES` that each of the first blocks needs, like 500k or 20M (default about 1M for each second of --spacing)",
		(*networkRules).setDifficulty,
	},
}

// ruleOptions has the values of ruleFlags by their names.
type ruleOptions map[string]*string

func (o ruleOptions) addFlags(f *pflag.FlagSet) {
	for _, flag := range ruleFlags {
		o[flag.name] = f.String(flag.name, "", flag.usage)
	}
}

// rules returns the rules that the flags specify.
func (o ruleOptions) rules(env *cmdutil.Env, name string) (networkRules, error) {
	r := devRules(name)
	for _, flag := range ruleFlags {
		if !env.IsSet(flag.name) {
			continue
		}
		if err := flag.set(&r, strings.TrimSpace(*o[flag.name])); err != nil {
			return r, cmdutil.Usagef("%w %q: %w", flagname.Wrong(flag.name), *o[flag.name], err)
		}
	}
	r.params.Genesis = chain.NewGenesis(0, 0, "", r.funds(chain.Address{}))
	if _, ok := r.params.Supply(); !ok {
		return r, cmdutil.Usagef("the supply would exceed %s CRN: it is --premine plus about twice --subsidy times --halving, "+
			"so lower one of them", chain.MaxAmount.Text())
	}
	return r, nil
}

// prefixLetters is stricter than bech32, which also allows digits and punctuation: --join accepts only letters.
var prefixLetters = regexp.MustCompile(`^[a-z]{1,10}$`)

func (r *networkRules) setPrefix(value string) error {
	if !prefixLetters.MatchString(value) {
		return errors.New("give 1 to 10 letters from a to z, like club")
	}
	if slices.Contains([]string{"bc", "tb", "bcrt"}, value) {
		return errors.New("addresses of Bitcoin begin with it: choose another")
	}
	for _, name := range chain.Networks() {
		if p, err := chain.Network(name); err == nil && p.Prefix == value && value != r.params.Prefix {
			return fmt.Errorf("addresses of the network %s begin with it: choose another", name)
		}
	}
	r.params.Prefix = value
	return nil
}

func (r *networkRules) setSpacing(value string) error {
	d, err := parseInterval(value)
	if err != nil || d < time.Second || d > maxSpacing || d%time.Second != 0 {
		return fmt.Errorf("give whole seconds from 1 to %.0f, or a duration like 2m", maxSpacing.Seconds())
	}
	r.params.SetSpacing(int64(d / time.Second))
	r.difficulty = min(r.params.Spacing*gentleHashes, maxDifficulty)
	return nil
}

func (r *networkRules) setSubsidy(value string) (err error) {
	r.params.InitialSubsidy, err = parseCRN(value, 1, chain.MaxSubsidy)
	return err
}

func (r *networkRules) setPremine(value string) (err error) {
	r.premine, err = parseCRN(value, 0, chain.MaxAmount)
	return err
}

func parseCRN(value string, least, most chain.Amount) (chain.Amount, error) {
	a, err := chain.ParseAmount(strings.TrimSpace(strings.TrimSuffix(strings.ToUpper(value), "CRN")))
	if err != nil || a < least || a > most {
		return 0, fmt.Errorf("give an amount from %s CRN to %s CRN, written like 12 or 0.5", least.Text(), most.Text())
	}
	return a, nil
}

func (r *networkRules) setHalving(value string) (err error) {
	r.params.Halving, err = parseBlocks(value)
	return err
}

func (r *networkRules) setMaturity(value string) (err error) {
	r.params.Maturity, err = parseBlocks(value)
	return err
}

func parseBlocks(value string) (uint64, error) {
	n, err := strconv.ParseUint(value, 10, 64)
	if err != nil || n < 1 || n > maxBlocks {
		return 0, fmt.Errorf("give a number of blocks from 1 to %d", uint64(maxBlocks))
	}
	return n, nil
}

func (r *networkRules) setBlockSize(value string) error {
	size, err := valuetext.ParseHashrate(strings.TrimRight(value, "bB")) // it has the same prefixes
	if err != nil || size < chain.MinBlockLimit || size > chain.MaxBlockLimit {
		return fmt.Errorf("give %d to %d bytes, written like 250000, 250kB or 1MB", chain.MinBlockLimit, chain.MaxBlockLimit)
	}
	r.params.MaxBlock = int(math.Round(size))
	return nil
}

func (r *networkRules) setDifficulty(value string) error {
	hashes, err := valuetext.ParseHashrate(value)
	if err != nil || hashes < 2 || hashes > maxDifficulty {
		return fmt.Errorf("give 2 to %d hashes, written like 500k or 20M; later blocks adapt to the miners", maxDifficulty)
	}
	r.difficulty = int64(hashes)
	return nil
}

// voteOptions has the flags that say how validators vote.
type voteOptions struct {
	depth uint64
	epoch time.Duration
}

func (o *voteOptions) addFlags(f *pflag.FlagSet) {
	f.Uint64Var(&o.depth, "depth", 2, "the `NUMBER` of confirmations that a block needs before validators vote for it")
	f.DurationVar(&o.epoch, "epoch", 2*time.Second, "the time for one round of votes; it must be several times the delay of a message")
}

// validators returns a committee without members.
func (o voteOptions) validators() (*chain.Validators, error) {
	v := &chain.Validators{Depth: o.depth, Epoch: chain.Time(o.epoch.Milliseconds())}
	check := func(flag string, trial chain.Validators) error {
		trial.Members = []chain.Validator{{Name: "any"}}
		if err := trial.Check(); err != nil {
			return cmdutil.Usagef("%w: %w", flagname.Wrong(flag), err)
		}
		return nil
	}
	return v, cmp.Or(check("depth", chain.Validators{Depth: v.Depth, Epoch: chain.MinEpoch}), check("epoch", *v))
}
