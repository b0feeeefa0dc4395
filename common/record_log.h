/*
 * The records of a consensus engine. Like durable.h it syncs each record, and replaces them all when most are out of
 * date. But it is meant for a module rather than a program. It also counts how often the node has started, in a
 * record of its own: {name: number}.
 */
#ifndef RECORD_LOG_H
#define RECORD_LOG_H

#include "node.h"

#define RECORD_LOG_STARTS_MAX ((int64_t)1 << 19)

/* The records are replaced when they reach FACTOR times their size after the last replacement, plus BYTES. */
#define RECORD_LOG_FACTOR 4
#define RECORD_LOG_BYTES  ((size_t)32 << 10)

struct record_log {
	struct node *node;
	const char *name;
	json_t *(*all)(void *arg);
	void *arg;
	int64_t starts;
	bool loading; /* within record_log_start() */
};

/*
 * Calls load() with each stored record (borrowed). The node fails if that returns false, or if the records were not
 * written by the engine `name`, which must be a constant string. all() returns an array of records that make up the
 * whole state. Returns how often the node has started before.
 */
int64_t record_log_start(struct record_log *, struct node *, const char *name, bool (*load)(void *arg, json_t *record),
    json_t *(*all)(void *arg), void *arg);

/*
 * Stores a change that you have already applied to the state, before any message of this turn leaves. Steals the
 * record. Does nothing without --data-dir, or while records are being loaded.
 */
void record_log_append(struct record_log *, json_t *record);

#endif
