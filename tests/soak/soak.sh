#!/bin/sh
#
# `make soak`: the long tests. `tests/soak/soak.sh PART...` runs only some of these:
#   swarm         SWARM (50000) seeds, split evenly over all nodes, each with faults and sizes of its own
#   partitions    SEEDS (20000) seeds under partitions of each node that promises an order, half as many of the
#                 others, with the consistency that it promises
#   first-command 1,000 seeds of each case of ./run.sh
#   availability  how soon lin-kv is available after a partition
#   memory        whether an hour of lin-kv takes more memory than some minutes
#   out-of-memory what every node does when any of its allocations fails
#   libraries     etcd's and HashiCorp's Raft behind the adapters of docs/libraries.md
#   labs          that right solutions keep their points, and how rarely each mistake escapes
#   traced        that swarms find each race of tests/races/, and that right threads and SQLite pass
#   upkeep        what `make tidy` and `make test-more` cut short: the analyzer, the gallery, arm64 and macOS
#   debian-13     the packages and the tarball in a fresh Debian 13, as root
# Each failure is printed with the command that repeats it.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
end_together
SWARM=${SWARM:-50000}
SEEDS=${SEEDS:-20000}
FAILURES=20 # the sweep of a node ends after this many

[ $# -gt 0 ] || set -- swarm partitions first-command availability memory out-of-memory libraries labs traced upkeep debian-13
for part in "$@"; do
	case $part in
	swarm | partitions | first-command | availability | memory | out-of-memory | libraries | labs | traced | upkeep | debian-13) ;;
	*)
		echo "soak.sh: not swarm, partitions, first-command, availability, memory, out-of-memory, libraries, labs," \
			"traced, upkeep or debian-13: $part" >&2
		exit 254
		;;
	esac
done

# sweep WORKLOAD NODE SEEDS FLAG...: runs these seeds, and counts each as a check.
sweep() {
	name="$1 $2" workload=$1 node=$2 seeds=$3
	shift 3
	output=$("$build/bin/eddy" sim -w "$workload" --node "$node" "$@" --seeds "1..$seeds" --failures $FAILURES 2>&1)
	summary=$(printf '%s\n' "$output" | tail -n 1)
	case $summary in
	*': all valid')
		echo "ok      $name: $summary"
		passed=$((passed + seeds))
		return
		;;
	esac
	printf '%s\nFAILED  %s %s\n' "$output" "$name" "$*"
	runs=$(echo "$summary" | sed -n 's/^seeds [0-9]*\.\.[0-9]*: \([0-9]*\) runs, .*/\1/p')
	found=$(printf '%s\n' "$output" | grep -c 'failing seed [0-9]*; again with: ')
	[ "$found" -gt 0 ] || found=1 runs=${runs:-1}
	passed=$((passed + runs - found)) failed=$((failed + found))
}

nodes() { "$build/bin/eddy" cases --list --no-broken | awk '{ print $1, $2 }' | sort -u; }

part_swarm() {
	each=$((SWARM / $(nodes | wc -l) + 1))
	for pair in $(nodes | tr ' ' :); do
		sweep "${pair%:*}" "${pair#*:}" $each --swarm
	done
}

# partitions WORKLOAD NODE SEEDS FLAG...
partitions() {
	sweep "$@" --concurrency 2n --message-budget 5000 --nemesis partition --nemesis-interval 2 --latency 20 \
		--latency-dist exponential --time-limit 10 --rate 20
}

part_partitions() {
	for pair in lin-kv:lin-kv lin-kv:lin-kv-caspaxos kafka:kafka kafka:kafka-lin-kv txn-list-append:txn-list-append \
		txn-list-append:txn-list-append-datomic txn-rw-register:txn-rw-register; do
		partitions "${pair%:*}" "${pair#*:}" "$SEEDS"
	done
	partitions txn-rw-register txn-rw-register-hat "$SEEDS" --consistency-models causal-cerone --availability total
	partitions txn-rw-register txn-rw-register-mvcc "$SEEDS" --consistency-models strong-snapshot-isolation
	partitions txn-list-append txn-list-append-mvcc "$SEEDS" --consistency-models strong-snapshot-isolation
	for pair in broadcast:broadcast broadcast:broadcast-flood g-set:g-set g-counter:g-counter \
		g-counter:g-counter-seq-kv pn-counter:pn-counter; do
		partitions "${pair%:*}" "${pair#*:}" $((SEEDS / 2 + 1))
	done
}

# show NAME COMMAND...: like check, but always prints the output of the command, since it has figures.
show() {
	name=$1
	shift
	if "$@"; then pass "$name"; else fail "$name: $*"; fi
}

part_first_command() {
	show "the cases of run.sh do not depend on luck" env SEEDS=1000 "$build/unit/more_first_command"
}

part_availability() {
	show "lin-kv is soon available" env AVAILABILITY_SEEDS=$((SEEDS / 80 + 1)) "$build/unit/test_lin_kv_availability"
}

part_memory() {
	show "an hour of lin-kv stays flat" env MEMORY_MINUTES=60 "$build/unit/test_lin_kv_memory"
}

part_out_of_memory() {
	show "every allocation that fails is told of" env EVERY=1 "$build/unit/test_out_of_memory"
}

part_libraries() {
	show "real libraries pass, and mistakes in their adapters do not" tests/soak/libraries.sh
}

part_labs() {
	show "the labs are consistent" env WHOLE=1 tests/more/labs.sh
	show "their marks can be trusted" tests/labs/prove.sh
	show "their helpers work in every language" env ALL=1 tests/more/lab-helpers.sh
	show "the Gossip Glomers are marked rightly" env ALL=1 tests/more/glomers.sh
	show "the causes of failures are true" env ALL=1 tests/more/causes.sh
	show "the causes of their mistakes are true" tests/labs/prove.sh --causes
}

part_traced() {
	show "races are found, and right threads pass" env ALL=1 tests/more/races.sh
	show "power failures spare right programs" env ALL=1 tests/more/files.sh
}

part_upkeep() {
	show "the analyzer finds nothing deeper" make BUILD="$build" tidy DEPTH=40000
	show "all planted bugs are found" make BUILD="$build" gallery BRIEF=1
	show "all programs link for macOS" tests/more/cross.sh
	rm -rf "$build/cross/arm64"
	show "the optimised release runs on arm64" env CROSS_CFLAGS=-O2 tests/more/arm64.sh
}

part_debian_13() {
	show "eddy installs on Debian 13" tests/more/packages.sh 13
}

for part in "$@"; do
	began=$(date +%s)
	"part_$(echo "$part" | tr - _)"
	echo "$part: $(($(date +%s) - began)) s"
done
finish
