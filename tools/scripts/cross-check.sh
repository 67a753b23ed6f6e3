#!/usr/bin/env bash
# Usage: cross-check.sh TYPECHECK
# Checks the types of all packages and tests for one target of each system. It also compiles for arm64 the code whose
# results can differ there, and runs its short tests if an emulator is installed: the hash kernels, which are assembly,
# and the pure packages with floating-point numbers, because Go fuses multiplications and additions on arm64.
set -euo pipefail

for target in linux/arm64 darwin/arm64 windows/amd64; do
	echo "$target"
	GOOS=${target%/*} GOARCH=${target#*/} "$1"
done

# test/layers lets no other pure package use floating-point numbers.
floats=$(sed -n '/^var floats = /,/^}/s|^[[:space:]]*"\([^"]*\)":.*|./\1/...|p' test/layers/*_test.go)
[ -n "$floats" ] || { echo 'test/layers has no list "floats": update tools/scripts/cross-check.sh' >&2; exit 1; }

export GOOS=linux GOARCH=arm64
if command -v qemu-aarch64 >/dev/null; then
	go test -vet=off -short -timeout 0 -exec 'qemu-aarch64 -cpu max' ./miner/sha256d $floats
else
	go build ./miner/sha256d $floats
fi
