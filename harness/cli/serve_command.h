/* `eddy serve`: shows the store in a browser. */
#ifndef SERVE_COMMAND_H
#define SERVE_COMMAND_H

/* argv[0] is the command's name. Returns only if it could not start. */
int serve_main(int argc, char *argv[]);

#endif
