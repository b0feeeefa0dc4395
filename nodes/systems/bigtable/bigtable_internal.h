/*
 * Why it works: a tablet has one server at a time, which performs its operations in order, and logs a write before
 * anybody sees it. Three rules carry that over from one server to the next:
 *
 * 1. METADATA assigns a tablet to a session, which is one server's tenure of its lock. Only that server can give the
 *    tablet away, after it has stopped serving it; or the master can, after the session has ended.
 * 2. A server serves only while it holds its lock. By its own clock the lock expires before the master can end the
 *    session. So the server can answer reads from its memory.
 * 3. A write of the old server may still be on its way to the commit log. So the new server fences the log while it
 *    recovers. That write is then either part of what it has recovered, or fails.
 *
 * Messages to a tablet server, which name a tablet by the start of its range:
 *	apply {tablet, key, command}    from the client library; the reply is that for the client, or error 11
 *	load {tablet}                   METADATA may have assigned this tablet to you; no reply
 *	move {tablet, server, session}  from the master: hand this tablet over to that server; no reply
 *
 * Keys of the service. All but the SSTables are cells (kv_cell.h), which change by compare-and-set:
 *	chubby/servers/NODE          a lock file: the session that holds it, or NO_SESSION
 *	chubby/master                the same
 *	METADATA                     an array of struct location, in the order of their ranges
 *	gfs/log-ID                   {sstables, records}: a tablet's SSTables, and the rows written after them
 *	gfs/sstable-ID               sorted rows; they never change
 *
 * A row is [key, value], and its key is the canonical text of the client's key.
 *
 * Functions that use the service run in tasks (task.h). Those that return bool return false if the node is ending, or
 * if what they find is malformed. JSON arguments are borrowed.
 */
#ifndef BIGTABLE_INTERNAL_H
#define BIGTABLE_INTERNAL_H

#include <sys/queue.h>

#include "bigtable.h"
#include "kv_cell.h"
#include "task.h"

constexpr int LEASE_MS = 2000; /* a lock lasts so long, unless it is renewed */
constexpr int ROUND_MS = 400;  /* between two renewals, and between two rounds of the master */

constexpr int SSTABLES_MAX = 3;  /* of a tablet; its next compaction merges them */
constexpr int TABLETS_MAX = 256; /* then no tablet splits any more */
constexpr int QUEUE_MAX = 256;   /* operations that wait for a tablet; further ones are refused */

/* These two keep an SSTable within one message. Beyond them a client gets error 14. */
constexpr int REQUEST_BYTES_MAX = 4096;
constexpr int ROWS_MAX = 4096; /* a tablet with so many rows in its SSTables takes no new key */

constexpr int NO_SESSION = 0;

/* A file in Chubby, as one node sees it. */
struct lock {
	struct node *node;
	struct kv_cell file;
	int64_t session;    /* with which this node last tried to hold it */
	int64_t expires_ms; /* until then that session certainly holds it */
	int64_t changed_ms; /* when this node last saw that the file had changed */
};

/* What METADATA says about one tablet. The texts are borrowed from it. */
struct location {
	const char *start, *end; /* its keys, without `end`. The first start is "", and the last end is NULL */
	const char *log;         /* the name of its commit log */
	int server;
	int64_t session;
	int64_t version; /* grows by one with each assignment and split */
};

struct sstable {
	char *name;
	char *filter;  /* a Bloom filter of its keys */
	int row_count; /* in the file */
	json_t *rows;  /* NULL, unless the file has been read since the tablet was last idle */
};

/* A read, write or cas at a tablet server. */
struct operation {
	STAILQ_ENTRY(operation) link;
	struct request *request;
	char *key;
	json_t *command; /* of kv_register.h */
	json_t *reply;   /* held back until its batch is committed */
};

/* Where a tablet should go. */
struct move {
	int server;
	int64_t session; /* NO_SESSION, unless the master has asked for a move */
};

/* A tablet at its server. One task does all the work on it, so nothing but the queue and `move` changes in a wait. */
struct tablet {
	TAILQ_ENTRY(tablet) link;
	struct bigtable *table;
	struct node *node;
	char *start;
	char name[64];           /* its range, for logs; empty until it is loaded */
	struct kv_cell metadata; /* as it was when the tablet was loaded */
	struct location location;

	struct kv_cell log;
	json_t *records;                       /* the rows in the log, the oldest first */
	json_t *memtable;                      /* the same as {key: newest value} */
	struct sstable sstables[SSTABLES_MAX]; /* the oldest first */
	int sstable_count;

	STAILQ_HEAD(, operation)
	queue;
	int queued;
	struct task *idle; /* its task, while that has nothing to do */
	struct move move;
};

struct bigtable {
	struct node *node;
	struct bigtable_config config;

	struct kv_cell locations; /* the client library's cache of METADATA */

	struct lock lock; /* the tablet server's */
	TAILQ_HEAD(, tablet)
	tablets;
	int tablet_count;

	struct lock master_lock;
	struct lock *servers; /* the master's view of each node's lock */
};

/* Each function is described where it is defined. */

/* chubby.c */
void bigtable_lock_init(struct lock *, struct node *, const char *directory, const char *name);
int64_t bigtable_lock_holder(const struct lock *);
bool bigtable_lock_is_held(const struct lock *);
void bigtable_lock_hold(struct lock *);
void bigtable_lock_watch(struct lock *);

/* metadata.c */
int bigtable_compare(const char *a, const char *b);
bool bigtable_covers(const struct location *, const char *key);
void bigtable_metadata_init(struct kv_cell *);
int bigtable_metadata_count(const struct kv_cell *);
bool bigtable_metadata_get(struct node *, const struct kv_cell *, int index, struct location *);
int bigtable_metadata_find(struct node *, const struct kv_cell *, const char *key, struct location *);
bool bigtable_metadata_replace(struct node *, const struct location *, int count);

/* sstable.c */
char *bigtable_file_name(struct node *, const char *kind);
bool bigtable_are_rows(json_t *);
const char *bigtable_row_key(json_t *rows, size_t index);
void bigtable_rows_apply(json_t *rows, json_t *values);
json_t *bigtable_rows_sorted(json_t *values, const struct location *);
bool bigtable_sstable_write(struct node *, struct sstable *, json_t *rows);
bool bigtable_sstable_read(struct node *, struct sstable *);
json_t *bigtable_sstable_find(const struct sstable *, const char *key);
void bigtable_sstable_delete(struct node *, const struct sstable *);
void bigtable_sstable_free(struct sstable *);

/* commit_log.c */
bool bigtable_log_write(struct node *, struct kv_cell *log, const struct sstable *, int count, json_t *records);
bool bigtable_log_commit(struct tablet *);
bool bigtable_log_recover(struct tablet *);

/* compaction.c */
bool bigtable_compact(struct tablet *);

/* tablet.c */
bool bigtable_tablet_load(struct tablet *);
void bigtable_tablet_serve(struct tablet *);
void bigtable_tablet_answer(struct tablet *, int count, bool done);

/* server.c and master.c: tasks that run as long as the node */
void bigtable_run_server(struct node *, void *table);
void bigtable_run_master(struct node *, void *table);

#endif
