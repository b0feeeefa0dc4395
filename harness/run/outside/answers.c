/* Checks the answers of a workload's program, and turns them into structs. */
#include "answers.h"

#include <ctype.h>

#include "harness/explain/words.h"
#include "harness/value/excerpt.h"

#define KEYS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* ---- parts of all answers --------------------------------------------------------- */

const struct value *
answer_parse(struct arena *arena, const char *line, size_t length, const char **wrong)
{
	const char *cursor = line, *end = line + length, *error = NULL;
	const struct value *value = json_read(arena, &cursor, end, &error);

	if (value == NULL) {
		*wrong = "it is not JSON";
		return NULL;
	}
	while (cursor < end && isspace((unsigned char)*cursor))
		cursor++;
	if (cursor < end) {
		*wrong = "something follows the JSON";
		return NULL;
	}
	return value;
}

/* Returns where a string is in a list that ends with NULL, or -1. */
static int
place_in(const char *const *words, const struct value *value)
{
	for (int i = 0; words[i] != NULL; i++)
		if (value_is_string(value, words[i]))
			return i;
	return -1;
}

/* Checks that a value is an object with no other keys than these. `what` names it in the phrase. */
static const char *
check_object(struct arena *arena, const char *what, const struct value *object, const char *const *keys)
{
	const char *allowed = "";

	if (object->type != VALUE_MAP)
		return arena_printf(arena, "%s must be an object", what);
	for (size_t i = 0; i < object->count; i += 2) {
		if (place_in(keys, object->items[i]) >= 0)
			continue;
		for (const char *const *key = keys; *key != NULL; key++)
			allowed = arena_printf(arena, "%s%s\"%s\"", allowed, key > keys ? ", " : "", *key);
		return arena_printf(arena, "%s has the key %s, but may only have %s", what,
		    words_value(arena, object->items[i]), allowed);
	}
	return NULL;
}

/* Returns what is under an optional key, where null is the same as nothing. */
static const struct value *
given(const struct value *object, const char *key)
{
	const struct value *value = value_get(object, key);

	return value != NULL && value->type != VALUE_NIL ? value : NULL;
}

/* Names become keywords in histories, and words in scenarios and signatures. */
static const char *
read_name(struct arena *arena, const char *what, const struct value *value, const char **name)
{
	static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_";

	if (value == NULL || value->type != VALUE_STRING || !isalpha((unsigned char)value->text[0]) ||
	    value->length > ANSWER_NAME_MAX || strspn(value->text, allowed) != value->length)
		return arena_printf(arena, "%s must be a letter and then letters, digits, - or _, at most %d in all",
		    what, ANSWER_NAME_MAX);
	*name = value->text;
	return NULL;
}

/* A sentence may quote what a node has sent, so it loses the characters that control a terminal. */
static const char *
read_sentence(struct arena *arena, const struct value *object, const char *key, const char **sentence)
{
	const struct value *value = value_get(object, key);
	struct buffer text = {0};

	if (value == NULL || value->type != VALUE_STRING || value->length == 0)
		return arena_printf(arena, "\"%s\" must be a sentence", key);
	excerpt_text(&text, value->text, value->length, ANSWER_TEXT_MAX);
	for (size_t i = 0; i < text.length; i++)
		if (iscntrl((unsigned char)text.bytes[i]))
			text.bytes[i] = ' ';
	*sentence = arena_copy(arena, text.bytes, text.length);
	buffer_free(&text);
	return NULL;
}

/* ---- describe ---------------------------------------------------------------------- */

static const char *
read_reply_fields(struct arena *arena, const struct value *fields, struct described_op *op)
{
	static const char *const names[] = {"any", "integer", "array", NULL};
	static const enum schema schemas[] = {SCHEMA_ANY, SCHEMA_INT, SCHEMA_ARRAY};

	if (fields->type != VALUE_MAP || fields->count / 2 > RPC_FIELDS_MAX)
		return arena_printf(arena, "\"reply\" must be an object with at most %d keys", RPC_FIELDS_MAX);
	for (size_t i = 0; i < fields->count / 2; i++) {
		const char *wrong = read_name(arena, "a key of a reply", fields->items[2 * i], &op->reply[i].name);
		int schema = place_in(names, fields->items[2 * i + 1]);

		if (wrong != NULL)
			return wrong;
		if (schema < 0)
			return arena_printf(arena,
			    "the key \"%s\" of a reply must be \"any\", \"integer\" or \"array\"", op->reply[i].name);
		op->reply[i].type = schemas[schema];
	}
	return NULL;
}

static const char *
read_error_codes(struct arena *arena, const struct value *codes, struct described_op *op)
{
	if (codes->type != VALUE_VECTOR || codes->count > ANSWER_ERRORS_MAX)
		return arena_printf(arena, "\"errors\" must be an array of at most %d codes", ANSWER_ERRORS_MAX);
	for (size_t i = 0; i < codes->count; i++) {
		if (codes->items[i]->type != VALUE_INT)
			return "the code of an error must be an integer";
		op->errors[op->error_count++] = codes->items[i]->integer;
	}
	return NULL;
}

static const char *
read_described_op(struct arena *arena, const struct value *name, const struct value *about, struct described_op *op)
{
	const struct value *read_only = given(about, "read_only");
	const char *wrong = read_name(arena, "the name of an operation", name, &op->f);

	if (wrong == NULL)
		wrong = check_object(arena, op->f, about, KEYS("reply", "errors", "read_only"));
	if (wrong == NULL && given(about, "reply") != NULL)
		wrong = read_reply_fields(arena, given(about, "reply"), op);
	if (wrong == NULL && given(about, "errors") != NULL)
		wrong = read_error_codes(arena, given(about, "errors"), op);
	if (wrong != NULL || read_only == NULL)
		return wrong;
	if (read_only->type != VALUE_BOOL)
		return "\"read_only\" must be true or false";
	op->read_only = read_only->boolean;
	return NULL;
}

/* Reads what the judge gets and gives beside a history and a verdict. */
static const char *
read_judge_needs(struct arena *arena, const struct value *answer, struct description *description)
{
	const struct value *messages = given(answer, "messages"), *figures = given(answer, "figures");
	const char *wrong = NULL;

	if (messages != NULL && messages->type != VALUE_BOOL)
		return "\"messages\" must be true or false";
	description->wants_messages = messages != NULL && messages->boolean;
	if (description->model != NULL && (description->wants_messages || figures != NULL))
		return "\"messages\" and \"figures\" are for a judge, so they cannot be combined with \"model\"";
	if (figures == NULL)
		return NULL;
	if (figures->type != VALUE_MAP || figures->count / 2 > ANSWER_FIGURES_MAX)
		return arena_printf(arena, "\"figures\" must be an object with up to %d keys", ANSWER_FIGURES_MAX);
	for (size_t i = 0; i < figures->count / 2 && wrong == NULL; i++) {
		struct workload_figure *figure = &description->figures[i];

		if ((wrong = read_name(arena, "a key of \"figures\"", figures->items[2 * i], &figure->name)) == NULL)
			wrong = read_sentence(arena, figures, figure->name, &figure->meaning);
	}
	return wrong;
}

const char *
answer_description(struct arena *arena, const struct value *answer, struct description *description)
{
	const struct value *ops = value_get(answer, "operations");
	const char *wrong = check_object(arena, "it", answer, KEYS("operations", "model", "messages", "figures"));

	*description = (struct description){0};
	if (wrong != NULL)
		return wrong;
	if (ops == NULL || ops->type != VALUE_MAP || ops->count == 0 || ops->count / 2 > WORKLOAD_KINDS_MAX)
		return arena_printf(arena, "\"operations\" must be an object with 1 to %d keys", WORKLOAD_KINDS_MAX);
	description->op_count = ops->count / 2;
	for (size_t i = 0; i < description->op_count && wrong == NULL; i++)
		wrong = read_described_op(arena, ops->items[2 * i], ops->items[2 * i + 1], &description->ops[i]);
	if (wrong == NULL && given(answer, "model") != NULL)
		wrong = read_name(arena, "\"model\"", given(answer, "model"), &description->model);
	return wrong != NULL ? wrong : read_judge_needs(arena, answer, description);
}

const struct described_op *
description_find(const struct description *description, const char *f)
{
	for (size_t i = 0; i < description->op_count; i++)
		if (strcmp(description->ops[i].f, f) == 0)
			return &description->ops[i];
	return NULL;
}

/* ---- operations ---------------------------------------------------------------------- */

const char *
answer_operation(
    struct arena *arena, const struct value *answer, const struct description *description, struct proposed_op *op)
{
	const char *f = "", *wrong = check_object(arena, "it", answer, KEYS("f", "key", "value"));

	if (wrong == NULL)
		wrong = read_name(arena, "\"f\"", value_get(answer, "f"), &f);
	if (wrong != NULL)
		return wrong;
	op->kind = description_find(description, f);
	op->value = given(answer, "value") != NULL ? given(answer, "value") : &value_nil;
	op->extra = NULL;
	if (given(answer, "key") != NULL)
		op->extra = check_with(arena, value_collection(arena, VALUE_MAP), "key", given(answer, "key"));
	return op->kind != NULL ? NULL : arena_printf(arena, "its answer to describe has no operation \"%s\"", f);
}

const char *
answer_request(struct arena *arena, const struct value *answer, struct proposed_request *request)
{
	struct value *fields = value_collection(arena, VALUE_MAP);

	if (answer->type != VALUE_MAP)
		return "it must be an object, the body of a message";
	for (size_t i = 0; i < answer->count; i += 2) {
		if (place_in(KEYS("msg_id", "in_reply_to"), answer->items[i]) >= 0)
			return "eddy numbers the messages: leave out \"msg_id\" and \"in_reply_to\"";
		if (!value_is_string(answer->items[i], "type"))
			value_put(arena, fields, answer->items[i], answer->items[i + 1]);
	}
	request->fields = fields;
	return read_name(arena, "\"type\"", value_get(answer, "type"), &request->type);
}

const char *
answer_meaning(struct arena *arena, const struct value *answer, struct reply_meaning *meaning)
{
	static const char *const outcomes[] = {
	    [REPLY_OK] = "ok", [REPLY_FAIL] = "fail", [REPLY_INFO] = "info", [REPLY_MALFORMED] = "malformed", NULL};
	const char *wrong = check_object(arena, "it", answer, KEYS("outcome", "value", "why"));
	int outcome = place_in(outcomes, value_get(answer, "outcome"));

	if (wrong != NULL)
		return wrong;
	if (outcome < 0)
		return "\"outcome\" must be \"ok\", \"fail\", \"info\" or \"malformed\"";
	*meaning = (struct reply_meaning){.outcome = (enum reply_outcome)outcome, .value = value_get(answer, "value")};
	if (outcome != REPLY_OK && given(answer, "value") != NULL)
		return "only the outcome \"ok\" has a \"value\"";
	if (outcome == REPLY_MALFORMED || given(answer, "why") != NULL)
		return read_sentence(arena, answer, "why", &meaning->why);
	return NULL;
}

/* ---- judge ----------------------------------------------------------------------------- */

/* Returns the invocation of a client at this place of the history, or NULL. */
static const struct op *
invocation_at(const struct history *history, const struct value *place)
{
	const struct op *op;

	if (place->type != VALUE_INT || place->integer < 0 || (uint64_t)place->integer >= history->count)
		return NULL;
	op = &history->ops[place->integer];
	return op_is_client(op) && op->type == OP_INVOKE ? op : NULL;
}

static const char *
read_blamed(struct arena *arena, const struct value *places, const struct history *history, struct judgement *judgement)
{
	if (places->type != VALUE_VECTOR)
		return "\"operations\" must be an array";
	for (size_t i = 0; i < places->count; i++) {
		const struct op *op = invocation_at(history, places->items[i]);

		if (op == NULL)
			return arena_printf(arena, "%s in \"operations\" is not the \"begin\" of an operation",
			    words_value(arena, places->items[i]));
		if (judgement->blamed_count < ANSWER_BLAMED_MAX)
			judgement->blamed[judgement->blamed_count++] = op->pair >= 0 ? &history->ops[op->pair] : op;
	}
	return NULL;
}

static const char *
read_invalid(
    struct arena *arena, const struct value *answer, const struct history *history, struct judgement *judgement)
{
	const char *wrong = check_object(arena, "it", answer, KEYS("verdict", "kind", "why", "promise", "operations"));

	if (wrong == NULL)
		wrong = read_name(arena, "\"kind\"", value_get(answer, "kind"), &judgement->kind);
	/* Sweeps overlook this finding of Elle's: see results_lack_transactions(). */
	/* NOLINTNEXTLINE(clang-analyzer-core.NonNullParamChecker): read_name() has set it if nothing is wrong */
	if (wrong == NULL && strcmp(judgement->kind, "empty-transaction-graph") == 0)
		wrong = "eddy's own checkers use this \"kind\" for a history with too little to judge";
	if (wrong == NULL)
		wrong = read_sentence(arena, answer, "why", &judgement->why);
	if (wrong == NULL && given(answer, "promise") != NULL)
		wrong = read_sentence(arena, answer, "promise", &judgement->promise);
	if (wrong == NULL && given(answer, "operations") != NULL)
		wrong = read_blamed(arena, given(answer, "operations"), history, judgement);
	return wrong;
}

static const char *
read_valid(
    struct arena *arena, const struct value *answer, const struct description *description, struct judgement *judgement)
{
	struct value *figures = value_collection(arena, VALUE_MAP);

	if (description->figures[0].name == NULL)
		return check_object(arena, "the verdict \"valid\"", answer, KEYS("verdict"));
	for (const struct workload_figure *figure = description->figures; figure->name != NULL; figure++) {
		const struct value *number = value_get(value_get(answer, "figures"), figure->name);

		if (number == NULL || (number->type != VALUE_INT && number->type != VALUE_REAL))
			return arena_printf(arena, "\"figures\" must have a number for \"%s\"", figure->name);
		value_put_keyword(arena, figures, figure->name, number);
	}
	judgement->figures = figures;
	return check_object(arena, "the verdict \"valid\"", answer, KEYS("verdict", "figures"));
}

const char *
answer_judgement(struct arena *arena, const struct value *answer, const struct description *description,
    const struct history *history, struct judgement *judgement)
{
	const struct value *verdict = value_get(answer, "verdict");
	const char *wrong;

	*judgement = (struct judgement){.verdict = VERDICT_UNKNOWN};
	if (value_is_string(verdict, "valid")) {
		judgement->verdict = VERDICT_VALID;
		return read_valid(arena, answer, description, judgement);
	}
	if (value_is_string(verdict, "invalid")) {
		judgement->verdict = VERDICT_INVALID;
		return read_invalid(arena, answer, history, judgement);
	}
	if (!value_is_string(verdict, "unknown"))
		return "it must be an object whose \"verdict\" is \"valid\", \"invalid\" or \"unknown\"";
	wrong = check_object(arena, "the verdict \"unknown\"", answer, KEYS("verdict", "why"));
	return wrong != NULL ? wrong : read_sentence(arena, answer, "why", &judgement->why);
}
