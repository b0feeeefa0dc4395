/* The reference of the lab unique-ids: a durable Lamport clock, with the node's number as its last digit. */
#include "../planted.h"

enum { BUG_NO_NAME = 2, BUG_NO_DISK = 3, BUG_SILENT = 5, BUG_WALL_CLOCK = 6 };

struct tickets {
	int64_t bug;
	json_int_t time;
};

static void
handle_generate(struct node *n, const struct message *m)
{
	struct tickets *t = node_state(n);

	t->time = MAX(t->time + 1, bug(n, BUG_WALL_CLOCK) ? node_wall_ms(n) : 0);
	if (!bug(n, BUG_NO_DISK))
		node_rewrite(n, json_pack("[I]", t->time));
	if (!bug(n, BUG_SILENT))
		tell_all(n, json_pack("{s:s, s:I}", "type", "time", "time", t->time));
	node_reply(n, m,
	    json_pack("{s:s, s:I}", "type", "generate_ok", "id",
		t->time * node_count(n) + (bug(n, BUG_NO_NAME) ? 0 : node_index(n))));
}

static void
handle_time(struct node *n, const struct message *m)
{
	struct tickets *t = node_state(n);

	t->time = MAX(t->time, member(m->body, "time"));
}

static void
start(struct node *n)
{
	((struct tickets *)node_state(n))->time = json_integer_value(node_next_record(n));
}

static const struct route routes[] = {{"generate", handle_generate}, {"time", handle_time}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct tickets), .start = start};
