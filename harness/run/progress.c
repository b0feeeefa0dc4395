/* Puts the state of a run into words: time, phase, operations by outcome, messages, and the current faults. */
#include "progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/run/store/jepsen_log.h"
#include "memory.h"

#define TICK_NS (200 * MS_NS)

struct progress {
	struct loop *loop;
	struct net *net;
	const struct test_options *options;
	const struct generator *generator;
	bool speaks; /* progress_say() prints */
	int phase;   /* the last phase that was announced; -1: none */
	uint64_t timer;
	double shown; /* on the stopwatch: when the status line was last set, or the run began */
};

static const char *const phases[] = {
    [PHASE_MAIN] = "main",
    [PHASE_MEMBERS] = "membership",
    [PHASE_LIVENESS] = "liveness",
    [PHASE_RECOVERY] = "recovery",
    [PHASE_FINAL] = "final",
    [PHASE_DONE] = "final",
};

static double
seconds(int64_t ns)
{
	return (double)ns / (double)S_NS;
}

void
progress_say(struct progress *p, const char *fmt, ...)
{
	va_list ap;

	if (p == NULL || !p->speaks)
		return;
	status_erase();
	fprintf(stderr, "%6.1f s  ", seconds(loop_now(p->loop)));
	va_start(ap, fmt);
	vfprintf(stderr, fmt, ap);
	va_end(ap);
	fputc('\n', stderr);
}

void
progress_describe(const struct progress *p, struct buffer *text)
{
	const struct generator_progress *now = p->generator != NULL ? generator_progress(p->generator) : NULL;

	if (now == NULL) {
		buffer_append_string(text, "while the nodes were starting");
		return;
	}
	buffer_printf(text,
	    "in the %s phase at %.3f s%s, after %" PRIu64 " operations (%" PRIu64 " ok) and %" PRIu64 " messages",
	    phases[now->phase], seconds(loop_now(p->loop) - now->started),
	    loop_is_virtual(p->loop) ? " of simulated time" : "", now->invoked, now->ok,
	    net_stats(p->net)->all.received);
}

/* A run that is over before its first tick is never shown, so a sweep of short runs names none. */
void
progress_show(struct progress *p)
{
	const struct generator_progress *now = p->generator != NULL ? generator_progress(p->generator) : NULL;
	struct buffer active = {0};

	if (stopwatch_seconds() - p->shown < seconds(TICK_NS) / 2)
		return;
	p->shown = stopwatch_seconds();
	if (now == NULL) {
		status_set(STATUS_RUN, "starting the nodes");
		return;
	}
	nemesis_describe(generator_nemesis(p->generator), &active);
	status_set(STATUS_RUN,
	    "%.1f s%s, %s phase, %" PRIu64 " ok, %" PRIu64 " fail, %" PRIu64 " info, %" PRIu64 " messages%s%s",
	    seconds(loop_now(p->loop) - now->started), loop_is_virtual(p->loop) ? " simulated" : "", phases[now->phase],
	    now->ok, now->fail, now->info, net_stats(p->net)->all.received, active.length > 0 ? ", " : "",
	    buffer_string(&active));
	buffer_free(&active);
}

void
progress_checking(struct progress *p)
{
	status_set(STATUS_RUN, "checking %" PRIu64 " operations", generator_progress(p->generator)->invoked);
	status_tick_while_computing(true);
}

static void
tell_phase(struct progress *p, const struct generator_progress *now)
{
	if ((int)now->phase == p->phase)
		return;
	p->phase = (int)now->phase;
	if (now->phase == PHASE_MAIN)
		progress_say(p, "all nodes are up: operations for %" PRId64 " s", p->options->schedule.time_limit_s);
	else if (now->phase == PHASE_LIVENESS)
		progress_say(p, "%" PRIu64 " operations; checking liveness", now->invoked);
	else if (now->phase == PHASE_RECOVERY)
		progress_say(
		    p, "%" PRIu64 " operations; recovery for %g s", now->invoked, p->options->schedule.recovery_s);
	else if (now->phase == PHASE_FINAL)
		progress_say(p, "final reads");
}

static void
tick(void *arg)
{
	struct progress *p = arg;

	p->timer = loop_after(p->loop, TICK_NS, tick, p);
	if (p->generator != NULL)
		tell_phase(p, generator_progress(p->generator));
	progress_show(p);
}

struct progress *
progress_start(struct loop *loop, struct net *net, const struct test_options *options)
{
	struct progress *p = memory_zero(sizeof(*p));

	/* These print all the time. */
	if (options->trace || options->log_net_send || options->log_net_recv || options->cluster.node.log_stderr ||
	    jepsen_log_is_shown(options)) {
		status_erase();
		status_mute();
	}
	p->loop = loop;
	p->net = net;
	p->options = options;
	p->speaks = !options->quiet && !loop_is_virtual(loop) && !jepsen_log_is_shown(options);
	p->phase = -1;
	p->shown = stopwatch_seconds();
	if (!loop_is_virtual(loop))
		tick(p);
	return p;
}

void
progress_generator(struct progress *p, const struct generator *generator)
{
	p->generator = generator;
	if (generator != NULL)
		tell_phase(p, generator_progress(generator));
}

void
progress_stop(struct progress *p)
{
	status_tick_while_computing(false);
	status_clear(STATUS_RUN);
	loop_cancel(p->loop, p->timer);
	free(p);
}
