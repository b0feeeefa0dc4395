/*
 * Explains why a run is not valid, from what it left: its history, its results and its messages. Each workload
 * names its explanation (explainer.h). Those that several use are here, in files why_<kind>.c, and the others in the
 * workloads' folders. They state what was promised, seen and observed. They name no cause: which fault a failure needs
 * is found by experiment (harness/search/experiment.h). A hint names the usual mistake behind the evidence, without
 * code, and says "probably" if it is an inference.
 */
#ifndef WHY_H
#define WHY_H

#include "carriers.h"
#include "explainer.h"
#include "harness/check/check.h"
#include "story.h"

struct evidence {
	const struct explainer *explainer; /* the workload's */
	const struct history *history;
	const struct value *results;
	const struct trace *trace; /* may be empty, if there are no messages */
	/* Errors that are right answers in some states, such as "precondition-failed". Ends with NULL; may be NULL. */
	const char *const *refusals;
	/* What the test asked for. A stored run does not tell: then all three are zero. */
	const struct check_options *check;
	int64_t latency_ms;
	bool ignores_stats; /* the verdict does not demand a success of each kind of operation */
};

/*
 * Explains the run's failure. With a `subject`, it tells what happened to that element or key instead, also in a valid
 * run. Returns false if there is nothing to explain; story->observed may then say why. If the story has a cause
 * already, it gets no list of kills beside it.
 */
bool why_explain(struct story *, const struct evidence *, const struct value *subject);
/*
 * Whether the run is not valid only because it was too short: each operation of some kind was rightly refused or went
 * to a dead node, or no transaction met another one. It needs no trace.
 */
bool why_is_too_short(const struct evidence *);

/* ---- what is wrong with a valid run; the workload's explainer has `slow` --------------------- */

/* Adds which messages the servers exchanged, and why they were so many. The caller sets the title. */
void story_traffic(struct story *, const struct evidence *);
/* Explains the time-outs that silence_warning() has warned of. Returns false if there is no such warning. */
bool why_silence(struct story *, const struct evidence *);
/* The same for the first operation that has ended with error 13. */
bool why_handler_failed(struct story *, const struct evidence *);
/* The same for the first operation that has failed in any way, in a run in which many have. */
bool why_many_failed(struct story *, const struct evidence *);

/* ---- explanations that several workloads use ------------------------------------------- */

why_fn why_counter;   /* for check_counter() */
why_fn why_register;  /* for check_linearizable(); why_register.h lets a workload add to it */
why_fn why_txn;       /* for Elle's checkers */
why_fn why_txn_reply; /* a `wrong_reply`: for a txn_ok that does not repeat its request */
why_fn why_pair;      /* for named errors whose :ops are two operations that contradict each other */
/* For a run that a message storm has ended. Returns false if it is no such run. */
bool why_storm(struct story *, const struct evidence *);
/* For check_set_full(), or for the subject: follows an element that clients add and read by this protocol. */
bool why_set(struct story *, const struct evidence *, const struct value *subject, const struct element_protocol *);
/* A `slow` for check_set_full(): follows the element that took longest on its way to the last node. */
bool why_set_slow(struct story *, const struct evidence *, const struct element_protocol *);

/* ---- what explanations are made of ------------------------------------------------------ */

/* The operation with that index in the history, or NULL. `shown` is the index, or an operation in a result. */
const struct op *evidence_op(const struct evidence *, const struct value *shown);
/* The first example of the first error that the workload's result names, and that name; NULL: there is none. */
const struct value *evidence_error(const struct evidence *, const char **name);
/* What a name in the workload's result means, or NULL. */
const char *evidence_meaning(const struct evidence *, const char *name);
/* Sets the title to the first sentence of an error's meaning, or to its name if it has none. */
void story_title_of_error(struct story *, const struct evidence *, const char *name);
/* Whether the value is somewhere in a message's body. */
bool evidence_contains(const struct value *body, const struct value *);
/* Whether a client's operation has ended without success. False for kinds that never succeed by design. */
bool evidence_has_failed(const struct op *);
/* Whether its client gave up waiting. It also works for a history that was read from a file. */
bool evidence_timed_out(const struct op *);
/* Whether it has ended with one of the evidence's `refusals`. */
bool evidence_is_refusal(const struct evidence *, const struct op *);
/* When it was invoked. */
int64_t evidence_began(const struct evidence *, const struct op *);
/* Whether any fault was injected. */
bool evidence_has_faults(const struct evidence *);
/* Whether no fault of another kind than this one ("partition", "kill") was. */
bool evidence_has_only(const struct evidence *, const char *fault);
/* The last kill of a node (NULL: of any node) between two times, or NULL. */
const struct op *evidence_kill(const struct evidence *, const char *node, int64_t from_ns, int64_t to_ns);
/* Whether any node has sent a message to an endpoint of this kind. */
bool evidence_sends_to(const struct evidence *, enum endpoint_kind);

/* Adds a client's request and the node's reply with their bodies. Either may be NULL. */
void story_exchange(struct story *, const struct evidence *, struct exchange);
/*
 * Explains a run by a final read that has failed, and by what its node did meanwhile. `result` says in a sentence or
 * two what the checker made of that.
 */
void story_final_failure(struct story *, const struct evidence *, const struct op *, const char *result);
/* If a node sent a reply of this type ("add_ok") right after a service had refused its cas, says so, with a hint. */
void story_ignored_cas(struct story *, const struct evidence *, const char *reply);
/* If no chain of messages led from the request of one operation to the answer of a later one, says so. */
void story_contact(struct story *, const struct evidence *, const struct op *earlier, const struct op *later);
/*
 * If an operation was answered without a service, and by less than a majority of the nodes, says by which, and returns
 * how many they are. Otherwise it returns 0.
 */
size_t story_involved(struct story *, const struct evidence *, const struct op *);
/* Whether a chain of messages leads from an operation's request over this node to its reply. */
bool evidence_took_part(const struct evidence *, const char *node, const struct op *);

#endif
