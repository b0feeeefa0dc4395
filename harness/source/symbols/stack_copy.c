/* Shows libdwfl a process with one thread, and no memory but its stack. */
#include "stack_copy.h"

#include <inttypes.h>
#include <string.h>

#define FRAMES_MAX 128

/* DWARF's numbers of the registers. */
#ifdef __aarch64__
enum { REGISTER_FRAME = 29, REGISTER_LINK = 30, REGISTER_STACK = 31 };
#else
enum { REGISTER_FRAME = 6, REGISTER_STACK = 7, REGISTER_LINK = 16 };
#endif

static struct {
	Dwarf_Word pc, stack, frame, link;
	size_t size;
	char bytes[1 << 20];
} copy;

static pid_t
next_thread(Dwfl *dwfl, void *arg, void **thread)
{
	const bool is_first = *thread == NULL;

	(void)dwfl, (void)arg;
	*thread = &copy;
	return is_first;
}

static bool
read_word(Dwfl *dwfl, Dwarf_Addr address, Dwarf_Word *word, void *arg)
{
	(void)dwfl, (void)arg;
	if (copy.size < sizeof(*word) || address - copy.stack > copy.size - sizeof(*word))
		return false;
	memcpy(word, copy.bytes + (address - copy.stack), sizeof(*word));
	return true;
}

#ifdef __aarch64__
/*
 * A signed return address has the signature in its upper bits. xpaclri clears these in x30, and does nothing on older
 * processors. libdw takes their mask as the register -2, which its older versions refuse.
 */
static void
set_signature_mask(Dwfl_Thread *thread)
{
	const Dwarf_Word all = (UINT64_C(1) << 55) - 1; /* bit 55 is set only in the kernel's addresses */
	register Dwarf_Word address __asm__("x30") = all;
	Dwarf_Word mask;

	__asm__("hint #7" : "+r"(address));
	mask = all ^ address;
	dwfl_thread_state_registers(thread, -2, 1, &mask);
}
#else
#define set_signature_mask(thread) (void)(thread)
#endif

static bool
set_registers(Dwfl_Thread *thread, void *)
{
	set_signature_mask(thread);
	dwfl_thread_state_register_pc(thread, copy.pc);
	return dwfl_thread_state_registers(thread, REGISTER_STACK, 1, &copy.stack) &&
	       dwfl_thread_state_registers(thread, REGISTER_FRAME, 1, &copy.frame) &&
	       dwfl_thread_state_registers(thread, REGISTER_LINK, 1, &copy.link);
}

/* A return address may already belong to the line behind the call. */
static int
print_frame(Dwfl_Frame *frame, void *count)
{
	bool is_exact;
	Dwarf_Addr pc;

	if (!dwfl_frame_pc(frame, &pc, &is_exact) || ++*(int *)count > FRAMES_MAX)
		return DWARF_CB_ABORT;
	printf("%" PRIu64 "\n", pc - !is_exact);
	return DWARF_CB_OK;
}

bool
stack_copy_answer(Dwfl *dwfl, const char *question)
{
	static const Dwfl_Thread_Callbacks callbacks = {
	    .next_thread = next_thread, .memory_read = read_word, .set_initial_registers = set_registers};
	static bool is_attached;
	int pid, count = 0;

	if (sscanf(question, "frames %d %" SCNu64 " %" SCNu64 " %" SCNu64 " %" SCNu64 " %zu", &pid, &copy.pc,
		&copy.stack, &copy.frame, &copy.link, &copy.size) != 6 ||
	    copy.size > sizeof(copy.bytes) || fread(copy.bytes, 1, copy.size, stdin) != copy.size)
		return false;
	if (!is_attached) { /* by now the process has loaded its libraries */
		dwfl_report_begin_add(dwfl);
		dwfl_linux_proc_report(dwfl, pid);
		dwfl_report_end(dwfl, NULL, NULL);
		is_attached = dwfl_attach_state(dwfl, NULL, pid, &callbacks, NULL);
	}
	dwfl_getthread_frames(dwfl, 1, print_frame, &count);
	return true;
}
