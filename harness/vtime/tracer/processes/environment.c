/*
 * The environment of a traced program. It lies on the stack, so each variable moves addresses. Only those that runtimes
 * need are passed on, and those of --env. A program that cooperates gets all, as it does without the tracer.
 */
#include "processes.h"

#include "harness/shell/shell_words.h"
#include "harness/vtime/tracer/files/paths.h"
#include "harness/vtime/vtime.h"
#include "node_limits.h"

static const char *const prefixes[] = {"PATH=", "HOME=", "LANG=", "LC_", "TZ=", "LD_", "PYTHON", "PYENV_",
    "VIRTUAL_ENV=", "RUBY", "RBENV_", "GEM_", "BUNDLE_", "NODE_",
    "GODEBUG=", "GOGC=", "GOMAXPROCS=", "GORACE=", "JAVA_", "CLASSPATH=", "RUST_", "ASAN_", "UBSAN_", "TSAN_",
    "DOTNET_", "ERL_", "TSX_"};

bool
vtime_passes_on(const char *variable)
{
	for (size_t i = 0; i < sizeof(prefixes) / sizeof(prefixes[0]); i++)
		if (strncmp(variable, prefixes[i], strlen(prefixes[i])) == 0)
			return true;
	return false;
}

#if TRACER
/* These keep runtimes from leaving files that the next run would find. */
#define JAVA_SETTING "_JAVA_OPTIONS=-XX:-UsePerfData"
static const char *const settings[] = {
    "PYTHONDONTWRITEBYTECODE=1", JAVA_SETTING, "DOTNET_EnableDiagnostics=0", "TSX_DISABLE_CACHE=1"};

static int
by_text(const void *a, const void *b)
{
	return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Adds "NAME=value", in place of an earlier value. */
static void
set(struct shell_words *chosen, const char *variable)
{
	size_t length = strcspn(variable, "=") + 1;

	for (int i = 0; i < chosen->count; i++)
		if (strncmp(chosen->items[i], variable, length) == 0)
			chosen->items[i] = chosen->items[--chosen->count];
	shell_words_add(chosen, variable);
}

void
environment_choose(struct shell_words *chosen, const struct node_options *options, bool is_restart)
{
	for (char **variable = environ; *variable != NULL; variable++)
		if (options->cooperative || vtime_passes_on(*variable))
			set(chosen, *variable);
	for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++)
		set(chosen, settings[i]);
	if (is_restart)
		set(chosen, NODE_RESTARTED_VARIABLE "=1");
	if (paths_have_temporary(options)) {
		set(chosen, "TMPDIR=" PATHS_TEMPORARY);
		set(chosen, JAVA_SETTING " -Djava.io.tmpdir=" PATHS_TEMPORARY); /* Java ignores TMPDIR */
	}
	for (const char *const *given = options->env; given != NULL && *given != NULL; given++) {
		if (strchr(*given, '=') != NULL)
			set(chosen, *given);
		else if (getenv(*given) != NULL)
			set(chosen, arena_printf(chosen->arena, "%s=%s", *given, getenv(*given)));
	}
	qsort(chosen->items, (size_t)chosen->count, sizeof(*chosen->items), by_text);
	chosen->items[chosen->count] = NULL;
}
#endif
