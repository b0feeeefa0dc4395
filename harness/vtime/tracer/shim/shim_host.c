/* eddy's side of the memory that it shares with the shim (shim.h). */
#include "shim_host.h"
#include "handover.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/time/virtual_time.h"

#if TRACER
#include <sys/param.h>

static struct shim_memory *
memory_of(const struct thread *t)
{
	return t->tracee->shim != NULL ? t->tracee->shim->memory : NULL;
}

/* Returns the bytes of the next record and moves `at` behind it, or returns NULL if no whole record is left. */
static const char *
next_record(const char *records, size_t length, size_t *at, struct shim_record *record)
{
	const char *bytes;

	if (*at + sizeof(*record) > length)
		return NULL;
	memcpy(record, records + *at, sizeof(*record));
	if (record->length > length - *at - sizeof(*record))
		return NULL;
	bytes = records + *at + sizeof(*record);
	*at += SHIM_RECORD_SIZE(record->length);
	return bytes;
}

/* ---- a thread that has asked --------------------------------------------- */

/* Returns the index of the copy that has this address, or -1. */
static int
find_copy(const struct asked *asked, uint64_t address)
{
	for (int i = 0; asked->waits && i < (int)asked->question.copy_count; i++)
		if (address - asked->question.copies[i].address < asked->question.copies[i].length)
			return i;
	return -1;
}

bool
shim_read(const struct thread *t, uint64_t address, void *bytes, size_t length)
{
	const int i = find_copy(&t->asked, address);
	const struct shim_copy *copy = &t->asked.question.copies[MAX(i, 0)];

	if (i == -1 || length > copy->address + copy->length - address)
		return false;
	memcpy(bytes, copy->bytes + (address - copy->address), length);
	return true;
}

bool
shim_write(struct thread *t, uint64_t address, const void *bytes, size_t length)
{
	const struct shim_record record = {address, length};
	const int i = find_copy(&t->asked, address);
	struct shim_copy *copy = &t->asked.question.copies[MAX(i, 0)];
	struct buffer *stores = &t->asked.stores;
	char *room;

	if (i == -1)
		return false;
	if (stores->length + SHIM_RECORD_SIZE(length) > SHIM_RECORDS_MAX) {
		shim_leave(t);
		return false;
	}
	memcpy(copy->bytes + (address - copy->address), bytes, MIN(length, copy->address + copy->length - address));
	room = buffer_reserve(stores, SHIM_RECORD_SIZE(length));
	memcpy(room, &record, sizeof(record));
	memcpy(room + sizeof(record), bytes, length);
	stores->length += SHIM_RECORD_SIZE(length);
	return true;
}

void
shim_leave(struct thread *t)
{
	struct asked *asked = &t->asked;
	struct shim_record record;
	const char *bytes;
	size_t at = 0;
	long ignored;

	if (!asked->waits)
		return;
	asked->waits = false;
	streams_unpark(t->machine);
	while ((bytes = next_record(asked->stores.bytes, asked->stores.length, &at, &record)) != NULL)
		if (!thread_write(t, record.place, bytes, record.length))
			asked->question.call.result = -EFAULT;
	cpu_load(t->tid, &t->regs, &ignored);
	if (asked->is_displaced)
		handover_restore(t);
	thread_set(t, CPU_PC, asked->site + cpu.call.length);
	thread_set(t, CPU_NUMBER, (uint64_t)t->call);
	if (t->answered)
		thread_answer(t, asked->question.call.result);
	else
		cpu_store(t->tid, &t->regs, t->call);
}

/* Returns false if the question makes no sense. */
static bool
take_question(struct thread *t, const struct shim_question *question)
{
	struct asked *asked = &t->asked;

	asked->question = *question;
	asked->site = shim_site_of(t->tracee->shim, question->call.origin);
	if (asked->site == 0 || question->copy_count > SHIM_COPIES_MAX)
		return false;
	for (size_t i = 0; i < question->copy_count; i++)
		if (question->copies[i].length > SHIM_COPY_BYTES)
			return false;
	asked->stores.length = 0;
	t->call = (long)question->call.number;
	memcpy(t->args, question->call.args, sizeof(t->args));
	t->answered = false;
	return true;
}

/* ---- before a thread runs ------------------------------------------------ */

static void
offer_answer(const struct thread *t, struct shim_memory *memory)
{
	const struct buffer *stores = &t->asked.stores;

	memory->question.call = t->asked.question.call;
	if (stores->length > 0)
		memcpy(memory->records, stores->bytes, stores->length);
	memory->records_length = (uint32_t)stores->length;
	memory->state = SHIM_ANSWERED;
}

static void
offer_waiters(const struct thread *t, struct shim_memory *memory, struct shim_offer *offer)
{
	struct thread *other;

	offer->waiter_count = 0;
	TAILQ_FOREACH (other, &t->machine->threads, link) {
		if (other->state != THREAD_HELD || other->tracee != t->tracee || other->hold.bitset == 0)
			continue;
		if (offer->waiter_count == SHIM_WAITERS_MAX - SHIM_HANDOVERS_MAX) {
			offer->waiter_count = -1;
			break;
		}
		memory->waiters[offer->waiter_count] = (struct shim_waiter){.address = other->hold.futex,
		    .context = handover_context(other),
		    .bitset = other->hold.bitset,
		    .tid = other->id};
		offer->waiters[offer->waiter_count++] = other;
	}
	memory->waiter_count = offer->waiter_count;
}

/* The last call of a slice stops the thread. */
static void
make_offer(struct thread *t, struct shim_memory *memory, struct shim_offer *offer)
{
	memory->state = SHIM_IDLE;
	memory->records_length = 0;
	if (t->asked.waits && t->answered) {
		offer_answer(t, memory);
	} else {
		shim_leave(t);
		streams_unpark(t->machine);
	}
	memory->calls_left = offer->calls = calibration_watches(t) ? 0 : t->slice - 1;
	offer->unread = streams_offer(t, memory);
	memory->spins = t->spins;
	memory->pid = t->tracee->id;
	memory->tid = t->id;
	memory->alone = machine_is_alone(t);
	offer_waiters(t, memory, offer);
	handover_offer(t, memory);
	offer->postponed = 0;
	offer->count = offer->taken = 0;
}

/* ---- signals ------------------------------------------------------------- */

static bool
is_fault(int signal)
{
	return signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE || signal == SIGTRAP;
}

static bool
is_behind_call(const struct thread *t, uint64_t address)
{
	uint64_t code = 0;

	return thread_read(t, address - cpu.call.length, &code, cpu.call.length) && code == cpu.call.bytes;
}

/*
 * A handler must not run in the shim. A signal that was pending comes before the shim has taken its answer, so the
 * thread can leave at once. Any other comes from outside the simulation, and waits for the next stop. Returns whether
 * the thread goes on without the signal.
 */
static bool
absorbs(struct thread *t, struct shim_memory *memory, struct shim_offer *offer, int signal)
{
	const uint64_t code = t->tracee->pages + PAGES_SHIM;
	const uint64_t copy = shim_address(t, (uintptr_t)shim_copy),
		       failed = shim_address(t, (uintptr_t)shim_copy_failed);
	uint64_t next;
	long ignored;

	cpu_load(t->tid, &t->regs, &ignored);
	next = thread_get(t, CPU_PC);
	if (is_fault(signal) && copy <= next && next < failed) {
		thread_set(t, CPU_PC, failed);
		cpu_store(t->tid, &t->regs, -1);
		return true;
	}
	if (memory->state == SHIM_ANSWERED && is_behind_call(t, next)) {
		shim_leave(t);
		memory->records_length = 0;
		return false;
	}
	if (is_fault(signal) || (memory->state == SHIM_IDLE && next - code >= PAGES_CONTEXTS - PAGES_SHIM))
		return false;
	offer->postponed |= UINT64_C(1) << (signal - 1);
	return true;
}

/* ---- when it has stopped ------------------------------------------------- */

static void
take_output(struct machine *m, const struct shim_memory *memory, size_t at, size_t end)
{
	struct shim_record record;
	const char *bytes;

	while ((bytes = next_record(memory->records, MIN(end, SHIM_RECORDS_MAX), &at, &record)) != NULL)
		streams_print(m, record.place == STDOUT_FILENO ? STDOUT_FILENO : STDERR_FILENO, bytes, record.length);
}

/* Takes over the effects of the next slice, which is the thread's, and its question. */
static void
take_slice(struct thread *t, const struct shim_memory *memory, struct shim_offer *offer)
{
	const int index = offer->taken++, calls = index == 0 ? offer->calls : SLICE_CALLS - 1;
	const struct shim_slice *slice = &offer->slices[index];
	const int answered = calls - MIN(MAX(slice->calls_left, 0), calls);

	t->asked.waits = (offer->taken < offer->count || offer->last_asks) && take_question(t, &slice->question);
	t->asked.is_displaced = t->asked.waits && offer->count > 1;
	take_output(t->machine, memory, index > 0 ? slice[-1].records_length : 0, slice->records_length);
	if (answered == 0)
		return;
	t->slice -= answered;
	t->spins = MIN(MAX(slice->spins, 0), MAX(t->spins, 1));
	t->calibration.getcpus = t->naps = 0;
	if (index == 0)
		streams_consumed(t->machine, offer->unread - MIN(memory->unread, offer->unread));
	for (int i = 0; i < offer->waiter_count; i++)
		if (memory->waiters[i].woken_in == (uint32_t)offer->taken)
			futex_release(offer->waiters[i]);
}

/* Notes the slices that have ended with this stop. Returns the stop of the thread that was resumed. */
static int
collect(struct thread *t, const struct shim_memory *memory, struct shim_offer *offer, int stop)
{
	offer->last_asks = stop == STOP_CALL && memory->state == SHIM_ASKING;
	stop = handover_collect(t, memory, offer, stop);
	offer->slices[offer->count - 1] = (struct shim_slice){.question = memory->question,
	    .calls_left = memory->calls_left,
	    .spins = memory->spins,
	    .records_length = memory->state != SHIM_ANSWERED ? memory->records_length : 0};
	for (int signal = 1; offer->postponed != 0 && signal < NSIG; signal++)
		if ((offer->postponed >> (signal - 1) & 1) != 0)
			t->machine->signalled |= syscall(SYS_tkill, t->tid, signal) == 0;
	return stop;
}

static int
run_with_shim(struct thread *t, struct shim_memory *memory, int request, int signal)
{
	struct shim_offer *offer = &t->tracee->shim->offer;
	int stop;

	if (shim_ran_ahead(t->machine) == t) {
		take_slice(t, memory, offer);
		if (t->asked.waits)
			return STOP_CALL;
	}
	make_offer(t, memory, offer);
	stop = thread_resume(t, request, signal);
	while (stop < NSIG && absorbs(t, memory, offer, stop))
		stop = thread_resume(t, request, 0);
	stop = collect(t, memory, offer, stop);
	take_slice(t, memory, offer);
	return stop;
}

int
shim_resume(struct thread *t, int request, int signal)
{
	struct shim_memory *memory = memory_of(t);
	int stop;

	if (memory == NULL)
		streams_unpark(t->machine);
	stop = memory != NULL ? run_with_shim(t, memory, request, signal) : thread_resume(t, request, signal);
	streams_unpark(t->machine);
	if (stop >= NSIG && !t->asked.waits)
		thread_load(t);
	return stop;
}

/* Only a machine with one process has handovers. */
struct thread *
shim_ran_ahead(const struct machine *m)
{
	const struct shim *shim = TAILQ_EMPTY(&m->threads) ? NULL : TAILQ_FIRST(&m->threads)->tracee->shim;

	return shim != NULL && shim->offer.taken < shim->offer.count ? shim->offer.threads[shim->offer.taken] : NULL;
}

bool
shim_set_clock(const struct thread *t, const struct vdso_clock *clock)
{
	struct shim_memory *memory = memory_of(t);

	if (memory != NULL)
		memory->clock = *clock;
	return memory != NULL;
}
#endif
