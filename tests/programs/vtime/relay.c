/*
 * Threads wake each other in a ring, so that the shim hands over between them. Each must keep all that is its own,
 * whatever it does in its turn. With an argument, the program also demands that most quiet turns need no stop.
 */
#define _GNU_SOURCE
#undef NDEBUG
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#include <assert.h>
#include <fenv.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { THREADS = 4, QUIET_ROUNDS = 400, ROUNDS = 1000, STACK_BYTES = 65536, PAGE_BYTES = 4096 };

static const int roundings[THREADS] = {FE_TONEAREST, FE_UPWARD, FE_DOWNWARD, FE_TOWARDZERO};
static char stacks[THREADS][STACK_BYTES];
static sem_t turns[THREADS];
static pthread_t threads[THREADS];
static volatile char *guarded;
static uint64_t events; /* a hash of who did what, in order */
static long stops;      /* in the quiet rounds */
static _Thread_local int me;
static _Thread_local volatile int signals;

static void
note(uint64_t event)
{
	events = (events ^ event << 8 ^ (uint64_t)me) * 0x100000001b3;
}

static void
on_signal(int number)
{
	const char here = 0;

	assert((uintptr_t)&here - (uintptr_t)stacks[me] < STACK_BYTES);
	if (number == SIGSEGV)
		mprotect((void *)guarded, PAGE_BYTES, PROT_READ | PROT_WRITE);
	signals++;
	note((uint64_t)number);
}

static long
own_stops(void)
{
	FILE *file = fopen("/proc/thread-self/status", "r");
	char line[256];
	long count = -1;

	while (fgets(line, sizeof(line), file) != NULL)
		sscanf(line, "voluntary_ctxt_switches: %ld", &count);
	fclose(file);
	return count;
}

static void
wait_for_turn(void)
{
	while (sem_wait(&turns[me]) == -1)
		continue;
}

/* A fault must reach its handler even if the thread before has blocked that signal. */
static void
act(int what, sigset_t *blocked)
{
	const int before = signals;
	sigset_t mask;
	stack_t stack;

	switch (what) {
	case 0:
		pthread_sigmask(SIG_BLOCK, NULL, &mask);
		for (int i = 0; i < THREADS; i++)
			assert(sigismember(&mask, SIGRTMIN + i) == (i == me));
		break;
	case 1:
		assert(sigaltstack(NULL, &stack) == 0 && stack.ss_sp == stacks[me]);
		break;
	case 2:
		if (sigismember(blocked, SIGSEGV))
			break;
		guarded[0]++;
		assert(signals == before + 1);
		mprotect((void *)guarded, PAGE_BYTES, PROT_NONE);
		break;
	case 3:
		pthread_kill(threads[(me + 2) % THREADS], SIGUSR1);
		break;
	case 4:
		(sigismember(blocked, SIGSEGV) ? sigdelset : sigaddset)(blocked, SIGSEGV);
		pthread_sigmask(SIG_SETMASK, blocked, NULL);
		break;
	case 5:
		note((uint64_t)gettid());
		break;
	case 6:
		usleep(100);
		break;
	default:
		break;
	}
}

static void *
run(void *index)
{
	static unsigned seed = 1;
	sigset_t blocked;
	struct timespec now;

	me = (int)(intptr_t)index;
	sigemptyset(&blocked);
	sigaddset(&blocked, SIGRTMIN + me);
	pthread_sigmask(SIG_SETMASK, &blocked, NULL);
	sigaltstack(&(stack_t){.ss_sp = stacks[me], .ss_size = STACK_BYTES}, NULL);
	fesetround(roundings[me]);
	for (int round = 0; round < ROUNDS; round++) {
		volatile double third = 1;

		wait_for_turn();
		third /= 3;
		assert(me == (intptr_t)index && fegetround() == roundings[me]);
		assert((third > 1.0 / 3) == (roundings[me] == FE_UPWARD));
		clock_gettime(CLOCK_MONOTONIC, &now);
		note((uint64_t)now.tv_nsec);
		if (round == QUIET_ROUNDS)
			stops += own_stops();
		if (round > QUIET_ROUNDS)
			act(rand_r(&seed) % 16, &blocked);
		sem_post(&turns[(me + 1) % THREADS]);
	}
	wait_for_turn(); /* no signal is under way any more */
	sem_post(&turns[(me + 1) % THREADS]);
	return NULL;
}

/* They need x86-64 with the instructions for fs and gs, and PR_SET_SYSCALL_USER_DISPATCH. */
static int
has_handovers(void)
{
#ifdef __x86_64__
	return (getauxval(AT_HWCAP2) & 2) != 0 && prctl(59, 0L, 0L, 0L, 0L) == 0;
#else
	return 0;
#endif
}

int
main(int argc, char **)
{
	const struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_ONSTACK};
	const int counts = argc > 1 && has_handovers();

	getchar(); /* a process gets no shim before its first input */
	guarded = mmap(NULL, PAGE_BYTES, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	sigaction(SIGSEGV, &action, NULL);
	sigaction(SIGUSR1, &action, NULL);
	for (int i = 0; i < THREADS; i++)
		sem_init(&turns[i], 0, i == 0);
	for (intptr_t i = 0; i < THREADS; i++)
		pthread_create(&threads[i], NULL, run, (void *)i);
	for (int i = 0; i < THREADS; i++)
		pthread_join(threads[i], NULL);
	assert(!counts || stops < THREADS * QUIET_ROUNDS / 2);
	fprintf(stderr, "%016llx relayed\n", (unsigned long long)events);
	return 0;
}
