/*
 * Saves a sweep the start of an interpreter, which often takes longer than the run. When a program first turns to its
 * input or output, or starts a thread, eddy makes it fork and keeps the child stopped. Later runs fork that snapshot.
 *
 * A run must be the same with and without a snapshot. So up to that moment time and randomness always depend only on
 * the node and on seed / MACHINE_START_SEEDS. Each node has a snapshot of its own, and so its own random state. A node
 * that was killed starts anew, since it may read its files.
 */
#include "machine.h"

#if TRACER
#include <dirent.h>
#include <fcntl.h>
#include <sched.h>

#include "harness/os/zeroed_array.h"
#include "harness/value/digest.h"

#define SNAPSHOTS_MAX 32      /* further nodes always start anew */
#define SHARED_MAX    8       /* a process with this descriptor, or a higher one, is not copied */
#define FIRST_ID      5000000 /* above all real process ids */
#define IDS           10000   /* for each incarnation of a node */

/* What stays of a node from one run to the next. */
struct place {
	char *directory;
	bool reused;          /* this is not the first run in this process, so more may follow */
	uint64_t key;         /* of the program and the seeds that the snapshot serves */
	struct thread thread; /* the snapshot, stopped at its system call; tid 0: none */
	struct tracee tracee;
	struct machine_state state;
	struct {
		int copy, flags;
	} shared[SHARED_MAX]; /* its descriptors, which it shares with its forks; copy -1: not open */
};

static struct place *places;
static size_t place_count;
static pid_t owner;

static void
discard(struct place *place)
{
	if (place->thread.tid == 0)
		return;
	if (owner == getpid()) {
		kill(place->thread.tid, SIGKILL);
		family_reap(place->thread.tid);
	}
	place->thread.tid = 0;
	for (int i = 0; i < PIPE_ENDS; i++)
		close(place->state.pipes[i]);
	for (int i = 0; i < SHARED_MAX; i++)
		close(place->shared[i].copy);
}

static void
discard_all(void)
{
	for (; place_count > 0; place_count--) {
		discard(&places[place_count - 1]);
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
can_copy(const struct thread *t, const struct place *place)
{
	char *map = thread_proc(t, "smaps"), *children, path[64];
	bool can = !t->machine->spoke && workdir_is_empty(place->directory);
	const struct dirent *entry;
	DIR *fds;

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
keep(struct place *place, struct thread *t)
{
	place->thread = *t;
	if ((place->thread.tid = duplicate(t)) == 0)
		return;
	place->tracee = *t->tracee;
	place->thread.tracee = &place->tracee;
	copy_state(&place->state, &t->machine->state);
	for (int fd = 0; fd < SHARED_MAX; fd++) {
		place->shared[fd].copy = thread_descriptor(t, fd);
		place->shared[fd].flags = fcntl(place->shared[fd].copy, F_GETFL);
	}
}

static bool
restore(struct place *place, struct machine *m)
{
	struct thread *t;
	cpu_set_t here;

	if (sched_getaffinity(0, sizeof(here), &here) == 0)
		sched_setaffinity(place->thread.tid, sizeof(here), &here);
	if ((m->root = duplicate(&place->thread)) == 0)
		return false;
	for (int fd = 0; fd < SHARED_MAX; fd++) {
		fcntl(place->shared[fd].copy, F_SETFL, place->shared[fd].flags);
		descriptors_drain(
		    fd == STDOUT_FILENO || fd == STDERR_FILENO ? place->state.pipes[fd] : place->shared[fd].copy);
	}
	t = family_add(m, NULL, m->root);
	thread_load(t);
	t->state = THREAD_HELD;
	t->hold = place->thread.hold;
	t->spins = place->thread.spins;
	t->calibration = place->thread.calibration;
	t->clear_tid = place->thread.clear_tid;
	t->tracee->pages = place->tracee.pages;
	t->tracee->has_alarms = place->tracee.has_alarms;
	memcpy(t->tracee->alarms, place->tracee.alarms, sizeof(place->tracee.alarms));
	copy_state(&m->state, &place->state);
	snapshot_end_start(m);
	return true;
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
	if (place->reused && index < SNAPSHOTS_MAX && can_copy(t, place))
		keep(place, t);
	snapshot_end_start(m);
}

static uint64_t
key_of(const struct simulated_node *node)
{
	uint64_t key = digest_number(0, node->seed / MACHINE_START_SEEDS);

	key = digest_bytes(key, node->options->bin, strlen(node->options->bin));
	for (char *const *arg = node->options->args; arg != NULL && *arg != NULL; arg++)
		key = digest_bytes(key, *arg, strlen(*arg) + 1);
	for (const char *const *variable = node->options->env; variable != NULL && *variable != NULL; variable++)
		key = digest_bytes(key, *variable, strlen(*variable) + 1);
	return key;
}

/* Returns whether a new process of this machine would start as the snapshot did. */
static bool
fits(const struct place *place, const struct machine *m)
{
	const struct simulated_node *node = &m->guest->node;

	return place->thread.tid != 0 && place->key == key_of(node) &&
	       (place->state.processors == 0 || place->state.processors == races_processors(node->options));
}

bool
snapshot_start(struct machine *m, struct buffer *error)
{
	const struct simulated_node *node = &m->guest->node;
	struct place *place = find_place(node->index);

	m->state.next_id = FIRST_ID + (m->guest->server.incarnation % 100 * 1000 + node->index) * IDS;
	if (m->guest->server.incarnation > 0) {
		snapshot_end_start(m);
		return launch_program(m, place->directory, error);
	}
	place->reused = place->directory != NULL;
	if (!place->reused && (place->directory = workdir_new(error)) == NULL)
		return false;
	workdir_clear(place->directory);
	if (!files_begin(m->guest, place->directory, error))
		return false;
	if (fits(place, m) && restore(place, m))
		return true;
	discard(place);
	place->key = key_of(node);
	m->starting = true;
	random_seed(&m->random, node->seed / MACHINE_START_SEEDS, "start", (uint64_t)node->index);
	m->now = -(int64_t)random_below(&m->random, 10 * MS_NS); /* some programs seed themselves with the time */
	m->wall = SERVER_EPOCH_MS * MS_NS + m->now;
	return launch_program(m, place->directory, error);
}
#endif
