package walletcmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"cairn/chain"
	"cairn/cmd/internal/cmdutil"
	"cairn/cmd/internal/localnode"
	"cairn/cmd/internal/localwallet"
	"cairn/cmd/internal/nodeclient"
	"cairn/cmd/internal/walletview"
	"cairn/internal/english"
	"cairn/rpc"
	"cairn/wallet"
)

// fundingAdvice returns a sentence that says how a wallet without coins gets some, given the state of its node. It
// returns "" if it cannot ask a node on a server, because a new node would take that one's address.
func fundingAdvice(env *cmdutil.Env, w *wallet.Wallet) string {
	p, err := localwallet.Params(env, w)
	if _, hasServer := env.IgnoredServer(); err != nil || hasServer {
		return ""
	}
	m, err := nodeclient.FetchMiningInfo(env)
	_, isOwn := env.Target().SilentNode()
	isStopped := isOwn && errors.Is(err, rpc.ErrNoNode)
	if isStopped {
		m.Blocks = env.Target().Nodes().On(p).Height()
	}
	switch ended := localwallet.EndedSubsidy(p, m.Blocks+1); {
	case err != nil && !isStopped:
		return ""
	case ended != "":
		return fmt.Sprintf("%s; ask somebody to pay the address that `%s` prints", ended, env.ToSameNode("cairn wallet address"))
	case isStopped:
		return fmt.Sprintf("to mine some, run %s", env.MinerAdvice(p))
	case p.OnDemand && !m.Mining.On:
		return fmt.Sprintf("to mine some, run `%s`", env.ToSameNode(fmt.Sprint("cairn mine generate ", p.Maturity+1)))
	case !minesFor(m, p, w):
		return ""
	case m.Mining.Pause != nil:
		return "the node's mining is " + m.Mining.Pause.String()
	case !m.Mining.On:
		return fmt.Sprintf("to mine some, run `%s`", env.ToSameNode("cairn mine start"))
	}
	return fmt.Sprintf("the node mines for it, and a reward can be spent once it is %s", maturityWords(p))
}

func maturityWords(p *chain.Params) string {
	return english.Plural(p.Maturity, "block", "blocks") + " deep"
}

// minesFor reports whether a node's block rewards go to a wallet. Only the addresses that a node has recently
// handed out, and the first one, are compared.
func minesFor(m rpc.MiningInfo, p *chain.Params, w *wallet.Wallet) bool {
	pays := func(i uint32) bool {
		a, err := w.Address(wallet.Receive, i)
		return err == nil && p.FormatAddress(a) == m.Pay
	}
	next := w.Next(wallet.Receive)
	for i := next - min(next, wallet.Gap); i < next; i++ {
		if pays(i) {
			return true
		}
	}
	own, err := w.RewardAddress()
	return pays(0) || err == nil && p.FormatAddress(own) == m.Pay
}

// rewardPatience returns the maximum time that `cairn send` waits for a wallet's first reward. The user of a named
// network has chosen its pace, and so expects a longer wait.
func rewardPatience(p *chain.Params) time.Duration {
	if localnode.IsNamedNetwork(p) {
		return 6 * time.Minute
	}
	return time.Minute
}

// withFirstReward is like withSpender. If do fails because the wallet has nothing to spend yet, and its node is about
// to change that, withFirstReward tries again after each block. The wallet is not locked in between.
func (o *spendOptions) withFirstReward(env *cmdutil.Env, read func(*walletview.View) error, do func(*spender) error) error {
	began := time.Now()
	for first := true; ; first = false {
		var last *spender
		err := o.withSpender(env, read, func(s *spender) error {
			last = s
			return do(s)
		})
		if short, ok := errors.AsType[*wallet.NotEnough](err); !ok || o.dryRun || !last.rewardWillCover(short) {
			return err
		}
		if first {
			env.Notes()(fmt.Sprintf("waiting until the wallet's first reward is %s …", maturityWords(last.Params)))
		}
		if !last.awaitBlock(began.Add(rewardPatience(last.Params))) {
			return err
		}
	}
}

// awaitBlock reports whether the node gets its next block before the deadline.
func (s *spender) awaitBlock(deadline time.Time) bool {
	ctx, cancel := context.WithDeadline(s.env.Context(), deadline)
	defer cancel()
	return s.Node.Call(ctx, "waitforblockheight", nil, s.Height+1) == nil
}

// rewardWillCover reports whether a wallet that has only immature coins, or none, gets enough from its node's miner
// soon.
func (s *spender) rewardWillCover(short *wallet.NotEnough) bool {
	p := s.Params
	soon := !p.OnDemand && float64(p.Maturity)*float64(p.Spacing) <= rewardPatience(p).Seconds()/6
	willCover := short.WaitingHelps() || short.Need <= p.Subsidy(s.Height+1)
	if !soon || short.Have > 0 || !willCover {
		return false
	}
	m, err := nodeclient.FetchMiningInfo(s.env)
	return err == nil && m.Mining.On && !m.Mining.IsPaused() && minesFor(m, p, s.Wallet)
}
