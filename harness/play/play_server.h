/*
 * The server of `eddy play`. It listens on 127.0.0.1, and has three addresses: the page at /, the scenario with which
 * the page begins at /scenario, and /ask for the requests of play.h.
 */
#ifndef PLAY_SERVER_H
#define PLAY_SERVER_H

#include "harness/search/scenario.h"

#define PLAY_ANSWER_S 60 /* for one request */

/*
 * Serves the page for a scenario whose program is ready to run. One that has only options stands for the run from their
 * seed. Returns only if it cannot begin, with an exit status.
 */
int play_serve(const struct scenario *, int port);

#endif
