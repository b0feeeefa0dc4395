/* The driver of traced programs (machine.h), and what stands in for it on other systems. */
#include "harness/vtime/tracer/files/files.h"
#include "harness/vtime/tracer/files/paths.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/sockets/sockets.h"
#include "harness/vtime/tracer/time/virtual_time.h"
#include "harness/vtime/vtime.h"

#define OTHER_WAYS                                                                                             \
	"Without tracing, `eddy test` runs any program in real time, and `eddy sim --cooperative` simulates\n" \
	"one that cooperates (docs/reference/cooperation.md)."

#if TRACER
#include "harness/network/ip/ip.h"
#include "harness/os/affinity.h"
#include "harness/os/signals.h"

const struct observer *observer;

static int machines;

/* eddy and its machines never run at the same time. On one processor they hand over to each other much faster. */
static void
count_machine(int change)
{
	if (machines == 0) {
		if (affinity_begin())
			affinity_bind();
		cpu_match_programs(true);
		overtime_watch(true);
	}
	machines += change;
	if (machines == 0) {
		affinity_release();
		cpu_match_programs(false);
		overtime_watch(false);
	}
}

static void
machine_free(struct machine *m)
{
	sockets_end(m);
	while (!TAILQ_EMPTY(&m->threads))
		family_kill(m, TAILQ_FIRST(&m->threads)->tracee);
	shared_memory_end(m);
	unix_sockets_end(m);
	paths_end(m);
	number_map_free(&m->real_ids);
	number_map_free(&m->told_ids);
	for (int i = 0; i < PIPE_ENDS; i++)
		close(m->state.pipes[i]);
	buffer_free(&m->streams.input);
	buffer_free(&m->streams.parked);
	buffer_free(&m->scratch);
	scout_free(m->scout);
	free(m);
	count_machine(-1);
}

struct machine *
machine_start(struct guest *guest, struct buffer *error)
{
	struct machine *m = memory_alloc(sizeof(*m));

	*m = (struct machine){.guest = guest, .state.pipes = {-1, -1, -1, -1}};
	TAILQ_INIT(&m->threads);
	m->host = ip_host(guest->node.net, guest->node.ids, guest->node.count, guest->node.index);
	ip_boot(m->host);
	races_begin(m);
	count_machine(1);
	if (snapshot_start(m, error))
		return m;
	machine_free(m);
	return NULL;
}

int64_t
machine_turn(struct machine *m, const struct buffer *message)
{
	files_write_back(m->guest);
	files_synced(m);
	vclock_update(m);
	if (message != NULL) {
		races_message(m, message);
		buffer_append(&m->streams.input, message->bytes, message->length);
		buffer_append_char(&m->streams.input, '\n');
	}
	if (observer != NULL)
		observer->turn(m);
	overtime_begin(m->guest->node.options->turn_limit_s);
	if (m->loaded)
		family_executed(TAILQ_FIRST(&m->threads));
	m->loaded = false;
	return machine_run(m);
}

void
machine_end(struct machine *m)
{
	if (observer != NULL)
		observer->ending(m);
	machine_free(m);
}

static void *
traced_start(struct guest *guest, struct buffer *error)
{
	return machine_start(guest, error);
}

static void
traced_turn(struct guest *guest, const struct buffer *message)
{
	guest->due = machine_turn(guest->process, message);
}

static void
traced_end(struct guest *guest)
{
	machine_end(guest->process);
	if (!server_stopped(&guest->server) && !guest->server.died)
		files_lose(guest);
}

bool
vtime_can_trace(struct buffer *error)
{
	static bool allowed;

	if (allowed)
		return true;
	signals_open();
	if (launch_probe(error))
		allowed = workdir_prepare(error);
	else
		buffer_append_string(error, OTHER_WAYS);
	return allowed;
}

struct server *
vtime_traced(const struct simulated_node *node, struct buffer *error)
{
	static const struct guest_driver driver = {.start = traced_start,
	    .turn = traced_turn,
	    .end = traced_end,
	    .finish = files_end,
	    .wipe = files_wipe,
	    .file_bytes = files_bytes};

	return vtime_can_trace(error) ? guest_new(&driver, node, error) : NULL;
}

bool
vtime_shows_random(void)
{
	return cpu_shows_random();
}

#else

bool
vtime_shows_random(void)
{
	return false;
}

bool
vtime_can_trace(struct buffer *error)
{
	buffer_append_string(error,
	    "this system does not let eddy trace programs: that requires Linux on x86-64 or arm64.\n" OTHER_WAYS);
	return false;
}

struct server *
vtime_traced(const struct simulated_node *, struct buffer *error)
{
	vtime_can_trace(error);
	return NULL;
}

#endif
