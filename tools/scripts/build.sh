#!/usr/bin/env bash
# Usage: build.sh OUTPUT [TAGS]
# Builds the program as it is shipped, for GOOS and GOARCH. The simulator must have been built before, unless TAGS is
# empty, which leaves it out. For Windows, OUTPUT gets the extension .exe, without which a lab cannot start its nodes.
# In a terminal, one line shows the progress. The script must run in bash 3.2, which macOS has.
set -euo pipefail

tags=${2-simulator}
version=$(tools/scripts/version.sh)
flags=(-tags "$tags" -ldflags "-s -w -X main.version=$version" -o "$1$(go env GOEXE)")

# count_stale prints the number of packages that are not compiled yet, or 0 if the go command cannot tell.
count_stale() {
	set -- $(go list -e -deps -tags "$tags" -f '{{if .Stale}}x{{end}}' ./cmd/cairn </dev/null 2>/dev/null)
	echo $#
}

# show replaces the line of progress with $1. An empty text erases the line.
show() {
	if [ -n "$1" ]; then
		printf '\r%s' "$1"
	elif [ -n "$shown" ]; then
		printf '\r%*s\r' ${#shown} ''
	fi
	shown=$1
}

# show_progress reads the output of go build -v, which names each package that it compiles, and prints all other lines
# unchanged. It does not use awk, because Debian's waits for a full buffer.
show_progress() {
	count=0 total=0 shown=
	trap 'show ""' EXIT
	while IFS= read -r line; do
		case $line in
		'' | *[[:space:]:]*)
			show ''
			printf '%s\n' "$line"
			continue
			;;
		esac
		count=$((count + 1))
		if [ $count -lt 20 ]; then # counting takes about a second, which a short build should not pay
			show "compiling package $count"
			continue
		fi
		[ $count != 20 ] || total=$((count + $(count_stale)))
		show "compiling package $count of about $((total > count ? total : count))"
	done
}

if [ -t 2 ]; then
	go build -v "${flags[@]}" ./cmd/cairn 2>&1 | (show_progress) >&2
else
	go build "${flags[@]}" ./cmd/cairn
fi
