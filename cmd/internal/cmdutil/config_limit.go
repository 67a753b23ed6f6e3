package cmdutil

import (
	"fmt"

	"github.com/pelletier/go-toml/v2"
	"github.com/pelletier/go-toml/v2/unstable"
)

// maxConfigKeys limits the keys and sections of a config file, because the decoder compares each with all earlier ones.
// The program has far fewer settings.
const maxConfigKeys = 5000

// decodeConfig decodes the text of a config file, unless it has too many keys.
func decodeConfig(text string) (table map[string]any, err error) {
	var parser unstable.Parser
	parser.Reset([]byte(text))
	for keys := 0; parser.NextExpression(); { // Unmarshal reports syntax errors
		keys += countKeys(parser.Expression())
		if keys > maxConfigKeys {
			return nil, fmt.Errorf("it has more than %d keys: check that it is the right file", maxConfigKeys)
		}
	}
	err = toml.Unmarshal([]byte(text), &table)
	return table, err
}

func countKeys(node *unstable.Node) (keys int) {
	if node.Kind == unstable.Key {
		return 1
	}
	for children := node.Children(); children.Next(); {
		keys += countKeys(children.Node())
	}
	return keys
}
