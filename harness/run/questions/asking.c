/* The generator calls the loop after each timer and each completion. */
#include "asking.h"

#include <stdlib.h>
#include <sys/param.h>

#include "array.h"
#include "harness/run/generator/generator_internal.h"

void
asking_begin(struct generator *g, const struct question_source *source, void *arg, int64_t time)
{
	g->asking.source = source;
	g->asking.arg = arg;
	g->asking.due = time;
}

void
asking_wake_at(struct generator *g, int64_t time)
{
	generator_wake_at(g, time < NEVER ? MAX(g->progress.started + time, loop_now(g->loop)) : NEVER);
}

bool
asking_is_over(struct generator *g)
{
	struct asking *a = &g->asking;

	while (a->due < NEVER) {
		const int64_t next = generator_elapsed(g) < a->due ? a->due : a->source->ask(a->arg);

		if (next < NEVER || a->is_waiting || g->free_count < g->options->concurrency) {
			asking_wake_at(g, next);
			return false;
		}
		a->due = a->source->end_round != NULL ? a->source->end_round(a->arg) : NEVER;
	}
	a->source = NULL;
	return true;
}

struct client *
asking_open_client(struct generator *g)
{
	struct asking *a = &g->asking;

	ARRAY_GROW(a->clients, a->client_count, a->client_capacity);
	return a->clients[a->client_count++] = client_open(g->clients);
}

void
asking_free(struct asking *a)
{
	for (size_t i = 0; i < a->client_count; i++)
		client_close(a->clients[i]);
	free(a->clients);
}

bool
pace_repeat(struct pace *pace, int64_t now)
{
	if (pace->due >= pace->deadline)
		return false;
	pace->pause_ns = MAX(MIN(2 * pace->pause_ns, pace->most_ns), pace->least_ns);
	pace->due = now + pace->pause_ns;
	return true;
}
