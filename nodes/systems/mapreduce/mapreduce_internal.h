/* The messages and the state of MapReduce. Section numbers are from the paper. */
#ifndef MAPREDUCE_INTERNAL_H
#define MAPREDUCE_INTERNAL_H

#include <sys/queue.h>

#include "mapreduce.h"

constexpr int TICK_MS = 50;      /* how often a coordinator with jobs looks at the clock */
constexpr int REPEAT_MS = 300;   /* it repeats its pings, and each order that is not done */
constexpr int FAILURE_MS = 1000; /* a worker that does not answer for so long has failed */
constexpr int BACKUP_MS = 100;   /* a task gets a backup when it has run for twice its time, and this much more */
constexpr int KEEP_MS = 5000;    /* no job lasts so long, so any order makes a worker forget older tasks */
constexpr int WORK_MAX = 4096;   /* tasks that a worker keeps; it ignores further orders */

constexpr int NOBODY = -1; /* in place of a node's index */

enum task_kind { TASK_MAP, TASK_REDUCE, TASK_KINDS };

/* ---- messages ---------------------------------------------------------------- */

/* All may be lost, late or doubled. An order is repeated until it is done, and a repeated one is answered again. */
enum mapreduce_type {
	/* From a coordinator to a worker, and back. */
	RUN_MAP,      /* {job, map, ms, reducers, split} */
	MAP_DONE,     /* {job, map}: the output is at the sender */
	RUN_REDUCE,   /* {job, reduce, ms, locations} */
	REDUCE_DONE,  /* {job, reduce, output} */
	FETCH_FAILED, /* {job, map, holder}: that node does not deliver the output of this map task */
	FORGET,       /* {job}: it is over */
	PING,
	PONG,
	/* From the worker of a reduce task to that of a map task, and back. */
	FETCH,  /* {coordinator, job, map, reduce} */
	REGION, /* the same with {pairs}, or without if the sender does not have them */
};

struct mapreduce_message {
	int from;
	int coordinator; /* with `job`, it names a job */
	int64_t job;     /* drawn at random, so that no message from before a restart fits a new job */
	int map, reduce; /* the numbers of tasks, from 0 */
	int ms, reducers;
	const char *split;
	json_t *locations; /* by map task: the id of the node that has its output, or null */
	json_t *pairs;     /* {key: [value, ...]} */
	json_t *output;    /* {key: value} */
	int holder;
};

typedef void mapreduce_handler_fn(struct mapreduce *, const struct mapreduce_message *);

/* ---- the coordinator (3.2) ----------------------------------------------------- */

constexpr int ATTEMPTS = 2; /* of a task at a time: one, and its backup */

struct attempt {
	int worker; /* NOBODY: there is no such attempt */
	int64_t began_ms, sent_ms;
};

/* It is completed if it has a location, and otherwise in progress if it has an attempt, or else idle. */
struct task {
	struct attempt attempts[ATTEMPTS];
	int location; /* the worker whose output counts, or NOBODY */
};

struct job {
	TAILQ_ENTRY(job) entry;
	int64_t id;
	struct request *client;
	json_t *splits;
	int ms;
	struct task *tasks[TASK_KINDS];
	int counts[TASK_KINDS];    /* M and R */
	int completed[TASK_KINDS]; /* of these */
	bool *involved;            /* by node: it has got a task */
	bool *excluded;            /* by node: it gets no more, since a fetch has failed */
	bool maps_here;            /* after that, this node does the map tasks: all its workers can reach it */
	json_t *result;            /* the outputs of the completed reduce tasks */
};

/* What a coordinator knows of a worker. */
struct worker {
	bool busy[TASK_KINDS]; /* it has one task of each kind at most, so a waiting reduce task blocks no map task */
	int64_t asked_ms;      /* of the first ping since its last pong; -1: there was none */
	bool has_failed;
};

/* ---- the worker ------------------------------------------------------------------ */

/* What a reduce task needs of one map task. */
struct input {
	json_t *pairs;    /* NULL: not fetched yet */
	int holder;       /* NOBODY: the map task is not completed */
	int64_t asked_ms; /* when this holder was first asked */
};

/* An attempt of a task, at its worker. */
struct work {
	TAILQ_ENTRY(work) entry;
	int coordinator;
	int64_t job;
	enum task_kind kind;
	int number, ms;
	int64_t began_ms;
	enum { NEW, FETCHING, READY, RUNNING, DONE } state;

	char *split; /* TASK_MAP */
	int reducers;
	struct input *inputs; /* TASK_REDUCE, by map task */
	int input_count;

	json_t *output; /* DONE. Of a map task: an array with the pairs of each region */
};

/* ---- both ------------------------------------------------------------------------- */

struct mapreduce {
	struct node *node;
	struct mapreduce_config config;
	json_t *own_messages; /* the bodies that this node has sent to itself, and not yet received */

	TAILQ_HEAD(, job)
	jobs; /* the oldest first */
	int job_count;
	struct worker *workers; /* by node, this one included */
	uint64_t ticker;        /* runs while there are jobs */
	int64_t pinged_ms;

	TAILQ_HEAD(, work)
	work; /* the oldest first */
	int work_count;
	struct work *running; /* the processor does one task at a time; NULL: it is free */
	uint64_t finisher;    /* the timer that ends it */
};

/* messages.c. A message to the node itself arrives at once, but after the current handler. */
void mapreduce_send(struct mapreduce *, int to, enum mapreduce_type, const struct mapreduce_message *);

/* coordinator.c */
mapreduce_handler_fn mapreduce_on_map_done, mapreduce_on_reduce_done, mapreduce_on_fetch_failed, mapreduce_on_pong;
/* Frees a job, and does not answer its client. */
void mapreduce_free_job(struct mapreduce *, struct job *);

/* scheduler.c */
/* Gives idle tasks to free workers, and then backups. */
void mapreduce_schedule(struct mapreduce *);
/* Sends the order for an attempt, for the first time or again. */
void mapreduce_order(struct mapreduce *, struct job *, enum task_kind, int number, struct attempt *);
/* Gives up an attempt, if there is one, so that its worker is free. */
void mapreduce_end_attempt(struct mapreduce *, enum task_kind, struct attempt *);

/* worker.c */
mapreduce_handler_fn mapreduce_on_run_map, mapreduce_on_run_reduce, mapreduce_on_fetch, mapreduce_on_region,
    mapreduce_on_forget, mapreduce_on_ping;
/* Removes and frees an attempt. The caller sees to the processor. */
void mapreduce_free_work(struct mapreduce *, struct work *);

#endif
