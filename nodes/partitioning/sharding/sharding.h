/*
 * A linearizable key-value store whose keys are spread over several Raft groups (raft.h).
 *
 * Keys belong to 8 shards, and each shard to one replica group. With six nodes or more, each group has three to five
 * nodes of its own, and a node stores only the shards of its group. One more Raft group, the controller, decides which
 * groups take part and moves shards between them. Any node takes any request, and passes it on to the shard's owner.
 *
 * A program keeps a struct sharding in its state, and hands its messages to the functions below.
 * nodes/partitioning/lin-kv-sharded.c is that program, and README.md in this folder is a tour through the files.
 */
#ifndef SHARDING_H
#define SHARDING_H

#include "raft.h"

struct sharding; /* one node's part in the store */

struct sharding_options {
	int64_t move_every_ms; /* between moves that no change of the groups calls for; 0: there are none */
	bool everywhere;       /* put every group on every node, as with fewer than six nodes */
};

/* Starts this node's part, in the program's start(). The options are copied. With --data-dir it restores its groups. */
struct sharding *sharding_new(struct node *, const struct sharding_options *);
/* Ends it, in the program's stop(). */
void sharding_free(struct sharding *);

/*
 * Returns the reply to a client's command (borrowed), or NULL if the node is ending. Call it in a task (task.h). The
 * command is one of kv_machine.h whose key has this text. If it writes and its request has a session, it should have
 * that request's "tag" (client_sessions.h).
 */
json_t *task_sharding_submit(struct sharding *, const char *key, json_t *command);
/*
 * Makes an administrator's change (borrowed, from raft_member_change()), and returns the reply in the same way. The
 * change concerns the whole group of its node.
 */
json_t *task_sharding_change(struct sharding *, const json_t *change);
/* Returns the reply to the body (borrowed) of another node's "shard_request" in the same way. */
json_t *task_sharding_serve(struct sharding *, json_t *request);
/* Returns the answer to another node's "shard_layout", as a quorum_answer_fn does (quorum.h). */
json_t *sharding_witness(struct sharding *, const json_t *question);
/* Takes a message of any type in RAFT_ROUTES. */
void sharding_receive(struct sharding *, const struct message *);

/* For the program's describe(): this node's groups with their shards, and the configuration as far as it knows it. */
json_t *sharding_describe(struct sharding *);

#endif
