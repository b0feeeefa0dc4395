/*
 * MapReduce runs two functions of yours on a cluster whose machines may fail or be slow.
 *
 * A job's input is M splits. A map task turns one split into pairs of a key and a value, and keeps them at its worker,
 * in R regions by the hash of the key. A reduce task fetches one region from each map task, and combines the values of
 * each key. The node that a client asks is the job's coordinator, which the paper calls the master. It hands out the
 * tasks. Every node is also a worker, for all coordinators.
 *
 * Both functions must be deterministic. Then a task may run any number of times, anywhere, provided that the output of
 * only one attempt is used. All tolerance of faults follows from that: README.md says how.
 *
 *	s->engine = mapreduce_new(n, &config);          in start()
 *	mapreduce_receive(s->engine, m);                in the handler that you give to MAPREDUCE_ROUTES
 *	mapreduce_run(s->engine, m, splits, ms);        in the handler of a client's request
 *	mapreduce_free(s->engine);                      in stop()
 *
 * Source: Dean and Ghemawat, MapReduce: Simplified Data Processing on Large Clusters (OSDI 2004).
 */
#ifndef MAPREDUCE_H
#define MAPREDUCE_H

#include "node.h"

#define MAPREDUCE_SPLITS_MAX   256
#define MAPREDUCE_BYTES_MAX    (1 << 20) /* of all splits of a job */
#define MAPREDUCE_REDUCERS_MAX 64
#define MAPREDUCE_TASK_MS_MAX  1000
#define MAPREDUCE_JOBS_MAX     64 /* that one coordinator runs at a time */

struct mapreduce;        /* one node's coordinator and worker */
struct mapreduce_output; /* of a map task that is running */

struct mapreduce_config {
	/* Calls mapreduce_emit() for each pair that a split yields. */
	void (*map)(const char *split, struct mapreduce_output *);
	/* Gets all values of a key, as an array in the order of the splits. Returns a new value. */
	json_t *(*reduce)(const char *key, const json_t *values);
	/* Must answer the client. `result` is borrowed: an object with the reduced value of each key. */
	void (*on_result)(struct request *client, json_t *result);
	int reducers; /* R, from 1 to MAPREDUCE_REDUCERS_MAX */

	/* For experiments. */
	bool is_straggler;     /* this node's tasks take ten times as long */
	bool no_backups;       /* wait for stragglers (3.6) */
	bool no_atomic_commit; /* unsafe: every attempt of a reduce task adds its output to the result (3.3) */
};

/* Copies the configuration. Nothing is stored on disk. */
struct mapreduce *mapreduce_new(struct node *, const struct mapreduce_config *);
/* Call it in stop(), and only there. Does nothing with NULL. */
void mapreduce_free(struct mapreduce *);

/*
 * Begins a job for a client's request. `splits` (borrowed) must be an array of strings. Each task takes `ms`, which
 * stands for the work of a real one. Beyond the limits above the client gets error 12, or error 11 if there are too
 * many jobs. A job that is not done at the request's deadline is dropped.
 */
void mapreduce_run(struct mapreduce *, const struct message *, json_t *splits, int64_t ms);

/* For config.map(): adds a pair. Copies the key, which must be UTF-8, and steals the value. */
void mapreduce_emit(struct mapreduce_output *, const char *key, json_t *value);

/* Takes a message of any type in MAPREDUCE_ROUTES. Ignores one that is malformed. */
void mapreduce_receive(struct mapreduce *, const struct message *);

#define MAPREDUCE_ROUTES(handler)                                                                       \
	{"run_map", handler}, {"map_done", handler}, {"run_reduce", handler}, {"reduce_done", handler}, \
	    {"fetch", handler}, {"region", handler}, {"fetch_failed", handler}, {"forget", handler},    \
	    {"ping", handler},                                                                          \
	{                                                                                               \
		"pong", handler                                                                         \
	}

/* Returns a new object with the jobs, the failed workers and this worker's tasks, for a program's describe(). */
json_t *mapreduce_describe(const struct mapreduce *);

#endif
