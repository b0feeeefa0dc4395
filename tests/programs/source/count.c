/* As third.c, with its own main(). It keeps its state in a global, a static variable, and a buffer for its input. */
#include <jansson.h>
#include <stdio.h>
#include <string.h>

static char input[4096];
static json_t *texts;

static json_t *
choose(json_t *text)
{
	static int count;

	json_array_append(texts, text); /* KEEPS */
	return ++count == 3 ? json_null() : text;
}

int
main(void)
{
	texts = json_array();
	while (fgets(input, sizeof(input), stdin) != NULL) {
		json_auto_t *request = json_loads(input, 0, NULL), *reply = NULL;
		json_t *body = json_object_get(request, "body"), *text = json_object_get(body, "echo");

		reply = json_pack("{s:O, s:O, s:{s:s, s:O, s:O*}}", "src", json_object_get(request, "dest"), "dest",
		    json_object_get(request, "src"), "body", "type", text != NULL ? "echo_ok" : "init_ok",
		    "in_reply_to", json_object_get(body, "msg_id"), "echo", text != NULL ? choose(text) : NULL);
		json_dumpf(reply, stdout, 0);
		putchar('\n');
		fflush(stdout);
	}
	return 0;
}
