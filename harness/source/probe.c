/* Serves the calls of the probe in an interpreter. */
#include "probe.h"

#if TRACER
#include <sys/param.h>

#include "fnv.h"
#include "harness/explain/finding.h"
#include "harness/run/child/in_child.h"
#include "harness/source/state/state_steps.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/time/virtual_time.h"

#define EVENT_BYTES   (16 << 20)
#define COMMAND_BYTES 4096

/* What eddy knows of the probe in a thread. */
struct probe {
	struct strand *strand;
	uint64_t jobs; /* that it has ended */

	/* Only in a main thread. */
	uint64_t epoch_address, epoch;
	int64_t readings; /* of the clock, at "aside" */
	bool tells_output;
};

static struct probe *
probe_of(struct execution *x, pid_t id)
{
	return execution_object(x, fnv_text((uint64_t)id << 32, "probe"), sizeof(struct probe));
}

void
probe_forget(struct execution *x, const struct thread *t)
{
	*probe_of(x, t->id) = (struct probe){0};
}

void
probe_prepare(struct execution *x, struct thread *t, int node)
{
	struct probe *probe = probe_of(x, t->tracee->id);
	const uint64_t epoch = x->nodes[node].turn.is_watched ? x->epoch : 0;

	if (probe->epoch_address != 0) /* a probe keeps to one detail */
		x->nodes[node].turn.has_lines = false;
	if (probe->epoch_address != 0 && probe->epoch != epoch &&
	    thread_write(t, probe->epoch_address, &epoch, sizeof(epoch)))
		probe->epoch = epoch;
}

/* ---- the debugger's terminal -------------------------------------------------------- */

/* Commands from a file are shown behind the prompt, as if they were typed. */
static void
read_command(struct thread *t)
{
	char command[COMMAND_BYTES];

	fflush(stdout);
	overtime_begin(t->machine->guest->node.options->turn_limit_s);
	if (fgets(command, sizeof(command), stdin) == NULL) {
		putchar('\n');
		in_child_exit(0);
	}
	if (!isatty(STDIN_FILENO))
		fputs(command, stdout);
	thread_write(t, t->args[1], command, MIN(strlen(command), t->args[2]));
}

/* ---- events ----------------------------------------------------------------------- */

static int64_t
number_at(const struct value *list, size_t i)
{
	return evidence_item(list, i)->type == VALUE_INT ? evidence_item(list, i)->integer : 0;
}

static const char *
text_at(const struct value *list, size_t i)
{
	return evidence_name(evidence_item(list, i));
}

static struct code_line *
line_of(struct execution *x, const struct value *frame)
{
	return execution_line(x, text_at(frame, 0), number_at(frame, 1), text_at(frame, 2), (int)number_at(frame, 3));
}

static struct code_stack
stack_of(struct execution *x, const struct value *frames)
{
	struct code_stack stack = {0};

	for (size_t i = 0; i < evidence_length(frames); i++)
		execution_push(&stack, line_of(x, evidence_item(frames, i)));
	return stack;
}

static void
note_state(struct execution *x, int node, const struct value *event)
{
	const struct code_stack stack = stack_of(x, evidence_item(event, 2));

	state_steps_see(x, node, state_reading_of_value(evidence_item(event, 3)), &stack);
}

static void
note_event(struct execution *x, const struct thread *t, int node, const struct value *event)
{
	const struct value *frames = evidence_item(event, 2);
	const char *kind = text_at(event, 0), *text = text_at(event, 3);
	const uint64_t task = (uint64_t)number_at(event, 1);
	struct strand *strand =
	    execution_strand(x, node, (task != 0 ? task : ~probe_of(x, t->id)->jobs) << 32 | (uint64_t)t->id);
	struct code_line *line = evidence_length(frames) > 0 ? line_of(x, evidence_item(frames, 0)) : NULL;
	const struct code_stack stack = stack_of(x, frames);

	probe_of(x, t->id)->strand = strand;
	if (task != 0)
		x->strand_word = "task";
	probe_of(x, t->id)->jobs += task == 0 && strcmp(kind, "end") == 0;
	if (strcmp(kind, "set") != 0 && strcmp(kind, "print") != 0 && strcmp(kind, "ran") != 0)
		strand->stack = stack;
	if (!x->nodes[node].turn.is_watched && (x->detail != WATCH_SENDS || strcmp(kind, "ran") != 0))
		return;
	if (strcmp(kind, "print") == 0) {
		probe_of(x, t->tracee->id)->tells_output = true;
		execution_print(x, strand, &stack, text, strlen(text));
	} else if (line != NULL && strcmp(kind, "at") != 0) {
		execution_visit(x, strand, line, strcmp(kind, "set") == 0 ? text : NULL);
	}
}

static void
note_code(struct execution *x, const char *path, const struct value *numbers)
{
	for (size_t i = 0; i < evidence_length(numbers); i++)
		execution_note_code(x, path, number_at(numbers, i));
}

static const struct value *
read_event(struct arena *arena, const struct thread *t)
{
	const size_t length = MIN(t->args[2], EVENT_BYTES);
	char *text = arena_alloc(arena, length);
	const char *at = text, *error;
	const struct value *event = NULL;

	if (thread_read(t, t->args[1], text, length))
		event = json_read(arena, &at, text + length, &error);
	return event != NULL ? event : &value_nil;
}

bool
probe_is_calling(const struct thread *t)
{
	return (t->call == SYS_write || t->call == SYS_read) && (int)t->args[0] == PROBE_DESCRIPTOR;
}

void
probe_serve(struct execution *x, struct thread *t, int node, bool has_console)
{
	struct arena arena = {0};
	const struct value *event = t->call == SYS_write ? read_event(&arena, t) : &value_nil;
	const char *kind = text_at(event, 0);

	if (has_console && t->call == SYS_read)
		read_command(t);
	else if (has_console && strcmp(kind, "say") == 0)
		fputs(text_at(event, 3), stdout);
	else if (has_console && strcmp(kind, "quit") == 0)
		in_child_exit(0);
	else if (strcmp(kind, "epoch") == 0)
		probe_of(x, t->tracee->id)->epoch_address = (uint64_t)number_at(event, 1);
	else if (strcmp(kind, "code") == 0)
		note_code(x, text_at(event, 3), evidence_item(event, 2));
	else if (strcmp(kind, "state") == 0)
		note_state(x, node, event);
	else if (strcmp(kind, "stale") == 0)
		state_steps_lose(x, node);
	else if (strcmp(kind, "aside") == 0)
		probe_of(x, t->tracee->id)->readings = vclock_readings(t);
	else if (strcmp(kind, "back") == 0)
		vclock_set_readings(t, probe_of(x, t->tracee->id)->readings);
	else if (strcmp(kind, "ask") == 0)
		x->lacks_debugger = true;
	else if (strcmp(kind, "detail") != 0)
		note_event(x, t, node, event);
	thread_answer(t, strcmp(kind, "detail") == 0 ? x->detail : strcmp(kind, "ask") == 0 && x->needs_lines);
	arena_free(&arena);
}

void
probe_claim(struct execution *x, const struct thread *t, const char *text)
{
	struct strand *strand = probe_of(x, t->id)->strand;

	if (strand != NULL)
		execution_claim(x, strand, &strand->stack, text);
}

void
probe_print(struct execution *x, const struct thread *t, const char *bytes, size_t length)
{
	struct strand *strand = probe_of(x, t->id)->strand;

	if (strand != NULL && !probe_of(x, t->tracee->id)->tells_output)
		execution_print(x, strand, &strand->stack, bytes, length);
}
#endif
