/* `eddy play` serves a page on which people play with a simulated cluster (docs/reference/play.md). */
#ifndef PLAY_COMMAND_H
#define PLAY_COMMAND_H

/* argv[0] is "play". Returns an exit status, unless it serves until a signal ends it. */
int play_main(int argc, char *argv[]);

#endif
