#!/bin/sh
#
# A checkout must be the same on Windows, or with git's settings for Windows.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='checkout: '

check_out() { git -c core.autocrlf="$1" checkout-index --all --prefix="$scratch/$1/"; }
is_the_same() { check_out true && check_out false && diff -r -q "$scratch/true" "$scratch/false"; }

# Windows refuses some characters, a dot or a space at the end, and the names of its devices. It also ignores case.
has_portable_names() {
	! git -c core.quotePath=false ls-files |
		grep -i -E '[":<>|*?\\]|[. ](/|$)|(^|/)(aux|con|nul|prn|com[0-9]|lpt[0-9])([./]|$)' &&
		! git ls-files | tr '[:upper:]' '[:lower:]' | sort | uniq -d | grep .
}

if [ -e .git ] && git rev-parse --git-dir >/dev/null 2>&1; then
	check 'core.autocrlf changes no file' is_the_same
	check 'Windows accepts all names' has_portable_names
else
	echo "skipped ${about}this is no clone of git"
fi
finish
