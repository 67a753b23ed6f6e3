package nemesis_test

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// A claim is a statement on which a user would act.
type claim struct {
	ID       string // transaction or block
	Kind     string
	Rival    string // for a claim that rules ID out, the transaction that spends the same coin; "" if none is named
	Depth    int    // depth that ID or its rival is said to have on all nodes; 0 if the claim names none
	Absolute bool   // whether the claim rests on finality, and not on a depth
}

// The kinds of claims.
const (
	final      = "is final"
	confirmed  = "is confirmed on all nodes"
	lowRisk    = "has a risk below 0.1 %"
	ruledOut   = "is ruled out"
	complete   = "is a complete balance"
	reaches    = "is a command for the node in question"
	paidByName = "is paid to a name"
)

const (
	safeRisk  = 0.001
	safeDepth = 6 // the default of --confirmations. Honest nodes undo fewer blocks by chance
)

// A statement contains the fields with which the commands describe a transaction or block.
type statement struct {
	TxID, Hash   string
	Risk         *float64
	Doubt        string
	Final, Dead  bool
	Result       string
	Conflict, By string
	Reason       string
	Depths       []struct{ Depth *int }
	Verdict      *statement
	Outcome      string
	Convergence  struct{ Conflict string }
	Txs          []statement
}

// claimsOf returns the claims in an answer. These are:
//
//   - "final", and a risk below 0.1 % without a doubt, wherever they appear;
//   - exit code 0 or 1 of `wait` and `watch --until`, unless the user asked for fewer nodes or confirmations than the
//     default: such a wait may succeed on one side of a split;
//   - a deposit that getdeposits adds;
//   - a payment that is shown as ruled out, without the warning that paying again may pay twice.
func claimsOf(a *answer) (claims []claim) {
	all := statementsOf(a)
	for _, s := range all {
		claims = append(claims, s.claims(a)...)
	}
	claims = slices.Concat(claims, exitClaims(a, all), depositClaims(a))
	slices.SortStableFunc(claims, func(a, b claim) int { return cmp.Compare(a.ID+a.Kind, b.ID+b.Kind) })
	return slices.Compact(claims)
}

// statementsOf reads a command's output: an object, a list of them, or one line for each change that `watch` saw.
func statementsOf(a *answer) (all []statement) {
	if a.is("wallet", "history") {
		_ = json.Unmarshal([]byte(a.Out), &all)
		return all
	}
	if !a.is("wait") && !a.is("watch") && !a.is("tx") && !a.is("block") {
		return nil
	}
	for in := json.NewDecoder(strings.NewReader(a.Out)); ; {
		var s statement
		switch {
		case in.Decode(&s) != nil:
			return all
		case a.is("watch"):
			all = append(all, s.Txs...)
		default:
			all = append(all, s)
		}
	}
}

var anyID = regexp.MustCompile(`[0-9a-f]{64}`)

// rival returns the transaction that spends the same coin. `watch` names it only in a sentence.
func (s *statement) rival() string {
	return cmp.Or(s.Conflict, s.By, s.Convergence.Conflict, anyID.FindString(s.Reason))
}

func (s *statement) isFinal() bool { return s.Final || cmp.Or(s.Verdict, s).Outcome == "final" }

func (s *statement) claims(a *answer) (claims []claim) {
	id, verdict := cmp.Or(s.TxID, s.Hash), cmp.Or(s.Verdict, s)
	switch {
	case s.isFinal():
		claims = append(claims, claim{ID: id, Kind: final, Absolute: true})
	case s.Risk != nil && *s.Risk < safeRisk && s.Doubt == "":
		claims = append(claims, claim{ID: id, Kind: lowRisk})
	}
	if verdict.Dead {
		claims = append(claims, claim{ID: id, Kind: ruledOut, Rival: s.rival()})
	}
	return claims
}

// exitClaims returns the claim that a waiting command makes with its exit code.
func exitClaims(a *answer, all []statement) []claim {
	if !a.is("wait") && !a.is("watch") {
		return nil
	}
	var last statement
	if len(all) > 0 {
		last = all[len(all)-1]
	}
	c := claim{ID: a.Args[1], Absolute: slices.Contains(a.Args, "--final")}
	if a.Exit == 0 && last.isFinal() { // a final payment needs no silent node, so even a plain wait claims only finality
		c.Absolute = true
	}
	if !c.Absolute {
		c.Depth, _ = strconv.Atoi(cmp.Or(a.flag("--confirmations"), a.flag("--until"), strconv.Itoa(safeDepth)))
	}
	switch {
	case !c.Absolute && (c.Depth < safeDepth || cmp.Or(a.flag("--nodes"), "all") != "all"):
		return nil
	case a.Exit == 0 && c.Absolute:
		c.Kind = final
	case a.Exit == 0:
		c.Kind = confirmed
	case a.Exit == 1 && last.showsConflict(): // other errors have this exit code too
		c.Kind, c.Rival = ruledOut, last.rival()
	default:
		return nil
	}
	return []claim{c}
}

// depositClaims returns the claims of a call of getdeposits with the default number of confirmations.
func depositClaims(a *answer) (claims []claim) {
	var deposits struct{ Added []statement }
	if !a.is("rpc", "getdeposits") || json.Unmarshal([]byte(a.Out), &deposits) != nil {
		return nil
	}
	for _, d := range deposits.Added {
		claims = append(claims, claim{ID: d.TxID, Kind: confirmed, Depth: safeDepth})
	}
	return claims
}

func (s *statement) showsConflict() bool {
	return s.Result == "ruled out" || len(s.Depths) > 0 && s.Depths[0].Depth != nil && *s.Depths[0].Depth < 0
}

// is reports whether the answer comes from the given command.
func (a *answer) is(command ...string) bool {
	return len(a.Args) >= len(command) && slices.Equal(a.Args[:len(command)], command)
}

// flag returns the value of one of the command's flags, or "".
func (a *answer) flag(name string) string {
	i := slices.Index(a.Args, name)
	if i < 0 || i+1 == len(a.Args) {
		return ""
	}
	return a.Args[i+1]
}
