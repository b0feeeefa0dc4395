/* Prints an address of each kind in one line, after it has used some megabytes of its stack. */
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <unistd.h>

#define DEEP  ((size_t)4 << 20)
#define LARGE ((size_t)64 << 20)

static _Thread_local int of_thread;

static void
show(const char *kind, uintptr_t address)
{
	printf("%s %lx ", kind, (unsigned long)address);
}

static void *
in_thread(void *unused)
{
	void *block = malloc(1);

	show("thread's stack", (uintptr_t)&unused);
	show("thread's heap", (uintptr_t)block);
	free(block);
	return NULL;
}

int
main(int argc, char *argv[])
{
	static int variable;
	volatile char deep[DEEP];
	void *small = malloc(1), *large = malloc(LARGE);
	pthread_t thread;

	deep[0] = (char)argc;
	show("stack", (uintptr_t)deep);
	show("arguments", (uintptr_t)argv);
	show("code", (uintptr_t)show);
	show("variable", (uintptr_t)&variable);
	show("library", (uintptr_t)stdout);
	show("loader", getauxval(AT_BASE));
	show("break", (uintptr_t)sbrk(0));
	show("small", (uintptr_t)small);
	show("large", (uintptr_t)large);
	show("thread's variable", (uintptr_t)&of_thread);
	pthread_create(&thread, NULL, in_thread, NULL);
	pthread_join(thread, NULL);
	puts("addresses");
	free(small);
	free(large);
	return 0;
}
