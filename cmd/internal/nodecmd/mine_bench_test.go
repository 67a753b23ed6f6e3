package nodecmd

import (
	"testing"

	"cairn/miner/sha256d"
)

func TestBenchMeasuresAliasOnlyIfNamed(t *testing.T) {
	all := hashMethods([]sha256d.Kernel{{Name: "hybrid", AliasOf: "shani"}, {Name: "shani"}})
	for flag, want := range map[string]string{"": "shani", "shani": "shani", "hybrid": "hybrid"} {
		got, err := chosenMethods(flag, all)
		if err != nil || len(got) != 1 || got[0].name != want {
			t.Errorf("--kernel %q selects %v, %v; want only %s", flag, got, err, want)
		}
	}
}
