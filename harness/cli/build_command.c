/* The command line of `eddy build`. node_source.c does the work. */
#include "build_command.h"

#include <libgen.h>
#include <stdio.h>
#include <string.h>

#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/exit.h"
#include "harness/options/flag_parser.h"

static const char usage[] =
    "usage: eddy build [--sim | --checked | --imports] [-o FILE] NODE.c [OTHER.c...]\n"
    "Compiles a C node. The node must define one struct program for eddy's runtime, or have its own main().\n"
    "  -o, --output FILE   the program to make (default: NODE, or NODE-sim, in this folder)\n"
    "  --sim               make a copy of eddy with the node linked in, for a debugger or another machine\n"
    "  --checked           make the checked build, which stops at a memory error and names its line\n"
    "  --imports           also write the names that the node imports from libraries to FILE.imports\n"
    "CC names the compiler; CFLAGS and LDFLAGS are added to its flags.\n";

struct arguments {
	const char *output;
	bool sim, checked, imports;
};

static const struct flag own_flags[] = {
    {FLAG_TEXT("output", offsetof(struct arguments, output)), .letter = 'o'},
    {FLAG_SWITCH("sim", offsetof(struct arguments, sim))},
    {FLAG_SWITCH("checked", offsetof(struct arguments, checked))},
    {FLAG_SWITCH("imports", offsetof(struct arguments, imports))},
    {FLAG_HELP},
    {0},
};

static int
bad(const char *problem, const char *word)
{
	fprintf(stderr, "eddy build: %s%s (see --help)\n", problem, word);
	return EXIT_ARGUMENTS;
}

static int
build(struct arena *arena, char *const *words, enum node_product product, const char *output)
{
	const char *source, *name;
	int count = 0;

	for (; words[count] != NULL; count++)
		if (!c_program_is_source(words[1] == NULL ? bin_source_expand(arena, words[0]) : words[count]))
			return bad("expected a C file, such as my-node.c, instead of ", words[count]);
	if (output != NULL && (output[0] == '\0' || c_program_is_source(output)))
		return bad("-o names the program to make, not a C file: ", output);
	source = bin_source_expand(arena, c_program_join(arena, words, &count));
	name = basename(arena_printf(arena, "%s", c_program_split(arena, source).items[0]));
	if (output == NULL)
		output = arena_printf(
		    arena, "%.*s%s", (int)(strrchr(name, '.') - name), name, product == NODE_SIMULATOR ? "-sim" : "");
	return node_source_build(source, product, output, false);
}

static enum node_product
product_of(const struct arguments *a)
{
	if (a->sim || a->checked)
		return a->sim ? NODE_SIMULATOR : NODE_CHECKED;
	return a->imports ? NODE_LISTED : NODE_PROGRAM;
}

int
build_main(int argc, char *argv[])
{
	const struct command_syntax syntax = {
	    .usage = usage, .flags = own_flags, .hint = "put compiler flags in CFLAGS"};
	struct arguments a = {0};
	struct arena arena = {0};
	int status;
	char **words = command_flags_parse(&syntax, &a, argc, argv, &status);

	if (words == NULL)
		return status;
	if (words[0] == NULL)
		return bad("expected at least one C file", "");
	if (a.sim && a.checked)
		return bad("--sim and --checked make different programs: give one of them", "");
	if (a.imports && (a.sim || a.checked))
		return bad("--imports is for the plain build: leave out ", a.sim ? "--sim" : "--checked");
	status = build(&arena, words, product_of(&a), a.output);
	arena_free(&arena);
	return status;
}
