/*
 * Any bytes as a history of somebody else: refused in one line, or else judged as what it looks like and by every
 * model, in words and in a line.
 */
#include <stdlib.h>
#include <string.h>

#include "harness/check/results.h"
#include "harness/cli/check_doubts.h"
#include "harness/cli/check_words.h"

/* Ends the fuzzer's run, in any build. */
#define check(truth) ((truth) ? (void)0 : abort())

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

/* `model` may be NULL. */
static void
judge(struct history *history, const struct check_model *model, struct reading reading)
{
	const struct options options = {
	    .model = model,
	    .test.check = {.latest_elle = true, .strict = model != NULL, .search_budget = 1, .reading = reading},
	};
	struct judgement judgement = check_with_doubts(&history->arena, history, &options);
	struct buffer text = {0};

	judgement.results = results_write(&judgement.judging, &judgement.facts);
	check(value_get(judgement.results, "valid?") != NULL);
	check_line(&text, "history", judgement.results);
	check(text.length > 0 && strchr(buffer_string(&text), '\n') == text.bytes + text.length - 1);
	check_words(&text, "history", &judgement, NULL);
	buffer_free(&text);
}

int
LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	struct history history = {0};
	struct buffer text = {0}, error = {0};

	buffer_append(&text, bytes, length);
	if (history_import(&history, &text, &error)) {
		check(error.length == 0);
		judge(&history, NULL, (struct reading){0});
		judge(&history, NULL, (struct reading){.pairs = PAIRS_KEYED, .order = ORDER_TIME});
		judge(&history, NULL,
		    (struct reading){
			.keys = FUNCTIONS("node"), .values = FUNCTIONS("val"), .ignored = FUNCTIONS("cas")});
		for (const struct check_model *model = check_models; model->name != NULL; model++)
			judge(&history, model, (struct reading){0});
	} else {
		check(strncmp(buffer_string(&error), "line ", 5) == 0 || bytes[0] == 0x1f); /* or it is about gzip */
		check(strchr(buffer_string(&error), '\n') == NULL);
	}
	history_free(&history);
	buffer_free(&text);
	buffer_free(&error);
	return 0;
}
