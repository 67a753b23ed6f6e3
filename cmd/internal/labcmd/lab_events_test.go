package labcmd

import (
	"slices"
	"testing"
)

func TestNegativeClockSkewIsNotParsedAsFlag(t *testing.T) {
	for _, c := range []struct{ args, want []string }{
		{[]string{"lab", "skew", "node2", "by", "-40s", "--dir", "x"}, []string{"lab", "skew", "node2", "by -40s", "--dir", "x"}},
		{[]string{"lab", "skew", "node2", "by", "+40s"}, nil},
		{[]string{"lab", "skew", "node2 by -40s"}, nil},
		{[]string{"lab", "skew", "node2", "by", "--dir", "x"}, nil},
		{[]string{"regtest", "--", "sort", "by", "-4"}, nil},
		{[]string{"block", "-1"}, nil},
		{nil, nil},
	} {
		want := c.want
		if want == nil {
			want = c.args
		}
		if got := JoinNegativeTime(c.args); !slices.Equal(got, want) {
			t.Errorf("%q became %q, want %q", c.args, got, want)
		}
	}
}
