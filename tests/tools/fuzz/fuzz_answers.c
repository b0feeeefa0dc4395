/*
 * Answers of a workload's program. Each line is read as the answer to every kind of question. It is refused with a
 * phrase of one line, or what was read from it keeps the promises of answers.h.
 */
#include <assert.h>
#include <ctype.h>
#include <stdint.h>
#include <string.h>

#include "harness/run/outside/answers.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static const char history_text[] = "{:type :invoke, :process 0, :f :enqueue, :value 1}"
				   "{:type :info, :process :nemesis, :f :start}"
				   "{:type :ok, :process 0, :f :enqueue, :value 1}"
				   "{:type :invoke, :process 1, :f :dequeue}";

static bool
is_accepted(const char *wrong)
{
	assert(wrong == NULL || (wrong[0] != '\0' && strchr(wrong, '\n') == NULL));
	return wrong == NULL;
}

/* A name must come back from a history file as the same keyword. */
static void
check_name(struct arena *arena, const char *name)
{
	const char *text = arena_printf(arena, ":%s", name), *error;

	assert(strlen(name) <= ANSWER_NAME_MAX);
	assert(value_is_keyword(edn_read(arena, &text, text + strlen(text), &error), name));
}

static void
check_sentence(const char *text)
{
	assert(text[0] != '\0');
	for (; *text != '\0'; text++)
		assert(!iscntrl((unsigned char)*text));
}

/* A description that is accepted counts for the lines after it. */
static void
try_description(struct arena *arena, const struct value *answer, struct description *current)
{
	struct description description;

	if (!is_accepted(answer_description(arena, answer, &description)))
		return;
	assert(description.op_count > 0 && description.op_count <= WORKLOAD_KINDS_MAX);
	for (size_t i = 0; i < description.op_count; i++) {
		check_name(arena, description.ops[i].f);
		assert(description_find(&description, description.ops[i].f) == &description.ops[i]);
		assert(description.ops[i].error_count <= ANSWER_ERRORS_MAX);
	}
	*current = description;
}

static void
try_operation(struct arena *arena, const struct value *answer, const struct description *description)
{
	struct proposed_op op;
	struct proposed_request request;
	struct reply_meaning meaning;

	if (is_accepted(answer_operation(arena, answer, description, &op)))
		assert(op.kind >= description->ops && op.kind < description->ops + description->op_count &&
		       op.value != NULL);
	if (is_accepted(answer_request(arena, answer, &request))) {
		check_name(arena, request.type);
		assert(value_get(request.fields, "type") == NULL && value_get(request.fields, "msg_id") == NULL);
	}
	if (is_accepted(answer_meaning(arena, answer, &meaning)) && meaning.outcome == REPLY_MALFORMED)
		check_sentence(meaning.why);
}

static void
try_judgement(struct arena *arena, const struct value *answer, const struct description *description,
    const struct history *history)
{
	struct judgement judgement;

	if (!is_accepted(answer_judgement(arena, answer, description, history, &judgement)))
		return;
	assert((judgement.verdict == VERDICT_VALID) == value_is_string(value_get(answer, "verdict"), "valid"));
	if (judgement.verdict != VERDICT_VALID)
		check_sentence(judgement.why);
	if (judgement.verdict == VERDICT_INVALID)
		check_name(arena, judgement.kind);
	assert(judgement.blamed_count <= ANSWER_BLAMED_MAX);
	for (size_t i = 0; i < judgement.blamed_count; i++)
		assert(judgement.blamed[i] == &history->ops[2] || judgement.blamed[i] == &history->ops[3]);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct description description = {0};
	struct history history = {0};
	struct buffer error = {0};
	struct arena arena = {0};
	bool parsed = history_parse(&history, history_text, strlen(history_text), &error);

	assert(parsed);
	for (size_t at = 0, length; at < size; at += length + 1) {
		const char *line = (const char *)data + at, *end = memchr(line, '\n', size - at), *wrong = NULL;
		const struct value *answer;

		length = end != NULL ? (size_t)(end - line) : size - at;
		answer = answer_parse(&arena, line, length, &wrong);
		if (answer == NULL) {
			assert(wrong != NULL);
			continue;
		}
		try_description(&arena, answer, &description);
		try_operation(&arena, answer, &description);
		try_judgement(&arena, answer, &description, &history);
	}
	arena_free(&arena);
	buffer_free(&error);
	history_free(&history);
	return 0;
}
