/*
 * What a history can be judged as, besides Maelstrom's workloads: the models of Jepsen, Knossos and
 * elle-cli, under their names.
 */
#ifndef MODELS_H
#define MODELS_H

#include "check.h"
#include "recognition.h"

struct check_model {
	const char *name;
	const char *alias; /* another name; NULL: none */
	const char *summary;
	check_fn *check;       /* NULL: it has only keyed_check */
	check_fn *keyed_check; /* for values [key value]; NULL: check_independent() calls `check` for each key */
	struct recognition histories;
};

/* Ends with a NULL name. */
extern const struct check_model check_models[];

/* The model with this name or alias, or NULL. */
const struct check_model *check_model_find(const char *name);

#endif
