/*
 * Builds the program of `eddy play` again after each edit. A node in C becomes a part of eddy, so each version needs a
 * process of its own: a worker, which builds it and serves it. The first process is their supervisor. It watches the
 * files, and serves the page while no worker does.
 */
#ifndef PLAY_RELOAD_H
#define PLAY_RELOAD_H

#include "harness/scenario/scenario.h"

/*
 * The job of a worker. It builds the program and calls play_reload_serve(), or says on stderr why it cannot, and
 * returns an exit status. It may also execute another eddy with the same command line.
 */
typedef int play_work_fn(struct scenario *);

/*
 * Runs a worker for each version, until a signal ends eddy. Returns an exit status if the first version cannot be
 * served. Later versions get the flags that the first one has served. In a worker, it only does that worker's job.
 */
int play_reload_run(play_work_fn *, struct scenario *, int port);

/*
 * Call it first. Returns true in an eddy that a worker of a later version has executed. The command line may mean
 * another run by now, so such an eddy does not read it, and passes no scenario to play_reload_run().
 */
bool play_reload_resume(void);

/* The page opens at the moment that this file of a scenario names in a comment, as the page saves it. */
void play_reload_open_as_saved(const char *path);
/* Call it in a worker whose program does not compile. Then the page says so, even for the first version. */
void play_reload_await_edit(void);

/*
 * Serves a scenario whose program is ready to run, until that is edited. One that has only options stands for the run
 * from their seed. Returns an exit status.
 */
int play_reload_serve(const struct scenario *);

#endif
