/*
 * docs/reference/services.md is right: each of its conversations is one that eddy's
 * services can have. A request and its reply stand one below the other; what
 * the services leave to chance comes out so for one seed at least.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "harness/cluster/service.h"

#define PAGE      "docs/reference/services.md"
#define LINE_SIZE 1000
#define SEEDS     1000

static struct loop *loop;
static json_t *reply;

static bool
receive(void *arg, const struct envelope *envelope)
{
	(void)arg;
	json_decref(reply);
	reply = json_loadb(envelope->body, envelope->length, 0, NULL);
	return true;
}

/* Whether the services, begun with that seed, answer each request with the message behind it. */
static bool
converse(json_t *messages, uint64_t seed)
{
	const struct latency latency = {0, LATENCY_CONSTANT};
	struct services *services;
	struct net *net;
	bool same = true;

	loop = loop_new(CLOCK_VIRTUAL);
	net = net_new(loop, &latency, seed);
	net_add(net, "n1", receive, NULL);
	net_add(net, "n2", receive, NULL);
	services = services_start(loop, net, seed, 0, NULL, NULL);
	loop_run(loop);
	for (size_t i = 0; i + 1 < json_array_size(messages) && same; i += 2) {
		json_t *request = json_array_get(messages, i);
		char *body = json_dumps(json_object_get(request, "body"), 0);

		net_send(net, json_string_value(json_object_get(request, "src")),
		    json_string_value(json_object_get(request, "dest")), body, strlen(body));
		loop_run(loop);
		free(body);
		same = json_equal(reply, json_object_get(json_array_get(messages, i + 1), "body"));
	}
	services_stop(services);
	net_free(net);
	loop_free(loop);
	return same;
}

static void
check(json_t *messages, int line)
{
	uint64_t seed = 1;

	assert_true(json_array_size(messages) > 0 && json_array_size(messages) % 2 == 0);
	while (seed <= SEEDS && !converse(messages, seed))
		seed++;
	if (seed > SEEDS)
		fail_msg("%s: the conversation that ends in line %d cannot be; the last reply was %s", PAGE, line,
		    json_dumps(reply, JSON_ENCODE_ANY));
}

static void
test_conversations(void **state)
{
	FILE *page = fopen(PAGE, "r");
	json_t *messages = NULL; /* NULL: outside of a conversation */
	char text[LINE_SIZE];
	int checked = 0;

	(void)state;
	assert_non_null(page);
	for (int line = 1; fgets(text, sizeof(text), page) != NULL; line++) {
		if (messages == NULL && strcmp(text, "```json\n") == 0) {
			messages = json_array();
		} else if (messages != NULL && strcmp(text, "```\n") == 0) {
			check(messages, line);
			json_decref(messages);
			messages = NULL;
			checked++;
		} else if (messages != NULL && text[0] != '\n') {
			assert_int_equal(json_array_append_new(messages, json_loads(text, 0, NULL)), 0);
		}
	}
	fclose(page);
	json_decref(reply);
	assert_true(checked >= 4);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_conversations)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
