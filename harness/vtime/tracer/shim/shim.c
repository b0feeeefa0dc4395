/*
 * The code that runs inside a traced process. It has no library, no constant data and no variables of its own, and it
 * leaves the vector registers alone. Each shortcut does what the handler of the same call in eddy would.
 */
#include "shim.h"

#include "harness/vtime/tracer/traceable.h"

#if TRACER
#include <errno.h>
#include <linux/futex.h>
#include <poll.h>
#include <signal.h>

#include "harness/vtime/tracer/cpu/cpu.h"

#define IN_SHIM __attribute__((section(SHIM_SECTION)))

#define TIME_BYTES   16 /* struct timespec or timeval */
#define POLLFD_BYTES 8

IN_SHIM static uint64_t
address_of(const void *object)
{
	return (uintptr_t)object;
}

/* ---- shortcuts: each returns false, without any effect, if eddy is needed -- */

IN_SHIM static bool
answer(struct shim_call *call, int64_t result)
{
	call->result = result;
	return true;
}

IN_SHIM static bool
read_input(struct shim_call *call, struct shim_memory *memory)
{
	const uint64_t length = call->args[2] < memory->unread ? call->args[2] : memory->unread;

	if (call->args[0] != 0 || length == 0)
		return false;
	if (memory->parked == 0)
		call->result = shim_kernel(0, call->args[1], call->args[2], 0, SYS_read);
	else if (shim_copy(call->args[1], address_of(memory->input + memory->parked - memory->unread), length))
		call->result = (int64_t)length;
	else
		return false;
	memory->unread -= call->result > 0 ? (uint32_t)call->result : 0;
	memory->spins = 0;
	return true;
}

/* `pieces` is the address of `count` struct iovec. */
IN_SHIM static bool
print(struct shim_call *call, struct shim_memory *memory, uint64_t pieces, uint64_t count)
{
	const uint64_t fd = call->args[0];
	struct shim_record *record = (struct shim_record *)(memory->records + memory->records_length);
	uint64_t length = 0, piece[2];

	if (fd > 2 || (memory->printable >> fd & 1) == 0 || count > 1024 ||
	    memory->records_length + SHIM_RECORD_SIZE(SHIM_WRITE_MAX) > SHIM_RECORDS_MAX)
		return false;
	for (uint64_t i = 0; i < count; i++) {
		if (!shim_copy(address_of(piece), pieces + i * sizeof(piece), sizeof(piece)) ||
		    piece[1] > SHIM_WRITE_MAX - length ||
		    !shim_copy(address_of(record + 1) + length, piece[0], piece[1]))
			return false;
		length += piece[1];
	}
	record->place = fd;
	record->length = length;
	memory->records_length += (uint32_t)SHIM_RECORD_SIZE(length);
	memory->spins = 0;
	return answer(call, (int64_t)length);
}

IN_SHIM static bool
wake(struct shim_call *call, struct shim_memory *memory)
{
	const uint32_t command = (uint32_t)call->args[1];
	const uint32_t bitset = command == FUTEX_WAKE_PRIVATE ? FUTEX_BITSET_MATCH_ANY : (uint32_t)call->args[5];
	const int most = (int)call->args[2] > 0 ? (int)call->args[2] : 1;
	int woken = 0;

	if ((command != FUTEX_WAKE_PRIVATE && command != FUTEX_WAKE_BITSET_PRIVATE) || memory->waiter_count < 0)
		return false;
	for (int i = 0; i < memory->waiter_count && woken < most; i++) {
		struct shim_waiter *waiter = &memory->waiters[i];

		if (waiter->address == call->args[0] && (waiter->bitset & bitset) != 0) {
			waiter->bitset = 0;
			waiter->woken_in = memory->handovers + 1;
			memory->alone = 0;
			woken++;
		}
	}
	return answer(call, woken);
}

/* See is_first_look() in descriptors.c. */
IN_SHIM static bool
look(struct shim_call *call, struct shim_memory *memory)
{
	if ((int)call->args[3] != 0 || (call->number == SYS_epoll_pwait && call->args[4] != 0) || memory->spins > 0 ||
	    memory->alone == 0 || (memory->parked > 0 && memory->unread > 0))
		return false;
	memory->spins = 1;
	return answer(call, shim_kernel(call->args[0], call->args[1], call->args[2], 0, call->number));
}

/* Some runtimes ask for room before each write. A stream that print() takes always has room. */
IN_SHIM static bool
ask_for_room(struct shim_call *call, struct shim_memory *memory)
{
	struct pollfd one = {};

	if ((uint32_t)call->args[1] != 1 || (call->number == SYS_ppoll && call->args[3] != 0) || memory->spins > 0 ||
	    !shim_copy(address_of(&one), call->args[0], sizeof(one)) || one.events != POLLOUT || (unsigned)one.fd > 2 ||
	    (memory->printable >> one.fd & 1) == 0)
		return false;
	one.revents = POLLOUT;
	if (!shim_copy(call->args[0], address_of(&one), sizeof(one)))
		return false;
	memory->spins = 1;
	return answer(call, 1);
}

IN_SHIM static bool
take_shortcut(struct shim_call *call, struct shim_memory *memory)
{
	switch (call->number) {
	case SYS_read:
		return read_input(call, memory);
	case SYS_write:
		return print(call, memory, address_of(&call->args[1]), 1);
	case SYS_writev:
		return print(call, memory, call->args[1], call->args[2]);
	case SYS_futex:
		return wake(call, memory);
	case SYS_epoll_wait:
	case SYS_epoll_pwait:
		return look(call, memory);
	case SYS_poll:
	case SYS_ppoll:
		return ask_for_room(call, memory);
	case SYS_getpid:
		return answer(call, memory->pid);
	case SYS_gettid:
		return answer(call, memory->tid);
	default:
		return false;
	}
}

/* ---- asking eddy ----------------------------------------------------------- */

IN_SHIM static void
enclose(struct shim_question *question, uint64_t address, uint64_t length)
{
	struct shim_copy *copy = &question->copies[question->copy_count];

	copy->address = address;
	copy->length = length;
	if (address != 0 && length <= SHIM_COPY_BYTES && shim_copy(address_of(copy->bytes), address, length))
		question->copy_count++;
}

/* Copies what the handler of the call is going to read. The first byte of a buffer shows that its address is good. */
IN_SHIM static void
enclose_arguments(struct shim_question *question, const struct shim_call *call)
{
	const uint64_t *args = call->args;
	const int futex_command = (int)args[1] & FUTEX_CMD_MASK;

	question->copy_count = 0;
	if (call->number == SYS_read) {
		enclose(question, args[1], args[2] > 0);
	} else if (call->number == SYS_nanosleep || call->number == SYS_clock_nanosleep) {
		enclose(question, args[call->number == SYS_nanosleep ? 0 : 2], TIME_BYTES);
	} else if (call->number == SYS_futex && (futex_command == FUTEX_WAIT || futex_command == FUTEX_WAIT_BITSET)) {
		enclose(question, args[0], sizeof(uint32_t));
		enclose(question, args[3], TIME_BYTES);
	} else if (call->number == SYS_poll || call->number == SYS_ppoll) {
		enclose(question, args[0], (uint64_t)(uint32_t)args[1] * POLLFD_BYTES);
		enclose(question, call->number == SYS_ppoll ? args[2] : 0, TIME_BYTES);
	} else if (call->number == SYS_select || call->number == SYS_pselect6) {
		for (int set = 1; set <= 3; set++)
			enclose(question, args[set], ((uint64_t)(uint32_t)args[0] + 7) / 8);
		enclose(question, args[4], TIME_BYTES);
	}
}

/* ---- handing over (handover.h) ----------------------------------------------- */

IN_SHIM static bool *
is_borrowed(struct shim_memory *memory)
{
	return (bool *)((char *)memory - PAGES_SHARED + PAGES_BORROWED);
}

/* Returns whether the question's last copy is the time at this address, and that is valid and not zero. */
IN_SHIM static bool
is_span(const struct shim_question *question, uint64_t address)
{
	const struct shim_copy *copy;
	int64_t parts[2];

	if (question->copy_count == 0)
		return false;
	copy = &question->copies[question->copy_count - 1];
	__builtin_memcpy(parts, copy->bytes, sizeof(parts));
	return copy->address == address && copy->length == TIME_BYTES && parts[0] >= 0 && parts[1] >= 0 &&
	       parts[1] < 1000000000 && (parts[0] > 0 || parts[1] > 0);
}

/* Returns whether eddy would hold the call in the question. For futex(2) it fills in the waiter. */
IN_SHIM static bool
must_wait(const struct shim_memory *memory, struct shim_waiter *waiter)
{
	const struct shim_question *question = &memory->question;
	const uint64_t *args = question->call.args;
	const uint32_t command = (uint32_t)args[1] & ~(uint32_t)FUTEX_CLOCK_REALTIME;
	uint32_t value;

	waiter->address = args[0];
	waiter->context = waiter->woken_in = waiter->bitset = 0;
	waiter->has_run = false;
	if (question->call.number == SYS_read)
		return args[0] == 0 && args[2] > 0 && memory->spins == 0;
	if (question->call.number == SYS_nanosleep)
		return is_span(question, args[0]);
	if (question->call.number != SYS_futex || question->copy_count != (args[3] != 0 ? 2 : 1) ||
	    (args[3] != 0 && (command != FUTEX_WAIT_PRIVATE || !is_span(question, args[3]))))
		return false;
	if (command == FUTEX_WAIT_PRIVATE || command == FUTEX_WAIT_BITSET_PRIVATE)
		waiter->bitset = command == FUTEX_WAIT_PRIVATE ? FUTEX_BITSET_MATCH_ANY : (uint32_t)args[5];
	__builtin_memcpy(&value, question->copies[0].bytes, sizeof(value));
	return waiter->bitset != 0 && value == (uint32_t)args[2];
}

/* The kernel would reset the handler of such a signal if it met a thread that blocks it. */
IN_SHIM static bool
blocks_faults(void)
{
	const uint64_t faults =
	    (1 << SIGSEGV | 1 << SIGBUS | 1 << SIGILL | 1 << SIGFPE | 1 << SIGTRAP | 1U << SIGSYS) >> 1;
	uint64_t blocked = faults;

	shim_kernel(SIG_BLOCK, 0, address_of(&blocked), sizeof(blocked), SYS_rt_sigprocmask);
	return (blocked & faults) != 0;
}

/* The waiters are in the scheduler's order, and a thread that waits goes to the end. */
IN_SHIM static bool
hand_over(struct shim_memory *memory)
{
	struct shim_slice *slice = &memory->slices[memory->handovers];
	struct shim_waiter *next = memory->waiters;
	int i = 0;

	if (memory->handover_calls == 0 || memory->handovers >= SHIM_HANDOVERS_MAX || memory->calls_left <= 0 ||
	    memory->unread > 0 || memory->records_length > memory->handover_room)
		return false;
	for (; i < memory->waiter_count && (next->woken_in == 0 || next->has_run); i++)
		next++;
	if (i >= memory->waiter_count || next->context == 0 ||
	    !must_wait(memory, &memory->waiters[memory->waiter_count]) || (memory->handovers == 0 && blocks_faults()))
		return false;
	shim_copy(address_of(&slice->question), address_of(&memory->question), sizeof(slice->question));
	slice->calls_left = memory->calls_left;
	slice->spins = memory->spins;
	slice->records_length = memory->records_length;
	slice->next = (uint32_t)i;
	memory->handovers++;
	memory->waiter_count++;
	memory->load_from = next->context;
	memory->calls_left = memory->handover_calls;
	memory->spins = 0;
	memory->tid = next->tid;
	next->has_run = true;
	return true;
}

/* ---- the entries ------------------------------------------------------------- */

/* The thread stops at getppid(2), which no filter of a container refuses. */
IN_SHIM int
shim_handle(struct shim_call *call, struct shim_memory *memory)
{
	if (call->number >= SHIM_CALLS || (memory->traced[call->number / 8] >> call->number % 8 & 1) == 0)
		return SHIM_PASS;
	if (memory->calls_left > 0 && take_shortcut(call, memory)) {
		memory->calls_left--;
		return SHIM_RETURN;
	}
	enclose_arguments(&memory->question, call);
	shim_copy(address_of(&memory->question.call), address_of(call), sizeof(*call));
	if (memory->save_to != 0)
		shim_copy(memory->save_to + offsetof(struct shim_context, call), address_of(call), sizeof(*call));
	if ((*is_borrowed(memory) = hand_over(memory)))
		return SHIM_SWITCH;
	memory->state = SHIM_ASKING;
	call->number = SYS_getppid;
	return SHIM_STOP;
}

IN_SHIM int
shim_take_answer(struct shim_call *call, struct shim_memory *memory)
{
	if (*is_borrowed(memory)) {
		memory->save_to = memory->load_from;
		shim_copy(address_of(call), memory->load_from + offsetof(struct shim_context, call), sizeof(*call));
		call->result = 0;
		return SHIM_RETURN;
	}
	shim_copy(address_of(call), address_of(&memory->question.call), sizeof(*call));
	for (uint64_t at = 0; at < memory->records_length;) {
		const struct shim_record *record = (const struct shim_record *)(memory->records + at);

		if (!shim_copy(record->place, address_of(record + 1), record->length))
			call->result = -EFAULT;
		at += SHIM_RECORD_SIZE(record->length);
	}
	memory->records_length = 0;
	memory->state = SHIM_IDLE;
	return SHIM_RETURN;
}
#endif
