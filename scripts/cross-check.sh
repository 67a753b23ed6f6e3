#!/usr/bin/env bash
# Usage: cross-check.sh TYPECHECK
# Checks the types of all packages and tests for one target of each system. It also compiles the hash kernels for arm64,
# which are assembly, and tests them if an emulator is installed.
set -euo pipefail

for target in linux/arm64 darwin/arm64 windows/amd64; do
	echo "$target"
	GOOS=${target%/*} GOARCH=${target#*/} "$1"
done
export GOOS=linux GOARCH=arm64
if command -v qemu-aarch64 >/dev/null; then
	go test -short -timeout 0 -exec 'qemu-aarch64 -cpu max' ./miner/sha256d
else
	go build ./miner/sha256d
fi
