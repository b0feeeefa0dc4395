/* Keeps the head of the scenario to itself, and runs each request in a child, which a node's crash may end. */
#include "play_server.h"

#include <errno.h>
#include <sysexits.h>
#include <unistd.h>

#include "answer.h"
#include "harness/child/in_child.h"
#include "harness/cli/http.h"
#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/status_line.h"
#include "harness/run/budget.h"
#include "harness/value/excerpt.h"
#include "play.h"

#define CRASH_MAX 2000 /* bytes of what a crashed child has printed */

extern const char play_html[]; /* from the files in page/ */

struct site {
	struct buffer head, scenario;
};

struct job {
	const char *head, *request;
	FILE *out, *errors;
};

static int
do_job(void *arg)
{
	const struct job *job = arg;

	dup2(fileno(job->errors), STDERR_FILENO);
	budget_set_time(0); /* the parent keeps the time */
	play_answer(job->head, job->request, job->out);
	return ferror(job->out) == 0 ? 0 : EX_IOERR;
}

static void
tell_crash(struct answer_writer *answer, FILE *errors)
{
	struct buffer all = {0}, excerpt = {0};

	rewind(errors);
	file_read_stream(&all, errors, FILE_READ_ALL);
	excerpt_text(&excerpt, buffer_string(&all), all.length, CRASH_MAX);
	answer_say(answer, "crash", buffer_string(&excerpt));
	buffer_free(&all);
	buffer_free(&excerpt);
}

/* The child flushes each line. A browser would wake up for each, so they wait in a file, and go out together. */
static void
send_lines(FILE *lines, FILE *out)
{
	struct buffer all = {0};

	rewind(lines);
	file_read_stream(&all, lines, FILE_READ_ALL);
	while (all.length > 0 && all.bytes[all.length - 1] != '\n')
		all.length--;
	fwrite(buffer_string(&all), 1, all.length, out);
	buffer_free(&all);
}

static void
answer_job(struct job *job, const struct http_exchange *exchange)
{
	struct answer_writer answer = {.out = exchange->out};
	int status;

	http_begin(exchange, "200 OK", "text/plain; charset=utf-8");
	fflush(exchange->out);
	budget_set_time(PLAY_ANSWER_S);
	status = in_child_run(do_job, job, false);
	send_lines(job->out, exchange->out);
	if (status == IN_CHILD_LATE)
		answer_say(&answer, "error",
		    arena_printf(
			&answer.arena, "the run takes more than %d s: lower --time-limit or --rate", PLAY_ANSWER_S));
	else if (status == EX_IOERR)
		answer_say(&answer, "error", "eddy cannot write a temporary file");
	else if (status != 0)
		tell_crash(&answer, job->errors);
	answer_free(&answer);
}

static void
run_request(const char *head, const struct http_exchange *exchange)
{
	struct job job = {.head = head, .request = exchange->body, .out = tmpfile(), .errors = tmpfile()};

	if (job.out != NULL && job.errors != NULL)
		answer_job(&job, exchange);
	else
		http_refuse(exchange, "500 Internal Server Error", "eddy cannot make a temporary file.\n");
	if (job.out != NULL)
		fclose(job.out);
	if (job.errors != NULL)
		fclose(job.errors);
}

static void
send_text(const struct http_exchange *exchange, const char *type, const char *text)
{
	if (http_begin(exchange, "200 OK", type))
		fputs(text, exchange->out);
}

static void
route(void *arg, const struct http_exchange *exchange)
{
	struct site *site = arg;
	const bool is_post = exchange->method == HTTP_POST;

	if (!is_post && strcmp(exchange->path, "/") == 0)
		send_text(exchange, "text/html; charset=utf-8", play_html);
	else if (is_post && strcmp(exchange->path, "/scenario") == 0)
		send_text(exchange, "text/plain; charset=utf-8", buffer_string(&site->scenario));
	else if (is_post && strcmp(exchange->path, "/ask") == 0)
		run_request(buffer_string(&site->head), exchange);
	else
		http_refuse(exchange, "404 Not Found", "");
}

int
play_serve(const struct scenario *scenario, int port)
{
	const struct test_options *test = &scenario->options.test;
	struct serve_address address;
	struct site site = {0};
	int listener;

	serve_address_parse(&address, "127.0.0.1", port);
	if ((listener = serve_address_listen(&address, &port)) == -1) {
		fprintf(stderr, "eddy play: port %d: %s (--port 0 takes a free one)\n", port, strerror(errno));
		return EXIT_ARGUMENTS;
	}
	status_mute();
	scenario_write_run(&site.head, &scenario->options);
	for (size_t i = 0; i < scenario->choices.count; i++)
		scenario_write_choice(&site.head, &scenario->choices.items[i]);
	if (test->schedule.operations != NULL)
		scenario_write(&site.scenario, scenario);
	else
		scenario_write_run(&site.scenario, &scenario->options);
	printf("%s is at http://127.0.0.1:%d/ until you press Ctrl-C\n", test->program_name, port);
	if (test->latency.mean_ms == 0)
		printf("Messages arrive at once. To see them travel, add --latency 50.\n");
	http_serve(listener, &address, PLAY_REQUEST_MAX, route, &site);
}
