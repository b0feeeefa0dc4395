/*
 * Digests the inputs of a sweep. A file gets its stamp when it is used, and its digest only when results are saved. So
 * a short sweep reads no file, and an edit between these two moments still shows.
 */
#include "sweep_inputs.h"

#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "harness/cluster/compile/node_source.h"
#include "harness/cluster/compile/watched.h"
#include "harness/cluster/process/program_file.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/present/present.h"
#include "harness/run/child/in_child.h"
#include "harness/run/workload/workload.h"
#include "harness/value/digest.h"
#include "harness/value/listing.h"
#include "harness/value/path_digest.h"
#include "harness/vtime/vtime.h"

#define SOURCE_LEVELS 3 /* of folders in which sources are looked for */
#define BUILD         "the build of eddy"

extern char **environ; /* NOLINT(readability-redundant-declaration): only some systems declare it */

/* These change by themselves. Python looks at the source of each file in its cache, and a build has its own input. */
static const char *const unsteady_files[] = {"/proc/*", "/sys/*", "/dev/std*", "/dev/fd/*", "/etc/ld.so.cache",
    "/etc/hosts", "/etc/resolv.conf", "*/__pycache__/*", "*/eddy/built/*", NULL};
/* These differ from one login to the next. */
static const char *const login_variables[] = {"PATH=*", "HOME=*", "LANG=*", "LC_*", NULL};
static const char *const compiled_suffixes[] = {".h", ".go", ".rs", NULL};

static bool
matches(const char *const *patterns, const char *text)
{
	while (*patterns != NULL && fnmatch(*patterns, text, 0) != 0)
		patterns++;
	return *patterns != NULL;
}

/* ---- sets --------------------------------------------------------------------------- */

bool
inputs_set(json_t *inputs, const char *name, const char *digest)
{
	const char *known = json_string_value(json_object_get(inputs, name));

	if (known != NULL && strcmp(known, digest) != 0 && strcmp(digest, INPUT_WRITTEN) != 0)
		digest = INPUT_CHANGED;
	if (known != NULL && (strcmp(known, digest) == 0 || strcmp(known, INPUT_WRITTEN) == 0))
		return false;
	json_object_set_new_nocheck(inputs, name, json_string(digest));
	return true;
}

/* Each machine has its own places in which a search finds nothing. */
bool
inputs_is_shared(const char *name, const char *digest)
{
	if (name[0] == '/')
		return !watched_is_of_system(name) && fnmatch("/run/*", name, 0) != 0 &&
		       strcmp(digest, INPUT_ABSENT) != 0;
	return name[0] == '.' || name[0] == '$';
}

const char *
inputs_digest(struct arena *arena, const char *name)
{
	if (name[0] != '/' && name[0] != '.')
		return NULL;
	if (path_is_listing(name))
		return path_stamp(name) != PATH_ABSENT ? arena_printf(arena, "%016" PRIx64, path_stamp(name))
						       : INPUT_ABSENT;
	if (name[strlen(name) - 1] == '/' ? access(name, F_OK) == -1 : !file_is_regular(name))
		return INPUT_ABSENT;
	return arena_printf(arena, "%016" PRIx64, path_digest(0, name));
}

/* ---- inputs that are no files ------------------------------------------------------- */

static uint64_t
digest_text(const char *text)
{
	return text != NULL ? digest_bytes(1, text, strlen(text)) : 0;
}

static void
set_fact(json_t *facts, const char *name, uint64_t digest)
{
	json_object_set_new_nocheck(facts, name, json_sprintf("%016" PRIx64, digest));
}

/* A program that eddy has built is named after its contents. */
static void
add_process(json_t *facts, const struct node_options *node)
{
	struct buffer text = {0};
	char *path = program_find(node->bin, &text);
	uint64_t sum = 0;

	set_fact(facts, "the program", digest_text(path));
	for (char **variable = environ; *variable != NULL; variable++)
		if (vtime_passes_on(*variable) && !matches(login_variables, *variable))
			sum += digest_text(*variable);
	set_fact(facts, "the environment", sum);
	for (const char *const *name = node->env; name != NULL && *name != NULL; name++) {
		text.length = 0;
		buffer_printf(&text, "$%s", *name);
		if (strchr(*name, '=') == NULL)
			set_fact(facts, buffer_string(&text), digest_text(getenv(*name)));
	}
	buffer_free(&text);
	free(path);
}

static json_t *
facts_of(const struct options *o)
{
	json_t *facts = json_object();
	char *self = os_self();

	if (node_source_path != NULL)
		set_fact(facts, "the program", node_source_simulator_digest());
	else if (self != NULL)
		set_fact(facts, BUILD, path_digest(0, self));
	if (o->test.cluster.node.simulator != NULL)
		add_process(facts, &o->test.cluster.node);
	free(self);
	return facts;
}

const char *
inputs_find_stale(json_t *inputs, const struct options *options)
{
	json_auto_t *facts = facts_of(options);
	struct arena arena = {0};
	const json_t *value;
	const char *name;

	json_object_foreach (inputs, name, value) {
		const char *then = json_string_value(value), *now = json_string_value(json_object_get(facts, name));

		if (strcmp(then, INPUT_WRITTEN) == 0)
			continue;
		if (now == NULL)
			now = inputs_digest(&arena, name);
		if (now == NULL || strcmp(then, now) != 0)
			break;
	}
	arena_free(&arena);
	return name;
}

/* ---- the files that the command names ----------------------------------------------- */

static void
use(const char *path)
{
	struct buffer whole = {0};
	char here[PATH_MAX];

	if (path[0] != '/' && getcwd(here, sizeof(here)) != NULL)
		buffer_printf(&whole, "%s/", here);
	buffer_append_string(&whole, path);
	watched_file(buffer_string(&whole));
	buffer_free(&whole);
}

/* Returns the paths that a pattern finds in a folder, or beside a file. */
static char **
paths_near(struct arena *arena, const char *path, const char *pattern)
{
	const char *end = file_is_regular(path) ? strrchr(path, '/') : path + strlen(path);

	return listing_paths(arena, end != NULL ? arena_printf(arena, "%.*s/", (int)(end - path), path) : "", pattern);
}

static void
use_sources(const char *path, const char *suffix)
{
	struct arena arena = {0};
	const char *pattern = arena_printf(&arena, "*%s", suffix);

	for (int level = 0; level < SOURCE_LEVELS; level++) {
		for (char **source = paths_near(&arena, path, pattern); *source != NULL; source++)
			use(*source);
		pattern = arena_printf(&arena, "*/%s", pattern);
	}
	arena_free(&arena);
}

/* A script that is not traced may import any file of its language. */
static void
use_script(const char *path)
{
	const char *suffix = strrchr(path, '.');

	use(path);
	if (suffix != NULL && strchr(suffix, '/') == NULL && !watched_is_of_system(path))
		use_sources(path, suffix);
}

/* Compilers differ, so the parts from several machines are compared by their sources. */
static void
use_compiled(const char *source)
{
	struct arena arena = {0};
	const struct c_list files = c_program_split(&arena, source);
	char path[PATH_MAX];

	for (size_t i = 0; i < files.count && realpath(files.items[i], path) != NULL; i++) {
		use(path);
		for (const char *const *suffix = compiled_suffixes; *suffix != NULL; suffix++)
			use_sources(path, *suffix);
	}
	arena_free(&arena);
}

/* People keep logs and reports beside a script, so of that folder only the names with its suffix count. */
static void
use_names_beside(const char *script)
{
	char path[PATH_MAX];
	const char *slash = realpath(script, path) != NULL ? strrchr(path, '/') : NULL;
	struct arena arena = {0};
	const char *all;

	if (slash == NULL || watched_is_of_system(path))
		return;
	all = arena_printf(&arena, "%.*s/*", (int)(slash - path), path);
	watched_add(all, USE_WRITTEN, all);
	if (strrchr(slash, '.') != NULL)
		use(arena_printf(&arena, "%s%s", all, strrchr(slash, '.')));
	arena_free(&arena);
}

/* The first file among the arguments of an interpreter is its script. */
static void
use_program(const struct options *o)
{
	const struct node_options *node = &o->test.cluster.node;
	struct buffer error = {0};
	char *path = program_find(node->bin, &error);
	char *const *script = node->args;

	if (path != NULL)
		(node->cooperative ? use_script : use)(path);
	while (*script != NULL && !file_is_regular(*script))
		script++;
	if (*script != NULL && node->cooperative && program_is_in_path(node->bin))
		use_script(*script);
	if (path != NULL && o->bin_source == NULL)
		use_names_beside(*script != NULL && program_is_in_path(node->bin) ? *script : path);
	buffer_free(&error);
	free(path);
}

/* Runs in a child, which frees nothing. */
static int
trace_one_run(void *options)
{
	struct buffer error = {0};
	struct shown_run shown;
	struct test_options test;

	if (!vtime_can_trace(&error) || !shown_run_init(&shown, options, SHOWN_SWEEP))
		return 0;
	test = shown.options->test;
	test_silence(&test, TEST_NEEDS_VERDICT);
	test.cluster.node.is_always_traced = true;
	run_test(&shown.run, &test);
	return 0;
}

/* ---- watching ----------------------------------------------------------------------- */

bool
inputs_are_all_seen(const struct options *o)
{
	const struct node_options *node = &o->test.cluster.node;

	return (node->simulator == NULL || !node->cooperative) && o->test.workload->folder == NULL;
}

/* A temporary simulator has no file. */
static uint64_t
stamp_of_eddy(void)
{
	char *self = node_source_path == NULL ? os_self() : NULL;
	const uint64_t stamp = self != NULL ? path_stamp(self) : PATH_ABSENT;

	free(self);
	return stamp;
}

void
inputs_watch(struct input_watch *watch, const struct options *o)
{
	const struct node_options *node = &o->test.cluster.node;
	const char *source = node_source_maker != NULL ? node_source_path : o->bin_source;
	struct options trial = *o;
	struct arena arena = {0};

	*watch = (struct input_watch){.options = o, .stamps = json_object(), .eddy_stamp = stamp_of_eddy()};
	watched_open(-1);
	if (source != NULL && !o->part_is_cached)
		use_compiled(source);
	if (o->test.workload->folder != NULL)
		for (char **path = paths_near(&arena, o->test.workload->folder, "workload*"); *path != NULL; path++)
			use_script(*path);
	if (node->simulator != NULL)
		use_program(o);
	if (node->simulator != NULL && node->cooperative)
		in_child_run(trace_one_run, &trial, true);
	arena_free(&arena);
}

/* A file below the working directory has the same name on every machine. */
static const char *
name_of(struct arena *arena, const char *path, const char *here)
{
	char *name = arena_printf(arena, "%s", path), *end = name;
	const size_t length = strlen(here);

	for (const char *c = path; *c != '\0'; c++) {
		if (strncmp(c, "/./", strlen("/./")) == 0)
			c++;
		else if (c[0] != '/' || (c[1] != '/' && c[1] != '\0'))
			*end++ = *c;
	}
	*end = '\0';
	return strncmp(name, here, length) == 0 && name[length] == '/' ? arena_printf(arena, ".%s", name + length)
								       : name;
}

static void
take_file(struct input_watch *watch, json_t *news, const char *name, uint64_t stamp)
{
	struct arena arena = {0};
	const char *digest = inputs_digest(&arena, name);

	if (stamp == PATH_ABSENT ? file_is_regular(name) : path_stamp(name) != stamp)
		digest = INPUT_CHANGED;
	inputs_set(news, name, digest);
	json_object_set_new_nocheck(watch->stamps, name, json_integer((json_int_t)stamp));
	arena_free(&arena);
}

/* A file that is written has the stamp null. */
static void
take_written(struct input_watch *watch, json_t *news, const char *name)
{
	inputs_set(news, name, INPUT_WRITTEN);
	json_object_set_new_nocheck(watch->stamps, name, json_null());
}

/* The listing of a folder changes by itself if nodes write there, as eddy does in the working directory. */
static void
take_used(struct input_watch *watch, json_t *news)
{
	struct arena arena = {0};
	const struct watched_file *file;
	char here[PATH_MAX];

	if (getcwd(here, sizeof(here)) == NULL)
		strlcpy(here, "/", sizeof(here));
	while ((file = watched_next(&watch->place)) != NULL) {
		const char *name = name_of(&arena, file->path, here);

		if (matches(unsteady_files, file->path) || strcmp(name, "./*") == 0)
			continue;
		if (file->use == USE_WRITTEN) {
			take_written(watch, news, name);
			if (strchr(name, '/') != NULL)
				take_written(watch, news,
				    arena_printf(&arena, "%.*s/*", (int)(strrchr(name, '/') - name), name));
		} else if (json_object_get(watch->stamps, name) == NULL) {
			take_file(watch, news, name, file->stamp);
		}
	}
	arena_free(&arena);
}

static void
take_first(struct input_watch *watch, json_t *news)
{
	const char *folder = watch->options->test.cluster.node.node_files;
	struct buffer name = {0};

	watch->facts = facts_of(watch->options);
	json_object_update(news, watch->facts);
	if (stamp_of_eddy() != watch->eddy_stamp)
		inputs_set(news, BUILD, INPUT_CHANGED);
	if (folder != NULL) {
		buffer_printf(&name, "%s%s/", folder[0] == '/' ? "" : "./", folder);
		folder = buffer_string(&name);
		take_file(watch, news, folder, path_stamp(folder));
	}
	buffer_free(&name);
}

json_t *
inputs_news(struct input_watch *watch)
{
	json_t *news = json_object();
	const json_t *stamp;
	const char *name;

	if (watch->facts == NULL)
		take_first(watch, news);
	json_object_foreach (watch->stamps, name, stamp)
		if (json_is_integer(stamp) && (uint64_t)json_integer_value(stamp) != path_stamp(name))
			take_file(watch, news, name, path_stamp(name));
	take_used(watch, news);
	return news;
}

void
inputs_unwatch(struct input_watch *watch)
{
	watched_close();
	json_decref(watch->stamps);
	json_decref(watch->facts);
}
