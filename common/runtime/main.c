/* The main() of every node. The build replaces PROGRAM by the name of the node's struct program. */
#include "host.h"

extern const struct program PROGRAM;

int
main(int argc, char *argv[])
{
	return node_main(&PROGRAM, argc, argv);
}
