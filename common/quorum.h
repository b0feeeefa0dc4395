/*
 * Asks several nodes the same question, and continues once enough of them have
 * answered. The question is repeated until then, so it must be idempotent.
 *
 * Any two majorities share a node, so a majority knows whatever an earlier one was
 * told (Thomas, TODS 1979; Gifford, SOSP 1979). A sloppy quorum gives that up to stay
 * available: other nodes stand in for silent ones (DeCandia et al., SOSP 2007, 4.6).
 * nodes/quorums/register-abd.c uses the first kind, nodes/quorums/register-dynamo.c the second.
 */
#ifndef QUORUM_H
#define QUORUM_H

#include "node.h"

#define QUORUM_STAND_IN_MS 1000 /* after this long, ask as many stand-ins at a time as answers are missing */
#define QUORUM_ANYBODY_MS  2000 /* after this long, ask all remaining stand-ins */
#define QUORUM_GIVE_UP_MS  3000
#define QUORUM_LINGER_MS   500 /* the minimum time to wait for late answers */

/* Returns a node's answer to a question (borrowed) as a new body, or NULL if the question is malformed. */
typedef json_t *quorum_answer_fn(struct node *, json_t *question);
/*
 * Called with {node id: its answer, ...}, or with NULL if too few answers came in time. Errors do not count as
 * answers. Both values are borrowed.
 */
typedef void quorum_done_fn(struct node *, struct request *, json_t *question, json_t *answers);
/* Called with all answers so far, whenever one arrives too late for done(). Both values are borrowed. */
typedef void quorum_late_fn(struct node *, json_t *question, json_t *answers);

struct quorum {
	const int *nodes;         /* indexes: `count` members, then the stand-ins. NULL: all nodes are members */
	int count, stand_ins;     /* both 0 without `nodes` */
	int needed;               /* the number of answers; 0: a majority of the members */
	quorum_answer_fn *answer; /* this node answers its own question by calling this */
	quorum_done_fn *done;     /* called once, unless the node ends; maybe before quorum_ask() returns */
};

/* Steals the question, which is a body, and copies the quorum. The request is only passed on, and may be NULL. */
void quorum_ask(struct node *, const struct quorum *, struct request *, json_t *question);
/* The same, but after a success it keeps waiting for the other nodes it asked, and calls late() for each answer. */
void quorum_ask_and_linger(
    struct node *, const struct quorum *, struct request *, json_t *question, quorum_late_fn *late);
/*
 * Only inside a task (task.h): asks all nodes, and waits for a majority. Steals the question. Returns {node id: its
 * answer, ...} as a new reference, or NULL after QUORUM_GIVE_UP_MS or if the node is ending. This node gives its own
 * answer before the task waits. task_limit() does not shorten the wait.
 */
json_t *task_majority(struct node *, quorum_answer_fn *, json_t *question);
/* For the handler of a question: replies with the answer, or with error 12 if it is malformed or not from a node. */
void quorum_serve(struct node *, const struct message *, quorum_answer_fn *);

#endif
