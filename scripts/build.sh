#!/usr/bin/env bash
# Usage: build.sh OUTPUT [TAGS]
# Builds the program as it is shipped, for GOOS and GOARCH. The simulator must have been built before, unless TAGS is
# empty, which leaves it out. For Windows, OUTPUT gets the extension .exe, without which a lab cannot start its nodes.
set -euo pipefail

version=$(scripts/version.sh)
go build -tags "${2-simulator}" -ldflags "-s -w -X main.version=$version" -o "$1$(go env GOEXE)" ./cmd/cairn
