/* Moves lines through the program's three pipes at once, so that neither side ever waits for the other in vain. */
#include "dialogue.h"

#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "answers.h"
#include "harness/cluster/interrupt.h"
#include "harness/cluster/process/program_file.h"
#include "harness/os/stopwatch.h"
#include "harness/value/excerpt.h"

#define LOOK_MS      50    /* the longest wait before eddy looks whether the program has ended */
#define CHUNK        16384 /* bytes that are read at a time */
#define SHOWN_MAX    200   /* bytes of a question or an answer in a message */
#define REPEAT_EVERY 31    /* one question in so many is asked twice; a prime, so that every kind has its turn */

/* How far one question and its answer have come. */
struct exchange_state {
	size_t written, logged; /* bytes of the question, and on stderr */
	bool is_answered;       /* the answer has a newline */
	bool out_is_closed, err_is_closed;
};

/* ---- the process ------------------------------------------------------------------ */

void
dialogue_stop(struct dialogue *d)
{
	if (d->child.pid == 0)
		return;
	if (d->owner == getpid()) {
		spawned_signal(&d->child, SIGKILL);
		kill(d->child.pid, SIGKILL); /* it may have left its group */
		spawned_forget(&d->child);
		while (waitpid(d->child.pid, NULL, 0) == -1 && errno == EINTR)
			continue;
	}
	close(d->child.in);
	close(d->child.out);
	close(d->child.err);
	d->child.pid = 0;
}

void
dialogue_free(struct dialogue *d)
{
	dialogue_stop(d);
	buffer_free(&d->question);
	buffer_free(&d->answer);
	buffer_free(&d->failure);
}

static void
start(struct dialogue *d)
{
	struct buffer error = {0};

	dialogue_stop(d); /* closes the pipes to the program of eddy's parent process */
	d->owner = getpid();
	if (!spawn(&d->child, d->program, NULL, &error))
		dialogue_fail(d, "does not run: %s", buffer_string(&error));
	buffer_free(&error);
}

/* ---- failures --------------------------------------------------------------------- */

const char *
dialogue_failure(struct dialogue *d)
{
	return d->failure.length > 0 ? buffer_string(&d->failure) : NULL;
}

void
dialogue_fail(struct dialogue *d, const char *fmt, ...)
{
	va_list ap;

	if (dialogue_failure(d) != NULL)
		return;
	buffer_printf(&d->failure, "the workload %s ", d->folder);
	va_start(ap, fmt);
	buffer_vprintf(&d->failure, fmt, ap);
	va_end(ap);
	for (size_t i = 0; i < d->failure.length; i++)
		if (iscntrl((unsigned char)d->failure.bytes[i]))
			d->failure.bytes[i] = ' ';
	dialogue_stop(d);
}

/* The same for a text that completes "the workload ./queue was asked {...}, and ...". */
static void __attribute__((format(printf, 2, 3))) fail_to_answer(struct dialogue *d, const char *fmt, ...)
{
	struct buffer text = {0};
	va_list ap;

	excerpt_text(&text, d->question.bytes, d->question.length, SHOWN_MAX);
	buffer_append_string(&text, ", and ");
	va_start(ap, fmt);
	buffer_vprintf(&text, fmt, ap);
	va_end(ap);
	dialogue_fail(d, "was asked %s", buffer_string(&text));
	buffer_free(&text);
}

/* The same for a text that completes "... and answered '...': ". */
static void
reject_answer(struct dialogue *d, const char *wrong, const char *remedy)
{
	struct buffer answer = {0};

	excerpt_text(&answer, d->answer.bytes, d->answer.length, SHOWN_MAX);
	fail_to_answer(d, "answered '%s': %s. %s", buffer_string(&answer), wrong, remedy);
	buffer_free(&answer);
}

static void
reject_output(struct dialogue *d, const char *wrong)
{
	reject_answer(d, wrong, "It must print one line of JSON for each question, and everything else to stderr");
}

bool
dialogue_accept(struct dialogue *d, const char *wrong)
{
	if (wrong != NULL)
		reject_answer(d, wrong, "See docs/reference/own-workload.md for the answers");
	return dialogue_failure(d) == NULL;
}

/* Lets the dialogue fail if the program has ended. */
static void
look_for_end(struct dialogue *d)
{
	struct buffer doubt = {0};
	siginfo_t info = {0};

	if (waitid(P_PID, (id_t)d->child.pid, &info, WEXITED | WNOHANG | WNOWAIT) == -1 || info.si_pid == 0)
		return;
	program_doubt(d->program, &doubt);
	fail_to_answer(d, "%s %d. It must answer until eddy ends it; %s",
	    info.si_code == CLD_EXITED ? "exited with status" : "was killed by signal", info.si_status,
	    doubt.length > 0 ? buffer_string(&doubt) : "see what it wrote to stderr");
	buffer_free(&doubt);
}

/* ---- the three pipes ---------------------------------------------------------------- */

static bool
may_try_again(void)
{
	return errno == EAGAIN || errno == EINTR;
}

/* If the program has closed its stdin, the question counts as written: its end or the time limit will tell more. */
static void
write_question(struct dialogue *d, struct exchange_state *x)
{
	ssize_t count = write(d->child.in, d->question.bytes + x->written, d->question.length + 1 - x->written);

	if (count >= 0)
		x->written += (size_t)count;
	else if (!may_try_again())
		x->written = d->question.length + 1;
}

static bool
is_written(const struct dialogue *d, const struct exchange_state *x)
{
	return x->written > d->question.length;
}

static void
read_answer(struct dialogue *d, struct exchange_state *x)
{
	char *chunk = buffer_reserve(&d->answer, CHUNK);
	ssize_t count = read(d->child.out, chunk, CHUNK);
	const char *newline;

	if (count <= 0) {
		x->out_is_closed = count == 0 || !may_try_again();
		return;
	}
	d->answer.length += (size_t)count;
	newline = memchr(chunk, '\n', (size_t)count);
	if (newline == NULL) {
		if (d->answer.length > DIALOGUE_LINE_MAX)
			fail_to_answer(d, "printed more than %zu MiB without a newline. An answer is one shorter line",
			    DIALOGUE_LINE_MAX >> 20);
		return;
	}
	d->answer.length--;
	x->is_answered = true;
	if (newline < chunk + count - 1)
		reject_output(d, "it is more than one line");
	else if (!is_written(d, x))
		reject_output(d, "it had not read the whole question");
}

static void
pass_on_log(struct dialogue *d, struct exchange_state *x)
{
	char chunk[CHUNK];
	ssize_t count = read(d->child.err, chunk, sizeof(chunk));

	if (count <= 0) {
		x->err_is_closed = count == 0 || !may_try_again();
		return;
	}
	fwrite(chunk, 1, (size_t)count, stderr);
	x->logged += (size_t)count;
	if (x->logged > DIALOGUE_LOG_MAX)
		fail_to_answer(d, "wrote more than %zu MiB to stderr. Make it log less", DIALOGUE_LOG_MAX >> 20);
}

/* Waits a short time for the pipes, and serves those that are ready. Returns whether any was. */
static bool
serve_pipes(struct dialogue *d, struct exchange_state *x)
{
	enum { IN, OUT, ERR, PIPES };
	struct pollfd fds[PIPES] = {
	    [IN] = {.fd = is_written(d, x) ? -1 : d->child.in, .events = POLLOUT},
	    [OUT] = {.fd = x->out_is_closed ? -1 : d->child.out, .events = POLLIN},
	    [ERR] = {.fd = x->err_is_closed ? -1 : d->child.err, .events = POLLIN},
	};
	int ready = poll(fds, PIPES, LOOK_MS);

	if (ready <= 0)
		return ready < 0; /* a signal has ended the wait */
	if (fds[IN].revents != 0)
		write_question(d, x);
	if (fds[ERR].revents != 0)
		pass_on_log(d, x);
	else if (fds[OUT].revents != 0) /* only when the log is through, which may explain the answer */
		read_answer(d, x);
	return true;
}

/* ---- questions ------------------------------------------------------------------------ */

static void
await_answer(struct dialogue *d)
{
	struct stopwatch_wait wait = {0};
	struct exchange_state x = {0};

	write_question(d, &x);
	while (!x.is_answered && dialogue_failure(d) == NULL) {
		if (!serve_pipes(d, &x))
			look_for_end(d);
		if (interrupt_signal() != 0)
			fail_to_answer(d, "eddy was interrupted");
		else if (!x.is_answered && stopwatch_waited(&wait) > d->limit_s)
			fail_to_answer(d,
			    "did not answer within %g s. It must end each answer with a newline, and flush stdout. "
			    "If it needs longer, raise --workload-limit",
			    d->limit_s);
	}
}

/* Gets the line that answers a question into `answer`. Returns false if the dialogue has failed. */
static bool
exchange(struct dialogue *d, const struct value *question)
{
	if (dialogue_failure(d) == NULL && (d->child.pid == 0 || d->owner != getpid()))
		start(d);
	if (dialogue_failure(d) != NULL)
		return false;
	d->question.length = d->answer.length = 0;
	json_write(&d->question, question);
	*buffer_reserve(&d->question, 1) = '\n';
	await_answer(d);
	return dialogue_failure(d) == NULL;
}

const char *
dialogue_last_line(const struct dialogue *d, struct arena *arena)
{
	return arena_copy(arena, d->answer.bytes, d->answer.length);
}

void
dialogue_confirm(struct dialogue *d, const struct value *question, const char *earlier_line)
{
	struct buffer wrong = {0};

	if (!exchange(d, question) || strcmp(buffer_string(&d->answer), earlier_line) == 0)
		return;
	buffer_append_string(&wrong, "it is not deterministic, since it had answered '");
	excerpt_text(&wrong, earlier_line, strlen(earlier_line), SHOWN_MAX);
	buffer_append_string(&wrong, "' before");
	reject_answer(d, buffer_string(&wrong),
	    "An answer must follow from its question alone: not from earlier questions, the clock, the order of a hash "
	    "table, or randomness that is not from \"seed\"");
	buffer_free(&wrong);
}

const struct value *
dialogue_ask(struct dialogue *d, struct arena *arena, const struct value *question)
{
	const struct value *answer;
	const char *wrong;

	if (!exchange(d, question))
		return NULL;
	answer = answer_parse(arena, d->answer.bytes, d->answer.length, &wrong);
	if (answer == NULL)
		reject_output(d, wrong);
	else if (++d->asked % REPEAT_EVERY == 0)
		dialogue_confirm(d, question, dialogue_last_line(d, arena));
	return dialogue_failure(d) == NULL ? answer : NULL;
}
