#!/usr/bin/env bash
# Usage: steps.sh TARGET... [--with TARGET... | --beside TARGET...]
# Builds each target of the Makefile, also after a failure, and then prints their durations.
#
# The first target runs alone. Those after --with or --beside then run in the background, and the output of each is
# printed when it ends. With --beside, they have the lowest priority, so they get the CPU time that the others leave
# while they wait. They can then starve, so they must not have time limits.
set -euo pipefail

# run TARGET... appends a row for each target to the table.
run() {
	local target result wall user system TIMEFORMAT='%0R %0U %0S'
	for target; do
		printf '\n== %s\n' "$target"
		result=ok
		# Without the subshell, the CPU time would include that of a background job that ends meanwhile.
		(time make "$target" 2>&3 3>&-) 3>&2 2>"$work/$target.time" || result=FAILED
		read -r wall user system < <(tail -n 1 "$work/$target.time") # the shell's report of a signal may precede that line
		printf '%-16s %-6s %5d s %5d s\n' "$target" $result "$wall" $((user + system)) | tee -a "$work/table"
	done
}

# run_buffered TARGET... is like run, but prints the output of each target in one piece.
run_buffered() {
	local target
	for target; do
		run "$target" >"$work/output" 2>&1
		cat "$work/output"
	done
}

# start NICENESS TARGET... calls run_buffered in a process group of its own, and sets background to the group's id.
start() {
	local niceness=$1 job
	shift
	job="$(declare -f run run_buffered); work=\$0; run_buffered \"\$@\""
	if [ -w /proc/self/autogroup ] && command -v setsid >/dev/null; then
		# Linux shares the CPU between sessions first, and browsers and labs start their own. So the job needs a session
		# with its priority.
		setsid nice -n "$niceness" bash -c "echo $niceness >/proc/self/autogroup; $job" "$work" "$@" &
	else
		set -m
		nice -n "$niceness" bash -c "$job" "$work" "$@" &
		set +m
	fi
	background=$!
}

work=$(mktemp -d)
background=
trap '[ -z "$background" ] || kill -- -$background 2>/dev/null; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP
steps=$#

run "$1"
shift
foreground=()
while [ $# -gt 0 ] && [[ $1 != --* ]]; do
	foreground+=("$1")
	shift
done
if [ $# -gt 0 ]; then
	niceness=0
	[ "$1" != --beside ] || niceness=19
	shift
	steps=$((steps - 1))
	start $niceness "$@" </dev/null
fi
run ${foreground[@]+"${foreground[@]}"} # bash 3.2 takes an empty array for an unset one
if [ -n "$background" ]; then
	wait $background || true # a job that was killed leaves rows missing
	background=
fi

printf '\n%-16s %-6s %7s %7s\n' step result elapsed CPU
cat "$work/table"
printf '%-23s %5d s\n' total $SECONDS
[ "$(grep -c ' ok ' "$work/table")" -eq $steps ]
