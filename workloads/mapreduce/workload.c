/* Jobs that count words: a client sends some splits of a text, and gets the count of each word. */
#include <inttypes.h>

#include "word_count.h"

#define SPLITS_MAX 8
#define WORDS_MAX  8 /* of a split, besides its own */
#define MS_MIN     20
#define MS_MAX     60

static const struct rpc job = {"job", "job_ok", {{"counts", SCHEMA_INTS}}};

/* None of them is a usual member of a message, so that a word in a message is one of the text. */
static const char *const vocabulary[] = {"the", "and", "cat", "dog", "sat", "ran", "sun", "sea", "fox", "owl", "hen",
    "big", "hill", "rain", "moon", "tree", "bird", "fish", "wind", "snow"};

struct state {
	int64_t pages; /* splits with a word of their own so far */
};

/* Early words are more frequent. The first word of a split is in no other: it tells how often the split was counted. */
static const struct value *
draw_split(struct state *state, struct random *random, struct arena *arena)
{
	struct buffer text = {0};
	const struct value *split;

	buffer_printf(&text, "p%" PRId64, ++state->pages);
	for (uint64_t left = random_below(random, WORDS_MAX + 1); left > 0; left--) {
		uint64_t bound = 1 + random_below(random, sizeof(vocabulary) / sizeof(vocabulary[0]));

		buffer_printf(&text, " %s", vocabulary[random_below(random, bound)]);
	}
	split = value_string_n(arena, text.bytes, text.length);
	buffer_free(&text);
	return split;
}

/* Now and then a split is empty, or has the same text as the one before. */
static bool
generate(void *arg, struct random *random, struct arena *arena, const struct test_options *, struct op_template *next)
{
	struct value *splits = value_collection(arena, VALUE_VECTOR);

	for (uint64_t left = 1 + random_below(random, SPLITS_MAX); left > 0; left--) {
		uint64_t oddity = random_below(random, 32);

		if (oddity == 0)
			value_push(arena, splits, value_string(arena, ""));
		else if (oddity == 1 && splits->count > 0)
			value_push(arena, splits, splits->items[splits->count - 1]);
		else
			value_push(arena, splits, draw_split(arg, random, arena));
	}
	next->f = "job";
	next->value =
	    value_pair(arena, value_int(arena, MS_MIN + (int64_t)random_below(random, MS_MAX - MS_MIN + 1)), splits);
	return true;
}

static void
counted(struct call *call, const struct value *reply)
{
	call_ok(call, value_get(reply, "counts"));
}

static void
invoke(struct call *call)
{
	const struct value *value = call_op(call)->value;
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);

	value_put_string(call_arena(call), fields, "ms", value->items[0]);
	value_put_string(call_arena(call), fields, "splits", value->items[1]);
	call_rpc(call, &job, fields, 0, counted);
}

static const char *const kinds[] = {"job", NULL};
static const char *const collisions[] = {"temporarily-unavailable", NULL}; /* other jobs may fill a node */

static const struct op_kind ops[] = {
    {"job", "[50 [\"the cat\" \"the dog\"]]",
	{OP_TUPLE({OP_INTEGER("the time of a split", 0, 1000)}, {OP_LIST({OP_STRING("a split")}), .max = 256})}},
    {0},
};

static const struct phrase phrases[] = {
    {"job", "[$id $splits]", "$id with the splits $splits", NULL},
    {"job", "$counts", NULL, "counts $counts"},
    {"$counts", "[$word $count]", NULL, "$count $word"},
    {0},
};

static const struct allowed_error allowed_errors[] = {
    {.code = ERROR_TEMPORARILY_UNAVAILABLE, .if_busy = true}, /* other jobs fill the cluster */
    {0},
};

const struct workload mapreduce_workload = {
    .name = "mapreduce",
    .summary = "a job returns the same word counts as a sequential count",
    .maelstrom_lacks = true,

    .generator.state_size = sizeof(struct state),
    .generator.generate = generate,

    .client.ops = ops,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.catches_errors = true,
    .client.idempotent = kinds,

    .checker.check = check_mapreduce,
    .checker.allowed_errors = allowed_errors,
    .checker.explain = {.find = mapreduce_finding, .meanings = mapreduce_meanings},
    .checker.histories.functions = FUNCTIONS("job"),
    .checker.histories.clues[0] = {.rank = CLUE_OWN_FUNCTION + 75, .functions = FUNCTIONS("job")},
    .checker.figures = mapreduce_figures,

    .rules.answers.otherwise = "the checker counts the words of each job itself",
    .rules.end.otherwise = "nodes keep nothing that a client could ask for",
    .rules.evidence.otherwise = "there is no final state",

    .liveness.kinds = kinds,
    .liveness.collisions = collisions,

    /* Tasks take time, so a cluster can do only so many jobs. */
    .flags.swarm = "--rate 4",
};
