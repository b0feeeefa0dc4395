/*
 * What the checks have found out about one run or history. A check appends facts, and never sees a verdict.
 * judging.h turns the facts into the verdict, and results.h writes them into Jepsen's map.
 */
#ifndef FACTS_H
#define FACTS_H

#include "harness/value/value.h"

struct history;
struct judging;

/* The table in judging.c says what each kind weighs. */
enum fact_kind {
	/* What Jepsen's checkers say. */
	FACT_ANOMALY,     /* the workload's checker rejects the history */
	FACT_UNDECIDED,   /* a checker has no verdict */
	FACT_TOO_FEW,     /* it has none, since the history lacks some operations */
	FACT_TOO_SHORT,   /* a kind of operation never succeeded, or no transaction depends on another */
	FACT_UNAVAILABLE, /* too few operations succeeded for --availability */

	/* What Jepsen overlooks. */
	FACT_NEVER_SUCCEEDS, /* the program is to blame that a kind of operation never succeeded (proof.h) */
	FACT_NO_SUBKIND,     /* a subkind of operation never succeeded */
	FACT_BROKEN_RULE,    /* see rules.h. The evidence is an example, if it has one */
	FACT_FINAL_ANOMALY,  /* the checker rejects the reads of the inspection. The evidence is its result */
	FACT_NO_REPLY,       /* see no_reply.h */
	FACT_REFUSALS,       /* systematic ones (refusals.h) */
	FACT_SOME_REFUSALS,  /* others */
	FACT_ALWAYS_REFUSED, /* see refusing.h */
	FACT_NO_FINAL_READ,  /* a node has failed all its final reads */
	FACT_UNINSPECTED,    /* the same for those of the inspection */

	/* What only a run can see. */
	FACT_VIOLATION,      /* of the protocol */
	FACT_CLAIM,          /* a node has broken one */
	FACT_STORM,          /* the evidence is its part of the results */
	FACT_LIVENESS,       /* the run has failed --liveness */
	FACT_MEMBERSHIP,     /* the members cannot change */
	FACT_BUDGET,         /* the run has missed one */
	FACT_STORED_FAILURE, /* the results of a stored run show a failure that its history cannot show */
	FACT_UNTESTED,       /* the run has not tested what it was to test */
	FACT_INCOMPLETE,     /* the same for a part that Maelstrom does not test */
	FACT_NO_CHECKED,     /* the checked build could not run */

	/* What a correct node may do, too. The entries of the evidence join the workload's result. */
	FACT_WARNING,
	FACT_SILENCE,  /* requests have timed out without a fault */
	FACT_LATE,     /* data was late, but not lost */
	FACT_DIVERGED, /* eddy's way would have had another run (protocol_has_diverged()) */

	FACT_KINDS
};

/* Only the kind is required. All that it points to must last as long as the facts. */
struct fact {
	enum fact_kind kind;
	const char *signature;         /* the kind of finding, as ranks.h and failure signatures name it */
	const char *text;              /* a clause for people */
	const char *overlooked;        /* a clause for the line with both verdicts: "valid for Maelstrom, but ..." */
	const struct value *witnesses; /* see ranks_witness(). A warning that has them can be chosen with --fail-on */
	const struct value *evidence;  /* a map for the results */
	int64_t count;                 /* how often a rule was broken */
	bool is_slow;                  /* it is only about progress, although other facts of its kind are not */

	/* These two decide only what the results show, and never the verdict. */
	bool is_minor; /* they leave it out after a doubt or a proof, unless it is a proof itself */
	bool yields;   /* they show it as the failure only if there is no other proof */
};

/* Zero-initialise it, and set the arena. */
struct facts {
	struct arena *arena;
	const struct value *parts; /* the map of each checker by its name, as in results.edn; NULL: there is none yet */
	struct fact *items;        /* in the order in which the results show them */
	size_t count, capacity;
};

void facts_add(struct facts *, struct fact);
/* Adds a FACT_WARNING, unless the text is NULL. */
void facts_warn(struct facts *, const char *text);
/* Adds or replaces the map of one checker. */
void facts_put_part(struct facts *, const char *name, const struct value *part);
/*
 * Begins with the results of check_all() or check_one(), and adds what they say. `lacks_operations` is whether that may
 * be why the workload's checker has no verdict.
 */
void facts_add_checkers(struct facts *, const struct value *results, bool lacks_operations);
/* If a history is `unfinished`, adds that doubt with the part :run, and tells the judging whether it lacks its end. */
void facts_add_unfinished(struct facts *, struct judging *, const struct history *);
/* Returns the reason why a run is unknown in which no operation of this kind has succeeded. */
const char *facts_too_short(struct facts *, const char *kind);
/* Returns a map with one entry, as evidence. */
const struct value *facts_entry(struct facts *, const char *key, const struct value *);

/* Returns the first fact of a kind, or NULL. */
const struct fact *facts_find(const struct facts *, enum fact_kind);
/* Returns what the workload's checker has said, or NULL if it has not run. */
const struct value *facts_workload(const struct facts *);

#endif
