/*
 * Every answer is judged. For each workload, this runs a right node, and notes the fields of its replies. Then it
 * falsifies one field at a time on its way to the client. A run must fail, unless the workload declares the field free.
 */
#include "harness/cluster/client.h"
#include "harness/run/judge/failure.h"
#include "harness/swarm/swarm.h"
#include "runs.h"

static void request_falsely(
    struct client *, const char *, struct arena *, const struct value *, int64_t, answer_fn *, void *);

/* This copy takes the place of the library's. */
#define client_request request_falsely
#include "harness/run/workload/call.c"
#undef client_request

#define NOTING_SEEDS 3
#define SEEDS_MAX    30

static struct {
	struct arena arena;
	struct value_table fields;  /* pairs of the type of a reply and the name of a field */
	const struct value *target; /* one of these; NULL: replies are only noted */
	unsigned count;
} lies;

/* Keeps the form of a value, so that the reply still fits its schema. */
static const struct value *
falsified(struct arena *arena, const struct value *value)
{
	struct value *copy = value_collection(arena, value->type == VALUE_MAP ? VALUE_MAP : VALUE_VECTOR);

	if (value->type == VALUE_INT)
		return value_int(arena, lies.count++ % 2 == 0 ? 7 : value->integer + 1000);
	if (value->type == VALUE_STRING)
		return value_printf(arena, "n%u", lies.count++ % 2);
	if (value->type != copy->type)
		return value;
	for (size_t i = 0; i < value->count; i++)
		value_push(arena, copy,
		    value->type == VALUE_MAP && i % 2 == 0 ? value_at(value, i) : falsified(arena, value_at(value, i)));
	return copy;
}

static void
answer_falsely(void *arg, enum answer answer, const struct value *body)
{
	struct call *call = arg;

	for (int i = 0; answer == ANSWER_REPLY && i < RPC_FIELDS_MAX && call->rpc->fields[i].type != SCHEMA_END; i++) {
		const char *name = call->rpc->fields[i].name;
		const struct value *field = value_pair(
		    &lies.arena, value_string(&lies.arena, call->rpc->reply), value_string(&lies.arena, name));

		value_table_add(&lies.fields, field);
		if (lies.target != NULL && value_equal(field, lies.target))
			body = check_with(call->arena, body, name, falsified(call->arena, value_get(body, name)));
	}
	answered(call, answer, body);
}

static void
request_falsely(struct client *client, const char *dest, struct arena *arena, const struct value *body,
    int64_t timeout_ms, answer_fn *done, void *call)
{
	assert_true(done == answered);
	client_request(client, dest, arena, body, timeout_ms, answer_falsely, call);
}

static bool
swarm_fails(const struct workload *workload, uint64_t seeds)
{
	char failure[FAILURE_MAX] = "";
	struct line line;

	parse(&line, COMMAND_SIM,
	    arena_printf(
		&lies.arena, "-q --swarm -w %s --node %s", workload->name, promise_nodes(&lies.arena, workload)[0]));
	for (uint64_t seed = 1; seed <= seeds && failure[0] == '\0'; seed++) {
		struct swarm swarm;
		struct run run;

		assert_true(swarm_draw(&swarm, &line.options, seed));
		run_test(&run, &swarm.options.test);
		failure_of_run(failure, &run);
		run_free(&run);
		swarm_free(&swarm);
	}
	options_free(&line.options);
	return failure[0] != '\0';
}

static bool
is_free(const struct workload *workload, const char *reply, const char *name)
{
	for (const struct free_field *f = workload->rules.free_fields; f != NULL && f->reply != NULL; f++)
		if (strcmp(f->reply, reply) == 0 && strcmp(f->field, name) == 0)
			return f->reason != NULL;
	return false;
}

static void
test_each_field_is_judged_or_free(void **state)
{
	size_t judged = 0, unjudged = 0;

	(void)state;
	for (const struct workload *const *w = workloads; *w != NULL; w++) {
		lies.target = NULL;
		assert_false(swarm_fails(*w, NOTING_SEEDS));
		for (size_t i = 0; i < lies.fields.count; i++) {
			const char *reply = lies.fields.values[i]->items[0]->text;
			const char *name = lies.fields.values[i]->items[1]->text;

			lies.target = lies.fields.values[i];
			lies.count = 0;
			if (is_free(*w, reply, name))
				continue;
			if (swarm_fails(*w, SEEDS_MAX)) {
				judged++;
				continue;
			}
			print_error("%s: nothing judges \"%s\" of %s\n", (*w)->name, name, reply);
			unjudged++;
		}
		value_table_free(&lies.fields);
		arena_free(&lies.arena);
	}
	assert_true(judged > 0);
	assert_int_equal(unjudged, 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_each_field_is_judged_or_free)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
