/*
 * Texts and hashes that are the same for equal JSON values, whatever the order of
 * their objects' keys. Use them to look up and compare values.
 */
#ifndef CANONICAL_H
#define CANONICAL_H

#include <jansson.h>
#include <stdint.h>

/* Returns compact JSON text with sorted keys. The caller frees it. */
char *canonical_text(const json_t *value);
/* Returns a hash of that text, which is never 0; or 1 if `value` is NULL. */
uint64_t canonical_hash(const json_t *value);

/*
 * Earlier releases let jansson write this text, so their stores may spell real numbers
 * differently (real.h). The caller frees what these functions return.
 */

/* Returns the text of a value in that older spelling. */
char *canonical_other_text(const json_t *value);
/* Returns the current spelling of a stored text, or NULL if the text already has it. */
char *canonical_respell(const char *stored);
/*
 * Returns a shallow copy of an object with its keys in the current spelling. If a key occurs in
 * both spellings, the later member wins.
 */
json_t *canonical_respell_keys(json_t *object);
/* The same, but with the keys in the older spelling. */
json_t *canonical_other_keys(json_t *object);

#endif
