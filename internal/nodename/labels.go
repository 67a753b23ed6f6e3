package nodename

import "maps"

// Unique returns the shown names of nodes by id, given their user agents by id. Names are not verified, so a name that
// several nodes use is omitted.
func Unique(agents map[string]string) map[string]string {
	names, users := map[string]string{}, map[string]int{}
	for id, agent := range agents {
		if name := Shown(agent); name != "" {
			names[id] = name
			users[name]++
		}
	}
	maps.DeleteFunc(names, func(_, name string) bool { return users[name] > 1 })
	return names
}

// ShortID returns the last characters of a node's id, which stand for a node without a name. The first characters are
// the same for all nodes.
func ShortID(id string) string {
	const tail = 8
	if len(id) <= tail+1 {
		return id
	}
	return "…" + id[len(id)-tail:]
}
