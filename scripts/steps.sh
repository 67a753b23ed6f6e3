#!/usr/bin/env bash
# Usage: steps.sh TARGET... [--beside TARGET...]
# Builds each target of the Makefile, also after a failure, and then prints their durations.
#
# The first target runs alone. Those after --beside then run in the background at the lowest priority, so they get the
# CPU time that the others leave while they wait. They can starve, so they must not have time limits. Their output
# comes last.
set -euo pipefail

work=$(mktemp -d)
background=
trap '[ -z "$background" ] || kill -- -$background 2>/dev/null; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

# run NICENESS TARGET... appends a row for each target to the table.
run() {
	local niceness=$1 target result wall user system TIMEFORMAT='%0R %0U %0S'
	shift
	for target; do
		printf '\n== %s\n' "$target"
		result=ok
		{ time nice -n "$niceness" make "$target" 2>&3 3>&-; } 3>&2 2>"$work/$target.time" || result=FAILED
		read -r wall user system <"$work/$target.time"
		printf '%-16s %-6s %5d s %5d s\n' "$target" $result "$wall" $((user + system)) | tee -a "$work/table"
	done
}

run 0 "$1"
shift
foreground=()
while [ $# -gt 0 ] && [ "$1" != --beside ]; do
	foreground+=("$1")
	shift
done
if [ $# -gt 0 ]; then
	shift
	set -m # gives the job a process group, which the trap can end as a whole
	run 19 "$@" </dev/null >"$work/output" 2>&1 &
	background=$!
	set +m
fi
run 0 ${foreground[@]+"${foreground[@]}"} # bash 3.2 takes an empty array for an unset one
if [ -n "$background" ]; then
	wait $background
	background=
	cat "$work/output"
fi

printf '\n%-16s %-6s %7s %7s\n' step result elapsed CPU
cat "$work/table"
printf '%-23s %5d s\n' total $SECONDS
! grep -q FAILED "$work/table"
