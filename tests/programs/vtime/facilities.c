/*
 * Uses one facility of the kernel or the processor, and prints the results to stderr. Lines that begin with "same" must
 * be the same under the kernel and under `eddy sim`. Those with "node" describe the computer. With a second argument it
 * then runs that program, which speaks the protocol. It writes files into the current directory.
 *
 *	facilities clock|disks|interfaces|random|aio|durable [PROGRAM]
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <ifaddrs.h>
#include <linux/aio_abi.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/eventfd.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#ifdef __x86_64__
#include <cpuid.h>
#endif

#define BLOCK      4096
#define CLOSED     999 /* a descriptor */
#define ROUNDS_MAX 200000

#define SAME(expression) same(#expression, (long)(expression))

static void
same(const char *what, long result)
{
	fprintf(stderr, "same %s: %ld %s\n", what, result, result == -1 ? strerror(errno) : "");
}

/* ---- the clock and the disks ---------------------------------------------- */

static long
microseconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

/* Returns whether the clock steps three times before each of the readings of a round. */
static bool
steps_everywhere(int readings)
{
	int steps[256] = {0}, missing = readings;
	long last = microseconds();

	for (int i = 0; i < ROUNDS_MAX * readings && missing > 0; i++) {
		const long now = microseconds();

		if (now != last && ++steps[i % readings] == 3)
			missing--;
		last = now;
	}
	return missing == 0;
}

static void
try_clock(void)
{
	SAME(steps_everywhere(2));
	SAME(steps_everywhere(3));
	SAME(steps_everywhere(8));
	SAME(steps_everywhere(256));
}

static void
try_disks(void)
{
	struct statfs disk;

	SAME(statfs("missing", &disk));
	SAME(fstatfs(CLOSED, &disk));
	SAME(syscall(SYS_statfs, ".", NULL));
	SAME(statfs("/proc", &disk));
	SAME(disk.f_blocks);
	SAME(statfs("/", &disk));
	SAME(disk.f_type);
	fprintf(stderr, "node has %ld GiB\n", (long)disk.f_blocks * (long)disk.f_frsize >> 30);
	SAME(fstatfs(open(".", O_RDONLY), &disk));
	fprintf(stderr, "node has %ld free blocks\n", (long)disk.f_bavail);
}

/* ---- interfaces ---------------------------------------------------------- */

static void
try_netlink(void)
{
	const int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);
	struct sockaddr_nl own = {.nl_family = AF_NETLINK}, sender = {0};
	struct pollfd ready = {.fd = fd, .events = POLLIN};
	socklen_t size = sizeof(own);
	struct {
		struct nlmsghdr header;
		int number;
	} unknown = {{sizeof(unknown), RTM_MAX + 1000, NLM_F_REQUEST, 7, 0}, 0}, reply = {0};

	SAME(socket(AF_NETLINK, SOCK_STREAM, NETLINK_ROUTE));
	SAME(bind(fd, (struct sockaddr *)&own, 2));
	SAME(bind(fd, (struct sockaddr *)&own, size));
	SAME(getsockname(fd, (struct sockaddr *)&own, &size));
	SAME(recv(fd, &reply, sizeof(reply), MSG_DONTWAIT));
	SAME(write(fd, &unknown, sizeof(unknown)));
	SAME(recv(fd, &reply, 1, MSG_PEEK | MSG_TRUNC) > 1);
	SAME(poll(&ready, 1, 10));
	SAME(recvfrom(fd, &reply, sizeof(reply), 0, (struct sockaddr *)&sender, &size));
	SAME(size == sizeof(sender) && sender.nl_family == AF_NETLINK && sender.nl_pid == 0);
	SAME(reply.header.nlmsg_pid == own.nl_pid && reply.header.nlmsg_seq == 7);
	SAME(reply.header.nlmsg_type);
	SAME(reply.number);
	SAME(poll(&ready, 1, 10));
}

static const char *
dotted(const struct sockaddr *address)
{
	return inet_ntoa(((const struct sockaddr_in *)address)->sin_addr);
}

static void
try_interfaces(void)
{
	struct if_nameindex *names = if_nameindex();
	struct ifaddrs *all = NULL;
	char name[IF_NAMESIZE];

	SAME(getifaddrs(&all));
	SAME(if_nametoindex("lo"));
	SAME(if_nametoindex("missing"));
	fputs("node has", stderr);
	for (const struct if_nameindex *i = names; i != NULL && i->if_index != 0; i++)
		fprintf(stderr, " %u=%s", if_nametoindex(i->if_name), if_indextoname(i->if_index, name));
	for (const struct ifaddrs *i = all; i != NULL; i = i->ifa_next) {
		if (i->ifa_addr != NULL && i->ifa_addr->sa_family == AF_INET && (i->ifa_flags & IFF_UP) != 0) {
			fprintf(stderr, " %s=%s", i->ifa_name, dotted(i->ifa_addr));
			fprintf(stderr, "/%s", dotted(i->ifa_netmask));
		}
	}
	fputc('\n', stderr);
	freeifaddrs(all);
	try_netlink();
}

/* ---- the processor's random numbers --------------------------------------- */

static volatile sig_atomic_t faults;

static void
on_fault(int signal)
{
	faults += signal == SIGSEGV;
}

/* Asks as std::random_device does. */
static bool
has_random(void)
{
#ifdef __x86_64__
	unsigned a, b, c, d;

	return (__get_cpuid(1, &a, &b, &c, &d) && (c & bit_RDRND) != 0) ||
	       (__get_cpuid_count(7, 0, &a, &b, &c, &d) && (b & bit_RDSEED) != 0);
#else
	return (getauxval(AT_HWCAP2) >> 16 & 1) != 0;
#endif
}

static void *
ask_without_signals(void *found)
{
	sigset_t blocked;

	sigfillset(&blocked);
	pthread_sigmask(SIG_SETMASK, &blocked, NULL);
	*(bool *)found |= has_random();
	pthread_sigmask(SIG_SETMASK, NULL, &blocked);
	SAME(sigismember(&blocked, SIGSEGV));
	return NULL;
}

/* In a sweep the thread starts after the snapshot. */
static void
try_random(void)
{
	bool found = has_random();
	pthread_t thread;

	signal(SIGSEGV, on_fault);
	pthread_create(&thread, NULL, ask_without_signals, &found);
	pthread_join(thread, NULL);
	raise(SIGSEGV);
	SAME(faults);
	fprintf(stderr, "node has %s random numbers\n", found ? "its own" : "no");
}

/* ---- asynchronous I/O ---------------------------------------------------- */

static aio_context_t context;
static _Alignas(BLOCK) char block[BLOCK] = "first";

static struct iocb
request_for(int fd, uint16_t command)
{
	struct iocb request = {.aio_data = command, .aio_lio_opcode = command, .aio_fildes = (uint32_t)fd};

	if (command != IOCB_CMD_FSYNC) {
		request.aio_buf = (uintptr_t)block;
		request.aio_nbytes = BLOCK;
	}
	return request;
}

static long
submit(struct iocb request)
{
	return syscall(SYS_io_submit, context, 1L, (struct iocb *[]){&request});
}

static void *
collect(void *unused)
{
	struct io_event event = {0};

	SAME(syscall(SYS_io_getevents, context, 1L, 1L, &event, NULL));
	SAME(event.data);
	SAME(event.res);
	return unused;
}

static void
complete(struct iocb request)
{
	SAME(submit(request));
	collect(NULL);
}

static void
try_bad_requests(int fd)
{
	struct iocb good = request_for(fd, IOCB_CMD_PREAD), bad = good;
	struct io_event event;

	bad.aio_flags = IOCB_FLAG_RESFD;
	bad.aio_resfd = (uint32_t)fd;
	SAME(submit(bad));
	SAME(submit(request_for(CLOSED, IOCB_CMD_PREAD)));
	SAME(submit(request_for(fd, 99)));
	SAME(submit(request_for(open("data", O_RDONLY), IOCB_CMD_PWRITE)));
	SAME(syscall(SYS_io_submit, context, 1L, NULL));
	SAME(syscall(SYS_io_submit, context, 2L, (struct iocb *[]){&good, &bad}));
	collect(NULL);
	SAME(syscall(SYS_io_cancel, context, &good, &event));
	SAME(syscall(SYS_io_getevents, context, 2L, 1L, &event, NULL));
	SAME(syscall(SYS_io_getevents, context, 0L, 1L, &event, NULL));
	SAME(syscall(SYS_io_getevents, context, 1L, 1L, &event, &(struct timespec){.tv_nsec = 1000000}));
}

static void
try_aio(void)
{
	const int fd = open("data", O_RDWR | O_CREAT | O_TRUNC, 0600), counter = eventfd(0, 0);
	struct iocb counted = request_for(fd, IOCB_CMD_PWRITEV);
	const struct iovec piece = {block, BLOCK};
	pthread_t waiter;
	eventfd_t count;

	fcntl(fd, F_SETFL, O_DIRECT); /* not every file system has it */
	SAME(syscall(SYS_io_setup, 0, &context));
	SAME(syscall(SYS_io_setup, 8, &context));
	SAME(syscall(SYS_io_setup, 8, &context));
	complete(request_for(fd, IOCB_CMD_PWRITE));
	block[0] = '\0';
	complete(request_for(fd, IOCB_CMD_PREAD));
	SAME(strcmp(block, "first"));

	counted.aio_buf = (uintptr_t)&piece;
	counted.aio_nbytes = 1;
	counted.aio_offset = BLOCK;
	counted.aio_flags = IOCB_FLAG_RESFD;
	counted.aio_resfd = (uint32_t)counter;
	complete(counted);
	SAME(eventfd_read(counter, &count) == 0 && count == 1);
	SAME(lseek(fd, 0, SEEK_END));

	pthread_create(&waiter, NULL, collect, NULL);
	usleep(1000);
	submit(request_for(fd, IOCB_CMD_FSYNC));
	pthread_join(waiter, NULL);

	try_bad_requests(fd);
	SAME(syscall(SYS_io_destroy, context));
	SAME(submit(counted));
}

/* Returns a request that adds a block to a file, which should have one for each earlier start. */
static struct iocb
extend(const char *name, int flags, off_t starts)
{
	const int fd = open(name, O_RDWR | O_CREAT | flags, 0600);
	struct iocb request = request_for(fd, IOCB_CMD_PWRITE);

	request.aio_offset = starts * BLOCK;
	if (lseek(fd, 0, SEEK_END) < request.aio_offset)
		fprintf(stderr, "node has lost %s\n", name);
	return request;
}

/* Only for the simulation, in which requests are done in order. */
static void
try_durable(void)
{
	const int log = open("starts", O_RDWR | O_CREAT | O_SYNC, 0600);
	const off_t starts = lseek(log, 0, SEEK_END);
	struct iocb flagged = extend("flagged", 0, starts), opened = extend("opened", O_DSYNC, starts);
	struct iocb synced = extend("synced", 0, starts), hasty = extend("hasty", 0, starts);
	struct iocb sync = request_for((int)synced.aio_fildes, IOCB_CMD_FSYNC);

	flagged.aio_rw_flags = RWF_DSYNC;
	SAME(syscall(SYS_io_setup, 8, &context));
	SAME(syscall(SYS_io_submit, context, 5L, (struct iocb *[]){&flagged, &opened, &synced, &sync, &hasty}));
	SAME(write(log, "", 1));
}

int
main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(void);
	} facilities[] = {{"clock", try_clock}, {"disks", try_disks}, {"interfaces", try_interfaces},
	    {"random", try_random}, {"aio", try_aio}, {"durable", try_durable}};

	for (size_t i = 0; argc > 1 && i < sizeof(facilities) / sizeof(facilities[0]); i++) {
		if (strcmp(argv[1], facilities[i].name) == 0) {
			facilities[i].run();
			return argc > 2 ? execv(argv[2], argv + 2) : 0;
		}
	}
	return 2;
}
