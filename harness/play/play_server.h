/*
 * The server of `eddy play`. It listens on 127.0.0.1, and has these addresses:
 *
 *	/		the page
 *	/program	the state of the program, as a line of JSON (page/server.js)
 *	/scenario	the scenario with which the page begins
 *	/ask?VERSION	a request of play.h; without a version, for the present one
 *
 * Each edit of the program makes a new version. If a request is for another version, or a file changes before its run
 * is over, the whole answer is a line of the type "changed".
 */
#ifndef PLAY_SERVER_H
#define PLAY_SERVER_H

#include <stdatomic.h>

#include <sys/types.h>

#include "harness/cli/serve_address.h"
#include "harness/cluster/compile/watched.h"
#include "play.h"

#define PLAY_ANSWER_S    60    /* for one request */
#define PLAY_PROBLEM_MAX 16384 /* the bytes of a compiler's output that the page gets */
#define PLAY_TICK_MS     100   /* between two looks at the program's files */

/* What all processes of `eddy play` share (play_reload.h). */
struct play_site {
	pid_t supervisor;
	struct serve_address address;
	int listener, port;
	char head[PLAY_REQUEST_MAX], scenario[PLAY_REQUEST_MAX]; /* "" until the first version is built */

	int64_t newest;        /* the version that is being built, or was built last */
	_Atomic int64_t ready; /* the version that a worker serves; 0: none */
	char edited[PATH_MAX]; /* the file whose change has made the newest version; "": it is the first */
	atomic_bool is_broken; /* the newest version does not build */
	bool awaits_edit;      /* the first version has failed for a reason that an edit can end */
	char problem[PLAY_PROBLEM_MAX];
	int files; /* the descriptor of watched_open() */
};

/* Waits a tick for a connection, and has a child answer it. `version` is the one that this process can run, or 0. */
void play_serve_next(const struct play_site *, int64_t version);

#endif
