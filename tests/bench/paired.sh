#!/bin/bash
#
# `make bench PARTS=paired`: guards against getting slower than an earlier commit. Both builds do the same job at the
# same time and on the same processor, so that a noisy machine is as slow for one as for the other. Prints Markdown.
#
#	BASELINE=COMMIT		another commit for the rows of the first table; built once, in build/baseline/
#	ROUNDS=4		a row that misses its limit is measured again, up to so many times in all
#	ROWS='NAME...'		only these rows, which are the functions row_NAME below
#
# To accept a slowdown, or to keep a gain, change a commit at the end of this file.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
. tests/programs/vtime/lib.sh
unset PYTHONUNBUFFERED NODE_EXTRA_CA_CERTS # either gives the nodes work that is no part of the test
rounds=${ROUNDS:-4}
limit=1.25
processor=$(sed -n 's/^Cpus_allowed_list:.*[^0-9]\([0-9]*\)$/\1/p' /proc/self/status)
flood='-w broadcast --node-count 25 --time-limit 5 --rate 100 --latency 100'
faults='-w lin-kv --concurrency 2n --rate 50 --time-limit 20 --latency 5 --nemesis partition,kill --nemesis-interval 2'

build_baseline() {
	[ ! -x "$earlier/bin/eddy" ] || return 0
	mkdir -p "${earlier%/*}" && git archive "$baseline" | tar -x -C "${earlier%/*}" &&
		env -u BUILD -u MAKEFLAGS -u MAKELEVEL make -s -C "${earlier%/*}" all
}

# cost BUILD FILE STATUS UNIT ARGUMENT...: runs the eddy of a build, which must exit with that status. Prints its
# processor time and that of its nodes, in us for each "message", "operation" or "run". In the arguments, BIN stands for
# the folder of the build's programs, and STORE for a new folder.
cost() {
	local from=$1 file=$2 status=$3 unit=$4 count=1

	set -- "${@:5}"
	set -- "${@/#BIN/$from/bin}"
	taskset -c "$processor" "$build_path/bench/usage" "$file.usage" "$from/bin/eddy" "${@/#STORE/$file.store}" >"$file.output" 2>&1
	[ $? -eq "$status" ] || { tail "$file.output" >&2 && return; }
	rm -rf "$file.store"
	case $unit in
	message) count=$(sed -n 's/.* \([0-9]*\) messages .*/\1/p' "$file.output" | head -n 1) ;;
	operation) count=$(sed -n 's/.*stats .*operations \([0-9]*\).*/\1/p' "$file.output" | head -n 1) ;;
	esac
	awk -v count="$count" 'count > 0 { printf "%f\n", ($1 + $2) * 1e6 / count }' "$file.usage"
}

# pair STATUS UNIT ARGUMENT...: prints the ratio of the two costs, and then these.
pair() {
	cost "$earlier" "$scratch/earlier" "$@" >"$scratch/then" &
	cost "$build_path" "$scratch/this" "$@" >"$scratch/now"
	wait
	paste "$scratch/then" "$scratch/now" | awk 'NF == 2 { printf "%.2f %.1f %.1f\n", $2 / $1, $1, $2 }'
}

# compare WHAT STATUS UNIT ARGUMENT...
compare() {
	local ratio before now

	read -r ratio before now < <(least "$rounds" $limit pair "${@:2}")
	row "$1: $before us for each $3 then, $now us now" "$ratio" times '<=' $limit
	command_line "eddy ${*:4}" >>"$scratch/commands"
}

simulated() { compare "$1" 0 message sim -q --minimise-budget 0 --jobs 1 "${@:2}"; }

# ---- simulations ------------------------------------------------------------------

row_c() { simulated "traced C" $flood --bin BIN/broadcast-flood; }

row_go() {
	has go && go build -o "$scratch/flood" tests/bench/flood.go && simulated "traced Go" $flood --bin "$scratch/flood"
}

row_python() { has python3 && simulated "traced Python" $flood --bin tests/bench/flood.py; }

row_node() { has node && simulated "traced Node.js" $flood --bin tests/bench/flood.js; }

row_kills() { has python3 && simulated "a traced Raft in Python, with kills" $faults --bin tests/programs/search/raft.py -- --data-dir data; }

row_cooperative() {
	has python3 && simulated "the same Raft, cooperating" $faults --seeds 1..2 --cooperative --bin tests/programs/search/raft.py -- --data-dir data
}

row_linked() {
	simulated "\`echo\`, linked" -w echo --node echo --rate 1000 --time-limit 10 --seeds 1..10
	simulated "\`broadcast-flood\`, linked" $flood --node broadcast-flood --seeds 1..10
	simulated "\`lin-kv\`, linked, with an adversary" $faults --node lin-kv --adversary mixed --seeds 1..20 -- --data-dir data
	simulated "1000 nodes of \`broadcast\`" -w broadcast --node broadcast --node-count 1000 --rate 5 --time-limit 5 --latency 20
}

row_pages() {
	compare "an invalid run, its explanation and its pages" 1 run sim -q -w broadcast --node-count 25 --time-limit 10 \
		--node broken:broadcast-once --nemesis partition --nemesis-interval 3 --rate 250 --minimise-budget 0 --store STORE
}

stored() { compare "\`$1\` with a store" 0 run sim "$@" --time-limit 20 --seed 1 --store STORE; }

row_store() {
	local limit=0.95

	stored kafka-plain --node-count 2 --concurrency 2n --rate 1000
	stored txn-rw-register-plain --node-count 2 --concurrency 2n --rate 1000 --nemesis partition \
		--consistency-models read-committed
	stored broadcast-plain --node-count 25 --rate 100 --latency 100
}

# ---- real processes ---------------------------------------------------------------

real() { compare "\`$1\`, real processes" 0 operation test --bin "BIN/$1" --seed 1 --store STORE "${@:2}"; }

row_real() {
	real echo -w echo --node-count 1 --concurrency 10 --rate 1000000 --time-limit 3
	real broadcast-flood $flood --recovery 2
}

row_raft() { real lin-kv -w lin-kv --node-count 3 --concurrency 60n --rate 1000000 --time-limit 5; }

# ---- checkers ---------------------------------------------------------------------

# judged PROGRAM ARGUMENT...: compares `eddy check` on the history that this program of tests/bench/ prints.
judged() { "$build/bench/$1" "${@:2}" >"$scratch/history" && compare "judging \`$*\`" 0 run check -q "$scratch/history"; }

row_checkers() {
	for form in register json log lin-kv list-append rw-register kafka; do
		judged histories $form 100000
	done
	judged histories broadcast 10000
	judged objects log 100000 10 200 5 1 500
	judged objects fifo-queue 100000 10 50 0 1 500
	judged objects mutex 100000 10 50 0 1 500
}

# ---- the Gossip Glomers -----------------------------------------------------------

# verdict CHALLENGE WORKLOAD: the first pass of a program in Go, for which eddy also simulates our node.
verdict() {
	compare "the verdict of $1 on a program in Go" 0 run glomers "$1" "$scratch/solver" "$2" --search 0 --jobs 1 --out STORE
}

row_verdicts() {
	local limit=0.9

	has go && go build -o "$scratch/solver" tests/programs/labs/glomers/node.go || return
	verdict 3d broadcast
	verdict 5b kafka
}

# ---- programs in C ----------------------------------------------------------------

# In this checkout, the earlier eddy would find our headers before its own, and make a weaker checked build.
leave_checkout() { cd "$scratch" && export XDG_CACHE_HOME=$scratch/cache; }

# The tutorial's passing commands compile a C file, and also make and run a checked build. The files are those of the
# earlier commit, since its eddy cannot compile a node that uses a later addition to the headers.
row_checked() (
	local limit=1.1 n=${earlier%/*}/nodes

	leave_checkout || return
	compare 'one echo node' 0 run sim echo $n/echo.c --node-count 1
	compare '100 seeds with kills' 0 run sim unique-ids $n/unique-ids.c --node-count 3 --nemesis kill,partition,clock \
		--seeds 1..100
	compare '25 nodes' 0 run sim broadcast $n/broadcast-plain.c --node-count 25 --rate 100 --latency 100 --time-limit 20
	compare 'a log' 0 run sim kafka $n/kafka-plain.c --node-count 2 --rate 50 --time-limit 5
	can_trace || return 0
	compare 'the shortest challenge' 0 run glomers 1 $n/echo.c --out STORE
	compare 'three challenges' 0 run glomers 6 $n/txn-rw-register-plain.c --out STORE
)

# The edit-and-test loop. The name of the copy differs from that of its struct program, as it does for most users.
row_loop() (
	local limit=0.5

	leave_checkout && cp "${earlier%/*}/nodes/echo.c" my.c || return
	compare 'a C file is compiled, checked and simulated' 0 run sim echo ./my.c
)

# ---- all of them ------------------------------------------------------------------

# against COMMIT ROW...: prints a table with those of the rows that are wanted.
against() {
	local baseline=$1 earlier=$build_path/baseline/$1/build name wanted=()

	for name in "${@:2}"; do
		[[ " ${ROWS:-$name} " != *" $name "* ]] || wanted+=("$name")
	done
	[ ${#wanted[@]} -gt 0 ] || return 0
	if ! git cat-file -e "$baseline^{commit}" 2>/dev/null; then
		echo "skipped: this is no checkout that has the commit $baseline"
		return
	fi
	table "processor time of eddy and all nodes, against $baseline"
	build_baseline >&2 || { row "the build of $baseline" '' && exit 1; }
	: >"$scratch/commands"
	for name in "${wanted[@]}"; do
		case $name in c | go | python | node | kills | verdicts) can_trace || continue ;; esac
		"row_$name"
	done
	awk '!seen[$0]++' "$scratch/commands"
	echo
}

for name in ${ROWS:-}; do
	declare -F "row_$name" >/dev/null || { echo "there is no row '$name'" >&2 && exit 1; }
done
against "${BASELINE:-0ac77010}" c go python node kills cooperative linked pages real raft checkers
against fcc935c7 store verdicts checked loop
