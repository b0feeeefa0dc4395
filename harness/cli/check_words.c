/* Puts results into words. The explanations of what is wrong come from the checkers. */
#include "check_words.h"

#include <string.h>

#include "harness/explain/words.h"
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
		buffer_printf(text, "  no %s succeeded, so the run proves little (stats)\n", by_f->items[i]->text);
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

void
check_warnings(struct buffer *text, const char *prefix, const struct value *results)
{
	for (const char *line = results_warning(results); line != NULL && *line != '\0';) {
		int length = (int)strcspn(line, "\n");

		buffer_printf(text, "%swarning: %.*s\n", prefix, length, line);
		line += length + (line[length] == '\n');
	}
}

const char *
check_reading(struct arena *arena, const struct judgement *judgement, const char *run_flags)
{
	const struct value *workload = value_get(judgement->results, "workload"),
			   *unused = value_get(workload, "eddy/unused");
	struct buffer text = {0};

	if (judgement->name == NULL || value_get(workload, "error") != NULL)
		return NULL;
	buffer_printf(&text, "The history was judged as %s", judgement->name);
	if (judgement->has_pairs)
		buffer_append_string(&text, " for each key");
	for (const char *const *key = judgement->keys; key != NULL && *key != NULL; key++)
		buffer_printf(&text, "%s :%s", key == judgement->keys ? " for each" : " and", *key);
	if (run_flags != NULL)
		buffer_printf(&text, ", with the flags of its run (%s)", run_flags);
	for (size_t i = 0; unused != NULL && i < unused->count; i++)
		buffer_printf(&text, "%s :%s", i == 0 ? ". These fields were not used:" : ",", unused->items[i]->text);
	buffer_append_char(&text, '.');
	return words_take(arena, &text);
}

void
check_reasons(struct buffer *text, const struct value *results)
{
	const char *reason = results_unknown_reason(results);

	if (reason != NULL)
		buffer_printf(text, "  %s\n", reason);
	if (reason == NULL || !results_lack_transactions(results)) /* the reason has said that */
		add_explanation(text, value_get(results, "workload"));
	add_stats(text, value_get(results, "stats"));
	add_availability(text, value_get(results, "availability"));
}

void
check_words(struct buffer *text, const char *path, const struct judgement *judgement, const char *run_flags)
{
	struct arena arena = {0};
	const char *reading = check_reading(&arena, judgement, run_flags);

	buffer_printf(text, "%s: %s\n", path, verdict_name(verdict_of(judgement->results)));
	check_reasons(text, judgement->results);
	check_warnings(text, "  ", judgement->results);
	if (reading != NULL)
		buffer_printf(text, "%s\n", reading);
	arena_free(&arena);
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
