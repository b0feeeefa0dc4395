/*
 * What nodes say beside their messages, kept for the page of a stored run: lines on stderr, claims and states.
 *
 * A state is kept as its changes. An object is taken member by member, and of a long member only the piece is kept that
 * differs. So a log that grows by an entry costs about as much as that entry.
 */
#ifndef REMARKS_H
#define REMARKS_H

#include "harness/value/text/json_read.h"

#define REMARKS_BYTES_MAX ((size_t)64 << 20)  /* later remarks are left out */
#define REMARK_LINE_MAX   1000                /* bytes of a line or a claim; a longer one loses its middle */
#define REMARK_STATE_MAX  ((size_t)256 << 10) /* bytes; a longer state is cut like a line */
#define REMARK_MEMBERS    32                  /* an object with more members is taken as a whole */
#define REMARK_NONE       SIZE_MAX

enum remark_kind { REMARK_PRINT, REMARK_CLAIM, REMARK_STATE };

/* Who says something, and when. */
struct remark_origin {
	const char *node;
	int64_t time; /* nanoseconds on the loop's clock */
	size_t place; /* how many lines the log of messages had by then (trace.h) */
};

struct remark {
	enum remark_kind kind;
	struct remark_origin at;
	const char *text;
	/*
	 * Only for a state. The member's new JSON is the first `head` bytes of its old one, `text`, and the last `tail`
	 * bytes of the old one; those bytes are ASCII. If all three are empty, the member is gone.
	 */
	const char *member; /* "state" for a state that is taken as a whole */
	size_t head, tail;
	size_t next; /* the index of the member's next change, or REMARK_NONE */
};

/* A state's text, and what one pass over it has found. It borrows the text. */
struct state_text {
	const char *text;
	size_t length;
	bool is_usual; /* it is JSON, and json_reader.is_unusual does not hold */
	size_t count;  /* of its members, if it is an object; only the first ones are kept */
	struct json_span names[REMARK_MEMBERS], values[REMARK_MEMBERS]; /* the names have no quotes */
};

/* Zero-initialise before use. */
struct remarks {
	struct remark *items; /* in the order in which they were made */
	size_t count, capacity;
	int64_t origin; /* the loop's time when operations began; the owner sets it */
	bool full;      /* later ones were left out */

	struct arena arena, scratch;
	size_t bytes;
	struct remarks_node *nodes;
	size_t node_count, node_capacity;
};

/*
 * Keeps a copy of a remark. The text of a state is JSON; any other text counts as a string. A state that is the same as
 * the node's last one adds nothing.
 */
void remarks_add(struct remarks *, enum remark_kind, struct remark_origin, const char *text, size_t length);
/* The same for a state that remarks_scan_state() has seen. */
void remarks_add_state(struct remarks *, struct remark_origin, const struct state_text *);
void remarks_free(struct remarks *);

void remarks_scan_state(struct state_text *, const char *text, size_t length);
/* Returns the value of a state's text: what it says as JSON, or else the text as a string. */
const struct value *remarks_read_state(struct arena *, const char *text, size_t length);

#endif
