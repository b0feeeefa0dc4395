/* Forbids system calls with seccomp(2), which works where namespaces are refused. */
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include "harness/os/os_internal.h"

#if defined(__x86_64__)
#define ARCHITECTURE AUDIT_ARCH_X86_64
#elif defined(__aarch64__)
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#else
#define ARCHITECTURE 0 /* install() fails */
#endif

#define X32_CALLS 0x40000000 /* a second set of numbers for the same calls */

/* Older headers lack these names. */
enum {
	IO_URING_SETUP = 425,
	OPENAT2 = 437,
	FCHMODAT2 = 452,
	SETXATTRAT = 463,
	REMOVEXATTRAT = 466,
	FILE_SETATTR = 469,
	IOCTL_SET_FLAGS = 0x40086602, /* both are for chattr(1) */
	IOCTL_SET_XFLAGS = 0x401c5820,
};

#define LOAD(member)           BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, member))
#define RETURN(action)         BPF_STMT(BPF_RET | BPF_K, action)
#define UNLESS(value, skipped) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, skipped)
#define FAIL(call, error)      UNLESS(call, 1), RETURN(SECCOMP_RET_ERRNO | (error))
#define TRACE(call)            UNLESS(call, 1), RETURN(SECCOMP_RET_TRACE)

/* Fails a call if the masked low half of an argument has this value. */
#define FAIL_IF(call, argument, mask, value, error) \
	UNLESS(call, 5), LOAD(args[argument]), BPF_STMT(BPF_ALU | BPF_AND | BPF_K, mask), FAIL(value, error), LOAD(nr)

/* Refuses the calls of a 32-bit program, which have other numbers. */
#define BEGIN                                                                                                   \
	LOAD(arch), BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCHITECTURE, 1, 0), RETURN(SECCOMP_RET_ERRNO | EPERM), \
	    LOAD(nr), BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, X32_CALLS, 0, 1), RETURN(SECCOMP_RET_ERRNO | EPERM)

static bool
install(struct sock_filter *filter, size_t size)
{
	const struct sock_fprog program = {.len = (unsigned short)(size / sizeof(*filter)), .filter = filter};

	errno = ENOSYS;
	return ARCHITECTURE != 0 && prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
	       prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

bool
os_forbid_sockets(void)
{
	struct sock_filter filter[] = {
		BEGIN,
#if ARCHITECTURE != 0
		FAIL(SYS_socket, EPERM),
		FAIL(SYS_bind, EPERM),       /* or an end of a socketpair could get a name */
		FAIL(IO_URING_SETUP, EPERM), /* it can open sockets, too */
		FAIL(SYS_shmget, EPERM),
		FAIL(SYS_msgget, EPERM),
		FAIL(SYS_semget, EPERM),
		FAIL(SYS_mq_open, EPERM),
#endif
		RETURN(SECCOMP_RET_ALLOW),
	};

	return install(filter, sizeof(filter));
}

bool
os_forbid_new_groups(void)
{
	struct sock_filter filter[] = {
	    BEGIN, FAIL(SYS_setsid, EPERM), FAIL(SYS_setpgid, EPERM), RETURN(SECCOMP_RET_ALLOW)};

	return install(filter, sizeof(filter));
}

/* Before Linux 6.2, Landlock also overlooks truncate(2), and O_TRUNC on a file that is opened only for reading. */
bool
os_guard_attributes(void)
{
	struct sock_filter filter[] = {
	    BEGIN,
#ifdef __x86_64__
	    TRACE(SYS_chmod),
	    TRACE(SYS_chown),
	    TRACE(SYS_lchown),
	    FAIL(SYS_utime, EPERM),
	    FAIL(SYS_utimes, EPERM),
	    FAIL(SYS_futimesat, EPERM),
	    FAIL_IF(SYS_open, 1, O_ACCMODE | O_TRUNC, O_RDONLY | O_TRUNC, EACCES),
#endif
	    TRACE(SYS_fchmod),
	    TRACE(SYS_fchmodat),
	    TRACE(FCHMODAT2),
	    TRACE(SYS_fchown),
	    TRACE(SYS_fchownat),
	    TRACE(SYS_utimensat),
	    TRACE(SYS_truncate),
	    FAIL(SYS_setxattr, ENOTSUP),
	    FAIL(SYS_lsetxattr, ENOTSUP),
	    FAIL(SYS_fsetxattr, ENOTSUP),
	    FAIL(SETXATTRAT, ENOTSUP),
	    FAIL(SYS_removexattr, ENOTSUP),
	    FAIL(SYS_lremovexattr, ENOTSUP),
	    FAIL(SYS_fremovexattr, ENOTSUP),
	    FAIL(REMOVEXATTRAT, ENOTSUP),
	    FAIL(FILE_SETATTR, ENOTSUP),
	    FAIL(OPENAT2, ENOSYS), /* a filter cannot read its flags */
	    FAIL_IF(SYS_openat, 2, O_ACCMODE | O_TRUNC, O_RDONLY | O_TRUNC, EACCES),
	    FAIL_IF(SYS_ioctl, 1, ~0U, IOCTL_SET_FLAGS, ENOTSUP),
	    FAIL_IF(SYS_ioctl, 1, ~0U, IOCTL_SET_XFLAGS, ENOTSUP),
	    RETURN(SECCOMP_RET_ALLOW),
	};

	return install(filter, sizeof(filter));
}
