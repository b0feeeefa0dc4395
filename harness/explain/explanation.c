/* Puts the parts of an explanation together, and writes them as JSON. */
#include "explanation.h"

#include "finding_run.h"

void
explanation_begin(struct explanation *e, const struct history *history, const struct trace *trace)
{
	/* Loops add the count to an array, which C does not allow for NULL. */
	static struct trace_message no_messages[1];
	static struct trace_event no_events[1];
	static const struct trace empty = {.messages = no_messages, .events = no_events};

	*e = (struct explanation){.finding = {.arena = &e->arena, .transcript = &e->transcript}};
	e->transcript = transcript_make(&e->arena, history, trace->message_count > 0 ? trace : &empty);
}

static void
add_moment(struct explanation *e, const struct finding_moment *moment)
{
	e->rows[e->row_count++] = (struct explanation_row){.time_ns = moment->time_ns,
	    .who = "",
	    .what = words_join(&e->arena, moment->node, " ", moment->text),
	    .outcome = "",
	    .notes = ""};
}

static struct explanation_row
step_row(const struct trace *trace, const struct trace_step *step)
{
	return (struct explanation_row){.step = step,
	    .time_ns = step->time_ns,
	    .who = trace_name(trace, trace->messages[step->request].src),
	    .what = step->text,
	    .outcome = "",
	    .notes = ""};
}

/* Returns whether the slice's step with this index comes before its row with that one. Either list may have ended. */
static bool
is_step_next(const struct explanation *e, size_t step, size_t shown)
{
	const struct transcript_row *row;

	if (step == e->slice.step_count || shown == e->slice.count)
		return step < e->slice.step_count;
	row = &e->transcript.rows[e->slice.rows[shown].number];
	if (row->message == NULL)
		return e->slice.steps[step].time_ns < row->time_ns;
	return e->slice.steps[step].place <= row->place;
}

void
explanation_add_costs(struct explanation *e, const struct evidence *evidence)
{
	if (e->finding.misses != MISSES_NO_COST)
		e->costs = costs_make(&e->arena, &e->transcript, evidence);
}

static void
choose_rows(struct explanation *e)
{
	const struct finding_moment *moment = e->finding.moments, *end = moment + e->finding.moment_count;

	e->slice = slice_make(&e->transcript, &e->finding, &e->trail, e->cause, &e->needs, e->is_whole);
	e->rows = arena_zero(&e->arena, (e->slice.count + e->slice.step_count + FINDING_MOMENTS) * sizeof(*e->rows));
	for (size_t shown = 0, step = 0; shown < e->slice.count || step < e->slice.step_count;) {
		struct explanation_row row;

		if (is_step_next(e, step, shown))
			row = step_row(e->transcript.trace, &e->slice.steps[step++]);
		else
			row = explanation_row(e, &e->slice.rows[shown++]);
		while (moment < end && moment->time_ns < row.time_ns)
			add_moment(e, moment++);
		e->rows[e->row_count++] = row;
	}
	while (moment < end)
		add_moment(e, moment++);
}

void
explanation_finish(struct explanation *e)
{
	if (e->costs != NULL && !e->is_whole) {
		e->needs = needs_find(&e->transcript, &e->finding, NULL);
		e->slice.rows = arena_alloc(&e->arena, 0); /* loops add the counts to both, so they must not be NULL */
		e->rows = arena_alloc(&e->arena, 0);
		return;
	}
	finding_add_misdirected(&e->finding, &e->transcript);
	finding_add_silent_nodes(&e->finding, &e->transcript);
	e->trail = trail_follow(&e->transcript, &e->finding);
	e->needs = needs_find(&e->transcript, &e->finding, e->cause);
	choose_rows(e);
	e->advice = words_join(&e->arena, explanation_advice(e), "\n", e->advice);
}

bool
explanation_is_witness(const struct explanation_row *row)
{
	return row->shown != NULL ? row->shown->is_witness : row->step == NULL;
}

bool
explanation_is_wrong(const struct explanation *e, const struct explanation_row *row)
{
	const struct finding *finding = &e->finding;

	if (row->shown == NULL)
		return explanation_is_witness(row);
	for (size_t i = 0; i < finding->alike_count; i++)
		if (finding_row(finding, &e->transcript, finding->alike[i]) == row->shown->number)
			return true;
	for (size_t i = 0; i < finding->op_count; i++)
		if (finding_row(finding, &e->transcript, finding->ops[i]) == row->shown->number)
			return finding_objects_to(finding, finding->ops[i]);
	/* Of the messages that are witnesses, only those to clients are answers. */
	for (size_t i = 0; i < finding->message_count && !finding->is_of_traffic; i++)
		if (transcript_entry(&e->transcript, finding->messages[i])->row == row->shown->number &&
		    trace_is_client(e->transcript.trace, finding->messages[i]->dest))
			return true;
	return false;
}

void
explanation_free(struct explanation *e)
{
	arena_free(&e->arena);
}

/* ---- JSON ------------------------------------------------------------------------------- */

static void
put_value(struct arena *arena, struct value *map, const char *key, const struct value *value)
{
	if (value != NULL)
		value_put_keyword(arena, map, key, value);
}

static void
put_text(struct arena *arena, struct value *map, const char *key, const char *text)
{
	if (text != NULL && *text != '\0')
		value_put_keyword(arena, map, key, value_string(arena, text));
}

/* Returns the node and the row of a request, or NULL if that is NULL. */
static struct value *
request_value(struct arena *arena, const struct transcript *t, const struct trace_message *request)
{
	struct value *map = request != NULL ? value_collection(arena, VALUE_MAP) : NULL;

	if (map != NULL) {
		put_text(arena, map, "node", trace_name(t->trace, request->dest));
		put_text(arena, map, "type", request->type);
		value_put_int(arena, map, "row", (int64_t)transcript_entry(t, request)->row);
	}
	return map;
}

static const struct value *
unanswered_value(struct arena *arena, const struct explanation *e)
{
	static const char *const ways[] = {[UNANSWERED_TIMED_OUT] = "timed-out",
	    [UNANSWERED_DEFERRED] = "deferred",
	    [UNANSWERED_FORGOTTEN] = "forgotten"};
	const struct finding_unanswered *u = &e->finding.unanswered;
	struct value *map = request_value(arena, &e->transcript, u->request);

	if (map != NULL) {
		put_text(arena, map, "way", ways[u->way]);
		put_text(arena, map, "handler", evidence_text(e->source, "handler"));
		put_text(arena, map, "deferred-at", evidence_text(e->source, "deferred-at"));
		put_value(arena, map, "open", request_value(arena, &e->transcript, u->cited));
	}
	return map;
}

/* Returns NULL if the finding follows no value. */
static const struct value *
followed_value(struct arena *arena, const struct finding_followed *followed)
{
	struct value *map = followed->value != NULL ? value_collection(arena, VALUE_MAP) : NULL;

	if (map == NULL)
		return NULL;
	put_value(arena, map, "value", followed->value);
	put_value(arena, map, "write", followed->write != NULL ? value_int(arena, followed->write->index) : NULL);
	put_value(arena, map, "read", followed->read != NULL ? value_int(arena, followed->read->index) : NULL);
	return map;
}

static const struct value *
finding_value(struct arena *arena, const struct explanation *e)
{
	const struct finding *finding = &e->finding;
	struct value *map = value_collection(arena, VALUE_MAP), *ops = value_collection(arena, VALUE_VECTOR);

	put_text(arena, map, "title", finding->title);
	put_text(arena, map, "seen", finding->seen);
	put_text(arena, map, "promised", finding->promised);
	put_value(arena, map, "expected", finding->expected);
	put_value(arena, map, "actual", finding->actual);
	for (size_t i = 0; i < finding->op_count; i++)
		value_push(arena, ops, value_int(arena, finding->ops[i]->index));
	put_value(arena, map, "witnesses", ops);
	put_value(arena, map, "wrong", finding->wrong != NULL ? value_int(arena, finding->wrong->index) : NULL);
	put_value(arena, map, "followed", followed_value(arena, &finding->followed));
	put_text(arena, map, "rule", finding->rule);
	put_text(arena, map, "printed", finding->printed);
	put_value(arena, map, "unanswered", unanswered_value(arena, e));
	put_value(arena, map, "silent", request_value(arena, &e->transcript, finding->silent));
	return map;
}

/* Returns the ids of the messages in a row: the requests, or their replies. NULL: there are none. */
static const struct value *
ids_of(struct arena *arena, const struct transcript *t, const struct transcript_row *row, bool replies)
{
	struct value *ids = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; i < row->message_count; i++) {
		const struct trace_message *m =
		    replies ? transcript_entry(t, &row->message[i])->reply : &row->message[i];

		if (m != NULL)
			value_push(arena, ids, value_int(arena, m->id));
	}
	return ids->count > 0 ? ids : NULL;
}

/* Says where the log and the history have a row. */
static void
put_sources(struct arena *arena, struct value *map, const struct explanation *e, const struct slice_row *shown)
{
	const struct transcript *t = &e->transcript;
	const struct transcript_row *row = &t->rows[shown->number];
	struct value *repeats = value_collection(arena, VALUE_VECTOR);

	value_put_int(arena, map, "row", (int64_t)shown->number);
	if (shown->gap > 0)
		value_put_int(arena, map, "gap", (int64_t)shown->gap);
	put_value(arena, map, "messages", ids_of(arena, t, row, false));
	put_value(arena, map, "replies", ids_of(arena, t, row, true));
	if (row->op != NULL)
		value_put_int(arena, map, "operation", row->op->index);
	for (size_t i = e->slice.next[shown->number]; i != 0; i = e->slice.next[i])
		value_push(arena, repeats, value_int(arena, t->rows[i].message->id));
	put_value(arena, map, "repeats", repeats->count > 0 ? repeats : NULL);
	put_value(arena, map, "changes", shown->changes);
	put_value(arena, map, "reply-changes", shown->reply_changes);
}

/* Returns NULL if there are none. */
static const struct value *
changes_value(struct arena *arena, const struct explanation_change *first)
{
	struct value *list = value_collection(arena, VALUE_VECTOR);

	for (const struct explanation_change *change = first; change != NULL; change = change->next) {
		struct value *map = value_collection(arena, VALUE_MAP);

		put_text(arena, map, "text", change->text);
		put_text(arena, map, "place", change->place);
		value_push(arena, list, map);
	}
	return first != NULL ? list : NULL;
}

static const struct value *
row_value(struct arena *arena, const struct explanation *e, const struct explanation_row *row)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	if (row->shown != NULL)
		put_sources(arena, map, e, row->shown);
	if (row->step != NULL)
		value_put_int(arena, map, "step-of", (int64_t)e->transcript.entries[row->step->request].row);
	value_put_int(arena, map, "time", row->time_ns);
	put_value(arena, map, "witness", value_bool(explanation_is_witness(row)));
	put_text(arena, map, "who", row->who);
	put_text(arena, map, "what", row->what);
	put_text(arena, map, "outcome", row->outcome);
	put_text(arena, map, "notes", row->notes);
	put_text(arena, map, "place", row->place);
	put_value(arena, map, "state", changes_value(arena, row->changes));
	return map;
}

/* Returns NULL if there are none. */
static const struct value *
needs_value(struct arena *arena, const struct needs *needs)
{
	struct value *list = value_collection(arena, VALUE_VECTOR);

	for (const struct need *need = needs->items; need < needs->items + needs->count; need++) {
		struct value *map = value_collection(arena, VALUE_MAP);

		value_put_int(arena, map, "row", (int64_t)need->row);
		put_text(arena, map, "kind", need_kind_name(need->kind));
		if (need->message != NULL)
			value_put_int(arena, map, "message", need->message->id);
		put_text(arena, map, "text", need->text);
		put_text(arena, map, "place", need->place);
		put_value(arena, map, "state", changes_value(arena, need->changes));
		value_push(arena, list, map);
	}
	return needs->count > 0 ? list : NULL;
}

void
explanation_write(struct buffer *to, const struct explanation *e)
{
	struct arena arena = {0};
	struct value *map = value_collection(&arena, VALUE_MAP), *rows = value_collection(&arena, VALUE_VECTOR);

	put_text(&arena, map, "caveat", e->caveat);
	put_value(&arena, map, "finding", finding_value(&arena, e));
	for (size_t i = 0; i < e->row_count; i++)
		value_push(&arena, rows, row_value(&arena, e, &e->rows[i]));
	put_value(&arena, map, "rows", rows);
	value_put_int(&arena, map, "row-count", (int64_t)e->transcript.count);
	value_put_int(
	    &arena, map, "left-out", (int64_t)(e->slice.left_out + e->slice.background_rows + e->slice.later));
	value_put_int(&arena, map, "later", (int64_t)e->slice.later);
	if (e->transcript.trace->step_count > 0) {
		value_put_int(&arena, map, "segments-left-out", (int64_t)e->slice.segments_left_out);
		value_put_int(&arena, map, "steps-left-out", (int64_t)e->slice.steps_left_out);
	}
	put_value(&arena, map, "cause", e->cause != NULL ? cause_value(&arena, e->cause) : NULL);
	put_value(&arena, map, "needs", needs_value(&arena, &e->needs));
	put_text(&arena, map, "state-note", e->state_note);
	put_text(&arena, map, "trail", e->trail.words);
	put_text(&arena, map, "advice", e->advice);
	json_write(to, map);
	buffer_append_char(to, '\n');
	arena_free(&arena);
}
