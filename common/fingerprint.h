/*
 * Fingerprints of JSON values, and the signatures made from them. They stand in for cryptography, and would not stop an
 * attacker: the hash is not cryptographic, and anybody can derive a node's key from its id. docs/reference/faults.md
 * has the recipe for other languages.
 */
#ifndef FINGERPRINT_H
#define FINGERPRINT_H

#include <jansson.h>
#include <stdint.h>

/* Returns a number from 1 to 2^52, which every JSON library preserves exactly. The order of keys does not matter. */
int64_t fingerprint(json_t *value);

/* Sets an object's "signature", made with the key of node `id`. It covers all other members. */
void fingerprint_sign(json_t *object, const char *id);
/* Returns a value's "signer" (borrowed) if its "signature" is valid for that node's key; otherwise NULL. */
const char *fingerprint_signer(json_t *value);

#endif
