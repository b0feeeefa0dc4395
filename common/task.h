/*
 * Tasks: straight-line code for conversations of several steps. A task is a
 * coroutine. While it waits for a reply or sleeps, the node handles other
 * messages and tasks. So the node's state may change during every wait. After a
 * wait, read again whatever you had read from the state before it.
 *
 * A handler often lets a task find the answer. This one reads a key of the service
 * seq-kv (kv.h):
 *
 *	static json_t *
 *	read_key(struct node *n, json_t *key)
 *	{
 *		json_t *value;
 *
 *		if (task_kv_read(n, SEQ_KV, key, 1000, &value) != KV_OK)
 *			return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "seq-kv has no value");
 *		return json_pack("{s:s, s:o}", "type", "read_ok", "value", value);
 *	}
 *
 *	static void
 *	handle_read(struct node *n, const struct message *m)
 *	{
 *		node_answer_by_task(n, m, read_key, json_string("total"));
 *	}
 *
 * If the node ends while a task waits, the wait returns TASK_CANCELLED. The task
 * must then free what it owns and return. Anything that it sends at that point
 * goes nowhere.
 */
#ifndef TASK_H
#define TASK_H

#include "node.h"

#define TASK_CANCELLED (-2) /* the node is ending, or task_limit() has passed: clean up and return */
#define TASK_OK        (-1)

/*
 * The size of a task's stack. jansson frees and compares nested values by
 * recursion, and this is enough for the deepest that it parses. The system
 * provides memory only for the part that is used.
 */
#define TASK_STACK_BYTES ((size_t)512 << 10)

typedef void task_fn(struct node *, void *arg);

/*
 * Starts a task that runs fn(node, arg). It runs up to its first wait before
 * node_task() returns. If NODE_TASKS_MAX tasks already exist, or the node is
 * ending, fn is not called and the result is false.
 */
bool node_task(struct node *, task_fn *, void *arg);

/* Returns the body of a reply (a new reference), or NULL for error 0. The argument is borrowed until it returns. */
typedef json_t *task_answer_fn(struct node *, json_t *arg);

/*
 * Defers a request (node_defer()), and answers it with what fn(node, arg) returns in a task.
 * Steals `arg`. If no task can be started, the request gets error 11.
 */
void node_answer_by_task(struct node *, const struct message *, task_answer_fn *, json_t *arg);
#ifdef CHECKED_CALLER /* a report of the checked build names this call */
#define node_answer_by_task(n, m, fn, ...) \
	node_answer_by_task(n, m, fn, checked_hand_over(CHECKED_SITE(node_answer_by_task), __VA_ARGS__))
#endif

/* ---- only inside a task ------------------------------------------------- */

/*
 * Sends a request, as node_rpc() does, and waits for its reply. Steals `body`.
 * Returns
 *	TASK_OK         with the reply's body in *reply, which you must json_decref();
 *	an error code   (0 or more) from an error reply, or ERROR_TIMEOUT after timeout_ms;
 *	TASK_CANCELLED  if the node is ending.
 * *reply is NULL unless the result is TASK_OK.
 */
int task_call(struct node *, const char *dest, json_t *body, int64_t timeout_ms, json_t **reply);

/* Waits for delay_ms. Returns TASK_OK or TASK_CANCELLED. */
int task_sleep(struct node *, int64_t delay_ms);

/*
 * Waits for something else in the node: stores the running task in *waiter, and waits
 * for task_wake(*waiter). Returns TASK_OK or TASK_CANCELLED, and resets *waiter to
 * NULL.
 */
struct task;
int task_wait(struct node *, struct task **waiter);
/* Resumes a task that is in task_wait(), after the caller's handler has returned. Call it anywhere. NULL is ignored. */
void task_wake(struct task *);

/*
 * Calls fn(node, item) for each of `count` items, each `size` bytes long, and
 * returns when all calls have returned. Each call runs in a task of its own, so
 * their waits overlap. If no task can be started for a call (NODE_TASKS_MAX),
 * it runs in the current task, before the next call is started.
 */
void task_each(struct node *, task_fn *, void *items, size_t count, size_t size);

/*
 * Keeps a task from working for clients that are gone. Maelstrom stops its nodes after the last answer, and may crash
 * if a request to a service is still in flight then.
 *
 * Just after `until_ms` (node_now_ms()), task_call() and task_sleep() return TASK_CANCELLED, even within the calls of
 * task_each(). A request that would arrive later, judging by the last round trip, is not sent at all. A cancelled
 * request that was sent may still take effect. Another call of task_limit() replaces the limit.
 */
void task_limit(struct node *, int64_t until_ms);
/* Returns a time after which a deferred request is certainly closed; INT64_MAX if it is not from a client. */
int64_t request_latest_deadline(const struct request *);

#endif
