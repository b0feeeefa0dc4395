/*
 * Learns which messages of linked nodes have waited in the runtime's startup queue. A terminal learns that from an
 * observed replay, which the page of a cluster cannot have.
 */
#ifndef QUEUED_H
#define QUEUED_H

#include "harness/network/net.h"
#include "harness/value/value.h"

struct queued_line {
	const char *node;
	const char *text; /* as in struct envelope */
	size_t length;
	int64_t written;
	int64_t left; /* when it was sent, or its killed node started again; INT64_MAX: it still waits */
	int64_t id;   /* of its message; -1: it has not become one */
};

/* Zero-initialise before use. */
struct queued_lines {
	struct queued_line *lines; /* those that have left come first, in that order */
	size_t left_count, count, capacity;
	struct arena arena;
};

/* Returns the onlooker for a run. */
struct net_onlooker queued_onlooker(struct queued_lines *);
/* The members `queued` and `follow` of that onlooker, for a caller with its own. They take a struct queued_lines. */
void queued_note_line(void *, int64_t now, const char *node, const char *line, size_t length);
void queued_note_message(void *, const struct envelope *, struct net_happening);
/* Returns a map for source_attach(), which lasts until queued_free(). `origin` is when operations could begin. */
const struct value *queued_source(struct queued_lines *, int64_t origin);
void queued_free(struct queued_lines *);

#endif
