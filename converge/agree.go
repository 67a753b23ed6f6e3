package converge

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"
)

// Fresh is how long a peer's claim about its tip remains valid: three times the interval at which honest peers repeat
// the claim.
const Fresh = 30 * time.Second

// Row states how deep a block or transaction is on one node. Create rows only for our own node, its connected peers
// and the peers that the operator named, because an attacker can create any number of other identities.
type Row struct {
	Name  string `json:"name"`
	Fresh bool   `json:"fresh"` // whether the node's claim about its tip is still valid (see the constant Fresh); always true for our own node
	Depth Depth  `json:"depth"`
}

// depthIfClaimFresh returns the field Depth, or an unknown depth if the node's claim about its tip is too old.
func (r Row) depthIfClaimFresh() Depth {
	if !r.Fresh {
		return Depth{}
	}
	return r.Depth
}

// Summary combines the depths of one block or transaction on several nodes.
type Summary struct {
	Nodes []string `json:"nodes"` // names of the counted nodes
	Known int      `json:"known"` // number of counted nodes whose claim about their tip is still valid and whose depth is known
	All   Depth    `json:"all"`   // depth that every counted node has reached; unknown if it is unknown on any of them
	// depth that more than half of the counted nodes have reached; a node whose depth is unknown counts as not having
	// reached it
	Quorum Depth  `json:"quorum"`
	Note   string `json:"note,omitempty"`
}

// Summarize combines the depths of all rows.
func Summarize(rows []Row) Summary {
	s := Summary{Nodes: names(rows), Note: note(rows)}
	if len(rows) == 0 {
		return s
	}
	depths := ranked(rows)
	for _, d := range depths {
		if d.Known {
			s.Known++
		}
	}
	s.All = depths[len(depths)-1]
	s.Quorum = depths[Quorum.requiredNodeCount(len(rows))-1]
	return s
}

// ranked returns the depths of the rows, deepest first and unknown ones last.
func ranked(rows []Row) []Depth {
	depths := make([]Depth, len(rows))
	for i, r := range rows {
		depths[i] = r.depthIfClaimFresh()
	}
	slices.SortStableFunc(depths, func(a, b Depth) int { return cmp.Compare(b.sortKey(), a.sortKey()) })
	return depths
}

func (d Depth) sortKey() int64 {
	if !d.Known {
		return Off - 1
	}
	return d.N
}

func names(rows []Row) []string {
	list := make([]string, len(rows))
	for i, r := range rows {
		list[i] = r.Name
	}
	return list
}

func note(rows []Row) string {
	switch len(rows) {
	case 0:
		return "no node was counted"
	case 1:
		return "no peer was counted: only this node's view is known"
	}
	return ""
}

// Who states how many nodes must have reached a depth: All, Quorum, or a positive number.
type Who int

const (
	// All means that every counted node must have reached the depth.
	All Who = 0
	// Quorum means that more than half of the counted nodes must have reached the depth.
	Quorum Who = -1
)

// ParseWho parses "all", "quorum" or a positive number of nodes.
func ParseWho(s string) (Who, error) {
	switch s {
	case "all":
		return All, nil
	case "quorum":
		return Quorum, nil
	}
	n, err := strconv.Atoi(s)
	if err != nil || n < 1 {
		return 0, fmt.Errorf("%q is not a number of nodes: use all, quorum or a positive number", s)
	}
	return Who(n), nil
}

// String returns the form that ParseWho accepts.
func (w Who) String() string {
	switch w {
	case All:
		return "all"
	case Quorum:
		return "quorum"
	}
	return strconv.Itoa(int(w))
}

// requiredNodeCount returns how many nodes must have reached a depth if n nodes are counted. The result is at least
// one.
func (w Who) requiredNodeCount(n int) int {
	switch w {
	case All:
		return max(n, 1)
	case Quorum:
		return n/2 + 1
	}
	return int(w)
}

// Count is the result of Agreed: whether enough nodes have reached a depth.
type Count struct {
	Yes   bool     `json:"agreed"`
	Have  int      `json:"have"`  // number of nodes that have reached the depth given to Agreed
	Need  int      `json:"need"`  // number of nodes that must have reached the depth given to Agreed
	Nodes []string `json:"nodes"` // names of the counted nodes
	Note  string   `json:"note,omitempty"`
}

// Agreed reports whether enough nodes have reached the depth n. The last argument says how many nodes are enough. A
// node does not count as having reached n if its depth is unknown or its claim about its tip is too old.
func Agreed(rows []Row, n int64, who Who) Count {
	v := Count{Need: who.requiredNodeCount(len(rows)), Nodes: names(rows), Note: note(rows)}
	for _, r := range rows {
		if r.depthIfClaimFresh().Reaches(n) {
			v.Have++
		}
	}
	v.Yes = v.Have >= v.Need
	if v.Need > len(rows) && len(rows) > 0 {
		v.Note = fmt.Sprintf("%d nodes must agree, but only %d can be counted", v.Need, len(rows))
	}
	return v
}
