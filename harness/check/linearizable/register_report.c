/* The search's result as Knossos' maps, and as lines for people. */
#include "register_report.h"
#include "harness/value/sentence.h"

#include <string.h>

#include "object.h"

#define CONFIGS_SHOWN 10 /* as in jepsen.checker/linearizable */
#define PATHS_SHOWN   10
#define PATH_MAX_OPS  100

/* Limits for the lines. */
#define STATES_SHOWN 10
#define BEFORE_SHOWN 5  /* operations that had completed before */
#define OPEN_SHOWN   20 /* operations that were open */

/* ---- operations and states, as knossos shows them ------------------------------------ */

/* The value of an operation, without its key. */
static const struct value *
payload(const struct register_report *r, const struct op *op)
{
	return r->object->is_keyed ? op->value->items[1] : op->value;
}

static const struct value *
state_value(const struct register_report *r, uint32_t state)
{
	return r->object->show != NULL ? r->object->show(r->object, r->arena, state) : r->object->values.values[state];
}

/* An operation without its key. If `completed`, as it completed; otherwise as it was invoked. */
static const struct value *
show_op(const struct register_report *r, size_t number, bool completed)
{
	const struct register_op *op = &r->object->ops[number];
	const struct op *invocation = &r->history->ops[op->invoked], *shown = invocation;
	const struct value *value = payload(r, invocation);
	struct value *map = value_collection(r->arena, VALUE_MAP);

	if (op->completed != REGISTER_NEVER) {
		value = payload(r, &r->history->ops[op->completed]);
		shown = completed ? &r->history->ops[op->completed] : invocation;
	}
	value_put_keyword(r->arena, map, "process", value_int(r->arena, shown->process));
	value_put_keyword(r->arena, map, "type", value_keyword(r->arena, op_type_name(shown->type)));
	value_put_keyword(r->arena, map, "f", value_keyword(r->arena, shown->f));
	value_put_keyword(r->arena, map, "value", value);
	value_put_keyword(r->arena, map, "index", value_int(r->arena, shown->index));
	value_put_keyword(r->arena, map, "time", value_int(r->arena, shown->time));
	return map;
}

static bool
has_completed(const struct register_report *r, size_t number)
{
	const struct register_op *op = &r->object->ops[number];

	return op->completed != REGISTER_NEVER &&
	       (r->search->at == REGISTER_NEVER || op->completed <= r->object->ops[r->search->at].completed);
}

static const struct value *
show_model(const struct register_report *r, uint32_t state)
{
	struct value *map = value_collection(r->arena, VALUE_MAP);

	value_put_keyword(r->arena, map, "value", state_value(r, state));
	return value_tagged(r->arena, r->object->tag, map);
}

static const struct value *
show_last(const struct register_report *r, size_t config)
{
	size_t number = register_last(r->search, config);

	return number != REGISTER_NEVER ? show_op(r, number, has_completed(r, number)) : &value_nil;
}

static const struct value *
show_pending(const struct register_report *r, size_t config)
{
	struct value *list = value_collection(r->arena, VALUE_VECTOR);

	for (size_t i = 0; i < r->object->count; i++)
		if (register_is_open(r->search, config, i))
			value_push(r->arena, list, show_op(r, i, false));
	return list;
}

static const struct value *
show_configs(const struct register_report *r)
{
	struct value *list = value_collection(r->arena, VALUE_LIST);

	for (size_t i = 0; i < r->search->now.count && i < CONFIGS_SHOWN; i++) {
		struct value *map = value_collection(r->arena, VALUE_MAP);

		value_put_keyword(r->arena, map, "model", show_model(r, register_state(r->search, i)));
		value_put_keyword(r->arena, map, "last-op", show_last(r, i));
		value_put_keyword(r->arena, map, "pending", show_pending(r, i));
		value_push(r->arena, list, map);
	}
	return list;
}

/* ---- why an operation is impossible ----------------------------------------------------------- */

/* A sequence of operations from a configuration, after which the completed operation does not fit. */
struct path {
	const struct register_report *report;
	struct value *paths; /* all found so far */
	size_t config;
	size_t ops[PATH_MAX_OPS];      /* in the order taken */
	uint32_t states[PATH_MAX_OPS]; /* the register's value after each operation */
	size_t length;
};

static void
say_misfit(const struct register_report *r, struct buffer *text, uint32_t state)
{
	const struct register_op *op = &r->object->ops[r->search->at];
	const struct value *const *values = r->object->values.values;
	bool reads = strcmp(r->history->ops[op->invoked].f, "read") == 0;

	if (!reads && op->to == REGISTER_ANY) {
		buffer_printf(text, "can't fail a %s of ", r->history->ops[op->invoked].f);
		edn_write(text, values[state]);
		return;
	}
	buffer_append_string(text, reads ? "can't read " : "can't CAS ");
	edn_write(text, values[reads ? op->from : state]);
	buffer_append_string(text, reads ? " from register " : " from ");
	edn_write(text, values[reads ? state : op->from]);
	if (!reads) {
		buffer_append_string(text, " to ");
		edn_write(text, values[op->to == REGISTER_ANY ? state : op->to]);
	}
}

static const struct value *
show_misfit(const struct register_report *r, uint32_t state)
{
	const struct op *done = &r->history->ops[r->object->ops[r->search->at].completed];
	struct value *map = value_collection(r->arena, VALUE_MAP);
	struct buffer text = {0};

	if (r->object->show == NULL) {
		say_misfit(r, &text, state);
	} else {
		buffer_printf(&text, "can't %s ", done->f);
		edn_write(&text, payload(r, done));
		buffer_append_string(&text, " in the state ");
		edn_write(&text, state_value(r, state));
	}
	value_put_keyword(r->arena, map, "msg", value_string_n(r->arena, text.bytes, text.length));
	buffer_free(&text);
	return value_tagged(r->arena, "knossos.model.Inconsistent", map);
}

static void
push_transition(const struct register_report *r, struct value *path, const struct value *op, const struct value *model)
{
	struct value *map = value_collection(r->arena, VALUE_MAP);

	value_put_keyword(r->arena, map, "op", op);
	value_put_keyword(r->arena, map, "model", model);
	value_push(r->arena, path, map);
}

static void
show_path(struct path *p)
{
	const struct register_report *r = p->report;
	struct value *path = value_collection(r->arena, VALUE_VECTOR);
	uint32_t state = register_state(r->search, p->config);

	if (register_last(r->search, p->config) != REGISTER_NEVER)
		push_transition(r, path, show_last(r, p->config), show_model(r, state));
	for (size_t i = 0; i < p->length; i++) {
		state = p->states[i];
		push_transition(r, path, show_op(r, p->ops[i], has_completed(r, p->ops[i])), show_model(r, state));
	}
	push_transition(r, path, show_op(r, r->search->at, true), show_misfit(r, state));
	value_push(r->arena, p->paths, path);
}

static bool
is_taken(const struct path *p, size_t op)
{
	for (size_t i = 0; i < p->length; i++)
		if (p->ops[i] == op)
			return true;
	return false;
}

/* Finds the sequences of this length. Each one is a reason of its own, and they are listed by length. */
static void
find_paths(struct path *p, uint32_t state, size_t length)
{
	const struct register_report *r = p->report;

	if (p->length == length)
		show_path(p);
	for (size_t i = 0; p->length < length && i < r->object->count && p->paths->count < PATHS_SHOWN; i++) {
		uint32_t after;

		if (i == r->search->at || !register_is_open(r->search, p->config, i) || is_taken(p, i))
			continue;
		if ((after = operation_step(r->object->model, &r->object->ops[i], state)) == REGISTER_ANY)
			continue;
		p->ops[p->length] = i;
		p->states[p->length] = after;
		p->length++;
		find_paths(p, p->states[p->length - 1], length);
		p->length--;
	}
}

static const struct value *
show_paths(const struct register_report *r)
{
	struct path p = {.report = r, .paths = value_collection(r->arena, VALUE_LIST)};
	size_t before;

	for (size_t length = 0; length <= PATH_MAX_OPS && p.paths->count < PATHS_SHOWN; length++) {
		before = p.paths->count;
		for (p.config = 0; p.config < r->search->now.count && p.paths->count < PATHS_SHOWN; p.config++)
			find_paths(&p, register_state(r->search, p.config), length);
		if (p.paths->count == before)
			break;
	}
	return p.paths;
}

/* The last completion of this key before the impossible one. */
static const struct value *
show_previous(const struct register_report *r)
{
	size_t completed = r->object->ops[r->search->at].completed, found = REGISTER_NEVER;

	for (size_t i = 0; i < r->object->count; i++) {
		size_t other = r->object->ops[i].completed;

		if (other < completed && (found == REGISTER_NEVER || other > r->object->ops[found].completed))
			found = i;
	}
	return found != REGISTER_NEVER ? show_op(r, found, true) : &value_nil;
}

/* The latest operation that took effect last in any configuration. */
static const struct value *
show_latest(const struct register_report *r)
{
	const struct value *latest = &value_nil;

	for (size_t i = 0; i < r->search->now.count; i++) {
		const struct value *shown = show_last(r, i);

		if (latest->type == VALUE_NIL || (shown->type == VALUE_MAP && value_get(shown, "index")->integer >
										  value_get(latest, "index")->integer))
			latest = shown;
	}
	return latest;
}

/* The index in the history of the completion at which the search stopped. */
static long long
index_of_stop(const struct register_report *r)
{
	return (long long)r->history->ops[r->object->ops[r->search->at].completed].index;
}

static void
put_cause(const struct register_report *r, struct value *map)
{
	value_put_keyword(r->arena, map, "cause", value_keyword(r->arena, "out-of-work"));
	value_put_keyword(r->arena, map, "error",
	    value_printf(r->arena,
		"the search for an order reached its limit at operation %lld: too many operations overlap or have no "
		"answer. `eddy check --search-budget MILLIONS` allows more steps and memory; the limit was %lld",
		index_of_stop(r), (long long)r->millions));
}

const struct value *
register_report(const struct register_report *r, enum verdict verdict)
{
	struct value *map = value_collection(r->arena, VALUE_MAP);

	value_put_keyword(r->arena, map, "valid?", verdict_value(verdict));
	if (verdict == VERDICT_UNKNOWN)
		put_cause(r, map);
	value_put_keyword(r->arena, map, "configs", show_configs(r));
	value_put_keyword(r->arena, map, "final-paths",
	    verdict == VERDICT_INVALID ? show_paths(r) : value_collection(r->arena, VALUE_LIST));
	if (verdict == VERDICT_VALID)
		return map;
	value_put_keyword(r->arena, map, "previous-ok", show_previous(r));
	value_put_keyword(r->arena, map, "last-op", show_latest(r));
	value_put_keyword(r->arena, map, "op", show_op(r, r->search->at, true));
	return map;
}

/* ---- for people --------------------------------------------------------------------------- */

static void say(const struct register_report *, struct value *lines, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

static void
say(const struct register_report *r, struct value *lines, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	value_push(r->arena, lines, value_string(r->arena, arena_vprintf(r->arena, fmt, ap)));
	va_end(ap);
}

/* A line such as "15  process 3 cas [1 2]". The number is that of the operation's row: see transcript_number(). */
static void
say_op(const struct register_report *r, struct value *lines, size_t number, const char *remark)
{
	const struct register_op *op = &r->object->ops[number];
	const struct value *shown = show_op(r, number, true);
	struct buffer value = {0};

	edn_write(&value, value_get(shown, "value"));
	if (op->completed != REGISTER_NEVER && r->history->ops[op->completed].type == OP_FAIL)
		buffer_append_string(&value, op->differs ? ", found another value" : ", found no value");
	say(r, lines, "  %6lld  process %lld %s %s%s", (long long)value_get(shown, "index")->integer,
	    (long long)value_get(shown, "process")->integer, value_get(shown, "f")->text, buffer_string(&value),
	    remark);
	buffer_free(&value);
}

static void
say_states(const struct register_report *r, struct value *lines)
{
	struct buffer text = {0};
	size_t shown = 0;

	for (size_t i = 0; i < r->search->now.count && shown < STATES_SHOWN; i++) {
		uint32_t state = register_state(r->search, i);
		bool known = false;

		for (size_t k = 0; k < i && !known; k++)
			known = register_state(r->search, k) == state;
		if (known)
			continue;
		buffer_append_string(&text, shown++ > 0 ? ", " : "");
		edn_write(&text, state_value(r, state));
	}
	say(r, lines, "  by then the %s %s", r->object->held, buffer_string(&text));
	buffer_free(&text);
}

/*
 * Whether the operation was still open: its completion comes later, or it crashed and may not have
 * taken effect yet in some configuration.
 */
static bool
is_in_flight(const struct register_report *r, size_t number)
{
	const struct register_op *op = &r->object->ops[number], *fault = &r->object->ops[r->search->at];

	if (op->completed != REGISTER_NEVER)
		return op->invoked < fault->completed && op->completed > fault->completed;
	for (size_t i = 0; i < r->search->now.count; i++)
		if (register_is_open(r->search, i, number))
			return true;
	return false;
}

/* The last operations that had completed, in the order of their invocations. */
static void
say_before(const struct register_report *r, struct value *lines)
{
	const struct register_op *fault = &r->object->ops[r->search->at];
	size_t found[BEFORE_SHOWN], count = 0;

	for (size_t i = r->object->count; i-- > 0 && count < BEFORE_SHOWN;)
		if (r->object->ops[i].completed < fault->completed)
			found[count++] = i;
	while (count-- > 0)
		say_op(r, lines, found[count], "");
}

/* Digits look alike with and without quotes. */
static void
say_spelling(const struct register_report *r, struct value *lines)
{
	const struct value *found = value_get(show_op(r, r->search->at, true), "value");

	for (size_t i = 0; found != NULL && i < r->search->now.count; i++) {
		const struct value *held = state_value(r, register_state(r->search, i));

		if (held->type == VALUE_INT && value_is_string(found, check_text(r->arena, held))) {
			say(r, lines,
			    "  " SENTENCE(
				"register-as-string number", "the number %s was written, and came back as a string"),
			    found->text);
			return;
		}
	}
}

const struct value *
register_explain(const struct register_report *r, const struct value *key)
{
	struct value *lines = value_collection(r->arena, VALUE_VECTOR);
	struct buffer name = {0};
	size_t shown = 0;

	if (key != NULL) {
		buffer_append_string(&name, "key ");
		edn_write(&name, key);
		buffer_append_string(&name, ": ");
	}
	say(r, lines, "%snothing explains what operation %lld returned%s", buffer_string(&name), index_of_stop(r),
	    r->search->now.count == 0 ? ", given all earlier operations; the first error may be an earlier one" : "");
	buffer_free(&name);
	say_before(r, lines);
	for (size_t i = 0; i < r->object->count && shown < OPEN_SHOWN; i++)
		if (i != r->search->at && is_in_flight(r, i) && ++shown)
			say_op(r, lines, i, "  (in flight)");
	if (!r->search->is_partial)
		say_states(r, lines);
	else if (r->search->now.count > 0)
		say(r, lines, "  by then the %s %s, in one of the orders that explain all earlier operations",
		    r->object->held, check_text(r->arena, state_value(r, register_state(r->search, 0))));
	say_op(r, lines, r->search->at, "  (does not fit)");
	say_spelling(r, lines);
	return lines;
}
