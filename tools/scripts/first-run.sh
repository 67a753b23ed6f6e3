#!/usr/bin/env bash
# Usage: first-run.sh COMMIT...
# Measures the CPU time of make run with an empty build cache, until the lab runs. The commits are built at the same
# time, so that other load affects them alike. Downloads are not included. Needs Linux.
set -euo pipefail

work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf "$work"' EXIT
GOMODCACHE=$(go env GOMODCACHE)
PATH=$(go env GOROOT)/bin:$PATH
export GOMODCACHE
unset GOFLAGS MAKEFLAGS

# seconds_of prints the CPU time of the processes in a session, including that of their children that have ended.
seconds_of() {
	{ cat /proc/[0-9]*/stat 2>/dev/null || true; } |
		awk -v session="$1" -v hz="$(getconf CLK_TCK)" \
			'{ sub(/.*\) /, "") } $4 == session { sum += $12 + $13 + $14 + $15 } END { printf "%.1f\n", sum / hz }'
}

# measure runs make run in the folder $1, and writes its CPU time to the file seconds there.
measure() {
	cd "$1"
	go mod download
	export HOME=$1/home GOCACHE=$1/cache
	mkdir "$HOME"
	setsid make run >log 2>&1 &
	session=$!
	trap 'kill $(pgrep -s $session) 2>/dev/null || true; wait' EXIT
	until [ -x bin/cairn ] && bin/cairn status --node node3 >/dev/null 2>&1; do
		kill -0 $session 2>/dev/null || { cat log >&2; exit 1; }
		sleep 0.5
	done
	seconds_of $session >seconds
}

for ((i = 1; i <= $#; i++)); do
	mkdir "$work/$i"
	git archive "${!i}" | tar -x -C "$work/$i"
	measure "$work/$i" &
done
wait

for ((i = 1; i <= $#; i++)); do
	awk -v commit="${!i}" -v first="$(cat "$work/1/seconds")" \
		'{ printf "%s\t%s s\t%.2f of the first\n", commit, $1, $1 / first }' "$work/$i/seconds"
done
