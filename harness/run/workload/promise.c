/* Finds the records of nodes, and interprets them. */
#include "promise.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "harness/run/faults/fault.h"
#include "harness/run/faults/lasting.h"
#include "harness/value/sentence.h"
#include "node.h"
#include "registry.h"
#include "workload.h"

#define USUAL_NODES      25
#define USUAL_LATENCY_MS 500
#define USUAL_RANDOM_MS  250

const struct node_about promise_unlisted = {
    .workload = "",
    .faults = "partition",
    .reach = {.nodes = NODES_LISTED, .latency_ms = LATENCY_LISTED_MS, .random_ms = LATENCY_LISTED_MS},
};

/* ---- finding records ----------------------------------------------------------- */

/* Some broken nodes include the file of a right one, and with it a record that is not theirs. */
const struct node_about *
promise_in_program(const char *node)
{
	const struct program *program = registry_find(node);

	return program != NULL && registry_broken_name(node) == NULL ? program->about : NULL;
}

const struct node_about *
promise_of_node(const char *node)
{
	const struct node_about *about = promise_in_program(node);

	for (size_t i = 0; about != NULL && about->row != NULL && registry_catalogues[i] != NULL; i++)
		for (const struct node_about *row = registry_catalogues[i]; row->row != NULL; row++)
			if (strcmp(row->row, about->row) == 0)
				return row;
	return about;
}

const struct node_about *
promise_find(const struct workload *workload, const char *node)
{
	const struct node_about *about = node != NULL ? promise_of_node(node) : NULL;
	const char *name = workload->folder != NULL ? workload->folder : workload->name;

	if (about == NULL || about->workload == NULL || about->faults == NULL || strcmp(about->workload, name) != 0)
		return &promise_unlisted;
	return about;
}

static int
order_of(const char *node)
{
	const int order = promise_of_node(node)->order;

	return order > 0 ? order : INT_MAX;
}

static int
compare_nodes(const void *left, const void *right)
{
	const char *a = *(const char *const *)left, *b = *(const char *const *)right;

	return order_of(a) != order_of(b) ? order_of(a) - order_of(b) : strcmp(a, b);
}

static bool
has_record(const char *node, const struct workload *workload)
{
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		if ((workload == NULL || workload == *w) && promise_find(*w, node) != &promise_unlisted)
			return true;
	return false;
}

const char **
promise_nodes(struct arena *arena, const struct workload *workload)
{
	size_t programs = 0, count = 0;
	const char **nodes;

	while (registry[programs].name != NULL)
		programs++;
	nodes = arena_zero(arena, (programs + 1) * sizeof(*nodes));
	for (size_t i = 0; i < programs; i++)
		if (has_record(registry[i].name, workload))
			nodes[count++] = registry[i].name;
	qsort(nodes, count, sizeof(*nodes), compare_nodes);
	return nodes;
}

/* ---- reading one --------------------------------------------------------------- */

/* Returns the first name in a list with commas that is no fault, or NULL. The list may be NULL. */
static const char *
unknown_fault(struct arena *arena, const char *list)
{
	for (; list != NULL && *list != '\0'; list += *list == ',') {
		const char *name = arena_copy(arena, list, strcspn(list, ","));

		if (fault_bit(name) == 0)
			return name;
		list += strlen(name);
	}
	return NULL;
}

static const char *
survives_mistake(struct arena *arena, const char *survives)
{
	struct core_promise promise;
	const char *mistake = lasting_parse(&promise, survives, arena);

	if (mistake == NULL && promise.survives == 0)
		mistake = "it names no lasting fault; add ',survivors' or ',death'";
	return mistake != NULL ? arena_printf(arena, ".survives takes the words of --core: %s", mistake) : NULL;
}

const char *
promise_mistake(struct arena *arena, const struct node_about *about)
{
	const char *fault = unknown_fault(arena, about->faults);

	if (about->row != NULL && about->workload == NULL)
		return arena_printf(arena, "the catalogue has no row '%s'", about->row + strlen(NODE_ROW("")));
	if (about->workload == NULL || about->faults == NULL)
		return "it needs .workload and .faults, as in {.workload = \"NAME\", .faults = \"partition\"}";
	if (workload_find(about->workload) == NULL && strchr(about->workload, '/') == NULL)
		return arena_printf(arena, "there is no workload '%s'; `eddy list` shows them", about->workload);
	if (fault != NULL)
		return arena_printf(
		    arena, "there is no fault '%s'; .faults takes names as in \"" NODE_ALL_FAULTS "\"", fault);
	for (int i = 0; i <= NODE_VARIANTS_MAX; i++) {
		fault = i < NODE_VARIANTS_MAX ? unknown_fault(arena, about->variants[i].unless) : about->unless;
		if (fault != NULL && fault_bit(fault) == 0)
			return arena_printf(arena, "there is no fault '%s'; .unless takes one of .faults", fault);
	}
	return about->survives != NULL ? survives_mistake(arena, about->survives) : NULL;
}

static int
or_else(int value, int usual)
{
	return value > 0 ? value : usual;
}

struct node_reach
promise_reach(const struct node_about *about)
{
	const struct workload *workload = workload_find(about->workload);
	struct node_reach reach = about->reach;

	reach.nodes = or_else(reach.nodes, or_else(workload != NULL ? workload->nodes_max : 0, USUAL_NODES));
	reach.latency_ms = or_else(reach.latency_ms, USUAL_LATENCY_MS);
	reach.random_ms = or_else(reach.random_ms, USUAL_RANDOM_MS);
	reach.random_nodes = or_else(reach.random_nodes, reach.nodes);
	reach.path_ms = or_else(reach.path_ms, reach.nodes * reach.latency_ms);
	return reach;
}

bool
promise_includes(const struct node_about *about, const char *fault)
{
	size_t length = strlen(fault);

	for (const char *at = about->faults; (at = strstr(at, fault)) != NULL; at += length)
		if ((at == about->faults || at[-1] == ',') && (at[length] == ',' || at[length] == '\0'))
			return true;
	return false;
}

void
promise_add_checks(struct shell_words *words, const struct node_about *about, unsigned kinds)
{
	const bool holds = (kinds & fault_bit(about->unless)) == 0;
	const char *model = holds ? about->model : about->otherwise;

	if (model != NULL)
		shell_words_add_flag(words, "--consistency-models", model);
	if (holds)
		shell_words_add_all(words, about->checks);
}

const char *
promise_unclaimed(struct arena *arena, const char *node, const char *beyond)
{
	return arena_printf(arena,
	    SENTENCE("unclaimed-faults node faults", "This run has faults that %s does not claim to tolerate: %s."),
	    node, beyond);
}
