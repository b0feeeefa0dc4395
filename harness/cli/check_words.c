/* Puts results into words. The explanations of what is wrong come from the checkers. */
#include "check_words.h"

#include <string.h>

#include "harness/run/workload.h"
#include "harness/value/excerpt.h"

#define VALUE_MAX 200 /* bytes of a value that is shown */

/* ---- the reasons ----------------------------------------------------------------------- */

/* Some explanations are only the meaning of what was found, as "lost: Elements that ...". Shows the values, too. */
static void
add_evidence(struct buffer *text, const struct value *workload, const char *line)
{
	static const char *const names[] = {"lost", "duplicated", "errors"};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		size_t length = strlen(names[i]);

		if (strncmp(line, names[i], length) != 0 || line[length] != ':')
			continue;
		buffer_append_string(text, "    ");
		excerpt_edn(text, value_get(workload, names[i]), VALUE_MAX);
		buffer_append_char(text, '\n');
	}
}

static void
add_explanation(struct buffer *text, const struct value *workload)
{
	const struct value *lines = value_get(workload, "eddy/explanation");

	for (size_t i = 0; lines != NULL && i < lines->count; i++) {
		buffer_printf(text, "  %s\n", lines->items[i]->text);
		add_evidence(text, workload, lines->items[i]->text);
	}
}

/* Functions that never succeeded make the verdict invalid in Maelstrom. */
static void
add_stats(struct buffer *text, const struct value *stats)
{
	const struct value *by_f = value_get(stats, "by-f");

	if (by_f == NULL || verdict_of(stats) != VERDICT_INVALID)
		return;
	for (size_t i = 0; i < by_f->count; i += 2) {
		if (verdict_of(by_f->items[i + 1]) == VERDICT_VALID)
			continue;
		buffer_printf(text, "  no %s succeeded, so the run tells little (stats)\n", by_f->items[i]->text);
	}
}

static void
add_availability(struct buffer *text, const struct value *availability)
{
	const struct value *fraction = value_get(availability, "ok-fraction");

	if (fraction == NULL || verdict_of(availability) != VERDICT_INVALID)
		return;
	buffer_append_string(text, "  too few operations succeeded: a fraction of ");
	edn_write(text, fraction);
	buffer_append_char(text, '\n');
}

/* ---- the whole answer --------------------------------------------------------------------- */

static void
add_counts(struct buffer *text, const struct history *history)
{
	static const char *const outcomes[] = {"invoked", "succeeded", "failed", "with an unknown outcome"};
	size_t counts[OP_INFO + 1] = {0};

	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&history->ops[i]))
			counts[history->ops[i].type]++;
	for (int type = OP_OK; type <= OP_INFO; type++)
		if (counts[type] > 0 || type == OP_OK)
			buffer_printf(text, "%s%zu %s", type > OP_OK ? ", " : "", counts[type], outcomes[type]);
}

void
check_warnings(struct buffer *text, const char *prefix, const struct value *results)
{
	for (const char *line = results_warning(results); line != NULL && *line != '\0';) {
		int length = (int)strcspn(line, "\n");

		buffer_printf(text, "%swarning: %.*s\n", prefix, length, line);
		line += length + (line[length] == '\n');
	}
}

static void
add_subject(struct buffer *text, const struct judgement *judgement, const char *run_flags)
{
	const struct value *unused = value_get(value_get(judgement->results, "workload"), "eddy/unused");

	buffer_printf(text, "judged as %s", judgement->name);
	if (judgement->has_pairs)
		buffer_append_string(text, " for each key");
	for (const char *const *key = judgement->keys; key != NULL && *key != NULL; key++)
		buffer_printf(text, "%s :%s", key == judgement->keys ? " for each" : " and", *key);
	buffer_append_string(text, "; operations: ");
	add_counts(text, judgement->history);
	for (size_t i = 0; unused != NULL && i < unused->count; i++)
		buffer_printf(text, "%s :%s", i == 0 ? "; not used:" : ",", unused->items[i]->text);
	buffer_append_char(text, '\n');
	if (run_flags != NULL)
		buffer_printf(text, "with the flags of the run: %s\n", run_flags);
}

void
check_words(struct buffer *text, const char *path, const struct judgement *judgement, const char *run_flags)
{
	const struct value *results = judgement->results, *workload = value_get(results, "workload");
	const char *reason = results_unknown_reason(results);
	struct arena arena = {0};
	const bool is_of_maelstrom = judgement->is_workload && !workload_find(judgement->name)->maelstrom_lacks;
	const char *both = is_of_maelstrom ? results_overlooked(&arena, results) : NULL;

	buffer_printf(text, "%s: %s\n", path, verdict_name(verdict_of(results)));
	if (both != NULL)
		buffer_printf(text, "  %s\n", both);
	arena_free(&arena);
	if (reason != NULL)
		buffer_printf(text, "  %s\n", reason);
	add_explanation(text, workload);
	check_warnings(text, "  ", results);
	add_stats(text, value_get(results, "stats"));
	add_availability(text, value_get(results, "availability"));
	if (judgement->name != NULL && value_get(workload, "error") == NULL)
		add_subject(text, judgement, run_flags);
}

void
check_line(struct buffer *text, const char *path, const struct value *results)
{
	static const char *const words[] = {
	    [VERDICT_VALID] = "true", [VERDICT_UNKNOWN] = "unknown", [VERDICT_INVALID] = "false"};
	enum verdict verdict = verdict_of(results);
	const char *reason = results_unknown_reason(results);

	buffer_printf(text, "%s\t%s", path, words[verdict]);
	if (verdict == VERDICT_UNKNOWN && reason != NULL) {
		buffer_append_char(text, '\t');
		for (; *reason != '\0'; reason++) /* names in a history can have any characters */
			buffer_append_char(text, (char)((unsigned char)*reason < ' ' ? '?' : *reason));
	}
	buffer_append_char(text, '\n');
}
