#!/usr/bin/env bash
# Builds the program for Windows, and runs the tests in test/windows under Wine, in a temporary Wine installation.
# The job for Windows in .github/workflows/ci.yml runs the same tests.
set -euo pipefail

work=$(mktemp -d)
export WINEPREFIX=$work/prefix WINEDEBUG=-all
# Without this setting, Wine offers to download .NET and a browser engine, and adds entries to the user's menus.
export WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe='

# Each WINEPREFIX has its own server, so this ends only the processes that the tests have started.
clean_up() {
	wineserver -k 2>/dev/null || true
	wineserver -w 2>/dev/null || true
	rm -rf "$work"
}
trap clean_up EXIT

export GOOS=windows GOARCH=amd64
go build -o "$work/cairn.exe" ./cmd/cairn
go test -c -o "$work/test.exe" ./test/windows
go test -c -o "$work/proctree.exe" ./lab/class/proctree
go test -c -o "$work/atomicfile.exe" ./internal/atomicfile

wine wineboot --init
# Go's runtime gets random numbers from a library that Wine 8 lacks. Wine has an equivalent function in another library.
library=$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll
if [ ! -e "$library" ]; then
	printf 'EXPORTS\nProcessPrng = advapi32.SystemFunction036\n' >"$work/forward.def"
	x86_64-w64-mingw32-ld --shared --entry 0 -o "$library" "$work/forward.def"
fi

wine "$work/proctree.exe" -test.v </dev/null 2>&1 | cat
wine "$work/atomicfile.exe" -test.v -test.run SyncDir </dev/null 2>&1 | cat
# Wine's drive Z: is the root directory. The pipe lets Wine write to any kind of standard output.
wine "$work/test.exe" -test.v -test.timeout 10m -program "Z:$work/cairn.exe" </dev/null 2>&1 | cat
