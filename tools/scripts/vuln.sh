#!/usr/bin/env bash
# Usage: [RELEASE='OS/ARCH...'] vuln.sh GOVULNCHECK [FLAG...]
# Fails if the program contains code of a module for which there is an advisory that is not accepted below. Advisories
# of the standard library belong to the builder's Go, so they are only counted. With RELEASE, they fail the check too,
# and it covers the programs for those systems.
#
# It scans programs with symbols, which takes seconds, and works even if govulncheck cannot parse a newer Go's source.
# That misses an advisory if only generic functions of it are linked, which `govulncheck ./...` finds.
set -euo pipefail

# reason_to_accept ID prints why an advisory does not affect Cairn, or fails.
reason_to_accept() {
	case $1 in
	GO-2024-3218) echo 'it covers all of go-libp2p-kad-dht and has no fix, but concerns provider records, which p2p/dht.go disables' ;;
	*) return 1 ;;
	esac
}

# check_go_version fails unless govulncheck can read the program's Go version, as GoTagToSemver in golang.org/x/vuln
# does. With any other, it silently skips the standard library. `go env GOVERSION` lacks the suffix of GOEXPERIMENT.
check_go_version() {
	local version readable='^go[0-9]+\.[0-9]+(\.[0-9]+)?((beta|rc|-pre)[0-9]+)?( |$)'
	version=$(go version "$work/cairn")
	version=${version#"$work/cairn: "}
	if ! [[ $version =~ $readable ]]; then
		echo "govulncheck cannot read the Go version '$version', and would miss all advisories for the standard library:" \
			'build the release without GOEXPERIMENT, and with an official Go, which GOTOOLCHAIN can select' >&2
		return 1
	fi
}

# scan GOVULNCHECK [FLAG...] sets answer and code. It fails if the database is out of reach.
scan() {
	code=0
	answer=$("$@" ${database:+-db "$database"} -mode binary "$work/cairn" 2>&1) || code=$?
	[ $code -ne 1 ] || ! grep -q '^govulncheck: fetching vulnerabilities' <<<"$answer"
}

# use_module sets database to the copy that the Go team publishes as a module. It runs outside this one, so that no
# go.mod changes.
use_module() {
	local module=golang.org/x/vulndb@latest found
	found=$(cd / && go mod download $module && go list -m -f '{{.Time.Format "2006-01-02"}} {{.Dir}}' $module) || return 1
	database=file://${found#* }/data/osv
	echo "the online database is out of reach: using ${module%@*} of ${found%% *}"
}

# findings turns an answer into lines of "module ID FIX" and "std ID FIX". An advisory can have both.
findings() {
	awk '/^Vulnerability #/ { id = $3 }
		/^  Module: / { kind = "module" }
		/^  Standard library/ { kind = "std" }
		/^    Fixed in: / { print kind, id, $3 }' <<<"$answer"
}

# is_understood succeeds if the answer lists advisories, and findings has a line for each.
is_understood() {
	local listed
	listed=$(sed -n 's/^Vulnerability #[0-9]*: //p' <<<"$answer" | sort -u)
	[ -n "$listed" ] && [ "$listed" = "$(findings | cut -d ' ' -f 2 | sort -u)" ]
}

judge_modules() {
	local id fix reason result=0
	while read -r _ id fix; do
		if reason=$(reason_to_accept "$id"); then
			echo "$id is accepted: $reason"
		else
			echo "$id reaches Cairn (fixed in: $fix): upgrade the module, or accept it in tools/scripts/vuln.sh with the reason" >&2
			result=3
		fi
	done < <(grep '^module ' "$work/findings" | sort -u)
	return $result
}

judge_standard_library() {
	local count fix
	grep '^std ' "$work/findings" >"$work/std" || return 0
	count=$(cut -d ' ' -f 2 "$work/std" | sort -u | grep -c .)
	fix=$(sed 's/.*@//' "$work/std" | sort -t . -k 2,2n -k 3,3n | tail -n 1)
	! grep -q 'N/A$' "$work/std" || fix='no release yet'
	echo "advisories for the standard library of $(go env GOVERSION): $count; $fix mends them all"
	[ -n "$release" ] || return 0
	echo 'packages contain that library: build the release with a newer Go, which GOTOOLCHAIN can select' >&2
	return 3
}

release=${RELEASE-}
database=
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for target in ${release:-$(go env GOOS)/$(go env GOARCH)}; do
	echo "scanning the program for $target"
	GOOS=${target%/*} GOARCH=${target#*/} go build -ldflags=-w -o "$work/cairn" ./cmd/cairn
	[ -z "$release" ] || check_go_version
	if ! scan "$@"; then
		if use_module; then
			scan "$@" || true # the exit code is examined below
		elif [ -z "$release" ]; then
			echo 'skipped: neither the vulnerability database nor its module is reachable'
			exit 0
		fi
	fi
	if [ $code -eq 3 ] && is_understood; then # govulncheck exits with 3 if it has findings
		code=0
	fi
	if [ $code -ne 0 ]; then
		echo "$answer" >&2
		exit $code
	fi
	findings >>"$work/findings"
done
judge_modules || code=$?
judge_standard_library || code=$?
exit $code
