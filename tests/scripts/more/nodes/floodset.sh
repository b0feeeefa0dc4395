#!/bin/bash
#
# consensus-floodset tolerates two crashes among four nodes. A swarm cannot show that, since its kills restart nodes.
# One node has a value that the others lack. It and one other node crash, each in any round and before any of its three
# messages. The flags and times are those of tests/scenarios/consensus/two-crashes.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='floodset: '
flags=$(grep '^run ' tests/scenarios/consensus/two-crashes)
round_times=(2.9745 3.2745 3.5745)

# kills NODE ROUND MESSAGE NODE ROUND MESSAGE: prints the faults. Each of them lists all nodes that are dead.
kills() {
	if [ "$2" -gt "$5" ]; then
		kills "$4" "$5" "$6" "$1" "$2" "$3"
	elif [ "$2" -eq "$5" ]; then
		echo "fault ${round_times[$2]} start kill - {\"n$1\" [$3], \"n$4\" [$6]}"
	else
		echo "fault ${round_times[$2]} start kill - {\"n$1\" [$3]}"
		echo "fault ${round_times[$5]} start kill - {\"n$1\" [], \"n$4\" [$6]}"
	fi
}

# proposals NODE VALUE TIME: that node is asked for the value, and at that time the others for its opposite.
proposals() {
	local node

	echo "op 2.8 $1 propose [0 $2]"
	for node in 0 1 2 3; do
		[ "$node" = "$1" ] || echo "op $3 $node propose [0 $((1 - $2))]"
	done
}

# survivors_agree VALUE TIME [NODE ARGUMENT...]: stops at the first run that fails. Two of four clients need an answer.
survivors_agree() {
	local crashes words

	for crashes in {0..3}\ {0..2}\ {1..3}\ {0..3}\ {0..2}\ {1..3}; do
		read -ra words <<<"$crashes"
		[ "${words[0]}" != "${words[3]}" ] || continue
		{
			printf '%s\n' 'format 2' "$flags --availability 0.5" 'end 5'
			proposals "${words[0]}" "$1" "$2"
			kills "${words[@]}"
		} >"$scratch/scenario"
		if ! "$build/bin/eddy" sim --replay "$scratch/scenario" --minimise-budget 0 -- "${@:3}" >"$scratch/run"; then
			cat "$scratch/scenario" "$scratch/run"
			return 1
		fi
	done
}

two_rounds_disagree() { survivors_agree "$@" --rounds 2 | grep_sentences -E '<<consensus-two-decisions>>' -; }

# A run with both proposals takes W through each of its values.
shows_sets() {
	"$build/bin/eddy" sim consensus-floodset --seed 1 --store "$scratch/store" || return 1
	for set in '{0}' '{1}' '{0, 1}'; do
		grep -qF "\"W\":\"$set\"" "$scratch"/store/latest/states.jsonl || return 1
	done
}

check 'the described state shows each set of values' shows_sets
check 'all nodes begin together' survivors_agree 0 2.8
check 'one node begins a round earlier' survivors_agree 1 3.1
check 'two rounds are too few if all begin together' two_rounds_disagree 0 2.8
check 'two rounds are too few if one begins earlier' two_rounds_disagree 1 3.1
finish
