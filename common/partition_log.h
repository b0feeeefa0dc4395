/*
 * Append-only logs in memory, as in the kafka workload. Each key has a log, whose
 * messages have consecutive offsets starting at 0. It also has a committed
 * offset, which only grows. The functions below also parse requests and build the
 * replies.
 *
 * Sources: Kreps, Narkhede and Rao, Kafka: a Distributed Messaging System for Log
 * Processing (NetDB 2011); Maelstrom, doc/workloads.md, "Kafka".
 */
#ifndef PARTITION_LOG_H
#define PARTITION_LOG_H

#include <sys/tree.h>

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "node.h"

/* Messages that do not fit into a reply wait for the next poll, but the first message always fits. */
#define PARTITION_LOGS_MESSAGE_BYTES_MAX ((size_t)1 << 20) /* of one message's JSON text; nodes refuse larger ones */
#define PARTITION_LOGS_POLL_BYTES_MAX    ((size_t)1 << 20) /* of all messages in one reply */
#define PARTITION_LOGS_POLL_MAX          8192              /* messages in one reply */

struct partition_message {
	union {
		json_t *pair;    /* [offset, message], as in a reply; owned */
		json_t *message; /* replaces `pair` in a lean log */
	};
	size_t bytes; /* of the pair's JSON text */
};

struct partition_log {
	RB_ENTRY(partition_log) entry;
	const char *key;
	struct partition_message *messages;
	int64_t count, capacity;
	int64_t committed; /* the committed offset, or -1 */
	void *data;        /* for the user of the log, who must free it */
	bool is_lean;      /* see partition_logs_append_lean() */
	char text[];       /* the text of `key` */
};

RB_HEAD(logs_tree, partition_log);
struct partition_logs {
	struct logs_tree tree;
};

void partition_logs_init(struct partition_logs *);
void partition_logs_free(struct partition_logs *);

/* Returns the log of a key. Makes an empty one if there is none. */
struct partition_log *partition_logs_get(struct partition_logs *, const char *key);

/* Appends a message (borrowed) and returns its offset. */
int64_t partition_logs_append(struct partition_log *, json_t *message);
/*
 * The same, but the log keeps only the message, and each poll builds the pair again. That takes a quarter of the
 * memory for a small message. All messages of a log must be appended in the same way.
 */
int64_t partition_logs_append_lean(struct partition_log *, json_t *message);

/* ---- requests ------------------------------------------------------------------ */

/*
 * These functions read a request's arguments, which are borrowed. If the request is malformed, they send error 12
 * and return false or NULL.
 */

/* Reads the key and the message of a "send". */
NODE_NODISCARD bool partition_logs_unpack_send(
    struct node *, const struct message *, const char **key, json_t **message);
/* Returns the offsets of a "poll" or "commit_offsets": {key: offset, ...}. */
json_t *partition_logs_unpack_offsets(struct node *, const struct message *);
/* Returns the keys of a "list_committed_offsets": [key, ...]. */
json_t *partition_logs_unpack_keys(struct node *, const struct message *);

/* Returns whether a value has the form {key: offset, ...}, with offsets of 0 or more. */
bool partition_logs_are_offsets(json_t *offsets);

/* The next three answer requests with such arguments. Each returns a new object. */

/*
 * Returns {key: [[offset, message], ...], ...}: for each key the messages from the
 * given offset on, without gaps. Keys without messages are absent.
 */
json_t *partition_logs_poll(struct partition_logs *, json_t *offsets);
/* Raises committed offsets. Returns whether any has grown. */
bool partition_logs_commit(struct partition_logs *, json_t *offsets);
/* Returns {key: offset, ...}. Keys without a committed offset are absent. */
json_t *partition_logs_committed(struct partition_logs *, json_t *keys);

/* Returns the committed offset of a key, or -1. */
int64_t partition_logs_committed_offset(struct partition_logs *, const char *key);
/* Returns all committed offsets as a new object, {key: offset, ...}. */
json_t *partition_logs_all_committed(struct partition_logs *);

/*
 * For a program's describe(): returns a new object whose "logs" has the ends of a few logs, by key. A program that
 * keeps the committed offsets elsewhere passes them as {key: offset, ...} (borrowed); others pass NULL.
 * In these logs, "committed" is the offset that consumers have committed, and says nothing about replication.
 */
json_t *partition_logs_describe(struct partition_logs *, json_t *committed);

#endif
