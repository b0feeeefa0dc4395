/* Gives a guest its turns: when a message arrives or its time has come, unless a fault has stopped it. */
#include "guest.h"

#include <assert.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/wait.h>

#include "harness/cluster/watchdog.h"
#include "harness/network/ip/ip.h"
#include "harness/network/storm.h"
#include "memory.h"
#include "node_limits.h"

#define SLOW_STORE_NS 1000
#define LOG_LINE_MAX  ((size_t)1 << 20) /* a longer line of stderr is left out */

bool
guest_runs(const struct guest *guest)
{
	return !guest->killed && guest->syncing == 0;
}

int64_t
guest_monotonic(const struct guest *guest)
{
	return node_clocks_monotonic(&guest->clocks, loop_now(guest->server.loop));
}

int64_t
guest_wall(const struct guest *guest)
{
	int64_t now = loop_now(guest->server.loop);

	return server_epoch_ms(guest->node.options) * MS_NS + now + node_clocks_wall_offset(&guest->clocks, now);
}

/* ---- turns --------------------------------------------------------------- */

static void wake(void *arg);

static void
set_wake(struct guest *guest)
{
	const struct server_events *events = &guest->server.events;
	struct loop *loop = guest->server.loop;
	const bool runs = guest_runs(guest) && !guest->paused;
	/* A century: later times could overflow on a slow clock. */
	const bool has_timer = runs && guest->due < GUEST_NEVER / 2;
	const int64_t due = has_timer ? node_clocks_when(&guest->clocks, guest->due) : INT64_MAX;

	if (events->timer != NULL)
		events->timer(events->arg, &guest->server, due);
	/* The event of a linked node keeps its place among those of the same time. */
	if (guest->node.options->as_linked && guest->wake != 0 && has_timer && guest->wake_due == guest->due)
		return;
	loop_cancel(loop, guest->wake);
	guest->wake = 0;
	guest->wake_due = -1;
	if (runs && (guest->unfinished || guest->stirred)) {
		guest->wake = loop_after(loop, 0, wake, guest);
	} else if (has_timer) {
		guest->wake = loop_at(loop, due, wake, guest);
		guest->wake_due = guest->due;
	}
}

/* Lets messages in again, unless something still stops the guest. */
static void
admit_messages(struct guest *guest)
{
	if (!server_stopped(&guest->server) && !guest->paused && !guest->unfinished)
		endpoint_resume(guest->server.endpoint);
}

static void
end_process(struct guest *guest)
{
	if (guest->process == NULL || guest->in_turn)
		return;
	guest->driver->end(guest);
	server_discard_claims(&guest->server);
	guest->process = NULL;
}

/*
 * Returns whether a turn may go on with the message of an earlier one. Races delay messages and stall threads. With one
 * processor, Go starts a handler only when its monitor wakes up, which may take 10 ms.
 */
static bool
reacts_late(const struct guest *guest)
{
	const struct node_options *options = guest->node.options;

	return options->races != RACES_NONE || (server_is_threaded(&guest->server) && server_processors(options) == 1);
}

static struct net_trigger
trigger_of(struct guest *guest, const struct buffer *message)
{
	const int64_t now = guest_monotonic(guest);
	int woken_by = message != NULL ? WOKEN_BY_MESSAGE : 0;

	if (guest->due <= now)
		woken_by |= guest->only_yields ? WOKEN_OTHERWISE : WOKEN_BY_TIMER;
	if (guest->unfinished || guest->stirred || reacts_late(guest))
		woken_by |= WOKEN_OTHERWISE;
	return server_begin_turn(&guest->server, woken_by, now);
}

static void
turn(struct guest *guest, const struct buffer *message)
{
	bool continued = guest->unfinished;

	server_enter(&guest->server);
	watchdog_enter(guest->server.id, "a timer", message != NULL ? message->bytes : NULL, guest->line.length);
	net_mark_trigger(guest->node.net, trigger_of(guest, message));
	guest->unfinished = guest->has_sent = guest->stirred = false;
	guest->in_turn = true;
	guest->flood.sent = 0;
	guest->server.handling = message;
	guest->driver->turn(guest, message);
	net_mark_trigger(guest->node.net, (struct net_trigger){0});
	guest->server.handling = NULL;
	guest->in_turn = false;
	watchdog_leave();
	if (guest->killed)
		end_process(guest);
	else if (!guest->unfinished)
		server_commit_claims(&guest->server);
	set_wake(guest);
	if (continued)
		admit_messages(guest);
	server_leave(&guest->server);
}

static void
wake(void *arg)
{
	struct guest *guest = arg;
	const char *cause = guest->unfinished ? "synced" : guest->stirred ? "socket" : "timer";

	guest->wake = 0;
	endpoint_note(guest->server.endpoint, 0);
	loop_trace(guest->server.loop, "%-7s %s", cause, guest->server.id);
	if (!guest->unfinished)
		server_mark(&guest->server, MARK_WAKE);
	turn(guest, NULL);
}

void
guest_stir(struct guest *guest)
{
	if (guest->in_turn || guest->stirred)
		return;
	guest->stirred = true;
	set_wake(guest);
}

static bool
deliver(void *arg, const struct envelope *envelope)
{
	struct guest *guest = arg;

	if (envelope->cargo != NULL) {
		storm_has_other_cause(guest->node.net);
		ip_receive(envelope);
		if (guest->stirred && !guest->killed)
			turn(guest, NULL);
	} else if (!guest->killed) {
		if (guest->due <= guest_monotonic(guest) || (guest->due != GUEST_NEVER && guest->only_yields))
			storm_has_other_cause(guest->node.net);
		guest->line.length = 0;
		envelope_write(&guest->line, envelope);
		guest->server.delivered++;
		turn(guest, &guest->line);
	}
	return true;
}

static void
guest_tell(struct server *server, const char *line)
{
	struct guest *guest = (struct guest *)server;

	if (!guest_runs(guest) || guest->paused || guest->unfinished)
		return;
	guest->line.length = 0;
	buffer_append_string(&guest->line, line);
	turn(guest, &guest->line);
}

/* ---- faults -------------------------------------------------------------- */

static void
guest_kill(struct server *server)
{
	struct guest *guest = (struct guest *)server;

	if (!guest->killed)
		disk_crash(guest->node.disk);
	if (!guest->killed && (guest->in_turn || guest->unfinished))
		server_mark(server, MARK_INTERRUPT);
	guest->killed = true;
	guest->paused = guest->unfinished = false;
	loop_cancel(server->loop, guest->syncing);
	guest->syncing = 0;
	end_process(guest);
	set_wake(guest);
	if (!server_stopped(server))
		endpoint_lose(server->endpoint);
	admit_messages(guest);
}

/* A pause continues the last one, if that has only just ended and the process has not been told of it. */
static void
guest_pause(struct server *server)
{
	struct guest *guest = (struct guest *)server;

	if (!guest->resumed || guest_monotonic(guest) - guest->resumed_at > NODE_RESUME_MS * MS_NS)
		guest->paused_at = guest_monotonic(guest);
	guest->paused = !guest->killed;
	set_wake(guest);
	if (guest->paused)
		endpoint_pause(server->endpoint);
}

static void
guest_resume(struct server *server)
{
	struct guest *guest = (struct guest *)server;

	guest->resumed = guest->paused;
	guest->resumed_at = guest_monotonic(guest);
	guest->paused = false;
	set_wake(guest);
	admit_messages(guest);
}

static void
guest_disturb_clocks(struct server *server, int64_t jump_ms, int64_t drift_ppm)
{
	struct guest *guest = (struct guest *)server;

	node_clocks_disturb(&guest->clocks, loop_now(server->loop), jump_ms, drift_ppm);
	guest->wake_due = -1;
	set_wake(guest);
}

static int64_t
guest_until_timer(const struct server *server)
{
	const struct guest *guest = (const struct guest *)server;

	if (guest->wake == 0 || guest->unfinished || guest->due == GUEST_NEVER)
		return INT64_MAX;
	return guest->due - guest_monotonic(guest);
}

static void
guest_skip(struct server *server, int64_t ns)
{
	struct guest *guest = (struct guest *)server;

	node_clocks_skip(&guest->clocks, ns);
	loop_cancel(server->loop, guest->wake);
	wake(guest);
}

static void
synced(void *arg)
{
	struct guest *guest = arg;

	guest->syncing = 0;
	disk_sync(guest->node.disk, &guest->storing);
	set_wake(guest);
}

/* The adversary strikes a nanosecond after a message. A store behind that message must not be done by then. */
static int64_t
sync_time(struct guest *guest)
{
	int64_t time = disk_sync_time(guest->node.disk);

	return time == 0 && guest->has_sent && guest->node.options->slow_stores ? SLOW_STORE_NS : time;
}

/* Interrupts the turn, and calls fn(guest) after that time. */
static void
suspend(struct guest *guest, int64_t time, loop_fn *fn)
{
	endpoint_pause(guest->server.endpoint);
	guest->unfinished = true;
	guest->syncing = loop_after(guest->server.loop, time, fn, guest);
}

void
guest_store(struct guest *guest)
{
	static const char failure[] = "eddy: a disk fault was injected, which ends the node";
	struct server *server = &guest->server;
	int64_t time;

	assert(guest->in_turn && guest_runs(guest));
	if (!disk_write(guest->node.disk, &guest->storing)) {
		guest_log(guest, failure, strlen(failure));
		guest_kill(server);
		if (server->events.disk_failed != NULL)
			server->events.disk_failed(server->events.disk_arg);
	} else if ((time = sync_time(guest)) > 0) {
		suspend(guest, time, synced);
	} else {
		disk_sync(guest->node.disk, &guest->storing);
	}
}

static void
reach_change(void *arg)
{
	struct guest *guest = arg;

	guest->syncing = 0;
	guest->server.changes.reached(guest->server.changes.arg);
}

bool
guest_may_change(struct guest *guest)
{
	struct server_changes *changes = &guest->server.changes;
	const int64_t now = loop_now(guest->server.loop);

	assert(guest->in_turn && guest_runs(guest));
	changes->count = changes->instant == now ? changes->count + 1 : 1;
	changes->instant = now;
	if (changes->count > changes->most)
		changes->most = changes->count;
	if (changes->left == 0 || --changes->left > 0)
		return true;
	suspend(guest, 0, reach_change);
	return false;
}

/* ---- beginning and end --------------------------------------------------- */

/* Marks the guest as dead, and logs its unfinished last line. Returns false if it was dead already. */
static bool
begin_dying(struct guest *guest)
{
	size_t length;
	char *line;

	if (guest->killed)
		return false;
	guest->killed = true;
	if (framing_rest(&guest->err, &line, &length) == FRAME_LINE)
		guest_log(guest, line, length);
	return true;
}

void
guest_fail(struct guest *guest, enum ending_kind kind, const char *signature, const char *fmt, ...)
{
	struct buffer how = {0};
	va_list ap;

	if (!begin_dying(guest))
		return;
	va_start(ap, fmt);
	buffer_vprintf(&how, fmt, ap);
	va_end(ap);
	server_died(&guest->server, (struct ending){.kind = kind, .signature = signature}, buffer_string(&how));
	buffer_free(&how);
}

void
guest_floods(struct guest *guest)
{
	const struct ending ending = {
	    .kind = ENDING_SPINS, .number = (int)MIN(guest->flood.sent, INT_MAX), .signature = ENDING_ENDLESS_CALLS};
	struct buffer how = {0};

	buffer_printf(&how,
	    "it sent %d messages without waiting, and kept repeating itself (--message-limit)\n"
	    "is it in an endless loop? Time passes only while all threads wait, so only `eddy test` can decide this "
	    "run",
	    ending.number);
	if (begin_dying(guest))
		server_died(&guest->server, ending, buffer_string(&how));
	buffer_free(&how);
}

void
guest_exited(struct guest *guest, int status)
{
	guest->status = status;
	if (begin_dying(guest))
		server_exited(&guest->server, WEXITSTATUS(status), WIFSIGNALED(status) ? WTERMSIG(status) : 0);
}

static bool
guest_start(struct server *server, struct buffer *error)
{
	struct guest *guest = (struct guest *)server;
	uint64_t incarnation = (uint64_t)++guest->server.incarnation;

	assert(guest->process == NULL);
	random_seed(&guest->random, guest->node.seed, "node", incarnation << 32 | (uint32_t)guest->node.index);
	framing_free(&guest->out);
	framing_free(&guest->err);
	guest->out = (struct framing){.limit = NODE_LINE_MAX};
	guest->err = (struct framing){.limit = LOG_LINE_MAX};
	guest->due = GUEST_NEVER;
	guest->resumed = guest->stirred = false;
	guest->process = guest->driver->start(guest, error);
	guest->killed = guest->process == NULL;
	server->died = false;
	return !guest->killed;
}

static void
guest_free(struct server *server)
{
	struct guest *guest = (struct guest *)server;

	if (guest->driver->finish != NULL)
		guest->driver->finish(guest);
	server_end(server);
	free(guest->node.files);
	framing_free(&guest->out);
	framing_free(&guest->err);
	buffer_free(&guest->line);
	number_map_free(&guest->flood.bodies);
	buffer_free(&guest->storing.bytes);
	free(guest);
}

static int64_t
guest_file_bytes(const struct server *server)
{
	const struct guest *guest = (const struct guest *)server;

	return guest->driver->file_bytes != NULL ? guest->driver->file_bytes(guest) : 0;
}

static bool
guest_wipe(struct server *server, struct buffer *error)
{
	struct guest *guest = (struct guest *)server;

	return guest->driver->wipe == NULL || guest->driver->wipe(guest, error);
}

static const struct server_kind guest_kind = {
    .kill = guest_kill,
    .revive = guest_start,
    .wipe = guest_wipe,
    .pause = guest_pause,
    .resume = guest_resume,
    .clocks = guest_disturb_clocks,
    .until_timer = guest_until_timer,
    .skip = guest_skip,
    .tell = guest_tell,
    .stop = guest_kill,
    .free = guest_free,
    .unfinished = guest_unfinished,
    .advise = guest_advise,
    .file_bytes = guest_file_bytes,
};

struct server *
guest_new(const struct guest_driver *driver, const struct simulated_node *node, struct buffer *error)
{
	struct guest *guest = memory_zero(sizeof(*guest));

	guest->node = *node;
	if (node->files != NULL)
		guest->node.files = memory_copy(node->files, strlen(node->files));
	guest->driver = driver;
	guest->server.incarnation = -1;
	guest->storing.sync = true;
	guest->server.log_stderr = node->options->log_stderr;
	server_begin(&guest->server, &guest_kind, node->loop, node->net, node->id, &node->events, deliver);
	if (guest_start(&guest->server, error))
		return &guest->server;
	server_stop(&guest->server);
	return NULL;
}
