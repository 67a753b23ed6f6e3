package configfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2/unstable"
)

// maxKeys limits the keys and sections of a file, because the decoder compares each with all earlier ones. The program
// has far fewer settings.
const maxKeys = 5000

// maxKeyLength limits a key together with its section, whose name is repeated for each of its keys.
const maxKeyLength = 1000

// A definition is a line that sets a key, or begins a section.
type definition struct {
	key      string // with its section, as in wait.nodes
	isHeader bool
	offset   int      // in the file's text
	nonText  []string // the keys on this line whose values cannot be text; see nonTextKeys
}

// findDefinitions returns the definitions before the first syntax error, unless the text has too many keys.
func findDefinitions(text string) (definitions []definition, err error) {
	var parser unstable.Parser
	parser.Reset([]byte(text))
	section := ""
	for keys := 0; parser.NextExpression(); {
		expression := parser.Expression()
		keys += countKeys(expression)
		if keys > maxKeys {
			return nil, fmt.Errorf("it has more than %d keys: check that it is the right file", maxKeys)
		}
		d := readDefinition(expression)
		if len(section)+longestKey(expression) > maxKeyLength {
			return nil, fmt.Errorf("line %d has a key of more than %d bytes: check that it is the right file",
				1+strings.Count(text[:d.offset], "\n"), maxKeyLength)
		}
		if d.isHeader {
			section = d.key + "."
		} else {
			d.key = section + d.key
			d.nonText = nonTextKeys(d.key, expression.Value())
		}
		definitions = append(definitions, d)
	}
	return definitions, nil
}

func readDefinition(expression *unstable.Node) definition {
	d := definition{isHeader: expression.Kind != unstable.KeyValue}
	var parts []string
	for key := expression.Key(); key.Next(); {
		parts, d.offset = append(parts, string(key.Node().Data)), int(key.Node().Raw.Offset)
	}
	d.key = strings.Join(parts, ".")
	return d
}

// plainValue matches the whole numbers and dates whose spelling the decoder keeps, unlike that of 0x10 or 1_000.
var plainValue = regexp.MustCompile(`^(0|-?[1-9]\d*|\d{4}-\d\d-\d\d)$`)

// nonTextKeys returns the key, or those in its inline table, whose value is neither a string nor a plainValue.
func nonTextKeys(key string, value *unstable.Node) (keys []string) {
	switch value.Kind {
	case unstable.String:
	case unstable.Array:
		for elements := value.Children(); elements.Next() && keys == nil; {
			keys = nonTextKeys(key, elements.Node())
		}
	case unstable.InlineTable:
		for pairs := value.Children(); pairs.Next(); {
			pair := pairs.Node()
			keys = append(keys, nonTextKeys(key+"."+readDefinition(pair).key, pair.Value())...)
		}
	default:
		if !plainValue.Match(value.Data) {
			return []string{key}
		}
	}
	return keys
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

// longestKey returns the length of the longest key in an expression, including its parts in inline tables.
func longestKey(node *unstable.Node) int {
	own, inner := 0, 0
	for children := node.Children(); children.Next(); {
		if child := children.Node(); child.Kind == unstable.Key {
			own += len(child.Data) + len(".")
		} else {
			inner = max(inner, longestKey(child))
		}
	}
	return own + inner
}

func (f *File) line(d definition) int { return 1 + strings.Count(f.text[:d.offset], "\n") }

// contains reports whether a key is the definition's own, or below it.
func (d definition) contains(key string) bool {
	return key == d.key || strings.HasPrefix(key, d.key+".")
}

// definitionOf returns the line that sets a key, perhaps as a part of an inline table.
func (f *File) definitionOf(key string) (found definition) {
	for _, d := range f.definitions {
		if d.contains(key) && len(d.key) > len(found.key) {
			found = d
		}
	}
	return found
}

// conflictOn returns the definition on a line, and the earlier definition with which it conflicts. The decoder's error
// names only the later line.
func (f *File) conflictOn(line int) (first, second definition, isConflict bool) {
	i, isDefinition := slices.BinarySearchFunc(f.definitions, line, func(d definition, line int) int { return f.line(d) - line })
	if !isDefinition {
		return first, second, false
	}
	second = f.definitions[i]
	for _, d := range f.definitions[:i] {
		if second.contains(d.key) || !d.isHeader && d.contains(second.key) {
			return d, second, true
		}
	}
	return first, second, false
}
