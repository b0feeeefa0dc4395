#!/bin/sh
#
# Runs with several findings (harness/check/ranks.h), and nodes that are slow but make progress.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='findings: '
root=$PWD
PATH=$(cd "$build/bin" && pwd):$PATH
cd "$scratch" || exit 1

# copy WORKLOAD SCRIPT...: edits the plain node with sed -E. The functions below run that copy.
copy() {
	workload=$1 node=./$1-plain.c
	shift
	cp "$root/nodes/$node" "$node"
	for script; do
		sed -E "$script" "$node" >edited
		! cmp -s edited "$node" || fail "the script changes nothing: $script"
		mv edited "$node"
	done
}
short() { eddy sim -w "$workload" --node "$node" --jobs 1 --node-count 2 --rate 100 --time-limit 3 "$@"; }
weak() { short -c read-uncommitted "$@"; }

# explains KIND[:SHRUNK] FLAG...: a terminal must get a pass, and a command that fails on this kind. Its output is in
# `screen`. A missing reply is shrunk as the kind no-reply.
explains() {
	kind=${1%:*} shrunk=${1#*:}
	shift
	says 0 "Explain it: .*--fail-on $kind" env NO_COLOR=1 python3 "$root/tests/tools/terminal.py" 110 \
		eddy sim "$workload" "$node" --node-count 2 --rate 20 --time-limit 3 "$@" &&
		says 1 "still workload:$shrunk" sh -c "$(sed -n "s/.*Explain it: \(.*--fail-on $kind\)/\1/p" "$said")" &&
		cp "$said" screen
}

reads_zero='s/value : json_null\(\)/value : node_keep(n, json_integer(0))/; s/^read_register\(/&struct node *n, /; s/= read_register\(/&n, /'
stays_alone='s/if \(peer->waiting \|\|/if (true ||/'

# ---- the gravest one first ------------------------------------------------------

copy txn-rw-register "$reads_zero" "$stays_alone"
check 'a slight finding turns no rule off' says 0 '^Valid for Maelstrom, but <<txn-invisible-write>>' weak --as-maelstrom
check 'the graver one is shrunk' says 1 'still workload:unreplicated-write' weak --strict
check 'and explained' has_line '^<<txn-invisible-write>>'
check 'the requests of the inspection are marked' has_line '\(inspection'
check '--fail-on explains the lesser one' says 1 '<<txn-unwritten-promise>>' unwrapped weak --fail-on unwritten-read
check '--graver-than keeps the graver one' says 1 'still workload:unreplicated-write$' weak --graver-than unwritten-read
check 'and passes over the others' weak --strict --graver-than unreplicated-write
check 'an unknown kind is refused' says 254 'expected one of .*unreplicated-write' weak --fail-on zero

copy txn-rw-register "$reads_zero" 's/s->clock\+\+;/if (s->clock++ > 5) return;/'
check 'a wrong read is not the reason for a hang' says 1 '^<<never-replied node=n. request=a txn>>' weak \
	--as-maelstrom --availability total
check 'so it is not explained' lacks '^n. (<<unwritten-value>>|<<unwritten-value-of-key>>)'
check 'nor is it if both fail the run' says 1 'still workload:no-reply-from-handler:txn' weak --strict --availability total
check 'then the hang is explained' has_line '^<<never-replied node=n. request=a txn>>'

copy g-counter 's/^\tnode_reply_type\(n, m, "add_ok"\);/& node_send(n, "nobody", json_pack("{s:s}", "type", "x"));/'
for flag in --fail-on --graver-than; do
	check "$flag excuses nothing of the first rank" says 1 nobody short "$flag" stdout --minimise=false
done

# ---- only what is known -----------------------------------------------------------

# mistaken WORKLOAD MISTAKE FLAG...
mistaken() {
	workload=$1 mistake=$2
	shift 2
	unwrapped eddy sim "$workload" "$root/tests/scripts/more/verdicts/misleading.py" --rate 20 --time-limit 2 "$@" -- "$mistake"
}
check 'a read that is too low for a while is late' says 1 '<<late-not-lost>>' mistaken g-counter low --node-count 1 \
	--minimise=false
check 'one that is too high' says 1 '<<counter-final-read>>' mistaken g-counter high --node-count 1 --minimise=false
check 'is not' lacks 'late, not'
check 'the first duplicate is explained, not the most frequent' says 1 '<<id-repeated id=9>>' \
	mistaken unique-ids repeats --node-count 1 --minimise=false
check 'a lost update' says 1 'original run also fails with --fresh-reads' mistaken g-counter overwrites --node-count 3 --rate 500
check 'gets no hint at stale reads' lacks 'Only lin-kv'
check 'a node that counts its peers' says 1 'was shrunk' mistaken broadcast counts --as-maelstrom --node-count 5 --rate 5
check 'is not blamed for one that shrinking has left out' lacks 'does not exist'
check 'a sweep with later seeds' expect 1 eddy sim echo broken:echo-wrong --seeds 4 --failures 3 --minimise=false --store swept
check 'leaves the links at its first failure' has_line ' --seed 1 ' swept/latest/test.json

# ---- notes ------------------------------------------------------------------------

copy kafka 's/if \(offset != NULL\)/json_object_set_new(offsets, json_string_value(key), json_integer(0)); &/'
check 'a 0 without a commit is a note' says 0 '<<kafka-listed-zero>>' short --strict
check 'which can be explained' says 1 'still workload:uncommitted-zero' short --fail-on uncommitted-zero
copy kafka 's/if \(offset != NULL\)/json_object_update(offsets, k->committed); &/'
check 'a list with further keys is no finding' says 0 '^Valid: ' short --strict --max-writes-per-key 5 --rate 500

# ---- warnings ---------------------------------------------------------------------

# instead_of_read CONDITION STATEMENT
instead_of_read() { copy g-counter "/\"value\", value\(n\)/s/^/if ($1) $2; else /"; }
instead_of_read 'node_now_ms(n) > 2000' return
check 'a node that gives up can be explained' explains given-up:no-reply --as-maelstrom --time-limit 20
check 'and so can its final state' explains unchecked --as-maelstrom
instead_of_read 'node_now_ms(n) < 500' 'node_reply(n, m, json_pack("{s:s, s:i}", "type", "error", "code", 12))'
check 'a refusal can be explained' explains refused --as-maelstrom
check 'by its row' has_line '^> .* read  *error' screen
workload=echo node=$root/tests/programs/causes/usual.py
check 'and a request without a reply' explains unanswered:no-reply --as-maelstrom --cooperative --turn-limit 600 -- skips-third echo
check 'by its time-out' has_line '^> .* echo .* no reply' screen

# ---- progress ---------------------------------------------------------------------

long_log() { short --key-count 1 --max-writes-per-key 1000 --rate 200 --time-limit 2 "$@"; }
single='s/offset < next_offset\(k, key\);/offset < next_offset(k, key) \&\& json_array_size(pairs) == 0;/'
copy kafka "$single"
check 'final polls go on while they advance' says 0 '<<late-final-reads>>' long_log --strict --record polls
check 'also in a replay' eddy sim --replay polls
check 'that note can be explained' says 1 '^> .* poll ' long_log --fail-on late --minimise=false
check 'Maelstrom ends them, but nothing is lost' says 1 '<<kafka-late>>' \
	unwrapped long_log --as-maelstrom --minimise=false
copy kafka "$single" 's/json_array_size\(pairs\) == 0/& \&\& offset < 150/'
check 'a loss behind many polls is still one' says 1 '<<kafka-lost>>' unwrapped long_log --minimise=false

# The test ends at 3 s, and the key k stays hidden until 10 k s.
hides='s/value = read_register/value = json_integer_value(key) * 10000 > node_now_ms(n) \&\& node_now_ms(n) > 9000 ? json_null() : read_register/'
copy txn-rw-register "$hides"
check 'nodes that still catch up are late' says 0 '<<late-after-recovery time=[0-9]{3}\..*>>' weak --strict
check 'and a printed command explains that' explains late -c read-uncommitted
check 'with the write and the read' says 0 \
	'<<late-after-recovery>> .* <<txn-write-acknowledged>> .row .* <<txn-read-returned value=null>> .row' \
	unwrapped cat screen
copy txn-rw-register "$hides" 's/10000 > node_now_ms\(n\)/10000 > (node_now_ms(n) < 120000 ? node_now_ms(n) : 120000)/'
check 'until they get no further' says 1 'forgotten-write' weak --strict --minimise=false

# ---- challenges -------------------------------------------------------------------

needs_tracing

challenge() { eddy glomers "$1" "$node" --jobs 1 --stage-limit 1200 --search "$2" >screen && cat screen; }

copy txn-rw-register "$reads_zero" "$stays_alone"
check 'a challenge begins with the gravest' says 0 'PASSED, but <<txn-invisible-write>>' challenge 6b 1200
check 'its further tests go on' has_line 'a swarm with partitions: nothing more severe found'
unwritten=$("$project_root/tests/tools/sentences/sentences.sh" regex -E '<<elle-unwritten>>|nobody wrote|<<unwritten-value>>|<<unwritten-value-of-key>>')
check 'each kind is listed once' test "$(grep -c -E "^Warning: .*($unwritten)" screen)" -eq 1
check 'with a command that explains it' says 1 '<<unwritten-value-of-key>>' \
	sh -c "$(sed -n 's/^  Explain it: \(.*unwritten-read.*\)/\1 --time-limit 1/p' screen)"

copy g-counter 's/"value", value\(n\)/"value", (node_index(n) == 1 \&\& node_now_ms(n) > 25000 ? node_send(n, "nobody", json_pack("{s:s}", "type", "hello")) : (void)0, value(n))/'
check 'a message after which a node is ignored comes first' says 0 'PASSED, but n1 sent a message whose dest' challenge 4 0
check 'and is explained' has_line '^> .* <<breaks-the-rule>>'
finish
