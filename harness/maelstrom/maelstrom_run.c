/* Puts the files of a folder together. Any of them may be missing, as long as one has the operations. */
#include "maelstrom_run.h"

#include <sys/param.h>

#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "array.h"
#include "harness/check/audit/audit.h"
#include "harness/explain/finding.h"
#include "harness/explain/words.h"
#include "harness/os/file_read.h"
#include "harness/run/store/store.h"
#include "harness/run/workload/guess.h"
#include "harness/run/workload/workload.h"
#include "net_journal.h"
#include "playback.h"

#define HEAD_MAX (1 << 18) /* bytes at the beginning of a file that show who has written it */

/* ---- files ------------------------------------------------------------------------------- */

/* Returns the path if the folder has such an entry of this type, and otherwise NULL. */
static const char *
find(struct arena *arena, const char *folder, const char *name, mode_t type)
{
	const char *path = arena_printf(arena, "%s/%s", folder, name);
	struct stat status;

	return stat(path, &status) == 0 && (status.st_mode & S_IFMT) == type ? path : NULL;
}

/* The text is empty if there is no such file. */
static const char *
read_text(struct arena *arena, const char *folder, const char *name, size_t max)
{
	const char *path = find(arena, folder, name, S_IFREG);
	struct buffer text = {0};

	if (path != NULL)
		file_read(&text, path, max);
	return words_take(arena, &text);
}

/* A test that crashes before it begins logs only the exception, whose stack ends in Maelstrom's main function. */
static bool
is_maelstroms_log(const char *log)
{
	return strstr(log, "maelstrom.net$") != NULL || strstr(log, "] maelstrom.net: ") != NULL ||
	       strstr(log, "at maelstrom.core") != NULL;
}

/* eddy has no :perf in its results, and other tests of Jepsen count no messages. */
static bool
has_signs(struct arena *arena, const char *folder)
{
	const char *results;

	if (find(arena, folder, "test.json", S_IFREG) != NULL || find(arena, folder, "messages.jsonl", S_IFREG) != NULL)
		return false;
	if (find(arena, folder, NET_JOURNAL, S_IFDIR) != NULL ||
	    is_maelstroms_log(read_text(arena, folder, "jepsen.log", HEAD_MAX)) ||
	    strstr(read_text(arena, folder, "command", HEAD_MAX), "maelstrom test ") != NULL)
		return true;
	results = read_text(arena, folder, "results.edn", HEAD_MAX);
	return strstr(results, ":perf") != NULL && strstr(results, ":msg-count") != NULL;
}

bool
maelstrom_run_is_in(const char *folder)
{
	struct arena arena = {0};
	const bool is_in = has_signs(&arena, folder);

	arena_free(&arena);
	return is_in;
}

__attribute__((format(printf, 2, 3))) static void
add_warning(struct history *history, const char *fmt, ...)
{
	struct arena *arena = &history->arena;
	va_list ap;

	if (history->warnings == NULL)
		history->warnings = value_collection(arena, VALUE_VECTOR);
	va_start(ap, fmt);
	value_push(arena, history->warnings, value_string(arena, arena_vprintf(arena, fmt, ap)));
	va_end(ap);
}

static void
read_log(struct maelstrom_run *m)
{
	struct history *history = &m->run.history;
	const char *path = find(&history->arena, m->folder, "jepsen.log", S_IFREG);
	FILE *file = path != NULL ? fopen(path, "re") : NULL;

	m->log = maelstrom_log_read(&history->arena, file);
	if (file != NULL)
		fclose(file);
}

const struct value *
maelstrom_results_read(struct arena *arena, const char *folder, const char **why)
{
	const char *path = find(arena, folder, "results.edn", S_IFREG), *at, *error = NULL;
	const struct value *results;
	struct buffer text = {0}; /* Clojure prints a zero byte in a string as it is */

	if (path != NULL)
		file_read(&text, path, HISTORY_SIZE_MAX);
	at = buffer_string(&text);
	results = edn_read(arena, &at, at + text.length, &error);
	if (results != NULL && results->type != VALUE_MAP)
		results = NULL;
	if (results == NULL && text.length > 0 && why != NULL)
		*why = error != NULL ? error : "it is not a map";
	buffer_free(&text);
	return results;
}

static void
read_results(struct maelstrom_run *m)
{
	const char *why = NULL;

	m->theirs = maelstrom_results_read(&m->run.history.arena, m->folder, &why);
	if (why != NULL)
		add_warning(&m->run.history, "results.edn cannot be read: %s", why);
}

/* ---- the test ---------------------------------------------------------------------------- */

/* Operations may look like those of a model, which is no workload. Then any workload that can judge them will do. */
static const struct workload *
guess_workload(struct history *history)
{
	const char *name = guess_name(history);

	if (name != NULL && workload_find(name) != NULL)
		return workload_find(name);
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		if (!(*w)->maelstrom_lacks && !(*w)->checker.histories.needs_finals &&
		    guess_misfit(&history->arena, history, (*w)->name) == NULL)
			return *w;
	return workload_default();
}

static void
read_flags(struct maelstrom_run *m)
{
	struct arena *arena = &m->run.history.arena;
	const char *command =
	    m->log.command != NULL ? m->log.command : read_text(arena, m->folder, "command", HEAD_MAX);

	maelstrom_flags_read(&m->flags, arena, command, &m->log);
	m->has_flags = m->flags.words.count > 0;
	if (m->flags.refusal != NULL)
		add_warning(&m->run.history, "a flag of the run was left out: %s", m->flags.refusal);
}

static bool
make_test(struct maelstrom_run *m, const struct workload *workload, struct buffer *error)
{
	struct history *history = &m->run.history;

	if (!maelstrom_flags_parse(&m->flags, &m->options, error))
		return false;
	if (!m->has_flags) {
		add_warning(history, "the run's flags are unknown, since it has no jepsen.log that lists them");
		if (workload == NULL && (workload = store_workload_of(m->folder)) == NULL)
			workload = guess_workload(history);
		m->options.test.workload = workload;
	}
	m->options.test.cluster.node.args = m->flags.args.items;
	m->options.test.as_maelstrom = true;
	m->options.test.check.strict = false;
	m->run.workload = m->options.test.workload;
	if (history->lacks_finals && m->run.workload->checker.histories.needs_finals)
		memcpy(history->ops, audit_mark_finals(&history->arena, history)->ops,
		    history->count * sizeof(*history->ops));
	return true;
}

/* Maelstrom's final phase begins after a long silence, but not all workloads mark its operations. */
static size_t
find_final_phase(const struct history *history, const struct test_options *test)
{
	const int64_t silence_ns = (int64_t)(test->schedule.recovery_s * S_NS);

	for (size_t i = history->count; workload_has_final(test->workload) && !history->lacks_end && i-- > 1;)
		if (history->ops[i].type == OP_INVOKE && history->ops[i].time >= silence_ns &&
		    history->ops[i].time - silence_ns >= history->ops[i - 1].time)
			return i;
	return SIZE_MAX;
}

/* ---- what became of it ------------------------------------------------------------------- */

static const char *
crash_words(struct maelstrom_run *m)
{
	if (m->late_reply != NULL)
		return arena_printf(&m->run.history.arena,
		    HISTORY_UNFINISHED "Maelstrom crashed when %s answered %s, which Maelstrom had already stopped",
		    evidence_text(m->late_reply, "src"), evidence_text(m->late_reply, "dest"));
	return arena_printf(&m->run.history.arena, HISTORY_UNFINISHED "Maelstrom crashed with %.*s",
	    (int)MIN(strcspn(m->log.crash, "\n"), 2 * PROTOCOL_LINE_MAX), m->log.crash);
}

/* Jepsen writes history.edn after the last operation, then stops the nodes, and then judges. */
static void
note_end(struct maelstrom_run *m)
{
	struct history *history = &m->run.history;
	const struct mishap *mishap = &m->run.mishap;

	if (m->theirs != NULL || m->log.is_analysed)
		return;
	if (mishap->node != NULL)
		history_break_off(
		    history, arena_printf(&history->arena, HISTORY_UNFINISHED "%s %s", mishap->node, mishap->how));
	else if (m->log.crash != NULL)
		history_break_off(history, crash_words(m));
	else if (m->log.is_complete && m->log.is_tearing_down)
		history->unfinished = HISTORY_UNFINISHED "its log ends before the results";
	else if (m->log.test != NULL && !history_has_clients(history))
		history_break_off(history, HISTORY_UNFINISHED "its log ends before the first operation");
	else if (history->unfinished == NULL)
		history_break_off(history, HISTORY_UNFINISHED "Maelstrom has stored no results");
}

static int
by_time(const void *a, const void *b)
{
	const struct protocol_entry *x = a, *y = b;
	const int by_node = strcmp(x->node, y->node);

	return x->time != y->time ? (x->time > y->time) - (x->time < y->time)
	       : by_node != 0     ? by_node
				  : strcmp(x->kind, y->kind);
}

static void
join_messages(struct maelstrom_run *m)
{
	struct history *history = &m->run.history;
	struct survey *survey = &m->survey;
	struct playback_outcome played = {0};

	if (m->has_flags)
		played = playback_run(&m->run, &m->options.test, survey);
	m->origin = played.origin;
	m->has_all_answers = m->has_flags && played.missing == NULL && played.misfit == NULL;
	incidents_add_unswapped(m);
	qsort(m->run.protocol.entries, m->run.protocol.entry_count, sizeof(*m->run.protocol.entries), by_time);
	if (survey->has_journal && survey->damage == NULL && m->theirs == NULL && m->log.has_opened_journal &&
	    !m->log.has_closed_journal)
		survey->damage = "Maelstrom has not closed it";
	if (survey->has_journal && survey->damage == NULL && played.missing != NULL)
		survey->damage =
		    arena_printf(&history->arena, "it lacks messages of operation %" PRId64, played.missing->index);

	if (survey->damage != NULL)
		add_warning(history, NET_JOURNAL " is truncated or damaged (%s), so any message may be missing from it",
		    survey->damage);
	else if (survey->has_journal && played.misfit != NULL)
		add_warning(history,
		    "operation %" PRId64 " does not fit its messages in " NET_JOURNAL
		    ", so later answers were only judged by the history",
		    played.misfit->index);
}

void
maelstrom_run_open(struct maelstrom_run *m, const char *folder)
{
	*m = (struct maelstrom_run){.run.protocol.arena = &m->run.history.arena};
	m->folder = arena_printf(&m->run.history.arena, "%s", folder);
	read_log(m);
	read_results(m);
	read_flags(m);
}

/* The nemesis lists each node that it has aimed at, with a result such as :not-running. Keeps those that it has hit. */
static void
drop_missed_targets(struct history *history)
{
	for (struct op *op = history->ops; op < history->ops + history->count; op++) {
		const char *hit = strcmp(op->f, "kill") == 0 ? "killed" : strcmp(op->f, "pause") == 0 ? "paused" : NULL;
		struct value *targets;

		if (op->process != PROCESS_NEMESIS || hit == NULL || op->value->type != VALUE_MAP)
			continue;
		targets = value_collection(&history->arena, VALUE_MAP);
		for (size_t i = 0; i < op->value->count; i += 2)
			if (value_is_keyword(op->value->items[i + 1], hit))
				value_put(&history->arena, targets, op->value->items[i], op->value->items[i + 1]);
		op->value = targets;
	}
}

static bool
read_history(struct maelstrom_run *m, struct buffer *error)
{
	struct history *history = &m->run.history;

	if (!history_load(history, m->folder, error)) {
		if (m->log.crash != NULL && m->log.test == NULL) { /* the test has never begun */
			error->length = 0;
			buffer_printf(error, "%s: %s", m->folder, crash_words(m));
		} else if (m->theirs != NULL) {
			buffer_printf(
			    error, ". The run itself was %s for Maelstrom", verdict_name(verdict_of(m->theirs)));
		}
		return false;
	}
	ARRAY_GROW(
	    history->ops, history->count, history->capacity); /* loops add the count to it, so it must not be NULL */
	drop_missed_targets(history);
	if (history->lacks_fields && m->theirs != NULL)
		add_warning(
		    history, "history.edn is missing, so the operations lack their exact times and other fields");
	/* Operations that come from the log have the time of day. */
	for (size_t i = 0; history->lacks_fields && m->log.origin >= 0 && i < history->count; i++)
		history->ops[i].time = MAX(history->ops[i].time - m->log.origin, 0);
	return true;
}

bool
maelstrom_run_read(struct maelstrom_run *m, const char *folder, const struct workload *workload, struct buffer *error)
{
	maelstrom_run_open(m, folder);
	if (!read_history(m, error) || !make_test(m, workload, error))
		return false;
	survey_read(&m->survey, folder);
	m->run.net = m->survey.net;
	incidents_add_thrown(m);
	incidents_add_cutoffs(m);
	incidents_add_crash(m);
	note_end(m);
	m->run.final_from = find_final_phase(&m->run.history, &m->options.test);
	join_messages(m);
	return true;
}

/* A trace knows a node by its init, which a cut journal may lack. */
void
maelstrom_run_trace(struct maelstrom_run *m, struct trace *trace)
{
	const struct cluster_options *cluster = &m->options.test.cluster;

	if (!m->has_flags)
		return;
	survey_trace(&m->survey, m->folder, &m->run.history, m->origin, trace);
	for (int i = 0, node; i < cluster->node_count; i++)
		if ((node = trace_endpoint(trace, cluster->nodes[i])) >= 0)
			trace->endpoints[node].kind = ENDPOINT_NODE;
}

void
maelstrom_run_free(struct maelstrom_run *m)
{
	survey_free(&m->survey);
	options_free(&m->options);
	run_free(&m->run);
}
