#!/bin/sh
#
# Looks up the sentences of findings in eddy's source, for patterns that refer to them as <<NAME FACT=VALUE ...>>.
# tests/README.md describes such references. As for grep, -E says that a pattern is a regular expression, and -F a text.
#
#	sentences.sh list			prints all sentences, as list.awk does
#	sentences.sh regex -E|-F PATTERN	prints the pattern as an extended regular expression without references
#	sentences.sh grep -E|-F PATTERN FILE	prints the matching lines, also if eddy has wrapped them. "-" is stdin

set -u
root=$(dirname "$0")/../../..
export LC_ALL=C
width=110 # where eddy wraps the lines of a pipe

# list [FLAG...]: prints the sentences of the C files that grep selects with these flags.
list() (
	cd "$root" || exit
	grep -r -l --include='*.c' "$@" harness workloads | sort | xargs awk -f tests/tools/sentences/list.awk /dev/null
)

regex() {
	names=$(printf '%s\n' "$2" | grep -o '<<[a-z][A-Za-z0-9/-]*' | sed '/\//s,-promise$,,; s,^<<\([^/]*/\)\{0\,1\},",')
	list -F -e "${names:-SENTENCE(}" | SYNTAX=$1 PATTERN=$2 awk -f "$root/tests/tools/sentences/expand.awk"
}

# Copies its input. If a line's first word did not fit on the line before, it also prints them as one line.
with_joined_lines() {
	awk -v width=$width '
	function end_paragraph() { if (lines > 1) print joined }
	NF > 0 && last > 0 && last + 1 + length($1) + ($2 ~ /^s([^A-Za-z]|$)/ ? 1 + length($2) : 0) > width {
		lines++
		joined = joined " " substr($0, match($0, /[^ ]/))
		last = length
		print
		next
	}
	{ end_paragraph(); joined = $0; lines = 1; last = length; print }
	END { end_paragraph() }'
}

case ${1:-} in
list) list -e '"' ;;
regex) regex "$2" "$3" ;;
grep)
	expanded=$(regex "$2" "$3") && text=$(cat -- "$4") || exit 2
	printf '%s\n' "$text" | with_joined_lines | grep -a -E -e "$expanded"
	;;
*) echo "usage: $0 list | regex -E|-F PATTERN | grep -E|-F PATTERN FILE" >&2 && exit 2 ;;
esac
