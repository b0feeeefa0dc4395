/*
 * Saves a sweep the start of an interpreter, which often takes longer than the run. When a program first turns to its
 * input or output, makes a socket or starts a thread, eddy makes it fork and keeps the child stopped. Later runs fork
 * that snapshot.
 *
 * A run must be the same with and without a snapshot. So up to that moment time and randomness always depend only on
 * the node and on seed / MACHINE_START_SEEDS. Each node has a snapshot of its own, and so its own random state.
 *
 * A node that was killed must see its files, the time, and random numbers of its own. So a second snapshot serves its
 * restarts. That one is taken earlier, before the program has seen any of these (scout.c).
 */
#include "harness/vtime/tracer/files/confined.h"
#include "harness/vtime/tracer/files/files.h"
#include "harness/vtime/tracer/time/virtual_time.h"
#include "processes.h"

#if TRACER
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <sys/socket.h>

#include "harness/os/shortcuts.h"
#include "harness/os/zeroed_array.h"
#include "harness/value/digest.h"

#define SNAPSHOTS_MAX 32      /* further nodes always start anew */
#define SHARED_MAX    8       /* a process with this descriptor, or a higher one, is not copied */
#define SCOUTS_MAX    3       /* if a program keeps changing the files that it starts from, it starts anew */
#define FIRST_ID      5000000 /* above all real process ids */
#define IDS           10000   /* for each incarnation of a node */

struct snapshot {
	uint64_t key;         /* of the program and the seeds that it serves */
	struct thread thread; /* stopped at its system call; tid 0: there is none */
	struct tracee tracee;
	struct machine_state state;
	struct {
		int copy, flags;
	} shared[SHARED_MAX]; /* its descriptors, which it shares with its forks; copy -1: not open */
};

/* What stays of a node from one run to the next. */
struct place {
	char *directory;
	uint64_t files; /* its workdir_digest() when the run began */
	bool reused;    /* this is not the first run in this process, so more may follow */
	bool restarted; /* it has been restarted before, so more restarts may follow */
	struct snapshot start, restart;
	struct scout *scout; /* that led to `restart` */
	long restart_call;   /* the call that `restart` was about to make */
	int scouts;          /* that have arrived for its key */
};

static struct place *places;
static size_t place_count;
static pid_t owner;

static void
discard(struct snapshot *snapshot)
{
	if (snapshot->thread.tid == 0)
		return;
	if (owner == getpid()) {
		kill(snapshot->thread.tid, SIGKILL);
		family_reap(snapshot->thread.tid);
	}
	snapshot->thread.tid = 0;
	for (int i = 0; i < PIPE_ENDS; i++)
		close(snapshot->state.pipes[i]);
	for (int i = 0; i < SHARED_MAX; i++)
		close(snapshot->shared[i].copy);
}

static void
discard_all(void)
{
	for (; place_count > 0; place_count--) {
		discard(&places[place_count - 1].start);
		discard(&places[place_count - 1].restart);
		scout_free(places[place_count - 1].scout);
		free(places[place_count - 1].directory);
	}
}

/* A child of eddy cannot use the places of its parent. */
static struct place *
find_place(int index)
{
	if (owner == 0)
		atexit(discard_all);
	if (owner != getpid())
		discard_all();
	owner = getpid();
	ZEROED_ARRAY_EXTEND(places, place_count, index);
	return &places[index];
}

/* ---- copying ------------------------------------------------------------- */

/*
 * Forks a process that stands at a system call. Both stand there afterwards. Returns the new one, or 0. On arm64 a
 * filter like Docker's judges the fork by the first argument that the thread itself has given, so it gives that first.
 */
static pid_t
duplicate(struct thread *t)
{
	const uint64_t flags = CLONE_PARENT | SIGCHLD;
	struct thread copy = *t;
	pid_t pid;

	thread_set(&copy, CPU_ARGUMENT, flags);
	thread_call_again(&copy);
	if ((pid = (pid_t)thread_inject(t, SYS_clone, (uint64_t[6]){flags})) <= 0)
		return 0;
	copy = *t;
	copy.tid = pid;
	thread_wait(pid);
	thread_call_again(&copy);
	return pid;
}

static void
copy_state(struct machine_state *to, const struct machine_state *from)
{
	*to = *from;
	for (int i = 0; i < PIPE_ENDS; i++)
		to->pipes[i] = fcntl(from->pipes[i], F_DUPFD_CLOEXEC, 0);
}

/* Only eddy's own pipes and an eventfd at zero, as Ruby has two, can be put back as they were. */
static bool
can_share(const struct thread *t, int fd)
{
	char name[32], *info;
	bool can;

	if (fd == courier_channel())
		return true;
	if (fd <= STDERR_FILENO)
		return streams_is_standard(t, fd);
	snprintf(name, sizeof(name), "fdinfo/%d", fd);
	info = thread_proc(t, name);
	can = fd < SHARED_MAX && strstr(info, " 0\neventfd-id:") != NULL;
	free(info);
	return can;
}

/* Returns whether a fork has all that the process has, and leaves nothing changed for the next one. */
static bool
can_copy(const struct thread *t)
{
	char *map = thread_proc(t, "smaps"), *children, path[64];
	bool can = !t->machine->spoke && !t->machine->knows_peers;
	const struct dirent *entry;
	DIR *fds;

	can &= t->machine->transient == NULL && t->machine->segment_count == 0 && !confined_has_stand_ins();
	/* Memory that is shared, left out of forks, or wiped in them. */
	can &= strstr(map, " rw-s ") == NULL && strstr(map, " dc ") == NULL && strstr(map, " wf ") == NULL;
	free(map);
	snprintf(path, sizeof(path), "task/%d/children", t->tid);
	children = thread_proc(t, path);
	can &= children[0] == '\0';
	free(children);
	for (int i = 0; i < TRACEE_ALARMS_MAX; i++)
		can &= t->tracee->alarms[i].copy == 0;
	snprintf(path, sizeof(path), "/proc/%d/fd", t->tid);
	if ((fds = opendir(path)) == NULL)
		return false;
	while (can && (entry = readdir(fds)) != NULL)
		can = entry->d_name[0] == '.' || can_share(t, atoi(entry->d_name));
	closedir(fds);
	return can;
}

static void
keep(struct snapshot *snapshot, struct thread *t)
{
	snapshot->thread = *t;
	if ((snapshot->thread.tid = duplicate(t)) == 0)
		return;
	snapshot->tracee = *t->tracee;
	copy_state(&snapshot->state, &t->machine->state);
	for (int fd = 0; fd < SHARED_MAX; fd++) {
		snapshot->shared[fd].copy = thread_descriptor(t, fd);
		snapshot->shared[fd].flags = fcntl(snapshot->shared[fd].copy, F_GETFL);
	}
}

/* Gives the machine a copy as its first process, and returns its thread, or NULL. */
static struct thread *
restore(struct snapshot *snapshot, struct machine *m)
{
	struct thread *t;
	cpu_set_t here;

	snapshot->thread.tracee = &snapshot->tracee; /* `places` moves when it grows */
	if (sched_getaffinity(0, sizeof(here), &here) == 0)
		sched_setaffinity(snapshot->thread.tid, sizeof(here), &here);
	if ((m->root = duplicate(&snapshot->thread)) == 0)
		return NULL;
	for (int fd = 0; fd < SHARED_MAX; fd++) {
		fcntl(snapshot->shared[fd].copy, F_SETFL, snapshot->shared[fd].flags);
		descriptors_drain(
		    fd == STDOUT_FILENO || fd == STDERR_FILENO ? snapshot->state.pipes[fd] : snapshot->shared[fd].copy);
	}
	t = family_add(m, NULL, m->root);
	thread_load(t);
	t->state = THREAD_HELD;
	t->hold = snapshot->thread.hold;
	t->spins = snapshot->thread.spins;
	t->calibration = snapshot->thread.calibration;
	t->clear_tid = snapshot->thread.clear_tid;
	t->tracee->pages = snapshot->tracee.pages;
	t->tracee->fault_action = snapshot->tracee.fault_action;
	t->tracee->hashes = snapshot->tracee.hashes;
	t->tracee->has_alarms = snapshot->tracee.has_alarms;
	memcpy(t->tracee->alarms, snapshot->tracee.alarms, sizeof(snapshot->tracee.alarms));
	copy_state(&m->state, &snapshot->state);
	snapshot_end_start(m);
	return t;
}

/* ---- the start of a machine ---------------------------------------------- */

void
snapshot_end_start(struct machine *m)
{
	m->starting = false;
	m->random = m->guest->random;
	vclock_update(m);
}

static bool
ends_start(const struct thread *t)
{
	switch (t->call) {
	case SYS_read:
	case SYS_readv:
	case SYS_write:
	case SYS_writev:
		return t->args[0] <= STDERR_FILENO;
	case SYS_clone:
		return (t->args[0] & CLONE_THREAD) != 0;
	case SYS_socket:
		return (int)t->args[0] == AF_INET;
	case SYS_epoll_create:
	case SYS_epoll_create1:
	case SYS_poll:
	case SYS_ppoll:
	case SYS_select:
	case SYS_pselect6:
		return true;
	default:
		return false;
	}
}

/* Each run gets new files. So a snapshot must not have changed or mapped any, or stand in one of their folders. */
static bool
leaves_files_alone(const struct thread *t, const struct place *place)
{
	const size_t length = strlen(place->directory);
	char *map = thread_proc(t, "maps"), link[64], current[PATH_MAX];
	bool holds = strstr(map, place->directory) != NULL;

	free(map);
	snprintf(link, sizeof(link), "/proc/%d/cwd", t->tid);
	holds |= readlink(link, current, sizeof(current)) > (ssize_t)length &&
		 memcmp(current, place->directory, length) == 0;
	return !holds && workdir_digest(place->directory) == place->files;
}

void
snapshot_consider(struct thread *t)
{
	struct machine *m = t->machine;
	int index = m->guest->node.index;
	struct place *place = &places[index];

	if (m->thread_count > 1 || !ends_start(t))
		return;
	machine_poll(m);
	/* The original goes on as a copy does: with a new slice, in which its call is handled first. */
	t->state = THREAD_HELD;
	t->hold.stirred = true;
	if (place->reused && index < SNAPSHOTS_MAX && can_copy(t) && leaves_files_alone(t, place))
		keep(&place->start, t);
	snapshot_end_start(m);
}

static uint64_t
key_of(const struct guest *guest)
{
	const struct simulated_node *node = &guest->node;
	const char *id = guest->server.id;
	uint64_t key = digest_number(0, node->seed / MACHINE_START_SEEDS);

	key = digest_number(key, (uint64_t)node->options->date_s);
	key = digest_number(key, node->options->machine_model);
	key = digest_bytes(key, id, strlen(id) + 1);
	key = digest_bytes(key, node->options->bin, strlen(node->options->bin));
	for (char *const *arg = node->options->args; arg != NULL && *arg != NULL; arg++)
		key = digest_bytes(key, *arg, strlen(*arg) + 1);
	for (const char *const *variable = node->options->env; variable != NULL && *variable != NULL; variable++)
		key = digest_bytes(key, *variable, strlen(*variable) + 1);
	if (node->options->node_files != NULL)
		key = digest_bytes(key, node->options->node_files, strlen(node->options->node_files));
	return key;
}

/* Returns whether a new process of this machine would start as the snapshot did. */
static bool
fits(const struct snapshot *snapshot, const struct machine *m)
{
	const struct simulated_node *node = &m->guest->node;

	return shortcuts_are_allowed() && snapshot->thread.tid != 0 && snapshot->key == key_of(m->guest) &&
	       (snapshot->state.processors == 0 || snapshot->state.processors == server_processors(node->options));
}

/* ---- restarts ------------------------------------------------------------ */

/* Lets a thread that stands at the scout's harmless call make its own. */
static void
take_up_call(struct thread *t, long call)
{
	t->call = call;
	t->state = THREAD_READY;
	thread_rewind(t);
}

/* Replaces the machine's process with a new one. */
static void
start_anew(struct thread *t, const struct place *place)
{
	struct machine *m = t->machine;
	const pid_t id = t->id;
	struct buffer error = {0};

	m->root = 0;
	family_kill(m, t->tracee);
	for (int i = 0; i < PIPE_ENDS; i++)
		close(m->state.pipes[i]);
	m->state = (struct machine_state){.pipes = {-1, -1, -1, -1}, .next_id = id};
	snapshot_end_start(m);
	if (launch_program(m, place->directory, &error))
		family_executed(TAILQ_FIRST(&m->threads));
	else
		guest_fail(m->guest, ENDING_NOT_STARTED, NULL, "%s", buffer_string(&error));
	m->loaded = false;
	buffer_free(&error);
}

bool
snapshot_scout(struct thread *t)
{
	struct machine *m = t->machine;
	struct place *place = &places[m->guest->node.index];
	bool unnoticed;

	if (!scout_has_arrived(m->scout, t, &place->restart_call))
		return true;
	scout_free(place->scout);
	place->scout = m->scout;
	m->scout = NULL;
	unnoticed = scout_went_unnoticed(place->scout, t, place->restart_call);
	if (unnoticed && scout_knows(t) && can_copy(t))
		keep(&place->restart, t);
	place->scouts = place->restart.thread.tid != 0 ? place->scouts + 1 : SCOUTS_MAX;
	if (unnoticed)
		take_up_call(t, place->restart_call);
	else
		start_anew(t, place);
	return unnoticed;
}

/* Makes a copy what a new process would be by now. */
static void
renew(struct thread *t, const struct place *place)
{
	struct machine *m = t->machine;

	m->state.next_id = t->id + 1;
	for (uint64_t i = 0; i < m->state.drawn; i++)
		random_next(&m->random);
	t->former_id = place->restart.thread.id;
	take_up_call(t, place->restart_call);
}

static bool
restart(struct place *place, struct machine *m, struct buffer *error)
{
	const struct simulated_node *node = &m->guest->node;
	struct thread *t;

	if (fits(&place->restart, m) && !confined_has_stand_ins() && scout_is_current(place->scout) &&
	    (t = restore(&place->restart, m)) != NULL) {
		renew(t, place);
		return true;
	}
	discard(&place->restart);
	if (place->restart.key != key_of(m->guest))
		place->scouts = 0;
	place->restart.key = key_of(m->guest);
	if (place->restarted && node->index < SNAPSHOTS_MAX && place->scouts < SCOUTS_MAX && observer == NULL)
		m->scout = scout_new(place->directory);
	place->restarted = true;
	snapshot_end_start(m);
	return launch_program(m, place->directory, error);
}

bool
snapshot_start(struct machine *m, struct buffer *error)
{
	const struct simulated_node *node = &m->guest->node;
	struct place *place = find_place(node->index);

	m->state.next_id = FIRST_ID + (m->guest->server.incarnation % 100 * 1000 + node->index) * IDS;
	if (m->guest->server.incarnation > 0)
		return restart(place, m, error);
	place->reused = place->directory != NULL;
	if (!place->reused && (place->directory = workdir_new(error)) == NULL)
		return false;
	workdir_clear(place->directory);
	users_take_back(place->directory);
	if (!files_begin(m->guest, place->directory, error))
		return false;
	if (fits(&place->start, m) && !confined_has_stand_ins() && restore(&place->start, m) != NULL)
		return true;
	discard(&place->start);
	place->start.key = key_of(m->guest);
	place->files = workdir_digest(place->directory);
	m->starting = true;
	random_seed(&m->random, node->seed / MACHINE_START_SEEDS, "start", (uint64_t)node->index);
	m->now = -(int64_t)random_below(&m->random, 10 * MS_NS); /* some programs seed themselves with the time */
	m->wall = server_epoch_ms(node->options) * MS_NS + m->now;
	return launch_program(m, place->directory, error);
}
#endif
