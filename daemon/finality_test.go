package daemon_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cairn/chain"
	"cairn/chain/chaintest"
	"cairn/chain/schnorr"
	"cairn/converge/stall"
	"cairn/daemon"
	"cairn/node/finality"
	"cairn/rpc"
	"cairn/test/testenv"
	"cairn/test/testfile"
)

// withValidator returns a network whose only validator votes for blocks with two confirmations, and her key.
func withValidator(t *testing.T) (*chain.Params, *schnorr.PrivateKey) {
	t.Helper()
	key, err := schnorr.NewPrivateKey([32]byte{31: 1})
	if err != nil {
		t.Fatal(err)
	}
	p := chain.Regtest()
	p.Validators = &chain.Validators{Depth: 2, Epoch: chain.MinEpoch, Members: []chain.Validator{{Name: "ann", Key: key.Public()}}}
	p.Genesis = chain.NewGenesis(1_700_000_000, p.Easiest, p.Validators.Memo(), nil)
	chaintest.Mine(p, p.Genesis)
	return checked(t, p), &key
}

// unusedVotes returns a folder for votes which proves that a key has never voted.
func unusedVotes(t *testing.T, key *schnorr.PrivateKey) string {
	t.Helper()
	votes := t.TempDir()
	testfile.Write(t, filepath.Join(votes, finality.RecordKey), finality.UnusedRecord(key.Public()))
	return votes
}

// voting starts a node whose folder for votes is given. The key is nil for an observer.
func voting(t *testing.T, cfg daemon.Config, votes string, key *schnorr.PrivateKey) *testNode {
	t.Helper()
	cfg.Votes, cfg.Validator = votes, key
	return startWith(t, cfg)
}

func TestValidatorWithoutVotesListensUnlessItsKeyIsUnused(t *testing.T) {
	p, key := withValidator(t)
	for votes, listens := range map[string]bool{t.TempDir(): true, unusedVotes(t, key): false} {
		var status rpc.Status
		asking(t, voting(t, config(t, p), votes, key))(&status, "getstatus")
		if why := status.Finality.Abstains; (why != "") != listens {
			t.Errorf("the validator abstains because %q; it should listen: %v", why, listens)
		}
	}
}

func TestValidatorListensIfItsVotesAreAnOlderCopy(t *testing.T) {
	testenv.SkipIfShort(t)
	inBubble(t, func(t *testing.T) {
		p, key := withValidator(t)
		v, votes, backup := newVirtual(t, p), unusedVotes(t, key), t.TempDir()
		ann := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.Votes, cfg.Validator = votes, key
			return cfg
		})
		for _, folder := range []string{votes, backup} {
			ann.generate(3)
			time.Sleep(5 * time.Second)
			ann.Close()
			if folder == votes && os.CopyFS(backup, os.DirFS(votes)) != nil {
				t.Fatal("no backup")
			}
			ann.cfg.Votes = folder
			ann = ann.restart()
			v.nodes[0] = ann
			if why := ann.Node.Finality().Abstains; (why != "") != (folder == backup) {
				t.Errorf("the validator abstains because %q", why)
			}
		}
		ann.Close()
		ann.cfg.Votes = unusedVotes(t, key) // a backup from before the first vote
		v.nodes[0] = ann.restart()
		if v.nodes[0].Node.Finality().Abstains == "" {
			t.Error("the validator takes its key for unused")
		}
	})
}

func TestCauseNamesLossOfFinalBlock(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p, key := withValidator(t)
		v, votes := newVirtual(t, p), unusedVotes(t, key)
		ann := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.Votes, cfg.Validator = votes, key
			return cfg
		})
		ann.generate(3)
		time.Sleep(5 * time.Second)
		backup := ann.cfg.Store
		for _, disk := range []daemon.Store{config(t, p).Store, backup} {
			ann.Close()
			ann.cfg.Store = disk
			ann = ann.restart()
			v.nodes[0] = ann
			time.Sleep(20 * time.Second)
			if cause := ann.cause(); (cause.Variant == stall.NoSource) != (disk != backup) {
				t.Errorf("with the old chain: %v; the cause is %+v", disk == backup, cause)
			}
		}
	})
}

func TestValidatorVotesAgainWheneverItHasStopped(t *testing.T) {
	inBubble(t, func(t *testing.T) {
		p, key := withValidator(t)
		v, votes := newVirtual(t, p), unusedVotes(t, key)
		ann := v.join(func(cfg daemon.Config) daemon.Config {
			cfg.Votes, cfg.Validator = votes, key
			return cfg
		})
		for run := 900 * time.Millisecond; run < 1200*time.Millisecond; run += 40 * time.Millisecond { // around its first tick
			ann.generate(3)
			time.Sleep(run)
			ann.Close()
			ann = ann.restart()
			v.nodes[0] = ann
			if why := ann.Node.Finality().Abstains; why != "" {
				t.Fatalf("after a run of %v, the validator abstains because %q", run, why)
			}
		}
	})
}

// genesis ── 1 ── 2 (final) ── 3
//
//	╰── five blocks, which the observer ignores
func TestFinalBlockReachesObserverAndOutweighsWork(t *testing.T) {
	p, key := withValidator(t)
	ann := voting(t, config(t, p), unusedVotes(t, key), key)
	observer := voting(t, config(t, p, ann), t.TempDir(), nil)
	events, ask := listen(t, observer.serve(), ""), asking(t, observer)
	ids := ann.generate(3)
	events.until(about(rpc.EventFinality, ids[1]))
	until(t, "the observer has the tip", sameTip(ann, observer))

	rival := chaintest.Open(p).Grow(5, "rival", chaintest.Address(1))
	for _, b := range rival {
		_ = observer.Node.SubmitBlock(t.Context(), b.Block()) // getstory below shows that the node has stored them
	}
	var status rpc.Status
	ask(&status, "getstatus")
	if status.Tip != ids[2] || status.Syncing || status.Headers != 3 || status.Finality.Final.Block != ids[1] || *status.FinalHeight != 2 {
		t.Errorf("%+v", status)
	}
	var story rpc.Story
	ask(&story, "getstory")
	if len(story.Blocks) != 1 || story.Blocks[0].Height != 5 || !story.Blocks[0].Duel.Final {
		t.Errorf("%+v", story)
	}
	for id, want := range map[chain.Hash]bool{ids[0]: true, ids[1]: true, ids[2]: false, rival[0].ID(): false} {
		var header rpc.Header
		var info rpc.ConvergenceInfo
		ask(&header, "getblockheader", id)
		ask(&info, "getconvergence", id)
		if *header.Final != want || *info.Final != want {
			t.Errorf("block %d: final is %v and %v, want %v", header.Height, *header.Final, *info.Final, want)
		}
	}
	var evidence finality.Evidence
	ask(&evidence, "getevidence")
	if found, err := evidence.Verify(); err != nil || len(found.Final) != 1 || found.Final[0].Block != ids[1] {
		t.Errorf("%+v, %v", found, err)
	}
}

func TestDamagedVotesNameTheNextStepAndLeftoversAreRemoved(t *testing.T) {
	p, key := withValidator(t)
	for advice, key := range map[string]*schnorr.PrivateKey{"Delete this folder": nil, "the validator's key": key} {
		cfg := config(t, p)
		cfg.Votes, cfg.Validator = t.TempDir(), key
		for _, name := range []string{"state", "state.new-1", "evidence.json.new-2"} {
			testfile.Write(t, filepath.Join(cfg.Votes, name), []byte{1, 2, 3})
		}
		if _, err := daemon.New(cfg); err == nil || !strings.Contains(err.Error(), advice) {
			t.Errorf("got %v, want %q", err, advice)
		}
		if left, _ := os.ReadDir(cfg.Votes); len(left) != 1 || left[0].Name() != "state" {
			t.Errorf("the folder contains %v", left)
		}
	}
}
