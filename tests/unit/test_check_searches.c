/*
 * The algorithms that look for a linearization, each by itself. On small random histories they must agree with brute
 * force, and on longer ones with the search through all configurations: on the verdict, and on the first completion
 * that nothing explains. HISTORIES=n takes so many histories of each shape.
 */
#include "check_help.h"
#include "harness/check/linearizable/depth_first.h"
#include "harness/check/linearizable/object.h"
#include "harness/check/linearizable/projection.h"
#include "harness/check/linearizable/zones.h"
#include "true_object.h"

#define NEVER     REGISTER_NEVER
#define PLENTY    ((uint64_t)1 << 40) /* of steps */
#define COUNT(xs) (sizeof(xs) / sizeof((xs)[0]))

static object_fn *const makers[] = {
    [TRUE_REGISTER] = object_register,
    [TRUE_MUTEX] = object_mutex,
    [TRUE_QUEUE] = object_queue,
    [TRUE_REGISTERS] = object_multi_register,
    [TRUE_STRING] = object_string,
};

/* One history, as the searches get it. */
struct trial {
	const struct true_shape *shape;
	uint64_t seed;
	struct history history;
	struct object *object;
	struct register_ops all;
	size_t error; /* the position of the first completion that nothing explains; NEVER: it is valid */
};

/* Without a text, the history is a random one. */
static void
trial_begin(struct trial *t, const struct true_shape *shape, uint64_t seed, const char *text)
{
	*t = (struct trial){.shape = shape, .seed = seed};
	if (text != NULL)
		history_from(&t->history, text);
	else
		true_history(&t->history, shape, seed);
	t->history.exact = shape->exact;
	t->object = makers[shape->type](&t->history.arena, &(struct check_options){0});
	t->object->exact = shape->exact;
	for (size_t i = 0; i < t->history.count; i++)
		if (t->history.ops[i].type == OP_INVOKE)
			assert_null(object_add(t->object, &t->history, i));
	t->all = (struct register_ops){.model = t->object->model, .ops = t->object->ops, .count = t->object->count};
	if (t->all.model != NULL)
		t->all.model->bytes_max = SIZE_MAX;
}

static void
trial_end(struct trial *t)
{
	object_free(t->object);
	history_free(&t->history);
}

static void
demand(const struct trial *t, bool holds, const char *what)
{
	if (holds)
		return;
	history_write(&t->history, stderr);
	fail_msg("seed %d, first error at %d: %s", (int)t->seed, (int)t->error, what);
}

/* The position at which an operation completes. */
static size_t
position_of(const struct trial *t, size_t op)
{
	return op != NEVER ? t->all.ops[op].completed : NEVER;
}

/* ---- brute force ------------------------------------------------------------------------- */

/* Where `lenient`, nil stands for any value. */
static bool
matches(const struct value *recorded, const struct value *reply, bool lenient)
{
	if (!lenient || !value_is_sequence(recorded))
		return (lenient && recorded->type == VALUE_NIL) || value_equal(recorded, reply);
	for (size_t i = 0; i < recorded->count; i++)
		if (!matches(recorded->items[i], reply->items[i], lenient))
			return false;
	return true;
}

static bool
fits(struct trial *t, struct true_state *state, const struct op *invocation)
{
	const struct op *end = &t->history.ops[invocation->pair];
	const struct value *reply = true_perform(&t->history.arena, state, invocation->f, invocation->value);
	bool lenient = !t->shape->exact && (t->shape->type == TRUE_REGISTER || t->shape->type == TRUE_REGISTERS);

	if (end->type == OP_OK)
		return reply != NULL && matches(end->value, reply, lenient);
	if (end->type == OP_INFO && strcmp(invocation->f, "dequeue") == 0)
		return matches(invocation->value, reply, true);
	return end->type == OP_INFO || reply == NULL;
}

static bool
counts(const struct trial *t, const struct op *op)
{
	return op->type == OP_INVOKE &&
	       (t->history.ops[op->pair].type != OP_FAIL || (t->shape->exact && strcmp(op->f, "cas") == 0));
}

/* Tries all orders. Returns the furthest that any gets: the first completion of an operation that it lacks. */
static size_t
furthest(struct trial *t, uint64_t taken, const struct true_state *state)
{
	const struct op *ops = t->history.ops;
	size_t due = NEVER, best;

	for (size_t i = 0; i < t->history.count; i++)
		if (counts(t, &ops[i]) && !(taken >> i & 1) && ops[ops[i].pair].type != OP_INFO &&
		    (size_t)ops[i].pair < due)
			due = (size_t)ops[i].pair;
	best = due;
	for (size_t i = 0; i < due && best != NEVER; i++) {
		struct true_state next = *state;

		if (counts(t, &ops[i]) && !(taken >> i & 1) && fits(t, &next, &ops[i])) {
			size_t reached = furthest(t, taken | (uint64_t)1 << i, &next);

			best = reached > best ? reached : best;
		}
	}
	return best;
}

/* Several registers may begin with any values. */
static size_t
brute_force(struct trial *t)
{
	struct true_state state = true_first_state(&t->history.arena, t->shape);
	int values = t->shape->values;
	size_t best = 0;

	if (t->shape->type != TRUE_REGISTERS)
		return furthest(t, 0, &state);
	for (int i = 0; i < values * values && best != NEVER; i++) {
		size_t reached;

		state.values[0] = value_int(&t->history.arena, i / values);
		state.values[1] = value_int(&t->history.arena, i % values);
		reached = furthest(t, 0, &state);
		best = reached > best ? reached : best;
	}
	return best;
}

/* ---- the algorithms ------------------------------------------------------------------------ */

static size_t
search_all(struct trial *t)
{
	struct register_search search;
	size_t error;

	demand(t, register_search_within(&search, &t->all, PLENTY, SIZE_MAX) != VERDICT_UNKNOWN, "no verdict");
	error = position_of(t, search.at);
	register_search_free(&search);
	return error;
}

static void
try_depth_first(struct trial *t, struct chronology *line)
{
	struct linearization order = {0};
	struct depth_first search;
	enum verdict verdict;

	depth_first_init(&search, line, &(struct depth_first_scope){.end = line->event_count});
	verdict = depth_first_run(&search, PLENTY, SIZE_MAX);
	demand(t, verdict == (t->error == NEVER ? VERDICT_VALID : VERDICT_INVALID), "depth first: the verdict");
	demand(t, t->error == NEVER || position_of(t, line->events[depth_first_reach(&search)].op) == t->error,
	    "depth first: the error");
	depth_first_order(&search, &order);
	demand(t, linearization_verify(&order, &t->all, t->error), "depth first: the order");
	linearization_free(&order);
	depth_first_free(&search);
}

/* No window may refute events that are all right. Returns whether a short one refutes the first error. */
static bool
try_windows(struct trial *t, struct chronology *line)
{
	struct depth_first_scope scope = {.is_relaxed = true};
	struct depth_first search;
	size_t right = 0;
	bool refutes = false;

	while (right < line->event_count &&
	       !(line->events[right].completes && position_of(t, line->events[right].op) == t->error))
		right++;
	for (scope.begin = t->seed % 2; scope.begin < right; scope.begin += 1 + line->event_count / 8) {
		scope.end = right < line->event_count ? right + 1 : right;
		scope.scarce = t->all.model == NULL ? (uint32_t)(t->seed % 4) : REGISTER_ANY;
		depth_first_init(&search, line, &scope);
		if (depth_first_run(&search, PLENTY, SIZE_MAX) == VERDICT_INVALID)
			refutes = refutes || scope.begin > 0;
		demand(t, depth_first_reach(&search) >= right, "a window refutes what is right");
		depth_first_free(&search);
	}
	return refutes;
}

static void
try_without_search(struct trial *t)
{
	struct linearization order = {0};
	bool is_register = t->all.model == NULL;
	enum verdict verdict = is_register ? zones_order(&t->all, &order) : t->all.model->order(&t->all, &order);

	if (t->shape->values == 0 && t->shape->type != TRUE_MUTEX && !(is_register && t->shape->exact))
		demand(t, verdict != VERDICT_UNKNOWN, "without a search: no verdict, though values are unique");
	demand(t, verdict != (t->error == NEVER ? VERDICT_INVALID : VERDICT_VALID), "without a search: the verdict");
	demand(
	    t, verdict != VERDICT_VALID || linearization_verify(&order, &t->all, NEVER), "without a search: the order");
	linearization_free(&order);
}

/* It may name a later error than the first. Where transactions have one part, it must have a verdict. */
static void
try_projection(struct trial *t)
{
	struct budget budget = budget_of(&(struct check_options){0});
	struct decision d = projection_decide(&t->all, &budget, decide_by_one_order);

	demand(t, d.verdict != VERDICT_UNKNOWN || !t->shape->single, "projection: no verdict");
	demand(t, d.verdict != (t->error == NEVER ? VERDICT_INVALID : VERDICT_VALID), "projection: the verdict");
	demand(t, position_of(t, d.at) >= t->error, "projection: the error");
	linearization_free(&d.order);
}

static void
try_together(struct trial *t)
{
	struct budget budget = budget_of(&(struct check_options){0});
	struct decision d = decide_by_one_order(&t->all, &budget);

	demand(t, d.verdict == (t->error == NEVER ? VERDICT_VALID : VERDICT_INVALID), "together: the verdict");
	demand(t, position_of(t, d.at) == t->error, "together: the error");
	demand(t, d.has_order && linearization_verify(&d.order, &t->all, t->error), "together: the order");
	linearization_free(&d.order);
}

static bool
has_windows(const struct true_shape *shape)
{
	return shape->type != TRUE_QUEUE && shape->type != TRUE_STRING;
}

/* Holds each algorithm against the known first error. Returns whether a window has refuted it. */
static bool
try_all(struct trial *t)
{
	struct chronology line;
	bool refuted;

	chronology_init(&line, &t->all);
	try_depth_first(t, &line);
	refuted = has_windows(t->shape) && try_windows(t, &line);
	chronology_free(&line);
	if (t->all.model == NULL || t->all.model->order != NULL)
		try_without_search(t);
	if (t->shape->type == TRUE_REGISTERS)
		try_projection(t);
	try_together(t);
	return refuted;
}

/* Each shape must give both verdicts often. */
static void
compare(const struct true_shape *shape, uint64_t seeds, size_t (*oracle)(struct trial *))
{
	const char *wanted = getenv("HISTORIES");
	uint64_t invalid = 0, refuted = 0;

	if (wanted != NULL)
		seeds = strtoull(wanted, NULL, 10);
	for (uint64_t seed = 0; seed < seeds; seed++) {
		struct trial t;

		trial_begin(&t, shape, seed, NULL);
		t.error = oracle(&t);
		invalid += t.error != NEVER;
		demand(&t, oracle == search_all || search_all(&t) == t.error, "all configurations");
		refuted += try_all(&t);
		trial_end(&t);
	}
	assert_in_range(invalid, seeds / 10, seeds - seeds / 10);
	assert_true(!has_windows(shape) || refuted > 0);
}

static void
all_agree_with_brute_force(void **state)
{
	static const struct true_shape shapes[] = {
	    {TRUE_REGISTER, .operations = 9, .processes = 4, .values = 3, .crashes = 250, .lies = 300},
	    {TRUE_REGISTER, .operations = 9, .processes = 4, .values = 2, .crashes = 250, .lies = 300, .exact = true},
	    {TRUE_REGISTER, .operations = 9, .processes = 4, .crashes = 250, .lies = 300},
	    {TRUE_REGISTER, .operations = 9, .processes = 3, .crashes = 250, .lies = 200, .exact = true},
	    {TRUE_MUTEX, .operations = 9, .processes = 3, .crashes = 200, .lies = 200},
	    {TRUE_QUEUE, .operations = 8, .processes = 3, .lies = 200},
	    {TRUE_QUEUE, .operations = 8, .processes = 3, .crashes = 300, .lies = 300},
	    {TRUE_QUEUE, .operations = 8, .processes = 3, .values = 3, .crashes = 200, .lies = 300},
	    {TRUE_REGISTERS, .operations = 7, .processes = 3, .values = 2, .crashes = 200, .lies = 500},
	    {TRUE_REGISTERS, .operations = 8, .processes = 3, .values = 2, .crashes = 200, .lies = 700, .single = true},
	    {TRUE_STRING, .operations = 7, .processes = 3, .values = 2, .crashes = 200, .lies = 400},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(shapes); i++)
		compare(&shapes[i], 600, brute_force);
}

static void
all_agree_on_longer_histories(void **state)
{
	static const struct true_shape shapes[] = {
	    {TRUE_REGISTER, .operations = 50, .processes = 6, .values = 4, .crashes = 100, .late = 500, .lies = 80},
	    {TRUE_REGISTER, .operations = 40, .processes = 5, .values = 3, .crashes = 200, .late = 900, .lies = 100,
		.exact = true},
	    {TRUE_REGISTER, .operations = 50, .processes = 6, .crashes = 100, .late = 500, .lies = 30},
	    {TRUE_REGISTER, .operations = 40, .processes = 5, .crashes = 100, .late = 500, .lies = 30, .exact = true},
	    {TRUE_MUTEX, .operations = 50, .processes = 4, .crashes = 50, .late = 500, .lies = 50},
	    {TRUE_QUEUE, .operations = 18, .processes = 3, .crashes = 150, .late = 500, .lies = 100},
	    {TRUE_REGISTERS, .operations = 25, .processes = 3, .values = 3, .crashes = 80, .late = 500, .lies = 80},
	    {TRUE_REGISTERS, .operations = 25, .processes = 4, .crashes = 80, .lies = 100, .single = true,
		.exact = true},
	    {TRUE_STRING, .operations = 25, .processes = 3, .crashes = 50, .late = 500, .lies = 50},
	};

	(void)state;
	for (size_t i = 0; i < COUNT(shapes); i++)
		compare(&shapes[i], 150, search_all);
}

#define BEGIN(process, f, value)     OP(0, process, invoke, f, value)
#define END(process, type, f, value) OP(0, process, type, f, value)
#define DO(process, f, value)        BEGIN(process, f, value) END(process, ok, f, value)
#define CRASH(process, f, value)     BEGIN(process, f, value) END(process, info, f, value)

/* Valid histories that chance seldom makes. */
static void
all_agree_in_corners(void **state)
{
	static const struct {
		struct true_shape shape;
		const char *text;
	} corners[] = {
	    /* The crashed write must make the compare-and-set fail before the second write, and not after it. */
	    {{TRUE_REGISTER, .exact = true}, DO(0, write, "1") CRASH(1, write, "2") BEGIN(2, cas, "[1 3]")
						 DO(0, write, "1") END(2, fail, cas, "[1 3]") DO(0, read, "1")},
	    /* In a window, the first compare-and-set is over already, and cannot stand in for the second. */
	    {{TRUE_REGISTER, .values = 2},
		DO(0, write, "0") BEGIN(1, cas, "[0 1]") DO(0, read, "1") DO(0, write, "0") BEGIN(2, cas, "[0 1]")
		    DO(0, read, "1") END(1, ok, cas, "[0 1]") END(2, ok, cas, "[0 1]")},
	    /* The queue must not be emptied at the first chance: that takes the only dequeue that could take 2. */
	    {{TRUE_QUEUE, .operations = 8, .values = 3},
		DO(0, enqueue, "1") CRASH(1, dequeue, "nil") BEGIN(2, dequeue, "nil") CRASH(3, dequeue, "1")
		    END(2, ok, dequeue, "nil") DO(0, enqueue, "2") DO(0, enqueue, "3") DO(0, dequeue, "3")},
	};

	(void)state;
	for (size_t i = 0; i < 2 * COUNT(corners); i++) {
		struct trial t;

		trial_begin(&t, &corners[i / 2].shape, i, corners[i / 2].text);
		t.error = brute_force(&t);
		assert_true(t.error == NEVER);
		try_all(&t);
		trial_end(&t);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(all_agree_with_brute_force),
	    cmocka_unit_test(all_agree_on_longer_histories),
	    cmocka_unit_test(all_agree_in_corners),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
