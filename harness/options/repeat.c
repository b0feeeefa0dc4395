/* Writes the commands that repeat a test: as it was, or with the node rebuilt for AddressSanitizer. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "harness/cluster/compile/node_source.h"
#include "harness/os/home.h"
#include "harness/os/os.h"
#include "harness/shell/own_command.h"
#include "harness/shell/shell_words.h"
#include "short_form.h"

/*
 * Returns the source tree in which the program was built, which the caller frees, and appends the program's path below
 * the build directory: "bin/echo". Returns NULL if there is no such tree.
 */
static char *
find_tree(const char *program, struct buffer *name)
{
	char *path = realpath(program, NULL), *slash = path != NULL ? strrchr(path, '/') : NULL, *file, *tree;

	if (slash == NULL)
		return NULL;
	file = slash + 1;
	*slash = '\0';
	slash = strrchr(path, '/');
	if (slash != NULL && (strcmp(slash, "/bin") == 0 || strcmp(slash, "/broken") == 0))
		buffer_printf(name, "%s/%s", slash + 1, file);
	tree = name->length > 0 ? home_checkout(path) : NULL;
	free(path);
	return tree;
}

/* Appends "test" and the flags that were given, with this program and the seed. */
static void
put_test(const struct options *o, const char *program, struct buffer *line)
{
	buffer_append_string(line, "test --bin ");
	shell_words_quote(line, program);
	for (const char *const *word = o->given; word != NULL && *word != NULL; word++) {
		if (strcmp(*word, "--bin") == 0)
			word++;
		else if (strncmp(*word, "--bin=", strlen("--bin=")) != 0)
			shell_words_quote_all(line, (const char *const[]){*word, NULL});
	}
	buffer_printf(line, " --seed %" PRIu64, o->test.seed);
	if (o->test.cluster.node.args != NULL && o->test.cluster.node.args[0] != NULL)
		buffer_append_string(line, " --");
	shell_words_quote_all(line, (const char *const *)o->test.cluster.node.args);
}

/* How to build a program with sanitizers, and the path that it then has. Empty if it has no source tree. */
struct rebuild {
	struct buffer make, program;
};

static void
find_rebuild(const char *program, struct rebuild *rebuild)
{
	struct buffer name = {0};
	char *tree = find_tree(program, &name), *here = realpath(".", NULL);

	if (tree != NULL) {
		buffer_append_string(&rebuild->make, "make ");
		if (here == NULL || strcmp(here, tree) != 0) {
			buffer_append_string(&rebuild->make, "-C ");
			shell_words_quote(&rebuild->make, tree);
			buffer_append_char(&rebuild->make, ' ');
			buffer_printf(&rebuild->program, "%s/", tree);
		}
		buffer_printf(&rebuild->make, "build/sanitize/%s", buffer_string(&name));
		buffer_printf(&rebuild->program, "build/sanitize/%s", buffer_string(&name));
	}
	buffer_free(&name);
	free(tree);
	free(here);
}

/* Builds the node, and runs it in the same test. */
static void
put_sanitized_node(const struct options *o, struct buffer *command)
{
	struct rebuild node = {0};

	find_rebuild(o->test.cluster.node.bin, &node);
	if (node.make.length > 0) {
		buffer_printf(command, "%s && ", buffer_string(&node.make));
		own_command_begin(command);
		buffer_append_char(command, ' ');
		put_test(o, buffer_string(&node.program), command);
	}
	buffer_free(&node.make);
	buffer_free(&node.program);
}

/* Builds eddy, which has the node in it, and repeats the simulation. */
static void
put_sanitized_eddy(const struct options *o, struct buffer *command)
{
	static struct rebuild eddy; /* searched for only once, since a sweep asks before each run */
	static bool searched;
	char *self;

	if (c_program_is_source(o->test.program_name)) /* it has a checked build */
		return;
	if (!searched && (self = os_self()) != NULL) {
		find_rebuild(self, &eddy);
		free(self);
	}
	searched = true;
	if (eddy.make.length == 0)
		return;
	buffer_printf(command, "%s && ", buffer_string(&eddy.make));
	shell_words_quote(command, buffer_string(&eddy.program));
	buffer_append_char(command, ' ');
	options_replay(o, o->test.seed, command);
}

bool
options_repeat(
    const struct options *parsed, const struct test_options *test, enum repeat_form form, struct buffer *command)
{
	struct options o = *parsed;
	struct buffer line = {0};
	size_t before = command->length;

	o.test = *test;
	if (form == REPEAT_SANITIZED) {
		(o.command == COMMAND_TEST ? put_sanitized_node : put_sanitized_eddy)(&o, command);
		return command->length > before;
	}
	if (o.command == COMMAND_TEST)
		put_test(&o, options_bin(&o), &line);
	else
		options_replay(&o, test->seed, &line);
	if (form == REPEAT_SHOWN)
		own_command_begin(command);
	else
		shell_words_quote(command, os_arguments[0]);
	buffer_append_char(command, ' ');
	if (form == REPEAT_SHOWN && !home_is_maelstrom())
		short_form_write(&o, buffer_string(&line), command);
	else
		buffer_append_string(command, buffer_string(&line));
	buffer_free(&line);
	return true;
}
