#!/bin/sh
#
# A kill may cut a turn between two messages, in a linked, a cooperative and a traced program alike.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='cut turns: '
. tests/programs/vtime/lib.sh

# replay PROGRAM [FAULT]: n0 gets a value, passes it on to three nodes, and answers. Prints the trace.
replay() {
	printf '%s\n' 'format 2' "run -w broadcast $1 --node-count 4 --topology total --transit 200" 'end 0.2' \
		'op 0 1 read nil' 'op 0.1 0 broadcast 5' "${2:-}" >"$scratch/scenario"
	"$build/bin/eddy" sim --replay "$scratch/scenario" --trace --minimise-budget 0
}

# Prints a time just after that turn. Times in a scenario count from the start of the operations.
just_after_turn() {
	replay "$1" | awk '/operations begin/ { zero = $1 }
		/deliver .*"type":"broadcast",/ { printf "%.6f", $1 - zero + 5e-6 }'
}

# leave PROGRAM PARAMETER COUNT: with such a kill, so many of the messages of that turn arrive.
leave() {
	replay "$1" "fault $(just_after_turn "$1") start kill - {\"n0\" [$2]}" >"$scratch/trace"
	[ "$(grep -c -E 'deliver n0 .*"type":"(pass|broadcast_ok)"' "$scratch/trace")" -eq "$3" ]
}

cuts() { # KIND PROGRAM
	check "$1: a plain kill lets all four messages leave" leave "$2" '' 4
	for message in 1 2 4; do
		check "$1: a kill before message $message" leave "$2" $message $((message - 1))
	done
	check "$1: a kill before a message that never comes" leave "$2" 9 4
}

cuts linked '--node broken:broadcast-once'
cuts cooperative "--bin $build/broken/broadcast-once --cooperative"
needs_tracing
cuts traced "--bin $build/broken/broadcast-once"
finish
