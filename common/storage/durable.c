/* A log of changes whose first record is {"life": incarnation}. */
#include "durable.h"

#include "memory.h"

static json_t *
incarnation_record(const struct durable *d)
{
	return json_pack("{s:I}", "life", (json_int_t)d->incarnation);
}

/* ---- beginning -------------------------------------------------------------- */

static void
draw_incarnation(struct durable *d, struct node *n)
{
	d->incarnation = (int64_t)node_random(n, DURABLE_INCARNATION_MAX) + 1;
}

/* Returns false if the record names no incarnation. */
static bool
take_incarnation(struct durable *d, json_t *record)
{
	json_int_t incarnation;

	if (json_unpack(record, "{s:I!}", "life", &incarnation) == -1 || incarnation <= 0)
		return false;
	d->incarnation = incarnation;
	d->remembers = true;
	return true;
}

/* Starts the incarnation of the first record, or a new one if there is none. Returns whether records may follow. */
static bool
begin(struct durable *d, struct node *n, json_t *(*records)(struct node *))
{
	json_t *first = node_next_record(n);

	*d = (struct durable){.records = records};
	if (first == NULL) {
		draw_incarnation(d, n);
		node_append(n, incarnation_record(d));
		node_sync(n);
	} else if (!take_incarnation(d, first)) {
		node_fail(n, "the first stored record names no incarnation");
	}
	return d->remembers;
}

/* Gives the remaining records to record(). Appends a copy of each to `kept`, unless that is NULL. */
static void
load(struct node *n, bool (*record)(struct node *, json_t *record), json_t *kept)
{
	json_t *next;

	while ((next = node_next_record(n)) != NULL) {
		if (kept != NULL)
			json_array_append_new(kept, json_deep_copy(next));
		if (record == NULL || !record(n, next)) {
			node_fail(n, "a stored record is of no known form");
			return;
		}
	}
}

void
durable_start(
    struct durable *d, struct node *n, bool (*record)(struct node *, json_t *record), json_t *(*records)(struct node *))
{
	if (begin(d, n, records))
		load(n, record, NULL);
}

void
durable_recover(
    struct durable *d, struct node *n, bool (*record)(struct node *, json_t *record), json_t *(*records)(struct node *))
{
	json_t *kept;

	if (node_file_end(n) == NODE_FILE_WHOLE) {
		durable_start(d, n, record, records);
	} else if (begin(d, n, records)) {
		draw_incarnation(d, n);
		kept = json_pack("[o]", incarnation_record(d));
		load(n, record, kept);
		node_rewrite(n, kept);
	}
}

bool
durable_has_peers(struct node *n)
{
	return node_count(n) > 1;
}

/* ---- changes ------------------------------------------------------------------ */

static bool
is_overgrown(const struct durable *d, const struct node *n)
{
	size_t spare = node_limit(n, "durable garbage", DURABLE_GARBAGE_FREE, 32);

	return d->records != NULL &&
	       node_is_overgrown(n, DURABLE_GARBAGE + 1, (DURABLE_GARBAGE + 1) * spare + DURABLE_GARBAGE);
}

static void
rewrite(struct durable *d, struct node *n)
{
	json_t *records = d->records(n);

	json_array_insert_new(records, 0, incarnation_record(d));
	node_rewrite(n, records);
}

void
durable_append(struct durable *d, struct node *n, json_t *record)
{
	if (!node_is_durable(n)) {
		json_decref(record);
		return;
	}
	node_append(n, memory_made(record));
	node_sync(n);
	if (is_overgrown(d, n))
		rewrite(d, n);
}
