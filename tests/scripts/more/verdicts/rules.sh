#!/bin/sh
#
# The rules that hold beyond Jepsen's checkers (harness/run/workload/rules.h), on changed copies of the plain nodes: wrong ones
# must fail, right ones of another design must pass, and slow ones are called late.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='rules: '
root=$PWD
eddy=$(cd "$build/bin" && pwd)/eddy
cd "$scratch" || exit 1

# copy WORKLOAD SCRIPT: edits the plain node with sed -E. The functions below run that copy.
copy() {
	workload=$1 node=./$1-plain.c
	sed -E "$2" "$root/nodes/$node" >"$node"
	! cmp -s "$root/nodes/$node" "$node" || fail "the script changes nothing: $2"
}
simulate() { "$eddy" sim -w "$workload" --node "$node" --jobs 1 "$@"; }
short() { simulate --node-count 2 --rate 100 --time-limit 3 "$@"; }
passes() { says 0 'all valid' simulate --swarm --seeds 1..40 "$@"; }

# finds ERROR FLAG...: a swarm finds it and shrinks it, and the original passes the shrunk run.
finds() {
	finds_error=$1
	shift
	says 1 "still workload:$finds_error" simulate --swarm --seeds 1..100 --scenario found "$@" &&
		has_line '^Invalid: .* for Maelstrom, but ' && has_line '^> +[0-9]+ ' &&
		"$eddy" sim --replay found --node "$workload-plain"
}

# ---- kafka --------------------------------------------------------------------

copy kafka 's/offset == next_offset\(k, key\)/false/'
check 'a log that is never copied' finds missing-message
check 'is a warning with both verdicts' says 0 '^Valid for Maelstrom, but <<kafka-missing-message node=n...>>' short \
	--as-maelstrom --store aside
check 'whose questions are off the record' lacks inspection aside/latest/history.edn
check 'the list of runs has both' has_line 'valid for Maelstrom, but <<kafka-missing-message>>' aside/index.html
check "it fails in eddy's way" expect 1 short --minimise=false
sed -E 's/, :node "n.", :client "c[0-9]+"//' aside/latest/history.edn >without-nodes.edn
check 'eddy check finds it in the final polls' says 1 '<<kafka-missing-message node=the node of process...>>' \
	"$eddy" check -w kafka --strict without-nodes.edn
sed '/^inspect/d; s/^format 3/format 2/; s/^run /&--strict /' found >earlier
check 'an earlier scenario without the line inspect keeps its result' "$eddy" sim --replay earlier
echo inspect >>earlier
check 'so does one without the word all' "$eddy" sim --replay earlier

copy kafka 's/json_copy\(peer->offsets\)/json_object()/'
check 'commits that stay at their node' finds missing-commit
check 'even though the final polls commit everywhere' says 1 'missing-commit' short --strict --store kept --minimise=false
check 'eddy check agrees with that run' says 1 missing-commit "$eddy" check kept/latest
check 'a challenge passes, and its further tests fail' says 0 'PASSED, but <<kafka-missing-commit>>' \
	"$eddy" glomers 5b "$node" --search 1200 --stage-limit 1200 --out challenge
check 'with the same finding' has_line '<<kafka-missing-commit>>'

copy kafka 's/^\tappend\(k, key, msg\);/& json_object_set_new(k->committed, key, json_integer(offset));/'
check 'the end of the log in place of a commit' finds invented-commit --node-count 1

copy kafka 's/offset = json_integer_value\(first\);/offset = json_integer_value(first) + (node_now_ms(n) < 5000 \&\& json_integer_value(first) == 0);/'
check 'a first poll that begins too late' finds misplaced-poll

copy kafka 's/if \(json_integer_value\(offset\) >= json_integer_value.*/if (true)/'
check 'one node may keep the latest commit' passes --node-count 1
check 'several must agree on it' finds diverged-commits --max-writes-per-key 64 --key-count 1 --nemesis partition

copy kafka 's/offset < next_offset\(k, key\);/offset < next_offset(k, key) \&\& json_array_size(pairs) == 0;/'
check 'a poll may return one message at a time' passes --max-writes-per-key 16

copy kafka 's/json_array_size\(pairs\) > 0/& \&\& json_integer_value(first) == 0/'
check 'no poll from the middle of a log' finds missing-message
copy kafka 's/if \(offset != NULL\)/if (offset != NULL \&\& i == 0)/'
check 'a list of only the first key' finds missing-commit
check 'a commit of a final poll is not late at once' says 0 'all valid' \
	"$eddy" sim -w kafka --node kafka-plain --node-count 3 --concurrency 2 --rate 50 --time-limit 3 --seeds 1..10
check 'so it gets no warning' lacks warning

copy kafka 's/node_rpc\(n, node_peer\(n, owner\)/if (node_random(n, 4) > 0) &/'
check 'requests that a node gives up get a warning' says 0 '<<requests-given-up count=[0-9]+>>' short --time-limit 30

copy kafka 's/(int BATCH_MS = )100/\140000/'
check 'slow copies are late' says 0 '^warning: <<late-after-recovery>>' short --strict

# ---- counters and sets ----------------------------------------------------------

copy g-counter 's/"value", value\(n\)/& + (node_now_ms(n) < 1000)/'
check 'a counter that reads too much for a while' finds impossible-read

copy g-counter 's/"value", value\(n\)/& * (node_now_ms(n) \/ 1000 != 1)/'
check 'a counter may go back' short --strict
check 'unless that is asked for' says 1 '<<counter-went-back>>' short --strict -c monotonic-reads
copy g-counter 's/theirs > counter->counts\[i\]/strcmp(node_peer(n, i), m->src) == 0/; s/<assert.h>/&\n#include <string.h>/'
check 'a swarm asks a copy of ours for it' finds nonmonotonic-read
sed -i '/\.about = /d' "$node"
check 'a copy without a record needs the flags' finds nonmonotonic-read -c monotonic-reads --nemesis partition,slow

copy g-counter 's/(int GOSSIP_MS = )300/\125000/'
check 'a slow counter is late' says 1 '<<counter-late>>.* <<late-not-lost time=2[4-7]\..*>>' unwrapped short
copy g-counter 's/"value", value\(n\)/& * (json_int_t)node_random(n, 2)/'
check 'one that is right now and then is not' says 1 '<<counter-wrong>>|<<counter-unexplained>>' short --concurrency \
	10 --minimise=false
copy g-counter 's/"value", value\(n\)/"value", (assert(node_now_ms(n) < 20000), value(n) + 1)/'
check 'a crash after the test leaves the verdict alone' says 1 'a node crashed or hung while eddy asked' short
copy g-counter 's/node_count\(n\) > 1/false/'
check 'one without gossip is not late' says 1 '<<counter-wrong>>|<<counter-unexplained>>' short
check 'a node without a client is asked, too' says 1 '<<counter-not-the-sum node=n1>>' short --strict --concurrency 1

copy broadcast 's/(int BATCH_MS = )[0-9]+/\125000/'
check 'a slow broadcast is late' says 1 '<<late-value node=n...>>.* <<late-not-lost time=2[4-7]\..*>>' unwrapped short

# ---- transactions ---------------------------------------------------------------

copy txn-rw-register 's/a.node > b.node/false/'
check 'a tie that each node wins' finds diverged-key -c read-uncommitted

copy txn-rw-register 's/"time", s->clock,/"time", timestamp_of(json_object_get(s->versions, key)).time + 1,/'
check 'a clock for each key' finds G0 -c read-uncommitted

copy txn-rw-register 's/return value != NULL/& \&\& s->clock % 2 == 0/'
check 'reads that are right now and then' finds forgotten-write -c read-uncommitted --node-count 1 --max-txn-length 1

copy txn-rw-register 's/(int BATCH_MS = )100/\130000/'
check 'slow registers are late' passes -c read-atomic
check 'and called so' has_line '<<late-after-recovery>>'

# ---- the bank -------------------------------------------------------------------

# bank BALANCES: one final read has a transfer that had no answer, and another begins with these balances.
bank() {
	rest='2 10 3 10 4 10 5 10 6 10 7 10 8 10 9 10'
	{
		printf '{:process 0 :f :transfer :value {:from 0 :to 1 :amount 1} :type :%s}\n' invoke ok invoke info
		printf '{:process 1 :f :read :final? true :type :%s :value %s}\n' \
			invoke nil ok "{0 8 1 12 $rest}" invoke nil ok "{$1 $rest}"
	} | "$eddy" check -w bank -c eventual -
}
check 'final balances that agree' bank '0 8 1 12'
check 'and ones that do not' says 1 unequal-reads bank '0 9 1 11'

# ---- Maelstrom's own runs --------------------------------------------------------

mkdir -p aside/echo/20240101T000000.000Z
printf '{:workload {:valid? true},\n :valid? :unknown}\n' >aside/echo/20240101T000000.000Z/results.edn
printf 'Command line:\nlein run test -w echo --bin demo/<b>.rb\n' >aside/echo/20240101T000000.000Z/jepsen.log
"$eddy" sim -q -w echo --node echo --time-limit 1 --store aside >/dev/null
check 'are listed with their verdicts' has_line '<td>&lt;b&gt;.rb</td><td class="unknown">' aside/index.html
finish
