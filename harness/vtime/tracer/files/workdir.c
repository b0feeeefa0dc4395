/* What is in the working directory of a node: walking through it, and copying it. */
#include "files.h"
#include "harness/vtime/tracer/processes/processes.h"

#if TRACER
#include "harness/value/digest.h"

#define COPY_MAX ((size_t)256 << 20) /* bytes of one node that go to the store */

/* ---- walking ------------------------------------------------------------- */

static int
by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

bool
workdir_walk(const char *directory, bool (*fn)(void *arg, const FTSENT *), void *arg)
{
	char *roots[] = {memory_copy(directory, strlen(directory)), NULL};
	FTS *walk = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, by_name);
	const FTSENT *entry;
	bool goes_on = true;

	if (walk == NULL)
		memory_exhausted();
	while (goes_on && (entry = fts_read(walk)) != NULL)
		goes_on = fn(arg, entry);
	fts_close(walk);
	free(roots[0]);
	return goes_on;
}

struct visitor {
	void (*fn)(void *arg, const char *path);
	void *arg;
};

static bool
visit_file(void *arg, const FTSENT *entry)
{
	const struct visitor *visitor = arg;

	if (entry->fts_info == FTS_F)
		visitor->fn(visitor->arg, entry->fts_path);
	return true;
}

void
workdir_each_file(const char *directory, void (*fn)(void *arg, const char *path), void *arg)
{
	workdir_walk(directory, visit_file, &(struct visitor){.fn = fn, .arg = arg});
}

static bool
digest_entry(void *arg, const FTSENT *entry)
{
	const struct stat *status = entry->fts_statp;
	uint64_t *digest = arg;

	if (entry->fts_level == 0)
		return true;
	*digest = digest_bytes(*digest, entry->fts_path, entry->fts_pathlen);
	*digest = digest_bytes(*digest, (const char *)&status->st_mtim, sizeof(status->st_mtim));
	*digest = digest_bytes(*digest, (const char *)&status->st_ctim, sizeof(status->st_ctim));
	*digest = digest_number(*digest, (uint64_t)status->st_size);
	*digest = digest_number(*digest, status->st_mode);
	*digest = digest_number(*digest, (uint64_t)status->st_uid << 32 | status->st_gid);
	return true;
}

uint64_t
workdir_digest(const char *path)
{
	uint64_t digest = 0;

	workdir_walk(path, digest_entry, &digest);
	return digest;
}

/* ---- copying ------------------------------------------------------------- */

struct copying {
	const char *from, *to;
	size_t bytes;
	struct buffer *error; /* the first one */
};

/* Creates a file, and the directories above it. */
static int
create_deep(char *path)
{
	for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		mkdir(path, 0777);
		*slash = '/';
	}
	return open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
}

/* Databases make their logs large in advance: etcd has two of 64 MB. */
bool
workdir_pour(int from, int to)
{
	static const char zeros[GUEST_CHUNK];
	char chunk[GUEST_CHUNK];
	off_t size = 0;
	ssize_t got;

	errno = ENOSPC; /* a short write sets none */
	for (; (got = read(from, chunk, sizeof(chunk))) > 0; size += got)
		if (memcmp(chunk, zeros, (size_t)got) != 0 && pwrite(to, chunk, (size_t)got, size) != got)
			return false;
	return got == 0 && ftruncate(to, size) == 0;
}

static void
copy_file(void *arg, const char *path)
{
	struct copying *c = arg;
	const char *name = path + strlen(c->from) + 1;
	struct buffer target = {0};
	struct stat file;
	int from, to;

	if (stat(path, &file) == 0 && c->bytes + (size_t)file.st_size > COPY_MAX) {
		if (c->error->length == 0)
			buffer_printf(c->error, "%s: a node's files may have %zu MiB", name, COPY_MAX >> 20);
		return;
	}
	buffer_printf(&target, "%s/%s", c->to, name);
	buffer_string(&target);
	from = open(path, O_RDONLY | O_CLOEXEC);
	to = from != -1 ? create_deep(target.bytes) : -1;
	if (to != -1 && workdir_pour(from, to))
		c->bytes += (size_t)file.st_size;
	else if (c->error->length == 0)
		buffer_printf(c->error, "%s: %s", name, strerror(errno));
	close(from);
	close(to);
	buffer_free(&target);
}

bool
workdir_copy(const char *directory, const char *to, struct buffer *error)
{
	workdir_each_file(directory, copy_file, &(struct copying){.from = directory, .to = to, .error = error});
	return error->length == 0;
}
#endif
