/* The reference of the lab register: ABD. A replica has [time, value]. Reads write back only if the replicas differ. */
#include "../majority.h"

enum { BUG_NO_WRITE_BACK = 2, BUG_STUBBORN = 3, BUG_NO_DISK = 4, BUG_HALF = 6, BUG_ALWAYS_WRITES_BACK = 7 };

static json_t *
serve(struct node *n, json_t *question)
{
	json_t *version = json_object_get(question, "version");

	if (item(version, 0) > item(replica_get(n, question), 0))
		replica_set(n, question, json_incref(version));
	return json_pack("{s:s, s:O*}", "type", "sync_ok", "version", replica_get(n, question));
}

/* Gives a version (may be NULL) to a majority, and returns theirs. */
static json_t *
exchange(struct node *n, json_t *request, json_t *version)
{
	return majority_ask(
	    n, json_pack("{s:s, s:I, s:O*}", "type", "sync", "key", member(request, "key"), "version", version));
}

static json_t *
perform(struct node *n, json_t *request)
{
	json_auto_t *answers = exchange(n, request, NULL), *newest = NULL, *stored = NULL;
	json_t *value = json_object_get(request, "value"), *answer;
	json_int_t oldest = INT64_MAX;
	size_t i;

	if (answers == NULL)
		return error_body(ERROR_TEMPORARILY_UNAVAILABLE);
	json_array_foreach (answers, i, answer) {
		json_t *version = json_object_get(answer, "version");

		oldest = MIN(oldest, item(version, 0));
		if (item(version, 0) > item(newest, 0)) {
			json_decref(newest);
			newest = json_incref(version);
		}
	}
	if (value != NULL) { /* another write of this node may have taken a time meanwhile */
		json_int_t round = MAX(item(newest, 0), item(replica_get(n, request), 0)) / node_count(n) + 1;
		json_auto_t *version = json_pack("[I, O]", round * node_count(n) + node_index(n), value);

		stored = exchange(n, request, version);
		return stored != NULL ? json_pack("{s:s}", "type", "write_ok") : error_body(ERROR_CRASH);
	}
	if ((oldest < item(newest, 0) && !bug(n, BUG_NO_WRITE_BACK)) || bug(n, BUG_ALWAYS_WRITES_BACK)) {
		stored = exchange(n, request, newest);
		if (stored == NULL)
			return error_body(ERROR_TEMPORARILY_UNAVAILABLE);
	}
	return json_pack("{s:s, s:O?}", "type", "read_ok", "value", json_array_get(newest, 1));
}

static void
start(struct node *n)
{
	struct replica *r = node_state(n);

	replica_start(n);
	r->stubborn = bug(n, BUG_STUBBORN);
	r->diskless = bug(n, BUG_NO_DISK);
	if (bug(n, BUG_HALF))
		r->quorum = (node_count(n) + 1) / 2;
}

static const struct route routes[] = {
    {"read", handle_in_task}, {"write", handle_in_task}, {"sync", replica_handle}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct replica), .start = start, .stop = replica_stop};
