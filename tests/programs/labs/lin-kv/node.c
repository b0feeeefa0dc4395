/*
 * The reference of the lab lin-kv: Raft as in Figure 2 of its paper, with snapshots. An entry is [term, request]. The
 * store of keys is its own snapshot, so the whole state is small, and is written anew with each change.
 */
#include "../planted.h"

#define MISTAKE "" /* the name of one to plant, besides that of --bug */

#define BEAT_MS     100
#define ELECTION_MS 400 /* to twice as much */
#define KEPT        8   /* applied entries that stay in the log */
#define PENDING_MAX 24  /* entries that a leader has not applied */

enum { BUG_VOTES_TWICE = 1, BUG_ANY_LOG = 2, BUG_NO_DISK = 3, BUG_LONG_LOG = 4, BUG_READS_ALONE = 5 };

struct server {
	int64_t bug;

	/* Durable. */
	json_int_t term, base, applied;
	int vote;     /* -1: none */
	json_t *log;  /* from the index `base` on; of that entry only the term counts */
	json_t *keys; /* after the entry `applied` */

	int leader; /* -1: unknown */
	int votes;  /* 0: it is no candidate */
	uint64_t timer;
	json_int_t next[PEERS_MAX], match[PEERS_MAX];
	struct request *waiting[PENDING_MAX]; /* by index */
};

static bool
mistake(const char *name)
{
	return strcmp(MISTAKE, name) == 0;
}

/* ---- the log ------------------------------------------------------------------- */

static json_int_t
last(const struct server *s)
{
	return s->base + (json_int_t)json_array_size(s->log) - 1;
}

static json_t *
entry_at(const struct server *s, json_int_t index)
{
	return json_array_get(s->log, (size_t)(index - s->base));
}

static json_int_t
term_at(const struct server *s, json_int_t index)
{
	return item(entry_at(s, index), 0);
}

static void
save(struct node *n, struct server *s)
{
	if (!bug(n, BUG_NO_DISK))
		node_rewrite(n, json_pack("[[I, I, I, i, O, O]]", mistake("term-not-stored") ? 0 : s->term, s->base,
				    s->applied, mistake("vote-not-stored") ? -1 : s->vote, s->log, s->keys));
}

static json_t *
execute(struct server *s, const json_t *request)
{
	json_t *value = json_object_get(s->keys, key_of(request).text), *reply = kv_apply(request, &value);

	if (value != NULL)
		json_object_set(s->keys, key_of(request).text, value);
	return reply;
}

/* Steals the reply. */
static void
answer(struct request **waiting, json_t *reply)
{
	if (*waiting != NULL)
		request_reply(*waiting, reply);
	else
		json_decref(reply);
	*waiting = NULL;
}

static void
commit(struct node *n, struct server *s, json_int_t index)
{
	while (s->applied < index) {
		json_t *request = json_array_get(entry_at(s, ++s->applied), 1);

		if (request != NULL)
			answer(&s->waiting[s->applied % PENDING_MAX], execute(s, request));
	}
	for (; s->applied - s->base > (bug(n, BUG_LONG_LOG) ? 10 * KEPT : KEPT); s->base++)
		json_array_remove(s->log, 0);
}

/* ---- the leader ---------------------------------------------------------------- */

static void
commit_by_majority(struct node *n, struct server *s)
{
	for (json_int_t index = last(s); index > s->applied && term_at(s, index) == s->term; index--) {
		int copies = 0;

		for (int i = 0; i < node_count(n); i++)
			copies += i == node_index(n) || s->match[i] >= index;
		if (copies > node_count(n) / 2)
			commit(n, s, index);
	}
}

/* A follower that needs entries which are gone gets the snapshot with them. */
static void
replicate(struct node *n, void *arg)
{
	struct server *s = arg;

	for (int i = 0; s->leader == node_index(n) && i < node_count(n); i++) {
		bool behind = s->next[i] <= s->base;
		json_int_t previous = behind ? s->applied : s->next[i] - 1;
		json_t *entries;

		if (i == node_index(n))
			continue;
		entries = json_array();
		for (json_int_t index = previous + 1; index <= last(s); index++)
			json_array_append(entries, entry_at(s, index));
		node_send(n, node_peer(n, i),
		    json_pack("{s:s, s:I, s:[I, I], s:o, s:I, s:O*}", "type", "append", "term", s->term, "previous",
			previous, term_at(s, previous), "entries", entries, "commit", s->applied, "snapshot",
			behind ? s->keys : NULL));
	}
}

static void
propose(struct node *n, struct server *s, json_t *request)
{
	json_array_append_new(s->log, json_pack("[I, O*]", s->term, request));
	save(n, s);
	replicate(n, s);
	commit_by_majority(n, s);
}

/* ---- elections ----------------------------------------------------------------- */

static timer_fn campaign;

static void
wait_for_leader(struct node *n, struct server *s)
{
	node_cancel(n, s->timer);
	s->timer = node_after(n, ELECTION_MS + (int64_t)node_random(n, ELECTION_MS), campaign, s, NULL);
}

static void
begin_term(struct node *n, struct server *s, json_int_t term, int vote)
{
	s->term = term;
	s->vote = vote;
	s->leader = -1;
	s->votes = 0;
	save(n, s);
	for (int i = 0; i < PENDING_MAX; i++)
		answer(&s->waiting[i],
		    error_body(mistake("deposed-says-no") ? ERROR_TEMPORARILY_UNAVAILABLE : ERROR_CRASH));
}

/* Takes up a later term. Returns whether the message is of the current one. */
static bool
is_current(struct node *n, struct server *s, const struct message *m)
{
	if (member(m->body, "term") > s->term)
		begin_term(n, s, member(m->body, "term"), -1);
	return member(m->body, "term") == s->term;
}

static void
count_vote(struct node *n, struct server *s)
{
	if (++s->votes != node_count(n) / 2 + 1)
		return;
	s->leader = node_index(n);
	for (int i = 0; i < node_count(n); i++) {
		s->next[i] = last(s) + 1;
		if (!mistake("keeps-match-index"))
			s->match[i] = 0;
	}
	propose(n, s, NULL);
}

static void
voted(struct node *n, const struct message *reply, void *arg)
{
	if (reply != NULL && is_current(n, arg, reply) && member(reply->body, "granted"))
		count_vote(n, arg);
}

static void
campaign(struct node *n, void *arg)
{
	struct server *s = arg;

	wait_for_leader(n, s);
	if (s->leader == node_index(n))
		return;
	begin_term(n, s, s->term + 1, node_index(n));
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_rpc(n, node_peer(n, i),
			    json_pack("{s:s, s:I, s:[I, I]}", "type", "vote", "term", s->term, "last", last(s),
				term_at(s, last(s))),
			    ELECTION_MS, voted, s, NULL);
	count_vote(n, s);
}

static void
handle_vote(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	json_t *theirs = json_object_get(m->body, "last");
	json_int_t newer = mistake("longer-log-wins") ? 0 : item(theirs, 1) - term_at(s, last(s));
	bool complete = newer > 0 || (newer == 0 && item(theirs, 0) >= last(s)) || bug(n, BUG_ANY_LOG);
	bool granted = is_current(n, s, m) && complete && (s->vote == -1 || bug(n, BUG_VOTES_TWICE));

	if (granted) {
		s->vote = node_find(n, m->src);
		save(n, s);
		wait_for_leader(n, s);
	}
	node_reply(n, m, json_pack("{s:s, s:I, s:i}", "type", "vote_ok", "term", s->term, "granted", granted));
}

/* ---- replication --------------------------------------------------------------- */

/* Returns an index up to which this log is the leader's. What is applied always is. */
static json_int_t
take_entries(struct node *n, struct server *s, const json_t *body)
{
	json_t *previous = json_object_get(body, "previous"), *entries = json_object_get(body, "entries"), *entry;
	json_int_t index = item(previous, 0);
	bool changed = index > s->applied && term_at(s, index) != item(previous, 1);
	size_t i;

	if (changed && json_object_get(body, "snapshot") == NULL)
		return s->applied;
	if (changed) {
		json_object_update(s->keys, json_object_get(body, "snapshot"));
		json_array_clear(s->log);
		json_array_append_new(s->log, json_pack("[I]", item(previous, 1)));
		s->base = s->applied = index;
	}
	json_array_foreach (entries, i, entry) {
		if (++index <= s->applied || term_at(s, index) == item(entry, 0))
			continue;
		while (last(s) >= index)
			json_array_remove(s->log, json_array_size(s->log) - 1);
		json_array_append(s->log, entry);
		changed = true;
	}
	commit(n, s, MIN(index, member(body, "commit")));
	if (changed && !mistake("follower-stores-nothing"))
		save(n, s);
	return index;
}

static void
handle_append(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	json_int_t match = 0;

	if (is_current(n, s, m) || mistake("follows-old-leader")) {
		s->leader = node_find(n, m->src);
		wait_for_leader(n, s);
		match = take_entries(n, s, m->body);
	}
	node_send(n, m->src, json_pack("{s:s, s:I, s:I}", "type", "appended", "term", s->term, "match", match));
}

static void
handle_appended(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	int peer = node_find(n, m->src);

	if (!is_current(n, s, m) || s->leader != node_index(n))
		return;
	s->match[peer] = mistake("match-from-own-log") ? last(s) : MAX(s->match[peer], member(m->body, "match"));
	s->next[peer] = MIN(s->match[peer], last(s)) + 1;
	commit_by_majority(n, s);
}

/* ---- clients ------------------------------------------------------------------- */

static void
handle_leader(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);

	node_reply(n, m,
	    s->leader == -1
		? error_body(ERROR_TEMPORARILY_UNAVAILABLE)
		: json_pack("{s:s, s:s, s:I}", "type", "leader_ok", "node", node_peer(n, s->leader), "term", s->term));
}

static void
handle_request(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	bool leads = s->leader == node_index(n);

	if (leads && bug(n, BUG_READS_ALONE) && strcmp(m->type, "read") == 0) {
		node_reply(n, m, execute(s, m->body));
	} else if (leads && last(s) - s->applied < PENDING_MAX) {
		s->waiting[(last(s) + 1) % PENDING_MAX] = node_defer(n, m);
		propose(n, s, m->body);
	} else if (!leads && s->leader != -1 && is_client(m->src)) {
		pass_on(n, m, s->leader);
	} else {
		node_reply(n, m, error_body(ERROR_TEMPORARILY_UNAVAILABLE));
	}
}

static void
start(struct node *n)
{
	struct server *s = node_state(n);

	s->leader = s->vote = -1;
	if (json_unpack(node_next_record(n), "[I, I, I, i, O, O]", &s->term, &s->base, &s->applied, &s->vote, &s->log,
		&s->keys) == -1) {
		s->log = json_pack("[[i]]", 0);
		s->keys = json_object();
	}
	wait_for_leader(n, s);
	node_every(n, BEAT_MS, replicate, s, NULL);
}

static void
stop(struct node *n)
{
	struct server *s = node_state(n);

	json_decref(s->log);
	json_decref(s->keys);
}

static const struct route routes[] = {{"leader", handle_leader}, {"read", handle_request}, {"write", handle_request},
    {"cas", handle_request}, {"vote", handle_vote}, {"append", handle_append}, {"appended", handle_appended},
    {NULL, NULL}};

const struct program node_program = {REFERENCE(struct server), .start = start, .stop = stop};
