/*
 * Saves and recalls a sweep's results. The cache is only a convenience: if it fails, the sweep goes on without it. A
 * short sweep never writes to it.
 */
#include "sweep_journal.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "harness/cluster/compile/build_cache.h"
#include "harness/explain/words.h"
#include "harness/options/start_date.h"
#include "harness/os/os.h"
#include "harness/os/shortcuts.h"
#include "harness/os/stopwatch.h"
#include "harness/os/trouble.h"
#include "harness/os/version.h"
#include "harness/shell/shell_words.h"
#include "harness/shell/variables.h"

/* ---- what is swept ------------------------------------------------------------------ */

static const char *
working_directory(struct arena *arena)
{
	const char *here = getcwd(arena_alloc(arena, PATH_MAX), PATH_MAX);

	return here != NULL ? here : "/";
}

static const char *
place_of(struct arena *arena)
{
	struct utsname system;

	return arena_printf(arena, "%s:%s", uname(&system) != -1 ? system.nodename : "", working_directory(arena));
}

/* The parser has made some paths absolute, but the working directory may be another one on each machine. */
static const char *
flags_of(struct arena *arena, const struct options *o)
{
	const char *here = working_directory(arena), *flags;
	const size_t length = strlen(here);
	struct buffer line = {0}, relative = {0};

	options_identity(o, &line);
	for (const char *c = buffer_string(&line); *c != '\0';) {
		const bool is_here = strncmp(c, here, length) == 0 && strchr("/' ", c[length]) != NULL;

		buffer_append(&relative, is_here ? "." : c, 1);
		c += is_here ? length : 1;
	}
	flags = words_take(arena, &relative);
	buffer_free(&line);
	return o->part_is_cached ? variables_hide(arena, flags) : flags;
}

/* The commands for two seeds differ only where they name it. */
static struct sweep_subject
subject_of(struct arena *arena, const struct options *o)
{
	struct sweep_subject subject = {
	    .program = o->test.program_name, .workload = o->test.workload->name, .faults = o->test.nemesis.faults};
	struct buffer one = {0}, other = {0};
	size_t same = 0;

	options_command(o, 1, &one);
	options_command(o, 2, &other);
	while (one.bytes[same] == other.bytes[same])
		same++;
	subject.before_seed = arena_copy(arena, one.bytes, same);
	subject.after_seed = arena_copy(arena, one.bytes + same + 1, one.length - same - 1);
	for (int i = 0; tried_kind_name(o->test.workload, i) != NULL; i++)
		subject.kinds[i] = tried_kind_name(o->test.workload, i);
	buffer_free(&one);
	buffer_free(&other);
	return subject;
}

static struct part_head
head_of(struct arena *arena, const struct options *o)
{
	const struct start_date_text date = start_date_text(server_epoch_ms(&o->test.cluster.node) / 1000);

	return (struct part_head){.version = version_of_eddy,
	    .flags = flags_of(arena, o),
	    .date = arena_printf(arena, "%s", date.text),
	    .place = place_of(arena),
	    .subject = subject_of(arena, o)};
}

/* Returns what has changed since the part was written, other than the flags and the date, or NULL. */
static const char *
find_stale(const struct part *part, const struct options *o)
{
	if (strcmp(part->head.version, version_of_eddy) != 0)
		return "the version of eddy";
	return inputs_find_stale(part->inputs, o);
}

/* ---- the file ----------------------------------------------------------------------- */

static const char *
cached_path(struct arena *arena)
{
	struct buffer command = {0};
	const char *path;

	buffer_append_string(&command, place_of(arena));
	shell_words_quote_all(&command, (const char *const[]){getenv("PATH"), NULL});
	shell_words_quote_all(&command, (const char *const *)os_arguments);
	path = build_cache_path(arena, "sweeps", buffer_string(&command));
	buffer_free(&command);
	return path;
}

/*
 * Returns NULL, or words that can follow the path. Workers do not inherit this kind of lock, and a file system without
 * locks does without.
 */
static const char *
open_locked(struct journal *journal, int creation)
{
	const int fd = open(journal->options->part, O_RDWR | O_APPEND | O_CLOEXEC | creation, 0666);
	struct flock lock = {.l_type = F_WRLCK};
	const char *why = NULL;
	struct stat file;

	if (fd == -1)
		return arena_printf(&journal->arena, "cannot be opened: %s", strerror(errno));
	if (fstat(fd, &file) == -1 || !S_ISREG(file.st_mode))
		why = "is not a regular file";
	else if (fcntl(fd, F_SETLK, &lock) == -1 && (errno == EAGAIN || errno == EACCES))
		why = "is in use by another eddy: give each part its own file";
	if (why != NULL)
		close(fd);
	else if ((journal->file = fdopen(fd, "r")) == NULL)
		trouble_err("%s", journal->options->part);
	return why;
}

void
journal_choose(struct options *o)
{
	struct stat status;
	struct part part;
	FILE *file;

	if (o->part == NULL && inputs_are_all_seen(o) && shortcuts_are_allowed()) {
		o->part = cached_path(&o->arena);
		o->part_is_cached = true;
	}
	if (o->part == NULL || o->default_date == NULL || stat(o->part, &status) == -1 || !S_ISREG(status.st_mode) ||
	    (file = fopen(o->part, "re")) == NULL)
		return;
	if (part_read(&part, file) == NULL && part.results.count > 0 && find_stale(&part, o) == NULL &&
	    start_date_parse(part.head.date, &o->test.cluster.node.date_s))
		*o->default_date = arena_printf(&o->arena, "%s", part.head.date);
	part_free(&part);
	fclose(file);
}

/* ---- an earlier attempt ------------------------------------------------------------- */

static void
forget(struct journal *journal)
{
	part_free(&journal->part);
	journal->part.inputs = json_object();
}

/* Returns NULL, or why the file is not one of this sweep. */
static const char *
read_earlier(struct journal *journal)
{
	const struct part_head *now = &journal->head, *then = &journal->part.head;
	const char *why, *stale;

	part_free(&journal->part);
	if ((why = part_read(&journal->part, journal->file)) != NULL)
		return why;
	if (journal->part.results.count == 0) {
		forget(journal);
		return NULL;
	}
	stale = find_stale(&journal->part, journal->options);
	if (strcmp(then->flags, now->flags) != 0 || (stale == NULL && strcmp(then->date, now->date) != 0))
		return arena_printf(&journal->arena,
		    "belongs to another sweep: remove it, or name another file. It has the results of\n  %sN%s",
		    then->subject.before_seed, then->subject.after_seed);
	if (stale != NULL) {
		fprintf(stderr, "eddy: all seeds run again, since %s has changed\n", stale);
		forget(journal);
	} else {
		fprintf(stderr, "eddy: resuming with the %zu result%s in %s\n", journal->part.results.count,
		    journal->part.results.count == 1 ? "" : "s", journal->options->part);
	}
	return NULL;
}

/* Returns NULL, or why the file cannot be used. */
static const char *
resume(struct journal *journal)
{
	const char *why = open_locked(journal, O_CREAT);

	if (why != NULL)
		return why;
	if ((why = read_earlier(journal)) != NULL && !journal->options->part_is_cached)
		return why;
	if (why != NULL)
		forget(journal);
	return ftruncate(fileno(journal->file), journal->part.length) == 0 ? NULL : "cannot be written";
}

bool
journal_open(struct journal *journal, const struct options *o)
{
	const char *why;

	*journal = (struct journal){.options = o, .saved_at = stopwatch_seconds(), .part.inputs = json_object()};
	journal->head = head_of(&journal->arena, o);
	if (o->part == NULL)
		return true;
	if ((!o->part_is_cached || access(o->part, F_OK) == 0) && (why = resume(journal)) != NULL) {
		if (!o->part_is_cached)
			fprintf(stderr, "eddy: --part: %s %s\n", o->part, why);
		return o->part_is_cached;
	}
	journal->keeps = true;
	inputs_watch(&journal->watch, o);
	if (journal->part.failures_max != (uint64_t)o->failures)
		part_put_failures(&journal->unsaved, (uint64_t)o->failures);
	return true;
}

bool
journal_get(struct journal *journal, uint64_t seed, struct record *result)
{
	const struct part_entry *entry = part_find(&journal->part.results, seed);

	if (entry == NULL)
		return false;
	if (part_get_result(fileno(journal->file), entry, result) && result->status == 0)
		return true;
	record_free(result);
	return false;
}

/* ---- new results -------------------------------------------------------------------- */

/* A seed that has failed runs again, so the cache needs neither its report nor its screen, which name variables. */
void
journal_put(struct journal *journal, const struct record *result)
{
	if (journal->keeps && result->cut != CUT_TIME && (result->status == 0 || !journal->options->part_is_cached))
		record_json_put(&journal->unsaved, result);
}

void
journal_put_screen(struct journal *journal, uint64_t seed, const struct buffer *screen)
{
	if (journal->keeps && screen->length > 0 && !journal->options->part_is_cached)
		part_put_screen(&journal->unsaved, seed, screen);
}

static bool
create_cached(struct journal *journal)
{
	build_cache_trim("sweeps", JOURNAL_CACHED_BYTES);
	return build_cache_make_parents(&journal->arena, journal->options->part) &&
	       open_locked(journal, O_CREAT | O_EXCL) == NULL;
}

static bool
append(struct journal *journal, const struct buffer *lines)
{
	for (size_t done = 0; done < lines->length;) {
		const ssize_t written = write(fileno(journal->file), lines->bytes + done, lines->length - done);

		if (written == -1)
			return false;
		done += (size_t)written;
	}
	journal->part.length += (off_t)lines->length;
	return true;
}

/* The cache gets no value of a variable. There the name of the file stands for the whole command line. */
static void
put_head(struct journal *journal, struct buffer *lines)
{
	struct part_head head = journal->head;

	if (journal->options->part_is_cached) {
		head.subject.before_seed = variables_hide(&journal->arena, head.subject.before_seed);
		head.subject.after_seed = variables_hide(&journal->arena, head.subject.after_seed);
	}
	part_put_head(lines, &head);
}

/* The inputs come before the results that depend on them, so the file may end anywhere. */
static bool
write_news(struct journal *journal)
{
	json_auto_t *news = inputs_news(&journal->watch);
	struct buffer lines = {0};
	const json_t *digest;
	const char *name;
	bool written;

	if (journal->part.length == 0)
		put_head(journal, &lines);
	json_object_foreach (news, name, digest)
		if (inputs_set(journal->part.inputs, name, json_string_value(digest)))
			part_put_input(&lines, name, json_string_value(digest));
	written = append(journal, &lines) && append(journal, &journal->unsaved);
	buffer_free(&lines);
	return written;
}

void
journal_save(struct journal *journal)
{
	const struct options *o = journal->options;

	if (!journal->keeps || journal->unsaved.length == 0)
		return;
	journal->keeps = (journal->file != NULL || create_cached(journal)) && write_news(journal);
	if (!journal->keeps && !o->part_is_cached)
		trouble_note(errno, "%s", o->part);
	if (o->part_is_cached && journal->part.length > JOURNAL_CACHED_BYTES)
		journal->keeps = false;
	journal->unsaved.length = 0;
	journal->saved_at = stopwatch_seconds();
}

void
journal_tick(struct journal *journal)
{
	if (stopwatch_seconds() - journal->saved_at >= JOURNAL_SAVE_S)
		journal_save(journal);
}

void
journal_discard(struct journal *journal)
{
	journal->keeps = false;
	if (journal->file != NULL && ftruncate(fileno(journal->file), 0) == -1)
		trouble_note(errno, "%s", journal->options->part);
}

void
journal_close(struct journal *journal, bool has_ended)
{
	if (!has_ended || !journal->options->part_is_cached)
		journal_save(journal);
	else if (journal->file != NULL)
		unlink(journal->options->part);
	if (journal->file != NULL)
		fclose(journal->file);
	if (journal->watch.options != NULL)
		inputs_unwatch(&journal->watch);
	part_free(&journal->part);
	buffer_free(&journal->unsaved);
	arena_free(&journal->arena);
}
