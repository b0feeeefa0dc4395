/*
 * Finds the instructions at which a process often stops, and makes them jump to the shim (shim.h). The first one brings
 * the shim into the process. Whatever fails here only leaves the process as slow as it was.
 */
#include "handover.h"
#include "harness/os/shortcuts.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/time/virtual_time.h"
#include "shim_host.h"

#if TRACER
#include <sys/mman.h>
#include <sys/resource.h>

#define STOPS_BEFORE_PATCH 20 /* about what it costs to bring the shim in */
#define SHARED_SIZE        (PAGES_SIZE - PAGES_SHARED)
#define TRAMPOLINES_SIZE   4096
#define FIRST_STEP         ((uint64_t)1 << 16) /* the largest size of a page */

_Static_assert(SHIM_SITES_MAX *CPU_TRAMPOLINE_MAX <= TRAMPOLINES_SIZE, "the trampolines do not fit");

uint64_t
shim_address(const struct thread *t, uintptr_t symbol)
{
	return t->tracee->pages + PAGES_SHIM + (symbol - (uintptr_t)shim_begin);
}

/* The site with the index i has the place i on a page of trampolines. */
uint64_t
shim_site_of(const struct shim *shim, uint64_t origin)
{
	const size_t i = origin % TRAMPOLINES_SIZE / CPU_TRAMPOLINE_MAX;

	return i < shim->site_count ? shim->sites[i].address : 0;
}

/* ---- bringing the shim in ------------------------------------------------ */

/* A limit on the size of files holds for this memory, too, and ends the process that exceeds it. */
static bool
may_grow_file(void)
{
	struct rlimit limit;

	return getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur >= SHARED_SIZE;
}

/* Returns eddy's view of the memory behind a new descriptor of the thread, or NULL. */
static struct shim_memory *
share(struct thread *t, int fd)
{
	const uint64_t args[6] = {
	    t->tracee->pages + PAGES_SHARED, SHARED_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, (uint64_t)fd};
	const int copy = thread_descriptor(t, fd);
	void *memory = MAP_FAILED;

	if (copy != -1 && may_grow_file() && ftruncate(copy, SHARED_SIZE) == 0)
		memory = mmap(NULL, SHARED_SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, copy, 0);
	if (memory != MAP_FAILED && thread_inject(t, SYS_mmap, args) < 0) {
		munmap(memory, SHARED_SIZE);
		memory = MAP_FAILED;
	}
	close(copy);
	return memory != MAP_FAILED ? memory : NULL;
}

static bool
install(struct thread *t, struct shim *shim)
{
	static const char name[] = "eddy";
	const uint64_t pages = t->tracee->pages;
	const size_t size = (uintptr_t)shim_end - (uintptr_t)shim_begin;
	int fd;

	if (size > PAGES_CONTEXTS - PAGES_SHIM || !thread_patch(t, pages + PAGES_SHIM, shim_begin, size) ||
	    !thread_write(t, pages + PAGES_ROOM, name, sizeof(name)) ||
	    (fd = (int)thread_inject(t, SYS_memfd_create, (uint64_t[6]){pages + PAGES_ROOM})) < 0)
		return false;
	shim->memory = share(t, fd);
	courier_forget(t->tracee, (unsigned)fd, (unsigned)fd);
	thread_inject(t, SYS_close, (uint64_t[6]){(uint64_t)fd});
	if (shim->memory == NULL)
		return false;
	for (int call = 0; call < SHIM_CALLS; call++)
		shim->memory->traced[call / 8] |= (uint8_t)(calls_are_traced(call) << call % 8);
	shim->trampolines[shim->trampoline_pages++] = pages + PAGES_TRAMPOLINES;
	vclock_update(t->machine);
	return true;
}

/* ---- patching ------------------------------------------------------------ */

static bool
reaches(uint64_t from, uint64_t page)
{
	return (uint64_t)llabs((int64_t)(page - from)) < cpu.jump_reach - 2 * TRAMPOLINES_SIZE;
}

/* Returns a page of trampolines near a site, or 0. Libraries are near eddy's pages; a program gets a page below it. */
static uint64_t
find_trampolines(struct thread *t, struct shim *shim, uint64_t site)
{
	for (size_t i = 0; i < shim->trampoline_pages; i++)
		if (reaches(site, shim->trampolines[i]))
			return shim->trampolines[i];
	for (uint64_t step = FIRST_STEP; shim->trampoline_pages < SHIM_PAGES_MAX && step < site; step *= 2) {
		const uint64_t page = (site - step) / FIRST_STEP * FIRST_STEP;
		const uint64_t args[6] = {
		    page, TRAMPOLINES_SIZE, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE};

		if (page == 0 || !reaches(site, page))
			break;
		if ((uint64_t)thread_inject(t, SYS_mmap, args) == page)
			return shim->trampolines[shim->trampoline_pages++] = page;
	}
	return 0;
}

/* The last change of a plan leads into the others, so a thread never runs half of a patch. */
static void
patch(struct thread *t, struct shim *shim, struct shim_site *site)
{
	const uint64_t page = find_trampolines(t, shim, site->address);
	struct cpu_site surroundings = {.address = site->address,
	    .call = t->call,
	    .trampoline = page + (uint64_t)(site - shim->sites) * CPU_TRAMPOLINE_MAX,
	    .entry = shim_address(t, (uintptr_t)shim_entry)};
	struct cpu_patch plan = {0};

	if (page == 0 ||
	    !thread_read(t, site->address - CPU_SITE_REACH, surroundings.code, sizeof(surroundings.code)) ||
	    !cpu_plan_patch(&surroundings, &plan) ||
	    !thread_patch(t, surroundings.trampoline, plan.trampoline, sizeof(plan.trampoline)))
		return;
	for (size_t i = 0; i < plan.count; i++) {
		const struct cpu_change *change = &plan.changes[i];

		site->original = (struct cpu_change){change->address, {.length = change->code.length}};
		thread_read(t, change->address, &site->original.code.bytes, change->code.length);
		if (!thread_patch(t, change->address, &change->code.bytes, change->code.length))
			return;
	}
	site->jump = plan.changes[plan.count - 1].code.bytes;
}

/* Returns whether the shim makes this call faster. Files are read and written at the same sites as the pipes. */
static bool
is_worthwhile(const struct thread *t)
{
	switch (t->call) {
	case SYS_read:
	case SYS_write:
	case SYS_writev:
		return t->args[0] <= STDERR_FILENO;
	case SYS_poll:
	case SYS_ppoll:
	case SYS_select:
	case SYS_pselect6:
	case SYS_epoll_wait:
	case SYS_epoll_pwait:
	case SYS_futex:
	case SYS_nanosleep:
	case SYS_clock_nanosleep:
	case SYS_getpid:
	case SYS_gettid:
		return true;
	default:
		return false;
	}
}

static bool
has_races(const struct machine *m)
{
	return m->guest->node.options->races != RACES_NONE && m->thread_count > 1;
}

/* Returns the site at this address, which may be new, or NULL if there are too many. */
static struct shim_site *
find_site(struct shim *shim, uint64_t address)
{
	for (size_t i = 0; i < shim->site_count; i++)
		if (shim->sites[i].address == address)
			return &shim->sites[i];
	if (shim->site_count == SHIM_SITES_MAX)
		return NULL;
	shim->sites[shim->site_count].address = address;
	return &shim->sites[shim->site_count++];
}

/* A starting machine is never patched, so a snapshot shares no memory with eddy. */
void
shim_consider(struct thread *t)
{
	struct tracee *tracee = t->tracee;
	struct shim_site *site;

	if (t->asked.waits) {
		handover_prepare(t);
		return;
	}
	if (tracee->unpatchable || t->machine->starting || t->machine->scout != NULL || observer != NULL ||
	    has_races(t->machine) || !shortcuts_are_allowed() || !is_worthwhile(t))
		return;
	if (tracee->shim == NULL) {
		tracee->shim = memory_zero(sizeof(*tracee->shim));
		tracee->shim->users = 1;
	}
	site = find_site(tracee->shim, thread_get(t, CPU_PC) - cpu.call.length);
	if (site == NULL || site->stops == STOPS_BEFORE_PATCH || ++site->stops < STOPS_BEFORE_PATCH)
		return;
	if (tracee->shim->memory != NULL || install(t, tracee->shim))
		patch(t, tracee->shim, site);
	else
		tracee->unpatchable = true;
}

/* ---- new threads and processes ------------------------------------------- */

/* A library may have been unloaded, and a forked process lacks the later patches of its parent. */
static void
remove_patches(struct thread *t)
{
	const struct shim *shim = t->tracee->shim;

	for (size_t i = 0; shim != NULL && i < shim->site_count; i++) {
		const struct cpu_change *original = &shim->sites[i].original;
		uint64_t code = 0;

		if (shim->sites[i].jump != 0 && thread_read(t, original->address, &code, original->code.length) &&
		    code == shim->sites[i].jump)
			thread_patch(t, original->address, &original->code.bytes, original->code.length);
	}
}

/* Under races each call must stop its thread, and a thread may be stopped anywhere. */
void
shim_cloned(struct thread *parent, struct thread *child, bool shares_memory)
{
	struct machine *m = parent->machine;
	struct shim *shim = parent->tracee->shim;
	struct thread *t;

	if (child->tracee != parent->tracee) {
		child->tracee->unpatchable = true;
		parent->tracee->unpatchable |= shares_memory;
		if (shim != NULL && shim->memory != NULL) {
			child->tracee->shim = shim;
			shim->users++;
		}
	}
	if (has_races(m) && m->thread_count == 2)
		TAILQ_FOREACH (t, &m->threads, link)
			remove_patches(t);
}

void
shim_forget(struct tracee *tracee)
{
	struct shim *shim = tracee->shim;

	tracee->shim = NULL;
	tracee->unpatchable = false;
	if (shim == NULL || --shim->users > 0)
		return;
	if (shim->memory != NULL)
		munmap(shim->memory, SHARED_SIZE);
	free(shim);
}
#endif
