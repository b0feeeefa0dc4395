/* Begins an analysis, collects its anomalies, and makes the result (elle.txn/result-map). */
#include "elle.h"

#include <stdlib.h>
#include <string.h>

#include "elle_internal.h"
#include "harness/value/sentence.h"
#include "memory.h"

/* ---- beginning and end --------------------------------------------------------------------- */

bool
elle_fail(struct elle *elle, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	if (elle->error == NULL)
		elle->error = arena_vprintf(elle->arena, fmt, ap);
	va_end(ap);
	return false;
}

const struct value *
elle_failed(struct elle *elle)
{
	return check_failed(elle->arena, "%s", elle->error);
}

static uint64_t
models_asked_for(struct elle *elle, const struct check_options *options)
{
	const char *const *name = options->consistency_models;
	uint64_t models = 0;

	if (name == NULL)
		return SET_OF(MODEL_STRONG_SERIALIZABLE);
	for (; *name != NULL; name++)
		if (!model_find(*name, &models))
			elle_fail(elle, "there is no consistency model %s", *name);
	return models;
}

static uint64_t
anomalies_asked_for(struct elle *elle, const struct check_options *options)
{
	uint64_t anomalies = 0;

	for (const char *const *name = options->anomalies; name != NULL && *name != NULL; name++)
		if (!anomaly_find(*name, &anomalies))
			elle_fail(elle, "there is no anomaly %s", *name);
	return anomalies_implying(anomalies);
}

void
elle_init(struct elle *elle, struct arena *arena, const struct history *history, const struct check_options *options,
    const struct elle_workload *workload, void *state)
{
	*elle = (struct elle){.arena = arena, .history = history, .workload = workload, .state = state};
	elle->directory = options->directory;
	elle->latest = options->latest_elle;
	elle->prohibited =
	    anomalies_prohibited_by(models_asked_for(elle, options)) | anomalies_asked_for(elle, options);
	elle->reportable = elle->prohibited | ANOMALIES_UNKNOWN;
}

void
elle_free(struct elle *elle)
{
	elle_read_free(elle);
	free(elle->edges);
	graph_free(&elle->graph);
}

/* ---- anomalies ------------------------------------------------------------------------------- */

bool
elle_is_reportable(const struct elle *elle, enum anomaly anomaly)
{
	return (elle->reportable & SET_OF(anomaly)) != 0;
}

void
elle_report(struct elle *elle, enum anomaly anomaly, const struct value *value)
{
	if (elle->anomalies[anomaly] == NULL)
		elle->anomalies[anomaly] = value_collection(elle->arena, VALUE_VECTOR);
	value_push(elle->arena, elle->anomalies[anomaly], value);
}

const struct value *
elle_txn_value(const struct elle *elle, uint32_t txn)
{
	const struct elle_txn *t = &elle->txns[txn];

	return op_value(elle->arena, &elle->history->ops[t->complete != ELLE_NONE ? t->complete : t->invoke]);
}

const struct value *
elle_mop_value(const struct elle *elle, uint32_t txn, uint32_t mop)
{
	const struct elle_txn *t = &elle->txns[txn];

	return elle->history->ops[t->complete != ELLE_NONE ? t->complete : t->invoke].value->items[mop];
}

/* Returns for each version whether it may be read. Free it with free(). */
static bool *
find_written(const struct elle *elle, const struct value *initial)
{
	bool *written = memory_zero(elle->version_count);

	for (uint32_t i = 0; i < elle->mop_count; i++)
		if (elle->mops[i].write && elle->mops[i].count > 0)
			written[elle->elements[elle->mops[i].first]] = true;
	for (uint32_t version = 0; version < elle->version_count && !elle->workload->lists; version++)
		written[version] |= elle->version_values[version]->type == VALUE_NIL ||
				    (initial != NULL && value_equal(elle->version_values[version], initial));
	return written;
}

static const char *
unwritten_in(const struct elle *elle, const struct elle_txn *txn, const bool *written)
{
	for (uint32_t i = 0; i < txn->done.count; i++) {
		const struct elle_mop *mop = elle_mop(elle, txn->done, i);

		for (uint32_t k = mop->first; k < mop->first + mop->count; k++)
			if (!written[elle->elements[k]])
				return arena_printf(elle->arena,
				    SENTENCE("elle-unwritten operation value key",
					"operation %lld read %s from key %s, which nobody wrote"),
				    (long long)elle->history->ops[txn->complete].index,
				    check_text(elle->arena, elle->version_values[elle->elements[k]]),
				    check_text(elle->arena, elle->keys[mop->key]));
	}
	return NULL;
}

const struct value *
elle_find_unwritten(const struct elle *elle, const struct value *result, const struct check_options *options)
{
	bool *written = find_written(elle, options->initial);
	const char *what = NULL;

	for (uint32_t txn = 0; txn < elle->completed && what == NULL; txn++)
		if (elle->txns[txn].type == OP_OK)
			what = unwritten_in(elle, &elle->txns[txn], written);
	free(written);
	if (what == NULL)
		return result;
	if (!elle->workload->lists && options->nodes != NULL)
		what = arena_printf(elle->arena, "%s (an empty key must read as null)", what);
	return check_overlooked(elle->arena, result, options, RANKS_UNWRITTEN, what);
}

/* ---- the result --------------------------------------------------------------------------------- */

static uint64_t
found(const struct elle *elle)
{
	uint64_t anomalies = 0;

	for (int a = 0; a < ANOMALY_COUNT; a++)
		if (elle->anomalies[a] != NULL)
			anomalies |= SET_OF(a);
	return anomalies;
}

/*
 * Removes anomalies that only say that some cycle rules out a model, if another anomaly, which can
 * be shown, rules out the same model.
 */
static uint64_t
without_redundant(uint64_t anomalies)
{
	uint64_t ruled_out = models_ruled_out_by(anomalies & ~elle_existing_anomalies());

	return anomalies & ~elle_existing_anomalies_of(ruled_out);
}

static const struct value *
anomalies_map(const struct elle *elle, uint64_t anomalies)
{
	struct value *map = value_collection(elle->arena, VALUE_MAP);

	for (int a = 0; a < ANOMALY_COUNT; a++)
		if ((anomalies & SET_OF(a)) != 0)
			value_put_keyword(elle->arena, map, anomaly_name(a),
			    a == ANOMALY_EMPTY_TRANSACTION_GRAPH ? &value_true : elle->anomalies[a]);
	return map;
}

const struct value *
elle_result(struct elle *elle)
{
	struct value *result = value_collection(elle->arena, VALUE_MAP);
	uint64_t all = found(elle), shown = without_redundant(all & elle->reportable);
	const struct value *anomalies = anomalies_map(elle, shown);
	enum verdict verdict = VERDICT_VALID;

	if (elle->error != NULL)
		return elle_failed(elle);
	if (shown != 0)
		verdict = (all & elle->prohibited) != 0 ? VERDICT_INVALID : VERDICT_UNKNOWN;
	value_put_keyword(elle->arena, result, "valid?", verdict_value(verdict));
	if (shown == 0)
		return result;
	value_put_keyword(elle->arena, result, "anomaly-types", anomalies_value(elle->arena, shown));
	value_put_keyword(elle->arena, result, "anomalies", anomalies);
	put_boundary(elle->arena, result, all);
	value_put_keyword(elle->arena, result, "eddy/explanation", elle_explanation(elle, anomalies));
	return result;
}
