/* Cuts out the middle of long text. */
#include "excerpt.h"

#include <ctype.h>
#include <string.h>

#include "utf8.h"

#define ELLIPSIS   " ... "
#define SEPARATORS ",:[{ "

static bool
is_short(size_t length, size_t max)
{
	return length <= max + strlen(ELLIPSIS);
}

/* Returns whether a cut before this byte, which is not the first, would go through a number such as -12.5. */
static bool
is_within_number(const char *text, size_t length, size_t at)
{
	const unsigned char before = (unsigned char)text[at - 1], after = (unsigned char)text[at];

	if (isdigit(after))
		return isdigit(before) || before == '.' || before == '-';
	return isdigit(before) && after == '.' && at + 1 < length && isdigit((unsigned char)text[at + 1]);
}

static void
append_ends(struct buffer *to, const char *text, size_t length, size_t head, size_t tail)
{
	while (head > 0 && is_within_number(text, length, head))
		head--;
	while (tail > 0 && is_within_number(text, length, length - tail))
		tail--;
	buffer_append(to, text, head);
	buffer_append_string(to, ELLIPSIS);
	buffer_append(to, text + length - tail, tail);
}

void
excerpt_text(struct buffer *to, const char *text, size_t length, size_t max)
{
	size_t tail = max / 2;

	if (is_short(length, max)) {
		buffer_append(to, text, length);
		return;
	}
	while (tail > 0 && utf8_continues(text[length - tail]))
		tail--;
	append_ends(to, text, length, utf8_start(text, max / 2), tail);
}

void
excerpt_items(struct buffer *to, const char *text, size_t length, size_t max)
{
	const size_t least = is_short(length, max) ? max / 2 : max / 4;
	size_t head = max / 2, tail = head;

	while (head > least && strchr(SEPARATORS, text[head - 1]) == NULL)
		head--;
	while (tail > least && strchr(SEPARATORS, text[length - tail - 1]) == NULL)
		tail--;
	if (head == least || tail == least) /* the text is short, or one item is too long */
		excerpt_text(to, text, length, max);
	else
		append_ends(to, text, length, text[head - 1] == ' ' ? head - 1 : head,
		    text[length - tail] == ' ' ? tail - 1 : tail);
}

/*
 * An item takes at least two bytes with its separator, so an excerpt shows none in the middle of a long vector. Returns
 * the vector without them, or any other value as it is.
 */
static const struct value *
without_middle(struct arena *arena, const struct value *value, size_t max)
{
	const size_t kept = max / 4 + strlen(ELLIPSIS); /* at each end */
	struct value *ends;

	if (value->type != VALUE_VECTOR || value->count <= 2 * kept)
		return value;
	ends = value_collection(arena, VALUE_VECTOR);
	for (size_t i = 0; i < kept; i++)
		value_push(arena, ends, value_at(value, i));
	for (size_t i = value->count - kept; i < value->count; i++)
		value_push(arena, ends, value_at(value, i));
	return ends;
}

static void
excerpt_value(
    struct buffer *to, const struct value *value, size_t max, void (*write)(struct buffer *, const struct value *))
{
	const size_t start = to->length;
	struct arena arena = {0};
	struct buffer text = {0};

	write(to, without_middle(&arena, value, max));
	if (!is_short(to->length - start, max)) {
		excerpt_text(&text, to->bytes + start, to->length - start, max);
		to->length = start;
		buffer_append(to, text.bytes, text.length);
		buffer_free(&text);
	}
	arena_free(&arena);
}

void
excerpt_json(struct buffer *to, const struct value *value, size_t max)
{
	excerpt_value(to, value, max, json_write);
}

void
excerpt_edn(struct buffer *to, const struct value *value, size_t max)
{
	excerpt_value(to, value, max, edn_write);
}
