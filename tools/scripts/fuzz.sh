#!/usr/bin/env bash
# Usage: fuzz.sh DURATION
# Runs every fuzz target for that long.
set -euo pipefail

targets=$(go test -list '^Fuzz' ./... | awk '
	/^Fuzz/ { name[n++] = $1 }
	/^ok/   { for (i = 0; i < n; i++) print $2 ":" name[i]; n = 0 }')
for target in $targets; do
	printf '\n== %s %s\n' "${target%:*}" "${target#*:}"
	go test -run '^$' -fuzz "^${target#*:}\$" -fuzztime "$1" "${target%:*}"
done
