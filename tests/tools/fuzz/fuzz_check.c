/* Any bytes as a history: refused in one line, or else written back equal, and judged by every checker. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/run/workload/workload.h"

/* Ends the fuzzer's run, in any build. */
#define check(truth) ((truth) ? (void)0 : abort())

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void
comes_back(const struct history *history)
{
	struct history again = {0};
	struct buffer error = {0};
	char *text = NULL, *twice = NULL;
	size_t length, twice_length;
	FILE *file = open_memstream(&text, &length);

	check(file != NULL);
	history_write(history, file);
	fclose(file);
	check(history_parse(&again, text, length, &error));
	check(again.count == history->count);
	file = open_memstream(&twice, &twice_length);
	check(file != NULL);
	history_write(&again, file);
	fclose(file);
	check(length == twice_length && memcmp(text, twice, length) == 0);
	free(text);
	free(twice);
	history_free(&again);
	buffer_free(&error);
}

/* `models` is NULL for the usual ones. */
static void
judge_as(const struct history *history, const struct workload *workload, const char *const *models)
{
	static const struct net_stats net = {.all = {10, 9}, .servers = {4, 3}, .clients = {6, 6}};
	const struct check_options options = {
	    .net = &net,
	    .availability = AVAILABILITY_TOTAL,
	    .consistency_models = models,
	    .sequential_keys = true,
	    .ordered_ids_ms = 1,
	    .linearizable_keys = true,
	};
	struct arena arena = {0};
	struct buffer text = {0};
	const struct value *result =
	    check_all(&arena, history, &options, workload->checker.check, workload->checker.explain.meanings);
	const char *cursor, *error;

	check(value_get(result, "valid?") != NULL);
	check(value_get(value_get(result, "workload"), "valid?") != NULL);
	edn_write_pretty(&text, result);
	cursor = text.bytes;
	check(edn_read(&arena, &cursor, text.bytes + text.length, &error) != NULL);
	json_write(&text, result);
	buffer_free(&text);
	arena_free(&arena);
}

static void
judge(const struct history *history)
{
	for (const struct workload *const *workload = workloads; *workload != NULL; workload++) {
		judge_as(history, *workload, NULL);
		for (const char *const *model = (*workload)->checker.models; model != NULL && *model != NULL; model++)
			judge_as(history, *workload, (const char *const[]){*model, NULL});
	}
}

int
LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	struct history history = {0};
	struct buffer error = {0};

	if (history_parse(&history, (const char *)bytes, length, &error)) {
		check(error.length == 0);
		comes_back(&history);
		judge(&history);
	} else {
		check(strncmp(buffer_string(&error), "line ", 5) == 0);
		check(strchr(buffer_string(&error), '\n') == NULL);
	}
	history_free(&history);
	buffer_free(&error);
	return 0;
}
