#!/usr/bin/env bash
# Usage: vuln.sh GOVULNCHECK
# Runs govulncheck. If its database cannot be reached, the check is skipped.
set -euo pipefail

code=0
answer=$("$1" ./... 2>&1) || code=$?
if [ $code -eq 1 ] && grep -q '^govulncheck: fetching vulnerabilities' <<<"$answer"; then
	echo 'skipped: vulnerability database not reachable'
	exit 0
fi
echo "$answer"
exit $code
