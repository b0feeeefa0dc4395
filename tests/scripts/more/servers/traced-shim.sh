#!/bin/sh
#
# What makes `eddy sim --bin` fast must change no run: the shim, and the snapshots that restarts of Python begin from.
# tests/scripts/more/languages/traced-languages.sh tries the shim in each language.
# shellcheck disable=SC2046,SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='traced, fast: '
. tests/programs/vtime/lib.sh
needs_tracing
has python3 || { finish; exit; }

# The code is copied into other processes, so it may refer only to itself.
stands_alone() {
	object=$build/obj/harness/vtime/tracer/shim/shim.o
	[ "$(nm -u $object | awk '$2 != "_GLOBAL_OFFSET_TABLE_" { printf "%s ", $2 }')" = 'shim_copy shim_kernel ' ] &&
		size -A $object | awk '$1 ~ /^\.(text|data|bss|rodata)/ && $2 > 0 { print; exit 1 }'
}

check 'the shim needs no library and no data' stands_alone
for function in $hot_functions; do
	check $function calls $function
done
check 'a wild pointer harms only the node' says 255 'killed by signal 11' calls hot_wild_pointer

check 'a write through the pipe at the end of a slice' calls end_of_slice
check 'a stdin that was opened anew' calls reopened_input
check 'snapshots in a swarm whose clusters grow' "$eddy" sim -q -w g-set --swarm --time-limit 1 --rate 5 --jobs 1 \
	--seeds 64..76 $(set_in cc)

small_files() (ulimit -f 16 && sim -q --node-count 1 --time-limit 5 $(set_in cc))
check 'a limit on the size of files only makes it slower' small_files

raft="-w lin-kv --bin $build/bin/lin-kv --concurrency 2n --rate 20 --node-count 3"
check 'Raft under all faults runs as without the shim' same_without_shim $raft \
	--nemesis partition,loss,duplicate,slow,pause,kill,clock,disk -- --data-dir data
check 'so does a pipeline' same_without_shim --time-limit 5 --bin sh -- -c "cat | $build_path/bin/g-set | cat"
check 'and threads that begin late, under races' same_without_shim -w echo --node-count 1 --time-limit 1 \
	--init-timeout 10000 --races calls --bin tests/programs/vtime/calls.py hot_descriptors
${CC:-cc} -O2 -fexceptions -pthread -o "$scratch/interrupted" tests/programs/vtime/interrupted.c
check 'signals and cancellation find a thread at its own instruction' prints_the_same interrupted "$scratch/interrupted"

# The first two restarts of a node are new processes, and later ones are copies. In a later seed of a sweep all are.
noise='random.random(), os.getpid(), time.time_ns(), hash("x"), id(object()), os.urandom(4).hex()'
as_alone() {
	restarted "$noise" --store "$scratch/sweep" --seeds 1..3 --jobs 1 >/dev/null &&
		restarted "$noise" --store "$scratch/alone" --seed 3 >/dev/null &&
		cmp "$scratch/sweep/unique-ids/latest/messages.jsonl" "$scratch/alone/unique-ids/latest/messages.jsonl"
}
check 'restarts of Python begin from a snapshot' restarts_from_snapshot
check 'also in Docker' in_docker restarts_from_snapshot
check 'a copy runs as a new process does' as_alone

# begins_with CODE: ids are unique if this code, which runs before `random` is seeded, sets `start` anew each time.
begins_with() {
	cat >"$scratch/ids.py" <<-EOF
		import os, time
		$1
		import json, random, sys
		os.write(2, b"started\n")
		for count, line in enumerate(sys.stdin):
		    m = json.loads(line)
		    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"], "id": [start, count]}
		    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
		    ${2:-pass}
	EOF
	says 0 started sim -q -w unique-ids --node-count 1 --time-limit 20 --nemesis kill --nemesis-interval 1 --log-stderr \
		--minimise=false --bin python3 -- "$scratch/ids.py" && [ "$(grep -c started "$said")" -ge 6 ]
}

counts_in() { begins_with "start = len(open('$1').read()) if os.path.exists('$1') else 0" "open('$1', 'a').write('x')"; }

mkdir "$scratch/data"
check 'a restart sees its own files' counts_in starts
check 'and files elsewhere' counts_in "$scratch/data/starts"
for early in 'time.monotonic()' 'time.perf_counter_ns()' 'time.time()' 'os.getpid()' 'os.urandom(8).hex()' \
	'time.sleep(0.001) or time.monotonic()'; do
	check "$early differs after each restart" begins_with "start = $early"
done
check 'and a reading through ctypes' begins_with \
	'import ctypes; now = (ctypes.c_long * 2)(); ctypes.CDLL(None).clock_gettime(1, now); start = list(now)'
ln -s 0 "$scratch/data/link"
check 'and a symbolic link' begins_with "link = '$scratch/data/link'; start = int(os.readlink(link))" \
	'os.unlink(link); os.symlink(str(start + 1), link)'
check 'also if the script catches all exceptions' begins_with "$(printf '%s\n' 'try: start = time.monotonic()' \
	'except Exception: start = 0')"
check 'a thread can signal the main thread of a copy' begins_with 'import signal, _thread; start = os.urandom(8).hex()
def signal_main(main):
    try: signal.pthread_kill(main, signal.SIGURG)
    except OSError: os._exit(3)' '_thread.start_new_thread(signal_main, (_thread.get_ident(),))'
finish
