/*
 * Logs in the service lin-kv, which stand in for Kafka's brokers. README.md says how they are stored.
 *
 * A log is one partition of a topic. Its records are JSON values, whose offsets count from 0. A log also has a header,
 * which is any value that its writers agree on. One append changes the records and the header together.
 *
 * Functions that return an int must be called inside a task (task.h). Their results are those of kv.h.
 */
#ifndef KV_LOG_H
#define KV_LOG_H

#include "kv.h"
#include "task.h"

#define KV_LOG_BATCH      32   /* the most records in one append, and in one fetch */
#define KV_LOG_TIMEOUT_MS 4000 /* for each request to the service */

struct kv_log {
	const char *topic; /* constant text */
	int partition;
};

/*
 * Reads records from an offset on. It returns at least one, unless the log ends there. *records becomes an array, which
 * you must json_decref(), or NULL unless the result is KV_OK. A negative offset is ERROR_MALFORMED_REQUEST.
 */
int kv_log_fetch(struct node *, struct kv_log, json_int_t offset, json_t **records);

/*
 * Decides on an append. `header` is a copy of the log's header, an object that is empty at first. Change it and return
 * true, or return false to refuse. It may be called several times for one append, and must not wait.
 */
typedef bool kv_log_guard_fn(json_t *header, void *arg);

/*
 * Appends an array of records (borrowed; NULL: none), in one atomic step with the last call of guard(header, arg). A
 * guard of NULL always agrees. Returns ERROR_ABORT if the guard has refused. After any other error the append may have
 * happened, or may still happen, but only once.
 */
int kv_log_append(struct node *, struct kv_log, json_t *records, kv_log_guard_fn *, void *arg);

/* A producer appends the records of clients. Those that come during one append share the next one. */
struct kv_log_producer {
	struct kv_log log;
	json_t *records;                        /* those that wait for the next append ... */
	struct request *requests[KV_LOG_BATCH]; /* ... and the request of each */
	struct task *idle;                      /* its task, while no record waits */
};

/* Starts a producer, which must be zeroed and last as long as the node. */
void kv_log_producer_start(struct node *, struct kv_log_producer *, struct kv_log);
/*
 * Appends a record (borrowed), and then answers the request with produce_ok. The answer is error 11 if KV_LOG_BATCH
 * records wait already, and error 0 if the service fails.
 */
void kv_log_produce(struct node *, struct kv_log_producer *, const struct message *, json_t *record);

#endif
