/*
 * A node may refuse many requests in a row because others are in the way, or because an election takes long. So if a
 * run ends with a series of refusals (refusing.h), a new client repeats its last request, one at a time. The cluster
 * has until a whole settling time after its start is over to serve it. The same tells a node that sheds load from one
 * that dodges some requests. No checker sees these rechecks.
 */
#ifndef RECHECKS_H
#define RECHECKS_H

#include "asking.h"
#include "harness/run/judge/refusing.h"

/* Zero-initialise it. */
struct rechecks {
	const struct refusal_series *proof; /* the series whose rechecks have all failed; NULL: there is none */

	/* Private. */
	struct generator *generator;
	struct check_options options;
	struct client *client;
	struct refusal_series *series; /* the present one */
	int tries;                     /* for that */
	int64_t began, sent;           /* the first try, and the latest one */
};

/* Begins with a list that is not empty. The generator calls its `done` again at the end. */
void rechecks_begin(struct rechecks *, struct generator *, struct refusal_series *);

#endif
