package sim

import (
	"fmt"
	"strings"

	"cairn/lab/scenario"
)

// Undecided is the result of Battle for a lieutenant on whose node no order became final.
const Undecided = "undecided"

// Battle simulates the Byzantine generals problem with generals that are validators. The order is a payment, and a
// lieutenant obeys it once it is final. If the commander is loyal, the traitors stay silent. Otherwise, he gives each
// half of the loyal generals another order, and the traitors keep the halves apart for a while and vote with both.
// Battle returns what each loyal lieutenant does: "attack", "retreat" or Undecided.
func Battle(ended func() error, generals, traitors int, treachery bool, seed uint64) (orders []string, err error) {
	s, err := scenario.Parse(battleScenario(generals, traitors, treachery))
	if err != nil {
		return nil, err
	}
	p, err := newPlay(s, seed, func(cfg *Config) { cfg.Share = true })
	if err == nil {
		err = p.run(ended)
	}
	if err != nil {
		return nil, err
	}
	lieutenants := p.n.hosts[:generals-traitors]
	if !treachery {
		lieutenants = lieutenants[1:]
	}
	for _, h := range lieutenants {
		order := Undecided
		for _, l := range p.rec.labLines {
			if l.Name != "" && l.ID != nil && p.isTxConfirmed(h.lastFinalBlock(), *l.ID) {
				order = strings.ToLower(l.Name)
			}
		}
		orders = append(orders, order)
	}
	return orders, nil
}

// battleScenario returns the scenario of a Battle. The traitors are the last nodes. The commander is the first node if
// he is loyal, and otherwise the last.
func battleScenario(generals, traitors int, treachery bool) string {
	loyal := generals - traitors
	text := fmt.Sprintf("nodes %d\nvalidators all\nblocks every 1s\nlinks 20ms\npower%s%s\n",
		generals, strings.Repeat(" 1", loyal), strings.Repeat(" 0", traitors))
	if generals > 20 { // every vote crosses every link
		text += "topology random 3\n"
	}
	if !treachery {
		return text + fmt.Sprintf("until 80s\nat 0s stop%s\nat 0s node1 pays node1 1 as ATTACK\n", names(loyal, generals))
	}
	for t := loyal; t < generals; t++ {
		text += fmt.Sprintf("at 0s turn %s %s\n", name(t), scenario.DoubleVoting)
	}
	return text + fmt.Sprintf(`until 140s
at 0s cut%s |%s
at 0s %[3]s pays %[3]s 1 as ATTACK via node1
at 0s %[3]s pays %[3]s 1 as RETREAT with the coin of ATTACK via %[4]s
at 80s heal
`, names(0, (loyal+1)/2), names((loyal+1)/2, loyal), name(generals-1), name(loyal-1))
}

// names returns the names of a range of nodes, each after a space.
func names(from, to int) string {
	var text strings.Builder
	for i := from; i < to; i++ {
		text.WriteString(" " + name(i))
	}
	return text.String()
}
