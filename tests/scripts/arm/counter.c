/* Prints the cycle counter of arm64, and its frequency. */
#include <stdio.h>

int
main(void)
{
	unsigned long ticks = 0, frequency = 0;

#ifdef __aarch64__
	__asm__ volatile("mrs %0, cntvct_el0; mrs %1, cntfrq_el0" : "=r"(ticks), "=r"(frequency));
#endif
	printf("%lu ticks, %lu a second, in the counter\n", ticks, frequency);
	return 0;
}
