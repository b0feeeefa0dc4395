/*
 * Planted: the node tells the time without asking any other, in the way that --mistake names.
 *
 *	trusting   its wall clock, give or take 100 ms: :wrong-time under --nemesis clock
 *	coasting   its wall clock at the start, plus its monotonic clock: the same, once that drifts
 *	cautious   like coasting, but it allows for the drift: :imprecise, since its intervals keep growing
 *	stopped    its wall clock at the start: :wrong-time
 *	zoned      its wall clock plus an hour: :wrong-date in a simulation
 *	vague      its wall clock, give or take a week: :imprecise
 *	refusing   error 11: :imprecise
 *	silent     no answer but the runtime's error 0: :imprecise
 */
#include <string.h>

#include "node.h"

#define HOUR_MS (3600 * 1000)
#define WEEK_MS (7 * 24 * HOUR_MS)

struct lazy {
	const char *mistake;
	int64_t start_wall_ms, start_ms;
};

static void
answer(struct node *n, const struct message *m, json_int_t time, json_int_t error)
{
	node_reply(
	    n, m, json_pack("{s:s, s:I, s:I}", "type", "now_ok", "earliest", time - error, "latest", time + error));
}

static void
handle_now(struct node *n, const struct message *m)
{
	const struct lazy *s = node_state(n);
	int64_t age_ms = node_now_ms(n) - s->start_ms;

	if (strcmp(s->mistake, "trusting") == 0)
		answer(n, m, node_wall_ms(n), 100);
	else if (strcmp(s->mistake, "coasting") == 0)
		answer(n, m, s->start_wall_ms + age_ms, 100);
	else if (strcmp(s->mistake, "cautious") == 0)
		answer(n, m, s->start_wall_ms + age_ms, 100 + age_ms / 19);
	else if (strcmp(s->mistake, "stopped") == 0)
		answer(n, m, s->start_wall_ms, 100);
	else if (strcmp(s->mistake, "zoned") == 0)
		answer(n, m, node_wall_ms(n) + HOUR_MS, 100);
	else if (strcmp(s->mistake, "vague") == 0)
		answer(n, m, node_wall_ms(n), WEEK_MS);
	else if (strcmp(s->mistake, "refusing") == 0)
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "not synchronised yet");
	else if (strcmp(s->mistake, "silent") != 0)
		node_fail(n, "there is no --mistake %s: see --help", s->mistake);
}

static void
start(struct node *n)
{
	struct lazy *s = node_state(n);

	s->start_wall_ms = node_wall_ms(n);
	s->start_ms = node_now_ms(n);
}

static const struct route routes[] = {{"now", handle_now}, {NULL, NULL}};

static const struct option_spec options[] = {
    {.name = "mistake",
	.help = "trusting, coasting, cautious, stopped, zoned, vague, refusing or silent",
	.type = OPTION_TEXT,
	.offset = offsetof(struct lazy, mistake),
	.text = "stopped"},
    {0},
};

const struct program clock_lazy_program = {
    .name = "clock-lazy",
    .summary = "broken: each node tells the time by itself",
    .state_size = sizeof(struct lazy),
    .start = start,
    .routes = routes,
    .options = options,
};
