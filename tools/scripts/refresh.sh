#!/usr/bin/env bash
# Builds bin/cairn only if it is missing or older than its sources, because go is often not in the PATH of sudo.
set -euo pipefail

if [ -e bin/cairn ]; then
	newer=$(find . \( -path ./bin -o -path ./.git -o -name node_modules \) -prune -o \
		-type f ! -name '*_test.go' \( ! -name '*.md' -o -path './docs/*' \) -newer bin/cairn -print)
	[ -n "$newer" ] || exit 0
	if ! command -v go >/dev/null; then
		echo 'bin/cairn is older than its sources: run make build first, without sudo' >&2
		exit 1
	fi
fi
make build
