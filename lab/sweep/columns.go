package sweep

import (
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
)

// This file defines the columns of a CSV file. Users keep these files, so later versions must recognise all columns
// that it names, and must not require others. A table of an earlier version may have a column of the user with the name
// of a newer result.

// These two columns follow the settings and precede the results.
const seedColumn, sourceColumn = "seed", "source"

// firstVersion is the first version with sweeps. Its column source contains only a hash, which covers the name of the
// build. firstBuilds lists these names.
const firstVersion = "0.3.0"

var firstBuilds = []string{"0.2.0-c85e8a79", "0.2.0-c85e8a7", "0.2.0"}

// hash returns the hash of an experiment's text. The salt is empty, or one of firstBuilds; see also Sweep.hashOf.
func hash(salt, text string) string {
	sum := sha256.Sum256([]byte(salt + "\n" + text))
	return hex.EncodeToString(sum[:6])
}

// source returns a cell of the column source, such as "cairn 0.4.0 5c057290e00c". Its first word keeps spreadsheet
// programs from converting it to a number or date.
func source(version, hash string) string {
	if version == firstVersion {
		return hash
	}
	return "cairn " + version + " " + hash
}

var sourceForm = regexp.MustCompile(`^(?:cairn (\PC*) )?([0-9a-f]{12})$`)

// parseSource is the inverse of source.
func parseSource(cell string) (version, hash string, ok bool) {
	switch part := sourceForm.FindStringSubmatch(cell); {
	case part == nil:
		return "", "", false
	case part[2] == cell:
		return firstVersion, cell, true
	default:
		return part[1], part[2], true
	}
}

// The name of a prediction consists of the name of the measured number and one of these suffixes.
const theorySuffix, approximationSuffix = ".theory", ".approximation"

// required lists, for scenarios and for each experiment, the results that every finished run has. A run may have an
// approximation instead of a theory.
var required = [][]string{
	{"verdict", "blocks", "stale_fraction", "payments_undone", "deepest_undone"},
	{"undone", "undone.theory"},
	{"undone", "undone.bound"}, // a race with a delay
	{"undone", "trials"},       // a race without a theory
	{"stale_fraction", "stale_fraction.theory", "fork_probability", "fork_probability.theory"},
	{"revenue", "gain", "stale_fraction"},
}

// optional lists the other results that describe a whole run.
var optional = []string{
	"delay_ms", "median_delay_ms", "p90_delay_ms", "slowest_delay_ms", "payments_planned", "payments_confirmed",
	"blocks_withheld", "trials", "undone.Nakamoto", "revenue.theory", "gain.theory",
}

// isResult reports whether a column in a table of the given version contains results of runs, rather than settings or
// the user's own cells.
func isResult(name, version string) bool {
	name = strings.Replace(name, approximationSuffix, theorySuffix, 1)
	return slices.Contains(optional, name) || isConfirmationResult(name, version) ||
		slices.ContainsFunc(required, func(names []string) bool { return slices.Contains(names, name) }) ||
		isVerdict(name) || strings.HasPrefix(name, "cuts.") || strings.HasPrefix(name, "nodes.") || strings.HasPrefix(name, seriesPrefix)
}

func isVerdict(name string) bool { return name == "verdict" || strings.HasPrefix(name, "checks.") }

// missingResult returns the name of a required result that a finished run does not have, or "" if it has all of them.
// The run is taken to be of the kind of which it has the most results.
func (t *Table) missingResult(r *Row) (name string) {
	most := -1
	for _, names := range required {
		missing := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
			return t.cellText(r, name) != "" || t.cellText(r, strings.Replace(name, theorySuffix, approximationSuffix, 1)) != ""
		})
		if len(missing) == 0 {
			return ""
		}
		if has := len(names) - len(missing); has > most {
			most, name = has, missing[0]
		}
	}
	return name
}
