#!/bin/sh
#
# The six plain nodes and the steps of chapters 1 to 6, unchanged, on the single-file runtime that chapter 8 builds.
# tests/scripts/more/core/tutorial.sh follows the chapter itself.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='small runtime: '
root=$PWD real=$(cd "$build/bin" && pwd) runtime=$PWD/docs/tutorial/steps/8.10
eddy=$real/eddy
mkdir "$scratch/small" "$scratch/real" && cd "$scratch/small" || exit 1

# builds SOURCE PROGRAM ARGUMENT...
builds() {
	source=$1 program=$2
	shift 2
	# shellcheck disable=SC2046 # a list of flags
	"${CC:-cc}" -std=c23 -g -Wall -Wextra -Werror "$@" -I"$runtime" \
		-DPROGRAM="$(basename "$source" .c | tr - _)_program" "$source" -o "$program" $(pkg-config --cflags --libs jansson)
}

for node in echo unique-ids broadcast-plain g-counter-plain kafka-plain txn-rw-register-plain; do
	check "$node builds" builds "$root/nodes/$node.c" $node
	ln -s "$real/$node" ../real
done

# ---- bad input

init='{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}}'
to_n0() { printf '{"src":"c1","dest":"n0","body":%s}\n' "$@"; }
{
	to_n0 '{"type":"init"}' '{"type":"init","node_id":1,"node_ids":[1]}' '{"type":"init","node_id":"n0","node_ids":["n1"]}'
	printf '%s\n' "$init" "$init" '' '[]' '{}' '{"src":1,"dest":"n0","body":{}}' '{"src":"c1"'
	printf '\000\377\n%17000000s\n' ''
	to_n0 7 '{}' '{"type":7}' '{"type":"send","msg_id":"x"}' '{"type":"send","msg_id":2}' '{"type":"x","in_reply_to":9}' \
		'{"type":"send","msg_id":3,"key":"a","msg":99999999999999999999}' '{"type":"send","msg_id":4,"key":"a","msg":1}' \
		'{"type":"poll","msg_id":5,"offsets":{}}'
	printf '{"half'
} >bad
builds "$root/nodes/kafka-plain.c" sanitized -fsanitize=address,undefined -fno-sanitize-recover=all 2>/dev/null ||
	cp kafka-plain sanitized
check 'a node survives bad lines' says 0 '"poll_ok".*"in_reply_to":5' env ASAN_OPTIONS=detect_leaks=0 sh -c './sanitized <bad'
check 'and names them' has_line 'ignoring a line that is not a message: .*near end of file'
check 'also one that is too long' has_line 'ignoring a line of more than 16777216 bytes'
check 'a bad request gets an error' has_line '"code":12.*"in_reply_to":2'

# ---- the ends of input and output

printf '%s' "$init" >unended
check 'a last line needs no newline' says 0 '"init_ok"' sh -c './echo <unended'
check 'a failed write ends the node' says 1 'cannot write a message' sh -c './echo <unended >&-'

# ---- a project of several files

cat >slow.c <<'END'
#include <stdlib.h>

#include "node.h"
#include "slow.h"

static const struct route routes[] = {{"who", handle_who}, {NULL, NULL}};
const struct program slow_program = {.name = "slow", .routes = routes};
END
cat >slow.h <<'END'
#include "node.h"

void handle_who(struct node *, const struct message *);
END
cat >who.c <<'END'
#include "slow.h"

static void
answer(struct node *n, void *request)
{
	request_reply(request, json_pack("{s:s, s:s}", "type", "who_ok", "name", node_id(n)));
}

void
handle_who(struct node *n, const struct message *m)
{
	node_after(n, 0, answer, node_defer(n, m), NULL);
}
END
{ echo "$init" && to_n0 '{"type":"who","msg_id":2}'; } >asked
check 'a project of two files builds' builds slow.c slow who.c
check 'and the main loop runs a timer that the other file set' says 0 '"who_ok","name":"n0"' sh -c './slow <asked'

needs_tracing

# ---- the steps of chapters 1 to 6

# Step 1.3 uses freed memory on purpose, so it only has to build.
for step in "$root"/docs/tutorial/steps/[1-6].*/*.c; do
	number=$(basename "${step%/*}") node=$(basename "$step" .c)
	rm -f step
	check "step $number builds" builds "$step" step -Wno-unused-parameter
	[ "$number" != 1.3 ] || continue
	set -- sim "${node%-plain}" --node-count 2 --rate 50 --time-limit 2 --minimise=false
	[ "$node" != txn-rw-register-plain ] || set -- "$@" --consistency-models read-uncommitted
	case $number in
	2.1 | 3.1 | 4.1 | 5.1) check "step $number fails on two nodes, as in its chapter" expect 1 "$eddy" "$@" ./step ;;
	5.[23] | 6.[1-3]) check "step $number passes for Maelstrom" "$eddy" "$@" --as-maelstrom ./step ;;
	*) check "step $number passes" "$eddy" "$@" ./step ;;
	esac
done

# ---- challenges and swarms

for row in echo:1 unique-ids:2 broadcast-plain:3 g-counter-plain:4 kafka-plain:5 txn-rw-register-plain:6; do
	node=${row%:*}
	check "$node passes challenge ${row#*:}" "$eddy" glomers "${row#*:}" "./$node" --search 0 --stage-limit 1200
	set --
	[ "$node" != txn-rw-register-plain ] || set -- --consistency-models read-committed
	check "$node passes a swarm" "$eddy" sim -w "${node%-plain}" --bin "./$node" --swarm --seeds "1..${SEEDS:-10}" \
		--nemesis partition,loss,slow,clock "$@"
done

# ---- what the real runtime adds

table() { sed -n '/^| the real runtime also/,/^$/s,(\.\./\.\./common/,(,gp; /^| the real runtime also/,/^$/p' "$1" | uniq; }
check 'the chapter has the table of common/README.md' test "$(table "$root/docs/tutorial/8-runtime.md")" = \
	"$(table "$root/common/README.md")"
# shellcheck disable=SC2016 # backticks of Markdown
table "$root/common/README.md" | sed -n 's/.*| `eddy \(.*\)` |$/\1/p' >commands
check 'which has commands' test -s commands
fails() { ! "$@"; }
passes_with_real() (cd ../real && "$@")
while read -r command; do
	# shellcheck disable=SC2086 # its words
	set -- "$eddy" $command
	check "it fails $command" fails "$@" --minimise=false
	check 'but the real one passes' passes_with_real "$@" --turn-limit 600
done <commands
finish
