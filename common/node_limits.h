/*
 * The limits of the runtime, and a node's own limits, which tests can make small.
 *
 * node.h includes this header.
 */
#ifndef NODE_LIMITS_H
#define NODE_LIMITS_H

#include <stddef.h>

struct node;

/* Returns how many bytes of data the node should accept from its clients: --state-bytes, or else `usual`. */
size_t node_state_limit(const struct node *, size_t usual);

/*
 * Returns the value of one of your own limits: a window, the size of a batch or a cache, a threshold for compaction.
 * That is `usual`, unless the node was given --small-limits SEED, as in some runs of `eddy sim --swarm`. Then a third
 * of the names keep `usual`, a third get `least`, and a third get a few times that, but never more than `usual`. So
 * short tests reach the code that runs when a limit is hit, as with FoundationDB's BUGGIFY. The node must keep its
 * promises with any of these values.
 *
 * The value depends on SEED and the arguments alone. Give all nodes of a cluster the same SEED, and keep it for as
 * long as you keep their data. A limit may then also affect messages and records.
 */
size_t node_limit(const struct node *, const char *name, size_t usual, size_t least);

/* What happens when a limit is exceeded is described at the function concerned, or else here. */
#define NODE_LINE_MAX          ((size_t)64 << 20) /* bytes of a line without its newline; longer input is skipped */
#define NODE_DEPTH_MAX         1024               /* nesting of objects and arrays; clients get error 12 beyond it */
#define NODE_RPCS_MAX          65536              /* RPCs that wait for a reply */
#define NODE_TIMERS_MAX        1048576            /* timers that are set */
#define NODE_REQUESTS_MAX      65536              /* deferred requests */
#define NODE_EARLY_MAX         1024               /* peers' messages kept until init; later ones are dropped */
#define NODE_STARTUP_QUEUE_MAX 4096               /* messages that wait for their receiver to exist */
#define NODE_TASKS_MAX         4096               /* tasks that run at once (task.h) */
#define NODE_RECORD_MAX        ((size_t)1 << 30)  /* bytes of one record's JSON */

/* eddy sets this variable for a node that it restarts, whose messages need not wait in the startup queue. */
#define NODE_RESTARTED_VARIABLE "EDDY_RESTARTED"

#define NODE_STARTUP_MS  2000 /* after init, messages wait in the startup queue for at most this long */
#define NODE_DEADLINE_MS 4000 /* a client's request is answered with error 0 this long after it was read ... */
#define NODE_LATEST_MS   4250 /* ... or this long after it may have been sent, whichever is earlier */
#define NODE_SILENCE_MS  4500 /* a request that is this old after a stall gets no answer at all */
#define NODE_STALL_MS    500  /* if turns are further apart than this, the process stood still */
#define NODE_RESUME_MS   100  /* requests that come this soon after a stall may have waited since it began */

#endif
