/* Reads what Maelstrom's jepsen.log says beside the operations. The log may be text, or that of --logging-json. */
#ifndef MAELSTROM_LOG_H
#define MAELSTROM_LOG_H

#include <stdio.h>

#include "harness/cluster/protocol.h"

#define MAELSTROM_LOG_ENTRY_MAX (1 << 20) /* bytes; further lines of an entry are ignored */

/* Each text is NULL if the log lacks it. Times are those of history_logged_time(). */
struct maelstrom_log {
	const char *command; /* "lein run test -w echo ..." */
	const char *test;    /* the printed map of the test */
	const char *crash;   /* the exception that has ended the test, with its stack */
	int64_t origin;      /* time 0 of the history; -1: the set-up did not end */
	struct value
	    *thrown; /* a map from a process to the exception that has ended its operation, without the stack */
	bool has_opened_journal, is_complete, is_tearing_down, has_closed_journal, is_analysed;

	/* The exceptions after which Maelstrom has read nothing more from a node, up to the teardown. */
	struct maelstrom_cutoff {
		const char *node, *exception;
		int64_t time;
	} cutoffs[PROTOCOL_ENTRIES_MAX];
	size_t cutoff_count;
};

/* Reads a whole log. The file may be NULL. All texts are in the arena. */
struct maelstrom_log maelstrom_log_read(struct arena *, FILE *);
/* Returns what the map of the test has under a keyword, or NULL. */
const struct value *maelstrom_log_option(struct arena *, const struct maelstrom_log *, const char *key);

#endif
