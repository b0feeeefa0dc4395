/* Reading and writing. A thread is held until the kernel can do its call without waiting. */
#include "machine.h"

#if TRACER
#include <fcntl.h>
#include <limits.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/un.h>

/* The buffers of a call, laid out as struct iovec. */
struct pieces {
	size_t count, length;
	bool addressed; /* the call names the address of a socket */
	struct {
		uint64_t address, length;
	} items[IOV_MAX];
};

/* Returns false if the kernel would refuse the arguments. */
static bool
read_pieces(const struct thread *t, struct pieces *pieces)
{
	uint64_t address = t->args[1], count = t->args[2];
	struct msghdr header;

	pieces->addressed = t->call == SYS_sendto && t->args[4] != 0;
	if (t->call == SYS_sendmsg) {
		if (!thread_read(t, address, &header, sizeof(header)))
			return false;
		address = (uintptr_t)header.msg_iov;
		count = header.msg_iovlen;
		pieces->addressed = header.msg_name != NULL;
	} else if (t->call != SYS_readv && t->call != SYS_writev) {
		pieces->count = 1;
		pieces->items[0].address = address;
		pieces->items[0].length = pieces->length = count;
		return true;
	}
	if (count > IOV_MAX || !thread_read(t, address, pieces->items, count * sizeof(pieces->items[0])))
		return false;
	for (pieces->count = pieces->length = 0; pieces->count < count; pieces->count++)
		pieces->length += pieces->items[pieces->count].length;
	return true;
}

static bool
is_blocking(const struct thread *t, int copy)
{
	uint64_t flags = 0;

	if (t->call == SYS_recvfrom || t->call == SYS_sendto)
		flags = t->args[3];
	else if (t->call == SYS_recvmsg || t->call == SYS_sendmsg)
		flags = t->args[2];
	return (flags & MSG_DONTWAIT) == 0 && (fcntl(copy, F_GETFL) & O_NONBLOCK) == 0;
}

/* For a descriptor that is not ready. A call that does not block fails after the other threads have had their turn. */
static bool
has_waited(struct thread *t, int copy)
{
	return t->hold.interrupted || vclock_waited(t, is_blocking(t, copy) ? GUEST_NEVER : 0);
}

/* Returns whether it is /dev/random or /dev/urandom. */
static bool
is_random(const struct stat *file)
{
	return S_ISCHR(file->st_mode) && (file->st_rdev == makedev(1, 8) || file->st_rdev == makedev(1, 9));
}

bool
sys_read(struct thread *t)
{
	int copy = descriptors_watch(t, (int)t->args[0], POLLIN);
	struct pieces pieces;
	struct stat file;

	if (copy == -1 || (t->call == SYS_read && t->args[2] == 0))
		return true;
	if (!descriptors_ready(t))
		return has_waited(t, copy);
	if (t->hold.again || fstat(copy, &file) == -1)
		return true;
	files_read(t, &file);
	if (!is_random(&file) || !read_pieces(t, &pieces))
		return true;
	for (size_t i = 0; i < pieces.count; i++)
		if (pieces.items[i].length > 0)
			return thread_answer(t, entropy_fill(t, pieces.items[i].address, pieces.items[i].length));
	return true;
}

/* Writes the next bytes of the thread's buffers, as many as a ready pipe is sure to take. Returns false on an error. */
static bool
write_chunk(struct thread *t, int copy, const struct pieces *pieces)
{
	size_t offset = t->hold.written, i = 0, length;
	char chunk[PIPE_BUF];
	ssize_t put;

	while (i + 1 < pieces->count && offset >= pieces->items[i].length)
		offset -= pieces->items[i++].length;
	length = pieces->items[i].length - offset < sizeof(chunk) ? pieces->items[i].length - offset : sizeof(chunk);
	if (!thread_read(t, pieces->items[i].address + offset, chunk, length) ||
	    (put = write(copy, chunk, length)) <= 0)
		return false;
	t->hold.written += (size_t)put;
	return true;
}

static bool
is_stream(int fd)
{
	int type = 0;

	getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof(type)});
	return type == SOCK_STREAM || fcntl(fd, F_GETPIPE_SZ) > 0;
}

/* In a long write the kernel might wait for a reader that is held. So eddy does that write itself, piece by piece. */
bool
sys_write(struct thread *t)
{
	int copy = descriptors_watch(t, (int)t->args[0], POLLOUT);
	struct pieces pieces;

	if (copy == -1 || !read_pieces(t, &pieces))
		return true;
	if (pieces.addressed)
		return sys_socket(t);
	if (t->hold.written == 0 && (pieces.length <= PIPE_BUF || !is_blocking(t, copy) || !is_stream(copy)))
		return descriptors_ready(t) || has_waited(t, copy);
	while (t->hold.written < pieces.length && !t->hold.interrupted) {
		if (!descriptors_ready(t))
			return false;
		if (!write_chunk(t, copy, &pieces))
			break;
	}
	return t->hold.written == 0 || thread_answer(t, (int64_t)t->hold.written);
}

/* The C library asks daemons for the names of users, and reads /etc/passwd if they are not there. */
bool
sys_socket(struct thread *t)
{
	static const char *const daemons[] = {"/nscd/", "/systemd/", "/sss/"};
	struct sockaddr_un name = {0};
	size_t length = (socklen_t)t->args[2];

	if (t->call == SYS_connect)
		thread_read(t, t->args[1], &name, length < sizeof(name) ? length : sizeof(name) - 1);
	for (size_t i = 0; name.sun_family == AF_UNIX && i < sizeof(daemons) / sizeof(daemons[0]); i++)
		if (strstr(name.sun_path, daemons[i]) != NULL)
			return thread_answer(t, -ENOENT);
	return thread_refuse(t, "it uses sockets");
}
#endif
