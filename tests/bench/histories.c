/*
 * histories FORM COUNT: prints a history of so many operations by 10 processes,
 * for `eddy check`. Each takes effect as it begins, so all are valid. The forms
 * are in the table at the end.
 */
#include <err.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "buffer.h"
#include "harness/value/random.h"
#include "memory.h"

#define PROCESSES  10
#define KEYS       10
#define KEY_WRITES 16       /* transactions: so many writes to a key, then a new one */
#define KEY_OPS    500      /* lin-kv: the same for operations */
#define VALUES     5        /* of registers */
#define NODES      5        /* of a set */
#define GROUP      4        /* so many elements reach the nodes together */
#define READ_MAX   40000000 /* elements in all reads of a set together */

enum syntax { EDN, JSON, LOG, ELLE };

struct process {
	const char *f;     /* NULL: it is idle */
	struct buffer got; /* the value that its operation will complete with */
	int64_t polled[KEYS];
};

struct bench {
	enum syntax syntax;
	struct random random;
	struct process processes[PROCESSES], *process; /* who begins an operation now */
	uint64_t count, begun, printed;
	int64_t names, name[KEYS], used[KEYS], value[KEYS]; /* of the keys in use */
	int64_t *logs[NODES], added, delivered;             /* sets: what each node has, in its own order */
	struct buffer asked;                                /* the value that the operation begins with */
};

static uint64_t
below(struct bench *bench, uint64_t bound)
{
	return random_below(&bench->random, bound);
}

/* Appends to both values. */
static void __attribute__((format(printf, 2, 3))) both(struct bench *bench, const char *fmt, ...)
{
	struct buffer text = {0};
	va_list ap;

	va_start(ap, fmt);
	buffer_vprintf(&text, fmt, ap);
	va_end(ap);
	buffer_append(&bench->asked, text.bytes, text.length);
	buffer_append(&bench->process->got, text.bytes, text.length);
	buffer_free(&text);
}

/* Counts a use of a key. One that was used often enough makes place for a new one. */
static void
use(struct bench *bench, size_t key, int64_t most)
{
	if (bench->used[key]++ < most)
		return;
	bench->name[key] = bench->names++;
	bench->used[key] = 1;
	bench->value[key] = 0;
}

/* ---- registers -------------------------------------------------------------------- */

static void
operate_register(struct bench *bench, size_t key)
{
	int64_t next = (int64_t)below(bench, VALUES) + 1, last = bench->value[key];
	uint64_t kind = below(bench, 3);
	const char *nil = bench->syntax == JSON ? "null" : "nil";

	bench->process->f = kind == 0 || last == 0 ? "write" : kind == 1 ? "cas" : "read";
	if (kind == 0 || last == 0) {
		both(bench, "%" PRId64, next);
	} else if (kind == 1) {
		both(bench, bench->syntax == JSON ? "[%" PRId64 ",%" PRId64 "]" : "[%" PRId64 " %" PRId64 "]", last,
		    next);
	} else {
		buffer_append_string(&bench->asked, nil);
		buffer_printf(&bench->process->got, "%" PRId64, last);
		return;
	}
	bench->value[key] = next;
}

static void
operate_one_register(struct bench *bench)
{
	operate_register(bench, 0);
}

static void
operate_lin_kv(struct bench *bench)
{
	size_t key = below(bench, KEYS);

	use(bench, key, KEY_OPS);
	both(bench, "[%" PRId64 " ", bench->name[key]);
	operate_register(bench, key);
	both(bench, "]");
}

/* ---- sets --------------------------------------------------------------------------- */

/* All nodes get the elements in groups, each in an order of its own. */
static void
deliver(struct bench *bench)
{
	for (int64_t node = 0; node < NODES; node++)
		for (int64_t i = 0; i < GROUP; i++)
			bench->logs[node][bench->delivered + i] = bench->delivered + (i + node) % GROUP;
	bench->delivered += GROUP;
}

/* Nodes are read so often that the reads have READ_MAX elements together, and each at the end. */
static void
operate_set(struct bench *bench, const char *add)
{
	uint64_t half = bench->count / 2, reads = READ_MAX / half, every = reads > half ? 2 : bench->count / reads;
	bool ends = bench->begun + 2 * GROUP > bench->count && bench->added == bench->delivered;
	const int64_t *log = bench->logs[below(bench, NODES)];

	if (!ends && bench->begun % every != every - 1) {
		bench->process->f = add;
		both(bench, "%" PRId64, bench->added++);
		if (bench->added == bench->delivered + GROUP)
			deliver(bench);
		return;
	}
	bench->process->f = "read";
	buffer_append_string(&bench->asked, "nil");
	buffer_append_char(&bench->process->got, '[');
	for (int64_t i = 0; i < bench->delivered; i++)
		buffer_printf(&bench->process->got, i > 0 ? " %" PRId64 : "%" PRId64, log[i]);
	buffer_append_char(&bench->process->got, ']');
}

static void
operate_broadcast(struct bench *bench)
{
	operate_set(bench, "broadcast");
}

static void
operate_g_set(struct bench *bench)
{
	operate_set(bench, "add");
}

/* ---- transactions --------------------------------------------------------------------- */

/* The last value written, or all of them. */
static void
add_state(struct bench *bench, size_t key, bool lists)
{
	if (bench->value[key] == 0 || !lists) {
		buffer_printf(&bench->process->got, bench->value[key] == 0 ? "nil" : "%" PRId64, bench->value[key]);
		return;
	}
	for (int64_t i = 1; i <= bench->value[key]; i++)
		buffer_printf(&bench->process->got, i > 1 ? " %" PRId64 : "[%" PRId64, i);
	buffer_append_char(&bench->process->got, ']');
}

static void
operate_txn(struct bench *bench, const char *write)
{
	uint64_t length = 1 + below(bench, 4);

	bench->process->f = "txn";
	both(bench, "[");
	for (uint64_t i = 0; i < length; i++) {
		size_t key = below(bench, KEYS);

		both(bench, i > 0 ? " " : "");
		if (below(bench, 2) == 0) {
			use(bench, key, KEY_WRITES);
			both(bench, "[:%s %" PRId64 " %" PRId64 "]", write, bench->name[key], ++bench->value[key]);
			continue;
		}
		both(bench, "[:r %" PRId64 " ", bench->name[key]);
		buffer_append_string(&bench->asked, "nil");
		add_state(bench, key, strcmp(write, "append") == 0);
		both(bench, "]");
	}
	both(bench, "]");
}

static void
operate_list_append(struct bench *bench)
{
	operate_txn(bench, "append");
}

static void
operate_rw_register(struct bench *bench)
{
	operate_txn(bench, "w");
}

/* ---- kafka ------------------------------------------------------------------------------ */

/* A process polls all that is new to it in one log. In the end each has polled everything. */
static void
operate_kafka(struct bench *bench)
{
	int64_t *polled = bench->process->polled;
	size_t key = bench->begun % KEYS;
	bool ends = bench->begun + PROCESSES * KEYS * KEYS > bench->count;

	if (!ends && below(bench, 2) == 0) {
		bench->process->f = "send";
		both(bench, "[[:send \"%zu\" ", key);
		buffer_printf(&bench->asked, "%" PRId64, bench->value[key] + 1);
		buffer_printf(
		    &bench->process->got, "[%" PRId64 " %" PRId64 "]", bench->value[key], bench->value[key] + 1);
		bench->value[key]++;
		both(bench, "]]");
		return;
	}
	bench->process->f = "poll";
	both(bench, "[[:poll");
	buffer_printf(&bench->process->got, " {\"%zu\" [", key);
	for (; polled[key] < bench->value[key]; polled[key]++)
		buffer_printf(&bench->process->got, "[%" PRId64 " %" PRId64 "]", polled[key], polled[key] + 1);
	buffer_append_string(&bench->process->got, "]}");
	both(bench, "]]");
}

/* ---- forms ------------------------------------------------------------------------------- */

static const struct form {
	const char *name;
	enum syntax syntax;
	void (*operate)(struct bench *);
} forms[] = {
    {"register", EDN, operate_one_register},
    {"json", JSON, operate_one_register},
    {"log", LOG, operate_one_register},
    {"lin-kv", EDN, operate_lin_kv},
    {"broadcast", EDN, operate_broadcast},
    {"g-set", EDN, operate_g_set},
    {"list-append", EDN, operate_list_append},
    {"elle", ELLE, operate_list_append},
    {"rw-register", EDN, operate_rw_register},
    {"kafka", EDN, operate_kafka},
};

static void
print(struct bench *bench, const char *type, const struct process *process, const struct buffer *value)
{
	int length = (int)value->length, number = (int)(process - bench->processes);
	uint64_t index = bench->printed++;

	if (bench->syntax == LOG)
		printf("INFO  jepsen.util - %d\t:%s\t:%s\t%.*s\n", number, type, process->f, length, value->bytes);
	else if (bench->syntax == JSON)
		printf("{\"index\":%" PRIu64 ",\"time\":%" PRIu64 ",\"type\":\"%s\",\"process\":%d,\"f\":\"%s\","
		       "\"value\":%.*s}\n",
		    index, index * 1000000, type, number, process->f, length, value->bytes);
	else if (bench->syntax == EDN)
		printf("{:index %" PRIu64 ", :time %" PRIu64 ", :type :%s, :process %d, :f :%s, :value %.*s}\n", index,
		    index * 1000000, type, number, process->f, length, value->bytes);
	else if (strcmp(type, "ok") == 0)
		printf("{:type :ok, :value %.*s}\n", length, value->bytes);
}

static void
complete(struct bench *bench, struct process *process)
{
	if (process->f == NULL)
		return;
	print(bench, "ok", process, &process->got);
	process->got.length = 0;
	process->f = NULL;
}

static void
generate(struct bench *bench, const struct form *form)
{
	bench->syntax = form->syntax;
	random_seed(&bench->random, 1, form->name, bench->count);
	for (bench->names = 0; bench->names < KEYS; bench->names++)
		bench->name[bench->names] = bench->names;
	for (size_t node = 0; node < NODES; node++)
		bench->logs[node] = memory_alloc((bench->count + GROUP) * sizeof(int64_t));
	for (; bench->begun < bench->count; bench->begun++) {
		bench->process = &bench->processes[below(bench, PROCESSES)];
		complete(bench, bench->process);
		bench->asked.length = 0;
		form->operate(bench);
		print(bench, "invoke", bench->process, &bench->asked);
	}
	for (size_t i = 0; i < PROCESSES; i++)
		complete(bench, &bench->processes[i]);
}

int
main(int argc, char **argv)
{
	struct bench bench = {.count = argc == 3 ? strtoull(argv[2], NULL, 10) : 0};

	for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++)
		if (bench.count > 1 && strcmp(forms[i].name, argv[1]) == 0) {
			generate(&bench, &forms[i]);
			return fclose(stdout) == 0 ? 0 : 1;
		}
	errx(2, "usage: histories FORM COUNT");
}
