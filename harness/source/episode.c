/* Gathers the steps that belong to one row, and chooses the line that the screen points at. */
#include "episode.h"

#include <sys/param.h>

#include <stdlib.h>

#include "array.h"
#include "harness/explain/explanation.h"

static void
add_step(struct episode *e, const struct execution *x, size_t number)
{
	const struct code_turn *turn = &x->steps[number].turn;

	if (e->count == 0)
		e->gaps = turn->gaps;
	e->is_partial |= !turn->is_watched || turn->gaps != e->gaps;
	for (size_t i = x->steps[number].first; i < x->steps[number].end; i++) {
		ARRAY_GROW(e->visits, e->count, e->capacity);
		e->visits[e->count++] = i;
	}
}

/* Returns the request for which a strand was started: the only one that it has answered. NULL: there is none. */
static const struct trace_message *
request_of(const struct episodes *all, const struct strand *strand)
{
	const struct trace_message *request =
	    strand->replies == 1 ? transcript_entry(all->transcript, strand->reply)->request : NULL;

	return request != NULL && request->ended_ns <= all->execution->steps[strand->first_step].turn.time_ns &&
		       !strand->is_lasting
		   ? request
		   : NULL;
}

static const char *
row_words(const struct episodes *all, const struct trace_message *m)
{
	const struct transcript_entry *entry = transcript_entry(all->transcript, m);

	if (entry->row == 0)
		return m->type;
	return arena_printf(
	    &all->execution->arena, "%srow %zu", entry->request != NULL ? "the reply in " : "", entry->row);
}

/* ---- anchors ---------------------------------------------------------------------- */

/* Returns the last line of the last function that has run more than plumbing, or else the very last one, or NULL. */
static const struct code_line *
last_line(const struct execution *x, const struct code_step *step)
{
	const struct code_line *last = NULL, *own = NULL;

	for (const struct code_visit *v = x->visits + step->first; v < x->visits + step->end; v++) {
		if (v->values != NULL || execution_is_bare(v->line))
			continue;
		last = v->line;
		if (!execution_is_plumbing(last) ||
		    (own != NULL && last->function == own->function && last->number > own->number))
			own = last;
	}
	return own != NULL ? own : last;
}

static void
anchor_at_wait(struct episode *e, struct execution *x, const struct strand *strand, const struct code_line *line)
{
	e->anchor = line;
	e->stack = &strand->wait;
	e->label = arena_printf(&x->arena, "waits here at %s", words_time(&x->arena, x->waits_ns));
	e->is_stuck = true;
}

/* A line that was noted as often as allowed may hide later ones. `is_last`: the strand has done nothing else since. */
static void
anchor_at_end(struct episode *e, struct execution *x, size_t number, bool is_last)
{
	const struct code_step *step = &x->steps[number];
	const struct code_line *last = last_line(x, step), *wait = execution_wait(step->strand);
	const struct code_crash *crash = &x->nodes[step->strand->node].crash;
	size_t times = 0;

	if (crash->step == number && crash->stack.count > 0) {
		e->anchor = crash->stack.frames[0];
		e->stack = &crash->stack;
		e->label = crash->is_exit ? "exits here" : "crashes here";
		e->is_stuck = e->has_crashed = true;
		e->step = number;
	} else if (wait != NULL && (is_last || wait == last)) {
		anchor_at_wait(e, x, step->strand, wait);
		e->step = number;
	} else if (last != NULL &&
		   (e->anchor == NULL || execution_is_plumbing(e->anchor) || !execution_is_plumbing(last))) {
		for (size_t i = step->first; i < step->end; i++)
			times += x->visits[i].line == last && x->visits[i].values == NULL;
		e->anchor = last;
		e->stack = NULL;
		e->is_stuck = crash->step == number;
		e->label = times >= EXECUTION_REPEATS ? "runs again and again" : "gets as far as here";
		if (crash->step == number)
			e->label = "is your last line before the crash";
		e->step = number;
	}
}

/* ---- episodes --------------------------------------------------------------------- */

/* Returns whether a peer's message of the same type has begun the step. That is how messages multiply. */
static bool
follows_its_like(const struct execution *x, const struct code_step *step, const struct trace_message *m)
{
	return step->turn.after != NULL && trace_is_inside(x->trace, step->turn.after) &&
	       strcmp(step->turn.after->type, m->type) == 0;
}

const char *
episode_sending_label(const struct episodes *all, const struct trace_message *m)
{
	return arena_printf(&all->execution->arena,
	    all->senders[m - all->execution->trace->messages].is_before ? "then it sends %s" : "sends %s",
	    row_words(all, m));
}

struct episode
episode_of_sending(const struct episodes *all, const struct trace_message *m)
{
	struct execution *x = all->execution;
	const struct sender *sender = m != NULL ? &all->senders[m - x->trace->messages] : NULL;
	const struct code_step *own;
	size_t until = 0; /* up to this turn, a strand has worked on the message that it was started for */
	struct episode e = {0};

	if (sender == NULL || sender->line == NULL)
		return e;
	own = &x->steps[sender->step];
	e = (struct episode){
	    .node = m->src, .anchor = sender->line, .stack = &execution_sending(x, m)->stack, .step = sender->step};
	e.label = episode_sending_label(all, m);
	e.occasion = arena_printf(&x->arena, "for row %zu", transcript_entry(all->transcript, m)->row);
	if (follows_its_like(x, own, m) ||
	    (!own->strand->is_lasting && follows_its_like(x, &x->steps[own->strand->first_step], m))) {
		e.occasion = arena_printf(&x->arena, "%s, after another %s arrived", e.occasion, m->type);
		until = follows_its_like(x, own, m) ? 0 : own->turn.number;
	}
	if (request_of(all, own->strand) != NULL)
		until = x->steps[execution_sending(x, own->strand->reply)->step].turn.number;
	for (size_t i = 1; i <= x->step_count; i++)
		if (x->steps[i].strand == own->strand && (x->steps[i].turn.number == own->turn.number ||
							     MAX(x->steps[i].turn.number, own->turn.number) <= until))
			add_step(&e, x, i);
	return e;
}

/*
 * Returns whether a step has got the reply to a request that one of the `taken` steps has sent. An unknown sender has
 * the step 0, which does not exist.
 */
static bool
is_callback(const struct episodes *all, const struct code_step *step, const bool *taken)
{
	const struct trace_message *request =
	    step->turn.after != NULL ? transcript_entry(all->transcript, step->turn.after)->request : NULL;

	return request != NULL && taken[all->senders[request - all->execution->trace->messages].step];
}

/* Returns whether the step of the anchor was at work for another client. */
static bool
answers_another(const struct episodes *all, const struct episode *e)
{
	const struct trace *trace = all->execution->trace;

	for (size_t i = 0; i < trace->message_count; i++)
		if (all->senders[i].step == e->step && trace_is_client(trace, trace->messages[i].dest))
			return true;
	return false;
}

/* No handler has run for a request that is still open. So what counts is where its node waits, even for input. */
static void
anchor_at_any_wait(struct episode *e, struct execution *x)
{
	const struct strand *oldest = NULL;

	for (const struct strand *strand = x->strands; strand != NULL; strand = strand->next)
		if (strand->node == e->node && strand->wait.count > 0)
			oldest = strand;
	if (e->step != 0 && x->steps[e->step].strand->wait.count > 0)
		oldest = x->steps[e->step].strand;
	if (oldest != NULL)
		anchor_at_wait(e, x, oldest, oldest->wait.frames[0]);
}

/* The node cannot have read the request, so the episode is that of the last message which it has read. */
static void
anchor_at_ended_reader(struct episode *e, const struct episodes *all, size_t number)
{
	struct execution *x = all->execution;
	const struct trace_message *last = x->steps[number].turn.after;

	add_step(e, x, number);
	anchor_at_end(e, x, number, false);
	if (last != NULL)
		e->occasion = arena_printf(&x->arena, "after %s arrived", row_words(all, last));
	e->label = arena_printf(&x->arena, "is the last line of the %s that read stdin", x->strand_word);
	e->is_stuck = true;
}

/* A strand that has been there from the start may just be idle. The first one to wait for a lock matters more. */
static void
anchor_at_lock(struct episode *e, struct execution *x)
{
	const struct strand *anchored = e->step != 0 ? x->steps[e->step].strand : NULL, *first = NULL;

	if (anchored == NULL || !anchored->is_lasting || execution_waits_for_lock(anchored))
		return;
	for (const struct strand *s = x->strands; s != NULL; s = s->next)
		if (s->node == e->node && execution_waits_for_lock(s) &&
		    (first == NULL || s->last_step < first->last_step))
			first = s;
	if (first == NULL)
		return;
	if (e->count == 0 || e->visits[e->count - 1] < x->steps[first->last_step].first)
		add_step(e, x, first->last_step);
	anchor_at_wait(e, x, first, execution_wait(first));
	e->step = first->last_step;
}

/* A strand that begins after the arrival is the message's own, unless it answers another one. */
static struct episode
gather_arrival(const struct episodes *all, const struct trace_message *m, bool is_open)
{
	struct execution *x = all->execution;
	const struct episode reply =
	    episode_of_sending(all, is_open ? NULL : transcript_entry(all->transcript, m)->reply);
	struct episode e = {
	    .node = m->dest, .occasion = arena_printf(&x->arena, "after %s arrived", row_words(all, m))};
	bool *taken = memory_zero(x->step_count + 1);
	bool has_own = false, has_reply = false;

	for (size_t i = 1; i <= x->step_count; i++) {
		const struct strand *strand = x->steps[i].strand;
		const bool is_own = request_of(all, strand) == m || (x->steps[strand->first_step].turn.after == m &&
									!strand->is_lasting && strand->replies == 0);
		const bool is_others = request_of(all, strand) != NULL && request_of(all, strand) != m;
		const bool follows = x->steps[i].turn.after == m ||
				     ((is_open || i <= reply.step) && is_callback(all, &x->steps[i], taken));

		if (!is_own && (!follows || is_others))
			continue;
		taken[i] = true;
		add_step(&e, x, i);
		if (is_own || !has_own)
			anchor_at_end(&e, x, i, is_own);
		has_own |= is_own;
		has_reply |= i == reply.step;
	}
	free(taken);
	if (has_reply) {
		e.anchor = reply.anchor;
		e.label = reply.label;
		e.stack = reply.stack;
		e.step = reply.step;
		e.is_stuck = false;
	} else if (m == x->awaited && execution_ended_reader(x) != 0) {
		anchor_at_ended_reader(&e, all, execution_ended_reader(x));
	} else if (m == x->awaited && !e.is_stuck &&
		   (e.anchor == NULL || e.anchor->is_routine || answers_another(all, &e))) {
		anchor_at_any_wait(&e, x);
	}
	if (m == x->awaited && !has_reply)
		anchor_at_lock(&e, x);
	return e;
}

struct episode
episode_of_arrival(const struct episodes *all, const struct trace_message *m)
{
	return gather_arrival(all, m, false);
}

/* Returns the first step of the strand that has read a message, if it has never gone on to another one. Otherwise 0. */
static size_t
last_reading(const struct execution *x, const struct trace_message *m)
{
	size_t first = 1;

	while (first <= x->step_count && x->steps[first].turn.after != m)
		first++;
	for (size_t i = first; i <= x->step_count; i++)
		if (x->steps[i].strand == x->steps[first].strand && x->steps[i].turn.after != NULL &&
		    x->steps[i].turn.after != m)
			return 0;
	return first <= x->step_count ? first : 0;
}

/* If the strand that reads the input is stuck in the handler, the strands that it has started matter less. */
struct episode
episode_of_open_arrival(const struct episodes *all, const struct trace_message *m)
{
	struct execution *x = all->execution;
	struct episode e = gather_arrival(all, m, true);
	const size_t step = last_reading(x, m);

	if (step != 0 && execution_wait(x->steps[step].strand) != NULL) {
		anchor_at_wait(&e, x, x->steps[step].strand, execution_wait(x->steps[step].strand));
		e.step = step;
	}
	return e;
}

static struct episode
episode_of_step(struct execution *x, size_t number)
{
	const int64_t time_ns = x->steps[number].turn.time_ns;
	struct episode e = {.node = x->steps[number].strand->node};

	e.occasion = time_ns < 0 ? "in the set-up" : arena_printf(&x->arena, "at %s", words_time(&x->arena, time_ns));
	add_step(&e, x, number);
	anchor_at_end(&e, x, number, false);
	return e;
}

struct episode
episode_of_longer_wait(struct execution *x, const struct episode *waiting)
{
	const struct strand *own = waiting->step != 0 ? x->steps[waiting->step].strand : NULL, *longest = own;
	struct episode e = {};

	if (own == NULL || waiting->stack != &own->wait)
		return e;
	for (const struct strand *s = x->strands; s != NULL; s = s->next)
		if (s->node == own->node && execution_wait(s) != NULL && s->last_step != 0 &&
		    s->last_step < longest->last_step && !x->steps[s->last_step].turn.is_start)
			longest = s;
	if (longest == own || execution_wait(longest) == waiting->anchor)
		return e;
	e = episode_of_step(x, longest->last_step);
	anchor_at_wait(&e, x, longest, execution_wait(longest));
	return e;
}

/* Returns whether a statement at the margin, such as `seen = set()`, sets a variable that another line names. */
static bool
defines_for(struct arena *arena, const struct code_line *statement, const struct code_line *user)
{
	const char *text = execution_text(statement), *rest = text + code_name_length(text);

	return statement->function->first == 0 && statement->function->file == user->function->file && rest > text &&
	       *code_unindented(rest) != '\0' && strchr("=:", *code_unindented(rest)) != NULL &&
	       code_find_name(execution_text(user), arena_copy(arena, text, (size_t)(rest - text))) != NULL;
}

struct episode
episode_of_definitions(struct execution *x, const struct episode *user)
{
	struct episode e = {.node = user->node, .occasion = "at its start"};

	for (size_t number = 1; number <= x->step_count; number++) {
		const struct code_step *step = &x->steps[number];

		if (step->strand->node != e.node || !step->turn.is_start || step->turn.time_ns > 0)
			continue;
		for (size_t i = step->first; i < step->end; i++) {
			if (x->visits[i].values != NULL || !defines_for(&x->arena, x->visits[i].line, user->anchor))
				continue;
			ARRAY_GROW(e.visits, e.count, e.capacity);
			e.visits[e.count++] = i;
			e.anchor = x->visits[i].line;
		}
	}
	return e;
}

struct episode
episode_of_timer(const struct episodes *all, const struct trace_message *m)
{
	struct execution *x = all->execution;

	for (size_t i = 1; i <= x->step_count; i++) {
		const struct code_step *step = &x->steps[i];

		if (step->strand->node == m->dest && step->turn.time_ns > m->ended_ns && step->turn.after == NULL &&
		    last_line(x, step) != NULL && !execution_is_plumbing(last_line(x, step)))
			return episode_of_step(x, i);
	}
	return (struct episode){0};
}

/* A helper that sends has only written what its caller gave it. */
static struct episode
episode_of_print(struct execution *x, const struct code_sending *print)
{
	struct episode e = episode_of_step(x, print->step);

	e.anchor = print->stack.frames[0];
	e.stack = &print->stack;
	e.label = print->text[0] != '\0' ? "writes that to stdout" : "writes an empty line to stdout";
	for (size_t i = print->stack.count; i-- > 0 && print->content != 0;)
		if (!execution_is_plumbing(print->stack.frames[i]))
			e.anchor = print->stack.frames[i];
	return e;
}

/* An empty line cannot be quoted, so only its time tells. */
static bool
is_quoted(const struct execution *x, const struct code_sending *print, int64_t time_ns, const char *printed)
{
	if (print->text[0] == '\0')
		return llabs(x->steps[print->step].turn.time_ns - time_ns) < EXPLANATION_SOON_NS;
	return strncmp(printed, print->text, sizeof(print->text) - 1) == 0;
}

struct episode
episode_of_moment(const struct episodes *all, int node, int64_t time_ns, const char *printed)
{
	struct execution *x = all->execution;
	size_t i = x->step_count;
	struct episode e;

	for (const struct code_sending *s = x->nodes[node].unsent; printed != NULL && s != NULL; s = s->next)
		if (s->stack.count > 0 && is_quoted(x, s, time_ns, printed))
			return episode_of_print(x, s);
	while (i > 0 && (x->steps[i].strand->node != node || x->steps[i].turn.time_ns > time_ns))
		i--;
	if (i == 0)
		return (struct episode){};
	e = episode_of_step(x, i);
	if (printed != NULL && !e.has_crashed)
		e.has_crashed = episode_point_at_error(x, &e, printed);
	return e;
}

/* Returns 2 if a text has all of a claim, 1 if it has its key, and otherwise 0. */
static int
likeness(struct arena *arena, const char *text, const char *claim)
{
	const char *equals = strstr(claim, " = ");

	if (strstr(text, claim) != NULL)
		return 2;
	return equals != NULL &&
	       strstr(text, arena_copy(arena, claim, (size_t)(equals - claim) + strlen(" ="))) != NULL;
}

/* A linked node's claim is known only by its format. If no text fits, the label does not say which claim it is. */
struct episode
episode_of_claim(const struct episodes *all, int node, int64_t time_ns, const char *claim)
{
	struct execution *x = all->execution;
	const struct code_claim *best = NULL;
	int most = 0;
	struct episode e;

	for (const struct code_claim *c = x->nodes[node].claim; c != NULL; c = c->earlier) {
		if (x->steps[c->step].turn.time_ns == time_ns && c->stack.count > 0 &&
		    likeness(&x->arena, c->text, claim) >= most) {
			best = c;
			most = likeness(&x->arena, c->text, claim);
		}
	}
	if (best == NULL)
		return episode_of_moment(all, node, time_ns, NULL);
	e = episode_of_step(x, best->step);
	e.anchor = best->stack.frames[0];
	e.stack = &best->stack;
	e.label = most == 2 ? "makes this claim" : "makes a claim";
	e.is_stuck = false;
	return e;
}

/* ---- reports of errors and data races ------------------------------------------------- */

/* Returns whether a line of a report names a line of code, as in "main.go:16 +0x50" or `"node.py", line 16`. */
static bool
names_line(const char *text, const struct code_line *line)
{
	const char *name = line->function->file->name;

	for (const char *at = text; (at = strstr(at, name)) != NULL; at++) {
		const char *rest = at + strlen(name), *joint = *rest == ':' ? ":" : "\", line ";

		if ((at == text || strchr("/ (\"\n", at[-1]) != NULL) && strncmp(rest, joint, strlen(joint)) == 0 &&
		    strtol(rest + strlen(joint), NULL, 10) == line->number)
			return true;
	}
	return false;
}

bool
episode_point_at_error(const struct execution *x, struct episode *e, const char *report)
{
	for (size_t i = e->count; i-- > 0;) {
		if (!names_line(report, x->visits[e->visits[i]].line))
			continue;
		e->anchor = x->visits[e->visits[i]].line;
		e->label = "is the line of the error below";
		e->stack = NULL;
		e->is_stuck = false;
		return true;
	}
	return false;
}

/* Returns the node's last step up to a time that has run the line which this text names. */
static struct episode
episode_of_frame(struct execution *x, int node, int64_t time_ns, const char *text)
{
	for (size_t i = x->step_count; i > 0; i--) {
		const struct code_step *step = &x->steps[i];

		for (size_t k = step->first;
		     k < step->end && step->strand->node == node && step->turn.time_ns <= time_ns; k++) {
			struct episode e;

			if (!names_line(text, x->visits[k].line))
				continue;
			e = episode_of_step(x, i);
			e.anchor = x->visits[k].line;
			e.stack = NULL;
			e.is_stuck = false;
			e.step = i;
			return e;
		}
	}
	return (struct episode){0};
}

/* Each access begins with a line like "Read at 0x0665c40 by goroutine 7:", and its frames follow. */
struct episode
episode_of_race(const struct episodes *all, int node, int64_t time_ns, const char *report, int access)
{
	char *rest = arena_printf(&all->execution->arena, "%s", report);
	struct episode e = {0};
	int accesses = 0;

	for (const char *line; e.anchor == NULL && (line = strsep(&rest, "\n")) != NULL;) {
		if (strstr(line, " at 0x") != NULL && strstr(line, " by ") != NULL)
			accesses++;
		else if (accesses == access)
			e = episode_of_frame(all->execution, node, time_ns, line);
	}
	e.label = access == 1 ? "races here" : "is the other access of the race";
	return e;
}

/* ---- where a debugger stops --------------------------------------------------------- */

/* A function's arguments cannot be read at its head yet. */
static bool
can_stop(const struct code_visit *visit)
{
	return visit->values == NULL && !execution_is_bare(visit->line);
}

/* Returns the first function that runs more than routine, or more than a dispatch if it is the main loop. */
static const struct code_function *
find_handler(const struct execution *x, const struct episode *e)
{
	const struct code_function *outermost = x->visits[e->visits[0]].line->function;

	for (size_t i = 0, lines = 0; i < e->count; i++) {
		const struct code_visit *v = &x->visits[e->visits[i]];

		if (can_stop(v) && !v->line->is_routine &&
		    (v->line->function != outermost || !outermost->is_routine || ++lines > EPISODE_DISPATCH_LINES))
			return v->line->function;
	}
	return e->anchor->function;
}

size_t
episode_beginning(const struct execution *x, const struct episode *e)
{
	const struct code_function *function = find_handler(x, e);

	for (size_t i = 0; i < e->count; i++)
		if (can_stop(&x->visits[e->visits[i]]) && x->visits[e->visits[i]].line->function == function)
			return e->visits[i];
	return e->visits[0];
}
