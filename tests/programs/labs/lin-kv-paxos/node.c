/*
 * The reference of the lab lin-kv-paxos: both phases of Paxos for each operation, as in CASPaxos. An acceptor has
 * [promised ballot, accepted ballot, value], and answers each question with that.
 */
#include "../majority.h"

#define MISTAKE "" /* the name of one to plant, besides that of --bug */

#define ATTEMPTS   3
#define BACKOFF_MS 50

enum { BUG_BREAKS_PROMISES = 2, BUG_STUBBORN = 3, BUG_NO_DISK = 4, BUG_OWN_VALUE = 5, BUG_HOARDS = 6 };
enum { PROMISED, ACCEPTED, VALUE };

static bool
mistake(const char *name)
{
	return strcmp(MISTAKE, name) == 0;
}

static json_t *
serve(struct node *n, json_t *question)
{
	json_t *state = replica_get(n, question);
	json_int_t ballot = member(question, "ballot");
	bool accept = strcmp(json_string_value(json_object_get(question, "type")), "accept") == 0;

	if (accept && (ballot >= item(state, PROMISED) || bug(n, BUG_BREAKS_PROMISES)))
		replica_set(n, question, json_pack("[I, I, O*]", ballot, ballot, json_object_get(question, "value")));
	else if (ballot > item(state, PROMISED))
		replica_set(
		    n, question, json_pack("[I, I, O*]", ballot, item(state, ACCEPTED), json_array_get(state, VALUE)));
	return json_pack("{s:s, s:O}", "type", "vote", "state", replica_get(n, question));
}

/* Returns the state with the latest accepted ballot in a majority, or NULL. It raises *ballot to any that it meets. */
static json_t *
phase(struct node *n, const char *type, const json_t *request, json_int_t *ballot, json_t *value)
{
	json_int_t ours = *ballot;
	json_auto_t *votes = majority_ask(n, json_pack("{s:s, s:I, s:I, s:O*}", "type", type, "key",
						 member(request, "key"), "ballot", ours, "value", value));
	json_t *latest = NULL, *vote;
	size_t i;

	json_array_foreach (votes, i, vote) {
		json_t *state = json_object_get(vote, "state");
		bool keep_own = bug(n, BUG_OWN_VALUE) && json_array_get(latest, VALUE) != NULL;

		*ballot = MAX(*ballot, item(state, PROMISED));
		if (latest == NULL || (item(state, ACCEPTED) > item(latest, ACCEPTED) && !keep_own))
			latest = state;
	}
	return *ballot == ours ? json_incref(latest) : NULL;
}

/* A node's own acceptor stores each of its ballots before any other sees it, so none is used twice. */
static json_t *
perform(struct node *n, json_t *request)
{
	json_auto_t *found = NULL, *accepted = NULL, *reply = NULL;
	json_int_t ballot = 0;
	json_t *value;

	for (int i = 0; found == NULL; i++) {
		if (i == ATTEMPTS || (i > 0 && task_sleep(n, (int64_t)node_random(n, BACKOFF_MS)) != TASK_OK))
			return error_body(ERROR_TEMPORARILY_UNAVAILABLE);
		ballot = (MAX(ballot, item(replica_get(n, request), PROMISED)) / node_count(n) + 1) * node_count(n) +
			 node_index(n);
		found = phase(n, "prepare", request, &ballot, NULL);
	}
	value = json_array_get(found, VALUE);
	reply = kv_apply(request, &value);
	if (mistake("unchanged-in-one-phase") && value == json_array_get(found, VALUE))
		return json_incref(reply);
	accepted = phase(n, "accept", request, &ballot, value);
	return accepted != NULL
		   ? json_incref(reply)
		   : error_body(value == json_array_get(found, VALUE) || mistake("says-no-too-late") ? ERROR_ABORT
												     : ERROR_CRASH);
}

static void
start(struct node *n)
{
	struct replica *r = node_state(n);
	const char *key;
	json_t *state;

	r->hoards = bug(n, BUG_HOARDS);
	r->diskless = bug(n, BUG_NO_DISK);
	r->stubborn = bug(n, BUG_STUBBORN);
	replica_start(n);
	if (mistake("promise-not-stored"))
		json_object_foreach (r->keys, key, state)
			json_array_set(state, PROMISED, json_array_get(state, ACCEPTED));
}

static const struct route routes[] = {{"read", handle_in_task}, {"write", handle_in_task}, {"cas", handle_in_task},
    {"prepare", replica_handle}, {"accept", replica_handle}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct replica), .start = start, .stop = replica_stop};
