/* Reads the outcomes of the nemesis' operations in the history. */
#include "spells.h"

#include <string.h>

#include "array.h"
#include "bands.h"
#include "focus.h"
#include "harness/explain/single_words.h"

#define NODES_NAMED 5 /* of a group */
#define LINKS_NAMED 4 /* of a partition that does not split the nodes into groups */

struct finder {
	const struct recording *recording;
	struct arena *arena;
	struct spell *spells;
	size_t count, capacity;
	const struct op *op; /* the operation that is being read */
	size_t first_open;   /* all spells before it have ended */
};

/* ---- shapes: a history may come from anywhere ---------------------------- */

static bool
is_name(const struct value *value)
{
	return value->type == VALUE_STRING || value->type == VALUE_KEYWORD || value->type == VALUE_SYMBOL;
}

static bool
is_group(const struct value *value)
{
	if (value->type != VALUE_SET && !value_is_sequence(value))
		return false;
	for (size_t i = 0; i < value->count; i++)
		if (!is_name(value->items[i]))
			return false;
	return true;
}

static bool
is_map_by_name(const struct value *value)
{
	if (value->type != VALUE_MAP)
		return false;
	for (size_t i = 0; i < value->count; i += 2)
		if (!is_name(value->items[i]))
			return false;
	return true;
}

/* Returns whether a value maps nodes to those that they do not hear. */
static bool
is_partition(const struct value *value)
{
	if (!is_map_by_name(value))
		return false;
	for (size_t i = 1; i < value->count; i += 2)
		if (!is_group(value->items[i]))
			return false;
	return true;
}

/* ---- words --------------------------------------------------------------- */

static bool
has_item(const struct value *set, const struct value *item)
{
	for (size_t i = 0; i < set->count; i++)
		if (value_equal(set->items[i], item))
			return true;
	return false;
}

/* `deaf` maps each node to those that it does not hear. Returns whether that makes groups that hear only themselves. */
static bool
is_split(const struct value *deaf)
{
	for (size_t a = 0; a < deaf->count; a += 2) {
		size_t others = 0;

		for (size_t b = 0; b < deaf->count; b += 2) {
			bool apart = !value_equal(deaf->items[a + 1], deaf->items[b + 1]);

			if (apart != has_item(deaf->items[a + 1], deaf->items[b]))
				return false;
			others += apart;
		}
		if (others != deaf->items[a + 1]->count)
			return false;
	}
	return true;
}

static void
name_groups(struct buffer *text, const struct value *deaf)
{
	for (size_t a = 0; a < deaf->count; a += 2) {
		size_t first = 0, count = 0;

		while (!value_equal(deaf->items[first + 1], deaf->items[a + 1]))
			first += 2;
		if (first < a)
			continue;
		buffer_append_string(text, a > 0 ? " |" : "");
		for (size_t b = a; b < deaf->count; b += 2)
			if (value_equal(deaf->items[a + 1], deaf->items[b + 1]) && ++count <= NODES_NAMED)
				buffer_printf(text, " %s", deaf->items[b]->text);
		if (count > NODES_NAMED)
			buffer_printf(text, " and %zu more", count - NODES_NAMED);
	}
}

static void
name_links(struct buffer *text, const struct value *deaf)
{
	size_t links = 0;

	for (size_t a = 0; a < deaf->count; a += 2)
		for (size_t b = 0; b < deaf->items[a + 1]->count; b++)
			if (++links <= LINKS_NAMED)
				buffer_printf(text, "%s %s to %s", links > 1 ? "," : " cuts",
				    deaf->items[a + 1]->items[b]->text, deaf->items[a]->text);
	if (links == 0)
		buffer_append_string(text, " cuts nothing");
	if (links > LINKS_NAMED)
		buffer_printf(text, " and %zu more", links - LINKS_NAMED);
}

static void
name_parameters(struct buffer *text, const struct value *parameters)
{
	for (size_t i = 0; i < parameters->count; i += 2) {
		buffer_printf(text, "%s %s ", i > 0 ? "," : ":", parameters->items[i]->text);
		json_write(text, parameters->items[i + 1]);
	}
}

static const char *
name_fault(struct arena *arena, enum fault_kind kind, const struct value *outcome)
{
	struct buffer text = {0};
	const char *name;

	if (kind == FAULT_KILL || kind == FAULT_PAUSE)
		return faults[kind].did;
	buffer_append_string(&text, faults[kind].name);
	if (kind == FAULT_PARTITION && is_split(outcome) && outcome->count > 0 && outcome->items[1]->count > 0)
		name_groups(&text, outcome);
	else if (kind == FAULT_PARTITION)
		name_links(&text, outcome);
	else if (is_map_by_name(outcome))
		name_parameters(&text, outcome);
	name = arena_copy(arena, text.bytes, text.length);
	buffer_free(&text);
	return name;
}

static const char *
name_end(struct arena *arena, enum fault_kind kind)
{
	if (kind == FAULT_KILL)
		return "restarted";
	return kind == FAULT_PAUSE ? "resumed" : arena_printf(arena, "end of %s", faults[kind].name);
}

/* ---- beginnings and ends ------------------------------------------------- */

/* Among events of the same time a fault begins last, since it may react to them, but before a drop or a request. */
static size_t
place_of_beginning(const struct trace *trace, int64_t time)
{
	size_t place = focus_place_at(trace, time);

	for (; place < trace->event_count && trace->events[place].time_ns == time; place++) {
		const struct trace_event *event = &trace->events[place];
		bool by_client = trace->endpoints[trace->messages[event->message].src].kind == ENDPOINT_CLIENT;

		if (event->what == TRACE_DROP || (event->what == TRACE_SEND && by_client))
			break;
	}
	return place;
}

/* Returns the spell of that kind that has not ended at that node (NULL: at any), or NULL. */
static struct spell *
open_spell(struct finder *f, enum fault_kind kind, const char *node)
{
	while (f->first_open < f->count && f->spells[f->first_open].to != TRACE_NEVER)
		f->first_open++;
	for (size_t i = f->first_open; i < f->count; i++) {
		struct spell *s = &f->spells[i];

		if (s->to == TRACE_NEVER && s->kind == kind && (node == NULL || strcmp(s->node, node) == 0))
			return s;
	}
	return NULL;
}

/* An end that is only the beginning of something else has no words. */
static void
end_spell(struct finder *f, struct spell *s, int64_t time, const char *words)
{
	size_t place = focus_place_at(f->recording->trace, time);

	s->to = place > s->from ? place : s->from;
	s->to_ns = time;
	s->ends = words;
	s->stop = f->op;
}

static void
end_spells(struct finder *f, enum fault_kind kind, const char *node, int64_t time, const char *words)
{
	for (struct spell *s; (s = open_spell(f, kind, node)) != NULL;)
		end_spell(f, s, time, words);
}

static struct spell *
add_spell(struct finder *f, enum fault_kind kind, const char *node, int64_t time, const struct value *outcome)
{
	ARRAY_GROW(f->spells, f->count, f->capacity);
	f->spells[f->count++] = (struct spell){.kind = kind,
	    .node = node,
	    .begins = name_fault(f->arena, kind, outcome),
	    .ends = "",
	    .deaf = kind == FAULT_PARTITION ? outcome : NULL,
	    .start = f->op,
	    .from_ns = time,
	    .to_ns = history_end(f->recording->history),
	    .from = place_of_beginning(f->recording->trace, time),
	    .to = TRACE_NEVER};
	return &f->spells[f->count - 1];
}

static void
begin_spell(struct finder *f, enum fault_kind kind, const char *node, int64_t time, const struct value *outcome)
{
	if ((kind == FAULT_KILL || kind == FAULT_PAUSE) &&
	    (open_spell(f, FAULT_KILL, node) != NULL || open_spell(f, kind, node) != NULL))
		return; /* it has stopped already */
	end_spells(f, kind == FAULT_KILL ? FAULT_PAUSE : kind, node, time, "");
	add_spell(f, kind, node, time, outcome);
}

/* ---- partitions and cuts ------------------------------------------------- */

/* Returns the cut of this link (NULL: the partition that is no cut) if it has not ended, or NULL. */
static struct spell *
open_partition(struct finder *f, const struct value *link)
{
	for (size_t i = f->first_open; i < f->count; i++) {
		struct spell *s = &f->spells[i];

		if (s->to == TRACE_NEVER && s->kind == FAULT_PARTITION && s->is_cut == (link != NULL) &&
		    (link == NULL || value_equal(s->deaf, link)))
			return s;
	}
	return NULL;
}

static void
begin_partition(struct finder *f, int64_t time, const struct value *deaf)
{
	struct spell *last = open_partition(f, NULL);

	if (last != NULL)
		end_spell(f, last, time, "");
	add_spell(f, FAULT_PARTITION, NULL, time, deaf);
}

static void
cut_link(struct finder *f, int64_t time, const struct value *link)
{
	struct spell *s;

	if (open_partition(f, link) != NULL)
		return;
	s = add_spell(f, FAULT_PARTITION, NULL, time, link);
	s->is_cut = true;
	s->begins = arena_printf(f->arena, "cut %s | %s", link->items[0]->text, link->items[2]->text);
}

/* Returns what is left of a partition; NULL: nothing. */
static const struct value *
without_link(struct arena *arena, const struct value *deaf, const struct value *link)
{
	struct value *rest = value_collection(arena, VALUE_MAP);
	size_t links = 0;

	for (size_t a = 0; a < deaf->count; a += 2) {
		const struct value *before = deaf->items[a + 1], *healed = value_find(link, deaf->items[a]);
		struct value *after = value_collection(arena, VALUE_SET);

		for (size_t b = 0; b < before->count; b++)
			if (healed == NULL || !has_item(healed, before->items[b]))
				value_push(arena, after, before->items[b]);
		value_put(arena, rest, deaf->items[a], after);
		links += after->count;
	}
	return links > 0 ? rest : NULL;
}

static void
heal_link(struct finder *f, int64_t time, const struct value *link)
{
	struct spell *cut = open_partition(f, link), *partition = open_partition(f, NULL);
	const struct value *rest;

	if (cut != NULL)
		end_spell(f, cut, time, arena_printf(f->arena, "end of %s", cut->begins));
	if (partition == NULL)
		return;
	rest = without_link(f->arena, partition->deaf, link);
	if (rest == NULL)
		end_spell(f, partition, time, name_end(f->arena, FAULT_PARTITION));
	else if (!value_equal(rest, partition->deaf))
		begin_partition(f, time, rest);
}

/* ---- the history --------------------------------------------------------- */

/* Returns whether the operation is one of a single node, link or message. */
static bool
take_single(struct finder *f, const struct op *op)
{
	const enum single_form form = single_form_of(op);
	const enum fault_kind ended = form == FORM_RESTART ? FAULT_KILL : FAULT_PAUSE;

	if (form == FORM_CUT && is_partition(op->value->items[1]))
		cut_link(f, op->time, op->value->items[1]);
	else if (form == FORM_HEAL && is_partition(op->value->items[1]))
		heal_link(f, op->time, op->value->items[1]);
	else if (form == FORM_RESTART || form == FORM_RESUME)
		end_spells(f, ended, op->value->items[0]->text, op->time, name_end(f->arena, ended));
	return form != FORM_OTHER;
}

/* Each operation is in the history twice. Only the second time it has its outcome: a map by node. */
static void
take_beginning(struct finder *f, enum fault_kind kind, const struct op *op)
{
	const struct value *value = op->value;

	if (kind == FAULT_PARTITION && value_is_pair(value) && is_partition(value->items[1]))
		begin_partition(f, op->time, value->items[1]);
	else if (kind != FAULT_PARTITION && is_map_by_name(value))
		for (size_t i = 0; i < value->count; i += 2)
			begin_spell(f, kind, value->items[i]->text, op->time, value->items[i + 1]);
}

struct spell *
spells_find(const struct recording *r, struct arena *arena, size_t *count)
{
	struct finder f = {.recording = r, .arena = arena};

	for (size_t i = 0; i < r->history->count; i++) {
		const struct op *op = &r->history->ops[i];

		f.op = op;
		if (take_single(&f, op))
			continue;
		for (enum fault_kind kind = 0; kind < FAULT_KINDS && op->process == PROCESS_NEMESIS; kind++)
			if (strcmp(op->f, faults[kind].start_f) == 0)
				take_beginning(&f, kind, op);
			else if (strcmp(op->f, faults[kind].stop_f) == 0)
				end_spells(&f, kind, NULL, op->time, name_end(arena, kind));
	}
	*count = f.count;
	return f.spells;
}

/* ---- rows ---------------------------------------------------------------- */

bool
spell_has_row(const struct spell *spell, bool is_end, const struct transcript *t, const struct transcript_row *row)
{
	if (!is_end)
		return row->op == spell->start;
	if (row->kind == TRANSCRIPT_RESTART)
		return spell->kind == FAULT_KILL && spell->to_ns == row->time_ns &&
		       strcmp(spell->node, trace_name(t->trace, row->message->dest)) == 0;
	return row->kind == TRANSCRIPT_HEALING && row->op == spell->stop;
}

/* A row comes after the message of an earlier one, even if it has the same place. */
size_t
spell_place_of_row(const struct transcript *t, const struct transcript_row *row)
{
	for (const struct transcript_row *before = row - 1; before > t->rows && before->place == row->place; before--)
		if (before->message != NULL)
			return row->place + 1;
	return row->place;
}
