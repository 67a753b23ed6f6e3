#!/usr/bin/env bash
# Prints the version of the source tree: 0.4.0 if the commit has the tag v0.4.0, and 0.4.0-1a2b3c4d otherwise, followed
# by -dirty if there are uncommitted changes. builtFrom in cmd/cairn gives the same string to builds without make.
set -euo pipefail

version=$(sed -n 's/^const release = "\(.*\)"$/\1/p' cmd/cairn/main.go)
# Without .git here, git would describe the repository that a source archive was unpacked in.
if [ -e .git ] && commit=$(git rev-parse --verify HEAD 2>/dev/null); then
	[ -n "$(git tag --points-at HEAD --list "v$version")" ] || version+=-${commit:0:8}
	[ -z "$(git --no-optional-locks status --porcelain)" ] || version+=-dirty
fi
echo "$version"
