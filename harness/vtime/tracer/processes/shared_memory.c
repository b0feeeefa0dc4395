/*
 * System V shared memory. Each machine has its own keys and ids. The segments are the kernel's, but have no key there,
 * and are marked for removal from the start. eddy keeps each alive by attaching it, so even SIGKILL leaves none.
 */
#include "harness/vtime/tracer/time/virtual_time.h"
#include "processes.h"

#if TRACER
#include <sys/mman.h>
#include <sys/shm.h>
#include <time.h>

#include "array.h"

/* The program knows it by its index, plus 1. */
struct shared_segment {
	key_t key;
	int real; /* the kernel's id */
	size_t size;
	time_t created;
	pid_t creator;
	void *attached; /* in eddy; NULL: the program has removed it */
};

static void
release(struct shared_segment *segment)
{
	if (segment->attached != NULL)
		shmdt(segment->attached);
	segment->attached = NULL;
	segment->key = IPC_PRIVATE;
}

void
shared_memory_end(struct machine *m)
{
	for (size_t i = 0; i < m->segment_count; i++)
		release(&m->segments[i]);
	free(m->segments);
}

/* eddy makes the segment, and so keeps the right to remove it. Returns its id, or a negative errno. */
static int64_t
create(struct thread *t)
{
	struct machine *m = t->machine;
	struct shared_segment segment = {.key = (key_t)t->args[0],
	    .size = t->args[1],
	    .creator = t->tracee->id,
	    .created = vclock_shown(m, CLOCK_REALTIME) / S_NS};
	struct shmid_ds owner = {.shm_perm.mode = t->args[2] & ACCESSPERMS};

	if ((segment.real = shmget(IPC_PRIVATE, segment.size, (int)t->args[2] | SHM_R)) == -1)
		return -errno;
	segment.attached = shmat(segment.real, NULL, SHM_RDONLY);
	shmctl(segment.real, IPC_RMID, NULL);
	if ((intptr_t)segment.attached == -1)
		return -ENOMEM;
	madvise(segment.attached, segment.size, MADV_DONTFORK);
	owner.shm_perm.uid = (uid_t)thread_inject(t, SYS_geteuid, t->args);
	owner.shm_perm.gid = (gid_t)thread_inject(t, SYS_getegid, t->args);
	shmctl(segment.real, IPC_SET, &owner);
	ARRAY_GROW(m->segments, m->segment_count, m->segment_capacity);
	m->segments[m->segment_count++] = segment;
	return (int64_t)m->segment_count;
}

bool
sys_shmget(struct thread *t)
{
	const struct machine *m = t->machine;
	const key_t key = (key_t)t->args[0];
	const bool creates = (t->args[2] & IPC_CREAT) != 0;

	for (size_t i = 0; i < m->segment_count && key != IPC_PRIVATE; i++) {
		if (m->segments[i].key != key)
			continue;
		if (creates && (t->args[2] & IPC_EXCL) != 0)
			return thread_answer(t, -EEXIST);
		return thread_answer(t, t->args[1] > m->segments[i].size ? -EINVAL : (int64_t)i + 1);
	}
	return thread_answer(t, creates || key == IPC_PRIVATE ? create(t) : -ENOENT);
}

/* Takes eddy's traces out of the answer to IPC_STAT. */
static void
correct_status(struct thread *t, const struct shared_segment *segment)
{
	struct shmid_ds status;

	thread_read(t, t->args[2], &status, sizeof(status));
	if (segment->attached != NULL) {
		status.shm_nattch--;
		status.shm_perm.mode &= ~SHM_DEST;
	}
	status.shm_perm.__key = segment->key;
	status.shm_perm.__seq = 0;
	status.shm_perm.cuid = status.shm_perm.uid;
	status.shm_perm.cgid = status.shm_perm.gid;
	status.shm_atime = status.shm_dtime = status.shm_ctime = segment->created;
	status.shm_cpid = segment->creator;
	status.shm_lpid = status.shm_lpid == getpid() ? 0 : ids_told(t->machine, status.shm_lpid);
	thread_write(t, t->args[2], &status, sizeof(status));
}

/* The other commands of shmctl(2) tell of the host's segments. */
static bool
concerns_one_segment(int command)
{
	return command == IPC_STAT || command == IPC_SET || command == IPC_RMID || command == SHM_LOCK ||
	       command == SHM_UNLOCK;
}

bool
sys_with_segment(struct thread *t)
{
	const size_t index = (unsigned)t->args[0] - 1;
	const bool controls = t->call == SYS_shmctl;
	const int command = (int)t->args[1];
	struct shared_segment *segment;
	int64_t result;

	if (index >= t->machine->segment_count || (controls && !concerns_one_segment(command)))
		return thread_answer(t, -EINVAL);
	segment = &t->machine->segments[index];
	t->args[0] = (uint64_t)segment->real;
	result = thread_execute(t, t->call, t->args);
	if (controls && result == 0 && command == IPC_STAT)
		correct_status(t, segment);
	if (controls && result == 0 && command == IPC_RMID)
		release(segment);
	return thread_answer(t, result);
}
#endif
