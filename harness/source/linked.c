/*
 * Watches the code of linked nodes.
 *
 * Linked nodes are a part of eddy. So a child does the simulation, and this process traces it as a machine with one
 * thread. The child puts the follower's news into shared memory, and stops itself with a signal.
 */
#include "harness/vtime/tracer/processes/processes.h"
#include "native.h"
#include "source_replay.h"

#if TRACER
#include "harness/os/affinity.h"
#include "harness/os/os.h"
#include "harness/run/child/in_child.h"

#define NEWS_SIGNAL SIGUSR2

static struct news *shared;
static bool is_for_debugger; /* which must know whose each turn is */
static bool *was_watched;    /* by endpoints: the last turn of each */

/* A stop costs more than a turn does, so the parent hears only of the turns that it watches. */
static void
tell_parent(const struct news *news)
{
	if (news->kind == NEWS_TURN)
		was_watched[news->node] = news->turn.is_watched || is_for_debugger;
	if (was_watched[news->node] || news->kind >= NEWS_DIFFERENCE) {
		*shared = *news;
		raise(NEWS_SIGNAL);
	}
}

void
linked_run(struct source_replay *replay, void (*simulate)(void))
{
	static struct guest guest;
	static struct machine machine = {.guest = &guest, .threads = TAILQ_HEAD_INITIALIZER(machine.threads)};
	struct thread *t;
	pid_t pid;

	shared = in_child_memory(sizeof(*shared));
	replay->execution.linked = replay->test.program_name;
	machine.state.next_id = 1;
	guest.node.options = &replay->test.cluster.node;
	if (affinity_begin())
		affinity_bind();
	if ((pid = os_fork(SIGKILL)) == 0) {
		was_watched = memory_zero(replay->follower.trace->endpoint_count * sizeof(*was_watched));
		replay->follower.tell = tell_parent;
		is_for_debugger = replay->stop != SOURCE_REPLAY_NO_STOP;
		setsid();
		if (thread_ptrace(PTRACE_TRACEME, 0, 0, 0) == 0 && raise(SIGSTOP) == 0)
			simulate();
		_exit(0);
	}
	if (pid == -1 || !WIFSTOPPED(thread_wait(pid))) {
		replay->obstacle = "this system does not let eddy trace programs";
		return;
	}
	observer->executed(t = family_add(&machine, NULL, machine.root = pid));
	if (native_image(&replay->execution, t) == NULL)
		return;
	for (int stop = 0; (stop = observer->resume(t, PTRACE_CONT, stop != NEWS_SIGNAL ? stop : 0)) < NSIG;)
		if (stop == NEWS_SIGNAL)
			replay->follower.tell(shared);
}
#endif
