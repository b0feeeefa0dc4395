/*
 * Reads claims and places from lines of stderr. The first node to speak of a key fixes its value, unless the value
 * may grow: then each node has a key of its own, and its last value counts.
 */
#include "claims.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "array.h"
#include "harness/value/digest.h"
#include "harness/value/excerpt.h"

#define SEPARATOR " = "

/* The kinds of line. They go on behind those of enum claim_kind. */
enum { LINE_PLACE = CLAIM_ASSERTION + 1, LINE_REACHED, LINE_STATE, LINE_NONE };

static const char *const words[LINE_NONE] = {
    [CLAIM_EQUAL] = "@claim ",
    [CLAIM_MONOTONIC] = "@monotonic ",
    [CLAIM_DURABLE] = "@durable ",
    [CLAIM_ASSERTION] = "@assert ",
    [LINE_PLACE] = "@place ",
    [LINE_REACHED] = "@reached ",
    [LINE_STATE] = "@state ",
};

/* A piece of a line. */
struct piece {
	const char *at, *end;
};

static size_t
length_of(struct piece piece)
{
	return (size_t)(piece.end - piece.at);
}

static bool
begins_with(struct piece piece, const char *word)
{
	return length_of(piece) >= strlen(word) && memcmp(piece.at, word, strlen(word)) == 0;
}

static struct piece
trimmed(const char *at, const char *end)
{
	while (at < end && isspace((unsigned char)*at))
		at++;
	while (at < end && isspace((unsigned char)end[-1]))
		end--;
	return (struct piece){at, end};
}

/* Returns a short copy that is safe on a terminal. */
static const char *
shown(struct arena *arena, struct piece piece, size_t most)
{
	struct buffer text = {0};
	char *copy;

	excerpt_text(&text, piece.at, length_of(piece), most);
	copy = arena_copy(arena, buffer_string(&text), text.length);
	for (size_t i = 0; i < text.length; i++)
		if (iscntrl((unsigned char)copy[i]))
			copy[i] = '?';
	buffer_free(&text);
	return copy;
}

static int
kind_of(struct piece text)
{
	int kind = 0;

	while (kind < LINE_NONE && !begins_with(text, words[kind]))
		kind++;
	return kind;
}

const char *
claims_find(const char *line, size_t length)
{
	const char *end = line + length;

	for (const char *at = line; at < end && (at = memchr(at, '@', (size_t)(end - at))) != NULL; at++)
		if ((at == line || isblank((unsigned char)at[-1])) && kind_of((struct piece){at, end}) != LINE_NONE)
			return at;
	return NULL;
}

const char *
claims_find_claim(const char *line, size_t length)
{
	const char *at = claims_find(line, length);

	return at != NULL && kind_of((struct piece){at, line + length}) <= CLAIM_ASSERTION ? at : NULL;
}

const char *
claims_state(const char *text, size_t length)
{
	return begins_with((struct piece){text, text + length}, words[LINE_STATE]) ? text + strlen(words[LINE_STATE])
										   : NULL;
}

/* ---- places -------------------------------------------------------------- */

/* Returns the place of that name, which is added if it is new; NULL if there is no room. */
static struct place *
place_named(struct places *places, const char *name)
{
	size_t i = 0;

	while (i < places->count && strcmp(places->items[i].name, name) < 0)
		i++;
	if (i < places->count && strcmp(places->items[i].name, name) == 0)
		return &places->items[i];
	if (places->count == PLACES_MAX)
		return NULL;
	memmove(&places->items[i + 1], &places->items[i], (places->count++ - i) * sizeof(*places->items));
	places->items[i] = (struct place){0};
	strlcpy(places->items[i].name, name, PLACE_NAME_MAX);
	return &places->items[i];
}

/* `times` is 0 for a place that is only declared. */
static void
reach(struct places *places, struct piece piece, uint64_t times)
{
	char name[PLACE_NAME_MAX] = "";
	struct place *place;

	for (size_t i = 0; i < length_of(piece) && i + 1 < sizeof(name); i++)
		name[i] = iscntrl((unsigned char)piece.at[i]) ? '?' : piece.at[i];
	place = place_named(places, name);
	if (place == NULL) {
		places->others += times;
		return;
	}
	place->times += times;
	place->runs = place->times > 0;
}

void
places_add(struct places *sum, const struct places *more)
{
	sum->others += more->others;
	for (size_t i = 0; i < more->count; i++) {
		struct place *place = place_named(sum, more->items[i].name);

		if (place == NULL) {
			sum->others += more->items[i].times;
			continue;
		}
		place->times += more->items[i].times;
		place->runs += more->items[i].runs;
	}
}

/* ---- claims -------------------------------------------------------------- */

static void
forget_keys(struct claims *c)
{
	value_table_free(&c->keys);
	arena_free(&c->arena);
	c->keys = (struct value_table){0};
}

/* Returns the standing claim of a key, and whether there was none. Keys are kept as hashes, so long ones take no
 * memory. */
static struct claim *
standing_of(struct claims *c, uint64_t key, bool *is_new)
{
	const struct value name = {.type = VALUE_INT, .integer = (int64_t)key};
	size_t number = value_table_find(&c->keys, &name);

	*is_new = number == VALUE_TABLE_NONE;
	if (*is_new) {
		if (c->keys.count == CLAIMS_MAX)
			forget_keys(c);
		number = value_table_add(&c->keys, value_int(&c->arena, name.integer));
		ARRAY_GROW(c->standing, number, c->capacity);
	}
	return &c->standing[number];
}

/* Returns a claim that lasts as long as the keys do. */
static struct claim
kept(struct claims *c, struct claim claim, struct piece value)
{
	claim.by.node = arena_copy(&c->arena, claim.by.node, strlen(claim.by.node));
	claim.value = shown(&c->arena, value, CLAIM_SHOWN);
	return claim;
}

static enum claim_outcome
break_claim(struct claims *c, enum claim_kind kind, struct piece key, struct claim earlier, struct claim later)
{
	c->broken = shown(&c->arena, key, CLAIM_SHOWN);
	c->kind = kind;
	c->sides[0] = earlier;
	c->sides[1] = later;
	return CLAIM_BROKEN;
}

static enum claim_outcome
claim_equal(struct claims *c, struct claim claim, struct piece key, struct piece value)
{
	bool is_new;
	struct claim *first = standing_of(c, digest_bytes(0, key.at, length_of(key)), &is_new);

	claim.hash = digest_bytes(0, value.at, length_of(value));
	if (is_new)
		*first = kept(c, claim, value);
	return first->hash == claim.hash ? CLAIM_TAKEN
					 : break_claim(c, CLAIM_EQUAL, key, *first, kept(c, claim, value));
}

/* ---- values that never decrease -------------------------------------------- */

/* Reads an integer at the beginning of a piece, and moves behind it. Returns false if there is none, or it is too
 * large. */
static bool
read_integer(struct piece *piece, int64_t *number)
{
	const int sign = begins_with(*piece, "-") ? -1 : 1;
	const char *first = piece->at += sign < 0;

	for (*number = 0; piece->at < piece->end && isdigit((unsigned char)*piece->at); piece->at++)
		if (__builtin_mul_overflow(*number, 10, number) ||
		    __builtin_add_overflow(*number, sign * (*piece->at - '0'), number))
			return false;
	return piece->at > first;
}

static bool
is_punctuation(char c)
{
	return c != '\0' && strchr(" \t,()[]{}", c) != NULL;
}

/* Reads "7", or several integers as languages print them: "(3, 1)", "[3,1]", "{3 1}". */
static bool
read_numbers(struct piece value, struct claim *claim)
{
	while (value.at < value.end) {
		if (is_punctuation(*value.at))
			value.at++;
		else if (claim->number_count == CLAIM_NUMBERS ||
			 !read_integer(&value, &claim->numbers[claim->number_count++]) ||
			 (value.at < value.end && !is_punctuation(*value.at)))
			return false;
	}
	return claim->number_count > 0;
}

/* Of two values of which one begins with the other, the shorter one is less. */
static bool
is_less(const struct claim *a, const struct claim *b)
{
	for (int i = 0; i < a->number_count && i < b->number_count; i++)
		if (a->numbers[i] != b->numbers[i])
			return a->numbers[i] < b->numbers[i];
	return a->number_count < b->number_count;
}

/* Gives a claim its numbers as text. Until one is broken it has none, so that a growing value takes no memory. */
static struct claim
spelt(struct claims *c, struct claim claim)
{
	claim.value = arena_printf(&c->arena, "%" PRId64, claim.numbers[0]);
	for (int i = 1; i < claim.number_count; i++)
		claim.value = arena_printf(&c->arena, "%s, %" PRId64, claim.value, claim.numbers[i]);
	if (claim.number_count > 1)
		claim.value = arena_printf(&c->arena, "(%s)", claim.value);
	return claim;
}

static enum claim_outcome
claim_growth(struct claims *c, enum claim_kind kind, struct claim claim, struct piece key, struct piece value)
{
	const uint64_t owner = digest_bytes(kind, claim.by.node, strlen(claim.by.node));
	struct claim *last;
	bool is_new;

	if (!read_numbers(value, &claim))
		return CLAIM_MALFORMED;
	last = standing_of(c, digest_bytes(owner, key.at, length_of(key)), &is_new);
	claim.by.node = is_new ? arena_copy(&c->arena, claim.by.node, strlen(claim.by.node)) : last->by.node;
	if (!is_new && is_less(&claim, last) && (kind == CLAIM_DURABLE || claim.by.incarnation == last->by.incarnation))
		return break_claim(c, kind, key, spelt(c, *last), spelt(c, claim));
	*last = claim;
	return CLAIM_TAKEN;
}

/* ---- assertions ------------------------------------------------------------ */

static bool
is_word(struct piece piece, const char *word)
{
	return length_of(piece) == strlen(word) && strncasecmp(piece.at, word, length_of(piece)) == 0;
}

static enum claim_outcome
claim_truth(struct claims *c, struct claim claim, struct piece text, struct piece value)
{
	if (is_word(value, "true") || is_word(value, "1"))
		return CLAIM_TAKEN;
	if (!is_word(value, "false") && !is_word(value, "0"))
		return CLAIM_MALFORMED;
	claim = kept(c, claim, value);
	return break_claim(c, CLAIM_ASSERTION, text, claim, claim);
}

/* ---- lines ----------------------------------------------------------------- */

/* Only the value of a @claim may contain the separator. The keys of the other kinds may, such as "a = b". */
static const char *
find_separator(struct piece piece, int kind)
{
	const char *found = NULL;

	for (const char *at = piece.at; at < piece.end && (found == NULL || kind != CLAIM_EQUAL); at++)
		if (begins_with((struct piece){at, piece.end}, SEPARATOR))
			found = at;
	return found;
}

enum claim_outcome
claims_take(struct claims *c, struct claimant by, const char *text, size_t length)
{
	const char *end = text + length, *separator;
	const int kind = kind_of((struct piece){text, end});
	struct piece key, value;
	struct claim claim;

	assert(kind < LINE_STATE);
	if (c->broken != NULL)
		return CLAIM_TAKEN;
	claim = (struct claim){.by = by, .number = ++c->taken};
	text += strlen(words[kind]);
	if (kind == LINE_PLACE || kind == LINE_REACHED) {
		reach(&c->places, trimmed(text, end), kind == LINE_REACHED);
		return CLAIM_TAKEN;
	}
	if ((separator = find_separator((struct piece){text, end}, kind)) == NULL)
		return CLAIM_MALFORMED;
	key = trimmed(text, separator);
	value = trimmed(separator + strlen(SEPARATOR), end);
	if (kind == CLAIM_EQUAL)
		return claim_equal(c, claim, key, value);
	if (kind == CLAIM_ASSERTION)
		return claim_truth(c, claim, key, value);
	return claim_growth(c, (enum claim_kind)kind, claim, key, value);
}

const char *
claims_advice(const char *text, size_t length)
{
	switch (kind_of((struct piece){text, text + length})) {
	case CLAIM_EQUAL:
		return "made a claim without ' = ', which is not checked: write @claim KEY = VALUE";
	case CLAIM_ASSERTION:
		return "made an assertion that is not checked: write @assert TEXT = true, or = false";
	default:
		return "made a claim that is not checked: write KEY = NUMBER, with one to four integers of 64 bits";
	}
}

/* ---- a broken one -------------------------------------------------------- */

bool
claims_span_restart(const struct claims *c)
{
	return c->kind == CLAIM_DURABLE && c->sides[0].by.incarnation != c->sides[1].by.incarnation;
}

/* An assertion has only the later side. */
static int
first_side(const struct claims *c)
{
	return c->kind == CLAIM_ASSERTION;
}

const struct value *
claims_result(const struct claims *c, struct arena *arena)
{
	static const char *const kinds[] = {[CLAIM_EQUAL] = "equal",
	    [CLAIM_MONOTONIC] = "monotonic",
	    [CLAIM_DURABLE] = "durable",
	    [CLAIM_ASSERTION] = "assertion"};
	struct value *map = value_collection(arena, VALUE_MAP), *sides = value_collection(arena, VALUE_VECTOR);

	for (int i = first_side(c); i < 2; i++) {
		struct value *one = value_collection(arena, VALUE_MAP);

		value_put_keyword(arena, one, "node", value_string(arena, c->sides[i].by.node));
		value_put_int(arena, one, "time", c->sides[i].by.time);
		value_put_keyword(arena, one, "value", value_string(arena, c->sides[i].value));
		value_push(arena, sides, one);
	}
	value_put_keyword(arena, map, "valid?", value_bool(false));
	value_put_keyword(arena, map, "key", value_string(arena, c->broken));
	value_put_keyword(arena, map, "sides", sides);
	value_put_keyword(arena, map, "kind", value_keyword(arena, kinds[c->kind]));
	return map;
}

void
claims_describe(const struct claims *c, struct buffer *text)
{
	const char *what = c->kind == CLAIM_EQUAL       ? "A claim was broken"
			   : c->kind == CLAIM_ASSERTION ? "An assertion has failed"
			   : claims_span_restart(c)     ? "A value has decreased across a restart"
							: "A value has decreased";

	buffer_printf(text, "%s, which ended the run: %s\n", what, c->broken);
	for (int i = first_side(c); i < 2; i++)
		buffer_printf(text, "  at %.6f s %s claimed: %s\n", (double)c->sides[i].by.time / 1e9,
		    c->sides[i].by.node, c->sides[i].value);
}

void
claims_free(struct claims *c)
{
	forget_keys(c);
	free(c->standing);
}
