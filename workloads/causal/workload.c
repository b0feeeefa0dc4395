/* Posts that answer each other. */
#include <string.h>

#include "causal.h"
#include "harness/run/workload/workload.h"

#define ANSWERED_MAX 3

static const struct rpc post = {"post", "post_ok", {{0}}};
static const struct rpc read_posts = {"read", "read_ok", {{"posts", SCHEMA_ARRAY}}};

struct state {
	int64_t next; /* post */
};

/* What a client remembers. */
struct memory {
	const struct value *read; /* the last answer to a read; NULL: there was none */
};

static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct state *state = arg;
	struct value *value;

	if (random_below(random, 2) == 0) {
		next->f = "read";
		return true;
	}
	value = value_collection(arena, VALUE_VECTOR);
	value_push(arena, value, value_int(arena, state->next++));
	value_push(arena, value, value_int(arena, (int64_t)random_below(random, ANSWERED_MAX + 1)));
	next->f = "post";
	next->value = value;
	return true;
}

static void
skip(void *arg, struct arena *, const struct test_options *, const char *f, const struct value *value)
{
	struct state *state = arg;

	if (strcmp(f, "post") == 0 && value->items[0]->type == VALUE_INT && value->items[0]->integer >= state->next &&
	    value->items[0]->integer < INT64_MAX)
		state->next = value->items[0]->integer + 1;
}

static void
posted(struct call *call, const struct value *)
{
	call_ok(call, call_op(call)->value);
}

static void
has_read(struct call *call, const struct value *reply)
{
	struct memory *memory = call_memory(call, sizeof(*memory));

	memory->read = value_get(reply, "posts");
	call_have_read(call, reply, NULL, memory->read);
	call_ok(call, memory->read);
}

static void
invoke(struct call *call)
{
	const struct memory *memory = call_memory(call, sizeof(*memory));
	const struct value *value = call_op(call)->value;
	struct arena *arena = call_arena(call);
	struct value *fields, *answers;

	if (strcmp(call_op(call)->f, "read") == 0) {
		call_rpc(call, &read_posts, NULL, 0, has_read);
		return;
	}
	fields = value_collection(arena, VALUE_MAP);
	answers = value_collection(arena, VALUE_VECTOR);
	for (size_t i = causal_first_answered(value, memory->read); memory->read != NULL && i < memory->read->count;
	     i++)
		value_push(arena, answers, value_at(memory->read, i));
	value_put_string(arena, fields, "post", value->items[0]);
	value_put_string(arena, fields, "answers", answers);
	call_writes(call, NULL, value->items[0]);
	call_rpc(call, &post, fields, 0, posted);
}

static const char *const idempotent[] = {"read", NULL};

static const char *const kinds[] = {"post", "read", NULL};

static const struct op_kind ops[] = {
    {"post", "[7 1]", {OP_TUPLE({OP_JSON("a post")}, {OP_INTEGER("the number of answered posts", 0, INT32_MAX)})}},
    {"read", "nil", {OP_NIL}},
    {0},
};

static const struct phrase phrases[] = {
    {"post", "[$post $count]", "$post, answering the last $count read", "$post, answering the last $count read"},
    {0},
};

static const struct phrase unique[] = {{"post", "[$post $_]", NULL, NULL}, {0}};

const struct workload causal_workload = {
    .name = "causal",
    .summary = "posts that reply to each other: nobody sees an answer before the question",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,
    .generator.skip = skip,
    .generator.final = {.f = "read", .flagged = true},

    .client.ops = ops,
    .client.unique = unique,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.replies_grow = true,
    .client.catches_errors = true,
    .client.idempotent = idempotent,
    .client.reusable = true,

    .checker.check = check_causal,
    .checker.explain = {.find = causal_finding, .meanings = causal_meanings},
    .checker.histories.flags = FUNCTIONS("consistency-models"),
    .checker.histories.functions = FUNCTIONS("post", "read"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 50, .functions = FUNCTIONS("post")},

    .rules.answers.otherwise = "each post came from a client, and follows the post that it answers",
    .rules.end.otherwise = "each worker reads all posts in the final phase",
    .rules.evidence.otherwise = "the checker judges the final reads together with all other operations",

    .liveness.kinds = kinds,
    .liveness.effects = &causal_effects,
};
