package stall

import (
	"strings"
	"testing"
)

const (
	idPrefix = "12D3KooW-id-of-"
	addAnn   = "cairn peers add 127.0.0.1:29421"
)

var running = Neighbour{Running: true}

func nearby(name string, n Neighbour) change {
	n.ID, n.Name, n.Address = idPrefix+name, name, "127.0.0.1:29421"
	n.Start, n.Selector = "cairn node start "+name, " --node "+name
	return func(w *world) { w.Neighbours = append(w.Neighbours, n) }
}

func left(name string, secondsAgo int64) change {
	return func(w *world) {
		w.Former = append(w.Former, FormerPeer{ID: idPrefix + name, Name: name, Age: secondsAgo})
	}
}

func bans(name string) change {
	return func(w *world) { w.Trouble[idPrefix+name] = Trouble{UserBans: UserBans{Ban: "192.0.2.0/24"}} }
}

// dialsInVain adds a named peer that was never reached.
func dialsInVain(address string, t Trouble) change {
	t.Address = address
	return func(w *world) {
		w.Peers = append(w.Peers, Peer{ID: address, Missing: true})
		w.Trouble[address] = t
	}
}

func bansID(name string) change {
	return func(w *world) { w.Trouble[w.peer(name).ID] = Trouble{UserBans: UserBans{Ban: w.peer(name).ID}} }
}

func noVotes(w *world) { w.Depths.Validators, w.NoVotes = true, true }

func unseen(w *world) { w.Unseen = true }

func TestOfNamesCureForAbsentPeer(t *testing.T) {
	const check, unban = "cairn peers; cairn peers dismiss ben", "cairn peers unban 192.0.2.0/24"
	gone := vanishes("ben")
	refused := func(ip string) change {
		return has("ben", Trouble{Refused: true, Address: "/ip4/" + ip + "/tcp/29421"})
	}
	far := func(w *world) { w.peer("ben").Distant = true }
	checkCauses(t, []causeCase{
		{"the risk of giving up", []change{gone}, PeerAway, "confirmed payments may be undone", check},
		{"stopped", []change{gone, nearby("ben", Neighbour{})}, PeerAway, "because it has stopped", "cairn node start ben"},
		{"off", []change{gone, nearby("ben", Neighbour{Running: true, Off: true})}, PeerAway, "cut off", "cairn peers on --node ben"},
		{
			"its bans",
			[]change{gone, nearby("ben", Neighbour{Running: true, UserBans: NewUserBans([]string{"us", "127.0.0.0/8"})})},
			PeerAway, "banned", "cairn peers unban us --node ben; cairn peers unban 127.0.0.0/8 --node ben",
		},
		{"running", []change{gone, nearby("ben", running)}, PeerAway, "runs on this computer", addAnn},
		{"already dialled", []change{gone, refused("127.0.0.1"), nearby("ben", running)}, PeerAway, "start or reconnect it", check},
		{"no --invite", []change{gone, refused("192.0.2.1")}, PeerAway, "start ben with --invite", check},
		{"our ban", []change{gone, bans("ben")}, Banned, "has banned ben, and so misses its blocks and payments: run " +
			"`cairn peers unban 192.0.2.0/24`; the last resort is `cairn peers dismiss ben`", unban},
		{
			"our bans of two ids",
			[]change{gone, bansID("ben"), joins("cat", 9e5), vanishes("cat"), bansID("cat")},
			Banned, "the last resort is `cairn peers dismiss ben cat`", "cairn peers unban ben; cairn peers unban cat",
		},
		{
			"one ban of two peers",
			[]change{gone, bans("ben"), joins("cat", 9e5), vanishes("cat"), bans("cat")},
			Banned, "the last resort is `cairn peers dismiss ben cat`", unban,
		},
		{
			"its ban of our id",
			[]change{gone, func(w *world) { w.Name = "sam" }, nearby("ben", Neighbour{Running: true, UserBans: UserBans{Ban: "self"}})},
			PeerAway, "banned", "cairn peers unban sam --node ben",
		},
		{"an idle node may be a validator", []change{mines("ben", 0), gone, noVotes}, PeerAway, "mining or voting for", check},
		{"the middle stopped", []change{gone, far, left("cat", 5)}, PeerAway, "reconnect ben, or cat, which left at the same time", check},
		{"the middle was killed", []change{gone, far, joins("cat", 0), vanishes("cat")}, PeerAway, "reconnect ben, or cat, which left", check},
		{
			"the middle is here",
			[]change{gone, far, left("cat", 5), nearby("cat", Neighbour{})},
			PeerAway, "perhaps because cat, which left at the same time, has stopped", "cairn node start cat",
		},
		{"the far end is here", []change{gone, far, left("cat", 5), nearby("ben", running)}, PeerAway, "perhaps because cat left", addAnn},
		{"the middle is banned", []change{gone, far, left("cat", 5), bans("cat")}, Banned, "the last resort is `cairn peers dismiss ben`", unban},
		{"another left long before", []change{gone, far, left("cat", 31)}, PeerAway, "start or reconnect it", check},
		{"a direct peer has no middle", []change{gone, left("cat", 5)}, PeerAway, "start or reconnect it", check},
		{"no --peer", []change{nobodyMines, alone, idle(10), nearby("ann", running)}, NoPeers, "ann runs on this computer", addAnn},
		{"the other is stopped", []change{nobodyMines, alone, idle(10), nearby("ann", Neighbour{})}, NoPeers, "alone", "cairn mine start"},
		{"the miner is banned", []change{nobodyMines, idle(10), left("cat", 9), bans("cat")}, Banned, "has banned cat", unban},
		{"just switched on", []change{alone, paidAt(6), func(w *world) { w.Depths.Isolated = true }}, Reconnecting, "wait", ""},
	})
}

func TestOfStartsTheUsersOwnNodeFirst(t *testing.T) {
	const start, mine = "cairn node start ann", "cairn mine start"
	heavier := func(w *world) { w.peer("ben").Heavier = true }
	stalled := func(changes ...change) []change { return append([]change{nobodyMines, idle(10)}, changes...) }
	miner := Neighbour{Mines: true, Linked: true, DialsAll: true}
	checkCauses(t, []causeCase{
		{"heavier", []change{vanishes("ben"), heavier, nearby("ben", Neighbour{})}, PeerAway, "with a heavier chain", "cairn node start ben"},
		{"the only miner", stalled(alone, nearby("ann", miner)), NoPeers, "your miner ann has stopped", start},
		{"beside a peer", stalled(nearby("ann", miner)), NoMiner, "your miner ann has stopped", start},
		{"it does not dial", stalled(alone, nearby("ann", Neighbour{Mines: true, Linked: true})), NoPeers, "ann", start + "; " + addAnn},
		{"a former peer", stalled(left("ann", 9), nearby("ann", Neighbour{Mines: true})), NoMiner, "ann", start},
		{"of another project", stalled(alone, nearby("ann", Neighbour{Mines: true})), NoPeers, "alone", mine},
		{"of a class", stalled(alone, left("ann", 9), nearby("ann", Neighbour{Mines: true, KeptApart: true})), NoPeers, "alone", mine},
		{"of a class, running", stalled(alone, nearby("ann", Neighbour{Running: true, KeptApart: true})), NoPeers, "alone", mine},
	})
}

func TestOfNamesWrongPort(t *testing.T) {
	const forget = "cairn peers forget 127.0.0.1:"
	rpcPort := dialsInVain("/ip4/127.0.0.1/tcp/29422", Trouble{NoPeer: true})
	closed := func(port string) change { return dialsInVain("/ip4/127.0.0.1/tcp/"+port, Trouble{Refused: true}) }
	checkCauses(t, []causeCase{
		{"RPC port", []change{alone, rpcPort}, WrongPort, "may be an RPC port", addAnn + "; " + forget + "29422"},
		{"after the right one was added", []change{rpcPort}, WrongPort, "127.0.0.1:29422 answers", forget + "29422"},
		{"closed port", []change{alone, closed("2942"), nearby("ann", running)}, WrongPort, "no node listens", addAnn + "; " + forget + "2942"},
		{"not started yet", []change{alone, closed("29421"), nearby("ann", Neighbour{})}, PeerAway, "stopped", "cairn node start ann"},
	})
}

func TestOfSaysWhyPaymentHasNotArrived(t *testing.T) {
	checkCauses(t, []causeCase{
		{"off", []change{unseen, func(w *world) { w.NetworkOff = true }}, NetworkOff, "cut off", "cairn peers on"},
		{"a lone miner", []change{unseen, alone}, NoPeers, "no payment from another node", ""},
		{"beside another node", []change{unseen, alone, nearby("ann", running)}, NoPeers, "ann runs", addAnn},
		{"an idle sender", []change{unseen, mines("ben", 0), vanishes("ben"), nearby("ben", running)}, PeerAway, "ben is", addAnn},
	})
}

func TestOfAdvisesAStudentWithoutConnectionToRejoin(t *testing.T) {
	joined := func(w *world) { w.Rejoin = "ask for the new code" }
	const check = "cairn peers; cairn peers dismiss ben"
	checkCauses(t, []causeCase{
		{"no connection", []change{joined, vanishes("ben")}, PeerAway, "new code; otherwise, start or reconnect it", check},
		{"another peer", []change{joined, vanishes("ben"), joins("cat", 0)}, PeerAway, "branch: start or reconnect it", check},
		{
			"a network that was created anew",
			[]change{joined, vanishes("ben"), has("ben", Trouble{OtherNetwork: true, Address: "/ip4/127.0.0.1/tcp/1"})},
			OtherNetwork, "another network: ask for the new code; otherwise, start both", "cairn peers forget /ip4/127.0.0.1/tcp/1",
		},
	})
}

func TestOfDoesNotBlameAPeerWhoseClaimsAreRelayed(t *testing.T) {
	relayed := func(w *world) { w.peer("ben").Relayed = true }
	if c := causeAfter([]change{vanishes("ben"), relayed}); c != nil {
		t.Errorf("%+v", c)
	}
}

func TestCostOfVotesNamesTheBlocksThatAreNotFinal(t *testing.T) {
	for unfinal, want := range map[uint64]string{0: "", 41: ", which may undo up to 41 blocks"} {
		f := Facts{Conditions: Conditions{Unfinal: unfinal}}
		f.Neighbours = []Neighbour{{ID: "BEN", Start: "cairn node start ben"}}
		if got := f.cureOf(group{{ID: "BEN"}}); got.steps == nil || !strings.HasPrefix(got.cost, want) || want == "" && got.cost != "" {
			t.Errorf("with %d blocks that are not final, the cure is %+v", unfinal, got)
		}
	}
}

func TestOfListsNoCommandsBesideStoppedService(t *testing.T) {
	const start = "sudo systemctl start cairn"
	const both = "run `" + start + "` and then `" + addAnn + "`"
	asService := func(w *world) { w.Neighbours[0].Start = start }
	miner := nearby("ben", Neighbour{Mines: true, Linked: true})
	checkCauses(t, []causeCase{
		{"one step", []change{vanishes("ben"), nearby("ben", Neighbour{}), asService}, PeerAway, "`" + start + "`", ""},
		{"two steps", []change{vanishes("ben"), miner, asService}, PeerAway, both, ""},
		{"the only miner", []change{nobodyMines, alone, idle(10), miner, asService}, NoPeers, both, ""},
	})
}
