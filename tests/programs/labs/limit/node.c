/* The reference of the lab limit. Each key has a token bucket at its home, and takes get there along a hypercube. */
#include "../planted.h"

enum { BUG_ISLANDS = 2, BUG_STARTS_FULL = 3, BUG_NO_BRIM = 4, BUG_STRAIGHT = 6 };

struct gate {
	int64_t bug;
	int64_t started;
	json_t *buckets; /* [thousandths of tokens, when], by key */
};

static bool
take(struct node *n, const json_t *request)
{
	struct gate *g = node_state(n);
	json_t *bucket = json_object_get(g->buckets, key_of(request).text);
	json_int_t now = node_now_ms(n) - g->started, brim = 1000 * member(request, "burst");
	json_int_t level = item(bucket, 0) + (now - item(bucket, 1)) * member(request, "rate");

	if ((level > brim && !bug(n, BUG_NO_BRIM)) || (bucket == NULL && bug(n, BUG_STARTS_FULL)))
		level = brim;
	level -= 1000 * member(request, "tokens");
	if (level >= 0)
		json_object_set_new(g->buckets, key_of(request).text, json_pack("[I, I]", level, now));
	return level >= 0;
}

/* Changes one bit. Bits are cleared before any are set, so the next node exists in a cluster of any size. */
static int
towards(int me, int home)
{
	int wrong = (me & ~home) != 0 ? me & ~home : me ^ home;

	return me ^ (wrong & -wrong);
}

static void
handle_take(struct node *n, const struct message *m)
{
	int home = (int)((uint64_t)member(m->body, "key") % (uint64_t)node_count(n));

	if (home == node_index(n) || bug(n, BUG_ISLANDS))
		node_reply(n, m,
		    take(n, m->body) ? json_pack("{s:s}", "type", "take_ok")
				     : error_body(ERROR_TEMPORARILY_UNAVAILABLE));
	else
		pass_on(n, m, bug(n, BUG_STRAIGHT) ? home : towards(node_index(n), home));
}

static void
start(struct node *n)
{
	struct gate *g = node_state(n);

	g->started = node_now_ms(n);
	g->buckets = json_object();
}

static void
stop(struct node *n)
{
	json_decref(((struct gate *)node_state(n))->buckets);
}

static const struct route routes[] = {{"take", handle_take}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct gate), .start = start, .stop = stop};
