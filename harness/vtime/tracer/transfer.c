/* Reading and writing. A thread is held until the kernel can do its call without waiting. */
#include "harness/vtime/tracer/files/files.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/sockets/sockets.h"
#include "harness/vtime/tracer/time/virtual_time.h"

#if TRACER
#include <fcntl.h>
#include <limits.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/time.h>
#include <sys/uio.h>

static bool
has_offset(const struct thread *t)
{
	return t->call == SYS_preadv2 || t->call == SYS_pwritev2;
}

bool
transfer_has_header(const struct thread *t)
{
	return t->call == SYS_sendmsg || t->call == SYS_recvmsg || t->call == SYS_sendmmsg || t->call == SYS_recvmmsg;
}

bool
transfer_pieces(const struct thread *t, struct pieces *pieces)
{
	uint64_t address = t->args[1], count = t->args[2];
	struct msghdr header;

	pieces->name = t->call == SYS_sendto || t->call == SYS_recvfrom ? t->args[4] : 0;
	pieces->name_length = (socklen_t)t->args[5];
	if (transfer_has_header(t)) {
		if (!thread_read(t, address, &header, sizeof(header)))
			return false;
		address = (uintptr_t)header.msg_iov;
		count = header.msg_iovlen;
		pieces->name = header.msg_namelen > 0 ? (uintptr_t)header.msg_name : 0;
		pieces->name_length = header.msg_namelen;
	} else if (t->call != SYS_readv && t->call != SYS_writev && !has_offset(t)) {
		pieces->count = 1;
		pieces->items[0].address = address;
		pieces->items[0].length = pieces->length = count;
		return true;
	}
	if (count > PIECES_MAX || !thread_read(t, address, pieces->items, count * sizeof(pieces->items[0])))
		return false;
	for (pieces->count = pieces->length = 0; pieces->count < count; pieces->count++)
		pieces->length += pieces->items[pieces->count].length;
	return true;
}

uint64_t
transfer_flags(const struct thread *t)
{
	if (t->call == SYS_recvmsg || t->call == SYS_sendmsg)
		return t->args[2];
	if (t->call == SYS_recvfrom || t->call == SYS_sendto || transfer_has_header(t))
		return t->args[3];
	return has_offset(t) && (t->args[5] & RWF_NOWAIT) != 0 ? MSG_DONTWAIT : 0;
}

bool
transfer_blocks(const struct thread *t, int copy)
{
	return (transfer_flags(t) & MSG_DONTWAIT) == 0 && (fcntl(copy, F_GETFL) & O_NONBLOCK) == 0;
}

static bool
is_stream(int fd)
{
	int type = 0;

	getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof(type)});
	return type == SOCK_STREAM || fcntl(fd, F_GETPIPE_SZ) > 0;
}

/* To read or write something is progress: the thread does not spin. */
static bool
is_ready(struct thread *t)
{
	bool ready = descriptors_ready(t);

	if (ready)
		t->spins = 0;
	return ready;
}

int64_t
transfer_time_limit(const struct thread *t, int copy, int option)
{
	struct timeval limit = {0};

	if (!t->hold.awaits_input)
		getsockopt(copy, SOL_SOCKET, option, &limit, &(socklen_t){sizeof(limit)});
	return timerisset(&limit) && limit.tv_sec < INT32_MAX ? limit.tv_sec * S_NS + limit.tv_usec * 1000
							      : GUEST_NEVER;
}

/*
 * For a descriptor that is not ready. A call that does not block fails after the other threads have had their turn. One
 * that eddy has begun returns what it has done so far.
 */
static bool
has_waited(struct thread *t, int copy, int option)
{
	bool blocking = transfer_blocks(t, copy);

	if (!t->hold.interrupted && !vclock_waited(t, blocking ? transfer_time_limit(t, copy, option) : 0))
		return false;
	if (t->hold.done > 0)
		return thread_answer(t, (int64_t)t->hold.done);
	return t->hold.interrupted || !blocking || thread_answer(t, -EAGAIN);
}

/* ---- reading ------------------------------------------------------------- */

/* Returns whether it is /dev/random or /dev/urandom. */
static bool
is_random(const struct stat *file)
{
	return S_ISCHR(file->st_mode) && (file->st_rdev == makedev(1, 8) || file->st_rdev == makedev(1, 9));
}

static bool
read_random(struct thread *t, const struct pieces *pieces)
{
	for (size_t i = 0; i < pieces->count; i++)
		if (pieces->items[i].length > 0)
			return thread_answer(t, entropy_fill(t, pieces->items[i].address, pieces->items[i].length));
	return true;
}

/* Answers from the text that a file has for programs, if it has one. The real file keeps the position. */
static bool
read_hardware(struct thread *t, int copy, const struct stat *file, const struct pieces *pieces)
{
	struct buffer text = {0};
	size_t begin, at;

	if (!hardware_text(t->machine, copy, file, &text))
		return true;
	begin = at = (size_t)lseek(copy, 0, SEEK_CUR);
	for (size_t i = 0; i < pieces->count && at < text.length; i++) {
		size_t length = pieces->items[i].length < text.length - at ? pieces->items[i].length : text.length - at;

		if (!thread_write(t, pieces->items[i].address, text.bytes + at, length))
			break;
		at += length;
	}
	lseek(copy, (off_t)at, SEEK_SET);
	buffer_free(&text);
	return thread_answer(t, (int64_t)(at - begin));
}

/* With MSG_WAITALL the kernel might wait for a writer that is held. So eddy reads, piece by piece. */
static bool
read_all(struct thread *t, int copy)
{
	while (t->hold.done < t->args[2]) {
		char chunk[PIPE_BUF];
		size_t length = t->args[2] - t->hold.done < sizeof(chunk) ? t->args[2] - t->hold.done : sizeof(chunk);
		ssize_t got;

		if (!is_ready(t))
			return has_waited(t, copy, SO_RCVTIMEO);
		if ((got = read(copy, chunk, length)) <= 0 ||
		    !thread_write(t, t->args[1] + t->hold.done, chunk, (size_t)got))
			break;
		t->hold.done += (size_t)got;
	}
	return t->hold.done == 0 || thread_answer(t, (int64_t)t->hold.done);
}

/* Only files can be read at an offset, and they never wait. Those in /proc and /sys take no room. */
bool
sys_read(struct thread *t)
{
	int copy = descriptors_watch(t, (int)t->args[0], POLLIN);
	bool positioned = has_offset(t) && (int64_t)t->args[3] != -1;
	struct pieces pieces;
	struct stat file;
	struct bell *bell;

	if (!t->hold.awaits_input && (bell = bells_find(t->machine, copy)) != NULL)
		return sockets_receive(t, bell, copy);
	if (signal_fds_has(t, copy))
		return signal_fds_read(t, copy);
	if (t->call == SYS_recvmmsg)
		return thread_answer(t, -ENOSYS);
	if (!t->hold.awaits_input && netlink_find(t->machine, copy) != NULL)
		return netlink_receive(t, copy);
	if (copy == -1 || (t->call == SYS_read && t->args[2] == 0))
		return true;
	if (t->call == SYS_recvfrom && transfer_flags(t) == MSG_WAITALL && transfer_blocks(t, copy) && is_stream(copy))
		return read_all(t, copy);
	if (!is_ready(t))
		return positioned || has_waited(t, copy, SO_RCVTIMEO);
	if (t->machine->aliases != NULL && (t->call == SYS_recvfrom || t->call == SYS_recvmsg))
		return unix_sockets_receive(t, copy);
	t->hold.reads = true;
	if (t->hold.again || t->hold.awaits_input || fstat(copy, &file) == -1)
		return true;
	files_read(t, &file);
	if (is_random(&file))
		return !transfer_pieces(t, &pieces) || read_random(t, &pieces);
	if (S_ISREG(file.st_mode) && (file.st_blocks == 0 || hardware_is_hosts(&file)) && !positioned)
		return !transfer_pieces(t, &pieces) || read_hardware(t, copy, &file, &pieces);
	return true;
}

/* ---- writing ------------------------------------------------------------- */

/* Writes the next bytes of the thread's buffers, as many as a ready pipe is sure to take. Returns false on an error. */
static bool
write_chunk(struct thread *t, int copy, const struct pieces *pieces)
{
	size_t offset = t->hold.done, i = 0, length;
	char chunk[PIPE_BUF];
	ssize_t put;

	while (i + 1 < pieces->count && offset >= pieces->items[i].length)
		offset -= pieces->items[i++].length;
	length = pieces->items[i].length - offset < sizeof(chunk) ? pieces->items[i].length - offset : sizeof(chunk);
	if (!thread_read(t, pieces->items[i].address + offset, chunk, length) ||
	    (put = write(copy, chunk, length)) <= 0)
		return false;
	t->hold.done += (size_t)put;
	return true;
}

/* Returns STDOUT_FILENO or STDERR_FILENO if eddy's copy of a descriptor leads to that pipe, or else 0 or less. */
static int
stream_of(const struct thread *t, int copy)
{
	struct stat file;

	return fstat(copy, &file) == 0 ? streams_identify(t->machine, &file) : -1;
}

/* Takes a short write to stdout or stderr straight from the thread's memory. Returns false if it is another write. */
static bool
print(struct thread *t, int stream, const struct pieces *pieces)
{
	char bytes[SHIM_WRITE_MAX];
	size_t length = 0;

	if ((t->call != SYS_write && t->call != SYS_writev) || t->hold.again)
		return false;
	streams_drain(t->machine);
	for (size_t i = 0; i < pieces->count; length += pieces->items[i++].length)
		if (pieces->items[i].length > sizeof(bytes) - length ||
		    !thread_read(t, pieces->items[i].address, bytes + length, pieces->items[i].length))
			return false;
	streams_print(t->machine, stream, bytes, length);
	t->spins = 0;
	return thread_answer(t, (int64_t)length);
}

/* In a long write the kernel might wait for a reader that is held. So eddy does that write itself, piece by piece. */
bool
sys_write(struct thread *t)
{
	const int fd = (int)t->args[0];
	const bool standard = fd != STDIN_FILENO && streams_is_standard(t, fd);
	struct pieces pieces;
	int copy, stream;
	const struct netlink *netlink;
	struct bell *bell;

	if (!transfer_pieces(t, &pieces) || (standard && print(t, fd, &pieces)) ||
	    (copy = descriptors_watch(t, fd, POLLOUT)) == -1)
		return true;
	if ((bell = bells_find(t->machine, copy)) != NULL)
		return sockets_send(t, bell, copy);
	if (t->call == SYS_sendmmsg)
		return thread_answer(t, -ENOSYS);
	if ((netlink = netlink_find(t->machine, copy)) != NULL)
		return netlink_send(t, netlink, &pieces);
	if ((stream = stream_of(t, copy)) > STDIN_FILENO) {
		if (!standard && print(t, stream, &pieces))
			return true;
		t->machine->streams.piped = t->hold.writes = true;
	}
	if (pieces.name != 0)
		return unix_sockets_address(t, copy, pieces.name, pieces.name_length);
	if (has_offset(t) && (int64_t)t->args[3] != -1)
		return sys_change(t);
	if (t->hold.done == 0 && (pieces.length <= PIPE_BUF || !transfer_blocks(t, copy) || !is_stream(copy)))
		return is_ready(t) ? sys_change(t) : has_waited(t, copy, SO_SNDTIMEO);
	while (t->hold.done < pieces.length) {
		if (t->hold.interrupted || !is_ready(t))
			return has_waited(t, copy, SO_SNDTIMEO);
		if (!write_chunk(t, copy, &pieces))
			break;
	}
	return t->hold.done == 0 || thread_answer(t, (int64_t)t->hold.done);
}
#endif
