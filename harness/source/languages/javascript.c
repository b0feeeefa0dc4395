/* Node.js takes flags from its environment, and one of them loads a module before the program. */
#include "harness/explain/words.h"
#include "harness/source/source_language.h"

#define PROBE "probe.cjs"

static const char javascript_lines_js[] = {
#embed "javascript_lines.js" suffix(, )
    '\0'};

static const char javascript_probe_js[] = {
#embed "javascript_probe.js" suffix(, )
    '\0'};

static const char *
load_probe(struct arena *arena, const char *folder, const char *old)
{
	return words_join(
	    arena, arena_printf(arena, "--enable-source-maps --require \"%s/" PROBE "\"", folder), " ", old);
}

const struct source_language javascript_language = {.interpreter = "*/bin/node*",
    .probe = {{PROBE, javascript_probe_js}, {"lines.cjs", javascript_lines_js}},
    .variable = "NODE_OPTIONS",
    .load_probe = load_probe};
