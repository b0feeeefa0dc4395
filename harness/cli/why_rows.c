/* The files of a run may be damaged. */
#include "why_rows.h"

#include <fcntl.h>
#include <unistd.h>

#include "harness/os/trouble.h"
#include "harness/source/source.h"
#include "harness/value/value_file.h"
#include "why_replay.h"

bool
why_rows_are_left_out(const char *directory)
{
	struct arena arena = {0};
	const struct value *explanation = value_file_map(&arena, directory, EXPLANATION_FILE);
	const bool are_left_out = evidence_number(explanation, "left-out") > evidence_number(explanation, "later") &&
				  value_get(value_file_map(&arena, directory, STORED_REPLAY), "scenario") != NULL;

	arena_free(&arena);
	return are_left_out;
}

void
why_rows_mark(struct explanation *e, const char *directory)
{
	const struct value *rows = value_get(value_file_map(&e->arena, directory, EXPLANATION_FILE), "rows");

	for (size_t i = 0; i < evidence_length(rows); i++) {
		const struct value *row = evidence_item(rows, i);
		const int64_t number = evidence_number(row, "row");

		if (!value_equal(evidence_field(row, "witness"), &value_true))
			continue;
		if (number == 0)
			finding_moment(&e->finding, evidence_number(row, "time"), "", evidence_text(row, "what"));
		else if (number > 0 && (size_t)number <= e->transcript.count)
			finding_message(&e->finding, e->transcript.rows[number].message);
	}
}

static bool
has_unwatched(const struct stored_run *run)
{
	const struct trace *trace = &run->trace;
	size_t arrived = 0;

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		arrived += m->copies > 0 && trace->endpoints[m->dest].kind == ENDPOINT_NODE;
	return value_get(run->source, "watched") != NULL &&
	       evidence_length(value_get(run->source, "watched")) < arrived;
}

/* Returns NULL if the replay has seen nothing. */
static const struct value *
watch_again(struct explanation *e, const struct stored_run *run, const char *directory, const char *const *arguments)
{
	const int here = open(".", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	const struct value *source = NULL;
	struct scenario test = {0};

	if (here == -1)
		return NULL;
	e->has_hung = value_equal(evidence_field(run->replay, "hung"), &value_true);
	if (why_replay_prepare(&test, run, directory, arguments))
		source = source_observe(e, &test.options.test);
	if (fchdir(here) == -1)
		trouble_err("the current directory");
	close(here);
	scenario_free(&test);
	return value_get(source, "watched") != NULL ? source : NULL;
}

const struct value *
why_rows_watch(struct explanation *e, const struct stored_run *run, const char *directory, const char *const *arguments)
{
	const struct value *source = has_unwatched(run) ? watch_again(e, run, directory, arguments) : NULL;

	return source != NULL ? source : run->source;
}

const struct value *
why_rows_watch_one(struct explanation *e, const struct stored_run *run, const char *directory, size_t row)
{
	explanation_begin(e, &run->history, &run->trace);
	if (row > e->transcript.count || e->transcript.rows[row].message == NULL)
		return NULL;
	finding_message(&e->finding, e->transcript.rows[row].message);
	explanation_finish(e);
	return watch_again(
	    e, run, directory, (const char *const[]){"--code", arena_printf(&e->arena, "%zu", row), NULL});
}
