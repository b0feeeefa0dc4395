/*
 * Stands between eddy and a right node, passes lines in both directions, and fails at one of them.
 *
 *	relay FAILURE VICTIM FROM_MS STEP GREETED PROGRAM
 *
 * The node VICTIM, or "all", fails at its line number STEP. With a positive FROM_MS only lines from and to clients
 * count, and only from that time after init. With step 0 every node fails before it reads anything. Each node first
 * writes to GREETED, unless that is "nobody": the runtime would wait until the receiver has started.
 */
#include <err.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { INPUT, OUTPUT, DIRECTIONS };

struct direction {
	int to;
	size_t length;
	char pending[1 << 20];
};

static struct direction directions[DIRECTIONS];
static struct pollfd sources[DIRECTIONS];
static const char *failure, *victim, *greeted;
static long from_ms, steps_left, started_ms, now_ms;
static char id[16]; /* empty until the first message */

/* A failure is a list of words, such as half-line,exit-0. */
static bool
includes(const char *word)
{
	return strstr(failure, word) != NULL;
}

static void
fail(void)
{
	volatile bool spins = includes("spin");

	dprintf(STDERR_FILENO, "failing now: %s", failure);
	if (includes("half-line"))
		dprintf(STDOUT_FILENO, "{\"src\":\"%s\",\"dest\":\"c", id);
	if (includes("stdin")) {
		close(STDIN_FILENO);
		sources[INPUT].fd = -1;
	}
	if (includes("stdout"))
		close(STDOUT_FILENO);
	if (includes("stderr"))
		close(STDERR_FILENO);
	if (includes("exit"))
		exit(includes("exit-0") ? 0 : 3);
	if (includes("sigkill"))
		raise(SIGKILL);
	if (includes("sigsegv"))
		raise(SIGSEGV);
	if (includes("sigstop"))
		raise(SIGSTOP);
	while (includes("sleep"))
		pause();
	while (spins)
		;
}

/* A cooperative program takes the time from its input. */
static void
read_clock(const char *line)
{
	static const char turn[] = "{\"now\":";
	struct timespec now;

	if (strncmp(line, turn, strlen(turn)) == 0)
		now_ms = strtol(line + strlen(turn), NULL, 10);
	else if (getenv("EDDY_SEED") == NULL && clock_gettime(CLOCK_MONOTONIC, &now) == 0)
		now_ms = now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void
begin(const char *line)
{
	const char *dest = strstr(line, "\"dest\":");

	if (dest == NULL || sscanf(dest, "\"dest\":\"%15[^\"]", id) != 1)
		errx(1, "the first line is no message: %s", line);
	started_ms = now_ms;
	if (strcmp(greeted, "nobody") != 0)
		dprintf(STDOUT_FILENO, "{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"hello\"}}\n", id, greeted);
}

static bool
is_step(const char *line)
{
	const bool has_client = strstr(line, "\"src\":\"c") != NULL || strstr(line, "\"dest\":\"c") != NULL;

	if (strcmp(victim, "all") != 0 && strcmp(victim, id) != 0)
		return false;
	return from_ms == 0 || (has_client && now_ms - started_ms >= from_ms);
}

/* Reads once, and passes on all whole lines. Exits at the end of the stream. */
static void
relay(int from, struct direction *d)
{
	const ssize_t count = read(from, d->pending + d->length, sizeof(d->pending) - d->length);
	char *end;

	if (count <= 0)
		exit(0);
	d->length += (size_t)count;
	while ((end = memchr(d->pending, '\n', d->length)) != NULL) {
		*end++ = '\0';
		read_clock(d->pending);
		if (id[0] == '\0')
			begin(d->pending);
		if (is_step(d->pending) && --steps_left == 0)
			fail();
		dprintf(d->to, "%s\n", d->pending);
		d->length -= (size_t)(end - d->pending);
		memmove(d->pending, end, d->length);
	}
}

/* The node gets none of eddy's streams, or they would stay open when the relay closes them. */
static void
start_node(char *argv[])
{
	int input[2], output[2];
	pid_t pid;

	if (pipe(input) == -1 || pipe(output) == -1)
		err(1, "pipe");
	if ((pid = fork()) == -1)
		err(1, "fork");
	if (pid == 0) {
		dup2(input[0], STDIN_FILENO);
		dup2(output[1], STDOUT_FILENO);
		dup2(open("/dev/null", O_WRONLY), STDERR_FILENO);
		close(input[1]);
		close(output[0]);
		execv(argv[0], argv);
		_exit(1);
	}
	close(input[0]);
	close(output[1]);
	sources[INPUT] = (struct pollfd){.fd = STDIN_FILENO, .events = POLLIN};
	sources[OUTPUT] = (struct pollfd){.fd = output[0], .events = POLLIN};
	directions[INPUT].to = input[1];
	directions[OUTPUT].to = STDOUT_FILENO;
}

int
main(int argc, char *argv[])
{
	if (argc < 7)
		errx(2, "usage: relay FAILURE VICTIM FROM_MS STEP GREETED PROGRAM");
	failure = argv[1];
	victim = argv[2];
	from_ms = strtol(argv[3], NULL, 10);
	steps_left = strtol(argv[4], NULL, 10);
	greeted = argv[5];
	start_node(argv + 6);
	if (steps_left == 0)
		fail();
	for (;;) {
		if (poll(sources, DIRECTIONS, -1) == -1)
			continue;
		for (int i = 0; i < DIRECTIONS; i++)
			if (sources[i].revents != 0)
				relay(sources[i].fd, &directions[i]);
	}
}
