/* Words how a node has ended. It blames a message only if the simulator saw the node end while it handled that one. */
#include "finding_crash.h"

#include <ctype.h>
#include <inttypes.h>
#include <sys/stat.h>

#include "common/runtime/host.h"
#include "harness/cluster/checked_node.h"
#include "harness/explain/finding_run.h"
#include "harness/explain/traceback.h"
#include "harness/explain/transcript.h"
#include "harness/os/file_read.h"
#include "harness/run/judge/crash_origin.h"
#include "harness/value/sentence.h"

#define SOURCE_BYTES (1 << 20) /* so much of a source file is read */

/* ---- mishaps ----------------------------------------------------------------------------- */

/* Makes a sentence of the first line of a message. One that ends with a command gets no full stop. */
static const char *
sentence(struct arena *arena, const char *text, bool full_stop)
{
	char *copy = arena_printf(arena, "%.*s%s", (int)strcspn(text, "\n"), text, full_stop ? "." : "");

	copy[0] = (char)toupper((unsigned char)copy[0]);
	return copy;
}

static const char *
what_it_did(struct arena *arena, const struct ending *ending)
{
	if (ending->is_error_in_c)
		return SENTENCE("crash-misuse", "misused memory or the runtime");
	switch (ending->kind) {
	case ENDING_EXITED:
		return arena_printf(arena, SENTENCE("crash-exited status", "exited with status %d"), ending->number);
	case ENDING_SIGNALLED:
		return arena_printf(arena, SENTENCE("crash-signal number name", "was killed by signal %d (%s)"),
		    ending->number, strsignal(ending->number));
	case ENDING_RACE:
		return SENTENCE("crash-race", "reported a data race");
	case ENDING_HUNG:
		return "hung";
	case ENDING_SPINS:
		return ending_is_flood(ending) ? "began a flood of messages" : "began to spin";
	case ENDING_UNSUPPORTED:
		return "did something that eddy cannot simulate";
	default:
		return "had to be stopped";
	}
}

/* If the set-up has not ended, the messages have the times of the run's own clock. */
static int64_t
time_of_death(const struct run *run, const struct trace *trace)
{
	if (run->mishap.at_work)
		return run->mishap.time;
	return trace->message_count > 0 ? run->duration_ns : -1;
}

/* The end of a node would otherwise hide an earlier mistake. After a crash, Maelstrom lets the others run on. */
static void
add_first_violation(struct finding *finding, const struct run *run)
{
	const struct protocol_entry *own = protocol_first(&run->protocol, run->mishap.node);
	const struct protocol_entry *first = own != NULL ? own : protocol_first(&run->protocol, NULL);
	struct arena *arena = finding->arena;

	if (first == NULL)
		return;
	finding->seen = words_join(arena, finding->seen, "\n",
	    arena_printf(arena, SENTENCE("first-violation when node cause", "%s, %s %s%s."),
		own != NULL ? SENTENCE("before-that", "Before that") : "Besides", first->node, first->cause,
		first->count > 1 ? arena_printf(arena, " (%" PRIu64 " times)", first->count) : ""));
	if (first->cuts_off && first->line->length > 0) /* no row has it */
		finding_printf(finding, seen, "%s\nThe line was %s", finding->seen, first->line->text);
}

/* With threads, the one that ends the node may still be at work on an earlier message. */
static void
tell_death(struct finding *finding, const struct run *run)
{
	const struct mishap *mishap = &run->mishap;
	const enum ending_kind kind = mishap->ending.kind;
	const char *did = what_it_did(finding->arena, &mishap->ending), *at = mishap->remains.handling, *error;
	const struct value *handling = json_read(finding->arena, &at, at + strlen(at), &error);
	const char *type = evidence_text(value_get(handling, "body"), "type");

	finding_printf(finding, title, "%s %s", mishap->node, did);
	finding_moment(finding, time_of_death(run, finding->transcript->trace), mishap->node, did);
	if (!mishap->at_work && mishap->remains.lines == 0) {
		finding_printf(
		    finding, title, SENTENCE("crash-before-init before", "%s before it answered init"), finding->title);
	} else if (handling != NULL && value_get(handling, "src") == NULL) { /* see checked_node_end() */
		finding_printf(finding, title, "%s while it freed its state at the end", finding->title);
	} else if (handling != NULL && kind != ENDING_RACE) {
		finding_printf(finding, title, "%s %s %.60s from %s", finding->title,
		    run->threaded || run->raced ? "just after it got"
						: SENTENCE("crash-while-handling", "while it handled"),
		    words_article(finding->arena, *type != '\0' ? type : "message"), evidence_text(handling, "src"));
		finding_message(finding, trace_last_received(finding->transcript->trace, mishap->node));
	}
	finding->has_crashed = kind == ENDING_EXITED || kind == ENDING_SIGNALLED;
	if (finding->has_crashed)
		finding->promised = "A node runs until the test ends.";
	else if (kind == ENDING_RACE)
		finding->fact = "race";
	else
		finding->seen = sentence(finding->arena, mishap->how, true);
	if (kind == ENDING_EXITED && mishap->ending.number == 0)
		finding->fact = "exit-0";
	add_first_violation(finding, run);
}

static void
tell_error_in_c(struct finding *finding, const struct run *run)
{
	const struct error_in_c error = checked_node_error(finding->arena, run->mishap.remains.errors);

	tell_death(finding, run);
	finding_printf(finding, title, "%s: %s", finding->title, error.title);
	finding->seen = error.explanation;
	finding->promised = NULL;
	finding->printed = error.places;
	finding->moments[0].detail = error.title;
}

/* Returns the first violation of the protocol by the node of the mishap, or NULL. */
static const struct protocol_entry *
first_violation(const struct run *run)
{
	for (size_t i = 0; i < run->protocol.entry_count; i++)
		if ((!run->protocol.entries[i].warning || run->protocol.entries[i].excused) &&
		    strcmp(run->protocol.entries[i].node, run->mishap.node) == 0)
			return &run->protocol.entries[i];
	return NULL;
}

/* The node's answer may well be in that line, or among those that were ignored after it. So the title must name it. */
static void
tell_bad_line(struct finding *finding, const struct protocol_entry *violation)
{
	const char *cause = violation->cause, *more = strstr(cause, ". ");

	finding->stray = violation->line->text;
	finding->stray_node = violation->node;
	finding_printf(finding, title, SENTENCE("bad-line-instead before cause", "%s, but %.*s"), finding->title,
	    (int)(more != NULL ? (size_t)(more - cause) : strlen(cause)), cause);
	if (more != NULL)
		finding_printf(finding, seen, "%s.", more + strlen(". "));
	if (violation->line->length > 0)
		finding->seen = words_join(finding->arena, finding->seen, "\n",
		    arena_printf(finding->arena, "The line was %s", violation->line->text));
}

static void
tell_silence(struct finding *finding, const struct run *run)
{
	const struct mishap *mishap = &run->mishap;
	const struct protocol_entry *violation = first_violation(run);

	if (mishap->ending.kind == ENDING_NO_ANSWER) {
		finding_printf(finding, title, "%s %s", mishap->node, mishap->how);
		finding_printf(
		    finding, promised, "A node answers %s with %s_ok.", mishap->ending.request, mishap->ending.request);
	} else if (mishap->ending.number == 1) {
		finding_printf(finding, title, "%s did not answer its only request", mishap->node);
	} else {
		finding_printf(finding, title,
		    SENTENCE("answered-none node count", "%s answered none of its %d requests"), mishap->node,
		    mishap->ending.number);
	}
	if (violation != NULL && violation->cuts_off && mishap->ending.kind == ENDING_NO_ANSWER)
		tell_bad_line(finding, violation);
	else if (violation != NULL)
		finding_printf(finding, seen, "It %s.%s%s", violation->cause,
		    violation->line->length > 0 ? "\nThe line was " : "", violation->line->text);
	else if (mishap->remains.unfinished > 0)
		finding_printf(
		    finding, seen, "Its stdout ends with %zu bytes without a newline.", mishap->remains.unfinished);
	else if (mishap->remains.lines == 0)
		finding->seen = SENTENCE("wrote-nothing", "It wrote nothing to stdout.");
	if (mishap->remains.unfinished > 0)
		finding->fact = "no-newline";
	else if (mishap->remains.lines == 0 && mishap->remains.unread == 0 &&
		 !traceback_find(finding->arena, mishap->remains.errors).recognised)
		finding->fact = "no-output";
}

/* The mishap quotes the body of the wrong answer. */
static enum unanswered_way
set_up_way(const struct finding *finding, const struct mishap *mishap)
{
	const char *at = mishap->how + strcspn(mishap->how, "{"), *error;

	return unanswered_way_of_body(json_read(finding->arena, &at, at + strlen(at), &error));
}

static void
tell_mishap(struct finding *finding, const struct run *run)
{
	const struct mishap *mishap = &run->mishap;

	switch (mishap->ending.kind) {
	case ENDING_NO_NODE:
		finding->title = run->workload_failed ? "the workload failed, not a node" : "the test could not run";
		finding->seen = mishap->how;
		break;
	case ENDING_NOT_STARTED:
		finding_printf(finding, title, SENTENCE("not-started node", "%s could not be started"), mishap->node);
		finding->seen = sentence(finding->arena, mishap->how, false);
		break;
	case ENDING_WRONG_ANSWER:
		if (finding_of_unanswered_set_up(
			finding, mishap->node, mishap->ending.request, set_up_way(finding, mishap)))
			break;
		finding_printf(finding, title,
		    SENTENCE("wrong-set-up-answer node request", "%s gave a wrong answer to %s"), mishap->node,
		    mishap->ending.request);
		finding_printf(
		    finding, promised, "A node answers %s with %s_ok.", mishap->ending.request, mishap->ending.request);
		finding_printf(finding, seen, "It %s.", mishap->how);
		break;
	case ENDING_NO_ANSWER:
	case ENDING_SILENT:
		tell_silence(finding, run);
		break;
	default:
		tell_death(finding, run);
	}
}

bool
finding_of_crash(struct finding *finding, const struct run *run)
{
	struct traceback traceback;

	if (run->crashed && run->leak != NULL) {
		finding->title = "the run failed, but perhaps only because of data from an earlier run";
		finding->seen = sentence(finding->arena, run->leak, true);
		return true;
	}
	if (run->mishap.ending.kind == ENDING_NONE)
		return false;
	if (run->mishap.ending.is_error_in_c) {
		tell_error_in_c(finding, run);
		return true;
	}
	tell_mishap(finding, run);
	traceback = traceback_find(finding->arena, run->mishap.remains.errors);
	if (traceback.recognised || run->mishap.ending.kind != ENDING_SILENT)
		finding->printed = traceback.lines;
	if (finding->has_crashed) {
		finding->error = traceback.headline;
		finding->error_place = crash_origin_find(finding->arena, run->mishap.remains.errors).place;
		if (finding->error == NULL && finding->error_place != NULL) /* assert(3) prints only one line */
			finding->error = run->mishap.remains.last_error;
	}
	return true;
}

const char *
finding_crash_advice(struct arena *arena, const struct run *run)
{
	const struct mishap *mishap = &run->mishap;
	enum ending_kind kind = mishap->ending.kind;
	const char *more;
	size_t length;
	char *text;

	/* A node that has answered, if wrongly, needs no advice on flushing. */
	if (mishap->node == NULL || kind == ENDING_WRONG_ANSWER || kind == ENDING_SILENT ||
	    (kind == ENDING_NO_ANSWER && first_violation(run) != NULL))
		return NULL;
	more = strchr(mishap->how, '\n');
	text = arena_printf(arena, "%s%s%s", more != NULL ? more + 1 : "", more != NULL && more[1] != '\0' ? "\n" : "",
	    mishap->remains.advice);
	length = strlen(text);
	while (length > 0 && text[length - 1] == '\n')
		text[--length] = '\0';
	text[0] = (char)toupper((unsigned char)text[0]);
	return length > 0 ? text : NULL;
}

/* ---- data races -------------------------------------------------------------------------- */

/* Reads only regular files that are named like the source of a language with a race detector. */
static const char *
read_source_line(struct arena *arena, const char *file, long number)
{
	const char *suffix = strrchr(file, '.'), *line = NULL;
	struct buffer text = {0};
	struct stat status;
	char *rest;

	if (suffix == NULL || strstr(".go .c .h .cc .cpp .hpp .rs ", arena_printf(arena, "%s ", suffix)) == NULL ||
	    lstat(file, &status) == -1 || !S_ISREG(status.st_mode))
		return NULL;
	rest = file_read(&text, file, SOURCE_BYTES) ? arena_copy(arena, buffer_string(&text), text.length) : NULL;
	buffer_free(&text);
	while (number-- > 0 && (line = strsep(&rest, "\n")) != NULL)
		continue;
	return line;
}

void
finding_add_race_source(struct finding *finding, const struct run *run, const struct node_options *node)
{
	if (run->mishap.ending.kind == ENDING_RACE && !node->cooperative)
		finding->printed =
		    traceback_find_with_source(finding->arena, run->mishap.remains.errors, read_source_line).lines;
}

/* ---- claims ------------------------------------------------------------------------------ */

void
finding_of_claim(struct finding *finding, const struct claims *claims)
{
	const struct claim *before = &claims->sides[0], *after = &claims->sides[1];

	if (claims->kind == CLAIM_ASSERTION) {
		finding_printf(finding, title, "An assertion of %s has failed: %s", after->by.node, claims->broken);
		finding->promised = "Everything that a node asserts is true.";
		finding_moment(finding, after->by.time, after->by.node, "finds it false");
		finding->moments[0].claim = claims->broken;
		return;
	}
	for (const struct claim *side = before; side <= after; side++) {
		const char *claim = arena_printf(finding->arena, "%s = %s", claims->broken, side->value);

		finding_moment(finding, side->by.time, side->by.node, arena_printf(finding->arena, "claims %s", claim));
		finding->moments[finding->moment_count - 1].claim = claim;
	}
	if (claims->kind == CLAIM_EQUAL) {
		finding_printf(
		    finding, title, SENTENCE("two-claims key", "Two values were claimed for %s"), claims->broken);
		finding->promised = "All claims for one key have the same value.";
		return;
	}
	finding_printf(finding, title, SENTENCE("claim-decreased", "At %s, %s has decreased from %s to %s"),
	    after->by.node, claims->broken, before->value, after->value);
	finding->seen = claims_span_restart(claims) ? "The node was restarted in between." : NULL;
	finding->promised = claims->kind == CLAIM_DURABLE
				? "The node claims that this value never decreases, even across restarts."
				: "The node claims that this value never decreases until it is restarted.";
}

/* ---- errors that a node survives ------------------------------------------------------------ */

/* Returns the lines that a node has printed. */
static const char *
log_of(struct arena *arena, const struct remarks *remarks, const char *node)
{
	struct buffer lines = {0};

	for (const struct remark *remark = remarks->items; remark < remarks->items + remarks->count; remark++)
		if (remark->kind == REMARK_PRINT && strcmp(remark->at.node, node) == 0)
			buffer_printf(&lines, "%s\n", remark->text);
	return words_take(arena, &lines);
}

/* Finds a runtime's report of an error. Ours logs a message without a route. */
static struct traceback
find_error(struct arena *arena, const char *log)
{
	const struct traceback traceback = traceback_find(arena, log);

	for (char *rest = traceback.recognised ? NULL : arena_copy(arena, log, strlen(log)); rest != NULL;) {
		const char *line = strsep(&rest, "\n"), *dropped = strstr(line, NODE_DROPPED);

		if (dropped != NULL && strstr(line, NODE_UNKNOWN_TYPE) != NULL)
			return (struct traceback){.lines = line, .headline = dropped, .recognised = true};
	}
	return traceback;
}

/* Quotes what `find` recognises at the node that has not replied, or else at the first one that has printed such. */
static void
add_survived(struct finding *finding, const struct run *run, const struct cluster_options *cluster, const char *what,
    struct traceback (*find)(struct arena *, const char *log))
{
	const char *suspect = finding->unanswered.node;
	struct arena *arena = finding->arena;

	for (int i = suspect != NULL ? -1 : 0;
	     finding->printed == NULL && run->remarks.count > 0 && i < cluster->node_count; i++) {
		const char *node = i == -1 ? suspect : cluster->nodes[i];
		const struct traceback found = find(arena, log_of(arena, &run->remarks, node));
		/* Maelstrom does not notice that a node had crashed before a kill. */
		const bool is_killed =
		    evidence_kill(&(struct evidence){.history = &run->history}, node, 0, INT64_MAX) != NULL;

		if (!found.recognised || found.lines == NULL)
			continue;
		finding->printed = found.lines;
		finding_printf(finding, survived, "%s printed \"%s\"", node, found.headline);
		finding->seen = words_join(arena, finding->seen, "\n",
		    arena_printf(arena, "%s printed the %s below%s.", node, what,
			run->history.unfinished == NULL && !is_killed ? ", and ran on" : ""));
	}
}

void
finding_add_exception(struct finding *finding, const struct run *run, const struct cluster_options *cluster)
{
	add_survived(finding, run, cluster, "error", find_error);
	add_survived(finding, run, cluster, "warning", traceback_find_warning);
}

void
finding_add_last_lines(struct finding *finding, const struct run *run, const char *node)
{
	if (finding->printed != NULL || run->remarks.count == 0)
		return;
	finding->printed = traceback_find(finding->arena, log_of(finding->arena, &run->remarks, node)).lines;
	if (finding->printed != NULL)
		finding->seen = words_join(finding->arena, finding->seen, "\n",
		    arena_printf(
			finding->arena, SENTENCE("log-ends node", "The last lines of %s's log are below."), node));
}
