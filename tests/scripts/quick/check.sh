#!/bin/sh
#
# Tests `eddy check` as people and scripts call it: forms of histories, several
# files, standard input, what it prints, and its exit status.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='eddy check: '
eddy=$(cd "$build/bin" && pwd)/eddy
histories=$(pwd)/tests/recorded/histories
cd "$scratch" || exit 1

# judge STATUS TEXT NAME [FLAG...]: judges standard input, which must be of this name's form.
judge() {
	wanted_status=$1 wanted_text=$2 name=$3
	shift 3
	cat >history
	check "$name" says_text "$wanted_status" "$wanted_text" "$eddy" check "$@" history
}

# ---- forms --------------------------------------------------------------------

judge 1 'by then the register held 2' 'one register' --edn <<'END'
{:process 0, :type :invoke, :f :write, :value 2}
{:process 0, :type :ok, :f :write, :value 2}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 1}
END
judge 1 'wrong-total' 'JSON of elle-cli' --model bank --total-amount 20 <<'END'
[{"type": "invoke", "f": "read", "process": 0, "value": null},
 {"type": "ok", "f": "read", "process": 0, "value": {"a": 10, "b": 5}}]
END
judge 1 'G1c' 'completions without :f or :process, as Elle takes them' <<'END'
{:type :ok, :value [[:append :x 1] [:r :y [1]]]}
{:type :ok, :value [[:append :y 1] [:r :x [1]]]}
{:type :info, :value [[:append :y 2]]}
END
judge 0 ':valid? true' "a log of etcd, as Porcupine takes it" <<'END'
INFO  jepsen.util - 0	:invoke	:write	3
INFO  jepsen.util - 0	:ok	:write	3
INFO  jepsen.util - 1	:invoke	:cas	[1 2]
INFO  jepsen.util - 1	:fail	:cas	[1 2]
END
judge 2 'nothing was judged: the history is empty' 'an empty history' </dev/null
judge 2 'nothing was judged: operation 0 (:echo) does not belong to g-set' 'another workload' -w g-set <<'END'
{:process 0, :type :invoke, :f :echo, :value 2}
END
judge 1 'operation 3 returned' 'history.txt' <<'END'
0	:invoke	:write	1
0	:ok	:write	1
0	:invoke	:read	nil
0	:ok	:read	2
END

# ---- models --------------------------------------------------------------------

judge 0 ':valid? true' 'a transaction that contradicts itself, for the Elle of Maelstrom' -m wr --anomalies internal <<'END'
{:process 0, :type :ok, :f :txn, :value [[:w 1 5]]}
{:process 1, :type :ok, :f :txn, :value [[:r 1 nil] [:r 1 5]]}
END
check 'the same for the latest Elle' says_text 1 ':internal' "$eddy" check -m wr --anomalies internal --elle latest history

# ---- histories of other tools -----------------------------------------------------

# omits STATUS TEXT COMMAND...: the command must end with this status, and not print the text.
omits() {
	unwanted_status=$1 unwanted=$2
	shift 2
	says_text "$unwanted_status" '' "$@" && ! grep -qF -e "$unwanted" "$said"
}

while IFS='|' read -r file flags ending words; do
	# shellcheck disable=SC2086 # flags are words
	case $file,$words in
	,* | '#'*) ;;
	*,!*) check "$file $flags" omits "$ending" "${words#!}" "$eddy" check $flags "$histories/$file" ;;
	*) check "$file $flags" says_text "$ending" "$words" "$eddy" check $flags "$histories/$file" ;;
	esac
done <"$histories/cases"

head -n 3 "$histories/key-field.edn" | gzip >parts.gz
tail -n +4 "$histories/key-field.edn" | gzip >>parts.gz
check 'gzip, in two parts' says_text 1 ':failures ["a"]' "$eddy" check parts.gz
gzip <"$histories/key-field.edn" >whole.gz
head -c $(($(wc -c <whole.gz) - 6)) whole.gz >cut.gz
check 'gzip that is cut off' says_text 1 'gzip data are cut off' "$eddy" check cut.gz
{ cat cut.gz && echo 'no checksum'; } >damaged.gz
check 'gzip that is damaged' says_text 254 'gzip data are damaged' "$eddy" check damaged.gz
dd if=/dev/null of=huge bs=1048576 seek=1025 2>/dev/null
check 'a file past the limit is not even read' says_text 254 'longer than 1073741824 bytes' "$eddy" check --memory-limit 100 huge
check 'warnings beside a line' says_text 0 'locks.edn: warning: --initial has no effect on mutex' \
	"$eddy" check -q -m mutex --initial 0 "$histories/keyed-locks.edn"

# ---- stored runs ------------------------------------------------------------------

store() {
	folder=$1
	shift
	"$eddy" sim -q --store "$folder" --minimise-budget 0 "$@" >/dev/null 2>&1
}
store weak -w txn-rw-register --node txn-rw-register-hat --node-count 3 --concurrency 6 --rate 40 --time-limit 2 \
	--latency 100 --consistency-models read-committed
check "a run's own flags" says_text 0 '--consistency-models read-committed' "$eddy" check weak/latest
check 'the same for its history' says_text 0 ':valid? true' "$eddy" check weak/latest/history.edn
check "the user's flags count more" says_text 1 'the run itself was valid' "$eddy" check -c serializable weak/latest
store swarm -w txn-rw-register --node txn-rw-register-hat --swarm --seed 2
check 'the flags that a swarm drew' says_text 0 '--consistency-models' "$eddy" check swarm/latest
store sweep -w txn-rw-register --node txn-rw-register-hat --node-count 3 --concurrency 6 --rate 40 --time-limit 2 \
	--latency 100 --consistency-models read-committed --seeds 1..2 --jobs 1
check "a sweep's valid seed" says_text 0 '--consistency-models read-committed' "$eddy" check sweep/latest
store short -w lin-kv --node lin-kv-proxy --concurrency 10 --rate 2 --time-limit 1 --seeds 1..10 --jobs 1
check 'seeds in which little succeeded' says_text 0 'the run was valid with these results' "$eddy" check short/lin-kv/2*
store idle -w echo --node echo --rate 0 --time-limit 1
check 'a run without operations' says_text 0 'the run was valid with these results' "$eddy" check idle/latest
echo '{:protocol {:valid? false}, :valid? false}' >weak/latest/results.edn
sed 's/"verdict":"valid"/"verdict":"invalid"/' weak/latest/test.json >test.json && mv test.json weak/latest
check 'what only the run saw' says_text 1 'invalid for its :protocol' "$eddy" check weak/latest
rm weak/latest/results.edn
check 'a run that did not end' says_text 2 'the run did not end' "$eddy" check weak/latest
mkdir maelstrom
cp "$histories/stale-counter.txt" maelstrom/history.txt
printf '%s\n' 'INFO [jepsen test runner] jepsen.core: Command line:' 'lein run test -w g-counter --bin node.py --rate 5' \
	>maelstrom/jepsen.log
check "the flags in Maelstrom's log" says_text 0 '"-w g-counter"' "$eddy" check maelstrom/history.txt

# ---- scenarios, which are read with the same care -----------------------------------

printf 'run -w echo\302\240--node echo\rop 0.1\302\2400 echo "a\302\240b"\r' >pasted
check 'a scenario with no-break spaces and CRs' says_text 0 "$(printf 'a\302\240b')" "$eddy" sim --trace --replay pasted
printf 'run -w echo --node echo\nop 0.1 0\342\200\211echo "a"\n' >pasted
check 'another space is named' says_text 254 'a typographic space' "$eddy" sim --replay pasted

# ---- answers --------------------------------------------------------------------

from_standard_input() { "$eddy" check - <run/history.edn; }
mkdir run
printf '%s\n' '{:process 0, :type :invoke, :f :add, :value 1}' '{:process 0, :type :ok, :f :add, :value 1}' \
	'{:process 0, :type :invoke, :f :read}' '{:process 0, :type :ok, :f :read, :value 1}' >run/history.edn
check 'a folder, as JSON' says_text 0 '"valid?":true' "$eddy" check --json run
check 'standard input' says_text 0 ':valid? true' from_standard_input
check 'a line for each of several' says_text 0 "$(printf 'run\ttrue')" "$eddy" check run run
check 'the worst verdict counts' says_text 2 "$(printf '/dev/null\tunknown\tnothing was judged')" "$eddy" check /dev/null run
seq 100000 | sed 's/.*/{:process &, :type :invoke, :f :add, :value &}/' >long
case $build in
*sanitize*) ;; # sanitizers need much more, so there is no limit with them
*)
	check 'a history that takes too much memory' says_text 2 'unknown	nothing was judged: it takes more than 30 MiB' \
		"$eddy" check -q --memory-limit 30 long
	[ "$(uname)" != Linux ] || check 'the limit that was reached' says_text 2 '30 MiB of memory (the limit of ulimit -v)' \
		sh -c 'ulimit -v 30720 && exec "$@"' - "$eddy" check -q long
	;;
esac
check 'the same with more memory' says_text 2 "$(printf 'long\tunknown')" "$eddy" check -q --memory-limit 300 long
check 'a file that is not there' says_text 254 "$(printf 'run\ttrue')" "$eddy" check nowhere run

finish
