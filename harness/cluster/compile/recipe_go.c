/* Builds a Go file or folder, in a module or not. Only the user's own packages lose optimisation and inlining. */
#include <string.h>

#include "harness/exit.h"
#include "harness/os/os.h"
#include "recipe.h"
#include "watched.h"

#define DEBUG "-N -l"
/* A template for `go list`: the folder of a package, its go.mod and its other files. Downloaded ones never change. */
#define PACKAGE_PATHS                                                                                   \
	"{{if not (or .Standard (and .Module .Module.Version (not .Module.Replace)))}}{{println .Dir}}" \
	"{{with .Module}}{{println .GoMod}}{{end}}{{range .EmbedFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}"

static int
ask(const struct recipe_job *job, const char *question, char **answer)
{
	return tool_ask(&job->tool, arena_printf(job->arena, "cd %s && go %s", job->folder, question),
	    "does not compile", job->arena, answer);
}

/* A folder of a module stands for its own package if that is a program, or else for the only program below it. */
static int
choose_package(const struct recipe_job *job, const char **package)
{
	const char *choices = "", *folder;
	char *lines;
	int count = 0, status = ask(job,
			   "list -e -find -buildvcs=false -f '{{if eq .Name \"main\"}}{{.Dir}}{{end}}' ./...", &lines);

	while (status == 0 && (folder = strsep(&lines, "\n")) != NULL && *folder != '\0') {
		*package = tool_quote(job->arena, folder);
		if (strcmp(folder, job->path) == 0)
			return 0;
		choices = arena_printf(job->arena, "%s\n  %s", choices, *package);
		count++;
	}
	if (count > 1 && job->tool.quiet)
		return EXIT_ARGUMENTS;
	if (count > 1)
		return tool_fail(EXIT_ARGUMENTS, "%s has several programs. Name one:%s", job->tool.source, choices);
	return status;
}

/* A plain -gcflags is only for the package that is named. This adds one for its module, or for all of a workspace. */
static int
add_module_flags(const struct recipe_job *job, const char **flags)
{
	const char *module;
	char *lines;
	int status = ask(job, "list -m", &lines);

	while ((module = strsep(&lines, "\n")) != NULL && *module != '\0')
		*flags =
		    arena_printf(job->arena, "%s -gcflags=%s/...='" DEBUG "'", *flags, tool_quote(job->arena, module));
	return status;
}

static int
compile(const struct recipe_job *job, const char *flags, const char *package)
{
	const char *command = arena_printf(job->arena, "cd %s && %s -buildvcs=false -trimpath=false %s -o %s %s",
	    job->folder, job->detects_races ? "CGO_ENABLED=1 go build -race" : "go build", flags,
	    tool_quote(job->arena, job->output), package);
	const char *problem = "does not compile";
	int status;

	if (job->detects_races)
		problem = "does not compile with -race, which also needs a C compiler";
	else if (job->is_file)
		problem = "does not compile. If the program has more files, name their folder";
	if ((status = tool_run(&job->tool, command, problem)) == 0 && !os_is_program(job->output))
		return tool_fail(EXIT_ARGUMENTS, "%s is not a program: its package is not main", job->tool.source);
	return status;
}

static int
build(struct recipe_job *job)
{
	const char *flags = "-gcflags='" DEBUG "'", *package = job->is_file ? tool_quote(job->arena, job->path) : ".";
	char *go_mod;
	int status;

	if ((status = ask(job, "env GOMOD", &go_mod)) != 0)
		return status;
	if (strstr(go_mod, "go.mod") == NULL) /* outside a module Go builds files, but no folder */
		return compile(job, flags, job->is_file ? package : "./*.go");
	if ((status = add_module_flags(job, &flags)) == 0 && !job->is_file)
		status = choose_package(job, &package);
	return status != 0 ? status : compile(job, flags, package);
}

static void
watch(const struct recipe_job *job)
{
	const char *packages = job->is_file ? tool_quote(job->arena, job->path) : "./...", *path;
	char *lines;

	watched_folder(job->path, "*.go", 0); /* outside a module Go lists no folder */
	ask(job, arena_printf(job->arena, "list -e -deps -buildvcs=false -f '" PACKAGE_PATHS "' %s", packages), &lines);
	while ((path = strsep(&lines, "\n")) != NULL) {
		watched_file(path);
		watched_folder(path, "*.go", 0);
	}
}

const struct recipe recipe_go = {
    .files = "*.go",
    .manifest = "go.mod",
    .builds_folders = true,
    .has_race_detector = true,
    .missing = "needs Go 1.18 or later: install it, and put go into PATH",
    .watch = watch,
    .build = build,
};
