package nodecmd

import (
	"strconv"
	"time"
)

// interval is the value of a flag for the time between blocks.
type interval time.Duration

func (i *interval) Set(value string) error {
	d, err := parseInterval(value)
	*i = interval(d)
	return err
}

func (i *interval) String() string {
	if *i == 0 {
		return "0" // so that the help shows no default
	}
	return time.Duration(*i).String()
}

func (*interval) Type() string { return "duration" }

// parseInterval parses a duration like 2m, or a number of seconds.
func parseInterval(value string) (time.Duration, error) {
	if _, err := strconv.ParseFloat(value, 64); err == nil {
		value += "s"
	}
	return time.ParseDuration(value)
}
