# shellcheck shell=sh disable=SC2154 # variables of tests/scripts/lib.sh
#
# What the tests of `eddy sim --bin` share. They read this file after tests/scripts/lib.sh.

build_path=$(cd "$build" && pwd)
eddy=$build_path/bin/eddy
export PYTHONDONTWRITEBYTECODE=1
export GOCACHE="$build_path/go-cache"
# A version manager's wrapper around Python takes longer than a whole run.
if python=$(python3 -c 'import sys; print(sys.executable)' 2>/dev/null); then
	mkdir -p "$scratch/path" && ln -sf "$python" "$scratch/path/python3" && PATH=$scratch/path:$PATH
fi

# sim FLAG...: five nodes of a set, through 20 virtual seconds of partitions.
sim() {
	"$eddy" sim -w g-set --node-count 5 --time-limit 20 --nemesis partition --nemesis-interval 2 --latency 10 \
		--turn-limit 600 --minimise-budget 3600 --scenario "$scratch/scenario" "$@"
}

# calls FUNCTION FLAG...: runs one function of calls.py. These are the ones that must pass.
calls() { sim -w echo --node-count 1 --time-limit 1 --rate 100 --init-timeout 10000 --bin tests/programs/vtime/calls.py "$@"; }
# shellcheck disable=SC2034 # for the scripts that read this file
kernel_functions='clocks descriptors transfers reused_descriptors time_left long_writes busy_waits signals timers children
	own_ids robust_mutex computer main_thread_ends bad_addresses replaced_output input_by_other_ways many_waiters
	names waiting_sockets peeking_sockets reconnecting_sockets interrupted_sockets socket_edges closed_sockets'
# Those that the shim has a part in.
# shellcheck disable=SC2034
hot_functions='hot_few_stops hot_descriptors hot_time_left hot_long_writes hot_busy_waits hot_signals hot_timers hot_children
	hot_robust_mutex hot_bad_addresses hot_replaced_output hot_input_by_other_ways hot_many_waiters
	hot_waiting_sockets hot_socket_edges'
# Those of processes.py, which the real kernel passes too.
# shellcheck disable=SC2034
process_functions='ids signal_descriptors segments shared_locks sent_file pool shm_folder unix_streams unix_datagrams'

# repeats N FLAG...: so many runs are valid, and have one hash.
repeats() {
	left=$1 hash='^hash '
	shift
	while [ "$left" -gt 0 ]; do
		says 0 "$hash" sim -q "$@" || { echo "expected: $hash" && return 1; }
		hash=$(grep '^hash ' "$said") left=$((left - 1))
	done
}

# as_in_sweep FLAG...: the last seed of a sweep, which starts from snapshots, has the messages that it has alone.
as_in_sweep() {
	sim -q --node-count 2 --time-limit 2 --store "$scratch/sweep" --seeds 30..34 --jobs 1 "$@" &&
		sim -q --node-count 2 --time-limit 2 --store "$scratch/alone" --seed 34 "$@" &&
		cmp "$scratch/sweep/g-set/latest/messages.jsonl" "$scratch/alone/g-set/latest/messages.jsonl"
}

# eventually COMMAND...: it succeeds before it has been tried for ten minutes.
eventually() {
	tries=6000
	until "$@"; do
		[ $((tries -= 1)) -gt 0 ] || return 1
		sleep 0.1
	done
}

# marked OPERATOR N: compares the number of processes that have the argument $scratch/mark.
# shellcheck disable=SC2009 # pgrep is not everywhere
marked() { test "$(ps -A -ww -o args | grep -c "$scratch/[m]ark")" "$@"; }

# leaves_nothing SIGNAL N FLAG...: kills an endless sweep once it has N processes. All of them must end.
leaves_nothing() {
	signal=$1 count=$2
	shift 2
	"$eddy" sim -q -w g-set --time-limit 100000 --turn-limit 600 --seeds 1..1000 --jobs 2 "$@" "$scratch/mark" \
		>/dev/null 2>&1 &
	eventually marked -ge "$count"
	kill "-$signal" $! && eventually marked -eq 0
}

# Succeeds if eddy warns that programs can read the processor's clock here.
shows_counter() { sim --bin true 2>&1 | grep -q 'cannot hide the time-stamp counter'; }

# Succeeds if a node can become nobody. Bit 19 of the capabilities is CAP_SYS_PTRACE.
may_change_user() {
	[ $((0x$(sed -n 's/^CapEff:\t//p' /proc/self/status) >> 19 & 1)) -eq 1 ] &&
		setpriv --reuid 65534 --regid 65534 --clear-groups test -x "${TMPDIR:-/tmp}" 2>/dev/null
}

# in_docker FUNCTION ARGUMENT...: its eddy runs under a filter that refuses what Docker's default profile does.
in_docker() {
	plain=$eddy eddy=$scratch/docker
	printf '#!/bin/sh\nexec "%s" docker "%s" "$@"\n' "$PWD/tests/programs/vtime/forbid.py" "$plain" >"$eddy"
	chmod +x "$eddy" && "$@"
	docker_status=$? eddy=$plain
	return $docker_status
}

# same_without_shim FLAG...: a run has the same hash if eddy cannot share memory with the program.
same_without_shim() {
	repeats 1 "$@" || return
	with_shim=$eddy eddy=$scratch/no-shim
	printf '#!/bin/sh\nexec "%s" memfd_create "%s" "$@"\n' "$PWD/tests/programs/vtime/forbid.py" "$with_shim" >"$eddy"
	chmod +x "$eddy" && says 0 "$hash" sim -q "$@"
	shim_status=$? eddy=$with_shim
	return $shim_status
}

# prints_the_same WORD PROGRAM: in two runs a program prints the same line, which ends with this word.
prints_the_same() {
	for run in first second; do
		says 0 " $1\$" sim --node-count 1 --time-limit 1 --log-stderr --bin sh -- \
			-c "$2 >&2 && exec $build_path/bin/g-set" || return 2
		grep " $1\$" "$said" >"$scratch/$run"
	done
	diff "$scratch/first" "$scratch/second"
}

# starts_twice: ten seeds start a program only twice, and then use its snapshot.
starts_twice() {
	rm -f "$scratch/starts"
	sim -q -w unique-ids --node-count 1 --time-limit 1 --seeds 1..10 --jobs 1 --bin tests/programs/vtime/ids.py \
		"open('$scratch/starts', 'a').write('x')" && grep -qx xx "$scratch/starts"
}

# restarted EXPRESSION FLAG...: unique ids from a node that is killed often. Each start of it evaluates the expression.
restarted() {
	expression=$1
	shift
	sim -q -w unique-ids --node-count 1 --time-limit 12 --nemesis kill --nemesis-interval 1 --bin tests/programs/vtime/ids.py \
		--log-stderr --minimise=false "$@" -- "$expression"
}

# restarts_from_snapshot: a copy has not stopped at the many files that the interpreter reads when it starts.
restarts_from_snapshot() {
	says 0 'voluntary' restarted 'os.write(2, open("/proc/self/status", "rb").read()) + random.random()' &&
		awk '$2 == "voluntary_ctxt_switches:" { last = $3; if (!starts++) first = $3 }
			END { exit starts < 4 || last > first / 2 }' "$said"
}

# set_in TOOL: builds the set in the language of this tool, and prints the flags that run it.
set_in() {
	case $1 in
	cc) echo "--bin $build/bin/g-set" ;;
	python3) echo '--bin tests/programs/vtime/set.py' ;;
	ruby) echo '--bin tests/programs/vtime/set.rb' ;;
	node) echo '--bin tests/programs/vtime/set.js' ;;
	go) go build -o "$scratch/set-go" tests/programs/vtime/set.go && echo "--bin $scratch/set-go" ;;
	rustc) rustc -O -o "$scratch/set-rust" tests/programs/vtime/set.rs && echo "--bin $scratch/set-rust" ;;
	javac) javac -d "$scratch" tests/programs/vtime/GrowingSet.java && echo "--bin java -- -cp $scratch GrowingSet" ;;
	escript) echo '--bin tests/programs/vtime/set.escript' ;;
	tsx) echo "--bin tsx -- $PWD/tests/programs/vtime/set.ts" ;;
	dotnet) compile_csharp GrowingSet && echo "--bin dotnet -- $scratch/GrowingSet.dll" ;;
	esac
}

# compile_csharp NAME: calls the compiler itself, since `dotnet build` takes long and looks for packages.
compile_csharp() {
	home=$(dirname "$(realpath "$(command -v dotnet)")")
	compiler=$(find "$home/sdk" -name csc.dll | sort | tail -n 1)
	libraries=$(find "$home/packs/Microsoft.NETCore.App.Ref" -path '*/ref/net*' -type d | sort | tail -n 1)
	printf -- '-r:"%s"\n' "$libraries"/System*.dll >"$scratch/references"
	echo '{"runtimeOptions": {"framework": {"name": "Microsoft.NETCore.App", "version": "6.0.0"},
		"rollForward": "LatestMajor", "configProperties": {"System.Globalization.Invariant": true}}}' \
		>"$scratch/$1.runtimeconfig.json"
	dotnet "$compiler" -nologo -out:"$scratch/$1.dll" "@$scratch/references" "tests/programs/vtime/$1.cs" >&2
}
