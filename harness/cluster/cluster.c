/*
 * Starts nodes as Maelstrom does. The first node starts the services before it
 * registers itself; the others do not wait for them. Each node gets init from
 * a client of its own, which is closed right after init_ok. When all have
 * answered, a second set of clients sends the workload's set-up, and stays
 * open to the end. A node that is restarted gets only init.
 */
#include <err.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "client.h"
#include "cluster.h"
#include "harness/os/trouble.h"
#include "harness/value/random.h"
#include "memory.h"
#include "service.h"

struct member {
	struct cluster *cluster;
	int index;
	struct server *server;
	struct client *client;
	struct disk *disk; /* of a simulated node; NULL in real time */
	FILE *log;         /* stderr of a simulated node; may be NULL */
	bool dead, paused;
	bool stalled;                        /* it has been paused since it was last started */
	bool stopped;                        /* it has ever been killed or paused by a fault */
	uint64_t restart;                    /* the event that restarts it after a failure of its disk; 0: none */
	bool overdue;                        /* its init timed out during a pause */
	struct client *again;                /* the client that sends init after a restart */
	const struct value *initial_members; /* see cluster_wipe(); NULL: it was never wiped */
	loop_fn *revived;
	void *revived_arg;
};

struct cluster {
	struct loop *loop;
	struct net *net;
	const struct cluster_options *options;
	uint64_t seed;
	struct clients *clients;
	struct arena *arena;
	struct cluster_events events;
	struct services *services;
	struct member *members;
	int pending;        /* members that have not yet answered init, or then the set-up */
	uint64_t straggler; /* the event that starts the last node with --strict-start; 0: none */
	struct cluster_setup setup;
	bool failed;
	struct ending ending;
};

/* The signature of a wrong answer of which no more is known. It says nothing, but scenario files have it. */
#define WRONG_ANSWER "last-lines-of-stdout"

struct ending
cluster_setup_ending(struct arena *arena, const char *request, bool has_answered)
{
	const char *unit = strcmp(request, "init") == 0 ? "s" : "ms";

	if (has_answered)
		return (struct ending){.kind = ENDING_WRONG_ANSWER, .request = request, .signature = WRONG_ANSWER};
	return (struct ending){.kind = ENDING_NO_ANSWER,
	    .request = request,
	    .signature = arena_printf(arena, "node-did-not-answer-%s-within-%s", request, unit)};
}

static void
fail(struct member *member, struct ending ending, struct buffer *why)
{
	struct cluster *cluster = member->cluster;

	if (!cluster->failed) {
		cluster->failed = true;
		cluster->ending = ending;
		cluster->events.failed(cluster->events.arg, member->index, buffer_string(why));
	}
	buffer_free(why);
}

struct ending
cluster_ending(const struct cluster *cluster)
{
	return cluster->ending;
}

static void
close_client(struct member *member)
{
	client_close(member->client);
	member->client = NULL;
}

/* ---- the workload's set-up ------------------------------------------------------- */

static void
setup_answered(void *arg, enum answer answer, const struct value *body)
{
	struct member *member = arg;
	struct cluster *cluster = member->cluster;
	struct buffer why = {0}, misfit = {0};
	struct ending ending =
	    cluster_setup_ending(cluster->arena, cluster->setup.rpc->request, answer != ANSWER_TIMEOUT);

	if (answer == ANSWER_TIMEOUT) {
		buffer_printf(&why, "did not answer %s within %d ms", cluster->setup.rpc->request, CLIENT_TIMEOUT_MS);
	} else if (answer == ANSWER_ERROR || !rpc_fits(cluster->setup.rpc, body, &misfit)) {
		buffer_printf(&why, "answered %s with ", cluster->setup.rpc->request);
		json_write(&why, body);
		if (misfit.length > 0) {
			buffer_printf(&why, ": %s", buffer_string(&misfit));
			ending.signature = arena_copy(cluster->arena, misfit.bytes, misfit.length);
		}
	}
	buffer_free(&misfit);
	if (why.length > 0)
		fail(member, ending, &why);
	else if (--cluster->pending == 0 && !cluster->failed)
		cluster->events.ready(cluster->events.arg);
}

static void
set_up_workload(struct cluster *cluster)
{
	const struct cluster_options *o = cluster->options;
	const struct value *body = cluster->setup.body;

	for (int i = 0; i < o->node_count; i++)
		cluster->members[i].client = client_open(cluster->clients);
	cluster->pending = o->node_count;
	for (int i = 0; body != NULL && i < o->node_count; i++)
		client_request(cluster->members[i].client, o->nodes[i], cluster->arena, body, CLIENT_TIMEOUT_MS,
		    setup_answered, &cluster->members[i]);
	if (body == NULL)
		cluster->events.ready(cluster->events.arg);
}

/* ---- init ------------------------------------------------------------------------- */

static int64_t
init_timeout_ms(const struct cluster *cluster)
{
	double given = cluster->options->init_timeout_s;

	return given > 0 ? (int64_t)(given * 1000) : INIT_TIMEOUT_MS;
}

/* Returns whether the answer is init_ok. If not, the cluster has failed. */
static bool
is_init_ok(struct member *member, enum answer answer, const struct value *body)
{
	struct ending ending = cluster_setup_ending(member->cluster->arena, "init", answer != ANSWER_TIMEOUT);
	struct buffer why = {0};

	if (answer == ANSWER_TIMEOUT) {
		buffer_printf(&why, "did not answer init within %g s (--init-timeout)",
		    (double)init_timeout_ms(member->cluster) / 1000);
	} else if (!value_is_string(value_get(body, "type"), "init_ok")) {
		buffer_append_string(&why, "answered init with ");
		json_write(&why, body);
	}
	if (why.length == 0)
		return true;
	fail(member, ending, &why);
	return false;
}

static void start_straggler(struct cluster *, int64_t delay_ms);

static void
init_answered(void *arg, enum answer answer, const struct value *body)
{
	struct member *member = arg;
	struct cluster *cluster = member->cluster;

	close_client(member);
	if (!is_init_ok(member, answer, body) || cluster->failed)
		return;
	if (cluster->pending-- == cluster->options->node_count)
		start_straggler(cluster, CLUSTER_BEHIND_MS);
	if (cluster->pending == 0)
		set_up_workload(cluster);
}

static const struct value *
init_body(const struct member *member, const char *id)
{
	const struct cluster *cluster = member->cluster;
	struct arena *arena = cluster->arena;
	struct value *body = value_collection(arena, VALUE_MAP), *ids = value_collection(arena, VALUE_VECTOR);

	for (int i = 0; i < cluster->options->node_count; i++)
		value_push(arena, ids, value_string(arena, cluster->options->nodes[i]));
	value_put_string(arena, body, "type", value_string(arena, "init"));
	value_put_string(arena, body, "node_id", value_string(arena, id));
	value_put_string(arena, body, "node_ids", ids);
	if (member->initial_members != NULL)
		value_put_string(arena, body, "initial_member_ids", member->initial_members);
	return body;
}

/* ---- starting ---------------------------------------------------------------------- */

static void disk_failed(void *arg);

static void
start_simulated_process(struct member *member, const char *id, const struct server_events *events, struct buffer *error)
{
	struct cluster *cluster = member->cluster;
	struct simulated_node node = {.loop = cluster->loop,
	    .net = cluster->net,
	    .options = &cluster->options->node,
	    .id = id,
	    .seed = cluster->seed,
	    .index = member->index,
	    .count = cluster->options->node_count,
	    .ids = cluster->options->nodes,
	    .disk = member->disk,
	    .log = member->log,
	    .events = *events};
	struct buffer files = {0};

	if (cluster->events.files_path != NULL) {
		cluster->events.files_path(cluster->events.arg, id, &files);
		buffer_string(&files);
		node.files = files.bytes;
	}
	member->server = node.options->simulator(&node, error);
	buffer_free(&files);
}

static void
start_server(struct member *member, const char *id, struct buffer *error)
{
	struct cluster *cluster = member->cluster;
	struct server_events events = cluster->events.server;
	struct buffer path = {0};

	events.disk_failed = disk_failed;
	events.disk_arg = member;
	if (cluster->events.log_path != NULL)
		cluster->events.log_path(cluster->events.arg, id, &path);
	if (!server_is_simulated(&cluster->options->node)) {
		member->server = server_process(cluster->loop, cluster->net, &cluster->options->node, id,
		    path.length > 0 ? buffer_string(&path) : NULL, &events, error);
	} else if (path.length > 0 && (member->log = fopen(buffer_string(&path), "w")) == NULL) {
		trouble_note_shortage(errno, buffer_string(&path));
		buffer_printf(error, "%s: %s", buffer_string(&path), strerror(errno));
	} else if (cluster->options->node.program == NULL) {
		start_simulated_process(member, id, &events, error);
	} else {
		member->server = server_inproc(cluster->loop, cluster->net, &cluster->options->node, id, cluster->seed,
		    member->index, member->disk, member->log, &events, error);
	}
	buffer_free(&path);
}

static void
start_member(void *arg)
{
	struct member *member = arg;
	struct cluster *cluster = member->cluster;
	const char *id = cluster->options->nodes[member->index];
	struct buffer error = {0};

	if (cluster->failed)
		return;
	start_server(member, id, &error);
	if (member->server == NULL) {
		fail(member, (struct ending){.kind = ENDING_NOT_STARTED}, &error);
		return;
	}
	buffer_free(&error);
	member->client = client_open(cluster->clients);
	client_request(
	    member->client, id, cluster->arena, init_body(member, id), init_timeout_ms(cluster), init_answered, member);
}

static void
straggle(void *arg)
{
	struct member *member = arg;

	member->cluster->straggler = 0;
	start_member(member);
}

/* Reschedules the start of the last node. Does nothing if it has started already, or is the only one. */
static void
start_straggler(struct cluster *cluster, int64_t delay_ms)
{
	if (cluster->straggler == 0)
		return;
	loop_cancel(cluster->loop, cluster->straggler);
	cluster->straggler =
	    loop_after(cluster->loop, delay_ms * MS_NS, straggle, &cluster->members[cluster->options->node_count - 1]);
}

static void
announce_all(struct cluster *cluster)
{
	services_announce(cluster->net);
	for (int i = 0; i < cluster->options->node_count; i++)
		net_announce(cluster->net, cluster->options->nodes[i]);
}

struct cluster *
cluster_start(struct clients *clients, const struct cluster_options *options, const struct cluster_setup *setup,
    uint64_t seed, struct arena *arena, const struct cluster_events *events)
{
	struct cluster *cluster = memory_zero(sizeof(*cluster));
	struct loop *loop = clients->loop;
	int64_t stagger = CLUSTER_STAGGER_MS * MS_NS;
	struct random random;

	cluster->members = memory_zero((size_t)options->node_count * sizeof(*cluster->members));
	cluster->loop = loop;
	cluster->net = clients->net;
	cluster->options = options;
	cluster->seed = seed;
	cluster->clients = clients;
	cluster->arena = arena;
	cluster->setup = *setup;
	cluster->events = *events;
	cluster->pending = options->node_count;
	if (!options->strict_start)
		announce_all(cluster);
	random_seed(&random, seed, "cluster", 0);
	for (int i = 0; i < options->node_count; i++) {
		cluster->members[i] = (struct member){.cluster = cluster, .index = i};
		if (server_is_simulated(&options->node))
			cluster->members[i].disk = disk_new(seed, i);
		if (options->strict_start && i > 0 && i == options->node_count - 1)
			cluster->straggler = loop_after(loop, CLUSTER_WAIT_MS * MS_NS, straggle, &cluster->members[i]);
		else if (i > 0)
			loop_after(loop, (int64_t)random_below(&random, (uint64_t)stagger), start_member,
			    &cluster->members[i]);
	}
	cluster->services = services_start(loop, clients->net, seed, stagger, start_member, &cluster->members[0]);
	if (options->fresh_reads)
		services_keep_fresh(cluster->services);
	return cluster;
}

struct server *
cluster_server(const struct cluster *cluster, int node)
{
	return cluster->members[node].server;
}

/* ---- starting again -------------------------------------------------------------------- */

static void init_answered_again(void *arg, enum answer, const struct value *body);

static void
close_again(struct member *member)
{
	client_close(member->again);
	member->again = NULL;
}

static void
begin_again(struct member *member)
{
	struct cluster *cluster = member->cluster;
	const char *id = cluster->options->nodes[member->index];
	struct buffer error = {0};

	member->dead = member->paused = member->stalled = member->overdue = false;
	if (!server_revive(member->server, &error)) {
		member->dead = true;
		fail(member, (struct ending){.kind = ENDING_NOT_STARTED}, &error);
		return;
	}
	member->again = client_open(cluster->clients);
	client_request(member->again, id, cluster->arena, init_body(member, id), init_timeout_ms(cluster),
	    init_answered_again, member);
}

/* Restarts a node whose answer to init timed out because of a pause, which is not a failure of the node. */
static void
start_over(struct member *member)
{
	server_kill(member->server);
	begin_again(member);
}

static void
rejoin(struct member *member)
{
	server_ready(member->server);
	if (member->revived != NULL)
		member->revived(member->revived_arg);
}

static void
init_answered_again(void *arg, enum answer answer, const struct value *body)
{
	struct member *member = arg;

	close_again(member);
	if (answer == ANSWER_TIMEOUT && member->paused)
		member->overdue = true;
	else if (answer == ANSWER_TIMEOUT && member->stalled)
		start_over(member);
	else if (is_init_ok(member, answer, body))
		rejoin(member);
}

/* ---- disks and clocks ------------------------------------------------------------------ */

static void
restart(void *arg)
{
	struct member *member = arg;

	member->restart = 0;
	begin_again(member);
}

static void
disk_failed(void *arg)
{
	struct member *member = arg;

	close_again(member);
	member->dead = member->stopped = true;
	member->restart = loop_after(member->cluster->loop, CLUSTER_RESTART_MS * MS_NS, restart, member);
}

static void
cancel_restart(struct member *member)
{
	loop_cancel(member->cluster->loop, member->restart);
	member->restart = 0;
}

struct disk_use
cluster_disk_use(const struct cluster *cluster)
{
	struct disk_use use = {};

	if (server_is_traced(&cluster->options->node))
		use.why_no_stored = "eddy does not see all that a traced node writes to its files";
	for (int i = 0; i < cluster->options->node_count; i++) {
		const struct member *member = &cluster->members[i];
		const int64_t file_bytes = member->server != NULL ? server_file_bytes(member->server) : 0;

		if (member->disk == NULL)
			continue;
		if (file_bytes < 0)
			use.why_no_fullest = "a node has written files outside its directory";
		use.fullest = MAX(use.fullest, disk_size(member->disk) + (size_t)MAX(file_bytes, 0));
		use.most_stored = MAX(use.most_stored, disk_stored(member->disk));
		use.stored += disk_stored(member->disk);
	}
	return use;
}

uint64_t
cluster_disk_disturbances(const struct cluster *cluster)
{
	uint64_t count = 0;

	for (int i = 0; i < cluster->options->node_count; i++)
		if (cluster->members[i].disk != NULL)
			count += disk_disturbances(cluster->members[i].disk);
	return count;
}

void
cluster_disturb_disk(struct cluster *cluster, int node, int permille, int64_t sync_ms)
{
	struct member *member = &cluster->members[node];

	disk_disturb(member->disk, permille, sync_ms);
	if (member->restart == 0 || permille > 0)
		return;
	cancel_restart(member);
	begin_again(member);
}

void
cluster_disturb_clocks(struct cluster *cluster, int node, int64_t jump_ms, int64_t drift_ppm)
{
	server_disturb_clocks(cluster->members[node].server, jump_ms, drift_ppm);
}

/* ---- kills and pauses ---------------------------------------------------------------- */

bool
cluster_kill(struct cluster *cluster, int node)
{
	struct member *member = &cluster->members[node];

	if (member->restart != 0) {
		cancel_restart(member);
		return true;
	}
	if (member->dead)
		return false;
	close_again(member);
	server_kill(member->server);
	return member->dead = member->stopped = true;
}

bool
cluster_revive(struct cluster *cluster, int node, loop_fn *revived, void *arg)
{
	struct member *member = &cluster->members[node];

	if (!member->dead)
		return false;
	cancel_restart(member);
	member->revived = revived;
	member->revived_arg = arg;
	begin_again(member);
	return true;
}

void
cluster_wipe(struct cluster *cluster, int node, const struct value *members)
{
	struct member *member = &cluster->members[node];
	const bool restarts = cluster_kill(cluster, node);
	struct buffer error = {};

	member->initial_members = members;
	if (member->disk != NULL)
		disk_wipe(member->disk);
	if (!server_wipe(member->server, &error))
		fail(member, (struct ending){.kind = ENDING_NOT_STARTED}, &error);
	else if (restarts)
		begin_again(member);
}

bool
cluster_pause(struct cluster *cluster, int node)
{
	struct member *member = &cluster->members[node];

	if (member->dead || member->paused)
		return false;
	server_pause(member->server);
	member->stalled = true;
	return member->paused = member->stopped = true;
}

bool
cluster_resume(struct cluster *cluster, int node)
{
	struct member *member = &cluster->members[node];

	if (member->dead || !member->paused)
		return false;
	member->paused = false;
	if (member->overdue)
		start_over(member);
	else
		server_resume(member->server);
	return true;
}

bool
cluster_is_dead(const struct cluster *cluster, int node)
{
	return cluster->members[node].dead;
}

bool
cluster_is_paused(const struct cluster *cluster, int node)
{
	return cluster->members[node].paused;
}

bool
cluster_was_stopped(const struct cluster *cluster, int node)
{
	return cluster->members[node].stopped;
}

/* ---- the end --------------------------------------------------------------------------- */

/* A run does not need its logs, so a gap in one only gets a warning, as in real time. */
static void
close_log(FILE *log, const char *node)
{
	const bool has_gap = ferror(log) != 0;

	if (fclose(log) == EOF || has_gap)
		warnx("%s: its log could not be written completely", node);
}

void
cluster_stop(struct cluster *cluster)
{
	if (cluster == NULL)
		return;
	for (int i = 0; i < cluster->options->node_count; i++) {
		struct member *member = &cluster->members[i];

		if (member->server != NULL)
			server_stop(member->server);
		close_client(member);
		close_again(member);
		cancel_restart(member);
		disk_free(member->disk);
		if (member->log != NULL)
			close_log(member->log, cluster->options->nodes[member->index]);
	}
	services_stop(cluster->services);
	free(cluster->members);
	free(cluster);
}
