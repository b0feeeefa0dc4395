/* Draws priorities, delays and stalls. The numbers were tuned on the programs in tests/programs/races/. */
#include "harness/network/normal_body.h"
#include "harness/vtime/tracer/cpu/breakpoints.h"
#include "harness/vtime/tracer/machine.h"

#if TRACER

#define CHANGE_ODDS  6 /* one in so many system calls is a change point */
#define COMPANY_ODDS 3 /* one in so many messages waits for others */
#define BUSY_MS      2 /* after a message; a runtime's own threads sleep for shorter times than this */
#define PRIORITIES   (INT64_C(1) << 62)

#define LOCK_STALL_MS 8 /* Python takes a thread off its interpreter after 5 ms */

static bool
happens(struct races *races, uint64_t odds)
{
	return random_below(&races->random, odds) == 0;
}

/* Finding locks is slow, and one node is enough to show a race. */
void
races_begin(struct machine *m)
{
	const struct simulated_node *node = &m->guest->node;
	struct races *races = &m->races;
	struct random of_run;

	races->points = node->options->races;
	races->earlier_lines = m->guest->server.out.lines;
	races->input_due = races->busy_until = INT64_MIN;
	random_seed(
	    &races->random, node->seed, "races", (uint64_t)m->guest->server.incarnation << 32 | (uint32_t)node->index);
	random_seed(&of_run, node->seed, "races at locks", 0);
	if (races->points == RACES_LOCKS &&
	    (!breakpoints_work() || random_below(&of_run, (uint64_t)node->count) != (uint64_t)node->index))
		races->points = RACES_CALLS;
}

static bool
are_on(const struct machine *m)
{
	return m->races.points != RACES_NONE && m->races.begun;
}

/* ---- delays -------------------------------------------------------------- */

/* Returns when a delay that begins now ends. The next one waits as long again, so that no work piles up. */
static int64_t
delay(struct machine *m, int ms)
{
	m->races.delays_from = m->now + 2 * ms * MS_NS;
	return m->now + ms * MS_NS;
}

/* Go takes a goroutine off its processor after 10 to 20 ms. */
static int
draw_delay_ms(struct races *races)
{
	return (int)ONE_OF(&races->random, 1, 10, 40, 40, RACES_DELAY_MS, RACES_DELAY_MS);
}

/* Tries the sites in turn. If the threads do not get as far as this pass, the next try of the site is at its first. */
static void
choose_site(struct races *races)
{
	races->site = &races->sites.items[races->tries++ % races->sites.count];
	races->pass = races->site->next_pass;
	races->passes = races->site->next_pass = 0;
}

/*
 * Races begin with the first message after the node has printed one, which answers init. Maelstrom's own libraries let
 * a peer's message overtake init, and that race would hide all others. A stall at a lock is of little use without
 * company.
 */
void
races_message(struct machine *m, const struct buffer *message)
{
	struct races *races = &m->races;

	races->begun |= races->points != RACES_NONE && m->guest->server.out.lines > races->earlier_lines;
	if (!are_on(m))
		return;
	if (races->points == RACES_LOCKS)
		lock_sites_grant(
		    &races->sites, normal_body_of((struct body_text){message->bytes, message->length}).type);
	races->site = NULL;
	if (m->streams.input.length > 0 &&
	    races->input_due > m->now) { /* company has come, and a stall may follow at once */
		races->input_due = races->delays_from = m->now;
		if (races->sites.count > 0)
			choose_site(races);
	} else if (m->now >= races->delays_from && races->sites.count > 0) {
		races->input_due = delay(m, RACES_DELAY_MS);
	} else if (m->now >= races->delays_from && happens(races, COMPANY_ODDS)) {
		races->input_due = delay(m, draw_delay_ms(races));
	}
}

void
races_fed(struct machine *m)
{
	struct races *races = &m->races;

	if (!are_on(m))
		return;
	races->busy_until = m->now + BUSY_MS * MS_NS;
	races->stall_odds = (uint64_t)ONE_OF(&races->random, 2, 6, 20, 60);
}

static bool
is_busy(const struct machine *m)
{
	return are_on(m) && m->thread_count > 1 && m->now <= m->races.busy_until;
}

static bool
may_stall(const struct machine *m)
{
	return is_busy(m) && m->now >= m->races.delays_from;
}

static void
stall(struct thread *t, const char *where, int ms)
{
	struct machine *m = t->machine;
	const struct server *server = &m->guest->server;

	t->racer.stalled_until = delay(m, ms);
	loop_trace(
	    server->loop, "stall   %s  thread %d at %s, for %d ms", server->id, t->id - t->tracee->id, where, ms);
}

void
races_give_up(struct machine *m)
{
	struct thread *t;

	m->races.points = RACES_NONE;
	TAILQ_FOREACH (t, &m->threads, link)
		t->racer.stalled_until = INT64_MIN;
}

/* ---- priorities ---------------------------------------------------------- */

static int64_t
priority_of(struct thread *t)
{
	if (t->racer.priority == 0)
		t->racer.priority = 1 + (int64_t)random_below(&t->machine->races.random, PRIORITIES);
	return t->racer.priority;
}

bool
races_prefers(struct thread *t, struct thread *other)
{
	int64_t priority;

	if (!are_on(t->machine))
		return false;
	priority = priority_of(t);
	return priority > priority_of(other);
}

void
races_demote(struct thread *t)
{
	if (are_on(t->machine))
		t->racer.priority = --t->machine->races.last_priority;
}

/* The node that is tried at locks keeps its time for those. */
bool
races_preempt(struct thread *t)
{
	struct machine *m = t->machine;
	struct races *races = &m->races;

	if (!is_busy(m))
		return false;
	if (races->sites.count == 0 && may_stall(m) && happens(races, races->stall_odds))
		stall(t, "a system call", draw_delay_ms(races));
	else if (!happens(races, CHANGE_ODDS))
		return false;
	races_demote(t);
	return true;
}

/* ---- locks --------------------------------------------------------------- */

void
races_step(struct thread *t)
{
	struct races *races = &t->machine->races;

	lock_sites_end_stretch(&races->sites, &t->racer.stretch);
	if (is_busy(t->machine))
		lock_sites_draw_stretch(&races->sites, &t->racer.stretch, &races->random);
}

int
races_resume(struct thread *t)
{
	const struct machine *m = t->machine;
	const struct stretch *stretch = &t->racer.stretch;
	uint64_t wanted = 0;

	if (stretch->on)
		wanted = stretch->return_to;
	else if (m->races.site != NULL && may_stall(m))
		wanted = m->races.site->address;
	if (wanted != t->racer.breakpoint)
		breakpoints_set(t, t->racer.breakpoint = wanted);
	return stretch->on && stretch->return_to == 0 ? PTRACE_SINGLESTEP : PTRACE_CONT;
}

enum trap
races_trapped(struct thread *t)
{
	struct races *races = &t->machine->races;
	struct stretch *stretch = &t->racer.stretch;
	enum trap_cause cause = breakpoints_cause(t);

	if (cause == CAUSE_PROGRAM)
		return TRAP_OF_PROGRAM;
	if (cause == CAUSE_STEP && (!stretch->on || stretch->return_to != 0)) {
		breakpoints_end_steps(t);
	} else if (stretch->on) {
		lock_sites_step(&races->sites, stretch, t);
	} else if (races->site != NULL && races->passes++ == races->pass) {
		races->site->next_pass = races->pass + 1;
		stall(t, "a lock", LOCK_STALL_MS);
		races_demote(t);
		return TRAP_STALLED;
	}
	return TRAP_GO_ON;
}
#endif
