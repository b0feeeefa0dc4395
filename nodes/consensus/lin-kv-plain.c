/*
 * A linearizable key-value store on Raft: Figure 2 of the paper, and nothing else.
 *
 * All servers keep a log of the clients' commands. Each applies the commands to
 * its own copy of the store, in the order of the log. If the logs agree, so do
 * the copies. One server, the leader, decides the order and copies its log to the
 * others. An entry is committed when it can never be lost; only then is it
 * applied and its client answered. Reads go through the log, too, because a
 * leader may have been replaced without knowing it.
 *
 * Why it works (Figure 3 of the paper):
 * - Election Safety. Time is divided into terms. A server votes once in a term,
 *   and a leader needs the votes of a majority. Two majorities share a server,
 *   so a term has at most one leader.
 * - Log Matching. A leader only appends to its log. A follower takes entries only
 *   if it has the entry before them, with the same term. So if two logs have the
 *   same term at some index, they are equal up to there.
 * - Leader Completeness. A leader commits an entry of its term when a majority
 *   has it. Every later leader needs a vote from that majority, and a server votes
 *   only for a log that is at least as up to date as its own. So every later
 *   leader has the entry.
 * - State Machine Safety follows: no two servers apply different commands at the
 *   same index.
 *
 * Messages:
 *	read {key}, write {key, value}, cas {key, from, to}
 *		from a client to any server, which forwards them to the leader
 *	request_vote {term, last_log_index, last_log_term}
 *	request_vote_result {term, vote_granted}
 *	append_entries {term, prev_log_index, prev_log_term, entries, leader_commit}
 *	append_entries_result {term, success, match_index}
 *
 * The names are the paper's; its candidateId and leaderId are a message's sender.
 * Each RPC is two one-way messages here. A result does not say which request it
 * answers, so match_index says how far that request reached.
 *
 * Promises: linearizability, whatever is lost or late. The store works where a
 * majority can talk and the other servers are down or cut off completely, if a round
 * trip takes less than half of ANSWER_TIMEOUT_MS. A server that is cut off only in
 * part can stop the store: raft/README.md shows how, under "When a link fails".
 *
 * Assumes:
 * - A server that is killed and restarted has a --data-dir.
 * - The network does not duplicate a forwarded command: it would be applied
 *   twice. Section 8 of the paper has the cure, a serial number for each command.
 * - The log fits into memory, because it is never compacted (section 7), and
 *   ENTRIES_MAX commands fit into a message.
 * lin-kv.c adds these parts, faster reads, and quicker, less disruptive elections.
 *
 * Source: Ongaro and Ousterhout, In Search of an Understandable Consensus
 * Algorithm (extended version, 2014). Section numbers below are from there.
 */
#include <assert.h>
#include <err.h>
#include <stdlib.h>
#include <string.h>

#include "node.h"

constexpr int HEARTBEAT_MS = 200;
constexpr int ELECTION_TIMEOUT_MS = 1000; /* each time-out is drawn from this to twice as much */
constexpr int ANSWER_TIMEOUT_MS = 900;    /* a client gives up after a second */
constexpr int ENTRIES_MAX = 32;           /* in one append_entries */

constexpr int NOBODY = -1; /* in place of a server's index */

/* ---- State ------------------------------------------------------------------ */

enum operation { READ, WRITE, CAS };

/* What a client asks the store to do. Keys and values are any JSON. */
struct command {
	enum operation operation;
	json_t *key;
	json_t *from;  /* CAS: the value that the key must have */
	json_t *value; /* WRITE and CAS: the new value */
	json_t *body;  /* the client's request, which owns the values above */
};

struct entry {
	json_int_t term; /* in which a leader received the command */
	struct command command;
	struct request *waiting; /* only on that leader: who waits for the result; else NULL */
};

enum role { FOLLOWER, CANDIDATE, LEADER };

/* What a candidate or leader knows of a server. */
struct peer {
	bool vote_granted;      /* in the current election */
	json_int_t next_index;  /* the next entry to send to it */
	json_int_t match_index; /* the highest entry that it is known to have */
};

struct server {
	/* Persistent state: on the disk before any message that depends on it is sent. */
	json_int_t current_term;
	int voted_for;     /* in current_term, or NOBODY */
	struct entry *log; /* the first entry is log[1]; log[0] has term 0 and no command */
	json_int_t last_log_index;

	/* Volatile state. */
	json_int_t commit_index; /* the highest entry that is known to be committed */
	json_int_t last_applied; /* the highest entry that was applied to the store */
	enum role role;
	int leader_id;      /* in current_term, or NOBODY */
	struct peer *peers; /* by the index of the node, this one included */
	uint64_t election_timer;
	int64_t election_due_ms; /* only for describe_timer() */
	size_t log_capacity;

	/* The state machine: a hash table from the JSON text of each key to its value. */
	json_t *store;
};

static json_int_t
minimum(json_int_t a, json_int_t b)
{
	return a < b ? a : b;
}

static json_int_t
maximum(json_int_t a, json_int_t b)
{
	return a > b ? a : b;
}

static bool
is_majority(const struct node *n, int servers)
{
	return servers > node_count(n) / 2;
}

/* ---- Commands and entries as JSON ------------------------------------------- */

/* Returns false if `body` is no command. The command borrows it. */
static bool
decode_command(json_t *body, struct command *c)
{
	const char *type;

	*c = (struct command){.body = body};
	if (json_unpack(body, "{s:s, s:o}", "type", &type, "key", &c->key) != 0)
		return false;
	if (strcmp(type, "read") == 0) {
		c->operation = READ;
		return true;
	}
	if (strcmp(type, "write") == 0) {
		c->operation = WRITE;
		return json_unpack(body, "{s:o}", "value", &c->value) == 0;
	}
	if (strcmp(type, "cas") == 0) {
		c->operation = CAS;
		return json_unpack(body, "{s:o, s:o}", "from", &c->from, "to", &c->value) == 0;
	}
	return false;
}

/* Returns false if `json` is no entry. The entry borrows it. */
static bool
decode_entry(json_t *json, struct entry *entry)
{
	json_t *command;

	entry->waiting = NULL;
	if (json_unpack(json, "{s:I, s:o}", "term", &entry->term, "command", &command) != 0)
		return false;
	return decode_command(command, &entry->command);
}

static json_t *
encode_entry(const struct entry *entry)
{
	return json_pack("{s:I, s:O}", "term", entry->term, "command", entry->command.body);
}

/* ---- The log ---------------------------------------------------------------- */

static json_int_t
term_at(const struct server *s, json_int_t index)
{
	assert(index >= 0 && index <= s->last_log_index);
	return s->log[index].term;
}

/* Deletes the entry at `index`, if there is one, and all that follow it. */
static void
log_truncate(struct server *s, json_int_t index)
{
	assert(index > s->commit_index);
	while (s->last_log_index >= index) {
		struct entry *last = &s->log[s->last_log_index];

		/* The error is indefinite: another server may have the entry, become leader, and commit it. */
		if (last->waiting != NULL)
			request_error(last->waiting, ERROR_CRASH, "the leader has changed");
		json_decref(last->command.body);
		s->last_log_index--;
	}
}

static void
log_append(struct server *s, const struct entry *entry)
{
	json_int_t index = s->last_log_index + 1;

	if ((size_t)index == s->log_capacity) {
		s->log_capacity *= 2;
		s->log = realloc(s->log, s->log_capacity * sizeof(*s->log));
		if (s->log == NULL)
			errx(1, "out of memory");
	}
	s->log[index] = *entry;
	json_incref(entry->command.body);
	s->last_log_index = index;
}

/* ---- Stable storage --------------------------------------------------------- */

/*
 * The disk holds a list of records: {current_term, voted_for} and {index, entry}.
 * After node_sync(), nothing that a handler sends leaves the node before its
 * records are on the disk. Without --data-dir nothing is stored.
 */

static void
persist_term_and_vote(struct node *n)
{
	const struct server *s = node_state(n);

	node_append(n, json_pack("{s:I, s:i}", "current_term", s->current_term, "voted_for", s->voted_for));
	node_sync(n);
}

/* The record also says that the log ends here, so deleted entries need no record. */
static void
persist_last_entry(struct node *n)
{
	const struct server *s = node_state(n);
	json_t *entry = encode_entry(&s->log[s->last_log_index]);

	node_append(n, json_pack("{s:I, s:o}", "index", s->last_log_index, "entry", entry));
	node_sync(n);
}

/* Repeats the change that a record describes. Returns false if it is not a record of this program. */
static bool
restore(struct server *s, json_t *record)
{
	struct entry entry;
	json_int_t index;
	json_t *json;

	if (json_unpack(record, "{s:I, s:i}", "current_term", &s->current_term, "voted_for", &s->voted_for) == 0)
		return true;
	if (json_unpack(record, "{s:I, s:o}", "index", &index, "entry", &json) != 0)
		return false;
	if (index < 1 || index > s->last_log_index + 1 || !decode_entry(json, &entry))
		return false;
	log_truncate(s, index);
	log_append(s, &entry);
	return true;
}

/* ---- The state machine ------------------------------------------------------ */

/* Performs a command on the store, and returns the reply. `key` is the text of the command's key. */
static json_t *
perform(json_t *store, const char *key, const struct command *c)
{
	json_t *current = json_object_get(store, key);

	if (c->operation == WRITE) {
		json_object_set(store, key, c->value);
		return json_pack("{s:s}", "type", "write_ok");
	}
	if (current == NULL)
		return node_error_body(ERROR_KEY_DOES_NOT_EXIST, "no such key");
	if (c->operation == READ)
		return json_pack("{s:s, s:O}", "type", "read_ok", "value", current);
	if (!json_equal(current, c->from))
		return node_error_body(ERROR_PRECONDITION_FAILED, "the key has another value");
	json_object_set(store, key, c->value);
	return json_pack("{s:s}", "type", "cas_ok");
}

static void
apply(struct server *s, struct entry *entry)
{
	char *key = json_dumps(entry->command.key, JSON_ENCODE_ANY | JSON_SORT_KEYS);
	json_t *reply = perform(s->store, key, &entry->command);

	free(key);
	if (entry->waiting != NULL)
		request_reply(entry->waiting, reply);
	else
		json_decref(reply);
	entry->waiting = NULL;
}

/* ---- Rules for all servers -------------------------------------------------- */

static void start_election(struct node *, void *);

/* Random time-outs make it likely that one server asks for votes well before the others (5.2). */
static void
reset_election_timer(struct node *n)
{
	struct server *s = node_state(n);
	int64_t timeout_ms = ELECTION_TIMEOUT_MS + (int64_t)node_random(n, ELECTION_TIMEOUT_MS);

	node_cancel(n, s->election_timer);
	s->election_timer = node_after(n, timeout_ms, start_election, NULL, NULL);
	s->election_due_ms = node_now_ms(n) + timeout_ms;
}

/* Raises commit_index to `index`, and applies the entries up to there (5.3). */
static void
commit_up_to(struct server *s, json_int_t index)
{
	assert(index <= s->last_log_index);
	s->commit_index = maximum(s->commit_index, index);
	while (s->last_applied < s->commit_index) {
		s->last_applied++;
		apply(s, &s->log[s->last_applied]);
	}
}

/* A server that sees a later term in any message takes it up and becomes a follower (5.1). */
static void
update_term(struct node *n, json_int_t term)
{
	struct server *s = node_state(n);

	if (term <= s->current_term)
		return;
	if (s->role == LEADER)
		reset_election_timer(n); /* a leader has none running */
	s->current_term = term;
	s->voted_for = NOBODY;
	s->role = FOLLOWER;
	s->leader_id = NOBODY;
	persist_term_and_vote(n);
}

/* Returns the index of the server that has sent a message, or NOBODY if it is not from another server. */
static int
sender_of(const struct node *n, const struct message *m)
{
	int sender = node_find(n, m->src);

	return sender == node_index(n) ? NOBODY : sender;
}

/* ---- Rules for leaders ------------------------------------------------------ */

/* A simulation also tries fewer. */
static json_int_t
entries_max(struct node *n)
{
	return (json_int_t)node_limit(n, "entries", ENTRIES_MAX, 1);
}

/* Sends a follower the entries from its next_index on. If there are none, this is a heartbeat. */
static void
send_append_entries(struct node *n, int follower)
{
	const struct server *s = node_state(n);
	json_int_t prev_log_index = s->peers[follower].next_index - 1;
	json_int_t last = minimum(s->last_log_index, prev_log_index + entries_max(n));
	json_t *entries = json_array();

	assert(s->role == LEADER);
	for (json_int_t index = prev_log_index + 1; index <= last; index++)
		json_array_append_new(entries, encode_entry(&s->log[index]));
	node_send(n, node_peer(n, follower),
	    json_pack("{s:s, s:I, s:I, s:I, s:o, s:I}", "type", "append_entries", "term", s->current_term,
		"prev_log_index", prev_log_index, "prev_log_term", term_at(s, prev_log_index), "entries", entries,
		"leader_commit", s->commit_index));
}

static void
send_append_entries_to_all(struct node *n)
{
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			send_append_entries(n, i);
}

/* Heartbeats keep followers from starting elections (5.2). They also repeat the entries that were lost. */
static void
heartbeat(struct node *n, void *)
{
	const struct server *s = node_state(n);

	if (s->role == LEADER)
		send_append_entries_to_all(n);
}

static void
become_leader(struct node *n)
{
	struct server *s = node_state(n);

	assert(s->role == CANDIDATE && s->voted_for == node_index(n));
	s->role = LEADER;
	s->leader_id = node_index(n);
	node_cancel(n, s->election_timer);
	for (int i = 0; i < node_count(n); i++) {
		s->peers[i].next_index = s->last_log_index + 1;
		s->peers[i].match_index = 0;
	}
	send_append_entries_to_all(n);
}

static bool
is_on_majority(struct node *n, json_int_t index)
{
	const struct server *s = node_state(n);
	int copies = 1; /* the leader's own */

	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n) && s->peers[i].match_index >= index)
			copies++;
	return is_majority(n, copies);
}

/*
 * Commits the highest entry of the current term that a majority has, and with it
 * all before. Counting the copies of an older entry would be wrong: a server whose
 * log ends in a later term could still be elected and overwrite it (5.4.2, Figure 8).
 */
static void
advance_commit_index(struct node *n)
{
	struct server *s = node_state(n);

	assert(s->role == LEADER);
	for (json_int_t index = s->last_log_index; index > s->commit_index; index--) {
		if (term_at(s, index) == s->current_term && is_on_majority(n, index)) {
			commit_up_to(s, index);
			return;
		}
	}
}

/* Appends a client's command to the log. The client gets its reply when the entry is applied (5.3). */
static void
propose(struct node *n, const struct command *command, struct request *client)
{
	struct server *s = node_state(n);
	struct entry entry = {.term = s->current_term, .command = *command, .waiting = client};

	assert(s->role == LEADER);
	request_deadline(client, ANSWER_TIMEOUT_MS, ERROR_TIMEOUT);
	log_append(s, &entry);
	persist_last_entry(n);
	send_append_entries_to_all(n);
	advance_commit_index(n); /* a single server is its own majority */
}

static void
handle_append_entries_result(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	int follower = sender_of(n, m);
	json_int_t term, match_index;
	struct peer *peer;
	int success;

	if (follower == NOBODY)
		return;
	if (!node_unpack(n, m, "{s:I, s:b, s:I}", "term", &term, "success", &success, "match_index", &match_index))
		return;
	update_term(n, term);
	if (s->role != LEADER || term != s->current_term)
		return;

	peer = &s->peers[follower];
	if (!success) {
		/* The logs differ before next_index. Going back too far does no harm, so any refusal counts. */
		peer->next_index = maximum(peer->next_index - 1, 1);
		send_append_entries(n, follower);
	} else if (match_index <= s->last_log_index) {
		/* Results may overtake each other, and an old one must not undo a newer one. */
		bool is_news = match_index > peer->match_index;

		peer->match_index = maximum(peer->match_index, match_index);
		peer->next_index = maximum(peer->next_index, match_index + 1);
		advance_commit_index(n);
		/* A follower that is far behind would never catch up at the pace of the heartbeats. */
		if (is_news && match_index + entries_max(n) <= s->last_log_index)
			send_append_entries(n, follower);
	}
}

/* ---- Rules for candidates --------------------------------------------------- */

static void
count_vote(struct node *n, int voter)
{
	struct server *s = node_state(n);
	int votes = 0;

	assert(s->role == CANDIDATE);
	s->peers[voter].vote_granted = true;
	for (int i = 0; i < node_count(n); i++)
		if (s->peers[i].vote_granted)
			votes++;
	if (is_majority(n, votes))
		become_leader(n);
}

static void
send_request_vote(struct node *n, int voter)
{
	const struct server *s = node_state(n);

	node_send(n, node_peer(n, voter),
	    json_pack("{s:s, s:I, s:I, s:I}", "type", "request_vote", "term", s->current_term, "last_log_index",
		s->last_log_index, "last_log_term", term_at(s, s->last_log_index)));
}

/* The election timer has run out: a follower has heard of no leader, or an election had no winner (5.2). */
static void
start_election(struct node *n, void *)
{
	struct server *s = node_state(n);
	int me = node_index(n);

	assert(s->role != LEADER);
	if (s->current_term == INT64_MAX)
		return; /* only a forged message leads here */
	s->current_term++;
	s->voted_for = me;
	s->role = CANDIDATE;
	s->leader_id = NOBODY;
	persist_term_and_vote(n);
	reset_election_timer(n);
	for (int i = 0; i < node_count(n); i++) {
		s->peers[i].vote_granted = false;
		if (i != me)
			send_request_vote(n, i);
	}
	count_vote(n, me);
}

static void
handle_request_vote_result(struct node *n, const struct message *m)
{
	const struct server *s = node_state(n);
	int voter = sender_of(n, m);
	json_int_t term;
	int vote_granted;

	if (voter == NOBODY)
		return;
	if (!node_unpack(n, m, "{s:I, s:b}", "term", &term, "vote_granted", &vote_granted))
		return;
	update_term(n, term);
	if (s->role == CANDIDATE && term == s->current_term && vote_granted)
		count_vote(n, voter);
}

/* ---- RequestVote RPC: the receiver ------------------------------------------ */

/* Of two logs, the one that ends in the later term is more up to date; with equal terms, the longer one (5.4.1). */
static bool
is_up_to_date(const struct server *s, json_int_t last_log_index, json_int_t last_log_term)
{
	json_int_t own_last_term = term_at(s, s->last_log_index);

	if (last_log_term != own_last_term)
		return last_log_term > own_last_term;
	return last_log_index >= s->last_log_index;
}

static void
handle_request_vote(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	int candidate = sender_of(n, m);
	json_int_t term, last_log_index, last_log_term;
	bool may_vote, vote_granted;

	if (candidate == NOBODY)
		return;
	if (!node_unpack(n, m, "{s:I, s:I, s:I}", "term", &term, "last_log_index", &last_log_index, "last_log_term",
		&last_log_term))
		return;
	update_term(n, term);

	may_vote = s->voted_for == NOBODY || s->voted_for == candidate;
	vote_granted = term == s->current_term && may_vote && is_up_to_date(s, last_log_index, last_log_term);
	if (vote_granted) {
		s->voted_for = candidate;
		persist_term_and_vote(n);
		reset_election_timer(n);
	}
	node_send(n, m->src,
	    json_pack("{s:s, s:I, s:b}", "type", "request_vote_result", "term", s->current_term, "vote_granted",
		vote_granted));
}

/* ---- AppendEntries RPC: the receiver ---------------------------------------- */

struct append_entries {
	json_int_t term;
	int leader_id;
	json_int_t prev_log_index, prev_log_term; /* of the entry just before the new ones */
	struct entry entries[ENTRIES_MAX];
	int entry_count;
	json_int_t leader_commit;
};

/* Returns false if the message is malformed. The entries borrow from it. */
static bool
decode_append_entries(struct node *n, const struct message *m, struct append_entries *args)
{
	json_t *entries;

	if (!node_unpack(n, m, "{s:I, s:I, s:I, s:o, s:I}", "term", &args->term, "prev_log_index",
		&args->prev_log_index, "prev_log_term", &args->prev_log_term, "entries", &entries, "leader_commit",
		&args->leader_commit))
		return false;
	args->leader_id = sender_of(n, m);
	if (args->leader_id == NOBODY || args->prev_log_index < 0 || json_array_size(entries) > ENTRIES_MAX)
		return false;
	args->entry_count = (int)json_array_size(entries);
	for (int i = 0; i < args->entry_count; i++)
		if (!decode_entry(json_array_get(entries, (size_t)i), &args->entries[i]))
			return false;
	return true;
}

static bool
log_contains(const struct server *s, json_int_t index, json_int_t term)
{
	return index <= s->last_log_index && term_at(s, index) == term;
}

/* The five steps of Figure 2. Returns whether the log now matches the leader's up to the last of these entries. */
static bool
append_entries(struct node *n, const struct append_entries *args)
{
	struct server *s = node_state(n);

	/* 1. Refuse a leader of an earlier term (5.1). */
	if (args->term < s->current_term)
		return false;

	/* The sender leads this term, so a candidate gives up (5.2). */
	s->role = FOLLOWER;
	s->leader_id = args->leader_id;
	reset_election_timer(n);

	/* 2. Refuse entries that do not continue this log (5.3). */
	if (!log_contains(s, args->prev_log_index, args->prev_log_term))
		return false;

	for (int i = 0; i < args->entry_count; i++) {
		const struct entry *entry = &args->entries[i];
		json_int_t index = args->prev_log_index + 1 + i;

		/* Keep what matches: this message may be old, and the entries behind it acknowledged already. */
		if (log_contains(s, index, entry->term))
			continue;
		/* Raft rules this out, unless a server has lost its disk. */
		if (index <= s->commit_index) {
			node_fail(n, "Leader Completeness is broken: the leader lacks a committed entry");
			return false;
		}
		/* 3. Delete a conflicting entry and all that follow it. 4. Append the new one. */
		log_truncate(s, index);
		log_append(s, entry);
		persist_last_entry(n);
	}

	/* 5. Commit what the leader has committed, but only as far as this message shows that the logs match. */
	commit_up_to(s, minimum(args->leader_commit, args->prev_log_index + args->entry_count));
	return true;
}

static void
handle_append_entries(struct node *n, const struct message *m)
{
	const struct server *s = node_state(n);
	struct append_entries args;
	json_int_t match_index;
	bool success;

	if (!decode_append_entries(n, m, &args))
		return;
	update_term(n, args.term);
	success = append_entries(n, &args);
	match_index = success ? args.prev_log_index + args.entry_count : 0;
	node_send(n, m->src,
	    json_pack("{s:s, s:I, s:b, s:I}", "type", "append_entries_result", "term", s->current_term, "success",
		success, "match_index", match_index));
}

/* ---- Clients ---------------------------------------------------------------- */

/* Without an answer nobody knows whether the leader has the command. So it must not be sent again. */
static void
relay_reply(struct node *, const struct message *reply, void *client)
{
	if (reply == NULL)
		request_error(client, ERROR_TIMEOUT, "no answer from the leader");
	else
		request_reply(client, json_incref(reply->body));
}

/*
 * In the paper a follower sends the client to the leader. Maelstrom's clients stay
 * with their node, so the follower forwards the command. The next server does not
 * forward it again, or it could go round in a circle.
 */
static void
handle_command(struct node *n, const struct message *m)
{
	const struct server *s = node_state(n);
	struct command command;

	if (!decode_command(m->body, &command))
		node_error(n, m, ERROR_MALFORMED_REQUEST, "a member of the request is missing");
	else if (s->role == LEADER)
		propose(n, &command, node_defer(n, m));
	else if (s->leader_id != NOBODY && is_client(m->src))
		node_rpc(n, node_peer(n, s->leader_id), json_copy(m->body), ANSWER_TIMEOUT_MS, relay_reply,
		    node_defer(n, m), NULL);
	else
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "this server is not the leader");
}

/* ---- The program ------------------------------------------------------------ */

/* A server starts as a follower with an empty store. It applies its log again as it learns what is committed. */
static void
start(struct node *n)
{
	struct server *s = node_state(n);

	s->voted_for = NOBODY;
	s->role = FOLLOWER;
	s->leader_id = NOBODY;
	s->store = json_object();
	s->log_capacity = 1;
	s->log = calloc(s->log_capacity, sizeof(*s->log));
	s->peers = calloc((size_t)node_count(n), sizeof(*s->peers));
	if (s->log == NULL || s->peers == NULL)
		errx(1, "out of memory");

	for (json_t *record = node_next_record(n); record != NULL; record = node_next_record(n)) {
		if (!restore(s, record)) {
			node_fail(n, "the data directory has a record that is not from lin-kv-plain");
			return;
		}
	}
	reset_election_timer(n);
	node_every(n, HEARTBEAT_MS, heartbeat, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct server *s = node_state(n);

	for (json_int_t index = 1; index <= s->last_log_index; index++)
		json_decref(s->log[index].command.body);
	free(s->log);
	free(s->peers);
	json_decref(s->store);
}

/* The workload's keys and values are integers. Any other command is shown by its type alone. */
static json_t *
describe_command(const struct command *c)
{
	json_int_t key, from, to;

	if (c->operation == READ && json_unpack(c->body, "{s:I}", "key", &key) == 0)
		return json_sprintf("read %lld", key);
	if (c->operation == WRITE && json_unpack(c->body, "{s:I, s:I}", "key", &key, "value", &to) == 0)
		return json_sprintf("write %lld %lld", key, to);
	if (c->operation == CAS && json_unpack(c->body, "{s:I, s:I, s:I}", "key", &key, "from", &from, "to", &to) == 0)
		return json_sprintf("cas %lld %lld→%lld", key, from, to);
	return json_incref(json_object_get(c->body, "type"));
}

/* Few entries, because eddy skips some states of a long run if they are large, and TLC needs each one. */
static json_t *
describe_log(const struct server *s)
{
	const json_int_t shown = 6, first = s->last_log_index > shown ? s->last_log_index - shown + 1 : 1;
	json_t *entries = json_array();

	for (json_int_t i = first; i <= s->last_log_index; i++)
		json_array_append_new(entries,
		    json_pack("{s:I, s:o?}", "term", s->log[i].term, "op", describe_command(&s->log[i].command)));
	return json_pack("{s:o, s:I, s:I}", "entries", entries, "first", first, "committed", s->commit_index);
}

static json_t *
describe_followers(struct node *n)
{
	const struct server *s = node_state(n);
	json_t *next = json_object(), *match = json_object();

	for (int i = 0; i < node_count(n); i++) {
		if (i != node_index(n)) {
			json_object_set_new(next, node_peer(n, i), json_integer(s->peers[i].next_index));
			json_object_set_new(match, node_peer(n, i), json_integer(s->peers[i].match_index));
		}
	}
	return json_pack("{s:o, s:o}", "next_index", next, "match_index", match);
}

/* The state as the report of a simulated run shows it, and as examples/specs/Raft.tla checks it. */
static json_t *
describe(struct node *n)
{
	static const char *const roles[] = {[FOLLOWER] = "follower", [CANDIDATE] = "candidate", [LEADER] = "leader"};
	const struct server *s = node_state(n);
	bool has_voted = s->voted_for >= 0 && s->voted_for < node_count(n);
	const char *voted_for = has_voted ? node_peer(n, s->voted_for) : "nobody";
	json_t *state = json_pack("{s:s, s:I, s:s, s:I, s:I, s:I}", "role", roles[s->role], "current_term",
	    s->current_term, "voted_for", voted_for, "last_log_index", s->last_log_index, "last_log_term",
	    term_at(s, s->last_log_index), "commit_index", s->commit_index);

	json_object_set_new(state, "log", describe_log(s));
	if (s->role == LEADER)
		json_object_update_new(state, describe_followers(n));
	return state;
}

static int64_t
describe_timer(struct node *n)
{
	const struct server *s = node_state(n);

	return s->role == LEADER ? INT64_MAX : s->election_due_ms;
}

static const struct route routes[] = {
    {"read", handle_command},
    {"write", handle_command},
    {"cas", handle_command},
    {"request_vote", handle_request_vote},
    {"request_vote_result", handle_request_vote_result},
    {"append_entries", handle_append_entries},
    {"append_entries_result", handle_append_entries_result},
    {},
};

const struct program lin_kv_plain_program = {
    .name = "lin-kv-plain",
    .summary = "registers on Raft as in Figure 2 of the paper, in one file",
    .state_size = sizeof(struct server),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .describe_timer = describe_timer,
    .about = NODE_CATALOGUE("lin-kv-plain"),
};
