/* The tables of the two ways, and the function that turns facts into a verdict. */
#include "judging.h"

#include "check.h"

/* What else decides the weight of a kind of fact. */
enum trait {
	RANKED = 1 << 0,    /* --fail-on and --graver-than apply to its signature */
	IF_CHOSEN = 1 << 1, /* with any --fail-on, it has eddy's weight in both ways */
	IF_LACKED = 1 << 2, /* the same for a workload that Maelstrom lacks */
	IF_LONG = 1 << 3,   /* it weighs nothing in a short run */
	IF_ENDED = 1 << 4,  /* it is at most a doubt if the history has broken off */
	SLOW = 1 << 5,      /* the same if the machine has stalled */
};

static const struct row {
	const char *name;
	enum weight weights[WAYS]; /* in eddy's way, and in Maelstrom's */
	unsigned traits;
} rows[FACT_KINDS] = {
    [FACT_ANOMALY] = {"anomaly", {WEIGHT_PROOF, WEIGHT_PROOF}},
    [FACT_UNDECIDED] = {"undecided", {WEIGHT_DOUBT, WEIGHT_DOUBT}},
    [FACT_TOO_FEW] = {"too-few", {WEIGHT_DOUBT, WEIGHT_DOUBT}, IF_LONG},
    [FACT_TOO_SHORT] = {"too-short", {WEIGHT_DOUBT, WEIGHT_PROOF}, IF_LONG | IF_ENDED | SLOW},
    [FACT_UNAVAILABLE] = {"unavailable", {WEIGHT_PROOF, WEIGHT_PROOF}, IF_ENDED | SLOW},

    [FACT_NEVER_SUCCEEDS] = {"never-succeeds", {WEIGHT_PROOF, WEIGHT_NONE}, IF_ENDED | SLOW},
    [FACT_NO_SUBKIND] = {"no-subkind", {WEIGHT_DOUBT, WEIGHT_NONE}, IF_LONG},
    [FACT_BROKEN_RULE] = {"broken-rule", {WEIGHT_PROOF, WEIGHT_WARNING}, RANKED | IF_CHOSEN},
    [FACT_FINAL_ANOMALY] = {"final-anomaly", {WEIGHT_PROOF, WEIGHT_WARNING}, RANKED | IF_CHOSEN},
    [FACT_NO_REPLY] = {"no-reply", {WEIGHT_PROOF, WEIGHT_WARNING}, RANKED | IF_CHOSEN},
    [FACT_REFUSALS] = {"refusals", {WEIGHT_PROOF, WEIGHT_WARNING}, IF_LACKED},
    [FACT_SOME_REFUSALS] = {"some-refusals", {WEIGHT_WARNING, WEIGHT_WARNING}},
    [FACT_ALWAYS_REFUSED] = {"always-refused", {WEIGHT_PROOF, WEIGHT_WARNING}, SLOW},
    [FACT_NO_FINAL_READ] = {"no-final-read", {WEIGHT_DOUBT, WEIGHT_WARNING}, IF_CHOSEN | IF_LACKED},
    [FACT_UNINSPECTED] = {"uninspected", {WEIGHT_DOUBT, WEIGHT_WARNING}, IF_CHOSEN},

    [FACT_VIOLATION] = {"violation", {WEIGHT_PROOF, WEIGHT_WARNING}, RANKED},
    [FACT_CLAIM] = {"claim", {WEIGHT_PROOF, WEIGHT_NONE}},
    [FACT_STORM] = {"storm", {WEIGHT_PROOF, WEIGHT_WARNING}},
    [FACT_LIVENESS] = {"liveness", {WEIGHT_PROOF, WEIGHT_PROOF}, SLOW},
    [FACT_MEMBERSHIP] = {"membership", {WEIGHT_PROOF, WEIGHT_PROOF}, SLOW},
    [FACT_BUDGET] = {"budget", {WEIGHT_PROOF, WEIGHT_PROOF}, SLOW},
    [FACT_STORED_FAILURE] = {"stored-failure", {WEIGHT_PROOF, WEIGHT_PROOF}},
    [FACT_UNTESTED] = {"untested", {WEIGHT_DOUBT, WEIGHT_DOUBT}},
    [FACT_INCOMPLETE] = {"incomplete", {WEIGHT_DOUBT, WEIGHT_WARNING}},
    [FACT_NO_CHECKED] = {"no-checked-build", {WEIGHT_DOUBT, WEIGHT_NONE}},

    [FACT_WARNING] = {"warning", {WEIGHT_WARNING, WEIGHT_WARNING}},
    [FACT_SILENCE] = {"silence", {WEIGHT_WARNING, WEIGHT_WARNING}},
    [FACT_LATE] = {"late", {WEIGHT_WARNING, WEIGHT_WARNING}},
    [FACT_DIVERGED] = {"diverged", {WEIGHT_WARNING, WEIGHT_WARNING}},
};

static const struct conduct conducts[WAYS] = {
    [WAY_EDDY] = {.excuses_late = true,
	.keeps_surrogates = true,
	.rechecks_refusals = true,
	.needs_final_reads = true,
	.excuses_stalls = true,
	.pools_seeds = true},
    [WAY_MAELSTROM] = {.cuts_nodes_off = true,
	.keeps_queue = true,
	.delivers_unswapped = true,
	.tolerates_bugs_in_c = true,
	.has_fixed_limits = true},
};

const struct conduct *
judging_conduct(enum way way)
{
	return &conducts[way];
}

enum weight
judging_usual(enum way way, enum fact_kind kind)
{
	return rows[kind].weights[way];
}

const char *
judging_name(enum fact_kind kind)
{
	return rows[kind].name;
}

/* ---- one fact ---------------------------------------------------------------------------- */

static bool
has_trait(const struct fact *fact, enum trait trait)
{
	return (rows[fact->kind].traits & trait) != 0;
}

bool
judging_is_slow(const struct fact *fact)
{
	return has_trait(fact, SLOW) || fact->is_slow;
}

bool
judging_chooses(const struct judging *j, const struct fact *fact)
{
	return !has_trait(fact, RANKED) && fact->witnesses != NULL && j->choice.fail_on != NULL &&
	       fact->signature != NULL && strcmp(fact->signature, j->choice.fail_on) == 0;
}

bool
judging_choose(struct rank_choice choice, const char *kind, bool usually)
{
	if (!ranks_can_choose(kind) || (usually && ranks_severity(kind) <= SEVERITY_FAILURE))
		return usually;
	if (choice.fail_on != NULL)
		return strcmp(choice.fail_on, kind) == 0;
	return usually && (choice.graver_than == NULL || ranks_severity(kind) < ranks_severity(choice.graver_than));
}

enum weight
judging_weigh(const struct judging *j, const struct fact *fact)
{
	const bool is_eddys = (has_trait(fact, IF_CHOSEN) && j->choice.fail_on != NULL) ||
			      (has_trait(fact, IF_LACKED) && j->maelstrom_lacks);
	const bool is_excused = (has_trait(fact, IF_ENDED) && j->is_unfinished) ||
				(judging_is_slow(fact) && j->is_stalled && conducts[j->way].excuses_stalls);
	enum weight weight = judging_usual(is_eddys ? WAY_EDDY : j->way, fact->kind);

	if (has_trait(fact, IF_LONG) && j->is_short)
		return WEIGHT_NONE;
	if (has_trait(fact, RANKED)) {
		const bool usually = weight == WEIGHT_PROOF && ranks_severity(fact->signature) != SEVERITY_NOTE;

		weight = judging_choose(j->choice, fact->signature, usually) ? WEIGHT_PROOF : WEIGHT_WARNING;
	} else if (judging_chooses(j, fact)) {
		weight = WEIGHT_PROOF;
	}
	return weight == WEIGHT_PROOF && is_excused ? WEIGHT_DOUBT : weight;
}

/* ---- all facts --------------------------------------------------------------------------- */

enum verdict
judging_verdict(const struct judging *j, const struct facts *facts)
{
	enum verdict verdict = VERDICT_VALID;

	for (size_t i = 0; i < facts->count; i++) {
		const enum weight weight = judging_weigh(j, &facts->items[i]);

		if (weight == WEIGHT_PROOF)
			return VERDICT_INVALID;
		if (weight == WEIGHT_DOUBT)
			verdict = VERDICT_UNKNOWN;
	}
	return verdict;
}

const char *
judging_reason(const struct judging *j, const struct facts *facts)
{
	struct judging unstalled = *j;

	unstalled.is_stalled = false;
	if (judging_verdict(j, facts) != VERDICT_UNKNOWN)
		return NULL;
	if (judging_verdict(&unstalled, facts) == VERDICT_INVALID)
		return JUDGING_STALLED;
	for (size_t i = 0;; i++)
		if (judging_weigh(j, &facts->items[i]) == WEIGHT_DOUBT)
			return facts->items[i].text;
}

bool
judging_has_proof(const struct judging *j, const struct facts *facts)
{
	for (size_t i = 0; i < facts->count; i++) {
		const struct fact *fact = &facts->items[i];

		if (judging_weigh(j, fact) == WEIGHT_PROOF && !fact->yields && !judging_chooses(j, fact))
			return true;
	}
	return false;
}

/* ---- for checkers ------------------------------------------------------------------------ */

bool
judging_is_strict(const struct check_options *options)
{
	return options->strict || options->choice.fail_on != NULL;
}

bool
judging_fails(const struct check_options *options, const char *kind)
{
	const struct judging j = {.way = options->strict ? WAY_EDDY : WAY_MAELSTROM, .choice = options->choice};

	return judging_weigh(&j, &(struct fact){.kind = FACT_BROKEN_RULE, .signature = kind}) == WEIGHT_PROOF;
}
