package labdir

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// maxAnswer limits a lab's answers, in bytes. The longest contains its past changes, with up to 2,048 links each.
const maxAnswer = 64 << 20

// Client sends requests to the process that runs a lab.
type Client struct {
	Dir         string
	Addr, Token string // of the control server
}

// Send returns the answer to a request, however long that takes.
func (c Client) Send(ctx context.Context, method, path, body string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+c.Addr+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	req.Header.Set("Authorization", "Bearer "+c.Token)
	answer, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, fmt.Errorf("the lab in %s does not answer: %w", c.Dir, cmp.Or(context.Cause(ctx), err))
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(io.LimitReader(answer.Body, maxAnswer))
	if err != nil {
		return nil, err
	}
	if answer.StatusCode >= http.StatusBadRequest {
		return nil, errors.New(string(bytes.TrimSpace(text)))
	}
	return text, nil
}
