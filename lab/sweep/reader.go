package sweep

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"cairn/chain"
	"cairn/converge"
	"cairn/lab/sim"
)

// reader parses the parameters of an experiment. Its methods record the first error in err; the values that they
// return are then meaningless.
type reader struct {
	values map[string]string
	given  map[string]string                 // values that the user specified, without defaults
	read   func(file string) (string, error) // nil if files cannot be read
	err    error
}

// valueError reports a parameter value that is not allowed.
type valueError struct{ name, value, allowed string }

func (e *valueError) Error() string { return fmt.Sprintf("%s %s: %s", e.name, e.value, e.allowed) }

// recordParamError records an error in the value of the named parameter, unless there is an earlier error. The
// parameter allowed is the message for the user, which says what is wrong or which values are valid.
func (r *reader) recordParamError(name, allowed string) {
	if r.err == nil {
		r.err = &valueError{name, r.values[name], allowed}
	}
}

// parseShare parses a share of the hash rate. The result and the limits, least and most, are in millionths.
func (r *reader) parseShare(name string, least, most int64) int64 {
	f, err := converge.ParseShare(r.values[name])
	n := int64(math.Round(f * sim.Whole))
	if err != nil || n < least || n > most {
		r.recordParamError(name, fmt.Sprintf("give a share from %.4g %% to %.4g %%, such as 0.1 or 10%%", 100*share(least), 100*share(most)))
	}
	return n
}

func (r *reader) parseInt(name string, least, most int) int {
	n, err := strconv.Atoi(r.values[name])
	if err != nil || n < least || n > most {
		r.recordParamError(name, fmt.Sprintf("give a number from %d to %d", least, most))
	}
	return n
}

// parseDuration parses a duration. It must be a whole number of milliseconds, the simulator's unit of time. The
// parameter least is the minimum; the maximum is 24 hours.
func (r *reader) parseDuration(name string, least time.Duration) chain.Time {
	const most = 24 * time.Hour
	d, err := time.ParseDuration(r.values[name])
	if err != nil || d < least || d > most || d%time.Millisecond != 0 {
		r.recordParamError(name, fmt.Sprintf("give whole milliseconds from %v to %v, such as 500ms", least, most))
	}
	return chain.Time(d.Milliseconds())
}

func (r *reader) parseOneOf(name string, allowed ...string) string {
	if !slices.Contains(allowed, r.values[name]) {
		last := len(allowed) - 1
		r.recordParamError(name, "write "+strings.Join(allowed[:last], ", ")+" or "+allowed[last])
	}
	return r.values[name]
}

// difficultyParams returns the network whose difficulty adjustment the experiment uses, or nil if the difficulty is
// fixed.
func (r *reader) difficultyParams() *chain.Params {
	name := r.parseOneOf(difficulty.Name, "fixed", "main", "test", "dev")
	if name == "fixed" || r.err != nil {
		return nil
	}
	p, err := chain.Network(name)
	if err != nil {
		r.recordParamError(difficulty.Name, err.Error())
	}
	return p
}
