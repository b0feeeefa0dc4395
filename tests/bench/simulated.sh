#!/bin/sh
#
# Writes the figures of the table "Messages, simulated" in docs/reference/benchmarks.md
# anew, for the nodes and flags that stand there. It is a part of `make renew`, and
# gives the same on every machine.

set -u
cd "$(dirname "$0")/../.." || exit 1
eddy=${BUILD:-build}/bin/eddy
page=docs/reference/benchmarks.md
new=$(mktemp)
trap 'rm -f "$new"' EXIT

workload() {
	case $1 in
	broadcast*) echo broadcast ;;
	kafka*) echo kafka ;;
	lin-kv*) echo lin-kv ;;
	txn-list-append*) echo txn-list-append ;;
	txn-rw-register*) echo txn-rw-register ;;
	g-counter*) echo g-counter ;;
	*) echo "$1" ;;
	esac
}

# row NODE FLAGS: the line of the table. A set's latencies say how long the partitions were.
row() {
	# shellcheck disable=SC2086 # flags are words
	output=$("$eddy" sim -w "$(workload "$1")" --node "$1" --rate 100 --time-limit 20 $2) ||
		echo "simulated.sh: $1 $2: not valid" >&2
	messages=$(echo "$output" | sed -n 's/.*between servers //p')
	latency=$(echo "$output" | sed -n 's/.*:stable-latencies.* 0\.5 \([0-9]*\),.* 1 \([0-9]*\)}.*/\1, \2/p')
	case $1 in g-set) latency="the partitions' length" ;; esac
	# shellcheck disable=SC2016 # backquotes of Markdown
	printf '| `%s` | `%s` | %.3g | %s |\n' "$1" "$2" "$messages" "$latency" | sed 's/  |$/ |/'
}

while IFS= read -r line; do
	case $line in
	'## '*) heading=$line ;;
	esac
	case ${heading:-}$line in
	'## Messages, simulated| `'*)
		node=${line#*\`}
		flags=${line#*\` | \`}
		row "${node%%\`*}" "${flags%%\`*}" </dev/null
		;;
	*) printf '%s\n' "$line" ;;
	esac
done <$page >"$new"
cat "$new" >$page
