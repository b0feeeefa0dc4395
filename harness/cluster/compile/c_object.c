/* Runs the compiler, nm(1) and objcopy(1). */
#include "c_object.h"

#include <ctype.h>
#include <errno.h>
#include <limits.h>
#include <regex.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <toolchain.h>

#include "harness/exit.h"
#include "harness/os/file_read.h"

/* These leave a debugger the variables and all callers' frames. */
#define DEBUG "-Og -g -fno-optimize-sibling-calls"

/* A hidden struct program gets this name, since eddy may have a node of its own name in it. */
#define HIDDEN_ENTRY "program_of_the_user"

/* Defines a function for the shell. Unless it gets a plugin, GNU's nm loads all, which takes ten times its own work. */
#define NM "symbols() { nm --plugin=/dev/null \"$@\" 2>/dev/null || nm \"$@\"; }; "

#ifdef __APPLE__
#define SYMBOL_PREFIX "_"
#define SECTIONS      "nm -m" /* lists symbols with their sections */
#else
#define SYMBOL_PREFIX ""
#define SECTIONS      "symbols -f sysv"
#endif

#ifdef __ELF__
#define KNOWS_ASSEMBLER true
#else
#define KNOWS_ASSEMBLER false
#endif
#define ASSEMBLY_BEGINNING ".section .note.GNU-stack,\"\",%progbits\n.data\n"
#define ASSEMBLY_POINTER   ".balign 8\n.globl %s\n%s: .dc.a %s\n"

static const char *
quoted(const struct c_object *o, const char *path)
{
	return tool_quote(o->program->arena, path);
}

int
c_object_begin(struct c_object *o, struct c_program *p, bool quiet)
{
	*o = (struct c_object){.program = p, .tool = {.source = p->name, .missing = TOOL_CC_MISSING, .quiet = quiet}};
	if (p->is_cxx)
		o->tool.missing = "needs a compiler for C++: install g++ or clang, or set CXX";
	return (o->folder = tool_begin()) != NULL ? 0 : EXIT_CRASH;
}

void
c_object_end(struct c_object *o)
{
	if (o->folder != NULL)
		tool_end();
	o->folder = NULL;
}

/* ---- symbols --------------------------------------------------------------- */

/* A line has a name and a letter. Of the thousands of names that C++ exports, none matters. */
static int
read_symbols(struct c_object *o)
{
	struct arena *arena = o->program->arena;
	char *lines;
	const int status = tool_ask(&(struct tool){.source = o->tool.source, .missing = "needs nm: install binutils"},
	    arena_printf(arena, NM "symbols -gP %s", quoted(o, o->path)), "has symbols that cannot be listed", arena,
	    &lines);

	o->exports = o->imports = (struct c_list){0};
	o->exported_data = 0;
	for (char *line; (line = strsep(&lines, "\n")) != NULL;) {
		const char *name = strsep(&line, " ");

		if (line == NULL || *name == '\0' || (*line != 'U' && strstr(name, SYMBOL_PREFIX "_Z") == name))
			continue;
		name += strlen(SYMBOL_PREFIX);
		c_list_add(arena, strchr("Uwv", *line) != NULL ? &o->imports : &o->exports, name);
		o->exported_data += strchr("UwvT", *line) == NULL && strncmp(name, "__", 2) != 0;
	}
	o->has_main = c_list_has(&o->exports, "main");
	return status;
}

const char *
c_object_calls(const struct c_object *o, const char *const *functions)
{
	while (*functions != NULL && !c_list_has(&o->imports, *functions))
		functions++;
	return *functions;
}

/*
 * They are in the sections .data and .bss, or on macOS __data, __bss and __common. Names that begin with two
 * underscores are the compiler's, but for those of compound literals.
 */
int
c_object_variables(const struct c_object *o, struct c_list *names)
{
	struct arena *arena = o->program->arena;
	const char *command = arena_printf(arena,
	    NM SECTIONS " %s 2>/dev/null | sed -nE "
			"-e 's/^(__|[.])compound_?literal[^ |]*/(literals)/' "
			"-e '/^(__|[.])| ___|[.]rel[.]ro/d' -e 's/.*,__(data|bss|common)[)].* _//p' "
			"-e 's/^([^ |]*).*[|]([.][lst]?(data|bss).*|[*]COM[*])$/\\1/p'",
	    quoted(o, o->path));
	char *lines;
	const int status = tool_ask(&(struct tool){.source = o->tool.source, .missing = "needs sed"}, command,
	    "has symbols that cannot be listed", arena, &lines);

	for (const char *name; (name = strsep(&lines, "\n")) != NULL;)
		if (*name != '\0' && strcmp(name, o->entry) != 0)
			c_list_add(arena, names, name);
	return status;
}

/* ---- the entry ------------------------------------------------------------- */

static const char *
name_after_file(const struct c_program *p)
{
	const char *source = p->sources.items[0], *slash = strrchr(source, '/');
	const char *file = slash != NULL ? slash + 1 : source;
	char *name = arena_printf(p->arena, "%.*s_program", (int)(strrchr(file, '.') - file), file);

	for (char *c = name; *c != '\0'; c++)
		if (!isalnum((unsigned char)*c))
			*c = '_';
	return isdigit((unsigned char)*name) ? "node_program" : name;
}

/* Symbols have no types. So this looks for declarations in the code. */
static void
add_declared(const struct c_object *o, const char *code, struct c_list *names)
{
	static const char pattern[] = "struct[[:space:]]+program[[:space:]]+(const[[:space:]]+)?([[:alnum:]_]+)"
				      "[[:space:]]*[=;]";
	struct arena *arena = o->program->arena;
	regmatch_t match[3];
	regex_t regex;

	if (regcomp(&regex, pattern, REG_EXTENDED) != 0)
		return;
	for (; regexec(&regex, code, 3, match, 0) == 0; code += match[0].rm_eo) {
		const char *name = arena_copy(arena, code + match[2].rm_so, (size_t)(match[2].rm_eo - match[2].rm_so));

		if (c_list_has(&o->exports, name))
			c_list_add(arena, names, name);
	}
	regfree(&regex);
}

static void
add_written(const struct c_object *o, const char *source, struct c_list *names)
{
	struct buffer code = {};

	file_read(&code, c_program_path(o->program, source), FILE_READ_ALL);
	add_declared(o, buffer_string(&code), names);
	buffer_free(&code);
}

static int
add_preprocessed(const struct c_object *o, const char *source, struct c_list *names)
{
	const struct c_program *p = o->program;
	char *code;
	const int status =
	    tool_ask(&o->tool, c_program_command(p, "%s -E -P -w %s", c_object_compiler(p), c_program_input(p, source)),
		"does not compile", p->arena, &code);

	if (status == 0)
		add_declared(o, code, names);
	return status;
}

/* Makes the struct program the entry. If a source declares the only data that is exported, no macro hides another. */
static int
find_program(struct c_object *o)
{
	const struct c_program *p = o->program;
	struct c_list names = {0};
	int status = 0;

	o->entry = name_after_file(p);
	if (c_list_has(&o->exports, o->entry))
		return 0;
	for (size_t i = 0; o->exported_data == 1 && i < p->sources.count; i++)
		add_written(o, p->sources.items[i], &names);
	if (names.count == 0)
		for (size_t i = 0; status == 0 && i < p->sources.count; i++)
			status = add_preprocessed(o, p->sources.items[i], &names);
	if (status != 0)
		return status;
	if (names.count == 0)
		return tool_fail(EXIT_CRASH, "%s must define %s'const struct program %s' without 'static'. %s", p->name,
		    o->has_main ? "" : "main(), or ", o->entry, TOOL_CC_MORE_FILES);
	if (names.count > 1)
		return tool_fail(EXIT_CRASH, "%s defines several programs:%s. Keep one, or call one %s", p->name,
		    c_list_join(p->arena, &names, " "), o->entry);
	o->entry = names.items[0];
	return 0;
}

/* ---- compiling ------------------------------------------------------------- */

/*
 * No program must find eddy's headers in place of its own. nm(1) could not read an object for LTO. gnu2x is C23, by the
 * name that the compiler of an autograder on Ubuntu 22.04 knows, too. The compiler would search all the algorithms'
 * folders for each header of the system, which adds half to the time for a small node.
 */
const char *
c_object_compiler(const struct c_program *p)
{
	if (!p->uses_runtime)
		return "$CC " DEBUG " -pthread $CFLAGS $jansson_headers -fno-lto";
	return arena_printf(p->arena,
	    "$CC %s -std=gnu2x " DEBUG " -Wall -Wextra -Wno-unused-parameter $CFLAGS $jansson_headers %s %s -fno-lto",
	    TOOLCHAIN_SANITIZERS, TOOLCHAIN_CFLAGS, p->uses_algorithms ? TOOLCHAIN_ALGORITHMS : "");
}

/* Our own nodes use constexpr, and people copy them. An older compiler's errors do not name the cause. */
static void
explain_constexpr(const struct c_object *o, const char *source)
{
	const struct c_program *p = o->program;
	const char *command = c_program_command(p,
	    "grep -q '^constexpr ' %s && echo 'int one;' | $CC -fsyntax-only -x c - && "
	    "! echo 'constexpr int one = 1;' | $CC -std=gnu2x -fsyntax-only -x c -",
	    quoted(o, source));

	if (!p->is_cxx && !o->tool.quiet &&
	    tool_run(&(struct tool){.source = p->name, .quiet = true}, command, NULL) == 0)
		tool_fail(0,
		    "%s uses C23's constexpr, and your compiler is too old for that. Install GCC 14, Clang 19 or a "
		    "later version, and unset CC",
		    source);
}

static int
compile_sources(struct c_object *o, const char *flags, const char *macro)
{
	struct c_program *p = o->program;
	const char *parts = "", *rules = arena_printf(p->arena, "%s/headers", o->folder);
	int status = 0;

	o->flags = flags;
	o->macro = macro;
	o->path = arena_printf(p->arena, "%s/0.o", o->folder);
	for (size_t i = 0; status == 0 && i < p->sources.count; i++) {
		const char *part = quoted(o, arena_printf(p->arena, "%s/%zu.o", o->folder, i));
		const char *source = *flags != '\0' ? c_program_path(p, p->sources.items[i]) : p->sources.items[i];
		const char *command = c_program_command(p, "%s %s %s -pipe -MMD -MF %s -c -o %s %s",
		    c_object_compiler(p), flags, macro, quoted(o, rules), part, c_program_input(p, source));

		status = tool_run(&o->tool, command, "does not compile");
		if (status != 0)
			explain_constexpr(o, source);
		c_program_add_headers(p, rules);
		parts = arena_printf(p->arena, "%s %s", parts, part);
	}
	if (status == 0 && (p->sources.count > 1 || *p->objects != '\0')) {
		o->path = arena_printf(p->arena, "%s/all.o", o->folder);
		status = tool_run(&o->tool,
		    c_program_command(p, "$CC -r -nostdlib -o %s%s%s", quoted(o, o->path), parts, p->objects),
		    "does not link");
	}
	return status != 0 ? status : read_symbols(o);
}

/* A runtime with its own main(), like that of the tutorial's chapter 8, expects the program's name in PROGRAM. */
int
c_object_compile(struct c_object *o, const char *flags)
{
	int status = compile_sources(o, flags, "");

	if (status != 0)
		return status;
	if (!o->has_main)
		return find_program(o);
	if (o->program->uses_runtime && c_list_has(&o->imports, "PROGRAM") && (status = find_program(o)) == 0)
		status = compile_sources(o, flags, arena_printf(o->program->arena, "-w -DPROGRAM=%s", o->entry));
	o->entry = "main";
	return status;
}

/* ---- renaming -------------------------------------------------------------- */

/* Returns whether the command has worked. Not every system has objcopy(1). */
static bool
change_quietly(const struct c_object *o, const char *command)
{
	return tool_run(&(struct tool){.source = o->tool.source, .quiet = true}, command, NULL) == 0;
}

/*
 * Compiles again, and lets the compiler put a prefix before the symbol of each export but the entry. The names in the
 * source and in its debug information stay. gcc only does that for a function that has a prototype, so it is left out.
 */
static void
compile_with_prefix(struct c_object *o)
{
	struct arena *arena = o->program->arena;
	const char *header = quoted(o, arena_printf(arena, "%s/prefix.h", o->folder));
	struct c_list names = {0};

	for (size_t i = 0; i < o->exports.count; i++) {
		const char *name = o->exports.items[i];

		if (isalpha((unsigned char)*name) && strpbrk(name, ".$") == NULL && strcmp(name, o->entry) != 0)
			c_list_add(
			    arena, &names, arena_printf(arena, "'%s " SYMBOL_PREFIX "of_the_user_%s'", name, name));
	}
	if (names.count > 0 && *o->program->objects == '\0' &&
	    change_quietly(
		o, arena_printf(arena, "printf '#ifdef __clang__\\n#pragma redefine_extname %%s\\n#endif\\n'%s >%s",
		       c_list_join(arena, &names, " "), header)))
		compile_sources(o, o->flags, arena_printf(arena, "%s -w -include %s", o->macro, header));
}

void
c_object_hide(struct c_object *o)
{
	const char *entry = o->has_main ? o->entry : HIDDEN_ENTRY;
	const char *command = arena_printf(o->program->arena,
	    "objcopy --redefine-sym " SYMBOL_PREFIX "%s=" SYMBOL_PREFIX "%s -G " SYMBOL_PREFIX "%s %s", o->entry, entry,
	    entry, quoted(o, o->path));

	if (change_quietly(o, command))
		o->entry = entry;
	else
		compile_with_prefix(o);
}

void
c_object_redirect(const struct c_object *o, const char *const *functions, const char *prefix)
{
	struct arena *arena = o->program->arena;
	const char *command = "objcopy";

	for (; *functions != NULL; functions++)
		if (c_list_has(&o->imports, *functions))
			command = arena_printf(arena, "%s --redefine-sym " SYMBOL_PREFIX "%s=" SYMBOL_PREFIX "%s%s",
			    command, *functions, prefix, *functions);
	change_quietly(o, arena_printf(arena, "%s %s", command, quoted(o, o->path)));
}

/* ---- linking --------------------------------------------------------------- */

void
c_linking_define(struct c_linking *l, const char *name, const char *text)
{
	struct buffer literal = {};

	buffer_append_char(&literal, '"');
	for (const char *c = text; c != NULL && *c != '\0'; c++)
		buffer_printf(&literal, "\\%03o", (unsigned char)*c);
	buffer_append_char(&literal, '"');
	buffer_printf(&l->constants, "__attribute__((used, retain)) const char *const %s = %s;\n", name,
	    text != NULL ? buffer_string(&literal) : "0");
	buffer_printf(&l->assembly, ASSEMBLY_POINTER "1: .asciz %s\n", name, name, text != NULL ? "1f" : "0",
	    buffer_string(&literal));
	buffer_free(&literal);
}

void
c_linking_define_program(struct c_linking *l, const char *name, const struct c_object *o)
{
	buffer_printf(&l->constants, "extern const struct program %s;\nconst struct program *const %s = &%s;\n",
	    o->entry, name, o->entry);
	buffer_printf(&l->assembly, ASSEMBLY_POINTER, name, name, o->entry);
}

void
c_linking_add_main(struct c_linking *l, const struct c_object *o)
{
	if (!o->has_main)
		buffer_printf(&l->glue,
		    "extern const struct program %s;\n"
		    "int node_main(const struct program *, int, char **);\n"
		    "int main(int argc, char **argv) { return node_main(&%s, argc, argv); }\n",
		    o->entry, o->entry);
}

enum home_part
c_object_test_library(const struct c_object *o)
{
	return o->program->uses_algorithms ? HOME_NODE_LIBRARY : HOME_LEAN_LIBRARY;
}

const char *
c_linking_runtime(struct arena *arena, enum home_part library)
{
	return arena_printf(
	    arena, TOOLCHAIN_SANITIZERS " %s %s", tool_quote(arena, home_path(library)), TOOLCHAIN_LIBS);
}

/* Writes the constants and the glue, and frees them. Returns false if the file cannot be written. */
static bool
write_glue(struct c_linking *l, bool as_assembly, const char *path)
{
	FILE *out = fopen(path, "w");

	if (out != NULL)
		fprintf(out, "%s%s", as_assembly ? ASSEMBLY_BEGINNING : buffer_string(&l->constants),
		    buffer_string(as_assembly ? &l->assembly : &l->glue));
	buffer_free(&l->constants);
	buffer_free(&l->assembly);
	buffer_free(&l->glue);
	return out != NULL && fclose(out) == 0;
}

/*
 * Constants alone need no compiler, which takes three times as long as the assembler.
 *
 * On macOS debug information stays in the object, which is removed. With -g the compiler saves it in OUTPUT.dSYM, since
 * the command also has a source. g++ only adds its library if the object comes before that.
 */
int
c_object_link(const struct c_object *o, struct c_linking *l)
{
	const struct c_program *p = o->program;
	const char *glue = arena_printf(p->arena, "%s/glue", o->folder), *output = l->output, *command;
	const bool as_assembly = KNOWS_ASSEMBLER && l->is_temporary && l->glue.length == 0;

	if (!write_glue(l, as_assembly, glue))
		return tool_fail(EXIT_CRASH, "%s: %s", glue, strerror(errno));
	if (output[0] != '/')
		output = arena_printf(p->arena, "%s/%s", c_program_real_name(p->arena, "."), output);
	command = arena_printf(p->arena, "%s -w -std=gnu2x %s -o %s %s -x %s - -x none%s $jansson_folders %s <%s",
	    c_object_compiler(p), l->flags, quoted(o, output), quoted(o, o->path), as_assembly ? "assembler" : "c",
	    p->libraries, l->libraries, quoted(o, glue));
	if (l->is_temporary)
		command = tool_link_quickly(p->arena, command, l->has_harness);
	return tool_run(&o->tool, c_program_command(p, "%s", command),
	    "does not link. " TOOL_CC_MORE_FILES
	    ". Libraries go into LDFLAGS. If a name is defined twice, make yours static");
}
