#!/usr/bin/env bash
# Usage: vuln.sh GOVULNCHECK [FLAG...]
# Fails if Cairn calls code for which there is an advisory that is not accepted below. If the database of advisories
# cannot be reached, the check is skipped.
set -euo pipefail

# reason_to_accept ID prints why an advisory does not affect Cairn, or fails.
reason_to_accept() {
	case $1 in
	GO-2024-3218) echo 'it covers all of go-libp2p-kad-dht and has no fix, but concerns provider records, which p2p/dht.go disables' ;;
	*) return 1 ;;
	esac
}

code=0
answer=$("$@" ./... 2>&1) || code=$?
if [ $code -eq 1 ] && grep -q '^govulncheck: fetching vulnerabilities' <<<"$answer"; then
	echo 'skipped: vulnerability database not reachable'
	exit 0
fi
echo "$answer"

# govulncheck lists only the advisories whose functions are called, and exits with 3 if there are any.
called=$(sed -n 's/^Vulnerability #[0-9]*: //p' <<<"$answer")
if [ $code -ne 3 ] || [ -z "$called" ]; then
	exit $code
fi
code=0
for id in $called; do
	if reason=$(reason_to_accept "$id"); then
		echo "$id is accepted: $reason"
	else
		echo "$id reaches Cairn: upgrade the module, or accept it in scripts/vuln.sh with the reason" >&2
		code=3
	fi
done
exit $code
