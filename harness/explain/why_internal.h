/* The parts of why_explain() that no workload calls. Each why_*() returns false if it has nothing to explain. */
#ifndef WHY_INTERNAL_H
#define WHY_INTERNAL_H

#include "why.h"

/* Whether the result of this checker ("stats") is there, and invalid. */
bool evidence_is_invalid(const struct evidence *, const char *checker);

/* ---- why_protocol.c ---- */

/* Explains a protocol violation from which other failures follow, such as a reply of the wrong form. */
bool why_violation(struct story *, const struct evidence *);
/* Explains the first violation of a rule (struct breach) by a node, also if it is only a warning. NULL: by any node. */
bool why_rule(struct story *, const struct evidence *, const char *rule, const char *node);

/* ---- why_stall.c ---- */

/* Explains a kind of operation that never succeeded since the program cannot handle it. */
bool why_unsupported(struct story *, const struct evidence *);
/* Explains a run in which operations had to succeed and did not. */
bool why_stalled(struct story *, const struct evidence *);
/* Adds what became of the request of a failed operation, and what its node did from `since` until it ended. */
void story_failed_op(struct story *, const struct evidence *, const struct op *, int64_t since);

/* ---- why_activity.c ---- */

/*
 * Adds what the nodes did from `since` until a client's request had failed at `until`: the exchanges that keep
 * repeating, the last message that was never answered, or that the node had fallen silent.
 */
void story_activity(struct story *, const struct evidence *, struct exchange, int64_t since, int64_t until);

/* ---- why_retry.c ---- */

/*
 * Adds the retries between nodes that are ignored or refused until the stall of the story ends. Returns a hint for the
 * case that the story finds no better one, or NULL.
 */
const char *story_retries(struct story *, const struct evidence *);

/* ---- why_origin.c ---- */

/* Adds what faults have done before the stall that the story is about. Its last failed operation `began` then. */
void story_origin(struct story *, const struct evidence *, int64_t began);

/* ---- why_loss.c ---- */

/*
 * Adds the messages between servers that were lost until that time, and never sent again. It may set the hint. Returns
 * whether there are any, and it has told all of them.
 */
bool story_losses(struct story *, const struct evidence *, int64_t until);

/* ---- why_duplicate.c ---- */

/* Adds a few of the duplicates that arrived until that time, and what they led to. It may set the hint. */
void story_duplicates(struct story *, const struct evidence *, int64_t until);

/* ---- why_context.c ---- */

/* Adds further operations and messages, as far as the story has room for them. */
void story_context(struct story *, const struct evidence *);

/* ---- why_sockets.c ---- */

/* Adds the segments by which nodes have asked others for their answers to the story's operations. */
void story_socket_calls(struct story *, const struct evidence *);
/* Adds what became of a node's connections in that time. */
void story_socket_trouble(struct story *, const struct trace *, int node, int64_t since, int64_t until);

/* ---- why_traffic.c ---- */

/* Explains a run that its limit on messages has cut short. */
bool why_message_limit(struct story *, const struct evidence *);

/* ---- why_verdict.c ---- */

/* Explains a run for which why_is_too_short() holds. */
bool why_too_short(struct story *, const struct evidence *);
/* Repeats what the checkers say of a run that is not valid. */
bool why_verdict(struct story *, const struct evidence *);

/*
 * why_services.c: adds what a key-value service did while the operations of the story ran: an answer from an old state,
 * and a write that replaced a value which its writer had not read.
 */
void why_services(struct story *, const struct evidence *);

#endif
