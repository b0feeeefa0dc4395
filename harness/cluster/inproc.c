/*
 * A node that runs inside eddy: the same object file as in the real program,
 * in virtual time, with all its randomness derived from the seed. Its input
 * and output are bytes, as they would be through pipes.
 */
#include <assert.h>
#include <err.h>
#include <stdlib.h>
#include <string.h>

#include "common/runtime/host.h"
#include "encode.h"
#include "memory.h"
#include "node_clocks.h"
#include "server_shared.h"
#include "watchdog.h"

struct inproc {
	struct server server; /* first */
	const struct node_options *options;
	uint64_t seed;
	int index;
	struct node *node;
	struct disk *disk; /* borrowed */
	struct random random;
	FILE *log;          /* a copy of its stderr; may be NULL */
	struct buffer line; /* the message that it gets next */
	uint64_t wake;      /* event at wake_ms; 0: none */
	int64_t wake_ms;
	bool killed, paused;
	uint64_t syncing; /* the event that ends the sync it waits for; 0: none */
	struct node_clocks clocks;
	int64_t paused_ms;          /* when the last pause began, on these clocks */
	struct buffer state;        /* what the node last said of its state; empty: nothing */
	struct buffer description;  /* what it says now */
	int64_t described;          /* bytes of all that it said, less what its turns have earned */
	struct invariants asserted; /* cross-node invariants of this turn, which hold once the turn is stored */
};

/* ---- what the node asks of its host -------------------------------------- */

static int64_t
host_wall_ms(void *arg)
{
	const struct inproc *inproc = arg;
	int64_t now = loop_now(inproc->server.loop);

	return server_epoch_ms(inproc->options) + (now + node_clocks_wall_offset(&inproc->clocks, now)) / MS_NS;
}

static uint64_t
host_random(void *arg)
{
	struct inproc *inproc = arg;

	return random_next(&inproc->random);
}

static void
host_log(void *arg, enum log_level, const char *line)
{
	struct inproc *inproc = arg;

	server_log(&inproc->server, line, strlen(line));
	if (inproc->log != NULL)
		fprintf(inproc->log, "%s\n", line);
}

static uint64_t
host_claim(void *arg, const char *what, int64_t a, int64_t b, uint64_t value)
{
	struct inproc *inproc = arg;
	struct invariants *all = net_invariants(inproc->server.net);
	uint64_t standing = node_is_durable(inproc->node)
				? invariants_propose(all, &inproc->asserted, what, a, b, value)
				: invariants_agree(all, what, a, b, value);

	if (value != 0 && standing != value)
		watchdog_note_contradiction();
	return standing;
}

/* Each node has one disk, so the name of the directory does not matter. */
static bool
host_load(void *arg, const char *, const char *, struct buffer *bytes)
{
	struct inproc *inproc = arg;

	disk_load(inproc->disk, bytes);
	return true;
}

static void
host_queued(void *arg, const char *line, size_t length)
{
	struct inproc *inproc = arg;

	net_show_queued(inproc->server.net, inproc->server.id, line, length);
}

static const struct host host = {host_wall_ms, host_random, host_log, host_claim, host_load};

/* ---- what it says, and when it wakes ------------------------------------- */

static void
take_output(struct inproc *inproc)
{
	struct buffer *output = node_output(inproc->node);

	if (output->length == 0)
		return;
	for (const char *at = output->bytes, *end = at + output->length; at < end && !inproc->killed;) {
		const char *newline = memchr(at, '\n', (size_t)(end - at));

		assert(newline != NULL);
		server_output(&inproc->server, at, (size_t)(newline - at));
		at = newline + 1;
	}
	buffer_consume(output, output->length);
}

/* Returns whether the node gets no messages and no time. */
static bool
stands_still(const struct inproc *inproc)
{
	return inproc->killed || inproc->paused || inproc->syncing != 0;
}

static void
tell_timer(const struct inproc *inproc)
{
	const struct server_events *events = &inproc->server.events;
	const int64_t due_ms = stands_still(inproc) ? INT64_MAX : node_describe_timer(inproc->node);

	events->timer(events->arg, &inproc->server,
	    due_ms < INT64_MAX / MS_NS ? node_clocks_when(&inproc->clocks, due_ms * MS_NS) : INT64_MAX);
}

static void wake(void *arg);

static void
set_wake(struct inproc *inproc)
{
	int64_t due_ms = stands_still(inproc) ? INT64_MAX : node_due(inproc->node);

	if (inproc->server.events.timer != NULL)
		tell_timer(inproc);
	if (inproc->wake != 0 && due_ms == inproc->wake_ms)
		return;
	loop_cancel(inproc->server.loop, inproc->wake);
	inproc->wake = 0;
	inproc->wake_ms = due_ms;
	if (due_ms < INT64_MAX / MS_NS)
		inproc->wake =
		    loop_at(inproc->server.loop, node_clocks_when(&inproc->clocks, due_ms * MS_NS), wake, inproc);
}

/*
 * Commits the claims and cross-node invariants of this turn. A contradiction among the invariants aborts eddy, with the
 * same message as for a node that finds it by itself.
 */
static void
commit_invariants(struct inproc *inproc)
{
	struct buffer contradiction = {0};

	server_commit_claims(&inproc->server);
	if (inproc->asserted.count == 0 ||
	    invariants_commit(net_invariants(inproc->server.net), &inproc->asserted, &contradiction))
		return;
	warnx("%s: %s", inproc->server.id, buffer_string(&contradiction));
	watchdog_enter(inproc->server.id, "the end of a turn", NULL, 0);
	watchdog_note_contradiction();
	abort();
}

/* ---- its disk ------------------------------------------------------------ */

/* Lets the node continue, unless a pause or a sync still stops it. */
static void
go_on(struct inproc *inproc)
{
	set_wake(inproc);
	if (!server_stopped(&inproc->server) && !inproc->paused && inproc->syncing == 0)
		endpoint_resume(inproc->server.endpoint);
}

static void
synced(void *arg)
{
	struct inproc *inproc = arg;

	inproc->syncing = 0;
	disk_sync(inproc->disk, node_storing(inproc->node));
	node_has_stored(inproc->node);
	server_enter(&inproc->server);
	commit_invariants(inproc);
	take_output(inproc);
	go_on(inproc);
	server_leave(&inproc->server);
}

/* The messages that were waiting for the node are lost. */
static void
inproc_kill(struct server *server)
{
	struct inproc *inproc = (struct inproc *)server;

	if (!inproc->killed)
		disk_crash(inproc->disk);
	if (!inproc->killed && node_storing(inproc->node) != NULL)
		server_mark(server, MARK_INTERRUPT);
	inproc->killed = true;
	inproc->paused = false;
	loop_cancel(server->loop, inproc->syncing);
	inproc->syncing = 0;
	invariants_free(&inproc->asserted);
	server_discard_claims(server);
	if (!server_stopped(server))
		endpoint_lose(server->endpoint);
	go_on(inproc);
}

/* Ends the node, as a real one ends when it cannot store its records; what was not synced may be lost. */
static void
fail_to_store(struct inproc *inproc)
{
	host_log(inproc, LOG_LEVEL_ERROR, "cannot write: a disk fault was injected");
	inproc_kill(&inproc->server);
	if (inproc->server.events.disk_failed != NULL)
		inproc->server.events.disk_failed(inproc->server.events.disk_arg);
}

/* Stores the records of the turn, or starts a sync. The node does nothing else until that is over. */
static void
take_records(struct inproc *inproc)
{
	const struct storing *storing = node_storing(inproc->node);
	int64_t time;

	if (storing == NULL)
		return;
	if (!disk_write(inproc->disk, storing)) {
		fail_to_store(inproc);
		return;
	}
	time = storing->sync ? disk_sync_time(inproc->disk) : 0;
	if (time > 0) {
		endpoint_pause(inproc->server.endpoint);
		inproc->syncing = loop_after(inproc->server.loop, time, synced, inproc);
		return;
	}
	disk_sync(inproc->disk, storing);
	node_has_stored(inproc->node);
}

/* ---- what the node says of itself ---------------------------------------- */

static void
tell_state(struct inproc *inproc)
{
	const struct server_events *events = &inproc->server.events;
	struct buffer text = inproc->description;
	json_t *state;

	inproc->described -= NODE_DESCRIBED_PER_TURN;
	if (inproc->described > NODE_DESCRIBED_AT_FIRST && events->skips_states == NULL) {
		server_mark(&inproc->server, MARK_GAP);
		return;
	}
	if (events->state == NULL || (events->skips_states != NULL && *events->skips_states) ||
	    (state = node_describe(inproc->node)) == NULL)
		return;
	text.length = 0;
	encode_value(&text, state);
	inproc->described += (int64_t)text.length + node_omitted_bytes(state);
	json_decref(state);
	if (text.length == inproc->state.length && memcmp(text.bytes, inproc->state.bytes, text.length) == 0) {
		inproc->description = text;
		return;
	}
	inproc->description = inproc->state;
	inproc->state = text;
	events->state(events->arg, &inproc->server, buffer_string(&inproc->state), text.length);
}

void
server_describe(struct server *server)
{
	assert(server_node(server) != NULL);
	tell_state((struct inproc *)server);
}

/* ---- turns --------------------------------------------------------------- */

static int64_t
monotonic_ms(const struct inproc *inproc)
{
	return node_clocks_monotonic(&inproc->clocks, loop_now(inproc->server.loop)) / MS_NS;
}

/*
 * Runs one turn of the node: first its timers, then the message, if there is one. Then stores its records and sends its
 * output.
 */
static void
turn(struct inproc *inproc, const struct buffer *line)
{
	const int64_t now_ns = node_clocks_monotonic(&inproc->clocks, loop_now(inproc->server.loop));
	const int64_t now_ms = now_ns / MS_NS;
	const bool runs_timers = line == NULL || inproc->wake_ms <= now_ms;
	const struct net_trigger trigger = server_begin_turn(
	    &inproc->server, (line != NULL ? WOKEN_BY_MESSAGE : 0) | (runs_timers ? WOKEN_BY_TIMER : 0), now_ns);

	server_enter(&inproc->server);
	watchdog_enter(
	    inproc->server.id, "a timer", line != NULL ? line->bytes : NULL, line != NULL ? line->length : 0);
	node_turn(inproc->node, now_ms);
	if (line != NULL && runs_timers)
		net_show_turn(inproc->server.net, SIGHT_TIMERS_DONE, inproc->server.id);
	if (line != NULL)
		node_receive(inproc->node, line->bytes, line->length);
	watchdog_leave();
	net_show_turn(inproc->server.net, SIGHT_DONE, inproc->server.id);
	if (node_has_failed(inproc->node)) {
		inproc->killed = true;
		inproc->server.handling = line;
		server_exited(&inproc->server, 1, 0);
		inproc->server.handling = NULL;
	} else {
		take_records(inproc);
		if (inproc->syncing == 0) {
			commit_invariants(inproc);
			net_mark_trigger(inproc->server.net, trigger);
			take_output(inproc);
			net_mark_trigger(inproc->server.net, (struct net_trigger){0});
		}
		tell_state(inproc);
	}
	set_wake(inproc);
	server_leave(&inproc->server);
}

static void
wake(void *arg)
{
	struct inproc *inproc = arg;

	inproc->wake = 0;
	endpoint_note(inproc->server.endpoint, 0);
	loop_trace(inproc->server.loop, "timer   %s", server_id(&inproc->server));
	server_mark(&inproc->server, MARK_WAKE);
	turn(inproc, NULL);
}

static bool
deliver(void *arg, const struct envelope *envelope)
{
	struct inproc *inproc = arg;

	if (inproc->killed)
		return true;
	inproc->line.length = 0;
	envelope_write(&inproc->line, envelope);
	turn(inproc, &inproc->line);
	return true;
}

/* ---- beginning and end --------------------------------------------------- */

static void
inproc_resume(struct server *server)
{
	struct inproc *inproc = (struct inproc *)server;

	if (!inproc->paused)
		return;
	inproc->paused = false;
	node_stood_still(inproc->node, inproc->paused_ms, monotonic_ms(inproc));
	go_on(inproc);
}

static void
inproc_pause(struct server *server)
{
	struct inproc *inproc = (struct inproc *)server;

	if (inproc->killed)
		return;
	inproc->paused = true;
	inproc->paused_ms = monotonic_ms(inproc);
	set_wake(inproc);
	endpoint_pause(server->endpoint);
}

static void
inproc_disturb_clocks(struct server *server, int64_t jump_ms, int64_t drift_ppm)
{
	struct inproc *inproc = (struct inproc *)server;

	node_clocks_disturb(&inproc->clocks, loop_now(server->loop), jump_ms, drift_ppm);
	loop_cancel(server->loop, inproc->wake);
	inproc->wake = 0;
	set_wake(inproc);
}

static int64_t
inproc_until_timer(const struct server *server)
{
	const struct inproc *inproc = (const struct inproc *)server;

	if (inproc->wake == 0)
		return INT64_MAX;
	return inproc->wake_ms * MS_NS - node_clocks_monotonic(&inproc->clocks, loop_now(server->loop));
}

static void
inproc_skip(struct server *server, int64_t ns)
{
	struct inproc *inproc = (struct inproc *)server;

	node_clocks_skip(&inproc->clocks, ns);
	loop_cancel(server->loop, inproc->wake);
	wake(inproc);
}

static void
inproc_free(struct server *server)
{
	struct inproc *inproc = (struct inproc *)server;

	node_free(inproc->node);
	server_end(server);
	buffer_free(&inproc->line);
	buffer_free(&inproc->state);
	buffer_free(&inproc->description);
	free(inproc);
}

/* Parses the node's command line, in a copy since getopt_long(3) may permute the vector. */
static bool
configure(struct inproc *inproc, struct buffer *error)
{
	const struct node_options *options = inproc->options;
	struct buffer text = {0};
	enum configure result;
	int argc = 1;
	char **argv;

	while (options->args != NULL && options->args[argc - 1] != NULL)
		argc++;
	argv = memory_zero(((size_t)argc + 1) * sizeof(*argv));
	argv[0] = memory_copy(options->program->name, strlen(options->program->name));
	for (int i = 1; i < argc; i++)
		argv[i] = options->args[i - 1];
	result = node_configure(inproc->node, argc, argv, &text);
	if (result == CONFIGURE_HELP)
		buffer_printf(error, "%s: --help is for the program itself, not for a simulation", argv[0]);
	else if (result == CONFIGURE_BAD)
		buffer_append(error, text.bytes, text.length);
	free(argv[0]);
	free(argv);
	buffer_free(&text);
	return result == CONFIGURE_OK;
}

/*
 * Creates the node. One that is restarted without a disk has lost its memory and may contradict what it asserted
 * before, so the cross-node invariants are no longer checked.
 */
static bool
begin(struct inproc *inproc, struct buffer *error)
{
	uint64_t incarnation = endpoint_incarnation(inproc->server.endpoint) + (uint64_t)inproc->server.incarnation;
	bool configured;

	random_seed(&inproc->random, inproc->seed, "node", incarnation << 32 | (uint32_t)inproc->index);
	watchdog_enter(inproc->server.id, "its start", NULL, 0);
	inproc->node = node_new(inproc->options->program, &host, inproc);
	node_watch_queue(inproc->node, host_queued);
	if (inproc->server.incarnation > 0)
		node_skip_startup(inproc->node);
	configured = configure(inproc, error);
	watchdog_leave();
	if (!configured)
		return false;
	if (incarnation > 0 && !node_is_durable(inproc->node))
		invariants_off(net_invariants(inproc->server.net));
	set_wake(inproc);
	return true;
}

static bool
inproc_revive(struct server *server, struct buffer *error)
{
	struct inproc *inproc = (struct inproc *)server;

	assert(inproc->killed && server->entered == 0);
	node_free(inproc->node);
	inproc->state.length = 0;
	inproc->killed = server->died = false;
	inproc->server.incarnation++;
	if (!begin(inproc, error))
		inproc->killed = true;
	return !inproc->killed;
}

static const struct server_kind inproc_kind = {
    .kill = inproc_kill,
    .revive = inproc_revive,
    .pause = inproc_pause,
    .resume = inproc_resume,
    .clocks = inproc_disturb_clocks,
    .until_timer = inproc_until_timer,
    .skip = inproc_skip,
    .stop = inproc_kill,
    .free = inproc_free,
};

struct node *
server_node(const struct server *server)
{
	assert(server->kind == &inproc_kind);
	return ((const struct inproc *)server)->node;
}

bool
server_wants_disk(const struct server *server)
{
	return server_node(server) != NULL && node_wants_disk(server_node(server));
}

bool
server_refuses_disk(const struct node_options *options, struct buffer *why)
{
	return options->program != NULL && server_data_dir(options) != NULL && node_refuses_disk(options->program, why);
}

struct server *
server_inproc(struct loop *loop, struct net *net, const struct node_options *options, const char *id, uint64_t seed,
    int index, struct disk *disk, FILE *log, const struct server_events *events, struct buffer *error)
{
	struct inproc *inproc = memory_zero(sizeof(*inproc));

	inproc->server.log_stderr = options->log_stderr;
	inproc->options = options;
	inproc->seed = seed;
	inproc->index = index;
	inproc->disk = disk;
	inproc->log = log;
	server_begin(&inproc->server, &inproc_kind, loop, net, id, events, deliver);
	if (begin(inproc, error))
		return &inproc->server;
	server_stop(&inproc->server);
	return NULL;
}
