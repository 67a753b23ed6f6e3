package generals

import "strings"

// oral is an unsigned message. Its receiver cannot prove to others what the sender said.
type oral struct {
	to    byte
	path  string // numbers of the generals who forwarded the order, one byte each, starting with the commander
	order Order
}

// Oral runs the algorithm OM(m), where m is the number of traitors. IC1 and IC2 (see the package comment) hold if
// more than two thirds of the generals are loyal.
func Oral(b Battle) Result {
	heard := make([]map[string]Order, b.Generals) // for each lieutenant, the orders that he received, by the path of the message
	var post []oral
	for i := byte(1); int(i) < b.Generals; i++ {
		heard[i] = map[string]Order{}
		post = append(post, oral{i, "\x00", b.commanderOrderFor(i)})
	}
	messages := 0
	for len(post) > 0 {
		m := post[0]
		post = post[1:]
		messages++
		heard[m.to][m.path] = m.order
		post = append(post, b.relayMessages(m)...)
	}
	return b.outcome(messages, func(i byte) Order { return b.majorityOrder(i, heard[i], "\x00") })
}

// relayMessages returns the messages by which the receiver of m forwards the order to all generals who are not in its
// path. A traitor forwards the opposite order.
func (b *Battle) relayMessages(m oral) (list []oral) {
	if len(m.path) > b.Traitors {
		return nil
	}
	order := m.order
	if b.isTraitor(m.to) {
		order = order.opposite()
	}
	path := m.path + string([]byte{m.to})
	for i := byte(1); int(i) < b.Generals; i++ {
		if strings.IndexByte(path, i) < 0 {
			list = append(list, oral{i, path, order})
		}
	}
	return list
}

// majorityOrder returns the order that a lieutenant attributes to the last general in path. The lieutenant decides by
// majority: he counts the order that he received from this general, and those that the other lieutenants claim to
// have received from him.
func (b *Battle) majorityOrder(lieutenant byte, heard map[string]Order, path string) Order {
	order := heard[path]
	if len(path) > b.Traitors {
		return order
	}
	votes, attack := 1, int(order)
	for i := byte(1); int(i) < b.Generals; i++ {
		if i != lieutenant && strings.IndexByte(path, i) < 0 {
			votes++
			attack += int(b.majorityOrder(lieutenant, heard, path+string([]byte{i})))
		}
	}
	if 2*attack > votes {
		return Attack
	}
	return Retreat
}
