/*
 * A node may refuse many requests in a row because others are in the way, or because an election takes long. So if a
 * run ends with a series of refusals (refusing.h), a new client repeats its last request, one at a time. The cluster
 * has until a whole settling time after its start is over to serve it. No checker sees these rechecks.
 */
#ifndef RECHECKS_H
#define RECHECKS_H

#include "harness/cluster/client.h"
#include "harness/run/judge/refusing.h"
#include "harness/run/run.h"

/* Zero-initialise it. */
struct rechecks {
	const struct refusal_series *proof; /* the series whose rechecks have all failed; NULL: there is none */

	/* Private. */
	struct loop *loop;
	struct client *client;
	struct history *history;
	const struct test_options *test;
	struct refusal_series *series; /* the present one */
	int tries;                     /* for that */
	int64_t origin, began, sent;   /* on the loop's clock: 0 in the history, the first try, and the latest one */
};

/* Begins with a list that is not empty. Then run the loop, which this stops in the end. */
void rechecks_begin(struct rechecks *, struct clients *, struct generator *, struct run *, const struct test_options *,
    struct refusal_series *);
/* Closes the client. */
void rechecks_end(struct rechecks *);

#endif
