#!/bin/sh
#
# Proves examples/libraries/README.md: both adapters pass LIBRARY_SEEDS (300) seeds of two swarms, their runs repeat and
# send snapshots, and each planted mistake is found. `make soak` runs it. An argument chooses etcd or hashicorp.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
end_together
about='libraries: '
. tests/programs/vtime/lib.sh
seeds=${LIBRARY_SEEDS:-300}
kills=partition,kill
all=partition,loss,duplicate,slow,pause,kill,clock,disk

./run.sh --deps libraries || exit 1

# build ADAPTER [MISTAKE]: builds the program, and sets $node to the flags that run it.
build() {
	program=$scratch/$1${2:+-$2}
	node="--bin $program --turn-limit 600"
	[ "$1" != etcd ] || node="$node --cooperative"
	check "${program##*/} compiles" examples/libraries/build.sh "$1" "$program" ${2:+"examples/libraries/$1/$2.patch"}
}

vetted() {
	shared='examples/libraries/*.go'
	[ "$1" != etcd ] || shared="$shared examples/cooperation/turns.go"
	mkdir "$scratch/vet-$1" && cp $shared "examples/libraries/$1"/*.go "$scratch/vet-$1" &&
		GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0 go vet "$scratch/vet-$1"/*.go
}

# swarm FAULTS SEEDS [FLAG...]
swarm() {
	nemesis=$1 last=$2
	shift 2
	"$eddy" sim -w lin-kv $node --swarm --nemesis "$nemesis" --seeds "1..$last" --minimise-budget 0 "$@"
}

# caught FAULTS: a seed fails, by a verdict or because the library panics.
caught() { ! swarm "$1" 100 >"$said" 2>&1 && grep -q '^first failing seed' "$said"; }

# right ADAPTER TYPE: the type is that of a message with a snapshot.
right() {
	build "$1"
	check "go vet $1" vetted "$1"
	busy="-w lin-kv $node --node-count 3 --concurrency 4n --rate 40 --nemesis $kills --seed 1"
	check "$1 repeats its runs" repeats 2 $busy
	check "$1 sends snapshots" says 0 "deliver .*\"type\":\"$2\"" sim $busy --trace
	for faults in $kills $all; do
		check "$1 under $faults" says 0 ': all valid$' swarm "$faults" "$seeds"
		tail -n 1 "$said"
	done
}

# mistake ADAPTER MISTAKE FAULTS: the right adapter passes the same swarm.
mistake() {
	build "$1" "$2"
	check "$1 with $2 is caught" caught "$3"
	tail -n 1 "$said"
}

replay() { "$eddy" sim --replay examples/libraries/hashicorp/snapshot-loop $node "$@"; }

# The scenario turns the workaround off. It needs n0 as the first leader, which it is in one seed of three.
loops() {
	for seed in $(seq 30); do
		installed=$(replay --seed "$seed" --trace 2>&1 | grep -c 'deliver .*"install_snapshot_ok"')
		[ "$installed" -gt 100 ] || continue
		says 1 '<<too-few-succeeded>>' replay --seed "$seed" && replay --seed "$seed" -- --workaround=true
		return
	done
	return 1
}

if [ "${1:-etcd}" = etcd ]; then
	right etcd MsgSnap
	check 'etcd passes the scenario snapshot-loop' replay
	mistake etcd reads-locally $kills
	mistake etcd sends-first $all
fi
if [ "${1:-hashicorp}" = hashicorp ] && can_trace; then
	right hashicorp install_snapshot
	check 'hashicorp sends one snapshot for ever, unless the workaround is on' loops
	mistake hashicorp reads-locally $kills
	mistake hashicorp sends-first $kills
fi
finish
