/*
 * Replicas that bring each other up to date. Your node defines what a change is
 * and how to apply it, and this module handles all communication between the
 * nodes.
 *
 * Every node keeps a log of entries, which are JSON values in a format that the
 * program chooses. The log holds the changes made by the node's own clients, and
 * the changes from its peers that it passes on, in the order in which the node
 * learned them. A node sends each peer the part of the log that the peer lacks.
 * The peer answers "I have everything before index N", either in its next
 * message or in a separate one a little later. Entries that are not acknowledged
 * are sent again. If a peer's acknowledgement is overdue, the peer is suspected,
 * and the node asks it directly. If it does not answer that either, it counts as
 * silent. Until it answers again, the node tries it only at intervals, and with
 * few entries or none.
 *
 * A peer may die, or lose a link, after it has sent a change to only some of the
 * nodes. The others must notice this even though they are not waiting for
 * anything. So a node sends a heartbeat over any link that has been idle for
 * three seconds, and an overdue heartbeat is treated like an overdue
 * acknowledgement. While a peer is suspected or silent, a node asks the other
 * nodes in turn for whatever it lacks. So nodes that can talk to each other
 * agree within seconds, even if the fault never ends. This paragraph applies
 * only to a star and to programs with `copies`. Other programs use only their
 * own links, and send nothing when they are idle. replication/README.md explains
 * how the engine works.
 *
 * apply() gets the entries of a peer's log in order and without gaps, so a
 * change never arrives before an earlier change that its sender had seen. There
 * may be several paths between two nodes, so the same change may arrive again
 * from another peer. apply() must recognise such a duplicate, as sets, counters
 * and registers naturally do.
 *
 * With --data-dir, entries are on disk before a client or a peer hears of them.
 * Without it, a killed node comes back as a new incarnation (durable.h), with an
 * empty log and an empty state. Its peers notice, and send it everything. If a
 * request must see at least what those peers know, use replication_answer(),
 * which waits until the node has caught up. A node whose file has lost its end
 * also starts a new incarnation, unless the program has `copies`. So a program
 * without `copies` may set repairs_short_file to durable_has_peers, and so may a
 * program that sets `retires`.
 *
 * Sources: Almeida, Shoker and Baquero, Delta State Replicated Data Types (JPDC
 * 2018), algorithm 2, for logs with acknowledgements of their ends; Enes et al.,
 * Efficient Synchronization of State-based CRDTs (ICDE 2019), for not sending a
 * change back to the peer that it came from; Demers et al., Epidemic Algorithms
 * for Replicated Database Maintenance (PODC 1987), for asking one node after the
 * other.
 */
#ifndef REPLICATION_H
#define REPLICATION_H

#include <sys/queue.h>

#include "durable.h"
#include "node.h"

#define REPLICATION_NEVER          INT64_MAX /* wait() below may return this instead of a time */
#define REPLICATION_AWAITED        (-1)
#define REPLICATION_PROBE_MS       1500 /* the default time between attempts to reach a silent peer */
#define REPLICATION_GRACE_MS       1200 /* how long a round trip may take: more than twice a latency of 500 ms */
#define REPLICATION_GAP_MS         600  /* how long a node waits for an overtaken part before asking for it */
#define REPLICATION_HEARTBEAT_MS   3000 /* the longest time that a link stays idle */
#define REPLICATION_ASK_MS         400  /* how often a busy node asks another one while it suspects a peer */
#define REPLICATION_BYTES_MAX      ((size_t)1 << 20) /* the rough size of the first message; the rest follows ... */
#define REPLICATION_PART_BYTES_MAX ((size_t)8 << 20) /* ... in parts that double up to this size */
#define REPLICATION_PROBE_BYTES    1024              /* the most to send to a peer that may be unreachable */
#define REPLICATION_UNSTORED_MAX   32                /* acknowledged entries that a restarted node may resend */
#define REPLICATION_EARLY_MAX      64                /* messages per peer that may wait for an earlier one */
#define REPLICATION_INQUIRY_MS     2000 /* how long a node that may have lost records waits for all its peers */

#define REPLICATION_RETIRED_TEXT    "this node has lost its memory: it needs an intact --data-dir to survive a kill"
#define REPLICATION_UNINFORMED_TEXT "this node may have lost its memory, and too few peers have answered to tell"

/* Whether a node may act on its state. */
enum replication_standing {
	REPLICATION_UNINFORMED, /* it started with an empty log, and its peers may know more */
	REPLICATION_CUT,        /* it has cut off the end of its file, and its peers may have more */
	REPLICATION_INFORMED,   /* it has caught up */
	REPLICATION_RETIRED,    /* it is fenced: see `retires` below */
};

STAILQ_HEAD(held_requests, held_request);

/* What apply() gets; all of it is borrowed. */
struct replication_entry {
	json_t *json;
	int writer;    /* the node whose log contains it */
	int64_t place; /* its index in that log */
};

enum replication_outcome {
	REPLICATION_KNOWN,   /* nothing has changed */
	REPLICATION_NEW,     /* applied, and should be passed on to the peers */
	REPLICATION_INVALID, /* not an entry: the node fails if it is from disk, and ignores it if from a peer */
};

/*
 * Lets a program with `copies` drop old entries: a log keeps an entry only while some peer may still need it.
 * replication_entries() and replication_admit() then see only those entries. All three functions are required.
 */
struct replication_forgetting {
	/* Returns whether this entry (borrowed) has been made unnecessary by entries applied after it. */
	bool (*is_outdated)(struct node *, json_t *entry);
	/* Returns a new value that stands in for all outdated entries. */
	json_t *(*summarise)(struct node *);
	/* Handles such a value (borrowed) from a peer. It must append what is new in it, as it would for a client. */
	void (*adopt)(struct node *, json_t *summary);
};

struct replication_program {
	/*
	 * Applies an entry: one that a peer sent, one that this node appends, or one that it finds on disk when it
	 * starts. The replicated state changes in no other way.
	 */
	enum replication_outcome (*apply)(struct node *, const struct replication_entry *);

	/*
	 * May be NULL. Called with each stored record, so that the program can read what it stored with
	 * replication_store(), and what its earlier versions stored. For such a record it returns the record's
	 * entries as a new array, which may be empty. For any other record it returns NULL.
	 */
	json_t *(*load)(struct node *, json_t *record);

	/*
	 * For entries that replace older ones. Each entry must then be an array, and its first `key` elements say what
	 * it is about. If several entries agree in these elements, the log keeps only the last one. 0: entries stay for
	 * ever.
	 */
	size_t key;

	/*
	 * For nodes that keep a copy of every peer's log. Every node sends its own entries to all others, and passes
	 * on a peer's entries only to nodes that suspect this peer. With --data-dir apply() gets each entry once, even
	 * across kills. Without it, nodes must not be restarted. If wait() withholds an entry from some peers, any
	 * peer that suspects the writer may miss it.
	 */
	bool copies;

	/*
	 * With `copies`, for a program that must never use an index of its log twice. Each node remembers the first
	 * incarnation of every peer, ignores any other incarnation, and tells it so. The other incarnation is then
	 * fenced: it takes no further part, and its peers count it as silent. A node whose file has lost synced
	 * records is fenced, too. Nodes that have all lost their memory cannot fence each other, and start as a new
	 * cluster. The program must not append anything until replication_is_informed() returns true.
	 */
	bool retires;

	/*
	 * Returns how long an entry of our log may be delayed before it is sent to that peer. REPLICATION_NEVER: the
	 * peer does not need the entry. REPLICATION_AWAITED: somebody is waiting for it there, so the peer is told at
	 * once, and again when a majority has the entry. May be NULL: then every entry may be delayed for wait_ms.
	 */
	int64_t (*wait)(struct node *, json_t *entry, int peer);

	/* May be NULL. Called after entries are appended, and after a message brings entries or acknowledgements. */
	void (*progress)(struct node *);

	/* May be NULL: then entries without a key stay for ever. */
	const struct replication_forgetting *forgetting;
};

/* The first member of a node's state. Set the times before replication_start(); everything else is private. */
struct replication {
	int64_t wait_ms;  /* how long to collect new entries before sending them to a peer */
	int64_t pause_ms; /* the minimum time between two messages with new entries to the same peer */
	int64_t ack_ms;   /* how long to delay an acknowledgement, so that it can share a message with entries */
	int64_t probe_ms; /* the time between attempts to reach a silent peer; 0: REPLICATION_PROBE_MS */
	int64_t doubt_ms; /* hold back new entries once an acknowledgement is missing for this long; 0: never */
	bool majority;    /* nodes tell each other which entries a majority has */
	bool in_step;     /* send new entries to all peers together, on a beat every pause_ms */

	const struct replication_program *program;
	struct durable durable;
	struct entry_log *log;
	struct replication_link **links; /* by peer; NULL: this node has no dealings with that peer */
	json_t *unwritten;               /* what was learned in this step, for its record */
	bool applying;
	int64_t safe; /* a majority has our log up to, but excluding, this index */
	uint64_t timer;
	int64_t timer_due;
	int64_t next_beat;
	int hub;                             /* -1: there is none */
	int asked;                           /* while a peer is suspected: the node that was asked last, ... */
	int64_t ask_due;                     /* ... when to ask the next one, ... */
	int fruitless;                       /* ... and how many were asked since the last new entry */
	int source;                          /* the spoke that is bringing this one up to date, ... */
	int64_t source_until;                /* ... unless its next part has not arrived by this time */
	struct prefixes *prefixes;           /* what a spoke has of other nodes' logs */
	const struct log_message *answering; /* the peer's message that we are answering */

	enum replication_standing standing;
	bool is_standing_stored;   /* `standing` is recorded on disk */
	uint64_t inquiry;          /* until it has caught up: the timer of its next questions, ... */
	int questions;             /* ... how often it has asked, ... */
	bool has_waited;           /* ... and whether REPLICATION_INQUIRY_MS have passed */
	struct held_requests held; /* the requests that wait until it has caught up */
};

/*
 * Call it in start(). Loads the stored records, and links this node with every peer. Linked nodes send each other
 * their logs.
 */
void replication_start(struct node *, const struct replication_program *);
/* Call it in stop(). */
void replication_stop(struct node *);

/* Links this node with a peer, or removes the link. The peer should do the same. */
void replication_link(struct node *, int peer, bool linked);
/*
 * Links every node to just one node, the hub, which passes on what the others send it. That takes few messages, and
 * two hops. A node that suspects the hub asks the other nodes in turn, and passes on what it hears. Returns the hub's
 * index.
 */
int replication_star(struct node *);

/*
 * Applies an array of entries, and appends the new ones to this node's log. They are stored together, and
 * survive a kill together. Steals the array.
 */
void replication_append(struct node *, json_t *entries);
/*
 * The same for a client's request, unless the entries would take the state beyond CAPACITY_MESSAGE_BYTES (capacity.h):
 * then it refuses the request and returns false. A node counts only what it has heard of. With `copies` each node has
 * an equal share for its own entries.
 */
NODE_NODISCARD bool replication_admit(struct node *, const struct message *, json_t *entries);
/* The same without a request. Returns NULL, or the body of the error reply. */
json_t *replication_try(struct node *, json_t *entries);
/* Stores a record that is not an entry and concerns this node alone. Steals it. */
void replication_store(struct node *, json_t *record);
/* Sends the linked peers everything they lack right now, even entries that could have waited. */
void replication_hurry(struct node *);
bool replication_is_silent(struct node *, int peer);
/* Returns whether a majority of all nodes is known to have the entry at this index of a node's log. */
bool replication_is_safe(struct node *, int writer, int64_t place);
/* Returns whether a majority of all nodes, this one included, is not silent. */
bool replication_has_majority(struct node *);
/* Returns the latest entry with the same key as this one (borrowed), or NULL if there is none. */
json_t *replication_newest(struct node *, json_t *entry);
/* Returns the number of this node's incarnation, which is above 0 and changes when the node loses its memory. */
int64_t replication_incarnation(struct node *);

/*
 * Returns whether this node has caught up, and may act on its state. A node that has started with an empty log, or
 * has cut off the end of its file, may not act until all its linked peers have answered. After REPLICATION_INQUIRY_MS
 * it continues without the silent peers. With `retires` it still needs enough answers, however long they take
 * (replication/README.md).
 *
 * The first call starts the questions, and progress() is called when they are over. Call it only when a client's
 * request has arrived, since that shows that all nodes exist.
 */
bool replication_is_informed(struct node *);
/* Returns whether this node is fenced (see `retires`). progress() is called when that happens. */
bool replication_is_retired(struct node *);
/*
 * Returns the reason why this node is refusing requests, or NULL if it is not. It refuses them if it is
 * fenced, or if too few peers have answered in time. progress() is called when that changes.
 */
const char *replication_refusal(struct node *);
/* Performs a client's request, and returns the body of the reply. Borrows the argument. */
typedef json_t *replication_answer_fn(struct node *, json_t *argument);
/*
 * Answers a request with answer(argument) as soon as this node has caught up, or with error 11 as soon as it refuses
 * requests. Borrows the argument.
 */
void replication_answer(struct node *, const struct message *, replication_answer_fn *answer, json_t *argument);
/* The same for a request that changes nothing. A node that has only cut off an unfinished write answers it at once. */
void replication_answer_read(struct node *, const struct message *, replication_answer_fn *answer, json_t *argument);

/* Nodes talk to each other in messages of type "log". Put REPLICATION_ROUTE into your table of routes. */
void replication_receive(struct node *, const struct message *);
#define REPLICATION_ROUTE                  \
	{                                  \
		"log", replication_receive \
	}

/*
 * Adds the silent peers to a description (shapes.h), and also this node's role if the nodes form a star or it is
 * fenced. Returns the same description.
 */
json_t *replication_describe(struct node *, json_t *description);

/* Returns a new array with the entries of this node's log that were not replaced. */
json_t *replication_entries(struct node *);

#endif
