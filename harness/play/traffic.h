/*
 * Follows the messages of a run for the page. Until the page's period begins it only remembers them. Then it tells the
 * past of those that are still under way, and from there on all that happens.
 */
#ifndef TRAFFIC_H
#define TRAFFIC_H

#include "answer.h"
#include "harness/network/net.h"

/* Zero-initialise before use. */
struct traffic {
	struct answer_writer *answer;      /* NULL: the period has not begun */
	struct traffic_message **messages; /* by id; NULL: it is no longer under way */
	size_t count;
};

/* Takes what the network tells its onlooker. */
void traffic_note(struct traffic *, const struct envelope *, struct net_happening);
/* Begins the period. It borrows the answer. */
void traffic_begin(struct traffic *, struct answer_writer *);
void traffic_free(struct traffic *);

/*
 * Returns the kind of a message with this body, which may be NULL. One that carries a list of messages is named after
 * the first of them: "prepare in channel".
 */
const char *traffic_kind(struct arena *, const struct value *body);

#endif
