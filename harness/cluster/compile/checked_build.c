/* Tries one set of checks after another. The compiler's messages are dropped, since the plain build has shown them. */
#include "checked_build.h"

#include <err.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

#include "c_origin.h"
#include "common/checked/checked_lines.h"
#include "harness/exit.h"
#include "harness/os/file_read.h"

/* Of -fsanitize=undefined, this leaves out the checks of pointers. AddressSanitizer words those errors better. */
#define SANITIZERS \
	"-fsanitize=address,bounds,integer-divide-by-zero,shift,signed-integer-overflow,float-cast-overflow,builtin"
#define WRAPPERS "-DCHECKED_CALLER -include \"$home\"/common/checked/checked.h"
#define UNTYPED  WRAPPERS " -DCHECKED_WITHOUT_TYPES"

/* A variable that was never set then has the same useless value in each run. Older compilers lack this flag. */
#define PATTERN "-ftrivial-auto-var-init=pattern"

#define NO_SANITIZER "AddressSanitizer, which does not work here: only JSON values and calls are checked"

static const struct attempt {
	enum checked_kind kind;
	const char *sanitizers, *flags;
	const char *lacks; /* NULL: nothing that a user would miss */
	bool keeps_names;  /* for a library that calls the program */
} attempts[] = {
    {CHECKED_KIND_RUNTIME, SANITIZERS, "-O0 " PATTERN " " WRAPPERS, .lacks = NULL},
    {CHECKED_KIND_RUNTIME, SANITIZERS, "-Og " WRAPPERS, .lacks = NULL},
    {CHECKED_KIND_RUNTIME, "", "-Og " WRAPPERS, .lacks = NO_SANITIZER},
    {CHECKED_KIND_RUNTIME, SANITIZERS, "-Og " UNTYPED,
	.lacks = "the types in formats: put each compound literal among their arguments in parentheses"},
    {CHECKED_KIND_RUNTIME, SANITIZERS, "-Og",
	.lacks = "its formats and calls, since it does not compile if jansson's functions are macros"},
    {CHECKED_KIND_SANITIZERS, SANITIZERS, "-O0 " PATTERN, .lacks = NULL},
    {CHECKED_KIND_SANITIZERS, SANITIZERS, "-Og", .lacks = NULL},
    {CHECKED_KIND_SANITIZERS, SANITIZERS, "-Og", .keeps_names = true},
};

/* Functions of other libraries. Each list ends with NULL. */
static const char *const beyond_hooks[] = {"pthread_create", "thrd_create", "fork", "json_set_alloc_funcs", NULL};
static const char *const hiding_pointers[] = {
    "mmap", "mmap64", "sbrk", "pthread_setspecific", "makecontext", "epoll_ctl", NULL};
static const char *const seeding[] = {"srand", "srandom", "initstate", NULL};

static const char *const guarded[] = {
#define GUARD(type, name, ...) #name,
#include "common/checked/checked_guards.h"
    GUARD_OTHERS, NULL};

/* It is put together here, since eddy's own binary must not have it. */
static const char *
kind_prefix(struct arena *arena)
{
	return arena_printf(arena, "eddy %s build of kind ", "checked");
}

enum checked_kind
checked_build_kind(const char *binary)
{
	struct arena arena = {0};
	const char *number = c_origin_find(&arena, binary, kind_prefix(&arena));
	const enum checked_kind kind = number != NULL ? strtol(number, NULL, 10) : CHECKED_KIND_UNKNOWN;

	arena_free(&arena);
	return kind;
}

bool
checked_build_has_sanitizer(const char *binary)
{
	struct arena arena = {0};
	const bool has =
	    c_origin_find(&arena, binary, arena_printf(&arena, "__asan_%s", "version_mismatch_check")) != NULL;

	arena_free(&arena);
	return has;
}

/* Adds checked_main.h. For the usual node, eddy comes with its object file; the sandbox of a lab lacks that. */
static void
add_main(struct c_linking *l, const struct c_object *o, const struct attempt *attempt)
{
	struct arena *arena = o->program->arena;
	const bool has_hooks = attempt->kind == CHECKED_KIND_RUNTIME;
	const bool is_unseeded = c_list_has(&o->imports, "rand") && c_object_calls(o, seeding) == NULL;
	const char *usual = home_path(HOME_CHECKED_MAIN);

	if (has_hooks && attempt->sanitizers[0] != '\0' && !is_unseeded && file_is_regular(usual)) {
		l->libraries = arena_printf(arena, "%s %s", tool_quote(arena, usual), l->libraries);
		return;
	}
	buffer_append_string(
	    &l->glue, "#define CHECKED_FILES checked_files\n#define CHECKED_SEES_ALL checked_sees_all\n");
	if (has_hooks)
		buffer_printf(
		    &l->glue, "#define CHECKED_PROGRAM checked_program\n#define CHECKED_UNSEEDED %d\n", is_unseeded);
	else
		c_linking_add_main(l, o);
	buffer_append_string(&l->glue, "#include <common/checked/checked_main.h>\n");
}

/* Without its hooks, the runtime keeps pointers where no search for leaks finds them. */
static int
link_program(const struct c_object *o, const struct attempt *attempt, const char *output)
{
	struct arena *arena = o->program->arena;
	const bool has_hooks = attempt->kind == CHECKED_KIND_RUNTIME;
	const bool sees_all = c_object_calls(o, hiding_pointers) == NULL && has_hooks == o->program->uses_runtime;
	struct c_linking linking = {
	    .flags = arena_printf(arena, "-g -O0 -I\"$home\" %s " TOOL_CC_FIXED_ADDRESS, attempt->sanitizers),
	    .libraries = c_linking_runtime(arena, c_object_test_library(o)),
	    .output = output,
	    .is_temporary = true};

	c_linking_define(&linking, "checked_kind", arena_printf(arena, "%s%d", kind_prefix(arena), attempt->kind));
	c_linking_define(
	    &linking, "checked_files", arena_printf(arena, "%s\n", c_list_join(arena, &o->program->files, "\n")));
	c_linking_define(&linking, "checked_sees_all", sees_all ? "yes" : NULL);
	if (has_hooks)
		c_linking_define_program(&linking, "checked_program", o);
	add_main(&linking, o, attempt);
	return c_object_link(o, &linking);
}

/*
 * The kernel may keep AddressSanitizer from working. A class builds under a limit on addresses, and there this must not
 * try: it would give a submission's constructors the rights of the compiler.
 */
static int
try_start(const struct c_object *o, const char *output)
{
	struct arena *arena = o->program->arena;
	struct rlimit limit;

	if (getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY)
		return 0;
	return tool_run(
	    &o->tool, arena_printf(arena, CHECKED_TRIAL_VARIABLE "=1 PATH=. %s", tool_quote(arena, output)), NULL);
}

/* C++ shares the names of templates with its library. Other libraries have some names of jansson, but no json_delete.
 */
static int
finish(struct c_object *o, const struct attempt *attempt, const char *output)
{
	const char *obstacle = o->has_main ? NULL : c_object_calls(o, beyond_hooks);
	int status;

	if (!o->program->is_cxx && !attempt->keeps_names)
		c_object_hide(o);
	if (attempt->kind == CHECKED_KIND_SANITIZERS && c_list_has(&o->imports, "json_delete"))
		c_object_redirect(o, guarded, GUARD_PREFIX);
	status = link_program(o, attempt, output);
	if (status == 0 && attempt->sanitizers[0] != '\0')
		status = try_start(o, output);
	if (status == 0 && attempt->lacks != NULL)
		warnx("%s is checked without %s", o->program->name, attempt->lacks);
	if (status == 0 && obstacle != NULL)
		warnx("%s is checked only by the sanitizers, since it calls %s()", o->program->name, obstacle);
	return status;
}

static int
give_up(const struct c_object *o, const char *reason)
{
	return tool_fail(EXIT_CRASH, "%s is not checked for memory errors, since %s", o->program->name, reason);
}

/*
 * Returns whether the program brings its own node.h and its own main(). This must be known before the wrappers are
 * tried: they include eddy's node.h, which would silently replace a header with the same include guard.
 */
static bool
has_own_runtime(struct c_object *o)
{
	return o->program->has_own_node_h && c_object_compile(o, "-w") == 0 && o->has_main;
}

int
checked_build(struct c_object *o, const char *output)
{
	enum checked_kind kind = o->program->uses_runtime ? CHECKED_KIND_RUNTIME : CHECKED_KIND_SANITIZERS;

	o->tool.quiet = true;
	if (kind == CHECKED_KIND_RUNTIME && has_own_runtime(o))
		kind = CHECKED_KIND_SANITIZERS;
	for (const struct attempt *a = attempts; a < attempts + sizeof(attempts) / sizeof(attempts[0]); a++) {
		int status;

		if (a->kind != kind)
			continue;
		status = c_object_compile(
		    o, arena_printf(o->program->arena, "-w -g -fno-omit-frame-pointer %s %s", a->sanitizers, a->flags));
		if (o->has_main && c_list_has(&o->exports, "malloc"))
			return give_up(o, "it has its own malloc()");
		if (o->has_main || c_object_calls(o, beyond_hooks) != NULL)
			kind = CHECKED_KIND_SANITIZERS;
		if (status == 0)
			status = a->kind == kind ? finish(o, a, output) : EXIT_CRASH;
		if (status != EXIT_CRASH)
			return status;
	}
	return give_up(o, "it does not build or start with the checks");
}
