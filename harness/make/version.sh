#!/bin/sh
#
# version.sh prints the version of this tree, in a form that Debian sorts by age:
#
#	0.4+20260102.030405.g1a2b3c4		the time (UTC) and the name of the commit
#	0.4+20260102.030405.g1a2b3c4.m12345	the same with changes that are not committed, and their checksum
#	0.4+0.m12345				a copy without a history, and the checksum of its sources
#
# Archives have no history, but `make dist` and `git archive` write their origin into harness/make/origin.
# shellcheck disable=SC2086 # paths without spaces

set -eu
series=0.4
product='Makefile common harness nodes workloads'

checksum() { cksum | cut -d ' ' -f 1; }

# of_commit SECONDS NAME: GNU's date and that of the BSDs have different flags.
of_commit() {
	format=+%Y%m%d.%H%M%S
	printf '%s+%s.g%.7s' $series "$(date -u -d "@$1" $format 2>/dev/null || date -u -r "$1" $format)" "$2"
}

# Prints what differs from the commit, in files that git knows and in new ones.
changes() {
	git diff-index -p HEAD -- $product
	git ls-files -z --others --exclude-standard -- $product | xargs -0 cksum /dev/null | sed 1d
}

read -r kind first second <harness/make/origin
if [ "$kind" = version ]; then
	echo "$first"
elif [ -n "$second" ] && [ "$first" -gt 0 ] 2>/dev/null; then
	of_commit "$first" "$second" && echo
elif [ -e .git ] && commit=$(git -c log.showSignature=false log -1 --format='%ct %H' 2>/dev/null); then
	changed=$(changes)
	echo "$(of_commit $commit)${changed:+.m$(printf '%s' "$changed" | checksum)}"
else
	echo "$series+0.m$(find $product -type f ! -name '*.pyc*' -exec cksum {} + | LC_ALL=C sort | checksum)"
fi
