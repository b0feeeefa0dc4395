/*
 * Writes jepsen.log. Each entry has a time, a level, the thread and the module that would have written it in Jepsen,
 * and a text.
 */
#include "jepsen_log.h"

#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

#include "encode.h"
#include "harness/shell/shell_words.h"
#include "harness/shell/variables.h"
#include "harness/value/text/edn_pieces.h"
#include "memory.h"

#define TICK_NS    (20 * MS_NS)       /* how soon the console shows an operation */
#define STDERR_MAX ((size_t)64 << 20) /* bytes of all nodes' stderr that the file takes */
#define LINE_HEAD  64                 /* about what stands before each of these lines */
#define FULL_BYTES ((size_t)16 << 20) /* of operations. Behind them, only history.edn has the long values */
#define LONG_ITEMS 100
#define RUNNER     "jepsen test runner"

struct jepsen_log {
	struct loop *loop;
	const struct test_options *options;
	const struct history *history;
	const struct generator_progress *progress; /* NULL: operations have not begun */
	FILE *file, *history_txt, *console;        /* the first and the last may be NULL */
	uint64_t timer;

	size_t written; /* operations */
	size_t op_bytes, stderr_bytes;
	bool recovery_is_written;
	int64_t origin_ns; /* the wall clock at time 0 of the loop */
	int64_t last_ns;   /* the loop's time of the last entry */

	time_t second; /* that `date` is of: localtime_r(3) is too slow for each line */
	char date[32]; /* "2026-01-02 03:04:05,678" */
	size_t date_length;
	struct buffer thread, text, head; /* of the entry that is being written */
	struct edn_pieces pieces;
};

/* ---- entries ------------------------------------------------------------------------- */

static int64_t
wall_clock_ns(void)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return (int64_t)now.tv_sec * S_NS + now.tv_nsec;
}

static void
set_date(struct jepsen_log *log, int64_t time_ns)
{
	int64_t wall_ms = (log->origin_ns + time_ns) / MS_NS;
	time_t second = (time_t)(wall_ms / 1000);
	struct tm tm;

	if (log->date_length == 0 || second != log->second)
		log->date_length = strftime(log->date, sizeof(log->date), "%F %T,000", localtime_r(&second, &tm));
	log->second = second;
	for (size_t digit = 1; digit <= 3; digit++, wall_ms /= 10)
		log->date[log->date_length - digit] = (char)('0' + wall_ms % 10);
}

/* Writes the parts, which end with NULL, and then the text. */
static void
write_line(struct jepsen_log *log, FILE *out, const char *const parts[])
{
	if (out == NULL)
		return;
	log->head.length = 0;
	for (; *parts != NULL; parts++)
		buffer_append_string(&log->head, *parts);
	fwrite_unlocked(log->head.bytes, 1, log->head.length, out);
	fwrite_unlocked(log->text.bytes, 1, log->text.length, out);
}

/* Writes `thread` and `text`, to which it adds a newline, as an entry. */
static void
write_entry(struct jepsen_log *log, int64_t time_ns, const char *level, const char *module)
{
	const char *thread = buffer_string(&log->thread), *date = log->date;

	set_date(log, time_ns);
	log->last_ns = time_ns;
	buffer_append_char(&log->text, '\n');
	write_line(log, log->file, (const char *[]){date, "{GMT}\t", level, "\t[", thread, "] ", module, ": ", NULL});
	write_line(log, log->console, (const char *[]){level, " [", date, "] ", thread, " - ", module, " ", NULL});
}

/* Empties `thread` and `text` for a new entry. The thread's name may be completed afterwards. */
static void
begin_entry(struct jepsen_log *log, const char *thread)
{
	log->thread.length = log->text.length = 0;
	buffer_append_string(&log->thread, thread);
}

/* ---- operations ---------------------------------------------------------------------- */

/* What stands for a long value is no EDN, so that nothing takes the file for a whole history. */
static void
append_value(struct jepsen_log *log, const struct value *value)
{
	if (log->op_bytes >= FULL_BYTES && !log->options->called_maelstrom && value_is_sequence(value) &&
	    value->count > LONG_ITEMS)
		buffer_printf(&log->text, "#<%zu items, only in history.edn>", value->count);
	else
		edn_pieces_write(&log->pieces, &log->text, value);
}

static void
append_op(struct jepsen_log *log, const struct op *op)
{
	struct buffer *text = &log->text;

	if (op_is_client(op))
		encode_integer(text, op->process);
	else
		buffer_append_string(text, ":nemesis");
	buffer_append_string(text, "\t:");
	buffer_append_string(text, op_type_name(op->type));
	buffer_append_string(text, "\t:");
	buffer_append_string(text, op->f);
	buffer_append_char(text, '\t');
	append_value(log, op->value);
	if (op->error != NULL) {
		buffer_append_char(text, '\t');
		edn_write(text, op->error);
	}
}

static void
begin_entry_of_worker(struct jepsen_log *log, const struct op *op)
{
	begin_entry(log, "jepsen worker ");
	if (op_is_client(op))
		encode_integer(&log->thread, op->process % log->options->concurrency);
	else
		buffer_append_string(&log->thread, "nemesis");
}

static void
write_op(struct jepsen_log *log, const struct op *op)
{
	const struct value *cause = value_get(op->exception, "cause");
	int64_t time_ns = log->progress->started + op->time;

	if (cause != NULL && cause->type == VALUE_STRING) {
		begin_entry_of_worker(log, op);
		buffer_printf(&log->text, "Process %" PRId64 " crashed\n%s", op->process, cause->text);
		write_entry(log, time_ns, "WARN", "jepsen.generator.interpreter");
	}
	begin_entry_of_worker(log, op);
	append_op(log, op);
	log->op_bytes += log->text.length;
	write_entry(log, time_ns, "INFO", "jepsen.util");
	fwrite_unlocked(log->text.bytes, 1, log->text.length, log->history_txt);
}

/* By this line a reader knows the final operations. */
static void
write_recovery(struct jepsen_log *log)
{
	bool is_next = log->written == log->progress->final_from ||
		       (log->written == log->history->count && log->progress->phase == PHASE_RECOVERY);

	if (!is_next || log->recovery_is_written)
		return;
	log->recovery_is_written = true;
	begin_entry(log, "jepsen worker 0");
	buffer_append_string(&log->text, "Waiting for recovery...");
	write_entry(log, log->last_ns, "INFO", "jepsen.generator.interpreter");
}

/* Writes the operations that the history has gained. */
static void
catch_up(struct jepsen_log *log)
{
	if (log->progress == NULL)
		return;
	write_recovery(log);
	while (log->written < log->history->count) {
		write_op(log, &log->history->ops[log->written++]);
		write_recovery(log);
	}
}

static void
flush(struct jepsen_log *log)
{
	fflush(log->console);
	fflush(log->file);
	fflush(log->history_txt);
}

static void
tick(void *arg)
{
	struct jepsen_log *log = arg;

	log->timer = loop_after(log->loop, TICK_NS, tick, log);
	catch_up(log);
	flush(log);
}

/* ---- the course of a run ---------------------------------------------------------------- */

static void __attribute__((format(printf, 5, 6)))
say(struct jepsen_log *log, const char *level, const char *thread, const char *module, const char *fmt, ...)
{
	va_list args;

	catch_up(log);
	begin_entry(log, thread);
	va_start(args, fmt);
	buffer_vprintf(&log->text, fmt, args);
	va_end(args);
	write_entry(log, loop_now(log->loop), level, module);
}

/* Says "WHAT n1", and so on for each node. */
static void
say_of_nodes(struct jepsen_log *log, const char *what)
{
	for (int i = 0; i < log->options->cluster.node_count; i++) {
		const char *node = log->options->cluster.nodes[i];

		begin_entry(log, "jepsen node ");
		buffer_append_string(&log->thread, node);
		buffer_printf(&log->text, "%s %s", what, node);
		write_entry(log, loop_now(log->loop), "INFO", "maelstrom.db");
	}
}

static void
say_beginning(struct jepsen_log *log)
{
	const struct test_options *o = log->options;
	struct buffer command = {0}, program = {0};
	struct arena arena = {0};

	if (test_repeat(o, REPEAT_STORED, &command))
		say(log, "INFO", RUNNER, "jepsen.core", "Command line:\n%s",
		    variables_hide(&arena, buffer_string(&command)));
	if (log->file != NULL)
		fflush(log->file); /* a linked node may end the process, and the list of runs needs the command */
	say_of_nodes(log, "Setting up");
	buffer_append_string(&program, o->cluster.node.bin != NULL ? o->cluster.node.bin : o->program_name);
	shell_words_quote_all(&program, (const char *const *)o->cluster.node.args);
	say(log, "INFO", RUNNER, "maelstrom.process", "launching %s", buffer_string(&program));
	buffer_free(&command);
	buffer_free(&program);
	arena_free(&arena);
}

struct jepsen_log *
jepsen_log_start(
    struct loop *loop, const struct test_options *options, const struct history *history, FILE *file, FILE *history_txt)
{
	struct jepsen_log *log = memory_alloc(sizeof(*log));

	*log = (struct jepsen_log){
	    .loop = loop,
	    .options = options,
	    .history = history,
	    .file = file,
	    .history_txt = history_txt,
	    .console = jepsen_log_is_shown(options) ? stdout : NULL,
	    .origin_ns = wall_clock_ns() - loop_now(loop),
	};
	say_beginning(log);
	/* A timer would be an event of a simulation, and change it. */
	if (log->console != NULL && !loop_is_virtual(loop))
		tick(log);
	return log;
}

void
jepsen_log_operations_begin(struct jepsen_log *log, const struct generator_progress *progress)
{
	if (log == NULL)
		return;
	begin_entry(log, RUNNER);
	buffer_append_string(&log->text, "Relative time begins now");
	write_entry(log, progress->started, "INFO", "jepsen.core");
	log->progress = progress;
}

void
jepsen_log_stderr(struct jepsen_log *log, const char *node, const char *line, size_t length)
{
	FILE *file;

	if (log == NULL)
		return;
	catch_up(log);
	if (log->stderr_bytes <= STDERR_MAX && (log->stderr_bytes += LINE_HEAD + length) > STDERR_MAX)
		say(log, "WARN", RUNNER, "eddy.log", "jepsen.log omits the rest of the nodes' stderr: see node-logs/");
	file = log->file;
	log->file = log->stderr_bytes <= STDERR_MAX ? file : NULL;
	begin_entry(log, node);
	buffer_append_string(&log->thread, " stderr");
	buffer_append(&log->text, line, length);
	for (size_t i = 0; i < length; i++)
		if (line[i] == '\r') /* a reader would take the rest for an entry of its own */
			log->text.bytes[i] = ' ';
	write_entry(log, loop_now(log->loop), "INFO", "maelstrom.process");
	log->file = file;
}

void
jepsen_log_message(struct jepsen_log *log, const char *line, size_t length)
{
	if (log != NULL)
		say(log, "INFO", "network", "maelstrom.net", "%.*s", (int)length, line);
}

void
jepsen_log_mistake(struct jepsen_log *log, const struct protocol_entry *entry)
{
	if (log != NULL)
		say(log, "WARN", RUNNER, "eddy.protocol", "%s: %s %s", entry->warning ? "warning" : "protocol error",
		    entry->node, entry->cause);
}

void
jepsen_log_teardown(struct jepsen_log *log)
{
	if (log == NULL)
		return;
	catch_up(log);
	say_of_nodes(log, "Tearing down");
	if (log->console != NULL)
		flush(log);
}

/* ---- the outcome ------------------------------------------------------------------------ */

const char *
jepsen_log_verdict(enum verdict verdict)
{
	switch (verdict) {
	case VERDICT_VALID:
		return "Everything looks good! ヽ(‘ー`)ノ";
	case VERDICT_UNKNOWN:
		return "Errors occurred during analysis, but no anomalies found. ಠ~ಠ";
	case VERDICT_INVALID:
		break;
	}
	return "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻";
}

static bool
has_verdict(const struct run *run)
{
	return run->results != NULL && !run->crashed && run->signal == 0;
}

/* Scripts take the path from the last of these lines. */
static void
write_analysis(struct jepsen_log *log, int64_t time_ns, const struct run *run)
{
	static const char *const steps[] = {"Run complete, writing", "Analyzing...", "Analysis complete"};
	char *given = memory_copy(run->store_path.bytes, run->store_path.length), *folder = realpath(given, NULL);

	for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++) {
		begin_entry(log, RUNNER);
		buffer_append_string(&log->text, steps[i]);
		write_entry(log, time_ns, "INFO", "jepsen.core");
	}
	if (folder != NULL) {
		begin_entry(log, "jepsen results");
		buffer_printf(&log->text, "Wrote %s/results.edn", folder);
		write_entry(log, time_ns, "INFO", "jepsen.store");
	}
	free(folder);
	free(given);
}

static void
write_outcome(struct jepsen_log *log, int64_t time_ns, const struct run *run)
{
	if (has_verdict(run)) {
		write_analysis(log, time_ns, run);
		begin_entry(log, RUNNER);
		edn_write_pretty(&log->text, run->results);
		buffer_printf(&log->text, "\n\n\n%s", jepsen_log_verdict(run->verdict));
		write_entry(log, time_ns, "INFO", "jepsen.core");
		return;
	}
	begin_entry(log, "main");
	buffer_append_string(&log->text, run->signal != 0 ? "Test interrupted!" : "Test crashed!");
	if (log->file != NULL && run->report.length > 0) /* the console has had it; it ends with a newline */
		buffer_printf(&log->text, "\n%.*s", (int)run->report.length - 1, run->report.bytes);
	write_entry(log, time_ns, "WARN", "jepsen.core");
}

static void
free_buffers(struct jepsen_log *log)
{
	buffer_free(&log->thread);
	buffer_free(&log->text);
	buffer_free(&log->head);
	edn_pieces_free(&log->pieces);
}

void
jepsen_log_finish(struct jepsen_log *log, const struct run *run)
{
	if (log == NULL)
		return;
	catch_up(log);
	if (log->console != NULL && !loop_is_virtual(log->loop))
		loop_cancel(log->loop, log->timer);
	log->console = NULL; /* eddy's own report comes first there */
	write_outcome(log, loop_now(log->loop), run);
	free_buffers(log);
	free(log);
}

void
jepsen_log_print_outcome(const struct run *run, bool quiet)
{
	struct jepsen_log log = {.console = stdout};

	if (!quiet)
		write_outcome(&log, wall_clock_ns(), run);
	else if (has_verdict(run))
		puts(jepsen_log_verdict(run->verdict));
	free_buffers(&log);
}
