/* Each sentence has a remedy, if there is one. */
#include "state_limits.h"

#include "fnv.h"
#include "harness/cluster/compile/c_program.h"

struct noted {
	enum state_limit limit;
	const char *variable;
};

static struct noted *
noted_of(struct execution *x)
{
	return execution_object(x, fnv_text(0, "state limit"), sizeof(struct noted));
}

void
state_limits_note(struct execution *x, enum state_limit limit, const char *variable)
{
	if (limit > noted_of(x)->limit)
		*noted_of(x) = (struct noted){limit, arena_printf(&x->arena, "%s", variable != NULL ? variable : "")};
}

static const char *
sentence_of(struct arena *arena, const struct noted *noted)
{
	switch (noted->limit) {
	case LIMIT_OPTIMISED:
		return "The changes have no line numbers, since the program is optimised. Build it with -O0, or name "
		       "its C files.";
	case LIMIT_UNRECORDED:
		return arena_printf(
		    arena, "eddy may miss changes behind %s, since it has no record of that memory.", noted->variable);
	case LIMIT_NO_RECORD:
		return arena_printf(arena,
		    "This build hides what is behind %s. The checked build shows more (eddy build --checked).",
		    noted->variable);
	case LIMIT_TOO_LARGE:
		return arena_printf(arena, "eddy may miss changes to %s, since it is too large.", noted->variable);
	case LIMIT_WORK:
		return "The last steps show no changes, since the state is too large to read so often.";
	case LIMIT_STATE_TYPE:
		return "eddy cannot show node_state(), since it does not know the type. Write .state_size = "
		       "sizeof(struct NAME).";
	default:
		return "eddy shows changes to variables only for programs written entirely in C, or in Python.";
	}
}

/* Nothing can be done about another language, or about how a built-in node is compiled. So only --transcript says it.
 */
void
state_limits_put(struct execution *x, struct value *map, bool has_steps)
{
	const struct noted *noted = noted_of(x);
	const bool is_built_in = x->linked != NULL && !c_program_is_source(x->linked);
	const bool is_minor = noted->limit == LIMIT_LANGUAGE || (is_built_in && noted->limit <= LIMIT_NO_RECORD);

	if (noted->limit > (has_steps ? LIMIT_NONE : LIMIT_OPTIMISED))
		value_put_string(&x->arena, map, is_minor ? "minor-limit" : "limit",
		    value_string(&x->arena, sentence_of(&x->arena, noted)));
}
