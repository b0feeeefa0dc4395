/*
 * A run is judged in one of two ways. In eddy's way, all that eddy proves to be broken fails the run. In Maelstrom's
 * way, only Jepsen's checkers do. There is no third way, and the tables in judging.c have all that differs between the
 * two. docs/reference/verdicts.md shows them to users.
 */
#ifndef JUDGING_H
#define JUDGING_H

#include "facts.h"
#include "ranks.h"

struct check_options;

/* In rising order: of several verdicts, the worst counts (jepsen.checker/merge-valid). */
enum verdict { VERDICT_VALID, VERDICT_UNKNOWN, VERDICT_INVALID };

enum way { WAY_EDDY, WAY_MAELSTROM, WAYS };

/* What a fact amounts to, in rising order. */
enum weight { WEIGHT_NONE, WEIGHT_WARNING, WEIGHT_DOUBT, WEIGHT_PROOF };

/* The way, and the circumstances that change what a fact weighs. */
struct judging {
	enum way way;
	struct rank_choice choice;
	bool maelstrom_lacks; /* the workload, so Maelstrom has no verdict to follow */
	bool is_short;        /* the run is a scenario or one of many, so it need not show everything */
	bool is_unfinished;   /* the history has broken off, so whatever has not succeeded yet still might */
	bool is_stalled;      /* the machine has stalled, which may explain any lack of progress */
};

#define JUDGING_STALLED "the nodes were too slow, but the machine stalled. Repeat the run, or simulate it"

/* Returns invalid if any fact is a proof, unknown if any is a doubt, and otherwise valid. All verdicts come from here.
 */
enum verdict judging_verdict(const struct judging *, const struct facts *);
/* Returns what one fact weighs. That does not depend on any other fact. */
enum weight judging_weigh(const struct judging *, const struct fact *);
/* Returns why the verdict is unknown. That is NULL if it is not, or if a checker's own map has the reason. */
const char *judging_reason(const struct judging *, const struct facts *);
/* Returns whether a fact is a proof that does not yield. Further checks can then change nothing, and may be left out.
 */
bool judging_has_proof(const struct judging *, const struct facts *);
/* Returns whether a fact is a warning that --fail-on has made a proof. */
bool judging_chooses(const struct judging *, const struct fact *);
/* Returns whether a fact only says that something came late or never. */
bool judging_is_slow(const struct fact *);
/* Returns the name under which a stored run keeps a kind of fact. It must never change. */
const char *judging_name(enum fact_kind);

/* What a run does in each way, beyond weighing its facts. */
struct conduct {
	bool cuts_nodes_off;      /* a node is ignored after a line that Maelstrom cannot deliver */
	bool excuses_late;        /* a reply to a closed client is no violation after a kill or a pause */
	bool keeps_queue;         /* see net_keep_for_down_nodes() */
	bool keeps_surrogates;    /* see struct server_events */
	bool delivers_unswapped;  /* the same */
	bool tolerates_bugs_in_c; /* a memory error or a data race is only a warning, unless the program crashes */
	bool has_fixed_limits;    /* Maelstrom's limits on final reads, and on lin-kv's clients, are never raised */
	bool rechecks_refusals;   /* see rechecks.h */
	bool needs_final_reads;   /* no value counts as lost unless some final read has succeeded */
	bool excuses_stalls;      /* see `is_stalled` */
	bool pools_seeds;         /* the runs of a sweep are short, and need a success of each kind only together */
};

const struct conduct *judging_conduct(enum way);
/* Returns what a kind of fact weighs in a way, in the usual circumstances. */
enum weight judging_usual(enum way, enum fact_kind);

/* ---- for checkers ---- */

/* Returns whether what Jepsen's checker overlooks decides the verdict. So it does with --fail-on. */
bool judging_is_strict(const struct check_options *);
/* Returns whether such a finding of this kind (ranks.h) is a proof. */
bool judging_fails(const struct check_options *, const char *kind);
/* The same for any finding. `usually`: whether it would be without a choice. No choice excuses one of the first rank.
 */
bool judging_choose(struct rank_choice, const char *kind, bool usually);

#endif
