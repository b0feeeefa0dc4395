#!/bin/sh
#
# Tests `eddy check` as people and scripts call it: forms of histories, several
# files, standard input, what it prints, and its exit status.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
about='eddy check: '
eddy=$(cd "$build/bin" && pwd)/eddy
cd "$scratch" || exit 1

# says STATUS TEXT COMMAND...: the command must end with this status, and print the text.
says() {
	wanted=$1 text=$2
	shift 2
	"$@" >output 2>&1
	status=$?
	cat output
	[ $status -eq "$wanted" ] && grep -qF -e "$text" output && return
	echo "exit status $status, expected $wanted and: $text"
	return 1
}

# judge STATUS TEXT NAME [FLAG...]: judges standard input, which must be of this name's form.
judge() {
	wanted_status=$1 wanted_text=$2 name=$3
	shift 3
	cat >history
	check "$name" says "$wanted_status" "$wanted_text" "$eddy" check "$@" history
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
judge 2 'nothing was judged: operation 0 (:echo) is none of g-set' 'another workload' -w g-set <<'END'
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
check 'the same for the latest Elle' says 1 ':internal' "$eddy" check -m wr --anomalies internal --elle latest history

# ---- answers --------------------------------------------------------------------

from_standard_input() { "$eddy" check - <run/history.edn; }
mkdir run
printf '%s\n' '{:process 0, :type :invoke, :f :add, :value 1}' '{:process 0, :type :ok, :f :add, :value 1}' \
	'{:process 0, :type :invoke, :f :read}' '{:process 0, :type :ok, :f :read, :value 1}' >run/history.edn
check 'a folder, as JSON' says 0 '"valid?":true' "$eddy" check --json run
check 'standard input' says 0 ':valid? true' from_standard_input
check 'a line for each of several' says 0 "$(printf 'run\ttrue')" "$eddy" check run run
check 'the worst verdict counts' says 2 "$(printf '/dev/null\tunknown\tnothing was judged')" "$eddy" check /dev/null run
seq 100000 | sed 's/.*/{:process &, :type :invoke, :f :add, :value &}/' >long
case $build in
*sanitize*) ;; # sanitizers need much more, so there is no limit with them
*)
	check 'a history that takes too much memory' says 2 'unknown	nothing was judged: it takes more than 30 MiB' \
		"$eddy" check -q --memory-limit 30 long
	;;
esac
check 'the same with more memory' says 2 "$(printf 'long\tunknown')" "$eddy" check -q --memory-limit 300 long
check 'a file that is not there' says 254 "$(printf 'run\ttrue')" "$eddy" check nowhere run

finish
