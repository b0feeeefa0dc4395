#!/bin/sh
#
# The lines under the rows are true however the variables are called, and say what they lack.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='true state: '
./run.sh --deps oracle >&2
. tests/programs/source/lib.sh
needs_tracing

# fails SCENARIO FLAG...: leaves the changes in the file `changes`, and the note above the rows in `note`.
fails() {
	rm -rf store
	expect 1 "$eddy" sim --store store --turn-limit 600 --replay "$@" || return
	list_changes >changes
	python3 -c 'import json, sys; print(json.load(sys.stdin).get("state-note", ""))' <store/latest/explanation.json >note
}

# ---- names and layouts that mislead -------------------------------------------------

{
	printf 'format 2\nrun -w echo --node-count 2 --latency 0\n'
	seq 13 | awk '{ printf "op %s 0 echo \"%d\"\n", $1 / 10, $1 }'
} >steps

check 'the node fails' fails steps --bin misleading.c --transcript
has_change 'a tally is no length' '1}|n1: votes[4] = 1, was 0'
has_change 'a log may begin at 1' '2}|n1: log[1] = {term: 1, value: 5005}'
has_change 'a pointer may be called last' '3}|n1: last_entries[0]->value = 7, was 0'
has_change 'the block around a link' '4}|n1: memory behind jobs.next changed'
has_change 'a tree that turns' '7}|n1: tree gains [{key: 7}]'
has_change 'a table of uthash' '5}|n1: table = [{key: 5}], was NULL' '7}|n1: table gains [{key: 7}]'
check 'no link is shown' lacks 'rbe_|tqe_|tqh_|hh\.|tbl' changes
has_change 'small types' "marks[3] = 120 'x', was 0" 'role = NONE, was FOLLOWER' 'other = -5, was FOLLOWER'
has_change 'a struct may be called like a lock' 'tally.count = 1, was 0'
has_change 'an item that a cursor leaves' '10}|n1: queue[0].key = 10, was 9'
has_change 'an equal value at a new address' '11}|n1: changed no value, only addresses'
has_change 'no byte changes' '12}|n1: changed nothing'
check 'a timer at the same instant has its own line' \
	has_line "n1 on a timer.*ticks = 1, was 0\\|tick, misleading.c:$(line_of misleading.c TICKS)\$" changes
check 'and so has the message' has_line "5005}\\|handle_pass, misleading.c:$(line_of misleading.c APPENDS)\$" changes
check 'nothing is lacking' lacks . note
check 'eddy why takes the row before the run' says 0 'in handle_echo' "$eddy" why --code 1 store/latest

# Without the checks, there is no record of the heap.
check 'the same fails when it is optimised' \
	says 1 . env EDDY_CHECKED=off CFLAGS=-O2 "$eddy" sim steps --bin misleading.c --transcript
check 'which eddy says' has_line '^This build hides what is behind votes\. The checked build shows more'
check 'and it is not quiet about the link' has_line 'no change seen, but eddy cannot read all of votes'

sed 's/sizeof(int)/4/; s/int \*count = node_state(n);/int *count; count = (void *)(node_state)(n);/' third.c >untyped.c
check 'a state of an unknown type' says 1 '^eddy cannot show node_state' \
	"$eddy" sim echo untyped.c --node-count 1 --rate 10 --time-limit 1
check 'still changes' has_line 'n0: node_state\(\) changed'

cat >cached.c <<'END'
#include <string.h>
#include "lru.h"
#include "node.h"
static void handle(struct node *n, const struct message *m) {
	static struct lru *cache;
	if (cache == NULL)
		cache = lru_new(SIZE_MAX, NULL, NULL);
	memset(lru_put(cache, "key", 64), 1, 8);
	node_reply(n, m, json_pack("{s:s, s:i}", "type", "echo_ok", "echo", 0));
}
static const struct route routes[] = {{"echo", handle}, {0}};
const struct program node_program = {.name = "node", .routes = routes};
END
check 'storage for any type' says 1 'n0: cache = ' "$eddy" sim echo cached.c --node-count 1 --time-limit 1
check 'has no members' lacks 'max_align|72340172838076673'

cat >mapped.c <<'END'
#include "map.h"
struct account { int number, balance; MAP_LINK(account); };
MAP_BY_NUMBER(accounts, account, number);
static void handle(struct node *n, const struct message *m) {
	static struct accounts bank;
	if (accounts_get(&bank, 7) == NULL)
		accounts_add(&bank, 7)->balance = 12;
	node_reply(n, m, json_pack("{s:s, s:i}", "type", "echo_ok", "echo", 0));
}
static const struct route routes[] = {{"echo", handle}, {0}};
const struct program node_program = {.name = "node", .routes = routes};
END
check 'the items of a map' says 1 'n0: bank.*number: 7, balance: 12' "$eddy" sim echo mapped.c --node-count 1 --time-limit 1

# eddy's own image has the structs of all built-in nodes, in many sizes. None of them is the state of this node.
has_no_foreign_state() {
	sed "s/state_size = 4/state_size = $1/" untyped.c >sized.c
	says 1 '^ +n0: node_state\(\) changed' env EDDY_CHECKED=off "$eddy" sim echo --node sized.c --node-count 1 --rate 10 --time-limit 1
}
for size in 8 16 24; do
	check "a linked state of $size bytes has no other program's type" has_no_foreign_state $size
done

# ---- memory that is not what its types say ------------------------------------------

{
	printf 'format 2\nrun -w echo --node-count 1 --latency 0\n'
	seq 19 | awk '{ printf "op %s 0 echo \"%d\"\n", $1 / 10, $1 }'
} >steps

check 'the layouts fail' fails steps --bin layouts.c --transcript
has_change 'a payload behind its header' 'packet->kind = 1111, was 0' '"1"}|n0: memory behind packet changed'
has_change 'two arrays in one block' 'counts[1] = 2222, was 0' '"3"}|n0: memory behind counts changed'
has_change 'a tail before its head' 'tail = &head[2], was &head[1]' 'head gains [{value: 6666}]' 'head[1].value = 8888, was 5555'
has_change 'a pool' 'free_cells = &pool[1], was &pool[0]' 'pool[0].value = 7777, was 0'
has_change 'bits that were never written' 'flags = {written: 1111, ...}, was NULL' 'flags->other = 9999'
has_change 'a tombstone' 'table[1] = <unreadable>, was NULL'
has_change 'blocks that change places' 'front[0] = 0, was 1111' 'back[0] = 1111, was 0'
has_change 'a length before a string' '"13"}|n0: memory behind name changed'
has_change 'freed memory' 'counts = <freed>, was [5555, 2222]' 'shares = <freed>, was <pointer>'
has_change 'a handle has no value' '"14"}|n0: timer changed'
check 'each step has a line' test "$(cut -d '|' -f 1 changes | sort -u | wc -l)" -eq 18
cut -d '|' -f 2 changes | sed -E 's/n0|\[[0-9]\]|([1-9])\1\1\1|was 0|= 0//g' >numbers
check 'no number is printed that was not stored' lacks '[0-9]' numbers
check 'mapped memory is named' has_line 'changes behind mapped' note

# ---- restarts and claims --------------------------------------------------------------

printf 'format 2\nrun -w g-counter --node crowns.c --node-count %d --latency 50\n' 2 >restarted
printf '%s\n' 'op 0.1 1 add 7' 'op 0.5 0 add 1' 'fault 0.52 kill n1' 'fault 0.53 restart n1' conclude >>restarted
printf 'format 2\nrun -w g-counter --node crowns.c --node-count %d --latency 50\n' 3 >claimed
printf '%s\n' 'op 3 0 add 0' 'op 4 1 add 0' 'end 5' >>claimed

# The checked build has a process for each node. Without it they are linked.
for checks in on off; do
	about="true state, checks $checks: "
	[ $checks = on ] || export EDDY_CHECKED=off
	check 'a message arrives before init' fails restarted
	has_change 'the restart is compared with the last incarnation' 'n1: sum = 0, was 7'
	has_change 'the message has its own change' 'n1 restarts|n1 for row 4 at 0.550 s: sum = 1, was 0'
	check 'what start() sets is no change' lacks limit changes
	check 'two answers come at the instant of a claim' fails claimed
	check 'its row has the key' has_line 'n1 claims crown = n1' store/latest/screen.tsv
	check 'its line is shown' has_line "$(line_of crowns.c CLAIMS) \\* " store/latest/screen.tsv
	check 'once for both nodes' test "$(grep -c 'CLAIMS' store/latest/screen.tsv)" -eq 1
	check 'with a mark for each' has_line 'makes (this|a) claim; n0: makes (this|a) claim' store/latest/screen.tsv
done
unset EDDY_CHECKED
about='true state: '

# ---- steps with several inputs ------------------------------------------------------

printf 'format 2\nrun -w echo --node-count 1 --concurrency 3\n' >flags
{ cat flags && printf 'op %s 0 echo "a"\n' 0.05 0.1 0.25; } >ticking
check 'a node with a thread fails' fails ticking --bin together.c --transcript
has_change 'a timer at the instant of a message has a step of its own' 'n0: echoes = 2, was 1' \
	'n0 on a timer, 2 times until 0.200 s: ticks = 2, was 1'

# races SCENARIO REGEX: some seed must have such a change, and none may hide that a step had several inputs.
races() {
	for seed in $(seq 40); do
		fails "$1" --bin together.c --transcript --races calls --seed "$seed" >/dev/null || return
		! grep -v -e '(for this or' -e 'on a timer' changes | grep -E 'ticks = |echoes = (2, was 0|3, was [01])' || return
		! grep -E "$2" changes || return 0
	done
	return 1
}
{ cat flags && printf 'op 0.05 %s echo "a"\n' 0 1 2; } >crowded
check 'messages that come together are named' races crowded '\(for this or row [0-9].*echoes = (2, was 0|3, was [01])'
{ cat flags && printf 'op %s 0 echo "a"\n' 0.0999 0.1999 0.2999; } >close
check 'and so is a timer' races close '\(for this or a timer\)'

# ---- bookkeeping ----------------------------------------------------------------------

{
	printf 'format 2\nrun -w g-counter --node-count 1\n'
	seq 10 | awk '{ printf "op %s 0 add %d\n", $1 / 10, 100 * $1 }'
	echo 'final 2 0 read nil'
} >adds
check 'a counter fails' fails adds --bin ./noisy.py
for name in last_id deadline total phase; do
	check "each add has its change of $name" test "$(grep -c "^add .*: $name = " changes)" -eq 10
done

printf 'format 2\nrun -w g-counter --node-count 2\nop 0.1 0 add 5\nfinal 1 1 read nil\n' >told
check 'a counter that gossips fails' fails told --bin ./noisy.py -- tells
has_change 'gossip may change nothing' 'n1: changed nothing'
has_change 'and so may its receipt' 'n0 at the reply: changed nothing'

# The restart has no row of its own in a slice, and most of this run is not watched.
{
	printf 'format 2\nrun -w g-set --node broken:g-set-overwrites --node-count 1 --nemesis kill\n'
	seq 60 | awk '{ printf "op %s 0 read nil\n", $1 / 100 }'
	printf 'op 0.7 0 add 7\nfault 0.8 kill n0\nfault 0.9 restart n0\nfinal 2 0 read nil\n'
} >killed
check 'a long run with a restart fails' fails killed
check 'and shows what it has forgotten' has_line 'n0[^:]*: elements = \[\], was \[7\]' changes

# ---- labs, and checkouts ----------------------------------------------------------------

"$eddy" lab start echo --lang c --out lab >/dev/null && sed s/third_program/node_program/ third.c >lab/node.c
for compiler in gcc clang; do
	has $compiler || continue
	check "a lab names the line with $compiler" says 1 \
		"n[0-9]: count = 3, was 2 +handle_echo, node.c:$(grep -n '++\*count' third.c | cut -d : -f 1)\$" \
		sh -c "cd lab && CC=$compiler '$eddy' lab --stage 1"
done

# The objects still name this checkout, but the headers come from the copy.
built=${eddy%/bin/eddy}
mkdir -p copy/build/bin copy/harness/source && cp "$root/harness/source/source.h" copy/harness/source &&
	cp -R "$root/Makefile" "$root/common" "$root/nodes" copy && cp "$eddy" copy/build/bin &&
	cp "$built/eddy-symbols" "$built/libcommon.a" copy/build && ln -s "$built"/libeddy*.a copy/build
check 'a copied checkout simulates' says 1 ' handle_echo, third.c:' \
	copy/build/bin/eddy sim -w echo --bin third.c --node-count 1 --rate 10 --time-limit 1
check "and takes none of eddy's code for the node's" lacks 'checked_main|main\.c'
finish
