/*
 * A timer that counts processor time, so that a busy machine makes no
 * difference, and handlers for the signals of a crash. A handler may only call
 * write(2) and other async-signal-safe functions, so the text is built by
 * hand.
 */
#include "watchdog.h"
#include "harness/exit.h"
#include "interrupt.h"

#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <unistd.h>

#include "harness/cluster/process/crash.h"
#include "harness/os/safe_output.h"
#include "harness/os/status_line.h"
#include "harness/os/trouble.h"
#include "memory.h"

#if MEMORY_WATCHED
#include <sanitizer/asan_interface.h>
#endif

#define LOOKS       10  /* checks of the clock within the time limit */
#define MESSAGE_MAX 240 /* bytes of a message that are shown, from its beginning and its end */
#define STACK_SIZE  65536

static const struct loop *watched;
static char again[4096], sanitized[8192]; /* the advice; `sanitized` only after a crash */

static volatile enum watchdog_finding *reported; /* NULL: findings are printed */

/* What the running node is doing; node is NULL while none runs. */
static struct {
	const char *volatile node;
	const char *doing, *message;
	size_t length;
	volatile bool contradicted; /* see watchdog_note_contradiction() */
	volatile uint64_t turns;    /* how many turns have begun in all */
} now;

/* At the last check of the clock. */
static volatile struct {
	int64_t time;
	uint64_t turns;
	int still, stuck; /* checks since virtual time has passed, and since the last turn began */
} seen;

/* ---- what is said ------------------------------------------------------------------ */

struct line {
	char text[2048];
	size_t length;
};

static void
put(struct line *line, const char *text, size_t length)
{
	size_t room = sizeof(line->text) - line->length;

	length = length < room ? length : room;
	memcpy(line->text + line->length, text, length);
	line->length += length;
}

static void
put_text(struct line *line, const char *text)
{
	put(line, text, strlen(text));
}

static void
put_number(struct line *line, int64_t number, int digits)
{
	char text[20];
	size_t at = sizeof(text);

	while (number > 0 || digits > 0) {
		text[--at] = (char)('0' + number % 10);
		number /= 10;
		digits--;
	}
	put(line, text + at, sizeof(text) - at);
}

static void
put_message(struct line *line)
{
	put_text(line, now.message != NULL ? "it was handling " : "it was at ");
	if (now.message == NULL) {
		put_text(line, now.doing);
	} else if (now.length <= MESSAGE_MAX) {
		put(line, now.message, now.length);
	} else {
		put(line, now.message, MESSAGE_MAX / 2);
		put_text(line, " ... ");
		put(line, now.message + now.length - MESSAGE_MAX / 2, MESSAGE_MAX / 2);
	}
}

static void
say(const char *text, size_t length)
{
	safe_output_write(STDERR_FILENO, text, length);
}

/*
 * Prints "eddy: node n0 <what> at 1.234567 s of virtual time; it was handling {...}", then the probable cause and the
 * advice.
 */
static void
tell(const char *what, int signal)
{
	static struct line line; /* static, since the stack may be exhausted */
	const char *cause = signal != 0 ? crash_cause(signal) : NULL;
	int64_t time_us = loop_now(watched) / 1000;

	if (reported != NULL)
		return;
	status_erase();
	line.length = 0;
	put_text(&line, now.node != NULL ? "eddy: node " : "eddy ");
	put_text(&line, now.node != NULL ? now.node : "itself");
	put_text(&line, what);
	if (signal != 0) {
		put_number(&line, signal, 1);
		put_text(&line, ")");
	}
	put_text(&line, " at ");
	put_number(&line, time_us / 1000000, 1);
	put_text(&line, ".");
	put_number(&line, time_us % 1000000, 6);
	put_text(&line, " s of virtual time");
	if (now.node != NULL) {
		put_text(&line, "; ");
		put_message(&line);
	}
	if (cause != NULL && now.node != NULL) {
		put_text(&line, "\nusual causes of this signal: ");
		put_text(&line, cause);
	}
	put_text(&line, "\n");
	say(line.text, line.length);
	say(again, strlen(again));
	if (signal != 0)
		say(sanitized, strlen(sanitized));
}

static _Noreturn void
end_for(enum watchdog_finding finding)
{
	static const char *const texts[] = {
	    [WATCHDOG_NEVER_RETURNS] = " never returns: it has computed for seconds",
	    [WATCHDOG_TIME_STANDS_STILL] = " and others answer each other without end: time stands still",
	    [WATCHDOG_EXIT] = " has called exit()",
	};

	if (reported != NULL && now.node != NULL)
		*reported = finding;
	tell(texts[finding], 0);
	_exit(EXIT_CRASH);
}

/* ---- time that stands still ------------------------------------------------------------ */

static void
on_tick(int)
{
	int64_t time;

	if (watched == NULL)
		return;
	interrupt_end_if_overdue();
	time = loop_now(watched);
	seen.still = time == seen.time ? seen.still + 1 : 0;
	seen.stuck = time == seen.time && now.turns == seen.turns ? seen.stuck + 1 : 0;
	seen.time = time;
	seen.turns = now.turns;
	/* Between two turns there is no node to name. The next check will find one, if there is any. */
	if (seen.still < LOOKS - 1 || (now.node == NULL && seen.still < 2 * LOOKS))
		return;
	end_for(seen.stuck > LOOKS / 2 ? WATCHDOG_NEVER_RETURNS : WATCHDOG_TIME_STANDS_STILL);
}

static void
set_timer(int64_t tick_ms)
{
	struct timeval tick = {.tv_sec = tick_ms / 1000, .tv_usec = tick_ms % 1000 * 1000};
	struct itimerval timer = {.it_interval = tick, .it_value = tick};

	setitimer(ITIMER_PROF, &timer, NULL);
}

/* ---- the end of the process -------------------------------------------------------------- */

static void (*after_crash)(void);

void
watchdog_on_crash(void (*fn)(void))
{
	after_crash = fn;
}

/*
 * The signal is raised again for its default action, which follows when the handler has returned. SA_RESETHAND would
 * not do: macOS ignores it for SIGILL and SIGTRAP.
 */
static void
on_crash(int number)
{
	if (watched != NULL && number == SIGABRT && now.node != NULL && now.contradicted)
		tell(" broke the invariant above", 0);
	else if (watched != NULL)
		tell(" crashed (signal ", number);
	watched = NULL;
	if (after_crash != NULL)
		after_crash();
	signal(number, SIG_DFL);
	raise(number);
}

static void
on_exit_of_node(void)
{
	if (watched == NULL || now.node == NULL || trouble_is_noted())
		return;
	end_for(WATCHDOG_EXIT);
}

#if MEMORY_WATCHED
/* Called by AddressSanitizer, which has handlers of its own, after its report. */
static void
on_report(void)
{
	if (watched != NULL)
		tell(" caused the report above,", 0);
	watched = NULL;
	if (after_crash != NULL)
		after_crash();
}
#endif

/* Installs the handlers once. A handler that is already there, from a debugger's library or a test, stays. */
static void
handle_crashes(void)
{
	static const int signals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT};
	static char stack[STACK_SIZE];
	static bool done;
	struct sigaction action = {.sa_handler = on_crash, .sa_flags = SA_ONSTACK}, before;
	const stack_t own = {.ss_sp = stack, .ss_size = sizeof(stack)};

	if (done)
		return;
	done = true;
	atexit(on_exit_of_node);
#if MEMORY_WATCHED
	__asan_set_death_callback(on_report);
	return;
#endif
	sigemptyset(&action.sa_mask);
	sigaltstack(&own, NULL);
	for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++)
		if (sigaction(signals[i], NULL, &before) == 0 && before.sa_handler == SIG_DFL)
			sigaction(signals[i], &action, NULL);
}

/* ---- all of it ----------------------------------------------------------------------------- */

void
watchdog_report_to(volatile enum watchdog_finding *finding)
{
	reported = finding;
}

void
watchdog_begin(const struct loop *loop, int64_t limit_ms, const struct watchdog_advice *advice)
{
	struct sigaction action = {.sa_handler = on_tick, .sa_flags = SA_RESTART};

	handle_crashes();
	sigemptyset(&action.sa_mask);
	strlcpy(again, advice->again, sizeof(again));
	strlcpy(sanitized, advice->sanitized, sizeof(sanitized));
	now.node = NULL;
	seen.time = -1;
	seen.still = seen.stuck = 0;
	watched = loop;
	sigaction(SIGPROF, &action, NULL);
	set_timer(limit_ms / LOOKS);
}

void
watchdog_end(void)
{
	set_timer(0);
	watched = NULL;
}

void
watchdog_enter(const char *node, const char *doing, const char *message, size_t length)
{
	now.doing = doing;
	now.message = message;
	now.length = length;
	now.contradicted = false;
	now.turns++;
	atomic_signal_fence(memory_order_release);
	now.node = node;
}

void
watchdog_note_contradiction(void)
{
	now.contradicted = true;
}

bool
watchdog_is_impatient(void)
{
	return seen.turns == now.turns && seen.stuck >= LOOKS - 3;
}

void
watchdog_leave(void)
{
	now.node = NULL;
}
