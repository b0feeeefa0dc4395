#!/bin/sh
#
# register-parity loses nodes while clients read and write. Swarms do not test that, because the node cannot promise
# to tolerate every series of kills. SEEDS (5) is the number of runs for each check.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='parity: '
eddy=$build/bin/eddy

# operations SEED CLIENTS STEP SECONDS: ten a second on twelve keys, by the clients 0, STEP, 2 STEP and so on.
operations() {
	awk -v state="$1" -v clients="$2" -v step="$3" -v seconds="$4" '
		function draw(bound) {
			state = state * 16807 % 2147483647
			return state % bound
		}
		BEGIN {
			for (i = 1; i < 10 * seconds; i++) {
				printf "op %d.%d %d ", i / 10, i % 10, step * draw(clients)
				if (draw(2) == 0)
					printf "write [%d %d]\n", draw(12), i
				else
					printf "read [%d nil]\n", draw(12)
			}
		}'
}

# Each of the next four takes NODES and SEED, and prints a scenario from its own flags on.

# Only the controller's clients ask, since a dead disk answers none of its own. Each disk is away for half of its 20 s,
# so nearly all operations can only succeed if both reads and writes go on without it.
replaced_disks() {
	echo '--availability 0.97 --liveness 20'
	operations "$2" 3 "$1" $((20 * ($1 - 1)))
	echo conclude
	for disk in $(seq $(($1 - 1))); do
		echo "fault $((20 * disk - 17)).03 kill n$disk"
		echo "fault $((20 * disk - 7)).03 restart n$disk"
	done
}

# A disk is empty again before any time-out.
swapped_disk() {
	echo '--liveness 20'
	operations "$2" $((3 * $1)) 1 15
	printf '%s\n' conclude 'fault 5.09 kill n1' 'fault 5.095 restart n1'
}

lost_controller() {
	echo '--liveness 20 -- --data-dir data'
	operations "$2" $((3 * $1)) 1 15
	printf '%s\n' conclude 'fault 5.03 kill n0' 'fault 8 restart n0'
}

two_lost_disks() {
	echo
	operations "$2" $((3 * $1)) 1 15
	printf '%s\n' 'fault 5.09 kill n1' 'fault 5.095 restart n1' 'fault 5.097 kill n2' 'fault 5.099 restart n2'
}

is_valid() { # SCENARIO NODES
	for seed in $(seq "${SEEDS:-5}"); do
		{
			echo 'format 2'
			printf '%s ' "run -w register --node register-parity --node-count $2 --concurrency 3n" \
				"--seed $seed --latency 10 --latency-dist uniform"
			"$1" "$2" "$seed"
		} >"$scratch/scenario"
		"$eddy" sim --replay "$scratch/scenario" -q || return
	done
}

for nodes in 3 4 6; do
	check "$nodes nodes serve while all disks are replaced in turn" is_valid replaced_disks $nodes
	check "$nodes nodes notice a disk that was swapped quickly" is_valid swapped_disk $nodes
	check "$nodes nodes lose no data with their controller" is_valid lost_controller $nodes
	check "$nodes nodes return no wrong value after two lost disks" is_valid two_lost_disks $nodes
done
finish
