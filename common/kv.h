/*
 * Clients for Maelstrom's four services: the key-value stores lin-kv
 * (linearizable), seq-kv (sequentially consistent) and lww-kv (eventually
 * consistent, the last write wins), and lin-tso, which hands out timestamps
 * (Maelstrom, doc/services.md).
 *
 * seq-kv may answer reads from an old state, however long you wait. To see the
 * newest state, first write a new value to any key.
 *
 * Call these functions inside a task (task.h): they wait for the service.
 */
#ifndef KV_H
#define KV_H

#include "node.h"

#define LIN_KV  "lin-kv"
#define SEQ_KV  "seq-kv"
#define LWW_KV  "lww-kv"
#define LIN_TSO "lin-tso"

#define KV_OK      (-1)
#define KV_TIMEOUT ERROR_TIMEOUT

/*
 * `service` is one of the names above. Keys and values may be any JSON and are
 * borrowed. Each function returns one of these:
 *	KV_OK                      it is done;
 *	ERROR_KEY_DOES_NOT_EXIST   the service has no such key;
 *	ERROR_PRECONDITION_FAILED  task_kv_cas(): the value is not `from`;
 *	KV_TIMEOUT                 no answer within timeout_ms: the operation may have happened, or may still happen;
 *	TASK_CANCELLED             the node is ending;
 *	another code of enum error that the service sent, or ERROR_CRASH if its reply made no sense.
 */

/* Reads a key. With KV_OK, *value becomes its value, which you must json_decref(). Otherwise it becomes NULL. */
int task_kv_read(struct node *, const char *service, json_t *key, int64_t timeout_ms, json_t **value);
int task_kv_write(struct node *, const char *service, json_t *key, json_t *value, int64_t timeout_ms);
/*
 * Compare and set: writes `to` if the value is `from`. With create_if_not_exists
 * it also writes `to` if there is no such key.
 */
int task_kv_cas(struct node *, const char *service, json_t *key, json_t *from, json_t *to, bool create_if_not_exists,
    int64_t timeout_ms);
/* Gets a new timestamp from lin-tso; 0 unless the result is KV_OK. */
int task_kv_timestamp(struct node *, int64_t timeout_ms, int64_t *timestamp);

/*
 * One operation on a service, for task_kv_insist(). Its members are borrowed. If
 * neither `write` nor `to` is set, the operation is a read.
 */
struct kv_question {
	const char *service;
	json_t *key;
	json_t *write;     /* the value to write */
	json_t *from, *to; /* the values to compare and set; with `from` NULL the key must not exist yet */
};

#define KV_PATIENCE_MAX_MS 32000 /* the longest wait for one answer */
#define KV_RETRY_MS        100   /* the pause after an error that does not say what happened */

/*
 * Repeats an operation until the service has said what happened. Returns KV_OK,
 * ERROR_KEY_DOES_NOT_EXIST, ERROR_PRECONDITION_FAILED or TASK_CANCELLED.
 *
 * The operation may happen more than once, so it must be safe to repeat. The
 * first attempt waits patience_ms for its answer. Each further one waits twice
 * as long, up to KV_PATIENCE_MAX_MS, because an answer that arrives after its
 * time-out is lost. *found becomes the value that a read found, which you must
 * json_decref(); for other operations it becomes NULL, but `found` itself must
 * not be NULL.
 */
int task_kv_insist(struct node *, const struct kv_question *, int64_t patience_ms, json_t **found);

#endif
