#!/bin/bash
#
# `make bench`: measures what the runtime, the simulator, eddy and the checkers
# cost. Prints each figure with its command, also to build/bench.md. PARTS="NAME..."
# runs only these parts, which are the functions part_NAME below. The parts "labs",
# "search" and "minimise" take long, and only run if they are named.
#
# Each figure with a limit counts as a check. A limit must hold on any machine, so
# it is on a count, on memory, or on a ratio of two times in one run. A time by
# itself is only shown, except that of a click: people feel that on any machine.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
. tests/bench/figures.sh
. tests/scripts/emscripten.sh
eddy=$build/bin/eddy
rounds=5 # of what is repeated
parts="machine counts paired length dead siblings store echo start saturation delivered simulation traced servers processors large raft checkers histories linearizable journal pages costs click source commands scoreboard class gradebook sandbox messages"

# ---- help -------------------------------------------------------------------

is_installed() { command -v "$1" >/dev/null 2>&1; }

version() { "$@" 2>&1 | head -n 1; }

# usage COMMAND...: measures its processor time and that of its children, in s, and its largest resident set, in KiB.
usage() { "$build/bench/usage" "$scratch/usage" "$@" >"$scratch/output" 2>&1 || cat "$scratch/output" >&2; }

# field N: prints one of the three figures of usage().
field() { awk -v n="$1" '{ print $n }' "$scratch/usage"; }

# stat NAME: prints a number from :stats of the last `eddy test`.
stat() { sed -n "s/.*stats .*$1 \([0-9]*\).*/\1/p" "$scratch/output" | head -n 1; }

# Counts the messages that were delivered in the last tests.
delivered() { find "$scratch/store" -name messages.jsonl -type f -exec cat {} + | grep -c '^{"type":"recv"'; }

run_test() {
	rm -rf "$scratch/store"
	usage "$eddy" test "$@" --store "$scratch/store"
}

# ---- the machine --------------------------------------------------------------

# woken [COMMAND...]: prints the medians of tests/bench/wake.c.
woken() {
	for _ in $(seq "$rounds"); do
		"$@" "$build/bench/wake"
	done | median | awk '{ printf "%s us; there and back %s us, and %s us of processor time; a sleep: %s us of processor time", $1, $2, $3, $4 }'
}

part_machine() {
	echo "# eddy: what it costs"
	echo
	echo "$(date -u '+%d %B %Y, %H:%M UTC'), commit $(git describe --always --dirty 2>/dev/null || echo unknown)."
	echo
	echo "- $(uname -srm), $(getconf _NPROCESSORS_ONLN) processors: $(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1)"
	echo "- load average at the beginning: $(cut -d ' ' -f 1-3 /proc/loadavg)"
	echo "- $(version "${CC:-cc}" --version); jansson $(pkg-config --modversion jansson)"
	for tool in cat python3 node; do
		is_installed $tool && echo "- $(version $tool --version | sed "s/^v/node v/")"
	done
	is_installed go && echo "- $(version go version)"
	echo "- a write that wakes another process: $(woken)"
	echo "- the same on one processor: $(woken taskset -c 0)"
	return 0
}

# ---- against earlier commits ------------------------------------------------------

part_counts() {
	heading "Counted instructions and system calls"
	tests/bench/count.sh >"$scratch/counted" 2>&1
	grep -v '^[0-9]* passed, ' "$scratch/counted" | sed 's/^/    /'
	grep -q '^skipped' "$scratch/counted" && return
	echo
	table "against tests/bench/counts"
	row "counts that have changed" "$(sed -n 's/^[0-9]* passed, \([0-9]*\) failed$/\1/p' "$scratch/counted")" "" '<=' 0
	command_line "make bench-count"
}

part_paired() {
	heading "Against an earlier eddy"
	tests/bench/paired.sh
}

# ---- echo -----------------------------------------------------------------------

messages=200000

# Writes an init message, and then echo messages of 110 bytes.
make_input() {
	awk -v n=$messages 'BEGIN {
		q = "\""
		print "{\"src\":\"c0\",\"dest\":\"n0\",\"body\":{\"type\":\"init\",\"msg_id\":1,\"node_id\":\"n0\",\"node_ids\":[\"n0\"]}}"
		for (i = 1; i <= n; i++) {
			line = "{\"src\":\"c1\",\"dest\":\"n0\",\"body\":{\"type\":\"echo\",\"msg_id\":" i ",\"echo\":\"Please echo " i " "
			print line substr("................................................", 1, 110 - 3 - length(line)) q "}}"
		}
	}' >"$scratch/input"
	sed 1d "$scratch/input" >"$scratch/echoes"
}

# cpu_us COMMAND...: prints the processor time of a node between two pipes, in us per message.
cpu_us() {
	# shellcheck disable=SC2002 # a pipe is what is measured
	cat "$scratch/input" |
		bash -c 'TIMEFORMAT="%U %S"; { time "$@" 2>/dev/null; } 2>"$0"' "$scratch/time" "$@" |
		cat >/dev/null
	awk -v n=$messages '{ print ($1 + $2) * 1e6 / n }' "$scratch/time"
}

jansson_us() { "$build/bench/jansson_echo" <"$scratch/echoes" | sed 's/.*, \([0-9.]*\) us each.*/\1/'; }

# Prints the nodes that answer an echo, with their commands.
echo_nodes() {
	echo "echo $build/bin/echo"
	echo "cat cat"
	is_installed python3 && echo "python3 python3 tests/bench/echo.py"
	is_installed node && echo "node node tests/bench/echo.js"
	is_installed go && go build -o "$scratch/echo-go" tests/bench/echo.go && echo "go $scratch/echo-go"
	return 0
}

part_echo() {
	make_input
	echo_nodes >"$scratch/nodes"
	for _ in $(seq "$rounds"); do
		jansson_us >>"$scratch/us.jansson"
		while read -r name command; do
			# shellcheck disable=SC2086 # a command and its arguments
			cpu_us $command >>"$scratch/us.$name"
		done <"$scratch/nodes"
	done
	bare=$(median <"$scratch/us.jansson")
	heading "An echo"
	echo "$messages messages of 110 bytes over pipes, user + sys of the node, median of $rounds rounds, all in turn. Bare"
	echo "jansson parses, builds and dumps the same message in memory; \`cat\` only copies."
	echo
	table "node"
	row "bare jansson" "$bare" "us a message"
	while read -r name _; do
		us=$(median <"$scratch/us.$name")
		row "$name" "$us" "us a message: $(calc %.2f "$us / $bare") times bare jansson"
	done <"$scratch/nodes"
	row "\`echo\` in bare jansson" "$(calc %.2f "$(median <"$scratch/us.echo") / $bare")" "times" '<=' 0.6
	command_line "cat messages | time $build/bin/echo | cat >/dev/null; $build/bench/jansson_echo <messages"
}

# ---- starting ---------------------------------------------------------------------

# Prints when the first client sends a request after init, in ms since the start of eddy's clock.
first_operation_ms() {
	run_test "$@" --time-limit 1 --rate 100
	# Times count from the beginning of operations, so that of the first init is negative.
	awk -F '[:,]' '
		NR == 1 { first = $4 }
		/^{"type":"send"/ && /"src":"c/ && !/"type":"init"/ { printf "%.1f\n", ($4 - first) / 1e6; exit }
	' "$scratch"/store/*/latest/messages.jsonl
}

part_start() {
	heading "Starting"
	table "from fork to the answer of init, median of 101; \`eddy test\`: median of $rounds"
	for node in echo broadcast lin-kv; do
		read -r ms least kib < <("$build/bench/start" "$build/bin/$node")
		row "\`$node\` answers init after" "$ms" "ms (at best $least)"
		row "\`$node\` while idle, resident" "$(calc %.2f "$kib / 1024")" "MiB" '<=' 3
	done
	for count in 1 5; do
		ms=$(for _ in $(seq "$rounds"); do
			first_operation_ms -w echo --bin "$build/bin/echo" --node-count "$count"
		done | median)
		row "\`eddy test\`, nodes: $count: from the first init to the first operation" "$ms" "ms"
	done
	command_line "$build/bench/start $build/bin/echo"
	command_line "$eddy test -w echo --bin $build/bin/echo --node-count 5 --time-limit 1 --rate 100; head store/latest/messages.jsonl"
}

# ---- eddy at work -------------------------------------------------------------------

part_saturation() {
	seconds=3
	set -- -w echo --bin "$build/bin/echo" --node-count 1 --concurrency 10 --rate 1000000 --time-limit $seconds
	heading "Echo at saturation"
	table "10 clients that wait for their answers, one node, real processes; median and spread of $rounds runs"
	for _ in $(seq "$rounds"); do
		run_test "$@"
		calc '%d ' "$(stat ok) / $seconds"
		calc '%.2f %.2f\n' "$(field 1) * 1e6 / $(stat ok), $(field 2) * 1e6 / $(stat ok)"
	done >"$scratch/saturated"
	row "operations a second" "$(median <"$scratch/saturated" | cut -d ' ' -f 1)" \
		"($(sort -n "$scratch/saturated" | awk '{ v[NR] = $1 } END { print v[1] " to " v[NR] }'))"
	row "processor time of eddy, the report included; of the node" \
		"$(cut -d ' ' -f 2 "$scratch/saturated" | median), $(cut -d ' ' -f 3 "$scratch/saturated" | median)" "us an operation"
	row "eddy's largest resident set" "$(calc %.0f "$(field 3) / 1024")" "MiB"
	echo
	echo "The two share a processor (harness/cluster/process/placement.h): what it costs to wake one on another stands above."
	command_line "$eddy test $*"
}

# eddys_time ARGUMENTS...: prints eddy's processor time in a test, in us, and the number of delivered messages.
eddys_time() {
	run_test "$@"
	calc '%.0f %d ' "$(field 1) * 1e6, $(delivered)"
}

# delivered_real WHAT ARGUMENTS...: measures `eddy test` without the cost of starting and ending, which a test of few
# operations shows.
delivered_real() {
	what=$1
	shift
	for _ in $(seq "$rounds"); do
		eddys_time "$@"
		eddys_time "$@" --rate 3
		echo
	done | awk '{ printf "%.2f\n", ($1 - $3) / ($2 - $4) }' | sort -n >"$scratch/delivered"
	row "$what, real processes" "$(median <"$scratch/delivered")" \
		"us ($(sed -n 1p "$scratch/delivered") to $(tail -n 1 "$scratch/delivered"))"
	command_line "$eddy test $*; $eddy test $* --rate 3" >>"$scratch/commands"
}

# delivered_simulated WHAT ARGUMENTS...: measures `eddy sim`, which counts delivered messages.
delivered_simulated() {
	what=$1
	shift
	usage "$eddy" sim "$@" --jobs 1
	count=$(sed -n 's/.* runs, \([0-9]*\) messages.*/\1/p' "$scratch/output")
	row "$what, simulated" "$(calc %.2f "$(field 1) * 1e6 / $count + $(field 2) * 1e6 / $count")" "us"
	command_line "$eddy sim $* --jobs 1" >>"$scratch/commands"
}

flood="-w broadcast --node-count 25 --latency 100"

part_delivered() {
	: >"$scratch/commands"
	heading "A delivered message"
	table "eddy's processor time, checking and the report included, by messages delivered; medians of $rounds"
	delivered_real "echo" -w echo --bin "$build/bin/echo" --node-count 1 --concurrency 10 --rate 1000000 --time-limit 3
	# There are few broadcasts, so that reads return about 100 elements.
	# shellcheck disable=SC2086 # several flags
	delivered_real "broadcast-flood" $flood --bin "$build/bin/broadcast-flood" --rate 100 --time-limit 2 --recovery 2
	row "of that, about as many system calls alone" "$(for _ in $(seq "$rounds"); do "$build/bench/calls"; done | median)" ""
	command_line "$build/bench/calls" >>"$scratch/commands"
	delivered_simulated "echo" -w echo --node echo --node-count 5 --rate 1000 --time-limit 10 --seeds 1..5
	# shellcheck disable=SC2086
	delivered_simulated "broadcast-flood" $flood --node broadcast-flood --rate 10 --time-limit 15 --seeds 1..20
	echo
	echo "The system calls are those of broadcast-flood: what reads nothing but makes them is tests/bench/calls.c."
	cat "$scratch/commands"
}

# The processor time of eddy and all nodes in the last usage(), and the messages of a simulation that was valid.
spent() { echo "($(field 1) + $(field 2))"; }
simulated() { grep -q -e '^Valid' -e 'all valid' "$scratch/output" && sed -n 's/.* \([0-9]*\) messages .*/\1/p' "$scratch/output"; }

# A message costs what a run of 120 s takes more than one of 20 s, timers included.
# shellcheck disable=SC2086 # flags that are words
part_traced() (
	heading "Traced programs"
	# shellcheck source=/dev/null
	. tests/programs/vtime/lib.sh
	can_trace || exit 0
	flags='-q --node-count 5 --rate 20 --nemesis partition'
	sweep="-w broadcast --bin tests/programs/vtime/broadcast.py --time-limit 20 --seeds 1..32 --jobs 1"
	table "five nodes, processor time"
	if is_installed python3; then
		usage "$eddy" sim $flags $sweep
		row "Python, a seed of a sweep" "$(simulated >/dev/null && calc %.2f "$(spent) / 32")" s
	fi
	for pair in C:cc Rust:rustc Python:python3 cooperative-Python:python3 Ruby:ruby Go:go Node.js:node Java:javac; do
		is_installed ${pair#*:} || continue
		program=$(set_in ${pair#*:})
		[ ${pair%-*} != cooperative ] || program="--cooperative --bin examples/cooperation/g_set.py"
		usage "$eddy" sim $flags -w g-set --time-limit 20 $program
		short=$(spent) few=$(simulated)
		usage "$eddy" sim $flags -w g-set --time-limit 120 $program
		row "${pair%:*}, one run of 20 s with its start" "$(calc %.2f "$short")" s
		row "${pair%:*}, a message" "$(calc %.0f "($(spent) - $short) * 1e6 / ($(simulated) - $few)")" us
	done
	command_line "$build/bin/eddy sim $flags $sweep"
	command_line "$build/bin/eddy sim $flags -w g-set --time-limit 20 --bin SET  # and 120; the sets of tests/programs/vtime/"
)

# shellcheck disable=SC2086,SC2154 # flags that are words; $etcd
part_servers() (
	heading "A real server"
	# shellcheck source=/dev/null
	. tests/programs/vtime/lib.sh && . tests/programs/vtime/servers.sh
	can_trace && find_servers || exit 0
	flags="-q $etcd --concurrency 2n --rate 20 --time-limit 30"
	table "processor time"
	usage "$eddy" sim $flags
	row "three members of etcd, 30 s at 20 operations a second" "$(simulated >/dev/null && calc %.1f "$(spent)")" s
	command_line "$build/bin/eddy sim $flags"
)

# more_processors NAME FLAG...: prints the row of one program.
more_processors() {
	local one

	usage "$eddy" sim -q --turn-limit 600 --processors 1 "${@:2}"
	one=$(simulated >/dev/null && spent)
	usage "$eddy" sim -q --turn-limit 600 "${@:2}"
	row "$1: $(calc %.2f "$one") s with one" "$(simulated >/dev/null && calc %.2f "$(spent) / ($one)")" times
}

# shellcheck disable=SC2046,SC2086,SC2154 # flags that are words; the variables of servers.sh
part_processors() (
	heading "Four simulated processors against one"
	# shellcheck source=/dev/null
	. tests/programs/vtime/lib.sh && . tests/programs/vtime/servers.sh
	can_trace || exit 0
	flags='-w g-set --node-count 5 --rate 20 --nemesis partition --time-limit 60'
	load='--concurrency 2n --rate 20 --time-limit 20'
	table "processor time"
	for pair in C:cc Rust:rustc Python:python3 Ruby:ruby Go:go Node.js:node Java:javac Erlang:escript; do
		! is_installed ${pair#*:} || more_processors ${pair%:*} $flags $(set_in ${pair#*:})
	done
	if find_servers; then
		more_processors etcd $etcd $load
		more_processors 'Redis with Sentinel' $sentinel $load
		more_processors PySyncObj $syncobj $load
	fi
	! find_postgres ||
		more_processors PostgreSQL $postgres $load --consistency-models serializable -- --isolation serializable
	command_line "$build/bin/eddy sim $flags --bin SET  # and with --processors 1; the sets of tests/programs/vtime/"
	command_line "$build/bin/eddy sim $etcd $load  # and the other servers"
)

part_simulation() {
	heading "Simulations"
	# shellcheck disable=SC2086
	set -- $flood --node broadcast-flood --rate 10 --time-limit 15 --seeds 1..40 --jobs 1
	usage "$eddy" sim "$@"
	count=$(sed -n 's/.* runs, \([0-9]*\) messages.*/\1/p' "$scratch/output")
	table "one core, 25 nodes, reads below 100 elements"
	row "messages by second of processor time" "$(calc %.0f "$count / ($(field 1) + $(field 2))")" ""
	row "messages by second of the clock" "$(sed -n 's/.*(\([0-9]*\) messages.s).*/\1/p' "$scratch/output")" ""
	command_line "$eddy sim $*"
}

large_mib=2048 # the memory that a simulation of many nodes is given

part_large() {
	heading "1000 nodes in one simulation"
	table "5 operations a second for 5 s, latency 20 ms, in $large_mib MiB"
	for node in broadcast broadcast-flood; do
		set -- -w broadcast --node $node --node-count 1000 --rate 5 --time-limit 5 --latency 20
		(ulimit -v $((large_mib * 1024)) && usage "$eddy" sim "$@" 2>/dev/null)
		count=$(sed -n 's/^hash .* \([0-9]*\) messages.*/\1/p' "$scratch/output")
		if [ -z "$count" ]; then
			row "\`$node\`: messages before it ran out of memory" 0 "" '>=' 1
			continue
		fi
		row "\`$node\`: $count messages" "$(field 1)" "s of processor time"
		row "\`$node\`: largest resident set" "$(calc %.0f "$(field 3) / 1024")" "MiB" '<=' 1024
	done
	command_line "$eddy sim $*"
}

# A majority commits writes and compare-and-sets before they are answered, also those that find another value.
part_raft() {
	set -- -w lin-kv --bin "$build/bin/lin-kv" --node-count 3 --concurrency 60n --rate 1000000 --time-limit 5
	run_test "$@"
	writes=$(grep -e ':type :ok' -e ':precondition-failed' "$scratch"/store/lin-kv/latest/history.edn |
		grep -c -e ':f :write' -e ':f :cas')
	heading "Raft at saturation"
	table "3 nodes of \`lin-kv\`, 60 clients a node, real processes"
	row "operations a second" $(($(stat ok) / 5)) ""
	row "committed writes and compare-and-sets by second of all nodes' processor time, reads included in that" "$(calc %.0f "$writes / $(field 2)")" ""
	command_line "$eddy test $*"
}

# ---- checkers -------------------------------------------------------------------------

# curve NAME COMMAND...: prints rows for 10000, 100000 and 1000000 operations. The memory for 100000 has a limit.
curve() {
	name=$1
	shift
	command_line "$* 10000 100000 1000000" >>"$scratch/commands"
	for count in 10000 100000 1000000; do
		"$@" $count >"$scratch/curve"
		s=$(sed -n 's/.* in *\([0-9.]*\) s .*/\1/p' "$scratch/curve")
		mib=$(sed -n 's/.*at most \([0-9]*\) MiB.*/\1/p' "$scratch/curve")
		if [ $count -eq 100000 ]; then
			row "$name, $count" "$s" "s"
			row "$name, $count, with the history" "$mib" "MiB" '<=' 1024
		else
			row "$name, $count" "$s" "s, $mib MiB with the history"
		fi
	done
}

part_checkers() {
	: >"$scratch/commands"
	heading "Checkers"
	table "processor time for so many operations, transactions of 1 to 4"
	curve "linearizability" "$build/bench/registers"
	curve "list-append" "$build/bench/transactions" list-append
	curve "rw-register" "$build/bench/transactions" rw-register
	cat "$scratch/commands"
}

# ---- histories ------------------------------------------------------------------------

# judge FORM COUNT: measures `eddy check`. Sets size_mb, seconds and mib.
judge() {
	"$build/bench/histories" "$1" "$2" >"$scratch/history"
	size_mb=$(calc %.1f "$(wc -c <"$scratch/history") / 1e6")
	usage "$eddy" check -q "$scratch/history"
	seconds=$(calc %.2f "$(field 1) + $(field 2)")
	mib=$(calc %.0f "$(field 3) / 1024")
	grep -q 'true$' "$scratch/output" || seconds=
}

part_histories() {
	heading "Histories from files"
	table "\`eddy check\`, reading included: processor time and largest resident set"
	for form in register json log lin-kv broadcast g-set list-append elle rw-register kafka; do
		for count in 10000 100000 1000000; do
			judge $form $count
			row "$form, $count operations, $size_mb MB" "$seconds" "s, $mib MiB"
			case $form-$count in
			broadcast-100000 | g-set-100000)
				row "$form, MB read in a second" "$(calc %.0f "$size_mb / $seconds")" ""
				row "$form, memory by the file's size" "$(calc %.2f "$mib * 1.048576 / $size_mb")" "" '<=' 2
				;;
			list-append-1000000) row "$form, $count, memory" "$mib" "MiB" '<=' 1024 ;;
			esac
		done
	done
	command_line "$build/bench/histories FORM COUNT >history; $build/bench/usage /dev/stderr $eddy check -q history"
}

# ---- hard searches ---------------------------------------------------------------------

# prove ARGUMENT...: prints the seconds that `eddy check` takes for a history of `objects`, or nothing if it is not valid.
prove() {
	"$build/bench/objects" "$@" >"$scratch/history"
	usage "$eddy" check -q "$scratch/history"
	if grep -q 'true$' "$scratch/output"; then
		calc '%.2f\n' "$(field 1) + $(field 2)"
	else
		echo "not proved: $*" >&2
		echo
	fi
}

# Prints the highest number, or nothing if a line is empty.
worst() { awk 'NF == 0 { lacks = 1 } $1 >= most { most = $1 } END { if (!lacks) print most }'; }

# registers PROCESSES: prints the seconds for each of 12 registers.
registers() {
	for crashes in 20 50 200; do
		for values in 0 5; do
			prove log 1000 "$1" $crashes $values 1
			prove log 1000 "$1" $crashes $values 2 500
		done
	done
}

part_linearizable() {
	heading "Hard searches for a linearization"
	table "\`eddy check\`, reading included: processor time"
	for processes in 5 10; do
		row "a register, 1000 operations of $processes processes, 2 to 20 % crash: the worst of 12" \
			"$(registers $processes | worst)" s
	done
	row "a register, 100000 operations of 10 processes, 20 % crash" "$(prove log 100000 10 200 5 1 500)" s
	row "a register, 1000000 operations of 10 processes" "$(prove register 1000000 10 0 5 1)" s
	row "a queue, 100000 operations of 10 processes" "$(prove fifo-queue 100000 10 0 0 1)" s
	row "the same, 5 % crash" "$(prove fifo-queue 100000 10 50 0 1 500)" s
	row "a lock, 100000 operations of 10 processes, 5 % crash" "$(prove mutex 100000 10 50 0 1 500)" s
	command_line "$build/bench/objects TYPE OPERATIONS PROCESSES CRASHES VALUES SEED [LATE] >history; $eddy check -q history"
}

# ---- pages -----------------------------------------------------------------------------

part_commands() {
	heading "The commands that users type"
	tests/bench/commands.sh
}

part_scoreboard() {
	heading "The scoreboard of a repository"
	tests/bench/scoreboard.sh
}

part_source() {
	heading "Source lines"
	tests/bench/source.sh
}

# journal_cost STATUS COMMAND: prints the processor time and the memory of eddy on the run in $scratch/journal.
journal_cost() {
	expect "$1" "$build/bench/usage" "$scratch/usage" "$eddy" "$2" "$scratch/journal" >/dev/null &&
		awk '{ printf "%.2f %d\n", $1 + $2, $3 / 1024 }' "$scratch/usage"
}

part_journal() {
	local millions seconds mib checked=()

	heading "Maelstrom's journal"
	table "processor time for a stored run, a tenth of whose messages are those of clients"
	for millions in 1 10; do
		"$build/bench/journal" "$scratch/journal" "${millions}000000"
		read -r seconds mib < <(journal_cost 1 check)
		row "\`eddy check\`, $millions million messages" "$seconds" "s, $mib MiB"
		checked+=("$seconds")
		read -r seconds mib < <(journal_cost 0 why)
		row "\`eddy why\`" "$seconds" "s, $mib MiB"
		rm -r "$scratch/journal"
	done
	row "checking ten times as many costs" "$(calc %.1f "${checked[1]} / ${checked[0]}")" "times as much" '<=' 15
	command_line "$build/bench/journal DIR 1000000; $eddy check DIR; $eddy why DIR"
}

part_pages() {
	local common=(-w broadcast --node-count 25 --time-limit 20 -q) sent ran paged
	local large=(sim "${common[@]}" --node broken:broadcast-once --nemesis partition --rate 250)
	local usual=(test "${common[@]}" --bin "$build/bin/broadcast" --latency 100 --rate 100)

	heading "Pages"
	table "the explanation and all pages of a run"
	read -r sent ran paged < <("$build/bench/pages" "${large[@]}" --store "$scratch/store")
	row "an invalid run of $sent messages" "$paged" s
	row "its report.html" "$(calc %.1f "$(wc -c <"$scratch/store/latest/report.html") / 1048576")" MiB '<=' 10
	read -r sent ran paged < <("$build/bench/pages" "${usual[@]}" --store "$scratch/store")
	row "a valid run with real processes takes longer by" "$(calc %.1f "100 * $paged / $ran")" %
	command_line "$build/bench/pages ${large[*]} --store DIR"
	command_line "$build/bench/pages ${usual[*]} --store DIR"
}

# The two commands take turns, so that a change in the machine's speed affects both.
part_costs() {
	local flags=(kafka kafka-isr --node-count 3 --concurrency 2n --rate 1000) seconds messages=() ratio short long

	heading "Costs" # the messages of this node do not grow with the run
	table "processor time of \`eddy why\` for a valid run, without the replay for its lines"
	for seconds in 6 60; do
		"$eddy" sim "${flags[@]}" --time-limit $seconds --store "$scratch/store-$seconds" >"$scratch/output"
		messages+=("$(sed -n 's/.* \([0-9]*\) messages .* simulated$/\1/p' "$scratch/output")")
	done
	read -r ratio short long < <(for _ in $(seq "$rounds"); do
		EDDY_SOURCE=off usage "$eddy" why "$scratch/store-6/latest" && short=$(spent) &&
			EDDY_SOURCE=off usage "$eddy" why "$scratch/store-60/latest" && long=$(spent) &&
			calc '%.1f %.3f %.3f\n' "10 * $long / ${messages[1]} / ($short / ${messages[0]}), $short, $long"
	done | median)
	row "${messages[0]} messages" "$short" s
	row "${messages[1]} messages" "$long" s
	row "ten times as many cost" "$ratio" "times as much" '<=' 15
	command_line "$eddy sim ${flags[*]} --time-limit 6|60 --store DIR; EDDY_SOURCE=off $eddy why DIR/latest"
}

part_click() {
	local click=(env PYTHONPATH=tests/scripts/more/pages tests/bench/click.py "$build") limit=100

	heading "A click"
	./run.sh --deps pages >/dev/null 2>&1 || { echo "skipped: no Chromium with its driver" && return; }
	table "from a click on Kill to its frame: five nodes, 60 s into the run"
	row "\`lin-kv\` through \`eddy play\`" "$("${click[@]}" linked)" ms '<=' $limit
	row "\`tests/programs/search/raft.py\` through \`eddy play\`" "$("${click[@]}" python)" ms
	if ./run.sh --deps playground >/dev/null 2>&1; then
		row "\`lin-kv\` in the playground" "$(builds_playground >&2 && "${click[@]}" playground)" ms '<=' $limit
	else
		row "\`lin-kv\` in the playground" skipped: "no emscripten"
	fi
	command_line "${click[*]} linked|python|playground"
}

# ---- a class ---------------------------------------------------------------------------

# Complete solutions take longest. A sandbox does not pass on its processor time, so this is the time on the clock.
part_class() {
	local students=100 began=$SECONDS

	heading "A class"
	table "$students solutions of the lab broadcast in Python, in sandboxes"
	for student in $(seq $students); do
		mkdir -p "$scratch/class/$student" && cp tests/programs/labs/broadcast/{node.py,break-5.txt} "$scratch/class/$student"
	done
	"$eddy" lab grade "$scratch/class" --lab broadcast --secret secret --jobs 2 --out "$scratch/marks" >"$scratch/output"
	row "each is graded in" $(((SECONDS - began) / students)) s
	row "with all points" "$(grep -c 100/100 "$scratch/output")" students '>=' $students
	command_line "$eddy lab grade CLASS --lab broadcast --secret secret --jobs 2"
}

# gradebook_seconds STUDENTS: prints the processor time for matching this many names.
gradebook_seconds() {
	mkdir -p "$scratch/names"
	seq "$1" | awk '{ printf "%s{\"student\": \"Zoë%d Novák%d\", \"points\": 50, \"possible\": 100}\n", NR == 1 ? "[" : ",", $1, $1 }
		END { print "]" }' >"$scratch/names/marks.json"
	{ echo 'First name,Last name,Lab (Real)' && seq "$1" | sed 's/.*/Zoë&,Novák&,-/'; } >"$scratch/names.csv"
	usage "$eddy" lab gradebook "$scratch/names.csv" --in "$scratch/names"
	grep -q "^$1 of $1 rows" "$scratch/output" && calc %.3f "$(field 1) + $(field 2)"
}

part_gradebook() {
	local few many

	heading "A gradebook"
	table "matching by full names"
	few=$(gradebook_seconds 3000) many=$(gradebook_seconds 30000)
	row "3,000 students" "$few" s
	row "ten times as many" "$(calc %.1f "$many / $few")" "times as long" '<=' 20
	command_line "$eddy lab gradebook names.csv"
}

# sandboxed FLAG...: prints how many times as long `eddy lab` takes in the sandbox, and then both times.
sandboxed() {
	local TIMEFORMAT=%R inside outside

	inside=$({ time "$eddy" lab "$@" --confine sandbox >"$scratch/output" 2>&1; } 2>&1) &&
		outside=$({ time "$eddy" lab "$@" >"$scratch/output" 2>&1; } 2>&1) &&
		echo "$(calc %.2f "$inside / $outside") $inside $outside"
}

part_sandbox() {
	local lab=(--lab broadcast --secret secret --jobs 2) limit=1.5 language student ratio inside outside

	heading "The sandbox"
	table "a solution of the lab broadcast: the median of $rounds pairs"
	for language in py c; do
		student=$scratch/sandbox-$language/student
		mkdir -p "$student" && cp tests/programs/labs/broadcast/break-5.txt tests/programs/labs/*.h workloads/lab-kit/python/helper*.py "$student"
		sed 's|"\.\./|"|' "tests/programs/labs/broadcast/node.$language" >"$student/node.$language"
		for _ in $(seq "$rounds"); do sandboxed --in "$student" "${lab[@]}"; done >"$scratch/pairs"
		read -r ratio inside outside < <(median <"$scratch/pairs")
		[ "$(wc -l <"$scratch/pairs")" -eq "$rounds" ] || ratio=
		row "node.$language with all points: $inside s in the sandbox, $outside s outside" "$ratio" times '<=' $limit
	done
	command_line "$eddy lab --in STUDENT ${lab[*]} [--confine sandbox]"
}

# ---- messages --------------------------------------------------------------------------

part_messages() {
	heading "Messages"
	tests/bench/messages.sh
}

# ---- length ----------------------------------------------------------------------------

part_length() {
	heading "An operation's cost in 200 s against 20 s"
	tests/bench/length.sh
}

part_labs() {
	heading "The labs on retries and membership"
	tests/bench/labs.sh
}

part_dead() {
	heading "The nodes' memory in 200 s against 20 s, with a dead peer"
	tests/bench/length-dead.sh
}

part_siblings() {
	heading "Plain nodes beside their tuned siblings"
	tests/bench/siblings.sh
}

part_store() {
	heading "Storing a run"
	tests/bench/store.sh
}

# ---- search ----------------------------------------------------------------------------

part_search() {
	heading "Finding bugs"
	tests/bench/search.sh
}

part_minimise() {
	heading "Shrinking"
	tests/bench/minimise.sh
}

# ---- all of it --------------------------------------------------------------------------

for part in ${PARTS:-$parts}; do
	"part_$part"
done | tee "$scratch/report"
mv "$scratch/report" "$build/bench.md"
passed=$(grep -c '| reached' "$build/bench.md")
failed=$(grep -c '| NOT reached' "$build/bench.md")
finish
