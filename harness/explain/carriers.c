/* Infers which fields of messages carry elements. */
#include <stdlib.h>
#include <string.h>

#include "carriers_internal.h"
#include "memory.h"

#define CHOICES_MAX   32                 /* fields that are tried, those with the most elements first */
#define KNOWLEDGE_MAX ((size_t)16 << 20) /* endpoints times elements */
#define NEVER         UINT32_MAX         /* as a place in 32 bits */

static bool
is_inside(const struct carriers *c, const struct trace_message *m)
{
	return trace_is_inside(c->trace, m) && !m->is_segment;
}

/* The element that a client's request adds or removes, or NULL. */
static const struct value *
told(const struct carriers *c, const struct trace_message *m)
{
	const struct element_protocol *p = c->protocol;

	if (c->trace->endpoints[m->src].kind != ENDPOINT_CLIENT)
		return NULL;
	return strcmp(m->type, p->request) == 0 || (p->removal != NULL && strcmp(m->type, p->removal) == 0)
		   ? value_get(m->body, p->element)
		   : NULL;
}

/* ---- who knows what ---------------------------------------------------------------------- */

static uint32_t *
cell(const struct carriers *c, uint32_t *table, int endpoint, size_t element)
{
	return &table[(size_t)endpoint * c->elements.count + element];
}

static void
fill(const struct carriers *c, uint32_t *table)
{
	memset(table, 0xff, c->trace->endpoint_count * c->elements.count * sizeof(*table));
}

/* What a pass over all messages does with their fields. */
struct pass {
	uint32_t place;
	const struct field *only; /* only this field counts; NULL: all that are not out */
	uint32_t *learned;
	size_t broken; /* fields that turned out to break the rule */
};

static bool
counts(const struct pass *pass, const struct field *field)
{
	return pass->only != NULL ? field == pass->only : !field->out;
}

static void
on_sent(struct carriers *c, const struct trace_message *m, struct field *field, size_t element, void *arg)
{
	struct pass *pass = arg;

	if (field->out || (element != VALUE_TABLE_NONE && *cell(c, pass->learned, m->src, element) < pass->place))
		return;
	field->out = true;
	pass->broken++;
}

static void
on_received(struct carriers *c, const struct trace_message *m, struct field *field, size_t element, void *arg)
{
	struct pass *pass = arg;
	uint32_t *known;

	if (!counts(pass, field) || element == VALUE_TABLE_NONE)
		return;
	known = cell(c, pass->learned, m->dest, element);
	if (*known == NEVER)
		*known = pass->place;
}

/* Goes through all events and fills in who learned what. With `check`, fields that break the rule are out. */
static void
learn(struct carriers *c, struct pass *pass, bool check)
{
	const struct trace *trace = c->trace;

	fill(c, pass->learned);
	for (size_t i = 0; i < trace->event_count; i++) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];
		const struct value *element = told(c, m);

		pass->place = (uint32_t)i;
		if (element != NULL && trace->events[i].what == TRACE_RECEIVE) {
			uint32_t *known = cell(c, pass->learned, m->dest, value_table_find(&c->elements, element));

			if (*known == NEVER)
				*known = pass->place;
		} else if (is_inside(c, m) && trace->events[i].what == TRACE_RECEIVE) {
			carriers_walk(c, m, on_received, pass);
		} else if (is_inside(c, m) && trace->events[i].what == TRACE_SEND && check) {
			carriers_walk(c, m, on_sent, pass);
		}
	}
}

/* ---- which fields it takes ------------------------------------------------------------------ */

static void
note_shown(struct carriers *c)
{
	const struct trace *trace = c->trace;

	fill(c, c->shown);
	for (size_t i = 0; i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i];
		const struct value *list = trace->endpoints[m->dest].kind == ENDPOINT_CLIENT
					       ? value_get(m->body, c->protocol->elements)
					       : NULL;

		for (size_t k = 0; list != NULL && list->type == VALUE_VECTOR && k < list->count; k++) {
			size_t element = value_table_find(&c->elements, list->items[k]);

			if (element != VALUE_TABLE_NONE && *cell(c, c->shown, m->src, element) == NEVER)
				*cell(c, c->shown, m->src, element) = (uint32_t)m->sent;
		}
	}
}

/* Counts what `learned` explains of what was shown, and strikes it off if it is `taken`. */
static size_t
explain(const struct carriers *c, const uint32_t *learned, bool taken)
{
	size_t explained = 0, cells = c->trace->endpoint_count * c->elements.count;

	for (size_t i = 0; i < cells; i++) {
		if (c->shown[i] == NEVER || learned[i] > c->shown[i])
			continue;
		explained++;
		if (taken)
			c->shown[i] = NEVER;
	}
	return explained;
}

static bool
all_explained(const struct carriers *c)
{
	size_t cells = c->trace->endpoint_count * c->elements.count, i = 0;

	while (i < cells && c->shown[i] == NEVER)
		i++;
	return i == cells;
}

static int
by_count(const void *left, const void *right)
{
	const struct field *a = left, *b = right;

	if (a->out != b->out)
		return a->out ? 1 : -1;
	if (a->count != b->count)
		return a->count < b->count ? 1 : -1;
	return a->name < b->name ? -1 : 1;
}

/* The field that explains most of what is left to be explained, or NULL. */
static struct field *
find_best(struct carriers *c, size_t choices, uint32_t *scratch)
{
	struct field *best = NULL;
	size_t most = 0;

	for (size_t i = 0; i < choices; i++) {
		struct pass pass = {.only = &c->fields[i], .learned = scratch};
		size_t explained;

		if (c->fields[i].taken)
			continue;
		learn(c, &pass, false);
		explained = explain(c, scratch, false);
		if (explained > most) {
			most = explained;
			best = &c->fields[i];
		}
	}
	return best;
}

/* Which elements a field carries that no field before it does. */
struct carried {
	const struct field *field;
	bool *by_element;
	bool more;
};

static void
note_carried(struct carriers *c, const struct trace_message *m, struct field *field, size_t element, void *arg)
{
	struct carried *carried = arg;

	(void)c;
	(void)m;
	if (field != carried->field || element == VALUE_TABLE_NONE || carried->by_element[element])
		return;
	carried->by_element[element] = carried->more = true;
}

/*
 * An element that was sent and shown by nobody, perhaps because it was lost on its way, needs no field to explain it.
 * It must not seem as if it had never been sent: the other fields that may carry elements are taken for those that no
 * taken one carries.
 */
static void
take_unshown(struct carriers *c, size_t choices)
{
	struct carried carried = {.by_element = memory_zero(c->elements.count * sizeof(bool))};

	for (int taken = 1; taken >= 0; taken--)
		for (size_t i = 0; i < choices; i++) {
			if (c->fields[i].taken != taken)
				continue;
			carried.field = &c->fields[i];
			carried.more = false;
			for (size_t k = 0; k < c->trace->message_count; k++)
				if (is_inside(c, &c->trace->messages[k]))
					carriers_walk(c, &c->trace->messages[k], note_carried, &carried);
			c->fields[i].taken = taken || carried.more;
		}
	free(carried.by_element);
}

static void
choose_fields(struct carriers *c, uint32_t *scratch)
{
	size_t choices = 0;
	struct field *best;

	qsort(c->fields, c->field_count, sizeof(*c->fields), by_count);
	while (choices < c->field_count && choices < CHOICES_MAX && !c->fields[choices].out)
		choices++;
	while (!all_explained(c) && (best = find_best(c, choices, scratch)) != NULL) {
		best->taken = true;
		learn(c, &(struct pass){.only = best, .learned = scratch}, false);
		explain(c, scratch, true);
	}
	take_unshown(c, choices);
	for (size_t i = 0; i < c->field_count; i++) {
		c->fields[i].possible = !c->fields[i].out;
		c->fields[i].out = !c->fields[i].taken;
	}
}

static void
count_element(struct carriers *c, const struct trace_message *m, struct field *field, size_t element, void *arg)
{
	(void)c;
	(void)m;
	(void)arg;
	field->count += element != VALUE_TABLE_NONE;
}

static void
infer(struct carriers *c)
{
	struct pass pass = {.learned = c->learned};

	for (size_t i = 0; i < c->trace->message_count; i++)
		if (is_inside(c, &c->trace->messages[i]))
			carriers_walk(c, &c->trace->messages[i], count_element, NULL);
	for (size_t i = 0; i < c->field_count; i++)
		c->fields[i].out = c->fields[i].count == 0;
	do {
		pass.broken = 0;
		learn(c, &pass, true);
	} while (pass.broken > 0);
	note_shown(c);
	/* What a node has from its own clients needs no field. */
	learn(c, &(struct pass){.only = &(struct field){0}, .learned = c->learned}, false);
	explain(c, c->learned, true);
	choose_fields(c, c->learned);
	learn(c, &(struct pass){.learned = c->learned}, false);
	c->complete = all_explained(c) && !c->trace->has_segments;
}

/* ---- the interface --------------------------------------------------------------------------- */

struct carriers *
carriers_find(const struct trace *trace, const struct element_protocol *protocol)
{
	struct carriers *c = memory_zero(sizeof(*c));
	size_t cells;

	c->trace = trace;
	c->protocol = protocol;
	for (size_t i = 0; i < trace->message_count; i++) {
		const struct value *element = told(c, &trace->messages[i]);

		if (element != NULL)
			value_table_add(&c->elements, element);
	}
	cells = trace->endpoint_count * c->elements.count;
	if (cells == 0 || cells > KNOWLEDGE_MAX)
		return c;
	c->learned = memory_alloc(cells * sizeof(*c->learned));
	c->shown = memory_alloc(cells * sizeof(*c->shown));
	infer(c);
	return c;
}

void
carriers_free(struct carriers *c)
{
	value_table_free(&c->elements);
	free(c->learned);
	free(c->shown);
	free(c);
}

bool
carriers_complete(const struct carriers *c)
{
	return c->complete;
}

size_t
carriers_learned(const struct carriers *c, const struct value *element, int endpoint)
{
	size_t index = c->learned != NULL ? value_table_find(&c->elements, element) : VALUE_TABLE_NONE;
	uint32_t place = index != VALUE_TABLE_NONE ? *cell(c, c->learned, endpoint, index) : NEVER;

	return place == NEVER ? TRACE_NEVER : place;
}

struct search {
	size_t element;
	bool taken, possible; /* such a field has the element */
};

static void
look_for(struct carriers *c, const struct trace_message *m, struct field *field, size_t element, void *arg)
{
	struct search *search = arg;

	(void)c;
	(void)m;
	search->taken |= field->taken && element == search->element;
	search->possible |= field->possible && element == search->element;
}

void
carriers_each(
    struct carriers *c, const struct value *element, void (*visit)(void *arg, const struct trace_message *), void *arg)
{
	size_t index = value_table_find(&c->elements, element);

	for (size_t i = 0; index != VALUE_TABLE_NONE && i < c->trace->message_count; i++) {
		struct search search = {.element = index};

		if (!is_inside(c, &c->trace->messages[i]))
			continue;
		carriers_walk(c, &c->trace->messages[i], look_for, &search);
		if (search.taken)
			visit(arg, &c->trace->messages[i]);
	}
}

size_t
carriers_last(struct carriers *c, const struct value *element, int endpoint, size_t end, bool lost)
{
	struct search search = {.element = value_table_find(&c->elements, element)};

	for (size_t place = end; search.element != VALUE_TABLE_NONE && place-- > 0;) {
		const struct trace_event *e = &c->trace->events[place];
		const struct trace_message *m = &c->trace->messages[e->message];
		const bool is_wanted = lost ? e->what == TRACE_DROP && m->copies == 0 : e->what == TRACE_RECEIVE;

		if (!is_wanted || m->dest != endpoint || !is_inside(c, m))
			continue;
		carriers_walk(c, m, look_for, &search);
		if (search.possible)
			return place;
	}
	return TRACE_NEVER;
}
