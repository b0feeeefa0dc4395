#!/bin/sh
#
# A node that eddy restarts sends at once, however it runs. At its first start, its messages wait in the startup queue.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
eddy=$(cd "$build/bin" && pwd)/eddy

cat >"$scratch/greeter.c" <<'END'
#include "node.h"
static void start(struct node *n) { if (node_index(n) == 1) node_send(n, "n0", json_pack("{s:s}", "type", "hello")); }
static void hello(struct node *n, const struct message *m) { (void)n, (void)m; }
static void echo(struct node *n, const struct message *m)
{
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", json_object_get(m->body, "echo")));
}
static const struct route routes[] = {{"echo", echo}, {"hello", hello}, {NULL, NULL}};
const struct program greeter_program = {.name = "greeter", .start = start, .routes = routes};
END
cat >"$scratch/restart" <<'END'
format 3
run -w echo --node-count 2
op 3 1 echo "before"
op 7 1 echo "after"
fault 4 kill n1
fault 4.1 restart n1
END

for flags in --node '--cooperative --bin' --bin; do
	[ "$flags" != --bin ] || can_trace || continue
	# shellcheck disable=SC2086 # words
	check "$flags: a restarted node sends at once" says 0 ' 4\.1[0-9]* s +n1 -> n0 +hello' \
		"$eddy" sim "$scratch/restart" --transcript $flags "$scratch/greeter.c"
	check 'but not at its first start' has_line ' (1\.9|2\.0)[0-9]* s +n1 -> n0 +hello'
done

cat >"$scratch/tells" <<END
#!/bin/sh
echo "restarted: \${EDDY_RESTARTED:-no}" >&2
exec "${eddy%/*}/echo"
END
chmod +x "$scratch/tells"
"$eddy" test -w echo --bin "$scratch/tells" --node-count 1 --time-limit 1 --nemesis kill --nemesis-interval 0.2 --seed 1 \
	--store "$scratch/store" >/dev/null 2>&1
check 'in real time, only a restarted process is told so' \
	test "$(grep -h '^restarted' "$scratch/store/latest/node-logs/n0.log" | uniq | tr '\n' ' ')" = 'restarted: no restarted: 1 '
finish
