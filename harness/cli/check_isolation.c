/* A checker looks only for the anomalies of its models. So a result rules out models, but proves none beside those. */
#include "check_isolation.h"

#include "check_run.h"
#include "harness/check/elle/consistency.h"
#include "harness/check/results.h"
#include "harness/explain/finding.h"
#include "harness/run/judge/judge.h"

static const char *const usual[ISOLATION_MODELS] = {"strict-serializable", "serializable", "snapshot-isolation",
    "repeatable-read", "read-committed", "read-uncommitted"};

/* What the results so far have proved, as sets of models. */
struct proofs {
	uint64_t kept, broken;
};

static void
learn(struct proofs *proofs, const struct value *result, const char *const *models)
{
	const struct value *broken = value_get(result, "not");

	for (; verdict_of(result) == VERDICT_VALID && *models != NULL; models++)
		model_find(*models, &proofs->kept);
	for (size_t i = 0; verdict_of(result) == VERDICT_INVALID && i < evidence_length(broken); i++)
		model_find(evidence_name(evidence_item(broken, i)), &proofs->broken);
	proofs->kept = models_implied_by(proofs->kept);
	proofs->broken = models_implying(proofs->broken);
}

static enum verdict
judge_by(const char *name, struct proofs *proofs, const struct history *history, const struct options *options)
{
	const char *models[] = {name, NULL};
	struct check_options check = judge_options(&options->test);
	struct arena arena = {0};
	struct judgement judgement;
	const struct value *result;
	enum verdict verdict;
	uint64_t model = 0;

	model_find(name, &model);
	if ((model & (proofs->kept | proofs->broken)) != 0)
		return (model & proofs->broken) != 0 ? VERDICT_INVALID : VERDICT_VALID;
	check.consistency_models = models;
	check.directory = NULL;
	judgement = check_judge(&arena, history, options, &check);
	result = value_get(results_write(&judgement.judging, &judgement.facts), "workload");
	verdict = verdict_of(result);
	learn(proofs, result, models);
	arena_free(&arena);
	return verdict;
}

struct isolation
check_isolation(struct arena *arena, const struct judgement *judgement, const struct options *options)
{
	const char *const *given = options->test.check.consistency_models;
	const char *const *asked = given != NULL ? given : FUNCTIONS(usual[0]);
	struct isolation models = {0};
	struct proofs proofs = {0};
	const char *kept[ISOLATION_MODELS];
	size_t count = 0;

	if (judgement->histories == NULL || !recognition_lists(judgement->histories->flags, "anomalies") ||
	    *asked == NULL)
		return models;
	learn(&proofs, value_get(judgement->results, "workload"), asked);
	for (; *asked != NULL; asked++)
		models.judged = words_join(arena, models.judged, ",", *asked);
	for (size_t i = 0; i < ISOLATION_MODELS; i++) {
		models.usual[i].name = usual[i];
		models.usual[i].verdict = judge_by(usual[i], &proofs, judgement->history, options);
		if (models.usual[i].verdict == VERDICT_VALID)
			kept[count++] = usual[i];
	}
	models.words =
	    arena_printf(arena, "The consistency model is %s%s. Among the usual models, the history satisfies %s.",
		models.judged, check_has_flag(options, "consistency-models") ? "" : ", which is eddy's default",
		count > 0 ? words_list(arena, kept, count) : "none");
	return models;
}
