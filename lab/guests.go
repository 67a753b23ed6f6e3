package lab

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"sync"
	"time"

	"cairn/rpc"
)

// Guest is a node that the lab shows, but neither runs nor controls, such as a student's own node. It exchanges blocks
// with one node of the lab, and reports its tips itself.
type Guest struct {
	Name     string  `json:"name"`
	Via      string  `json:"via"`      // name of the guest's only peer
	Address  string  `json:"address"`  // receives the guest's rewards
	HashRate float64 `json:"hashrate"` // in hashes per second
	Found    uint64  `json:"found"`    // number of blocks that the guest has mined
	// The guest's tips, oldest first. A report contains the current one, and the lab sets the time at which it was seen.
	Tips []rpc.TimelineBlock `json:"tips"`
}

// GuestReport is the state of a guest, as the process that runs it reports it.
type GuestReport struct {
	Guest
	Session string `json:"session"` // tells the guest from another one with the same name
	Left    bool   `json:"left"`    // whether the guest has stopped
}

const (
	guestTimeout = 15 * time.Second // a guest that does not report for this long has left
	maxGuestTips = 1000
)

var guestName = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^[\pL\pN][\pL\pN\pM_-]{0,15}$`)
})

// guestList contains the guests of a running lab. It is safe for concurrent use.
type guestList struct {
	mu   sync.Mutex
	list []*guestEntry // in the order in which they joined
}

type guestEntry struct {
	GuestReport
	reported time.Time
}

// update records a report. nodes contains the names of the lab's nodes.
func (l *guestList) update(r GuestReport, nodes []string, now time.Time) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expire(now)
	i := slices.IndexFunc(l.list, func(g *guestEntry) bool { return g.Name == r.Name })
	switch {
	case !guestName().MatchString(r.Name):
		return fmt.Errorf("the name %q must have 1 to 16 letters, digits, - or _", r.Name)
	case slices.Contains(nodes, r.Name) || i >= 0 && l.list[i].Session != r.Session:
		return fmt.Errorf("the lab already has a node %q", r.Name)
	case !slices.Contains(nodes, r.Via):
		return fmt.Errorf("the lab has no node %q", r.Via)
	case i < 0:
		i, l.list = len(l.list), append(l.list, new(guestEntry))
	}
	tips := l.list[i].Tips
	for _, tip := range r.Tips {
		if len(tips) == 0 || tips[len(tips)-1].ID != tip.ID {
			tip.Seen = now.UnixMilli()
			tips = append(tips, tip)
		}
	}
	r.Tips = tips[max(0, len(tips)-maxGuestTips):]
	l.list[i] = &guestEntry{r, now}
	return nil
}

func (l *guestList) expire(now time.Time) {
	l.list = slices.DeleteFunc(l.list, func(g *guestEntry) bool { return g.Left || now.Sub(g.reported) > guestTimeout })
}

// guestsWithTipsSince returns the guests that have a tip. Each has its current tip, and the earlier ones that were seen
// from the given time on, in Unix milliseconds.
func (l *guestList) guestsWithTipsSince(from int64, now time.Time) (guests []Guest) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expire(now)
	for _, entry := range l.list {
		g := entry.Guest
		for len(g.Tips) > 1 && g.Tips[0].Seen < from {
			g.Tips = g.Tips[1:]
		}
		if len(g.Tips) > 0 {
			guests = append(guests, g)
		}
	}
	return guests
}

// addGuestRoutes adds the routes through which other processes report and list guests.
func (p *page) addGuestRoutes(mux *http.ServeMux) {
	mux.HandleFunc("GET /guests", p.lab.requireBearerToken(func(w http.ResponseWriter, _ *http.Request) {
		answer(w, p.guests.guestsWithTipsSince(time.Now().UnixMilli(), time.Now()))
	}))
	mux.HandleFunc("POST /guests", p.lab.requireBearerToken(func(w http.ResponseWriter, req *http.Request) {
		var r GuestReport
		err := json.NewDecoder(http.MaxBytesReader(w, req.Body, MaxEvent)).Decode(&r)
		if err == nil {
			err = p.guests.update(r, (&Lab{Nodes: p.nodes}).Names(), time.Now())
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusUnprocessableEntity)
		}
	}))
}

// ReportGuest tells the process that runs the lab about a guest. Call it whenever the guest's tip changes, and every
// few seconds.
func (l *Lab) ReportGuest(ctx context.Context, r GuestReport) error {
	text, err := json.Marshal(r)
	if err == nil {
		_, err = l.sendControlRequest(ctx, http.MethodPost, "/guests", string(text))
	}
	return err
}

// Guests asks the process that runs the lab for its guests. The last tip of each is the current one.
func (l *Lab) Guests(ctx context.Context) (guests []Guest, err error) {
	return query[[]Guest](ctx, l, "/guests")
}
