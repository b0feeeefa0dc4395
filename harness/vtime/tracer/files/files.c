/* The files of a node through a run: what a kill does to them, and which of them lie outside its directory. */
#include "files.h"
#include "files_internal.h"
#include "harness/vtime/tracer/processes/processes.h"

#include "confined.h"
#include "harness/os/file_read.h"
#include "leaks.h"
#include "utf8.h"

#if TRACER
#define LOSSES_TOLD 6 /* the transcript names so many losses of a power failure, and the node's log all */

static int nodes; /* that have files; 0: the run is over */

/* Fills a node's empty directory, and begins to follow what a power failure would do to it. */
static bool
furnish(const struct guest *guest, struct buffer *error)
{
	const struct simulated_node *node = &guest->node;
	struct files *files = guest->lasting;

	if (node->options->node_files != NULL && !node_files_copy(node->options->node_files, files->directory, error))
		return false;
	if (!node->options->power_fails)
		return true;
	if ((files->attic = workdir_new(error)) == NULL)
		return false;
	files->power = power_new(files->directory, files->attic, node->seed, node->index);
	return true;
}

static void
forget_power(struct files *files)
{
	if (files->attic != NULL) {
		power_free(files->power);
		rmdir(files->attic);
	}
	free(files->attic);
	files->attic = NULL;
}

bool
files_begin(struct guest *guest, const char *directory, struct buffer *error)
{
	const struct simulated_node *node = &guest->node;
	struct files *files = memory_alloc(sizeof(*files));

	*files = (struct files){.directory = directory, .sees_changes = node->options->crashes};
	guest->lasting = files;
	guest->server.changes.are_seen = true;
	nodes++;
	return furnish(guest, error);
}

bool
files_wipe(struct guest *guest, struct buffer *error)
{
	struct files *files = guest->lasting;

	forget_power(files);
	workdir_clear(files->directory);
	return furnish(guest, error);
}

void
files_write_back(struct guest *guest)
{
	const struct files *files = guest->lasting;
	const int64_t writeback_s = guest->node.options->writeback_s;

	if (files->attic != NULL && writeback_s != WRITEBACK_NEVER)
		power_advance(files->power, loop_now(guest->server.loop), writeback_s * S_NS);
}

void
files_end(struct guest *guest)
{
	struct files *files = guest->lasting;
	struct buffer error = {0};

	if (files == NULL)
		return;
	if (guest->node.files != NULL && !workdir_copy(files->directory, guest->node.files, &error))
		guest_warn(guest, "files", "wrote files that are not all in the store: %s", buffer_string(&error));
	buffer_free(&files->moment);
	for (int i = 0; i < FILES_OUTSIDE_MAX; i++)
		free(files->outside[i]);
	forget_power(files);
	free(files);
	buffer_free(&error);
	if (--nodes > 0)
		return;
	leaks_forget();
	confined_forget();
}

/* ---- kills --------------------------------------------------------------- */

bool
files_are_watched(const struct thread *t)
{
	return files_of(t)->sees_changes || t->machine->guest->server.changes.left > 0;
}

void
files_note_moment(const struct thread *t, const char *words, const struct file_place *place)
{
	struct files *files = files_of(t);

	files->moment.length = 0;
	buffer_append_string(&files->moment, words);
	if (place == NULL)
		return;
	if (!place->is_inside)
		buffer_append_string(&files->moment, " an outside file");
	else if (strstr(place->name, " (deleted)") != NULL) /* /proc may call it by its inode, which would not repeat */
		buffer_append_string(&files->moment, " a file without a name");
	else if (strcmp(place->name, files->directory) == 0)
		buffer_append_string(&files->moment, " its directory");
	else
		buffer_printf(&files->moment, " %s", file_names_relative(files->directory, place->name));
}

/* What the node has printed before the call still leaves. */
bool
files_may_change(struct thread *t, const char *words, const struct file_place *place)
{
	struct guest *guest = t->machine->guest;

	if (!files_are_watched(t) || (place != NULL && !place->is_inside))
		return true;
	if (guest->server.changes.left == 1)
		machine_poll(t->machine);
	if (guest_runs(guest) && guest_may_change(guest))
		return true;
	files_note_moment(t, words, place);
	return false;
}

/* The name of a file may contain newlines, and need not be UTF-8. */
static const char *
as_one_line(struct buffer *text)
{
	const char *begin = buffer_string(text), *end = begin + text->length;

	for (const char *at = begin, *next = begin; at < end; at = next)
		if (utf8_next(&next, end) == UTF8_REPLACEMENT || *at == '\n')
			memset(text->bytes + (at - begin), '?', (size_t)(next - at));
	return begin;
}

/* Writes each loss to the node's log, and appends the first ones to a summary. */
static void
tell_losses(struct guest *guest, const struct buffer *losses, struct buffer *summary)
{
	struct buffer line = {0};
	size_t count = 0;

	for (size_t at = 0; at < losses->length; at += strlen(losses->bytes + at) + 1, count++) {
		line.length = 0;
		buffer_printf(&line, "eddy: the power fails: %s", losses->bytes + at);
		guest_log(guest, as_one_line(&line), line.length);
		if (count < LOSSES_TOLD)
			buffer_printf(summary, "%s %s", count == 0 ? ":" : ";", losses->bytes + at);
	}
	if (count == 0)
		buffer_append_string(summary, ": nothing is lost");
	if (count > LOSSES_TOLD)
		buffer_printf(summary, "; and %zu more, which its log names", count - LOSSES_TOLD);
	buffer_free(&line);
}

static void
warn_of_exempt(struct guest *guest, const struct files *files)
{
	struct buffer list = {0};

	for (int i = 0; i < FILES_OUTSIDE_MAX; i++)
		if (file_is_regular(files->outside[i]))
			buffer_printf(&list, "%s%s", list.length > 0 ? ", " : "", files->outside[i]);
	if (list.length > 0)
		guest_warn(guest, "exempt", "wrote outside its directory, where power failures cannot undo writes: %s",
		    as_one_line(&list));
	buffer_free(&list);
}

/* Returns whether anything is lost. */
static bool
fail_power(struct guest *guest, const struct files *files, struct buffer *summary)
{
	struct buffer losses = {0};
	bool has_lost;

	files_write_back(guest);
	power_fail(files->power, &losses);
	warn_of_exempt(guest, files);
	tell_losses(guest, &losses, summary);
	has_lost = losses.length > 0;
	buffer_free(&losses);
	return has_lost;
}

/* The history of a node without files gets no aftermath. */
void
files_lose(struct guest *guest)
{
	const struct server *server = &guest->server;
	const bool power_fails = guest->node.options->power_fails;
	struct files *files = guest->lasting;
	bool has_files = server->changes.most > 0;
	struct buffer text = {0};

	buffer_printf(&text, "%s %s", server->id, power_fails ? "loses power" : "dies");
	if (files->moment.length > 0)
		buffer_printf(&text, " %s", buffer_string(&files->moment));
	if (power_fails && fail_power(guest, files, &text))
		has_files = true; /* a write through a mapping needs no call */
	if ((power_fails || files->moment.length > 0) && has_files && server->events.aftermath != NULL)
		server->events.aftermath(server->events.arg, as_one_line(&text));
	files->sync.kind = SYNC_NONE;
	files->moment.length = 0;
	buffer_free(&text);
}

/* ---- paths --------------------------------------------------------------- */

const char *
files_directory(const struct guest *guest)
{
	const struct files *files = guest->lasting;

	return files->directory;
}

static bool
add_bytes(void *bytes, const FTSENT *entry)
{
	if (entry->fts_info == FTS_F)
		*(int64_t *)bytes += entry->fts_statp->st_size;
	return true;
}

int64_t
files_bytes(const struct guest *guest)
{
	const struct files *files = guest->lasting;
	int64_t bytes = 0;

	if (files != NULL && files->writes_outside)
		return -1;
	if (files != NULL)
		workdir_walk(files->directory, add_bytes, &bytes);
	return bytes;
}

bool
files_find(const struct thread *t, int fd, struct file_place *place)
{
	ssize_t length;

	snprintf(place->path, sizeof(place->path), "/proc/%d/fd/%d", t->tid, fd);
	if ((length = readlink(place->path, place->name, sizeof(place->name) - 1)) == -1)
		return false;
	place->name[length] = '\0';
	place->is_inside = paths_is_below(place->name, files_of(t)->directory);
	return true;
}

bool
files_resolve(const struct thread *t, int which, char path[PATH_MAX])
{
	char name[PATH_MAX];
	const int from = paths_argument(t, which, name);

	return paths_resolve(t, from, name, path);
}

bool
files_is_own(const struct thread *t, const char *path)
{
	return paths_is_below(path, files_of(t)->directory) && strcmp(path, files_of(t)->directory) != 0;
}

void
files_report_leak(const struct thread *t, enum leak_kind kind, const char *path)
{
	const struct server *server = &t->machine->guest->server;

	if (path != NULL && server->events.leak != NULL)
		server->events.leak(server->events.arg, server, kind, path);
}

/* The new path takes the place of a file that is gone. */
void
files_note_outside(const struct thread *t, const char *path)
{
	struct files *files = files_of(t);

	if (paths_is_below(path, "/proc") ||
	    (t->machine->transient != NULL && paths_is_below(path, t->machine->transient)))
		return;
	for (int i = 0; i < FILES_OUTSIDE_MAX; i++)
		if (files->outside[i] != NULL && strcmp(files->outside[i], path) == 0)
			return;
	for (int i = 0; i < FILES_OUTSIDE_MAX; i++) {
		if (!file_is_regular(files->outside[i])) {
			free(files->outside[i]);
			files->outside[i] = memory_copy(path, strlen(path));
			return;
		}
	}
}

/*
 * What lies below /dev and /proc is another file for eddy than for the thread: /dev/stderr, say. A database reads in
 * ways that eddy does not see, so O_RDWR counts as a read. But with O_APPEND that is the usual way to open a log in Go.
 */
static void
write_outside(const struct thread *t, const char *path, int flags)
{
	struct stat file;

	if (strncmp(path, "/proc/", strlen("/proc/")) == 0 ||
	    (strncmp(path, "/dev/", strlen("/dev/")) == 0 && strncmp(path, "/dev/shm/", strlen("/dev/shm/")) != 0))
		return;
	files_of(t)->writes_outside |= stat(path, &file) == -1 ? (flags & O_CREAT) != 0 : S_ISREG(file.st_mode);
	if ((flags & (O_ACCMODE | O_APPEND | O_TRUNC)) == O_RDWR && stat(path, &file) == 0)
		files_read(t, &file);
	files_report_leak(t, LEAK_FROM_EARLIER_RUN, leaks_write(path, (flags & O_TRUNC) != 0));
}

/* ---- the system calls that leaks.h hears of ------------------------------- */

void
files_read(const struct thread *t, const struct stat *file)
{
	if (S_ISREG(file->st_mode) && file->st_size > 0)
		files_report_leak(t, LEAK_FROM_EARLIER_RUN, leaks_read(file));
}

bool
sys_open(struct thread *t)
{
	char path[PATH_MAX];

	if (files_resolve(t, 0, path) && !files_is_own(t, path))
		write_outside(t, path, (int)t->args[t->call == SYS_openat ? 2 : 1]);
	return sys_change(t);
}

bool
sys_rename(struct thread *t)
{
	char from[PATH_MAX], to[PATH_MAX];

	if (files_resolve(t, 0, from) && files_resolve(t, 1, to) && !files_is_own(t, to))
		write_outside(t, to, O_WRONLY | O_CREAT | O_TRUNC);
	return sys_change(t);
}
#endif
