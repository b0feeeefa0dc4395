/*
 * A forum on Wuu and Bernstein's replicated log. A vector clock says what a node knows. A matrix clock
 * also says what it knows that the others know: T[k][u] = t means that node k has the first t posts of
 * node u. A node's own row is its vector clock.
 *
 * Each node keeps a log of the posts that it may still have to pass on, whoever wrote them. Now and then
 * it sends another node its matrix, and all records that the receiver is not known to have. It discards a
 * record once the matrix shows that every node has it. The post itself stays on the forum.
 *
 * Why it works: the matrix may lag, but it never overstates. So a log that is sent has every post that its
 * sender has and its receiver lacks, in the sender's order. A post therefore never arrives without its
 * causes, and never has to wait for them as in causal-vector.c. A lost message does no harm, because a
 * later one repeats it. The price is a matrix of nodes x nodes numbers in each message.
 *
 * Messages:
 *	post {post}           client to node; the reply is post_ok
 *	read                  client to node; the reply is read_ok {posts}
 *	gossip {log, matrix}  node to node; a record of the log is {post, node, time}; no reply
 *
 * Promises: every node answers at any time, and shows each post after everything that its author can have
 * seen. Once the network works, every node has every post after at most twice GOSSIP_MS times the number
 * of nodes, plus a round trip. After twice that time without a new post, all logs are empty.
 *
 * Assumes: no node is killed, because nobody could send it the discarded records again. All nodes have the
 * same list of nodes, and clients stay with their node. No node is silent for ever: the log must fit into
 * a message, so a node refuses posts with error 14 while its own posts in the log fill its share of
 * --state-bytes (32 MiB).
 *
 * The lesson: a record can be discarded once everyone is known to have it, so a single silent node keeps
 * it in every log. The first two posts leave the log of n0 within a second. Then n2 is paused, and the
 * next three stay until it is back, although n1 has long had them:
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/causal/silent-node --trace 2>&1 | grep -o 'n0 shows.*'
 *	n0 shows 1, and has 1 in its log
 *	n0 shows 1, and has 0 in its log
 *	n0 shows 2, and has 1 in its log
 *	n0 shows 2, and has 0 in its log
 *	n0 shows 3, and has 1 in its log
 *	n0 shows 4, and has 2 in its log
 *	n0 shows 5, and has 3 in its log
 *	n0 shows 5, and has 0 in its log
 *
 * Differences from the paper: its log serves a dictionary with inserts and deletes, and it leaves open
 * when nodes send. Here a silent node gets only the matrix, so that a growing log is not sent in vain
 * again and again. A node therefore raises its own row record by record, instead of merging the sender's
 * row.
 *
 * Source: Wuu and Bernstein, Efficient Solutions to the Replicated Log and Dictionary Problems (PODC 1984).
 */
#include <stdlib.h>
#include <sys/param.h>
#include <sys/queue.h>

#include "assertions.h"
#include "capacity.h"
#include "clocks.h"
#include "encode.h"
#include "memory.h"
#include "shapes.h"

constexpr int GOSSIP_MS = 200;
constexpr int RECORD_BYTES = 64; /* what a record needs in a message beside its post */
constexpr int MATRIX_ROWS = 6;   /* a page draws no more */
#define DISCARDED "discarded"    /* the claim that some node has discarded a record */

/* The paper's event record. */
struct record {
	TAILQ_ENTRY(record) entry;
	json_t *post;
	int node;        /* where it was posted */
	json_int_t time; /* its number among the posts of that node, from 1 */
};

TAILQ_HEAD(log, record);

struct forum {
	json_t *shown;    /* all posts, in order */
	int64_t **matrix; /* the paper's two-dimensional time table T */
	struct log log;   /* the paper's partial log PL, in the order of `shown` */
	size_t log_length;
	size_t own_bytes; /* of this node's own records in the log */
	bool *is_silent;  /* by node: it has sent nothing since the last gossip to it */
	int turn;         /* the last gossip went to the node so many places behind this one */
};

/* ---- the log ---------------------------------------------------------------- */

/* Returns whether node k is known to have the record. */
static bool
hasrec(const struct forum *f, const struct record *record, int k)
{
	return f->matrix[k][record->node] >= record->time;
}

/* Returns whether every node is known to have the record. */
static bool
all_have(struct node *n, const struct record *record)
{
	for (int k = 0; k < node_count(n); k++)
		if (!hasrec(node_state(n), record, k))
			return false;
	return true;
}

/* Returns how much of the log's limit a post takes. */
static size_t
record_bytes(json_t *post)
{
	return RECORD_BYTES + encode_length(post);
}

static void
print_lengths(struct node *n)
{
	const struct forum *f = node_state(n);

	node_log(n, LOG_LEVEL_DEBUG, "%s shows %zu, and has %zu in its log", node_id(n), json_array_size(f->shown),
	    f->log_length);
}

/* Shows the next post (borrowed) of a node, counts it in this node's row, and logs it. */
static void
append_record(struct node *n, int writer, json_t *post)
{
	struct forum *f = node_state(n);
	struct record *record = memory_alloc(sizeof(*record));
	int me = node_index(n);

	json_array_append(f->shown, post);
	f->matrix[me][writer]++;
	*record = (struct record){.post = json_incref(post), .node = writer, .time = f->matrix[me][writer]};
	TAILQ_INSERT_TAIL(&f->log, record, entry);
	f->log_length++;
	if (writer == me)
		f->own_bytes += record_bytes(post);
	node_assert(n, !node_claim(n, DISCARDED, writer, record->time, 0), "nobody discards what a node still lacks");
	print_lengths(n);
}

static void
remove_record(struct node *n, struct record *record)
{
	struct forum *f = node_state(n);

	TAILQ_REMOVE(&f->log, record, entry);
	f->log_length--;
	if (record->node == node_index(n))
		f->own_bytes -= record_bytes(record->post);
	json_decref(record->post);
	free(record);
}

/* Discards the records that every node is known to have. */
static void
discard_records(struct node *n)
{
	struct forum *f = node_state(n);
	size_t length_before = f->log_length;
	struct record *record, *next;

	TAILQ_FOREACH_SAFE (record, &f->log, entry, next) {
		if (!all_have(n, record))
			continue;
		node_claim(n, DISCARDED, record->node, record->time, 1);
		remove_record(n, record);
	}
	if (f->log_length < length_before)
		print_lengths(n);
}

/* ---- gossip ----------------------------------------------------------------- */

/* Appends the paper's NP to an array: the records that node k is not known to have. */
static void
add_news(struct node *n, int k, json_t *log)
{
	const struct forum *f = node_state(n);
	const struct record *r;

	TAILQ_FOREACH (r, &f->log, entry)
		if (!hasrec(f, r, k))
			json_array_append_new(
			    log, json_pack("{s:O, s:i, s:I}", "post", r->post, "node", r->node, "time", r->time));
}

/* Sends node k the matrix, and the news unless k is silent. */
static void
send_gossip(struct node *n, int k)
{
	struct forum *f = node_state(n);
	json_t *log = json_array(), *matrix = json_array();

	if (!f->is_silent[k])
		add_news(n, k, log);
	f->is_silent[k] = true;
	for (int i = 0; i < node_count(n); i++)
		json_array_append_new(matrix, vector_pack(f->matrix[i], node_count(n)));
	node_send(n, node_peer(n, k), json_pack("{s:s, s:o, s:o}", "type", "gossip", "log", log, "matrix", matrix));
}

/* Gossips with one other node. They take turns, so none is left out. */
static void
tick(struct node *n, void *)
{
	struct forum *f = node_state(n);

	f->turn = f->turn % (node_count(n) - 1) + 1;
	send_gossip(n, (node_index(n) + f->turn) % node_count(n));
}

/* Appends a record of a message if it is in the paper's NE: if it is new to this node. */
static void
receive_record(struct node *n, json_t *encoded)
{
	const struct forum *f = node_state(n);
	int me = node_index(n);
	struct record r = {};
	bool is_next;

	if (json_unpack(encoded, "{s:o, s:i, s:I}", "post", &r.post, "node", &r.node, "time", &r.time) == -1)
		return;
	if (r.node < 0 || r.node >= node_count(n) || hasrec(f, &r, me))
		return;
	is_next = r.time == f->matrix[me][r.node] + 1;
	node_assert(n, is_next, "the records of a node arrive without a gap");
	if (is_next)
		append_record(n, r.node, r.post);
}

/* Learns what the sender knows about the other nodes: each number becomes the greater of both. */
static void
merge_matrix(struct node *n, json_t *matrix)
{
	struct forum *f = node_state(n);
	int64_t *row = memory_resize(NULL, (size_t)node_count(n), sizeof(*row));

	for (int k = 0; k < node_count(n); k++) {
		if (k == node_index(n) || !vector_unpack(json_array_get(matrix, (size_t)k), row, node_count(n)))
			continue;
		for (int u = 0; u < node_count(n); u++)
			f->matrix[k][u] = MAX(f->matrix[k][u], row[u]);
	}
	free(row);
}

/* The paper's receive: takes the new records and the sender's knowledge, and then discards what it can. */
static void
handle_gossip(struct node *n, const struct message *m)
{
	struct forum *f = node_state(n);
	int sender = node_sender(n, m);
	json_t *log, *matrix, *record;
	size_t i;

	if (sender == -1 || !node_unpack(n, m, "{s:o, s:o}", "log", &log, "matrix", &matrix))
		return;
	f->is_silent[sender] = false;
	json_array_foreach (log, i, record)
		receive_record(n, record);
	merge_matrix(n, matrix);
	discard_records(n);
}

/* ---- clients ---------------------------------------------------------------- */

/* A post goes behind all that this node shows, and so behind those that it answers. */
static void
handle_post(struct node *n, const struct message *m)
{
	const struct forum *f = node_state(n);
	size_t share = node_state_limit(n, CAPACITY_MESSAGE_BYTES) / (size_t)node_count(n);
	json_t *post;

	if (!node_unpack(n, m, "{s:o}", "post", &post))
		return;
	if (f->own_bytes + record_bytes(post) > share) {
		node_error(n, m, ERROR_ABORT, "this node's posts may take only %zu bytes of the log", share);
		return;
	}
	append_record(n, node_index(n), post);
	if (node_count(n) == 1) /* no gossip will come */
		discard_records(n);
	node_reply_type(n, m, "post_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct forum *f = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "posts", f->shown));
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct forum *f = node_state(n);

	f->shown = node_keep(n, json_array());
	f->matrix = node_array(n, sizeof(*f->matrix));
	for (int k = 0; k < node_count(n); k++)
		f->matrix[k] = node_array(n, sizeof(**f->matrix));
	f->is_silent = node_array(n, sizeof(*f->is_silent));
	TAILQ_INIT(&f->log);
	if (node_count(n) > 1)
		node_every(n, GOSSIP_MS, tick, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct forum *f = node_state(n);
	struct record *record, *next;

	TAILQ_FOREACH_SAFE (record, &f->log, entry, next)
		remove_record(n, record);
}

/* Returns a row with the post, and the nodes for whose sake it is still in the log. */
static json_t *
describe_record(struct node *n, const struct record *record)
{
	json_t *lacking = json_array();

	for (int k = 0; k < node_count(n); k++)
		if (!hasrec(node_state(n), record, k))
			json_array_append_new(lacking, shape_node(n, k));
	return json_pack("{s:o, s:o}", "post", shape_brief(record->post), "kept_for", lacking);
}

static json_t *
describe(struct node *n)
{
	const struct forum *f = node_state(n);
	json_t *description = json_object(), *matrix = json_object(), *oldest = json_array();
	const struct record *record;

	for (int k = 0; k < MIN(node_count(n), MATRIX_ROWS); k++)
		json_object_set_new(matrix, node_peer(n, k), shape_vector(n, f->matrix[k]));
	TAILQ_FOREACH (record, &f->log, entry)
		if (json_array_size(oldest) < SHAPE_ROWS)
			json_array_append_new(oldest, describe_record(n, record));
	shape_add_some(description, "matrix", matrix, (size_t)node_count(n));
	shape_add_some(description, "log", oldest, f->log_length);
	return shape_add_set(description, "shown", f->shown);
}

static const struct route routes[] = {
    {"post", handle_post},
    {"read", handle_read},
    {"gossip", handle_gossip},
    {},
};

const struct program causal_matrix_program = {
    .name = "causal-matrix",
    .summary = "posts in causal order, by a log that matrix clocks keep short",
    .state_size = sizeof(struct forum),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("causal-matrix", .durable_sibling = "causal-vector"),
};
