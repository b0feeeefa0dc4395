#!/bin/sh
#
# eddy survives every node. A seed draws a workload, faults, a command, and how and when a node fails. Whatever the
# verdict is, eddy must end with a report and the status that belongs to it.
#
#	tests/scripts/quick/survival.sh [WAY...]	real, traced, cooperative or linked; all by default
#
# SURVIVAL_SEEDS=A..B chooses the seeds of each way.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='survival: '
. tests/programs/vtime/lib.sh
hang_s=1200 # a command takes seconds
at_once=8   # runs in real time, which mostly wait
# shellcheck disable=SC3045 # every sh has it
ulimit -c 0

# ---- what a seed draws --------------------------------------------------------

# draw BOUND: sets $drawn to a number below the bound. The generator is Park and Miller's, the same in every shell.
draw() {
	random=$((random * 48271 % 2147483647))
	drawn=$((random % $1))
}

# pick WORD...: sets $picked to one of them.
pick() {
	draw $#
	shift $drawn
	picked=$1
}

# add FLAGS...: adds one of the arguments to $flags.
add() { pick "$@" && flags="$flags $picked"; }

draw_test() {
	pick echo broadcast-plain g-counter-plain g-counter-seq-kv kafka-plain lin-kv-plain txn-rw-register-plain
	program=$picked workload=${picked%-plain}
	flags="-w ${workload%-seq-kv} --node-count 3 --concurrency 2n --rate 20 --time-limit 1 --recovery 0.5"
	[ $workload != txn-rw-register ] || flags="$flags -c read-committed"
	add '' '--latency 20 --latency-dist exponential'
	add '' '' --as-maelstrom
	add '' '' '' --strict-start --ordered-links '--liveness 1'
}

draw_faults() {
	kinds='partition loss duplicate slow service lag pause kill'
	[ $way = real ] || kinds="$kinds clock disk"
	pick partition pause kill
	faults=$picked
	for kind in $kinds; do
		draw 4
		[ $drawn -ne 0 ] || [ $kind = $picked ] || faults=$faults,$kind
	done
	faults="--nemesis $faults --nemesis-interval 0.2"
	pick isolate restart stall mixed
	aimed=$faults
	[ $way = real ] || aimed="$faults --adversary $picked"
	add '' "$faults" "$faults" "$aimed"
}

draw_command() {
	if [ $way = real ]; then
		pick "$eddy" "$eddy" "$scratch/maelstrom"
		command="$picked test --store store --seed $seed --init-timeout 3"
		return
	fi
	command="$eddy sim"
	[ $way != linked ] || command="$scratch/linked sim"
	shrink='--jobs 1 --minimise-work 0.1' sweep="--seeds $seed..$((seed + 2))"
	once="--seed $seed --minimise=false"
	add "$once" "$once" "$once --store store" "$once --record record --junit junit" "--seed $seed --minimise $shrink" \
		"$sweep $shrink" "$sweep --swarm $shrink"
}

# Final reads follow the time limit. The reads after the test may follow the last operation at once, just before it.
draw_moment() {
	pick n0 n1 n2 all
	victim=$picked from_ms=0
	pick start early early late after final
	case $picked in
	start) step=0 ;;
	early) draw 4 && step=$((drawn + 1)) ;;
	late) draw 40 && step=$((drawn + 5)) ;;
	after) draw 8 && step=$((drawn + 2)) from_ms=900 ;;
	final) pick 1 1 2 2 3 6 && step=$picked from_ms=1000 ;;
	esac
}

draw_process() {
	pick exit-0 exit-3 sigkill sigsegv sigstop sleep spin stdin stdout stderr stdin,stdout,stderr half-line \
		half-line,exit-0 half-line,stdout half-line,sleep
	failure=$picked
	[ $way/$failure != real/spin ] || failure='sleep' # eddy cannot tell them apart, and this is cheaper
	# A slow machine may reach this limit before the failure. That is one more node that hangs.
	case $way/$failure in
	*exit* | */sigkill | */sigsegv | */stderr) ;;
	traced/spin | traced/sigstop | cooperative/*) flags="$flags --turn-limit 0.2" ;;
	esac
	[ $way != cooperative ] || flags="$flags --cooperative"
	pick nobody n0 n1 n2 lin-kv
	node="--bin $scratch/relay -- $failure $victim $from_ms $step $picked $build_path/bin/$program"
}

# Outside a sweep, the signal of a linked node is eddy's. tests/unit/test_watchdog.c has that, and nodes that hang.
draw_linked() {
	case $flags in
	*--seeds*) pick fail exit abort ;;
	*) pick fail fail exit ;;
	esac
	failure=$picked
	draw $((from_ms > 0 ? 600 : step * step + 1))
	node="--node $linked -- --program $program --failure $failure --victim $victim --at $((from_ms + drawn))"
}

# ---- the property -------------------------------------------------------------

# has_report STATUS: the output must have a verdict that goes with this status.
has_report() {
	case $1 in
	0) verdict='^Valid|: all valid$|^Everything looks good' ;;
	1) verdict='^Invalid|: not valid$|^Analysis invalid' ;;
	2) verdict='^Unknown|: not valid$|^Errors occurred' ;;
	255) verdict='^Crashed|: not valid$|^eddy: node n. has called exit' ;;
	*) return 1 ;;
	esac
	grep -a -q -E "$verdict" output
}

# eddy's children print nothing while they shrink a run, so the sanitizers write to files.
survives() {
	own='Assertion|ERROR: [A-Za-z]*Sanitizer|runtime error|eddy itself|eddy: cannot go on' aborts=0
	[ $failure = abort ] || own="$own|run was ended by signal|still signal:" aborts=1
	ASAN_OPTIONS=${ASAN_OPTIONS:-}:log_path=$PWD/sanitizer:handle_abort=$aborts UBSAN_OPTIONS=log_path=$PWD/sanitizer \
		timeout -k 10 $hang_s "$@" >output 2>&1 </dev/null
	status=$?
	cat sanitizer.* >>output 2>/dev/null
	has_report $status && ! grep -a -q -E "$own" output
}

# Runs $seed in a folder of its own, and prints nothing if all is well.
try_seed() (
	random=$(echo "$way $seed" | cksum | cut -d ' ' -f 1)
	draw_test
	draw_faults
	draw_command
	draw_moment
	if [ $way = linked ]; then draw_linked; else draw_process; fi
	mkdir "$scratch/$way-$seed" && cd "$scratch/$way-$seed" || exit
	if ! survives $command $flags $node; then
		cat output
		echo "status $status: $command $flags $node"
		echo "again with: SURVIVAL_SEEDS=$seed..$seed BUILD=$build tests/scripts/quick/survival.sh $way"
	fi
	rm -rf "$scratch/$way-$seed"
)

try_seeds() {
	seed=${seeds%..*}
	while [ $seed -le ${seeds#*..} ]; do
		try_seed >"$scratch/failed-$way-$seed" 2>&1 &
		if [ $way != real ] || [ $((seed % at_once)) -eq 0 ]; then wait; fi
		seed=$((seed + 1))
	done
	wait
	! grep -a -h '' "$scratch/failed-$way"-*
}

# A relay that is itself broken would end every run at once, and eddy would survive that.
relay_works() {
	set -- sim -w g-counter --time-limit 1 --cooperative --turn-limit $hang_s --minimise=false --bin "$scratch/relay" --
	says 0 '^Valid' "$eddy" "$@" exit-3 n1 5000 3 n2 "$build_path/bin/g-counter-plain" &&
		says 255 '<<crash-exited status=3>> <<crash-while-handling>> a read' "$eddy" "$@" exit-3 n1 5000 1 n2 \
			"$build_path/bin/g-counter-plain"
}

linked=$PWD/tests/programs/survival/linked.c
ln -s "$eddy" "$scratch/maelstrom"
check 'the relay builds' ${CC:-cc} -o "$scratch/relay" tests/programs/survival/relay.c
check 'the relay fails at its step, and only there' relay_works
[ $# -gt 0 ] || set -- real traced cooperative linked
for way; do
	seeds=${SURVIVAL_SEEDS:-1..12}
	case $way in
	real) seeds=${SURVIVAL_SEEDS:-1..$at_once} ;;
	traced) can_trace || continue ;;
	linked) check 'the linked node builds' "$eddy" build --sim -o "$scratch/linked" "$linked" ;;
	esac
	check "$way, seeds $seeds" try_seeds
done
finish
