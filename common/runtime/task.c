/*
 * Coroutines on ucontext(3). Each task has its own stack, with a guard page below
 * it. resume() returns when the task waits or ends. ASan and valgrind are told of
 * all stacks and switches; otherwise they would report them as errors.
 */
#include "task.h"

#include <sys/mman.h>
#include <sys/param.h>

#include <assert.h>
#include <err.h>
#include <stdlib.h>
#include <ucontext.h>
#include <unistd.h>

#include "core.h"
#include "memory.h"

constexpr int STACKS_KEPT = 16; /* free stacks that a node keeps for its next tasks */

/* A request is taken to arrive after half a round trip and some jitter. A longer way was a pause. */
constexpr int JITTER_MS = 20;
constexpr int WAY_MS_MAX = 600;

struct task_stack {
	struct task_stack *next;
	char *bytes; /* the guard page comes first */
	size_t size;
	unsigned valgrind_id;
};

/* See task_limit(). */
struct task_time {
	int64_t until_ms; /* INT64_MAX: there is no limit */
	int64_t way_ms;   /* how long the next request will probably take to arrive */
};

struct task {
	TAILQ_ENTRY(task) entry;
	struct node *node;
	task_fn *fn;
	void *arg;
	struct task_stack *stack;
	ucontext_t context, resumer;
	bool waiting, cancelled, done;
	uint64_t handle; /* of the RPC or timer it waits for */
	int outcome;     /* what the wait returns */
	json_t *reply;
	struct task_time time;

	/* For ASan: */
	void *fake_stack;
	const void *resumer_stack;
	size_t resumer_stack_size;
};

/* ---- what sanitizers and valgrind must know -------------------------------- */

#if MEMORY_WATCHED
#include <sanitizer/common_interface_defs.h>
#define switch_begins(save, bytes, size) __sanitizer_start_switch_fiber(save, bytes, size)
#define switch_ended(saved, bytes, size) __sanitizer_finish_switch_fiber(saved, bytes, size)
#else
#define switch_begins(save, bytes, size) ((void)(save), (void)(bytes), (void)(size))
#define switch_ended(saved, bytes, size) ((void)(saved), (void)(bytes), (void)(size))
#endif

#if defined(__has_include)
#if __has_include(<valgrind/valgrind.h>)
#include <valgrind/valgrind.h>
#endif
#endif
#ifndef VALGRIND_STACK_REGISTER
#define VALGRIND_STACK_REGISTER(from, to) 0
#define VALGRIND_STACK_DEREGISTER(id)     ((void)(id))
#endif

/* ---- stacks ---------------------------------------------------------------- */

static struct task_stack *
stack_new(void)
{
	struct task_stack *stack = memory_zero(sizeof(*stack));
	size_t guard = (size_t)sysconf(_SC_PAGESIZE);

	stack->size = guard + TASK_STACK_BYTES;
	stack->bytes =
	    mmap(NULL, stack->size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (stack->bytes == MAP_FAILED || mprotect(stack->bytes, guard, PROT_NONE) != 0)
		err(1, "no stack for a task");
	stack->valgrind_id = VALGRIND_STACK_REGISTER(stack->bytes + guard, stack->bytes + stack->size);
	return stack;
}

static void
stack_free(struct task_stack *stack)
{
	VALGRIND_STACK_DEREGISTER(stack->valgrind_id);
	munmap(stack->bytes, stack->size);
	free(stack);
}

static struct task_stack *
stack_take(struct node *node)
{
	struct task_stack *stack = node->stacks;

	if (stack == NULL)
		return stack_new();
	node->stacks = stack->next;
	node->stack_count--;
	return stack;
}

static void
stack_return(struct node *node, struct task_stack *stack)
{
	if (node->stack_count == STACKS_KEPT) {
		stack_free(stack);
		return;
	}
	stack->next = node->stacks;
	node->stacks = stack;
	node->stack_count++;
}

/* ---- switching ------------------------------------------------------------- */

static void
task_free(struct task *task)
{
	struct node *node = task->node;

	TAILQ_REMOVE(&node->tasks, task, entry);
	node->task_count--;
	stack_return(node, task->stack);
	free(task);
}

/* Runs the task until it waits or ends. */
static void
resume(struct task *task)
{
	struct node *node = task->node;
	struct task *previous = node->task;
	void *fake_stack = NULL;

	node->task = task;
	switch_begins(&fake_stack, task->stack->bytes, task->stack->size);
	if (swapcontext(&task->resumer, &task->context) != 0)
		err(1, "swapcontext");
	switch_ended(fake_stack, NULL, NULL);
	node->task = previous;
	if (task->done)
		task_free(task);
}

/* Switches back to the caller of resume(). Returns when the task is resumed again. */
static void
suspend(struct task *task)
{
	switch_begins(task->done ? NULL : &task->fake_stack, task->resumer_stack, task->resumer_stack_size);
	if (swapcontext(&task->context, &task->resumer) != 0)
		err(1, "swapcontext");
	switch_ended(task->fake_stack, &task->resumer_stack, &task->resumer_stack_size);
}

/* Gets the address of its task in two halves, because makecontext(3) passes only ints. */
static void
task_main(unsigned high, unsigned low)
{
	struct task *task = (struct task *)(uintptr_t)((uint64_t)high << 32 | low);

	switch_ended(NULL, &task->resumer_stack, &task->resumer_stack_size);
	task->fn(task->node, task->arg);
	task->done = true;
	suspend(task);
}

static void
task_prepare(struct task *task)
{
	uint64_t address = (uint64_t)(uintptr_t)task;

	if (getcontext(&task->context) != 0)
		err(1, "getcontext");
	/* Without the guard page: makecontext(3) may write anywhere in the stack that it is given. */
	task->context.uc_stack.ss_sp = task->stack->bytes + task->stack->size - TASK_STACK_BYTES;
	task->context.uc_stack.ss_size = TASK_STACK_BYTES;
	task->context.uc_link = NULL;
	makecontext(&task->context, (void (*)(void))task_main, 2, (unsigned)(address >> 32), (unsigned)address);
}

bool
node_task(struct node *node, task_fn *fn, void *arg)
{
	struct task *task;

	if (node->phase == PHASE_ENDING || node->task_count >= node->limits.tasks)
		return false;
	task = memory_zero(sizeof(*task));
	task->node = node;
	task->fn = fn;
	task->arg = arg;
	task->time.until_ms = INT64_MAX;
	task->stack = stack_take(node);
	TAILQ_INSERT_TAIL(&node->tasks, task, entry);
	node->task_count++;
	task_prepare(task);
	resume(task);
	return true;
}

struct question {
	struct request *request;
	task_answer_fn *fn;
	json_t *arg;
};

static void
find_answer(struct node *node, void *arg)
{
	const struct question question = *(struct question *)arg; /* the original ends at the first wait */
	json_t *body = question.fn(node, question.arg);

	request_reply(question.request, body != NULL ? body : node_error_body(ERROR_TIMEOUT, "the outcome is unknown"));
	json_decref(question.arg);
}

void
node_answer_by_task(struct node *node, const struct message *message, task_answer_fn *fn, json_t *arg)
{
	struct question question = {node_defer(node, message), fn, arg};

	/* A task may wait until the deadline, so that must allow for the longest wait before the request was read. */
	request_deadline(question.request, NODE_DEADLINE_MS, ERROR_TIMEOUT);
	if (node_task(node, find_answer, &question))
		return;
	request_error(question.request, ERROR_TEMPORARILY_UNAVAILABLE, "too many requests are waiting");
	json_decref(arg);
}

/* ---- waiting --------------------------------------------------------------- */

/* Whether the running task may wait. It may not when the node is ending. */
static bool
may_wait(const struct node *node)
{
	assert(node->task != NULL && "a node may wait only inside a task");
	return !node->task->cancelled && node->phase != PHASE_ENDING;
}

static int
wait_for(struct task *task, uint64_t handle)
{
	task->handle = handle;
	task->waiting = true;
	suspend(task);
	task->waiting = false;
	return task->outcome;
}

static void
task_replied(struct node *, const struct message *reply, void *arg)
{
	struct task *task = arg;

	task->outcome = message_error(reply);
	if (task->outcome == TASK_OK)
		task->reply = json_incref(reply->body);
	resume(task);
}

static void
task_woken(struct node *, void *arg)
{
	struct task *task = arg;

	task->outcome = TASK_OK;
	resume(task);
}

void
task_limit(struct node *node, int64_t until_ms)
{
	assert(node->task != NULL && "only a task has a limit");
	node->task->time.until_ms = until_ms;
}

static bool
is_in_time(const struct task *task, int64_t delay_ms)
{
	return task->time.until_ms == INT64_MAX || delay_ms <= task->time.until_ms - task->node->now_ms;
}

/* Waits until the limit has passed. All deadlines up to it have fired then, so a cancelled task answers nobody. */
static int
run_out(struct task *task)
{
	struct node *node = task->node;

	if (may_wait(node))
		wait_for(
		    task, node_after(node, MAX(task->time.until_ms + 1 - node->now_ms, 0), task_woken, task, NULL));
	return TASK_CANCELLED;
}

int
task_call(struct node *node, const char *dest, json_t *body, int64_t timeout_ms, json_t **reply)
{
	struct task *task = node->task;
	const int64_t sent_ms = node->now_ms;
	bool is_cut_short;
	int outcome;

	*reply = NULL;
	if (!may_wait(node) || !is_in_time(task, task->time.way_ms + 1)) {
		json_decref(body);
		return run_out(task);
	}
	is_cut_short = !is_in_time(task, timeout_ms);
	if (is_cut_short)
		timeout_ms = task->time.until_ms - sent_ms;
	outcome = wait_for(task, node_rpc(node, dest, body, timeout_ms, task_replied, task, NULL));
	if (is_cut_short && outcome == ERROR_TIMEOUT && !is_in_time(task, 1))
		return run_out(task);
	task->time.way_ms = MIN((node->now_ms - sent_ms) / 2 + JITTER_MS, WAY_MS_MAX);
	*reply = task->reply;
	task->reply = NULL;
	return outcome;
}

int
task_sleep(struct node *node, int64_t delay_ms)
{
	if (!may_wait(node) || !is_in_time(node->task, delay_ms))
		return run_out(node->task);
	return wait_for(node->task, node_after(node, delay_ms, task_woken, node->task, NULL));
}

int
task_wait(struct node *node, struct task **waiter)
{
	int outcome;

	*waiter = node->task;
	outcome = may_wait(node) ? wait_for(node->task, 0) : TASK_CANCELLED;
	*waiter = NULL;
	return outcome;
}

void
task_wake(struct task *task)
{
	if (task != NULL && task->handle == 0)
		task->handle = node_after(task->node, 0, task_woken, task, NULL);
}

/* ---- several tasks at a time -------------------------------------------------- */

/* A call of task_each(): its task waits until all parts are done. */
struct join {
	struct task *task;
	struct task_time time; /* its parts inherit it */
	task_fn *fn;
	size_t unfinished;
	bool waiting;
};

struct part {
	struct join *join;
	void *item;
};

static void
do_part(struct node *node, void *arg)
{
	const struct part *part = arg;
	struct join *join = part->join;

	node->task->time = join->time;
	join->fn(node, part->item);
	join->unfinished--;
	if (join->unfinished == 0 && join->waiting)
		resume(join->task);
}

void
task_each(struct node *node, task_fn *fn, void *items, size_t count, size_t size)
{
	struct join join = {.task = node->task, .fn = fn, .unfinished = count};
	struct part *parts = memory_zero((count > 0 ? count : 1) * sizeof(*parts));

	assert(node->task != NULL && "a node may wait only inside a task");
	join.time = node->task->time;
	for (size_t i = 0; i < count; i++) {
		parts[i] = (struct part){&join, (char *)items + i * size};
		if (!node_task(node, do_part, &parts[i])) {
			fn(node, parts[i].item);
			join.unfinished--;
		}
	}
	join.waiting = join.unfinished > 0;
	if (join.waiting)
		wait_for(join.task, 0);
	free(parts);
}

/* ---- the end --------------------------------------------------------------- */

/*
 * A cancelled task cannot wait any more, so it runs to its end. The newest goes first, because a task in task_each()
 * waits for tasks that are newer than itself.
 */
void
tasks_cancel(struct node *node)
{
	struct task *task;

	while ((task = TAILQ_LAST(&node->tasks, task_list)) != NULL) {
		assert(task->waiting);
		node_cancel(node, task->handle);
		task->cancelled = true;
		task->outcome = TASK_CANCELLED;
		resume(task);
	}
}

void
tasks_free(struct node *node)
{
	struct task_stack *stack;

	while ((stack = node->stacks) != NULL) {
		node->stacks = stack->next;
		stack_free(stack);
	}
}
