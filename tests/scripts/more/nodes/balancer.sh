#!/bin/sh
#
# What two choices and hedging each do for the latency of echo-balancer, when one of five backends is slow. The
# latencies come from the clients' history. With --table it only prints the figures. SEED (1) chooses the runs.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='balancer: '

# Prints the latency of each operation in a history, in milliseconds.
latencies() {
	awk -F '[ ,]+' '$6 == ":invoke" { asked[$8] = $4 } $6 == ":ok" { print int(($4 - asked[$8]) / 1e6) }' "$1"
}

# row NAME OPTION...: prints the median, the 99th percentile, and the messages between nodes for 100 requests.
row() {
	name=$1 run=$scratch/$1/latest
	shift
	"$build/bin/eddy" sim -q -w echo --node echo-balancer --node-count 5 --concurrency 10n --rate 100 --time-limit 20 \
		--availability total --seed "${SEED:-1}" --store "$scratch/$name" -- --work-ms 2 --slow n4 "$@" >"$said" ||
		{ cat "$said" >&2 && exit 1; }
	latencies "$run/history.edn" | sort -n | awk -v name="$name" -v sent="$(grep -c '"send".*"work' "$run/messages.jsonl")" '
		{ ms[NR] = $1 }
		END { printf "%-11s %7d %5d %9d\n", name, ms[int(NR * 0.5)], ms[int(NR * 0.99)], 100 * sent / NR }'
}

{
	echo 'technique    median   p99  messages'
	row neither --choices 1 --hedge-ms 0
	row two-choices --choices 2 --hedge-ms 0
	row hedging --choices 1 --hedge-ms 10
	row both --choices 2 --hedge-ms 10
} >"$scratch/table"
if [ "${1:-}" = --table ]; then
	cat "$scratch/table"
	exit
fi

holds() { # CONDITION
	awk '{ print; median[$1] = $2; p99[$1] = $3; messages[$1] = $4 } END { exit !('"$1"') }' "$scratch/table"
}

check 'the median hides the slow backend' holds 'median["neither"] < 5 && p99["neither"] > 120'
check 'two choices cut the tail by a quarter' holds 'p99["two-choices"] < 0.75 * p99["neither"]'
check 'but some requests still wait for the slow backend' holds 'p99["two-choices"] >= 40'
check 'hedging does not wait for it' holds 'p99["hedging"] < 20 && p99["both"] < 20'
check 'hedging copies only the late requests' holds 'messages["hedging"] < 1.3 * messages["neither"]'
finish
