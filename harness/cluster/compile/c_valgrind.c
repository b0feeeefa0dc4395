/* Makes a dynamically linked build without optimisation, and reads Memcheck's log. */
#include "c_valgrind.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "c_object.h"
#include "harness/os/os.h"

#define FLAGS "-w -O0 -gdwarf-4" /* Valgrind 3.19 cannot read clang's DWARF 5 */
/* The limit is for a program that goes on after the end of its input. */
#define VALGRIND "timeout --foreground -s KILL 20 valgrind -q --vgdb=no --leak-check=no "
/* Most programs set their memory. To see that takes half the time that it takes to find the origin. */
#define BRIEFLY    "--read-inline-info=no --vex-iropt-level=1 --vex-guest-chase=no"
#define THOROUGHLY "--track-origins=yes --num-callers=40 --fullpath-after="
#define ORIGIN     "Uninitialised value was created by a "

bool
c_valgrind_is_there(void)
{
	char *path = os_find_in_path("valgrind");
	const bool is_there = path != NULL;

	free(path);
	return is_there;
}

/* Returns "FILE:LINE" if a line of the log is a frame in one of the program's files, or else NULL. */
static const char *
place_of(const struct c_program *p, const char *line)
{
	const char *start = strstr(line, " (/"), *colon = strrchr(line, ':'), *path;

	if (start == NULL || colon == NULL || colon < start)
		return NULL;
	start += strlen(" (");
	path = c_program_real_name(p->arena, arena_copy(p->arena, start, (size_t)(colon - start)));
	if (path == NULL || !c_list_has(&p->files, path))
		return NULL;
	return arena_printf(p->arena, "%s:%ld", strrchr(path, '/') + 1, strtol(colon + 1, NULL, 10));
}

/*
 * A report has a title and the frames of the use. It may go on with the frames that allocated the address, and with
 * ORIGIN and its frames. A line with nothing but the process id ends it.
 */
static const char *
read_log(const struct c_program *p, char *log)
{
	const char *use = NULL, *origin = NULL;
	bool is_use = true;

	for (const char *line; (line = strsep(&log, "\n")) != NULL;) {
		const char *place = place_of(p, line);

		if (strstr(line, ORIGIN) != NULL)
			origin = strstr(line, ORIGIN "stack") != NULL ? "a local variable of this function"
								      : "memory that was allocated here";
		else if (line[strspn(line, "=0123456789 ")] == '\0')
			use = origin = NULL, is_use = true;
		else if (strstr(line, " Address 0x") != NULL)
			is_use = false;
		else if (place != NULL && origin != NULL)
			return arena_printf(p->arena, "%s: Valgrind says: %s was never set, but is used%s%s", place,
			    origin, use != NULL ? " at " : "", use != NULL ? use : "");
		else if (use == NULL && is_use)
			use = place;
	}
	return NULL;
}

static bool
build(struct c_object *o)
{
	struct arena *arena = o->program->arena;
	struct c_linking linking = {.flags = FLAGS,
	    .libraries = c_linking_runtime(arena, HOME_NODE_LIBRARY),
	    .output = arena_printf(arena, "%s/node", o->folder),
	    .is_temporary = true};

	if (c_object_compile(o, FLAGS) != 0)
		return false;
	if (!o->has_main)
		c_object_hide(o);
	c_linking_add_main(&linking, o);
	return c_object_link(o, &linking) == 0;
}

/* Returns the log, or NULL. */
static char *
run(const struct c_object *o, const char *flags, const char *arguments, const char *input)
{
	struct arena *arena = o->program->arena;
	const char *command = arena_printf(arena,
	    "cd %s && mkdir run || exit; (cd run && " VALGRIND
	    "%s --log-file=../log ../node %s <../input >/dev/null 2>&1); rm -rf run; cat log",
	    tool_quote(arena, o->folder), flags, arguments);
	FILE *file = fopen(arena_printf(arena, "%s/input", o->folder), "we");
	char *log;

	if (file == NULL)
		return NULL;
	fputs(input, file);
	return fclose(file) == 0 && tool_ask(&o->tool, command, NULL, arena, &log) == 0 ? log : NULL;
}

const char *
c_valgrind_find(struct arena *arena, const char *word, const char *arguments, const char *input)
{
	struct c_program program;
	struct c_object object;
	const char *finding = NULL, *log;

	if (c_program_open(&program, arena, word) != 0 || c_object_begin(&object, &program, true) != 0)
		return NULL;
	if (build(&object) && (log = run(&object, BRIEFLY, arguments, input)) != NULL && *log != '\0')
		finding = read_log(&program, run(&object, THOROUGHLY, arguments, input));
	c_object_end(&object);
	return finding;
}
