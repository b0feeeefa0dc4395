/* Each reminder has a client of its own, which stays open, so that a late reply to it breaks no rule. */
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
	size_t index;          /* of its operation; the history may move while nodes restart */
	struct client *client; /* NULL: it has been closed */
	int64_t sent;          /* on the loop's clock */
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

	for (size_t i = h->count; i-- > 0 && all->origin + h->ops[i].time + all->wait_ns > now;) {
		const struct op *op = &h->ops[i];

		if (op->overdue != NULL && op->overdue->reply == NULL && op->overdue->sent + all->wait_ns > now &&
		    op->overdue->sent >= all->open_from)
			return true;
	}
	return false;
}

static void
look(void *arg)
{
	struct reminders *all = arg;
	struct loop *loop = all->clients->loop;
	const int64_t now = loop_now(loop);
	bool goes_on = has_open_request(all, now);

	for (struct reminder *r = all->items; r < all->items + all->count; r++) {
		r->is_answered = is_answered(r);
		if (r->is_answered || now >= all->until)
			continue;
		repeat(r, now);
		goes_on = true;
	}
	if (goes_on)
		loop_after(loop, LOOK_NS, look, all);
	else
		loop_stop(loop);
}

/* Under --fail-on no-reply a single request without an excuse is enough, so reminders would only add rows. */
static void
add_reminders(struct reminders *all, const struct run *run, const struct test_options *test, int64_t now)
{
	struct arena *arena = &all->history->arena;
	const struct silence_tail *tails = silence_tails(arena, all->history);
	size_t count = 0;

	while ((test->check.choice.fail_on == NULL || run->first_fault_ns != INT64_MAX) && tails[count].count > 0)
		count++;
	all->items = arena_zero(arena, (count + 1) * sizeof(*all->items));
	for (size_t i = 0; i < count; i++)
		if (tails[i].last->refused != NULL)
			all->items[all->count++] = (struct reminder){.all = all,
			    .index = (size_t)(tails[i].last - all->history->ops),
			    .client = client_open(all->clients),
			    .sent = now};
}

/* Returns the time on the history's clock from which no fault excuses anything, or INT64_MAX while one lasts. */
static int64_t
settled_at(const struct history *h, const struct check_options *options)
{
	struct fault_free fault_free = fault_free_begin(options);

	for (size_t i = 0; i < h->count; i++)
		fault_free_note(&fault_free, &h->ops[i]);
	return fault_free.lasting != 0 ? INT64_MAX
	       : fault_free.disturbed  ? fault_free.changed + fault_free.settle_ns
				       : 0;
}

static void
end_faults(struct reminders *all, struct generator *g, const struct check_options *options)
{
	int64_t settled;

	if (silence_tails(&all->history->arena, all->history)->count > 0)
		generator_heal(g, 0);
	settled = settled_at(all->history, options);
	all->open_from = settled != INT64_MAX ? all->origin + settled : INT64_MAX;
}

bool
reminders_begin(struct reminders *all, struct clients *clients, struct generator *g, struct run *run,
    const struct test_options *test)
{
	const struct check_options options = judge_options(test);
	const int64_t now = loop_now(clients->loop);

	*all = (struct reminders){.clients = clients,
	    .history = &run->history,
	    .origin = run->remarks.origin,
	    .wait_ns = silence_wait_ns(&run->history, &options)};
	if (run->first_fault_ns != INT64_MAX)
		end_faults(all, g, &options);
	if (all->open_from == INT64_MAX)
		return false;
	all->until = MAX(now, all->open_from) + all->wait_ns;
	add_reminders(all, run, test, now);
	if (all->count == 0 && !has_open_request(all, now))
		return false;
	loop_after(clients->loop, LOOK_NS, look, all);
	return true;
}

void
reminders_end(struct reminders *all)
{
	for (struct reminder *r = all->items; r != NULL && r < all->items + all->count; r++) {
		client_close(r->client);
		r->client = NULL;
	}
}

enum reminded
reminders_outcome(const struct reminders *all, const struct op *last)
{
	for (size_t i = 0; i < all->count; i++)
		if (op_of(&all->items[i]) == last)
			return all->items[i].is_answered ? REMINDED_AND_ANSWERED : REMINDED_IN_VAIN;
	return REMINDED_NEVER;
}
