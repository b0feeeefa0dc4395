/* Finds a node that has stopped answering altogether. That is worth a sentence beside any finding. */
#include "finding_run.h"
#include "harness/value/sentence.h"
#include "transcript.h"

#define SILENT_REQUESTS 2 /* a single one says little about the node */

/* The requests that a node has got since its last answer. */
struct silence {
	size_t last_answer;                /* a place; 0: it has given none */
	const struct trace_message *first; /* NULL: there is none */
	size_t count;
	bool is_certain; /* a client has waited in vain for one of them while no fault lasted */
	bool is_general; /* they have several types, or one that it used to answer */
};

/* Returns whether no fault has lasted at any time of an operation. */
static bool
is_undisturbed(const struct history *h, const struct op *end)
{
	struct fault_free fault_free = fault_free_begin(&(struct check_options){0});

	for (const struct op *op = h->ops; op < end; op++)
		fault_free_note(&fault_free, op);
	return fault_free.lasting == 0 && (!fault_free.disturbed || fault_free.changed <= op_partner(h, end)->time);
}

/* In a slow network, the error at the deadline of a request that the node works on is a correct answer. */
static bool
is_answer(const struct transcript *t, const struct trace_message *m, bool is_slow)
{
	const enum unanswered_way way = unanswered_way_of_reply(m);

	return (transcript_entry(t, m)->request != NULL || value_get(m->body, "in_reply_to") != NULL) &&
	       (way == UNANSWERED_NOT || (way == UNANSWERED_DEFERRED && is_slow));
}

static bool
used_to_answer(const struct transcript *t, const struct trace_message *request)
{
	for (const struct trace_message *m = t->trace->messages; m < request; m++)
		if (m->dest == request->dest && strcmp(m->type, request->type) == 0 &&
		    unanswered_way_of_reply(transcript_entry(t, m)->reply) == UNANSWERED_NOT)
			return true;
	return false;
}

/* A request counts if it has arrived at a node that answered nothing afterwards, and its client has given up. */
static void
note_row(struct silence *s, const struct transcript *t, const struct transcript_row *row)
{
	const struct op *end = op_partner(t->history, row->op);
	const struct trace_message *m = row->message;

	if (m->copies == 0 || m->ended < s->last_answer || end == NULL || unanswered_way_of(end) == UNANSWERED_NOT ||
	    unanswered_way_of_reply(transcript_entry(t, m)->reply) == UNANSWERED_NOT)
		return;
	if (s->first == NULL) {
		s->first = m;
		s->is_general = used_to_answer(t, m);
	}
	s->count++;
	s->is_general |= strcmp(m->type, s->first->type) != 0;
	if (!s->is_certain && unanswered_way_of(end) != UNANSWERED_FORGOTTEN) /* that node is still at work */
		s->is_certain = is_undisturbed(t->history, end);
}

/* Returns one for each endpoint, in the arena. */
static struct silence *
find_silences(struct arena *arena, const struct transcript *t, bool is_slow)
{
	const struct trace *trace = t->trace;
	struct silence *all = arena_zero(arena, trace->endpoint_count * sizeof(*all));

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (is_answer(t, m, is_slow))
			all[m->src].last_answer = m->sent;
	for (const struct transcript_row *row = t->rows + 1; row <= t->rows + t->count; row++)
		if (row->kind == TRANSCRIPT_MESSAGE && row->op != NULL && trace_is_client(trace, row->message->src))
			note_row(&all[row->message->dest], t, row);
	return all;
}

void
finding_add_silent_nodes(struct finding *finding, const struct transcript *t)
{
	const struct trace *trace = t->trace;
	const struct trace_message *first = NULL;
	const struct silence *all;
	const char **others;
	size_t count = 0;

	if (finding->title == NULL || !trace_is_whole(trace))
		return;
	all = find_silences(finding->arena, t, finding->is_slow);
	others = arena_alloc(finding->arena, trace->endpoint_count * sizeof(*others));
	for (const struct silence *s = all; s < all + trace->endpoint_count; s++) {
		const struct trace_message *later = s->first;

		if (!s->is_certain || s->count < SILENT_REQUESTS)
			continue;
		if (finding->unanswered.way != UNANSWERED_NOT && !s->is_general) /* the finding has said it all */
			continue;
		if (first == NULL || s->first < first) {
			later = first;
			first = s->first;
		}
		if (later != NULL)
			others[count++] = trace_name(trace, later->dest);
	}
	if ((finding->silent = first) == NULL)
		return;
	finding->seen = words_join(finding->arena, finding->seen, "\n",
	    arena_printf(finding->arena, SENTENCE("silent-node node row", "%s answers nothing from row %zu on."),
		trace_name(trace, first->dest), transcript_entry(t, first)->row));
	if (count > 0)
		finding_printf(finding, seen, "%s Later %s stop%s answering, too.", finding->seen,
		    words_list(finding->arena, others, count), count == 1 ? "s" : "");
}
