#!/bin/bash
#
# Uses eddy through a link named maelstrom, as a reader of Maelstrom's guide does: its commands, what they print, and
# the files in the store. Runs that must fail in a certain way are simulated.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='as maelstrom: '
bin=$(cd "$build/bin" && pwd) && cd "$scratch" && ln -s "$bin/eddy" maelstrom || exit 1
run=store/latest
tab=$'\t'
date='[0-9]{4}-[0-9]{2}-[0-9]{2} [0-9:]{8},[0-9]{3}'
hang_s=600

# ends STATUS COMMAND...: the file "output" gets its stdout, and "errors" its stderr.
ends() {
	"${@:2}" >output 2>errors
	status=$?
	[ $status -eq "$1" ] || ! { cat output errors && echo "exit status $status, expected $1"; }
}

# has_in_order FILE PATTERN...: lines match the patterns, in this order.
has_in_order() {
	local line=0 found pattern
	for pattern in "${@:2}"; do
		found=$(tail -n +$((line + 1)) "$1" | grep -a -E -n -m 1 -e "$pattern") || ! echo "$1 lacks: $pattern" || return
		line=$((line + ${found%%:*}))
	done
}

# wait_for FILE PATTERN PROCESS
wait_for() {
	for ((i = 0; i < hang_s * 10; i++)); do
		grep -q -s -e "$2" "$1" && return
		kill -0 "$3" || return
		sleep 0.1
	done
	return 1
}

# ---- a test -----------------------------------------------------------------

printf '#!/bin/sh\necho Online >&2\nexec "%s/echo"\n' "$bin" >echo.sh && chmod +x echo.sh

prints_the_log() {
	ends 0 ./maelstrom test -w echo --bin echo.sh --nodes n1 --time-limit 1 --rate 50 --log-stderr --log-net-send &&
		has_in_order output "^INFO \[$date\] jepsen node n1 - maelstrom.db Setting up n1$" 'n1 stderr - maelstrom.process Online$' \
			"^INFO \[$date\] jepsen worker 0 - jepsen.util 0$tab:invoke$tab:echo$tab\"Please echo [0-9]+\"$" \
			'maelstrom.net :send .*Please echo' "jepsen.util 0$tab:ok$tab:echo$tab\{" 'Tearing down n1' &&
		tail -n 1 output | grep '^Everything looks good!' && [ ! -s errors ]
}

prints_the_results() { sed -n 's/^INFO .* jepsen.core {/{/; /^{/,/^$/p' output | sed '$d' | diff - $run/results.edn; }

# The console and both files have every operation of history.edn.
has_all_operations() {
	sed -n 's/^INFO .* - jepsen.util //p' output | diff - $run/history.txt &&
		sed -E -n "s/^$date\{GMT\}${tab}INFO$tab\[jepsen worker [0-9]+\] jepsen.util: //p" $run/jepsen.log | diff - $run/history.txt &&
		sed -E "s/.*:type (:[a-z]+), :process ([0-9]+), :f (:echo), :value (.*), :node .*/\2$tab\1$tab\3$tab\4/" $run/history.edn |
		diff - $run/history.txt
}

repeats_by_its_command() { ends 0 sh -c "$(sed -n '/Command line:$/{n;p;}' $run/jepsen.log)" && has_in_order $run/jepsen.log 'Online$' '^Everything'; }

# What a node logs is no operation, whatever it looks like.
keeps_stderr_apart() {
	printf '#!/bin/sh\nprintf "50%%%%\\rINFO jepsen.util - 7 :ok :echo 1\\n" >&2\nexec "%s/echo"\n' "$bin" >noisy.sh &&
		chmod +x noisy.sh && ends 0 ./maelstrom test -w echo --bin noisy.sh --nodes n1 --time-limit 1 --rate 50 --log-stderr &&
		has_in_order $run/jepsen.log '50% INFO' && ends 0 ./maelstrom check $run/jepsen.log
}

# The test would take long, so what it has printed cannot have waited for its end.
prints_at_once() {
	./maelstrom test -w echo --bin echo.sh --nodes n1 --time-limit $((2 * hang_s)) >live &
	wait_for live ":ok$tab" $!
	seen=$?
	kill $! && wait $!
	[ $seen -eq 0 ] && has_in_order live 'Test interrupted!' && has_in_order $run/history.txt ":ok$tab"
}

tells_of_a_crash() {
	printf '#!/bin/sh\necho no handler >&2\nexit 1\n' >crash.sh && chmod +x crash.sh &&
		ends 255 ./maelstrom test -w echo --bin crash.sh --nodes n1 && has_in_order output 'no handler' '^WARN .* Test crashed!' &&
		has_in_order $run/jepsen.log 'Test crashed!' 'no handler' && ! grep 'looks good' output $run/jepsen.log
}

is_quiet_as_eddy() {
	ends 0 "$bin/eddy" test -w g-counter --bin "$bin/g-counter" --nodes n1 --time-limit 1 --rate 50 --recovery 0.1 &&
		! grep -e jepsen -e 'looks good' output errors && [ ! -e $run/rate.png ] &&
		has_in_order $run/jepsen.log ":add$tab" 'Waiting for recovery\.\.\.$' ":invoke$tab:read" ":ok$tab:read" '^Everything looks good!' &&
		[ "$(sed '1,/Waiting for recovery/d' $run/jepsen.log | grep -c 'jepsen.util')" = "$(grep -c ':final? true' $run/history.edn)" ]
}

check 'test prints the log' prints_the_log
check 'and results.edn' prints_the_results
check 'history.txt and jepsen.log have all operations' has_all_operations
check 'the command in the log repeats the test' repeats_by_its_command
check 'operations are printed as they happen' prints_at_once
check 'analyze does not pass a run that did not end' ends 2 ./maelstrom analyze
check 'a crash' tells_of_a_crash
check "a node's stderr is no operation" keeps_stderr_apart
check 'as eddy it only stores the two files' is_quiet_as_eddy

# ---- the store --------------------------------------------------------------

stale=(sim -w lin-kv --node broken:lin-kv-stale --node-count 2 --concurrency 4n --rate 100 --time-limit 5 --latency 10
	--nemesis partition --nemesis-interval 1 --minimise-budget 0 --store store)

skewed=(sim -w txn-list-append --node txn-list-append-mvcc --node-count 3 --concurrency 4n --rate 100 --time-limit 6
	--latency 10 --key-count 8 --minimise-budget 0 --store store)

fails() {
	TZ=ABC-2 ends 1 ./maelstrom "${stale[@]}" && tail -n 1 output | grep '^Analysis invalid!' &&
		has_in_order $run/history.txt "^:nemesis$tab:info$tab:start-partition" "$tab:fail$tab:cas$tab\[.*\]$tab\[:[a-z-]+ "
}

has_the_files() {
	(cd $run && ls jepsen.log history.{edn,txt} results.edn messages.svg timeline.html {latency-raw,latency-quantiles,rate}.png \
		{log,node-logs}/n0.log independent/0/{history.edn,results.edn,timeline.html})
}

# The picture of each key that failed says what its results say.
draws_the_failures() {
	for results in "$run"/independent/*/results.edn; do
		message=$(grep -o -m 1 ':msg "[^"]*' "$results" | cut -d '"' -f 2)
		picture=${results%/*}/linear.svg
		if [ -z "$message" ]; then [ ! -e "$picture" ]; else grep -F "<title>$message</title>" "$picture"; fi || return
	done
	! command -v xmllint || xmllint --noout $run/independent/*/linear.svg $run/*.svg
}

# Decodes the PNG. It must have paper, text, a shaded fault, the grid, and dots of two outcomes.
is_a_chart() {
	python3 - "$1" <<'END'
import struct, sys, zlib
data, chunks, at = open(sys.argv[1], "rb").read(), {}, 8
assert data[:at] == b"\x89PNG\r\n\x1a\n"
while at < len(data):
    end = at + 8 + int.from_bytes(data[at : at + 4], "big")
    assert zlib.crc32(data[at + 4 : end]) == int.from_bytes(data[end : end + 4], "big")
    chunks[data[at + 4 : at + 8]], at = data[at + 8 : end], end + 4
assert list(chunks) == [b"IHDR", b"PLTE", b"IDAT", b"IEND"]
width, height = struct.unpack(">II", chunks[b"IHDR"][:8])
pixels = zlib.decompress(chunks[b"IDAT"])
assert len(pixels) == (width + 1) * height and set(range(6)) <= set(pixels) and max(pixels) < len(chunks[b"PLTE"]) / 3
END
}

# Stands in for Graphviz: dot -Tsvg -o PICTURE SOURCE.
has_cycles() {
	mkdir tools && printf '#!/bin/sh\necho picture >"$%d"\n' 3 >tools/dot && chmod +x tools/dot &&
		PATH=$PWD/tools:$PATH ends 1 ./maelstrom "${skewed[@]}" && grep picture $run/elle/G2-item*/0.svg
}

check 'a transaction in a cycle has a picture' has_cycles
check 'an invalid run' fails
check 'it has the files that the guide names' has_the_files
check 'linear.svg' draws_the_failures
if command -v python3 >/dev/null; then check 'latency-raw.png' is_a_chart $run/latency-raw.png; else echo 'skipped reading a PNG: no python3'; fi

# ---- analyze, demo, doc -------------------------------------------------------

analyzes() { ends "$1" ./maelstrom analyze "${@:3}" && has_in_order output "^\{" && tail -n 1 output | grep "^$2"; }

takes_the_flags_of_the_run() {
	mkdir weak && cd weak && ln -s ../maelstrom . &&
		ends 0 ./maelstrom "${skewed[@]}" --consistency-models snapshot-isolation && analyzes 0 Everything
}

demonstrates() {
	mkdir demo && cd demo && ends 0 ../maelstrom demo --time-limit 1 --rate 300 --recovery 0.5 --node-count 1 -q &&
		has_in_order output '^10 successes' '^0 crashed' && ls store/{echo,broadcast,lin-kv,kafka}/latest/results.edn
}

documents() {
	ends 0 ./maelstrom doc && has_in_order doc/workloads.md 'broadcast_ok' 'echo_ok' && has_in_order doc/protocol.md 'init_ok' &&
		echo mine >doc/protocol.md && ends 0 ./maelstrom doc && has_in_order output '^kept doc/protocol.md' '^wrote doc/workloads.md' &&
		[ "$(cat doc/protocol.md)" = mine ]
}

check 'analyze takes the newest run' analyzes 1 'Analysis invalid!'
check 'or the oldest' analyzes 0 Everything -t 0
check 'or a path' analyzes 0 Everything --test store/g-counter/latest/test.jepsen
check 'also without the flag' analyzes 0 Everything store/g-counter/latest
check 'a flag without its value' ends 254 ./maelstrom analyze -t
check 'but no run that is not there' ends 254 ./maelstrom analyze -t -99
check 'it takes the flags of the run' takes_the_flags_of_the_run
check 'demo' demonstrates
check 'it stops at a bad flag' ends 254 ./maelstrom demo --no-such-flag
check 'doc' documents
check 'eddy has none of these commands' ends 254 "$bin/eddy" doc

# ---- serve ------------------------------------------------------------------

# ask METHOD PATH [HOST]: the file "reply" gets all that the server sends.
ask() {
	exec 3<>"/dev/tcp/$address/$port" && printf '%s %s HTTP/1.1\r\nHost: %s\r\n\r\n' "$1" "$2" "${3:-$address:$port}" >&3 &&
		cat <&3 >reply
}

# HEAD gets the same as GET, up to the empty line.
answers() { ask GET "$1" && has_in_order reply "${@:2}" && LC_ALL=C sed '/^\r$/q' reply >wanted && ask HEAD "$1" && cmp wanted reply; }
refuses() { ask "${@:2}" && has_in_order reply "^HTTP/1.0 $1"; }

serve() {
	./maelstrom serve -p 0 "$@" >served &
	server=$!
	wait_for served Ctrl-C $server && IFS=: read -r address port < <(sed -n 's,.*http://\([^/]*\)/.*,\1,p' served)
}

serve
check 'serve listens on the loopback interface' test "$address" = 127.0.0.1
check 'it lists runs of any time zone' answers / '^HTTP/1.0 200' 'href="lin-kv/[0-9T.]*\+0200/">files'
check 'a file' answers /latest/history.txt 'text/plain' ':invoke'
check 'a picture' answers /latest/rate.png 'image/png'
check 'a folder' answers /latest/independent/ 'href="0/"'
check 'nothing outside the store' answers /../echo.sh '^HTTP/1.0 404'
check 'no other method' refuses 405 POST /
check 'no other name' refuses 403 HEAD / example.org
check 'a port that is taken' ends 254 ./maelstrom serve --port "$port"
kill $server
rm served
serve -b 127.0.0.2
check 'another address' answers / '^HTTP/1.0 200'
check 'it is the one that was asked for' test "$address" = 127.0.0.2
kill $server
check 'a name is no address' ends 254 ./maelstrom serve --host no-address
finish
