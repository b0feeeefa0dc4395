/*
 * A node that starts with an empty log cannot tell whether the cluster is new, or whether it has lost its memory. A
 * node that has cut off the end of its file cannot be sure that this write was unfinished. Its peers can tell. So
 * before it first acts on its state it asks them all, and waits for them for REPLICATION_INQUIRY_MS.
 *
 * Most programs then go on in any case. Their questions begin only when somebody needs the answer, and by then the
 * links have often brought it anyway.
 *
 * A program that fences (`retires`) goes on only with enough answers: see answers_needed(). A new cluster must get them
 * before a partition begins, so its nodes ask before they answer init. They store {"standing": NAME}, so that no
 * restart skips the wait or repeats it, and {"retired": true}.
 */
#include <stdlib.h>
#include <string.h>

#include "common/runtime/init.h"
#include "common/runtime/startup_queue.h"
#include "memory.h"
#include "replication_internal.h"

constexpr int QUESTIONS = 5;
constexpr int QUESTION_MS = REPLICATION_INQUIRY_MS / QUESTIONS;

/* A client's request that waits for the peers' answers. */
struct held_request {
	STAILQ_ENTRY(held_request) entry;
	struct request *request;
	replication_answer_fn *answer;
	json_t *argument;
};

/* ---- the standing ------------------------------------------------------------------- */

static const char *const standing_names[] = {
    [REPLICATION_UNINFORMED] = "uninformed", [REPLICATION_CUT] = "cut", [REPLICATION_INFORMED] = "informed"};

static void
set_standing(struct node *n, enum replication_standing standing)
{
	struct replication *r = replication_of(n);

	r->standing = standing;
	if (standing == REPLICATION_RETIRED)
		replication_store(n, json_pack("{s:b}", "retired", true));
	else if (r->program->retires)
		replication_store(n, json_pack("{s:s}", "standing", standing_names[standing]));
}

bool
empty_start_load(struct node *n, const json_t *record)
{
	struct replication *r = replication_of(n);
	const char *name = json_string_value(json_object_get(record, "standing"));

	if (json_is_true(json_object_get(record, "retired"))) {
		r->standing = REPLICATION_RETIRED;
		return r->is_standing_stored = true;
	}
	for (int standing = 0; standing < REPLICATION_RETIRED && name != NULL; standing++)
		if (strcmp(name, standing_names[standing]) == 0) {
			r->standing = standing;
			return r->is_standing_stored = true;
		}
	return false;
}

static bool
is_in_doubt(const struct replication *r)
{
	return r->standing == REPLICATION_UNINFORMED || r->standing == REPLICATION_CUT;
}

bool
empty_start_forbids_appends(struct node *n)
{
	const struct replication *r = replication_of(n);

	return r->standing == REPLICATION_UNINFORMED && r->program->retires;
}

bool
replication_is_retired(struct node *n)
{
	return replication_of(n)->standing == REPLICATION_RETIRED;
}

const char *
replication_refusal(struct node *n)
{
	const struct replication *r = replication_of(n);

	if (replication_is_retired(n))
		return REPLICATION_RETIRED_TEXT;
	return is_in_doubt(r) && r->has_waited ? REPLICATION_UNINFORMED_TEXT : NULL;
}

/* ---- requests that wait ------------------------------------------------------------- */

static void
free_first(struct replication *r)
{
	struct held_request *first = STAILQ_FIRST(&r->held);

	STAILQ_REMOVE_HEAD(&r->held, entry);
	json_decref(first->argument);
	free(first);
}

void
empty_start_free(struct node *n)
{
	while (!STAILQ_EMPTY(&replication_of(n)->held))
		free_first(replication_of(n));
}

static json_t *
reply_of(struct node *n, replication_answer_fn *answer, json_t *argument)
{
	const char *refusal = replication_refusal(n);

	return refusal != NULL ? node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "%s", refusal) : answer(n, argument);
}

/* Answers all that has waited. A request that has met its deadline is not performed. */
static void
end_wait(struct node *n)
{
	struct replication *r = replication_of(n);
	struct held_request *held;

	node_cancel(n, r->inquiry);
	init_release_answer(n);
	while ((held = STAILQ_FIRST(&r->held)) != NULL) {
		if (request_closed(held->request))
			request_error(held->request, ERROR_TIMEOUT, "the request has timed out");
		else
			request_reply(held->request, reply_of(n, held->answer, held->argument));
		free_first(r);
	}
	replication_progress(n);
}

void
replication_answer(struct node *n, const struct message *m, replication_answer_fn *answer, json_t *argument)
{
	struct held_request *held;
	struct request *request;

	if (replication_is_informed(n) || replication_refusal(n) != NULL) {
		node_reply(n, m, reply_of(n, answer, argument));
		return;
	}
	request = node_defer(n, m);
	if (request_closed(request)) { /* the runtime has refused it, so its limit on requests also bounds this queue */
		request_error(request, ERROR_TIMEOUT, "the request cannot wait");
		return;
	}
	held = memory_alloc(sizeof(*held));
	*held = (struct held_request){.request = request, .answer = answer, .argument = json_incref(argument)};
	STAILQ_INSERT_TAIL(&replication_of(n)->held, held, entry);
}

void
replication_answer_read(struct node *n, const struct message *m, replication_answer_fn *answer, json_t *argument)
{
	if (replication_of(n)->standing == REPLICATION_CUT)
		node_reply(n, m, answer(n, argument));
	else
		replication_answer(n, m, answer, argument);
}

/* ---- asking ------------------------------------------------------------------------- */

static bool
is_awaited(const struct replication_link *link)
{
	return link != NULL && link->linked && !link->has_answered;
}

static int
count_awaited(struct node *n)
{
	int count = 0;

	for (int i = 0; i < node_count(n); i++)
		count += is_awaited(replication_of(n)->links[i]);
	return count;
}

/*
 * Returns how many peers must have answered, however long that takes.
 *
 * After an empty start, more than half of the peers must. An earlier incarnation needed as many before it acted, so one
 * of them has met both. After a cut, a majority of all nodes must do, this one included. Otherwise a power failure
 * would not heal while a minority is dead.
 */
static int
answers_needed(struct node *n)
{
	const struct replication *r = replication_of(n);
	const int peers = node_count(n) - 1;

	if (!r->program->retires)
		return 0;
	return r->standing == REPLICATION_UNINFORMED ? peers / 2 + 1 : node_count(n) / 2;
}

static bool
has_enough_answers(struct node *n)
{
	const int awaited = count_awaited(n), answered = node_count(n) - 1 - awaited;

	return awaited == 0 || (replication_of(n)->has_waited && answered >= answers_needed(n));
}

/* It counts questions and not time, so a pause of this node does not use up the wait. The links go on asking. */
static void
inquire(struct node *n, void *)
{
	struct replication *r = replication_of(n);

	if (r->questions++ == QUESTIONS) {
		r->has_waited = true;
		if (has_enough_answers(n))
			set_standing(n, REPLICATION_INFORMED);
		end_wait(n);
		return;
	}
	startup_queue_end(n); /* the request may have come through a peer */
	for (int i = 0; i < node_count(n); i++)
		if (is_awaited(r->links[i]))
			tell_inquiry(n, i);
	r->inquiry = node_after(n, QUESTION_MS, inquire, NULL, NULL);
	schedule_all(n);
}

/* The first question waits for a timer, since a program may call this from apply(), in the middle of a message. */
bool
replication_is_informed(struct node *n)
{
	struct replication *r = replication_of(n);

	if (is_in_doubt(r) && r->questions == 0) {
		node_cancel(n, r->inquiry);
		if (has_enough_answers(n))
			set_standing(n, REPLICATION_INFORMED);
		else
			r->inquiry = node_after(n, 0, inquire, NULL, NULL);
	}
	return r->standing == REPLICATION_INFORMED;
}

/* A program that fences only needs to know that the peer does not object. Any other one needs the peer's log. */
void
empty_start_note(struct node *n, int peer, const struct log_message *m)
{
	const struct replication *r = replication_of(n);
	struct replication_link *link = link_of(n, peer);

	if (!is_in_doubt(r) || (link->received < m->end && !r->program->retires))
		return;
	link->has_answered = true;
	if (has_enough_answers(n)) {
		set_standing(n, REPLICATION_INFORMED);
		end_wait(n);
	}
}

/* ---- beginning and retiring --------------------------------------------------------- */

/* Returns whether the disk had no entry, neither of our own log nor of a copy. */
static bool
is_empty(struct node *n)
{
	const struct replication *r = replication_of(n);

	for (int i = 0; i < node_count(n); i++)
		if (r->links[i] != NULL && r->links[i]->received > 0)
			return false;
	return r->log->end == 0;
}

/* Returns the standing that the disk shows. */
static enum replication_standing
standing_at_start(struct node *n)
{
	const struct replication *r = replication_of(n);
	enum replication_standing standing = r->standing;

	if (!r->is_standing_stored)
		standing = is_empty(n) ? REPLICATION_UNINFORMED : REPLICATION_INFORMED;
	if (standing == REPLICATION_RETIRED)
		return standing;
	if (node_count(n) == 1)
		return REPLICATION_INFORMED;
	if (node_file_end(n) == NODE_FILE_SHORTENED && r->program->retires) {
		node_log(
		    n, LOG_LEVEL_ERROR, "this node may have promised what it has lost, so it refuses all requests");
		return REPLICATION_RETIRED;
	}
	return standing == REPLICATION_INFORMED && node_file_end(n) != NODE_FILE_WHOLE ? REPLICATION_CUT : standing;
}

void
empty_start_begin(struct node *n)
{
	struct replication *r = replication_of(n);
	const enum replication_standing standing = standing_at_start(n);

	if (!r->is_standing_stored || standing != r->standing)
		set_standing(n, standing);
	if (empty_start_forbids_appends(n)) {
		init_hold_answer(n);
		r->inquiry = node_after(n, NODE_STARTUP_MS, inquire, NULL, NULL); /* all nodes exist by then */
	}
}

void
empty_start_fence(struct node *n, int peer)
{
	if (replication_is_retired(n))
		return;
	node_log(n, LOG_LEVEL_ERROR,
	    "%s remembers what this node has forgotten, so this node refuses all requests. To survive a kill it needs "
	    "the same --data-dir at each start",
	    node_peer(n, peer));
	set_standing(n, REPLICATION_RETIRED);
	end_wait(n);
}
