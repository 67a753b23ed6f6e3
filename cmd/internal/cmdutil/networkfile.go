package cmdutil

import (
	"fmt"

	"cairn/chain"
)

// readNetwork reads a network file that the user has named.
func (env *Env) readNetwork(path string) (*chain.Params, error) {
	text, err := ReadText(path, env.In)
	if err != nil {
		return nil, err
	}
	p, err := ParseTyped(text, func(text string) (*chain.Params, error) { return chain.ParseParams([]byte(text)) })
	if err != nil {
		return nil, fmt.Errorf("%s: %w; the file network.json in any node's data directory is a valid example", path, err)
	}
	return p, nil
}
