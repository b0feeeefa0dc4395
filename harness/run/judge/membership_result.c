/* Words what the administrator has achieved, and adds it to the facts. */
#include "membership_result.h"

#include "harness/value/sentence.h"

static void
put_failure(struct arena *arena, struct value *part, const char *kind, const char *seen)
{
	struct value *error = value_collection(arena, VALUE_MAP);
	struct value *errors = value_collection(arena, VALUE_VECTOR);

	value_put_keyword(arena, error, "kind", value_keyword(arena, kind));
	value_put_keyword(arena, error, "title", value_string(arena, seen));
	value_push(arena, errors, error);
	value_put_keyword(arena, part, "errors", errors);
}

static const struct value *
part_of(struct arena *arena, const struct administration *done, double liveness_s)
{
	struct value *part = value_collection(arena, VALUE_MAP);

	value_put_int(arena, part, "requests", (int64_t)done->requests);
	value_put_int(arena, part, "changes", (int64_t)done->changes);
	value_put_int(arena, part, "wiped-nodes", done->wiped);
	if (done->stuck != NULL && liveness_s > 0)
		put_failure(arena, part, "stuck-change",
		    arena_printf(arena,
			SENTENCE("change-stuck change seconds", "%s was still open after %g s without any fault"),
			done->stuck, liveness_s));
	else if (done->stuck == NULL && done->changes == 0)
		put_failure(arena, part, "all-refused",
		    arena_printf(arena,
			SENTENCE("changes-refused refusal", "no node could be removed, even without any fault: %s"),
			done->refusal));
	else if (done->additions == 0 && done->refused_addition != NULL)
		put_failure(arena, part, "never-adds",
		    arena_printf(arena,
			SENTENCE("additions-refused refusal",
			    "no removed node could be added back, even without any fault: %s"),
			done->refused_addition));
	return check_with(arena, part, "valid?", value_bool(value_get(part, "errors") == NULL));
}

/* Returns why the run has not shown that the members can change, or NULL. */
static const char *
doubt_of(struct run *run, const struct test_options *test)
{
	const struct administration *done = &run->administration;

	if (done->stuck != NULL)
		return arena_printf(&run->history.arena,
		    SENTENCE("change-open change", "%s was still open when eddy stopped asking. Add --liveness 30 to "
						   "demand an answer in that time"),
		    done->stuck);
	if (done->requests == 0 && !test->is_short && (test->nemesis.faults & FAULT_BIT(FAULT_MEMBERSHIP)) != 0)
		return SENTENCE("nobody-to-remove", "the fault membership found no node that it could remove");
	return NULL;
}

void
membership_check(struct run *run, const struct test_options *test)
{
	const char *doubt = doubt_of(run, test);

	if (run->administration.requests > 0) {
		const struct value *part =
		    part_of(&run->history.arena, &run->administration, test->schedule.liveness_s);

		facts_put_part(&run->facts, "membership", part);
		if (value_get(part, "errors") != NULL)
			facts_add(&run->facts, (struct fact){.kind = FACT_MEMBERSHIP});
	}
	if (doubt != NULL)
		facts_add(&run->facts, (struct fact){.kind = FACT_UNTESTED, .text = doubt});
}
