/* A terminal gets an overview, and a pipe all tables. A name gets the same in both. */
#include "list_command.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "harness/check/models.h"
#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/options/bare_word.h"
#include "harness/options/flags.h"
#include "harness/os/home.h"
#include "harness/run/workload/registry.h"
#include "harness/run/workload/workload.h"
#include "harness/screen/screen.h"
#include "harness/shell/shell_words.h"
#include "node.h"
#include "node_facts.h"
#include "node_files.h"

#define WIDTH  100 /* the columns of wrapped text */
#define MARGIN 20  /* the columns before the text of a row */

static const char usage[] = "usage: eddy list [NAME]\n"
			    "Shows the workloads and their nodes. In a pipe, it prints all tables.\n"
			    "NAME is a node or a workload, a word to search for, such as raft,\n"
			    "or one of the tables: workloads, nodes, models, failures.\n"
			    "  --json  prints the facts of all nodes as JSON\n";

/* ---- the tables, which scripts read ---------------------------------------------- */

static void
print_summary(const char *name, const char *summary)
{
	printf("  %-20s %s\n", name, summary != NULL ? summary : "");
}

static void
print_workloads(void)
{
	printf("workloads:\n");
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		print_summary((*w)->name, (*w)->summary);
}

static void
print_models(void)
{
	printf("models (eddy check):\n");
	for (const struct check_model *m = check_models; m->name != NULL; m++)
		print_summary(m->name, m->summary);
}

static void
print_programs(void)
{
	printf("programs:\n");
	for (const struct registered *r = registry; r->name != NULL; r++)
		print_summary(r->name, r->program->summary);
}

/* Returns a node's cell in a table, or NULL if it has no row there. */
typedef const char *cell_fn(struct arena *, const struct node_about *);

static const char *
faults_cell(struct arena *, const struct node_about *about)
{
	return about->faults;
}

static const char *
reach_cell(struct arena *arena, const struct node_about *about)
{
	const struct node_reach r = promise_reach(about);

	return arena_printf(
	    arena, "%4d %5d %4d %5d %6d", r.nodes, r.latency_ms, r.random_nodes, r.random_ms, r.path_ms);
}

static const char *
core_cell(struct arena *, const struct node_about *about)
{
	return about->core;
}

static const char *
survives_cell(struct arena *, const struct node_about *about)
{
	return about->survives;
}

static void
print_table(struct arena *arena, cell_fn *cell, const char *heading)
{
	const char *text;

	printf("%s:\n", heading);
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		for (const char **node = promise_nodes(arena, *w); *node != NULL; node++)
			if ((text = cell(arena, promise_of_node(*node))) != NULL)
				printf("  %-20s %-24s %s\n", (*w)->name, *node, text);
}

static void
print_tables(struct arena *arena)
{
	print_workloads();
	print_models();
	print_programs();
	print_table(arena, faults_cell, "what nodes withstand (--nemesis, --swarm)");
	print_table(arena, reach_cell,
	    "how far they reach (nodes and ms at a constant latency; the same at a random one; nodes times ms)");
	print_table(arena, core_cell, "where they serve while faults last (--core)");
	print_table(arena, survives_cell, "the lasting faults that they survive (--core)");
}

static void
print_json(struct arena *arena)
{
	json_auto_t *all = json_array();

	for (const char **node = promise_nodes(arena, NULL); *node != NULL; node++)
		json_array_append_new(all, node_facts(*node));
	json_dumpf(all, stdout, JSON_INDENT(1));
	putchar('\n');
}

/* ---- for people ------------------------------------------------------------------ */

/* Prints a text in Markdown, of whose links only the words remain. NULL prints nothing. */
static void
print_row(const char *label, const char *text)
{
	struct buffer plain = {0};
	const char *begin, *middle, *end;

	if (text == NULL)
		return;
	while ((begin = strchr(text, '[')) != NULL && (middle = strstr(begin, "](")) != NULL &&
	       (end = strchr(middle, ')')) != NULL) {
		buffer_printf(&plain, "%.*s%.*s", (int)(begin - text), text, (int)(middle - begin - 1), begin + 1);
		text = end + 1;
	}
	buffer_append_string(&plain, text);
	screen_print_wrapped(stdout, buffer_string(&plain), printf("  %-*s ", MARGIN - 3, label), MARGIN, WIDTH);
	putchar('\n');
	buffer_free(&plain);
}

/* A command or a path stays on one line, so that it can be copied. NULL prints nothing. */
static void
print_command(const char *label, const char *command)
{
	if (command != NULL)
		printf("  %-*s %s\n", MARGIN - 3, label, command);
}

static const char *
names_of_nodes(struct arena *arena, const struct workload *workload)
{
	const char *names = "";

	for (const char **node = promise_nodes(arena, workload); *node != NULL; node++)
		names = words_join(arena, names, ", ", *node);
	return names;
}

static void
print_workloads_of(struct arena *arena, int challenge)
{
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		if ((*w)->challenge == challenge)
			print_row((*w)->name, names_of_nodes(arena, *w));
}

static void
print_overview(struct arena *arena)
{
	printf("The workloads of the Gossip Glomers, and their nodes:\n");
	for (int i = 0; workloads[i] != NULL; i++)
		print_workloads_of(arena, i + 1);
	printf("Other workloads:\n");
	print_workloads_of(arena, 0);
	printf("Next: eddy list NAME (details), eddy sim NODE (test it), eddy list --help\n");
}

static void
print_workload(struct arena *arena, const struct workload *w)
{
	printf("Workload %s: %s\n", w->name, w->summary);
	print_row("nodes", names_of_nodes(arena, w));
	print_command("protocol", arena_printf(arena, "%s/%s/README.md", home_path(HOME_WORKLOADS), w->name));
	print_command("test your own", arena_printf(arena, "eddy sim %s ./my-node", w->name));
}

static const char *
fact(const json_t *facts, const char *name)
{
	return json_string_value(json_object_get(facts, name));
}

/* Returns a command that takes the scenario of a break, in any folder. NULL: this eddy has come without that file. */
static const char *
scenario_command(struct arena *arena, const char *command, const struct node_break *b)
{
	const char *path = node_files_path(arena, b->scenario);
	struct buffer line = {0};

	if (path == NULL)
		return NULL;
	buffer_printf(&line, "%s ", command);
	shell_words_quote(&line, path);
	return words_join(arena, words_take(arena, &line), " ", b->flags);
}

static void
print_breaks(struct arena *arena, const char *node)
{
	const struct node_about *about = promise_of_node(node);

	for (const struct node_break *b = about->breaks; b < about->breaks + NODE_BREAKS_MAX; b++) {
		if (b->scenario == NULL) {
			print_row("assumes", b->assumes);
			print_command("break it", node_facts_break_command(arena, node, b));
		} else if (node_files_path(arena, b->scenario) != NULL) {
			print_row("assumes", b->assumes);
			print_command("break it", scenario_command(arena, "eddy sim --replay", b));
			print_command("watch it break", scenario_command(arena, "eddy play", b));
		}
	}
}

static void
print_files(struct arena *arena, const char *node)
{
	const char *label = "scenarios";

	print_command("code", node_files_source(arena, node));
	for (char **path = node_files_scenarios(arena, promise_of_node(node)->workload, node); *path != NULL; path++) {
		print_command(label, *path);
		label = "";
	}
	print_command("program", bare_word_node(arena, node).bin);
}

static void
print_node(struct arena *arena, const char *node)
{
	static const struct {
		const char *label, *name;
	} rows[] = {
	    {"workload", "workload"},
	    {"algorithm", "algorithm"},
	    {"source", "source"},
	    {"promises", "promise"},
	    {"checked with", "checks"},
	    {"available", "available"},
	    {"tolerates", "faults"},
	    {"survives", "survives"},
	    {"works with up to", "reach"},
	    {"because", "because"},
	    {"extra recovery", "rounds"},
	    {"after a kill", "after_kill"},
	    {"without a disk", "without_disk"},
	    {"state limit", "state_limit"},
	};
	json_auto_t *facts = node_facts(node);

	printf("Node %s\n", words_join(arena, node, ": ", registry_find(node)->summary));
	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
		print_row(rows[i].label, fact(facts, rows[i].name));
	print_breaks(arena, node);
	print_files(arena, node);
	print_command("test it", arena_printf(arena, "eddy sim %s --swarm --seeds 100", node));
	print_command("watch it", arena_printf(arena, "eddy play %s", node));
}

static bool
has_word(const char *text, const char *word)
{
	return text != NULL && strcasestr(text, word) != NULL;
}

/* Every node matches an empty word. */
static bool
matches(const char *node, const char *word)
{
	const struct node_about *about = promise_of_node(node);

	return has_word(node, word) || has_word(registry_find(node)->summary, word) ||
	       (about != NULL && (has_word(about->algorithm, word) || has_word(about->title, word)));
}

/* Prints the breaks that have a scenario, for the nodes that match the word. */
static void
print_failures(struct arena *arena, const char *word)
{
	for (const char **node = promise_nodes(arena, NULL); *node != NULL; node++) {
		const struct node_about *about = promise_of_node(*node);
		const char *command;

		for (const struct node_break *b = about->breaks; b < about->breaks + NODE_BREAKS_MAX; b++) {
			if (b->scenario == NULL || !matches(*node, word) ||
			    (command = scenario_command(arena, "eddy play", b)) == NULL)
				continue;
			printf("Failure of %s (%s)\n", about->title != NULL ? about->title : *node, *node);
			print_row("assumes", b->assumes);
			print_command("watch it break", command);
		}
	}
}

/* Returns whether anything has the word. */
static bool
print_matches(struct arena *arena, const char *word)
{
	const struct check_model *model = check_model_find(word);
	bool found = model != NULL;

	if (model != NULL)
		printf("Model %s, for `eddy check`: %s\n", model->name, model->summary);
	for (const struct registered *r = registry; r->name != NULL; r++) {
		if (matches(r->name, word)) {
			printf("%-32s %s\n", r->name, r->program->summary != NULL ? r->program->summary : "");
			found = true;
		}
	}
	print_failures(arena, word);
	return found;
}

/* Many names are those of a workload and of a node. Returns false if nothing has the name. */
static bool
print_named(struct arena *arena, const char *name)
{
	const struct workload *workload = workload_find(name);
	const struct node_about *about = promise_of_node(name);
	const bool is_node = about != NULL && promise_mistake(arena, about) == NULL;

	if (workload != NULL)
		print_workload(arena, workload);
	if (workload != NULL && is_node)
		putchar('\n');
	if (is_node)
		print_node(arena, name);
	return workload != NULL || is_node || print_matches(arena, name);
}

/* ---- the command ----------------------------------------------------------------- */

static bool
print_wanted(struct arena *arena, const char *word)
{
	if (word == NULL)
		(isatty(STDOUT_FILENO) == 1 ? print_overview : print_tables)(arena);
	else if (help_of_word(word) != HELP_NONE)
		fputs(usage, stdout);
	else if (strcmp(word, "--json") == 0)
		print_json(arena);
	else if (strcmp(word, "workloads") == 0)
		print_workloads();
	else if (strcmp(word, "nodes") == 0)
		print_programs();
	else if (strcmp(word, "models") == 0)
		print_models();
	else if (strcmp(word, "failures") == 0)
		print_failures(arena, "");
	else
		return word[0] != '-' && print_named(arena, word);
	return true;
}

int
list_main(int argc, char *argv[])
{
	struct arena arena = {0};
	int status = EXIT_ARGUMENTS;

	if (argc > 2 && help_of_word(argv[2]) == HELP_NONE)
		fprintf(stderr, "eddy: list takes one name\n%s", usage);
	else if (!print_wanted(&arena, argv[argc > 2 ? 2 : 1]))
		fprintf(stderr, "eddy: there is no node or workload '%s'\n%s", argv[1], usage);
	else
		status = 0;
	arena_free(&arena);
	return status;
}
