#!/usr/bin/env bash
# Usage: repeat.sh SECONDS PACKAGE...
# Finds tests that depend on luck: repeats each short test until it fails, or has run for that many seconds.
set -euo pipefail

# repeat PROGRAM DIRECTORY TEST
repeat() {
	local count=1 output
	cd "$2"
	while ((SECONDS < budget)); do
		if ! output=$("$1" -test.short -test.failfast -test.timeout 10m -test.count $count -test.run "^$3\$" 2>&1); then
			printf '%s\nFAIL %s in %s, within %d runs\n' "$output" "$3" "$2" $((2 * count - 1))
			return 1
		fi
		count=$((2 * count))
	done
}

export -f repeat
export budget=$1 RAPID_NOFAILFILE=true
shift
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

packages=$(go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.Dir}}{{end}}' "$@")
status=0
while IFS= read -r directory; do
	echo "== ${directory#"$PWD/"}"
	go test -c -o "$work/test" "$directory"
	(cd "$directory" && "$work/test" -test.list '^Test') |
		xargs -r -n 1 -P "${JOBS:-8}" bash -c 'repeat "$@"' repeat "$work/test" "$directory" || status=1
done <<<"$packages"
exit $status
