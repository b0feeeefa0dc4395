#!/bin/sh
#
# Every node is valid by its name alone, and its record has a command that ends as invalid with the finding that the record
# names or quotes. The catalogue agrees with the records. Where a plain node compares itself with its tuned sibling, the figures
# are right. REWRITE=1 writes the catalogue and all numbers anew.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='algorithms: '
eddy=$build/bin/eddy

check 'the catalogue agrees with the records' tests/tools/catalogue.py "$eddy"

# One line for each command: its node|what eddy says|its arguments.
"$eddy" list --json | python3 -c '
import json, sys
for node in json.load(sys.stdin):
    for run in node["breaks"]:
        says = "<<" + run["finding"] + ">>" if "finding" in run else run["says"]
        print(node["name"], says, run["command"].removeprefix("eddy"), sep="|")' >"$scratch/commands"

breaks() { # WORDS ARGUMENTS
	case $1 in '<<crash-'*) status=255 ;; *) status=1 ;; esac
	expect $status "$eddy" sim --minimise-budget 0 ${2# sim} >"$scratch/report" && [ -n "$1" ] &&
		grep -v '^ ' "$scratch/report" | grep_sentences -F "$1" - && return
	cat "$scratch/report"
	return 1
}

# figure NAME: prints that figure of the output of `eddy sim` on standard input.
figure() {
	case $1 in
	'messages per operation') awk '$1 == "net" { printf "%.1f", $NF }' ;;
	'invalid runs') awk '$1 == "seeds" { print /all valid$/ ? 0 : $(NF - 2) }' ;;
	esac
}

# The first comment of a plain node has a command with the word NODE, and under it "NAME: N for NODE, N for NODE".
compares_truly() { # FILE
	flags=$(sed -n '/^ \*.eddy sim /,/: [0-9.]* for /p' "$1" | sed '$d; s/^ \*//; s/\\$//; s/eddy sim//' | xargs)
	row=$(sed -n 's/^ \*.\(.*: [0-9.]* for \)/\1/p' "$1")
	name=${row%%:*} measured=
	for node in $(echo "$row" | grep -o ' for [a-z-]*' | cut -c 6-); do
		value=$("$eddy" sim --minimise=false ${flags%%NODE*} "$node" ${flags#*NODE} | figure "$name")
		measured="$measured${measured:+,} $value for $node"
	done
	if [ -n "${REWRITE:-}" ] && [ "$row" != "$name:$measured" ]; then
		sed "s/$row/$name:$measured/" "$1" >"$scratch/source" && cp "$scratch/source" "$1"
	fi
	grep -q -F "$name:$measured" "$1" && return
	echo "$1 must say: $name:$measured; \`make renew\` writes that"
	return 1
}

can_be_broken() { # NODE
	grep -q "^$1|" "$scratch/commands" && return
	echo "$1 needs a record with .breaks, as common/node_about.h describes it"
	return 1
}

export LC_ALL=C
for file in nodes/*.c nodes/*/*.c; do
	node=$(basename "$file" .c)
	check "$node says what breaks it" can_be_broken "$node"
	check "eddy sim $node" says 0 '^Valid' "$eddy" sim "$node"
done
for node in broadcast g-counter kafka txn-rw-register; do
	check "$node-plain compares itself with its sibling" compares_truly "nodes/$node-plain.c"
done
while IFS='|' read -r node says arguments; do
	check "$node: $says" breaks "$says" "$arguments"
done <"$scratch/commands"
finish
