/* Keeps the messages of a run for its budgets and its checker, if these look at messages. */
#ifndef JUDGED_MESSAGES_H
#define JUDGED_MESSAGES_H

#include "harness/explain/trace.h"
#include "test.h"

#define JUDGED_MESSAGES_TOO_MANY "the nodes sent too many messages to judge them"

struct store;

/* Zero-initialise it, and call one of the first two functions. They do not return if a file cannot be opened. */
struct judged_messages {
	FILE *log; /* what the network writes to */
	FILE
	    *owned; /* a scratch file that is the log, or a second stream that reads the store's; NULL: there is none */
};

/* Returns the file for the messages of a run that is not stored: the test's own, a scratch file, or NULL. */
FILE *judged_messages_unstored(struct judged_messages *, const struct test_options *);
/* Takes the log of a store. Returns whether the messages are judged, so that the log must have all of them. */
bool judged_messages_stored(struct judged_messages *, const struct test_options *, struct store *);
/* Reads the messages so far into a zeroed trace, which the caller frees. Returns false if they are too many. */
bool judged_messages_read(const struct judged_messages *, struct trace *);
void judged_messages_free(struct judged_messages *);

#endif
