/* Reads a request, and passes it to its command. */
#include "play.h"

#include "harness/present/checked_run.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/shell_words.h"
#include "harness/value/decimal.h"
#include "node.h"
#include "play_internal.h"

#define REFERENCES_MAX 4 /* from one promise to another, in a row */

bool
play_lacks_disks(const struct test_options *test)
{
	const struct node_options *node = &test->cluster.node;

	return node->program != NULL && server_data_dir(node) == NULL;
}

const char *
play_refusal(struct arena *arena, const struct test_options *test)
{
	if (test->cluster.node_count > PLAY_NODES_MAX)
		return arena_printf(arena, "the page has room for %d nodes, not %d: lower --node-count", PLAY_NODES_MAX,
		    test->cluster.node_count);
	return workload_refusal(arena, test);
}

/* A promise may begin with "as for `NODE`", which suits the catalogue. The page shows a node alone. */
static const char *
promise_in_full(struct arena *arena, const char *promise)
{
	for (int i = 0; promise != NULL && i < REFERENCES_MAX; i++) {
		const struct node_about *other;
		char name[64];
		int length = 0;

		if (sscanf(promise, "as for `%63[^`]`%n", name, &length) != 1 || length == 0)
			break;
		if ((other = promise_of_node(name)) == NULL || other->promise == NULL)
			break;
		promise = arena_printf(arena, "%s%s", other->promise, promise + length);
	}
	return promise;
}

static const struct value *
phrases_value(struct arena *arena, const struct phrase *phrases)
{
	struct value *list = value_collection(arena, VALUE_VECTOR);

	for (const struct phrase *phrase = phrases; phrase != NULL && phrase->name != NULL; phrase++) {
		struct value *map = value_collection(arena, VALUE_MAP);

		value_put_string(arena, map, "name", value_string(arena, phrase->name));
		value_put_string(arena, map, "pattern", value_string(arena, phrase->pattern));
		if (phrase->asked != NULL)
			value_put_string(arena, map, "asked", value_string(arena, phrase->asked));
		if (phrase->answered != NULL)
			value_put_string(arena, map, "answered", value_string(arena, phrase->answered));
		value_push(arena, list, map);
	}
	return list;
}

/* Most nodes need not tolerate these faults, so the page offers them only if they are claimed or named. */
static const struct value *
offers_fault(const struct test_options *test, const struct node_about *promise, enum fault_kind kind)
{
	return value_bool(
	    promise_includes(promise, faults[kind].name) || (test->nemesis.faults & FAULT_BIT(kind)) != 0);
}

static void
describe_cluster(struct play_request *r)
{
	const struct test_options *test = r->test;
	const struct program *linked = test->cluster.node.program;
	const struct node_about *promise = promise_find(test->workload, test->program_name);
	struct answer_writer *a = r->answer;
	struct value *nodes = value_collection(&a->arena, VALUE_VECTOR);

	for (int i = 0; i < test->cluster.node_count; i++)
		value_push(&a->arena, nodes, value_string(&a->arena, test->cluster.nodes[i]));
	answer_begin(a, "cluster");
	answer_text(a, "workload", test->workload->name);
	answer_text(a, "program", test->program_name);
	answer_text(a, "summary", linked != NULL ? linked->summary : NULL);
	answer_text(a, "title", promise->title);
	answer_text(a, "job", test->workload->summary);
	answer_text(a, "promise", promise_in_full(&a->arena, promise->promise));
	answer_value(a, "phrases", phrases_value(&a->arena, test->workload->client.phrases));
	answer_value(a, "unique", phrases_value(&a->arena, test->workload->client.unique));
	if (r->scenario.operations.refusals != NULL)
		answer_value(a, "refusals", r->scenario.operations.refusals);
	answer_value(a, "nodes", nodes);
	answer_number(a, "workers", test->concurrency);
	answer_number(a, "latency", test->latency.mean_ms * MS_NS);
	answer_number(a, "recovery",
	    workload_has_final(test->workload) ? (int64_t)(test->schedule.recovery_s * (double)S_NS) : 0);
	answer_value(a, "mayLie", offers_fault(test, promise, FAULT_LIE));
	answer_value(a, "mayRetry", offers_fault(test, promise, FAULT_RETRY));
	answer_value(a, "mayRemove", offers_fault(test, promise, FAULT_MEMBERSHIP));
	answer_value(a, "lacksDisks", value_bool(play_lacks_disks(test)));
	answer_value(a, "claimsKills",
	    value_bool(
		promise_includes(promise, "kill") && promise_in_program(test->program_name)->durable_sibling == NULL));
	answer_value(a, "disclaimsKills",
	    value_bool(linked != NULL && promise != &promise_unlisted && !promise_includes(promise, "kill")));
	answer_value(a, "hasChoices", value_bool(test->scheduler != NULL));
	answer_end(a);
}

/* ---- requests ------------------------------------------------------------ */

static const struct {
	const char *name;
	int number_count;
	play_fn *run;
} commands[] = {
    {"open", 0, describe_cluster},
    {"record", 0, play_record},
    {"view", 2, play_view},
    {"offer", 0, play_offer},
    {"draw", 2, play_draw},
    {"judge", 0, play_judge},
    {"explain", 0, play_explain},
    {"report", 0, play_report},
};

/* Returns NULL if the line is no command. */
static play_fn *
read_command(struct play_request *r, const char *line, size_t length)
{
	char *words[1 + PLAY_NUMBERS_MAX + 1];
	const int count = shell_words_split(&r->scenario.arena, line, length, words, 1 + PLAY_NUMBERS_MAX);

	for (int i = 1; i < count; i++)
		if (!decimal_integer(words[i], 0, SECONDS_MAX * S_NS, &r->numbers[i - 1]))
			return NULL;
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
		if (count == 1 + commands[i].number_count && strcmp(words[0], commands[i].name) == 0)
			return commands[i].run;
	return NULL;
}

static bool
is_event(const char *line)
{
	static const char *const words[] = {"op", "final", "fault", "end", "conclude", "demand"};
	const size_t length = strcspn(line, " \t\n");

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (length == strlen(words[i]) && strncmp(line, words[i], length) == 0)
			return true;
	return *line == '\n' || *line == '\0';
}

/* Each of the events follows a newline. Returns why they or the head cannot be taken, or NULL. */
static const char *
read_scenario(struct play_request *r, const char *head, const char *events, struct buffer *error)
{
	struct arena *arena = &r->scenario.arena;
	const char *text;

	if (strlen(events) > PLAY_REQUEST_MAX)
		return arena_printf(arena, "the scenario has more than %zu bytes: shorten the run", PLAY_REQUEST_MAX);
	for (const char *at = events; *at != '\0'; at = strchrnul(at + 1, '\n'))
		if (!is_event(at + 1))
			return "a request may have only events: op, final, fault, end, conclude and demand";
	text = arena_printf(arena, "%s%s", head, events);
	if (!scenario_parse(&r->scenario, text, strlen(text), NULL, error))
		return buffer_string(error);
	if (r->scenario.options.explore.wanted)
		return "--explore makes many runs: play the scenario that it writes";
	r->test = &r->scenario.options.test;
	test_silence(r->test, TEST_NEEDS_REPORT);
	r->test->transcript = false;
	return play_refusal(arena, r->test);
}

void
play_answer(const char *head, const char *request, FILE *out)
{
	struct answer_writer answer = {.out = out};
	struct play_request r = {.answer = &answer};
	struct buffer error = {0};
	const size_t length = strcspn(request, "\n");
	play_fn *command = read_command(&r, request, length);
	const char *why =
	    command != NULL ? read_scenario(&r, head, request + length, &error) : "there is no such command";

	if (why == NULL && command != describe_cluster) {
		checked_run_begin(&r.scenario.options);
		checked_run_choose(&r.scenario.options, CHECK_BRIEFLY);
	}
	if (why == NULL)
		command(&r);
	else
		answer_say(&answer, "error", why);
	scenario_free(&r.scenario);
	buffer_free(&error);
	answer_free(&answer);
}
