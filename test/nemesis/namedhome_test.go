package nemesis_test

import (
	"fmt"
	"path"
	"slices"
	"time"
)

// The nodes that a seed of named nodes may create.
const (
	home = iota // home, ben, cat and dan are on the plan's network, where they fork
	ben
	cat
	dan
	benBackup  // the backups lie beside the folders of ben and home
	homeBackup // never runs, and is called home too
	homeCopy   // a test runs homeCopy and benCopy in its own copies of these folders
	benCopy
	devHome
	otherHome // otherHome and kim are on a further network
	kim
	rosa // rosa and sam join the class
	sam
	teacher // the only node on the second computer
	shop    // shop, ann, bob and eve are on market
	ann
	bob
	eve

	nobody = -1
)

// The networks. The last four are named networks, and ben is the only validator of senate.
const (
	dev     = "dev"
	regtest = "regtest"
	club    = "club"
	senate  = "senate"
	class   = "class"
	market  = "market"
)

// namedNetworks are those that a user creates on demand, and may delete.
var namedNetworks = []string{club, senate, class}

// A household is what the test knows about all these nodes at one moment, by number.
type household []member

// A member is one node of a household, whether or not it exists.
type member struct {
	Name     string
	Network  string
	Computer int
	Dir      string // begins with ~, the home directory on its computer

	folder
	nodeState
	Settings settings

	// What the user has done to it.
	Killed      bool          // whether its last process was killed
	Deleted     bool          // whether a node in its folder has ever been deleted
	IsValidator bool          // whether it has the key of its network's validator
	DiskFull    bool          // whether its disk is nearly full
	StartedAt   time.Duration // time of its last start
	Dismissed   []dismissal
	Invalidated []string // blocks that the user has invalidated on it

	// What the test has seen.
	Final     string        // its final block, or ""
	Bans      []string      // ids of the peers that it has banned
	Met       []int         // nodes whose tips it has received since its chain or folder is new
	Heard     []int         // nodes that it may ever have been connected to, directly or through others
	ChangedAt time.Duration // when its tip or its final block last changed
	Generated bool          // whether its chain is as its own `cairn mine generate` has left it
	Known     bool          // whether it has ever been connected, or named as a peer
	Noted     bool          // whether it is not running, and its folder must show the work of its chain
	NotedID   bool          // whether the folder must also show the ids of the blocks
}

// A folder describes the files in a data directory.
type folder struct {
	Exists    bool // whether it has the key of a node
	HasChain  bool
	HasWallet bool
}

// newHousehold returns the nodes of a plan whose forks are on the given network.
func newHousehold(network string) household {
	named := func(name, network string) member {
		return member{Name: name, Network: network, Dir: "~/.cairn/nodes/" + name}
	}
	usual := func(name, network string, computer int) member {
		return member{Name: name, Network: network, Computer: computer, Dir: "~/.cairn/" + network}
	}
	copied := func(name string) member { return member{Name: name, Network: network, Dir: "~/project/" + name} }
	other := otherNetwork(network)
	return household{
		home: usual("home", network, 0), ben: named("ben", network), cat: named("cat", network), dan: named("dan", network),
		benBackup: named("ben-old", network), homeBackup: {Name: "home", Network: network, Dir: "~/.cairn/" + network + "-old"},
		homeCopy: copied("home2"), benCopy: copied("ben2"),
		devHome: usual("home", dev, 0), otherHome: usual("home", other, 0), kim: named("kim", other),
		rosa: named("rosa", class), sam: usual("sam", class, 0), teacher: usual("teacher", class, 1),
		shop: usual("shop", market, 2), ann: usual("ann", market, 3), bob: usual("bob", market, 4), eve: usual("eve", market, 5),
	}
}

func otherNetwork(network string) string {
	if network == regtest {
		return club
	}
	return regtest
}

// originals maps each copy to the node from whose folder it is made.
var originals = map[int]int{homeBackup: home, benBackup: ben, homeCopy: home, benCopy: ben}

func isCopy(node int) bool {
	_, found := originals[node]
	return found
}

// twins returns the other folders that have a node's id.
func (h household) twins(node int) []int {
	return without(h.where(func(m *member) bool { return m.Exists && m.ID != "" && m.ID == h[node].ID }), node)
}

// noteDelay is the time after which the folder of a running node must show its chain.
const noteDelay = 2 * time.Second

// hasNotedChain reports whether the folder of a running node must show its chain at a time.
func (m *member) hasNotedChain(at time.Duration) bool {
	return m.Generated || at-m.ChangedAt >= noteDelay
}

// hasOwnFolder reports whether the node has a --data-dir of the user's choice.
func (m *member) hasOwnFolder() bool { return !m.isHome() && !m.isNamed() }

// isHome reports whether the node is the one that commands on its network use by default.
func (m *member) isHome() bool { return m.Dir == "~/.cairn/"+m.Network }

// isNamed reports whether the node has its name from its folder.
func (m *member) isNamed() bool { return path.Dir(m.Dir) == "~/.cairn/nodes" }

// where returns the numbers of the nodes for which keep returns true.
func (h household) where(keep func(m *member) bool) (nodes []int) {
	for node := range h {
		if keep(&h[node]) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// first returns the first node for which keep returns true, or nobody.
func (h household) first(keep func(m *member) bool) int { return append(h.where(keep), nobody)[0] }

// on returns the existing nodes of a network, on all computers.
func (h household) on(network string) []int {
	return h.where(func(m *member) bool { return m.Exists && m.Network == network })
}

// others returns the other existing nodes of a node's network.
func (h household) others(node int) []int { return without(h.on(h[node].Network), node) }

// side returns the nodes to which a node is connected, directly or through others, including itself.
func (h household) side(node int) []int {
	var s scene
	for _, m := range h {
		s = append(s, m.nodeState)
	}
	return s.side(node)
}

// without returns a new list, because the copies of a household share their lists.
func without[T comparable](list []T, unwanted T) []T {
	return slices.DeleteFunc(slices.Clone(list), func(element T) bool { return element == unwanted })
}

// with returns a new list that contains an element once.
func with[T comparable](list []T, element T) []T { return append(without(list, element), element) }

func (m *member) String() string {
	if m.Name == "home" && !m.isHome() {
		return m.Dir
	}
	return m.Name + " on " + m.Network
}

// String returns a line for each existing node.
func (h household) String() (text string) {
	for _, m := range h {
		if m.Exists {
			text += fmt.Sprintf("\n  %v: height %d, tip %.8s, %s", &m, m.Height, m.Tip, h.describe(&m))
		}
	}
	return text
}

func (h household) describe(m *member) (text string) {
	switch {
	case m.Killed:
		text = "killed"
	case !m.Running:
		text = "stopped"
	case m.Off:
		text = "switched off"
	default:
		text = fmt.Sprint("connected to ", h.names(m.Connected))
	}
	if m.DiskFull {
		text += ", its disk is nearly full"
	}
	if len(m.Met) > 0 {
		text += fmt.Sprint(", has met ", h.names(m.Met))
	}
	for _, d := range m.Dismissed {
		text += fmt.Sprint(", has dismissed ", h.names(h.where(func(other *member) bool { return other.ID == d.ID })))
	}
	if len(m.Invalidated) > 0 {
		text += fmt.Sprintf(", has invalidated %.8s", m.Invalidated)
	}
	if m.Final != "" {
		text += fmt.Sprintf(", final block %.8s", m.Final)
	}
	return text + m.Settings.String()
}

func (h household) names(nodes []int) (list []string) {
	for _, node := range nodes {
		list = append(list, h[node].Name)
	}
	return list
}
