/* What the files of the replication engine offer each other. README.md says in which order to read them. */
#ifndef REPLICATION_INTERNAL_H
#define REPLICATION_INTERNAL_H

#include "entry_log.h"
#include "link_internal.h"
#include "log_message_internal.h"
#include "replication.h"

static inline struct replication *
replication_of(struct node *n)
{
	return node_state(n);
}

/* Returns the link with a peer. Makes a new one if there is none. */
static inline struct replication_link *
link_of(struct node *n, int peer)
{
	struct replication_link **link = &replication_of(n)->links[peer];

	if (*link == NULL)
		*link = link_new(n);
	return *link;
}

/* ---- entries.c: what a node learns and stores ------------------------------- */

/* Applies an entry of a node's log. If it is new, appends it to ours, and to what is to be stored. */
void replication_take(struct node *, const struct replication_entry *, struct prefix within);
/* Stores as one record what was learned since the last call. */
void replication_write(struct node *);
/* To be called after new entries or acknowledgements. Tells the program. */
void replication_progress(struct node *);
/*
 * Now and then stores how much of our log the peer has, so that a restart does not make us tell it all again.
 * `is_idle`: no more is expected soon.
 */
void replication_store_acked(struct node *, int peer, bool is_idle);

/* ---- part.c: a stretch of a log in one message ------------------------------ */

struct part {
	int64_t to;   /* the place behind it */
	size_t bytes; /* about its size */
};

/* Returns the place of the first entry of our log from `from` on that is news to the peer, or the log's end. */
int64_t part_first_news(struct node *, int peer, int64_t from);
/* Returns whether our log from that place on is too much to send it in vain. Takes constant time. */
bool part_is_much(struct node *, int peer, int64_t from);
/* Adds to a body the entries of a log from `from` on that are news to the peer: about `most` bytes, or one entry. */
struct part part_collect(struct node *, int peer, const struct entry_log *, int64_t from, size_t most, json_t *body);
/* Returns the size of the part that follows a full one. */
size_t part_grow(size_t bytes);
/* Takes a part that continues the writer's log without a gap, up to `to`, and then the parts that came early. */
void part_take(struct node *, int writer, int64_t to, json_t *body);

/* ---- tell.c: what a node sends over a link ---------------------------------- */

/* Returns whether our log has anything that is news to the peer. */
bool tell_has_news(struct node *, int peer);
/* Tells the peer this news, and how much of its log we have. */
void tell_news(struct node *, int peer);
/* The same, when all that the peer has not acknowledged counts as lost. */
void tell_again(struct node *, int peer, bool hears_us);
/* The same, and the peer answers at once. `why` is LINK_ON_QUESTION or LINK_ON_TIMEOUT. */
void tell_question(struct node *, int peer, enum link_event why);
/* Shows the peer that this node is alive. The peer does not answer. */
void tell_heartbeat(struct node *, int peer);
/* Asks the peer for its log, and leaves the link's state and time-outs as they are. */
void tell_inquiry(struct node *, int peer);
/* Tells the peer nothing but which incarnation of it we know. */
void tell_known_incarnation(struct node *, int peer);

/* ---- schedule.c: when a node talks ------------------------------------------ */

/* An entry was appended to our log. */
void schedule_entry(struct node *, json_t *entry);
/* Sets the timer for what must be said next. To be called after anything has happened. */
void schedule_all(struct node *);
/* Returns whether this node relies on the peer for news, and may not get them. */
bool schedule_suspects(struct node *, int peer);

/* ---- empty_start.c: a node that may have lost its memory -------------------- */

/* Takes a stored record about the node's standing. Returns false if it is none. */
bool empty_start_load(struct node *, const json_t *record);
/* To be called once the disk is read. */
void empty_start_begin(struct node *);
void empty_start_free(struct node *);
/* A peer's message that names our incarnation has been taken. */
void empty_start_note(struct node *, int peer, const struct log_message *);
/* A peer has shown that this node has lost its memory. */
void empty_start_fence(struct node *, int peer);
/* Returns whether an earlier incarnation may have filled the places of our log, so that we must not. */
bool empty_start_forbids_appends(struct node *);

/* ---- prefixes.c: what two spokes both have. Other nodes may call these, to no effect ---- */

struct prefixes *prefixes_new(void);
void prefixes_free(struct prefixes *);
/* Returns whether messages to this peer carry prefixes. */
bool prefixes_are_told(struct node *, int peer);
/* Adds our prefixes to a message, as "has". */
void prefixes_add(struct node *, int peer, json_t *body);
/* A part of the writer's log was taken: notes the prefixes that we have now. */
void prefixes_merge(struct node *, int writer, json_t *body);
/* A peer has acknowledged entries. If it is the hub, they are within its log now. */
void prefixes_note_hub(struct node *, int peer, const struct log_message *);
/* Appends an entry's prefix to "within". *last is the prefix of the entry before it, and begins zeroed. */
void prefixes_pack_entry(struct node *, const struct entry *, json_t *within, struct prefix *last);
/* Returns the prefix of a message's entry, from its element of "within" and the prefix of the entry before it. */
struct prefix prefixes_unpack_entry(
    struct node *, const struct replication_entry *, const json_t *element, struct prefix last);
/* Returns whether an entry is within the prefixes of the message that we are answering. */
bool prefixes_peer_has(struct node *, const struct entry *);
/* If a record has the hub's acknowledgement, adds "hub": the end of the hub's log, and how much of it we have. */
void prefixes_store(struct node *, int peer, json_t *record);
/* Loads that member. Returns false if it is malformed. */
bool prefixes_load(struct node *, int64_t incarnation, int64_t acked, json_t *hub);

/* ---- catch_up.c: one spoke at a time brings another one up to date ------------ */

/* Makes the sender of a part the source of our catch-up, if it has more and we have none. */
void catch_up_note(struct node *, int peer, const struct log_message *);
/* Adds to a message whether the peer is the source of our catch-up. */
void catch_up_add(struct node *, int peer, json_t *body);
/* Returns how many bytes of entries the peer wants now. 0: it wants only few news. */
size_t catch_up_bytes(struct node *, int peer);

/* ---- copies.c: what is stored by nodes that keep copies of their peers' logs ---- */

/* Returns an entry as it is stored. */
json_t *replication_copy(struct node *, const struct replication_entry *);
void replication_load_copies(struct node *);
/* Notes and stores the first incarnation of a peer that this node hears from. */
void replication_meet_first(struct node *, int peer, int64_t incarnation);

/* ---- relay.c: passing on the copy of a suspected peer's log ----------------- */

/* Returns our copy of a peer's log, or NULL if there is no third node to pass it on to. */
struct entry_log *relay_copy_of(struct node *, int writer);
/* Adds a peer's entry to that copy. */
void relay_keep(struct node *, const struct replication_entry *);
/* Asks a peer for what we lack of the logs of all suspected nodes. */
void relay_ask(struct node *, int peer);
/* Handles such a question, or its answer. Ignores any other body. */
void relay_receive(struct node *, int peer, json_t *body);

/* ---- forget.c: logs that forget. Other programs may call these, to no effect ---- */

/* Drops from our log what no peer needs any more. */
void forget_own(struct node *);
/* Appends an entry to a copy that forgets. Returns false, and does nothing, if the program's logs do not forget. */
bool forget_keeps_copy(struct node *, struct entry_log *copy, const struct replication_entry *);
/* Adds to a message how much of our log all nodes have; drops that much from our copy of the sender's log. */
void forget_add_everywhere(struct node *, json_t *body);
void forget_take_everywhere(struct node *, int peer, const json_t *body);
/* Returns whether the sender keeps so many entries for us that they should be acknowledged at once. */
bool forget_is_urgent(struct node *, const struct log_message *);
/* Adds a summary to a part that begins at `from`, if it needs one; adopts the summary of a part, if it has one. */
void forget_add_summary(struct node *, const struct entry_log *, int64_t from, json_t *body);
void forget_take_summary(struct node *, int writer, int64_t to, const json_t *body);
/* Notes that our copy of the writer's log may lack outdated entries before this place. */
void forget_assume_gaps(struct node *, int writer, int64_t end);

/* Returns whether a log lacks outdated entries from this place on. */
static inline bool
forget_needs_summary(const struct entry_log *log, int64_t from)
{
	return from < log->outdated_end;
}

/* ---- majority.c ------------------------------------------------------------- */

/* After entries were appended or acknowledged: peers that wait for it will hear what a majority has by now. */
void replication_count(struct node *);

#endif
