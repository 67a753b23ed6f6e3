// Package judge decides from recorded histories whether a network behaved correctly.
//
// The verdict combines three kinds of checks. Rules must hold in every run: a single violation is a bug. The
// expectations of a scenario may also fail because, by chance, too few blocks were found. The verdict is then
// unknown, and the report states how likely that is. Finally, each fault in a scenario must have had an effect,
// because otherwise the expectations prove nothing.
//
// Most expectations are about a state, which is true or false at each moment. Their time word says whether it must be
// true at some moment, at every moment or at the last one: see state.go.
//
// Besides the verdict, a report measures the run: see outcome.go for payments, score.go for nodes and cap.go for cuts.
//
// The histories (package daemon/history) are the only input, so anyone who has them can reproduce the verdict.
package judge
