/* Acts on the facts of a program in C (c_program.h). */
#include "checked_options.h"

#include <err.h>
#include <string.h>

#include "bare_word.h"
#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/c_origin.h"
#include "harness/cluster/compile/checked_build.h"
#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/run/workload/registry.h"
#include "harness/vtime/vtime.h"

/* A node on the runtime can cooperate, as in a lab. That needs no tracer, but leaves it the real system. */
bool
checked_options_unlink(struct options *o)
{
	const unsigned facts = o->in_c != NULL ? c_program_facts(o->in_c) : 0;
	struct node_options *node = &o->test.cluster.node;
	struct buffer ignored = {0};

	if ((facts & C_NEEDS_PROCESS) == 0)
		return false;
	o->source = NULL;
	node->program = NULL;
	node->bin = o->in_c;
	node->cooperative = (facts & C_HAS_MAIN) == 0 && ((facts & C_NEEDS_TRACER) == 0 || !vtime_can_trace(&ignored));
	buffer_free(&ignored);
	return true;
}

bool
checked_options_wanted(const char *word)
{
	return node_source_is_checked() && (c_program_facts(word) & C_IS_COMPILED) != 0;
}

/* A program that eddy knows nothing of may be a script that starts a checked build. */
static int
build_asked(struct options *o)
{
	const unsigned facts = c_program_facts(o->in_c);

	if ((facts & C_IS_COMPILED) != 0)
		return bin_source_build(o->in_c, BIN_CHECKED, false);
	if ((facts & (C_IS_STALE | C_LACKS_BUILD)) != 0)
		return tool_fail(EXIT_ARGUMENTS,
		    "this run needs the checked build of %s: build it again, or name its sources with --bin", o->in_c);
	if (checked_build_kind(o->in_c) != CHECKED_KIND_UNKNOWN)
		return 0;
	warnx("warning: --checked has no effect, since eddy does not know the sources of %s. Name its C files instead",
	    o->in_c);
	return 0;
}

/* Where eddy stands in for Maelstrom, it only runs the binary. */
static bool
is_only_run(const struct options *o)
{
	return o->command == COMMAND_TEST &&
	       (test_conduct(&o->test)->tolerates_bugs_in_c || o->test.called_maelstrom) &&
	       !c_program_is_source(o->in_c);
}

int
checked_options_build(struct options *o)
{
	const struct node_options *node = &o->test.cluster.node;

	if (node->cooperative && (c_program_facts(o->in_c) & C_READS_CLOCK) != 0)
		warnx("warning: %s reads the system's clock, which only the tracer simulates. So the verdict may be "
		      "wrong. Use node_now_ms() or node_wall_ms() instead of time() and similar functions",
		    o->in_c);
	if (node->checked)
		return build_asked(o);
	if (checked_options_wanted(o->in_c) && !is_only_run(o))
		bin_source_build(o->in_c, BIN_CHECKED, false);
	return 0;
}

static bool
is_built_in(struct arena *arena, const char *binary)
{
	const char *path = c_program_real_name(arena, binary), *name = path != NULL ? strrchr(path, '/') + 1 : "";
	const char *const nodes[] = {name, arena_printf(arena, "broken:%s", name), NULL};

	for (const char *const *node = nodes; path != NULL && *node != NULL; node++) {
		const char *ours = c_program_real_name(arena, bare_word_node(arena, *node).bin);

		if (registry_find(*node) != NULL && ours != NULL && strcmp(ours, path) == 0)
			return true;
	}
	return false;
}

const char *
checked_options_advice(struct arena *arena, const char *word)
{
	const unsigned facts = c_program_facts(word);
	const char *source = arena_printf(arena, "%s.c", word);

	if ((facts & C_IS_COMPILED) != 0 && !node_source_is_checked())
		return "Unset " NODE_SOURCE_CHECKED_VARIABLE " to get the checks";
	if (facts != 0 || !c_origin_may_be_c(word) || is_built_in(arena, word) ||
	    checked_build_kind(word) != CHECKED_KIND_UNKNOWN)
		return NULL;
	return arena_printf(arena,
	    "If %s is written in C, name its source files instead (--bin %s), or build it with `eddy build`", word,
	    file_is_regular(source) ? tool_quote(arena, source) : "node.c,other.c");
}

const char *
checked_options_advice_for(struct arena *arena, const struct options *o)
{
	if (o->in_c == NULL || o->test.called_maelstrom)
		return NULL;
	if (checked_options_wanted(o->in_c) && is_only_run(o))
		return "Leave out --as-maelstrom to get the checks";
	if (checked_options_wanted(o->in_c) && o->race_detector && bin_source_has_race_detector(o->in_c))
		return "Leave out --race-detector to get the checks";
	return checked_options_advice(arena, o->in_c);
}

const char *
checked_options_program(const struct options *o)
{
	if (o->test.cluster.node.checked || o->in_c == NULL || !node_source_is_checked() ||
	    (o->race_detector && bin_source_has_race_detector(o->in_c)))
		return NULL;
	return bin_source_program(o->in_c, BIN_CHECKED);
}

bool
checked_options_lack_checks(const struct options *o)
{
	const char *program = checked_options_program(o);

	if (program != NULL)
		return !checked_build_has_sanitizer(program);
	return !o->test.cluster.node.checked && o->in_c != NULL && checked_options_wanted(o->in_c) && !is_only_run(o) &&
	       !(o->race_detector && bin_source_has_race_detector(o->in_c));
}

bool
checked_options_leave(struct options *o)
{
	struct node_options *node = &o->test.cluster.node;
	const char *plain;

	if (!node->checked || node->as_linked || o->bin_source == NULL)
		return false;
	plain = bin_source_program(o->bin_source, BIN_PLAIN);
	node->bin = plain != NULL ? plain : o->bin_source;
	node->checked = false;
	if (o->test.repeat.options != NULL)
		o->test.repeat.options = o;
	return true;
}

static void
replace_node(struct node_options *node, const char *checked_program)
{
	node->bin = checked_program;
	node->checked = true;
	if (node->program != NULL) {
		node->program = NULL;
		node->as_linked = node->cooperative = true;
		node->simulator = vtime_cooperative;
	}
}

void
checked_options_use(struct options *o)
{
	replace_node(&o->test.cluster.node, checked_options_program(o));
	o->bin_source = o->in_c;
	o->race_detector = false; /* it had no effect */
	if (o->test.repeat.options != NULL)
		o->test.repeat.options = o;
}

bool
checked_options_use_in_test(struct test_options *test)
{
	struct node_options *node = &test->cluster.node;
	struct arena arena = {0};
	const char *word = node->program != NULL ? bare_word_in_c(&arena, test->program_name) : node->bin;
	const char *program = word != NULL && !node->checked ? bin_source_program(word, BIN_CHECKED) : NULL;

	if (program != NULL)
		replace_node(node, program);
	arena_free(&arena);
	return program != NULL;
}
