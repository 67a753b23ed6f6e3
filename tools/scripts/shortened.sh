#!/usr/bin/env bash
# Reads import paths, one on each line, and prints those whose tests make test may have shortened or skipped.
set -euo pipefail

while read -r package; do
	if grep -qsE 'testing\.Short|rapid\.|\.Skip(f|Now|IfShort|Without)?\(|testenv\.(Need|Program|Root)|\.Published\(' "${package#cairn/}"/*_test.go; then
		echo "$package"
	fi
done
