/* Finds TLC, writes its configuration, and starts it. tlc_output.c reads what it says. */
#include "tlc.h"

#include <stdlib.h>

#include "harness/lab/folder.h"
#include "harness/os/file_read.h"
#include "harness/os/home.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/run/store/output_file.h"
#include "harness/shell/shell_words.h"
#include "tlc_output.h"

#define SETTINGS_MAX 65536 /* bytes of a user's .cfg */
#define LONG_TRACE   15000 /* steps, from which on Java's optimising compiler saves more time than it takes */

/* ---- finding things --------------------------------------------------------- */

/* Returns the absolute path of a plain file, or NULL. */
static const char *
find_file(struct arena *arena, const char *path)
{
	char *resolved = realpath(path, NULL);
	const char *found =
	    resolved != NULL && folder_type(resolved) == S_IFREG ? arena_copy(arena, resolved, strlen(resolved)) : NULL;

	free(resolved);
	return found;
}

/* Returns the name or path of a module without ".tla". */
static const char *
stem(struct arena *arena, const char *path)
{
	size_t length = strlen(path), suffix = strlen(".tla");

	return arena_copy(
	    arena, path, length >= suffix && strcmp(path + length - suffix, ".tla") == 0 ? length - suffix : length);
}

static bool
find_module(struct tlc *tlc, const char *name, struct buffer *error)
{
	struct arena *arena = &tlc->arena;
	const char *data = home_path(HOME_DATA), *file = arena_printf(arena, "%s.tla", stem(arena, name));
	struct buffer settings = {0};

	tlc->library =
	    arena_printf(arena, "%s/examples/specs", folder_type(data) != 0 ? folder_absolute(arena, data) : data);
	tlc->module = find_file(arena, file);
	tlc->is_users = tlc->module != NULL;
	if (tlc->module == NULL && strchr(name, '/') == NULL)
		tlc->module = find_file(arena, arena_printf(arena, "%s/%s", tlc->library, file));
	if (tlc->module == NULL) {
		buffer_printf(error, "there is no specification %s, neither here nor in %s", file, tlc->library);
		return false;
	}
	file_read(&settings, arena_printf(arena, "%s.cfg", stem(arena, tlc->module)), SETTINGS_MAX);
	tlc->settings = arena_printf(arena, "%s", buffer_string(&settings));
	buffer_free(&settings);
	return true;
}

static bool
find_tools(struct tlc *tlc, struct buffer *error)
{
	const char *jar = getenv(TLC_VARIABLE);
	char *java = os_find_in_path("java");
	bool has_java = java != NULL;

	free(java);
	if (jar == NULL || *jar == '\0')
		buffer_append_string(error, TLC_VARIABLE " is not set. " TLC_ADVICE);
	else if ((tlc->jar = find_file(&tlc->arena, jar)) == NULL)
		buffer_printf(error, TLC_VARIABLE " names %s, which is not a file. " TLC_ADVICE, jar);
	else if (!has_java)
		buffer_append_string(error, "TLC needs Java 11 or later, but there is no java in PATH. On Debian, "
					    "install default-jre-headless");
	return tlc->jar != NULL && has_java;
}

bool
tlc_find(struct tlc *tlc, const char *specification, struct buffer *error)
{
	return find_module(tlc, specification, error) && find_tools(tlc, error);
}

/* ---- its folder -------------------------------------------------------------- */

static const char *
own_folder(struct tlc *tlc, const char *folder)
{
	return folder_path(&tlc->arena, folder, TLC_FOLDER);
}

void
tlc_clean(struct tlc *tlc, const char *folder)
{
	folder_remove(own_folder(tlc, folder));
}

static const char *
set_of_nodes(struct arena *arena, const struct trace *trace)
{
	struct buffer text = {0};
	const char *set;

	for (size_t e = 0; e < trace->endpoint_count; e++) {
		if (trace->endpoints[e].kind != ENDPOINT_NODE)
			continue;
		buffer_append_string(&text, text.length > 0 ? ", " : "");
		json_write(&text, value_string(arena, trace->endpoints[e].name));
	}
	set = arena_printf(arena, "{%s}", buffer_string(&text));
	buffer_free(&text);
	return set;
}

const char *
tlc_prepare(struct tlc *tlc, const char *folder, const struct steps *steps, struct buffer *error)
{
	const char *own = own_folder(tlc, folder);
	FILE *out;

	tlc_clean(tlc, folder);
	if (!output_folder(own, error))
		return NULL;
	out = output_open(own, TLC_TRACE);
	if (out != NULL)
		steps_export(steps, out);
	return output_close(out, own, TLC_TRACE, error) ? set_of_nodes(&tlc->arena, &steps->trace) : NULL;
}

/* ---- searches ---------------------------------------------------------------- */

static const char *
configuration(struct tlc *tlc, const struct tlc_search *search)
{
	const char *without = search->without != NULL ? arena_printf(&tlc->arena, "\"%s\"", search->without) : "";

	return arena_printf(&tlc->arena,
	    "CONSTANTS\n  Nodes = %s\n  Without = {%s}\n  TraceFile = \"" TLC_TRACE "\"\n  LastLine = %zu\n"
	    "INIT TraceInit\nNEXT TraceNext\nVIEW TraceView\nPOSTCONDITION TraceReport\nALIAS Place\nCHECK_DEADLOCK "
	    "FALSE\n%s",
	    search->nodes, without, search->lines, tlc->settings);
}

static const char *
name_of(struct tlc *tlc, const struct tlc_search *search)
{
	return search->without != NULL ? arena_printf(&tlc->arena, "without-%s", search->without) : "validate";
}

static const char *
path_of(struct tlc *tlc, const struct tlc_search *search, const char *suffix)
{
	return arena_printf(&tlc->arena, "%s/%s.%s", own_folder(tlc, search->folder), name_of(tlc, search), suffix);
}

/*
 * Steps.tla keeps its findings in a register, and each worker of TLC would have its own. One behaviour is enough, so
 * the search is depth first. It is narrow, so TLC is told to reserve little memory. TLC would look for
 * a relative configuration beside the module.
 */
static char *const *
command(struct tlc *tlc, const struct tlc_search *search)
{
	struct arena *arena = &tlc->arena;
	const char *own = folder_absolute(arena, own_folder(tlc, search->folder)), *name = name_of(tlc, search);
	const char *scratch = arena_printf(arena, "%s/%s.tmp", own, name);
	const char *compiler = search->lines < LONG_TRACE ? "-XX:TieredStopAtLevel=1" : "-XX:+TieredCompilation";
	const char *const words[] = {"java", "-XX:+UseSerialGC", compiler, "-Xmn128m", "-Xss256m",
	    "-Dfile.encoding=UTF-8", "-Dtlc2.tool.queue.IStateQueue=StateDeque",
	    arena_printf(arena, "-Djava.io.tmpdir=%s", scratch), arena_printf(arena, "-DTLA-Library=%s", tlc->library),
	    "-cp", tlc->jar, "tlc2.TLC", "-workers", "1", "-fpmem", "0.02", "-checkpoint", "0", "-noGenerateSpecTE",
	    "-metadir", scratch, "-config", arena_printf(arena, "%s/%s.cfg", own, name), tlc->module};
	struct shell_words *list = shell_words_new(arena);

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		shell_words_add(list, words[i]);
	return list->items;
}

static void
set_up(struct tlc *tlc, struct tlc_search *search)
{
	folder_write(&tlc->arena, own_folder(tlc, search->folder),
	    arena_printf(&tlc->arena, "%s.cfg", name_of(tlc, search)), configuration(tlc, search));
	folder_create(path_of(tlc, search, "tmp"), 0777);
	search->log = path_of(tlc, search, "log");
	search->job = (struct job){.argv = command(tlc, search),
	    .directory = own_folder(tlc, search->folder),
	    .output = search->log,
	    .weight = 1,
	    .limit_ms = (int64_t)TLC_LIMIT_S * 1000,
	    .arg = search};
}

static bool
on_ended(void *arg, struct job *job)
{
	struct tlc *tlc = arg;

	folder_remove(path_of(tlc, job->arg, "tmp"));
	tlc_output_read(&tlc->arena, job->arg);
	return false;
}

void
tlc_run(struct tlc *tlc, struct tlc_search *searches, size_t count)
{
	struct pool pool = {.jobs = arena_alloc(&tlc->arena, count * sizeof(*pool.jobs)),
	    .count = count,
	    .capacity = os_processors(),
	    .ended = on_ended,
	    .arg = tlc};
	int signal;

	for (size_t i = 0; i < count; i++) {
		set_up(tlc, &searches[i]);
		pool.jobs[i] = &searches[i].job;
	}
	signal = pool_run(&pool);
	if (signal != 0) {
		status_interrupted();
		exit(128 + signal);
	}
}
