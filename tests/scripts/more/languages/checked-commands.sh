#!/bin/sh
#
# Each command that takes the source of a node in C runs its checked build without a flag.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/vtime/lib.sh
about='errors in C: '
eddy=$(cd "$build/bin" && pwd)/eddy
can_trace && traces=yes || traces=
cp nodes/broadcast-plain.c docs/tutorial/steps/2.2/unique-ids.c "$scratch" && cd "$scratch" || exit 1
export XDG_CACHE_HOME="$scratch/cache" CFLAGS=-w

# write_node CODE: an echo node that runs this code in line 6.
write_node() {
	cat >node.c <<-END
		#include "node.h"
		static void handle(struct node *n, const struct message *m) {
			json_t *echo = json_object_get(m->body, "echo");
			int *requests = node_state(n);
			++*requests;
			$1
			node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", echo));
		}
		static const struct route routes[] = {{"echo", handle}, {0}};
		const struct program node_program = {.name = "node", .state_size = sizeof(int), .routes = routes};
	END
}
simulate() { "$eddy" sim echo node.c --node-count 1 "$@"; }
named='node\.c:6: json_pack\(\) met the error'

# ---- a mistake that the plain build survives ------------------------------------

write_node 'if (*requests == 2) json_decref(json_pack("i", m->msg_id));'
check 'a single run' says 255 "$named" simulate --store store
check 'is shrunk' has_line '^minimised .* 2 of [0-9]+ operations.* error-in-c:the-arguments-do-not-fit-their-format'
check 'eddy why' says 0 "$named" "$eddy" why
debugs() { echo backtrace | "$eddy" debug; }
[ -z "$traces" ] || ! has gdb || check 'eddy debug' says 0 '#0 +handle .*node\.c' debugs
check 'its scenario' says 255 "$named" "$eddy" sim store/scenario-echo-1
check 'takes another node' says 0 '^Valid' "$eddy" sim store/scenario-echo-1 --node echo
check 'a swarm' says 255 "$named" simulate --swarm --seeds 5..9 --minimise=false
check 'real time' says 255 "$named" "$eddy" test echo node.c --node-count 1 --rate 100 --time-limit 10
check 'a challenge is passed' says 0 PASSED "$eddy" glomers 1 node.c
check 'with the error beside it' has_line "$named"
"$eddy" lab start echo --lang c --out lab >/dev/null && cp node.c lab
check 'a stage fails' says 1 '^0 of 20 points' "$eddy" lab --in lab --stage 1 --junit junit.xml
check 'with that error' has_line "$named"
check 'also in JUnit' has_line '<failure' junit.xml
check 'the checks can be turned off' says 0 '^Valid' env EDDY_CHECKED=off "$eddy" sim echo node.c

# ---- failures that come later ---------------------------------------------------

write_node 'if (*requests == 6000) node_peer(n, 7);'
check 'a crash behind the beginning of a long run' says 255 'node\.c:6: node_peer' \
	simulate --rate 1000 --concurrency 5 --time-limit 7 --minimise-budget 0
long_run() { simulate --rate 1000 --concurrency 5 --time-limit 7 --minimise-budget 0 "$@"; }
write_node 'if (*requests == 6000) json_decref(json_pack("i", m->msg_id));'
check 'a single run that would pass is checked to its end' says 255 "$named" long_run
write_node 'if (*requests == 6000) echo = json_pack("i", m->msg_id);'
check 'so is the error behind a wrong answer there' says 255 "$named" long_run
write_node 'if (*requests == 6000) json_decref(json_pack("i", m->msg_id)); if (*requests == 9) echo = json_true();'
check 'and one that fails earlier' says 255 "$named" long_run
check 'but not the rest of a seed whose beginning fails in the same way' says 1 '^Invalid' long_run --seeds 1
write_node 'if (*requests == 6000) echo = json_pack("i", m->msg_id); if (*requests == 9) node_send(n, "c77", json_pack("{s:s}", "type", "x"));'
check 'unless the beginning has only a part of the failure' says 255 "$named" long_run --seeds 1
write_node 'if (*requests == 1 && node_random(n, 30) == 1) echo = json_pack("i", m->msg_id);'
check 'a seed that fails' says 255 "$named" simulate --seeds 1..200 --time-limit 1 --minimise=false
check 'is not among the first' lacks '^seeds 1\.\.[123]:'

# ---- the same run as a process ----------------------------------------------------

sed 's/u->count++;/u->count = (uint64_t)rand();/; s/unique_ids_program/node_program/' unique-ids.c >node.c
check 'a restart repeats rand()' says 1 '<<id-repeated>>' \
	"$eddy" sim unique-ids node.c --node-count 1 --nemesis kill --minimise-budget 0
check 'with a warning' has_line '^eddy: warning: .*rand.*node_random'

hash_of() {
	"$eddy" sim -q -w broadcast --rate 20 --latency 100 --time-limit 5 --nemesis partition,pause,clock \
		--nemesis-interval 1 "$@" | grep '^hash '
}
same_run() { hash=$(hash_of "$@") && [ "$hash" = "$(hash_of --node broadcast-plain)" ]; }
check 'a right node keeps its hash' same_run --node broadcast-plain.c
check 'which its checked run has, too' same_run --bin broadcast-plain.c --checked --cooperative --as-linked --turn-limit 600
finish
