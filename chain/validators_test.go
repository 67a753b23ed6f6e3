package chain_test

import (
	"encoding/json"
	"strings"
	"testing"

	"cairn/chain"
	"cairn/chain/chaintest"
)

// fileWithValidators returns a network file with two validators.
func fileWithValidators(t *testing.T) string {
	t.Helper()
	v := &chain.Validators{
		Depth: 2, Epoch: 2000,
		Members: []chain.Validator{{Name: "ann", Key: chain.PublicKey{0xaa}}, {Name: "ben", Key: chain.PublicKey{0xbb}}},
	}
	g := chain.NewGenesis(1_800_000_000, 0x207fffff, v.Memo(), chain.PrefundedOutputs())
	p := chain.DevLike("club", g)
	chaintest.Mine(p, g)
	p.Validators = v
	if _, err := chain.NewParams(p); err != nil {
		t.Fatal(err)
	}
	text, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestValidatorsSurviveTheNetworkFile(t *testing.T) {
	file := fileWithValidators(t)
	p, err := chain.ParseParams([]byte(file))
	if err != nil {
		t.Fatal(err)
	}
	if again, _ := json.Marshal(p); string(again) != file {
		t.Errorf("the file changes:\n%s\n%s", file, again)
	}
	hint, list := strings.Index(file, `"validators need cairn 0.4.0 or later"`), strings.Index(file, `"validators"`)
	if hint < 0 || hint > list {
		t.Errorf("older versions do not meet the hint first: %s", file)
	}
}

func TestValidatorsCannotBeEditedInTheNetworkFile(t *testing.T) {
	file := fileWithValidators(t)
	const other = "not created for these validators"
	for _, c := range []struct{ old, edited, want string }{
		{`"ann"`, `"eve"`, other},
		{`"aa00`, `"cc00`, other},
		{`"depth":2`, `"depth":3`, other},
		{`"epoch_ms":2000`, `"epoch_ms":2001`, other},
		{`"ann"`, `"ben"`, "same name or key"},
		{`"aa00`, `"bb00`, "same name or key"},
		{`"ann"`, `"Ann"`, "lower-case"},
		{`"aa00`, `"aa`, "64 hex digits"},
		{`"depth":2`, `"depth":0`, "depth"},
		{`"epoch_ms":2000`, `"epoch_ms":0`, "epoch"},
		{file[strings.Index(file, `,"validators":`):], "}", "list of validators is missing"},
	} {
		_, err := chain.ParseParams([]byte(strings.Replace(file, c.old, c.edited, 1)))
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s instead of %s: %v, want %q", c.edited, c.old, err, c.want)
		}
	}
}
