/* The note is a symbolic link in eddy's cache, so that the user's directory gets no further file. */
#include "last_failure.h"

#include <limits.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/cluster/compile/build_cache.h"
#include "harness/shell/own_command.h"
#include "stored_run.h"

#define NOT_STORED "/dev/null" /* the link for a failure that has no folder */

#ifdef __APPLE__
#define st_mtim st_mtimespec
#endif

static const char *
link_path(struct arena *arena)
{
	const char *chosen = getenv(LAST_FAILURE_VARIABLE);
	char here[PATH_MAX];

	if (chosen != NULL && *chosen != '\0')
		return chosen;
	return getcwd(here, sizeof(here)) != NULL ? build_cache_path(arena, "shown", here) : "/";
}

bool
last_failure_note(const char *folder)
{
	struct arena arena = {0};
	const char *link = link_path(&arena), *fresh = arena_printf(&arena, "%s.%ld", link, (long)getpid());
	char run[PATH_MAX];
	const bool is_stored = folder != NULL && realpath(folder, run) != NULL;
	const bool is_noted = build_cache_make_parents(&arena, link) &&
			      symlink(is_stored ? run : NOT_STORED, fresh) == 0 && rename(fresh, link) == 0;

	if (!is_noted)
		unlink(link);
	build_cache_trim("shown", BUILD_CACHE_NOTES_BYTES);
	arena_free(&arena);
	return is_stored && is_noted;
}

bool
last_failure_is_after(const char *run)
{
	struct arena arena = {0};
	const char *link = link_path(&arena);
	struct stat note, stored;
	const bool are_there =
	    stat(link, &note) == 0 && S_ISCHR(note.st_mode) && lstat(link, &note) == 0 && stat(run, &stored) == 0;

	arena_free(&arena);
	return are_there &&
	       (note.st_mtim.tv_sec != stored.st_mtim.tv_sec ? note.st_mtim.tv_sec > stored.st_mtim.tv_sec
							     : note.st_mtim.tv_nsec >= stored.st_mtim.tv_nsec);
}

const char *
last_failure_find(struct arena *arena)
{
	const char *link = link_path(arena);

	if (access(arena_printf(arena, "%s/" SCREEN_FILE, link), F_OK) == -1)
		return NULL;
	return realpath(link, arena_alloc(arena, PATH_MAX));
}

static void
add_command(struct buffer *line, const char *words)
{
	buffer_append_string(line, line->length > 0 ? ", " : "");
	own_command_begin(line);
	buffer_printf(line, " %s", words);
}

static const char *
next_words(struct arena *arena, const struct screen *screen, const char *folder)
{
	const char *source = screen_text(arena, screen, SCREEN_SOURCE);
	const bool is_simulated = access(arena_printf(arena, "%s/" STORED_REPLAY, folder), F_OK) == 0;
	struct buffer line = {0};

	if (screen_has(screen, SCREEN_DEBUG))
		add_command(&line, "debug (a debugger there)");
	add_command(&line, is_simulated ? "play (in a browser)" : "serve (a diagram)");
	add_command(&line, "why (more)");
	if (source != NULL && strstr(source, "\n ") != NULL)
		add_command(&line, "why --code (all code)");
	return words_take(arena, &line);
}

void
last_failure_add_next(struct screen *screen)
{
	struct arena arena = {0};

	screen_add(screen, SCREEN_NEXT, next_words(&arena, screen, link_path(&arena)));
	arena_free(&arena);
}

void
last_failure_shorten(struct screen *screen, const char *folder)
{
	if (!last_failure_note(folder))
		return;
	last_failure_add_next(screen);
	screen_shorten(screen);
}
