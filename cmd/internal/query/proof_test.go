package query

import (
	"strings"
	"testing"
)

func TestProofVerdictRoundsRiskLikeOtherCommands(t *testing.T) {
	var out strings.Builder
	(&proofVerdict{Risk: []proofRisk{{0.1, 0.00059141}}, Assumes: []string{"a", "b"}}).print(&out)
	if !strings.Contains(out.String(), "probability 0.059 %\n") {
		t.Error(out.String())
	}
}
