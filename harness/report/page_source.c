/* Copies senders and steps while they fit, those of the failure first, and only the text around their lines. */
#include "page_source.h"

#include <string.h>

#include "harness/value/bisect.h"
#include "harness/value/excerpt.h"
#include "harness/value/number_map.h"

#define SOURCE_BYTES ((size_t)2 << 20) /* after these, nothing more is begun */
#define TEXT_MAX     240               /* bytes of a line, a name, or the values of a line */
#define CONTEXT      2                 /* lines before and after one that ran */

struct copier {
	const struct scene *scene;
	const struct trace *trace;
	const size_t *numbers;
	const struct value *source;
	struct buffer files, texts, turns, senders, changes; /* each item follows a comma */
	struct number_map known_files, known_texts, known_turns;
};

static bool
is_full(const struct copier *c)
{
	return c->files.length + c->texts.length + c->turns.length + c->senders.length + c->changes.length >
	       SOURCE_BYTES;
}

/* Returns whether the key is new. */
static bool
add_once(struct number_map *known, uint64_t key)
{
	return (*number_map_add(known, key, 0))++ == 0;
}

/* Appends a comma and a string. */
static void
add_excerpt(struct buffer *to, const char *text)
{
	struct buffer cut = {0};

	excerpt_text(&cut, text, strlen(text), TEXT_MAX);
	text = buffer_string(&cut);
	buffer_append_char(to, ',');
	json_write(to, &(struct value){.type = VALUE_STRING, .text = text, .length = cut.length});
	buffer_free(&cut);
}

/* Returns the message whose id is under this key, or NULL. */
static const struct trace_message *
message_under(const struct copier *c, const struct value *map, const char *key)
{
	const int64_t id = evidence_number(map, key);
	size_t i;

	BISECT(i, 0, c->trace->message_count, c->trace->messages[i].id >= id);
	if (value_get(map, key) == NULL || i == c->trace->message_count || c->trace->messages[i].id != id)
		return NULL;
	return &c->trace->messages[i];
}

/* Returns -1 for NULL, and for a message that is not on the page. */
static long
number_on_page(const struct copier *c, const struct trace_message *m)
{
	const size_t number = m != NULL ? c->numbers[m - c->trace->messages] : SIZE_MAX;

	return number != SIZE_MAX ? (long)number : -1;
}

static bool
is_codeless(const struct value *file, size_t number)
{
	const struct value *numbers = value_get(file, "codeless");
	size_t i;

	BISECT(i, 0, evidence_length(numbers), evidence_item(numbers, i)->integer >= (int64_t)number);
	return evidence_item(numbers, i)->integer == (int64_t)number;
}

static void
copy_context(struct copier *c, size_t file, size_t number)
{
	const struct value *map = evidence_item(value_get(c->source, "files"), file), *lines = value_get(map, "lines");

	if (add_once(&c->known_files, file)) {
		buffer_printf(&c->files, ",[%zu", file);
		add_excerpt(&c->files, evidence_text(map, "name"));
		buffer_append_char(&c->files, ']');
	}
	for (size_t i = number > CONTEXT ? number - CONTEXT : 1; i <= number + CONTEXT; i++) {
		if (i > evidence_length(lines) || !add_once(&c->known_texts, (uint64_t)file << 32 | i))
			continue;
		buffer_printf(&c->texts, ",\n[%zu,%zu", file, i);
		add_excerpt(&c->texts, evidence_name(evidence_item(lines, i - 1)));
		buffer_append_string(&c->texts, is_codeless(map, i) ? ",1]" : "]");
	}
}

static void
copy_line(struct copier *c, struct buffer *to, const struct value *line)
{
	const size_t file = (size_t)evidence_item(line, 0)->integer, number = (size_t)evidence_item(line, 1)->integer;

	buffer_printf(to, ",[%zu,%zu", file, number);
	for (size_t i = 2; i < evidence_length(line); i++)
		add_excerpt(to, evidence_name(evidence_item(line, i)));
	buffer_append_char(to, ']');
	copy_context(c, file, number);
}

/* It leaves out a step that does not fit whole: the rest of its lines would seem not to have run. */
static void
copy_step(struct copier *c, size_t index)
{
	const struct value *step = evidence_item(value_get(c->source, "steps"), index);
	const struct value *lines = value_get(step, "lines");
	const size_t before = c->turns.length;

	if (evidence_length(lines) == 0 || !add_once(&c->known_turns, index))
		return;
	buffer_printf(&c->turns, ",\n[%zu", index);
	add_excerpt(&c->turns, evidence_text(step, "node"));
	buffer_printf(&c->turns, ",%lld,%ld", (long long)evidence_number(step, "time") / 1000,
	    number_on_page(c, message_under(c, step, "after")));
	for (size_t i = 0; i < evidence_length(lines) && !is_full(c); i++)
		copy_line(c, &c->turns, evidence_item(lines, i));
	buffer_append_char(&c->turns, ']');
	if (is_full(c))
		c->turns.length = before;
}

/* Copies what belongs to the messages of the explanation, or all the rest. */
static void
copy_part(struct copier *c, bool told)
{
	const struct value *senders = value_get(c->source, "senders"), *steps = value_get(c->source, "steps");

	for (size_t i = 0; i < evidence_length(senders) && !is_full(c); i++) {
		const struct value *sender = evidence_item(senders, i);
		const struct trace_message *m = message_under(c, sender, "message");
		const size_t step = (size_t)evidence_number(sender, "step");

		if (number_on_page(c, m) < 0 || focus_has(&c->scene->focus, m) != told)
			continue;
		buffer_printf(&c->senders, ",\n[%ld,%zu,%d", number_on_page(c, m), step,
		    strncmp(evidence_text(sender, "place"), "after ", strlen("after ")) == 0);
		copy_line(c, &c->senders, value_get(sender, "line"));
		buffer_append_char(&c->senders, ']');
		copy_step(c, step);
	}
	for (size_t i = 0; i < evidence_length(steps) && !is_full(c); i++) {
		const struct trace_message *m = message_under(c, evidence_item(steps, i), "after");

		if (m == NULL ? !told : number_on_page(c, m) >= 0 && focus_has(&c->scene->focus, m) == told)
			copy_step(c, i);
	}
}

static void
copy_changes(struct copier *c, const struct value *step)
{
	const struct value *changed = value_get(step, "changed");
	const struct trace_message *m = message_under(c, step, "after");

	if ((m != NULL && number_on_page(c, m) < 0) ||
	    (evidence_length(changed) == 0 && value_get(step, "quiet") == NULL))
		return;
	buffer_printf(&c->changes, ",\n[%lld,%ld,%lld", (long long)evidence_number(step, "time") / 1000,
	    number_on_page(c, m), (long long)evidence_number(step, "more"));
	add_excerpt(&c->changes, evidence_text(step, "node"));
	add_excerpt(&c->changes, evidence_text(step, "quiet"));
	if (evidence_length(changed) > 0 &&
	    (value_get(step, "or-after") != NULL || value_get(step, "or-timer") != NULL)) {
		add_excerpt(&c->changes, "For this message, an earlier one, or a timer:");
		add_excerpt(&c->changes, "");
	}
	for (size_t i = 0; i < evidence_length(changed); i++) {
		add_excerpt(&c->changes, evidence_text(evidence_item(changed, i), "text"));
		add_excerpt(&c->changes, evidence_text(evidence_item(changed, i), "place"));
	}
	buffer_append_char(&c->changes, ']');
}

/* Frees the items. */
static void
put_table(struct buffer *json, const char *name, struct buffer *items)
{
	buffer_printf(json, ",\n\"%s\":[%s]", name, items->length > 0 ? buffer_string(items) + 1 : "");
	buffer_free(items);
}

void
page_source_write(struct buffer *json, const struct scene *scene, const size_t *numbers)
{
	const struct recording *r = scene->recording;
	struct copier c = {.scene = scene, .trace = r->trace, .numbers = numbers, .source = r->source};

	if (evidence_length(value_get(r->source, "files")) == 0)
		return;
	copy_part(&c, true);
	for (size_t i = 0; i < evidence_length(value_get(c.source, "changes")) && !is_full(&c); i++)
		copy_changes(&c, evidence_item(value_get(c.source, "changes"), i));
	copy_part(&c, false);
	buffer_printf(json, ",\n\"source\":{\"context\":%d", CONTEXT);
	put_table(json, "files", &c.files);
	put_table(json, "texts", &c.texts);
	put_table(json, "turns", &c.turns);
	put_table(json, "senders", &c.senders);
	put_table(json, "changes", &c.changes);
	buffer_append_char(json, '}');
	number_map_free(&c.known_files);
	number_map_free(&c.known_texts);
	number_map_free(&c.known_turns);
}
