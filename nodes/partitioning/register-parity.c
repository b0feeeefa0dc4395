/*
 * Registers that are striped with parity, as blocks are over the disks of a RAID 5.
 *
 * The first node is the controller. The others are disks, and pass their clients' requests on to it. With
 * d disks, d - 1 consecutive keys form a stripe. Each key is a block on a different disk, and the
 * remaining disk has their XOR, the parity. That role rotates, so that no disk takes part in all writes,
 * as it would in RAID 4. Two disks form a mirror, a single disk has no parity, and a single node is its
 * own disk.
 *
 * Why it works: the operations of a stripe take turns, and each leaves the XOR of its blocks at zero.
 * So any block is the XOR of the others. A disk has failed if it is silent, or if its serial number
 * shows that it was replaced. The controller then reconstructs what it would read there, and skips what
 * it would write there. When the disk answers again, it is rebuilt stripe by stripe.
 *
 * Messages, to a disk: read_block {stripe} and write_block {stripe, bits}. Both return {serial, bits}.
 *
 * Promises: linearizable reads and writes, which continue after the loss of any one disk, once its
 * time-out has passed. An operation that needs a second lost disk keeps its lock until that disk is back
 * with its data, so clients get errors rather than wrong values. Nothing scrubs the disks: an idle array
 * does not notice a loss, and may suffer a second one. Keys are from 0 to KEY_MAX. Values are positive,
 * since a block of zeros means that nothing was written.
 *
 * Assumes: a message arrives at most once, and within TIMEOUT_MS or never. The controller does not die
 * during a write, and restarts only with --data-dir. Nothing is served while it is away. All clients may
 * want the same stripe, and a write holds it for three round trips, so a wide array needs a fast network.
 *
 * The first lesson: three disks are replaced by empty ones in turn, and every operation succeeds:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/register/lost-disk -q
 *	Valid: the checkers found no broken promise.
 *	...
 *
 * The second lesson is the write hole. Keys 0 and 1 hold 12 and 10, so their parity is 6. The controller
 * writes 9 to key 0, and dies before it writes the parity. Later the disk of key 1 is lost, and that key
 * becomes 9 XOR 6, although nobody was writing it. If the controller dies after both writes, all is well:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/register/write-hole
 *	...
 *	A read of key 1 returned 15, but the key should have held 10
 *	...
 *	$ build/bin/eddy sim --replay tests/scenarios/register/whole-write -q
 *	Valid: the checkers found no broken promise.
 *	...
 *
 * Differences from the paper: every write is a small one, and there is no spare disk. Real arrays narrow
 * the hole by computing all parities again after a crash, or close it with a journal.
 *
 * Source: Patterson, Gibson and Katz, A Case for Redundant Arrays of Inexpensive Disks (SIGMOD 1988).
 * For the write hole: Linux, Documentation/driver-api/md/raid5-ppl.rst.
 */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "memory.h"
#include "shapes.h"
#include "tables.h"
#include "task.h"
#include "wire.h"

constexpr int CONTROLLER = 0; /* its index among the nodes */
constexpr int KEY_MAX = 999999;
constexpr int TIMEOUT_MS = NODE_STARTUP_MS + 500; /* a disk that is silent for so long has failed */
constexpr int RETRY_MS = 500;
constexpr int LOCKS = 64;     /* stripes that are so far apart share a lock */
constexpr int POLL_MS = 10;   /* an operation tries its lock so often ... */
constexpr int WAIT_MS = 3000; /* ... and for so long */

/*
 * A disk has the tables "blocks" {stripe: bits} and "disk" {serial}. The controller has "serials" {node: serial} and
 * "array" {stripes: how many are in use, failed: a node}.
 */
struct raid {
	struct tables tables; /* first */
	bool locked[LOCKS];
	int rebuilt; /* so many stripes of the failed disk are good again */
};

struct block {
	int stripe;
	int disk; /* the index of its node */
	int64_t bits;
};

static const struct wire_member block_members[] = {
    {WIRE_NUMBER(struct block, stripe), .max = KEY_MAX},
    {WIRE_NUMBER(struct block, bits), .max = INT64_MAX, .optional = true},
    {},
};

/* ---- a disk ----------------------------------------------------------------- */

/* Reads a block for the controller, or writes it if the command has bits. */
static void
handle_block(struct node *n, const struct message *m)
{
	struct block block;
	char name[16];

	if (node_find(n, m->src) != CONTROLLER || !wire_unpack(n, m, block_members, &block))
		return;
	snprintf(name, sizeof(name), "%d", block.stripe);
	if (block.bits != -1)
		tables_set(n, "blocks", name, json_integer(block.bits));
	node_reply(n, m,
	    json_pack("{s:s+, s:O, s:I}", "type", m->type, "_ok", "serial", tables_get(n, "disk", "serial"), "bits",
		json_integer_value(tables_get(n, "blocks", name))));
}

/* ---- the controller: blocks ------------------------------------------------- */

static int
disk_count(const struct node *n)
{
	return MAX(1, node_count(n) - 1);
}

/* Returns a stripe's block number i. The last is the parity, and each stripe begins one disk further left. */
static struct block
block_at(const struct node *n, int stripe, int i)
{
	int disks = disk_count(n), first = node_count(n) - disks;

	return (struct block){.stripe = stripe, .disk = first + (i + disks - stripe % disks) % disks};
}

static int64_t
stripe_count(struct node *n)
{
	return json_integer_value(tables_get(n, "array", "stripes"));
}

/* Returns the disk that has failed, or -1. */
static int
failed_disk(struct node *n)
{
	const char *id = json_string_value(tables_get(n, "array", "failed"));

	return id != NULL ? node_find(n, id) : -1;
}

static bool
is_lost(struct node *n, const struct block *block)
{
	const struct raid *raid = node_state(n);

	return block->disk == failed_disk(n) && block->stripe >= raid->rebuilt;
}

enum command { READ, WRITE };

/* Gives a command to a disk, once. Returns whether it has answered, and with the same serial number as before. */
static bool
ask_disk(struct node *n, enum command command, struct block *block)
{
	const char *id = node_peer(n, block->disk);
	json_t *body = command == READ ? json_pack("{s:s, s:i}", "type", "read_block", "stripe", block->stripe)
				       : wire_add(n, json_pack("{s:s}", "type", "write_block"), block_members, block);
	json_auto_t *reply = NULL;
	json_int_t serial, bits;

	if (task_call(n, id, body, TIMEOUT_MS, &reply) != TASK_OK ||
	    json_unpack(reply, "{s:I, s:I}", "serial", &serial, "bits", &bits) == -1)
		return false;
	if (tables_get(n, "serials", id) == NULL)
		tables_set(n, "serials", id, json_integer(serial));
	block->bits = bits;
	return serial == json_integer_value(tables_get(n, "serials", id));
}

/* Repeats a command until it is done or the block is lost. Parity makes up for one disk, so no second one may fail. */
static void
transfer(struct node *n, enum command command, struct block *block)
{
	struct raid *raid = node_state(n);

	while (!is_lost(n, block) && !ask_disk(n, command, block)) {
		if (task_sleep(n, RETRY_MS) == TASK_CANCELLED)
			return;
		if (disk_count(n) > 1 && (failed_disk(n) == -1 || failed_disk(n) == block->disk)) {
			tables_set(n, "array", "failed", json_string(node_peer(n, block->disk)));
			raid->rebuilt = 0;
		}
	}
}

static task_fn read_block;

/* Computes a block as the XOR of the rest of its stripe. */
static void
reconstruct(struct node *n, struct block *lost)
{
	struct block *others = memory_zero((size_t)disk_count(n) * sizeof(*others));
	size_t count = 0;

	for (int i = 0; i < disk_count(n); i++)
		if (block_at(n, lost->stripe, i).disk != lost->disk)
			others[count++] = block_at(n, lost->stripe, i);
	task_each(n, read_block, others, count, sizeof(*others));
	lost->bits = 0;
	for (size_t i = 0; i < count; i++)
		lost->bits ^= others[i].bits;
	free(others);
}

/* Finds the bits of a block, whether it is lost or not. */
static void
read_block(struct node *n, void *block)
{
	transfer(n, READ, block);
	if (is_lost(n, block))
		reconstruct(n, block);
}

/* The paper's small write: new parity = (old data XOR new data) XOR old parity. */
static void
small_write(struct node *n, struct block block, int64_t new_data)
{
	struct block both[] = {block, block_at(n, block.stripe, disk_count(n) - 1)};
	struct block *data = &both[0], *parity = &both[1];

	task_each(n, read_block, both, 2, sizeof(both[0]));
	parity->bits ^= data->bits ^ new_data;
	data->bits = new_data;
	transfer(n, WRITE, data);
	/* The write hole is here: the data is new, and the parity is old. */
	if (disk_count(n) > 1)
		transfer(n, WRITE, parity);
}

/* ---- the controller: stripes ------------------------------------------------ */

/* Waits until no other task works on a stripe. Returns false if that takes too long. */
static bool
lock_stripe(struct node *n, int stripe)
{
	struct raid *raid = node_state(n);

	for (int waited_ms = 0; raid->locked[stripe % LOCKS]; waited_ms += POLL_MS)
		if (waited_ms >= WAIT_MS || task_sleep(n, POLL_MS) == TASK_CANCELLED)
			return false;
	raid->locked[stripe % LOCKS] = true;
	return true;
}

static void
unlock_stripe(struct node *n, int stripe)
{
	struct raid *raid = node_state(n);

	raid->locked[stripe % LOCKS] = false;
}

/* Fills the failed disk anew, if it answers. It may be another one by now, so its serial number is forgotten. */
static void
rebuild(struct node *n)
{
	struct raid *raid = node_state(n);
	struct block block = {.disk = failed_disk(n)};
	bool works;

	raid->rebuilt = 0;
	tables_set(n, "serials", node_peer(n, block.disk), NULL);
	works = ask_disk(n, READ, &block);
	for (; works && block.stripe < stripe_count(n); block.stripe++) {
		if (!lock_stripe(n, block.stripe))
			return;
		reconstruct(n, &block);
		/* If the disk has failed again in another task, `rebuilt` is back at 0. */
		works = ask_disk(n, WRITE, &block) && raid->rebuilt == block.stripe;
		if (works)
			raid->rebuilt++;
		unlock_stripe(n, block.stripe);
	}
	if (works)
		tables_set(n, "array", "failed", NULL);
}

static void
keep_rebuilding(struct node *n, void *)
{
	while (task_sleep(n, RETRY_MS) == TASK_OK)
		if (failed_disk(n) != -1)
			rebuild(n);
}

/* ---- clients ---------------------------------------------------------------- */

struct operation {
	int key;
	int64_t value;
};

static const struct wire_member read_members[] = {
    {WIRE_NUMBER(struct operation, key), .max = KEY_MAX},
    {},
};

static const struct wire_member write_members[] = {
    {WIRE_ALSO(read_members)},
    {WIRE_NUMBER(struct operation, value), .min = 1, .max = INT64_MAX},
    {},
};

/* Returns the block for the key of a request. */
static struct block
block_for(const struct node *n, json_t *request)
{
	int key = (int)json_integer_value(json_object_get(request, "key"));
	int disks = disk_count(n), keys_per_stripe = MAX(1, disks - 1);

	return block_at(n, key / keys_per_stripe, key % keys_per_stripe);
}

/* Answers a read at the controller. */
static json_t *
read_key(struct node *n, json_t *request)
{
	struct block block = block_for(n, request);

	if (!lock_stripe(n, block.stripe))
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "the stripe is busy");
	if (block.stripe < stripe_count(n))
		read_block(n, &block);
	unlock_stripe(n, block.stripe);
	return json_pack("{s:s, s:o?}", "type", "read_ok", "value", block.bits != 0 ? json_integer(block.bits) : NULL);
}

/* Answers a write at the controller. */
static json_t *
write_key(struct node *n, json_t *request)
{
	struct block block = block_for(n, request);

	if (!lock_stripe(n, block.stripe))
		return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "the stripe is busy");
	if (block.stripe >= stripe_count(n))
		tables_set(n, "array", "stripes", json_integer(block.stripe + 1));
	small_write(n, block, json_integer_value(json_object_get(request, "value")));
	unlock_stripe(n, block.stripe);
	return json_pack("{s:s}", "type", "write_ok");
}

/* Answers a request at a disk, by asking the controller. */
static json_t *
forward(struct node *n, json_t *request)
{
	json_t *reply;
	int outcome = task_call(n, node_peer(n, CONTROLLER), json_copy(request), NODE_DEADLINE_MS, &reply);

	return outcome >= 0 ? node_error_body((enum error)outcome, "the controller is busy or silent") : reply;
}

static void
handle_read(struct node *n, const struct message *m)
{
	if (wire_unpack(n, m, read_members, &(struct operation){}))
		node_answer_by_task(n, m, node_index(n) == CONTROLLER ? read_key : forward, json_incref(m->body));
}

static void
handle_write(struct node *n, const struct message *m)
{
	if (wire_unpack(n, m, write_members, &(struct operation){}))
		node_answer_by_task(n, m, node_index(n) == CONTROLLER ? write_key : forward, json_incref(m->body));
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	tables_start(n);
	if (tables_get(n, "disk", "serial") == NULL)
		tables_set(n, "disk", "serial", json_integer((json_int_t)node_random(n, ORDINAL_MAX)));
	if (node_index(n) == CONTROLLER)
		node_task(n, keep_rebuilding, NULL);
}

/* Returns a row that says what this disk has of a stripe. */
static json_t *
describe_block(void *n, const char *stripe, json_t *bits)
{
	struct block parity = block_at(n, (int)strtonum(stripe, 0, KEY_MAX, NULL), disk_count(n) - 1);
	bool is_parity = disk_count(n) > 1 && parity.disk == node_index(n);

	return json_pack("{s:s, s:O}", "holds", is_parity ? "parity" : "data", "bits", bits);
}

static json_t *
describe(struct node *n)
{
	const struct raid *raid = node_state(n);
	json_t *blocks = json_object_get(raid->tables.all, "blocks");

	if (node_index(n) == CONTROLLER)
		return json_pack("{s:s, s:I, s:o, s:i}", "role", "controller", "stripes", (json_int_t)stripe_count(n),
		    "failed", shape_node(n, failed_disk(n)), "rebuilt", raid->rebuilt);
	return shape_add_keys(shape_add_star(json_pack("{s:s}", "role", "disk"), n, CONTROLLER), "blocks", blocks,
	    SHAPE_ROWS, describe_block, n);
}

static const struct route routes[] = {
    {"read", handle_read},
    {"write", handle_write},
    {"read_block", handle_block},
    {"write_block", handle_block},
    {},
};

const struct program register_parity_program = {
    .name = "register-parity",
    .summary = "registers striped with parity, as in RAID 5: a lost block is the XOR of the others",
    .state_size = sizeof(struct raid),
    .start = start,
    .stop = tables_stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("register-parity"),
};
