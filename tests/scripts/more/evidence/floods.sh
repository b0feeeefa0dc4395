#!/bin/sh
#
# Messages that grow or pile up end a run soon, in every command. Large messages of a correct node do not.
# The bounds are on what a run has sent and stored, since that decides what it costs.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='floods: '
. tests/programs/vtime/lib.sh
. tests/programs/storms/lib.sh
node=tests/programs/storms/floods.py store=$scratch/store
export XDG_CACHE_HOME="$scratch/cache"

place() { echo "floods.py:$(grep -n "# $1" $node | cut -d : -f 1)"; }
is_small() { test "$(du -k -s "$store" | cut -f 1)" -lt 60000; }

# run COMMAND WAY FLAG...
run() {
	command=$1 way=$2
	shift 2
	rm -rf "$store"
	unwrapped "$eddy" "$command" -w broadcast --bin $node --node-count 3 --rate 10 --store "$store" "$@" -- "$way"
}

# ends WAY MARK PATTERN FLAG...: a simulation has no verdict, and shows the line with this comment.
ends() {
	way=$1 mark=$2 pattern=$3
	shift 3
	check "$way ends the run" says 2 "$pattern" run sim "$way" "$@"
	[ -z "$mark" ] || check 'with its line' has_line "$(place "$mark")"
	check 'and stores little' is_small
}

grows='<<message-grows message="gossip">>' piles='<<traffic-sent message="pass">>.*<<messages-pile-up>>'
ends appends GOSSIP "$grows.*<<message-grew>>"
ends nests GOSSIP "$grows"
ends creeps TOKEN '<<message-grows message="token">>'
ends replies '' '<<message-grows message="read_ok">>' --node-count 1
ends paths PATHS "$piles"
ends resends RESENDS "$piles" --node-count 5 --time-limit 20 --nemesis partition
ends counts COUNTS "$piles"

check 'eddy why repeats the finding' says 0 '<<messages-pile-up>>' unwrapped "$eddy" why --store "$store"
check 'a sweep ends early' says 2 "$grows.*seeds 1\.\.[1-3]: " run sim appends --seeds 100 --jobs 1
check 'so does one whose messages pile up' says 2 "$piles.*seeds 1\.\.[1-3]: " run sim paths --seeds 100 --jobs 1
check 'in real time, messages that grow' says 2 "$grows" run test appends --time-limit 600
check 'store little' is_small
check 'in real time, messages that pile up' says 2 "$piles" run test paths --node-count 5 --time-limit 600
check 'store little, too' is_small

rm -rf "$store"
check 'a challenge gets no verdict' says 1 "NO VERDICT.*$grows" unwrapped "$eddy" glomers 3b $node --out "$store" -- appends
check 'and is not repeated in real time' test ! -e "$store/3b-test-real"
check 'and stores little' is_small

cat >"$scratch/doubles.c" <<'END'
#include "node.h"
static void twice(struct node *n, const struct message *m) {
	json_t *text = json_object_get(m->body, "text");
	node_send(n, m->src, json_pack("{s:s, s:[O, O]}", "type", "twice", "text", text, text));
}
static void echo(struct node *n, const struct message *m) {
	node_send(n, node_peer(n, 1 - node_index(n)), json_pack("{s:s, s:s}", "type", "twice", "text", "some words"));
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));
}
static const struct route routes[] = {{"twice", twice}, {"echo", echo}, {}};
const struct program doubles_program = {.name = "doubles", .routes = routes};
END
check 'a linked node' says 2 'doubles.c:4.*<<message-grows message="twice">>' \
	unwrapped "$eddy" sim echo "$scratch/doubles.c" --node-count 2 --store "$store"
rm -rf "$store"
check 'and its sweep' says 2 '<<message-grows message="twice">>' \
	unwrapped "$eddy" sim echo "$scratch/doubles.c" --node-count 2 --store "$store" --seeds 100
check 'stores little' is_small

# ---- what is no flood -------------------------------------------------------------

for way in table padded snapshots; do
	check "$way is none" says 0 'Valid' run sim $way --time-limit 3 --rate 50 --recovery 2 --nemesis partition \
		--nemesis-interval 1
	check 'and its stored messages have a limit' is_small
done
check 'one burst for a slow node is none in real time' says 0 'Valid' run test burst --time-limit 2 --recovery 4
check 'nor are snapshots' says 0 'Valid' run test snapshots --time-limit 2 --recovery 2

creeps() { run sim creeps --node-count 2 --time-limit 1 --recovery 1 --transit 600 "$@"; }
check 'a token that grows for two seconds is a flood' says 2 '<<message-grows>>' creeps
check 'unless --message-limit gives it more room' says 0 'Valid' creeps --message-limit 10000000
finish
