#!/usr/bin/env bash
# Usage: build.sh OUTPUT
# Builds the program as it is shipped, for GOOS and GOARCH. The simulator must have been built before.
set -euo pipefail

version=$(scripts/version.sh)
go build -tags simulator -ldflags "-s -w -X main.version=$version" -o "$1" ./cmd/cairn
