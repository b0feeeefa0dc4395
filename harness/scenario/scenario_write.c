/* Writes scenarios, whole or line by line while a run goes on. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "harness/explain/words.h"
#include "harness/run/faults/single_fault.h"
#include "harness/shell/shell_words.h"
#include "scenario.h"

static void
put_time(struct buffer *text, int64_t ns)
{
	buffer_printf(text, " %" PRId64 ".%09" PRId64, ns / S_NS, ns % S_NS);
}

void
scenario_write_op(struct buffer *text, const struct listed_op *op)
{
	buffer_append_string(text, op->final_phase ? "final" : "op");
	put_time(text, op->time);
	buffer_printf(text, " %d %s ", op->worker, op->f);
	edn_write(text, op->value);
	if (op->extra != NULL) {
		buffer_append_char(text, ' ');
		edn_write(text, op->extra);
	}
	buffer_append_char(text, '\n');
}

/* ---- faults ---------------------------------------------------------------------- */

/* Returns a vector of the parameters that faults of this kind have. */
static const struct value *
target_value(struct arena *arena, const struct fault_event *event, const struct fault_target *target)
{
	struct value *values = value_collection(arena, VALUE_VECTOR);

	for (int i = 0; i < fault_value_count(&faults[event->kind], target); i++)
		value_push(arena, values, value_int(arena, target->values[i]));
	return values;
}

static const struct value *
targets_value(struct arena *arena, const struct fault_event *event, const char *const *nodes)
{
	struct value *map;

	if (event->partition != NULL)
		return partition_value(event->partition, arena, nodes);
	map = value_collection(arena, VALUE_MAP);
	for (int i = 0; i < event->target_count; i++)
		value_put_string(
		    arena, map, nodes[event->targets[i].node], target_value(arena, event, &event->targets[i]));
	return map;
}

static void
put_single(struct buffer *text, const struct single_fault *single)
{
	const char *const names[] = {single->src, single->verb->object != SINGLE_NODE ? single->dest : NULL, NULL};

	buffer_printf(text, " %s", single->verb->name);
	shell_words_quote_all(text, names);
	if (single->verb->object == SINGLE_MESSAGE)
		buffer_printf(text, " %zu", single->number);
}

static void
put_start_or_stop(struct buffer *text, const struct fault_event *event, const char *const *nodes)
{
	struct arena arena = {0};

	buffer_printf(text, " %s %s", event->start ? "start" : "stop", faults[event->kind].name);
	if (event->start) {
		buffer_printf(text, " %s ", event->spec != NULL ? event->spec : "-");
		edn_write(text, targets_value(&arena, event, nodes));
		if (event->partition != NULL && event->partition->permille != 1000)
			buffer_printf(text, " %d", event->partition->permille);
	}
	arena_free(&arena);
}

void
scenario_write_fault(struct buffer *text, const struct fault_event *event, const char *const *nodes)
{
	buffer_append_string(text, "fault");
	put_time(text, event->time);
	if (event->single != NULL)
		put_single(text, event->single);
	else
		put_start_or_stop(text, event, nodes);
	buffer_append_char(text, '\n');
}

void
scenario_write_end(struct buffer *text, int64_t ns, bool exactly)
{
	buffer_append_string(text, "end");
	put_time(text, ns);
	buffer_append_string(text, exactly ? " exactly\n" : "\n");
}

/* ---- line by line ---------------------------------------------------------------- */

static void
flush(FILE *file, struct buffer *text)
{
	fwrite(text->bytes, 1, text->length, file);
	fflush(file);
	buffer_free(text);
}

static void
note_op(void *file, const struct listed_op *op)
{
	struct buffer text = {0};

	scenario_write_op(&text, op);
	flush(file, &text);
}

static void
note_fault(void *file, const struct fault_event *event, const char *const *nodes)
{
	struct buffer text = {0};

	scenario_write_fault(&text, event, nodes);
	flush(file, &text);
}

static void
note_end(void *file, int64_t ns)
{
	struct buffer text = {0};

	scenario_write_end(&text, ns, false);
	flush(file, &text);
}

struct recorder
scenario_recorder(FILE *file)
{
	return (struct recorder){.op = note_op, .fault = note_fault, .end = note_end, .arg = file};
}

/* ---- the whole ------------------------------------------------------------------- */

void
scenario_write_run(struct buffer *text, const struct options *options)
{
	struct options written = *options;
	struct buffer command = {0};

	written.test.transcript = false;
	options_replay(&written, options->test.seed, &command);
	buffer_printf(text, "format %d\nrun%s\n", SCENARIO_FORMAT, buffer_string(&command) + strlen("sim"));
	if (options->test.schedule.inspects == INSPECTS_NOTHING)
		buffer_append_string(text, "inspect none\n");
	buffer_free(&command);
}

void
scenario_write_choice(struct buffer *text, const struct choice *choice)
{
	buffer_append_string(text, "choice ");
	choice_write(choice, text);
	buffer_append_char(text, '\n');
}

void
scenario_write(struct buffer *text, const struct scenario *scenario)
{
	const struct op_list *operations = &scenario->operations;

	scenario_write_run(text, &scenario->options);
	if (scenario->demands_successes)
		buffer_append_string(text, SCENARIO_DEMAND);
	if (operations->end >= 0)
		scenario_write_end(text, operations->end, operations->is_exact);
	for (size_t i = 0; i < operations->count; i++)
		scenario_write_op(text, &operations->ops[i]);
	if (operations->continues)
		buffer_append_string(text, "conclude\n");
	for (size_t i = 0; i < scenario->faults.count; i++)
		scenario_write_fault(text, &scenario->faults.events[i], scenario->options.test.cluster.nodes);
	for (size_t i = 0; i < scenario->choices.count; i++)
		scenario_write_choice(text, &scenario->choices.items[i]);
}

const char *
scenario_text(struct arena *arena, const struct scenario *scenario)
{
	struct buffer text = {0};

	scenario_write(&text, scenario);
	return words_take(arena, &text);
}
