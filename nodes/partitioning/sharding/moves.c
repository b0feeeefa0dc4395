/*
 * Moving shards. The controller's leader makes one move at a time. Move number k consists of five commands:
 *
 *	plan		controller	move k		the shard goes from this group to that one
 *	freeze		old owner	step 2k		stop serving it; the reply has its values and sessions
 *	install		new owner	step 2k		take these, and serve it
 *	drop		old owner	step 2k + 1	forget them
 *	finish		controller	move k		the old owner is no longer needed
 *
 * Why it works. Each command is committed before the next one is proposed. So at most one group serves a shard at any
 * time, and it has every write of the earlier owners. A group ignores a step unless its number is higher than the last
 * one for that shard. So a new leader can repeat an unfinished move, and an old leader's late command does no harm. A
 * group that has left and come back has forgotten those numbers, so each step also names the era that it is meant for.
 */
#include "sharding_internal.h"
#include "task.h"

/* Commits a command (stolen) of the controller. Its outcome shows in this node's copy of the configuration. */
static void
tell_controller(struct sharding *s, json_t *command)
{
	json_decref(task_raft_propose(s->controller.raft, command));
}

/* Commits a step. Returns the group's reply about the shard (a new reference), or NULL after an error. */
static json_t *
commit_step(struct sharding *s, const struct configuration *c, int group, int shard, struct step step)
{
	json_auto_t *command = replica_step(shard, &step);
	json_auto_t *reply =
	    task_sharding_call(s, &(struct call){.group = group, .era = c->eras[group], .command = command});

	return json_incref(json_object_get(reply, "shard"));
}

/* Makes a shard's last move, or what is left of it. */
static void
move_shard(struct sharding *s, int shard)
{
	const struct configuration c = s->controller.configuration; /* a copy: the original changes while we wait */
	const struct plan plan = c.plans[shard];
	const int64_t k = plan.move;
	json_auto_t *frozen = NULL;
	json_auto_t *installed = NULL;
	json_auto_t *dropped = NULL;

	frozen = commit_step(s, &c, plan.from, shard, (struct step){.kind = FREEZE, .number = 2 * k, .heir = plan.to});
	if (json_object_get(frozen, "values") == NULL)
		return;

	installed = commit_step(s, &c, plan.to, shard,
	    (struct step){.kind = INSTALL,
		.number = 2 * k,
		.values = json_object_get(frozen, "values"),
		.sessions = json_object_get(frozen, "sessions")});
	if (installed == NULL)
		return;

	dropped = commit_step(s, &c, plan.from, shard, (struct step){.kind = DROP, .number = 2 * k + 1});
	if (dropped != NULL)
		tell_controller(s, controller_finish(k));
}

/* Returns the shard whose move is planned and not finished, or -1. */
static int
moving_shard(const struct configuration *c)
{
	for (int shard = 0; shard < SHARDS; shard++)
		if (c->plans[shard].move == owners_last_move(c) && c->plans[shard].move > c->finished)
			return shard;
	return -1;
}

/* Plans the next move, if there is one. Returns whether there was. */
static bool
plan_next(struct sharding *s, bool anyway)
{
	struct plan plan;
	const int shard = owners_choose(&s->controller.configuration, &s->to_group, anyway, &plan);

	if (shard != -1)
		tell_controller(s, controller_plan(shard, &plan));
	return shard != -1;
}

void
moves_run(struct node *n, void *sharding)
{
	struct sharding *s = sharding;
	const struct configuration *c = &s->controller.configuration;
	const int64_t every_ms = s->options.move_every_ms;
	int64_t planned_ms = node_now_ms(n);

	while (task_sleep(n, RETRY_MS) == TASK_OK) {
		const int64_t now_ms = node_now_ms(n);

		if (!raft_leads(s->controller.raft))
			continue;
		if (moving_shard(c) == -1 && plan_next(s, every_ms > 0 && now_ms >= planned_ms + every_ms))
			planned_ms = now_ms;
		if (moving_shard(c) != -1)
			move_shard(s, moving_shard(c));
	}
}
