/*
 * Writes EDN on one line as Clojure's pr-str does, or laid out as the library fipp does. In a
 * layout, a value stays on its line if it ends within 70 columns. Otherwise each of its items
 * begins a new line, below the first item.
 */
#include <math.h>
#include <string.h>

#include "encode.h"
#include "harness/value/number.h"
#include "harness/value/value.h"
#include "text_write.h"
#include "utf8.h"

#define LINE_WIDTH 70
/* Columns: deeper items are indented no further, since white space would grow with depth times items. */
#define INDENT_MAX 200

/* ---- text, characters, numbers ----------------------------------------------- */

static void
write_character(struct buffer *out, int32_t c)
{
	static const struct {
		int32_t character;
		const char *name;
	} names[] = {
	    {'\n', "newline"},
	    {' ', "space"},
	    {'\t', "tab"},
	    {'\b', "backspace"},
	    {'\f', "formfeed"},
	    {'\r', "return"},
	};
	size_t i;

	buffer_append_char(out, '\\');
	for (i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (names[i].character == c) {
			buffer_append_string(out, names[i].name);
			return;
		}
	if (c < ' ' || (c >= 0x7f && c <= 0x9f)) /* on stdout, it would become an escape behind the backslash */
		buffer_printf(out, "u%04x", (unsigned)c);
	else
		out->length += utf8_put(buffer_reserve(out, 4), c);
}

static void
write_real(struct buffer *out, double number, bool single)
{
	if (isfinite(number))
		out->length += number_text(buffer_reserve(out, NUMBER_TEXT_MAX), number, single);
	else
		buffer_append_string(out, isnan(number) ? "##NaN" : number > 0 ? "##Inf" : "##-Inf");
}

static void
write_atom(struct buffer *out, const struct value *value)
{
	switch (value->type) {
	case VALUE_NIL:
		buffer_append_string(out, "nil");
		break;
	case VALUE_BOOL:
		buffer_append_string(out, value->boolean ? "true" : "false");
		break;
	case VALUE_INT:
		encode_integer(out, value->integer);
		break;
	case VALUE_REAL:
	case VALUE_FLOAT:
		write_real(out, value->real, value->type == VALUE_FLOAT);
		break;
	case VALUE_CHAR:
		write_character(out, (int32_t)value->integer);
		break;
	case VALUE_STRING:
		text_write(out, value->text, value->length, TEXT_EDN);
		break;
	default:
		if (value->type == VALUE_KEYWORD)
			buffer_append_char(out, ':');
		buffer_append(out, value->text, value->length);
		if (value->type == VALUE_BIGINT || value->type == VALUE_DECIMAL)
			buffer_append_char(out, value->type == VALUE_BIGINT ? 'N' : 'M');
	}
}

/* ---- on one line --------------------------------------------------------------- */

struct brackets {
	const char *open;
	char close;
};

/* The brackets of a collection; `open` is NULL if the value is none. */
static struct brackets
brackets_of(const struct value *value)
{
	switch (value->type) {
	case VALUE_LIST:
		return (struct brackets){"(", ')'};
	case VALUE_VECTOR:
		return (struct brackets){"[", ']'};
	case VALUE_SET:
		return (struct brackets){"#{", '}'};
	case VALUE_MAP:
		return (struct brackets){"{", '}'};
	default:
		return (struct brackets){};
	}
}

/* A set begins with #, which would be read as a part of the tag, so a space separates them. */
static void
write_tag(struct buffer *out, const struct value *tagged)
{
	buffer_append_char(out, '#');
	buffer_append_string(out, value_tag(tagged));
	if (brackets_of(tagged->items[0]).open == NULL || tagged->items[0]->type == VALUE_SET)
		buffer_append_char(out, ' ');
}

/* Stops and returns false as soon as the output is longer than `limit`. */
static bool
write_flat(struct buffer *out, const struct value *value, size_t limit)
{
	struct brackets brackets = brackets_of(value);
	size_t i;

	if (value->type == VALUE_TAGGED) {
		write_tag(out, value);
		return write_flat(out, value->items[0], limit);
	}
	if (brackets.open == NULL) {
		write_atom(out, value);
		return out->length <= limit;
	}
	for (const char *c = brackets.open; *c != '\0'; c++)
		buffer_append_char(out, *c);
	for (i = 0; i < value->count; i++) {
		const struct value *item = value_at(value, i);

		if (i > 0 && value->type == VALUE_MAP && i % 2 == 0)
			buffer_append_char(out, ',');
		if (i > 0)
			buffer_append_char(out, ' ');
		if (item->type == VALUE_INT && out->length <= limit) /* long collections consist of these */
			encode_integer(out, item->integer);
		else if (!write_flat(out, item, limit))
			return false;
	}
	buffer_append_char(out, brackets.close);
	return out->length <= limit;
}

void
edn_write(struct buffer *out, const struct value *value)
{
	write_flat(out, value, SIZE_MAX);
}

/* ---- over several lines --------------------------------------------------------- */

struct layout {
	struct buffer *out;
	size_t line; /* where the current line begins in `out` */
};

static size_t
column(const struct layout *layout)
{
	const size_t length = layout->out->length - layout->line;

	return length > 0 ? utf8_count(layout->out->bytes + layout->line, length) : 0;
}

static void
new_line(struct layout *layout, size_t indent)
{
	if (indent > INDENT_MAX)
		indent = INDENT_MAX;
	buffer_append_char(layout->out, '\n');
	layout->line = layout->out->length;
	memset(buffer_reserve(layout->out, indent), ' ', indent);
	layout->out->length += indent;
}

static void write_pretty(struct layout *, const struct value *);

static void
write_broken(struct layout *layout, const struct value *value, struct brackets brackets)
{
	size_t stride = value->type == VALUE_MAP ? 2 : 1, indent, i;

	buffer_append_string(layout->out, brackets.open);
	indent = column(layout);
	for (i = 0; i < value->count; i += stride) {
		if (i > 0 && stride == 2)
			buffer_append_char(layout->out, ',');
		if (i > 0)
			new_line(layout, indent);
		write_pretty(layout, value_at(value, i));
		if (stride == 2) {
			buffer_append_char(layout->out, ' ');
			write_pretty(layout, value->items[i + 1]);
		}
	}
	buffer_append_char(layout->out, brackets.close);
}

static void
write_pretty(struct layout *layout, const struct value *value)
{
	size_t length = layout->out->length, used = column(layout);
	struct brackets brackets = brackets_of(value);

	if (value->type == VALUE_TAGGED) {
		write_tag(layout->out, value);
		write_pretty(layout, value->items[0]);
	} else if (brackets.open == NULL) {
		write_atom(layout->out, value);
	} else if (used >= LINE_WIDTH || !write_flat(layout->out, value, length + LINE_WIDTH - used)) {
		layout->out->length = length;
		write_broken(layout, value, brackets);
	}
}

void
edn_write_pretty(struct buffer *out, const struct value *value)
{
	struct layout layout = {.out = out, .line = out->length};

	write_pretty(&layout, value);
}
