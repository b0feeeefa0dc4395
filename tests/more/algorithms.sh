#!/bin/sh
#
# Every node has a row in nodes/README.md with the right number of messages, and a command
# in docs/algorithms.md that ends as invalid with the words that the page quotes. Where a plain
# node compares itself with its tuned sibling, the figures are right. REWRITE=1 writes all numbers anew.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
about='algorithms: '
page=docs/algorithms.md
table=nodes/README.md
eddy=$build/bin/eddy
cost_flags=$(sed -n 's/.* -w WORKLOAD --node NODE //p' $table)

# One line for each command: what eddy says|its arguments.
awk '
	/^    # / { split($0, parts, "\""); says = parts[2] }
	/^    build\/bin\/eddy / {
		while (sub(/\\$/, "") && (getline more) > 0)
			$0 = $0 more
		$1 = ""
		print says "|" $0
		says = ""
	}' $page >"$scratch/commands"

breaks() { # WORDS ARGUMENTS
	expect 1 "$eddy" sim --minimise-budget 0 ${2# sim} >"$scratch/report" && [ -n "$1" ] && grep -v '^ ' "$scratch/report" | grep -qF -e "$1" && return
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

is_listed() { # NODE
	workload=$(sed -n "s/.* -w \([^ ]*\) --node $1 .*/\1/p" "$scratch/commands" | head -n 1)
	[ -n "$workload" ] || { echo "$page needs a command for $1" && return 1; }
	cost=$("$eddy" sim -w "$workload" --node "$1" $cost_flags | figure 'messages per operation')
	if [ -n "${REWRITE:-}" ]; then
		sed "/^| \[$1\]/s/[^|]*|\$/ $cost |/" $table >"$scratch/page" && cp "$scratch/page" $table
	fi
	grep -q "^| \[$1\]($1.c) |.*| $cost |\$" $table && return
	echo "$table needs a row for $1 with $cost messages; \`make renew\` writes the numbers"
	return 1
}

export LC_ALL=C
for file in nodes/*.c; do
	node=$(basename "$file" .c)
	check "$node is listed with its cost" is_listed "$node"
done
for node in broadcast g-counter kafka txn-rw-register; do
	check "$node-plain compares itself with its sibling" compares_truly "nodes/$node-plain.c"
done
while IFS='|' read -r says arguments; do
	node=${arguments#* --node }
	check "${node%% *}: $says" breaks "$says" "$arguments"
done <"$scratch/commands"
finish
