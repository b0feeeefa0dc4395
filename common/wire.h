/*
 * Messages and records whose format you declare, instead of writing code for it. A table lists the members of a JSON
 * object, and where each lives in a struct of yours. From that table one encoder writes the object, and one decoder
 * reads and checks it. A handler then gets a struct whose members have the right types and ranges, whatever a peer
 * has sent.
 *
 *	struct vote {
 *		int64_t term;
 *		int candidate;
 *		bool granted;
 *	};
 *
 *	static const struct wire_member vote_members[] = {
 *	    {WIRE_NUMBER(struct vote, term), .min = 1},
 *	    {WIRE_NODE(struct vote, candidate)},
 *	    {WIRE_FLAG(struct vote, granted)},
 *	    {},
 *	};
 *
 * This stands for {"term": 3, "candidate": "n1", "granted": true}. Members are written in the order of the table, and
 * the decoder ignores members that the table does not name. The compiler checks that each kind fits its member's type.
 *
 * An algorithm with many types of messages has one struct for all of them, and a table with a row for each type:
 * see "Tables of types" below, and nodes/quorums/chain/messages.c for a short example.
 *
 * Nothing is copied. Decoded texts and JSON values point into the JSON that they came from, and the encoder borrows
 * what the struct points to.
 */
#ifndef WIRE_H
#define WIRE_H

#include "node.h"
#include "ordinal.h"

/* ---- members ------------------------------------------------------------------- */

/*
 * A row of a table begins with one of these. `type` is your struct, and `member` names both the struct's member and
 * the JSON object's. The last column is the value that stands for "none".
 *
 *	kind		in the struct	in JSON						none
 *	WIRE_NUMBER	an integer	an integer from .min (0) to .max (ORDINAL_MAX)	-1
 *	WIRE_INTEGER	int64_t		any integer					-1
 *	WIRE_FLAG	bool		true or false					false
 *	WIRE_TEXT	const char *	a string					NULL
 *	WIRE_NODE	int, an index	the id of that node of the cluster		-1
 *	WIRE_NAME	an enum		one of `names`, which ends with NULL		-1
 *	WIRE_JSON	json_t *	any value					NULL
 *	WIRE_ARRAY	json_t *	an array					NULL
 *	WIRE_OBJECT	json_t *	an object					NULL
 *	WIRE_STRUCT	a struct	an object with the members of another table	its first member is none
 *	WIRE_TUPLE	a struct	an array of those members, in their order	the same
 *	WIRE_INLINE	a struct	no member of its own: its members go into this object
 *	WIRE_CUSTOM	anything	what a struct wire_codec says
 *
 * If a member of a tuple is left out, the array ends there.
 */
#define WIRE_NUMBER(type, member) WIRE_AT(NUMBER, type, member, WIRE_IF_INTEGER)
#define WIRE_INTEGER(type, member) \
	WIRE_AT(NUMBER, type, member, long : 0, long long : 0), .min = INT64_MIN, .max = INT64_MAX
#define WIRE_FLAG(type, member)            WIRE_AT(FLAG, type, member, bool : 0)
#define WIRE_TEXT(type, member)            WIRE_AT(TEXT, type, member, const char * : 0)
#define WIRE_NODE(type, member)            WIRE_AT(NODE, type, member, int : 0)
#define WIRE_NAME(type, member, table)     WIRE_AT(NAME, type, member, int : 0, unsigned : 0), .names = (table)
#define WIRE_JSON(type, member)            WIRE_AT(JSON, type, member, json_t * : 0)
#define WIRE_ARRAY(type, member)           WIRE_AT(ARRAY, type, member, json_t * : 0)
#define WIRE_OBJECT(type, member)          WIRE_AT(OBJECT, type, member, json_t * : 0)
#define WIRE_STRUCT(type, member, table)   WIRE_AT(STRUCT, type, member, default : 0), .members = (table)
#define WIRE_TUPLE(type, member, table)    WIRE_AT(TUPLE, type, member, default : 0), .members = (table)
#define WIRE_INLINE(type, member, table)   WIRE_AT(INLINE, type, member, default : 0), .members = (table)
#define WIRE_CUSTOM(type, member, methods) WIRE_AT(CUSTOM, type, member, default : 0), .codec = (methods)

/* Includes another table for the same struct. */
#define WIRE_ALSO(table) .kind = WIRE_KIND_INLINE, .members = (table)
/*
 * Keeps the whole object in a json_t *, for what must be passed on exactly as it came, such as a signed message. If
 * this is the first row of a WIRE_STRUCT's table, the encoder uses that object, unless it is NULL.
 */
#define WIRE_WHOLE(type, member) WIRE_AT(WHOLE, type, member, json_t * : 0)
/* Refuses an object that does not have exactly this many members. */
#define WIRE_EXACTLY(count) .kind = WIRE_KIND_EXACTLY, .max = (count)

/* For a member with a custom format. Both functions get the member's address. */
struct wire_codec {
	json_t *(*encode)(
	    const struct node *, const void *member); /* returns a new reference, or NULL to leave it out */
	bool (*decode)(const struct node *, json_t *, void *member); /* returns false if the value does not fit */
};

enum wire_kind {
	WIRE_KIND_END,
	WIRE_KIND_NUMBER,
	WIRE_KIND_FLAG,
	WIRE_KIND_TEXT,
	WIRE_KIND_NODE,
	WIRE_KIND_NAME,
	WIRE_KIND_JSON,
	WIRE_KIND_ARRAY,
	WIRE_KIND_OBJECT,
	WIRE_KIND_STRUCT,
	WIRE_KIND_TUPLE,
	WIRE_KIND_INLINE,
	WIRE_KIND_CUSTOM,
	WIRE_KIND_WHOLE,
	WIRE_KIND_EXACTLY,
};

/* A row. A table ends with {}. */
struct wire_member {
	/* The macros above set these. */
	enum wire_kind kind;
	const char *name;
	size_t offset, size;
	const char *const *names;
	const struct wire_member *members;
	const struct wire_codec *codec;

	/* You may add these. */
	const char *as;   /* the name in JSON, if it is different */
	int64_t min, max; /* the range of a WIRE_NUMBER. A max of 0 means ORDINAL_MAX. An int has its own limits, too */
	bool (*check)(json_t *); /* a further test of the JSON value */
	bool optional;           /* "none" is left out when encoding, and a missing member decodes as "none" */
	bool lenient;            /* a missing or invalid member decodes as "none". Only a NULL is left out */
};

#define WIRE_IF_INTEGER int : 0, unsigned : 0, long : 0, unsigned long : 0, long long : 0, unsigned long long : 0
#define WIRE_AT(what, type, member, ...)                                                \
	.kind = WIRE_KIND_##what, .name = #member, .size = sizeof(((type *)0)->member), \
	.offset = offsetof(type, member) + _Generic(((type *)0)->member, __VA_ARGS__)

/* ---- encoding and decoding -------------------------------------------------------- */

/* Returns a new object with the members of a struct. */
json_t *wire_encode(const struct node *, const struct wire_member *, const void *from);
/* Adds them to an object, and returns that same object. */
json_t *wire_add(const struct node *, json_t *object, const struct wire_member *, const void *from);

/*
 * Reads an object into a struct. Returns false if the value, which may be NULL, is not an object, or if a member is
 * missing or does not fit; the struct is then only partly filled. Members of the struct that the table does not name
 * stay as they are, and so does a WIRE_CUSTOM that is "none".
 */
NODE_NODISCARD bool wire_decode(const struct node *, const struct wire_member *, json_t *, void *to);
/* The same for the body of a request. If it returns false, the sender has been sent error 12 with the member's name. */
NODE_NODISCARD bool wire_unpack(struct node *, const struct message *, const struct wire_member *, void *to);

/* ---- tables of types ---------------------------------------------------------------- */

/*
 * A type of message. It is the first member of a struct of yours, which also holds the handler, so that the handler
 * can take your own types as arguments:
 *
 *	static const struct type {
 *		struct wire_type wire;
 *		void (*handle)(struct election *, const struct election_message *);
 *	} types[] = {
 *	    [VOTE] = {{"vote", vote_members}, on_vote},
 *	    ...
 *	};
 *
 *	node_send(n, peer, wire_message(n, &types[VOTE].wire, &message));
 *
 *	const struct type *type = WIRE_READ(n, types, m->body, &message);
 *	if (type != NULL)
 *		type->handle(election, &message);
 */
struct wire_type {
	const char *name;
	const struct wire_member *members; /* NULL: it has none */
};

/* Returns a new body, with "type" and the members of that type. */
json_t *wire_message(const struct node *, const struct wire_type *, const void *from);

/*
 * Looks for a body's type in an array of such rows, and decodes the body into a struct. Returns the row, or NULL if the
 * type is unknown or the body malformed. The search is linear, so put the most frequent types first.
 */
#define WIRE_READ(node, rows, body, to) \
	wire_read(node, rows, sizeof(rows) / sizeof((rows)[0]), sizeof((rows)[0]), body, to)
const void *wire_read(const struct node *, const void *rows, size_t count, size_t row_size, json_t *body, void *to);

#endif
