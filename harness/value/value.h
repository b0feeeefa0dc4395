/*
 * Immutable data, as clients, histories and checkers see it. It can hold everything that JSON and
 * EDN can. Numbers that fit no machine type are kept as text, so nothing that Maelstrom accepts is
 * lost. Values live in an arena and are never freed one by one, so they can be shared freely.
 */
#ifndef VALUE_H
#define VALUE_H

#include <stdint.h>
#include <string.h>

#include "arena.h"
#include "buffer.h"

enum value_type {
	VALUE_NIL,
	VALUE_BOOL,
	VALUE_INT,     /* fits int64_t */
	VALUE_BIGINT,  /* decimal text without the N; only for integers that do not fit int64_t */
	VALUE_REAL,    /* a double */
	VALUE_FLOAT,   /* a double that Jepsen computed as a float, so it is written with a float's digits */
	VALUE_DECIMAL, /* decimal text without the M */
	VALUE_CHAR,    /* a code point */
	VALUE_STRING,  /* UTF-8, may contain NUL; a surrogate without its other half is kept in three bytes */
	VALUE_KEYWORD, /* without the colon */
	VALUE_SYMBOL,
	VALUE_LIST,
	VALUE_VECTOR, /* also JSON's array */
	VALUE_SET,
	/* `items` holds key, value, key, value, ... in order of insertion; a JSON object has strings as keys. */
	VALUE_MAP,
	VALUE_TAGGED, /* the one item behind a tag: see value_tag() */
};

struct value {
	enum value_type type;
	uint32_t capacity; /* room for items while a collection is being built */
	union {
		bool boolean;
		int64_t integer; /* VALUE_INT, VALUE_CHAR */
		double real;
		struct {
			const char *text; /* ends with a NUL, which `length` does not count */
			size_t length;
		};
		struct {
			const struct value **items; /* NULL in a vector in pieces: see value_at() */
			size_t count;               /* of items; a map has two for each pair */
		};
	};
};

/*
 * A long vector may be kept in pieces, which it shares with similar vectors (value_pool_share()). As in Clojure's
 * persistent vectors, the vector of the pieces is in pieces again if it is long.
 */
#define VALUE_PIECE_ITEMS 32
struct value_in_pieces {
	struct value vector;        /* has the count, but no items */
	const struct value *pieces; /* a vector of vectors; all but the last have VALUE_PIECE_ITEMS items */
};

extern const struct value value_nil, value_true, value_false;

/* ---- creating values ----------------------------------------------------- */

const struct value *value_bool(bool);
struct value *value_int(struct arena *, int64_t);
/* The same, but a small number takes no memory: all callers get the same value for it. */
const struct value *value_shared_int(struct arena *, int64_t);
struct value *value_real(struct arena *, double);
struct value *value_float(struct arena *, double);
struct value *value_string(struct arena *, const char *);
struct value *value_string_n(struct arena *, const char *, size_t length);
struct value *value_printf(struct arena *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
struct value *value_keyword(struct arena *, const char *);
struct value *value_symbol(struct arena *, const char *);
struct value *value_char(struct arena *, int32_t code_point);
struct value *value_tagged(struct arena *, const char *tag, const struct value *);
/*
 * An integer from its decimal text, of any length and with an optional minus. The result is a
 * VALUE_INT if it fits, else a VALUE_BIGINT.
 */
struct value *value_integer_text(struct arena *, const char *, size_t length);
/*
 * A decimal from its text, without the M: an optional minus, digits, and optionally a point with
 * digits and an exponent.
 */
struct value *value_decimal_text(struct arena *, const char *);

/* An empty collection. Fill it with the functions below before anything else uses it. */
struct value *value_collection(struct arena *, enum value_type);
void value_push(struct arena *, struct value *, const struct value *item);
/* Adds a pair at the end of a map. It does not look for an equal key: see value_dedupe(). */
void value_put(struct arena *, struct value *map, const struct value *key, const struct value *);
/* The same with a keyword as key. */
void value_put_keyword(struct arena *, struct value *map, const char *key, const struct value *);
/* The same with a string as key. */
void value_put_string(struct arena *, struct value *map, const char *key, const struct value *);
/* The same with a keyword as key and an integer as value. */
void value_put_int(struct arena *, struct value *map, const char *keyword, int64_t);

/* The vector [first second]. */
const struct value *value_pair(struct arena *, const struct value *first, const struct value *second);

/* A deep copy, to keep a value in an arena that lives longer. */
const struct value *value_copy(struct arena *, const struct value *);

/* ---- reading values ------------------------------------------------------ */

/* Item number i of a collection, also of a vector in pieces. What clients have read from a set may be in pieces. */
static inline const struct value *
value_at(const struct value *collection, size_t i)
{
	const struct value *pieces;

	if (collection->items != NULL)
		return collection->items[i];
	pieces = ((const struct value_in_pieces *)collection)->pieces;
	return value_at(pieces, i / VALUE_PIECE_ITEMS)->items[i % VALUE_PIECE_ITEMS];
}

/* The tag of a VALUE_TAGGED, without the #. */
const char *value_tag(const struct value *);

/* What a map holds under a key. NULL if there is no such key, or if `map` is NULL or not a map. */
const struct value *value_find(const struct value *map, const struct value *key);
/* The same with a name as key: first as a keyword, and if there is none, as a string. */
const struct value *value_get(const struct value *map, const char *key);

static inline bool
value_is_text(const struct value *value, enum value_type type, const char *text)
{
	return value != NULL && value->type == type && value->length == strlen(text) &&
	       memcmp(value->text, text, value->length) == 0;
}

static inline bool
value_is_string(const struct value *value, const char *text)
{
	return value_is_text(value, VALUE_STRING, text);
}

static inline bool
value_is_keyword(const struct value *value, const char *name)
{
	return value_is_text(value, VALUE_KEYWORD, name);
}

bool value_is_integer(const struct value *); /* of any size */
/* Whether it is a list or a vector. */
static inline bool
value_is_sequence(const struct value *value)
{
	return value != NULL && (value->type == VALUE_LIST || value->type == VALUE_VECTOR);
}

static inline bool
value_is_pair(const struct value *value)
{
	return value_is_sequence(value) && value->count == 2;
}

/*
 * Clojure's `=`. Integers are equal by value, but never equal to reals. Lists and vectors are equal
 * if their items are, and maps and sets if their contents are.
 */
bool value_equal(const struct value *, const struct value *);
/* Equal values have equal hashes, and they are the same on every machine. */
uint64_t value_hash(const struct value *);

/*
 * Clojure's `compare`: negative, zero or positive. Clojure throws for some values, such as a string
 * and a number, or two maps or sets. Then *comparable becomes false, and the result is still a
 * consistent order. Otherwise *comparable is left alone.
 */
int value_compare(const struct value *, const struct value *, bool *comparable);

/* ---- reading and writing text -------------------------------------------- */

/* Appends the value on one line, as Clojure's pr-str prints it. */
void edn_write(struct buffer *, const struct value *);
/* Appends the value on several lines, laid out like Jepsen's results.edn. There is no newline at the end. */
void edn_write_pretty(struct buffer *, const struct value *);

/*
 * Reads one EDN value at *cursor, with any comments, #_ and tags, and moves *cursor behind it. At
 * the end of the text it returns NULL with *error NULL. On a fault it returns NULL with the reason
 * in *error, and *cursor shows where. Values may be nested EDN_DEPTH_MAX deep.
 *
 * It reads what Clojure's edn/read reads, with these differences:
 * - Any tag is accepted, and gives a VALUE_TAGGED.
 * - Metadata is dropped.
 * - A ratio becomes a symbol with the same text.
 * - Keywords and symbols may contain characters that Clojure prints but cannot read.
 */
#define EDN_DEPTH_MAX 1000
const struct value *edn_read(struct arena *, const char **cursor, const char *end, const char **error);
/*
 * Reads the JSON value at *cursor as Jackson does, and moves *cursor behind it. What follows is
 * left to the caller. If a key occurs more than once, the last one counts. On a fault, or beyond
 * Jackson's limits below, it returns NULL with *error set.
 */
#define JSON_DEPTH_MAX  1000
#define JSON_NUMBER_MAX 1000     /* digits */
#define JSON_NAME_MAX   50000    /* UTF-16 units of a key */
#define JSON_STRING_MAX 20000000 /* UTF-16 units of a string */
const struct value *json_read(struct arena *, const char **cursor, const char *end, const char **error);

/*
 * Appends the value as JSON. What JSON lacks is replaced:
 * - Keywords, symbols and characters become strings.
 * - Lists and sets become arrays.
 * - Tags are left out.
 * - Infinity and NaN become strings, as Jackson writes them.
 *
 * Integers and decimals of any size stay numbers. Reals have the shortest digits that read back
 * equal, and always a point.
 */
void json_write(struct buffer *, const struct value *);

#endif
