/*
 * Reads jepsen.log. An entry begins with a line "TIME{GMT} <tab> LEVEL <tab> [THREAD] LOGGER: TEXT", or is one line of
 * JSON.
 */
#include "maelstrom_log.h"

#include <ctype.h>
#include <stdlib.h>

#include "harness/explain/finding.h"

struct entry {
	struct arena arena;
	const char *stamp, *thread, *logger; /* all NULL before the first entry */
	struct buffer text;
};

static bool
says(struct entry *entry, const char *logger, const char *words)
{
	return strcmp(entry->logger, logger) == 0 && strncmp(buffer_string(&entry->text), words, strlen(words)) == 0;
}

static const char *
further_lines(struct arena *arena, struct entry *entry)
{
	const char *newline = strchr(buffer_string(&entry->text), '\n');

	return arena_printf(arena, "%s", newline != NULL ? newline + 1 : "");
}

static int64_t
time_of(const struct entry *entry)
{
	return history_logged_time(entry->stamp, entry->stamp + strlen(entry->stamp));
}

/* The thread that reads the messages of n1 is called "n1 stdout". */
static void
take_cutoff(struct maelstrom_log *log, struct arena *arena, struct entry *entry)
{
	const char *stream = strrchr(entry->thread, ' ');

	if (stream == NULL || strcmp(stream, " stdout") != 0 || log->is_tearing_down ||
	    log->cutoff_count == PROTOCOL_ENTRIES_MAX)
		return;
	log->cutoffs[log->cutoff_count++] = (struct maelstrom_cutoff){
	    .node = arena_copy(arena, entry->thread, (size_t)(stream - entry->thread)),
	    .exception = further_lines(arena, entry),
	    .time = time_of(entry),
	};
}

static void
take_thrown(struct maelstrom_log *log, struct arena *arena, struct entry *entry)
{
	const char *text = further_lines(&entry->arena, entry), *stack = strstr(text, "\n\tat ");

	value_put(arena, log->thrown, value_int(arena, strtoll(entry->text.bytes + strlen("Process "), NULL, 10)),
	    value_string_n(arena, text, stack != NULL ? (size_t)(stack - text) : strlen(text)));
}

static void
take_entry(struct maelstrom_log *log, struct arena *arena, struct entry *entry)
{
	if (log->command == NULL && says(entry, "jepsen.core", "Command line:"))
		log->command = further_lines(arena, entry);
	else if (log->test == NULL && says(entry, "jepsen.core", "Running test:"))
		log->test = further_lines(arena, entry);
	else if (log->crash == NULL && says(entry, "jepsen.core", "Test crashed!"))
		log->crash = further_lines(arena, entry);
	else if (says(entry, "jepsen.core", "Relative time begins now"))
		log->origin = time_of(entry);
	else if (says(entry, "maelstrom.process", "Error!"))
		take_cutoff(log, arena, entry);
	else if (says(entry, "jepsen.generator.interpreter", "Process "))
		take_thrown(log, arena, entry);
	log->has_opened_journal |= says(entry, "maelstrom.net", "Starting Maelstrom network");
	log->has_closed_journal |= says(entry, "maelstrom.net", "Shutting down Maelstrom network");
	log->is_tearing_down |= says(entry, "maelstrom.db", "Tearing down");
	log->is_complete |= says(entry, "jepsen.core", "Run complete");
	log->is_analysed |= says(entry, "jepsen.core", "Analysis complete");
}

static void
end_entry(struct maelstrom_log *log, struct arena *arena, struct entry *entry)
{
	if (entry->logger != NULL)
		take_entry(log, arena, entry);
	arena_clear(&entry->arena);
	entry->text.length = 0;
}

static void
take_json_line(struct maelstrom_log *log, struct arena *arena, struct entry *entry, const char *line)
{
	const struct value *object;
	const char *error;

	end_entry(log, arena, entry);
	object = json_read(&entry->arena, &line, line + strlen(line), &error);
	entry->stamp = evidence_text(object, "@timestamp");
	entry->thread = evidence_text(object, "thread_name");
	entry->logger = evidence_text(object, "logger_name");
	buffer_printf(&entry->text, "%s\n%s", evidence_text(object, "message"), evidence_text(object, "stack_trace"));
}

static void
take_text_line(struct maelstrom_log *log, struct arena *arena, struct entry *entry, const char *line)
{
	const char *thread = isdigit((unsigned char)*line) ? strstr(line, "\t[") : NULL;
	const char *logger = thread != NULL ? strstr(thread, "] ") : NULL;
	const char *text = logger != NULL ? strstr(logger, ": ") : NULL;

	if (text != NULL) {
		end_entry(log, arena, entry);
		entry->stamp = arena_copy(&entry->arena, line, (size_t)(thread - line));
		entry->thread = arena_copy(&entry->arena, thread + 2, (size_t)(logger - thread - 2));
		entry->logger = arena_copy(&entry->arena, logger + 2, (size_t)(text - logger - 2));
		line = text + 2;
	}
	if (entry->text.length >= MAELSTROM_LOG_ENTRY_MAX)
		return;
	buffer_append(&entry->text, line, strcspn(line, "\r\n"));
	buffer_append_char(&entry->text, '\n');
}

struct maelstrom_log
maelstrom_log_read(struct arena *arena, FILE *file)
{
	const bool is_json = file != NULL && ungetc(getc(file), file) == '{';
	struct maelstrom_log log = {.origin = -1, .thrown = value_collection(arena, VALUE_MAP)};
	struct entry entry = {0};
	char *line = NULL;
	size_t capacity = 0;

	while (file != NULL && getline(&line, &capacity, file) > 0)
		(is_json ? take_json_line : take_text_line)(&log, arena, &entry, line);
	end_entry(&log, arena, &entry);
	arena_free(&entry.arena);
	buffer_free(&entry.text);
	free(line);
	return log;
}

/* The map as a whole is no EDN. Each of its keys begins a line, behind a brace or one blank. */
const struct value *
maelstrom_log_option(struct arena *arena, const struct maelstrom_log *log, const char *key)
{
	const char *keyword = arena_printf(arena, ":%s", key), *error;

	for (const char *at = log->test; at != NULL && (at = strstr(at, keyword)) != NULL;) {
		const bool begins_line = at <= log->test + 1 || at[-2] == '\n';

		at += strlen(keyword);
		if (begins_line && isspace((unsigned char)*at))
			return edn_read(arena, &at, at + strlen(at), &error);
	}
	return NULL;
}
