/* Several short changes share a line. A whole explanation leaves nothing out, and any other has limits. */
#include "state_rows.h"

#include <sys/param.h>

#include <stdlib.h>

#include "common/toolkit/array.h"
#include "datum_changes.h"
#include "harness/value/bisect.h"
#include "state_noise.h"

#define COLUMNS      92 /* of a line with its place */
#define STEP_LINES   3  /* and as many again for the values of the finding */
#define OTHER_ROWS   2  /* a step with more other inputs only counts them */
#define REPEAT_STEPS 3  /* of a node for a row that is repeated: the first ones, and the last */

enum role {
	ROLE_SENDS,   /* it has sent the row on a timer */
	ROLE_REQUEST, /* it has got the row's message, */
	ROLE_REPLY,   /* or the reply to that */
	ROLE_TIMER,   /* it has run on a timer after the row, and has sent none that is shown */
	ROLE_RESTART, /* it has started again, and the changes are what it has forgotten */
};

struct placed {
	const struct value *step, *changes; /* those that are shown */
	const char *node;
	enum role role;
	const struct trace_message *message; /* NULL for ROLE_TIMER */
	bool is_repeat;                      /* the message is one that is folded into the row, or a second copy */
};

struct row_steps {
	struct placed *items;
	size_t count, capacity;
};

struct line {
	const char *who; /* NULL: it continues a step */
	const char *text, *place;
	bool is_detail;
};

/* Writes the lines under one row. */
struct writer {
	struct explanation *e;
	struct arena *arena;
	const struct state_values *values;
	struct explanation_row *row;
	size_t number;       /* that of the row; 0: it is a moment or a step */
	size_t last_witness; /* the number of its row */
	bool has_one_file;   /* all the code that has run is in it */
	struct line *lines;
	size_t count, capacity;
	size_t step, last_step; /* the first line of the step that is being written, and of the one before it */
	bool is_last_plain;     /* that one is the first arrival of the row's message */
};

/* ---- the row of a step --------------------------------------------------------------- */

static const struct trace_message *
message_with(const struct trace *trace, const struct value *id)
{
	size_t i;

	if (id->type != VALUE_INT)
		return NULL;
	BISECT(i, 0, trace->message_count, trace->messages[i].id >= id->integer);
	return i < trace->message_count && trace->messages[i].id == id->integer ? &trace->messages[i] : NULL;
}

/* Returns the index of the row that stands for a message, or SIZE_MAX. `indices` has one more, by rows' numbers. */
static size_t
index_of(const struct explanation *e, const size_t *indices, const struct trace_message *m)
{
	const size_t number = m != NULL ? transcript_entry(&e->transcript, m)->row : 0;

	return (number != 0 ? indices[e->slice.shown_as[number]] : 0) - 1;
}

/* Returns the index of the last row up to a time, or SIZE_MAX. What follows the very last one explains nothing. */
static size_t
index_before(const struct explanation *e, int64_t time_ns)
{
	size_t i;

	BISECT(i, 0, e->row_count, e->rows[i].time_ns > time_ns);
	return i < e->row_count || e->is_whole ? i - 1 : SIZE_MAX;
}

/* The row of a kill may also stand for the restart. */
static size_t
place_restart(const struct explanation *e, const size_t *indices, const struct trace_message *init)
{
	const struct op *kill = evidence_kill(&(struct evidence){.history = e->transcript.history},
	    trace_name(e->transcript.trace, init->dest), INT64_MIN, init->sent_ns);

	if (index_of(e, indices, init) != SIZE_MAX)
		return index_of(e, indices, init);
	for (size_t i = 0; i < e->row_count && kill != NULL; i++)
		if (e->rows[i].shown != NULL && e->transcript.rows[e->rows[i].shown->number].op == kill)
			return i;
	return SIZE_MAX;
}

static size_t
place_step(const struct explanation *e, const size_t *indices, struct placed *p)
{
	const struct value *sent = evidence_field(p->step, "sent");
	const struct trace *trace = e->transcript.trace;

	if (value_get(p->step, "after") != NULL) {
		if ((p->message = message_with(trace, evidence_field(p->step, "after"))) == NULL)
			return SIZE_MAX;
		p->role = transcript_entry(&e->transcript, p->message)->request != NULL ? ROLE_REPLY : ROLE_REQUEST;
		if (value_get(p->step, "restart") == NULL)
			return index_of(e, indices, p->message);
		p->role = ROLE_RESTART;
		return place_restart(e, indices, p->message);
	}
	p->role = ROLE_SENDS;
	for (size_t i = 0; i < evidence_length(sent); i++)
		if (index_of(e, indices, p->message = message_with(trace, evidence_item(sent, i))) != SIZE_MAX &&
		    transcript_entry(&e->transcript, p->message)->request == NULL)
			return index_of(e, indices, p->message);
	p->role = ROLE_TIMER;
	p->message = NULL;
	return e->slice.left_out == 0 ? index_before(e, evidence_number(p->step, "time")) : SIZE_MAX;
}

static bool
is_alike(const struct placed *a, const struct placed *b)
{
	return a->role == b->role && strcmp(a->node, b->node) == 0;
}

/* Returns whether a row gets lines. The set-up only does if it has failed. */
static bool
has_lines(const struct explanation *e, size_t index)
{
	return index != SIZE_MAX &&
	       (e->rows[index].time_ns >= 0 || e->is_whole || explanation_is_witness(&e->rows[index]));
}

/* Returns whether the step has a row. */
static bool
add_step(struct explanation *e, struct row_steps *rows, const size_t *indices, const struct value *step)
{
	struct placed p = {
	    .step = step, .changes = evidence_field(step, "changed"), .node = evidence_text(step, "node")};
	const size_t index = place_step(e, indices, &p);
	struct row_steps *row;

	if (!has_lines(e, index))
		return false;
	row = &rows[index];
	if (p.message != NULL)
		p.is_repeat = transcript_entry(&e->transcript, p.message)->row != e->rows[index].shown->number;
	for (size_t i = 0; i < row->count && !p.is_repeat && p.message != NULL; i++)
		p.is_repeat = is_alike(&row->items[i], &p) && row->items[i].message == p.message;
	ARRAY_GROW(row->items, row->count, row->capacity);
	row->items[row->count++] = p;
	return true;
}

/* Leaves out the noise, and puts the heaviest changes first. What a restart has forgotten is never noise. */
static void
choose_changes(const struct writer *w, struct placed *p, const struct value *noise)
{
	struct value *kept = value_collection(w->arena, VALUE_VECTOR);

	for (int weight = CHANGE_OVERWRITES; weight >= CHANGE_PLAIN; weight--) {
		for (size_t i = 0; i < evidence_length(p->changes); i++) {
			const struct value *change = evidence_item(p->changes, i);

			if (evidence_number(change, "weight") == weight &&
			    !state_noise_has(p->role == ROLE_RESTART ? &value_nil : noise, w->values, change))
				value_push(w->arena, kept, change);
		}
	}
	p->changes = kept;
}

static int64_t
weight_at(const struct value *changes, size_t index)
{
	return evidence_number(evidence_item(changes, index), "weight");
}

/* ---- lines -------------------------------------------------------------------------- */

/* Adds a line to the step that is being written. */
static void
add_line(struct writer *w, const char *text, const char *place)
{
	ARRAY_GROW(w->lines, w->count, w->capacity);
	w->lines[w->count++] = (struct line){.text = text, .place = place, .is_detail = !w->e->is_whole};
}

/* Returns whether the lines of the step that is being written are those of the step before it. */
static bool
repeats_last_step(const struct writer *w)
{
	const size_t count = w->count - w->step;

	if (w->step - w->last_step != count)
		return false;
	for (const struct line *line = w->lines + w->step; line < w->lines + w->count; line++)
		if (strcmp(line->text, (line - count)->text) != 0 || strcmp(line->place, (line - count)->place) != 0)
			return false;
	return true;
}

/* Nodes that have changed the same at one message share their lines, as "n0, n2: term = 2, was 1". */
static void
end_step(struct writer *w, const struct placed *p, const char *who)
{
	const bool is_plain = p->role == ROLE_REQUEST && who == p->node;

	if (w->count == w->step)
		return;
	if (is_plain && w->is_last_plain && repeats_last_step(w)) {
		w->lines[w->last_step].who = words_join(w->arena, w->lines[w->last_step].who, ", ", who);
		w->count = w->step;
		return;
	}
	w->lines[w->step].who = who;
	w->last_step = w->step;
	w->step = w->count;
	w->is_last_plain = is_plain;
}

/* A tab would begin the place. */
static const struct explanation_change *
finish_lines(const struct writer *w)
{
	const struct explanation_change *next = NULL;

	for (size_t i = w->count; i-- > 0;) {
		const struct line *line = &w->lines[i];
		struct explanation_change *change = arena_alloc(w->arena, sizeof(*change));
		char *text = line->who != NULL ? arena_printf(w->arena, "%s: %s", line->who, line->text)
					       : arena_printf(w->arena, "    %s", line->text);

		for (char *tab = text; (tab = strchr(tab, '\t')) != NULL;)
			*tab = ' ';
		*change =
		    (struct explanation_change){text, *line->place != '\0' ? line->place : NULL, line->is_detail, next};
		next = change;
	}
	return next;
}

/* Returns the other inputs that a step may have worked on, as "row 9 or a timer", or NULL. */
static const char *
others_of(const struct writer *w, const struct placed *p)
{
	const struct value *ids = evidence_field(p->step, "or-after");
	const struct transcript *t = &w->e->transcript;
	const size_t count = evidence_length(ids) + (size_t)evidence_number(p->step, "or-earlier");
	const char *others = NULL;

	for (size_t i = 0; i < evidence_length(ids) && count <= OTHER_ROWS; i++) {
		const struct trace_message *m = message_with(t->trace, evidence_item(ids, i));
		const size_t row = m != NULL ? transcript_entry(t, m)->row : 0;

		others =
		    words_join(w->arena, others, " or ", row != 0 ? arena_printf(w->arena, "row %zu", row) : "init");
	}
	if (count > OTHER_ROWS)
		others = arena_printf(w->arena, "%zu earlier messages", count);
	if (value_get(p->step, "or-timer") != NULL)
		others = words_join(w->arena, others, " or ", "a timer");
	return others;
}

static const char *
who_of(const struct writer *w, const struct placed *p, bool has_time)
{
	const char *who = p->node, *others = others_of(w, p);

	if (p->role == ROLE_TIMER)
		who = arena_printf(w->arena, "%s on a timer", p->node);
	else if (p->role == ROLE_RESTART && w->e->transcript.rows[w->number].kind != TRANSCRIPT_RESTART)
		who = arena_printf(w->arena, "%s after its restart", p->node);
	else if (p->role == ROLE_REPLY && w->e->transcript.rows[w->number].message_count > 1)
		who = arena_printf(
		    w->arena, "%s at %s's reply", p->node, trace_name(w->e->transcript.trace, p->message->src));
	else if (p->role == ROLE_REPLY)
		who = arena_printf(w->arena, "%s at the reply", p->node);
	if (has_time && evidence_number(p->step, "time") >= 0)
		who = arena_printf(w->arena, "%s at %s", who, words_time(w->arena, evidence_number(p->step, "time")));
	return others != NULL ? arena_printf(w->arena, "%s (for this or %s)", who, others) : who;
}

/*
 * Returns "node.c:12, 14" for "node.c:12" and "node.c:14". Returns NULL if two changes cannot share a line. One that
 * several lines have made shares only with its like.
 */
static const char *
join_places(struct arena *arena, const char *places, const char *place)
{
	const size_t file = strcspn(place, ":") + 1;
	const char *last = strrchr(places, ' ') != NULL ? strrchr(places, ' ') + 1 : places + MIN(file, strlen(places));

	if (*places == '\0' || *place == '\0' || file > strlen(place) || strchr(place + file, ',') != NULL)
		return strcmp(places, place) == 0 ? places : NULL;
	if (strncmp(places, place, file) != 0)
		return NULL;
	return strcmp(last, place + file) == 0 ? places : arena_printf(arena, "%s, %s", places, place + file);
}

/* Returns the places without their file, if that can only be the one of the rows. */
static const char *
shortest(const struct writer *w, const char *places)
{
	return w->has_one_file ? places + strcspn(places, ":") : places;
}

/* Adds one line with the changes from `*next` on. Its place gets the file and the function if there is room. */
static void
add_packed(struct writer *w, size_t margin, const struct value *changes, size_t *next)
{
	const struct value *first = evidence_item(changes, (*next)++);
	const char *text = evidence_text(first, "text"), *places = evidence_text(first, "place");
	const char *function = evidence_text(first, "function"), *whole;
	const size_t room = COLUMNS - MIN(margin + strlen(":   "), COLUMNS);

	for (; *next < evidence_length(changes); ++*next) {
		const struct value *change = evidence_item(changes, *next);
		const char *longer = words_join(w->arena, text, "; ", evidence_text(change, "text"));
		const char *joined = join_places(w->arena, places, evidence_text(change, "place"));

		if (joined == NULL || strlen(longer) + strlen(shortest(w, joined)) > room)
			break;
		text = longer;
		places = joined;
		function = strcmp(function, evidence_text(change, "function")) == 0 ? function : "";
	}
	whole = *function != '\0' ? words_join(w->arena, function, ", ", places) : places;
	if (strlen(text) + strlen(whole) <= room)
		add_line(w, text, whole);
	else
		add_line(w, text, strlen(text) + strlen(places) <= room ? places : shortest(w, places));
}

/* Returns the weight with which a line of a step is no detail. From the last witness on, new items explain nothing. */
static int64_t
weight_to_stay(const struct writer *w, const struct placed *p, int line)
{
	if (line == 0 && explanation_is_witness(w->row))
		return CHANGE_PLAIN;
	return p->is_repeat || w->number >= w->last_witness ? CHANGE_HOLDS : CHANGE_ENTRY;
}

static void
add_changes(struct writer *w, const struct placed *p, const struct value *changes)
{
	const char *who = who_of(w, p, p->is_repeat || p->role == ROLE_TIMER);
	const bool shows_all = w->e->is_whole || p->role == ROLE_RESTART;
	size_t next = 0, more;

	for (int line = 0; next < evidence_length(changes); line++) {
		const int64_t weight = weight_at(changes, next);

		if (line >= (weight >= CHANGE_HOLDS ? 2 * STEP_LINES : STEP_LINES) && !shows_all)
			break;
		add_packed(w, strlen(line == 0 ? who : "  "), changes, &next);
		w->lines[w->count - 1].is_detail = !shows_all && weight < weight_to_stay(w, p, line);
	}
	more = evidence_length(changes) - next + (size_t)evidence_number(p->step, "more");
	if (more > 0 && next > 0)
		w->lines[w->count - 1].text =
		    arena_printf(w->arena, "%s; and %zu more", w->lines[w->count - 1].text, more);
	end_step(w, p, who);
}

/* ---- the steps of a row -------------------------------------------------------------- */

/* Returns how many steps like this one, before or behind it, have changes that may be left out. */
static size_t
count_alike(const struct row_steps *row, const struct placed *p, bool behind)
{
	size_t count = 0;

	for (const struct placed *other = behind ? p + 1 : row->items; other < (behind ? row->items + row->count : p);
	     other++)
		count += is_alike(other, p) && evidence_length(other->changes) > 0 &&
			 weight_at(other->changes, 0) < CHANGE_OVERWRITES;
	return count;
}

/* Returns the changes of a step on a timer that no later one of this row changes again, as those of a clock. */
static const struct value *
lasting_changes(struct arena *arena, const struct row_steps *row, const struct placed *p)
{
	struct value *lasting = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; i < evidence_length(p->changes); i++) {
		const struct value *change = evidence_item(p->changes, i);
		bool is_last = true;

		for (const struct placed *later = p + 1; is_last && later < row->items + row->count; later++)
			for (size_t k = 0; is_alike(later, p) && k < evidence_length(later->changes); k++)
				is_last &= strcmp(evidence_text(change, "name"),
					       evidence_text(evidence_item(later->changes, k), "name")) != 0;
		if (is_last)
			value_push(arena, lasting, change);
	}
	return lasting;
}

/* Returns how often a node has got the messages that a row stands for, or their replies. */
static size_t
count_arrivals(const struct explanation *e, size_t number, const struct placed *p)
{
	size_t count = 0;

	for (; number != 0; number = e->slice.next[number]) {
		const struct transcript_row *row = &e->transcript.rows[number];

		for (const struct trace_message *m = row->message; m < row->message + row->message_count; m++) {
			const struct trace_message *got =
			    p->role == ROLE_REPLY ? transcript_entry(&e->transcript, m)->reply : m;

			count += got != NULL && got->dest == p->message->dest ? (size_t)got->copies : 0;
		}
	}
	return count;
}

/* A reply is one, and so is any message that goes back to the sender of its cause. */
static bool
is_answer(const struct transcript *t, const struct placed *p)
{
	const struct trace_message *cause = trace_cause(t->trace, p->message);

	return p->role == ROLE_REPLY || (cause != NULL && cause->src == p->message->dest);
}

static bool
has_value_of_finding(const struct writer *w, const struct trace_message *m)
{
	struct buffer fields = {0};
	bool has_value;

	for (size_t i = 0; i < trace_field_count(m); i++) {
		if (!trace_is_envelope(trace_field_name(m, i)->text))
			json_write(&fields, evidence_field(m->body, trace_field_name(m, i)->text));
		buffer_append_char(&fields, ' ');
	}
	has_value = state_values_in_text(w->values, buffer_string(&fields));
	buffer_free(&fields);
	return has_value;
}

/*
 * A bare question, an acknowledgement, and a reply that is only passed on, are not meant to change anything. An answer
 * is more than an acknowledgement if it brings a value of the finding that its cause did not have.
 */
static bool
brings_news(const struct writer *w, const struct placed *p)
{
	const struct transcript *t = &w->e->transcript;
	const struct trace_message *cause;
	bool has_fields = false;

	if ((p->role != ROLE_REQUEST && p->role != ROLE_REPLY) ||
	    t->trace->endpoints[p->message->src].kind != ENDPOINT_NODE)
		return false;
	cause = p->role == ROLE_REPLY ? transcript_entry(t, p->message)->request : trace_cause(t->trace, p->message);
	if (!w->e->is_whole && is_answer(t, p) &&
	    (!has_value_of_finding(w, p->message) || has_value_of_finding(w, cause)))
		return false;
	for (size_t i = 0; i < trace_field_count(p->message); i++)
		has_fields |= !trace_is_envelope(trace_field_name(p->message, i)->text);
	if (p->role == ROLE_REPLY)
		return has_fields && value_get(p->step, "sent") == NULL;
	return has_fields || transcript_entry(t, p->message)->reply == NULL;
}

/* Says that a peer's message has changed nothing, once for a row. It names the time unless that holds for all repeats.
 */
static void
add_quiet(struct writer *w, const struct row_steps *row, const struct placed *p)
{
	const char *words = evidence_text(p->step, "quiet");
	size_t same = 0;

	if (*words == '\0' || !brings_news(w, p))
		return;
	for (const struct placed *other = row->items; other < row->items + row->count; other++) {
		if (!is_alike(other, p) || strcmp(evidence_text(other->step, "quiet"), words) != 0)
			continue;
		if (other < p)
			return;
		same++;
	}
	add_line(w, words, "");
	end_step(w, p, who_of(w, p, same != count_arrivals(w->e, w->number, p)));
}

static void
add_omission(struct writer *w, const struct placed *p, size_t count)
{
	add_line(w, arena_printf(w->arena, "... %s with changes", words_count(w->arena, count, "more step")), "");
	end_step(w, p, who_of(w, p, false));
}

static void
write_row(struct writer *w, const struct row_steps *row)
{
	w->number = w->row->shown != NULL ? w->row->shown->number : 0;
	for (const struct placed *p = row->items; p < row->items + row->count; p++) {
		size_t before, behind;

		if (evidence_length(p->changes) == 0) {
			add_quiet(w, row, p);
			continue;
		}
		before = count_alike(row, p, false);
		behind = count_alike(row, p, true);
		if (p->role == ROLE_TIMER && !w->e->is_whole)
			add_changes(w, p, lasting_changes(w->arena, row, p));
		else if (w->e->is_whole || p->role == ROLE_RESTART || before + 1 < REPEAT_STEPS || behind == 0 ||
			 weight_at(p->changes, 0) == CHANGE_OVERWRITES)
			add_changes(w, p, p->changes);
		else if (before + 1 == REPEAT_STEPS)
			add_omission(w, p, behind);
	}
	w->row->changes = finish_lines(w);
	free(w->lines);
}

static bool
has_one_file(const struct value *files)
{
	size_t count = 0;

	for (size_t i = 0; i < evidence_length(files); i++)
		count += evidence_length(evidence_field(evidence_item(files, i), "lines")) > 0;
	return count == 1;
}

/* Returns the sentence that names the variables which are left out, or NULL. */
static const char *
noise_words(struct arena *arena, const struct value *noise)
{
	const char **names = arena_alloc(arena, noise->count * sizeof(*names));

	for (size_t i = 0; i < noise->count; i++)
		names[i] = noise->items[i]->text;
	if (noise->count == 0)
		return NULL;
	return arena_printf(arena, "Only --transcript follows %s, which %s in most steps.",
	    words_list(arena, names, noise->count), noise->count == 1 ? "changes" : "change");
}

void
state_rows_choose(struct explanation *e, const struct value *source)
{
	const struct value *steps = value_get(source, "changes");
	bool *overwrites = arena_zero(&e->arena, e->transcript.count + 1), is_lacking = false;

	for (size_t i = 0; i < evidence_length(steps) && e->slice.left_out > 0; i++) {
		const struct value *step = evidence_item(steps, i), *changes = evidence_field(step, "changed");
		const struct trace_message *m = message_with(e->transcript.trace, evidence_field(step, "after"));
		size_t row;

		if (m == NULL)
			m = message_with(e->transcript.trace, evidence_item(evidence_field(step, "sent"), 0));
		if (m == NULL || (row = transcript_entry(&e->transcript, m)->row) == 0)
			continue;
		for (size_t k = 0; k < evidence_length(changes); k++)
			overwrites[row] |= weight_at(changes, k) == CHANGE_OVERWRITES;
		is_lacking |= overwrites[row] && e->slice.shown_as[row] == 0;
	}
	if (is_lacking)
		explanation_choose_rows(e, overwrites);
}

void
state_rows_attach(struct explanation *e, const struct value *source)
{
	const struct value *steps = value_get(source, "changes"), *noise = &value_nil;
	const bool is_one_file = has_one_file(value_get(source, "files"));
	struct value *shown = value_collection(&e->arena, VALUE_VECTOR);
	struct state_values values;
	struct row_steps *rows;
	size_t *indices, last_witness = SIZE_MAX;

	e->state_note = words_join(
	    &e->arena, evidence_text(source, "limit"), " ", e->is_whole ? evidence_text(source, "minor-limit") : NULL);
	if (evidence_length(steps) == 0 || e->row_count == 0)
		return;
	values = state_values_of(&e->finding);
	rows = memory_zero(e->row_count * sizeof(*rows));
	indices = memory_zero((e->transcript.count + 1) * sizeof(*indices));
	for (size_t i = 0; i < e->row_count; i++) {
		if (e->rows[i].shown != NULL)
			indices[e->rows[i].shown->number] = i + 1;
		if (e->rows[i].shown != NULL && e->rows[i].shown->is_witness)
			last_witness = e->rows[i].shown->number;
	}
	for (size_t i = 0; i < evidence_length(steps); i++)
		if (add_step(e, rows, indices, evidence_item(steps, i)) &&
		    value_get(evidence_item(steps, i), "restart") == NULL)
			value_push(&e->arena, shown, evidence_item(steps, i));
	if (!e->is_whole) {
		noise = state_noise_find(&e->arena, &values, shown);
		e->state_note = words_join(&e->arena, noise_words(&e->arena, noise), " ", e->state_note);
	}
	for (size_t i = 0; i < e->row_count; i++) {
		struct writer writer = {.e = e,
		    .arena = &e->arena,
		    .values = &values,
		    .row = &e->rows[i],
		    .last_witness = last_witness,
		    .has_one_file = is_one_file};

		for (size_t k = 0; k < rows[i].count && !e->is_whole; k++)
			choose_changes(&writer, &rows[i].items[k], noise);
		if (rows[i].count > 0)
			write_row(&writer, &rows[i]);
		free(rows[i].items);
	}
	free(indices);
	free(rows);
}
