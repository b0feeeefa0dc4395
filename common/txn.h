/*
 * Transactions of the workloads txn-list-append and txn-rw-register. A request is
 * {"type": "txn", "txn": [[f, key, value], ...]}, where f is
 *
 *	"r"       read the key; the value is null in the request, and the value read in the reply
 *	"append"  append the value to the key's list (txn-list-append)
 *	"w"       write the value to the key (txn-rw-register)
 *
 * The operations take effect in order, and either all of them do or none does.
 * Keys and values may be any JSON. A key that was never written reads as null. The
 * reply is {"type": "txn_ok", "txn": [...]}: the same operations with the values
 * read.
 */
#ifndef TXN_H
#define TXN_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>

#include "node.h"

#define TXN_OPS_MAX 65536 /* operations in one transaction; a longer one is malformed */

enum txn_f { TXN_READ, TXN_APPEND, TXN_WRITE };

/* One operation. Key and value are borrowed from the transaction. */
struct txn_op {
	enum txn_f f;
	json_t *key, *value;
};

/* Returns whether a transaction is well-formed, with no operations but reads and `writes`: TXN_APPEND or TXN_WRITE. */
bool txn_is_valid(const json_t *txn, enum txn_f writes);

/* Returns the transaction of a request (borrowed). If it is malformed or too long, refuses it and returns NULL. */
json_t *txn_unpack(struct node *, const struct message *, enum txn_f writes);

/* ---- for well-formed transactions --------------------------------------------- */

/* Returns operation i, from 0 to json_array_size(txn) - 1. */
struct txn_op txn_op(const json_t *txn, size_t i);
/* Returns whether all operations are reads. */
bool txn_reads_only(const json_t *txn);

/* Returns the text under which txn_run() keeps a key's value: canonical_text() of the key. The caller frees it. */
char *txn_key(const json_t *key);

/*
 * Runs a transaction on an object that maps each txn_key() to its value. Returns
 * its operations with the values read (a new reference). It replaces values and
 * never changes them, so a shallow copy of the object stays as it is.
 */
json_t *txn_run(json_t *values, const json_t *txn);
/* The same, but leaves `values` alone: the new values go into `changes`, an empty object. */
json_t *txn_try(json_t *values, const json_t *txn, json_t *changes);

/* Returns the operation ["r", key, value] of a reply (a new reference). Both are borrowed; value NULL means none. */
json_t *txn_read(json_t *key, json_t *value);

/* Returns the body of a reply. Steals the operations that txn_run() has returned. */
json_t *txn_ok(json_t *txn);

#endif
