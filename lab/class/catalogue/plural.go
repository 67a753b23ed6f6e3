package catalogue

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"
)

// pluralRule says which form of a text belongs to a number.
type pluralRule struct {
	forms int
	table []int // see web.Translation.Plurals
}

const englishPlurals = "nplurals=2; plural=(n != 1);"

var pluralPattern = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^nplurals\s*=\s*(\d)\s*;\s*plural\s*=([^;]{1,500});?$`)
})

var tokenPattern = regexp.MustCompile(`\d+|\|\||&&|[=!<>]=|\S`)

// parsePlurals evaluates the field Plural-Forms. Without one, the English rule applies.
func parsePlurals(text string) (rule pluralRule, err error) {
	if text == "" {
		text = englishPlurals
	}
	invalid := fmt.Errorf("cannot use the rule in Plural-Forms: for English, it is %q", englishPlurals)
	match := pluralPattern().FindStringSubmatch(text)
	if match == nil {
		return rule, invalid
	}
	rule.forms, _ = strconv.Atoi(match[1])
	tokens := tokenPattern.FindAllString(match[2], -1)
	for n := range 200 {
		f := formula{tokens: tokens, n: n}
		form := f.evalConditional()
		if f.invalid || len(f.tokens) > 0 || form >= rule.forms {
			return rule, invalid
		}
		rule.table = append(rule.table, form)
	}
	return rule, nil
}

// formula evaluates an expression of C for one value of n, while it consumes the tokens.
type formula struct {
	tokens  []string
	n       int
	invalid bool
}

// acceptToken consumes and returns the next token if it is one of those given. Otherwise it returns "".
func (f *formula) acceptToken(wanted ...string) (token string) {
	if len(f.tokens) > 0 && slices.Contains(wanted, f.tokens[0]) {
		token, f.tokens = f.tokens[0], f.tokens[1:]
	}
	return token
}

func (f *formula) expect(token string) { f.invalid = f.acceptToken(token) == "" || f.invalid }

func (f *formula) evalConditional() int {
	condition := f.evalBinary(0)
	if f.acceptToken("?") == "" {
		return condition
	}
	yes := f.evalConditional()
	f.expect(":")
	no := f.evalConditional()
	if condition != 0 {
		return yes
	}
	return no
}

// operators lists the binary operators, from the lowest precedence to the highest.
var operators = [][]string{{"||"}, {"&&"}, {"==", "!="}, {"<", "<=", ">", ">="}, {"%"}}

func (f *formula) evalBinary(level int) int {
	if level == len(operators) {
		return f.evalOperand()
	}
	left := f.evalBinary(level + 1)
	for operator := f.acceptToken(operators[level]...); operator != ""; operator = f.acceptToken(operators[level]...) {
		left = f.applyOperator(left, operator, f.evalBinary(level+1))
	}
	return left
}

func (f *formula) applyOperator(a int, operator string, b int) int {
	if operator == "%" {
		f.invalid = f.invalid || b == 0
		return a % max(1, b)
	}
	holds := map[string]bool{
		"||": a != 0 || b != 0, "&&": a != 0 && b != 0, "==": a == b, "!=": a != b, "<": a < b, "<=": a <= b, ">": a > b, ">=": a >= b,
	}
	if holds[operator] {
		return 1
	}
	return 0
}

func (f *formula) evalOperand() int {
	switch f.acceptToken("n", "(", "!") {
	case "n":
		return f.n
	case "!":
		return f.applyOperator(f.evalOperand(), "==", 0)
	case "(":
		defer f.expect(")")
		return f.evalConditional()
	}
	if len(f.tokens) == 0 {
		f.invalid = true
		return 0
	}
	number, err := strconv.Atoi(f.acceptToken(f.tokens[0]))
	f.invalid = f.invalid || err != nil
	return number
}
