/*
 * Fugue, a CRDT for texts that several nodes edit at once. This is the data structure alone, and sends nothing.
 *
 * An edit has two steps. fugue_insert() or fugue_delete() turns an index into changes, which name characters by their
 * ids. Then every node applies the changes with fugue_apply(), this one too. A node must get a change after all that
 * its author had applied, as replication.h does it. Nodes that have applied the same changes have the same texts.
 *
 * A character is a code point of UTF-8.
 *
 * Source: Weidner and Kleppmann, The Art of the Fugue: Minimizing Interleaving in Collaborative Text Editing
 * (arXiv:2305.00583). nodes/crdts/fugue/README.md says why it works.
 */
#ifndef FUGUE_H
#define FUGUE_H

#include "node.h"

struct fugue; /* any number of documents, each with a name. One that nobody has edited is empty */

/* With `is_rga`, this node places its characters as the older algorithm RGA does. Nodes of both kinds can be mixed. */
struct fugue *fugue_new(const struct node *, bool is_rga);
/* Does nothing with NULL. */
void fugue_free(struct fugue *);

/*
 * Returns a new array of the changes that insert a text before the character at an index, or else at the end. `author`
 * must be a number that no other node has, or has had. Apply the changes before you make further ones.
 */
json_t *fugue_insert(const struct fugue *, int64_t author, const char *doc, int64_t index, const char *text);
/*
 * The same for deleting the character at an index, or else the last one. Sets *deleted to it, for as long as the CRDT
 * lives. In an empty document that is "", and there is no change.
 */
json_t *fugue_delete(const struct fugue *, const char *doc, int64_t index, const char **deleted);

enum fugue_outcome { FUGUE_NEW, FUGUE_KNOWN, FUGUE_INVALID };

/*
 * Applies a change (borrowed). It is invalid if it is malformed, or if its parent, its time or the character that it
 * deletes shows that it has come too early.
 */
enum fugue_outcome fugue_apply(struct fugue *, json_t *change);

/* Returns a document's text, as a new string. */
json_t *fugue_text(const struct fugue *, const char *doc);
/* Returns a new object with the texts of the newest documents, for a program's describe(). */
json_t *fugue_describe(const struct fugue *);

#endif
