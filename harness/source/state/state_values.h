/*
 * Recognises the values of a finding in the variables of a node. That only decides what a short screen keeps.
 *
 * Small numbers are everywhere. So a member of a struct counts only under the name of a field in a witness's messages.
 * If the witnesses have a key, a datum must have that key, too.
 */
#ifndef STATE_VALUES_H
#define STATE_VALUES_H

#include "datum.h"
#include "harness/explain/finding.h"

#define STATE_VALUES_MAX 32

/* A zeroed one recognises nothing. */
struct state_values {
	struct state_words {
		const char *items[STATE_VALUES_MAX];
		size_t count;
	} values, keys, fields;
	struct state_words
	    due; /* those of the values that the node should have had; all, if the finding does not say */
};

/* Returns those of a finding, in its arena. */
struct state_values state_values_of(const struct finding *);
/* Returns whether a text has a value or a key as a word. */
bool state_values_in_text(const struct state_values *, const char *text);
/* Returns whether a datum has a value or a key. `key` is that of its item, or NULL. The datum may be NULL. */
bool state_values_touch(const struct state_values *, const char *key, const struct datum *);
/* The same, if it has all that makes a value of the finding. */
bool state_values_hold(const struct state_values *, const char *key, const struct datum *);

#endif
