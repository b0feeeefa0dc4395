/* Puts the numbers and flags of a record into words. */
#include "node_facts.h"

#include <string.h>

#include "harness/explain/words.h"
#include "harness/run/faults/lasting.h"
#include "harness/run/workload/promise.h"
#include "harness/run/workload/registry.h"
#include "node.h"

#define PLAY_FLAGS                                                                                          \
	"--node-count 5 --concurrency 2n --rate 1 --latency 100 --time-limit 120 --max-writes-per-key 200 " \
	"--opening 1"

void
node_facts_add_play(struct shell_words *words, const char *node)
{
	const struct node_about *about = promise_of_node(node);

	shell_words_add_all(words, PLAY_FLAGS);
	shell_words_add_flag(words, "--node", node);
	shell_words_add_flag(words, "-w", about->workload);
	shell_words_add_all(words, about->play);
	promise_add_checks(words, about, 0);
	if (promise_in_program(node)->durable_sibling == NULL)
		shell_words_add_all(words, "-- --data-dir disk");
}

/* Returns the words as a shell takes them, or NULL if there are none. */
static const char *
line_of(const struct shell_words *words)
{
	struct buffer line = {0};

	shell_words_quote_all(&line, (const char *const *)words->items);
	return words->count > 0 ? words_take(words->arena, &line) + 1 : NULL;
}

static const char *
available(struct arena *arena, const struct node_about *about)
{
	if (about->available != NULL)
		return about->available;
	if (about->always)
		return "always";
	if (about->core == NULL)
		return "while there are no faults";
	if (strcmp(about->core, "majority") == 0)
		return "in a connected majority";
	return arena_printf(arena, "as `--core %s` demands", about->core);
}

static const char *
survives(struct arena *arena, const struct node_about *about)
{
	struct core_promise promise;
	struct buffer text = {0};

	if (about->survives == NULL || lasting_parse(&promise, about->survives, arena) != NULL)
		return "no promise";
	lasting_describe(promise, &text);
	if (about->survives_with != NULL)
		buffer_printf(&text, ", with `%s`", about->survives_with);
	return words_take(arena, &text);
}

static const char *
after_kill(const struct node_about *about)
{
	if (about->after_kill != NULL)
		return about->after_kill;
	return promise_includes(about, "kill") ? "all promises hold" : "the node must not be restarted";
}

static const char *
reach(struct arena *arena, const struct node_about *about)
{
	const struct node_reach r = promise_reach(about);
	struct buffer text = {0};

	buffer_printf(&text, "%d nodes and %d ms, or ", r.nodes, r.latency_ms);
	if (r.random_nodes != r.nodes)
		buffer_printf(&text, "%d nodes and ", r.random_nodes);
	buffer_printf(&text, "a mean of %d ms", r.random_ms);
	if (about->reach.path_ms > 0)
		buffer_printf(&text, "; nodes x latency must not exceed %g s", r.path_ms / 1000.0);
	return words_take(arena, &text);
}

/* The long form of the command gives the node neither its own model nor a disk. */
const char *
node_facts_break_command(struct arena *arena, const char *node, const struct node_break *b)
{
	if (b->scenario != NULL)
		return words_join(arena, arena_printf(arena, "eddy sim --replay %s", b->scenario), " ", b->flags);
	if (b->flags == NULL)
		return NULL;
	return arena_printf(arena, "eddy sim -w %s --node %s %s", promise_of_node(node)->workload, node, b->flags);
}

static json_t *
breaks(struct arena *arena, const char *node, const struct node_about *about)
{
	json_t *all = json_array();

	for (const struct node_break *b = about->breaks; b < about->breaks + NODE_BREAKS_MAX; b++)
		if (b->assumes != NULL && (b->flags != NULL || b->scenario != NULL) &&
		    (b->says != NULL || b->finding != NULL))
			json_array_append_new(
			    all, json_pack("{s:s, s:s*, s:s*, s:s, s:s*}", "assumes", b->assumes, "says", b->says,
				     "finding", b->finding, "command", node_facts_break_command(arena, node, b),
				     "scenario", b->scenario));
	return all;
}

static void
put(json_t *facts, const char *name, const char *text)
{
	if (text != NULL)
		json_object_set_new(facts, name, json_string(text));
}

json_t *
node_facts(const char *node)
{
	const struct node_about *about = promise_of_node(node);
	struct arena arena = {0};
	struct shell_words checks = {.arena = &arena}, play = {.arena = &arena};
	json_t *facts = json_object();

	promise_add_checks(&checks, about, 0);
	node_facts_add_play(&play, node);
	put(facts, "name", node);
	put(facts, "title", about->title != NULL ? about->title : node);
	put(facts, "workload", about->workload);
	put(facts, "topic", about->topic != NULL ? about->topic : "Other nodes");
	put(facts, "algorithm", about->algorithm != NULL ? about->algorithm : registry_find(node)->summary);
	put(facts, "source", about->source);
	put(facts, "promise", about->promise);
	put(facts, "checks", line_of(&checks));
	put(facts, "available", available(&arena, about));
	put(facts, "faults", about->faults);
	put(facts, "survives", survives(&arena, about));
	put(facts, "survives_core", about->survives);
	put(facts, "reach", reach(&arena, about));
	put(facts, "because", about->reach.because);
	put(facts, "rounds", about->rounds > 0 ? arena_printf(&arena, "%d x nodes x latency", about->rounds) : NULL);
	put(facts, "after_kill", after_kill(about));
	put(facts, "without_disk", about->without_disk);
	put(facts, "state_limit", about->state_limit);
	put(facts, "play", line_of(&play));
	json_object_set_new(facts, "breaks", breaks(&arena, node, about));
	arena_free(&arena);
	return facts;
}
