/* Reads and writes the short forms. Both directions ask the same functions what a short form adds. */
#include "short_form.h"

#include <err.h>
#include <string.h>
#include <unistd.h>

#include "bare_word.h"
#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/os/os.h"
#include "harness/run/faults/fault.h"
#include "harness/run/outside/outside.h"
#include "harness/run/workload/registry.h"
#include "harness/run/workload/workload.h"

#define DISK_FLAG "--data-dir"

/* ---- what a short form adds ------------------------------------------------------- */

/* A node is linked if it can be, since that is fastest. Some flags ask for a process. */
static bool
is_linked(const struct options *o, const struct bare_program *program, const char *const *words)
{
	for (const struct flag *flag = flags; flag->name != NULL; flag++)
		if (flag->is_for_bin && flag->type != &flag_bin && flag_is_among(flag->name, words, 1 << o->command))
			return false;
	return o->command == COMMAND_SIM && program->node != NULL;
}

/* Returns the record that a short form holds the node to, or NULL. A swarm reads that of a --node itself. */
static const struct node_about *
binding_record(const struct options *o, const char *node)
{
	const struct node_about *about = promise_find(o->test.workload, node);

	return about != &promise_unlisted && !(o->swarm && o->node != NULL) ? about : NULL;
}

static void
add_flags(struct shell_words *words, const struct options *o, const char *node)
{
	if (binding_record(o, node) != NULL)
		promise_add_checks(words, binding_record(o, node), o->test.nemesis.faults);
	if (!o->swarm && workload_refusal(words->arena, &o->test) != NULL)
		shell_words_add_flag(words, "--concurrency", "2n");
}

static bool
needs_disk(const struct options *o, const char *node)
{
	const bool restarts = (o->test.nemesis.faults & (FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_DISK))) != 0;

	if (server_data_dir(&o->test.cluster.node) != NULL)
		return false;
	return (restarts || o->explore.crashes > 0) && binding_record(o, node) != NULL &&
	       promise_includes(binding_record(o, node), "kill") && promise_in_program(node)->durable_sibling == NULL;
}

/* ---- reading ---------------------------------------------------------------------- */

static const char *
command_of(const struct parsing *p)
{
	return p->options->command == COMMAND_SIM ? "eddy sim" : "eddy test";
}

static bool
is_given(const struct parsing *p, const char *name)
{
	return flag_is_among(name, p->given, 1 << p->options->command);
}

static bool
imply(struct parsing *p, const char *flag, const char *value)
{
	struct shell_words words = {.arena = &p->options->arena};

	shell_words_add_flag(&words, flag, value);
	return options_imply(p, words.items);
}

/* Returns the next bare word, or NULL. */
static const char *
peek(const struct parsing *p)
{
	return p->bare_count > 0 ? p->options->test.cluster.node.args[0] : NULL;
}

/* Returns the next bare word, which is then no argument of the node. */
static const char *
take(struct parsing *p)
{
	const char *word = *p->options->test.cluster.node.args++;
	char **other = p->options->beside;

	p->bare_count--;
	while (*other != word)
		other++;
	for (; *other != NULL; other++)
		other[0] = other[1];
	return word;
}

/* Puts the words before the node's arguments. */
static void
prepend_arguments(struct options *o, const struct shell_words *words)
{
	size_t count = 0;
	char **args;

	while (o->test.cluster.node.args[count] != NULL)
		count++;
	args = arena_zero(&o->arena, ((size_t)words->count + count + 1) * sizeof(*args));
	memcpy(args, words->items, (size_t)words->count * sizeof(*args));
	memcpy(args + words->count, o->test.cluster.node.args, count * sizeof(*args));
	o->test.cluster.node.args = args;
}

static bool
advise_other_program(struct parsing *p, const char *scenario, const char *word)
{
	const struct bare_program program = bare_word_program(&p->options->arena, word);

	flag_bad(p,
	    "a scenario names its program, and the words after -- replace its arguments. To try another one: "
	    "eddy sim %s %s %s --",
	    scenario, program.node != NULL ? "--node" : "--bin", program.node != NULL ? program.node : program.bin);
	if (program.arguments != NULL)
		buffer_printf(p->text, " %s%s%s", program.arguments, program.arguments[0] != '\0' ? " " : "", word);
	return false;
}

static bool
take_scenario(struct parsing *p)
{
	const char *path = take(p);

	if (p->options->command != COMMAND_SIM)
		return flag_bad(p, "%s is a scenario, which only a simulation can repeat: eddy sim %s", path, path);
	if (peek(p) != NULL)
		return advise_other_program(p, path, peek(p));
	p->options->replay = path;
	return true;
}

static bool
take_program_as(struct parsing *p, struct bare_program program)
{
	struct options *o = p->options;
	const char *word = take(p);
	const bool linked = is_linked(o, &program, p->given);
	struct shell_words script = {.arena = &o->arena};

	p->short_node = program.node;
	if (!linked && program.node != NULL && c_program_is_source(program.node) &&
	    c_program_has_record(program.node) && !is_given(p, "consistency-models"))
		warnx("warning: %s runs as a process, so eddy cannot read its record. If that has a .model, give it "
		      "with -c",
		    word);
	if (linked)
		return imply(p, "--node", program.node);
	if (program.arguments != NULL) {
		shell_words_add_all(&script, program.arguments);
		shell_words_add(&script, word);
		prepend_arguments(o, &script);
	}
	return imply(p, "--bin", program.bin);
}

/* Makes one word of the C files with which the bare words begin. */
static void
join_sources(struct parsing *p)
{
	struct options *o = p->options;
	struct shell_words joined = {.arena = &o->arena};
	char **other = o->beside;
	int count = p->bare_count;

	shell_words_add(&joined, c_program_join(&o->arena, o->test.cluster.node.args, &count));
	while (count-- > 1)
		take(p);
	while (*other != peek(p))
		other++;
	*other = joined.items[0];
	o->test.cluster.node.args++;
	prepend_arguments(o, &joined);
}

static bool
take_program(struct parsing *p)
{
	join_sources(p);
	return take_program_as(p, bare_word_program(&p->options->arena, peek(p)));
}

static bool
check_record(struct parsing *p, const char *node)
{
	const struct node_about *about = node != NULL ? promise_of_node(node) : NULL;
	const char *mistake = about != NULL ? promise_mistake(&p->options->arena, about) : NULL;

	return mistake == NULL || flag_bad(p, "the record of %s has a mistake: %s", node, mistake);
}

static bool
take_workload_of(struct parsing *p, const char *node)
{
	return check_record(p, node) && imply(p, "-w", promise_of_node(node)->workload);
}

static bool
lacks_program(struct parsing *p, const struct workload *workload)
{
	const char *ours = promise_nodes(&p->options->arena, workload)[0];

	flag_bad(p, "%s is a workload, and needs a program: `%s %s ./my-node`", workload->name, command_of(p),
	    workload->name);
	if (ours != NULL)
		buffer_printf(p->text, ", or one of eddy's: `%s %s`", command_of(p), ours);
	return false;
}

/* The record of a C file is only known in the simulator that is built for it, which parses the line again. */
static bool
take_lone_program(struct parsing *p)
{
	const char *word, *command = command_of(p);

	join_sources(p);
	word = peek(p);
	if (workload_find(word) != NULL && promise_of_node(word) == NULL)
		return lacks_program(p, workload_find(word));
	if (registry_find(word) == NULL && c_program_real_name(&p->options->arena, word) == NULL)
		return flag_bad(p,
		    "there is no node, workload or file '%s'; `eddy list` shows all, and `eddy list %s` searches", word,
		    word);
	if (p->bare_count == 1 && registry_find(word) == NULL && p->options->command == COMMAND_SIM &&
	    bare_word_is_data(word))
		return take_scenario(p); /* its reader says what is wrong with it */
	if (p->bare_count > 1 && workload_find(p->options->test.cluster.node.args[1]) != NULL)
		return flag_bad(
		    p, "the workload comes first: %s %s %s", command, p->options->test.cluster.node.args[1], word);
	if (p->bare_count > 1 && registry_find(word) != NULL)
		return flag_bad(p,
		    "%s is a node. Its arguments go after --. To test another program, name the workload first: %s "
		    "WORKLOAD %s",
		    word, command, p->options->test.cluster.node.args[1]);
	if (promise_of_node(word) != NULL && access(word, F_OK) == 0 && !os_is_program(word) && !bin_source_is(word)) {
		warnx("warning: ./%s is not a program, so this tests the built-in node", word);
		return take_program_as(p, bare_word_node(&p->options->arena, word)) && take_workload_of(p, word);
	}
	if (!take_program(p))
		return false;
	if (p->options->source != NULL)
		return true;
	if (p->short_node != NULL && promise_of_node(p->short_node) != NULL)
		return take_workload_of(p, p->short_node);
	if (promise_of_node(word) != NULL)
		return flag_bad(p,
		    "%s is both in this folder and one of eddy's nodes. For yours: `%s %s ./%s`; for "
		    "eddy's: `eddy sim --node %s`",
		    word, command, promise_of_node(word)->workload, word, word);
	return flag_bad(p,
	    "if %s is a program, name its workload: `%s WORKLOAD %s`. A scenario begins with 'format' or "
	    "'run', and a stored run is for `eddy why` or `eddy play`",
	    word, command, word);
}

static bool
is_workload(struct arena *arena, const char *word)
{
	return workload_find(word) != NULL ||
	       (outside_is_folder(word) && access(arena_printf(arena, "%s/.", word), F_OK) == 0);
}

/* Without -w a line is Maelstrom's test of the default workload, which can only run with more clients than usual. */
static bool
take_beside_program(struct parsing *p)
{
	const struct options *o = p->options;
	const char *node = o->source == NULL ? o->node : NULL;
	const struct node_about *about = node != NULL ? promise_of_node(node) : NULL;
	const bool is_stranger = about != NULL && promise_find(workload_default(), node) != about;
	const bool names_scenario = peek(p) != NULL && bare_word_is_scenario(peek(p));
	const bool names_workload = peek(p) != NULL && workload_find(peek(p)) != NULL;

	if (is_given(p, "workload") || ((is_given(p, "concurrency") || o->swarm) && !is_stranger)) {
		if (names_scenario || (names_workload && !is_given(p, "workload")))
			warnx("warning: '%s' is passed to the node as an argument. If that is not what you mean, write "
			      "%s %s",
			    peek(p), names_scenario ? "--replay" : "-w", peek(p));
		return true;
	}
	if (names_scenario)
		return take_scenario(p);
	p->short_node = node;
	if (names_workload) {
		p->is_short = true;
		return imply(p, "-w", take(p));
	}
	if (about == NULL && o->source == NULL)
		warnx("warning: no workload is named, so this tests %s. For another one: %s WORKLOAD PROGRAM",
		    workload_default()->name, command_of(p));
	p->is_short = about != NULL;
	return about == NULL || take_workload_of(p, node);
}

bool
short_form_take(struct parsing *p)
{
	struct options *o = p->options;

	if (o->command == COMMAND_CHECK || o->replay != NULL)
		return true;
	if (o->test.cluster.node.bin != NULL || o->test.program_name != NULL)
		return take_beside_program(p);
	if (peek(p) == NULL)
		return true;
	if (!is_given(p, "workload") && p->bare_count > 1 && is_workload(&o->arena, peek(p))) {
		p->is_short = true;
		return imply(p, "-w", take(p)) && take_program(p);
	}
	if (bare_word_is_scenario(peek(p)))
		return take_scenario(p);
	p->is_short = true;
	return is_given(p, "workload") ? take_program(p) : take_lone_program(p);
}

bool
short_form_finish(struct parsing *p)
{
	struct options *o = p->options;
	struct shell_words added = {.arena = &o->arena}, disk = {.arena = &o->arena};

	if (o->test.cluster.node.program != NULL && !check_record(p, o->test.program_name))
		return false;
	if (!p->is_short)
		return true;
	if (needs_disk(o, p->short_node) && o->command == COMMAND_SIM) {
		shell_words_add_flag(&disk, DISK_FLAG, "disk");
		prepend_arguments(o, &disk);
	} else if (needs_disk(o, p->short_node) && promise_of_node(p->short_node)->without_disk != NULL) {
		return flag_bad(
		    p, "%s tolerates kills only with a disk: add -- " DISK_FLAG " \"$(mktemp -d)\"", p->short_node);
	}
	add_flags(&added, o, p->short_node);
	return options_imply(p, added.items);
}

/* ---- writing ---------------------------------------------------------------------- */

/* Returns whether --node means the same for a source as --bin does. Only --node reads a record. */
static bool
is_always_traced(const char *word)
{
	return (c_program_facts(word) & C_NEEDS_TRACER) != 0 && !c_program_has_record(word);
}

/* Returns whether the bare word means the same program as the flag does, and adds nothing to the other flags. */
static bool
means_the_same(const struct options *o, const char *word, const struct shell_words *line)
{
	const struct bare_program program = bare_word_program(line->arena, word);
	const char *const *words = (const char *const *)line->items + 1;
	const bool linked = o->test.cluster.node.program != NULL;
	const bool would_link = is_linked(o, &program, words) && !is_always_traced(word);
	struct shell_words added = {.arena = line->arena};

	if (word[0] == '-' || would_link != linked || (!linked && strcmp(program.bin, word) != 0))
		return false;
	add_flags(&added, o, program.node);
	for (int i = 0; i < added.count; i++) {
		const struct flag *flag = flag_of_word(added.items[i], 1 << o->command);

		if (flag != NULL && !flag_is_among(flag->name, words, 1 << o->command))
			return false;
	}
	return !needs_disk(o, program.node);
}

/* Appends the words, without the flags that bare words have replaced. */
static void
put_rest(const struct options *o, char *const *words, struct buffer *out)
{
	for (int count; *words != NULL && strcmp(*words, "--") != 0; words += count) {
		const struct flag *flag = flag_of_word(*words, 1 << o->command);

		count = flag_word_count(flag, *words);
		if (flag == NULL ||
		    (flag->type != &flag_workload && flag->type != &flag_program && flag->type != &flag_bin))
			shell_words_quote_all(out, (const char *const[]){words[0], count > 1 ? words[1] : NULL, NULL});
	}
	shell_words_quote_all(out, (const char *const *)words);
}

void
short_form_write(const struct options *o, const char *long_form, struct buffer *out)
{
	const struct workload *w = o->test.workload;
	const char *program = o->test.cluster.node.program != NULL ? o->test.program_name : options_bin(o);
	const char *subject[] = {w->folder != NULL ? w->folder : w->name, program, NULL};
	const bool names_workload =
	    o->test.cluster.node.program != NULL && promise_find(w, program) != &promise_unlisted;
	struct arena arena = {0};
	struct shell_words line = {.arena = &arena};

	line.count = shell_words_split(&arena, long_form, strlen(long_form), line.items, SHELL_WORDS_MAX);
	if (line.count > 0 && program != NULL && is_workload(&arena, subject[0]) && means_the_same(o, program, &line)) {
		buffer_append_string(out, line.items[0]);
		shell_words_quote_all(out, names_workload ? subject + 1 : subject);
		put_rest(o, line.items + 1, out);
	} else {
		buffer_append_string(out, long_form);
	}
	arena_free(&arena);
}

bool
short_form_fits_scenario(const char *path, char *const *extra)
{
	for (int count; extra != NULL && *extra != NULL && strcmp(*extra, "--") != 0; extra += count) {
		const struct flag *flag = flag_of_word(*extra, IN_SIM);

		/* Beside a program, these flags would make the path an argument of the node. */
		if (flag == NULL || flag->type == &flag_workload || flag->type == &flag_concurrency ||
		    strcmp(flag->name, "swarm") == 0)
			return false;
		count = flag_word_count(flag, *extra);
	}
	return path[0] != '-' && bare_word_is_scenario(path);
}
