/*
 * Finds the recipe for a source, and remembers what was built. It remembers that in the environment, since workers and
 * the eddys that `eddy glomers` starts must all run one program, even if the user edits its source meanwhile.
 */
#include "bin_source.h"

#include <dirent.h>
#include <err.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <unistd.h>

#include "build_cache.h"
#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "harness/value/digest.h"
#include "harness/value/listing.h"
#include "node_source.h"
#include "recipe.h"
#include "unbuilt.h"
#include "watched.h"

static const struct recipe *const recipes[] = {&recipe_cargo, &recipe_go, NULL}; /* c_program.h tells C */

static const char *speed_up; /* of the last build (recipe.h) */
static time_t built_at;      /* by children_seconds() */

/* ---- slow runs ------------------------------------------------------------- */

/* Returns the processor time of the processes that have ended. A test in real time is long, but it is not slow. */
static time_t
children_seconds(void)
{
	struct rusage usage = {0};

	getrusage(RUSAGE_CHILDREN, &usage);
	return usage.ru_utime.tv_sec + usage.ru_stime.tv_sec;
}

void
bin_source_advise(void)
{
	const char *limit = getenv(BIN_SOURCE_SLOW_VARIABLE);

	if (speed_up == NULL ||
	    children_seconds() - built_at < (limit != NULL ? strtol(limit, NULL, 10) : BIN_SOURCE_SLOW_S))
		return;
	fflush(stdout);
	warnx("the program took long to test, and %s", speed_up);
}

/* ---- what is source -------------------------------------------------------- */

static bool
matches(const char *pattern, const char *name)
{
	return pattern != NULL && fnmatch(pattern, name, 0) == 0;
}

static bool
fits_folder(const struct recipe *recipe, const char *path)
{
	DIR *folder = opendir(path);
	const struct dirent *entry;
	bool fits = false;

	if (folder == NULL)
		return false;
	while (!fits && (entry = readdir(folder)) != NULL)
		fits = matches(recipe->manifest, entry->d_name) ||
		       (recipe->builds_folders && matches(recipe->files, entry->d_name));
	closedir(folder);
	return fits;
}

/* Returns NULL if the path does not look like source. */
static const struct recipe *
recipe_for(const char *path)
{
	for (const struct recipe *const *recipe = recipes; *recipe != NULL; recipe++)
		if (file_is_regular(path) ? matches((*recipe)->files, path) : fits_folder(*recipe, path))
			return *recipe;
	return c_program_is_source(path) && (file_is_regular(path) || matches("*,*", path)) ? &recipe_c : NULL;
}

/* Returns why something that looks like source is run as it is, or NULL if it is built. */
static const char *
why_not_built(const char *bin)
{
	char *in_path;

	if (c_program_is_script(bin) && os_is_program(bin))
		return "it is an executable script; chmod -x changes that";
	if (c_program_is_source(bin) || os_is_program(bin)) /* some file systems make every file executable */
		return NULL;
	if ((in_path = os_find_in_path(bin)) == NULL)
		return NULL;
	free(in_path);
	return "PATH has a program of that name; put ./ in front if you mean the source";
}

/* Says which one eddy takes, if a name is both here and in PATH. */
static void
tell_namesake(const char *bin)
{
	char *here = realpath(bin, NULL), *found = here != NULL ? os_find_in_path(bin) : NULL;
	char *other = found != NULL ? realpath(found, NULL) : NULL;

	if (other != NULL && strcmp(here, other) != 0 && os_is_program(bin))
		warnx("this uses ./%s, not %s", bin, found);
	else if (other != NULL && strcmp(here, other) != 0)
		warnx("warning: this uses %s, since ./%s is not an executable file", found, bin);
	free(here);
	free(found);
	free(other);
}

bool
bin_source_is(const char *path)
{
	return recipe_for(path) != NULL;
}

const char *
bin_source_expand(struct arena *arena, const char *word)
{
	struct c_list files = {0};
	char **paths;

	if (!file_is_folder(word) || recipe_for(word) != NULL || why_not_built(word) != NULL ||
	    unbuilt_is_project(word))
		return word;
	paths = listing_paths(arena, word, matches("*/", word) ? "*" : "/*");
	for (char **path = paths; *path != NULL; path++)
		if (c_program_is_source(*path) && c_program_has_entry(*path))
			c_list_add(arena, &files, *path);
	if (files.count == 0)
		return word;
	for (char **path = paths; *path != NULL; path++)
		if (c_program_is_source(*path) && file_is_regular(*path))
			c_list_add(arena, &files, *path);
	return c_list_join(arena, &files, ",") + 1;
}

bool
bin_source_has_race_detector(const char *bin)
{
	const struct recipe *recipe = recipe_for(bin);

	return (c_program_facts(bin) & C_HAS_THREADS) != 0 ||
	       (recipe != NULL && recipe->has_race_detector && why_not_built(bin) == NULL);
}

/* ---- building it once ------------------------------------------------------ */

/* Returns the name of the environment variable for a source's program. */
static const char *
variable_for(struct arena *arena, const char *path, enum bin_variant variant)
{
	return arena_printf(arena, "EDDY_BUILT_%016" PRIX64, digest_bytes(variant, path, strlen(path)));
}

const char *
bin_source_program(const char *bin, enum bin_variant variant)
{
	struct arena arena = {0};
	const char *path = c_program_real_name(&arena, bin);
	const char *program = path != NULL ? getenv(variable_for(&arena, path, variant)) : NULL;

	arena_free(&arena);
	return program;
}

/* The build that follows says what is wrong with the source. */
static void
watch(const struct recipe *recipe, struct recipe_job job)
{
	job.tool.quiet = true;
	watched_file(job.path);
	recipe->watch(&job);
}

static int
build(const struct recipe *recipe, struct recipe_job *job, const char *variable)
{
	const char *kind = job->is_checked ? "checked" : job->detects_races ? "race" : "plain";
	const char *folder = build_cache_folder(job->arena, job->path, kind), *output;
	int lock, status;

	if (folder == NULL)
		return EXIT_CRASH;
	lock = build_cache_lock(job->arena, folder);
	job->output = output = arena_printf(job->arena, "%s/output", folder);
	unlink(output); /* Go would take it for up to date by a mark in its head */
	if (watched_is_used() && recipe->watch != NULL)
		watch(recipe, *job);
	status = recipe->build(job);
	if (status == 0 && setenv(variable, build_cache_keep(job->arena, folder, job->output), 1) == -1)
		trouble_err("setenv");
	unlink(output);
	close(lock);
	build_cache_trim("built", BUILD_CACHE_BYTES);
	speed_up = status == 0 ? job->speed_up : NULL;
	built_at = children_seconds();
	return status;
}

void
bin_source_set_checked(const char *plain, const char *checked)
{
	struct arena arena = {0};
	const char *path = plain != NULL && checked != NULL ? c_program_real_name(&arena, plain) : NULL;

	if (path != NULL && setenv(variable_for(&arena, path, BIN_CHECKED), checked, 1) == -1)
		trouble_err("setenv");
	arena_free(&arena);
}

static int
build_variant(const struct recipe *recipe, const char *bin, enum bin_variant variant, bool quiet)
{
	struct arena arena = {0};
	const char *real = c_program_real_name(&arena, bin), *path = real != NULL ? real : bin;
	struct recipe_job job = {
	    .arena = &arena,
	    .tool = {.source = strcmp(bin, ".") == 0 ? "this folder" : bin, .missing = recipe->missing, .quiet = quiet},
	    .path = path,
	    .is_file = !file_is_folder(path),
	    .detects_races = variant == BIN_RACE_DETECTOR,
	    .is_checked = variant == BIN_CHECKED,
	};
	int status;

	job.folder = tool_quote(&arena, job.is_file ? dirname(arena_printf(&arena, "%s", path)) : path);
	status = build(recipe, &job, variable_for(&arena, path, variant));
	if (status == 0 && variant == BIN_CHECKED) /* a test knows only the program that it runs */
		bin_source_set_checked(bin_source_program(bin, BIN_PLAIN), bin_source_program(bin, BIN_CHECKED));
	arena_free(&arena);
	return status;
}

int
bin_source_build(const char *bin, enum bin_variant variant, bool quiet)
{
	const struct recipe *recipe = recipe_for(bin);
	const char *why;

	if (bin_source_program(bin, variant) != NULL)
		return 0;
	if (variant != BIN_PLAIN)
		return build_variant(recipe != NULL ? recipe : &recipe_c, bin, variant, quiet);
	if (recipe == NULL) {
		tell_namesake(bin);
		node_source_examine(bin);
		return 0;
	}
	if ((why = why_not_built(bin)) == NULL)
		return build_variant(recipe, bin, variant, quiet);
	warnx("warning: %s is not built, since %s", bin, why);
	return 0;
}
