/*
 * The handlers that connect the lin-kv workload to a consensus engine. They are the same for each engine but for its
 * name, so a program has only its options and its start().
 *
 * The program's state is a `struct store`. Its member with the engine's name points to the engine:
 *
 *	struct store {
 *		struct pbft *pbft;
 *		struct kv_map map;
 *	};
 *
 *	KV_SHELL_FOR_MACHINE(pbft);
 *
 *	static const struct route routes[] = {KV_SHELL_ROUTES, PBFT_ROUTES(handle_peer), {NULL, NULL}};
 */
#ifndef KV_SHELL_H
#define KV_SHELL_H

#include "kv_machine.h"
#include "kv_register.h"

/* clang-format off */

/* The routes of the clients' requests. */
#define KV_SHELL_ROUTES {"read", handle_client}, {"write", handle_client}, {"cas", handle_client}

/* Defines handle_peer(), describe() and stop(). They call the engine's _receive(), _describe() and _free(). */
#define KV_SHELL(engine)                                                                                          \
	static struct engine *                                                                                    \
	engine_of(struct node *n)                                                                                 \
	{                                                                                                         \
		return ((struct store *)node_state(n))->engine;                                                   \
	}                                                                                                         \
	                                                                                                          \
	static void                                                                                               \
	handle_peer(struct node *n, const struct message *m)                                                      \
	{                                                                                                         \
		engine##_receive(engine_of(n), m);                                                                \
	}                                                                                                         \
	                                                                                                          \
	static json_t *                                                                                           \
	describe(struct node *n)                                                                                  \
	{                                                                                                         \
		return engine##_describe(engine_of(n));                                                           \
	}                                                                                                         \
	                                                                                                          \
	static void                                                                                               \
	stop(struct node *n)                                                                                      \
	{                                                                                                         \
		engine##_free(engine_of(n));                                                                      \
	}                                                                                                         \
	                                                                                                          \
	struct store

/* The same and handle_client(), for an engine that orders the commands of one state machine (kv_machine.h). */
#define KV_SHELL_FOR_MACHINE(engine)                                                                              \
	KV_SHELL(engine);                                                                                         \
	                                                                                                          \
	static void                                                                                               \
	handle_client(struct node *n, const struct message *m)                                                    \
	{                                                                                                         \
		json_t *command = kv_machine_command(n, m);                                                       \
	                                                                                                          \
		if (command != NULL)                                                                              \
			engine##_submit(engine_of(n), node_defer(n, m), command);                                 \
	}                                                                                                         \
	                                                                                                          \
	struct store

/* The same, for an engine that orders the commands of each register by themselves (kv_register.h). */
#define KV_SHELL_FOR_REGISTERS(engine)                                                                            \
	KV_SHELL(engine);                                                                                         \
	                                                                                                          \
	static void                                                                                               \
	handle_client(struct node *n, const struct message *m)                                                    \
	{                                                                                                         \
		json_t *key, *command = register_command(n, m, &key);                                             \
	                                                                                                          \
		if (command != NULL)                                                                              \
			engine##_submit(engine_of(n), node_defer(n, m), key, command, register_reads(command));   \
	}                                                                                                         \
	                                                                                                          \
	struct store

/* clang-format on */

/* Returns the state machine for such an engine, in start(). The runtime frees the map's registers after stop(). */
static inline struct state_machine
kv_shell_machine(struct node *n, struct kv_map *map)
{
	map->values = node_keep(n, json_object());
	return kv_machine_bounded(map);
}

#endif
