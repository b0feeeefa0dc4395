/* Python imports a module called sitecustomize before the program, unless it has the flag -S, -E or -I. */
#include "harness/explain/words.h"
#include "harness/source/source_language.h"

static const char python_loader_py[] = {
#embed "python_loader.py" suffix(, )
    '\0'};

static const char python_probe_py[] = {
#embed "python_probe.py" suffix(, )
    '\0'};

static const char python_state_py[] = {
#embed "python_state.py" suffix(, )
    '\0'};

static const char *
load_probe(struct arena *arena, const char *folder, const char *old)
{
	return words_join(arena, folder, ":", old);
}

const struct source_language python_language = {.interpreter = "*/bin/python*",
    .hindrance = "-S",
    .probe = {{"sitecustomize.py", python_loader_py}, {"python_probe.py", python_probe_py},
	{"python_state.py", python_state_py}},
    .variable = "PYTHONPATH",
    .load_probe = load_probe};
