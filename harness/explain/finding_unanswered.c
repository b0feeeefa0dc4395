/* The finding for a request without a reply. It takes the place of findings that only tell the consequence. */
#include <ctype.h>
#include <sys/param.h>

#include "finding_run.h"
#include "harness/value/sentence.h"
#include "slice.h"

#define PROMISE "A node replies to each request of a client."
#define BUSY_NS 1000000000 /* a node that sends for a request so shortly before its time-out is still at work on it */

/* ---- what the node did for the request ------------------------------------------------ */

/* What a node has sent between the arrival of a request and the end of the wait for its reply. */
struct sequel {
	const struct trace_message *open; /* the first request that got no reply */
	bool is_caused;                   /* the simulator has seen that the client's request led to that one */
	bool is_busy;                     /* the request has led to messages up to the end */
	size_t count;
	int64_t end_ns; /* of the last message that may be a part of the work on the request */
};

/* A service's reply has no recorded cause, but it has its request. */
static bool
descends_from(const struct transcript *t, const struct trace_message *m, const struct trace_message *request)
{
	while (m != NULL && m > request)
		m = trace_cause(t->trace, m) != NULL ? trace_cause(t->trace, m) : transcript_entry(t, m)->request;
	return m == request;
}

static struct sequel
sequel_of(const struct transcript *t, const struct trace_message *request, int64_t until_ns)
{
	const struct trace *trace = t->trace;
	struct sequel sequel = {.end_ns = request->ended_ns};

	for (const struct trace_message *m = request + 1;
	     m < trace->messages + trace->message_count && m->sent_ns <= until_ns; m++) {
		const struct transcript_entry *entry = transcript_entry(t, m);
		bool is_caused;

		if (m->src != request->dest || m->sent < request->ended || entry->request == request)
			continue;
		sequel.count++;
		if (t->count <= SLICE_WHOLE_ROWS) /* so short a run can show all that the node did meanwhile */
			sequel.end_ns = m->sent_ns;
		is_caused = descends_from(t, m, request);
		if (!trace_is_inside(trace, m) || (!is_caused && m->cause != TRACE_UNKNOWN))
			continue;
		sequel.end_ns = m->sent_ns;
		sequel.is_busy |= is_caused && m->sent_ns > MAX(until_ns - BUSY_NS, request->ended_ns);
		if (sequel.open == NULL && entry->reply == NULL && entry->request == NULL &&
		    value_get(m->body, "msg_id") != NULL && entry->back_ns == INT64_MAX) {
			sequel.open = m;
			sequel.is_caused = is_caused;
		}
	}
	return sequel;
}

/* Returns a sentence, or NULL if the messages show nothing that is worth one. */
static const char *
sequel_words(struct finding *finding, struct sequel sequel, int64_t until_ns)
{
	const struct transcript *t = finding->transcript;
	struct finding_unanswered *u = &finding->unanswered;
	struct arena *arena = finding->arena;

	if (sequel.open != NULL) {
		u->cited = sequel.open;
		return arena_printf(arena,
		    SENTENCE("open-request when node request receiver row",
			"%s, %s sent %s to %s (row %zu), which got no reply either."),
		    sequel.is_caused ? "For this request" : "Afterwards", u->node,
		    words_article(arena, sequel.open->type), trace_name(t->trace, sequel.open->dest),
		    transcript_entry(t, sequel.open)->row);
	}
	if (sequel.count > 0 || u->way != UNANSWERED_TIMED_OUT)
		return NULL;
	return arena_printf(arena,
	    SENTENCE("sent-nothing duration", "It sent nothing at all in the %s until the client gave up."),
	    words_duration(arena, until_ns - u->request->ended_ns));
}

/* Returns what our runtime knows, or NULL. The handler's name and the place of its node_defer() may be empty. */
static const char *
runtime_words(const struct finding *finding, const char *handler, const char *deferral)
{
	const struct finding_unanswered *u = &finding->unanswered;

	if (u->way == UNANSWERED_FORGOTTEN)
		return arena_printf(finding->arena,
		    SENTENCE("handler-forgot handler", "%s returned without replying, and without node_defer()."),
		    *handler != '\0' ? handler : SENTENCE("unknown-handler", "Its handler"));
	if (u->way != UNANSWERED_DEFERRED)
		return NULL;
	return arena_printf(finding->arena,
	    SENTENCE(
		"handler-deferred handler place", "%s deferred it%s%s, but nothing answered it before its deadline."),
	    *handler != '\0' ? handler : "Its handler", *deferral != '\0' ? " at " : "", deferral);
}

/* ---- the finding ---------------------------------------------------------------------- */

/* The caller has set `unanswered`, but for what follows from the messages. */
static void
tell(struct finding *finding, const char *type, int64_t until_ns)
{
	const struct transcript *t = finding->transcript;
	struct finding_unanswered *u = &finding->unanswered;
	const size_t row = u->request != NULL ? transcript_entry(t, u->request)->row : 0;
	struct arena *arena = finding->arena;

	finding_printf(finding, title, SENTENCE("never-replied node request", "%s never replied to %s"), u->node,
	    words_article(arena, type));
	finding->promised = PROMISE;
	finding->seen_says_all = true;
	finding_printf(finding, seen, "%s%s.", finding->title, row != 0 ? arena_printf(arena, " (row %zu)", row) : "");
	finding->seen = words_join(arena, finding->seen, "\n", runtime_words(finding, "", ""));
	u->end_ns = u->request != NULL ? u->request->ended_ns : until_ns;
	if (u->request != NULL && u->way != UNANSWERED_FORGOTTEN && trace_is_whole(t->trace)) {
		const struct sequel sequel = sequel_of(t, u->request, until_ns);

		finding->seen = words_join(arena, finding->seen, "\n", sequel_words(finding, sequel, until_ns));
		u->end_ns = sequel.end_ns;
	}
}

/* A node may pass a request on in the client's name. Then the runtime that gives up is that of another node. */
static bool
is_nodes_own(const struct transcript *t, const struct trace_message *request, enum unanswered_way way)
{
	const struct trace_message *reply = transcript_entry(t, request)->reply;

	return request->copies > 0 && unanswered_way_of_reply(reply) == way &&
	       (reply == NULL || reply->src == request->dest);
}

bool
finding_of_unanswered(struct finding *finding, const struct op *op)
{
	const struct transcript *t = finding->transcript;
	const struct trace_message *request =
	    t != NULL && op != NULL ? t->rows[transcript_row_of(t, op)].message : NULL;
	const char *type;

	if (op == NULL || (request != NULL && !is_nodes_own(t, request, unanswered_way_of(op))))
		return false;
	type = request != NULL ? request->type : evidence_text(op->refused, "type");
	*finding = (struct finding){.arena = finding->arena,
	    .transcript = t,
	    .unanswered = {.way = unanswered_way_of(op),
		.node = request != NULL ? trace_name(t->trace, request->dest) : evidence_node(op),
		.request = request}};
	finding_op(finding, op);
	tell(finding, *type != '\0' ? type : op->f, op->time);
	return true;
}

bool
finding_of_unanswered_set_up(struct finding *finding, const char *node, const char *type, enum unanswered_way way)
{
	const struct transcript *t = finding->transcript;
	const struct trace_message *request = NULL;

	if (way == UNANSWERED_NOT)
		return false;
	for (size_t row = 1; row <= t->count; row++) {
		const struct trace_message *m = t->rows[row].message;

		if (m != NULL && trace_is_client(t->trace, m->src) && m->dest == trace_endpoint(t->trace, node) &&
		    strcmp(m->type, type) == 0)
			request = m;
	}
	finding->unanswered = (struct finding_unanswered){.way = way, .node = node, .request = request};
	finding_message(finding, request);
	tell(finding, type, INT64_MAX);
	return true;
}

void
finding_name_handler(struct finding *finding, const char *handler, const char *deferral)
{
	const char *old = runtime_words(finding, "", "");
	const char *at = old != NULL && finding->seen != NULL ? strstr(finding->seen, old) : NULL;

	if (at != NULL)
		finding_printf(finding, seen, "%.*s%s%s", (int)(at - finding->seen), finding->seen,
		    runtime_words(finding, handler, deferral), at + strlen(old));
}

/* ---- a reply to the wrong address ------------------------------------------------------ */

/* Returns whether a message has the id of the request that caused it, but goes elsewhere and answers nothing there. */
static bool
is_misdirected(const struct transcript *t, const struct trace_message *m)
{
	const struct trace_message *asked = trace_cause(t->trace, m);
	const struct value *in_reply_to = value_get(m->body, "in_reply_to");

	return asked != NULL && in_reply_to != NULL && m->dest != asked->src &&
	       value_equal(in_reply_to, evidence_field(asked->body, "msg_id")) &&
	       transcript_entry(t, asked)->reply == NULL && transcript_entry(t, m)->request == NULL;
}

void
finding_add_misdirected(struct finding *finding, const struct transcript *t)
{
	const struct trace *trace = t->trace;
	const struct op *op = finding->unanswered.way != UNANSWERED_NOT ? finding->ops[0] : finding->failed;
	const struct trace_message *request = op != NULL ? t->rows[transcript_row_of(t, op)].message : NULL;

	for (const struct trace_message *m = request;
	     m != NULL && m < trace->messages + trace->message_count && m->sent_ns <= op->time; m++) {
		const struct trace_message *asked = trace_cause(trace, m);

		if (!is_misdirected(t, m) || !descends_from(t, asked, request))
			continue;
		finding_message(finding, m);
		finding->seen = words_join(finding->arena, finding->seen, "\n",
		    arena_printf(finding->arena,
			SENTENCE("misdirected-reply node asker request receiver row",
			    "%s sent its reply for %s (row %zu) to %s (row %zu)."),
			trace_name(trace, m->src), trace_name(trace, asked->src), transcript_entry(t, asked)->row,
			trace_name(trace, m->dest), transcript_entry(t, m)->row));
		return;
	}
}

/* ---- in place of a consequence --------------------------------------------------------- */

static bool
is_same_series(const struct op *op, const struct op *other)
{
	return strcmp(op->f, other->f) == 0 && strcmp(evidence_node(op), evidence_node(other)) == 0;
}

/* Returns the first of the unanswered operations of its kind at its node that reach up to this one without a break. */
static const struct op *
first_of_series(const struct evidence *evidence, const struct op *last)
{
	struct unanswered_walk walk = unanswered_begin(evidence->history, evidence->results, evidence->check);
	const struct op *answered = NULL, *op;

	for (op = evidence->history->ops; op < last; op++)
		if (op_is_client(op) && op->type != OP_INVOKE && is_same_series(op, last) &&
		    unanswered_way_of(op) == UNANSWERED_NOT)
			answered = op;
	while ((op = unanswered_next(&walk)) != NULL && op <= last)
		if ((answered == NULL || op > answered) && is_same_series(op, last))
			return op;
	return NULL;
}

/* A node that has passed a request on answers with this error if it gets no reply itself. */
static bool
is_own_time_out(const struct op *op)
{
	return op_error_is(op, "timeout") ||
	       value_is_keyword(value_get(value_get(op->exception, "data"), "name"), "timeout");
}

/* Returns the first operation of a witness's kind that lacks an answer without an excuse, while the finding lasts. */
static const struct op *
first_of_stall(const struct finding *finding, const struct evidence *evidence)
{
	struct unanswered_walk walk = unanswered_begin(evidence->history, evidence->results, evidence->check);
	const struct op *op;

	while ((op = unanswered_next(&walk)) != NULL && op->time <= finding->to_ns)
		if (strcmp(op->f, finding->failed->f) == 0 && evidence_began(evidence, op) >= finding->from_ns)
			return op;
	return NULL;
}

/* Returns the operation without an answer that explains the failed witnesses, or NULL if any has failed otherwise. */
static const struct op *
blamed_op(const struct finding *finding, const struct evidence *evidence)
{
	const struct op *first = NULL;

	for (size_t i = 0; i < finding->op_count; i++) {
		const struct op *op = finding->ops[i];

		if (op->type == OP_OK)
			continue;
		if (unanswered_way_of(op) != UNANSWERED_NOT)
			first = first == NULL || op < first ? op : first;
		else if (!is_own_time_out(op))
			return NULL;
	}
	return first != NULL ? first : first_of_stall(finding, evidence);
}

/* Returns the operation behind a warning of eddy's own that has failed the run, or left it without a verdict. */
static const struct op *
warned_op(const struct evidence *evidence)
{
	static const char *const kinds[] = {RANKS_UNANSWERED, RANKS_UNCHECKED, RANKS_GIVEN_UP, RANKS_REFUSED};
	const struct value *result = value_get(evidence->results, "workload");
	const char *name = "";
	const struct value *warning = evidence_error(evidence, &name);
	bool is_own = false;

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		is_own |= strcmp(name, kinds[i]) == 0;
	if (!is_own)
		warning = result != NULL && verdict_of(result) == VERDICT_UNKNOWN
			      ? ranks_warning(result, RANKS_UNCHECKED)
			      : NULL;
	return evidence_op(evidence, evidence_item(value_get(warning, "witnesses"), 0));
}

/* Returns why the run is not valid, as a clause: "no read ever succeeded". NULL: a single request is enough for that.
 */
static const char *
consequence_of(const struct finding *finding, const struct evidence *evidence)
{
	char *clause;

	if (verdict_of(evidence->results) == VERDICT_VALID)
		return NULL;
	if (finding->failed == NULL)
		return verdict_of(evidence->results) == VERDICT_UNKNOWN ? "the final state could not be checked" : NULL;
	clause = arena_copy(finding->arena, finding->title, strcspn(finding->title, ":"));
	clause[0] = (char)tolower((unsigned char)clause[0]);
	return clause;
}

/* Only the messages tell a node that never replies from one that is slow, or that tries again and again. */
static bool
is_given_up(const struct transcript *t, const struct op *op)
{
	const struct trace_message *request = t != NULL ? t->rows[transcript_row_of(t, op)].message : NULL;

	if (unanswered_way_of(op) == UNANSWERED_FORGOTTEN)
		return true;
	return request != NULL && trace_is_whole(t->trace) && !sequel_of(t, request, op->time).is_busy;
}

/* Returns whether each operation of a client has ended without an answer. */
static bool
has_no_answer(const struct history *h)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (op_is_client(op) && op->type != OP_INVOKE && unanswered_way_of(op) == UNANSWERED_NOT)
			return false;
	return true;
}

/* A request explains only what has become of the operations of its kind. */
void
finding_prefer_unanswered(struct finding *finding, const struct evidence *evidence)
{
	const struct op *op = finding->failed != NULL ? blamed_op(finding, evidence) : warned_op(evidence);
	const char *consequence = consequence_of(finding, evidence);
	const bool is_result = op != NULL && (finding->failed == NULL || strcmp(finding->failed->f, op->f) == 0);

	if (op == NULL || unanswered_way_of(op) == UNANSWERED_NOT || finding->message_count + finding->moment_count > 0)
		return;
	op = first_of_series(evidence, op);
	if (op != NULL && evidence->is_slow && unanswered_way_of(op) == UNANSWERED_DEFERRED)
		return;
	if (op == NULL || !is_given_up(finding->transcript, op) || !finding_of_unanswered(finding, op) ||
	    consequence == NULL)
		return;
	if (!is_result && has_no_answer(evidence->history))
		consequence = SENTENCE("none-answered", "no request was answered");
	finding->unanswered.consequence = consequence;
	finding_printf(
	    finding, seen, "%s\n%s, %s.", finding->seen, is_result ? "As a result" : "In this run", consequence);
}
