/* The command line of `eddy build`. node_source.c does the work. */
#include "build_command.h"

#include <getopt.h>
#include <stdio.h>

#include "common/runtime/buffer.h"
#include "harness/compile/node_source.h"
#include "harness/exit.h"

static const char usage[] =
    "usage: eddy build [--sim] [-o FILE] NODE.c\n"
    "Compiles a node in C with eddy's runtime. my-node.c must define my_node_program.\n"
    "  -o, --output FILE   the program to make (default: NODE, or NODE-sim, in this folder)\n"
    "  --sim               make an eddy with the node in it, for a debugger or another machine\n"
    "CC names the compiler; CFLAGS and LDFLAGS are added to its flags.\n";

static int
bad(const char *problem, const char *word)
{
	fprintf(stderr, "eddy build: %s%s (see --help)\n", problem, word);
	return EXIT_ARGUMENTS;
}

static int
build(const char *source, enum node_product product, const char *output)
{
	const char *slash = strrchr(source, '/'), *name = slash != NULL ? slash + 1 : source;
	struct buffer usual = {0};
	int status;

	if (output != NULL && (output[0] == '\0' || node_source_is(output)))
		return bad("-o names the program to make, and no C file: ", output);
	buffer_printf(&usual, "%.*s%s", (int)strcspn(name, "."), name, product == NODE_SIMULATOR ? "-sim" : "");
	status = node_source_build(source, product, output != NULL ? output : buffer_string(&usual));
	buffer_free(&usual);
	return status;
}

int
build_main(int argc, char *argv[])
{
	static const struct option flags[] = {{"output", required_argument, NULL, 'o'}, {"sim", no_argument, NULL, 's'},
	    {"help", no_argument, NULL, 'h'}, {0}};
	enum node_product product = NODE_PROGRAM;
	const char *output = NULL;

	for (int flag; (flag = getopt_long(argc, argv, ":o:h", flags, NULL)) != -1;) {
		if (flag == 'h')
			return fputs(usage, stdout), 0;
		if (flag == 'o')
			output = optarg;
		else if (flag == 's')
			product = NODE_SIMULATOR;
		else if (flag == ':')
			return bad("FILE is missing after ", argv[optind - 1]);
		else
			return bad("flags of the compiler go into CFLAGS; unknown flag ",
			    optopt != 0 ? (char[]){'-', (char)optopt, '\0'} : argv[optind - 1]);
	}
	if (argc - optind != 1)
		return bad("expected one C file", "");
	return build(argv[optind], product, output);
}
