/* Tries the other readings of a history, one question after the other. */
#include "check_doubts.h"

#include "harness/check/audit/audit.h"
#include "harness/run/judge/judge.h"
#include "harness/run/run.h"
#include "harness/run/workload/guess.h"

#define KEYS_TRIED 4 /* fields that are tried as the key */
/* Several objects that are taken for one do not stay valid for so many lines. */
#define CONVINCING_LINES 100

struct trial {
	struct arena *arena;
	const struct options *options;
	struct check_options check;
	const struct history *history; /* in the order that was chosen */
	struct judgement judgement;    /* of the reading that stands so far */
	struct value *warnings;
	int keys_tried;
};

static enum verdict
verdict(const struct judgement *judgement)
{
	return judging_verdict(&judgement->judging, &judgement->facts);
}

static bool
contradict(const struct judgement *a, const struct judgement *b)
{
	return verdict(a) != verdict(b) && verdict(a) != VERDICT_UNKNOWN && verdict(b) != VERDICT_UNKNOWN;
}

static bool
is_guessed(const struct trial *t)
{
	return t->options->model == NULL && t->options->test.workload == NULL;
}

static struct judgement
judge(const struct trial *t, const struct history *history, const struct check_options *check)
{
	return check_judge(t->arena, history, t->options, check);
}

__attribute__((format(printf, 2, 3))) static void
warn(struct trial *t, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	value_push(t->arena, t->warnings, value_string(t->arena, arena_vprintf(t->arena, fmt, ap)));
	va_end(ap);
}

/* Makes the verdict unknown. */
__attribute__((format(printf, 2, 3))) static void
doubt(struct trial *t, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	t->judgement = check_unknown(t->arena, t->history, arena_vprintf(t->arena, fmt, ap));
	va_end(ap);
}

/* ---- the order ------------------------------------------------------------------------------- */

static void
judge_in_order(struct trial *t, enum reading_order order)
{
	const struct history *sorted = audit_sort(t->arena, t->history, order, t->warnings);

	if (sorted == NULL) {
		doubt(t, "--order time needs a :time in every operation");
		return;
	}
	t->history = sorted;
	t->judgement = judge(t, sorted, &t->check);
}

/* An order in which operations do not pair up is not the one that was meant. */
static void
choose_order(struct trial *t, const struct disorder *disorder)
{
	const char *name = disorder->order == ORDER_TIME ? "time" : "index";
	struct value *unsaid = value_collection(t->arena, VALUE_VECTOR);
	const struct history *sorted = audit_sort(t->arena, t->history, disorder->order, unsaid);
	struct judgement other;

	if (sorted->fault == NULL && (disorder->is_certain || t->history->fault != NULL)) {
		warn(t, "%s, so the lines were sorted by :%s", disorder->evidence, name);
		judge_in_order(t, disorder->order);
		return;
	}
	judge_in_order(t, ORDER_FILE);
	if (sorted->fault != NULL) {
		(verdict(&t->judgement) == VERDICT_INVALID ? doubt : warn)(t,
		    "%s, and when sorted by :%s, the operations of a process overlap. If the lines come from one run "
		    "and are in the order of events, give --order file",
		    disorder->evidence, name);
		return;
	}
	other = judge(t, sorted, &t->check);
	if (verdict(&other) != verdict(&t->judgement))
		doubt(t,
		    "%s. The history is %s in the order of its lines (--order file), and %s when sorted by :%s "
		    "(--order %s)",
		    disorder->evidence, verdict_name(verdict(&t->judgement)), verdict_name(verdict(&other)), name,
		    name);
	else
		warn(t, "%s; the verdict is the same in the order of the lines and when sorted by :%s",
		    disorder->evidence, name);
}

static void
settle_order(struct trial *t)
{
	enum reading_order order = t->check.reading.order;
	const char *clock = NULL;
	struct disorder disorder = {0};

	if (order == ORDER_UNSAID || order == ORDER_TIME)
		clock = audit_joined_clock(t->arena, t->history, &t->check.reading);
	if (clock != NULL) {
		warn(t, ":%s was used for the order, since :time is missing", clock);
		t->history = audit_time_by(t->arena, t->history, clock);
		t->check.reading.ignored = audit_add_field(t->arena, t->check.reading.ignored, clock);
	}
	if (order == ORDER_UNSAID)
		disorder = audit_disorder(t->arena, t->history);
	if (disorder.evidence == NULL)
		judge_in_order(t, order);
	else if (disorder.order == ORDER_UNSAID)
		doubt(t,
		    "%s, and nothing else gives an order. If the lines are in the order of events, give --order file",
		    disorder.evidence);
	else
		choose_order(t, &disorder);
}

/* ---- keys --------------------------------------------------------------------------------------- */

/* `split` and `whole` are the flags for the two readings. */
static void
try_split(struct trial *t, const struct check_options *check, const char *what, const char *split, const char *whole)
{
	struct judgement other = judge(t, t->history, check);

	if (!contradict(&t->judgement, &other))
		return;
	if (verdict(&t->judgement) == VERDICT_VALID && t->history->count >= CONVINCING_LINES)
		warn(t, "if %s, the history is invalid (%s)", what, split);
	else
		doubt(t, "the history is %s if %s (%s), and %s if not (%s)", verdict_name(verdict(&other)), what, split,
		    verdict_name(verdict(&t->judgement)), whole);
}

static void
try_field(struct trial *t, const char *field)
{
	struct check_options check = t->check;
	const char *flag = "--key ";

	if (!audit_may_be_key(t->history, field, t->judgement.histories->has_no_values))
		return;
	check.reading.keys = audit_add_field(t->arena, t->judgement.keys, field);
	for (const char *const *key = check.reading.keys; *key != NULL; key++)
		flag = arena_printf(t->arena, "%s%s%s", flag, *key, key[1] != NULL ? "," : "");
	try_split(t, &check, arena_printf(t->arena, ":%s names an object", field), flag,
	    arena_printf(t->arena, "--ignore %s", field));
	t->keys_tried++;
}

static bool
may_have_keys(const struct trial *t)
{
	const struct judgement *j = &t->judgement;

	return verdict(j) != VERDICT_UNKNOWN && j->histories != NULL && j->histories->is_one_object && !j->has_pairs;
}

/* Keys in the values, where the operations do not prove it. */
static void
doubt_pairs(struct trial *t)
{
	struct check_options check = t->check;
	const char *asking;

	if (!may_have_keys(t) || t->judgement.keys != NULL || check.reading.pairs != PAIRS_UNSAID)
		return;
	check.reading.pairs = PAIRS_KEYED;
	if (audit_pairs(t->history) != PAIRS_NONE)
		try_split(t, &check, "its values are [key value]", "--independent", "--independent=false");
	else if ((asking = audit_asking_read(t->arena, t->history)) != NULL)
		doubt(t,
		    "%s. If that is a key, every :value must be [key value], or the key must have its own field; if "
		    "not, give --independent=false",
		    asking);
	if (may_have_keys(t) && t->judgement.histories->has_no_values &&
	    !recognition_lists(check.reading.ignored, "value"))
		try_field(t, "value");
}

static void
doubt_fields(struct trial *t, const struct value *fields)
{
	for (size_t i = 0; i < fields->count && t->keys_tried < KEYS_TRIED && may_have_keys(t); i++)
		if (!recognition_lists(t->judgement.keys, fields->items[i]->text))
			try_field(t, fields->items[i]->text);
}

/* Reads and writes under keys are taken for registers, but other models have these functions, too. */
static void
doubt_registers(struct trial *t)
{
	const struct judgement *j = &t->judgement;
	const struct history *plain;
	const char *other;

	if (verdict(j) != VERDICT_INVALID || !is_guessed(t) || j->histories->stand_in == NULL ||
	    (plain = audit_keys(t->arena, j->history, NULL).plain) == NULL)
		return;
	if ((other = guess_name(plain)) != NULL && strcmp(other, j->histories->stand_in) != 0)
		doubt(t, "the history is invalid with -w %s, but its values look like those of -m %s: say which it is",
		    j->name, other);
}

/* ---- what else may have made the verdict ------------------------------------------------------------ */

/* Checkers of sets, counters and banks pass over a function that they do not know, though it may change the state. */
static void
doubt_functions(struct trial *t)
{
	const struct judgement *j = &t->judgement;
	const struct op *op;

	if (j->histories == NULL || j->histories->functions == NULL ||
	    (op = audit_unlisted_function(t->history, j->histories->functions)) == NULL)
		return;
	if (verdict(j) == VERDICT_VALID && op->value->type == VALUE_NIL)
		warn(t, "operation %lld (:%s) does not belong to %s, and was not judged", (long long)op->index, op->f,
		    j->name);
	else
		doubt(t,
		    "operation %lld (:%s) does not belong to %s. If such operations do not matter, give --ignore %s",
		    (long long)op->index, op->f, j->name, op->f);
}

/* The checkers of simple objects believe the type and the value of a completion. */
static void
doubt_completions(struct trial *t)
{
	const struct judgement *j = &t->judgement;
	void (*say)(struct trial *, const char *, ...) = verdict(j) == VERDICT_INVALID ? doubt : warn;
	const char *changed, *field;

	if (j->histories == NULL || (!j->histories->is_one_object && j->histories->stand_in == NULL))
		return;
	if ((changed = audit_changed_argument(t->arena, j->history)) != NULL)
		say(t, "%s. Both lines must have the argument as their :value, or one of them nil", changed);
	else if ((field = audit_denying_field(j->history, &t->check.reading)) != NULL)
		say(t,
		    "an operation has :type :ok, but :%s false. If it had no effect, its type must be :fail; "
		    "otherwise, give --ignore %s",
		    field, field);
}

/* Maelstrom's counters may be stale until their final reads, and history.txt does not say whether it has any. */
static void
doubt_finals(struct trial *t)
{
	struct judgement other;

	if (!t->history->lacks_finals || verdict(&t->judgement) != VERDICT_INVALID)
		return;
	other = judge(t, audit_mark_finals(t->arena, t->history), &t->check);
	if (verdict(&other) == VERDICT_VALID && other.histories->needs_finals)
		doubt(t, "this file does not say which reads are final. It is invalid with -m %s, and valid with -w %s",
		    t->judgement.name, other.name);
}

/* A model accepts that, and in Jepsen its verdict is true. A workload has `stats` against it. */
static void
doubt_success(struct trial *t)
{
	const struct value *result = facts_workload(&t->judgement.facts);
	size_t count = 0;

	for (const struct op *op = t->history->ops; op < t->history->ops + t->history->count; op++) {
		if (op_is_client(op) && op->type == OP_OK)
			return;
		count += op_is_client(op) && op->type == OP_INVOKE;
	}
	if (result_lacks_transactions(result) && verdict_of(result) == VERDICT_UNKNOWN) {
		result = check_with(t->arena, result, "error",
		    value_printf(t->arena, "0 of %zu operations succeeded, so the history proves nothing", count));
		facts_put_part(&t->judgement.facts, "workload", result);
	}
	if (verdict(&t->judgement) != VERDICT_VALID)
		return;
	if (judging_is_strict(&t->check) || is_guessed(t))
		doubt(t, "nothing was judged: no operation succeeded");
	else
		warn(t, "no operation succeeded, so nothing could be wrong. Jepsen ignores that; --strict does not");
}

/* What the first operation that succeeded has found, if it is a read or a compare-and-set; otherwise NULL. */
static const struct value *
first_found(const struct history *history, bool keyed)
{
	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct value *value = keyed && value_is_pair(op->value) ? op->value->items[1] : op->value;

		if (!op_is_client(op) || op->type != OP_OK)
			continue;
		if (strcmp(op->f, "cas") == 0 && value_is_pair(value))
			return value->items[0];
		return strcmp(op->f, "read") == 0 || strcmp(op->f, "get") == 0 ? value : NULL;
	}
	return NULL;
}

/* The verdict stands, since Jepsen's objects begin with nothing. */
static void
suggest_initial(struct trial *t)
{
	const struct judgement *j = &t->judgement;
	struct check_options check = t->check;
	struct judgement other;

	if (verdict(j) != VERDICT_INVALID || check.initial != NULL || j->histories == NULL ||
	    !recognition_lists(j->histories->flags, "initial") || j->histories->functions == NULL)
		return;
	check.initial = first_found(t->history, audit_pairs(t->history) == PAIRS_CERTAIN);
	if (check.initial == NULL || check.initial->type == VALUE_NIL)
		return;
	other = judge(t, t->history, &check);
	if (verdict(&other) == VERDICT_VALID)
		warn(t, "the history is valid if %s was there from the beginning (--initial)",
		    check_text(t->arena, check.initial));
}

/* The verdict stands, since it is Maelstrom's. But the history may be another tool's, and short. */
static void
suggest_model(struct trial *t)
{
	const struct judgement *j = &t->judgement;
	const struct value *stats = value_get(j->facts.parts, "stats");

	if (is_guessed(t) && stats != NULL && verdict_of(stats) == VERDICT_INVALID && j->histories->stand_in != NULL &&
	    verdict_of(facts_workload(&j->facts)) == VERDICT_VALID)
		warn(t, "no answer is wrong, but %s demands that each kind of operation succeeds once; -m %s does not",
		    j->name, j->histories->stand_in);
}

/* ---- all together -------------------------------------------------------------------------------------- */

/* Only of simple objects is it known that their checkers read no field. */
static const struct value *
unused_fields(const struct trial *t, const struct value *fields)
{
	const struct judgement *j = &t->judgement;
	struct value *unused = value_collection(t->arena, VALUE_VECTOR);

	if (j->histories == NULL || (j->is_workload && !j->histories->is_one_object && j->histories->stand_in == NULL))
		return NULL;
	for (size_t i = 0; i < fields->count; i++)
		if (!recognition_lists(j->keys, fields->items[i]->text))
			value_push(t->arena, unused, fields->items[i]);
	return unused->count > 0 ? unused : NULL;
}

struct judgement
check_with_doubts(struct arena *arena, const struct history *loaded, const struct options *options)
{
	struct trial t = {
	    .arena = arena,
	    .options = options,
	    .check = judge_options(&options->test),
	    .warnings = value_collection(arena, VALUE_VECTOR),
	};
	const struct value *fields;

	for (size_t i = 0; loaded->warnings != NULL && i < loaded->warnings->count; i++)
		value_push(arena, t.warnings, loaded->warnings->items[i]);
	t.history = audit_apply(arena, audit_number_clients(arena, loaded, guess_knows, t.warnings), &t.check.reading);
	settle_order(&t);
	fields = audit_open_fields(arena, t.history, &t.check.reading);
	doubt_success(&t);
	doubt_functions(&t);
	doubt_completions(&t);
	doubt_pairs(&t);
	doubt_fields(&t, fields);
	doubt_registers(&t);
	doubt_finals(&t);
	suggest_initial(&t);
	suggest_model(&t);

	facts_add(&t.judgement.facts,
	    (struct fact){.kind = FACT_WARNING,
		.evidence = facts_entry(&t.judgement.facts, "eddy/unused", unused_fields(&t, fields))});
	for (size_t i = 0; i < t.warnings->count; i++)
		facts_warn(&t.judgement.facts, t.warnings->items[i]->text);
	return t.judgement;
}
