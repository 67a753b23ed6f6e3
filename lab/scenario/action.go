package scenario

import "slices"

// Action is the kind of an event.
type Action uint8

// Actions of events. Recorded files contain their numbers, so a new action goes last.
const (
	Pay      Action = iota
	Cut             // separates the groups of nodes in Groups from each other
	Mute            // messages from Nodes to Others are lost
	Lose            // Percent of the messages from Nodes to Others are lost
	Slow            // messages from Nodes to Others are delayed by By
	Heal            // ends cuts, losses and delays: all of them or, if Groups is set, only those between these groups
	Stop            // shuts the node down gracefully
	Kill            // ends the node's process immediately, as kill -9 does
	Start           // starts a stopped node, or an absent node for the first time
	Pause           // suspends the node's process
	Resume          // resumes the node's process after a pause
	Wipe            // stops the node if it runs, deletes its chain and starts it; the wallet and the host key are kept
	Skew            // sets the node's clock ahead of the machine's clock by By
	Power           // sets the node's weight, Node.Power, to Share
	Turn            // changes the node's behaviour to Behaviour
	HashRate        // sets the total hash rate to Percent of what it was at the start

	actionCount
)

// actionSpec describes an action for the parser, the lab, the simulator and the judge.
type actionSpec struct {
	verb   string
	parse  func(*parser, *words, *Event) // parses the arguments
	scope  Scope
	traits Trait
	needs  []Process // states of a node in which the action applies to it; nil means all
	leaves Process   // state of the node afterwards, if scope is OnProcess
}

var (
	ifRunning = []Process{Running}
	ifPaused  = []Process{Paused}
	ifStopped = []Process{Stopped}
	ifStarted = []Process{Running, Paused}

	targets = (*parser).parseTargets
)

var actions = [actionCount]actionSpec{
	Pay: {verb: "pays", parse: (*parser).parsePayment, scope: OnPayments, traits: NeedsCoins, needs: ifRunning},

	Cut:  {verb: "cut", parse: (*parser).parseCut, scope: OnLinks, traits: Separates},
	Mute: {verb: "cut", parse: (*parser).parseCut, scope: OnLinks, traits: Separates | LosesMessages},
	Lose: {verb: "lose", parse: (*parser).parseLoss, scope: OnLinks, traits: LosesMessages},
	Slow: {verb: "slow", parse: (*parser).parseDelay, scope: OnLinks},
	Heal: {verb: "heal", parse: (*parser).parseHeal, scope: OnLinks, traits: EndsFault | NeedsRecovery},

	Stop:   {verb: "stop", parse: targets, scope: OnProcess, needs: ifStarted, leaves: Stopped, traits: EndsProcess},
	Kill:   {verb: "kill", parse: targets, scope: OnProcess, needs: ifStarted, leaves: Stopped, traits: EndsProcess},
	Start:  {verb: "start", parse: targets, scope: OnProcess, needs: ifStopped, leaves: Running, traits: EndsFault | NeedsRecovery},
	Pause:  {verb: "pause", parse: targets, scope: OnProcess, needs: ifRunning, leaves: Paused},
	Resume: {verb: "resume", parse: targets, scope: OnProcess, needs: ifPaused, leaves: Running, traits: EndsFault | NeedsRecovery},
	Wipe:   {verb: "wipe", parse: targets, scope: OnProcess, leaves: Running, traits: EndsProcess | NeedsRecovery},

	Skew:     {verb: "skew", parse: (*parser).parseSkew, scope: OnClock, traits: NeedsRecovery},
	Power:    {verb: "power", parse: (*parser).parseWeightChange, scope: OnMining},
	HashRate: {verb: "hashrate", parse: (*parser).parseHashRate, scope: OnMining},
	Turn:     {verb: "turn", parse: (*parser).parseBehaviourChange, scope: OnConduct, traits: NeedsCoins, needs: ifStarted},
}

// Scope is the part of a network that an action changes.
type Scope uint8

// Scopes of actions. An unknown action has none of them.
const (
	OnPayments Scope = iota + 1
	OnLinks
	OnProcess // the processes of Event.Nodes
	OnClock
	OnMining
	OnConduct
)

// Trait is a property that several actions share. Traits are bits, and can be combined with |.
type Trait uint8

// Traits of actions.
const (
	Separates     Trait = 1 << iota // begins a partition, in one direction or in both
	LosesMessages                   // sets the rate of loss on links
	EndsProcess                     // ends the node's process, and with it any Byzantine behaviour
	EndsFault                       // reconnects links, or lets a halted node run
	NeedsRecovery                   // nodes may need time afterwards until they follow the same chain
	NeedsCoins                      // uses coins of the genesis block
)

// Actions returns all actions.
func Actions() []Action {
	list := make([]Action, actionCount)
	for i := range list {
		list[i] = Action(i)
	}
	return list
}

// ActionOf returns the first action with the given verb.
func ActionOf(verb string) (a Action, known bool) {
	i := slices.IndexFunc(actions[:], func(spec actionSpec) bool { return spec.verb == verb })
	return Action(max(0, i)), i >= 0
}

// spec returns the action's row of the table, or an empty one if the action is unknown.
func (a Action) spec() actionSpec {
	if a >= actionCount {
		return actionSpec{}
	}
	return actions[a]
}

// Verb returns the action's word in a scenario file.
func (a Action) Verb() string { return a.spec().verb }

// Scope returns the part of the network that the action changes.
func (a Action) Scope() Scope { return a.spec().scope }

// Has reports whether the action has a trait.
func (a Action) Has(t Trait) bool { return a.spec().traits&t != 0 }

// Halts reports whether the action stops or pauses a running node.
func (a Action) Halts() bool {
	next, _ := Running.After(a)
	return next != Running
}
