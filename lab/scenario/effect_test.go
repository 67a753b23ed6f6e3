package scenario

import (
	"reflect"
	"testing"
)

func TestEffectNamesActionAndNodes(t *testing.T) {
	names := []string{"ann", "ben"}
	ann, ben := names[:1], names[1:]
	for text, want := range map[string]Effect{
		"wipe all":               {"wipe", names, nil},
		"power ben 3":            {"power", ben, nil},
		"cut ann > ben":          {"cut", ann, ben},
		"turn ann censoring ben": {"turn", ann, ben},
		"ann pays ben 1":         {"pays", nil, nil},
	} {
		e, err := Command(names, text)
		if got := e.Effect(names); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", text, got, err)
		}
	}
}
