/* Chooses among the messages that each needed fault has hit (fault_effects.h), and words them. */
#include "needs.h"

#include <stdlib.h>

#include "abridge.h"
#include "array.h"
#include "fault_effects.h"
#include "fault_words.h"
#include "harness/network/fault_kinds.h"
#include "harness/value/digest.h"
#include "harness/value/value_table.h"
#include "single_words.h"

#define BODY_BYTES 48

struct finder {
	struct arena *arena;
	const struct transcript *t;
	const struct finding *finding;
	int64_t end_ns;
	bool *is_overtaken; /* by the indices of messages: a later one on its link has arrived before it */
	/* The values of other writes than the finding's, unless the failure needs them. */
	struct value_table bystanders;
	struct need *items;
	size_t count, capacity;
};

const char *
need_kind_name(enum need_kind kind)
{
	static const char *const names[] = {[NEED_FAULT] = "fault",
	    [NEED_OPERATION] = "operation",
	    [NEED_LOST] = "lost",
	    [NEED_HELD] = "held",
	    [NEED_DELAYED] = "delayed",
	    [NEED_DOUBLED] = "doubled",
	    [NEED_RELEASED] = "released",
	    [NEED_FORGED] = "forged",
	    [NEED_RESTART] = "restart",
	    [NEED_MORE] = "more"};

	return names[kind];
}

static void
add(struct finder *f, size_t row, enum need_kind kind, const struct trace_message *m, const char *text)
{
	ARRAY_GROW(f->items, f->count, f->capacity);
	f->items[f->count++] = (struct need){.row = row, .kind = kind, .message = m, .text = text};
}

static bool
is_fault(const struct transcript_row *row, enum fault_kind kind)
{
	return strcmp(row->op->f, faults[kind].start_f) == 0;
}

/* ---- words ------------------------------------------------------------------------------ */

static const char *
link_words(const struct finder *f, const struct trace_message *m)
{
	return arena_printf(f->arena, "%s -> %s", trace_name(f->t->trace, m->src), trace_name(f->t->trace, m->dest));
}

/* "row 13 (n2 -> n0 append)" */
static const char *
message_words(const struct finder *f, const struct trace_message *m)
{
	const struct transcript_entry *entry = transcript_entry(f->t, m);

	return arena_printf(f->arena, "%srow %zu (%s)", entry->request != NULL ? "the reply in " : "", entry->row,
	    words_join(f->arena, link_words(f, m), " ",
		arena_printf(f->arena, "%.*s", (int)strnlen(m->type, BODY_BYTES), m->type)));
}

static const char *
agent_of(const struct transcript_row *fault)
{
	if (is_fault(fault, FAULT_PARTITION))
		return "the partition";
	if (is_fault(fault, FAULT_KILL))
		return "the kill";
	return is_fault(fault, FAULT_PAUSE) ? "the pause" : "the network";
}

static const char *
effect_words(const struct finder *f, const struct transcript_row *fault, const struct trace_message *m)
{
	const char *agent = agent_of(fault), *message = message_words(f, m);

	switch (fault_effect(f->t, fault, m)) {
	case NEED_LOST:
		return arena_printf(f->arena, "%s loses %s", agent, message);
	case NEED_HELD:
		if (m->ended == TRACE_NEVER)
			return arena_printf(f->arena, "%s holds %s to the end", agent, message);
		return arena_printf(f->arena, "%s holds %s until %s%s", agent, message,
		    words_time(f->arena, m->ended_ns), m->copies == 0 ? ", when it is lost" : "");
	case NEED_DELAYED:
		return arena_printf(
		    f->arena, "%s delays %s until %s", agent, message, words_time(f->arena, m->ended_ns));
	case NEED_DOUBLED:
		return arena_printf(f->arena, "%s delivers %s again at %s", agent, message,
		    words_time(f->arena, trace_last_arrival(f->t->trace, m)));
	case NEED_RELEASED:
		return arena_printf(f->arena, "%s releases %s", agent, message);
	default:
		return arena_printf(f->arena, "%s forges %s", agent, message);
	}
}

/* ---- messages about other values -------------------------------------------------------- */

static bool
is_needed(const struct cause_needs *needs, size_t row)
{
	for (size_t i = 0; i < needs->count; i++)
		if (needs->rows[i] == row)
			return true;
	return false;
}

/* The finding's write has its value in some field of its request. Other writes have theirs in the same one. */
static void
find_bystanders(struct finder *f, const struct cause *cause)
{
	const struct finding_followed *followed = &f->finding->followed;
	const struct trace_message *write;
	const char *field = NULL;

	if (followed->value == NULL || followed->write == NULL ||
	    (write = f->t->rows[finding_row(f->finding, f->t, followed->write)].message) == NULL)
		return;
	for (size_t i = 0; i < trace_field_count(write); i++)
		if (!trace_is_envelope(trace_field_name(write, i)->text) &&
		    value_equal(trace_field(write, i), followed->value))
			field = trace_field_name(write, i)->text;
	for (size_t row = 1; field != NULL && row <= f->t->count; row++) {
		const struct trace_message *m = f->t->rows[row].message;

		if (m != NULL && f->t->rows[row].op != NULL && trace_type(m) == trace_type(write) &&
		    value_get(m->body, field) != NULL && !is_needed(&cause->operations, row))
			value_table_add(&f->bystanders, value_get(m->body, field));
	}
}

static bool
has_bystander(const struct finder *f, const struct value *whole)
{
	const bool has_items = whole->type == VALUE_MAP || value_is_sequence(whole);

	for (size_t i = 0; has_items && i < whole->count; i++)
		if (has_bystander(f, value_at(whole, i)))
			return true;
	return value_table_find(&f->bystanders, whole) != VALUE_TABLE_NONE;
}

/* Returns whether a message has such a value, but not that of the finding. A reply is about what its request has. */
static bool
is_about_bystander(const struct finder *f, const struct trace_message *message)
{
	const struct trace_message *const exchange[] = {message, transcript_entry(f->t, message)->request};
	bool has_other = false;

	for (size_t k = 0; k < 2 && f->bystanders.count > 0 && exchange[k] != NULL; k++) {
		const struct trace_message *m = exchange[k];

		for (size_t i = 0; i < trace_field_count(m); i++) {
			if (trace_is_envelope(trace_field_name(m, i)->text))
				continue;
			if (evidence_contains(trace_field(m, i), f->finding->followed.value))
				return false;
			has_other |= has_bystander(f, trace_field(m, i));
		}
	}
	return has_other;
}

/* ---- the messages of a fault ------------------------------------------------------------ */

static bool *
find_overtaken(struct arena *arena, const struct trace *trace)
{
	bool *is_overtaken = arena_zero(arena, trace->message_count * sizeof(*is_overtaken));
	struct number_map newest = {0}; /* by links: the highest index of a message that has arrived */

	for (const struct trace_event *e = trace->events; e < trace->events + trace->event_count; e++) {
		int64_t *index = number_map_add(&newest, trace_link(trace, &trace->messages[e->message]), 0);

		if (e->what == TRACE_RECEIVE && *index > e->message)
			is_overtaken[e->message] = true;
		else if (e->what == TRACE_RECEIVE)
			*index = e->message;
	}
	number_map_free(&newest);
	return is_overtaken;
}

/*
 * Names the first message of each type, and returns how many the fault has hit. Of delayed messages it takes only those
 * that were overtaken, if `wants_overtaken` says so. A message about another value is only counted, unless the fault
 * was aimed at that message.
 */
static size_t
name_messages(struct finder *f, size_t number, bool wants_overtaken)
{
	const struct transcript_row *fault = &f->t->rows[number];
	const struct trace *trace = f->t->trace;
	struct number_map types = {0};
	size_t count = 0;

	for (size_t i = 0; i < trace->message_count && trace->messages[i].sent_ns <= f->end_ns; i++) {
		const struct trace_message *m = &trace->messages[i];
		const enum need_kind kind = fault_effect(f->t, fault, m);

		count += kind != NEED_FAULT;
		if (kind == NEED_FAULT || types.count == NEEDS_MESSAGES || f->t->entries[i].row == 0 ||
		    transcript_is_background(f->t, f->t->entries[i].row) ||
		    /* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): a cause with a fault has this array */
		    (kind == NEED_DELAYED && wants_overtaken && !f->is_overtaken[i]) ||
		    (single_form_of(fault->op) != FORM_MESSAGE && is_about_bystander(f, m)))
			continue;
		if ((*number_map_add(&types, digest_number(trace_type(m), kind), 0))++ == 0)
			add(f, number, kind, m, effect_words(f, fault, m));
	}
	number_map_free(&types);
	return count;
}

/* Adds the next start of each node that a kill has hit. */
static void
add_restarts(struct finder *f, size_t number)
{
	const struct trace *trace = f->t->trace;
	bool *has_started = arena_zero(f->arena, trace->endpoint_count * sizeof(*has_started));

	for (size_t i = number + 1; i <= f->t->count && f->t->rows[i].time_ns <= f->end_ns; i++) {
		const struct trace_message *init = f->t->rows[i].message;

		if (f->t->rows[i].kind != TRANSCRIPT_RESTART || has_started[init->dest] ||
		    !fault_hits(trace, &f->t->rows[number], init->dest))
			continue;
		has_started[init->dest] = true;
		add(f, number, NEED_RESTART, init,
		    arena_printf(f->arena, "%s restarts in row %zu", trace_name(trace, init->dest), i));
	}
}

/* A fault of the network needs no words of its own if its messages say what it does. */
static void
add_fault(struct finder *f, size_t number)
{
	const struct transcript_row *fault = &f->t->rows[number];
	const char *words = fault_words(f->arena, f->t->history, fault->op);
	size_t first, count, named;

	if (is_fault(fault, FAULT_KILL) || is_fault(fault, FAULT_PAUSE) || is_fault(fault, FAULT_MEMBERSHIP))
		add(f, number, NEED_FAULT, NULL, words);
	if (number < f->t->count && fault[1].kind == TRANSCRIPT_AFTERMATH)
		add(f, number, NEED_FAULT, NULL, fault[1].op->value->text);
	first = f->count;
	if ((count = name_messages(f, number, true)) > 0 && f->count == first)
		name_messages(f, number, false);
	named = f->count - first;
	if (f->count == 0 || f->items[f->count - 1].row != number)
		add(f, number, NEED_FAULT, NULL, words);
	if (count > named)
		add(f, number, NEED_MORE, NULL,
		    arena_printf(f->arena, "and it hits %s",
			words_count(f->arena, count - named, named > 0 ? "more message" : "message")));
	if (is_fault(fault, FAULT_KILL))
		add_restarts(f, number);
}

/* ---- all needs -------------------------------------------------------------------------- */

static void
add_operation(struct finder *f, size_t number)
{
	const struct transcript_row *row = &f->t->rows[number];
	const struct trace_message *m = row->message;

	add(f, number, NEED_OPERATION, m,
	    m != NULL ? words_join(f->arena, link_words(f, m), " ", abridge_message(f->finding, m, BODY_BYTES))
		      : row->op->f);
}

struct needs
needs_find(const struct transcript *t, const struct finding *finding, const struct cause *cause)
{
	struct finder f = {.arena = finding->arena,
	    .t = t,
	    .finding = finding,
	    .end_ns = finding_end(finding) < 0 ? INT64_MAX : finding_end(finding)};
	struct needs needs = {0};

	if (cause != NULL && cause->faults.count > 0) {
		f.is_overtaken = find_overtaken(f.arena, t->trace);
		find_bystanders(&f, cause);
	}
	for (size_t row = 1; cause != NULL && row <= t->count; row++) {
		if (t->rows[row].kind == TRANSCRIPT_FAULT && is_needed(&cause->faults, row))
			add_fault(&f, row);
		else if (t->rows[row].op != NULL && is_needed(&cause->operations, row))
			add_operation(&f, row);
	}
	needs.items = arena_alloc(f.arena, f.count * sizeof(*needs.items));
	for (; needs.count < f.count; needs.count++)
		needs.items[needs.count] = f.items[needs.count];
	free(f.items);
	value_table_free(&f.bystanders);
	return needs;
}
