/*
 * The findings that are the same in all workloads. They need a finding that has a transcript. Those that return false
 * have nothing to say, and leave it alone.
 */
#ifndef FINDING_RUN_H
#define FINDING_RUN_H

#include "finding.h"

struct trace;

/* ---- finding_run.c ---- */

/*
 * Of a run that is not valid. If several checkers complain, it takes the failure from which the others tend to follow:
 * first a protocol violation, then a kind of request that always gets error 10, 12 or 13, then the workload's anomaly,
 * and then operations that had to succeed and did not. If those got no reply, the first such request is the finding.
 */
finding_fn finding_of_run;
/* Of the operations that have a key, or else a value, in any run. */
bool finding_of_subject(struct finding *, const struct value *);

/* ---- finding_budget.c ---- */

#define FINDING_BUDGETS_KEY "budgets" /* in the results of a run that has missed one */

/* Returns the part of the results that keeps such a finding. Its messages are those of the trace. */
struct value *finding_budget_result(struct arena *, const struct finding *, const struct trace *);
/* Makes that finding again. */
finding_fn finding_of_budget;

/* ---- finding_traffic.c ---- */

/* Counts the messages between servers, and marks the requests that repeat most. The caller sets the title. */
void finding_of_traffic(struct finding *);

/* ---- finding_short.c ---- */

/*
 * Whether the run is not valid only because it was too short: each operation of some kind was rightly refused or went
 * to a dead node, or no transaction met another one.
 */
bool evidence_is_too_short(const struct evidence *);
/* Of such a run. */
finding_fn finding_of_short_run;

/* ---- finding_stall.c ---- */

/* Of operations that had to succeed, and did not. */
finding_fn finding_of_stall;
/* Of the time-outs that silence_warning() has warned of, in a valid run. */
finding_fn finding_of_silence;
/* Of a kind of operation that never succeeded, and whose last failure `counts`. */
bool finding_of_never(struct finding *, const struct evidence *, bool (*counts)(const struct op *));
/* Of one failed operation, which may be NULL. The title is the summary, and how it failed. */
bool finding_of_failed(struct finding *, const struct evidence *, const struct op *, const char *summary);
/* The first operation that failed and `counts`, or NULL. Right refusals, and those at a killed node, come last. */
const struct op *evidence_first_failure(const struct evidence *, bool (*counts)(const struct op *));
/* Whether an operation ended with a malformed reply, or with error 10, 12 or 13. */
bool evidence_is_unhandled(const struct op *);

/* ---- finding_unanswered.c ---- */

/* Of the completion of an operation that lacks an answer, or NULL. It replaces all that the finding had. */
bool finding_of_unanswered(struct finding *, const struct op *);
/* Of the request of this type with which the set-up of a node has failed. */
bool finding_of_unanswered_set_up(struct finding *, const char *node, const char *type, enum unanswered_way);
/*
 * Replaces a finding that objects only to operations without an answer by that of the first such request, unless a
 * fault excuses it, or its node may merely be slow. A checker's finding about what nodes have answered stays.
 */
void finding_prefer_unanswered(struct finding *, const struct evidence *);
/* Adds a sentence and a witness if an operation has failed, and a reply on its way went to the wrong address. */
void finding_add_misdirected(struct finding *, const struct transcript *);
/* Adds what a replay has seen: the name of the request's handler, and the place of its node_defer(). "": unknown. */
void finding_name_handler(struct finding *, const char *handler, const char *deferral);

/* ---- finding_silent.c ---- */

/* Adds a sentence to any finding if nodes have stopped answering for good, and sets `silent`. */
void finding_add_silent_nodes(struct finding *, const struct transcript *);

/* ---- finding_protocol.c ---- */

/* Of a protocol violation from which other failures follow, such as a reply of the wrong form. */
finding_fn finding_of_violation;
/* Of the first violation of a rule (struct breach) by a node, also if it is only a warning. NULL: by any node. */
bool finding_of_rule(struct finding *, const struct evidence *, const char *rule, const char *node);
/* Returns whether a run has failed for a stall, and otherwise only for slight findings that cannot have caused that. */
bool findings_yield_to_stall(const struct value *results);
/*
 * Returns the broken promises in the results of a failed run, which may be NULL, that finding_of_run() does not tell.
 * --fail-on explains each of them. `rule` is that of the run's finding, and may be NULL.
 */
struct ranked_list findings_beside_failure(struct arena *, const struct value *results, const char *rule);

#endif
