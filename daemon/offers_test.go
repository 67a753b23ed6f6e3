package daemon_test

import (
	"slices"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/daemon"
	"cairn/daemon/internal/offer"
	"cairn/node"
	"cairn/p2p"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/wallet/classmate"
)

// offering is an argument to join for a node with a name and an offer, which dials the given peers.
func offering(name string, address chain.Address, peers ...*testNode) func(daemon.Config) daemon.Config {
	return func(cfg daemon.Config) daemon.Config {
		cfg.Network.Agent = "cairn/test(" + name + ")"
		cfg.Offer = func() (chain.Address, bool) { return address, true }
		return dialling(peers...)(cfg)
	}
}

// classmate returns what the node knows about another one.
func (tn *testNode) classmate(other *testNode) rpc.Classmate {
	class := tn.Backend.Network.Classmates()
	if i := slices.IndexFunc(class, func(n rpc.Classmate) bool { return n.ID == p2p.Name(other.self) }); i >= 0 {
		return class[i]
	}
	return rpc.Classmate{}
}

func (v *virtual) awaitOffer(on, of *testNode, payee string, address chain.Address) {
	v.Helper()
	v.within(20*time.Second, "the offer of "+payee+" arrives", func() bool {
		n := on.classmate(of)
		return n.Heard && n.Payee == payee && n.Address == v.p.FormatAddress(address)
	})
}

// ann ── relay ── relay ── bob ── late
func TestOfferCrossesNodesWithoutOffersAndFollowsRestarts(t *testing.T) {
	testenv.SkipIfShort(t)
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		ann := v.join(offering("ann", chaintest.Address(1)))
		relay := v.join(dialling(v.join(dialling(ann))))
		bob := v.join(offering("bob", chaintest.Address(2), relay))
		v.awaitOffer(bob, ann, "peer:ann", chaintest.Address(1))
		v.awaitOffer(ann, bob, "peer:bob", chaintest.Address(2))
		late := v.join(dialling(bob))
		v.awaitOffer(late, ann, "peer:ann", chaintest.Address(1))
		if n := late.classmate(relay); !n.Heard || n.Address != "" {
			t.Errorf("a node without an offer is listed as %+v", n)
		}

		ann.cfg = offering("anna", chaintest.Address(3), v.nodes[1])(ann.cfg)
		v.nodes[0] = ann.restart()
		v.awaitOffer(late, ann, "peer:anna", chaintest.Address(3))

		v.nodes[0].cfg.Offer = nil
		v.nodes[0] = v.nodes[0].restart()
		v.within(20*time.Second, "the offer is withdrawn", func() bool { return late.classmate(ann).Heard && late.classmate(ann).Address == "" })

		bob.online(false)
		v.within(time.Minute, "a node that is cut off is not heard", func() bool { return !relay.classmate(bob).Heard })
		for _, n := range v.nodes {
			n.wantNoBlame()
		}
	})
}

func TestClassmatesDoNotHearANodeThatLeftBeforeARestart(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		ann := v.join(offering("ann", chaintest.Address(1)))
		ben := v.join(offering("ben", chaintest.Address(2), ann))
		v.awaitOffer(ann, ben, "peer:ben", chaintest.Address(2))
		v.down.Store(true)
		v.nodes[0] = ann.restart()
		if n := v.nodes[0].classmate(ben); n.Heard || n.Name != "ben" {
			t.Errorf("the absent node is listed as %+v", n)
		}
	})
}

func TestOfferThatWasChangedIsNotBelieved(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		ann := v.join(offering("ann", chaintest.Address(1)))
		relay := v.join(dialling(ann))
		bob := v.join(dialling(relay))
		v.awaitOffer(bob, ann, "peer:ann", chaintest.Address(1))
		counter := uint64(1 << 62)
		send := func(signer *testNode, signed, sent chain.Address) error {
			counter++
			o := offer.Offer{Author: ann.self, Counter: counter, Agent: ann.cfg.Network.Agent, Address: signed}
			var err error
			if o.Sig, err = signer.Daemon.Network().Sign("cairn/offer", o.Signed()); err != nil {
				t.Fatal(err)
			}
			o.Address = sent
			return relay.Daemon.Network().SendOffers(t.Context(), bob.self, offer.Encode([]offer.Offer{o}))
		}
		noKey := chain.Address{31: 5} // no point of the curve has this x coordinate
		for name, err := range map[string]error{
			"changed by the relay": send(ann, chaintest.Address(1), chaintest.Address(6)),
			"signed by the relay":  send(relay, chaintest.Address(6), chaintest.Address(6)),
			"with no valid key":    send(ann, noKey, noKey),
		} {
			if err == nil {
				t.Errorf("an offer %s was accepted", name)
			}
		}
		if got := bob.classmate(ann).Address; got != v.p.FormatAddress(chaintest.Address(1)) {
			t.Errorf("bob would pay %s", got)
		}
		if err := send(ann, chaintest.Address(4), chaintest.Address(4)); err != nil {
			t.Errorf("an unchanged offer was refused: %v", err)
		}
		v.within(time.Minute, "a relay that keeps changing offers is dropped", func() bool {
			_ = send(ann, chaintest.Address(1), chaintest.Address(6))
			return len(bob.peers()) == 0
		})
	})
}

func TestPeerNamesOmitAddressThatTwoNodesOffer(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		v := newVirtual(t, chain.Regtest())
		hub := v.join(nil)
		ann, bob := v.join(offering("ann", chaintest.Address(1), hub)), v.join(offering("bob", chaintest.Address(2), hub))
		copycat := v.join(offering("cat", chaintest.Address(2), hub))
		v.awaitOffer(hub, ann, "peer:ann", chaintest.Address(1))
		v.awaitOffer(hub, bob, "peer:bob", chaintest.Address(2))
		v.awaitOffer(hub, copycat, "peer:cat", chaintest.Address(2))
		if names := hub.Backend.Network.PeerNames(); len(names) != 1 || names[hub.classmate(ann).Address] != "peer:ann" {
			t.Errorf("the names are %v", names)
		}
	})
}

func TestMarkIsOnlyOnRewardsForTheOwnWallet(t *testing.T) {
	offered, own := chaintest.Address(1), chaintest.Address(2)
	cfg := offering("ann", offered)(config(t, chain.Regtest()))
	cfg.Payee = func() (daemon.Payee, error) { return daemon.Payee{Address: own, IsOwn: true}, nil }
	byName := offering("cat", offered)(config(t, chain.Regtest()))
	byName.Payee = func() (daemon.Payee, error) { return daemon.Payee{Address: own}, nil }
	ann, donor := startWith(t, cfg), startWith(t, offering("bob", offered)(config(t, chain.Regtest())))
	isMarked := func(b *chain.Block, err error) bool {
		if err != nil {
			t.Fatal(err)
		}
		mark, ok := classmate.MarkOf(b.Coinbase)
		return ok && mark == offered
	}
	branch := func(pay chain.Address) (*chain.Block, error) {
		return ann.Node.Solve(t.Context(), node.NewTemplate(cfg.Params, ann.tip(), ann.tip().Time, 0, pay, nil))
	}
	for name, c := range map[string]struct{ got, want bool }{
		"a template":                   {isMarked(ann.Node.Template(t.Context())), true},
		"a branch":                     {isMarked(branch(own)), true},
		"a branch for another address": {isMarked(branch(chaintest.Address(3))), false},
		"Stratum":                      {isMarked(ann.Daemon.Work().Template(t.Context())), false},
		"another's wallet":             {isMarked(startWith(t, byName).Node.Template(t.Context())), false},
		"a fixed address":              {isMarked(donor.Node.Template(t.Context())), false},
	} {
		if c.got != c.want {
			t.Errorf("%s: marked is %v", name, c.got)
		}
	}
}
