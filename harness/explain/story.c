/* Puts a story together, and prints it. */
#include "story.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "harness/network/loop.h"
#include "harness/value/excerpt.h"

#define BODY_MAX    100 /* bytes of a message's body */
#define FIELDS_MAX  80  /* bytes of its members, if cutting their values is enough */
#define MEMBERS_MAX 120 /* and otherwise */
#define MEMBER_MIN  16  /* bytes that a value keeps */
#define MEMBER_STEP 8
#define VALUE_MAX   60
#define NAMES_MAX   6
#define TEXT_WIDTH  104
#define MARGIN      11

void
story_op(struct story *story, const struct op *op)
{
	for (size_t i = 0; i < story->op_count; i++)
		if (story->ops[i] == op)
			return;
	if (op != NULL && story->op_count < STORY_OPS)
		story->ops[story->op_count++] = op;
}

static int
by_place(const void *left, const void *right)
{
	const struct op *a = *(const struct op *const *)left, *b = *(const struct op *const *)right;

	return (a > b) - (a < b);
}

void
story_order_ops(struct story *story)
{
	if (story->numbered == NULL)
		qsort(story->ops, story->op_count, sizeof(*story->ops), by_place);
}

bool
story_tells(const struct story *story, const struct trace_message *m)
{
	for (size_t i = 0; m != NULL && i < story->fact_count; i++)
		if (story->facts[i].message == m)
			return true;
	return false;
}

void
story_begin_examples(struct story *story)
{
	struct story *before = arena_alloc(story->arena, sizeof(*before));

	story_order_ops(story);
	*before = *story;
	story->before_examples = before;
}

struct story
story_without_examples(const struct story *story)
{
	const struct story *before = story->before_examples != NULL ? story->before_examples : story;
	struct story bare = *story;

	memcpy(bare.ops, before->ops, sizeof(bare.ops));
	bare.op_count = before->op_count;
	memcpy(bare.messages, before->messages, sizeof(bare.messages));
	bare.message_count = before->message_count;
	return bare;
}

void
story_message(struct story *story, const struct trace_message *message)
{
	size_t at = story->message_count;

	for (size_t i = 0; i < story->message_count; i++)
		if (story->messages[i] == message)
			return;
	if (message == NULL || story->message_count == STORY_MESSAGES)
		return;
	for (; at > 0 && story->messages[at - 1]->sent > message->sent; at--)
		story->messages[at] = story->messages[at - 1];
	story->messages[at] = message;
	story->message_count++;
}

static const char *
fact_sentence(const struct story *story, const struct story_fact *fact)
{
	if (fact->time == STORY_UNTIMED)
		return fact->text;
	return arena_printf(story->arena, "At %s %s", story_time(story->arena, fact->time), fact->text);
}

static void
add_fact(struct story *story, struct story_fact fact, const char *fmt, va_list ap)
{
	const char *sentence;
	size_t at = story->fact_count;

	story_message(story, fact.message);
	story_op(story, fact.op);
	fact.text = arena_vprintf(story->arena, fmt, ap);
	sentence = fact_sentence(story, &fact);
	for (size_t i = 0; i < story->fact_count; i++)
		if (strcmp(fact_sentence(story, &story->facts[i]), sentence) == 0)
			return;
	if (story->fact_count == STORY_FACTS)
		return;
	for (; at > 0 && story->facts[at - 1].time > fact.time; at--)
		story->facts[at] = story->facts[at - 1];
	story->facts[at] = fact;
	story->fact_count++;
	story->observed = fact_sentence(story, &story->facts[0]);
	for (size_t i = 1; i < story->fact_count; i++)
		story_printf(story, observed, "%s\n%s", story->observed, fact_sentence(story, &story->facts[i]));
}

void
story_at(struct story *story, int64_t ns, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	add_fact(story, (struct story_fact){.time = ns, .place = TRACE_NEVER}, fmt, ap);
	va_end(ap);
}

void
story_add(struct story *story, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	add_fact(story, (struct story_fact){.time = STORY_UNTIMED, .place = TRACE_NEVER}, fmt, ap);
	va_end(ap);
}

void
story_sent(struct story *story, const struct trace_message *m, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	add_fact(story, (struct story_fact){.time = m->sent_ns, .message = m, .place = m->sent}, fmt, ap);
	va_end(ap);
}

void
story_ended(struct story *story, const struct trace_message *m, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	add_fact(story, (struct story_fact){.time = m->ended_ns, .message = m, .place = m->ended}, fmt, ap);
	va_end(ap);
}

void
story_done(struct story *story, const struct op *op, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	add_fact(story, (struct story_fact){.time = op->time, .op = op, .place = TRACE_NEVER}, fmt, ap);
	va_end(ap);
}

void
story_at_place(struct story *story, const struct trace *trace, size_t place, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	add_fact(story, (struct story_fact){.time = trace->events[place].time_ns, .place = place}, fmt, ap);
	va_end(ap);
}

void
story_arrived(struct story *story, const struct trace *trace, size_t place, const char *fmt, ...)
{
	const struct trace_message *m = &trace->messages[trace->events[place].message];
	const struct trace_message *overtaker = trace_overtaker(trace, place);
	const char *text;
	va_list ap;

	va_start(ap, fmt);
	text = arena_vprintf(story->arena, fmt, ap);
	va_end(ap);
	story_message(story, m);
	if (m->ended != place)
		story_at_place(story, trace, place, "%s That was a duplicate.", text);
	else if (overtaker != NULL)
		story_ended(story, m, "%s That message took %s, and a later %s overtook it.", text,
		    story_time(story->arena, m->ended_ns - m->sent_ns), overtaker->type);
	else
		story_ended(story, m, "%s", text);
}

/* ---- texts ------------------------------------------------------------------------- */

const char *
story_time(struct arena *arena, int64_t ns)
{
	return arena_printf(arena, "%.3f s", (double)ns / S_NS);
}

const char *
story_duration(struct arena *arena, int64_t ns)
{
	if (ns >= S_NS)
		return arena_printf(arena, "%.1f s", (double)ns / S_NS);
	return arena_printf(arena, "%.*f ms", ns < 10 * MS_NS ? 1 : 0, (double)ns / MS_NS);
}

const char *
story_value(struct arena *arena, const struct value *value)
{
	struct buffer text = {0};
	const char *copy;

	excerpt_json(&text, value, VALUE_MAX);
	copy = arena_copy(arena, text.bytes, text.length);
	buffer_free(&text);
	return copy;
}

static bool
is_told(const struct value *key, const struct trace_message *other)
{
	return !trace_is_envelope(key->text) && (other == NULL || value_get(other->body, key->text) == NULL);
}

/* Appends the members of a body, and cuts each value to about `max` bytes. */
static void
write_members(struct buffer *to, const struct value *body, const struct trace_message *other, size_t max)
{
	struct buffer value = {0};

	for (size_t i = 0; body != NULL && body->type == VALUE_MAP && i + 1 < body->count; i += 2) {
		if (!is_told(body->items[i], other))
			continue;
		buffer_printf(to, "%s%s: ", to->length > 0 ? ", " : "", body->items[i]->text);
		value.length = 0;
		json_write(&value, body->items[i + 1]);
		excerpt_items(to, value.bytes, value.length, max);
	}
	buffer_free(&value);
}

/* The longest values are cut first. A cut across members would make the end of one look like that of another. */
const char *
story_body(struct arena *arena, const struct trace_message *m, const struct trace_message *other)
{
	const char *text = *m->type != '\0' ? m->type : "a message";
	struct buffer all = {0}, cut = {0};

	if (m->is_segment) {
		trace_describe_segment(&all, m, m->body, FIELDS_MAX);
		text = arena_copy(arena, all.bytes, all.length);
		buffer_free(&all);
		return text;
	}
	for (size_t max = FIELDS_MAX; max >= MEMBER_MIN; max -= MEMBER_STEP) {
		all.length = 0;
		write_members(&all, m->body, other, max);
		if (all.length <= FIELDS_MAX + MEMBER_STEP)
			break;
	}
	if (all.length > 0) {
		excerpt_items(&cut, all.bytes, all.length, MEMBERS_MAX);
		text = arena_printf(arena, "%s {%s}", text, buffer_string(&cut));
	}
	buffer_free(&all);
	buffer_free(&cut);
	return text;
}

const char *
story_lost(struct arena *arena, const struct trace_message *m)
{
	return strcmp(m->dropped, "loss") == 0 ? "lost" : arena_printf(arena, "lost (%s)", m->dropped);
}

const char *
story_article(struct arena *arena, const char *word)
{
	return arena_printf(arena, "%s %s", word[0] != '\0' && strchr("aeiou", word[0]) != NULL ? "an" : "a", word);
}

const char *
story_list(struct arena *arena, const char *const *names, size_t count)
{
	size_t shown = count > NAMES_MAX ? NAMES_MAX - 1 : count;
	const char *text = count > 0 ? names[0] : "";

	for (size_t i = 1; i < shown; i++)
		text = arena_printf(arena, "%s%s %s", text, i + 1 == count ? " and" : ",", names[i]);
	return shown == count ? text : arena_printf(arena, "%s and %zu others", text, count - shown);
}

/* ---- printing ------------------------------------------------------------------------ */

void
story_print_plain(FILE *out, const char *text, size_t length)
{
	for (size_t i = 0; i < length; i++)
		putc(text[i] == '\t' ? ' ' : iscntrl((unsigned char)text[i]) ? '?' : text[i], out);
}

/* A time stays together with its unit. */
static size_t
word_length(const char *text)
{
	size_t length = strcspn(text, " \n");

	if (strncmp(text + length, " s", 2) == 0 && !isalpha((unsigned char)text[length + 2]))
		length += 1 + strcspn(text + length + 1, " \n");
	return length;
}

void
story_print_wrapped(FILE *out, const char *text, int column, int margin, int width)
{
	for (bool first = true; *text != '\0'; first = false) {
		size_t word = word_length(text);

		if (!first && column + 1 + (int)word > width) {
			fprintf(out, "\n%*s", margin, "");
			column = margin;
		} else if (!first) {
			putc(' ', out);
			column++;
		}
		story_print_plain(out, text, word);
		column = text[word] == '\n' ? width : column + (int)word;
		text += word + (text[word] != '\0');
	}
}

static void
print_text(FILE *out, const char *label, const char *text)
{
	if (text == NULL)
		return;
	fprintf(out, "  %-*s", MARGIN - 2, label);
	story_print_wrapped(out, text, MARGIN, MARGIN, MARGIN + TEXT_WIDTH);
	putc('\n', out);
}

static void
print_lines(FILE *out, const char *label, const char *text)
{
	for (; text != NULL && *text != '\0'; label = "") {
		size_t length = strcspn(text, "\n");

		fprintf(out, "  %-*s", MARGIN - 2, label);
		story_print_plain(out, text, length);
		putc('\n', out);
		text += length + (text[length] == '\n');
	}
}

static void
print_op(const struct story *story, size_t i, FILE *out)
{
	const struct op *op = story->ops[i];
	struct buffer text = {0};

	excerpt_json(&text, op->value, BODY_MAX);
	fprintf(out, "  %-*s%9.3f s  ", MARGIN - 2, i == 0 ? "clients" : "", (double)op->time / S_NS);
	if (story->numbered != NULL)
		fprintf(out, "%s%zu: ", story->numbered, i + 1);
	fprintf(out, "process %" PRId64 "%s%s %s ", op->process, op->node != NULL ? " at " : "",
	    op->node != NULL ? op->node : "", op->f);
	story_print_plain(out, text.bytes, text.length);
	fprintf(out, "%s\n", op->type == OP_OK ? "" : op->type == OP_FAIL ? " (failed)" : " (outcome unknown)");
	buffer_free(&text);
}

static void
print_message(const struct trace *trace, const struct trace_message *m, const char *label, FILE *out)
{
	struct buffer text = {0};

	if (m->is_segment && m->body != NULL)
		trace_describe_segment(&text, m, m->body, FIELDS_MAX);
	else
		trace_excerpt(&text, m, BODY_MAX);
	fprintf(out, "  %-*s%9.3f s  %-3s -> %-4s ", MARGIN - 2, label, (double)m->sent_ns / S_NS,
	    trace_name(trace, m->src), trace_name(trace, m->dest));
	story_print_plain(out, text.bytes, text.length);
	if (m->untrue)
		fputs("  a lie", out);
	if (m->old)
		fputs("  from an old state", out);
	if (m->dropped != NULL)
		fprintf(out, "  lost: %s", m->dropped);
	else if (m->ended == TRACE_NEVER)
		fprintf(out, "  still under way");
	putc('\n', out);
	buffer_free(&text);
}

void
story_print(const struct story *story, const struct trace *trace, FILE *out)
{
	if (story->title != NULL)
		fprintf(out, "%s\n", story->title);
	print_text(out, "promised", story->promised);
	print_text(out, "seen", story->seen);
	print_text(out, "cause", story->cause);
	print_text(out, "observed", story->observed);
	for (size_t i = 0; i < story->op_count; i++)
		print_op(story, i, out);
	for (size_t i = 0; i < story->message_count; i++)
		print_message(trace, story->messages[i], i == 0 ? "messages" : "", out);
	print_lines(out, "printed", story->printed);
	print_text(out, "hint", story->hint);
}
