/*
 * Runs one operation of a client and turns the answers into its outcome: :ok,
 * :fail, :info, or an exception (maelstrom.client/with-errors, and the worker
 * loop of jepsen.generator.interpreter). Exceptions have the same texts and
 * data as Jepsen's, but no stack trace.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "harness/cluster/client.h"
#include "harness/explain/words.h"
#include "harness/value/excerpt.h"
#include "harness/value/op_error.h"
#include "harness/value/sentence.h"
#include "workload.h"

struct call {
	struct client *client;
	const struct workload *workload;
	const char *dest;
	struct arena *arena;
	struct op op; /* becomes the completion */
	call_done_fn *done;
	void *arg;
	bool over;

	/* The RPC under way. */
	const struct rpc *rpc;
	const struct value *request;
	call_fn *reply;
	const struct value *unwritten_in; /* the last reply with a value that nobody had written; it counts once */
};

const struct op *
call_op(const struct call *call)
{
	return &call->op;
}

const struct workload *
call_workload(const struct call *call)
{
	return call->workload;
}

struct arena *
call_arena(struct call *call)
{
	return call->arena;
}

void *
call_memory(struct call *call, size_t size)
{
	return client_memory(call->client, call->arena, size);
}

void
call_note(struct call *call, const void *notes)
{
	call->op.notes = notes;
}

int64_t
call_now(const struct call *call)
{
	return client_now(call->client);
}

int64_t
call_latency_ms(const struct call *call)
{
	return client_latency_ms(call->client);
}

bool
call_is_node(const struct call *call, const struct value *id)
{
	return id->type == VALUE_STRING && strlen(id->text) == id->length && client_knows_node(call->client, id->text);
}

/* ---- ends --------------------------------------------------------------------- */

static void
finish(struct call *call, enum op_type type)
{
	assert(!call->over);
	call->over = true;
	call->op.type = type;
	call->done(call->arg, &call->op);
}

void
call_ok(struct call *call, const struct value *value)
{
	call->op.value = value;
	finish(call, OP_OK);
}

void
call_fail(struct call *call, const struct value *error)
{
	call->op.error = error;
	finish(call, OP_FAIL);
}

void
call_info(struct call *call)
{
	finish(call, OP_INFO);
}

static bool
is_idempotent(const struct call *call)
{
	for (const char *const *f = call->workload->client.idempotent; f != NULL && *f != NULL; f++)
		if (strcmp(*f, call->op.f) == 0)
			return true;
	return false;
}

static void
finish_error(struct call *call, bool definite, const struct value *error)
{
	call->op.error = error;
	finish(call, definite || is_idempotent(call) ? OP_FAIL : OP_INFO);
}

/* ---- exceptions ------------------------------------------------------------------ */

/* Ends the operation with an exception in the form of (datafy Throwable). */
static void
finish_exception(struct call *call, const char *class, const char *message, const struct value *data)
{
	struct arena *arena = call->arena;
	struct value *via = value_collection(arena, VALUE_MAP), *all = value_collection(arena, VALUE_VECTOR);
	struct value *exception = value_collection(arena, VALUE_MAP), *symbol = value_string(arena, class);
	const struct value *text = value_string(arena, message);

	symbol->type = VALUE_SYMBOL;
	value_put_keyword(arena, via, "type", symbol);
	value_put_keyword(arena, via, "message", text);
	if (data != NULL)
		value_put_keyword(arena, via, "data", data);
	value_push(arena, all, via);
	value_put_keyword(arena, exception, "via", all);
	value_put_keyword(arena, exception, "trace", value_collection(arena, VALUE_VECTOR));
	value_put_keyword(arena, exception, "cause", text);
	if (data != NULL)
		value_put_keyword(arena, exception, "data", data);
	call->op.exception = exception;
	call->op.error = value_printf(arena, "indeterminate: %s", message);
	finish(call, OP_INFO);
}

static void
throw_info(struct call *call, struct buffer *message, const struct value *data)
{
	finish_exception(call, "clojure.lang.ExceptionInfo", buffer_string(message), data);
	buffer_free(message);
}

static void
throw_timeout(struct call *call)
{
	struct arena *arena = call->arena;
	struct value *data = value_collection(arena, VALUE_MAP);
	struct buffer message = {0};

	value_put_keyword(arena, data, "type", value_keyword(arena, "maelstrom.client/timeout"));
	value_put_keyword(arena, data, "name", value_keyword(arena, "timeout"));
	value_put_keyword(arena, data, "definite?", &value_false);
	value_put_keyword(arena, data, "code", value_int(arena, 0));
	buffer_append_string(&message, CALL_TIMEOUT_TEXT);
	throw_info(call, &message, data);
}

static void
throw_error(struct call *call, const struct value *body)
{
	struct arena *arena = call->arena;
	struct value *data = value_collection(arena, VALUE_MAP);
	const struct value *code = value_get(body, "code");
	struct buffer message = {0};
	bool definite;
	const char *name = client_error_name(call->client, body, &definite);

	value_put_keyword(arena, data, "type", value_keyword(arena, "rpc-error"));
	value_put_keyword(arena, data, "code", code != NULL ? code : &value_nil);
	value_put_keyword(arena, data, "name", value_keyword(arena, name));
	value_put_keyword(arena, data, "definite?", value_bool(definite));
	value_put_keyword(arena, data, "body", body);
	buffer_append_string(&message, "throw+: ");
	edn_write(&message, data);
	throw_info(call, &message, data);
}

/* ---- what nodes must not answer ------------------------------------------------------- */

#define VALUE_SHOWN 60 /* bytes of a value in a sentence */

static void
report(struct call *call, struct breach breach, const struct value *reply, const char *fmt, va_list ap)
{
	struct buffer cause = {0};

	buffer_vprintf(&cause, fmt, ap);
	breach.cause = buffer_string(&cause);
	client_report(call->client, call->dest, reply, breach);
	buffer_free(&cause);
}

void
call_breach(struct call *call, const struct value *reply, const char *signature, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	report(call, (struct breach){.rule = "reply", .signature = signature}, reply, fmt, ap);
	va_end(ap);
}

static void __attribute__((format(printf, 4, 5)))
warn_of(struct call *call, const char *rule, const struct value *reply, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	report(call, (struct breach){.rule = rule, .warning = true}, reply, fmt, ap);
	va_end(ap);
}

static void
report_malformed(struct call *call, const struct value *body, const char *why)
{
	const char *type = value_get(call->request, "type")->text;

	client_report(call->client, call->dest, body,
	    (struct breach){.rule = "schema",
		.signature = arena_printf(call->arena, "answered-%s-with-a-reply-that-does-not", type),
		.cause = arena_printf(call->arena, "answered %s with a malformed reply: %s", type, why)});
}

void
call_overflows(struct call *call, const struct value *body, const char *class, const char *message)
{
	report_malformed(call, body, "a number is too large for a client, which counts in 64 bits");
	finish_exception(call, class, message, NULL);
}

void
call_malformed(struct call *call, const struct value *body, const char *why)
{
	struct arena *arena = call->arena;
	struct value *data = value_collection(arena, VALUE_MAP);
	struct buffer message = {0};

	report_malformed(call, body, why);
	value_put_keyword(arena, data, "type", value_keyword(arena, "malformed-rpc-response"));
	value_put_keyword(arena, data, "body", body);
	buffer_printf(&message, "Malformed RPC response. Node %s was sent\n\n", call->dest);
	json_write(&message, call->request);
	buffer_append_string(&message, "\n\nand answered\n\n");
	json_write(&message, body);
	buffer_printf(&message, "\n\nbut %s.", why);
	throw_info(call, &message, data);
}

const char *
call_text(struct call *call, const struct value *value)
{
	struct buffer text = {0};

	excerpt_json(&text, value, VALUE_SHOWN);
	return words_take(call->arena, &text);
}

void
call_writes(struct call *call, const struct value *key, const struct value *value)
{
	written_add(client_written(call->client), key, value);
}

/* Returns whether a value is a string with the digits of a number that was written. */
static bool
spells_written(struct call *call, const struct value *key, const struct value *value)
{
	const char *error = "";
	const int64_t number = value->type == VALUE_STRING ? strtonum(value->text, INT64_MIN, INT64_MAX, &error) : 0;

	return error == NULL && written_has(client_written(call->client), key, value_int(call->arena, number));
}

void
call_has_read(struct call *call, const struct value *reply, const struct value *key, const struct value *value)
{
	struct breach breach = {.rule = "reply", .kind = RANKS_UNWRITTEN};
	const char *text;

	if (value->type == VALUE_NIL || reply == call->unwritten_in ||
	    written_has(client_written(call->client), key, value))
		return;
	call->unwritten_in = reply;
	text = call_text(call, value);
	if (key == NULL) {
		breach.signature = "answered-a-read-with";
		breach.cause = arena_printf(call->arena,
		    SENTENCE("unwritten-value value again", "answered a read with %s, but %s had not been written yet"),
		    text, text);
	} else {
		breach.signature = "answered-a-read-of-key-with";
		breach.cause = arena_printf(call->arena,
		    SENTENCE("unwritten-value-of-key key value again",
			"answered a read of key %s with %s, but %s had not been written to it yet"),
		    call_text(call, key), text, text);
	}
	if (spells_written(call, key, value))
		breach.cause = arena_printf(call->arena,
		    SENTENCE("number-as-string before number", "%s: the number %s had been, and came back as a string"),
		    breach.cause, value->text);
	client_report(call->client, call->dest, reply, breach);
}

void
call_have_read(struct call *call, const struct value *reply, const struct value *key, const struct value *values)
{
	for (size_t i = 0; values->type == VALUE_VECTOR && i < values->count; i++)
		call_has_read(call, reply, key, value_at(values, i));
}

/* ---- RPCs --------------------------------------------------------------------------- */

/*
 * Warns of errors that a correct node has no reason to send, since the request was valid and belongs to the workload.
 */
static void
warn_of_error(struct call *call, const struct value *body)
{
	const struct value *code = value_get(body, "code"), *text = value_get(body, "text");
	int64_t number = code != NULL && code->type == VALUE_INT ? code->integer : -1;

	if (number != ERROR_NOT_SUPPORTED && number != ERROR_MALFORMED_REQUEST && number != ERROR_CRASH &&
	    number < OP_ERROR_OWN)
		return;
	warn_of(call, "error", body, "answered error %" PRId64 ": %s", number,
	    text != NULL && text->type == VALUE_STRING ? text->text : "it does not say why");
}

static void
error_answered(struct call *call, const struct value *body)
{
	struct arena *arena = call->arena;
	const struct value *text = value_get(body, "text"), *code = value_get(body, "code");
	struct value *error;
	bool definite;
	const char *name = client_error_name(call->client, body, &definite);

	if (code == NULL || !value_is_integer(code))
		report_malformed(call, body, "an error needs an integer as its \"code\"");
	warn_of_error(call, body);
	if (!call->workload->client.catches_errors) {
		throw_error(call, body);
		return;
	}
	error = value_collection(arena, VALUE_VECTOR);
	value_push(arena, error, value_keyword(arena, name));
	value_push(arena, error, text != NULL ? text : &value_nil);
	if (strcmp(name, OP_ERROR_UNKNOWN) == 0)
		value_push(arena, error, code != NULL ? code : &value_nil);
	finish_error(call, definite, error);
}

static void
reply_answered(struct call *call, const struct value *body)
{
	struct buffer why = {0};

	if (rpc_fits(call->rpc, body, &why))
		call->reply(call, body);
	else
		call_malformed(call, body, buffer_string(&why));
	buffer_free(&why);
}

static void
time_out(struct call *call)
{
	call->op.timed_out = true;
	call->op.overdue = client_overdue(call->client);
	if (call->workload->client.catches_errors)
		finish_error(call, false, value_keyword(call->arena, "net-timeout"));
	else
		throw_timeout(call);
}

static bool
is_expected(const struct call *call, const struct value *error)
{
	const struct value *code = value_get(error, "code");

	return call->workload->client.expects_error != NULL && code != NULL && code->type == VALUE_INT &&
	       !client_refuses_attempt(call->client, error) &&
	       call->workload->client.expects_error(call, code->integer);
}

static void
answered(void *arg, enum answer answer, const struct value *body)
{
	struct call *call = arg;

	if (client_last_node(call->client) != call->dest) /* the client has retried elsewhere */
		call->op.node = call->dest = client_last_node(call->client);
	if (answer != ANSWER_REPLY)
		call->op.refused = call->request;
	if (answer == ANSWER_REPLY)
		reply_answered(call, body);
	else if (answer == ANSWER_ERROR && is_expected(call, body))
		call->reply(call, body);
	else if (answer == ANSWER_ERROR)
		error_answered(call, body);
	else
		time_out(call);
}

void
call_rpc(struct call *call, const struct rpc *rpc, const struct value *fields, int64_t timeout_ms, call_fn *reply)
{
	if (call->rpc != NULL)
		client_continue(call->client);
	call->rpc = rpc;
	call->request = rpc_body(call->arena, rpc, fields);
	call->reply = reply;
	client_request(call->client, call->dest, call->arena, call->request,
	    timeout_ms > 0 ? timeout_ms : CLIENT_TIMEOUT_MS, answered, call);
}

void
call_start(struct client *client, const struct workload *workload, const char *dest, struct arena *arena,
    const struct op *invocation, call_done_fn *done, void *arg)
{
	struct call *call = arena_zero(arena, sizeof(*call));

	call->client = client;
	call->workload = workload;
	call->dest = dest;
	call->arena = arena;
	call->op = *invocation;
	call->done = done;
	call->arg = arg;
	workload->client.invoke(call);
}
