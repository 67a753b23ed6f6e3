#!/usr/bin/env bash
# Usage: cross.sh OS/ARCH...
# Builds the program for each target, in bin/cross.
set -euo pipefail

for target; do
	export GOOS=${target%/*} GOARCH=${target#*/}
	program=bin/cross/cairn-$GOOS-$GOARCH
	echo "$program"
	tools/scripts/build.sh "$program"
done
