/* Writes each kind of thing as an array of rows. Times are microseconds, but those of faults are nanoseconds. */
#include "page_data.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "bands.h"
#include "caption.h"
#include "cycle_figure.h"
#include "encode.h"
#include "harness/run/store/remarks.h"
#include "harness/value/excerpt.h"
#include "harness/value/text/text_write.h"
#include "memory.h"
#include "page_source.h"

#define BODY_MIN    200 /* bytes of a message or a value that are always there */
#define BODY_MAX    6400
#define BODIES_MAX  ((size_t)4 << 20) /* bytes of all bodies, unless that would cut them below BODY_MIN */
#define LINES_BYTES ((size_t)3 << 20) /* of all printed lines and claims */
#define LEFT_OUT    SIZE_MAX

struct writer {
	const struct scene *scene;
	const struct recording *recording;
	const struct explanation *listed; /* has the rows; NULL: there are none */
	struct buffer *json, text;
	size_t *numbers; /* of each message of the trace on the page, or LEFT_OUT */
	struct page_extent extent;
};

/* ---- rows ---------------------------------------------------------------- */

static inline void
separate(struct writer *w)
{
	if (w->json->bytes[w->json->length - 1] != '[')
		buffer_append_char(w->json, ',');
}

static void
begin_row(struct writer *w)
{
	separate(w);
	buffer_append_string(w->json, "\n[");
}

static void
end_row(struct writer *w)
{
	buffer_append_char(w->json, ']');
}

static void
add_number(struct writer *w, int64_t number)
{
	separate(w);
	encode_integer(w->json, number);
}

static void
add_time(struct writer *w, int64_t ns)
{
	add_number(w, ns / 1000);
}

/* NULL becomes an empty string. */
static void
add_string(struct writer *w, const char *text)
{
	separate(w);
	text_write(w->json, text != NULL ? text : "", text != NULL ? strlen(text) : 0, TEXT_JSON);
}

/* Adds what was put into `text`, and empties that. */
static void
add_text(struct writer *w)
{
	add_string(w, buffer_string(&w->text));
	w->text.length = 0;
}

/* ---- messages ------------------------------------------------------------ */

/* Returns the message that a click on a row leads to, or NULL. */
static const struct trace_message *
message_of(const struct writer *w, const struct explanation_row *row)
{
	return row->shown != NULL && w->recording->trace->message_count > 0
		   ? focus_of_row(w->listed, row->shown->number)
		   : NULL;
}

static void
number_messages(struct writer *w)
{
	const struct trace *trace = w->recording->trace;

	w->numbers = memory_alloc((trace->message_count + 1) * sizeof(*w->numbers));
	for (size_t i = 0; i < trace->message_count; i++)
		w->numbers[i] = focus_has(&w->scene->focus, &trace->messages[i]) ? 0 : LEFT_OUT;
	for (size_t place = w->scene->first; place < w->scene->end; place++)
		w->numbers[trace->events[place].message] = 0;
	for (size_t i = 0; w->listed != NULL && !w->listed->is_whole && i < w->listed->row_count; i++)
		if (message_of(w, &w->listed->rows[i]) != NULL)
			w->numbers[message_of(w, &w->listed->rows[i]) - trace->messages] = 0;
	for (size_t i = 0; i < trace->message_count; i++)
		if (w->numbers[i] != LEFT_OUT)
			w->numbers[i] = w->extent.messages++;
}

static void
write_body(struct buffer *to, const struct trace_message *m, size_t max)
{
	if (m->body != NULL)
		excerpt_json(to, m->body, max);
	else
		buffer_append_string(to, m->excerpt);
}

/* Returns how long a body may be, so that all of them fit. */
static size_t
body_limit(struct writer *w)
{
	const struct trace *trace = w->recording->trace;
	size_t *lengths = memory_zero((w->extent.messages + 1) * sizeof(*lengths)), limit = BODY_MAX;

	for (size_t i = 0; i < trace->message_count; i++) {
		if (w->numbers[i] == LEFT_OUT)
			continue;
		write_body(&w->text, &trace->messages[i], BODY_MAX);
		lengths[w->numbers[i]] = w->text.length;
		w->text.length = 0;
	}
	for (; limit > BODY_MIN; limit /= 2) {
		size_t sum = 0;

		for (size_t i = 0; i < w->extent.messages; i++)
			sum += lengths[i] < limit ? lengths[i] : limit;
		if (sum <= BODIES_MAX)
			break;
	}
	free(lengths);
	return limit;
}

static void
add_endpoints(struct writer *w)
{
	static const char *const kinds[] = {"client", "node", "service"};
	const struct trace *trace = w->recording->trace;

	for (size_t e = 0; e < trace->endpoint_count; e++) {
		begin_row(w);
		add_string(w, trace->endpoints[e].name);
		add_string(w, kinds[trace->endpoints[e].kind]);
		end_row(w);
	}
}

static void
add_messages(struct writer *w)
{
	const struct trace *trace = w->recording->trace;
	size_t limit = body_limit(w);

	for (size_t i = 0; i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i];
		const size_t row = w->listed != NULL ? transcript_entry(&w->listed->transcript, m)->row : 0;
		bool told = focus_has(&w->scene->focus, m);

		if (w->numbers[i] == LEFT_OUT)
			continue;
		begin_row(w);
		add_number(w, m->src);
		add_number(w, m->dest);
		excerpt_text(&w->text, m->type, strlen(m->type), BODY_MIN);
		add_text(w);
		if (told && cycle_figure_number(w->listed, row) > 0)
			buffer_printf(&w->text, "T%zu, ", cycle_figure_number(w->listed, row));
		caption_write(&w->text, trace, m, CAPTION_BYTES);
		add_text(w);
		write_body(&w->text, m, told ? BODY_MAX : limit);
		add_text(w);
		add_string(w, m->dropped);
		add_number(w, told);
		add_number(w, w->scene->flow.repeats[i]);
		add_number(w, m->untrue);
		add_number(w, (int64_t)row);
		end_row(w);
	}
}

static void
add_events(struct writer *w)
{
	const struct trace *trace = w->recording->trace;

	for (size_t place = 0; place < trace->event_count; place++) {
		const struct trace_event *event = &trace->events[place];

		if (w->numbers[event->message] == LEFT_OUT)
			continue;
		begin_row(w);
		add_number(w, (int64_t)place);
		add_time(w, event->time_ns);
		add_number(w, event->what);
		add_number(w, (int64_t)w->numbers[event->message]);
		end_row(w);
	}
}

/* ---- what nodes said ----------------------------------------------------- */

/* Of the changes before the window it takes those that the states at its beginning are made of. */
static bool *
choose_remarks(struct writer *w)
{
	const struct remarks *remarks = w->recording->remarks;
	bool *chosen = memory_zero((remarks->count + 1) * sizeof(*chosen));
	size_t bytes = 0;

	for (size_t i = remarks->count; i-- > 0;) {
		const struct remark *remark = &remarks->items[i];
		const struct remark *next = remark->next != REMARK_NONE ? &remarks->items[remark->next] : NULL;

		chosen[i] = remark->at.place >= w->scene->first && remark->at.place <= w->scene->end;
		if (remark->kind == REMARK_STATE && remark->at.place < w->scene->first)
			chosen[i] = next == NULL || next->at.place >= w->scene->first ||
				    (chosen[remark->next] && next->head + next->tail > 0);
		if (remark->kind != REMARK_STATE && chosen[i] && (bytes += 30 + strlen(remark->text)) > LINES_BYTES) {
			chosen[i] = false;
			w->extent.lacks_lines = true;
		}
	}
	return chosen;
}

static void
add_remarks(struct writer *w)
{
	const struct remarks *remarks = w->recording->remarks;
	const struct focus *focus = &w->scene->focus;
	bool *chosen = choose_remarks(w);

	for (size_t i = 0; i < remarks->count; i++) {
		const struct remark *remark = &remarks->items[i];
		bool told = remark == focus->claims[0] || remark == focus->claims[1];

		if (!chosen[i] && !told)
			continue;
		begin_row(w);
		add_number(w, (int64_t)remark->at.place);
		add_time(w, remark->at.time - remarks->origin);
		add_number(w, remark->kind);
		add_string(w, remark->at.node);
		add_string(w, remark->text);
		add_number(w, told);
		add_string(w, remark->member);
		add_number(w, (int64_t)remark->head);
		add_number(w, (int64_t)remark->tail);
		end_row(w);
	}
	free(chosen);
}

/* ---- faults and operations ----------------------------------------------- */

static bool
is_on_page(const struct scene *scene, const struct spell *spell)
{
	for (size_t i = 0; i < scene->focus.message_count; i++)
		if (scene->focus.messages[i]->sent < spell->to && scene->focus.messages[i]->ended >= spell->from)
			return true;
	return spell->to >= scene->first && spell->from <= scene->end;
}

/* Returns the row of the transcript that the screen has at this index, if that is about a fault, or else NULL. */
static const struct transcript_row *
fault_row(const struct writer *w, size_t index)
{
	const struct slice_row *shown = w->listed->rows[index].shown;
	const struct transcript_row *row = shown != NULL ? &w->listed->transcript.rows[shown->number] : NULL;

	return row != NULL && row->kind != TRANSCRIPT_MESSAGE && row->kind != TRANSCRIPT_OPERATION ? row : NULL;
}

static void
add_spell(struct writer *w, const char *kind, const struct spell *spell, const size_t rows[2])
{
	begin_row(w);
	add_string(w, kind);
	add_string(w, spell->node);
	add_string(w, spell->begins);
	add_string(w, spell->ends);
	add_number(w, (int64_t)spell->from);
	add_number(w, spell->to != TRACE_NEVER ? (int64_t)spell->to : -1);
	add_number(w, spell->from_ns);
	add_number(w, spell->to_ns);
	add_number(w, (int64_t)rows[0]);
	add_number(w, (int64_t)rows[1]);
	end_row(w);
}

/* A fault on the screen that has no spell, such as the drop of one message, gets one without a length. */
static void
add_spells(struct writer *w)
{
	const struct transcript *t = w->listed != NULL ? &w->listed->transcript : NULL;
	size_t(*rows)[2] = memory_zero((w->scene->spell_count + 1) * sizeof(*rows));

	for (size_t i = 0; t != NULL && i < w->listed->row_count; i++) {
		const struct transcript_row *row = fault_row(w, i);
		bool has_spell = false;

		for (size_t k = 0; row != NULL && k < 2 * w->scene->spell_count; k++)
			if (spell_has_row(&w->scene->spells[k / 2], k % 2 == 1, t, row)) {
				rows[k / 2][k % 2] = (size_t)(row - t->rows);
				has_spell = true;
			}
		if (row != NULL && !has_spell && row->message == NULL)
			add_spell(w, "",
			    &(struct spell){.begins = w->listed->rows[i].what,
				.from = spell_place_of_row(t, row),
				.to = spell_place_of_row(t, row),
				.from_ns = row->time_ns,
				.to_ns = row->time_ns},
			    (size_t[]){(size_t)(row - t->rows), 0});
	}
	for (size_t i = 0; i < w->scene->spell_count; i++)
		if (is_on_page(w->scene, &w->scene->spells[i]) || rows[i][0] + rows[i][1] > 0)
			add_spell(w, faults[w->scene->spells[i].kind].name, &w->scene->spells[i], rows[i]);
	free(rows);
}

static void
add_operation(struct writer *w, const struct op *op, bool told)
{
	const struct op *invocation =
	    op->type != OP_INVOKE && op->pair >= 0 ? &w->recording->history->ops[op->pair] : op;

	begin_row(w);
	add_number(w, op->process);
	buffer_append_char(&w->text, 'c');
	encode_integer(&w->text, invocation->client);
	add_text(w);
	add_string(w, op->node);
	add_string(w, op->f);
	excerpt_json(&w->text, op->value, BODY_MIN);
	add_text(w);
	add_string(w, op_type_name(op->type));
	add_time(w, invocation->time);
	add_time(w, op->time);
	add_number(w, told);
	add_number(w, told && op->timed_out ? (int64_t)focus_place_at(w->recording->trace, op->time) : -1);
	end_row(w);
}

/* Of too many operations those are there that end with the window or later. */
static void
add_operations(struct writer *w)
{
	const struct history *history = w->recording->history;
	const struct focus *focus = &w->scene->focus;
	size_t count = 0;

	for (size_t index = 0; index < history->count; index++) {
		const struct op *op = &history->ops[index];
		bool told = false, fits = (history->count <= 2 * SCENE_MESSAGES || op->time >= w->extent.from_ns) &&
					  count < SCENE_MESSAGES;

		for (size_t i = 0; i < focus->op_count; i++)
			told = told || focus->ops[i] == op;
		if (told || (fits && op_is_client(op) && op->type != OP_INVOKE)) {
			add_operation(w, op, told);
			count++;
		}
	}
}

/* They are in the order of those on the screen. */
static void
add_rows(struct writer *w)
{
	for (size_t i = 0; w->listed != NULL && i < w->listed->row_count; i++) {
		const struct explanation_row *row = &w->listed->rows[i];
		const struct trace_message *m = message_of(w, row);

		begin_row(w);
		add_number(
		    w, row->shown != NULL ? (int64_t)transcript_number(&w->listed->transcript, row->shown->number) : 0);
		add_time(w, row->time_ns);
		add_number(w, m != NULL ? (int64_t)w->numbers[m - w->recording->trace->messages] : -1);
		if (explanation_is_witness(row))
			buffer_printf(&w->text, "%s%s%s%s%s", row->who, *row->who != '\0' ? ": " : "", row->what,
			    *row->outcome != '\0' ? " → " : "", row->outcome);
		add_text(w);
		end_row(w);
	}
}

/* ---- the whole ----------------------------------------------------------- */

static void
find_extent(struct writer *w)
{
	const struct scene *scene = w->scene;
	const struct trace *trace = w->recording->trace;
	int64_t last = scene->end > 0 ? trace->events[scene->end - 1].time_ns : 0,
		end = history_end(w->recording->history);
	bool to_the_end = scene->end == trace->event_count && w->recording->sent <= trace->message_count;
	const struct remarks *remarks = w->recording->remarks;

	w->extent.from_ns = scene->first > 0 ? trace->events[scene->first].time_ns : 0;
	w->extent.to_ns = to_the_end && end > last ? end : last;
	if (to_the_end && remarks->count > 0) /* a timer may make a claim long after the last message */
		w->extent.to_ns = MAX(w->extent.to_ns, remarks->items[remarks->count - 1].at.time - remarks->origin);
	w->extent.lacks_lines = remarks->full && remarks->items[remarks->count - 1].at.place <= scene->end;
}

struct page_extent
page_data_write(struct buffer *json, const struct scene *scene)
{
	static const struct {
		const char *name;
		void (*add)(struct writer *);
	} tables[] = {{"endpoints", add_endpoints}, {"messages", add_messages}, {"events", add_events},
	    {"remarks", add_remarks}, {"spells", add_spells}, {"operations", add_operations}, {"rows", add_rows}};
	const struct focus *focus = &scene->focus;
	struct writer w = {
	    .scene = scene, .recording = scene->recording, .listed = recording_rows(scene->recording), .json = json};

	find_extent(&w);
	number_messages(&w);
	buffer_printf(json, "{\"simulated\":%s,\"first\":%zu,\"end\":%zu,\"from\":%" PRId64 ",\"to\":%" PRId64,
	    w.recording->simulated ? "true" : "false", scene->first, scene->end, w.extent.from_ns / 1000,
	    w.extent.to_ns / 1000 + 1);
	if (focus->found)
		buffer_printf(json,
		    ",\"focus\":{\"place\":%zu,\"time\":%" PRId64 ",\"from\":%" PRId64 ",\"to\":%" PRId64 "}",
		    focus->place, focus->time_ns / 1000, focus->from_ns / 1000, focus->to_ns / 1000);
	if (focus->decisive != NULL)
		buffer_printf(json, ",\"decisive\":%zu", w.numbers[focus->decisive - w.recording->trace->messages]);
	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
		buffer_printf(json, ",\n\"%s\":[", tables[i].name);
		tables[i].add(&w);
		buffer_append_char(json, ']');
	}
	page_source_write(json, scene, w.numbers);
	buffer_append_char(json, '}');
	free(w.numbers);
	buffer_free(&w.text);
	return w.extent;
}
