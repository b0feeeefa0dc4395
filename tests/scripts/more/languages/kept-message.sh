#!/bin/sh
#
# A C node that uses a message after its handler has returned is told about node_defer().

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='a kept message: '
eddy=$build/bin/eddy

cat >"$scratch/keeper.c" <<'END'
#include <string.h>

#include "node.h"

#define MISTAKE(name) if (strcmp(*(const char **)node_state(n), name) == 0)

static const struct message *kept;

static void
later(struct node *n, void *arg)
{
	json_t *value;

	MISTAKE("reply") node_reply_type(n, kept, "echo_ok");
	MISTAKE("unpack") node_unpack(n, kept, "{s:o}", "echo", &value);
	MISTAKE("defer") node_defer(n, kept);
	MISTAKE("pack") json_decref(json_pack("[O]", json_object_get(kept->body, "echo")));
}

static void
handle_echo(struct node *n, const struct message *m)
{
	MISTAKE("timer") node_after(n, 1, later, (void *)m, NULL);
	MISTAKE("rpc") node_rpc(n, "lin-tso", json_pack("{s:s}", "type", "ts"), 1, NULL, (void *)m, NULL);
	kept = m;
	node_after(n, 1, later, NULL, NULL);
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};
static const struct option_spec options[] = {{.name = "mistake", .help = "", .type = OPTION_TEXT}, {0}};

const struct program keeper_program = {
    .name = "keeper", .state_size = sizeof(char *), .routes = routes, .options = options};
END

check 'it builds as in a lab' \
	env CFLAGS='-include workloads/lab-kit/c/helper.h' "$eddy" build -o "$scratch/keeper" "$scratch/keeper.c"
for mistake in timer rpc reply unpack defer pack; do
	check "$mistake" says 255 '(with|see) node_defer' "$eddy" sim echo "$scratch/keeper" --cooperative \
		--node-count 1 --time-limit 1 --minimise-budget 0 -- --mistake $mistake
done
finish
