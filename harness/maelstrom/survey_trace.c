/*
 * A partition drops a message when its receiver takes it from the queue. So a message that never arrives was dropped,
 * or was still in that queue at the end. It counts as dropped if its link was cut after it was sent, and either the
 * receiver has got past it, or the cut has never healed.
 */
#include <sys/param.h>

#include <stdlib.h>

#include "array.h"
#include "harness/explain/downtimes.h"
#include "harness/explain/finding.h"
#include "harness/value/bisect.h"
#include "survey.h"

#define LEFT_OUT (-2) /* in place of the trace's id of a message */

/* From when the nemesis began to cut, until it had healed everything. */
struct partition_span {
	int64_t from, to;           /* INT64_MAX: it never healed */
	const struct value *grudge; /* for each node, those from which it receives nothing */
	int64_t *queued;            /* messages of the trace that were sent before it began, and that it drops */
	size_t queued_count, queued_capacity;
};

struct tracing {
	struct survey *survey;
	struct trace *trace;
	int64_t origin;
	struct number_map ids; /* from the journal's ids of messages to the trace's */
	struct partition_span *spans;
	size_t span_count, span_capacity, begun;
	bool has_other_faults; /* the queue of a node that is down drops messages, too */
	struct downtimes downtimes;
};

/* ---- partitions -------------------------------------------------------------------------- */

static void
find_partitions(struct tracing *t, const struct history *history)
{
	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct op *begin = op_partner(history, op);

		if (op->process != PROCESS_NEMESIS || begin == NULL || begin > op)
			continue;
		if (strcmp(op->f, "start-partition") == 0) {
			ARRAY_GROW(t->spans, t->span_count, t->span_capacity);
			t->spans[t->span_count++] = (struct partition_span){
			    .from = begin->time, .to = INT64_MAX, .grudge = evidence_item(op->value, 1)};
		} else if (strcmp(op->f, "stop-partition") == 0) {
			for (size_t i = t->span_count; i > 0 && t->spans[i - 1].to == INT64_MAX; i--)
				t->spans[i - 1].to = op->time;
		} else {
			t->has_other_faults = true;
		}
	}
}

/* Returns the first partition that cuts a message's link at this time or later, or NULL. */
static struct partition_span *
next_cut(const struct tracing *t, const struct net_event *event, int64_t time)
{
	size_t i;

	BISECT(i, 0, t->span_count, t->spans[i].to >= time);
	for (; i < t->span_count; i++)
		if (evidence_occurrences(value_find(t->spans[i].grudge, event->dest), event->src) > 0)
			return &t->spans[i];
	return NULL;
}

/* Drops a message that has just been sent, and never arrives, unless it may have been under way to the end. */
static void
drop_message(struct tracing *t, const struct net_event *event, int64_t id, int64_t time)
{
	const struct survey_endpoint *receiver = survey_endpoint(t->survey, event->dest->text);
	const bool was_passed = receiver != NULL && receiver->newest_id > event->message_id;
	struct partition_span *cut = next_cut(t, event, time);

	if (cut != NULL && cut->from <= time && (was_passed || cut->to == INT64_MAX)) {
		trace_add_end(t->trace, id, time, "partition");
	} else if (was_passed && t->has_other_faults) {
		const struct downtime *downtime = downtimes_find(t->downtimes, event->dest->text, time, time);

		trace_add_end(t->trace, id, time,
		    downtime != NULL ? downtimes_words(&t->trace->arena, downtime) : "cause unknown");
	} else if (was_passed && cut != NULL && receiver->last_time - t->origin >= cut->from) {
		ARRAY_GROW(cut->queued, cut->queued_count, cut->queued_capacity);
		cut->queued[cut->queued_count++] = id;
	}
}

static void
begin_partitions(struct tracing *t, int64_t time)
{
	for (; t->begun < t->span_count && t->spans[t->begun].from <= time; t->begun++) {
		const struct partition_span *span = &t->spans[t->begun];

		for (size_t i = 0; i < span->queued_count; i++)
			trace_add_end(t->trace, span->queued[i], span->from, "partition");
	}
}

/* ---- events ------------------------------------------------------------------------------ */

/* If a damaged journal has only the arrival of a message, that stands for its sending, too. */
static void
take_event(struct tracing *t, const struct net_event *event)
{
	const int64_t time = event->time - t->origin;
	int64_t *id = number_map_add(&t->ids, (uint64_t)event->message_id, -1);

	begin_partitions(t, time);
	if (survey_is_self_sent(t->survey, event)) /* it would pass for a request of that client */
		*id = LEFT_OUT;
	if (*id == LEFT_OUT)
		return;
	if (*id < 0)
		*id = trace_add_message(t->trace, time, event->src, event->dest, event->body);
	if (!event->is_send)
		trace_add_end(t->trace, *id, time, NULL);
	else if (!t->trace->has_gaps && *number_map_add(&t->survey->under_way, (uint64_t)event->message_id, 0) != 0)
		drop_message(t, event, *id, time);
}

/* A thread numbers its event before it reads the clock. So an event happened no later than any that follows it. */
static void
order_times(struct trace *trace)
{
	for (size_t i = trace->event_count; i-- > 1;)
		trace->events[i - 1].time_ns = MIN(trace->events[i - 1].time_ns, trace->events[i].time_ns);
	for (size_t i = 0; i < trace->message_count; i++) {
		struct trace_message *m = &trace->messages[i];

		m->sent_ns = trace->events[m->sent].time_ns;
		m->ended_ns = m->ended != TRACE_NEVER ? trace->events[m->ended].time_ns : m->sent_ns;
	}
}

void
survey_trace(struct survey *survey, const char *run, const struct history *history, int64_t origin, struct trace *trace)
{
	struct tracing t = {.survey = survey, .trace = trace, .origin = origin};
	const struct net_event *event;
	struct net_journal journal;

	if (trace->limit == 0)
		trace->limit = TRACE_MESSAGES_MAX;
	trace->has_gaps = survey->damage != NULL;
	find_partitions(&t, history);
	t.downtimes = downtimes_of(&survey->arena, history);
	net_journal_open(&journal, run);
	while (trace->message_count < trace->limit && (event = net_journal_next(&journal)) != NULL)
		take_event(&t, event);
	net_journal_close(&journal);
	order_times(trace);

	for (size_t i = 0; i < t.span_count; i++)
		free(t.spans[i].queued);
	free(t.spans);
	number_map_free(&t.ids);
}
