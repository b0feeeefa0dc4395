/*
 * journal FOLDER MESSAGES: fills a folder as `maelstrom test -w echo` would, with so many messages. One in ten is to or
 * from a client, and the others are gossip. The last answer is wrong, so that there is something to explain.
 */
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define NODES    5
#define PER_OP   20 /* messages */
#define EVENT_NS 1000

enum { WORKER, STDIN, STDOUT, THREADS };

static FILE *stripes[NODES][THREADS];
static char has_structs[NODES][THREADS];
static long long events;

static FILE *
create(const char *name)
{
	FILE *file = fopen(name, "w");

	if (file == NULL)
		err(1, "%s", name);
	return file;
}

static void
put_integer(FILE *out, long long number)
{
	putc(0x7a, out);
	for (int shift = 32; shift >= 0; shift -= 8)
		putc((int)(number >> shift & 0xff), out);
}

static void
put_text(FILE *out, const char *text)
{
	fprintf(out, "\xe3%c%s", (int)strlen(text), text);
}

struct sample {
	const char *src, *dest; /* a letter and a digit */
	const char *type, *id_key, *echo;
	long long id;
};

static void
put_event(const char *who, int thread, const char *type, const struct sample *m)
{
	const int node = who[1] - '0', own = who[0] == 'c' ? WORKER : thread;
	FILE *out = stripes[node][own];

	fputs(has_structs[node][own] ? "\xa0" : "\357\334ev\4", out);
	put_integer(out, events);
	put_integer(out, events * EVENT_NS);
	put_text(out, type);
	fputs(has_structs[node][own] ? "\xa1" : "\357\335msg\4", out);
	has_structs[node][own] = 1;
	put_integer(out, events++ / 2);
	put_text(out, m->src);
	put_text(out, m->dest);
	fputs("\xc0\xea", out);
	put_text(out, "type");
	put_text(out, m->type);
	put_text(out, "echo");
	put_text(out, m->echo);
	put_text(out, m->id_key);
	put_integer(out, m->id);
}

static void
deliver(struct sample message)
{
	put_event(message.src, STDOUT, "send", &message);
	put_event(message.dest, STDIN, "recv", &message);
}

static void
operate(FILE *history, long long op, const char *echo)
{
	const long long worker = op % NODES, id = op / NODES + 1;
	const char client[] = {'c', (char)('0' + worker), '\0'}, node[] = {'n', client[1], '\0'};
	const char peer[] = {'n', (char)('0' + (worker + 1) % NODES), '\0'};

	fprintf(history, "{:time %lld, :type :invoke, :process %lld, :f :echo, :value \"hello\"}\n", events * EVENT_NS,
	    worker);
	deliver((struct sample){client, node, "echo", "msg_id", "hello", id});
	for (int i = 2; i < PER_OP; i++)
		deliver((struct sample){node, peer, "gossip", "round", "hello", op * PER_OP + i});
	deliver((struct sample){node, client, "echo_ok", "in_reply_to", echo, id});
	fprintf(history,
	    "{:time %lld, :type :ok, :process %lld, :f :echo, :value {:type \"echo_ok\", :in_reply_to %lld, :echo "
	    "\"%s\"}}\n",
	    events * EVENT_NS, worker, id, echo);
}

int
main(int argc, char *argv[])
{
	const long long ops = argc == 3 ? strtoll(argv[2], NULL, 10) / PER_OP : 0;
	FILE *history, *command;
	char name[64];

	if (ops <= 0)
		errx(2, "usage: journal FOLDER MESSAGES");
	if (mkdir(argv[1], S_IRWXU) == -1 || chdir(argv[1]) == -1 || mkdir("net-journal", S_IRWXU) == -1)
		err(1, "%s", argv[1]);
	for (int i = 0; i < NODES * THREADS; i++) {
		snprintf(name, sizeof(name), "net-journal/%d.fressian", i);
		stripes[i / THREADS][i % THREADS] = create(name);
	}
	command = create("command");
	fprintf(command, "maelstrom test -w echo --node-count %d\n", NODES);
	history = create("history.edn");
	for (long long op = 0; op < ops; op++)
		operate(history, op, op + 1 < ops ? "hello" : "wrong");
	return fclose(command) == EOF || fclose(history) == EOF || fflush(NULL) == EOF;
}
