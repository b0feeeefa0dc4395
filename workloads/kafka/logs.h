/* What clients know of each log: its messages, and the commits for it. The rules (harness/run/workload/rules.h) share
 * this. */
#ifndef KAFKA_LOGS_H
#define KAFKA_LOGS_H

#include "harness/run/workload/rules.h"

#define NO_OFFSET INT64_MIN

/* A message that was acknowledged or polled. */
struct known_message {
	int64_t offset;
	const struct value *value;
	const struct op *op; /* the first send or poll that has shown it */
};

struct known_commit {
	int64_t offset;
	const struct op *poll; /* the completion of the operation that sent it, which is OP_OK if it was acknowledged */
};

struct known_log {
	const struct value *key;
	struct known_message *messages; /* by rising offset */
	size_t message_count, message_capacity;
	struct known_commit *commits; /* in the order of the history */
	size_t commit_count, commit_capacity;
};

struct known_logs {
	struct value_table keys;
	struct known_log *items; /* by the number of the key */
	size_t capacity;
};

/* ---- logs.c ---- */

/* Reads a history of any form. A key has a log if an operation has named it. Call logs_free() in the end. */
struct known_logs logs_of(const struct history *);
void logs_free(struct known_logs *);
/* Returns the log of a key, or NULL. */
const struct known_log *logs_find(const struct known_logs *, const struct value *key);
/* Returns the place of the first message from this offset on, or `message_count`. */
size_t logs_place(const struct known_log *, int64_t offset);
/* Returns the map from keys to messages that a successful poll has returned. NULL: it is another operation. */
const struct value *logs_polled(const struct op *);
/* Returns the offset of a pair [offset message], or NO_OFFSET if it has another form. */
int64_t logs_offset_of(const struct value *pair);

/* ---- rules_messages.c ---- */

/* A poll returns the messages from the offset that it was asked for. */
void messages_judge_answers(struct review *, const struct known_logs *);
/* Every node shows every message. */
void messages_judge_end(struct review *, const struct known_logs *);
/* Returns the further keys of a poll that begins at these offsets, by key, and commits what it gets or not. */
const struct value *messages_poll_extra(struct arena *, const struct value *offsets, bool commits);
/* Asks a node for a log, from this offset on. */
void messages_ask(struct review *, size_t node, const struct known_log *, int64_t offset, bool commits);

/* ---- rules_commits.c ---- */

/* What a node has answered to list_committed_offsets for one key, beside the commits up to then. */
struct listing {
	const struct op *op; /* the completion of an assign */
	const struct known_log *log;
	int64_t offset;                          /* NO_OFFSET: the reply has none */
	const struct known_commit *same;         /* the last commit of that offset; NULL: there is none */
	const struct known_commit *acknowledged; /* the highest one acknowledged before the request; NULL: none */
	int64_t highest;                         /* of all commits; NO_OFFSET: there is none */
};

/* Returns how many keys an operation has listed. */
size_t commits_listed(const struct op *);
/* Returns one of these. */
struct listing commits_listing(const struct known_logs *, const struct op *, size_t place);
/* A listed offset was committed by somebody. */
void commits_judge_answers(struct review *, const struct known_logs *);
/* All nodes list the same offsets, and have dropped no acknowledged commit. */
void commits_judge_end(struct review *, const struct known_logs *);

#endif
