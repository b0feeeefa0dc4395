/* Defines the wrappers of checked.h, and the checks that its rows name. */
#include "checked_internal.h"

#define reads    checked_read
#define uses     checked_value_use
#define uses_all checked_value_use_all
#define notes    checked_value_note

/* Returns the name of the function that the program calls. */
static const char *
called(void)
{
	return checked_site_function(checked_process.call);
}

static const char *
type_words(json_type type)
{
	static const char *const words[] = {
	    [JSON_OBJECT] = "an object",
	    [JSON_ARRAY] = "an array",
	    [JSON_STRING] = "a string",
	    [JSON_INTEGER] = "an integer",
	    [JSON_REAL] = "a real number",
	    [JSON_TRUE] = "true",
	    [JSON_FALSE] = "false",
	    [JSON_NULL] = "null",
	};

	return words[type];
}

/* ---- jansson ------------------------------------------------------------------ */

/* jansson returns -1 then, and the program may expect that. So it is only a warning. */
static void
changes(const json_t *target, json_type type)
{
	uses(target);
	if (target == NULL || json_typeof(target) != type)
		checked_warn("store", checked_process.call, checked_process.call,
		    "%s() stored nothing, since it got %s in place of %s", called(),
		    target == NULL ? "NULL" : type_words(json_typeof(target)), type_words(type));
}

/* jansson returns 0 or NULL then. Programs use that to test a type, so it is only a doubt. */
static void
reads_as(const json_t *value, json_type type)
{
	uses(value);
	if (value != NULL && json_typeof(value) != type)
		checked_doubt(checked_process.call, "%s() read %s as %s, and so found nothing", called(),
		    type_words(json_typeof(value)), type_words(type));
}

static void
reads_number(const json_t *value)
{
	uses(value);
	if (!json_is_integer(value))
		reads_as(value, JSON_REAL);
}

static void
puts_into(const json_t *container, json_type type, const json_t *value, enum event_kind kind)
{
	const char *pack = checked_failed_pack.site;

	changes(container, type);
	notes(value, kind);
	if (value == NULL && pack != NULL)
		checked_warn("pack", pack, pack, "json_pack() returned NULL (%s), and then %s() stored nothing",
		    checked_failed_pack.error.text, called());
}

static void
goes_on_from(const void *member)
{
	if (member == NULL || !checked_is_poisoned(member))
		return;
	checked_error("a loop over an object went on from a member that was deleted",
	    "Only json_object_foreach_safe() lets you delete the current member.");
	checked_error_end();
}

/* ---- the runtime's contract ------------------------------------------------------- */

static _Noreturn void
refuse_null(const char *what)
{
	checked_error("an argument is NULL", "%s() needs a %s, but got NULL.", called(), what);
	checked_error_at(checked_failed_pack.site, "returned NULL: %s", checked_failed_pack.error.text);
	checked_error_end();
}

static void
needs(const void *pointer, const char *what)
{
	if (pointer == NULL)
		refuse_null(what);
	reads(pointer);
}

static void
needs_value(const json_t *value)
{
	if (value == NULL)
		refuse_null("JSON value");
}

static void
needs_message(const struct message *m)
{
	needs(m, "message");
	reads(m->src);
}

static void
needs_peer(const struct node *n, int i)
{
	if (i >= 0 && i < node_count(n))
		return;
	checked_error("there is no such peer", "node_peer() got the index %d, but this cluster has only 0 to %d.", i,
	    node_count(n) - 1);
	checked_error_end();
}

static void
needs_retry(const struct retry *retry)
{
	needs(retry, "struct retry");
	if (retry->initial_ms > 0 && retry->initial_ms <= retry->cap_ms)
		return;
	checked_error("the waits of a struct retry are wrong",
	    "It needs 0 < initial_ms <= cap_ms, but initial_ms is %lld, and cap_ms is %lld.",
	    (long long)retry->initial_ms, (long long)retry->cap_ms);
	checked_error_end();
}

static void
sends(const json_t *body)
{
	needs_value(body);
	notes(body, EVENT_SENT);
	uses_all(body);
	if (json_typeof(body) == JSON_OBJECT)
		return;
	checked_error(
	    "a body is no object", "%s() needs an object, but got %s.", called(), type_words(json_typeof(body)));
	checked_error_end();
}

static void
sets_timer(timer_fn *fn, const void *arg)
{
	if (fn == NULL)
		refuse_null("function");
	checked_callback_note(arg);
}

static void
asks(const char *dest, const json_t *body, bool wants_reply)
{
	needs(dest, "receiver");
	sends(body);
	if (wants_reply)
		checked_requests_ask(body);
}

static void
answers(const struct request *request)
{
	if (request == NULL)
		refuse_null("request");
	checked_requests_answer(request);
}

static void
stores_on_disk(const struct node *n, const json_t *record)
{
	if (node_is_durable(n))
		needs_value(record);
	notes(record, EVENT_HANDED_OVER);
	uses_all(record);
}

/* ---- the wrappers ---------------------------------------------------------------- */

#define WRAPPER(type, name, parameters, checks, call, result) \
	type checked_##name CHECKED_PARAMETERS parameters;    \
	type checked_##name CHECKED_PARAMETERS parameters     \
	{                                                     \
		checked_enter(site);                          \
		checks;                                       \
		call;                                         \
		checked_leave();                              \
		return result;                                \
	}
#define ALL(...)                                   __VA_OPT__((__VA_ARGS__))
#define CHECKED_VOID(name, parameters, names, ...) WRAPPER(void, name, parameters, ALL(__VA_ARGS__), name names, )
#define CHECKED_RETURNS(type, name, parameters, names, ...) \
	WRAPPER(type, name, parameters, ALL(__VA_ARGS__), type result = name names, result)
#define RETURNS_VALUE(kind, name, parameters, names, ...) \
	WRAPPER(json_t *, name, parameters, ALL(__VA_ARGS__), json_t *result = noted(name names, kind), result)
#define CHECKED_MAKES(...) RETURNS_VALUE(EVENT_MADE, __VA_ARGS__)
#define CHECKED_LENDS(...) RETURNS_VALUE(EVENT_BORROWED, __VA_ARGS__)

static json_t *
noted(json_t *value, enum event_kind kind)
{
	notes(value, kind);
	return value;
}

#include "checked.h"

json_t *
checked_json_sprintf(const char *site, const char *format, ...)
{
	va_list arguments;
	json_t *value;

	checked_enter(site);
	va_start(arguments, format);
	value = noted(json_vsprintf(format, arguments), EVENT_MADE);
	va_end(arguments);
	checked_leave();
	return value;
}

char *
checked_json_dumps(const char *site, const json_t *value, size_t flags)
{
	char *text;

	checked_enter(site);
	uses_all(value);
	if ((text = json_dumps(value, flags)) != NULL) {
		checked_block(text)->kind = BLOCK_DUMP;
		checked_history_add(checked_block(text), EVENT_MADE, site);
	}
	checked_leave();
	return text;
}

json_t *
checked_hand_over(const char *site, json_t *value)
{
	checked_enter(site);
	notes(value, EVENT_HANDED_OVER);
	checked_leave();
	return value;
}

void
checked_json_decrefp(json_t **variable)
{
	struct block *block = variable != NULL ? checked_block(*variable) : NULL;

	checked_history_add(block, EVENT_SCOPE_ENDED, __builtin_return_address(0));
	if (block != NULL && block->is_freed)
		checked_freed_error(block, EVENT_SCOPE_ENDED);
	if (variable != NULL)
		uses(*variable);
	json_decrefp(variable);
}

void
checked_request_error(const char *site, struct request *request, enum error code, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	checked_request_reply(site, request, error_body_v(code, format, arguments));
	va_end(arguments);
}
