/* Plots the messages that no client has polled yet, and how far each client lags behind. */
#include <stdlib.h>
#include <sys/param.h>

#include "harness/explain/picture.h"
#include "harness/network/loop.h"
#include "harness/run/workload/effects.h"
#include "harness/run/workload/rules.h"
#include "kafka_check.h"

#define STACKED_MAX 8 /* series, so that each has its own colour */

/* A key or a client. The heaviest ones get a series each, and all others share the last one. */
struct source {
	const char *name;
	double weight;
	size_t series;
};

struct sample {
	size_t source, step;
	double amount;
};

struct samples {
	struct arena *arena;
	int64_t end_ns;
	struct source *sources;
	size_t source_count, source_capacity;
	struct sample *items;
	size_t count, capacity;
	struct number_map numbers; /* of the sources, by key or process */
};

/* Returns the sample's source. A new one has no name. */
static struct source *
add_sample(struct samples *s, uint64_t id, int64_t ns, double amount)
{
	const size_t source = (size_t)*number_map_add(&s->numbers, id, (int64_t)s->source_count);

	if (source == s->source_count) {
		ARRAY_GROW(s->sources, s->source_count, s->source_capacity);
		s->sources[s->source_count++] = (struct source){.series = KAFKA_NONE};
	}
	ARRAY_GROW(s->items, s->count, s->capacity);
	s->items[s->count++] = (struct sample){.source = source, .step = plot_step(ns, s->end_ns), .amount = amount};
	return &s->sources[source];
}

static void
samples_free(struct samples *s)
{
	free(s->sources);
	free(s->items);
	number_map_free(&s->numbers);
}

/* Gives a series to the heaviest source that has none, and returns its name. */
static const char *
take_heaviest(struct samples *s, size_t series)
{
	size_t best = KAFKA_NONE;

	for (size_t i = 0; i < s->source_count; i++)
		if (s->sources[i].series == KAFKA_NONE &&
		    (best == KAFKA_NONE || s->sources[i].weight > s->sources[best].weight))
			best = i;
	s->sources[best].series = series;
	return s->sources[best].name;
}

/* Returns a plot with at most so many series, which have the value `blank` throughout. */
static struct plot
blank_plot(struct samples *s, size_t most, double blank)
{
	struct plot plot = {.count = MIN(s->source_count, most)};

	plot.series = arena_alloc(s->arena, plot.count * sizeof(*plot.series));
	for (size_t i = 0; i < plot.count; i++) {
		plot.series[i].name = take_heaviest(s, i);
		for (size_t step = 0; step < PLOT_STEPS; step++)
			plot.series[i].values[step] = blank;
	}
	if (s->source_count > most)
		plot.series[most - 1].name = arena_printf(s->arena, "%zu others", s->source_count - most + 1);
	return plot;
}

static double *
value_of(const struct samples *s, const struct plot *plot, const struct sample *sample)
{
	return &plot->series[MIN(s->sources[sample->source].series, plot->count - 1)].values[sample->step];
}

/* Only the final phase reads the logs from their beginning. */
static void
mark_final_polls(struct plot *plot, const struct history *history)
{
	for (size_t i = 0; i < history->count && plot->event == NULL; i++) {
		if (value_get(history->ops[i].extra, "seek-to-beginning?") != NULL) {
			plot->event = "final polls";
			plot->event_ns = history->ops[i].time;
		}
	}
}

/* ---- unseen messages ---------------------------------------------------------------------- */

/* Sets the mark of each message to the first successful operation that has read it. */
static void
mark_readers(struct kafka *kafka)
{
	for (size_t op = kafka->history->count; op-- > 0;)
		for (size_t i = 0; kafka->history->ops[op].type == OP_OK && i < kafka->reads[op].pair_count; i++)
			kafka_message(kafka, &kafka->pairs[kafka->reads[op].first_pair + i])->mark = op;
}

/* A message counts from its acknowledgement to its first poll. Those that are never polled outweigh all others. */
static void
sample_unseen(struct samples *s, struct kafka *kafka, size_t key)
{
	const struct op *ops = kafka->history->ops;

	for (size_t i = 0; i < kafka->keys[key].values.count; i++) {
		struct kafka_message *message = &kafka->keys[key].messages[i];
		const size_t reader = message->mark;
		struct source *source;

		message->mark = KAFKA_NONE;
		if (!message->sent_ok || reader < message->writer)
			continue;
		if (reader != KAFKA_NONE)
			add_sample(s, key, ops[reader].time, -1);
		source = add_sample(s, key, ops[message->writer].time, 1);
		source->weight += reader != KAFKA_NONE ? (double)ops[reader].time - (double)ops[message->writer].time
						       : (double)s->end_ns * (double)kafka->pair_count;
		if (source->name == NULL)
			source->name = arena_printf(s->arena, "key %s", picture_label(s->arena, kafka->keys[key].name));
	}
}

void
kafka_picture_unseen(struct gallery *gallery, struct kafka *kafka)
{
	struct samples s = {.arena = gallery->arena, .end_ns = gallery->end_ns};
	struct picture picture = {
	    .name = "unseen",
	    .title = "Acknowledged messages that no client has polled yet",
	    .note = "The keys are stacked. After the final polls, nothing may be left.",
	    .kind = PICTURE_PLOT,
	};

	mark_readers(kafka);
	for (size_t key = 0; key < kafka->key_names.count; key++)
		sample_unseen(&s, kafka, key);
	picture.plot = blank_plot(&s, STACKED_MAX, 0);
	picture.plot.is_stacked = true;
	for (size_t i = 0; i < s.count; i++)
		*value_of(&s, &picture.plot, &s.items[i]) += s.items[i].amount;
	for (size_t i = 0; i < picture.plot.count; i++)
		for (size_t step = 1; step < PLOT_STEPS; step++)
			picture.plot.series[i].values[step] += picture.plot.series[i].values[step - 1];
	mark_final_polls(&picture.plot, kafka->history);
	gallery_add(gallery, &picture);
	samples_free(&s);
}

/* ---- lag ---------------------------------------------------------------------------------- */

/* The inspection polls from any offset, so it has no lag. */
static void
sample_lag(void *arg, const struct op *poll, int64_t began_ns, int64_t lag_ns)
{
	struct samples *s = arg;
	struct source *source;

	if (review_is_question(poll) || effects_is_question(poll))
		return;
	source = add_sample(s, (uint64_t)poll->process, began_ns, (double)lag_ns / S_NS);
	source->weight = MAX(source->weight, (double)lag_ns);
	if (source->name == NULL)
		source->name = picture_client(s->arena, poll);
}

void
kafka_picture_lag(struct gallery *gallery, struct kafka *kafka)
{
	struct samples s = {.arena = gallery->arena, .end_ns = gallery->end_ns};
	struct picture picture = {
	    .name = "realtime-lag",
	    .title = "Lag of each client, s",
	    .note = "Each poll shows how long one of the client's keys has had a newer offset than the client has "
		    "seen. A stuck replica appears as a line that rises by one second per second.",
	    .kind = PICTURE_PLOT,
	};

	kafka_each_lag(kafka, sample_lag, &s);
	picture.plot = blank_plot(&s, PLOT_SERIES_MAX, -1);
	for (size_t i = 0; i < s.count; i++) {
		double *value = value_of(&s, &picture.plot, &s.items[i]);

		*value = MAX(*value, s.items[i].amount);
	}
	mark_final_polls(&picture.plot, kafka->history);
	gallery_add(gallery, &picture);
	samples_free(&s);
}
