/*
 * A small cluster in eddy's simulator, with its insides at hand.
 *
 * The event loop, the network, the nodes, their disks and Maelstrom's services are eddy's own, in virtual time. A test
 * asks the nodes as a client, looks into their state, kills them and starts them again. It also decides what becomes of
 * each message between servers: the network keeps them (net_hold()), and the world lets them arrive late, twice, in
 * another order, or never. In a cluster of world_new_on() eddy's own latencies apply instead.
 *
 * Everything follows from the seed. WORLD_LOG=1 shows what the nodes log.
 */
#ifndef WORLD_H
#define WORLD_H

#include <assert.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/runtime/host.h"
#include "common/runtime/record_line.h"
#include "harness/cluster/server.h"
#include "harness/cluster/service.h"
#include "harness/value/random.h"
#include "memory.h"

#define WORLD_NODES_MAX 32
#define WORLD_ARGS_MAX  8

struct world;

/*
 * How a node dies in the next turn in which it stores something. Nothing of that turn is sent. Of its records none, all
 * or a random part are on the disk.
 */
enum death {
	DEATH_NONE,
	DEATH_NOTHING_STORED,
	DEATH_ALL_STORED,
	DEATH_BY_CHANCE,
};

struct world_node {
	struct world *world;
	struct server *server;
	struct node *node; /* NULL: it is dead */
	struct disk *disk;
	enum death dies; /* set by world_kill_later() */
	bool fails;      /* the test expects the node to end by itself */
	char id[16];
	uint32_t initial_members; /* a bit for each, set by world_wipe(); 0: its inits name none */
};

/* When a message arrives that the network keeps. */
struct arrival {
	int64_t due_ms;
	int64_t again_ms; /* when its copy does; -1: there is none */
};

struct world {
	struct loop *loop;
	struct net *net;
	struct services *services;
	struct node_options options;
	char *args[WORLD_ARGS_MAX + 1]; /* owned */
	int count;
	struct world_node nodes[WORLD_NODES_MAX];
	const char *ids[WORLD_NODES_MAX];
	int64_t now_ms;
	struct random random;

	/* What becomes of messages between servers, from now on. Not in a cluster of world_new_on(). */
	bool decides;
	int64_t latency_min_ms, latency_max_ms;
	uint64_t loss, duplication;                     /* of a thousand messages */
	bool blocked[WORLD_NODES_MAX][WORLD_NODES_MAX]; /* [src][dest]: whatever would arrive is lost */

	struct arrival *arrivals; /* by the message's place in the network: net_held_at() */
	size_t arrival_count, arrival_capacity;
	uint64_t server_messages; /* sent between servers */
	uint64_t fed;             /* not counted, because the test has sent them */

	int64_t next_msg_id;
	json_t *replies; /* to clients: body by msg_id */
	/* Called with each reply to a client; may be NULL. */
	void (*replied)(void *arg, int64_t msg_id, const json_t *body);
	void *replied_arg;

	FILE *log; /* what the nodes log goes into `log_text` */
	char *log_text;
	size_t log_length;
};

/* ---- messages on their way ----------------------------------------------- */

/* Draws when a message arrives that was sent just now. Returns false if it is lost. */
static inline bool
world_draw(struct world *w, struct arrival *arrival)
{
	uint64_t range = (uint64_t)(w->latency_max_ms - w->latency_min_ms) + 1;
	int copies = random_below(&w->random, 1000) < w->duplication ? 2 : 1;

	*arrival = (struct arrival){-1, -1};
	while (copies-- > 0) {
		int64_t due_ms = w->now_ms + w->latency_min_ms + (int64_t)random_below(&w->random, range);

		if (random_below(&w->random, 1000) < w->loss)
			continue;
		if (due_ms < arrival->due_ms)
			*arrival = (struct arrival){due_ms, arrival->due_ms};
		else if (arrival->due_ms != -1)
			arrival->again_ms = due_ms;
		else
			arrival->due_ms = due_ms;
	}
	return arrival->due_ms != -1;
}

/* Decides about the messages that were sent since the last call. */
static inline void
world_collect(struct world *w)
{
	w->now_ms = loop_now(w->loop) / MS_NS;
	w->server_messages = net_stats(w->net)->servers.sent - w->fed;
	while (w->arrival_count < net_held(w->net)) {
		if (w->arrival_count == w->arrival_capacity) {
			w->arrival_capacity = 2 * w->arrival_capacity + 64;
			w->arrivals = memory_resize(w->arrivals, w->arrival_capacity, sizeof(*w->arrivals));
		}
		if (world_draw(w, &w->arrivals[w->arrival_count]))
			w->arrival_count++;
		else
			net_held_drop(w->net, w->arrival_count);
	}
}

static inline void
world_remove_arrival(struct world *w, size_t place)
{
	w->arrival_count--;
	memmove(&w->arrivals[place], &w->arrivals[place + 1], (w->arrival_count - place) * sizeof(*w->arrivals));
}

/* Loses the message in that place. */
static inline void
world_lose(struct world *w, size_t place)
{
	world_remove_arrival(w, place);
	net_held_drop(w->net, place);
}

static inline int
world_find(const struct world *w, const char *id)
{
	for (int i = 0; i < w->count; i++)
		if (strcmp(w->nodes[i].id, id) == 0)
			return i;
	return -1;
}

static inline bool
world_is_blocked(const struct world *w, size_t place)
{
	struct envelope envelope = net_held_at(w->net, place);
	int src = world_find(w, envelope.src), dest = world_find(w, envelope.dest);

	return src != -1 && dest != -1 && w->blocked[src][dest];
}

/* The message that arrives first, of equal ones the one that was sent first. */
static inline size_t
world_first(const struct world *w)
{
	size_t first = 0;

	for (size_t place = 1; place < w->arrival_count; place++)
		if (w->arrivals[place].due_ms < w->arrivals[first].due_ms)
			first = place;
	return first;
}

static inline void
world_arrive(struct world *w, size_t place)
{
	struct arrival *arrival = &w->arrivals[place];
	bool blocked = world_is_blocked(w, place);

	if (arrival->again_ms != -1) {
		if (!blocked)
			net_held_duplicate(w->net, place);
		*arrival = (struct arrival){arrival->again_ms, -1};
		return;
	}
	world_remove_arrival(w, place);
	if (blocked)
		net_held_drop(w->net, place);
	else
		net_held_deliver(w->net, place);
}

/* ---- time ---------------------------------------------------------------- */

static inline void
world_nothing(void *arg)
{
	(void)arg;
}

/* Runs the simulator up to and including that time. */
static inline void
world_advance(struct world *w, int64_t ns)
{
	loop_at(w->loop, ns, world_nothing, NULL);
	loop_run_until(w->loop, ns);
	world_collect(w);
}

/* When something happens next, in nanoseconds. */
static inline int64_t
world_due(const struct world *w)
{
	int64_t due = loop_due(w->loop);

	if (w->arrival_count > 0 && w->arrivals[world_first(w)].due_ms * MS_NS < due)
		due = w->arrivals[world_first(w)].due_ms * MS_NS;
	return due > loop_now(w->loop) ? due : loop_now(w->loop);
}

static inline void
world_stop(void *arg)
{
	loop_stop(arg);
}

/* Lets `ms` go by. */
static inline void
world_run(struct world *w, int64_t ms)
{
	int64_t end = (w->now_ms + ms) * MS_NS;

	if (!w->decides) {
		loop_at(w->loop, end, world_stop, w->loop);
		loop_run(w->loop);
		world_collect(w);
		return;
	}
	while (world_due(w) <= end) {
		world_advance(w, world_due(w));
		while (w->arrival_count > 0 && w->arrivals[world_first(w)].due_ms <= w->now_ms)
			world_arrive(w, world_first(w));
	}
	world_advance(w, end);
}

/* ---- clients ------------------------------------------------------------- */

static inline bool
world_receive(void *arg, const struct envelope *envelope)
{
	struct world *w = arg;
	json_t *body = json_loadb(envelope->body, envelope->length, JSON_ALLOW_NUL, NULL);
	int64_t msg_id = json_integer_value(json_object_get(body, "in_reply_to"));
	char key[32];

	if (!is_client(envelope->dest)) { /* a node that the test has made up */
		json_decref(body);
		return true;
	}
	snprintf(key, sizeof(key), "%lld", (long long)msg_id);
	assert(json_object_get(w->replies, key) == NULL); /* nobody answers twice */
	json_object_set_new(w->replies, key, body);
	if (w->replied != NULL)
		w->replied(w->replied_arg, msg_id, body);
	return true;
}

/* Brings a message to a node at once. `src` may be a client, another node, or nobody that exists. Steals body. */
static inline void
world_tell(struct world *w, const char *src, int i, json_t *body)
{
	char *text = json_dumps(body, JSON_COMPACT);
	enum net_fault fault;

	if (!net_knows(w->net, src))
		net_add(w->net, src, world_receive, w);
	fault = net_send(w->net, src, w->nodes[i].id, text, strlen(text));
	assert(fault == NET_OK);
	(void)fault;
	w->fed += !is_client(src);
	if (net_held(w->net) > w->arrival_count)
		net_held_deliver(w->net, w->arrival_count);
	world_advance(w, loop_now(w->loop));
	free(text);
	json_decref(body);
}

/* The same with a whole message as JSON text. */
static inline void
world_feed(struct world *w, int i, const char *line)
{
	json_t *message = json_loads(line, JSON_ALLOW_NUL, NULL);

	assert(message != NULL);
	world_tell(
	    w, json_string_value(json_object_get(message, "src")), i, json_incref(json_object_get(message, "body")));
	json_decref(message);
}

/* Sends a request to a node; returns its msg_id. Steals body. */
static inline int64_t
world_ask_from(struct world *w, const char *client, int i, json_t *body)
{
	int64_t msg_id = ++w->next_msg_id;

	assert(body != NULL);
	json_object_set_new(body, "msg_id", json_integer(msg_id));
	world_tell(w, client, i, body);
	return msg_id;
}

static inline int64_t
world_ask(struct world *w, int i, json_t *body)
{
	return world_ask_from(w, "c1", i, body);
}

/* The body of the reply, borrowed; NULL if there is none yet. */
static inline json_t *
world_reply(const struct world *w, int64_t msg_id)
{
	char key[32];

	snprintf(key, sizeof(key), "%lld", (long long)msg_id);
	return json_object_get(w->replies, key);
}

/* ---- disks --------------------------------------------------------------- */

/* Only the first so many bytes are left on a disk. Returns how many there were. */
static inline size_t
world_tear(struct world *w, int i, size_t left)
{
	struct storing storing = {.replace = true, .sync = true};
	size_t length;

	disk_load(w->nodes[i].disk, &storing.bytes);
	length = storing.bytes.length;
	if (left < length)
		storing.bytes.length = left;
	disk_store(w->nodes[i].disk, &storing);
	buffer_free(&storing.bytes);
	return length;
}

/*
 * Takes so many bytes off the end of a dead node's disk. Like a real file, the disk first gets a line that says
 * how much was synced. Returns false if the records have fewer bytes.
 */
static inline bool
world_shorten(struct world *w, int i, size_t lost)
{
	struct storing storing = {.replace = true, .sync = true};
	json_auto_t *identity = json_pack("{s:{s:s, s:s, s:[]}}", STORING_IDENTITY_KEY, "program",
	    w->options.program->name, "node", w->ids[i], "cluster");
	const size_t records = disk_size(w->nodes[i].disk);
	size_t first;

	for (int k = 0; k < w->count; k++)
		json_array_append_new(json_object_get(json_object_get(identity, STORING_IDENTITY_KEY), "cluster"),
		    json_string(w->ids[k]));
	record_line_write_first(&storing.bytes, RECORD_APPENDED, identity, 0);
	first = storing.bytes.length;
	storing.bytes.length = 0;
	record_line_write_first(&storing.bytes, RECORD_APPENDED, identity, first + records);
	disk_load(w->nodes[i].disk, &storing.bytes);
	storing.bytes.length -= lost < records ? lost : records;
	disk_store(w->nodes[i].disk, &storing);
	buffer_free(&storing.bytes);
	return lost <= records;
}

/* Leaves the beginning of a record behind all that was synced, as a power failure may. */
static inline void
world_leave_unfinished(struct world *w, int i)
{
	struct storing storing = {.sync = true};

	buffer_append_string(&storing.bytes, "0123abcd  [12");
	disk_store(w->nodes[i].disk, &storing);
	buffer_free(&storing.bytes);
}

/* Kills the node in the next turn in which it stores something. DEATH_NONE: not after all. */
static inline void
world_kill_later(struct world *w, int i, enum death death)
{
	w->nodes[i].dies = death;
	disk_disturb(w->nodes[i].disk, death != DEATH_NONE ? 1000 : 0, 0);
}

/* The disk has failed, which has killed the node. Puts on the disk what this death leaves there. */
static inline void
world_died(void *arg)
{
	struct world_node *n = arg;
	struct storing storing = *node_storing(n->node);
	enum death dies = n->dies;
	int i = (int)(n - n->world->nodes);

	if (!storing.replace)
		world_tear(n->world, i, node_stored(n->node) - storing.bytes.length);
	if (dies == DEATH_BY_CHANCE && storing.replace)
		dies = random_below(&n->world->random, 2) == 0 ? DEATH_NOTHING_STORED : DEATH_ALL_STORED;
	storing.sync = dies == DEATH_ALL_STORED;
	if (dies != DEATH_NOTHING_STORED)
		disk_store(n->disk, &storing);
	disk_crash(n->disk);
	n->node = NULL;
	world_kill_later(n->world, i, DEATH_NONE);
}

/* ---- nodes --------------------------------------------------------------- */

static inline void
world_breach(void *arg, struct server *server, const struct breach *breach)
{
	(void)arg;
	fprintf(stderr, "%s %s: %.*s\n", server_id(server), breach->cause, (int)breach->length, breach->line);
	assert(breach->warning);
}

static inline void
world_ended(void *arg, struct server *server, const char *how)
{
	struct world_node *n = arg;

	if (!n->fails)
		fprintf(stderr, "%s %s\n", server_id(server), how);
	assert(n->fails);
}

/* Kills a node. Its disk may lose what was not synced. */
static inline void
world_kill(struct world *w, int i)
{
	if (w->nodes[i].node == NULL)
		return;
	server_kill(w->nodes[i].server);
	w->nodes[i].node = NULL;
	world_kill_later(w, i, DEATH_NONE);
}

/* Keeps a copy of a command line. The first word is the program's name, which the simulator adds itself. */
static inline void
world_set_args(struct world *w, char *const args[])
{
	for (int i = 0; i < WORLD_ARGS_MAX; i++) {
		free(w->args[i]);
		w->args[i] = NULL;
	}
	for (int i = 1; args != NULL && args[0] != NULL && args[i] != NULL; i++) {
		assert(i <= WORLD_ARGS_MAX);
		w->args[i - 1] = memory_copy(args[i], strlen(args[i]));
	}
}

static inline void
world_init(struct world *w, int i)
{
	json_t *ids = json_array(), *members = w->nodes[i].initial_members != 0 ? json_array() : NULL;

	w->nodes[i].node = server_node(w->nodes[i].server);
	for (int k = 0; k < w->count; k++) {
		json_array_append_new(ids, json_string(w->ids[k]));
		if (w->nodes[i].initial_members >> k & 1)
			json_array_append_new(members, json_string(w->ids[k]));
	}
	world_ask_from(w, "c0", i,
	    json_pack("{s:s, s:s, s:o, s:o*}", "type", "init", "node_id", w->ids[i], "node_ids", ids,
		"initial_member_ids", members));
}

/* Starts a node again, and kills it before if it is alive. */
static inline void
world_restart(struct world *w, const struct program *program, int i, char *const args[])
{
	struct buffer error = {0};

	world_kill(w, i);
	assert(program == w->options.program);
	(void)program;
	world_set_args(w, args);
	if (!server_revive(w->nodes[i].server, &error)) {
		fprintf(stderr, "%s", buffer_string(&error));
		abort();
	}
	world_init(w, i);
}

/* Kills a node, empties its disk, and starts it as one that joins the nodes whose bits are set in `members`. */
static inline void
world_wipe(struct world *w, int i, uint32_t members, char *const args[])
{
	world_kill(w, i);
	world_tear(w, i, 0);
	w->nodes[i].initial_members = members;
	world_restart(w, w->options.program, i, args);
}

static inline void
world_stop_pause(void *arg)
{
	server_resume(arg);
}

/* Stops a node's process for so long. Messages wait for it. */
static inline void
world_pause(struct world *w, int i, int64_t ms)
{
	server_pause(w->nodes[i].server);
	loop_after(w->loop, ms * MS_NS, world_stop_pause, w->nodes[i].server);
}

/* Runs fn(node, arg) in a turn of that node. */
static inline void
world_call(struct world *w, int i, timer_fn *fn, void *arg)
{
	node_after(w->nodes[i].node, 0, fn, arg, NULL);
	server_pause(w->nodes[i].server); /* after a pause the simulator looks at the node's timers again */
	server_resume(w->nodes[i].server);
	world_advance(w, loop_now(w->loop));
}

/* ---- beginning and end --------------------------------------------------- */

static inline void
world_create(struct world *w, int i, uint64_t seed)
{
	struct world_node *n = &w->nodes[i];
	struct server_events events = {
	    .breach = world_breach, .died = world_ended, .arg = n, .disk_failed = world_died, .disk_arg = n};
	struct buffer error = {0};

	n->world = w;
	snprintf(n->id, sizeof(n->id), "n%d", i);
	w->ids[i] = n->id;
	n->disk = disk_new(seed, i);
	n->server = server_inproc(w->loop, w->net, &w->options, n->id, seed, i, n->disk, w->log, &events, &error);
	if (n->server == NULL) {
		fprintf(stderr, "%s", buffer_string(&error));
		abort();
	}
}

/* The network's own latencies apply, and its partitions: net_drop(). */
static inline void
world_new_on(struct world *w, const struct program *program, int count, uint64_t seed, char *const args[],
    const struct latency *latency)
{
	static const struct latency none = {0, LATENCY_CONSTANT};

	assert(program != NULL && count <= WORLD_NODES_MAX);
	*w = (struct world){.count = count, .replies = json_object(), .loop = loop_new(CLOCK_VIRTUAL)};
	random_seed(&w->random, seed, "world", 0);
	w->net = net_new(w->loop, latency != NULL ? latency : &none, seed);
	w->decides = latency == NULL;
	if (w->decides)
		net_hold(w->net);
	w->log = open_memstream(&w->log_text, &w->log_length);
	w->options =
	    (struct node_options){.program = program, .args = w->args, .log_stderr = getenv("WORLD_LOG") != NULL};
	world_set_args(w, args);
	w->services = services_start(w->loop, w->net, seed, 0, NULL, NULL);
	for (int i = 0; i < count; i++)
		world_create(w, i, seed);
	world_advance(w, 0);
	for (int i = 0; i < count; i++)
		world_init(w, i);
}

/* `args` is a command line with the program's name in front, or NULL. */
static inline void
world_new(struct world *w, const struct program *program, int count, uint64_t seed, char *const args[])
{
	world_new_on(w, program, count, seed, args, NULL);
}

static inline void
world_free(struct world *w)
{
	for (int i = 0; i < w->count; i++) {
		server_stop(w->nodes[i].server);
		disk_free(w->nodes[i].disk);
	}
	services_stop(w->services);
	net_free(w->net);
	loop_free(w->loop);
	world_set_args(w, NULL);
	free(w->arrivals);
	json_decref(w->replies);
	fclose(w->log);
	free(w->log_text);
}

/* Cuts the nodes whose bits differ in `side` off from each other; 0 heals. */
static inline void
world_partition(struct world *w, uint32_t side)
{
	for (int i = 0; i < w->count; i++)
		for (int k = 0; k < w->count; k++)
			w->blocked[i][k] = (side >> i & 1) != (side >> k & 1);
}

#endif
