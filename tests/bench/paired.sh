#!/bin/bash
#
# `make bench PARTS=paired`: how many times cheaper a simulated message is than with an earlier eddy. The two take
# turns, so that a noisy machine is as slow for one as for the other. Prints Markdown.
#
#	BASELINE=333d2f9	the earlier commit; it is built in build/baseline/, which takes a few minutes once
#	ROUNDS=3		pairs of runs; the figures are those of the pair with the median ratio
#	ROWS='NAME...'		only these rows, which are the functions row_NAME below
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
. tests/bench/figures.sh
. tests/vtime/lib.sh
unset PYTHONUNBUFFERED NODE_EXTRA_CA_CERTS # either gives the nodes work that is no part of the test
baseline=${BASELINE:-333d2f9}
earlier=$build_path/baseline/$baseline/build
rounds=${ROUNDS:-3}
flood='-w broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100'
raft='-w lin-kv --bin tests/search/raft.py'
raft_seeds=6
linked='-w lin-kv --node lin-kv'
linked_seeds=80 # with the flags of seed 83, the run of 333d2f9 is not valid

build_baseline() {
	[ ! -x "$earlier/bin/eddy" ] || return 0
	mkdir -p "${earlier%/*}" && git archive "$baseline" | tar -x -C "${earlier%/*}" &&
		env -u BUILD -u MAKEFLAGS -u MAKELEVEL make -s -C "${earlier%/*}" all
}

# cost BUILD ARGUMENT...: prints the processor time of a valid simulation, in s, and its messages; or else "failed".
cost() {
	"$build/bench/usage" "$scratch/usage" "$1/bin/eddy" sim -q --minimise-budget 0 "${@:2}" >"$scratch/output" 2>&1 ||
		{ cat "$scratch/output" >&2 && echo failed && return; }
	echo "$(awk '{ print $1 + $2 }' "$scratch/usage")" "$(sed -n 's/.* \([0-9]*\) messages .*/\1/p' "$scratch/output" | head -n 1)"
}

# compare WHAT LIMIT FUNCTION ARGUMENT...: the function gets a build first, and prints lines of cost().
compare() {
	local what=$1 limit=$2 ratio before now

	for _ in $(seq "$rounds"); do
		for which in "$earlier" "$build_path"; do
			"$3" "$which" "${@:4}" |
				awk '{ s += $1; n += $2; bad += NF < 2 } END { printf "%.1f ", (n > 0 && !bad ? s * 1e6 / n : 0) }'
		done
		echo
	done | awk '$1 > 0 && $2 > 0 { printf "%.2f %s %s\n", $1 / $2, $1, $2 }' | median >"$scratch/pair"
	read -r ratio before now <"$scratch/pair"
	row "$what: $before us then, $now us now" "$ratio" times '>=' "$limit"
}

# ---- a flood of broadcasts ------------------------------------------------------

own_flood() { cost "$1" $flood --bin "$1/bin/broadcast-flood"; }

row_c() { compare "traced C" 3 own_flood; }

row_go() {
	has go && go build -o "$scratch/flood" tests/bench/flood.go && compare "traced Go" 2 cost $flood --bin "$scratch/flood"
}

row_python() { has python3 && compare "traced Python" 2 cost $flood --bin tests/bench/flood.py; }

row_node() { has node && compare "traced Node.js" 2 cost $flood --bin tests/bench/flood.js; }

# ---- swarms -----------------------------------------------------------------------

# drawn SEEDS FLAG...: swarms change, so both get the flags that the earlier one draws. Prints them for each seed.
drawn() {
	for seed in $(seq "$1"); do
		"$earlier/bin/eddy" sim -q "${@:2}" --swarm --seed $seed | sed -n 's/^drawn: .* \(--seed .*\)/\1/p'
	done
}

# drawn_runs BUILD 'FLAGS' FLAG...: one run for each line of drawn flags, which stand between these.
drawn_runs() {
	while read -r flags; do
		cost "$1" $2 $flags "${@:3}" </dev/null
	done <"$scratch/drawn"
}

row_kills() {
	has python3 && drawn $raft_seeds $raft --cooperative --nemesis partition,kill >"$scratch/drawn" &&
		compare "swarm seeds with kills, traced Raft in Python" 4 drawn_runs "$raft" -- --data-dir data
}

row_cooperative() {
	has python3 &&
		drawn $raft_seeds $raft --cooperative --nemesis partition,kill,pause,loss,duplicate,slow >"$scratch/drawn" &&
		compare "swarm seeds, cooperating Raft in Python" 1.5 drawn_runs "$raft" --cooperative
}

row_linked() {
	drawn $linked_seeds $linked >"$scratch/drawn" &&
		compare "the same swarm seeds of \`lin-kv\`" 1.5 drawn_runs "$linked"
	compare "each eddy's own swarm of \`lin-kv\`" 1.5 cost $linked --swarm --seeds 1..100 --jobs 1
}

# ---- all of them ------------------------------------------------------------------

if ! git cat-file -e "$baseline^{commit}" 2>/dev/null; then
	echo "skipped: this is no checkout that has the commit $baseline"
	exit
fi
build_baseline >&2 || exit 1
table "processor time of a message, of eddy and all nodes, against $baseline"
for name in ${ROWS:-c go python node kills cooperative linked}; do
	case $name in cooperative | linked) ;; *) can_trace || continue ;; esac
	"row_$name"
done
command_line "$build/bin/eddy sim -q $flood --bin PROGRAM  # broadcast-flood, and tests/bench/flood.*"
command_line "$build/bin/eddy sim -q $raft DRAWN [--cooperative]  # seeds 1 to $raft_seeds of the earlier swarm"
command_line "$build/bin/eddy sim -q $linked DRAWN  # seeds 1 to $linked_seeds of the earlier swarm"
command_line "$build/bin/eddy sim -q $linked --swarm --seeds 1..100 --jobs 1"
