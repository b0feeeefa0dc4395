/*
 * Replicas that bring each other up to date. A node says what a change is and
 * how to apply it; everything between two nodes is done here.
 *
 * Every node keeps a log of entries, JSON values of the program's own kind, in
 * the order in which it learned them: the changes of its clients, and those of
 * its peers that it passes on. It tells each peer the part of the log that the
 * peer lacks. The peer answers "I have all before index N", with its next
 * message or on its own a while later, and what is not acknowledged is told
 * again. A peer whose acknowledgement is overdue is suspected, and is asked. If
 * it does not answer that either, it is silent: it is only tried at intervals,
 * and with few entries or none, until it answers again.
 *
 * A peer may die, or lose a link, after it has told only some nodes. The others
 * must notice that although they wait for nothing. So a node sends a heartbeat
 * over a link that has been idle for three seconds, and an overdue heartbeat counts
 * like an overdue acknowledgement. While a peer is suspected or silent, a node asks
 * the other nodes in turn for what it lacks. Thus nodes that can talk to each other
 * agree within seconds, even if the fault never ends. All this applies only to a
 * star and to `copies`. Other programs keep to their links, and fall silent.
 * replication/README.md explains how the engine works.
 *
 * apply() gets the entries of a peer's log in order and without gaps, so a
 * change never arrives before one that its sender had seen. Several ways lead
 * from node to node, so the same change may come again from another peer, and
 * apply() must notice (sets, counters and registers do by their nature).
 *
 * With --data-dir entries are on disk before a client or a peer hears of them.
 * Without, a node that was killed comes back in another incarnation (durable.h),
 * with an empty log and memory. Its peers notice, and tell it everything. A request
 * that must not see less than they know waits for that in replication_answer().
 * A node whose file has lost its end also begins a new incarnation, unless it has
 * `copies`. So such a program may set repairs_short_file to durable_has_peers, and
 * so may one that sets `retires`.
 *
 * Sources: Almeida, Shoker and Baquero, Delta State Replicated Data Types (JPDC
 * 2018), algorithm 2, for logs with acknowledgements of their ends; Enes et
 * al., Efficient Synchronization of State-based CRDTs (ICDE 2019), for not
 * telling a peer what came from it; Demers et al., Epidemic Algorithms for
 * Replicated Database Maintenance (PODC 1987), for asking one node after the
 * other.
 */
#ifndef REPLICATION_H
#define REPLICATION_H

#include <sys/queue.h>

#include "durable.h"
#include "node.h"

#define REPLICATION_NEVER          INT64_MAX /* what wait() below may return, beside a time */
#define REPLICATION_AWAITED        (-1)
#define REPLICATION_PROBE_MS       1500 /* how often a silent peer is tried, unless the node says otherwise */
#define REPLICATION_GRACE_MS       1200 /* how long a round trip may take: more than twice a latency of 500 ms */
#define REPLICATION_GAP_MS         600 /* how long a node waits for a part that others overtook before it asks for it */
#define REPLICATION_HEARTBEAT_MS   3000 /* the longest time that a link stays idle */
#define REPLICATION_ASK_MS         400  /* how often a busy node asks another one while it suspects a peer */
#define REPLICATION_BYTES_MAX      ((size_t)1 << 20) /* about so much in the first message; the rest follows ... */
#define REPLICATION_PART_BYTES_MAX ((size_t)8 << 20) /* ... in parts that double up to this size */
#define REPLICATION_PROBE_BYTES    1024              /* more is not sent to a peer that may be out of reach */
#define REPLICATION_UNSTORED_MAX   32   /* acknowledged entries that a restarted node may tell a peer again */
#define REPLICATION_EARLY_MAX      64   /* messages of a peer that wait for one before them */
#define REPLICATION_INQUIRY_MS     2000 /* how long a node that may have lost records waits for all its peers */

#define REPLICATION_RETIRED_TEXT    "this node has lost its memory: it needs an intact --data-dir to survive a kill"
#define REPLICATION_UNINFORMED_TEXT "this node may have lost its memory, and too few peers have answered to tell"

/* Whether a node may act on its state. */
enum replication_standing {
	REPLICATION_UNINFORMED, /* it has started with an empty log, and its peers may know better */
	REPLICATION_CUT,        /* it has cut off the end of its file, and its peers may have more */
	REPLICATION_INFORMED,   /* it has caught up */
	REPLICATION_RETIRED,    /* it is fenced: see `retires` below */
};

STAILQ_HEAD(held_requests, held_request);

/* What apply() gets; all of it is borrowed. */
struct replication_entry {
	json_t *json;
	int writer;    /* the node in whose log it stands */
	int64_t place; /* its index in that log */
};

enum replication_outcome {
	REPLICATION_KNOWN,   /* nothing has changed */
	REPLICATION_NEW,     /* applied: others should hear of it, too */
	REPLICATION_INVALID, /* no entry: the node fails if it was stored, and ignores it if a peer told it */
};

/*
 * Lets logs with `copies` forget: they keep an entry only while some peer may still need it. replication_entries() and
 * replication_admit() then see only those entries. All three functions are required.
 */
struct replication_forgetting {
	/* Returns whether entries that this node has applied since have made this entry (borrowed) needless. */
	bool (*is_outdated)(struct node *, json_t *entry);
	/* Returns a new value that makes up for all outdated entries. */
	json_t *(*summarise)(struct node *);
	/* Gets such a value (borrowed) from a peer. It must append what is new in it, as it would for a client. */
	void (*adopt)(struct node *, json_t *summary);
};

struct replication_program {
	/*
	 * Applies an entry: one that a peer told, one that this node appends, or one that it finds on disk when it
	 * starts. The replicated state changes in no other way.
	 */
	enum replication_outcome (*apply)(struct node *, const struct replication_entry *);

	/*
	 * May be NULL. Gets each stored record, for the sake of what replication_store() has stored, and what former
	 * versions of the program have. Returns the entries in such a record as a new array, which may be empty, or
	 * NULL for any other record.
	 */
	json_t *(*load)(struct node *, json_t *record);

	/*
	 * For entries that replace older ones. An entry is an array then, and this is the number of its first elements
	 * that say what it is about. Of all entries that agree in these elements the log keeps the last one. 0: entries
	 * stay for ever.
	 */
	size_t key;

	/*
	 * For nodes that keep a copy of every peer's log. Every node tells its own entries to all others, and passes
	 * on a peer's entries only to nodes that suspect this peer. With --data-dir apply() gets each entry once, also
	 * through kills. Without, nodes must not be started again. If wait() keeps an entry from some peers, any peer
	 * that suspects the writer may miss it.
	 */
	bool copies;

	/*
	 * With `copies`, for a program that must never use an index of its log twice. Each node remembers the first
	 * incarnation of every peer, ignores any other, and tells that one so. That node is then fenced: it takes
	 * no further part, and to its peers it is silent. So is a node whose file has lost synced records. Nodes
	 * that have all lost their memory cannot fence each other, and start as a new cluster. The
	 * program must append nothing until replication_is_informed().
	 */
	bool retires;

	/*
	 * May be NULL: then entries wait for wait_ms. Returns how long an entry of our log may wait before that peer is
	 * told. REPLICATION_NEVER: the peer does not need it. REPLICATION_AWAITED: somebody waits for it there, so the
	 * peer is told at once, and again when a majority has it.
	 */
	int64_t (*wait)(struct node *, json_t *entry, int peer);

	/* May be NULL. Called after entries were appended, and after a message has brought entries or acknowledgements.
	 */
	void (*progress)(struct node *);

	/* May be NULL: then entries without a key stay for ever. */
	const struct replication_forgetting *forgetting;
};

/* The first member of a node's state. Set the times before replication_start(); everything else is private. */
struct replication {
	int64_t wait_ms;  /* news wait so long for more news before a peer is told */
	int64_t pause_ms; /* at least so long lies between two messages with news to the same peer */
	int64_t ack_ms;   /* an acknowledgement waits so long for news to travel with */
	int64_t probe_ms; /* how often a silent peer is tried; 0: REPLICATION_PROBE_MS */
	int64_t doubt_ms; /* once an acknowledgement is missing for so long, news wait for it; 0: they do not */
	bool majority;    /* nodes tell each other which entries a majority has */
	bool in_step;     /* pause_ms lies between two beats, at which all peers get their news together */

	const struct replication_program *program;
	struct durable durable;
	struct entry_log *log;
	struct replication_link **links; /* by peer; NULL: we have nothing to do with each other */
	json_t *unwritten;               /* what was learned in this step, for its record */
	bool applying;
	int64_t safe; /* a majority has our log before this index */
	uint64_t timer;
	int64_t timer_due;
	int64_t next_beat;
	int hub;                             /* -1: there is none */
	int asked;                           /* while a peer is suspected: the node that was asked last, ... */
	int64_t ask_due;                     /* ... when the next one is, ... */
	int fruitless;                       /* ... and how many were asked since anything was new */
	int source;                          /* the spoke that is bringing this one up to date, ... */
	int64_t source_until;                /* ... unless its next part has not come by then */
	struct prefixes *prefixes;           /* what a spoke has of other nodes' logs */
	const struct log_message *answering; /* the peer's message, while we answer it */

	enum replication_standing standing;
	bool is_standing_stored;   /* the disk has said which it is */
	uint64_t inquiry;          /* until it has caught up: the timer of its next questions, ... */
	int questions;             /* ... how often it has asked, ... */
	bool has_waited;           /* ... and whether REPLICATION_INQUIRY_MS are over */
	struct held_requests held; /* these wait meanwhile */
};

/* For start(). Loads what is stored, and links this node with every peer: linked nodes tell each other their logs. */
void replication_start(struct node *, const struct replication_program *);
/* For stop(). */
void replication_stop(struct node *);

/* Links this node with a peer, or ends that. The peer should do the same. */
void replication_link(struct node *, int peer, bool linked);
/*
 * Links all nodes with one only, the hub, which passes on what the others tell it: few messages, and two hops. A node
 * that suspects the hub asks the others, one after the other, and passes on what it hears. Returns the
 * hub's index.
 */
int replication_star(struct node *);

/*
 * Applies an array of entries, and appends to this node's log those that are new. They are stored together, and
 * survive a kill together. Steals the array.
 */
void replication_append(struct node *, json_t *entries);
/*
 * The same for a client's request, unless the entries would take the state beyond CAPACITY_MESSAGE_BYTES (capacity.h):
 * then it refuses the request and returns false. A node counts only what it has heard of. With `copies` each node has
 * an equal share for its own entries.
 */
NODE_NODISCARD bool replication_admit(struct node *, const struct message *, json_t *entries);
/* The same without a request. Returns NULL, or the body of that refusal. */
json_t *replication_try(struct node *, json_t *entries);
/* Stores a record that is no entry and concerns this node alone. Steals it. */
void replication_store(struct node *, json_t *record);
/* Tells the linked peers now what they lack, however long that could wait. */
void replication_hurry(struct node *);
bool replication_is_silent(struct node *, int peer);
/* Returns whether a majority of all nodes is known to have the entry at this index of a node's log. */
bool replication_is_safe(struct node *, int writer, int64_t place);
/* Returns whether a majority of all nodes, this one included, is not silent. */
bool replication_has_majority(struct node *);
/* Returns the last entry that agrees with this one in its key, borrowed; NULL: there is none. */
json_t *replication_newest(struct node *, json_t *entry);
/* Returns the number of this node's incarnation, which is above 0 and changes when the node loses its memory. */
int64_t replication_incarnation(struct node *);

/*
 * Returns whether this node has caught up, and may act on its state. A node that has started with an empty log, or has
 * cut off the end of its file, may not until all its linked peers have answered. After REPLICATION_INQUIRY_MS it goes
 * on without the silent ones. With `retires` it also needs enough answers then, however long they take
 * (replication/README.md).
 *
 * The first call starts the questions, and progress() is called at their end. Call it only for a client's request,
 * which shows that all nodes exist.
 */
bool replication_is_informed(struct node *);
/* Returns whether this node is fenced (see `retires`). progress() is called when that happens. */
bool replication_is_retired(struct node *);
/*
 * Returns why this node refuses requests now, or NULL: it is fenced, or too few peers have answered in time.
 * progress() is called when that changes.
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

/* Nodes talk in messages of type "log": this goes into the table of routes. */
void replication_receive(struct node *, const struct message *);
#define REPLICATION_ROUTE                  \
	{                                  \
		"log", replication_receive \
	}

/*
 * Adds to a description (shapes.h) the role, if the nodes form a star or this one is fenced, and the peers that are
 * silent. Returns that same description.
 */
json_t *replication_describe(struct node *, json_t *description);

/* Returns a new array with the entries of this node's log that were not replaced. */
json_t *replication_entries(struct node *);

#endif
