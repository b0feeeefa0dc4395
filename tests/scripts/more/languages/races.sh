#!/bin/sh
#
# --races with the programs of tests/programs/races/: swarms find each race, it replays, and right programs pass.
# ALL=1, as in the soak, gives whole swarms also to races at locks and to the right programs.
# shellcheck disable=SC2046,SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='races: '
./run.sh --deps languages >/dev/null 2>&1
. tests/programs/vtime/lib.sh
needs_tracing

# ids_in TOOL: builds the program in the language of this tool, and prints the flags that run it, up to its argument.
ids_in() {
	case $1 in
	python3) echo '--bin tests/programs/races/ids.py --' ;;
	go) go build -o "$scratch/go" tests/programs/races/ids.go && echo "--bin $scratch/go --" ;;
	rustc) rustc -O -o "$scratch/rust" tests/programs/races/ids.rs && echo "--bin $scratch/rust --" ;;
	javac) javac -XDstringConcat=inline -d "$scratch" tests/programs/races/Ids.java && echo "--bin java -- -cp $scratch Ids" ;;
	esac
}

ids() { "$eddy" sim -w unique-ids --turn-limit 600 --minimise-budget 0 --scenario "$scratch/scenario" "$@"; }
busy='--node-count 1 --concurrency 4 --rate 80'

# found FLAG...: a seed hands out an id twice, and does so again when it runs alone.
found() {
	says 1 '^first failing seed' ids --seeds 1..100 --jobs 1 "$@" || return
	grep -q 'duplicated-count [1-9]' "$said" || { cat "$said" && return 1; }
	hash=$(grep '^hash ' "$said")
	says 1 "^$hash" ids -q --seed "$(sed -n 's/^first failing seed \([0-9]*\);.*/\1/p' "$said")" "$@"
}

# passes_twice FLAG...: a run in which all operations succeed, with one hash.
passes_twice() {
	says 0 '^hash ' ids -q --availability total "$@" &&
		says 0 "^$(grep '^hash ' "$said")" ids -q --availability total "$@"
}

# Go reads the time-stamp counter, and locks are only seen on x86-64.
repeatable() { [ "$1" != go ] || ! shows_counter; }
has_locks() { [ "$(uname -m)" = x86_64 ]; }

for tool in go python3 javac rustc; do
	has $tool || continue
	if ! repeatable $tool; then
		echo "skipped ${about}Go: this machine cannot hide the time-stamp counter"
		continue
	fi
	program=$(ids_in $tool)
	check "$tool: a log line" found --swarm $program log
	check "$tool: a request" found --swarm $program rpc
	if ! has_locks; then
		echo "skipped $about$tool: a lock: not on x86-64"
	elif [ -n "${ALL:-}" ]; then
		check "$tool: a lock" found --swarm $program lock
	else
		check "$tool: a lock" found $busy --time-limit 6 --races locks $program lock
	fi
	check "$tool: the right one" passes_twice $busy --time-limit 1 --races calls $program right
	[ -z "${ALL:-}" ] || check "$tool: the right one in a swarm" ids -q --swarm --seeds 1..200 $program right
done

has node && check 'messages come together' found $busy --time-limit 2 --transit 5000 --races calls \
	--bin tests/programs/races/ids.js -- await

if has rustc; then
	rust=$(ids_in rustc)
	check 'without --races the run says so' says 0 '^Not tried: races' ids $busy --time-limit 2 $rust log
	check 'a thread that spins on a stalled one' passes_twice $busy --time-limit 2 --races calls $rust spin
	has python3 && has_locks && check 'in Docker' in_docker found $busy --time-limit 6 --races locks $rust lock
	check 'the cause' says 1 'with --races none the run is valid' unwrapped \
		ids $busy --rate 20 --time-limit 1 --races calls --seeds 1..100 --minimise-budget 3600 $rust log
	check 'its scenario shows the stall' says 1 ' stall   n0  thread ' "$eddy" sim --replay "$scratch/scenario" --trace
	sed 's/ -- log$//' "$scratch/scenario" >"$scratch/plain"
	check 'it takes another node' "$eddy" sim --replay "$scratch/plain" --node unique-ids
fi
check 'only for traced programs' says 254 'for a traced program' ids --node unique-ids --races calls

if has go && go build -race -o "$scratch/detecting" tests/programs/races/ids.go 2>/dev/null; then
	check "Go's detector" says 255 'its race detector has found' ids --swarm --seeds 1..100 --bin "$scratch/detecting" -- bare
	check 'its report is shown' grep -q 'races/ids.go:' "$said"
	check 'it is silent on the right one' ids -q $busy --time-limit 2 --races calls --bin "$scratch/detecting" -- right
else
	echo "skipped ${about}Go's detector: go build -race fails"
fi

if ${CC:-cc} -g -fsanitize=thread -pthread -o "$scratch/count" tests/programs/races/count.c $(pkg-config --cflags --libs jansson) \
	2>/dev/null && "$scratch/count" </dev/null 2>/dev/null; then
	counting="-w echo --node-count 1 --rate 50 --time-limit 2 --bin $scratch/count"
	check 'ThreadSanitizer' says 255 'races/count.c:' "$eddy" sim $counting
	check 'ThreadSanitizer in real time' says 255 'its race detector' "$eddy" test $counting --store "$scratch/store"
	check 'it is silent with the lock' "$eddy" sim $counting --races calls -- lock
	check 'Maelstrom would not look' "$eddy" sim $counting --as-maelstrom
else
	echo "skipped ${about}ThreadSanitizer: it does not run here"
fi
finish
