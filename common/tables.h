/*
 * Named tables that map keys to JSON values, kept on disk by durable.h. A change is
 * synced before any message of its turn leaves. A kill may undo the last changes of
 * a turn and keep the first ones, so their order matters.
 */
#ifndef TABLES_H
#define TABLES_H

#include "durable.h"

/* The first member of the node's state. */
struct tables {
	struct durable durable;
	json_t *all; /* {table: {key: value, ...}, ...}; you may read it */
};

/* Use each of these as the member of struct program with the same name. */
void tables_start(struct node *);
void tables_stop(struct node *);
json_t *tables_describe(struct node *);

/* Returns the value, or NULL. It is borrowed until the key is set again; do not change it. */
json_t *tables_get(struct node *, const char *table, const char *key);
/* Steals the value. NULL removes the key. */
void tables_set(struct node *, const char *table, const char *key, json_t *value);

#endif
