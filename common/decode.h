/*
 * Reads JSON text into jansson's values. It does what json_loadb(3) does with
 * JSON_DECODE_ANY and JSON_ALLOW_NUL, at a third of the cost.
 */
#ifndef DECODE_H
#define DECODE_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "buffer.h"

/*
 * Reads a value of any type, and returns it (a new reference). Returns NULL if
 * jansson would refuse the text; ask json_loadb(3) for the reason. jansson refuses
 * text that is not JSON, and also JSON that its values cannot hold: integers
 * beyond 64 bits, reals beyond a double, halves of surrogate pairs, a NUL in a
 * key, and nesting beyond JSON_PARSER_MAX_DEPTH.
 */
json_t *decode_json(const char *text, size_t length);

#define DECODED_MEMBERS_MAX 24 /* a body with more members becomes an object at once */
#define DECODED_KEY_MAX     23 /* the same goes for a body with a longer key, in bytes */
#define DECODED_CHAINS      32 /* members are chained by the first byte of their key, modulo this */

/* A member of a body that is not yet an object. */
struct decoded_member {
	char key[DECODED_KEY_MAX + 1];
	json_t *value;    /* owned, unless it is `integer` */
	json_t *integer;  /* owned, or NULL. It is reused for later lines unless somebody else holds a reference */
	uint8_t previous; /* the member before it in its chain, counted from 1; 0: none */
};

/*
 * The parts of a message {"src", "dest", "body"}. Zero-initialise it once, and
 * reuse it for each line. All parts are valid until the next call.
 */
struct decoded {
	const char *src, *dest;                      /* NULL if absent, not a string, or containing a NUL */
	json_t *body;                                /* owned; NULL if the message's body is not an object */
	const json_t *type, *msg_id, *in_reply_to;   /* members of the body, borrowed; NULL if absent */
	int64_t id;                                  /* the "id" next to "src"; -1 if absent or not an integer */
	int64_t session;                             /* the "session" there; 0 if absent or null, -1 if not above 0 */
	int depth;                                   /* how deep the objects and arrays of the line are nested */
	struct buffer src_text, dest_text, key_text; /* memory for the texts */
	bool is_listed; /* the body is in `members`, and `body` is NULL until decoded_body() */
	size_t count;
	uint8_t chains[DECODED_CHAINS];                     /* the last member of each chain, counted from 1; 0: none */
	struct decoded_member members[DECODED_MEMBERS_MAX]; /* in the order of the line; a key may occur twice */
};

/*
 * Reads a line, which must be an object. If a key occurs twice, the last one
 * counts. Returns false, and no parts, if the line is not an object or jansson
 * would refuse it.
 */
bool decode_line(struct decoded *, const char *line, size_t length);

/*
 * Like decode_line(), but may just list the members of the body, without
 * building an object. That saves the object's hash table, which costs more than
 * the parsing.
 */
bool decode_line_lazily(struct decoded *, const char *line, size_t length);
/* The same for a text that contains only a body, which may be of any type. Returns false if jansson would refuse it. */
bool decode_body_lazily(struct decoded *, const char *text, size_t length);
/* Returns the body (borrowed), or NULL if there is none. If its members were only listed, builds the object now. */
json_t *decoded_body(struct decoded *);
/* Returns a member of the body (borrowed), or NULL. The body need not be an object yet. */
json_t *decoded_get(const struct decoded *, const char *key);

/*
 * Like decode_line(), but also reads JSON that jansson's values cannot hold, and
 * replaces each such value with a substitute. Use it to answer the sender with an
 * error. Where the nesting is too deep, only strings and brackets are checked.
 */
bool decode_line_partly(struct decoded *, const char *line, size_t length);

/* Frees the body. */
void decoded_clear(struct decoded *);
/* Frees the body and the memory for texts. */
void decoded_free(struct decoded *);

#endif
