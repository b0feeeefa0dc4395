/*
 * Interrupts calls that it has made often. A signal's handler must see the thread where it saw it the first time, and
 * cancellation must unwind through the call. Prints a line if all is well.
 */
#include <assert.h>
#include <errno.h>
#include <execinfo.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#define FRAMES 5 /* the handler, the kernel's frame, the C library, and this program */
#define ROUNDS 60

static void *frames[FRAMES];

static void
on_alarm(int number)
{
	(void)number;
	backtrace(frames, FRAMES);
	assert(write(STDERR_FILENO, "", 0) == 0);
}

static void
sleep_until_alarm(void)
{
	struct timespec left;

	setitimer(ITIMER_REAL, &(struct itimerval){.it_value.tv_usec = 1000}, NULL);
	assert(nanosleep(&(struct timespec){.tv_sec = 5}, &left) == -1 && errno == EINTR && left.tv_sec == 4);
}

static void
mark(void *flag)
{
	*(int *)flag = 1;
}

static void *
sleeper(void *flag)
{
	pthread_cleanup_push(mark, flag);
	for (;;)
		usleep(100);
	pthread_cleanup_pop(0);
	return NULL;
}

int
main(void)
{
	void *first[FRAMES];
	pthread_t thread;
	int cleaned = 0;

	backtrace(first, FRAMES); /* loads the unwinder */
	sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_alarm}, NULL);
	for (volatile int round = 0; round < ROUNDS; round++) {
		sleep_until_alarm();
		if (round == 0)
			memcpy(first, frames, sizeof(first));
		assert(memcmp(first, frames, sizeof(first)) == 0);
	}
	pthread_create(&thread, NULL, sleeper, &cleaned);
	usleep(ROUNDS * 200);
	pthread_cancel(thread);
	pthread_join(thread, NULL);
	assert(cleaned);
	puts("all was interrupted");
	return 0;
}
