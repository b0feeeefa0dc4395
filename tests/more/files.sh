#!/bin/sh
#
# The files and variables of traced programs: power failures, leaks between runs, --store and --env.
# ALL=1, as in the soak, gives each right way of keeping data 300 seeds.
# shellcheck disable=SC2086,SC2016 # flags that are words; scripts for another shell

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
about='files: '
. tests/vtime/lib.sh
needs_tracing

# keep FLAG... -- WAY [FILE]
keep() {
	"$eddy" sim -w g-set --node-count 1 --time-limit 15 --rate 20 --nemesis kill,disk --nemesis-interval 3 --jobs 1 \
		--turn-limit 600 --minimise-budget 3600 --scenario "$scratch/scenario" --bin tests/files/keeper.py "$@"
}

# caught WAY: one of 30 seeds fails, and passes if the power does not.
caught() {
	keep -q --seeds 1..30 -- "$1" >"$said" 2>&1
	seed=$(sed -n 's/^first failing seed \([0-9]*\);.*/\1/p' "$said")
	[ -n "$seed" ] && keep -q --seed "$seed" --keep-unsynced -- "$1"
}

if has python3; then
	for way in journal-unsynced journal-trusts-tail whole-in-place whole-unsynced whole-rename-unsynced \
		mapped-unsynced sqlite-unsynced; do
		check "$way is caught" caught $way
	done
	for way in journal journal-dsync journal-sync-all whole mapped sqlite sqlite-wal sqlite-truncate; do
		check "$way passes" keep -q --seeds "1..$([ -n "${ALL:-}" ] && echo 300 || echo 3)" -- $way
	done
	check 'kills alone lose nothing' keep -q --seeds 1..3 --nemesis kill -- journal-unsynced
	check 'the cause' says 1 'with --keep-unsynced the run is valid' unwrapped keep --time-limit 4 --rate 5 --seeds 1..30 -- journal-unsynced
	check 'its scenario shows the loss' says 1 'the power fails: set loses writes' "$eddy" sim --replay "$scratch/scenario" --trace

	for way in journal whole sqlite; do
		outside="--time-limit 2 --nemesis partition --strict -- $way $scratch/$way"
		check "$way: the first run with an absolute path" says 0 '^Valid' keep $outside
		check "$way: it is not warned of" lacks 'left from before'
		check "$way: the leak is named" says 255 "leaks between runs: n0 .*/$way," keep --rate 2 --seeds 2..9 $outside
		check "$way: and not minimised" lacks '^minimised'
	done
fi

check 'a seed in which the only node is always down fails no sweep' "$eddy" sim -q -w g-set --node g-set --node-count 1 \
	--time-limit 30 --rate 20 --nemesis kill,disk --nemesis-interval 3 --seeds 1..300 -- --data-dir data

# around SCRIPT FLAG...: runs a shell script before each node of a set.
around() {
	script=$1
	shift
	sim --node-count 2 --time-limit 1 "$@" --bin sh -- -c "$script; exec ${eddy%eddy}g-set"
}

check 'a log outside is no leak' says 0 'all valid' around "echo started >>$scratch/log" --seeds 1..3
check 'and is not warned of' lacks 'left from before'
check 'nor is a file that is emptied first' says 0 'all valid' around "echo new >$scratch/log; read -r x <$scratch/log" \
	--seeds 1..3
check 'it is not warned of either' lacks 'left from before'
if has python3; then
	check 'nor is a log that could be read' says 0 'all valid' around "python3 -c \"open('$scratch/log', 'a+')\"" --seeds 1..2
	check 'nor is that warned of' lacks 'left from before'
fi

kept=$scratch/store/g-set/latest/node-files
check '--store keeps files' around 'mkdir -p a/b; echo $$ >a/b/pid; ln -s /etc link' --store "$scratch/store"
check 'of each node' expect 1 cmp -s "$kept/n0/a/b/pid" "$kept/n1/a/b/pid"
check 'and follows no link' test ! -e "$kept/n0/link"
check 'a file beyond the limit is named' says 0 'not all in the store: large: ' \
	around 'truncate -s 300M large; echo >small' --store "$scratch/store"
check 'the others are kept' test -s "$kept/n0/small"

export OURS='a secret' OTHER=unwanted
shows='echo "[${OURS:-}|${GIVEN:-}|${OTHER:-}]" >&2'
check '--env' says 0 '\[a secret\|x=y z\|\]' around "$shows" --log-stderr --env OURS --env GIVEN=old --env 'GIVEN=x=y z'
check '--env in real time' says 0 '\[a secret\|x\|unwanted\]' "$eddy" test -w g-set --node-count 1 --time-limit 2 --rate 50 \
	--recovery 0 --store "$scratch/store" --log-stderr --env GIVEN=x --bin sh -- -c "$shows; exec ${eddy%eddy}g-set"
check 'commands repeat it' says 255 'again with: .* --env OURS --env ' around 'exit 3' --seeds 1..1 -q --env OURS --env 'A=b c'
check 'but not the value of a name' lacks secret
check 'a name that is not set' says 254 'UNHEARD_OF is not set' around : --env UNHEARD_OF
check 'no name' says 254 'NAME or NAME=VALUE' around : --env =x
finish
