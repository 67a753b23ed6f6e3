package stratum

import (
	"testing"

	"cairn/chain"
)

// A network created by 0.2.0 may have a dot in its address prefix. Its miners are still paid.
func TestLoginAcceptsAddressWithDotInPrefix(t *testing.T) {
	s := &Server{cfg: Config{Params: &chain.Params{Prefix: "my.club"}}}
	for name, want := range map[string]string{
		"my.club1qxyz.rig": "my.club1qxyz",
		"my.club1qxyz":     "my.club1qxyz",
		"MY.CLUB1QXYZ.a.b": "MY.CLUB1QXYZ",
		"rig.left":         "rig",
	} {
		if got := s.addressOfLogin(name); got != want {
			t.Errorf("%q belongs to %q, want %q", name, got, want)
		}
	}
}
