/*
 * The reference of the lab lock. The first node keeps the lock. A request goes once round the ring of nodes, in a
 * letter, and the first node puts the reply into it on the way.
 */
#include "../planted.h"

#define LETTERS 256 /* that may be under way from one node */

enum { BUG_UNFENCED = 1, BUG_ISLANDS = 2, BUG_FREE_AFTER_KILL = 3, BUG_ANY_RELEASE = 4, BUG_SHORTCUT = 6 };

struct keeper {
	int64_t bug;
	json_int_t token, ttl, written; /* durable */
	int64_t free_at;
	json_int_t next; /* the number of the next letter */
	struct request *requests[LETTERS];
};

static void
hold(struct node *n, struct keeper *k)
{
	k->free_at = node_now_ms(n) + k->ttl + k->ttl / 16 + 1; /* the clock may be fast */
}

static json_t *
decide(struct node *n, struct keeper *k, json_t *request)
{
	const char *type = json_string_value(json_object_get(request, "type"));
	json_int_t token = member(request, "token");

	if (strcmp(type, "acquire") == 0) {
		if (node_now_ms(n) < k->free_at)
			return error_body(ERROR_TEMPORARILY_UNAVAILABLE);
		k->ttl = member(request, "ttl");
		hold(n, k);
		return json_pack("{s:s, s:I}", "type", "acquire_ok", "token", ++k->token);
	}
	if (strcmp(type, "write") == 0) {
		if (token < k->written && !bug(n, BUG_UNFENCED))
			return error_body(ERROR_PRECONDITION_FAILED);
		k->written = token;
	} else if (token == k->token || bug(n, BUG_ANY_RELEASE)) {
		k->free_at = k->ttl = 0;
	}
	return json_pack("{s:s+}", "type", type, "_ok");
}

/* Steals the letter. */
static void
carry(struct node *n, json_t *letter)
{
	struct keeper *k = node_state(n);
	json_int_t number = member(letter, "number");
	int from = (int)member(letter, "from"), next = (node_index(n) + 1) % node_count(n);
	json_t *reply = json_object_get(letter, "reply");

	if (reply == NULL && (node_index(n) == 0 || bug(n, BUG_ISLANDS))) {
		json_object_set_new(letter, "reply", reply = decide(n, k, json_object_get(letter, "request")));
		node_rewrite(n, json_pack("[[I, I, I]]", k->token, k->ttl, k->written));
	}
	if (reply == NULL || from != node_index(n)) {
		node_send(n, node_peer(n, reply != NULL && bug(n, BUG_SHORTCUT) ? from : next), letter);
		return;
	}
	if (number < k->next && number >= k->next - LETTERS && k->requests[number % LETTERS] != NULL) {
		request_reply(k->requests[number % LETTERS], json_incref(reply));
		k->requests[number % LETTERS] = NULL;
	}
	json_decref(letter);
}

static void
handle_request(struct node *n, const struct message *m)
{
	struct keeper *k = node_state(n);
	struct request **place = &k->requests[k->next % LETTERS];

	if (*place != NULL)
		request_reply(*place, error_body(ERROR_CRASH));
	*place = node_defer(n, m);
	request_deadline(*place, 1000, ERROR_CRASH);
	carry(n, json_pack("{s:s, s:i, s:I, s:O}", "type", "letter", "from", node_index(n), "number", k->next++,
		     "request", m->body));
}

static void
handle_letter(struct node *n, const struct message *m)
{
	carry(n, json_copy(m->body));
}

static void
start(struct node *n)
{
	struct keeper *k = node_state(n);

	k->next = (json_int_t)node_random(n, UINT64_C(1) << 40); /* letters from before a kill may be under way */
	if (json_unpack(node_next_record(n), "[I, I, I]", &k->token, &k->ttl, &k->written) == 0 &&
	    !bug(n, BUG_FREE_AFTER_KILL))
		hold(n, k);
}

static const struct route routes[] = {{"acquire", handle_request}, {"write", handle_request},
    {"release", handle_request}, {"letter", handle_letter}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct keeper), .start = start};
