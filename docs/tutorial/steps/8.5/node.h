/* A runtime in the making. Chapter 8 of the tutorial shows what this step still lacks. */
#ifndef NODE_H
#define NODE_H

#include <err.h>
#include <errno.h>
#include <jansson.h>
#include <poll.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

/* ---- what a node defines ------------------------------------------------------ */

struct node;

/* A message and all its parts are freed when its handler returns. */
struct message {
	const char *src, *dest, *type;
	json_int_t msg_id, in_reply_to; /* -1 if absent */
	json_t *body;
};

/* A table of routes names the handler for each type of message. It ends with {}. */
struct route {
	const char *type;
	void (*handler)(struct node *, const struct message *);
};

/* The project's own nodes name their row in eddy's catalogue. This runtime only lets them compile. */
#define NODE_CATALOGUE(...) NULL

struct program {
	const char *name, *summary;
	const struct route *routes;
	size_t state_size;            /* bytes of the node's own state, which starts zeroed */
	void (*start)(struct node *); /* is called after init; may be NULL */

	json_t *(*describe)(struct node *); /* these two are ignored */
	const void *about;
};

extern const struct program PROGRAM;

/* Maelstrom's codes. All but the first promise that the request has had no effect, and never will. */
enum error {
	ERROR_TIMEOUT = 0,
	ERROR_NOT_SUPPORTED = 10,
	ERROR_MALFORMED_REQUEST = 12,
	ERROR_PRECONDITION_FAILED = 22,
};

/* ---- the node and its peers --------------------------------------------------- */

struct node {
	const char *id; /* NULL before init */
	json_t *ids;    /* the ids of all nodes, in the same order everywhere */
	void *state;

	struct timer *timers; /* a list, earliest first */
};

/* Returns zeroed memory. A node without memory can do nothing useful, so it exits. */
static inline void *
memory_alloc(size_t size)
{
	void *memory = calloc(1, size > 0 ? size : 1);

	if (memory == NULL)
		err(1, "calloc");
	return memory;
}

static inline void *
node_state(struct node *n)
{
	return n->state;
}

static inline const char *
node_id(const struct node *n)
{
	return n->id;
}

static inline int
node_count(const struct node *n)
{
	return (int)json_array_size(n->ids);
}

/* Returns the id of the node with this index. */
static inline const char *
node_peer(const struct node *n, int index)
{
	return json_string_value(json_array_get(n->ids, (size_t)index));
}

/* Returns the index of the node with this id, or -1 for a client or a service. */
static inline int
node_find(const struct node *n, const char *id)
{
	for (int i = 0; i < node_count(n); i++)
		if (strcmp(node_peer(n, i), id) == 0)
			return i;
	return -1;
}

static inline int
node_index(const struct node *n)
{
	return node_find(n, n->id);
}

/* Maelstrom's clients are called c1, c2 and so on. */
static inline bool
is_client(const char *id)
{
	return id[0] == 'c';
}

/* Returns a zeroed array with an item for each node. */
static inline void *
node_array(struct node *n, size_t size)
{
	return memory_alloc((size_t)node_count(n) * size);
}

/* A value that lives as long as the node needs no bookkeeping, since it is never freed. */
static inline json_t *
node_keep(struct node *, json_t *value)
{
	return value;
}

/* Returns a number below the bound, or with 0 any number. The system seeds it, so it differs after a restart. */
static inline uint64_t
node_random(struct node *, uint64_t bound)
{
	uint64_t bits;

	if (getentropy(&bits, sizeof(bits)) == -1)
		err(1, "getentropy");
	return bound > 0 ? bits % bound : bits;
}

/* ---- sending ------------------------------------------------------------------ */

/* Writes a message as one line. stdio buffers output to a pipe, so each line is flushed. */
static inline void
node_send(struct node *n, const char *dest, json_t *body)
{
	json_auto_t *message = json_pack("{s:s, s:s, s:o}", "src", n->id, "dest", dest, "body", body);

	if (message == NULL)
		errx(1, "a message has no body: the arguments of json_pack() were wrong");
	if (json_dumpf(message, stdout, JSON_COMPACT) == -1 || putchar('\n') == EOF || fflush(stdout) == EOF)
		err(1, "cannot write a message");
}

/* A reply names the msg_id of its request. A request without a msg_id gets no reply. */
static inline void
node_reply(struct node *n, const struct message *m, json_t *body)
{
	if (m->msg_id < 0) {
		json_decref(body);
		return;
	}
	json_object_set_new(body, "in_reply_to", json_integer(m->msg_id));
	node_send(n, m->src, body);
}

static inline void
node_reply_type(struct node *n, const struct message *m, const char *type)
{
	node_reply(n, m, json_pack("{s:s}", "type", type));
}

static json_t *
error_body(enum error code, const char *text)
{
	return json_pack("{s:s, s:i, s:s}", "type", "error", "code", code, "text", text);
}

static inline void
node_error(struct node *n, const struct message *m, enum error code, const char *text)
{
	node_reply(n, m, error_body(code, text));
}

/* Returns the index of the peer that sent a message. Any other sender gets an error, and the result is -1. */
static inline int
node_sender(struct node *n, const struct message *m)
{
	const int peer = node_find(n, m->src);

	if (peer != -1 && peer != node_index(n))
		return peer;
	node_error(n, m, ERROR_NOT_SUPPORTED, "only other nodes may send this type");
	return -1;
}

/* Reads members of the body, as json_unpack() does. If they do not fit, the sender gets an error. */
static inline bool
node_unpack(struct node *n, const struct message *m, const char *format, ...)
{
	json_error_t error;
	va_list values;
	bool fits;

	va_start(values, format);
	fits = json_vunpack_ex(m->body, &error, 0, format, values) == 0;
	va_end(values);
	if (!fits)
		node_error(n, m, ERROR_MALFORMED_REQUEST, error.text);
	return fits;
}

/* ---- timers ------------------------------------------------------------------- */

typedef void timer_fn(struct node *, void *arg);
typedef void drop_fn(void *arg); /* frees the `arg` of a cancelled callback; this runtime cancels none */

struct timer {
	struct timer *next;
	int64_t due_ms, period_ms; /* with a period of 0 it fires once */
	timer_fn *callback;
	void *arg;
};

/* With -std=c23, Linux hides this clock. A feature macro here would be too late: nodes include headers first. */
#if !defined(CLOCK_MONOTONIC) && defined(__linux__) && defined(__LP64__)
#define CLOCK_MONOTONIC 1
int clock_gettime(int, struct timespec *);
#endif

/* Reads the monotonic clock, which does not jump when somebody sets the date. */
static int64_t
now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* Inserts a timer into the list. Timers with the same due time keep their order. */
static void
add_timer(struct node *n, int64_t delay_ms, int64_t period_ms, timer_fn *callback, void *arg)
{
	struct timer *timer = memory_alloc(sizeof(*timer)), **link = &n->timers;

	*timer =
	    (struct timer){.due_ms = now_ms() + delay_ms, .period_ms = period_ms, .callback = callback, .arg = arg};
	while (*link != NULL && (*link)->due_ms <= timer->due_ms)
		link = &(*link)->next;
	timer->next = *link;
	*link = timer;
}

/* Calls callback(n, arg) once, after delay_ms. */
static inline void
node_after(struct node *n, int64_t delay_ms, timer_fn *callback, void *arg, drop_fn *)
{
	add_timer(n, delay_ms, 0, callback, arg);
}

/* Calls callback(n, arg) every period_ms. */
static inline void
node_every(struct node *n, int64_t period_ms, timer_fn *callback, void *arg, drop_fn *)
{
	add_timer(n, period_ms, period_ms, callback, arg);
}

/* Fires the timers that are due. Each leaves the list before its callback runs, because that may add others. */
static void
run_timers(struct node *n)
{
	const int64_t now = now_ms();

	while (n->timers != NULL && n->timers->due_ms <= now) {
		const struct timer timer = *n->timers;

		free(n->timers);
		n->timers = timer.next;
		if (timer.period_ms > 0)
			add_timer(n, timer.period_ms, timer.period_ms, timer.callback, timer.arg);
		timer.callback(n, timer.arg);
	}
}

/* Waits for input, but only until the next timer is due. Returns whether there is any, or stdin has ended. */
static bool
wait_for_input(const struct node *n)
{
	struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
	int timeout_ms = -1; /* for ever */

	if (n->timers != NULL) {
		const int64_t left_ms = n->timers->due_ms - now_ms();

		timeout_ms = left_ms > 0 ? (int)left_ms : 0;
	}
	if (poll(&input, 1, timeout_ms) == -1 && errno != EINTR)
		err(1, "poll");
	return input.revents != 0;
}

/* ---- receiving ---------------------------------------------------------------- */

/* Returns whether an init's node_ids are an array of strings that contains its node_id. */
static bool
is_cluster(json_t *ids, json_t *own)
{
	bool has_own = false;
	json_t *id;
	size_t i;

	json_array_foreach (ids, i, id) {
		if (!json_is_string(id))
			return false;
		has_own = has_own || json_equal(id, own);
	}
	return has_own;
}

/* Until init a node has no name, so it can send nothing, not even an error. */
static void
handle_init(struct node *n, const struct message *m)
{
	json_t *id = json_object_get(m->body, "node_id"), *ids = json_object_get(m->body, "node_ids");

	if (strcmp(m->type, "init") != 0 || !is_cluster(ids, id)) {
		warnx("ignoring a message: the first one must be an init with node_id and node_ids");
		return;
	}
	n->id = json_string_value(json_incref(id));
	n->ids = json_incref(ids);
	n->state = memory_alloc(PROGRAM.state_size);
	node_reply_type(n, m, "init_ok");
	if (PROGRAM.start != NULL)
		PROGRAM.start(n);
}

/* Passes a message to the function that handles it. */
static void
dispatch(struct node *n, const struct message *m)
{
	const struct route *route = PROGRAM.routes;

	while (route->type != NULL && strcmp(route->type, m->type) != 0)
		route++;
	if (n->id == NULL)
		handle_init(n, m);
	else if (route->type != NULL)
		route->handler(n, m);
	else
		node_error(n, m, ERROR_NOT_SUPPORTED, "this node has no handler for that type");
}

/* Turns a line into a message, and frees it after its handler. A bad line must not stop the node. */
static void
receive(struct node *n, const char *line, size_t length)
{
	json_error_t error;
	json_auto_t *json = json_loadb(line, length, 0, &error);
	struct message m = {.msg_id = -1, .in_reply_to = -1};

	if (json == NULL ||
	    json_unpack_ex(json, &error, 0, "{s:s, s:s, s:o}", "src", &m.src, "dest", &m.dest, "body", &m.body) != 0 ||
	    json_unpack_ex(m.body, &error, 0, "{s:s, s?I, s?I}", "type", &m.type, "msg_id", &m.msg_id, "in_reply_to",
		&m.in_reply_to) != 0)
		warnx("ignoring a line that is not a message: %s", error.text);
	else
		dispatch(n, &m);
}

/* Each file that includes this header gets a main(). It is weak, so the linker keeps only one. */
__attribute__((weak)) int
main(void)
{
	static struct node node;
	char *line = NULL;
	size_t size = 0;
	ssize_t length;

	for (;; run_timers(&node)) {
		if (!wait_for_input(&node))
			continue;
		if ((length = getline(&line, &size, stdin)) == -1)
			break;
		receive(&node, line, (size_t)length);
	}
	free(line);
	return 0;
}

#endif
