package rpc

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// StreamEvent is an event that Follow has received. The first one has no name: it only confirms that the client will
// receive all later events.
type StreamEvent struct {
	ID   string          // pass this id to Follow to resume after this event
	Name string          // name of the event, such as EventConnected or EventReorg
	Data json.RawMessage // the event's data in JSON; its type depends on the name
}

const (
	maxEvent = 4 << 20       // maximum size of an event in bytes; the largest ReorgEvent is smaller
	silence  = 3 * heartbeat // time without a heartbeat after which the connection is considered dead
)

// Follow passes every event from the node to the function tell, until ctx ends or the connection fails. It returns
// the reason why it stopped. The parameter last is the id of the event after which to resume. If it is "", Follow
// starts with the next event.
func (c *Client) Follow(ctx context.Context, last string, tell func(StreamEvent)) error {
	return c.follow(ctx, eventsPath, last, tell)
}

// FollowLatest is like Follow, but the node sends only its latest event, and then pauses for the given time, which must
// be between a millisecond and a minute. It suits clients that use events only as a signal to poll.
func (c *Client) FollowLatest(ctx context.Context, every time.Duration, tell func(StreamEvent)) error {
	return c.follow(ctx, fmt.Sprintf("%s?every=%d", eventsPath, every.Milliseconds()), "", tell)
}

func (c *Client) follow(ctx context.Context, path, last string, tell func(StreamEvent)) error {
	ctx, leave := context.WithCancelCause(ctx)
	defer leave(nil)
	resp, err := c.openEventStream(ctx, path, last)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	gone := time.AfterFunc(silence, func() { leave(fmt.Errorf("the node at %s sent no heartbeat", c.addr)) })
	defer gone.Stop()
	lines := bufio.NewScanner(resp.Body)
	lines.Buffer(nil, maxEvent)
	var next StreamEvent
	greeted := false
	for lines.Scan() {
		gone.Reset(silence)
		if lines.Text() != "" {
			next.parseLine(lines.Text())
			continue
		}
		if next.Name != "" || !greeted {
			tell(next)
			greeted = true
		}
		next = StreamEvent{}
	}
	return errors.Join(context.Cause(ctx), lines.Err(), fmt.Errorf("the node at %s closed the event stream", c.addr))
}

func (c *Client) openEventStream(ctx context.Context, path, last string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+c.addr+path, nil)
	if err != nil {
		return nil, fmt.Errorf("address %q of the node: write HOST:PORT: %w", c.addr, err)
	}
	user, password, unread := c.auth.loadCredentials()
	if unread == nil {
		req.SetBasicAuth(user, password)
	}
	if last != "" {
		req.Header.Set("Last-Event-ID", last)
	}
	resp, err := c.once.Do(req)
	switch {
	case err != nil:
		return nil, c.unreachableError(err)
	case resp.StatusCode == http.StatusUnauthorized:
		err = c.deniedError(unread)
	case resp.StatusCode != http.StatusOK || resp.Header.Get("Content-Type") != "text/event-stream":
		err = fmt.Errorf("the node at %s has no event stream: %s", c.addr, resp.Status)
	default:
		return resp, nil
	}
	return nil, errors.Join(err, resp.Body.Close())
}

// parseLine parses one line of an event's text and sets the field that the line contains.
func (e *StreamEvent) parseLine(line string) {
	key, value, _ := strings.Cut(line, ":")
	value = strings.TrimPrefix(value, " ")
	switch key {
	case "id":
		e.ID = value
	case "event":
		e.Name = value
	case "data":
		e.Data = json.RawMessage(value)
	}
}
