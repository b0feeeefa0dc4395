/* Rows of versions and locks, and the two phases in which a transaction changes them. */
#include "percolator.h"

#include <sys/param.h>

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "kv_cell.h"
#include "memory.h"
#include "shapes.h"
#include "task.h"
#include "work_queue.h"

constexpr int VALUES_MAX = 32; /* versions of a row that have their value */
constexpr int POLL_MS = 5;     /* a locked row is read again after this long, and later less and less often */
constexpr int LOOK_MS = 200;   /* if a lock is this old, the primary row tells what became of it ... */
constexpr int LOCK_MS = 2000;  /* ... and after this long its transaction is ended */
constexpr int PAUSE_MS = 40;   /* the longest pause before a transaction is tried again; twice as long each time */
constexpr int ANSWER_MS = 20;  /* a commit is reported so long before the deadline, even if some locks are left */

/*
 * A row holds its versions, the newest first: [commit, start, value]. A transaction is known by its start. A lock is a
 * version that is not committed yet: [LOCKED, start, value, primary key, wall time]. Old versions lose their value.
 */
constexpr json_int_t LOCKED = (json_int_t)INT64_MAX;

struct version {
	json_int_t commit, start; /* timestamps */
	json_t *value;            /* borrowed */
	json_t *primary;          /* of a lock: the key of its transaction's primary row; borrowed */
	json_int_t wall_ms;       /* of a lock: when it was sent */
};

static size_t
values_max(const struct node *n)
{
	return node_limit(n, "percolator values", VALUES_MAX, 1);
}

struct row {
	struct transaction *transaction;
	struct kv_cell cell;
	bool writes;
};

struct transaction {
	struct work *work;     /* its result is the transaction as it was performed last */
	struct row *rows;      /* one for each key, in the order of keys */
	struct row *primary;   /* the first that is written; NULL: none is */
	size_t count;          /* rows */
	json_t *values;        /* the snapshot, and what is to be written */
	int64_t start, commit; /* timestamps; 0: none */
};

/* A transaction in the list that percolator_describe() shows. Both live on the stack of its task. */
struct percolator_open {
	LIST_ENTRY(percolator_open) entry;
	const struct transaction *transaction;
};

/* ---- rows ------------------------------------------------------------------------------ */

/* Returns version i of a row. What it lacks, or the whole of it if there is none, reads as 0 and NULL. */
static struct version
version_at(const struct kv_cell *row, size_t i)
{
	json_t *json = json_array_get(kv_cell_value(row), i);

	return (struct version){
	    .commit = json_integer_value(json_array_get(json, 0)),
	    .start = json_integer_value(json_array_get(json, 1)),
	    .value = json_array_get(json, 2),
	    .primary = json_array_get(json, 3),
	    .wall_ms = json_integer_value(json_array_get(json, 4)),
	};
}

/* The start of the transaction that has locked a row, or 0. */
static int64_t
locked_by(const struct kv_cell *row)
{
	struct version newest = version_at(row, 0);

	return newest.commit == LOCKED ? newest.start : 0;
}

/* When a transaction was committed, as its primary row tells: 0 if it was not. So no version may ever go. */
static int64_t
committed(const struct kv_cell *primary, int64_t start)
{
	for (size_t i = 0; i < json_array_size(kv_cell_value(primary)); i++)
		if (version_at(primary, i).start == start)
			return version_at(primary, i).commit;
	return 0;
}

/* Returns the versions of a locked row as they are after a commit. One more of the old ones loses its value. */
static json_t *
after_commit(const struct node *n, const struct kv_cell *row, json_int_t commit)
{
	struct version lock = version_at(row, 0), old = version_at(row, values_max(n));
	json_t *next = json_copy(kv_cell_value(row));

	json_array_set_new(next, 0, json_pack("[I, I, O]", commit, lock.start, lock.value));
	if (json_array_size(next) > values_max(n))
		json_array_set_new(next, values_max(n), json_pack("[I, I]", old.commit, old.start));
	return next;
}

static json_t *
after_abort(const struct kv_cell *row)
{
	json_t *next = json_copy(kv_cell_value(row));

	json_array_remove(next, 0);
	return next;
}

/* Ends a transaction's lock, if it is there: the version is committed, or goes if `commit` is 0. */
static int
end_lock(struct node *n, struct kv_cell *row, int64_t start, int64_t commit)
{
	int outcome = TASK_OK;

	while (outcome != TASK_CANCELLED && locked_by(row) == start)
		outcome = kv_cell_change(n, row, commit != 0 ? after_commit(n, row, commit) : after_abort(row));
	return outcome == TASK_CANCELLED ? outcome : TASK_OK;
}

/* Ends a lock as its transaction has decided: the primary row tells. `by_force` aborts one that has not decided. */
static int
finish_lock(struct node *n, struct kv_cell *row, bool by_force)
{
	int64_t start = locked_by(row);
	struct kv_cell primary;
	int outcome;

	kv_cell_init(&primary, LIN_KV, json_incref(version_at(row, 0).primary));
	outcome = kv_cell_read(n, &primary);
	if (outcome == TASK_OK && by_force)
		outcome = end_lock(n, &primary, start, 0);
	if (outcome == TASK_OK && locked_by(&primary) != start)
		outcome = end_lock(n, row, start, committed(&primary, start));
	kv_cell_free(&primary);
	return outcome;
}

/* Returns the age of a row's lock, up to LOCK_MS. A wrong clock may cost an abort, but never keeps a lock for ever. */
static int64_t
lock_age(const struct node *n, const struct kv_cell *row)
{
	const int64_t now = node_wall_ms(n), then = version_at(row, 0).wall_ms;

	return then > now - LOCK_MS && then < now + LOCK_MS ? MAX(now - then, 0) : LOCK_MS;
}

/* Waits until a transaction's lock is gone, and finishes it if it was left behind. */
static int
await_unlock(struct node *n, struct kv_cell *row, int64_t start)
{
	int64_t began = node_now_ms(n) - lock_age(n, row), seen = 0;
	int outcome = TASK_OK;

	while (outcome == TASK_OK && locked_by(row) == start) {
		int64_t pause = POLL_MS + seen / 2;

		outcome = task_sleep(n, pause < LOCK_MS - seen ? pause : LOCK_MS - seen);
		seen = node_now_ms(n) - began;
		if (outcome == TASK_OK)
			outcome = kv_cell_read(n, row);
		if (outcome == TASK_OK && locked_by(row) == start && seen >= LOOK_MS)
			outcome = finish_lock(n, row, seen >= LOCK_MS);
	}
	return outcome;
}

/* ---- steps of a transaction, each for one row ---------------------------------------------- */

/*
 * Another transaction has gone first. If time runs out now, the client learns that, and not that the node is
 * unavailable. A lock that just stays where it is does not count.
 */
static void
note_conflict(const struct transaction *t)
{
	request_deadline(t->work->request, NODE_DEADLINE_MS, ERROR_TXN_CONFLICT);
}

/* Reads a row. Earlier transactions that have locked it may be committed before our start, so it waits for them. */
static void
read_row(struct node *n, void *arg)
{
	struct row *row = arg;
	int outcome = kv_cell_read(n, &row->cell);

	while (outcome == TASK_OK && locked_by(&row->cell) != 0 && locked_by(&row->cell) < row->transaction->start) {
		outcome = await_unlock(n, &row->cell, locked_by(&row->cell));
		note_conflict(row->transaction);
	}
}

/* Locks a row that is written, unless another transaction has locked it, or changed it since our start. */
static void
lock_row(struct node *n, void *arg)
{
	struct row *row = arg;
	const struct transaction *t = row->transaction;
	int outcome = TASK_OK;

	while (outcome != TASK_CANCELLED && row->writes && version_at(&row->cell, 0).commit < t->start) {
		json_t *next = json_pack("[[I, I, O, O, I]]", LOCKED, (json_int_t)t->start,
		    json_object_get(t->values, json_string_value(row->cell.key)), t->primary->cell.key,
		    (json_int_t)node_wall_ms(n));

		json_array_extend(next, kv_cell_value(&row->cell));
		outcome = kv_cell_change(n, &row->cell, next);
	}
}

static void
end_row(struct node *n, void *arg)
{
	struct row *row = arg;

	end_lock(n, &row->cell, row->transaction->start, row->transaction->commit);
}

static void
each_row(struct node *n, struct transaction *t, task_fn *step)
{
	task_each(n, step, t->rows, t->count, sizeof(*t->rows));
}

/* ---- transactions ---------------------------------------------------------------------------- */

/* Performs it on its snapshot: of each row the newest version before the start. False: that one is too old. */
static bool
run(struct node *n, struct transaction *t)
{
	json_object_clear(t->values);
	for (size_t i = 0; i < t->count; i++) {
		const struct kv_cell *row = &t->rows[i].cell;
		size_t k = 0;

		while (version_at(row, k).commit > t->start)
			k++;
		if (k >= values_max(n))
			return false;
		json_object_set(t->values, json_string_value(row->key), version_at(row, k).value);
	}
	json_decref(t->work->result);
	t->work->result = txn_run(t->values, json_object_get(t->work->body, "txn"));
	return true;
}

/* A transaction that is cancelled between its first lock and its commit would hold up others for LOCK_MS. */
static bool
has_time_to_commit(const struct node *n, const struct transaction *t, int64_t round_trip)
{
	int trips = 3; /* the primary's lock, a timestamp, the commit */

	for (size_t i = 0; i < t->count; i++)
		if (t->rows[i].writes && &t->rows[i] != t->primary)
			trips = 4;
	return trips * round_trip < request_latest_deadline(t->work->request) - node_now_ms(n);
}

/* Tries once. Returns false if others were faster or time is short: then nothing has happened. */
static bool
attempt(struct node *n, struct transaction *t)
{
	const int64_t began = node_now_ms(n);
	bool locked = true;
	int64_t time, round_trip;

	t->commit = 0;
	if (task_kv_timestamp(n, KV_CELL_PATIENCE_MS, &time) != KV_OK)
		return false;
	t->start = time + 1; /* they begin with 0 */
	round_trip = node_now_ms(n) - began;
	each_row(n, t, read_row);
	if (!run(n, t))
		return false;
	if (t->primary == NULL)
		return true;
	if (!has_time_to_commit(n, t, round_trip))
		return false;
	lock_row(n, t->primary);
	if (locked_by(&t->primary->cell) == t->start)
		each_row(n, t, lock_row);
	for (size_t i = 0; i < t->count; i++)
		locked = locked && (!t->rows[i].writes || locked_by(&t->rows[i].cell) == t->start);
	if (!locked)
		note_conflict(t);
	if (locked && task_kv_timestamp(n, KV_CELL_PATIENCE_MS, &time) == KV_OK && !request_closed(t->work->request)) {
		request_deadline(t->work->request, NODE_DEADLINE_MS, ERROR_TIMEOUT); /* from now on it may happen */
		end_lock(n, &t->primary->cell, t->start, time + 1);
		t->commit = committed(&t->primary->cell, t->start);
	}
	if (t->commit == 0)
		each_row(n, t, end_row);
	return t->commit != 0;
}

static int
by_key(const void *x, const void *y)
{
	const struct row *a = x, *b = y;

	return strcmp(json_string_value(a->cell.key), json_string_value(b->cell.key));
}

/* Makes a row for each key. Since all use the same order, transactions that compete do so for the same primary. */
static void
make_rows(struct transaction *t, const json_t *txn)
{
	json_t *keys = json_object(), *writes;
	const char *key;

	for (size_t i = 0; i < json_array_size(txn); i++) {
		struct txn_op op = txn_op(txn, i);
		char *text = txn_key(op.key);

		if (op.f != TXN_READ || json_object_get(keys, text) == NULL)
			json_object_set_new(keys, text, json_boolean(op.f != TXN_READ));
		free(text);
	}
	t->rows = memory_zero((json_object_size(keys) + 1) * sizeof(*t->rows));
	json_object_foreach (keys, key, writes) {
		t->rows[t->count] = (struct row){.transaction = t, .writes = json_is_true(writes)};
		kv_cell_init(&t->rows[t->count++].cell, LIN_KV, json_string(key));
	}
	json_decref(keys);
	qsort(t->rows, t->count, sizeof(*t->rows), by_key);
	for (size_t i = t->count; i-- > 0;)
		if (t->rows[i].writes)
			t->primary = &t->rows[i];
}

static void
transact(struct node *n, struct percolator *p, struct work *work)
{
	struct transaction t = {.work = work, .values = json_object()};
	struct percolator_open open = {.transaction = &t};
	const int64_t deadline_ms = request_latest_deadline(work->request);

	LIST_INSERT_HEAD(&p->open, &open, entry);
	make_rows(&t, json_object_get(t.work->body, "txn"));
	task_limit(n, deadline_ms);
	for (uint64_t pause = PAUSE_MS; !attempt(n, &t) && !request_closed(t.work->request); pause *= 2)
		if (task_sleep(n, (int64_t)node_random(n, pause)) == TASK_CANCELLED)
			break;
	task_limit(n, deadline_ms - ANSWER_MS);
	if (t.commit != 0)
		each_row(n, &t, end_row);
	work_ready(n, t.work); /* only now, since Maelstrom may crash if a run ends with a request in flight */
	LIST_REMOVE(&open, entry);
	for (size_t i = 0; i < t.count; i++)
		kv_cell_free(&t.rows[i].cell);
	free(t.rows);
	json_decref(t.values);
}

static json_t *
answer(struct node *, struct work *work)
{
	if (work->result != NULL)
		return txn_ok(json_incref(work->result));
	return json_pack("{s:s, s:i}", "type", "error", "code", ERROR_TEMPORARILY_UNAVAILABLE);
}

static void
begin(struct node *n, const struct message *m, enum txn_f writes, task_fn *task)
{
	struct work *work;

	if (txn_unpack(n, m, writes) == NULL)
		return;
	work = work_new(n, m, answer);
	if (!node_task(n, task, work))
		work_ready(n, work);
}

static void
transact_unlisted(struct node *n, void *work)
{
	transact(n, &(struct percolator){}, work);
}

void
percolator_txn(struct node *n, const struct message *m, enum txn_f writes)
{
	begin(n, m, writes, transact_unlisted);
}

static void
transact_listed(struct node *n, void *work)
{
	transact(n, node_state(n), work);
}

void
percolator_txn_listed(struct node *n, const struct message *m, enum txn_f writes)
{
	begin(n, m, writes, transact_listed);
}

/* ---- for people ------------------------------------------------------------------------------ */

/* Says of each key whether the transaction writes it, and whose lock it has last seen there. */
static json_t *
describe_row(const struct row *row)
{
	const char *use = row->writes ? "w" : "r", *key = json_string_value(row->cell.key);
	int64_t holder = locked_by(&row->cell);

	if (holder == 0)
		return json_sprintf("%s %s", use, key);
	if (holder == row->transaction->start)
		return json_sprintf("%s %s locked", use, key);
	return json_sprintf("%s %s held by %" PRId64, use, key, holder);
}

static json_t *
describe_transaction(const struct transaction *t)
{
	json_t *description = json_object();
	json_auto_t *rows = json_array();

	json_object_set_new(description, "start_ts", t->start != 0 ? json_integer(t->start) : json_null());
	json_object_set_new(description, "commit_ts", t->commit != 0 ? json_integer(t->commit) : json_null());
	json_object_set_new(description, "primary", shape_brief(t->primary != NULL ? t->primary->cell.key : NULL));
	for (size_t i = 0; i < t->count; i++)
		json_array_append_new(rows, describe_row(&t->rows[i]));
	return shape_add_set(description, "rows", rows);
}

json_t *
percolator_describe(struct node *n)
{
	const struct percolator *p = node_state(n);
	const struct percolator_open *open;
	json_t *newest = json_array();
	size_t count = 0;

	LIST_FOREACH (open, &p->open, entry)
		if (count++ < SHAPE_ROWS)
			json_array_insert_new(newest, 0, describe_transaction(open->transaction));
	return shape_add_some(json_object(), "transactions", newest, count);
}
