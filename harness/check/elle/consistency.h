/*
 * Consistency models and anomalies: which anomalies a model forbids, and which models a set of
 * anomalies rules out. This is the lattice of elle.consistency-model, with Elle's names and
 * choices.
 *
 * The definitions are Adya's ("Weak Consistency", 1999), extended from Bailis et al. ("Highly
 * Available Transactions", 2013), Cerone et al. ("A Framework for Transactional Consistency Models
 * with Atomic Visibility", 2015) and Daudjee and Salem ("Lazy Database Replication with Snapshot
 * Isolation", 2006). jepsen.io/consistency has a map of how models imply one another.
 *
 * A set of models or anomalies is a uint64_t with one bit for each enumerator.
 */
#ifndef CONSISTENCY_H
#define CONSISTENCY_H

#include <stdint.h>

#include "harness/value/value.h"

#define SET_OF(member) (UINT64_C(1) << (member))

/* ---- models ------------------------------------------------------------------ */

/* One enumerator for each model, whatever its names, sorted by friendly name. */
enum model {
	MODEL_1SR,
	MODEL_PRAM,
	MODEL_CAUSAL,
	MODEL_CAUSAL_CERONE,
	MODEL_CONSISTENT_VIEW,
	MODEL_CURSOR_STABILITY,
	MODEL_FORWARD_CONSISTENT_VIEW,
	MODEL_LINEARIZABLE,
	MODEL_MONOTONIC_ATOMIC_VIEW,
	MODEL_MONOTONIC_READS,
	MODEL_MONOTONIC_SNAPSHOT_READ,
	MODEL_MONOTONIC_VIEW,
	MODEL_MONOTONIC_WRITES,
	MODEL_PARALLEL_SNAPSHOT_ISOLATION,
	MODEL_PREFIX,
	MODEL_READ_ATOMIC,
	MODEL_READ_COMMITTED,
	MODEL_READ_UNCOMMITTED,
	MODEL_READ_YOUR_WRITES,
	MODEL_REPEATABLE_READ,
	MODEL_SEQUENTIAL,
	MODEL_SERIALIZABLE,
	MODEL_SESSION_SERIALIZABLE,
	MODEL_SNAPSHOT_ISOLATION,
	MODEL_STRONG_READ_COMMITTED,
	MODEL_STRONG_READ_UNCOMMITTED,
	MODEL_STRONG_SERIALIZABLE, /* also called strict serializable */
	MODEL_STRONG_SESSION_READ_COMMITTED,
	MODEL_STRONG_SESSION_READ_UNCOMMITTED,
	MODEL_STRONG_SESSION_SERIALIZABLE,
	MODEL_STRONG_SESSION_SNAPSHOT_ISOLATION,
	MODEL_STRONG_SNAPSHOT_ISOLATION,
	MODEL_UPDATE_ATOMIC,
	MODEL_UPDATE_SERIALIZABLE,
	MODEL_VIEW_SERIALIZABLE,
	MODEL_WRITES_FOLLOW_READS,
	MODEL_COUNT
};

/* All names that --consistency-models accepts, friendly ones and Adya's, sorted. The last name is NULL. */
extern const struct model_name {
	const char *name;
	enum model model;
} model_names[];

/* Adds the model with this name to a set. Returns false if there is none. */
bool model_find(const char *name, uint64_t *models);
/* The model's friendly name. */
const char *model_name(enum model);

/* ---- anomalies --------------------------------------------------------------- */

/* Sorted by name. */
enum anomaly {
	ANOMALY_G_MSR,
	ANOMALY_G_SI,
	ANOMALY_G_SIB,
	ANOMALY_G_CURSOR,
	ANOMALY_G_MONOTONIC,
	ANOMALY_G_NONADJACENT,
	ANOMALY_G_NONADJACENT_ITEM,
	ANOMALY_G_NONADJACENT_ITEM_PROCESS,
	ANOMALY_G_NONADJACENT_ITEM_REALTIME,
	ANOMALY_G_NONADJACENT_PROCESS,
	ANOMALY_G_NONADJACENT_REALTIME,
	ANOMALY_G_SINGLE,
	ANOMALY_G_SINGLE_ITEM,
	ANOMALY_G_SINGLE_ITEM_PROCESS,
	ANOMALY_G_SINGLE_ITEM_REALTIME,
	ANOMALY_G_SINGLE_PROCESS,
	ANOMALY_G_SINGLE_REALTIME,
	ANOMALY_G_UPDATE,
	ANOMALY_G0,
	ANOMALY_G0_PROCESS,
	ANOMALY_G0_REALTIME,
	ANOMALY_G1,
	ANOMALY_G1_PROCESS,
	ANOMALY_G1_REALTIME,
	ANOMALY_G1A,
	ANOMALY_G1B,
	ANOMALY_G1C,
	ANOMALY_G1C_PROCESS,
	ANOMALY_G1C_REALTIME,
	ANOMALY_G2,
	ANOMALY_G2_ITEM,
	ANOMALY_G2_ITEM_PROCESS,
	ANOMALY_G2_ITEM_REALTIME,
	ANOMALY_G2_PROCESS,
	ANOMALY_G2_REALTIME,
	ANOMALY_GSI,
	ANOMALY_GSIA,
	ANOMALY_GSIB,
	ANOMALY_PL_1_CYCLE_EXISTS,
	ANOMALY_PL_2_CYCLE_EXISTS,
	ANOMALY_PL_2_99_CYCLE_EXISTS,
	ANOMALY_PL_3_CYCLE_EXISTS,
	ANOMALY_PL_SI_CYCLE_EXISTS,
	ANOMALY_PL_SS_CYCLE_EXISTS,
	ANOMALY_CYCLE_SEARCH_TIMEOUT,
	ANOMALY_CYCLIC_VERSIONS,
	ANOMALY_DIRTY_UPDATE,
	ANOMALY_DUPLICATE_ELEMENTS,
	ANOMALY_EMPTY_TRANSACTION_GRAPH,
	ANOMALY_FUTURE_READ,
	ANOMALY_INCOMPATIBLE_ORDER,
	ANOMALY_INTERNAL,
	ANOMALY_LOST_UPDATE,
	ANOMALY_PREDICATE_READ_MISS,
	ANOMALY_STRONG_PL_1_CYCLE_EXISTS,
	ANOMALY_STRONG_PL_2_CYCLE_EXISTS,
	ANOMALY_STRONG_SESSION_PL_1_CYCLE_EXISTS,
	ANOMALY_STRONG_SESSION_PL_2_CYCLE_EXISTS,
	ANOMALY_STRONG_SESSION_SERIALIZABLE_CYCLE_EXISTS,
	ANOMALY_STRONG_SESSION_SNAPSHOT_ISOLATION_CYCLE_EXISTS,
	ANOMALY_STRONG_SNAPSHOT_ISOLATION_CYCLE_EXISTS,
	ANOMALY_WRITE_SKEW,
	ANOMALY_COUNT
};

/*
 * These say that the analysis was not possible or not complete. They make a result :unknown instead
 * of false, and rule out no model.
 */
#define ANOMALIES_UNKNOWN (SET_OF(ANOMALY_CYCLE_SEARCH_TIMEOUT) | SET_OF(ANOMALY_EMPTY_TRANSACTION_GRAPH))

/* The anomaly's name, without a colon. */
const char *anomaly_name(enum anomaly);
/* Adds the anomaly with this name to a set. Returns false if there is none. */
bool anomaly_find(const char *name, uint64_t *anomalies);

/* ---- how models and anomalies are related ---------------------------------------- */

/* Each of these returns the given set together with everything that it implies, or that implies it. */
uint64_t anomalies_implied_by(uint64_t anomalies);
uint64_t anomalies_implying(uint64_t anomalies);
uint64_t models_implied_by(uint64_t models);
uint64_t models_implying(uint64_t models);

/*
 * The anomalies that must not occur if all these models hold: those that they forbid, and those
 * that imply one of them.
 */
uint64_t anomalies_prohibited_by(uint64_t models);
/* The models that cannot hold if these anomalies occur. */
uint64_t models_ruled_out_by(uint64_t anomalies);
/* The models that imply no other one in the set. */
uint64_t models_weakest(uint64_t models);

/* A set of keywords, the models' friendly names, sorted. */
const struct value *models_value(struct arena *, uint64_t models);
/* A list of keywords, sorted by name. */
const struct value *anomalies_value(struct arena *, uint64_t anomalies);
/*
 * Adds two sets of models to a result: :not has the weakest ones that the anomalies rule out, and
 * :also-not all others.
 */
void put_boundary(struct arena *, struct value *result, uint64_t anomalies);

#endif
