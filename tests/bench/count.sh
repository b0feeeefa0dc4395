#!/bin/bash
#
# `make bench-count`: counts the instructions of the hot paths with callgrind, and
# the system calls of traced messages with strace. It fails if a count differs from
# tests/bench/counts by more than 5 %. The counts depend on the compiler and the
# libraries, which the file names: with others nothing is compared.
# `REWRITE=1 make bench-count` writes the file anew. Explain the difference in the
# commit.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/scripts/lib.sh
file=tests/bench/counts
tolerance=5 # percent
unset PYTHONUNBUFFERED

# ---- what counts depend on ---------------------------------------------------

# Libraries choose their code by the processor's instruction sets.
simd() { grep -q -m 1 -w avx2 /proc/cpuinfo && echo avx2 || echo baseline; }

environment() {
	echo "# compiler: $("${CC:-cc}" --version | head -n 1)"
	echo "# flags: ${CFLAGS:-}"
	echo "# libc: $(getconf GNU_LIBC_VERSION), $(ldd "$build/bin/echo" >/dev/null 2>&1 && echo shared || echo static)"
	echo "# jansson: $(pkg-config --modversion jansson)"
	echo "# valgrind: $(valgrind --version)"
	echo "# processor: $(uname -m), $(simd)"
}

# ---- the paths ---------------------------------------------------------------

make_input() {
	echo '{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0"]}}'
	for i in $(seq 10000); do
		echo '{"id":'"$i"',"src":"c1","dest":"n0","body":{"type":"echo","msg_id":'"$i"',"echo":"Please echo 100"}}'
	done
}

# count NAME COMMAND...: prints "NAME INSTRUCTIONS". The command reads stdin.
count() {
	name=$1
	shift
	if ! valgrind --tool=callgrind --callgrind-out-file=/dev/null --log-file="$scratch/log" "$@" >"$scratch/output" 2>&1; then
		cat "$scratch/output" "$scratch/log" >&2
		echo "$name: failed: $*" >&2
		return 1
	fi
	echo "$name $(sed -n 's/.*refs: *\([0-9,]*\).*/\1/p' "$scratch/log" | tr -d ,)"
}

# calls_of SECONDS PROGRAM: prints the messages of a traced run, and eddy's system calls and waits for a stop. The ticks
# of its watchdog depend on the machine's speed, so their calls are left out.
calls_of() {
	strace -c -o "$scratch/calls" -e 'trace=!rt_sigaction,rt_sigreturn,clock_gettime,clock_getres' "$build/bin/eddy" sim -q \
		-w broadcast --node-count 5 --rate 100 --latency 100 --time-limit "$1" --bin "$2" >"$scratch/output" 2>&1 || return
	sed -n 's/^hash .* \([0-9]*\) messages.*/\1/p' "$scratch/output"
	awk '$NF == "wait4" { stops = $4 } $NF == "total" { print $4, stops }' "$scratch/calls"
}

# count_traced NAME PROGRAM: prints what 1000 messages add to a run. Each stop is a system call of the program, too, and
# two context switches.
count_traced() {
	if ! { calls_of 5 "$2" && calls_of 25 "$2"; } >"$scratch/traced"; then
		cat "$scratch/output" >&2
		return 1
	fi
	xargs <"$scratch/traced" | awk -v name="$1" '{
		printf "%s-calls %d\n%s-stops %d\n", name, ($5 - $2) * 1000 / ($4 - $1), name, ($6 - $3) * 1000 / ($4 - $1) }'
}

counts() {
	make_input >"$scratch/input"
	count echo "$build/bin/echo" <"$scratch/input" &&
		count broadcast-flood "$build/bin/eddy" sim -w broadcast --node broadcast-flood --node-count 25 --rate 10 \
			--time-limit 15 --latency 100 --seed 1 &&
		count lin-kv "$build/bin/eddy" sim -w lin-kv --node lin-kv --node-count 3 --concurrency 2n --rate 100 \
			--time-limit 20 --seed 1 &&
		count list-append "$build/bench/transactions" list-append 10000 &&
		count_traced traced-c "$build/bin/broadcast-flood" &&
		count_traced traced-python tests/bench/flood.py &&
		count_traced traced-epoll tests/bench/flood_epoll.py
}

# ---- comparing ---------------------------------------------------------------

environment >"$scratch/environment"

if [ "${REWRITE:-}" = 1 ]; then
	counts >"$scratch/counts" || exit 1
	cat "$scratch/environment" "$scratch/counts" >"$file"
	cat "$file"
	exit 0
fi

if ! grep '^#' "$file" | cmp -s - "$scratch/environment"; then
	echo "skipped the counts: $file was made with other tools:"
	grep '^#' "$file" | diff - "$scratch/environment" | sed -n 's/^</there/p; s/^>/here /p'
	finish
	exit
fi

counts >"$scratch/counts" || exit 1
awk -v tolerance=$tolerance -v file="$file" '
	BEGIN { printf "%-20s %15s %15s %9s\n", "count", "baseline", "now", "change" }
	/^#/ { next }
	FNR == NR { baseline[$1] = $2; next }
	{
		change = baseline[$1] > 0 ? ($2 / baseline[$1] - 1) * 100 : 100
		beyond = change > tolerance || change < -tolerance
		printf "%-20s %15d %15d %+8.1f%%%s\n", $1, baseline[$1], $2, change, beyond ? "  beyond " tolerance "%" : ""
		failed += beyond
		passed += !beyond
		seen[$1] = 1
	}
	END {
		for (name in baseline)
			if (!(name in seen)) {
				print name ": in " file ", but not counted"
				failed++
			}
		if (failed)
			print failed " beyond: mend it, or, if it is meant, REWRITE=1 make bench-count"
		print passed + 0 " passed, " failed + 0 " failed"
		exit failed > 0
	}' "$file" "$scratch/counts"
