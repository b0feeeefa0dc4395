/* Runs bsdtar on an archive, and writes the files of its stream. */
#include "archive.h"

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/lab/names.h"
#include "harness/os/os.h"
#include "harness/shell/shell_words.h"

#define BLOCK        512
#define BSDTAR_CPU_S 120 /* for a call */
#define BSDTAR_DATA  ((rlim_t)1 << 30)
#define NO_PROGRAM   127

#ifdef __APPLE__
#define UTF8_LOCALE "en_US.UTF-8"
#else
#define UTF8_LOCALE "C.UTF-8"
#endif

static const char damaged[] = "is damaged, or not an archive";

size_t
archive_stem(const char *name)
{
	static const char *const suffixes[] = {".zip", ".tar", ".tar.gz", ".tgz", ".tar.bz2", ".tbz2", ".tar.xz",
	    ".txz", ".tar.zst", ".7z", ".rar", ".gz" /* platforms rename lab.tar.gz to lab.tar-1.gz */};
	size_t length = strlen(name);

	for (size_t i = 0; i < sizeof(suffixes) / sizeof(*suffixes); i++)
		if (length > strlen(suffixes[i]) && strcasecmp(name + length - strlen(suffixes[i]), suffixes[i]) == 0)
			return length - strlen(suffixes[i]);
	return 0;
}

/* ---- the stream ------------------------------------------------------------------ */

struct header {
	char name[100], mode_and_owner[24], size[12], time_and_checksum[20], type, link[100], rest[255];
};

enum { TYPE_FILE = '0', TYPE_HARD_LINK = '1', TYPE_FOLDER = '5', TYPE_LONG_LINK = 'K', TYPE_LONG_NAME = 'L' };

struct entry {
	char type;
	int64_t size;
	char *name, *link;
};

/* Sizes from 8 GiB on are not octal. They are beyond every limit. */
static int64_t
size_of(const struct header *header)
{
	int64_t size = 0;

	if ((header->size[0] & 0x80) != 0)
		return INT64_C(1) << 40;
	for (size_t i = 0; i < sizeof(header->size) && header->size[i] >= '0' && header->size[i] <= '7'; i++)
		size = size * 8 + header->size[i] - '0';
	return size;
}

/* Reads the blocks of an entry's contents. With a NULL file they are skipped. */
static bool
pass_on(FILE *stream, int64_t size, FILE *file)
{
	char block[BLOCK];

	for (; size > 0; size -= BLOCK) {
		if (fread(block, BLOCK, 1, stream) != 1)
			return false;
		if (file != NULL)
			fwrite(block, 1, (size_t)MIN(size, BLOCK), file);
	}
	return true;
}

/* Reads a header, with the long names before it. At the end of the stream the name is empty. */
static bool
read_entry(struct arena *arena, FILE *stream, struct entry *entry)
{
	struct header header;

	*entry = (struct entry){0};
	while (fread(&header, BLOCK, 1, stream) == 1) {
		char **text = header.type == TYPE_LONG_NAME ? &entry->name : &entry->link;
		size_t padded;

		entry->type = header.type;
		entry->size = size_of(&header);
		if (header.type != TYPE_LONG_NAME && header.type != TYPE_LONG_LINK) {
			if (entry->name == NULL)
				entry->name = arena_copy(arena, header.name, sizeof(header.name));
			if (entry->link == NULL)
				entry->link = arena_copy(arena, header.link, sizeof(header.link));
			return true;
		}
		if (*text != NULL || entry->size > PATH_MAX)
			return false;
		padded = (size_t)(entry->size + BLOCK - 1) / BLOCK * BLOCK;
		*text = arena_zero(arena, padded + 1);
		if (fread(*text, 1, padded, stream) != padded)
			return false;
	}
	return false;
}

/* Returns the path without empty parts and dots; "" for the folder itself and for litter; NULL if it leads outside. */
static const char *
confined_path(struct arena *arena, const char *name)
{
	char *rest = arena_copy(arena, name, strlen(name)), *path = arena_zero(arena, strlen(name) + 1), *end = path;
	bool litter = false;

	if (strspn(name, "/\\") > 0 && name[1] != '\0')
		return NULL;
	for (const char *part; (part = strsep(&rest, "/\\")) != NULL;) {
		if (strcmp(part, "..") == 0)
			return NULL;
		if (*part == '\0' || strcmp(part, ".") == 0)
			continue;
		litter |= folder_is_litter(part);
		if (end > path)
			*end++ = '/';
		end = stpcpy(end, part);
	}
	return litter ? "" : path;
}

static int
depth_of(const char *path)
{
	int depth = 0;

	for (; *path != '\0'; path++)
		depth += *path == '/';
	return depth;
}

/* Creates what is not a plain file. A symbolic link points to itself, so no later path can pass through it. */
static bool
create_other(struct arena *arena, const char *folder, const char *path, const struct entry *entry)
{
	const char *original = entry->type == TYPE_HARD_LINK ? confined_path(arena, entry->link) : NULL;

	if (entry->type == TYPE_FOLDER)
		return folder_type(path) == S_IFDIR || mkdir(path, 0777) == 0;
	if (original != NULL && folder_type(original = folder_path(arena, folder, original)) == S_IFREG)
		return strcmp(original, path) == 0 || link(original, path) == 0;
	return symlink(folder_base(path), path) == 0;
}

static const char *
write_entry(struct arena *arena, FILE *stream, const char *folder, const struct entry *entry)
{
	const char *name = confined_path(arena, entry->name), *path;
	FILE *file = NULL;
	bool created, whole;

	if (name == NULL)
		return arena_printf(arena, "has the path %s, which leads out of its folder", entry->name);
	if (depth_of(name) > FOLDER_DEPTH_MAX)
		return arena_printf(arena, "has folders that are nested more than %d deep", FOLDER_DEPTH_MAX);
	if (*name == '\0')
		return pass_on(stream, entry->size, NULL) ? NULL : damaged;
	path = folder_path(arena, folder, name);
	created =
	    folder_make_way(arena, folder, name) &&
	    (entry->type == TYPE_FILE ? (file = fopen(path, "wx")) != NULL : create_other(arena, folder, path, entry));
	if (!created && errno == EEXIST)
		return arena_printf(arena, "has the path %s twice, or below a link or a file", name);
	if (!created)
		return arena_printf(arena, "cannot be unpacked: %s: %s", name, strerror(errno));
	whole = pass_on(stream, entry->size, file);
	if (file != NULL && (ferror(file) || fclose(file) != 0))
		err(EXIT_CRASH, "%s", path);
	return whole ? NULL : damaged;
}

const char *
archive_read(struct arena *arena, FILE *stream, const char *folder, struct archive_room *room)
{
	struct arena names = {0};
	struct entry entry;
	const char *why = NULL;

	for (; why == NULL; arena_clear(&names)) {
		if (!read_entry(&names, stream, &entry))
			why = damaged;
		else if (*entry.name == '\0' && entry.type == '\0')
			break;
		else if (++room->entries > room->entries_max)
			why = arena_printf(arena, "has more than %d entries", (int)room->entries_max);
		else if ((room->bytes += entry.size) > room->bytes_max)
			why = arena_printf(arena, "unpacks to more than %d MiB", (int)(room->bytes_max >> 20));
		else if ((why = write_entry(&names, stream, folder, &entry)) != NULL)
			why = arena_printf(arena, "%s", why);
	}
	arena_free(&names);
	return why;
}

/* ---- bsdtar ---------------------------------------------------------------------- */

struct bsdtar {
	pid_t pid;
	FILE *output;
	int errors; /* a file without a name */
};

/* Without a terminal bsdtar cannot wait for a password. It converts names only in a locale that has their letters. */
static void
become_bsdtar(char *const words[], int output, int errors)
{
	int nothing = open("/dev/null", O_RDONLY);

	setsid();
	setenv("LC_ALL", UTF8_LOCALE, 1);
	setrlimit(RLIMIT_CPU, &(struct rlimit){BSDTAR_CPU_S, BSDTAR_CPU_S});
	setrlimit(RLIMIT_DATA, &(struct rlimit){BSDTAR_DATA, BSDTAR_DATA});
	if (dup2(nothing, STDIN_FILENO) != -1 && dup2(output, STDOUT_FILENO) != -1 && dup2(errors, STDERR_FILENO) != -1)
		execvp(words[0], words);
	_exit(NO_PROGRAM);
}

/* The arguments end with NULL. */
static struct bsdtar
start(struct arena *arena, const char *const arguments[])
{
	struct shell_words words = {.arena = arena};
	struct bsdtar bsdtar = {.errors = os_unnamed_file()};
	int ends[2];

	shell_words_add(&words, "bsdtar");
	for (; *arguments != NULL; arguments++)
		shell_words_add(&words, *arguments);
	if (bsdtar.errors == -1 || !os_pipe(ends) || (bsdtar.pid = os_fork(SIGKILL)) == -1)
		err(EXIT_CRASH, "bsdtar");
	if (bsdtar.pid == 0)
		become_bsdtar(words.items, ends[1], bsdtar.errors);
	close(ends[1]);
	if ((bsdtar.output = fdopen(ends[0], "r")) == NULL)
		err(EXIT_CRASH, "bsdtar");
	return bsdtar;
}

/* Reads the rest of the output, unless it is more than `most` bytes. Returns NULL, or what bsdtar has found. */
static const char *
finish(struct arena *arena, const struct bsdtar *bsdtar, int64_t most)
{
	char block[1 << 16], said[200] = "";
	size_t length;
	int status = 0;

	while (most >= 0 && (length = fread(block, 1, sizeof(block), bsdtar->output)) > 0)
		most -= (int64_t)length;
	if (most < 0)
		kill(bsdtar->pid, SIGKILL);
	waitpid(bsdtar->pid, &status, 0);
	fclose(bsdtar->output);
	if (pread(bsdtar->errors, said, sizeof(said) - 1, 0) == -1)
		err(EXIT_CRASH, "bsdtar");
	close(bsdtar->errors);
	said[strcspn(said, "\n")] = '\0';
	if (WIFEXITED(status) && WEXITSTATUS(status) == NO_PROGRAM)
		return "cannot be unpacked without bsdtar: install it (on Debian and Ubuntu, libarchive-tools)";
	if (strstr(said, "passphrase") != NULL)
		return "has a password";
	if (*said != '\0')
		return arena_printf(arena, "%s (%s)", damaged, said);
	return status == 0 ? NULL : damaged;
}

/*
 * bsdtar goes by the contents of a file, and knows many formats. One of them, mtree, names files of this machine for
 * bsdtar to read. So it first lists one entry, and then its last line tells the format.
 */
static const char *
check_format(struct arena *arena, const char *archive)
{
	struct bsdtar bsdtar = start(arena, (const char *[]){"-tvvqPf", archive, "*", NULL});
	char line[PATH_MAX] = "";
	const char *why;
	int lines = 0;

	while (fgets(line, sizeof(line), bsdtar.output) != NULL)
		lines++;
	why = finish(arena, &bsdtar, 0);
	if (why != NULL)
		return lines == 1 && strstr(why, "Not found") != NULL ? "is empty" : why;
	if (name_match(arena, "^Archive Format: (zip|7-zip|rar|gnu tar|posix ustar|posix pax|tar )", line) == NULL)
		return "is not a zip, tar, 7z or RAR file";
	return NULL;
}

const char *
archive_unpack(struct arena *arena, const char *archive, const char *folder, struct archive_room *room)
{
	const char *why = check_format(arena, archive), *found;
	struct bsdtar bsdtar;

	if (why != NULL)
		return why;
	bsdtar = start(
	    arena, (const char *[]){"-cPf", "-", "--format", "gnutar", arena_printf(arena, "@%s", archive), NULL});
	why = archive_read(arena, bsdtar.output, folder, room);
	found = finish(arena, &bsdtar, why == NULL || why == damaged ? room->bytes_max : -1);
	if (why != NULL && why != damaged)
		return why;
	if (found != NULL || why != NULL)
		return found != NULL ? found : why;
	/* Only extracting compares the checksums. */
	bsdtar = start(arena, (const char *[]){"-xOPf", archive, NULL});
	return finish(arena, &bsdtar, room->bytes_max);
}
