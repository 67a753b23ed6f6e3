package scenario

// Effect says what an event has done to which nodes, for programs that show a run.
type Effect struct {
	Action string   `json:"action"`           // as Action.Verb
	Nodes  []string `json:"nodes,omitempty"`  // names of Event.Nodes; `all` is resolved
	Others []string `json:"others,omitempty"` // names of Event.Others: the receivers of messages, or the victim of a turn
}

// Effect returns the effect of an event in a network whose nodes have the given names.
func (e *Event) Effect(names []string) Effect {
	named := func(nodes []int) (list []string) {
		for _, i := range nodes {
			list = append(list, names[i])
		}
		return list
	}
	return Effect{Action: e.Action.Verb(), Nodes: named(e.Nodes), Others: named(e.Others)}
}
