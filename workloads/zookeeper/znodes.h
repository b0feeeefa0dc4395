/*
 * What the files of the workload zookeeper share.
 *
 * An operation's value is a map of its arguments, such as {:path "/k1", :watch true}. Its :ok adds what the client has
 * learned: :session, :zxid, and whichever of :session-timeout, :events, :expired, :refused, :created, :data, :version,
 * :expected and :children apply. README.md says what they mean.
 */
#ifndef WORKLOADS_ZNODES_H
#define WORKLOADS_ZNODES_H

#include "harness/check/fault_free.h"
#include "harness/check/named_errors.h"
#include "harness/run/workload/workload.h"

#define SESSION_TIMEOUT_MS 4000   /* what a client asks for, unless the operation has a :timeout */
#define TIMEOUT_MAX_MS     600000 /* the greatest :timeout */
#define SEQUENCE_DIGITS    10     /* that the name of a sequential znode ends with */

/* The errors of two kinds of :fail. */
#define INVALID_PATH        "invalid-path"        /* error 12 for a path that is invalid indeed */
#define NEW_SESSION_EXPIRED "new-session-expired" /* error 1000 for a session that this operation has asked for */

enum kind { CREATE, DELETE, SET, GET, CHILDREN, WAIT, CLOSE, CRASH, KINDS };
enum refusal { NOT_REFUSED, NO_NODE, NODE_EXISTS, BAD_VERSION, REFUSALS };
enum watch_kind { WATCH_DATA, WATCH_CHILDREN, WATCH_KINDS };

/* ---- client.c ------------------------------------------------------------------ */

extern const struct op_kind zookeeper_ops[KINDS + 1]; /* by kind */
extern const char *const zookeeper_refusals[REFUSALS];
extern const char *const zookeeper_watch_kinds[WATCH_KINDS];

/* Returns the kind with that name, or KINDS. */
enum kind zookeeper_kind(const char *f);
/* Returns whether the value of an invocation has what its kind needs. */
bool zookeeper_has_arguments(enum kind, const struct value *);
/* Returns whether Apache ZooKeeper accepts a path, with a number behind it if `is_sequential`. */
bool zookeeper_is_valid_path(const struct value *path, bool is_sequential);
/* Returns a member of a map if it is a time-out in milliseconds, and otherwise SESSION_TIMEOUT_MS. */
int64_t zookeeper_timeout_ms(const struct value *map, const char *name);
/* Returns whether a member of a map is true. */
bool zookeeper_has_flag(const struct value *map, const char *name);
/* Returns whether a value is a vector of events, such as [["data" "/k1"] ["children" "/services"]]. */
bool zookeeper_are_events(const struct value *);
/* Returns whether a value is a vector of names without slashes. */
bool zookeeper_are_names(const struct value *);
/* Returns the number at the end of a sequential znode's path, or -1 if there is none. */
int64_t zookeeper_sequence(const struct value *path);

void zookeeper_invoke(struct call *);
bool zookeeper_expects_error(const struct call *, int64_t code);

/* ---- typed.c ------------------------------------------------------------------- */

/* The `client.refuse_after` of the workload. */
const char *zookeeper_refuse_after(const struct op *ops, size_t count);

/* ---- recipes.c ----------------------------------------------------------------- */

/* The generator's state. */
struct recipes {
	struct cook *cooks; /* by worker; NULL: nothing was generated yet */
	int64_t key;        /* the oldest of the keys in use */
	int64_t next_data;  /* no data is written twice, and no name of a service is used twice */
	int64_t entrants;   /* of all barriers */
	bool has_directory; /* /services is known to exist */

	/* For the final phase. */
	struct value *paths;          /* that clients have tried to create, each once */
	struct final_reader *readers; /* by worker */
	int node_count;
};

bool recipes_generate(void *, struct random *, struct arena *, const struct test_options *, struct op_template *);
void recipes_skip(void *, struct arena *, const struct test_options *, const char *f, const struct value *);
void recipes_update(void *, struct arena *, int worker, const struct op *);

#define SERVICES "/services" /* the directory of service discovery; `children` without a path lists it */

/* ---- final.c ------------------------------------------------------------------- */

void zookeeper_final_begin(void *, struct arena *, const struct test_options *);
void zookeeper_final_update(struct recipes *, struct arena *, int worker, const struct op *);
int64_t zookeeper_final_due(const void *, int worker);
void zookeeper_final_generate(void *, struct random *, struct arena *, int worker, struct op_template *);

/* ---- check.c and replay.c -------------------------------------------------------- */

/* The gravest first. Where the order of zxids is wrong, the later errors mean little. */
enum zookeeper_error {
	SHARED_SESSION,
	SAME_ZXID,
	WRITE_ORDER,
	WENT_BACK,
	STALE_READ,
	ACCEPTED_PATH,
	WRONG_STATE,
	WRONG_VERSION,
	SEQUENCE_ORDER,
	LOST_EPHEMERAL,
	LEFT_EPHEMERAL,
	MISSED_EVENT,
	UNASKED_EVENT,
	EARLY_EXPIRY,
	LATE_EXPIRY,
	UNSEEN_WRITE, /* from here on, other workloads have them, too */
	ALWAYS_REFUSED,
	ZOOKEEPER_ERRORS,
};

struct session {
	int64_t id, process, timeout_ms;
	int64_t last_zxid;          /* the highest that it was answered with. It ended after that, if at all */
	const struct step *last;    /* the last one that was answered */
	const struct op *last_used; /* the end of the last operation that may have reached a node in its name */
	int64_t heard_ns;           /* the service has certainly heard of it at this time, or later */
	int64_t pinged_ns;          /* the same if there has been no fault */

	/* For the replay. */
	struct watch *watches;
	struct owned *ephemerals;
};

/* An operation that was answered, or a write that may have happened. */
struct step {
	const struct op *asked, *done;
	enum kind kind;
	const struct value *path; /* NULL: it has none */
	const struct value *data; /* that it has written or read */
	bool watches, syncs, is_ephemeral, is_sequential;
	int64_t longest_timeout_ms; /* that its client has asked for so far */

	/* The answer. */
	int64_t zxid; /* -1: there was none */
	struct session *session, *expired;
	enum refusal refusal;
	const struct value *created, *children, *events;
	int64_t version, expected; /* -1: none */

	const struct step *floor;     /* the answer with the highest zxid before this operation began */
	const struct step *spread;    /* the same among those that have had time to reach all nodes */
	struct fault_free fault_free; /* at its end */
};

/* What the checker knows of a history. */
struct judgement {
	struct arena *arena;
	struct step *steps; /* by the order of their ends */
	size_t count;
	struct named_error errors[ZOOKEEPER_ERRORS];
	int64_t events, expiries, stale_reads;
};

check_fn check_zookeeper;

/* Returns whether a step was answered, and has changed the service's state. */
bool step_is_change(const struct step *);
/* Returns words for an answered step: "a get of "/k1" at n2 (3.104 s, zxid 1000007)". */
const char *step_text(struct arena *, const struct step *);

/* Returns when a session was last in use, if that is too recent for it to have expired by this step. Otherwise -1. */
int64_t session_recent_use_ns(const struct session *, const struct step *);

/* Performs the answered steps on a model of the tree, in the order of their zxids, and reports what does not fit. */
void replay_steps(struct judgement *);

/* ---- explain.c ----------------------------------------------------------------- */

/* Begins with a row for each error before UNSEEN_WRITE, in the order of enum zookeeper_error. */
extern const struct meaning zookeeper_meanings[];
extern const struct meaning zookeeper_promises[];

#endif
