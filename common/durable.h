/*
 * Keeps the state of a replica on disk, for nodes whose state only grows, such as
 * sets and counters. It builds on the records of node.h: you append a record for
 * each change, and this module syncs them, and compacts them when most are out of
 * date.
 *
 * No message leaves the node before the changes of the same turn are on the disk.
 * So neither a client nor a peer ever hears of something that a kill could undo.
 *
 * In a node with a grow-only set, `struct durable durable` is a member of the state:
 *
 *	static bool
 *	load(struct node *n, json_t *record)
 *	{
 *		json_t *element;
 *
 *		if (json_unpack(record, "[o!]", &element) == -1)
 *			return false;
 *		... adds the element to the set ...
 *		return true;
 *	}
 *
 *	durable_start(&s->durable, n, load, NULL);                   in start()
 *	durable_append(&s->durable, n, json_pack("[O]", element));   after each new element
 *
 * Each replica has an incarnation, a random number that lasts as long as its
 * memory. A node that is killed and restarted with its --data-dir continues as the
 * same incarnation. Without --data-dir it has forgotten everything, and begins a
 * new one. Tell peers your incarnation, so that they notice this, and do not
 * credit you with what an earlier incarnation said or acknowledged.
 *
 * Source: Almeida, Shoker and Baquero, Delta State Replicated Data Types (JPDC
 * 2018), section 7: a replica's state must be durable, but its knowledge of other
 * replicas need not be.
 */
#ifndef DURABLE_H
#define DURABLE_H

#include "node.h"

#define DURABLE_INCARNATION_MAX ((uint64_t)1 << 62)

/*
 * The records are replaced when they take more than DURABLE_GARBAGE + 1 times as
 * many bytes as after the last replacement. DURABLE_GARBAGE_FREE is added to that
 * size, so that a small file is left alone.
 */
#define DURABLE_GARBAGE      4
#define DURABLE_GARBAGE_FREE ((size_t)64 << 10)

/* Part of a node's state. You may read the first two members. */
struct durable {
	int64_t incarnation; /* above 0 */
	bool remembers;      /* this incarnation was started before: records were found */
	json_t *(*records)(struct node *);
};

/*
 * Call it in start(). It calls record() with each stored record (borrowed), the
 * oldest first. record() puts it into the state, or returns false if it does not
 * recognise the record's format: the node then fails (node_fail()). record() may
 * be NULL if you append nothing.
 *
 * records() returns an array of records that hold the whole current state. They
 * replace all earlier records. records() may be NULL if no record is ever out of
 * date, as in a set.
 */
void durable_start(
    struct durable *, struct node *, bool (*record)(struct node *, json_t *record), json_t *(*records)(struct node *));

/*
 * Like durable_start(), for a replica that can get lost data back from its peers. If the end of its file was cut
 * off, it keeps the other records, but begins a new incarnation. So nothing that it does from now on can be mistaken
 * for something that it has forgotten.
 */
void durable_recover(
    struct durable *, struct node *, bool (*record)(struct node *, json_t *record), json_t *(*records)(struct node *));
/* Use it as repairs_short_file() for such a replica. Returns whether the node has any peers. */
bool durable_has_peers(struct node *);

/* Stores a change that you have already applied to the state. Steals the record. Does nothing without --data-dir. */
void durable_append(struct durable *, struct node *, json_t *record);

#endif
