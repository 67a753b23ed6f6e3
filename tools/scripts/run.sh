#!/usr/bin/env bash
# Usage: run.sh SIMULATOR
# Builds bin/cairn, and starts a lab with it. A lab does not need the simulator for browsers. So if the file SIMULATOR
# is outdated, the lab starts with a program that lacks it, and the complete program is built while the lab runs.
set -euo pipefail

if make --question "$1"; then
	make build
	exec bin/cairn lab up
fi

echo 'building bin/cairn, which takes a few minutes the first time …' >&2
tools/scripts/build.sh bin/cairn ''
touch -t 200001010000 bin/cairn # so that make install does not take this program for the complete one

# With job control, the build gets a process group of its own, which a Ctrl-C that ends the lab does not reach.
log=bin/build.log
set -m
nice make build </dev/null >$log 2>&1 &
build=$!
set +m

status=0
trap : INT
trap 'kill -- -$build 2>/dev/null' EXIT
bin/cairn lab up || status=$?

trap 'echo "bin/cairn may lack the simulator for browsers: run make build" >&2; exit 130' INT
if kill -0 $build 2>/dev/null; then
	echo 'adding the simulator for browsers to bin/cairn …' >&2
fi
if ! wait $build; then
	cat $log >&2
	exit 1
fi
trap - EXIT
exit $status
