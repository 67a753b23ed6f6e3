#!/usr/bin/env bash
# Usage: hostile.sh [PACKAGE...]
# Runs make test, or the short tests of some packages, as a user whose computer differs from ours in every way that has
# broken them before. It fails if a test fails, or changes the user's home directory. It needs Linux and root.
#
# The user has the newest release of Go, unless TOOLCHAIN names another one, such as go1.26.6 or local. The user gets a
# copy of our build cache, so whatever we have compiled with that release is not compiled again.
set -euo pipefail

user=65534 # nobody
optional_programs=(bwrap cc chromium chromium-headless-shell curl docker-compose gcc git java javac node npm prometheus promtool python python3 systemd-analyze tmux)

# The namespaces keep the default ports and the mounts private, and end all processes with this script.
if [ $$ -ne 1 ]; then
	toolchain=${TOOLCHAIN:-$(go list -m -f '{{.Version}}' toolchain@latest)}
	goroot=$(GOTOOLCHAIN=$toolchain go env GOROOT)
	export PATH=$goroot/bin:$PATH GOROOT=$goroot GOTOOLCHAIN=local
	go mod download # the user has no network
	work=$(mktemp -d)
	trap 'rm -rf "$work"' EXIT
	work=$work unshare --net --mount --pid --mount-proc --kill-child "$0" "$@"
	exit
fi
home=$work/home
source="$home/My Downloads/cairn main"

# as_user [NAME=VALUE...] COMMAND... runs a command in the user's login environment.
as_user() {
	setpriv --reuid $user --regid $user --clear-groups env -i HOME="$home" PATH="$work/bin:$work/goroot/bin:/usr/bin:/bin" \
		TMPDIR="$work/tmp" LOCPATH="$work/locale" LANG=de_DE.ISO-8859-1 LANGUAGE=de TZ=Pacific/Auckland \
		nocaps env "$@"
}

set_up_system() {
	ip link set lo up
	chmod 755 "$work"
	mkdir -p "$work"/{bin,goroot,locale,private/tmp}
	chmod 1777 "$work/private/tmp"
	ln -s private/tmp "$work/tmp" # as on macOS
	localedef -i de_DE -f ISO-8859-1 "$work/locale/de_DE.ISO-8859-1"
	mount --bind -o ro "$(go env GOROOT)" "$work/goroot"
	go build -o "$work/bin/" ./test/nocaps
	tools/scripts/build.sh "$work/cairn" ''
	for program in "${optional_programs[@]}"; do
		printf '#!/bin/sh\necho "%s is only a placeholder" >&2\nexit 1\n' "$program" >"$work/bin/$program"
		chmod 755 "$work/bin/$program"
	done
}

# check_out copies the sources, with uncommitted changes, as Git for Windows would clone them. It leaves no .git.
check_out() {
	git init -q "$work/origin"
	git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$work/origin"
	git -C "$work/origin" add --force .
	git -C "$work/origin" -c user.name=test -c user.email=test@example.com commit -q --no-gpg-sign -m sources
	git clone -q -c core.autocrlf=true "$work/origin" "$source"
	rm -rf "$source/.git"
}

set_up_home() {
	mkdir -p "$source" "$home"/{.cache,go/pkg/mod,shop,.cairn/regtest}
	check_out
	cp -R --reflink=auto "$(go env GOCACHE)" "$home/.cache/go-build"
	printf 'network = "regtest"\nfee-rate = 9000\njson = true\n' | tee "$home/shop/cairn.toml" >"$home/.cairn/regtest/cairn.toml"
	chown -R $user:$user "$home"
	mount --bind -o ro "$(go env GOMODCACHE)" "$home/go/pkg/mod"
	as_user go clean -testcache
}

start_miner() {
	as_user "$work/cairn" wallet create --no-passphrase >/dev/null
	as_user "$work/cairn" node --mine --name ann >"$work/miner.log" 2>&1 &
	until as_user "$work/cairn" status >/dev/null 2>&1; do
		kill -0 $! || { cat "$work/miner.log"; exit 1; }
		sleep 0.2
	done
}

# list_home describes the files in the home directory, except for those of the go command and the miner, and for the
# folder in which make builds.
list_home() {
	find "$home" -mindepth 1 \( -path "$home/go" -o -path "$home/.cache/go-build" -o -path "$home/.config/go" \) -prune -o \
		-path "$source/bin" -prune -o \
		\( -path "$home/.cairn/dev/*" ! -name 'wallet*' ! -name '*.toml' \) -o \
		-type d -printf '%P/\n' -o -printf '%P %m %s %T@\n' | sort
}

set_up_system
set_up_home
cd "$source"
as_user go version
start_miner
list_home >"$work/before"

tests=(make test)
[ $# -eq 0 ] || tests=(GOFLAGS="$(go env GOFLAGS)" CGO_ENABLED=0 go test -vet=off -short -timeout 20m "$@")
result=0
as_user CAIRN_NETWORK=regtest CAIRN_DATA_DIR="$home/shop" CAIRN_WALLET="$home/shop/till.json" CAIRN_JSON=true "${tests[@]}" || result=1

if ! list_home | diff "$work/before" -; then
	echo 'the tests have changed these files in the home directory' >&2
	result=1
fi
if ! as_user "$work/cairn" status >/dev/null || grep 'connected to a peer' "$work/miner.log"; then
	echo "the tests have stopped or joined the user's miner" >&2
	result=1
fi
[ $result -ne 0 ] || echo 'the tests pass, and the home directory is unchanged'
exit $result
