#!/bin/sh
#
# The mutation tool, on an echo node with one needless statement.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='mutation: '

cat >"$scratch/echo.c" <<'END'
#include "node.h"

static void
handle(struct node *n, const struct message *m)
{
	json_t *value;

	if (!node_unpack(n, m, "{s:o}", "echo", &value))
		return;
	node_random(n, 2); /* if (a < b) c; */
	while (node_count(n) == 0)
		continue;
	if (value != NULL)
		node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", value));
}

static const struct route routes[] = {{"echo", handle}, {NULL, NULL}};
const struct program echo_program = {.name = "echo", .routes = routes};
END
needless='handle: node_random(n, 2): dropped'
list=$scratch/list

mutate() { tests/tools/mutation/mutate.py echo echo --file "$scratch/echo.c" --seeds 1..2 "$@"; }

printf '%s\n' "$needless" 'handle: if (value != NULL): always' '	No reply changes.' >"$list"
check 'wrong and hanging mutants are caught' says 0 '7 of 7 mutants: 2 survived, 4 caught, 1 compiled to' \
	mutate --expect "$list"
check 'a sample has its size' test "$(mutate --list --sample 3 | wc -l)" -eq 3

printf '%s\n' "$needless" '' 'handle: if (value != NULL): never' 'gone: f(): dropped' '	A reason.' >"$list"
check 'a survivor needs a reason' says_text 1 "no reason is listed: $needless" mutate --again "$list" --expect "$list"
check 'only the named mutants run' has_line '2 of 7 mutants'
check 'a caught mutant must leave the list' has_line 'but caught: .*never'
check 'so must one that is gone' has_line 'no longer exists: gone'
check 'the original must pass' says 1 'fails its swarm' tests/tools/mutation/mutate.py unique-ids echo --seeds 1..2
check 'errors in C are reported with their lines' says 0 'shown for 1 of 1 errors, 1 of 1 leaks' mutate --errors-in-c
finish
