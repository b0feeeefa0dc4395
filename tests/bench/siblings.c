/*
 * siblings PROGRAM WORKLOAD NODES OPERATIONS healthy|dead: runs a cluster of real processes, as fast as it answers.
 * With "dead", n0 is killed after half of the operations. Prints the nodes' processor time per operation in µs, the
 * largest node's peak memory in MiB, and the bytes between nodes per operation.
 *
 * A figure counts only if the nodes have done their job: each operation must succeed, and in the end all living nodes
 * must answer a read alike. Otherwise the exit status is 1. With the further argument "apart" they may differ.
 */
#include <err.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "buffer.h"

#define NODES_MAX  25
#define WINDOW     128 /* requests in flight */
#define KEYS       16  /* of kafka */
#define SETTLE_S   3   /* for batches and acknowledgements */
#define FAILOVER_S 8   /* for noticing a death, and asking all others */
#define PATIENCE_S 120 /* only a hanging run takes so long for a reply */
#define READ_BYTES 65536
#define FIRST_ID   1000 /* of an operation; lower ones ask whether a key of kafka can be written */

struct process {
	pid_t pid;
	int in, out;
	struct buffer unwritten, unread;
};

struct cluster {
	const char *workload;
	struct process nodes[NODES_MAX];
	int count, first; /* the nodes from `first` on are alive */
	long waiting, failed;
	bool is_writable[KEYS];
	long sent[KEYS];
	uint64_t bytes, checksum; /* between nodes; of the last reply */
	double cpu_s;
	long peak_kib;
};

static double
now_s(void)
{
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	return (double)time.tv_sec + (double)time.tv_nsec / 1e9;
}

/* ---- processes ------------------------------------------------------------------ */

static void
start(struct process *p, const char *program)
{
	int in[2], out[2];

	if (pipe2(in, O_CLOEXEC) == -1 || pipe2(out, O_CLOEXEC) == -1 || (p->pid = fork()) == -1)
		err(1, "cannot start %s", program);
	if (p->pid == 0) {
		dup2(in[0], STDIN_FILENO);
		dup2(out[1], STDOUT_FILENO);
		execl(program, program, "--log-level", "error", (char *)NULL);
		err(127, "%s", program);
	}
	close(in[0]);
	close(out[1]);
	p->in = in[1];
	p->out = out[0];
	fcntl(p->in, F_SETFL, O_NONBLOCK);
}

/* Kills the first living node, and counts what it has used. */
static void
stop_first(struct cluster *c)
{
	struct process *p = &c->nodes[c->first++];
	struct rusage usage;

	if (kill(p->pid, SIGKILL) == -1 || wait4(p->pid, NULL, 0, &usage) == -1)
		err(1, "cannot stop a node");
	c->cpu_s += (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
		    (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
	if (usage.ru_maxrss > c->peak_kib)
		c->peak_kib = usage.ru_maxrss;
	close(p->in);
	close(p->out);
	buffer_free(&p->unwritten);
	buffer_free(&p->unread);
}

/* ---- the network ---------------------------------------------------------------- */

/* Returns what follows a member's name in a line. */
static const char *
member(const char *line, const char *name)
{
	const char *found = strstr(line, name);

	if (found == NULL)
		errx(1, "a message lacks %s: %.200s", name, line);
	return found + strlen(name);
}

/* The checksum does not depend on the order of a set's elements. */
static void
take_reply(struct cluster *c, const char *line)
{
	long id = strtol(member(line, "\"in_reply_to\":"), NULL, 10);
	bool is_error = strstr(line, "\"type\":\"error\"") != NULL;

	c->waiting--;
	if (id < KEYS)
		c->is_writable[id] = !is_error;
	else
		c->failed += is_error;
	c->checksum = 0;
	for (const char *byte = member(line, "\"body\":"); *byte != '\0'; byte++)
		c->checksum += (unsigned char)*byte;
}

static void
route(struct cluster *c, const char *line, size_t length)
{
	const char *dest = member(line, "\"dest\":\"");
	long to = strtol(dest + 1, NULL, 10);

	if (dest[0] == 'c') {
		take_reply(c, line);
		return;
	}
	c->bytes += length + 1;
	if (to >= c->first && to < c->count) {
		buffer_append(&c->nodes[to].unwritten, line, length);
		buffer_append_char(&c->nodes[to].unwritten, '\n');
	}
}

static void
read_from(struct cluster *c, struct process *p)
{
	char *next = buffer_reserve(&p->unread, READ_BYTES), *line = p->unread.bytes, *end, *newline;
	ssize_t length = read(p->out, next, READ_BYTES);

	if (length <= 0)
		errx(1, "a node has ended");
	p->unread.length += (size_t)length;
	end = next + length;
	while ((newline = memchr(next, '\n', (size_t)(end - next))) != NULL) {
		*newline = '\0';
		route(c, line, (size_t)(newline - line));
		line = next = newline + 1;
	}
	buffer_consume(&p->unread, (size_t)(line - p->unread.bytes));
}

static void
write_to(struct process *p)
{
	ssize_t length = write(p->in, p->unwritten.bytes, p->unwritten.length);

	if (length > 0)
		buffer_consume(&p->unwritten, (size_t)length);
}

/* Moves the bytes that are ready, after a short wait for them. */
static void
step(struct cluster *c)
{
	struct pollfd fds[NODES_MAX][2];

	for (int i = 0; i < c->count; i++) {
		const struct process *p = &c->nodes[i];

		fds[i][0] = (struct pollfd){.fd = i >= c->first ? p->out : -1, .events = POLLIN};
		fds[i][1] = (struct pollfd){.fd = p->unwritten.length > 0 ? p->in : -1, .events = POLLOUT};
	}
	if (poll(&fds[0][0], 2 * (nfds_t)c->count, 10) == -1)
		err(1, "poll");
	for (int i = c->first; i < c->count; i++) {
		if (fds[i][0].revents != 0)
			read_from(c, &c->nodes[i]);
		if (fds[i][1].revents != 0)
			write_to(&c->nodes[i]);
	}
}

static void
idle(struct cluster *c, double seconds)
{
	for (double end = now_s() + seconds; now_s() < end;)
		step(c);
}

static void
await_at_most(struct cluster *c, long waiting)
{
	for (double end = now_s() + PATIENCE_S; c->waiting > waiting; step(c))
		if (now_s() > end)
			errx(1, "%ld requests got no reply", c->waiting);
}

/* ---- clients -------------------------------------------------------------------- */

/* Begins a request. The caller appends the rest of its body, and "}}\n". */
static struct buffer *
request(struct cluster *c, int node, long id, const char *type)
{
	struct buffer *line = &c->nodes[node].unwritten;

	buffer_printf(
	    line, "{\"src\":\"c1\",\"dest\":\"n%d\",\"body\":{\"msg_id\":%ld,\"type\":\"%s\"", node, id, type);
	c->waiting++;
	return line;
}

static void
init(struct cluster *c, int node)
{
	struct buffer *line = request(c, node, KEYS, "init");

	buffer_printf(line, ",\"node_id\":\"n%d\",\"node_ids\":[\"n0\"", node);
	for (int i = 1; i < c->count; i++)
		buffer_printf(line, ",\"n%d\"", i);
	buffer_append_string(line, "]}}\n");
}

static bool
runs(const struct cluster *c, const char *workload)
{
	return strcmp(c->workload, workload) == 0;
}

/* A dead node's keys take no more messages. */
static void
find_writable_keys(struct cluster *c)
{
	for (int key = 0; key < KEYS && runs(c, "kafka"); key++)
		buffer_printf(request(c, c->first, key, "send"), ",\"key\":\"%d\",\"msg\":0}}\n", key);
	await_at_most(c, 0);
}

/* Half of kafka's operations are sends. The others poll a key's last messages, or commit its end. */
static void
operate_kafka(struct cluster *c, int node, long i)
{
	int key = (int)(random() % KEYS);

	for (int tried = 0; !c->is_writable[key]; key = (key + 1) % KEYS)
		if (++tried == KEYS)
			errx(1, "no key takes messages");
	if (i % 2 == 0) {
		buffer_printf(request(c, node, i, "send"), ",\"key\":\"%d\",\"msg\":%ld}}\n", key, i);
		c->sent[key]++;
	} else {
		buffer_printf(request(c, node, i, i % 4 == 1 ? "poll" : "commit_offsets"),
		    ",\"offsets\":{\"%d\":%ld}}}\n", key, c->sent[key]);
	}
}

/* No operation reads a whole set, because such replies would cost more than all the rest. */
static void
operate(struct cluster *c, long i)
{
	int node = c->first + (int)(random() % (c->count - c->first));

	if (runs(c, "echo"))
		buffer_printf(request(c, node, i, "echo"), ",\"echo\":\"Please echo %ld\"}}\n", i);
	else if (runs(c, "unique-ids"))
		buffer_append_string(request(c, node, i, "generate"), "}}\n");
	else if (runs(c, "broadcast"))
		buffer_printf(request(c, node, i, "broadcast"), ",\"message\":%ld}}\n", i);
	else if (runs(c, "g-counter"))
		buffer_append_string(request(c, node, i, i % 2 == 0 ? "add" : "read"), ",\"delta\":1}}\n");
	else if (runs(c, "kafka"))
		operate_kafka(c, node, i);
	else if (runs(c, "txn-rw-register")) /* as in Maelstrom, a key gets 16 writes */
		buffer_printf(request(c, node, i, "txn"), ",\"txn\":[[\"r\",%ld,null],[\"w\",%ld,%ld]]}}\n", i / 16 - 1,
		    i / 16, i);
	else
		errx(2, "%s is none of the six workloads", c->workload);
}

static void
operate_all(struct cluster *c, long from, long to)
{
	for (long i = from; i < to; i++) {
		operate(c, i);
		if (c->waiting == WINDOW)
			await_at_most(c, WINDOW / 2);
	}
	await_at_most(c, 0);
}

/* Returns the checksum of what a node shows of the last operations. */
static uint64_t
read_at(struct cluster *c, int node, long end)
{
	struct buffer *line;

	if (runs(c, "kafka")) {
		line = request(c, node, end, "poll");
		for (int key = 0; key < KEYS; key++)
			buffer_printf(line, "%s\"%d\":%ld", key == 0 ? ",\"offsets\":{" : ",", key, c->sent[key]);
		buffer_append_string(line, "}}}\n");
	} else if (runs(c, "txn-rw-register")) {
		buffer_printf(request(c, node, end, "txn"), ",\"txn\":[[\"r\",%ld,null]]}}\n", (end - 1) / 16);
	} else {
		buffer_append_string(request(c, node, end, "read"), "}}\n");
	}
	await_at_most(c, 0);
	return c->checksum;
}

static bool
agree(struct cluster *c, long end)
{
	uint64_t first = read_at(c, c->first, end);

	for (int node = c->first + 1; node < c->count; node++)
		if (read_at(c, node, end) != first)
			return false;
	return true;
}

static void
await_agreement(struct cluster *c, long end)
{
	for (double deadline = now_s() + PATIENCE_S; !agree(c, end); idle(c, SETTLE_S))
		if (now_s() > deadline)
			errx(1, "the nodes do not agree");
}

int
main(int argc, char *argv[])
{
	struct cluster c = {.count = 0};
	long operations, half;

	if (argc != 6 && argc != 7)
		errx(2, "usage: siblings PROGRAM WORKLOAD NODES OPERATIONS healthy|dead [apart]");
	c.workload = argv[2];
	c.count = (int)strtol(argv[3], NULL, 10);
	operations = strtol(argv[4], NULL, 10);
	if (c.count < 1 + (strcmp(argv[5], "dead") == 0) || c.count > NODES_MAX || operations < 1)
		errx(2, "NODES must be at most %d, and leave a survivor; OPERATIONS must be positive", NODES_MAX);
	half = FIRST_ID + operations / 2;
	for (int i = 0; i < c.count; i++) {
		start(&c.nodes[i], argv[1]);
		init(&c, i);
	}
	find_writable_keys(&c);
	operate_all(&c, FIRST_ID, half);
	if (strcmp(argv[5], "dead") == 0) {
		idle(&c, SETTLE_S);
		stop_first(&c);
		find_writable_keys(&c);
	}
	operate_all(&c, half, FIRST_ID + operations);
	idle(&c, c.first > 0 ? FAILOVER_S : SETTLE_S);
	if (argc == 6)
		await_agreement(&c, FIRST_ID + operations);
	while (c.first < c.count)
		stop_first(&c);
	if (c.failed > 0)
		errx(1, "%ld operations have failed", c.failed);
	printf("%.1f %.1f %.1f\n", c.cpu_s * 1e6 / (double)operations, (double)c.peak_kib / 1024,
	    (double)c.bytes / (double)operations);
	return 0;
}
