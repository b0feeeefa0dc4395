/* The log has the reason of each loss, and the time of each arrival. A history may come from anywhere. */
#include "fault_effects.h"

#include "fault_words.h"
#include "harness/network/fault_kinds.h"
#include "harness/network/loop.h"
#include "harness/network/net_retry.h"
#include "single_words.h"

constexpr int64_t RETRY_DELAY_MIN_NS = 5 * MS_NS; /* far more than the usual transit */

/* ---- where and when a fault acts ------------------------------------------------------ */

/* Returns the parameters of a target, or the nodes that it does not hear. NULL: the endpoint is no target. */
static const struct value *
target_of(const struct trace *trace, const struct transcript_row *fault, int endpoint)
{
	return value_get(fault_targets(fault->op), trace_name(trace, endpoint));
}

bool
fault_hits(const struct trace *trace, const struct transcript_row *fault, int endpoint)
{
	return target_of(trace, fault, endpoint) != NULL;
}

/* Each form of a fault has the names of its nodes as strings. */
static bool
names_node(const struct value *value, const char *node)
{
	const bool is_map = value->type == VALUE_MAP;

	for (size_t i = 0; is_map && i + 1 < value->count; i += 2) {
		const struct value *how = value->items[i + 1];

		if (names_node(how, node) ||
		    (value_is_string(value->items[i], node) && (how->type != VALUE_SET || how->count > 0)))
			return true;
	}
	for (size_t i = 0; i < evidence_length(value); i++)
		if (names_node(evidence_item(value, i), node))
			return true;
	return value_is_string(value, node);
}

bool
fault_involves(const struct op *start, const char *node)
{
	return node == NULL || strcmp(start->f, FAULT_BARE_START) == 0 || names_node(start->value, node);
}

static bool
hits_either_end(const struct trace *trace, const struct transcript_row *fault, const struct trace_message *m)
{
	return trace_is_inside(trace, m) && (fault_hits(trace, fault, m->src) || fault_hits(trace, fault, m->dest));
}

/* A fault of a single message hits only that. */
static bool
hits_link(const struct trace *trace, const struct transcript_row *fault, const struct trace_message *m)
{
	const struct value *senders = target_of(trace, fault, m->dest);

	if (single_form_of(fault->op) == FORM_MESSAGE)
		return single_message_id(fault->op)->type == VALUE_INT &&
		       single_message_id(fault->op)->integer == m->id;
	for (size_t i = 0; i < evidence_length(senders); i++)
		if (value_is_string(evidence_item(senders, i), trace_name(trace, m->src)))
			return true;
	return false;
}

static int64_t
end_of(const struct transcript_row *fault)
{
	return fault->end != NULL ? fault->end->time : INT64_MAX;
}

int64_t
fault_end_ns(const struct transcript_row *fault)
{
	const struct fault *kind = fault_of_function(fault->op->f);

	return fault->end == NULL && kind != NULL && kind->stop_f == NULL ? fault->op->time : end_of(fault);
}

static bool
lasts_at(const struct transcript_row *fault, int64_t time_ns)
{
	return fault->time_ns <= time_ns && time_ns <= end_of(fault);
}

static bool
is_of_kind(const struct transcript_row *row, enum fault_kind kind)
{
	return row->kind == TRANSCRIPT_FAULT && strcmp(row->op->f, faults[kind].start_f) == 0;
}

/* Returns the delay that a fault adds at a node, or 0. */
static int64_t
delay_at(const struct trace *trace, const struct transcript_row *fault, int endpoint)
{
	return evidence_number(target_of(trace, fault, endpoint), "delay-ms");
}

/* ---- what became of a message --------------------------------------------------------- */

static bool
was_lost(const struct transcript_row *fault, const struct trace_message *m, const char *why)
{
	return m->dropped != NULL && strcmp(m->dropped, why) == 0 && lasts_at(fault, m->ended_ns);
}

static bool
is_with_service(const struct trace *trace, const struct trace_message *m)
{
	return trace->endpoints[m->src].kind == ENDPOINT_SERVICE || trace->endpoints[m->dest].kind == ENDPOINT_SERVICE;
}

/* Returns when the message, or its last copy, has left the network. INT64_MAX: it has not. */
static int64_t
gone_at(const struct trace *trace, const struct trace_message *m)
{
	if (m->ended == TRACE_NEVER)
		return INT64_MAX;
	return m->copies > 1 ? trace_last_arrival(trace, m) : m->ended_ns;
}

/* ---- interceptions -------------------------------------------------------------------- */

/* Returns the next row that releases the link of a message, or NULL if the end of this hold or copy does. */
static const struct transcript_row *
release_of(const struct transcript *t, const struct transcript_row *fault, const struct trace_message *m)
{
	for (const struct transcript_row *row = fault + 1; row <= t->rows + t->count && row->time_ns <= end_of(fault);
	     row++)
		if (is_of_kind(row, FAULT_RELEASE) && hits_link(t->trace, row, m))
			return row;
	return NULL;
}

/* Returns whether a hold or a copy found the message in flight, and kept it up to its release. */
static bool
keeps(const struct transcript *t, const struct transcript_row *fault, const struct trace_message *m)
{
	const struct transcript_row *release;

	if (m->sent_ns > fault->time_ns || (m->ended != TRACE_NEVER && m->ended_ns < fault->time_ns) ||
	    !hits_link(t->trace, fault, m) || (is_of_kind(fault, FAULT_COPY) && m->copies < 2))
		return false;
	release = release_of(t, fault, m);
	return gone_at(t->trace, m) > fault->time_ns &&
	       gone_at(t->trace, m) >= (release != NULL ? release->time_ns : end_of(fault));
}

static bool
releases(const struct transcript *t, const struct transcript_row *release, const struct trace_message *m)
{
	if (m->sent_ns > release->time_ns || gone_at(t->trace, m) < release->time_ns)
		return false;
	for (const struct transcript_row *row = release - 1; row > t->rows && row->time_ns >= m->sent_ns; row--)
		if ((is_of_kind(row, FAULT_HOLD) || is_of_kind(row, FAULT_COPY)) && keeps(t, row, m) &&
		    release_of(t, row, m) == release)
			return true;
	return false;
}

/* ---- each kind of fault --------------------------------------------------------------- */

static bool
loses(const struct trace *trace, const struct transcript_row *fault, const struct trace_message *m)
{
	if (is_of_kind(fault, FAULT_PARTITION))
		return was_lost(fault, m, "partition") && hits_link(trace, fault, m);
	if (is_of_kind(fault, FAULT_DROP))
		return was_lost(fault, m, "loss") && m->ended_ns == fault->time_ns && hits_link(trace, fault, m);
	if (is_of_kind(fault, FAULT_LOSS))
		return was_lost(fault, m, "loss") && m->ended_ns == m->sent_ns && hits_either_end(trace, fault, m);
	if (is_of_kind(fault, FAULT_SERVICE))
		return was_lost(fault, m, "service") && fault_hits(trace, fault, m->src);
	if (is_of_kind(fault, FAULT_LIE))
		return was_lost(fault, m, "lie") && fault_hits(trace, fault, m->src);
	if (is_of_kind(fault, FAULT_PAUSE))
		return was_lost(fault, m, "paused") && fault_hits(trace, fault, m->dest);
	return is_of_kind(fault, FAULT_KILL) &&
	       ((was_lost(fault, m, "killed") && fault_hits(trace, fault, m->dest)) ||
		   (was_lost(fault, m, NET_UNSENT) && fault_hits(trace, fault, m->src)));
}

static bool
delays(const struct trace *trace, const struct transcript_row *fault, const struct trace_message *m)
{
	if (m->copies == 0)
		return false;
	if (is_of_kind(fault, FAULT_PAUSE))
		return fault_hits(trace, fault, m->dest) && m->queued_ns > 0 && m->ended_ns >= end_of(fault) &&
		       m->ended_ns - m->queued_ns < end_of(fault);
	if (!lasts_at(fault, m->sent_ns) || !trace_is_inside(trace, m))
		return false;
	if (is_of_kind(fault, FAULT_LAG))
		return is_with_service(trace, m) && delay_at(trace, fault, m->src) > 0 &&
		       (m->ended_ns - m->sent_ns) / MS_NS >= delay_at(trace, fault, m->src);
	return (is_of_kind(fault, FAULT_SLOW) || (is_of_kind(fault, FAULT_SERVICE) && is_with_service(trace, m))) &&
	       (delay_at(trace, fault, m->src) > 0 || delay_at(trace, fault, m->dest) > 0);
}

/* A client's messages have no latency, so only this fault makes one late before it is due. */
static enum need_kind
effect_of_retry(const struct transcript *t, const struct transcript_row *fault, const struct trace_message *m)
{
	const struct trace_message *request =
	    transcript_entry(t, m)->request != NULL ? transcript_entry(t, m)->request : m;

	if (transcript_entry(t, request)->next == NULL || request->is_repeated || !lasts_at(fault, request->sent_ns) ||
	    !fault_hits(t->trace, fault, request->dest))
		return NEED_FAULT;
	if (m->dropped != NULL)
		return strcmp(m->dropped, NET_RETRY) == 0 ? NEED_LOST : NEED_FAULT;
	if (m->copies == 0)
		return NEED_HELD;
	return m->ended_ns - m->queued_ns - m->sent_ns >= RETRY_DELAY_MIN_NS ? NEED_DELAYED : NEED_FAULT;
}

enum need_kind
fault_effect(const struct transcript *t, const struct transcript_row *fault, const struct trace_message *m)
{
	if (is_of_kind(fault, FAULT_RETRY))
		return effect_of_retry(t, fault, m);
	if (loses(t->trace, fault, m))
		return NEED_LOST;
	if (delays(t->trace, fault, m))
		return NEED_DELAYED;
	if (is_of_kind(fault, FAULT_HOLD) && keeps(t, fault, m))
		return NEED_HELD;
	if (is_of_kind(fault, FAULT_COPY) && keeps(t, fault, m))
		return NEED_DOUBLED;
	if (is_of_kind(fault, FAULT_RELEASE) && releases(t, fault, m))
		return NEED_RELEASED;
	if (!lasts_at(fault, m->sent_ns))
		return NEED_FAULT;
	if (is_of_kind(fault, FAULT_DUPLICATE) && m->copies > 1 && hits_either_end(t->trace, fault, m))
		return NEED_DOUBLED;
	return is_of_kind(fault, FAULT_LIE) && m->untrue && fault_hits(t->trace, fault, m->src) ? NEED_FORGED
												: NEED_FAULT;
}
