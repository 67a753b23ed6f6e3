package compat_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// anyValue marks a recorded value that differs between runs. Only its type is compared.
const anyValue = "any value of type"

func typeOf(v any) string {
	switch v := v.(type) {
	case nil:
		return "null"
	case bool:
		return "boolean"
	case float64:
		return "number"
	case string:
		return "string"
	case []any:
		return "array"
	case map[string]any:
		if t, ok := v[anyValue].(string); ok {
			return t
		}
		return "object"
	}
	return fmt.Sprintf("%T", v)
}

// missing lists the promised fields that are gone, or have another type or value. New fields are allowed.
func missing(at string, promised, now any) []string {
	if typeOf(promised) == "anything" {
		return nil
	}
	if typeOf(promised) != typeOf(now) {
		return []string{fmt.Sprintf("%s: a %s was promised, it is %v", at, typeOf(promised), now)}
	}
	var lost []string
	switch promised := promised.(type) {
	case map[string]any:
		if promised[anyValue] != nil {
			return nil
		}
		fields := now.(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(promised)) {
			if value, there := fields[name]; there {
				lost = append(lost, missing(at+"."+name, promised[name], value)...)
			} else if name != "settling" { // present only in a node's first ten seconds
				lost = append(lost, fmt.Sprintf("%s.%s: promised, and gone", at, name))
			}
		}
	case []any:
		items := now.([]any)
		if len(items) != len(promised) {
			return []string{fmt.Sprintf("%s: %d items were promised, there are %d", at, len(promised), len(items))}
		}
		for i := range promised {
			lost = append(lost, missing(fmt.Sprintf("%s[%d]", at, i), promised[i], items[i])...)
		}
	default:
		if promised != now {
			lost = append(lost, fmt.Sprintf("%s: %v was promised, it is %v", at, promised, now))
		}
	}
	return lost
}

// stable returns what two runs of one program have in common.
func stable(a, b any) any {
	if typeOf(a) != typeOf(b) {
		return map[string]any{anyValue: "anything"}
	}
	switch one := a.(type) {
	case map[string]any:
		if one[anyValue] != nil {
			return a
		}
		common := map[string]any{}
		for name, value := range one {
			if other, there := b.(map[string]any)[name]; there && typeOf(value) == typeOf(other) {
				common[name] = stable(value, other)
			}
		}
		return common
	case []any:
		other, ok := b.([]any)
		if !ok || len(one) != len(other) {
			return map[string]any{anyValue: "array"}
		}
		common := make([]any, len(one))
		for i := range one {
			common[i] = stable(one[i], other[i])
		}
		return common
	}
	if a != b {
		return map[string]any{anyValue: typeOf(a)}
	}
	return a
}

// unstable lists the fields of which only the type is compared: values that depend on the machine, the build or the
// time, such as the traffic so far; prose; estimates that may be corrected; default ports, which 0.2.0 has moved;
// the judge's checks, which may grow; and transport_protocol_type, which must be one of Bitcoin Core's values.
var unstable = strings.Fields(`
	version subversion subver agent go platform genproclimit threads goroutines uptime seconds ping pingtime minping pingwait age score seen
	timeoffset warnings flushes failures hashes rate verificationprogress size_on_disk done assumptions
	risk odds enough probability nakamoto rosenfeld p2p rpc stratum checks power_permille transport_protocol_type
	low high quantiles idle waited bytessent bytesrecv totalbytessent totalbytesrecv *other*`)

// loosen replaces the values of unstable fields with their types.
func loosen(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for name, value := range v {
			if slices.Contains(unstable, name) {
				v[name] = map[string]any{anyValue: typeOf(value)}
			} else {
				v[name] = loosen(value)
			}
		}
	case []any:
		for i := range v {
			v[i] = loosen(v[i])
		}
	}
	return v
}

func TestComparisonReportsMissingOrChangedJSONFields(t *testing.T) {
	promised := stable(
		map[string]any{"height": 7.0, "at": 1.0, "tips": []any{"a"}, "once": true},
		map[string]any{"height": 7.0, "at": 2.0, "tips": []any{"a"}},
	)
	for _, c := range []struct {
		now  map[string]any
		lost int
	}{
		{map[string]any{"height": 7.0, "at": 3.0, "tips": []any{"a"}, "new": 1.0}, 0},
		{map[string]any{"height": 8.0, "at": 3.0, "tips": []any{"a"}}, 1},
		{map[string]any{"height": 7.0, "at": "3", "tips": []any{"a"}}, 1},
		{map[string]any{"height": 7.0, "tips": []any{}}, 2},
	} {
		if lost := missing("x", promised, c.now); len(lost) != c.lost {
			t.Errorf("%v: %d faults expected, got %q", c.now, c.lost, lost)
		}
	}
}
