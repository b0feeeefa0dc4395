/*
 * Compiles the program, and links it with a few lines of generated C and eddy's libraries.
 * A simulated node is linked and not loaded: a static eddy cannot load anything, and harness/source/ finds the lines
 * and variables of a node and its runtime in one file.
 */
#include "node_source.h"

#include <err.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "c_origin.h"
#include "c_sharing.h"
#include "checked_ahead.h"
#include "checked_build.h"
#include "harness/exit.h"
#include "harness/os/home.h"
#include "harness/os/os.h"
#include "harness/os/version.h"
#include "harness/os/workdir.h"
#include "harness/value/path_digest.h"

/* jansson counts references atomically, but the detector sees only the part of that which is in its header. */
#define RACE_GLUE                                                 \
	"const char *__tsan_default_suppressions(void) { return " \
	"\"race:json_incref\\nrace:json_decref\\nrace:json_delete\\n\"; }\n"

#define UNPROVEN (C_NEEDS_PROCESS | C_NEEDS_TRACER) /* the facts of a program that eddy has not examined */

struct build {
	struct arena arena;
	const char *word;
	const char *output; /* NULL: a temporary simulator */
	bool quiet;
	bool checks_ahead; /* the checked build has been started beside this one */

	struct c_program program;
	struct c_object object;
	struct c_sharing sharing;
};

typedef int step_fn(struct build *);

bool
node_source_is_checked(void)
{
	const char *setting = getenv(NODE_SOURCE_CHECKED_VARIABLE);

	return setting == NULL || strcmp(setting, "off") != 0;
}

void
node_source_begin(void)
{
	if (node_source_folder != NULL)
		workdir_remove(node_source_folder);
	home_set_program(node_source_maker);
	checked_ahead_receive();
}

/* ---- compiling ------------------------------------------------------------- */

static int
check_home(struct build *b)
{
	const char *needed[] = {arena_printf(&b->arena, "%s/common/node.h", home_path(HOME_HEADERS)),
	    home_path(HOME_NODE_LIBRARY), home_path(HOME_LEAN_LIBRARY), home_path(HOME_HARNESS_LIBRARY)};

	for (size_t i = 0; i < sizeof(needed) / sizeof(*needed); i++)
		if (access(needed[i], R_OK) == -1)
			return tool_fail(EXIT_CRASH,
			    "cannot build %s without %s: install the package libeddy-node-dev, or all with `make "
			    "install`",
			    b->word, needed[i]);
	return 0;
}

/* Without eddy's headers, only its text shows that a program is a node on the runtime. */
static int
open_program(struct build *b)
{
	int status = c_program_open(&b->program, &b->arena, b->word);

	if (status == 0 && (b->program.uses_runtime || c_program_mentions(b->word, "const struct program ")))
		status = check_home(b);
	return status != 0 ? status : c_object_begin(&b->object, &b->program, b->quiet);
}

static int
start_checked(struct build *b)
{
	if ((b->checks_ahead = node_source_is_checked()))
		checked_ahead_start(&b->program);
	return 0;
}

static int
await_checked(struct build *b)
{
	if (b->checks_ahead)
		checked_ahead_await(&b->program);
	return 0;
}

static int
compile(struct build *b)
{
	const int status = c_object_compile(&b->object, "");

	return status != 0 ? status : c_sharing_examine(&b->sharing, &b->object);
}

static int
set_facts(struct build *b)
{
	c_program_set_facts(b->word, b->sharing.facts);
	return 0;
}

static int
hide_names(struct build *b)
{
	if (!b->object.has_main)
		c_object_hide(&b->object);
	return 0;
}

/* ---- binaries -------------------------------------------------------------- */

/* A program gets only the libraries that it uses. */
static const char *
libraries_of(struct build *b)
{
	if (b->program.uses_runtime)
		return c_linking_runtime(&b->arena, HOME_NODE_LIBRARY);
	return strstr(c_list_join(&b->arena, &b->object.imports, " "), " json_") != NULL ? "-ljansson -lm" : "-lm";
}

static int
link_program(struct build *b)
{
	struct c_linking linking = {.flags = "", .libraries = libraries_of(b), .output = b->output};

	c_linking_add_main(&linking, &b->object);
	c_linking_define(&linking, "eddy_origin", c_origin_text(&b->program));
	return c_object_link(&b->object, &linking);
}

static int
list_imports(struct build *b)
{
	const char *path = arena_printf(&b->arena, "%s.imports", b->output);
	FILE *file = fopen(path, "w");

	for (size_t i = 0; file != NULL && i < b->object.imports.count; i++)
		fprintf(file, "%s\n", b->object.imports.items[i]);
	return file != NULL && fclose(file) == 0 ? 0 : tool_fail(EXIT_CRASH, "%s: %s", path, strerror(errno));
}

static int
compile_for_races(struct build *b)
{
	return c_object_compile(&b->object, "-w -fsanitize=thread");
}

static int
link_for_races(struct build *b)
{
	struct c_linking linking = {
	    .flags = "-fsanitize=thread " TOOL_CC_FIXED_ADDRESS, .libraries = libraries_of(b), .output = b->output};

	c_linking_add_main(&linking, &b->object);
	buffer_append_string(&linking.glue, RACE_GLUE);
	return c_object_link(&b->object, &linking);
}

static int
build_checked(struct build *b)
{
	return checked_build(&b->object, b->output);
}

/* ---- simulators ------------------------------------------------------------ */

static uint64_t
with_libraries(uint64_t digest)
{
	return path_digest(path_digest(digest, home_path(HOME_NODE_LIBRARY)), home_path(HOME_HARNESS_LIBRARY));
}

/* The libraries are large, and only sweeps need their digest. So a temporary simulator reads them when it is asked. */
static const char *
digest_of(struct build *b)
{
	const uint64_t digest = path_digest(0, b->object.path);

	return arena_printf(&b->arena, "%016" PRIx64, b->output == NULL ? digest : with_libraries(digest));
}

uint64_t
node_source_simulator_digest(void)
{
	const uint64_t digest = strtoull(node_source_digest, NULL, 16);

	return node_source_maker != NULL ? with_libraries(digest) : digest;
}

static const char *
path_of_self(struct build *b)
{
	char *self = os_self();
	const char *path = arena_printf(&b->arena, "%s", self != NULL ? self : os_arguments[0]);

	free(self);
	return path;
}

static const char *
simulator_libraries(struct build *b)
{
	return arena_printf(&b->arena, "%s %s", tool_quote(&b->arena, home_path(HOME_HARNESS_LIBRARY)),
	    c_linking_runtime(&b->arena, b->output == NULL ? c_object_test_library(&b->object) : HOME_NODE_LIBRARY));
}

/* With -g, a temporary simulator would leave a folder behind on macOS. A fixed address makes it quicker to link. */
static int
link_simulator(struct build *b)
{
	const bool is_temporary = b->output == NULL;
	struct c_linking linking = {.flags = is_temporary ? "-g0 " TOOL_CC_FIXED_ADDRESS : "",
	    .libraries = simulator_libraries(b),
	    .output = is_temporary ? arena_printf(&b->arena, "%s/eddy", b->object.folder) : b->output,
	    .is_temporary = is_temporary,
	    .has_harness = true};
	int status;

	c_linking_define_program(&linking, "node_source_program", &b->object);
	c_linking_define(&linking, "version_of_eddy", version_of_eddy);
	c_linking_define(&linking, "node_source_path", b->word);
	c_linking_define(&linking, "node_source_maker", is_temporary ? path_of_self(b) : NULL);
	c_linking_define(&linking, "node_source_folder", is_temporary ? b->object.folder : NULL);
	c_linking_define(&linking, "node_source_digest", digest_of(b));
	if ((status = c_object_link(&b->object, &linking)) != 0 || !is_temporary)
		return status;
	await_checked(b);
	checked_ahead_pass_on();
	execv(linking.output, os_arguments);
	return tool_fail(
	    EXIT_CRASH, "%s: %s; set TMPDIR to a folder that allows programs", linking.output, strerror(errno));
}

/* The user has asked for a linked node. */
static int
doubt_linking(struct build *b)
{
	static const char advice[] = "`eddy sim WORKLOAD FILE` takes the program as it is";

	if (b->object.has_main)
		return tool_fail(EXIT_CRASH, "%s has its own main(), so it cannot be linked. %s", b->word, advice);
	if (b->sharing.has_variables)
		return tool_fail(EXIT_CRASH,
		    "%s %s. All nodes of this simulator would share them. Move them into node_state(), or make them "
		    "const. %s",
		    b->word, b->sharing.reason, advice);
	if (b->sharing.reason != NULL)
		warnx("warning: %s %s. Linked nodes share one process, so verdicts may be wrong. %s", b->word,
		    b->sharing.reason, advice);
	return 0;
}

/* The command line is parsed anew, now that the facts are known. */
static int
start_again(struct build *b)
{
	await_checked(b);
	checked_ahead_pass_on();
	c_object_end(&b->object);
	execvp(path_of_self(b), os_arguments);
	return tool_fail(EXIT_CRASH, "%s: %s", os_arguments[0], strerror(errno));
}

/* Such a program may be large, so it is not compiled twice. */
static int
leave_unless_node(struct build *b)
{
	if (b->program.uses_runtime)
		return 0;
	c_program_set_facts(b->word, C_HAS_MAIN | UNPROVEN);
	return start_again(b);
}

/* `make build/bin/NODE` renews the binary, but not the copy that is linked into eddy. */
static int
leave_if_newer(struct build *b)
{
	struct stat own, source;

	if (stat(path_of_self(b), &own) == -1)
		return 0;
	for (size_t i = 0; i < b->program.files.count; i++) {
		if (stat(b->program.files.items[i], &source) == -1 || source.st_mtime <= own.st_mtime)
			continue;
		warnx("warning: %s is newer than eddy, so %s runs as a process for each node. Run `make`",
		    b->program.files.items[i], b->word);
		c_program_set_facts(b->word, c_program_facts(b->word) | C_NEEDS_PROCESS);
		return start_again(b);
	}
	return 0;
}

/* The algorithms of the library make claims, too. */
static bool
may_claim(struct build *b)
{
	const char *algorithms = arena_printf(&b->arena, "%s/nodes/*/*.h", home_path(HOME_HEADERS));

	for (size_t i = 0; i < b->program.files.count; i++)
		if (fnmatch(algorithms, b->program.files.items[i], 0) == 0)
			return true;
	return c_list_has(&b->object.imports, "node_claim");
}

/* A source with a record gets its simulator all the same, since only that can read the record. */
static int
leave_unless_linked(struct build *b)
{
	if ((b->sharing.facts & C_NEEDS_PROCESS) == 0)
		return 0;
	if (b->object.has_main)
		return start_again(b);
	warnx("%s runs as a process for each node, since it %s", b->word, b->sharing.reason);
	if (may_claim(b))
		warnx(
		    "warning: only linked nodes can compare their claims, so no invariant of node_claim() is checked");
	return c_program_is_source(b->word) && c_program_has_record(b->word) ? 0 : start_again(b);
}

/* ---- all of it ------------------------------------------------------------- */

static int
take_steps(struct build *b, step_fn *const *step)
{
	int status = open_program(b);

	while (status == 0 && *step != NULL)
		status = (*step++)(b);
	c_object_end(&b->object);
	arena_free(&b->arena);
	return status;
}

/* The compiler's warnings have been shown once if the program is compiled already. */
static int
compile_perhaps_again(struct build *b)
{
	int status;

	b->object.tool.quiet |= (c_program_facts(b->word) & C_IS_COMPILED) != 0;
	status = compile(b);
	b->object.tool.quiet = b->quiet;
	return status;
}

int
node_source_build(const char *word, enum node_product product, const char *output, bool quiet)
{
	static step_fn *const steps[][7] = {
	    [NODE_PROGRAM] = {compile_perhaps_again, hide_names, link_program, set_facts},
	    [NODE_TESTED] = {start_checked, compile_perhaps_again, hide_names, link_program, set_facts, await_checked},
	    [NODE_LISTED] = {compile_perhaps_again, list_imports, hide_names, link_program, set_facts},
	    [NODE_CHECKED] = {build_checked},
	    [NODE_RACE_DETECTOR] = {compile_for_races, hide_names, link_for_races},
	    [NODE_SIMULATOR] = {compile, doubt_linking, hide_names, link_simulator},
	};

	if (product == NODE_CHECKED && checked_ahead_take(word, output))
		return 0;
	return take_steps(&(struct build){.word = word, .output = output, .quiet = quiet}, steps[product]);
}

/*
 * Takes the steps for the sources of a binary, once in a command. If they fail, nothing is proven of the binary, so it
 * runs as it is.
 */
static void
follow_origin(const char *binary, step_fn *const *steps)
{
	struct arena arena = {0};
	struct c_origin origin;
	const char *change = NULL;
	int status = 0;

	if (c_program_facts(binary) == 0 && c_origin_read(&origin, &arena, binary) &&
	    (change = c_origin_change(&origin, &arena)) == NULL)
		status = take_steps(&(struct build){.word = binary, .quiet = true}, steps);
	if (change != NULL)
		warnx("warning: %s since %s was built. So eddy has only that binary, and cannot check it for memory "
		      "errors. Build it again",
		    change, binary);
	else if (status != 0)
		warnx("warning: %s is not checked for memory errors, since its sources do not compile here", binary);
	if (change != NULL || status != 0)
		c_program_set_facts(binary, UNPROVEN | (change != NULL ? C_IS_STALE : C_LACKS_BUILD));
	arena_free(&arena);
}

void
node_source_examine(const char *binary)
{
	follow_origin(binary, (step_fn *const[]){compile, set_facts, NULL});
}

/* This eddy has the node linked in, but may only use that copy if the binary's sources prove it safe. */
static int
simulate_binary(const char *binary)
{
	static step_fn *const steps[] = {
	    start_checked, compile, set_facts, leave_unless_linked, leave_if_newer, await_checked, NULL};

	follow_origin(binary, steps);
	if ((c_program_facts(binary) & C_IS_COMPILED) != 0)
		return 0;
	warnx(
	    "warning: without its sources, %s runs as a process for each node, and no node_claim() is checked", binary);
	c_program_set_facts(binary, c_program_facts(binary) | UNPROVEN);
	return start_again(&(struct build){0});
}

int
node_source_simulate(const char *word)
{
	static step_fn *const of_source[] = {leave_unless_node, start_checked, compile, set_facts, leave_unless_linked,
	    hide_names, link_simulator, NULL};

	if (!c_program_is_source(word))
		return simulate_binary(word);
	if (node_source_path != NULL)
		return tool_fail(
		    EXIT_ARGUMENTS, "this eddy was built for --node %s, not for %s", node_source_path, word);
	return take_steps(&(struct build){.word = word}, of_source);
}
