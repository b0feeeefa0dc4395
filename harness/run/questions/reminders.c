/* Each reminder has a client of its own. Its answer is noticed at the next look. */
#include "reminders.h"

#include <sys/param.h>

#include "harness/explain/silence.h"
#include "harness/explain/unanswered.h"
#include "harness/run/generator/generator_internal.h"
#include "harness/run/judge/judge.h"

#define REPEAT_NS S_NS
#define LOOK_NS   (100 * MS_NS)

struct reminder {
	struct reminders *all;
	size_t index; /* of its operation; the history may move while nodes restart */
	struct client *client;
	int64_t sent;
	bool is_waiting, is_answered;
};

static const struct op *
op_of(const struct reminder *r)
{
	return &r->all->history->ops[r->index];
}

static void
on_answer(void *arg, enum answer answer, const struct value *body)
{
	struct reminder *r = arg;

	r->is_waiting = false;
	r->is_answered |= answer != ANSWER_TIMEOUT && unanswered_way_of_body(body) == UNANSWERED_NOT;
}

/* The reply to the operation itself counts, too. */
static bool
is_answered(const struct reminder *r)
{
	for (const struct overdue *o = client_overdue(r->client); o != NULL; o = o->earlier)
		if (o->reply != NULL && unanswered_way_of_body(o->reply) == UNANSWERED_NOT)
			return true;
	return r->is_answered || unanswered_way_of(op_of(r)) == UNANSWERED_NOT;
}

static void
repeat(struct reminder *r, int64_t now)
{
	if (r->is_waiting || now < r->sent + REPEAT_NS)
		return;
	r->is_waiting = true;
	r->sent = now;
	client_request(
	    r->client, op_of(r)->node, &r->all->history->arena, op_of(r)->refused, REPEAT_NS / MS_NS, on_answer, r);
}

/* Returns whether a client has given up a request whose reply may still come. */
static bool
has_open_request(const struct reminders *all, int64_t now)
{
	const struct history *h = all->history;

	for (size_t i = h->count; i-- > 0 && h->ops[i].time + all->wait_ns > now;) {
		const struct overdue *o = h->ops[i].overdue;
		const int64_t sent = o != NULL ? o->sent - all->generator->progress.started : 0;

		if (o != NULL && o->reply == NULL && sent + all->wait_ns > now && sent >= all->open_from)
			return true;
	}
	return false;
}

static int64_t
ask(void *arg)
{
	struct reminders *all = arg;
	const int64_t now = generator_elapsed(all->generator);
	bool goes_on = has_open_request(all, now);

	for (struct reminder *r = all->items; r < all->items + all->count; r++) {
		r->is_answered = is_answered(r);
		if (r->is_answered || now >= all->until)
			continue;
		repeat(r, now);
		goes_on = true;
	}
	return goes_on ? now + LOOK_NS : NEVER;
}

/* Under --fail-on no-reply a single request without an excuse is enough, so reminders would only add rows. */
static void
add_reminders(struct reminders *all, int64_t now)
{
	struct arena *arena = &all->history->arena;
	const struct silence_tail *tails = silence_tails(arena, all->history);
	const bool reminds =
	    all->generator->options->check.choice.fail_on == NULL || history_excuses(all->history, EXCUSE_ERROR);
	size_t count = 0;

	while (reminds && tails[count].count > 0)
		count++;
	all->items = arena_zero(arena, (count + 1) * sizeof(*all->items));
	for (size_t i = 0; i < count; i++)
		if (tails[i].last->refused != NULL)
			all->items[all->count++] = (struct reminder){.all = all,
			    .index = (size_t)(tails[i].last - all->history->ops),
			    .client = asking_open_client(all->generator),
			    .sent = now};
}

bool
reminders_begin(struct reminders *all, struct generator *g)
{
	static const struct question_source source = {.ask = ask};
	const struct check_options options = judge_options(g->options);
	const int64_t now = generator_elapsed(g);
	struct fault_free past;

	*all =
	    (struct reminders){.generator = g, .history = g->history, .wait_ns = silence_wait_ns(g->history, &options)};
	if (silence_tails(&g->history->arena, g->history)->count > 0)
		generator_heal(g, 0);
	if ((past = fault_free_after(g->history, &options)).lasting != 0)
		return false;
	all->open_from = past.disturbed ? past.changed + past.settle_ns : 0;
	all->until = MAX(now, all->open_from) + all->wait_ns;
	add_reminders(all, now);
	if (all->count == 0 && !has_open_request(all, now))
		return false;
	generator_heal(g, 0); /* a fault that has touched nothing so far */
	asking_begin(g, &source, all, 0);
	asking_wake_at(g, now + LOOK_NS);
	return true;
}

enum reminded
reminders_outcome(const struct reminders *all, const struct op *last)
{
	for (size_t i = 0; i < all->count; i++)
		if (op_of(&all->items[i]) == last)
			return all->items[i].is_answered ? REMINDED_AND_ANSWERED : REMINDED_IN_VAIN;
	return REMINDED_NEVER;
}
