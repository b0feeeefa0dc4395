#!/bin/sh
#
# The six plain nodes, unchanged, on the runtime in one file that chapter 8 of the tutorial builds.
# tests/more/core/tutorial.sh follows the chapter itself.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/lib.sh
about='small runtime: '
root=$PWD real=$(cd "$build/bin" && pwd) runtime=$PWD/docs/tutorial/steps/8.10
eddy=$real/eddy
mkdir "$scratch/small" "$scratch/real" && cd "$scratch/small" || exit 1

# builds NODE PROGRAM FLAG...
builds() {
	node=$1 program=$2
	shift 2
	# shellcheck disable=SC2046 # a list of flags
	"${CC:-cc}" -g -Wall -Wextra -Werror "$@" -I"$runtime" -DPROGRAM="$(echo "$node" | tr - _)_program" \
		"$root/nodes/$node.c" -o "$program" $(pkg-config --cflags --libs jansson libbsd-overlay)
}

for node in echo unique-ids broadcast-plain g-counter-plain kafka-plain txn-rw-register-plain; do
	check "$node builds" builds $node $node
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
builds kafka-plain sanitized -fsanitize=address,undefined -fno-sanitize-recover=all 2>/dev/null || cp kafka-plain sanitized
check 'a node survives bad lines' says 0 '"poll_ok".*"in_reply_to":5' env ASAN_OPTIONS=detect_leaks=0 sh -c './sanitized <bad'
check 'and names them' has_line 'ignoring a line that is no message: .*near end of file'
check 'also one that is too long' has_line 'ignoring a line of more than 16777216 bytes'
check 'a bad request gets an error' has_line '"code":12.*"in_reply_to":2'

needs_tracing

# ---- challenges and swarms

for row in echo:1 unique-ids:2 broadcast-plain:3 g-counter-plain:4 kafka-plain:5 txn-rw-register-plain:6; do
	node=${row%:*}
	check "$node passes challenge ${row#*:}" "$eddy" glomers "${row#*:}" "./$node" --search 0 --stage-limit 1200
	set -- --strict
	[ "$node" != txn-rw-register-plain ] || set -- --strict --consistency-models read-committed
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
