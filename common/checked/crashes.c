/* Words what the sanitizers find, fatal signals, and calls of libc that a node must not make. */
#include <fcntl.h>
#include <signal.h>
#include <string.h>

#include "checked_internal.h"

constexpr int NULL_BYTES = 65536; /* an address below this is a member of NULL */
constexpr size_t SIGNAL_STACK_BYTES = (size_t)1 << 20;
constexpr int DEEP_FRAMES = 256;                  /* a fault below so many calls counts as the end of the stack ... */
constexpr size_t STACK_BYTES = (size_t)256 << 20; /* ... and so does one this near to its beginning */

/* ---- memory ------------------------------------------------------------------- */

static void
check_beyond_state(const void *address)
{
	const struct node *node = checked_process.node;
	size_t offset, size;

	if (node == NULL || node->state == NULL)
		return;
	offset = (uintptr_t)address - (uintptr_t)node->state;
	size = node->program->state_size;
	if (offset < size || offset >= size + STATE_GUARD)
		return;
	if (size == 0)
		checked_error("the state was used, but state_size is missing",
		    "node_state() has as many bytes as the struct program says. Add .state_size = sizeof(struct ...) "
		    "to it.");
	else
		checked_error("memory beyond the end of the state was used",
		    "node_state() has the %zu bytes of .state_size, and the access is at byte %zu.", size, offset);
	checked_error_end();
}

static const char *
title_of(const char *kind)
{
	static const struct {
		const char *kind, *title;
	} titles[] = {
	    {"use-after-free", "memory was used after it was freed"},
	    {"double-free", "memory was freed twice"},
	    {"bad-free", "free() got a pointer that is not from malloc()"},
	    {"use-after-return", "a local variable was used after its function had returned"},
	    {"use-after-scope", "a local variable was used after the end of its block"},
	    {"-buffer-", "memory outside of a variable or an allocation was used"},
	    {"param-overlap", "the source and the target of a copy overlap"},
	    {"negative-size", "a size is negative"},
	};

	for (size_t i = 0; i < sizeof(titles) / sizeof(titles[0]); i++)
		if (strstr(kind, titles[i].kind) != NULL)
			return titles[i].title;
	return "memory was used that the program does not own";
}

static void
tell_heap_caller(void *block, bool of_free)
{
	const struct heap_callers callers = checked_heap_callers(block, of_free);
	const char *site = checked_site_of(callers.frames, HEAP_CALLERS);

	if (site == NULL && of_free && checked_is_poisoned(block))
		site = checked_guards_freed_at(block);
	checked_error_at(site, "it was %s here", of_free ? "freed" : "allocated");
}

/* The sanitizer prefers a live block to a freed one. A block that begins further behind an address may be unrelated. */
constexpr int NEAR_BYTES = 8;

void
checked_on_bad_access(const char *kind, void *address)
{
	const struct block *block = checked_block_around(address);
	const char *region = "";
	char name[128] = "";
	void *start = NULL;
	size_t size = 0;

	if (block != NULL && block->is_freed)
		checked_freed_error(block, EVENT_USED);
	check_beyond_state(address);
	if (address != NULL)
		region = checked_process.sanitizer->locate(address, name, sizeof(name), &start, &size);
	if (strcmp(region, "heap") == 0 && (char *)start - (char *)address > NEAR_BYTES) {
		checked_error(title_of(kind), "The address is in no allocation. Check the index, and whether the "
					      "pointer is from before a realloc() or free().");
	} else if (strcmp(region, "heap") == 0) {
		checked_error(title_of(kind), "The address is at byte %td of an allocation of %zu bytes.",
		    (char *)address - (char *)start, size);
		tell_heap_caller(start, false);
		checked_takers_tell(start);
		tell_heap_caller(start, true);
	} else if (name[0] != '\0') {
		checked_error(title_of(kind), "The address is at byte %td of `%s`, which has %zu bytes.",
		    (char *)address - (char *)start, name, size);
	} else {
		checked_error(title_of(kind), "AddressSanitizer calls this %s.", kind);
	}
	checked_error_at(checked_callback_site(start != NULL ? start : address), "got its address for a callback");
	checked_error_end();
}

void
checked_read(const void *address)
{
	const struct block *block = checked_block(address);
	void *(*volatile copy)(void *, const void *, size_t) = memmove; /* the sanitizer checks a real call */
	char byte;

	if (block != NULL && block->is_freed)
		checked_freed_error(block, EVENT_USED);
	if (address != NULL)
		copy(&byte, address, 1);
}

void
checked_on_undefined(const char *kind, const char *message, const char *file, unsigned line)
{
	const char *site = checked_site_new(file, line);

	if (strcmp(kind, "out-of-bounds-index") == 0 || strcmp(kind, "integer-divide-by-zero") == 0) {
		checked_error("an operation is undefined in C", "%s.", message);
		checked_error_end_at(site);
	}
	checked_warn("undefined", site, site, "this is undefined in C. %s", message);
}

/* ---- signals ------------------------------------------------------------------ */

static bool
is_end_of_stack(uintptr_t address)
{
	void *frames[DEEP_FRAMES] = {};

	if ((uintptr_t)checked_process.stack_top - address < STACK_BYTES)
		return true;
	if (checked_process.node != NULL && checked_process.node->task != NULL)
		checked_frames(frames, DEEP_FRAMES);
	return frames[DEEP_FRAMES - 1] != NULL;
}

static void
begin_fault(const siginfo_t *fault)
{
	const uintptr_t address = (uintptr_t)fault->si_addr;
	const bool has_address = fault->si_code == SEGV_MAPERR || fault->si_code == SEGV_ACCERR;

	check_beyond_state(fault->si_addr);
	if (has_address && address < NULL_BYTES)
		checked_error("a NULL pointer was used", "The program accessed the address %zu.", (size_t)address);
	else if (is_end_of_stack(address))
		checked_error(CHECKED_STACK_IS_FULL, "A recursion is too deep, or local variables are too large.");
	else
		checked_error("a pointer was used that points to no usable memory",
		    "It was never set, is far out of range, or was used to change a constant.");
}

static void
on_signal(int number, siginfo_t *info, void *)
{
	if (number == SIGSEGV || number == SIGBUS)
		begin_fault(info);
	else
		checked_error("the program crashed", "It got signal %d (%s).", number, strsignal(number));
	checked_error_end();
}

/* ---- libc --------------------------------------------------------------------- */

void
checked_on_assertion(const char *condition, const char *file, unsigned line, const char *function)
{
	if (checked_is_users_file(file)) {
		checked_error("an assertion has failed", "This is false: %s", condition);
		checked_error_end_at(checked_site_new(file, line));
	}
	checked_error("a call has broken a rule of the library", "%s() needs this to be true: %s", function, condition);
	checked_error_at(checked_failed_pack.site, "returned NULL: %s", checked_failed_pack.error.text);
	checked_error_end();
}

void
checked_on_sleep(const char *function)
{
	checked_error("a handler must not sleep",
	    "During %s() the node handles no message and no timer. Use node_after(), and return.", function);
	checked_error_end();
}

int
checked_on_unseeded(void)
{
	checked_warn("rand", "", NULL,
	    "rand() is never seeded, so it gives the same numbers at every node and after every restart; use "
	    "node_random()");
	return (int)(random() & RAND_MAX);
}

void
checked_crashes_begin(void)
{
	static const int signals[] = {SIGSEGV, SIGBUS, SIGFPE, SIGILL};
	const struct sigaction action = {.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER};

	sigaltstack(&(stack_t){.ss_sp = checked_own_memory(SIGNAL_STACK_BYTES), .ss_size = SIGNAL_STACK_BYTES}, NULL);
	for (size_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++)
		sigaction(signals[i], &action, NULL);
	if (checked_process.sanitizer != NULL)
		checked_process.sanitizer->report_to((void *)(intptr_t)open("/dev/null", O_WRONLY | O_CLOEXEC));
}
