package sim

import (
	"math/bits"

	"cairn/chain"
)

// event is a scheduled event. Events at the same time are processed in the order in which they were added.
type event struct {
	at   chain.Time
	kind eventKind
	host int32 // index of the host that processes the event
	link int32 // index of the link over which a message arrives
	life int32 // value of host.life, or of way.epoch for a message, when the event was added; if it has changed since, the event is dropped
	what any   // content of the event; always a pointer, because storing a pointer in an interface allocates no memory
}

type eventKind uint8

const (
	evGossip   eventKind = iota // a gossip message arrives
	evRequest                   // a request arrives
	evAnswer                    // an answer arrives, which may be an error
	evProgress                  // a receipt for a request arrives, or the first byte of an answer
	evPoll                      // a request for the ids in a mempool arrives by the shortcut; life is the expected travel time of the answer
	evPolled                    // its answer arrives, unless it is empty
	evFailed                    // a request has failed or timed out
	evStep                      // a delay that the sync protocol requested has passed
	evTick                      // a tick of the node is due
	evCall                      // a function that the simulator scheduled is called
)

// queue is a timing wheel: it has a list of events for each of the next wheelSize milliseconds. If there are many
// events per millisecond, it is several times as fast as a heap. Events that are further in the future wait in
// separate lists, one for each half turn of the wheel.
type queue struct {
	now   chain.Time
	slots [wheelSize][]event
	used  [wheelSize / 64]uint64 // bit set of the slots that contain events
	next  int                    // index of the next event in the current slot, slots[now%wheelSize]
	idle  bool                   // whether all events up to the time in the field now have been processed
	count int
	far   map[chain.Time][]event // events that are too far in the future for the wheel, by half turn
	spare [][]event

	// These fields record which events the lookahead has already examined: all events before the time seen, and the
	// first events at this time. The field looked is the number of the latter.
	seen   chain.Time
	looked int
	coming []uint32 // for each host, the number of examined events that are still in the queue; nil if there is no lookahead
}

const (
	wheelSize = 1 << 14
	halfTurn  = wheelSize / 2
)

func (q *queue) push(e event) {
	q.count++
	q.placeByTime(e)
}

func (q *queue) placeByTime(e event) {
	if e.at < q.now {
		e.at = q.now
	}
	if e.at >= q.now+wheelSize {
		if q.far == nil {
			q.far = map[chain.Time][]event{}
		}
		turn := e.at / halfTurn
		q.far[turn] = append(q.far[turn], e)
		return
	}
	slot := &q.slots[e.at%wheelSize]
	if *slot == nil && len(q.spare) > 0 {
		*slot = q.spare[len(q.spare)-1]
		q.spare = q.spare[:len(q.spare)-1]
	}
	*slot = append(*slot, e)
	if e.at < q.seen {
		q.coming[e.host]++
	}
	at := e.at % wheelSize
	q.used[at/64] |= 1 << (at % 64)
}

// nextPosition returns the position that an event would have among the events at the given time if it were added now.
func (q *queue) nextPosition(at chain.Time) int32 { return int32(len(q.slots[at%wheelSize])) }

// isProcessed reports whether an event with the given time and position would already have been processed.
func (q *queue) isProcessed(at chain.Time, place int32) bool {
	return at < q.now || at == q.now && (int(place) < q.next || q.idle)
}

// nextEventTime returns the time of the next event after the current time, or the start of the wheel's next half turn
// if that is earlier.
func (q *queue) nextEventTime() chain.Time {
	at := q.now + 1
	for turn := (q.now/halfTurn + 1) * halfTurn; at < turn; at = (at/64 + 1) * 64 {
		if rest := q.used[at%wheelSize/64] >> (at % 64); rest != 0 {
			return at + chain.Time(bits.TrailingZeros64(rest))
		}
	}
	return at
}

// pop removes and returns the next event if it happens by the given time. Otherwise, it returns false. The queue's
// time never advances past the given time, so that events can still be added for any later time.
func (q *queue) pop(end chain.Time) (event, bool) {
	if q.count == 0 {
		return event{}, false
	}
	for {
		slot := &q.slots[q.now%wheelSize]
		if q.next < len(*slot) {
			e := (*slot)[q.next]
			(*slot)[q.next].what = nil
			if q.nextIsExamined() {
				q.coming[e.host]--
			}
			q.next++
			q.count--
			return e, true
		}
		if q.now >= end {
			return event{}, false
		}
		if *slot != nil {
			q.spare = append(q.spare, (*slot)[:0])
			*slot = nil
			at := q.now % wheelSize
			q.used[at/64] &^= 1 << (at % 64)
		}
		q.next = 0
		if q.now = min(q.nextEventTime(), end); q.now%halfTurn == 0 {
			turn := q.now/halfTurn + 1 // this half turn now fits into the wheel: move its events from far to their slots
			for _, e := range q.far[turn] {
				q.placeByTime(e)
			}
			delete(q.far, turn)
		}
	}
}

// nextIsExamined reports whether the lookahead has already examined the next event. If so, the field coming includes
// the event.
func (q *queue) nextIsExamined() bool { return q.now < q.seen || q.now == q.seen && q.next < q.looked }

// examineUntil calls show(e, next) for each event up to the given time that it has not examined yet. The argument next
// is true if the event is the first one that its host will process. examineUntil stops at an event for which show
// returns false, and at a scheduled function call, because the function may change anything. The next call continues at
// that event.
func (q *queue) examineUntil(until chain.Time, show func(e *event, next bool) bool) {
	if q.seen < q.now || q.seen == q.now && q.looked < q.next {
		q.seen, q.looked = q.now, q.next
	}
	for ; q.seen <= until; q.seen, q.looked = q.seen+1, 0 {
		for slot := q.slots[q.seen%wheelSize]; q.looked < len(slot); q.looked++ {
			e := &slot[q.looked]
			if e.kind == evCall || !show(e, q.coming[e.host] == 0) {
				return
			}
			q.coming[e.host]++
		}
	}
}
