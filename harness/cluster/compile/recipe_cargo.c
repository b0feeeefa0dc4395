/* Builds one binary of a Cargo project, which is named by its main file or by the project's folder. */
#include <jansson.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>

#include "build_cache.h"
#include "harness/exit.h"
#include "harness/os/confine.h"
#include "harness/os/file_read.h"
#include "recipe.h"
#include "watched.h"

/* These override Cargo.toml. Its opt-level stays, since it may make a slow program much faster to test. */
#define DEBUG "CARGO_PROFILE_DEV_DEBUG=true CARGO_PROFILE_DEV_STRIP=false"

#define SPEED_UP                                                                                                \
	"its dependencies are not optimised. Add this to Cargo.toml for faster runs, after one longer build:\n" \
	"  [profile.dev.package.\"*\"]\n  opt-level = 2"

struct choice {
	int count;         /* of the binaries that the source may mean */
	const char *flags; /* that make Cargo build the last of them */
	const char *all;   /* the main files of all binaries, each on a new line */
};

static const char *
text_of(const json_t *object, const char *key)
{
	const char *text = json_string_value(json_object_get(object, key));

	return text != NULL ? text : "";
}

static bool
is_binary(const json_t *target)
{
	const char *kind = json_string_value(json_array_get(json_object_get(target, "kind"), 0));

	return kind != NULL && strcmp(kind, "bin") == 0;
}

/* A folder means the binaries of all packages in it. As for `cargo run`, a package may have a default. */
static bool
is_meant(const struct recipe_job *job, const json_t *package, const json_t *target)
{
	const char *manifest = text_of(package, "manifest_path"), *usual = text_of(package, "default_run");
	const size_t length = strlen(job->path);

	if (job->is_file)
		return strcmp(text_of(target, "src_path"), job->path) == 0;
	return strncmp(manifest, job->path, length) == 0 && manifest[length] == '/' &&
	       (*usual == '\0' || strcmp(usual, text_of(target, "name")) == 0);
}

static void
consider(const struct recipe_job *job, const json_t *package, struct choice *choice)
{
	struct arena *arena = job->arena;
	const json_t *target;
	size_t i;

	json_array_foreach (json_object_get(package, "targets"), i, target) {
		if (!is_binary(target))
			continue;
		choice->all =
		    arena_printf(arena, "%s\n  %s", choice->all, tool_quote(arena, text_of(target, "src_path")));
		if (!is_meant(job, package, target))
			continue;
		choice->count++;
		choice->flags = arena_printf(arena, "--manifest-path %s --bin %s",
		    tool_quote(arena, text_of(package, "manifest_path")), tool_quote(arena, text_of(target, "name")));
	}
}

static size_t
count_warnings(const char *text)
{
	size_t count = 0;

	for (const char *at = text; (at = strstr(at, "warning")) != NULL; at++)
		count += at == text || at[-1] == '\n';
	return count;
}

/* Cargo repeats its warnings even if it builds nothing. The file `shown` has those that the user has seen last. */
static void
show_warnings(const struct recipe_job *job, const char *said, const char *shown)
{
	struct buffer now = {0}, before = {0};
	size_t count;

	file_read(&now, said, FILE_READ_ALL);
	file_read(&before, shown, FILE_READ_ALL);
	count = count_warnings(buffer_string(&now));
	if (count > 0 && strcmp(buffer_string(&now), buffer_string(&before)) == 0)
		fprintf(stderr, "eddy: %s still has %zu warning%s; `cargo check` shows %s\n", job->tool.source, count,
		    count == 1 ? "" : "s", count == 1 ? "it" : "them");
	else
		fputs(buffer_string(&now), stderr);
	rename(said, shown);
	buffer_free(&now);
	buffer_free(&before);
}

/* Reads what Cargo has said about each crate that it has built. */
static void
read_artifacts(struct recipe_job *job, const char *workspace, char *lines)
{
	const char *inside = arena_printf(job->arena, "%s/", workspace);
	bool has_dependency = false, is_optimised = false;

	while (lines != NULL) {
		json_auto_t *message = json_loads(strsep(&lines, "\n"), 0, NULL);
		const char *level = text_of(json_object_get(message, "profile"), "opt_level");

		if (*text_of(message, "executable") != '\0')
			job->output = arena_printf(job->arena, "%s", text_of(message, "executable"));
		if (*level == '\0')
			continue;
		has_dependency |= strncmp(text_of(message, "manifest_path"), inside, strlen(inside)) != 0;
		is_optimised |= strcmp(level, "0") != 0;
	}
	job->speed_up = has_dependency && !is_optimised ? SPEED_UP : NULL;
}

/*
 * A build runs the project's own code: its build.rs and its macros. If the user has not named the project, Cargo first
 * downloads the dependencies, and then builds in confinement. Returns the command that puts Cargo.lock back.
 */
static const char *
prepare_confined(const struct recipe_job *job, const char *workspace)
{
	const char *lock = tool_quote(job->arena, arena_printf(job->arena, "%s/Cargo.lock", workspace));
	const char *copy = tool_quote(job->arena, arena_printf(job->arena, "%s.lock", job->output));

	tool_run(&(struct tool){.source = job->tool.source, .quiet = true},
	    arena_printf(job->arena, "rm -f %s; cp -p %s %s; cd %s && cargo fetch", copy, lock, copy, job->folder),
	    NULL);
	return arena_printf(job->arena, "if [ -e %s ]; then cmp -s %s %s || cp -p %s %s; else rm -f %s; fi", copy, copy,
	    lock, copy, lock, lock);
}

/*
 * The binaries of a workspace share their dependencies. Cargo says where it has put the program. A build that fails is
 * repeated on eddy's own stderr, so that its errors have their colours.
 */
static int
compile(struct recipe_job *job, const char *workspace, const char *flags)
{
	const char *said = arena_printf(job->arena, "%s.said", job->output);
	const char *shown = arena_printf(job->arena, "%s.warnings", job->output);
	const char *target = build_cache_folder(job->arena, workspace, "cargo");
	const bool is_confined = confine_mode() == CONFINE_CANDIDATES;
	const char *cargo = arena_printf(job->arena,
	    "cd %s && " DEBUG " cargo build --quiet --message-format json-render-diagnostics --target-dir %s %s%s",
	    job->folder, tool_quote(job->arena, target), flags, is_confined ? " --offline" : "");
	const char *command = arena_printf(job->arena, "(%s) 2>%s || (%s)", cargo, tool_quote(job->arena, said), cargo);
	const char *restore = is_confined ? prepare_confined(job, workspace) : NULL;
	struct tool tool = job->tool;
	char *lines;
	int status;

	if (is_confined) {
		tool.confined_to[0] = target;
		tool.confined_to[1] = dirname(arena_printf(job->arena, "%s", job->output));
	}
	status = tool_ask(&tool, command, "does not compile", job->arena, &lines);
	if (is_confined)
		tool_run(&job->tool, restore, "has a Cargo.lock that eddy cannot put back");
	if (status == 0 && !job->tool.quiet)
		show_warnings(job, said, shown);
	read_artifacts(job, workspace, lines);
	return status;
}

/* Returns an exit status. The caller frees *project, which may be NULL. */
static int
read_project(const struct recipe_job *job, json_t **project)
{
	const char *command =
	    arena_printf(job->arena, "cd %s && cargo metadata --quiet --no-deps --format-version 1", job->folder);
	char *answer;
	int status = tool_ask(&job->tool, command, "needs a Cargo.toml that Cargo can read", job->arena, &answer);

	*project = json_loads(answer, 0, NULL);
	return status;
}

static int
build(struct recipe_job *job)
{
	struct choice choice = {.all = ""};
	json_auto_t *project = NULL;
	const json_t *package;
	size_t i;
	int status = read_project(job, &project);

	if (status != 0)
		return status;
	json_array_foreach (json_object_get(project, "packages"), i, package)
		consider(job, package, &choice);
	if (choice.count == 1)
		return compile(job, text_of(project, "workspace_root"), choice.flags);
	if (job->tool.quiet)
		return EXIT_ARGUMENTS;
	if (*choice.all == '\0')
		return tool_fail(EXIT_ARGUMENTS, "%s is a library: add src/main.rs to its project", job->tool.source);
	return tool_fail(EXIT_ARGUMENTS, "%s %s. Name the main file of one:%s", job->tool.source,
	    choice.count > 1 ? "has several binaries" : "is not a binary", choice.all);
}

static void
watch_crates(const char *folder)
{
	watched_folder(folder, recipe_cargo.files, WATCHED_DEPTH);
	watched_folder(folder, recipe_cargo.manifest, WATCHED_DEPTH);
}

static void
watch(const struct recipe_job *job)
{
	json_auto_t *project = NULL;
	const json_t *package, *dependency;
	size_t i, j;

	read_project(job, &project);
	watch_crates(text_of(project, "workspace_root"));
	json_array_foreach (json_object_get(project, "packages"), i, package)
		json_array_foreach (json_object_get(package, "dependencies"), j, dependency)
			watch_crates(text_of(dependency, "path"));
}

const struct recipe recipe_cargo = {
    .files = "*.rs",
    .manifest = "Cargo.toml",
    .missing = "needs Cargo: install Rust, and put cargo into PATH",
    .watch = watch,
    .build = build,
};
